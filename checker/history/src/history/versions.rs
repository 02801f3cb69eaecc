//! Versions: the positions that the system itself gives to operations. They decide the order of overlapping operations.
//!
//! ```text
//! recorded                          as the versions have it
//! A  W1@1 |---------|               |1|
//! B    W2@2 |---------|                 |2|
//! C       R@1 |------|                |·|        (a read at 1 saw what 1 wrote, and not 2)
//! ```
//! The operations on an object are ordered by their versions, with reads after the write of the same version. Each operation gets
//! the earliest point in time that is not before its start, and not before the point of an earlier operation. If a point is after
//! its operation's end, the operation that began at that point came too late, and the two contradict each other. Otherwise the
//! points, in sequence, are instants at which the operations may have taken effect. The history is then checked as if its
//! operations took no time. Any order that explains this new history also explains the recorded one and agrees with all versions.
//! And any order that does both is an order of the new history.
//!
//! An operation of unknown outcome has no version. It begins after the last instant of the operations on its object that ended
//! before it began. So does a read without a version, which also ends before those that began after it.
//!
//! Each write makes one version. So a version that no answer claims was made by a write of unknown outcome, which began before
//! any operation with a later version ended. There must be one such write for each such version. Versions count the writes of one
//! object, or of all objects together. If the system skips numbers, the recording says so.
//!
//! O(n log n).

mod column;
mod words;

pub(super) use column::VersionColumn;
pub use words::name;

use super::{Function, History, KeyId, MicroOp, NEVER, OpId, OperationLevel, Outcome};
use crate::sort;
use rustc_hash::FxHashMap;
use tribunal_base::sort::Sort;

/// Two operations whose versions contradict each other, or the times.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Clash {
    /// Both changed the object, and have the same version.
    SameVersion(OpId, OpId),
    /// The first was over before the second began, but its version comes after the second's.
    RealTime(OpId, OpId),
    /// No operation can have made this version, which lies between the versions of the first and the second.
    Skipped(OpId, OpId, i64),
}

/// A successful operation with its position in the system. Sorted in the order of versions.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct Claim {
    /// What it works on.
    pub object: u64,
    pub version: i64,
    /// It leaves the object as it is.
    pub observes: bool,
    pub start: i64,
    pub op: OpId,
    pub end: i64,
}

/// An operation that has no version, because it failed or its outcome is unknown.
#[derive(Clone, Copy, Debug)]
pub struct Unplaced {
    pub object: u64,
    /// It may have made a version.
    pub writes: bool,
    pub start: i64,
    pub op: OpId,
}

/// The interval that the versions leave an operation.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Interval {
    pub op: OpId,
    pub start: i64,
    pub end: i64,
}

/// The intervals of all operations, as the versions settle them. `skips`: the system may leave numbers out.
pub fn settle(mut claims: Vec<Claim>, unplaced: &[Unplaced], skips: bool) -> Result<Vec<Interval>, Clash> {
    claims.sort_unstable();
    let mut order = points(&claims)?;
    if !skips && let Err(clash) = complete(&claims, unplaced) {
        // All objects may be counted together.
        let together = |claim: &Claim| Claim { object: 0, ..*claim };
        let mut joint: Vec<Claim> = claims.iter().map(together).collect();
        joint.sort_unstable();
        let unplaced: Vec<Unplaced> = unplaced.iter().map(|one| Unplaced { object: 0, ..*one }).collect();
        let own = |two: &[Claim]| two[0].version == two[1].version && !two[0].observes && !two[1].observes;
        if joint.windows(2).any(own) || complete(&joint, &unplaced).is_err() {
            return Err(clash);
        }
        order = points(&joint)?;
    }
    Ok(intervals(&order, unplaced))
}

/// The earliest point of each operation, in an order that respects the versions.
fn points(claims: &[Claim]) -> Result<Vec<(i64, Claim)>, Clash> {
    let mut points = Vec::with_capacity(claims.len());
    // The latest start so far, with its operation. Then the same as the writers left it, before the reads of their version.
    let (mut latest, mut written) = ((i64::MIN, OpId(0)), (i64::MIN, OpId(0)));
    for (place, &claim) in claims.iter().enumerate() {
        let Claim { object, version, observes, start, op, end } = claim;
        let before =
            place.checked_sub(1).map(|before| claims[before]).filter(|before| before.object == object);
        match before {
            None => (latest, written) = ((i64::MIN, op), (i64::MIN, op)),
            Some(before) if !observes && !before.observes && before.version == version => {
                return Err(Clash::SameVersion(before.op, op));
            }
            // Reads of one version have no order among themselves.
            Some(before) if !observes || before.version != version || !before.observes => written = latest,
            Some(_) => {}
        }
        if written.0 > end {
            return Err(Clash::RealTime(op, written.1));
        }
        let point = written.0.max(start);
        latest = latest.max((point, if written.0 > start { written.1 } else { op }));
        points.push((point, claim));
    }
    // The sort is stable, so operations with the same point keep the order of their versions.
    sort::by_key(&mut points, |(point, _)| point);
    Ok(points)
}

