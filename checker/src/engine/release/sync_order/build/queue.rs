//! The synchronisation operations that may come next, the earliest first.
//!
//! Besides the forced order there are wishes: orders that conflicts ask for. Wishes may contradict one another, so they are kept only
//! as long as some operation can proceed.

use super::super::forced::{Edge, graph};
use super::super::syncs::Syncs;
use crate::engine::scope::Scope;
use crate::history::OpId;
use std::cmp::Reverse;
use std::collections::BinaryHeap;
use tribunal_base::csr::Csr;

/// When an operation probably took effect, and when its hold ended. Of two holds that begin in one tick of a coarse clock, only one
/// that also ends in it can be the first. Other ties are broken by id.
pub(super) type Turn = (i64, i64, OpId);

/// The turn that comes before all others.
pub(super) const AT_ONCE: Turn = (i64::MIN, i64::MIN, OpId(0));

pub(super) struct Queue<'a> {
    /// By rank: its turn when nothing is left before it.
    first_turns: &'a dyn Fn(usize) -> Turn,
    /// Reversed edges, of what is forced and of what is wished for.
    forced: Csr,
    hopes: Csr,
    /// How many of each still point at a vertex.
    missing: Vec<u32>,
    wished: Vec<u32>,
    /// Ranks with no incoming edges left, and ranks with only wishes left.
    ready: BinaryHeap<Reverse<(Turn, usize)>>,
    hoping: BinaryHeap<Reverse<(Turn, usize)>>,
    finished: Vec<u32>,
}

impl<'a> Queue<'a> {
    pub(super) fn new(
        scope: Scope<'_>,
        syncs: &Syncs<'_>,
        edges: &[Edge],
        wishes: &[(u32, u32)],
        first_turns: &'a dyn Fn(usize) -> Turn,
    ) -> Self {
        let count = syncs.nodes.len();
        let vertices = if scope.history.is_timed() { 2 * count } else { count };
        let flip = |(from, to): (u32, u32)| (to, from);
        let forced: Vec<_> =
            graph(scope, syncs.calls.registers, syncs, edges).into_iter().map(flip).collect();
        #[expect(clippy::cast_possible_truncation, reason = "ranks have 32 bits")]
        let rank = |node: u32| syncs.rank(node) as u32;
        let hopes: Vec<_> = wishes.iter().map(|&(from, to)| (rank(to), rank(from))).collect();
        let pointing = |edges: &[(u32, u32)], vertices: usize| {
            let mut pointing = vec![0_u32; vertices];
            edges.iter().for_each(|&(to, _)| pointing[to as usize] += 1);
            pointing
        };

        let mut queue = Self {
            first_turns,
            missing: pointing(&forced, vertices),
            wished: pointing(&hopes, count),
            forced: Csr::incoming(vertices, &forced),
            hopes: Csr::incoming(count, &hopes),
            ready: BinaryHeap::new(),
            hoping: BinaryHeap::new(),
            finished: Vec::new(),
        };
        for rank in 0..count {
            if queue.missing[rank] == 0 {
                queue.admit(rank);
            }
        }
        queue
    }

    /// Gives a rank another turn.
    pub(super) fn push(&mut self, rank: usize, turn: Turn) {
        let heap = if self.wished[rank] == 0 { &mut self.ready } else { &mut self.hoping };
        heap.push(Reverse((turn, rank)));
    }

    pub(super) fn pop(&mut self) -> Option<usize> {
        self.ready.pop().or_else(|| self.hoping.pop()).map(|Reverse((_, rank))| rank)
    }

    /// The successors of this rank no longer wait for it.
    pub(super) fn finish(&mut self, rank: usize) {
        #[expect(clippy::cast_possible_truncation, reason = "ranks have 32 bits")]
        let vertex = rank as u32;
        for at in 0..self.hopes.of(vertex).len() {
            let next = self.hopes.of(vertex)[at] as usize;
            self.wished[next] -= 1;
            if self.wished[next] == 0 && self.missing[next] == 0 {
                self.admit(next);
            }
        }

        self.finished.push(vertex);
        while let Some(vertex) = self.finished.pop() {
            for at in 0..self.forced.of(vertex).len() {
                let next = self.forced.of(vertex)[at];
                self.missing[next as usize] -= 1;
                match self.missing[next as usize] {
                    0 if (next as usize) < self.wished.len() => self.admit(next as usize),
                    // A moment between operations.
                    0 => self.finished.push(next),
                    _ => {}
                }
            }
        }
    }

    /// This rank has no forced predecessor left.
    fn admit(&mut self, rank: usize) {
        self.push(rank, (self.first_turns)(rank));
    }
}
