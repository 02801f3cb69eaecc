//! An order of the synchronisation operations that extends the forced order and respects the mutual exclusion of holds.
//!
//! Of the operations that may come next, the one with the earliest [moment] goes first. An acquire whose lock is taken waits for
//! a release. Besides the forced order there are wishes: orders that conflicts ask for. Wishes may contradict one another, so
//! they are kept only as long as some operation can proceed.
//!
//! Complexity: O(e log s) for e edges among s operations, except that every release wakes all operations that wait for its lock.

use super::forced::{Edge, graph};
use super::locks::step;
use super::syncs::Syncs;
use crate::engine::scope::Scope;
use crate::history::OpId;
use crate::limits::{Meter, Stop};
use crate::problem::reads_from::{Moments, Registers};
use rustc_hash::FxHashMap;
use std::cmp::Reverse;
use std::collections::BinaryHeap;
use tribunal_base::csr::Csr;

/// The order, as nodes; `None` if it runs into a deadlock.
///
/// # Errors
/// If a limit is reached.
pub(super) fn order(
    scope: Scope<'_>,
    registers: &Registers,
    syncs: &Syncs,
    moments: &Moments,
    edges: &[Edge],
    wishes: &[(u32, u32)],
    meter: &Meter,
) -> Result<Option<Vec<u32>>, Stop> {
    let count = syncs.nodes.len();
    let mut next = Next::new(scope, registers, syncs, moments, edges, wishes);
    let (mut locks, mut waiting) = (FxHashMap::default(), FxHashMap::<u32, Vec<usize>>::default());
    let mut order = Vec::with_capacity(count);
    let mut placed = vec![false; count];
    while let Some(rank) = next.pop() {
        if placed[rank] {
            continue;
        }
        let node = syncs.nodes[rank];
        if order.len().is_multiple_of(1024) {
            meter.check()?;
        }
        if !step(scope, registers, &mut locks, node) {
            waiting.entry(registers.key(node)).or_default().push(rank);
            continue;
        }
        order.push(node);
        placed[rank] = true;
        if syncs.holds(rank).is_none()
            && let Some(woken) = waiting.get_mut(&registers.key(node))
        {
            woken.drain(..).for_each(|rank| next.push(rank));
        }
        next.done(rank);
    }
    Ok((order.len() == count).then_some(order))
}

/// What may come next.
struct Next<'a> {
    moments: &'a Moments,
    registers: &'a Registers,
    syncs: &'a Syncs,
    /// Reversed edges, of what is forced and of what is wished for.
    forced: Csr,
    hopes: Csr,
    /// How many of each still point at a vertex.
    missing: Vec<u32>,
    wished: Vec<u32>,
    /// Ranks with no incoming edges left, and ranks with only wishes left. The earliest comes first.
    ready: BinaryHeap<Reverse<(Moment, usize)>>,
    hoping: BinaryHeap<Reverse<(Moment, usize)>>,
}

/// When an operation probably took effect, and when its hold ended. Of two holds that begin in one tick of a coarse clock, only one
/// that also ends in it can be the first. Other ties are broken by id.
type Moment = (i64, i64, OpId);

impl<'a> Next<'a> {
    fn new(
        scope: Scope<'a>,
        registers: &'a Registers,
        syncs: &'a Syncs,
        moments: &'a Moments,
        edges: &[Edge],
        wishes: &[(u32, u32)],
    ) -> Self {
        let count = syncs.nodes.len();
        let vertices = if scope.history.is_timed() { 2 * count } else { count };
        let flip = |(from, to): (u32, u32)| (to, from);
        let forced: Vec<_> = graph(scope, registers, syncs, edges).into_iter().map(flip).collect();
        #[expect(clippy::cast_possible_truncation, reason = "ranks have 32 bits")]
        let rank = |node: u32| syncs.rank(node) as u32;
        let hopes: Vec<_> = wishes.iter().map(|&(from, to)| (rank(to), rank(from))).collect();
        let pointing = |edges: &[(u32, u32)], vertices: usize| {
            let mut pointing = vec![0_u32; vertices];
            edges.iter().for_each(|&(to, _)| pointing[to as usize] += 1);
            pointing
        };
        let (missing, wished) = (pointing(&forced, vertices), pointing(&hopes, count));
        let (forced, hopes) = (Csr::incoming(vertices, &forced), Csr::incoming(count, &hopes));
        let (ready, hoping) = (BinaryHeap::new(), BinaryHeap::new());
        let mut next = Self { moments, registers, syncs, forced, hopes, missing, wished, ready, hoping };
        for rank in 0..count {
            if next.missing[rank] == 0 {
                next.push(rank);
            }
        }
        next
    }

