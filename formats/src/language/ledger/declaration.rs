//! A field is *declared* if it has a standard name, or if the user's mapping names it. Such a field is used or refused.

use super::fields::is_placeholder;
use crate::clock::Typed;
use crate::error::{ErrorKind, FormatError};
use crate::json::Scanner;
use crate::language::quoted;
use crate::mapping::{Hint, Mapping};
use crate::names::{Member, plain};
use crate::stamps;
use crate::words::answers::yes_or_no;
use tribunal_history::history::Datum;

/// What a field is declared to be.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Declaration {
    pub(crate) member: Member,
    /// Only a mapping says so. Otherwise the field has the standard name, which logs also use for other things.
    pub(crate) is_mapped: bool,
}

impl Declaration {
    /// That of the field with this name or path. `given` is the user's mapping.
    pub(crate) fn of(name: &str, given: &Mapping) -> Option<Self> {
        let standard = Member::called(name).filter(|member| plain(member.name()) == plain(name));
        match given.places().find(|place| place.paths.iter().any(|path| **path == *name)) {
            Some(place) => Some(Self { member: place.member?, is_mapped: place.member != standard }),
            None if given.ignores(name) || !given.paths(standard?).is_empty() => None,
            None => Some(Self { member: standard?, is_mapped: false }),
        }
    }

    /// What the field must hold, if it cannot hold this value. `succeeded` means that the rest of its record counts as a success.
    fn expected(self, value: &Datum, succeeded: bool) -> Option<&'static str> {
        let is_scalar = matches!(value, Datum::Int(_) | Datum::Text(_));
        let is_integer = matches!(value, Datum::Int(_));
        // An `index` may be that of a search engine, and a `clock` the time of day.
        let is_label =
            !self.is_mapped && matches!(value, Datum::Text(word) if !word.contains(char::is_numeric));
        let is_time = || !self.is_mapped && Typed::of(value).is_some();
        let is_stamp = || {
            is_integer
                || is_label
                || stamps::timestamp(Scanner::new(&value.to_string()).token().unwrap_or_default()).is_some()
        };

        let (fits, expected) = match self.member {
            _ if *value == Datum::Null || matches!(value, Datum::Text(word) if is_placeholder(word)) => {
                return None;
            }
            Member::Ok if succeeded => (yes_or_no(value).is_some(), "true or false"),
            Member::Outcome if succeeded => (is_scalar || *value == Datum::Bool(true), OUTCOMES),
            Member::Level => (is_scalar, "a level such as \"linearizable\" or \"eventual\""),
            Member::Permits => (is_integer, "a number of permits, 1 or more"),
            Member::Index => (is_integer || is_label, "the position of the event, an integer"),
            Member::Clock => {
                let is_vector = matches!(value, Datum::Map(_) | Datum::List(_));
                (is_vector || is_label || is_time(), "a vector clock such as {\"p1\":2,\"p2\":0}")
            }
            Member::StartTs => (is_stamp() || is_time(), TIMESTAMPS),
            Member::CommitTs => (is_stamp(), TIMESTAMPS),
            _ => return None,
        };
        if fits { None } else { Some(expected) }
    }

    /// The error about a value that cannot be interpreted. The caller adds the file and the line.
    pub(crate) fn refusal(self, name: &str, value: &Datum, succeeded: bool) -> Option<FormatError> {
        let expected = self.expected(value, succeeded)?;
        let error = FormatError::new("", 0, 0, &format!("`{}:{value}`", quoted(name)), expected);
        let error = error.kind(ErrorKind::Content);
        Some(match self.member {
            Member::Ok | Member::Outcome => error.help("say what this value means in a rule of a mapping"),
            _ => error.hints([Hint::ignore("it is another field", [name])]),
        })
    }
}

pub(crate) const OUTCOMES: &str = "\"ok\", \"fail\" or \"info\"";
const TIMESTAMPS: &str = "a timestamp: an integer, a date, or a fraction in quotes";
