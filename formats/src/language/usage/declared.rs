//! Checks the [declared](Declaration) fields of records before inference.
//!
//! The reader rejects a wrong process, function or time where it takes them. The fields here could instead be replaced by inference,
//! or count as unused. So their form is checked now, and again in the [ledger](crate::ledger).

use super::Record;
use super::field::Name;
use crate::error::FormatError;
use crate::json::Cell;
use crate::ledger::Declaration;
use crate::mapping::Mapping;
use crate::names::Member;
use crate::recording::Source;
use crate::words::answers::yes_or_no;
use rustc_hash::{FxHashMap, FxHashSet};
use tribunal_history::history::{Datum, Outcome};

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
