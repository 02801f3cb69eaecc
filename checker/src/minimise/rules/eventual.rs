//! What operations need where final reads must agree.
//!
//! A read needs every write of its value to its key, as in all models. It needs the writes that may have happened at any time,
//! because with them there are no final reads. It needs the write that ended last, so that no other read becomes final. And it
//! needs its process's later reads of the key at its replica, with or without a recorded result, so that it does not become the last.

use super::registers;
use crate::history::{Function, KeyId, OpId};
use crate::minimise::needs::Draft;
use rustc_hash::FxHashMap;
use tribunal_base::sort::Sort;

/// Start, end, operation, node: by program order.
type Place = (i64, i64, OpId, u32);

/// The needs of registers whose final reads count.
pub(crate) fn needs(draft: &mut Draft<'_>) {
    registers::needs(draft);
    let history = draft.case.history;
    let reads = |op: OpId| matches!(history.function(op), Function::Read | Function::Cas);
    let mut last: FxHashMap<KeyId, (i64, u32)> = FxHashMap::default();
    let mut doubtful: FxHashMap<KeyId, Vec<u32>> = FxHashMap::default();
    let mut by_observer: FxHashMap<_, Vec<Place>> = FxHashMap::default();
    for (node, op) in draft.nodes() {
        let Some(key) = history.micro(op).key() else { continue };
        if history.function(op) != Function::Read {
            if draft.is_certain(op) {
                let latest = last.entry(key).or_insert((i64::MIN, node));
                *latest = (*latest).max((history.end(op), node));
            } else {
                doubtful.entry(key).or_default().push(node);
            }
        }
        if reads(op) {
            let place = (history.start(op), history.end(op), op, node);
            by_observer.entry((history.process(op), history.replica(op), key)).or_default().push(place);
        }
    }
    for ((.., key), mut reads) in by_observer {
        reads.sort_by_rank();
        for pair in reads.windows(2) {
            draft.needs(pair[0].3, pair[1].3);
        }
        // Earlier reads need the later ones. The last read passes on the remaining needs.
        let node = reads[reads.len() - 1].3;
        if let Some(&(_, latest)) = last.get(&key) {
            draft.needs(node, latest);
        }
        for &write in doubtful.get(&key).into_iter().flatten() {
            draft.needs(node, write);
        }
    }
}
