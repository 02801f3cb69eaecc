//! Stacks: the effect of each operation is settled when it returns, for all possible stacks at once.
//!
//! # Problem
//! Values may be pushed more than once, and results of pops may be lost. Which pop took which push, if there is a view at all?
//!
//! # Algorithm
//! One pass over the calls and returns keeps the [set](sets) of all possible stacks. In a stack, each value has the latest moment
//! at which it can have been pushed. An operation finds its place when it returns:
//!
//! - A push puts its value on top, or below values that can have been pushed after its call.
//! - A pop takes the value from the top, or from below values that can have been pushed after its call. Other values in the way
//!   must have been popped by other pops, in flight or lost, which are then settled *early*. Or the pop takes the value of a push
//!   in flight, which goes in and out at once.
//! - For a pop that found nothing, every value in the stack must be pushed after its call, or popped by others.
//! - A pop without a recorded result does either, with each value that it can have taken.
//!
//! ```text
//! push(1)  ├────────┤          on top:      1
//! push(2)     ├────────────┤   on top:      1 2,   or below 1, which can have been pushed later:   2 1
//! pop = 2             ├──────────┤          1                                                      1
//! ```
//!
//! Then a backward pass starts from a final stack, and finds for each return a stack that was possible before it.
//!
//! Operations of unknown outcome multiply the possibilities. So the first pass is a beam: of the ways to use such operations, it keeps
//! only those that use the fewest. At a dead end it goes back a little, and keeps more ([`Widening`]). Only a pass that has left nothing
//! out can show that there is no view.
//!
//! # Why it is correct
//! **Sound.** Take the operations that are settled at a return. If one pushes or pops below some value, let it happen just before
//! that value is pushed, at the latest possible moment. Let all others happen at the return. The rules ensure that each moment is
//! after the call.
//!
//! **Complete.** Take a view, and let each push happen as late as its own return, the pushes above it and its pop allow, and each
//! pop likewise. Then at each return the operations that are not settled are in flight, and those settled before their returns
//! were needed for one that returned. The pass leaves out a stack if a lost pop, or a push of unknown outcome, took or added a
//! value that was not needed yet. Such a stack can do no more than another one.
//!
//! # Complexity
//! For k clients, each return changes what was pushed since the operation was called, and the sets of all masks of operations
//! that were settled early: O(n) for fixed k, if nothing was lost. This is the reachability of a pushdown system, with its stacks
//! shared as in generalised parsing (Tomita 1985).

mod back;
mod places;
mod sets;

use super::super::timeline::{NONE, Timeline};
use super::{Beams, Does, Found, spare_values};
use crate::bits::{has, without};
use crate::engine::heuristic::Widening;
use crate::engine::total_order::interval_search::usage::{UNUSED, UsageTable};
use crate::limits::{self, Charged, Meter, Stop};
use rustc_hash::FxHashMap;
use sets::{EMPTY_STACK, NO_STACK, Set, Sets};
use tribunal_base::sort::Sort;

/// This many sets may be visited for each operation, in addition to [`SOME`].
const EACH: usize = 1 << 9;
const SOME: usize = 1 << 16;
/// The most operations in flight at a time.
const SLOTS: usize = 64;

/// Which pop took which push. `None` if finding out takes too much work.
pub(super) fn pair(line: &Timeline, does: &[Does], beams: &Beams, meter: &Meter) -> Option<Found> {
    let spare = spare_values(does)?;
    let at_once = at_once(line, does);
    let mut is_set_aside = vec![false; does.len()];
    for &(push, pop) in &at_once {
        is_set_aside[push as usize] = true;
        is_set_aside[pop as usize] = true;
    }
    let events: Vec<(u32, u32, bool)> =
        line.events().filter(|event| !is_set_aside[event.1 as usize]).collect();

    for is_beam in [true, false] {
        let mut pass = Pass::new(line, does, &spare, beams, meter);
        match pass.run(&events, is_beam).ok()? {
            None => return Some(Found::Pairs([pass.pairs()?, at_once].concat())),
            Some(stuck) if pass.is_exact => return Some(Found::Stuck(stuck)),
            Some(_) => {}
        }
    }
    None
}

