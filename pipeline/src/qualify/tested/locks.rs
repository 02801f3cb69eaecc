//! The releases that precede an acquire in every valid order of synchronisation.
//!
//! Two holds of a lock cannot overlap unless both are shared. So one precedes the other if it began before the other was released.
//! Times show that, and so does a read that has seen a write. A sync counts as an exclusive hold of no length.

use super::access::{Access, Role};
use rustc_hash::FxHashMap;
use tribunal_base::sort::Sort;
use tribunal_checker::engine;
use tribunal_checker::history::{Function, History, KeyId};
use tribunal_checker::model::Model;

/// Its ends are positions among the accesses. A lone acquire or release is both of its ends, and excludes nothing.
#[derive(Clone, Copy)]
struct Hold {
    acquire: u32,
    release: u32,
}

pub(super) struct Holds<'a> {
    history: &'a History,
    accesses: &'a [Access],
    /// For each lock, by position.
    by_lock: FxHashMap<u32, Vec<Hold>>,
    /// Only where holds may lapse: then a release may come too late to publish anything.
    ends: Option<engine::Holds>,
}

impl<'a> Holds<'a> {
    /// The accesses are given process by process, in program order.
    pub(super) fn of(history: &'a History, accesses: &'a [Access]) -> Self {
        let mut by_lock: FxHashMap<u32, Vec<Hold>> = FxHashMap::default();
        // No hold that began before this position is still open.
        let mut first_open = 0;

        for (at, access) in (0..).zip(accesses) {
            if access.role == Role::Gap || accesses[first_open as usize].process != access.process {
                first_open = at;
            }
            if !matches!(access.role, Role::Acquire | Role::SharedAcquire | Role::Release | Role::Sync) {
                continue;
            }

            let holds = by_lock.entry(access.object.id).or_default();
            match holds.last_mut() {
                Some(last)
                    if access.role == Role::Release
                        && last.acquire >= first_open
                        && accesses[last.release as usize].role != Role::Release =>
                {
                    last.release = at;
                }
                _ => holds.push(Hold { acquire: at, release: at }),
            }
        }
        let may_lapse = history.has(Function::Expire) || history.crashes().next().is_some();
        let ends = if may_lapse { Some(engine::Holds::new(history, &|_| true)) } else { None };
        Self { history, accesses, by_lock, ends }
    }

    /// Pairs of a release and an access that comes after it. `reads_from` has pairs of a write and a read.
    pub(super) fn edges(&self, model: Model, reads_from: &[(u32, u32)]) -> Vec<(u32, u32)> {
        let mut edges = Vec::new();
        if self.history.is_timed() {
            self.by_lock.values().for_each(|holds| self.by_time(holds, &mut edges));
        }

        let releases = Vec::from_iter((0..self.accesses.len() as u32).filter(|&at| self.is_release(at)));
        for &(write, read) in reads_from {
            let lock = if model == Model::Entry {
                self.history.guard_or_default(KeyId(self.at(read).object.id)).map(|lock| lock.0)
            } else {
                let next = releases.get(releases.partition_point(|&release| release < read));
                next.map(|&release| self.at(release).object.id)
            };
            edges.extend(lock.and_then(|lock| self.by_reading(lock, write, read)));
        }
        edges
    }

    /// Links each hold to the last one that was released before it began, and to the last that excludes it and began before its end.
    fn by_time(&self, holds: &[Hold], edges: &mut Vec<(u32, u32)>) {
        let precedes =
            |a: u32, b: u32| self.at(a).end.saturating_add(self.history.clock_error()) < self.at(b).start;

        let mut released = Vec::from_iter(holds.iter().filter(|hold| self.is_release(hold.release)));
        released.sort_by_rank_of(|hold| self.at(hold.release).end);

        let mut complete = released.clone();
        complete.retain(|hold| self.is_acquire(hold.acquire));
        complete.sort_by_rank_of(|hold| self.at(hold.acquire).end);
        let mut exclusive = complete.clone();
        exclusive.retain(|hold| self.is_exclusive(**hold));

        for hold in holds.iter().filter(|hold| self.is_acquire(hold.acquire)) {
            let ended = &released[..released.partition_point(|other| precedes(other.release, hold.acquire))];
            edges.extend(ended.last().map(|other| (other.release, hold.acquire)));

            let rivals = if self.is_exclusive(*hold) { &complete } else { &exclusive };
            let begun = &rivals[..rivals.partition_point(|other| precedes(other.acquire, hold.release))];
            let last_other = begun.iter().rfind(|other| other.acquire != hold.acquire);
            edges.extend(last_other.map(|other| (other.release, hold.acquire)));
        }
    }

    /// The hold that began before a write precedes the one that ends after its read. That binds only what follows the read.
    fn by_reading(&self, lock: u32, write: u32, read: u32) -> Option<(u32, u32)> {
        let holds = self.by_lock.get(&lock)?;
        let first = *holds[..holds.partition_point(|hold| hold.acquire < write)].last()?;
        let second = *holds.get(holds.partition_point(|hold| hold.release < read))?;

        let is_of = |hold: Hold, access: u32| {
            self.at(hold.acquire).process == self.at(access).process
                && self.is_acquire(hold.acquire)
                && self.is_release(hold.release)
        };
        let is_ordered = self.at(write).process != self.at(read).process
            && is_of(first, write)
            && is_of(second, read)
            && (self.is_exclusive(first) || self.is_exclusive(second));
        is_ordered.then_some((first.release, second.acquire.max(read)))
    }

    fn at(&self, position: u32) -> &Access {
        &self.accesses[position as usize]
    }

    fn is_acquire(&self, position: u32) -> bool {
        matches!(self.at(position).role, Role::Acquire | Role::SharedAcquire | Role::Sync)
    }

    fn is_release(&self, position: u32) -> bool {
        let &Access { role, op, .. } = self.at(position);
        let is_in_time = || self.ends.as_ref().is_none_or(|ends| ends.publishes(self.history, op, op));
        role == Role::Sync || role == Role::Release && is_in_time()
    }

    fn is_exclusive(&self, hold: Hold) -> bool {
        matches!(self.at(hold.acquire).role, Role::Acquire | Role::Sync)
    }
}