/// Whether each version from the first to the last was made: by a write that has it, or by one of unknown outcome that began in time.
fn complete(claims: &[Claim], unplaced: &[Unplaced]) -> Result<(), Clash> {
    let mut writers: Vec<(u64, i64)> =
        unplaced.iter().filter(|one| one.writes).map(|one| (one.object, one.start)).collect();
    writers.sort_by_rank();
    for own in claims.chunk_by(|a, b| a.object == b.object) {
        let from = writers.partition_point(|writer| writer.0 < own[0].object);
        let writers =
            &writers[from..from + writers[from..].partition_point(|writer| writer.0 == own[0].object)];
        // Goes from the last version to the first. Tracks the time by which later versions were over, and the number of writes
        // needed so far.
        let (mut deadline, mut missing) = (NEVER, 0_u64);
        let mut gaps: Vec<(i64, u64, Claim, Claim)> = Vec::new();
        for two in own.windows(2).rev() {
            deadline = deadline.min(two[1].end);
            // A version that was only read was made by another operation.
            let made = i64::from(!two[1].observes);
            let skipped = two[1].version.saturating_sub(two[0].version).saturating_sub(made);
            if two[1].version != two[0].version && skipped > 0 {
                gaps.push((deadline, skipped.unsigned_abs(), two[0], two[1]));
            }
        }
        for (deadline, skipped, before, after) in gaps.into_iter().rev() {
            missing = missing.saturating_add(skipped);
            if writers.partition_point(|writer| writer.1 <= deadline)
                < usize::try_from(missing).unwrap_or(usize::MAX)
            {
                return Err(Clash::Skipped(before.op, after.op, before.version.saturating_add(1)));
            }
        }
    }
    Ok(())
}

/// Places the operations at instants, in the order of their points. The others begin as early as they may, and never end.
fn intervals(points: &[(i64, Claim)], unplaced: &[Unplaced]) -> Vec<Interval> {
    let mut intervals = Vec::with_capacity(points.len() + unplaced.len());
    // For each object: the end times, each with the last instant of the operations that had ended by then.
    let mut ended: FxHashMap<u64, Vec<(i64, i64)>> = FxHashMap::default();
    for (instant, (_, claim)) in (1..).map(|rank: i64| 2 * rank).zip(points) {
        intervals.push(Interval { op: claim.op, start: instant, end: instant });
        ended.entry(claim.object).or_default().push((claim.end, instant));
    }
    for ends in ended.values_mut() {
        ends.sort_by_rank();
        for place in 1..ends.len() {
            ends[place].1 = ends[place].1.max(ends[place - 1].1);
        }
    }
    intervals.extend(unplaced.iter().map(|one| {
        let own = ended.get(&one.object).map_or(&[][..], Vec::as_slice);
        let before = own.partition_point(|&(end, _)| end < one.start).checked_sub(1);
        Interval { op: one.op, start: before.map_or(0, |before| own[before].1) + 1, end: NEVER }
    }));
    intervals
}

#[doc(hidden)]
impl History {
    /// The recorded version of an operation: the system's position for it among the operations on its object.
    #[must_use]
    #[inline]
    pub fn version(&self, op: OpId) -> Option<i64> {
        self.details.version_of.get(op)
    }

    /// The same, also in a history that the versions have [settled](Self::settled).
    #[must_use]
    pub fn recorded_version(&self, op: OpId) -> Option<i64> {
        self.version(op).or_else(|| self.details.settled_versions.get(op))
    }

    /// Whether some operation has a version, with or without times.
    #[must_use]
    pub fn has_any_version(&self) -> bool {
        !self.details.version_of.is_empty()
    }

    /// The history in which these further writes have versions, and these writes of unknown outcome did not happen. All other
    /// writes with a version did, and no read with a version returned a write without one.
    #[must_use]
    pub fn supposing_versions(
        &self,
        versions: impl IntoIterator<Item = (OpId, i64)>,
        missed: &[OpId],
    ) -> Self {
        let mut copy = self.clone();
        copy.details.version_of.extend(versions);
        copy.run.are_versions_supposed = true;
        missed.iter().for_each(|&op| copy.set_outcome(op, Outcome::Fail));
        copy
    }

    /// Whether this history, or the one that it is a part of, was made by [`supposing_versions`](Self::supposing_versions).
    #[must_use]
    #[inline]
    pub fn are_versions_supposed(&self) -> bool {
        self.run.are_versions_supposed
    }

