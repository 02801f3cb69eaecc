//! The views of all processes, given the order of the writes to each key.
//!
//! Algorithm: program order of the writes and the given orders make one order B that every view contains. Each write has a vector
//! of what is before it in B. At each operation, a process's view must hold the writes that the process wrote or read from so
//! far, and everything before them. This set is closed under B, so it is a vector too. The view exists iff no read finds the
//! successor of its source already in the set, and no operation finds a later write of its own process there.
//!
//! ```text
//! the order of x: 1, 2
//! Q   W(x)2 ── W(y)1
//! P   R(y)1 ── R(x)1          y=1 brings x=2 into the view, the successor of x=1: there is no view
//! ```
//!
//! Correct: the writes in that set must be in the view. Conversely, before each operation add the missing writes, in an order
//! that extends B, and then add the operation. A read sees the last write to its key so far. That is its source, because no
//! successor has been added.
//!
//! Complexity: O(n k) time and memory for n operations and k chains, in vector operations. Each conflict also costs a walk
//! through the writes in between.

use crate::engine::finding::MOST_ENTRIES;
use crate::engine::reads_from::saturation::clauses::Pair;
use crate::engine::scope::Scope;
use crate::evidence::View;
use crate::limits::{Meter, Stop};
use crate::problem::reads_from::{INITIAL, Kind, NONE, Registers, UNKNOWN};
use crate::sync;
use rustc_hash::FxHashMap;
use std::collections::VecDeque;
use tribunal_base::graph::order_or_cycles;
use tribunal_base::sort::Sort;

/// Orders of writes to a key that cannot hold together.
pub(super) type Conflict = Vec<Pair>;

/// How many writes are visited on the way from one write to another. Beyond that, a conflict is not reported.
const FAR: usize = 1 << 13;

/// How many conflicts of one process are reported.
const MOST: usize = 1 << 12;

/// What all views share.
pub(super) struct Shared<'a> {
    registers: &'a Registers,
    width: usize,
    /// The vectors, `width` counters each: for each chain the end of its writes that are before this one or are it.
    rows: Vec<u32>,
    /// The row of each write.
    row_of: Vec<u32>,
    /// The last write of the same process, and the neighbours in the order of the key's writes; or [`NONE`].
    own: Vec<u32>,
    earlier: Vec<u32>,
    later: Vec<u32>,
    /// The first write to each key, or [`NONE`].
    first: Vec<u32>,
    /// The writes, each after what is before it.
    sorted: Vec<u32>,
}

