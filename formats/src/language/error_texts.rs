//! Groups error messages that differ only in their details: an address, an id, the key or the function.
//!
//! A word with one number is no detail, because `HTTP 404` and `HTTP 503` are different errors.

use super::words::answers;
use crate::mapping::Test;
use std::collections::{BTreeMap, BTreeSet};
use tribunal_history::history::Datum;

/// A test lists at most this many messages.
const LISTED: usize = 8;

/// A message without its details: the text between them.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) struct Gist(Vec<String>);

impl Gist {
    /// That of an error of a call with this function and key.
    pub(crate) fn of(error: &Datum, function: &str, key: Option<&Datum>) -> Self {
        let text = if let Datum::Text(text) = error { text.to_string() } else { error.to_string() };
        let mut pieces = Vec::new();
        let mut piece = String::new();

        for part in text.split_inclusive(is_separator) {
            let word = part.trim_end_matches(|c| is_separator(c) || matches!(c, ':' | '.'));
            let is_key = matches!(key, Some(Datum::Text(key)) if **key == *word);
            let numbers = word.split(|c: char| !c.is_ascii_digit()).filter(|run| !run.is_empty());

            if !word.is_empty() && (is_key || word.eq_ignore_ascii_case(function) || numbers.count() > 1) {
                pieces.push(std::mem::replace(&mut piece, part[word.len()..].into()));
            } else {
                piece.push_str(part);
            }
        }
        pieces.push(piece);

        // A code such as `40P01` has nothing but its details.
        Self(if pieces.iter().any(|piece| piece.contains(char::is_alphabetic)) { pieces } else { vec![text] })
    }

    /// Whether it says that no response came, or that the outcome is unknown.
    pub(crate) fn is_timeout(&self) -> bool {
        self.says(answers::is_timeout) || self.says(answers::is_maybe)
    }

    pub(crate) fn says(&self, test: fn(&str) -> bool) -> bool {
        test(&self.0.concat())
    }
}

pub(crate) fn is_separator(c: char) -> bool {
    c.is_whitespace() || matches!(c, '"' | '\'' | '`' | ',' | ';' | '=' | '(' | ')' | '[' | ']')
}

/// The messages of one field.
#[derive(Default)]
pub(crate) struct ErrorTexts<'a>(BTreeMap<Gist, BTreeSet<&'a Datum>>);

impl<'a> ErrorTexts<'a> {
    pub(crate) fn add(&mut self, gist: Gist, error: &'a Datum) {
        let examples = self.0.entry(gist).or_default();
        examples.extend((examples.len() < LISTED).then_some(error));
    }

    /// A test for the messages with this gist, which the others fail.
    pub(crate) fn test(&self, gist: &Gist) -> Test {
        let own = &self.0[gist];
        let pieces = gist.0.iter().map(|piece| piece.trim_matches(|c: char| !c.is_alphanumeric()));
        let common = Test::Contains(pieces.max_by_key(|piece| piece.len()).unwrap_or_default().into());
        let mut others = self.0.iter().filter(|other| other.0 != gist).flat_map(|other| other.1);

        if own.len() > 1 && !others.any(|other| common.accepts(Some(other))) {
            return common;
        }
        Test::OneOf(own.iter().copied().cloned().collect())
    }
}
