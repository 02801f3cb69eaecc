//! Fields that follow from the value: a checksum, a tag, a length.
//!
//! As a part of the key, such a field gives each value a register of its own, and every stale read passes. But where each value is
//! written once, a real part of the key follows from it too. What tells them apart is that a client chooses a key. So it writes to the
//! same one again, and often reads another than the one that was written last.

use super::column::{Column, Context};
use rustc_hash::{FxHashMap, FxHashSet};
use tribunal_history::history::{Datum, Function, OpId, Outcome, Value};

/// Of the values that are read, one in this many must have been replaced under another value of the field.
const CHOSEN_ONE_IN: usize = 4;

/// Fewer such values show nothing about a field whose values are all new.
const FEWEST: usize = 3;

/// Whether a value is a word, which people choose and no program computes.
pub(super) fn is_word(value: &Datum) -> bool {
    let Datum::Text(text) = value else { return false };
    let is_hash = text.len() > 1 && text.bytes().all(|byte| byte.is_ascii_hexdigit());
    !is_hash && text.chars().all(|c| c.is_alphabetic() || matches!(c, '_' | '-' | ' '))
}

/// Whether a field follows from the value, and nothing shows that clients choose it. `has_keys` means that another field is the key.
pub(super) fn follows_from_value(column: &Column, context: &Context<'_>, has_keys: bool) -> bool {
    let history = context.history;
    let cells = || {
        column
            .set()
            .filter(|cell| context.value(cell.0).is_known() && history.outcome(cell.0) != Outcome::Fail)
    };

    let mut field_of = FxHashMap::default();
    if !cells().all(|(op, field)| *field_of.entry(context.cell(op)).or_insert(field) == field) {
        return false;
    }

    let updates = || cells().filter(|cell| context.stores(cell.0));
    let written: FxHashSet<_> = updates().map(|cell| context.cell(cell.0)).collect();
    let fields: FxHashSet<_> = updates().map(|(op, field)| (context.object(op), field)).collect();
    let finds_nothing = cells().any(|(op, field)| {
        context.is_read(op)
            && !written.contains(&context.cell(op))
            && fields.contains(&(context.object(op), field))
    });
    if finds_nothing || written.is_empty() {
        return false;
    }

    let [read, overwritten, replaced] = replaced_values(column, context);
    let are_words = cells().all(|cell| is_word(cell.1));
    let is_chosen = match are_words || fields.len() < written.len() {
        // A single overwritten value is just what one stale read leaves.
        true => replaced * CHOSEN_ONE_IN >= read && (are_words || overwritten != 1),
        // Each key is written once, and all are read later.
        false => !has_keys && replaced >= FEWEST && 2 * replaced > read,
    };
    !is_chosen
}

/// Whether a field varies with the written value, and comes back with it when another client reads that. The id of a transaction does not.
pub(super) fn travels_with_value(column: &Column, context: &Context<'_>) -> bool {
    let history = context.history;
    let writes: FxHashMap<_, _> = column
        .set()
        .filter(|cell| context.stores(cell.0))
        .map(|write| (context.cell(write.0), write))
        .collect();
    let reads = || {
        column
            .set()
            .filter(|cell| context.is_read(cell.0))
            .filter_map(|read| Some((read, *writes.get(&context.cell(read.0))?)))
    };

    reads().all(|(read, write)| read.1 == write.1)
        && reads().any(|(read, write)| history.process(read.0) != history.process(write.0))
        && writes.values().map(|write| write.1).collect::<FxHashSet<_>>().len() > 1
}

/// How many values were read from registers, how many of them after the next write had ended, and for how many that write has another
/// value of the field.
fn replaced_values(column: &Column, context: &Context<'_>) -> [usize; 3] {
    let history = context.history;
    let precedes =
        |a: OpId, b: OpId| if history.is_timed() { history.end(a) < history.start(b) } else { a < b };

    let mut writes: FxHashMap<_, Vec<OpId>> = FxHashMap::default();
    let mut writer = FxHashMap::default();
    let [mut read, mut overwritten, mut replaced] = [(); 3].map(|()| FxHashSet::default());
    for op in context.by_start().filter(|&op| context.is_ok(op) && context.value(op) != Value::NULL) {
        let writes = writes.entry(context.object(op)).or_default();
        if context.stores(op) {
            writes.push(op);
            writer.insert(context.cell(op), op);
        } else if let Some(&source) =
            writer.get(&context.cell(op)).filter(|_| context.kind(op) == Function::Read)
        {
            let next = writes.get(writes.partition_point(|&write| !precedes(source, write)));
            let next = next.filter(|&&next| precedes(next, op));
            let cell = context.cell(op);

            read.insert(cell);
            overwritten.extend(next.map(|_| cell));
            replaced.extend(next.filter(|&&next| column.get(next) != column.get(op)).map(|_| cell));
        }
    }
    [read.len(), overwritten.len(), replaced.len()]
}
