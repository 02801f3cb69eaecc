//! The relation "older", as a union of orders in which the writes that are newer than a given one form a range.
//!
//! | the older write | the newer write | order | within |
//! | --- | --- | --- | --- |
//! | the initial value | any | (real time) | a key |
//! | has no version | any | real time; program order | a key; a key and a process |
//! | has a version | has none | the same two | the same |
//! | has a version | has one | versions | a key |
//!
//! A write of [unknown] outcome precedes nothing by itself. In real time and program order, its reads stand in for it.

mod unknown;

use super::accesses::{Accesses, Role};
use crate::history::{History, OpId};
use crate::limits::ask_at;
use crate::problem::reads_from::NONE;
use crate::sort;
use std::borrow::Cow;
use tribunal_base::csr::Csr;
use unknown::Scattered;

/// Writes in groups, each from old to new. The *rank* of a write is its position among all.
pub(super) struct Ranking {
    /// By rank. [`NONE`] stands for a write that is newer than no other in this order.
    writes: Vec<u32>,
    /// The group of each rank, ascending from 0.
    groups: Vec<u32>,
    /// By access: the rank of a write, or the least rank that is newer than the source of a read. Otherwise [`NONE`].
    ranks: Vec<u32>,
    pub(super) scattered: Vec<Scattered>,
    /// By access: whether it is a read of one of those. Empty if there are none.
    is_scattered: Vec<bool>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Order {
    RealTime,
    Program,
    Versions,
}

impl Ranking {
    /// The rankings whose union is the relation.
    pub(super) fn all(accesses: &Accesses<'_>) -> impl Iterator<Item = Self> {
        let history = accesses.history;
        let versioned = accesses.writes.iter().filter(|&&write| has_version(history, write)).count();
        let (some_have, some_lack) = (versioned > 0, versioned < accesses.writes.len());

        // Real time does not order the two halves of a cas.
        let is_seen_by_cas = accesses.sightings.iter().any(|one| accesses.is_write(accesses.op(one.read).0));
        let needs_program =
            !history.is_timed() || !history.is_apart() || history.clock_error() > 0 || is_seen_by_cas;

        let rankings = [
            Some((Order::RealTime, false)),
            (some_lack && needs_program).then_some((Order::Program, false)),
            (some_have && some_lack).then_some((Order::RealTime, true)),
            (some_have && some_lack && needs_program).then_some((Order::Program, true)),
            some_have.then_some((Order::Versions, true)),
        ];
        rankings.into_iter().flatten().map(|(order, is_versioned)| Self::new(accesses, order, is_versioned))
    }

    /// The ranking for the older writes that have a version, or for those that have none.
    fn new(accesses: &Accesses<'_>, order: Order, is_versioned: bool) -> Self {
        let history = accesses.history;
        let sorted = order.sorted(accesses);
        let by_key = Csr::new(history.key_count(), sorted.iter().map(|&write| (accesses.key(write), write)));
        let is_together = |&a: &u32, &b: &u32| {
            order != Order::Program || history.process(OpId(a)) == history.process(OpId(b))
        };

        let (mut writes, mut groups) = (Vec::with_capacity(sorted.len()), Vec::with_capacity(sorted.len()));
        let (mut ranks, mut first_newer) = (vec![NONE; accesses.len()], vec![NONE; accesses.len()]);
        let members = (0..history.key_count() as u32).flat_map(|key| by_key.of(key).chunk_by(is_together));
        for (group, members) in (0..).zip(members) {
            for (at, &write) in members.iter().enumerate() {
                ask_at(writes.len());
                let (rank, has_version) = (writes.len() as u32, has_version(history, write));
                if has_version == is_versioned
                    && let Some(skipped) = order.first_newer(accesses, write, &members[at + 1..])
                {
                    first_newer[write as usize] = rank + 1 + skipped as u32;
                }

                let can_be_newer = order == Order::Versions || !(is_versioned && has_version);
                ranks[write as usize] = if can_be_newer { rank } else { NONE };
                writes.push(if can_be_newer { write } else { NONE });
                groups.push(group);
            }
        }

        let has_initial = order == Order::RealTime && !is_versioned;
        for &read in &accesses.reads {
            ranks[read as usize] = match accesses.source(read) {
                Some(source) => first_newer[source as usize],
                None if has_initial => {
                    by_key.range(accesses.key(read)).next().map_or(NONE, |rank| rank as u32)
                }
                None => NONE,
            };
        }

        let mut ranking = Self { writes, groups, ranks, scattered: Vec::new(), is_scattered: Vec::new() };
        if order != Order::Versions && !accesses.sightings.is_empty() {
            ranking.add_sightings(accesses, order, is_versioned, &by_key);
        }
        ranking
    }

