//! The values that only the whole figure explains: a `0` or a `nil` that nobody wrote, and values with punctuation.

use super::Wrong;
use super::item::{Operation, Spelling};
use super::row::Row;
use crate::error::FormatError;
use crate::recording::Source;
use std::collections::BTreeSet;
use tribunal_history::history::{Datum, Function};

const ZERO: Datum = Datum::Int(0);

fn operations(rows: &[Row]) -> impl Iterator<Item = &Operation> {
    rows.iter().flat_map(Row::operations)
}

/// Reads the other spellings of `NIL` as that, unless they are values that the figure stores.
pub(super) fn settle_nil(rows: &mut [Row], stored: &BTreeSet<Datum>) {
    for operation in rows.iter_mut().flat_map(Row::operations_mut) {
        let is_missing = operation.found().is_some_and(|value| spells_nil(value) && !stored.contains(value));
        if is_missing && operation.spelling == Spelling::Bare {
            operation.value = Some(Datum::Null);
        }
    }
}

pub(super) fn spells_nil(value: &Datum) -> bool {
    let Datum::Text(text) = value else { return false };
    ["nil", "null", "none", "⊥", "∅"].iter().any(|nil| text.eq_ignore_ascii_case(nil))
}

/// The registers from which a 0 was read that nobody wrote.
pub(super) fn with_unwritten_zero(rows: &[Row]) -> BTreeSet<Datum> {
    let reads = operations(rows).filter(|operation| operation.found() == Some(&ZERO));
    let mut keys: BTreeSet<Datum> = reads.map(|read| read.object.clone()).collect();

    for operation in operations(rows).filter(|operation| !operation.function.is_sync()) {
        if !matches!(operation.function, Function::Read | Function::Write | Function::Cas) {
            return BTreeSet::new();
        }
        if operation.stored() == Some(&ZERO) {
            keys.remove(&operation.object);
        }
    }
    keys
}

/// `NIL` stands for the initial value, which is 0 for these keys. A key to which `NIL` is written keeps the difference.
pub(super) fn read_nil_as_zero(rows: &mut [Row], mut keys: BTreeSet<Datum>) {
    for delete in operations(rows).filter(|operation| operation.stored() == Some(&Datum::Null)) {
        keys.remove(&delete.object);
    }

    for operation in rows.iter_mut().flat_map(Row::operations_mut) {
        if operation.found() == Some(&Datum::Null) && keys.contains(&operation.object) {
            operation.value = Some(ZERO);
        }
    }
}

/// Refuses a value with punctuation if some result is not among the stored values: the punctuation may be why.
///
/// Other figures may have such values, because stored histories have `W(x)/tmp/a` without quotes.
pub(super) fn refuse_strange(
    rows: &[Row],
    stored: &BTreeSet<Datum>,
    source: &Source<'_>,
) -> Result<(), FormatError> {
    let joins_values = operations(rows).any(|operation| operation.function == Function::Append);
    let is_explained = |value: &Datum| match value {
        Datum::Null => true,
        Datum::Text(text) if joins_values => stored.iter().any(|part| match part {
            Datum::Text(part) => text.ends_with(&**part),
            _ => false,
        }),
        _ => stored.contains(value),
    };

    let strange = rows.iter().flat_map(|row| {
        row.operations().filter_map(move |operation| match operation.spelling {
            Spelling::Strange(at) => Some((row, at, operation.found().is_none_or(is_explained))),
            _ => None,
        })
    });
    // A strange result that nobody stored is the likeliest mistake.
    let Some((row, at, _)) = strange.min_by_key(|&(_, _, is_explained)| is_explained) else { return Ok(()) };
    if operations(rows).filter_map(Operation::found).all(is_explained) {
        return Ok(());
    }

    let wrong = Wrong::new(at, "a value that is a number or a word")
        .help("put a value with punctuation in quotes: W(x)\"a!\"");
    Err(wrong.error(source.name, row.line, &row.text))
}