/// The pushes and pops of the values that go in once and come out once, by operations that overlap. Any view of the others has room
/// for them, one directly after the other.
fn at_once(line: &Timeline, does: &[Does]) -> Vec<(u32, u32)> {
    // For each value the number of its operations, one of its pushes, and one of its pops.
    let mut of_value = vec![(0_u32, NONE, NONE); does.len()];
    for (item, &does) in (0..).zip(does) {
        let (Does::Insert(value) | Does::Remove(value)) = does else { continue };
        let (count, push, pop) = &mut of_value[value as usize];
        *count += 1;
        *(if does == Does::Insert(value) { push } else { pop }) = item;
    }

    let pairs = of_value.into_iter().filter(|&(count, push, pop)| count == 2 && push != NONE && pop != NONE);
    let overlap = |&(push, pop): &(u32, u32)| !line.precedes(push, pop) && !line.precedes(pop, push);
    pairs.map(|(_, push, pop)| (push, pop)).filter(overlap).collect()
}

/// The settled operations that the stacks do not show.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
struct Settled {
    /// The slots of operations in flight.
    early: u64,
    /// How many lost pops took something.
    lost: u32,
    /// How many pending pushes of each value were taken, and how many in all.
    pending: u32,
    pushed: u32,
}

impl Settled {
    /// Which operations of unknown outcome were used. Fewer come first.
    fn unknown(self) -> (u32, u32, u32) {
        (self.lost + self.pushed, self.lost, self.pending)
    }
}

/// The possible stacks if these operations were settled.
type Possible = (Settled, Set);

/// A return: the item, its rank, its place among the events, and the position of the possibilities before it in the list of all.
struct Return {
    item: u32,
    rank: u32,
    event: usize,
    before: std::ops::Range<usize>,
    /// The operations in flight, by slot.
    flight: Box<[u32]>,
}

struct Pass<'a> {
    line: &'a Timeline,
    does: &'a [Does],
    /// The values that a pop without a recorded result can have taken, ascending.
    spare: &'a [u32],
    beams: &'a Beams,
    meter: &'a Meter,
    charged: Charged<'a>,
    width: usize,
    /// Nothing was left out because of the width.
    is_exact: bool,
    /// How many places were examined. One return may examine many.
    looks: usize,
    sets: Sets,
    usage: UsageTable,
    /// The items in flight, by slot; [`NONE`]: free.
    flight: Vec<u32>,
    slot: Vec<u8>,
    /// Lost pops: calls and items.
    lost: Vec<(u32, u32)>,
    /// Pending pushes that were called, by value.
    pending: FxHashMap<u32, Vec<u32>>,
    now: Vec<Possible>,
    returns: Vec<Return>,
    past: Vec<Possible>,
}

impl<'a> Pass<'a> {
    fn new(
        line: &'a Timeline,
        does: &'a [Does],
        spare: &'a [u32],
        beams: &'a Beams,
        meter: &'a Meter,
    ) -> Self {
        Self {
            line,
            does,
            spare,
            beams,
            meter,
            charged: Charged::new(meter),
            width: usize::MAX,
            is_exact: true,
            looks: 0,
            sets: Sets::new(),
            usage: UsageTable::new(),
            flight: Vec::new(),
            slot: vec![0; does.len()],
            lost: Vec::new(),
            pending: FxHashMap::default(),
            now: vec![(Settled { pending: UNUSED, ..Settled::default() }, EMPTY_STACK)],
            returns: Vec::new(),
            past: Vec::new(),
        }
    }

    /// Settles everything. Returns the first item that cannot return, if there is one.
    fn run(&mut self, events: &[(u32, u32, bool)], is_beam: bool) -> Result<Option<u32>, Stop> {
        let widths = self.beams.stack;
        let (mut widening, mut at) = (Widening::new(widths.narrow, widths.stride), 0);
        while let Some(&(rank, item, is_return)) = events.get(at) {
            at += 1;
            self.look()?;
            if !is_return {
                self.call(item, rank)?;
                continue;
            }
            if is_beam {
                self.width = widening.width(self.returns.len());
            }
            let slot = usize::from(self.slot[item as usize]);
            let before = self.past.len()..self.past.len() + self.now.len();
            self.past.extend_from_slice(&self.now);
            self.returns.push(Return {
                item,
                rank,
                event: at - 1,
                before,
                flight: self.flight.as_slice().into(),
            });
            self.flight[slot] = NONE;
            let mut after = Vec::new();
            for (mut settled, set) in std::mem::take(&mut self.now) {
                if has(settled.early, slot) {
                    settled.early = without(settled.early, slot);
                    after.push((settled, set));
                } else {
                    self.settle(item, rank, (settled, set), &mut after)?;
                }
            }
            self.narrow(&mut after);
            self.now = self.gather(after);
            if self.now.is_empty() {
                if self.is_exact || self.width >= widths.widest {
                    return Ok(Some(item));
                }
                at = self.go_back(widening.fail(self.returns.len() - 1));
            }
        }
        Ok(None)
    }

