//! Searches a legal order, deriving after each choice what it forces.
//!
//! # Algorithm
//! Items whose predecessors have all been taken are at the front. Items that write nothing are taken at once. So are writes that
//! are not read, or that precede all other writes to their keys anyway. Otherwise one item is chosen as the next write to its
//! keys. Its readers then precede all other writes to these keys, and the consequences are derived. A contradiction, now or
//! later, *refutes* the choice. The item then waits until another one has written to one of its keys. The item that is read
//! soonest is chosen first, because it blocks its keys for the shortest time. Fronts at which nothing is left to choose are
//! remembered.
//!
//! ```text
//! W(x)1 ── R(x)1      if W(x)1 is the next write to x, R(x)1 comes before W(x)2: one choice, and all is in order
//! W(x)2 ── R(x)2
//! ```
//!
//! # Why it is correct
//! *Sound*: an item is taken after all values that it read have been written, and before another write to those keys, because the
//! readers of a write precede the next write. *Complete*: if the rest can be ordered so that an item is the next to write to its
//! keys, it can be moved to the front of that order, because the readers of the values that it replaces have been taken. In any
//! order of the rest the first item is at the front. Refuted items are not the next to write to their keys, and this stays true
//! until one of these keys is written. So a front without a choice is dead, whatever was refuted on the way to it. *Terminates*:
//! each choice is left once.
//!
//! # Complexity
//! O(n · k²) without backtracking, for k chains; exponential at worst (the problem is NP-complete).

mod saved;

use super::order::{Contradiction, Mark, Order};
use crate::engine::total_order::saving::Saving;
use crate::limits::{Meter, Stop};
use rustc_hash::FxHashSet;
use tribunal_base::sort::Sort;

/// Longer orders are not reported.
const TOLD: usize = 1000;

/// A resumable search rests after this many choices.
const REST: u64 = 64;
/// The limits are checked after this many choices.
const POLL: u64 = 64;

/// A choice that can be taken back.
#[derive(Clone, Copy, Debug)]
struct Choice {
    /// The chain whose item was chosen.
    chain: u32,
    order: Mark,
    taken: usize,
    refutations: usize,
}

#[derive(Debug)]
pub(crate) struct Search<'a> {
    order: Order<'a>,
    /// The items taken.
    pub taken: Vec<u32>,
    /// For each chain whether its next item has been refuted, and the undo log of these flags.
    refuted: Vec<bool>,
    refutations: Vec<(u32, bool)>,
    /// For each chain another one that its next item waited for.
    waits_for: Vec<u32>,
    choices: Vec<Choice>,
    dead: FxHashSet<Box<[u32]>>,
    charged: usize,
    /// Whether the state of an earlier run has not been looked up yet.
    is_new: bool,
    /// How many choices have been made.
    pub effort: u64,
    /// The largest number of items taken together, the items themselves if they are few, and an item that could not follow them.
    pub placed: usize,
    pub longest: Vec<u32>,
    pub stuck: Option<u32>,
}

impl<'a> Search<'a> {
    /// Begins with an order that holds before any step.
    pub(crate) fn new(order: Order<'a>) -> Self {
        Self {
            taken: Vec::with_capacity(order.known.len()),
            refuted: vec![false; order.width],
            refutations: Vec::new(),
            waits_for: vec![0; order.width],
            choices: Vec::new(),
            dead: FxHashSet::default(),
            charged: 0,
            is_new: true,
            effort: 0,
            placed: 0,
            longest: Vec::new(),
            stuck: None,
            order,
        }
    }

    /// Whether there is an order of all items: then it is in `taken`.
    ///
    /// # Errors
    /// The limit that was reached; [`Stop::Budget`] when the budget of choices is used up.
    pub(crate) fn run(
        &mut self,
        budget: u64,
        meter: &Meter,
        saving: Option<&Saving<'_>>,
    ) -> Result<bool, Stop> {
        let found = self.go_on(budget, meter, saving);
        if let (Err(stop), Some(saving)) = (found, saving) {
            saving.save(stop == Stop::Budget, |out| self.save(out));
        }
        found
    }

