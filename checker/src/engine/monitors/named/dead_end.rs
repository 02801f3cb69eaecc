//! Refutes a long history near the place where the search for an order got stuck.
//!
//! # Problem
//! To show that no order exists, a sweep follows all orders from the start. That takes several times as long as finding one.
//!
//! # Algorithm
//! Sweep a smaller problem that has an order whenever the history has one:
//!
//! 1. Begin at a recent call whose answer [shows the whole state](crate::spec::named::Definition).
//! 2. Keep only the calls on the part of the object that the stuck call works on.
//! 3. Leave out the counts and scans that are far away.
//!
//! # Why it is correct
//! 1. Every order has that state at that call. What returned before the call began is done by then. What overlaps the call may be
//!    done, too, so it may also do nothing.
//! 2. Calls on different parts commute, so those on one part can come first. No call may change all parts.
//! 3. Counts and scans change nothing.
//!
//! Later calls are left out as well. So a sweep counts only if it gets stuck before the first of them begins.
//!
//! # Complexity
//! One pass over the times, and a sweep of what is kept.

use super::Timeline;
use super::defined::{Defined, EFFORT};
use super::sweep::{Sweep, Swept, World};
use crate::spec::SequentialSpec;
use crate::spec::named::Table;

/// Operations that lie more than this many events from a dead end are far from it.
pub(super) const FAR: u32 = 128;
/// The call that shows the state returns at least this many events before the dead end. The second distance is tried if the
/// first one refutes nothing.
const BACK: [u32; 2] = [8, 16 * FAR];

/// A violation near the return of this rank, if one is easy to show. `certain` are the operations that returned.
pub(super) fn refute(
    world: &Defined<'_>,
    sweep: &mut Sweep<'_>,
    certain: &[u32],
    rank: u32,
) -> Option<Swept> {
    let Timeline { call, ret, .. } = world.line;
    let until = rank.saturating_add(FAR);
    let begun = &certain[..certain.partition_point(|&item| call[item as usize] < until)];
    let kept =
        |keeps: &dyn Fn(u32) -> bool| Vec::from_iter(begun.iter().copied().filter(|&item| keeps(item)));
    let in_time =
        |swept: Swept| matches!(swept, Swept::Stuck(last, _) if ret[last as usize] < until).then_some(swept);
    let shown = |back: u32| {
        let earlier = begun.iter().rev().filter(|&&item| ret[item as usize].saturating_add(back) < rank);
        earlier.take(FAR as usize).find_map(|&item| Some((item as usize, world.shown_by(item)?)))
    };
    for (first, state) in BACK.into_iter().filter_map(shown) {
        let after = After { world, until: ret[first] };
        let items = kept(&|item| {
            ret[item as usize] > call[first] && !(after.may_be_done(item) && world.observes(item))
        });
        if let Some(stuck) = in_time(sweep.run(&after, state, &items, EFFORT)) {
            return Some(stuck);
        }
    }
    if begun.iter().take(FAR as usize).all(|&item| world.part(item).is_none()) {
        return None;
    }
    let mut from_start = |items: Vec<u32>| in_time(sweep.run(world, world.spec.initial(), &items, EFFORT));
    let stuck = begun.iter().rfind(|&&item| ret[item as usize] == rank).and_then(|&item| world.part(item));
    let own = stuck.filter(|_| until <= world.certain_until).and_then(|part| on_part(world, begun, part));
    if let Some(stuck) = own.and_then(&mut from_start) {
        return Some(stuck);
    }
    from_start(kept(&|item| {
        ret[item as usize].saturating_add(FAR) > rank || !world.is_quiet(item) || world.part(item).is_some()
    }))
}

/// The operations on one part; `None` if one of the others may change all parts.
fn on_part(world: &Defined<'_>, items: &[u32], part: u64) -> Option<Vec<u32>> {
    let mut own = Vec::new();
    for &item in items {
        match world.part(item) {
            Some(other) => own.extend((other == part).then_some(item)),
            None => world.is_quiet(item).then_some(())?,
        }
    }
    Some(own)
}

/// An object from a call on that showed its state.
struct After<'a> {
    world: &'a Defined<'a>,
    /// The rank of the return of that call.
    until: u32,
}

impl After<'_> {
    fn may_be_done(&self, item: u32) -> bool {
        self.world.line.call[item as usize] < self.until
    }
}

impl World for After<'_> {
    type State = Table;

    fn step(&self, state: &Table, item: u32, next: &mut dyn FnMut(Table)) {
        if self.may_be_done(item) {
            next(state.clone());
        }
        self.world.step(state, item, next);
    }

    fn is_quiet(&self, item: u32) -> bool {
        self.world.is_quiet(item) && !self.may_be_done(item)
    }

    fn part(&self, _: u32) -> Option<u64> {
        None
    }

    fn lost(&self, state: &Table) -> [&[(u32, bool)]; 2] {
        self.world.lost(state)
    }
}
