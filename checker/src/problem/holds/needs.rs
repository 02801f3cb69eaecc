//! What a part of a history must keep with a call on a lock, so that it is consistent if the whole is.
//!
//! | call | needs |
//! | --- | --- |
//! | a granted acquire | whatever may end its hold: releases, and the end of its lease |
//! | a release that may be late, or that follows an acquire | the acquires whose hold it may belong to |
//! | a refused acquire, or a shared one that repeats a fence | the acquires that may hold the lock at that time, and what may end their holds |
//!
//! # Why that is sound
//! Restrict the order of the whole history to the part, and leave out each acquire that timed out and has lost its release. Each
//! hold of the part then begins and ends where it did. So a granted acquire and a refused release find no more holds than they did,
//! and the calls that depend on a hold find theirs. A release without its acquire is always allowed, and was not late, so it hands
//! over no more than it did. Fewer fences still grow.

use super::{Holds, lock_of};
use crate::history::{Function, History, LockId, NEVER, OpId};
use crate::spec::lock_rules::LockReply;
use rustc_hash::{FxHashMap, FxHashSet};

/// With more possible holders than this, a refusal needs all earlier acquires. That keeps the needs of all calls linear.
const MOST_RIVALS: usize = 256;

/// Some operations that a call needs.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Need {
    One(OpId),
    /// So many operations from the beginning of a list.
    First(usize, List),
}

/// Operations of which many calls need a prefix.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(crate) enum List {
    /// Of one process on one lock, by the number of that pair.
    SpareReleases(usize),
    TimedOutAcquires(usize),
    /// Of all processes, by their ends.
    Granted(Option<LockId>),
    /// Of all processes, by their starts. The first one of each process brings the releases that may end their holds.
    TimedOut(Option<LockId>),
}

/// The acquires of each lock.
pub(super) type Rivals = FxHashMap<Option<LockId>, Acquires>;

#[derive(Default, Debug)]
pub(super) struct Acquires {
    granted: Vec<OpId>,
    /// Each with the start of the acquire that brings it.
    timed_out: Vec<(i64, OpId)>,
    /// For each granted one, of it and those before it: the latest start of an exclusive one, and the latest end of a hold.
    exclusive_start: Vec<i64>,
    hold_end: Vec<i64>,
    /// For each granted one, the earliest start of it and those after it.
    start: Vec<i64>,
    repeated_fences: FxHashSet<i64>,
}

impl Holds {
    /// What one of the operations needs directly.
    pub(crate) fn needs(&self, history: &History, op: OpId) -> Vec<Need> {
        if !self.users(history).places.contains_key(&op) {
            return Vec::new();
        }

        let mut needs = match (history.function(op), LockReply::of(history, op)) {
            (Function::Acquire, LockReply::Refused) => self.holders_beside(history, op),
            (_, LockReply::Refused | LockReply::Unknown) => Vec::new(),
            (Function::Acquire, _) => self.needs_of_hold(history, op),
            _ => self.needs_of_release(history, op),
        };
        needs.extend(self.expiry(op).map(Need::One));
        needs.retain(|need| !matches!(need, Need::First(0, _)));
        needs
    }

    /// The operation at a place of a list.
    pub(crate) fn listed(&self, history: &History, list: List, at: usize) -> OpId {
        let users = &self.users(history).all;
        match list {
            List::SpareReleases(user) => users[user].spare_releases[at],
            List::TimedOutAcquires(user) => users[user].timed_out_acquires[at],
            List::Granted(lock) => self.rivals(history)[&lock].granted[at],
            List::TimedOut(lock) => self.rivals(history)[&lock].timed_out[at].1,
        }
    }

    /// Adds to some operations all that they need, directly or not.
    pub(crate) fn close(&self, history: &History, ops: &mut FxHashSet<OpId>) {
        let mut open: Vec<OpId> = ops.iter().copied().filter(|&op| history.function(op).is_sync()).collect();
        let mut taken: FxHashMap<List, usize> = FxHashMap::default();

        while let Some(op) = open.pop() {
            let mut add = |needed: OpId| {
                if ops.insert(needed) {
                    open.push(needed);
                }
            };
            for need in self.needs(history, op) {
                match need {
                    Need::One(needed) => add(needed),
                    Need::First(count, list) => {
                        let taken = taken.entry(list).or_default();
                        (*taken..count).for_each(|at| add(self.listed(history, list, at)));
                        *taken = count.max(*taken);
                    }
                }
            }
        }
    }