    fn go_on(&mut self, budget: u64, meter: &Meter, saving: Option<&Saving<'_>>) -> Result<bool, Stop> {
        let mut rested = saving.map_or(u64::MAX, Saving::effort);
        loop {
            // Only here do the choices describe the whole state. Whatever stops the search, it can resume from them.
            self.charge(meter)?;
            if let Some(saving) = saving.filter(|_| self.effort >= rested) {
                match saving.begin() {
                    Some(state) if self.is_new => self.recall(saving, &state)?,
                    _ => saving.rest(|out| self.save(out))?,
                }
                self.is_new = false;
                rested = self.effort + REST;
            }
            self.settle(meter)?;
            if self.taken.len() == self.order.known.len() {
                return Ok(true);
            }
            if self.effort >= budget {
                return Err(Stop::Budget);
            }
            if self.choose() {
                continue;
            }
            self.note();
            self.dead.insert(self.order.taken.as_slice().into());
            let Some(choice) = self.choices.pop() else { return Ok(false) };
            self.undo(choice);
            self.refute(choice.chain, true);
        }
    }

    /// Takes items that need no choice, until none is left.
    fn settle(&mut self, meter: &Meter) -> Result<(), Stop> {
        let (mut chain, mut still) = (0, 0);
        while still < self.order.width {
            match self.front(chain).filter(|&item| self.is_harmless(item)) {
                Some(item) => {
                    meter.check_at(self.taken.len())?;
                    self.take(item);
                    still = 0;
                }
                None => {
                    still += 1;
                    chain = if chain + 1 == self.order.width { 0 } else { chain + 1 };
                }
            }
        }
        Ok(())
    }

    /// The next item of the chain.
    fn next(&self, chain: usize) -> Option<u32> {
        let item = self.order.known.chains[chain] + self.order.taken[chain];
        (item < self.order.known.chains[chain + 1]).then_some(item)
    }

    /// The next item of the chain, if all that must come before it has been taken.
    fn front(&mut self, chain: usize) -> Option<u32> {
        let item = self.next(chain)?;
        let (before, taken) = (self.order.before(item), &self.order.taken);
        let waits_for = self.waits_for[chain] as usize;
        if before[waits_for] > taken[waits_for] {
            return None;
        }
        let waits_for = before.iter().zip(taken).position(|(before, taken)| before > taken);
        waits_for
            .is_none_or(|other| {
                self.waits_for[chain] = other as u32;
                false
            })
            .then_some(item)
    }

