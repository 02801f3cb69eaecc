//! The views of all processes, given the order of the writes to each key.
//!
//! Algorithm: program order of the writes and the given orders make one order B that every view contains. At each operation, a
//! process's view must hold the writes that the process wrote or read from so far, and everything before them in B. The view exists iff
//! no read finds the successor of its source already in that set, nor a later write of its own process. The writes come in a total order
//! that extends B, so the search for such a write ends at its place there.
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
//! Complexity: linear, plus the writes between each stale read and the write that it missed. Processes cost nothing.

use crate::engine::finding::MOST_ENTRIES;
use crate::engine::reads_from::saturation::clauses::Pair;
use crate::engine::scope::Scope;
use crate::evidence::View;
use crate::limits::{Meter, Stop};
use crate::problem::reads_from::{INITIAL, Kind, NONE, Registers, UNKNOWN};
use crate::sync;
use std::collections::BinaryHeap;
use tribunal_base::threads;

/// Orders of writes to a key that cannot hold together.
pub(super) type Conflict = Vec<Pair>;

/// How many conflicts of one process are reported.
const MOST: usize = 1 << 12;

/// What all views share.
pub(super) struct Shared<'a> {
    registers: &'a Registers,
    /// The place of each write in `sorted`.
    places: Vec<u32>,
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
    /// Takes the order of the writes to each key from an order of all writes, which extends program order.
    pub(super) fn new(registers: &'a Registers, sorted: Vec<u32>) -> Self {
        let [mut places, mut own, mut earlier, mut later] = [(); 4].map(|()| vec![NONE; registers.len()]);
        let [mut first, mut last] = [(); 2].map(|()| vec![NONE; registers.keys]);
        let mut last_own = vec![NONE; registers.chains.len()];

        for (place, &write) in (0..).zip(&sorted) {
            let (at, key) = (write as usize, registers.key(write) as usize);
            places[at] = place;
            own[at] = std::mem::replace(&mut last_own[registers.chains.of(write)], write);
            earlier[at] = std::mem::replace(&mut last[key], write);
            *later.get_mut(earlier[at] as usize).unwrap_or(&mut first[key]) = write;
        }
        Self { registers, places, own, earlier, later, first, sorted }
    }

    /// The writes directly before a write.
    fn before(&self, write: u32) -> impl Iterator<Item = u32> + use<> {
        [self.own[write as usize], self.earlier[write as usize]].into_iter().filter(|&before| before != NONE)
    }

    /// The write that an operation brings into the view of its process.
    fn write_of(&self, node: u32) -> u32 {
        if self.registers.kind(node) == Kind::Write { node } else { self.registers.source(node) }
    }

    /// The conflicts that prevent views. There are none if all views exist.
    ///
    /// # Errors
    /// If a limit is reached.
    pub(super) fn conflicts(&self, meter: &Meter) -> Result<Vec<Conflict>, Stop> {
        let length = self.registers.len();
        let room =
            || Past { reached_from: vec![NONE; length], reached: Vec::new(), unexplored: BinaryHeap::new() };
        let of = |past: &mut Past, chain| {
            let conflicts = self.of_process(chain, past);
            if past.reached.len() > MOST {
                meter.check()?;
            }
            Ok(conflicts)
        };

        let found = threads::try_map_for(length, self.registers.chains.len(), room, of)?;
        Ok(found.into_iter().flatten().collect())
    }

    fn of_process(&self, chain: usize, past: &mut Past) -> Vec<Conflict> {
        let registers = self.registers;
        let nodes = registers.chains.range(chain);
        let mut own_writes = nodes.clone().filter(|&node| registers.kind(node) == Kind::Write).peekable();
        let mut conflicts = Vec::new();
        past.clear();

        for node in nodes {
            let write = self.write_of(node);
            if write < UNKNOWN {
                past.reach(write, write, self);
            }
            if own_writes.next_if_eq(&node).is_some() || conflicts.len() >= MOST {
                continue;
            }

            let next = match write {
                INITIAL => self.first[registers.key(node) as usize],
                _ => self.later.get(write as usize).copied().unwrap_or(NONE),
            };
            let ahead = own_writes.peek().map(|&ahead| (ahead, None));
            let over = (next != NONE).then(|| (next, (write < UNKNOWN).then_some((write, next))));

            for (forbidden, pair) in ahead.into_iter().chain(over) {
                let Some(path) = past.path_from(forbidden, self) else { continue };
                let mut conflict = pairs(registers, &self.own, &path);
                conflict.extend(pair);
                conflicts.push(conflict);
            }
        }
        conflicts
    }

    /// The views, unless they are too long.
    ///
    /// # Errors
    /// If a limit is reached.
    pub(super) fn witness(&self, scope: Scope<'_>, meter: &Meter) -> Result<Option<Vec<View>>, Stop> {
        let registers = self.registers;
        let reads =
            |&chain: &usize| registers.chains.range(chain).any(|node| registers.kind(node) == Kind::Read);
        let readers: Vec<usize> = (0..registers.chains.len()).filter(reads).collect();
        if !scope.wants_witness() || self.sorted.len().saturating_mul(readers.len()) > MOST_ENTRIES {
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
        let mut is_in_view = vec![false; self.registers.len()];
        let (mut order, mut wanted) = (Vec::new(), Vec::new());

        for node in self.registers.chains.range(chain) {
            wanted.extend(
                Some(self.write_of(node)).filter(|&write| write < UNKNOWN && !is_in_view[write as usize]),
            );
            while let Some(&write) = wanted.last() {
                if let Some(missing) = self.before(write).find(|&before| !is_in_view[before as usize]) {
                    wanted.push(missing);
                } else {
                    is_in_view[write as usize] = true;
                    order.extend(wanted.pop());
                }
            }
            order.extend((self.registers.kind(node) == Kind::Read).then_some(node));
        }

        order.extend(self.sorted.iter().filter(|&&write| !is_in_view[write as usize]));
        order
    }
}

/// The writes that a view must hold so far. They are explored only as far back as a read needs.
struct Past {
    /// By write: the later write that brought it in, itself if the process did, or [`NONE`].
    reached_from: Vec<u32>,
    reached: Vec<u32>,
    /// The places of the writes whose predecessors are not reached yet.
    unexplored: BinaryHeap<u32>,
}

impl Past {
    fn clear(&mut self) {
        self.reached.drain(..).for_each(|write| self.reached_from[write as usize] = NONE);
        self.unexplored.clear();
    }

    fn reach(&mut self, write: u32, from: u32, shared: &Shared<'_>) {
        let known = &mut self.reached_from[write as usize];
        if *known == NONE {
            self.reached.push(write);
            self.unexplored.push(shared.places[write as usize]);
        }
        if *known == NONE || from == write {
            *known = from;
        }
    }

    /// The writes that lead from one in the view to one that the process wrote or read.
    fn path_from(&mut self, start: u32, shared: &Shared<'_>) -> Option<Vec<u32>> {
        while self.reached_from[start as usize] == NONE {
            let &place = self.unexplored.peek().filter(|&&place| place > shared.places[start as usize])?;
            let write = shared.sorted[place as usize];
            self.unexplored.pop();
            shared.before(write).for_each(|before| self.reach(before, write, shared));
        }

        let next = |&write: &u32| Some(self.reached_from[write as usize]).filter(|&from| from != write);
        Some(std::iter::successors(Some(start), next).collect())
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
