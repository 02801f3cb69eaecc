//! Finds the errors that clients report inside their results.

use super::meanings::Meanings;
use super::written::written;
use crate::assumption::{Assumption, AssumptionKind};
use crate::ledger::is_blank_error;
use crate::mapping::{ERROR, Mapping, is_within};
use crate::names::Member;
use crate::recording::Source;
use crate::usage::errors::{error, mark};
use crate::usage::{Op, Record};
use crate::words::answers::is_error;
use tribunal_history::history::Datum;

/// Lets an error inside a result count like one beside it.
pub(in crate::language::usage) fn infer_nested(
    rows: &mut [Record],
    ops: &[Op],
    meanings: &mut Meanings,
    source: &Source<'_>,
) {
    let mut is_found = false;
    meanings.infer(rows, |rows, known| in_results(rows, ops, known).inspect(|_| is_found = true));
    if is_found {
        rows.iter_mut().for_each(|row| mark(row, source));
    }
}

/// The entries that take the errors out of the objects that are results, if there are any.
fn in_results(rows: &[Record], ops: &[Op], known: &Mapping) -> Option<Assumption> {
    let (result, path) = rows.iter().find_map(|row| {
        let result = row.field(Member::Result)?;
        let Datum::Map(fields) = &result.value else { return None };
        let (name, _) = fields.iter().find(|(name, value)| is_error(name) && !is_blank_error(value))?;
        Some((&*result.name, format!("{}.{name}", &*result.name)))
    })?;

    // A stored document may have such a field too.
    let stores_objects = written(rows, ops).iter().any(|value| matches!(value, Datum::Map(_)));
    let has_others = rows.iter().any(|row| error(row).is_some());
    let is_explained = known.has_role(ERROR) || known.all_paths().any(|own| is_within(own, &path));
    if stores_objects || has_others || is_explained {
        return None;
    }

    let mut mapping = Mapping::default();
    known.paths(Member::Result).iter().for_each(|own| mapping.add_field(Member::Result.name(), own));
    mapping.add_field(Member::Result.name(), result);
    mapping.add_field(ERROR, &path);
    Some(Assumption::new(AssumptionKind::Layout, mapping))
}
