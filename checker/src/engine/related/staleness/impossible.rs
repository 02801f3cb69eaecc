//! Reads that no staleness can explain: their value was never written, or was written only after the read.
//!
//! O(n), two words a written value.

use super::reads;
use crate::evidence::{OneStep, Refutation};
use crate::history::{History, KeyId, OpId, Value};
use rustc_hash::FxHashMap;

/// The first such read in the order of the input, as a refutation.
pub(super) fn read(history: &History) -> Option<Refutation> {
    // For each value the two writers that start first: a cas does not read from itself.
    let mut writers: FxHashMap<(KeyId, Value), (OpId, Option<OpId>)> = FxHashMap::default();
    for op in history.ops() {
        let Some(value) = history.effect(op).left else { continue };
        let Some(key) = history.micro(op).key() else { continue };
        let entry = writers.entry((key, value)).or_insert((op, None));
        if entry.0 == op {
            continue;
        }
        if history.start(op) < history.start(entry.0) {
            *entry = (op, Some(entry.0));
        } else if entry.1.is_none_or(|second| history.start(op) < history.start(second)) {
            entry.1 = Some(op);
        }
    }
    history.ops().filter(|&op| reads(history, op)).find_map(|read| {
        let micro = history.micro(read);
        let key = micro.key()?;
        if micro.value == history.initial(key) {
            return None;
        }
        let writer = writers.get(&(key, micro.value)).copied();
        let (kind, with) =
            match writer.and_then(|(first, second)| if first == read { second } else { Some(first) }) {
                None => (OneStep::ThinAir, Vec::new()),
                Some(write) if history.end(read) < history.start(write) => (OneStep::FutureRead, vec![write]),
                Some(_) => return None,
            };
        Some(Refutation::OneStep { kind, read, with })
    })
}