    fn needs_of_hold(&self, history: &History, acquire: OpId) -> Vec<Need> {
        let (user, place) = self.place(history, acquire);
        let mut needs = Vec::new();

        if let Some(release) = self.paired_release(history, acquire).or(place.needed_release) {
            needs.push(Need::One(release));
            // Without this one, a much later crash would count for the hold.
            needs.extend(place.next_return.filter(|_| history.crashes().next().is_some()).map(Need::One));
        } else {
            let spares = |release| self.place(history, release).1.spare_releases;
            let count = place.next_return.map_or(user.spare_releases.len(), spares);
            needs.push(Need::First(count, List::SpareReleases(place.user)));
            needs.extend(place.next_return.map(Need::One));

            // Without this one, the next release would have to find this hold.
            let is_direct = |&next: &OpId| self.place(history, next).1.releases == place.releases;
            needs.extend(place.next_acquire.filter(is_direct).map(Need::One));
        }

        let is_repeated =
            |fence: i64| self.rivals(history)[&lock_of(history, acquire)].repeated_fences.contains(&fence);
        if history.shared(acquire) && history.returned(acquire).as_small_int().is_some_and(is_repeated) {
            needs.extend(self.holders_beside(history, acquire));
        }
        needs
    }

    fn needs_of_release(&self, history: &History, release: OpId) -> Vec<Need> {
        let (user, place) = self.place(history, release);
        let may_be_late =
            place.last_acquire.is_some_and(|acquire| self.may_lapse_before(history, acquire, release));
        let mut needs = Vec::from_iter(place.last_acquire.filter(|_| may_be_late).map(Need::One));

        let is_first = |acquire| self.place(history, acquire).1.releases == place.releases;
        let is_paired = |acquire| self.paired_release(history, acquire) == Some(release);
        let has_own_hold = !may_be_late && place.last_acquire.is_some_and(is_paired);
        if !has_own_hold && (place.last_acquire.is_some_and(is_first) || user.first_lapse.is_some()) {
            needs.push(Need::First(place.timed_out_acquires, List::TimedOutAcquires(place.user)));
        }
        needs
    }

    /// The acquires whose holds may be open when a call takes effect. A hold is over once its process has released the lock, or
    /// another one has got it alone.
    fn holders_beside(&self, history: &History, call: OpId) -> Vec<Need> {
        let lock = lock_of(history, call);
        let Some(acquires) = self.rivals(history).get(&lock) else { return Vec::new() };
        let (start, end) = (history.start(call), history.end(call));

        let earlier = acquires.granted.partition_point(|&other| history.end(other) < start);
        let taken_over = earlier.checked_sub(1).map_or(i64::MIN, |last| acquires.exclusive_start[last]);
        let first = (acquires.granted.partition_point(|&other| history.end(other) < taken_over))
            .max(acquires.hold_end.partition_point(|&hold_end| hold_end < start));
        let last = acquires.start.partition_point(|&other| other <= end).max(first);

        let timed_out = acquires.timed_out.partition_point(|&(start, _)| start <= end);
        let mut needs = vec![Need::First(timed_out, List::TimedOut(lock))];
        if last - first > MOST_RIVALS {
            needs.push(Need::First(last, List::Granted(lock)));
        } else {
            let may_be_open =
                |&&other: &&OpId| history.start(other) <= end && start <= self.latest_end(history, other);
            needs.extend(acquires.granted[first..last].iter().filter(may_be_open).copied().map(Need::One));
        }
        needs
    }

    /// The time by which the hold of a granted acquire is over.
    fn latest_end(&self, history: &History, acquire: OpId) -> i64 {
        self.place(history, acquire).1.next_return.map_or(NEVER, |release| history.end(release))
    }

    fn rivals(&self, history: &History) -> &Rivals {
        self.rivals.get_or_init(|| {
            let mut rivals = Rivals::default();
            for &call in self.calls.iter().filter(|&&call| history.function(call) == Function::Acquire) {
                let acquires = rivals.entry(lock_of(history, call)).or_default();
                match LockReply::of(history, call) {
                    LockReply::Refused => {}
                    LockReply::Unknown => {
                        let (user, place) = self.place(history, call);
                        let ends =
                            [&user.spare_releases[..place.spare_releases], &user.releases[place.releases..]];
                        let ends = ends.into_iter().filter(|_| place.timed_out_acquires == 0).flatten();
                        acquires.timed_out.extend(ends.chain([&call]).map(|&op| (history.start(call), op)));
                    }
                    LockReply::Returned => acquires.granted.push(call),
                }
            }
            rivals.values_mut().for_each(|acquires| self.index(history, acquires));
            rivals
        })
    }

    fn index(&self, history: &History, acquires: &mut Acquires) {
        crate::sort::by_key(&mut acquires.granted, |acquire| history.end(acquire));
        crate::sort::by_key(&mut acquires.timed_out, |(start, _)| start);

        let (mut exclusive_start, mut hold_end, mut fences) = (i64::MIN, i64::MIN, FxHashSet::default());
        for &acquire in &acquires.granted {
            if !history.shared(acquire) {
                exclusive_start = exclusive_start.max(history.start(acquire));
            }
            hold_end = hold_end.max(self.latest_end(history, acquire));
            acquires.exclusive_start.push(exclusive_start);
            acquires.hold_end.push(hold_end);

            let fence = history.returned(acquire).as_small_int();
            acquires.repeated_fences.extend(fence.filter(|&fence| !fences.insert(fence)));
        }

        let mut start = NEVER;
        for &acquire in acquires.granted.iter().rev() {
            start = start.min(history.start(acquire));
            acquires.start.push(start);
        }
        acquires.start.reverse();
    }
}
