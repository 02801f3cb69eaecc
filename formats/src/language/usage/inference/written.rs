//! The values that records write.

use crate::names::{Member, Verb};
use crate::usage::{Op, Record};
use std::collections::BTreeSet;
use tribunal_history::history::{Datum, Function};

/// All values that were written anywhere.
pub(in crate::language::usage) fn written<'r>(rows: &'r [Record], ops: &[Op]) -> BTreeSet<&'r Datum> {
    arguments_of_updates(rows, ops).collect()
}

/// The same, as often as they were passed.
pub(in crate::language::usage) fn arguments_of_updates<'r>(
    rows: &'r [Record],
    ops: &[Op],
) -> impl Iterator<Item = &'r Datum> {
    ops.iter().flat_map(|op| passed_by(&rows[op.call]))
}

/// The fields in which an update passes values.
pub(in crate::language::usage) const ARGUMENTS: [Member; 3] = [Member::Value, Member::Old, Member::New];

/// Whether the arguments of a function are values of the store, and not amounts or modes.
pub(in crate::language::usage) fn passes_values(verb: Verb) -> bool {
    let function = verb.function();
    !function.returns_value() && !function.is_sync() && function != Function::Inc
}

/// The values that an update writes or expects.
pub(super) fn passed_by(row: &Record) -> impl Iterator<Item = &Datum> {
    let verb = row.verb();
    let members: &[Member] = if verb.is_some_and(passes_values) { &ARGUMENTS } else { &[] };
    let is_pair = verb == Some(Verb::Is(Function::Cas)) && row.get(Member::Old).is_none();

    members.iter().filter_map(|&member| row.some(member)).flat_map(move |value| match value {
        Datum::List(two) if is_pair => &two[..],
        value => std::slice::from_ref(value),
    })
}

/// What a cas or a put-if-absent expects, and what it writes.
pub(in crate::language::usage) fn arguments(call: &Record) -> [Option<&Datum>; 2] {
    match (call.get(Member::Old), call.get(Member::Value).unwrap_or(&Datum::Null)) {
        (_, value) if call.verb() == Some(Verb::PutIfAbsent) => [Some(&Datum::Null), Some(value)],
        (Some(old), value) => [Some(old), call.get(Member::New).or(Some(value))],
        (None, Datum::List(parts)) => [parts.get(parts.len().saturating_sub(2)), parts.last()],
        (None, _) => [None, None],
    }
}