    /// The rank of a write, if it can be newer than another.
    #[inline]
    pub(super) fn rank(&self, write: u32) -> Option<u32> {
        Some(self.ranks[write as usize]).filter(|&rank| rank != NONE)
    }

    /// The writes from this rank to the end of its group are newer than the source of the read. If it is [`Scattered`], that holds
    /// for the successful ones, and they include all newer writes of the read's own process.
    #[inline]
    pub(super) fn first_newer(&self, read: u32) -> Option<u32> {
        self.rank(read)
    }

    #[inline]
    pub(super) fn is_scattered(&self, read: u32) -> bool {
        self.is_scattered.get(read as usize) == Some(&true)
    }

    #[inline]
    pub(super) fn group(&self, rank: u32) -> usize {
        self.groups[rank as usize] as usize
    }

    pub(super) fn group_count(&self) -> usize {
        self.groups.last().map_or(0, |&last| last as usize + 1)
    }

    /// For each rank, the least value of the writes from there to the end of its group, or `most`.
    pub(super) fn suffix_minima<T: Copy + Ord>(&self, most: T, value: impl Fn(u32) -> T) -> Vec<T> {
        let mut minima =
            Vec::from_iter(self.writes.iter().map(|&write| if write == NONE { most } else { value(write) }));
        for rank in (1..minima.len()).rev().filter(|&rank| self.groups[rank - 1] == self.groups[rank]) {
            minima[rank - 1] = minima[rank - 1].min(minima[rank]);
        }
        minima
    }
}

impl Order {
    /// The writes of all keys in this order.
    fn sorted<'a>(self, accesses: &'a Accesses<'_>) -> Cow<'a, [u32]> {
        let history = accesses.history;
        match self {
            Self::RealTime => Cow::Borrowed(&accesses.writes),
            Self::Program => {
                let mut writes = Vec::with_capacity(accesses.writes.len());
                accesses.for_each_by_session(|_, one| writes.extend(accesses.is_write(one).then_some(one)));
                Cow::Owned(writes)
            }
            Self::Versions => {
                let writes = accesses.writes.iter().copied().filter(|&write| has_version(history, write));
                Cow::Owned(sort::sorted(writes, |write| history.version(OpId(write)).unwrap_or(0)))
            }
        }
    }

    /// The position of the first write that is newer than `write`, among those that follow it in its group.
    fn first_newer(self, accesses: &Accesses<'_>, write: u32, later: &[u32]) -> Option<usize> {
        let history = accesses.history;
        let end = history.end(OpId(write)).saturating_add(history.clock_error());
        let overlaps = |&other: &u32| history.start(OpId(other)) <= end;

        let first = match self {
            Self::Versions => {
                gallop(later, |&other| history.version(OpId(other)) == history.version(OpId(write)))
            }
            _ if accesses.role(write) != Role::Write => return None,
            Self::RealTime => history.is_timed().then(|| gallop(later, overlaps))?,
            // Unless the next write overlaps, the ranking by real time has them all.
            Self::Program => overlaps(later.first()?).then_some(0)?,
        };
        (first < later.len()).then_some(first)
    }
}

fn has_version(history: &History, write: u32) -> bool {
    history.version(OpId(write)).is_some()
}

/// A partition point that is likely to be near the front.
fn gallop(writes: &[u32], is_before: impl Fn(&u32) -> bool) -> usize {
    let mut length = 1;
    while writes.get(length - 1).is_some_and(&is_before) {
        length *= 2;
    }
    length / 2 + writes[length / 2..writes.len().min(length - 1)].partition_point(is_before)
}
