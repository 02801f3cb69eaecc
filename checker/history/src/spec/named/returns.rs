//! The kinds of answers that calls give.

use super::value::{member, plain};
use crate::history::Datum;

/// The kinds of answers. Readers know the ways in which people write each.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Returns {
    /// No answer.
    Nothing,
    /// True or false. Without an answer it is not known which.
    YesOrNo,
    /// True or false. Without an answer it is true.
    Done,
    /// Like `Done`, or a number in the place of true.
    DoneOrNumber,
    /// An integer.
    Number,
    /// A value, or null.
    Value,
    /// A list of values, whose order counts.
    List,
    /// A list of values in any order.
    Set,
    /// A list of `[key, value]` in any order, or an object.
    Entries,
    /// `[value, version]`, or null. The version is null if it was not reported.
    Versioned,
    /// True, or `{"version": the new one}`.
    Version,
    /// Like `Version`, or false, or `{"found": the version that was there}`, where the version is null if the key was missing.
    Conditional,
}

impl Returns {
    /// Such answers, for people.
    #[must_use]
    pub fn description(self) -> &'static str {
        match self {
            Self::Nothing => "nothing",
            Self::YesOrNo | Self::Done => "true or false",
            Self::DoneOrNumber => "true, false or a number",
            Self::Number => "a number",
            Self::Value => "a value or null",
            Self::List => "a list",
            Self::Set => "a list in any order",
            Self::Entries => "[[key, value], …] in any order, or an object",
            Self::Versioned => "[value, version] or null",
            Self::Version => "true or {\"version\": NEW}",
            Self::Conditional => "true, {\"version\": NEW}, false or {\"found\": VERSION}",
        }
    }

    /// Whether a call that returned without an answer has answered true.
    #[must_use]
    pub fn is_true_by_default(self) -> bool {
        matches!(self, Self::Done | Self::DoneOrNumber | Self::Version | Self::Conditional)
    }

    /// Whether an answer is of this kind.
    #[must_use]
    pub fn fits(self, answer: &Datum) -> bool {
        let is_pair = |pair: &Datum| matches!(pair, Datum::List(two) if two.len() == 2);
        match (self, answer) {
            (Self::Value, _)
            | (Self::YesOrNo | Self::Done | Self::DoneOrNumber | Self::Conditional, Datum::Bool(_))
            | (Self::Version, Datum::Bool(true))
            | (Self::Number | Self::DoneOrNumber, Datum::Int(_))
            | (Self::List | Self::Set, Datum::List(_))
            | (Self::Entries, Datum::Map(_))
            | (Self::Versioned, Datum::Null) => true,
            (Self::Entries, Datum::List(pairs)) => pairs.iter().all(is_pair),
            (Self::Versioned, pair) => is_pair(pair),
            (Self::Version | Self::Conditional, Datum::Map(members)) => match &members[..] {
                [(name, Datum::Int(_) | Datum::Big(_) | Datum::Text(_))] if **name == *"version" => true,
                [(name, _)] => self == Self::Conditional && **name == *"found",
                _ => false,
            },
            _ => false,
        }
    }

    /// An answer whose order does not count, as a sorted list.
    #[inline]
    #[must_use]
    pub fn sorted(self, answer: Datum) -> Datum {
        let mut items = match (self, answer) {
            (Self::Set | Self::Entries, Datum::List(items)) => items,
            (Self::Entries, Datum::Map(members)) => {
                members.into_iter().map(|(key, value)| Datum::List(vec![Datum::Text(key), value])).collect()
            }
            (_, answer) => return answer,
        };
        items.sort();
        Datum::List(items)
    }

    /// An answer, for people.
    pub(super) fn describe(self, answer: &Datum) -> String {
        match (self, answer) {
            (_, Datum::Null) => "nothing".into(),
            (_, Datum::Bool(done)) if self.is_true_by_default() => {
                if *done { "ok" } else { "refused" }.into()
            }
            (Self::Versioned, Datum::List(pair)) => match &pair[..] {
                [value, Datum::Null] => plain(value),
                pair => pair.iter().map(plain).collect::<Vec<_>>().join(" at version "),
            },
            (Self::Version | Self::Conditional, _) => match member(answer, "found") {
                Some(Datum::Null) => "no such key".into(),
                Some(found) => format!("refused at version {}", plain(found)),
                None => format!("new version {}", plain(member(answer, "version").unwrap_or(answer))),
            },
            _ => plain(answer),
        }
    }
}
