//! Open reads: their source is not known, because several transactions wrote the value that they returned.

use super::super::scene::Scene;
use super::super::{Trial, plain};
use crate::anomaly::Anomaly;
use crate::certificate::{Proof, Violation};
use crate::history::{Action, TransactionOutcome as Fate};
use crate::level::{Isolation, Level};
use crate::sources::{NONE, OPEN};
use rustc_hash::FxHashMap;
use tribunal_base::sort::Sort;

impl Trial<'_> {
    /// Whether some read has an open source. Then the caller may [supply](Self::suppose) an order that explains everything.
    #[must_use]
    pub fn is_ambiguous(&self) -> bool {
        !self.sources.open.is_empty() && self.sources.faults.is_empty()
    }

    /// Finds a transaction that read two values of a key that it had not written. These are two versions, whatever their sources
    /// are. If the sources are known, cycles give better evidence. O(n).
    pub(in super::super) fn torn(&self, level: Level) -> Option<Violation> {
        if !self.is_ambiguous() || !level.implies(plain(Isolation::ReadAtomic)) {
            return None;
        }
        let ops = self.history.all_ops();
        // For each key: its last reader, the value, and whether the source is open.
        let mut last: Vec<Option<(u32, u64, bool)>> = vec![None; self.history.keys() as usize];
        let committed = |t: &u32| self.history.outcome(*t) == Fate::Committed;
        for transaction in self.history.transactions().filter(committed) {
            for &read in self.accesses().reads.of(transaction) {
                let read = self.sources.reads[read as usize];
                let (op, is_open) = (ops[read.at as usize], read.source & OPEN != 0);
                if !matches!(op.action, Action::Read | Action::ReadByCursor) {
                    continue;
                }
                let before = last[op.key as usize].replace((transaction, op.value, is_open));
                let is_torn = |(other, value, was_open)| {
                    other == transaction && value != op.value && (is_open || was_open)
                };
                if before.is_some_and(is_torn) {
                    let position = read.at - self.history.range(transaction).start as u32;
                    return Some(Violation {
                        anomaly: Anomaly::NonRepeatableRead,
                        level: plain(Isolation::ReadAtomic),
                        key: Some(op.key),
                        proof: Proof::Read { reader: transaction, position, with: Vec::new() },
                    });
                }
            }
        }
        None
    }

    /// The likely candidate of each open read: the last version that was committed at the time of the read. That time is the
    /// reader's end, or its start if the level lets it read from a snapshot. Versions of transactions that certainly committed
    /// come first.
    pub(in super::super) fn all_likely(&self, scene: Scene<'_>) -> Vec<usize> {
        let history = self.history;
        let committed = |t: u32| if history.is_timed() { history.end(t) } else { i64::from(t) };
        let looked = |t: u32| match history.is_timed() {
            true if scene.halves() => history.start(t),
            _ => committed(t),
        };
        // Reads of one value share their candidates. For each such set, this holds the certainly committed ones, by commit time.
        let mut certain = FxHashMap::default();
        let mut likely = vec![0; self.sources.open.len()];
        for read in self.sources.reads.iter().filter(|read| read.source & OPEN != 0) {
            let open = (read.source & !OPEN) as usize;
            let candidates = &self.sources.open[open];
            let by_time = certain.entry(candidates.as_ptr()).or_insert_with(|| {
                let time = |(at, &version): (usize, &u32)| match self.sources.writer(version) {
                    NONE => Some((i64::MIN, at)),
                    writer => (history.outcome(writer) == Fate::Committed).then(|| (committed(writer), at)),
                };
                let mut by_time: Vec<(i64, usize)> = candidates.iter().enumerate().filter_map(time).collect();
                by_time.sort_by_rank();
                by_time
            });
            let behind = by_time.partition_point(|&(time, _)| time < looked(read.transaction));
            likely[open] = by_time.get(behind.saturating_sub(1)).map_or(0, |&(_, at)| at);
        }
        likely
    }
}
