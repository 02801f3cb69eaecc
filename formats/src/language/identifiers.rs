//! Keys, clients, locks and ids are names, also where they look like numbers. `1.1` and `1.10` are one value, but two names.
//!
//! A name stays a number only in the one [plain spelling](crate::json::is_unusual_float) of that number. Otherwise it is the string that was
//! recorded. Records get their names here, and lines that are read one by one get them from their tape or their row.

use super::meaning::is_step_on_key;
use super::words::fields::{Word, word};
use super::words::may_be_key;
use crate::edn::Lexer;
use crate::json::{Cell, Fault};
use crate::mapping::{Mapping, REQUEST, TXN, is_below, last_part};
use crate::names::{self, Member};
use crate::scan::Stop;
use std::cell::LazyCell;
use tribunal_history::history::Datum;
use tribunal_history::spec::named::value::member;

impl Cell<'_> {
    /// Its value, in which names keep their spelling.
    ///
    /// # Errors
    /// If a number or an escape is out of range. The position is that in the row.
    pub(crate) fn datum(&self, mapping: &Mapping) -> Result<Datum, Fault> {
        let mut value = self.value.datum().map_err(|fault| Fault { at: fault.at + self.at, ..fault })?;
        keep_spelling(self.name, &mut value, mapping, || self.value.spelled().ok());
        Ok(value)
    }
}

impl Lexer<'_> {
    /// Reads the value of a field of a record, in which names keep their spelling.
    ///
    /// # Errors
    /// As [`Lexer::datum`].
    pub(crate) fn field(&mut self, name: &str, mapping: &Mapping) -> Result<Datum, Stop> {
        let mut again = self.keeping_spelling();
        let mut value = self.datum(1)?;
        keep_spelling(name, &mut value, mapping, || again.datum(1).ok());
        Ok(value)
    }

    /// Reads a form that is a whole record. A namespace before it is ignored, as the scanners of events do.
    ///
    /// # Errors
    /// As [`Lexer::datum`].
    pub(crate) fn record(&mut self, mapping: &Mapping) -> Result<Datum, Stop> {
        if self.form()? == b'#' && self.ahead(1)? == b':' {
            self.tag()?;
        }
        let mut again = self.keeping_spelling();
        let mut record = self.datum(0)?;

        let spelled = LazyCell::new(move || again.datum(0).ok());
        if let Datum::Map(fields) = &mut record {
            for (name, value) in fields {
                keep_spelling(name, value, mapping, || member(spelled.as_ref()?, name).cloned());
            }
        }
        Ok(record)
    }
}

/// Gives the names in a field of a record their recorded spelling. `spelled` reads the same field again, with strings for all
/// unusual floats.
#[inline]
fn keep_spelling(field: &str, value: &mut Datum, mapping: &Mapping, spelled: impl FnOnce() -> Option<Datum>) {
    let may_have_name = match value {
        Datum::Float(_) => is_name(field, mapping),
        _ => has_float(value),
    };
    if may_have_name && let Some(spelled) = spelled().filter(|spelled| spelled != value) {
        copy_names(field, value, spelled, mapping);
    }
}

/// Whether the field at a path holds a name, or may become a part of one.
pub(crate) fn is_name(path: &str, mapping: &Mapping) -> bool {
    // As floats, two versions or fencing tokens could become equal.
    let keeps_spelling = |member: Member| {
        member.holds_name()
            || member == Member::Fence
            || member == Member::Version && mapping.versions.is_some()
    };
    if let Some(place) = mapping.places().find(|place| place.paths.iter().any(|own| **own == *path)) {
        return place.member.map_or([TXN, REQUEST].contains(&&*place.role), keeps_spelling);
    }
    if mapping.places().flat_map(|place| &place.paths).any(|inner| is_below(inner, path)) {
        return false;
    }

    // The fields of a stored object are data. But one with a `key` may turn out to hold the arguments.
    let name = last_part(path);
    if path
        .split_once('.')
        .is_some_and(|(outer, _)| mapping.member_of(outer).is_some_and(Member::holds_values))
    {
        return name == Member::Key.name();
    }
    match Member::called(name) {
        Some(member) => keeps_spelling(member),
        None => {
            name == TXN || names::is_request_id(name) || may_be_key(name) || word(name) == Some(Word::Object)
        }
    }
}

/// Whether a list is a step of a transaction, whose second item is its key.
pub(crate) fn has_key_of_step(items: &[Datum]) -> bool {
    matches!(items, [Datum::Text(step), _] | [Datum::Text(step), _, _] if is_step_on_key(step))
}

/// The parsers limit the depth of a value.
fn has_float(value: &Datum) -> bool {
    match value {
        Datum::Float(_) => true,
        Datum::List(items) => items.iter().any(has_float),
        Datum::Map(fields) => fields.iter().any(|(_, value)| has_float(value)),
        _ => false,
    }
}

fn copy_names(path: &str, value: &mut Datum, spelled: Datum, mapping: &Mapping) {
    if is_name(path, mapping) {
        *value = spelled;
        return;
    }

    match (value, spelled) {
        (Datum::List(items), Datum::List(mut spelled)) => {
            if has_key_of_step(items) {
                items[1] = spelled.swap_remove(1);
                return;
            }
            for (at, (item, spelled)) in items.iter_mut().zip(spelled).enumerate() {
                copy_names(&format!("{path}.{at}"), item, spelled, mapping);
            }
        }
        (Datum::Map(fields), Datum::Map(spelled)) => {
            for ((name, value), (_, spelled)) in fields.iter_mut().zip(spelled) {
                copy_names(&format!("{path}.{name}"), value, spelled, mapping);
            }
        }
        _ => {}
    }
}

/// The name of a client that a mapping combines from these parts.
pub(crate) fn name_of_client(parts: Vec<Datum>) -> Datum {
    Datum::text(&Vec::from_iter(parts.into_iter().map(part_of_name)).join("/"))
}

/// A part of the name of a client, in quotes if different parts could otherwise give one name.
fn part_of_name(part: Datum) -> String {
    match part {
        Datum::Text(text) if !text.contains(['/', '"']) => text.into(),
        other => other.to_string(),
    }
}
