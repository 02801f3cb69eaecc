//! The writes that are newer than a write of unknown outcome: all others that follow one of its reads. O(n log n).

use super::{Order, Ranking, has_version};
use crate::anomalies::accesses::{Accesses, Role, Sighting};
use crate::history::{NEVER, OpId};
use crate::limits::ask_at;
use crate::problem::reads_from::NONE;
use rustc_hash::FxHashMap;
use std::ops::Range;
use tribunal_base::csr::Csr;

/// A write whose newer writes are not one range. In program order, each reader has a range. And a write that follows one of its
/// own reads leaves a gap, because it is not newer than itself.
pub(in crate::anomalies) struct Scattered {
    /// Disjoint ranges of ranks. Each ends with its group, or at that gap.
    pub(in crate::anomalies) newer: Vec<Range<u32>>,
    pub(in crate::anomalies) reads: Vec<u32>,
}

impl Ranking {
    /// Gives the reads of writes of unknown outcome their newer writes. `by_key` has the writes by rank.
    pub(super) fn add_sightings(
        &mut self,
        accesses: &Accesses<'_>,
        order: Order,
        is_versioned: bool,
        by_key: &Csr,
    ) {
        let history = accesses.history;
        let next_writes = (order == Order::Program).then(|| self.writes_after_sightings(accesses));

        for (step, sightings) in accesses.sightings.chunk_by(|a, b| a.write == b.write).enumerate() {
            ask_at(step);
            let source = sightings[0].write;
            if has_version(history, source) != is_versioned {
                continue;
            }

            let ends = sightings.iter().map(|one| history.end(accesses.op(one.read)));
            let end = ends.min().filter(|_| history.is_timed()).unwrap_or(NEVER);
            let overlaps =
                |&write: &u32| history.start(OpId(write)) <= end.saturating_add(history.clock_error());

            let firsts: Vec<u32> = if let Some(next_writes) = &next_writes {
                // Unless a reader's next write overlaps, the ranking by real time has all of its range.
                let writes = next_writes.of(source).iter().copied().filter(overlaps);
                writes.filter_map(|write| self.rank(write)).collect()
            } else {
                let key = accesses.key(source);
                let skipped = by_key.of(key).partition_point(overlaps);
                by_key.range(key).skip(skipped).take(1).map(|rank| rank as u32).collect()
            };
            self.set_newer(accesses, sightings, firsts);
        }
    }

    /// For each write of unknown outcome: the next ranked write of its key after each of its reads, session by session.
    fn writes_after_sightings(&self, accesses: &Accesses<'_>) -> Csr {
        let mut seen: FxHashMap<_, Vec<u32>> = FxHashMap::default();
        let mut pairs = Vec::new();

        accesses.for_each_by_session(|session, access| {
            if accesses.role(access) == Role::Read {
                if let Some(source) =
                    accesses.source(access).filter(|&write| accesses.role(write) == Role::UnknownWrite)
                {
                    seen.entry((session, accesses.key(access))).or_default().push(source);
                }
            } else if self.rank(access).is_some()
                && let Some(sources) = seen.remove(&(session, accesses.key(access)))
            {
                pairs.extend(sources.into_iter().map(|source| (source, access)));
            }
        });
        Csr::outgoing(accesses.len(), &pairs)
    }

    /// For the sightings of one write: the other writes from each of these ascending ranks to the end of its group are newer.
    fn set_newer(&mut self, accesses: &Accesses<'_>, sightings: &[Sighting], mut firsts: Vec<u32>) {
        firsts.dedup_by_key(|rank| self.group(*rank));

        let process = |access: u32| accesses.history.process(accesses.op(access));
        for &Sighting { read, .. } in sightings {
            self.ranks[read as usize] = match firsts[..] {
                [only] => only,
                _ => firsts
                    .binary_search_by_key(&process(read), |&rank| process(self.writes[rank as usize]))
                    .map_or(NONE, |own| firsts[own]),
            };
        }

        let mut newer = Vec::new();
        for first in firsts {
            let end = self.groups.partition_point(|&group| group <= self.groups[first as usize]) as u32;
            match self.rank(sightings[0].write).filter(|own| (first..end).contains(own)) {
                Some(own) => newer.extend([first..own, own + 1..end]),
                None => newer.push(first..end),
            }
        }

        if newer.len() > 1 {
            newer.retain(|range| !range.is_empty());
            let reads = Vec::from_iter(sightings.iter().map(|one| one.read));

            self.is_scattered.resize(accesses.len(), false);
            for &read in &reads {
                self.is_scattered[read as usize] = true;
            }
            self.scattered.push(Scattered { newer, reads });
        }
    }
}