impl<'a> Shared<'a> {
    /// Computes what is before each write, or returns cycles, each of which is a conflict.
    ///
    /// # Errors
    /// If a limit is reached.
    #[expect(clippy::cast_possible_truncation, reason = "a history has fewer than 2^32 operations")]
    pub(super) fn new(
        registers: &'a Registers,
        orders: &[Vec<u32>],
        meter: &Meter,
    ) -> Result<Result<Self, Vec<Conflict>>, Stop> {
        let (chains, width) = (&registers.chains, registers.chains.len());
        let none = || vec![NONE; registers.len()];
        let (mut own, mut earlier, mut later, mut row_of) = (none(), none(), none(), none());
        let mut edges = Vec::new();
        for chain in 0..width {
            let mut last = NONE;
            for node in chains.range(chain).filter(|&node| registers.kind(node) == Kind::Write) {
                own[node as usize] = last;
                edges.extend((last != NONE).then_some((last, node)));
                last = node;
            }
        }
        for pair in orders.iter().flat_map(|order| order.windows(2)) {
            (later[pair[0] as usize], earlier[pair[1] as usize]) = (pair[1], pair[0]);
            edges.push((pair[0], pair[1]));
        }
        let sorted = match order_or_cycles(registers.len(), &edges, MOST) {
            Ok(order) => order,
            Err(cycles) => {
                let conflict = |mut cycle: Vec<u32>| {
                    // Begins with a step of program order, so that no order on a key is cut in two.
                    let turn =
                        (0..cycle.len()).find(|&at| own[cycle[(at + 1) % cycle.len()] as usize] == cycle[at]);
                    cycle.rotate_left(turn.unwrap_or(0));
                    cycle.push(cycle[0]);
                    pairs(registers, &own, &cycle)
                };
                return Ok(Err(cycles.into_iter().map(conflict).collect()));
            }
        };
        let sorted: Vec<u32> =
            sorted.into_iter().filter(|&node| registers.kind(node) == Kind::Write).collect();
        meter.charge(sorted.len() * width * size_of::<u32>())?;
        let mut rows: Vec<u32> = Vec::with_capacity(sorted.len() * width);
        let empty: Vec<u32> = (0..width).map(|chain| chains.range(chain).start).collect();
        for (at, &write) in sorted.iter().enumerate() {
            meter.check_at(at)?;
            let start = rows.len();
            match own[write as usize] {
                NONE => rows.extend_from_slice(&empty),
                last => {
                    let last = row_of[last as usize] as usize * width;
                    rows.extend_from_within(last..last + width);
                }
            }
            if earlier[write as usize] != NONE {
                let (old, new) = rows.split_at_mut(start);
                join(new, &old[row_of[earlier[write as usize] as usize] as usize * width..]);
            }
            rows[start + chains.of(write)] = write + 1;
            row_of[write as usize] = at as u32;
        }
        let first = orders.iter().map(|order| order.first().copied().unwrap_or(NONE)).collect();
        Ok(Ok(Self { registers, width, rows, row_of, own, earlier, later, first, sorted }))
    }

    /// Gives the memory back.
    pub(super) fn refund(self, meter: &Meter) {
        meter.refund(self.rows.len() * size_of::<u32>());
    }

    fn row(&self, write: u32) -> &[u32] {
        &self.rows[self.row_of[write as usize] as usize * self.width..][..self.width]
    }

    /// Whether one write is before another or is it.
    fn holds(&self, a: u32, b: u32) -> bool {
        self.row(b)[self.registers.chains.of(a)] > a
    }

    fn empty(&self) -> Vec<u32> {
        (0..self.width).map(|chain| self.registers.chains.range(chain).start).collect()
    }

    /// The conflicts that prevent views. There are none if all views exist.
    ///
    /// # Errors
    /// If a limit is reached.
    pub(super) fn conflicts(&self, meter: &Meter) -> Result<Vec<Conflict>, Stop> {
        let of = |chain| {
            meter.check()?;
            Ok(self.of_process(chain))
        };
        let found = sync::try_map(self.width, of)?;
        Ok(found.into_iter().flatten().collect())
    }

    fn of_process(&self, chain: usize) -> Vec<Conflict> {
        let registers = self.registers;
        let chains = &registers.chains;
        let (mut there, mut because, mut conflicts) = (self.empty(), Vec::new(), Vec::new());
        for node in chains.range(chain) {
            let write = if registers.kind(node) == Kind::Write { node } else { registers.source(node) };
            if write < UNKNOWN && there[chains.of(write)] <= write {
                join(&mut there, self.row(write));
                because.push(write);
            }
            if registers.kind(node) == Kind::Write || conflicts.len() >= MOST {
                continue;
            }
            let next = match write {
                INITIAL => self.first[registers.key(node) as usize],
                _ => self.later.get(write as usize).copied().unwrap_or(NONE),
            };
            let ahead = (there[chain] > node).then(|| (there[chain] - 1, None));
            let over = (next != NONE && there[chains.of(next)] > next)
                .then(|| (next, (write < UNKNOWN).then_some((write, next))));
            for (found, pair) in ahead.into_iter().chain(over) {
                let Some(by) = self.first_with(&because, found) else { continue };
                let Some(path) = self.path(found, by) else { continue };
                let mut conflict = pairs(registers, &self.own, &path);
                conflict.extend(pair);
                conflicts.push(conflict);
            }
        }
        conflicts
    }

