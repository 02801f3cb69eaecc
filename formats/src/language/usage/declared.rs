//! A field is *declared* if it has a standard name, or if the user's mapping names it. Such a field is used or refused.
//!
//! The reader rejects a wrong process, function or time where it takes them. The fields here could instead be replaced by inference,
//! or count as unused. So their form is checked before inference, and again in the [ledger](crate::ledger).

use super::field::Name;
use super::{Record, token};
use crate::clock::Typed;
use crate::error::{ErrorKind, FormatError};
use crate::json::Cell;
use crate::language::quoted;
use crate::ledger::is_placeholder;
use crate::mapping::{Hint, Mapping};
use crate::names::{Member, plain};
use crate::recording::Source;
use crate::stamps;
use crate::words::answers::yes_or_no;
use rustc_hash::{FxHashMap, FxHashSet};
use tribunal_history::history::{Datum, Outcome};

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
        let is_stamp = || is_integer || is_label || stamps::timestamp(token(&value.to_string())).is_some();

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

/// Checks the declared fields of records to which the user's mapping has been applied.
///
/// # Errors
/// If one of them cannot be interpreted.
pub(super) fn enforce(rows: &mut [Record], source: &Source<'_>) -> Result<(), FormatError> {
    let given = &source.options.mapping;
    let mut declarations: FxHashMap<&Name, Option<Declaration>> = FxHashMap::default();

    for row in rows.iter().filter(|row| row.is_operation() && row.is_of_client()) {
        let succeeded = row.outcome() == Some(Outcome::Ok);
        // Only events have a position.
        let counts = |member| member != Member::Index || row.event().is_some();
        for field in row.fields.iter().filter(|field| field.member.is_some_and(counts)) {
            let declaration =
                declarations.entry(&field.name).or_insert_with(|| Declaration::of(&field.name, given));
            let declaration = declaration.filter(|declaration| field.member == Some(declaration.member));
            if let Some(error) = declaration.and_then(|own| own.refusal(&field.name, &field.value, succeeded))
            {
                return Err(error.at(source.name, row.line));
            }
        }
    }
    release_statuses(rows);
    Ok(())
}

/// A `"result":"ok"` that stands beside a mapped result is a status. So it is no result on the reads that lack the mapped one.
fn release_statuses(rows: &mut [Record]) {
    let mapped = rows.iter().filter(|row| row.field(Member::Result).is_some_and(|field| field.is_placed));
    let beside = mapped
        .flat_map(Record::open_fields)
        .filter(|field| Member::called(&field.name) == Some(Member::Result));
    let statuses: FxHashSet<Datum> =
        beside.map(|field| field.value.clone()).filter(|value| yes_or_no(value) == Some(true)).collect();

    for row in rows.iter_mut().filter(|_| !statuses.is_empty()) {
        let has_status = row
            .field(Member::Result)
            .is_some_and(|field| !field.is_placed && statuses.contains(&field.value));
        if has_status && row.verb().is_none_or(|verb| verb.function().returns_value()) {
            row.release(Member::Result);
        }
    }
}

/// Whether a row of a table says so much of who, where, what and when that it is an operation, even if it lacks its function.
/// A row of units or of sums says less.
pub(crate) fn describes_operation<'n>(
    cells: &[Cell<'_>],
    columns: impl Iterator<Item = &'n str>,
    given: &Mapping,
) -> bool {
    use Member::{End, Key, Lock, Process, Result, Start, Time, Value};
    const PARTS: [&[Member]; 4] = [&[Process], &[Key, Lock], &[Value, Result], &[Start, End, Time]];

    let count = |names: Vec<&str>| {
        let members = Vec::from_iter(names.into_iter().filter_map(|name| given.member_of(name)));
        PARTS.iter().filter(|part| part.iter().any(|member| members.contains(member))).count()
    };
    let possible = count(columns.collect());
    count(cells.iter().map(|cell| cell.name).collect()) >= possible.clamp(2, 3)
}