    /// Whether versions may leave numbers out, as the header says.
    #[must_use]
    pub fn versions_skip(&self) -> bool {
        self.run.versions_skip
    }

    /// Whether operations have versions and times.
    #[must_use]
    pub fn has_versions(&self) -> bool {
        !self.details.version_of.is_empty() && self.is_timed()
    }

    /// The store's own order of a key's versions, where the header says it.
    #[must_use]
    pub fn version_order(&self, key: KeyId) -> Option<&[OpId]> {
        self.header.orders.get(&key).map(Vec::as_slice)
    }

    /// Whether the header says the order of some key's versions.
    pub(crate) fn has_version_orders(&self) -> bool {
        !self.header.orders.is_empty()
    }

    /// The same history with these versions for these operations. `skips` means that the system may leave numbers out.
    #[must_use]
    pub fn with_versions(mut self, versions: impl IntoIterator<Item = (OpId, i64)>, skips: bool) -> Self {
        self.details.version_of = versions.into_iter().collect();
        self.run.versions_skip = skips;
        self
    }

    /// The same history without versions.
    pub fn without_versions(&self) -> Self {
        let mut copy = self.clone();
        copy.details.version_of.clear();
        copy
    }

    /// The same operations in other intervals, and without weaker levels. Program order stays.
    pub fn in_intervals(&self, interval: impl Fn(OpId) -> (i64, i64)) -> Self {
        let mut copy = self.clone();
        let held = &mut *copy;
        held.details.level_of.clear();
        held.apart = false;
        for op in self.ops() {
            (held.columns.start[op.index()], held.columns.end[op.index()]) = interval(op);
        }
        copy
    }

    /// Whether it is unknown if a successful operation changed something.
    fn may_have_changed(&self, op: OpId) -> bool {
        match self.function(op) {
            Function::Add | Function::Remove => self.answer(op).is_none(),
            Function::Dequeue | Function::Pop | Function::Poll => !self.micro(op).value.is_known(),
            _ => false,
        }
    }

    /// The history in which the versions have settled the order of the operations, or `None` if they do not settle it. Each
    /// successful update must have a version, and must show whether it made that version.
    ///
    /// # Errors
    /// If versions contradict each other, or the times.
    pub fn settled(&self) -> Option<Result<Self, Clash>> {
        if self.details.version_of.is_empty() || !self.is_timed() {
            return None;
        }
        let is_unversioned_read = |op: OpId| {
            let is_read = self.outcome(op) == Outcome::Ok && self.changed_nothing(op);
            is_read && self.version(op).is_none() && self.details.level_of.is_empty()
        };
        let ok = || self.ops().filter(|&op| self.outcome(op) == Outcome::Ok && !is_unversioned_read(op));
        if !ok().all(|op| self.version(op).is_some() && !self.may_have_changed(op)) {
            return None;
        }
        let joint = self.ops().any(|op| self.is_of_several(op));
        let claim = |op| Claim {
            object: self.object(op, joint),
            version: self.version(op).unwrap_or(0),
            observes: self.changed_nothing(op),
            // An operation that may see an old state may come before its call.
            start: if self.held_to(op) == OperationLevel::Linearizable { self.start(op) } else { i64::MIN },
            op,
            end: self.end(op),
        };
        let others = self.ops().filter(|&op| self.outcome(op) != Outcome::Ok || is_unversioned_read(op));
        let unplaced: Vec<Unplaced> = others
            .map(|op| Unplaced {
                object: self.object(op, joint),
                writes: self.outcome(op) == Outcome::Info && !self.changed_nothing(op),
                start: self.start(op),
                op,
            })
            .collect();
        let settled = settle(ok().map(claim).collect(), &unplaced, self.run.versions_skip);
        Some(settled.map(|mut intervals| {
            let (placed, others) = intervals.split_at_mut(ok().count());
            let reads = others.iter_mut().filter(|interval| is_unversioned_read(interval.op));
            self.end_reads(reads, placed, |op| (self.object(op, joint), self.start(op)));
            let mut settled = self.retimed(&intervals);
            // The intervals of such reads may overlap, although their process orders them.
            settled.run.clock_error.is_widened |= self.ops().any(is_unversioned_read);
            settled
        }))
    }