    /// Among the writes that a process reached, an early one that has `found` before it. The last ones do have it.
    fn first_with(&self, because: &[u32], found: u32) -> Option<u32> {
        const MISSES: usize = 32;
        let (mut first, mut misses) = (None, 0);
        for &write in because.iter().rev() {
            if self.holds(found, write) {
                (first, misses) = (Some(write), 0);
            } else {
                misses += 1;
                if first.is_some() && misses > MISSES {
                    break;
                }
            }
        }
        first
    }

    /// The writes on a shortest path from one write to another.
    fn path(&self, from: u32, to: u32) -> Option<Vec<u32>> {
        let mut next = FxHashMap::default();
        next.insert(to, to);
        let mut queue = VecDeque::from([to]);
        while let Some(write) = queue.pop_front() {
            if write == from {
                let mut path = vec![from];
                let mut at = from;
                while at != to {
                    at = next[&at];
                    path.push(at);
                }
                return Some(path);
            }
            if next.len() > FAR {
                return None;
            }
            for before in [self.own[write as usize], self.earlier[write as usize]] {
                if before != NONE && self.holds(from, before) && !next.contains_key(&before) {
                    next.insert(before, write);
                    queue.push_back(before);
                }
            }
        }
        None
    }

    /// The views, unless they are too long.
    ///
    /// # Errors
    /// If a limit is reached.
    pub(super) fn witness(&self, scope: Scope<'_>, meter: &Meter) -> Result<Option<Vec<View>>, Stop> {
        let registers = self.registers;
        let reads =
            |&chain: &usize| registers.chains.range(chain).any(|node| registers.kind(node) == Kind::Read);
        let readers: Vec<usize> = (0..self.width).filter(reads).collect();
        if !scope.evidence || self.sorted.len().saturating_mul(readers.len()) > MOST_ENTRIES {
            return Ok(None);
        }
        let view = |reader: usize| {
            meter.check()?;
            let chain = readers[reader];
            let order = registers.ops(&self.view(chain));
            Ok(View { process: Some(registers.chains.process(chain)), key: None, order })
        };
        sync::try_map(readers.len(), view).map(Some)
    }

    fn view(&self, chain: usize) -> Vec<u32> {
        let (registers, chains) = (self.registers, &self.registers.chains);
        let (mut there, mut order) = (self.empty(), Vec::new());
        let ends: Vec<u32> = (0..self.width).map(|chain| chains.range(chain).end).collect();
        let bring = |there: &mut Vec<u32>, order: &mut Vec<u32>, ends: &[u32]| {
            let before = order.len();
            for (there, &end) in there.iter_mut().zip(ends) {
                order.extend((*there..end).filter(|&node| registers.kind(node) == Kind::Write));
                *there = end.max(*there);
            }
            order[before..].sort_by_rank_of(|&write| self.row_of[write as usize]);
        };
        for node in chains.range(chain) {
            let write = if registers.kind(node) == Kind::Write { node } else { registers.source(node) };
            if write < UNKNOWN && there[chains.of(write)] <= write {
                bring(&mut there, &mut order, self.row(write));
            }
            order.extend((registers.kind(node) == Kind::Read).then_some(node));
        }
        bring(&mut there, &mut order, &ends);
        order
    }
}

/// The orders of writes to one key on a path along program order and neighbours of a key. Each pair spans as much of the path as
/// it can.
fn pairs(registers: &Registers, own: &[u32], path: &[u32]) -> Conflict {
    let mut pairs = Vec::new();
    let mut start = 0;
    for at in 1..path.len() {
        let program = own[path[at] as usize] == path[at - 1];
        let same = registers.key(path[at]) == registers.key(path[start]);
        if program || !same {
            if at - 1 > start {
                pairs.push((path[start], path[at - 1]));
            }
            start = if program { at } else { at - 1 };
        }
    }
    if path.len() > start + 1 {
        pairs.push((path[start], path[path.len() - 1]));
    }
    pairs
}

fn join(into: &mut [u32], from: &[u32]) {
    for (into, &from) in into.iter_mut().zip(from) {
        *into = (*into).max(from);
    }
}
