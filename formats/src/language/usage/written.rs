//! The values that records write.

use super::{Op, Record};
use crate::names::{Member, Verb};
use std::collections::BTreeSet;
use tribunal_history::history::{Datum, Function};

/// All values that were written anywhere.
pub(super) fn written<'r>(rows: &'r [Record], ops: &[Op]) -> BTreeSet<&'r Datum> {
    let mut known = BTreeSet::new();
    for row in ops.iter().map(|op| &rows[op.call]) {
        let Some(verb) = row.verb() else { continue };
        let function = verb.function();
        if function.returns_value() || function.is_sync() || function == Function::Inc {
            continue;
        }
        for value in
            [Member::Value, Member::Old, Member::New].into_iter().filter_map(|member| row.some(member))
        {
            match value {
                Datum::List(two) if verb == Verb::Is(Function::Cas) => known.extend(two),
                value => _ = known.insert(value),
            }
        }
    }
    known
}

/// What a cas or a put-if-absent expects, and what it writes.
pub(super) fn arguments(call: &Record) -> [Option<&Datum>; 2] {
    match (call.get(Member::Old), call.get(Member::Value).unwrap_or(&Datum::Null)) {
        (_, value) if call.verb() == Some(Verb::PutIfAbsent) => [Some(&Datum::Null), Some(value)],
        (Some(old), value) => [Some(old), call.get(Member::New).or(Some(value))],
        (None, Datum::List(parts)) => [parts.get(parts.len().saturating_sub(2)), parts.last()],
        (None, _) => [None, None],
    }
}
