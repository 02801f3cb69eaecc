//! The least visible sets that a level allows, and whether each read returned the last version in them.
//!
//! Each transaction is given by its place in the commit order. A prefix is one number, so levels that see prefixes need one
//! binary search per read. Causal pasts are bit sets, computed for a few hundred writers at a time.

use super::replay::{Read, Replay};
use super::{Fault, refuted};
use crate::history::{Action, NEVER, TransactionOutcome};
use crate::level::{Isolation, Level, Strength};
use bitvec::order::Lsb0;
use bitvec::view::BitView;
use rustc_hash::FxHashMap;

/// The words of a row of visible transactions.
const WORDS: usize = 8;

struct Sets<'a> {
    replay: &'a Replay<'a>,
    level: Level,
    /// For each key, the places of its writers, ascending.
    writers: FxHashMap<u32, Vec<u32>>,
    /// For each place, the transactions that the strength puts before it: the last of its session, and those that had ended.
    session: Vec<Option<u32>>,
    ended: Vec<usize>,
    /// The places of the transactions with a known end, by end, each with the greatest place so far.
    by_end: Vec<(i64, u32, u32)>,
}

pub(super) fn check(replay: &Replay<'_>, level: Level) -> Result<(), Fault> {
    let sets = Sets::new(replay, level);
    let pick =
        |isolation| Sets { level: Level::new(isolation, level.strength()), ..Sets::new(replay, level) };
    match level.isolation() {
        Isolation::ReadUncommitted | Isolation::ReadCommitted => Ok(()),
        Isolation::CursorStability => sets.cursors(),
        Isolation::MonotonicAtomicView | Isolation::ReadAtomic => sets.direct(),
        Isolation::TransactionalCausal | Isolation::ParallelSnapshot => {
            // If larger visible sets that are prefixes explain the reads, that is enough, and it is faster to check.
            let update = level.isolation() == Isolation::ParallelSnapshot;
            let prefix = if update { Isolation::Snapshot } else { Isolation::PrefixConsistency };
            if [Isolation::Serializable, prefix]
                .into_iter()
                .any(|isolation| pick(isolation).prefixes().is_ok())
            {
                return Ok(());
            }
            sets.causal()
        }
        _ => sets.prefixes(),
    }
}

impl<'a> Sets<'a> {
    fn new(replay: &'a Replay<'a>, level: Level) -> Self {
        let history = replay.history;
        let mut writers: FxHashMap<u32, Vec<u32>> = FxHashMap::default();
        let mut last: FxHashMap<u32, u32> = FxHashMap::default();
        let mut session = Vec::with_capacity(replay.order.len());
        let mut by_end = Vec::new();
        for (place, &transaction) in (0..).zip(replay.order) {
            for op in history.ops(transaction).iter().filter(|op| op.writes()) {
                let writers = writers.entry(op.key).or_default();
                if writers.last() != Some(&place) {
                    writers.push(place);
                }
            }
            let by = history.session(transaction);
            session.push(last.get(&by).copied().filter(|_| level.strength() >= Strength::Session));
            if history.outcome(transaction) == TransactionOutcome::Committed {
                last.insert(by, place);
                if history.is_timed() && history.end(transaction) != NEVER {
                    by_end.push((history.end(transaction), place, place));
                }
            }
        }
        by_end.sort_unstable();
        for at in 1..by_end.len() {
            by_end[at].2 = by_end[at].2.max(by_end[at - 1].2);
        }
        let begun = |&t: &u32| by_end.partition_point(|&(end, ..)| end < history.start(t));
        let ended = if level.needs_times() {
            replay.order.iter().map(begun).collect()
        } else {
            vec![0; session.len()]
        };
        Self { replay, level, writers, session, ended, by_end }
    }