    /// The writes of an item that are read: the access and its key.
    fn read_writes(&self, item: u32) -> impl Iterator<Item = (u32, u32)> + '_ {
        self.order.known.of(item).filter_map(|index| {
            let access = &self.order.known.accesses[index];
            (access.writes && !self.order.readers.range(index as u32).is_empty())
                .then_some((index as u32, access.key))
        })
    }

    /// Whether nothing is lost if the item is taken now.
    fn is_harmless(&self, item: u32) -> bool {
        self.read_writes(item)
            .all(|(_, key)| self.rivals(item, key).all(|rival| self.order.precedes(item, rival)))
    }

    /// The next write to the key by each other chain.
    fn rivals(&self, item: u32, key: u32) -> impl Iterator<Item = u32> + '_ {
        let next = |group| self.order.writes.upcoming(group);
        let writer = |write: u32| self.order.known.accesses[write as usize].item;
        self.order.writes.groups(key).filter_map(next).map(writer).filter(move |&rival| rival != item)
    }

    /// Takes the most promising item that is not refuted at once; false if there is none.
    fn choose(&mut self) -> bool {
        if !self.dead.is_empty() && self.dead.contains(self.order.taken.as_slice()) {
            return false;
        }
        let mut candidates: Vec<(u32, u32)> = Vec::new();
        for chain in 0..self.order.width {
            if !self.refuted[chain]
                && let Some(item) = self.front(chain)
            {
                candidates.push((self.distance(item), item));
            }
        }
        candidates.sort_by_rank();
        for (_, item) in candidates {
            let chain = self.order.chain[item as usize];
            let (taken, refutations) = (self.taken.len(), self.refutations.len());
            let choice = Choice { chain, order: self.order.mark(), taken, refutations };
            self.effort += 1;
            if self.prefer(item).is_ok() {
                self.choices.push(choice);
                self.take(item);
                return true;
            }
            self.order.undo(choice.order);
            self.refute(chain, true);
        }
        false
    }

    /// The least number of items that must be taken until all readers of the item have been taken.
    fn distance(&self, item: u32) -> u32 {
        let to = |reader: u32| -> u32 {
            let before = self.order.before(self.order.known.accesses[reader as usize].item);
            before.iter().zip(&self.order.taken).map(|(before, taken)| before.saturating_sub(*taken)).sum()
        };
        let readers = self.read_writes(item).flat_map(|(write, _)| self.order.readers.of(write));
        readers.map(|&reader| to(reader)).max().unwrap_or(0)
    }

    /// The item is the next to write to its keys.
    fn prefer(&mut self, item: u32) -> Result<(), Contradiction> {
        let known = self.order.known;
        for index in known.of(item) {
            let (readers, key) = (self.order.readers.range(index as u32), known.accesses[index].key);
            if readers.is_empty() {
                continue;
            }
            for group in self.order.writes.groups(key) {
                let Some(rival) = self.order.writes.upcoming(group) else { continue };
                let rival = known.accesses[rival as usize].item;
                for reader in readers.clone() {
                    let reader = known.accesses[self.order.readers.at(reader) as usize].item;
                    if rival != item && reader != rival {
                        self.order.add_edge(reader, rival)?;
                    }
                }
            }
        }
        self.order.close()
    }

    fn take(&mut self, item: u32) {
        let known = self.order.known;
        self.order.taken[self.order.chain[item as usize] as usize] += 1;
        self.taken.push(item);
        for index in known.of(item).filter(|&index| known.accesses[index].writes) {
            self.order.writes.passed[self.order.writes.group[index] as usize] += 1;
            for chain in 0..self.order.width {
                if self.refuted[chain]
                    && let Some(item) = self.next(chain)
                    && known.of(item).any(|other| known.accesses[other].key == known.accesses[index].key)
                {
                    self.refute(chain as u32, false);
                }
            }
        }
    }

    fn refute(&mut self, chain: u32, refuted: bool) {
        let before = std::mem::replace(&mut self.refuted[chain as usize], refuted);
        self.refutations.push((chain, before));
    }

    /// Back to before a choice.
    fn undo(&mut self, choice: Choice) {
        let known = self.order.known;
        self.order.undo(choice.order);
        for item in self.taken.drain(choice.taken..) {
            self.order.taken[self.order.chain[item as usize] as usize] -= 1;
            for index in known.of(item).filter(|&index| known.accesses[index].writes) {
                self.order.writes.passed[self.order.writes.group[index] as usize] -= 1;
            }
        }
        for (chain, before) in self.refutations.drain(choice.refutations..).rev() {
            self.refuted[chain as usize] = before;
        }
    }

    /// Counts the memory that has grown.
    fn charge(&mut self, meter: &Meter) -> Result<(), Stop> {
        let front = size_of::<Box<[u32]>>() + self.order.width * size_of::<u32>();
        self.order.charge(meter)?;
        let bytes = self.choices.capacity() * size_of::<Choice>()
            + self.refutations.capacity() * size_of::<(u32, bool)>()
            + self.dead.capacity() * front;
        if bytes > self.charged {
            meter.charge(bytes - std::mem::replace(&mut self.charged, bytes))?;
        }
        if self.effort % POLL == POLL - 1 {
            // A choice looks at the front of every chain.
            meter.report_steps(POLL as usize * (1 + self.order.width));
            meter.check()?;
        }
        Ok(())
    }

    /// Refunds the memory that was charged.
    pub(crate) fn refund(&self, meter: &Meter) {
        self.order.refund(meter);
        meter.refund(self.charged);
    }

    /// Remembers how far this got, for reports.
    fn note(&mut self) {
        if self.taken.len() <= self.placed && self.stuck.is_some() {
            return;
        }
        self.placed = self.taken.len();
        self.stuck = (0..self.order.width).find_map(|chain| self.next(chain));
        self.longest.clear();
        if self.placed <= TOLD {
            self.longest.extend_from_slice(&self.taken);
        }
    }
}
