//! Infers initial values that were not recorded: the result of the first read, minus the amounts added before it.
//!
//! If a transaction added to a counter before its first read ended, the value stays open. The counter is then *free*, and may
//! have any initial value that explains all reads.

use super::{History, TransactionOutcome};
use rustc_hash::{FxHashMap, FxHashSet};

/// The first read of a key.
#[derive(Clone, Copy)]
struct First {
    reader: u32,
    value: u64,
}

/// Sets the initial values of these keys. A write during a key's first read, or at an unknown time, makes its value a guess, or
/// free. O(n).
pub(super) fn infer(history: &mut History, keys: &[u32]) {
    if keys.is_empty() {
        return;
    }
    let mut first: FxHashMap<u32, Option<First>> = keys.iter().map(|&key| (key, None)).collect();
    let earlier = |a: u32, b: u32| (history.start(a), a) < (history.start(b), b);
    for reader in history.transactions().filter(|&t| history.outcome(t) == TransactionOutcome::Committed) {
        let ops = history.ops(reader);
        for (at, op) in ops.iter().enumerate().filter(|(_, op)| !op.writes()) {
            let Some(known) = first.get_mut(&op.key) else { continue };
            let own = || ops[..at].iter().filter(|other| other.key == op.key && other.writes());
            // An own write hides the value of a register, but an own addition does not hide that of a counter.
            let is_hidden = !history.is_counter(op.key) && own().next().is_some();
            if !is_hidden && known.is_none_or(|known| earlier(reader, known.reader)) {
                let value = own().fold(op.value, |value, added| value.wrapping_sub(added.value));
                *known = Some(First { reader, value });
            }
        }
    }
    let (mut guessed, mut free) = (false, FxHashSet::default());
    for writer in history.transactions().filter(|&t| history.outcome(t) != TransactionOutcome::Aborted) {
        for op in history.ops(writer).iter().filter(|op| op.writes()) {
            let Some(Some(known)) = first.get_mut(&op.key) else { continue };
            let before = history.is_timed() && history.end(writer) < history.start(known.reader);
            let after = history.is_timed() && history.start(writer) > history.end(known.reader);
            if before && history.is_counter(op.key) {
                known.value = known.value.wrapping_sub(op.value);
            }
            match history.is_counter(op.key) {
                // The first reader may have missed a finished transaction. Levels without real time allow that.
                true if !after => _ = free.insert(op.key),
                true => {}
                false => guessed |= !after,
            }
        }
    }
    (history.guessed, history.free) = (guessed, free);
    let found = first.into_iter().filter_map(|(key, first)| Some((key, first?.value)));
    history.initial_of.extend(found);
}