    /// Ends reads without a version before the first instant of the operations on their objects that began after them.
    fn end_reads<'a>(
        &self,
        reads: impl Iterator<Item = &'a mut Interval>,
        placed: &[Interval],
        beginning: impl Fn(OpId) -> (u64, i64),
    ) {
        let mut reads = reads.peekable();
        if reads.peek().is_none() {
            return;
        }
        let mut later = sort::sorted(placed.iter().map(|one| (beginning(one.op), one.start)), |one| one.0);
        for at in (1..later.len()).rev() {
            if later[at - 1].0.0 == later[at].0.0 {
                later[at - 1].1 = later[at - 1].1.min(later[at].1);
            }
        }

        let last = placed.last().map_or(0, |one| one.start);
        for read in reads {
            let object = beginning(read.op).0;
            let next = later.get(later.partition_point(|one| one.0 <= (object, self.end(read.op))));
            read.end = next.filter(|one| one.0.0 == object).map_or(last + 1, |one| one.1 - 1).max(read.start);
        }
    }

    /// Whether an operation works on several objects. If so, versions count all objects together.
    fn is_of_several(&self, op: OpId) -> bool {
        matches!(self.function(op), Function::Txn | Function::Keys) && self.micros(op).len() != 1
    }

    fn object(&self, op: OpId, joint: bool) -> u64 {
        let object = |micro: MicroOp| u64::from(micro.lock().is_some()) << 32 | u64::from(micro.object);
        if joint { 0 } else { self.micros(op).next().map_or(0, object) }
    }

    fn retimed(&self, intervals: &[Interval]) -> Self {
        let mut copy = self.clone();
        let settled = &mut *copy;
        settled.details.settled_versions = std::mem::take(&mut settled.details.version_of);
        settled.details.level_of.clear();
        settled.details.latest.clear();
        settled.apart = false;
        for &Interval { op, start, end } in intervals {
            settled.columns.start[op.index()] = start;
            settled.columns.end[op.index()] = if self.outcome(op) == Outcome::Fail { start } else { end };
        }
        // A lease does not end before its operation happened.
        for (end, of) in &self.details.lease_of {
            let start = settled.columns.start[of.index()];
            settled.columns.start[end.index()] = start.max(settled.columns.start[end.index()]);
        }
        copy
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::history;

    /// The versions of a history's operations, in their order.
    fn versioned(text: &str, versions: &[i64]) -> History {
        let mut history = history(text);
        history.details.version_of = history.ops().zip(versions.iter().copied()).collect();
        history
    }

    fn instants(history: &History) -> Vec<i64> {
        let settled = history.settled().expect("all have versions").expect("they agree");
        settled.ops().map(|op| settled.start(op)).collect()
    }

    #[test]
    fn versions_settle_what_overlaps() {
        let history = versioned("A: W(x)1@0-9\nB: W(x)2@1-9\nC: R(x)1@2-9", &[2, 1, 2]);
        assert_eq!(instants(&history), [4, 2, 6]);
    }

    #[test]
    fn contradictions_name_both() {
        let same = versioned("A: W(x)1@0-9\nB: W(x)2@1-9", &[3, 3]);
        assert_eq!(same.settled().unwrap().unwrap_err(), Clash::SameVersion(OpId(0), OpId(1)));
        let back = versioned("A: W(x)1@0-3\nB: W(x)2@5-9", &[4, 3]);
        assert_eq!(back.settled().unwrap().unwrap_err(), Clash::RealTime(OpId(0), OpId(1)));
    }

    #[test]
    fn what_is_skipped_was_made_by_somebody() {
        let write = |text: &str, versions: &[i64]| versioned(text, versions).settled().unwrap().err();
        let one = "A: W(x)1@0-3 W(x)2@5-9\nB: W(x)3@";
        assert_eq!(write(&format!("{one}10-11"), &[1, 3, 4]), Some(Clash::Skipped(OpId(0), OpId(1), 2)));
        // Both ways of counting are valid: by key, and over all keys.
        let two = "A: W(x)1@0-3 W(x)2@5-9\nB: W(y)3@4-4";
        assert_eq!(write(two, &[1, 3, 2]), None);
        assert_eq!(write(two, &[1, 2, 1]), None);
        assert_eq!(write(two, &[1, 4, 2]), Some(Clash::Skipped(OpId(0), OpId(1), 2)));
        // A write that was never answered fills a gap if it began in time.
        let lost = |start: i64| format!("A: W(x)1@0-3 W(x)2@5-9\nB: W(x)3@{start}-20?");
        for (start, skipped) in [(4, None), (12, Some(Clash::Skipped(OpId(0), OpId(1), 2)))] {
            let mut history = history(&lost(start));
            history.details.version_of = [(OpId(0), 1), (OpId(1), 3)].into_iter().collect();
            assert_eq!(history.settled().unwrap().err(), skipped, "{start}");
        }
    }

    #[test]
    fn versions_of_different_keys_are_separate() {
        let history = versioned("A: W(x)1@0-3\nB: W(y)2@5-9", &[4, 3]);
        assert_eq!(instants(&history), [2, 4]);
    }
}