    /// Takes back all events from the return with this number on. Returns its place among the events.
    fn go_back(&mut self, number: usize) -> usize {
        self.returns.truncate(number + 1);
        let Some(Return { rank, event, before, flight, .. }) = self.returns.pop() else { return 0 };
        (self.now, self.flight) = (self.past.split_off(before.start), flight.into());
        self.now.truncate(before.len());
        self.lost.truncate(self.lost.partition_point(|&(call, _)| call < rank));
        for pushes in self.pending.values_mut() {
            pushes.truncate(pushes.partition_point(|&push| self.line.call[push as usize] < rank));
        }
        event
    }

    /// Checks the limits and its own budget from time to time.
    fn look(&mut self) -> Result<(), Stop> {
        self.looks += 1;
        if !self.looks.is_multiple_of(64) {
            return Ok(());
        }
        self.meter.spend(64 + std::mem::take(&mut self.sets.steps))?;
        let past = self.past.capacity() * size_of::<Possible>();
        let flight = self.returns.len() * (size_of::<Return>() + 4 * self.flight.len());
        self.charged.now(self.sets.bytes() + self.usage.bytes() + past + flight)?;
        let most = EACH.saturating_mul(self.does.len()).saturating_add(SOME);
        if self.sets.len() > most { Err(Stop::Budget) } else { Ok(()) }
    }

    fn call(&mut self, item: u32, rank: u32) -> Result<(), Stop> {
        match self.does[item as usize] {
            Does::Lost => self.lost.push((rank, item)),
            Does::Insert(value) if self.line.is_pending(item) => {
                self.pending.entry(value).or_default().push(item);
            }
            _ => {
                let free = self.flight.iter().position(|&other| other == NONE);
                let free = free.unwrap_or(self.flight.len());
                if free == SLOTS {
                    return Err(Stop::Budget);
                }
                self.flight.resize(self.flight.len().max(free + 1), NONE);
                self.flight[free] = item;
                self.slot[item as usize] = free as u8;
            }
        }
        Ok(())
    }

    /// Keeps as many ways to use operations of unknown outcome as the width allows.
    fn narrow(&mut self, found: &mut Vec<Possible>) {
        if found.len() <= self.width || self.lost.is_empty() && self.pending.is_empty() {
            return;
        }
        let mut ways: Vec<_> = found.iter().map(|(settled, _)| settled.unknown()).collect();
        ways.sort_by_rank();
        ways.dedup();
        if let Some(&first_left_out) = ways.get(self.width) {
            found.retain(|(settled, _)| settled.unknown() < first_left_out);
            self.is_exact = false;
        }
    }

    /// Keeps each stack once, with as few operations settled as possible.
    fn gather(&mut self, mut found: Vec<Possible>) -> Vec<Possible> {
        found.sort_unstable();
        let mut all: Vec<Possible> = Vec::with_capacity(found.len());
        for (settled, set) in found {
            match all.last_mut() {
                Some((same, joined)) if *same == settled => *joined = self.sets.join(*joined, set),
                _ => all.push((settled, set)),
            }
        }
        if !self.lost.is_empty() || !self.pending.is_empty() {
            for at in 1..all.len() {
                limits::ask();
                let (settled, mut set) = all[at];
                let same = all[..at].iter().rev().take_while(|(other, _)| other.early == settled.early);
                for &(other, better) in same {
                    if other.lost <= settled.lost && self.usage.at_most(other.pending, settled.pending) {
                        set = self.sets.subtract(set, better);
                    }
                }
                all[at].1 = set;
            }
        }
        all.retain(|&(_, set)| set != NO_STACK);
        all
    }
}
