//! An order in which the operations of a history probably happened.
//!
//! It is the order of the input, as far as that respects program order and, on request, reads-from.
//!
//! Complexity: O(n log k) for n operations and k chains, except with cycles.

use crate::problem::reads_from::{NONE, Registers, UNKNOWN};
use rustc_hash::FxHashMap;
use std::cmp::Reverse;
use std::collections::BinaryHeap;

/// The nodes in program order, and otherwise in the order of the input. With `causes`, each node also comes after its source,
/// unless that forms a cycle.
pub(super) fn met(registers: &Registers, causes: bool) -> Vec<u32> {
    let chains = &registers.chains;
    let mut cursor: Vec<u32> = (0..chains.len()).map(|chain| chains.range(chain).start).collect();
    let head = |chain: usize, cursor: &[u32]| {
        let node = cursor[chain];
        (node < chains.range(chain).end).then(|| Reverse((registers.op(node), chain)))
    };
    let mut ready: BinaryHeap<_> = (0..chains.len()).filter_map(|chain| head(chain, &cursor)).collect();
    let mut waiting: FxHashMap<u32, Vec<usize>> = FxHashMap::default();
    let (mut order, mut cycle) = (Vec::with_capacity(registers.len()), false);
    while order.len() < registers.len() {
        let Some(Reverse((_, chain))) = ready.pop() else {
            // Every waiting node is in a cycle or waits for one. Continue with the first.
            ready.extend(
                waiting.drain().flat_map(|(_, chains)| chains).filter_map(|chain| head(chain, &cursor)),
            );
            cycle = true;
            continue;
        };
        let node = cursor[chain];
        let parent = if node == chains.range(chain).start { chains.parent(chain) } else { NONE };
        let source = if causes { registers.source(node) } else { NONE };
        let missing = |&other: &u32| other < UNKNOWN && cursor[chains.of(other)] <= other;
        if let Some(other) = [source, parent].into_iter().find(missing)
            && !std::mem::take(&mut cycle)
        {
            waiting.entry(other).or_default().push(chain);
            continue;
        }
        order.push(node);
        cursor[chain] += 1;
        ready.extend(head(chain, &cursor));
        ready.extend(waiting.remove(&node).into_iter().flatten().filter_map(|chain| head(chain, &cursor)));
    }
    order
}
