//! Registers whose written values are all different: zones, with compare-and-set merged into blocks.
//!
//! # Problem
//! Reads, writes and `cas` of one register; each value is written at most once, and never the initial one. Is there a
//! view, and which?
//!
//! # Algorithm
//! A *cluster* is a write and the reads of its value. One cluster has the initial value and no write. A `cas` from `a` to `b`
//! puts the cluster of `b` directly after that of `a`, so clusters form chains, called *blocks* (mostly of one cluster). Pending
//! writes that were not observed are left out; so is a pending `cas`. A block's *zone* lies between `f`, the least return in it,
//! and `s`, the greatest call. It is *forward* if `f < s`, else *backward*. There is no view iff
//! 1. a read returns a value that nothing wrote, or two `cas` read from one write, or a chain of `cas` forms a cycle;
//! 2. inside a block, an operation returns before one is called that the block puts before it;
//! 3. two forward zones overlap; or
//! 4. a backward zone lies inside a forward one.
//!
//! ```text
//! W(1)  ├───┤
//! R(1)          ├───┤
//! zone      █████                  forward: the register holds 1 all this time
//! W(2)    ├───────────────┤
//! R(2)             ├───┤
//! zone             ░░░░░           backward: any moment of it will do for both
//! ```
//!
//! # Why it is correct
//! **Soundness.** In every view, nothing else is written between a write and its readers. So a block is contiguous, and in the
//! block's order; this gives 1 and 2. The whole zone of a forward block lies between two of its operations. So no other block can
//! have its moment there (4), and two forward zones cannot overlap (3). The operations that were left out may be left out,
//! because they are pending and unobserved.
//!
//! **Completeness.** Sort zones by their lower ends. A forward block takes the moments of its zone: its operations come in the
//! block's order, each at the greatest of `f` and the calls up to it. By 2 and by the choice of `f`, that is before its return.
//! All operations of a backward block have the moments from `s` to `f` in common. The block takes `s`. If a forward zone covers
//! `s`, it takes the moment directly after that zone, which is before `f` by 4 and in no other zone by 3. So moments ascend in
//! the order of the lower ends, and the blocks in this order are the view.
//!
//! A `cas` that was refused changes nothing, so it is left out at first. [`refusals`] then looks for a view that has room for it.
//!
//! # Complexity
//! O(n log n) to rank calls and returns and to sort the zones; all else is linear.
//!
//! # References
//! Gibbons, Korach: Testing Shared Memories, SIAM J. Comput. 1997. Golab, Li, Shah: Analyzing Consistency Properties for
//! Fun and Profit, PODC 2011 (zones).

mod accepted;
mod clusters;
mod conflict;
mod order;
mod refusals;

use super::timeline::Timeline;
use crate::engine::total_order::answer::{Answer, Clue};
use crate::history::{Function, History, OpId};
use crate::spec::Decoder;
pub(crate) use accepted::SuspectKeys;
pub(super) use clusters::Cluster;
pub(crate) use clusters::Clusters;
pub(super) use conflict::involved;
use order::Blocks;
pub(super) use order::view;

/// Whether two of a few operations write the same value.
pub(super) fn repeats(history: &History, ops: &[OpId]) -> bool {
    let mut written = Vec::with_capacity(ops.len());
    let writes = |&&op: &&OpId| {
        matches!(history.function(op), Function::Write | Function::Cas) && !history.was_refused(op)
    };
    ops.iter().filter(writes).any(|&op| {
        let value = history.micros(op).last().map(|micro| micro.value);
        written.contains(&value) || (written.push(value), false).1
    })
}

/// Decides a register; `None` where values repeat, or where the refusals need a search.
pub(super) fn decide(decoder: &mut Decoder<'_>, line: &Timeline) -> Option<Answer> {
    let clusters = &Clusters::new(decoder, line)?;
    let blocks = &match Blocks::new(clusters, line) {
        Ok(blocks) => blocks,
        Err(conflict) => {
            let refutation = conflict::refutation(decoder.history(), clusters, line, &conflict);
            return Some(Answer::Conflict(Clue::Core(refutation)));
        }
    };

    if clusters.refusals.is_empty() {
        let view = line.with_free(order::write_down(clusters, line, blocks), &clusters.free);
        return Some(Answer::Order(line.ops(&view)));
    }
    Some(match refusals::place(clusters, line, blocks)? {
        Ok(view) => Answer::Order(line.ops(&view)),
        Err(stuck) => {
            let op = stuck.map(|item| line.op[item as usize]);
            Answer::Conflict(Clue::Stuck { op, prefixes: Vec::new(), longest: Vec::new() })
        }
    })
}