    /// This rank has no forced predecessor left.
    fn push(&mut self, rank: usize) {
        let node = self.syncs.nodes[rank];
        let last = self.syncs.partner(rank).map_or(node, |partner| partner.max(node));
        let moment = (self.moments.of(node), self.moments.of(last), self.registers.op(node));
        let heap = if self.wished[rank] == 0 { &mut self.ready } else { &mut self.hoping };
        heap.push(Reverse((moment, rank)));
    }

    fn pop(&mut self) -> Option<usize> {
        self.ready.pop().or_else(|| self.hoping.pop()).map(|Reverse((_, rank))| rank)
    }

    /// The successors of this rank no longer wait for it.
    fn done(&mut self, rank: usize) {
        #[expect(clippy::cast_possible_truncation, reason = "ranks have 32 bits")]
        let mut done = vec![rank as u32];
        for at in 0..self.hopes.of(done[0]).len() {
            let next = self.hopes.of(done[0])[at] as usize;
            self.wished[next] -= 1;
            if self.wished[next] == 0 && self.missing[next] == 0 {
                self.push(next);
            }
        }
        while let Some(vertex) = done.pop() {
            for at in 0..self.forced.of(vertex).len() {
                let next = self.forced.of(vertex)[at];
                self.missing[next as usize] -= 1;
                match self.missing[next as usize] {
                    0 if (next as usize) < self.syncs.nodes.len() => self.push(next as usize),
                    // A moment between operations.
                    0 => done.push(next),
                    _ => {}
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::history::{Function, History, HistoryBuilder, Micro, Operation};
    use crate::model::Model;
    use crate::testing::Draft;

    fn ordered(history: &History) -> Vec<u32> {
        let (scope, meter) = (Scope::new(history, Model::Release), &Meter::unlimited());
        let registers = &scope.registers(meter).unwrap();
        let (syncs, moments) = (&Syncs::new(scope, registers), &Moments::new(history, registers));

        let order = order(scope, registers, syncs, moments, &[], &[], meter).unwrap().expect("no deadlock");
        registers.ops(&order).iter().map(|op| op.0).collect()
    }

    #[test]
    fn a_hold_within_one_tick_comes_before_a_longer_one() {
        use Function::{Acquire, Release};

        let mut builder = HistoryBuilder::new();
        let name = builder.text("L");
        for (process, function, tick) in [(0, Acquire, 1), (0, Release, 2), (1, Acquire, 1), (1, Release, 1)]
        {
            let micros = [Micro::sync(function, builder.lock(name))];
            let operation = Operation::new(builder.process_int(process), function, &micros);
            builder.push(&Operation { start: Some(tick), end: Some(tick), ..operation }).unwrap();
        }
        assert_eq!(ordered(&builder.finish().unwrap()), [2, 3, 0, 1]);
    }

    /// The process that called first waited longest; without times that shows in what each did next.
    #[test]
    fn locks_go_round_in_the_order_in_which_they_were_had() {
        let mut draft = Draft::default();
        for (process, step) in [
            ("P", "Acq(L)"),
            ("Q", "Acq(L)"),
            ("R", "Acq(L)"),
            ("P", "W(x)1"),
            ("P", "Rel(L)"),
            ("R", "R(x)1"),
            ("R", "Rel(L)"),
            ("Q", "W(x)2"),
            ("Q", "Rel(L)"),
        ] {
            draft.step(process, step);
        }
        assert_eq!(ordered(&draft.builder.finish().unwrap()), [0, 4, 2, 6, 1, 8]);
    }
}
