//! Whether a version of a key reaches a node of an acyclic graph that must not see it.
//!
//! Versions enter the graph along *lanes*. A lane is a path, such as a process, so whatever follows one of its nodes follows the earlier
//! ones too. The nodes are put in a topological order. A version can do no harm after the last node that allows only older ones, which
//! is its *deadline*. Each lane is searched forward from its last node, then from the one before, and so on, up to the deadlines. So a node
//! is visited once for each lane, with the longest prefix of the lane that it follows.
//!
//! # Complexity
//! O(n log n), and for each lane the nodes that it reaches before its deadlines. If the order is near that of time and reads lag by a
//! bounded amount, that is O(nc) for c lanes at a time, however many there are in all. At worst it is O(nk) for k lanes. O(n) memory.

use crate::history::{History, OpId};
use std::cmp::Reverse;
use std::collections::BinaryHeap;

/// A graph without cycles.
pub(in crate::certificate::verify) struct Flow {
    /// The successors of node `n` are `targets[begin[n]..begin[n + 1]]`.
    targets: Vec<usize>,
    begin: Vec<usize>,
    /// A topological order.
    pub order: Vec<usize>,
}

/// A version of a key at a node. Keys are small numbers, and version 0 is the initial one.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(in crate::certificate::verify) struct Mark {
    pub node: usize,
    pub key: usize,
    pub version: u32,
}

impl Mark {
    /// One of the key that an operation accesses.
    pub(in crate::certificate::verify) fn of(history: &History, op: OpId, node: usize, version: u32) -> Self {
        Self { node, key: history.micro(op).key().expect("a register has a key").index(), version }
    }
}

impl Flow {
    /// `None` if the edges have a cycle. Where they leave a choice, nodes are ordered by `time`, on which only the cost depends.
    pub(in crate::certificate::verify) fn new(
        nodes: usize,
        edges: &[(usize, usize)],
        time: &dyn Fn(usize) -> i64,
    ) -> Option<Self> {
        let (mut begin, mut waits_for) = (vec![0; nodes + 1], vec![0_u32; nodes]);
        for &(from, to) in edges {
            begin[from] += 1;
            waits_for[to] += 1;
        }
        for node in 0..nodes {
            begin[node + 1] += begin[node];
        }

        let mut targets = vec![0; edges.len()];
        for &(from, to) in edges {
            begin[from] -= 1;
            targets[begin[from]] = to;
        }

        let timed = |node| Reverse((time(node), node));
        let mut ready: BinaryHeap<_> = (0..nodes).filter(|&node| waits_for[node] == 0).map(timed).collect();
        let mut flow = Self { targets, begin, order: Vec::with_capacity(nodes) };
        while let Some(Reverse((_, node))) = ready.pop() {
            flow.order.push(node);
            for &next in flow.successors(node) {
                waits_for[next] -= 1;
                if waits_for[next] == 0 {
                    ready.push(timed(next));
                }
            }
        }
        (flow.order.len() == nodes).then_some(flow)
    }

    pub(in crate::certificate::verify) fn successors(&self, node: usize) -> &[usize] {
        &self.targets[self.begin[node]..self.begin[node + 1]]
    }

    /// A mark of a lane, and a limit on its key that it exceeds and reaches by at least one edge. A node has at most one limit.
    pub(in crate::certificate::verify) fn exceeded(
        &self,
        lanes: &[Vec<Mark>],
        limits: &[Mark],
    ) -> Option<(Mark, Mark)> {
        let keys = lanes.iter().flatten().chain(limits).map(|mark| mark.key + 1).max()?;
        let mut search = Search::new(self, limits, keys);
        (1..).zip(lanes).find_map(|(number, lane)| search.lane(number, lane))
    }
}

struct Search<'a> {
    flow: &'a Flow,
    /// For each node: its place in the order, its limit, and the number of the last lane that has reached it.
    places: Vec<usize>,
    limits: Vec<Option<&'a Mark>>,
    reached_by: Vec<u32>,
    /// For each key its limits in ascending order, each with the last place of a limit that is no higher.
    deadlines: Vec<Vec<(u32, usize)>>,
    /// For each key, the highest version in the current prefix of the lane.
    highest: Vec<Option<&'a Mark>>,
}

impl<'a> Search<'a> {
    fn new(flow: &'a Flow, limits: &'a [Mark], keys: usize) -> Self {
        let nodes = flow.order.len();
        let mut places = vec![0; nodes];
        for (place, &node) in flow.order.iter().enumerate() {
            places[node] = place;
        }

        let (mut by_node, mut deadlines) = (vec![None; nodes], vec![Vec::new(); keys]);
        for limit in limits {
            by_node[limit.node] = Some(limit);
            deadlines[limit.key].push((limit.version, places[limit.node]));
        }
        for of_key in &mut deadlines {
            of_key.sort_unstable();
            for at in 1..of_key.len() {
                of_key[at].1 = of_key[at].1.max(of_key[at - 1].1);
            }
        }

        Self {
            flow,
            places,
            limits: by_node,
            reached_by: vec![0; nodes],
            deadlines,
            highest: vec![None; keys],
        }
    }

    fn lane(&mut self, number: u32, lane: &'a [Mark]) -> Option<(Mark, Mark)> {
        // For each prefix: its latest deadline, and what was highest before its last mark.
        let (mut prefixes, mut deadline) = (Vec::with_capacity(lane.len()), 0);
        for mark in lane {
            let before = self.highest[mark.key];
            self.highest[mark.key] = before.filter(|before| before.version > mark.version).or(Some(mark));
            deadline = deadline.max(self.deadline(mark));
            prefixes.push((deadline, before));
        }

        // A shorter prefix has no later deadline and no higher version, so it need not visit a node again.
        let mut stack = Vec::new();
        for (mark, (deadline, before)) in lane.iter().zip(prefixes).rev() {
            stack.extend_from_slice(self.flow.successors(mark.node));
            while let Some(node) = stack.pop() {
                if self.places[node] > deadline
                    || std::mem::replace(&mut self.reached_by[node], number) == number
                {
                    continue;
                }
                if let Some(limit) = self.limits[node]
                    && let Some(seen) = self.highest[limit.key].filter(|seen| seen.version > limit.version)
                {
                    return Some((*seen, *limit));
                }
                stack.extend_from_slice(self.flow.successors(node));
            }
            self.highest[mark.key] = before;
        }
        None
    }

    /// 0 if no limit is lower, because no edge leads to the first place.
    fn deadline(&self, mark: &Mark) -> usize {
        let of_key = &self.deadlines[mark.key];
        let lower = &of_key[..of_key.partition_point(|limit| limit.0 < mark.version)];
        lower.last().map_or(0, |limit| limit.1)
    }
}