    /// The reads of the transaction at a place.
    fn reads(&self) -> Vec<&'a [Read]> {
        let mut of: Vec<&[Read]> = vec![&[]; self.replay.order.len()];
        for reads in self.replay.reads.chunk_by(|a, b| a.reader == b.reader) {
            of[reads[0].reader as usize] = reads;
        }
        of
    }

    /// The last writer of a key before a place.
    fn last(&self, key: u32, until: u32) -> Option<u32> {
        let writers = self.writers.get(&key)?;
        Some(writers[writers.partition_point(|&place| place < until).checked_sub(1)?])
    }

    fn wrote(&self, place: u32, key: u32) -> bool {
        self.writers.get(&key).is_some_and(|writers| writers.binary_search(&place).is_ok())
    }

    fn wrong<T>(&self, read: &Read, newer: Option<u32>) -> Result<T, Fault> {
        let name = |place: u32| self.replay.order[place as usize];
        refuted(format!(
            "operation {} of transaction {} should have returned what {} wrote under {}",
            read.at,
            name(read.reader),
            newer.map_or_else(|| "nobody".into(), |place| format!("transaction {}", name(place))),
            self.level
        ))
    }

    /// The keys that the transaction at a place writes.
    fn written(&self, place: u32) -> impl Iterator<Item = u32> + 'a {
        let ops = self.replay.history.ops(self.replay.order[place as usize]);
        ops.iter().filter(|op| op.writes()).map(|op| op.key)
    }

    fn prefixes(&self) -> Result<(), Fault> {
        let isolation = self.level.isolation();
        for (place, reads) in (0..).zip(self.reads()) {
            let mut until = 0;
            if matches!(isolation, Isolation::Serializable | Isolation::RepeatableRead) {
                until = place;
            } else {
                for source in reads.iter().filter_map(|read| read.source) {
                    until = until.max(source + 1);
                }
                if isolation != Isolation::GeneralizedSnapshot {
                    until = until.max(self.session[place as usize].map_or(0, |before| before + 1));
                    let ended = self.ended[place as usize];
                    until = until.max(ended.checked_sub(1).map_or(0, |last| self.by_end[last].2 + 1));
                }
                if isolation != Isolation::PrefixConsistency {
                    for key in self.written(place) {
                        until = until.max(self.last(key, place).map_or(0, |rival| rival + 1));
                    }
                }
            }
            for read in reads {
                let last = self.last(read.key, until);
                if last != read.source {
                    return self.wrong(read, last);
                }
            }
        }
        Ok(())
    }

    /// Checks with the sources and the transactions that the strength adds, but not with their own pasts.
    fn direct(&self) -> Result<(), Fault> {
        let monotonic = self.level.isolation() == Isolation::MonotonicAtomicView;
        let history = self.replay.history;
        // For each session and key its last write so far.
        let mut own: FxHashMap<(u32, u32), u32> = FxHashMap::default();
        // For each key, the writers with a known end, by end, each with the greatest place so far.
        let mut ended: FxHashMap<u32, Vec<(i64, u32)>> = FxHashMap::default();
        if !monotonic && self.level.needs_times() {
            for &(end, place, _) in &self.by_end {
                for key in self.written(place) {
                    let of = ended.entry(key).or_default();
                    let greatest = of.last().map_or(place, |&(_, before)| before.max(place));
                    of.push((end, greatest));
                }
            }
        }
        for (place, reads) in (0..).zip(self.reads()) {
            let transaction = self.replay.order[place as usize];
            let session = history.session(transaction);
            for read in reads {
                let mut last = read.source;
                for other in reads.iter().filter(|other| !monotonic || other.at < read.at) {
                    last = last.max(other.source.filter(|&source| self.wrote(source, read.key)));
                }
                if !monotonic && self.level.strength() >= Strength::Session {
                    last = last.max(own.get(&(session, read.key)).copied());
                }
                if let Some(of) = ended.get(&read.key) {
                    let before = of.partition_point(|&(end, _)| end < history.start(transaction));
                    last = last.max(before.checked_sub(1).map(|at| of[at].1));
                }
                if last != read.source {
                    return self.wrong(read, last);
                }
            }
            if history.outcome(transaction) == TransactionOutcome::Committed {
                self.written(place).for_each(|key| {
                    own.insert((session, key), place);
                });
            }
        }
        Ok(())
    }

    /// Checks that no other transaction wrote a key between a cursor read and the write that follows it.
    fn cursors(&self) -> Result<(), Fault> {
        let history = self.replay.history;
        for read in &self.replay.reads {
            let ops = history.ops(self.replay.order[read.reader as usize]);
            let held = ops[read.at as usize].action == Action::ReadByCursor;
            let updates = ops[read.at as usize..].iter().any(|op| op.key == read.key && op.writes());
            let last = self.last(read.key, read.reader);
            if held && updates && last != read.source {
                return self.wrong(read, last);
            }
        }
        Ok(())
    }

    /// Checks causal pasts, some writers at a time. The transactions in between determine which readers see them.
    fn causal(&self) -> Result<(), Fault> {
        let (count, width) = (self.replay.order.len(), WORDS * usize::BITS as usize);
        let reads = self.reads();
        let updates = self.level.isolation() == Isolation::ParallelSnapshot;
        let mut before: Vec<Vec<u32>> = Vec::with_capacity(count);
        for (place, reads) in (0..).zip(&reads) {
            let mut of: Vec<u32> = reads.iter().filter_map(|read| read.source).collect();
            of.extend(self.session[place as usize]);
            if updates {
                of.extend(self.written(place).filter_map(|key| self.last(key, place)));
            }
            before.push(of);
        }
        for from in (0..count).step_by(width) {
            let until = (from + width).min(count);
            let mut rows = vec![[0_usize; WORDS]; count - from];
            // For each moment, the combined past of all transactions that had ended.
            let mut moments = vec![[0_usize; WORDS]; self.by_end.len() + 1];
            let mut order: Vec<(usize, u32)> = Vec::new();
            if self.level.needs_times() {
                order = (0..).zip(&self.by_end).map(|(at, &(_, place, _))| (at + 1, place)).collect();
            }
            let mut reached = 0;
            for place in from..count {
                let mut row = [0; WORDS];
                let mut see = |other: usize, rows: &[[usize; WORDS]]| {
                    if other < from {
                        return;
                    }
                    for (word, seen) in row.iter_mut().zip(rows[other - from]) {
                        *word |= seen;
                    }
                    if other < until {
                        row.view_bits_mut::<Lsb0>().set(other - from, true);
                    }
                };
                before[place].iter().for_each(|&other| see(other as usize, &rows));
                // All transactions that ended before it began come before it, so their rows are ready.
                let ended = self.ended[place];
                if ended > reached {
                    for &(at, other) in &order[reached..ended] {
                        let mut sum = moments[at - 1];
                        if other as usize >= from {
                            let other = other as usize - from;
                            sum.iter_mut().zip(rows[other]).for_each(|(word, seen)| *word |= seen);
                            if other < until - from {
                                sum.view_bits_mut::<Lsb0>().set(other, true);
                            }
                        }
                        moments[at] = sum;
                    }
                    reached = ended;
                }
                if !order.is_empty() {
                    row.iter_mut().zip(moments[ended]).for_each(|(word, seen)| *word |= seen);
                }
                rows[place - from] = row;
                for read in reads[place] {
                    let after = read.source.map_or(0, |source| source + 1).max(from as u32);
                    let Some(writers) = self.writers.get(&read.key) else { continue };
                    let first = writers.partition_point(|&writer| writer < after);
                    let seen = |&&writer: &&u32| row.view_bits::<Lsb0>()[writer as usize - from];
                    let newer = writers[first..]
                        .iter()
                        .take_while(|&&writer| (writer as usize) < until.min(place))
                        .find(seen);
                    if let Some(&newer) = newer {
                        return self.wrong(read, Some(newer));
                    }
                }
            }
        }
        Ok(())
    }
}
