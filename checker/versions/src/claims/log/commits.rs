//! Anomalies in the offsets that consumer groups commit. The value of such an offset's record is the name of its group.

use super::records::Records;
use crate::log::{Anomaly, FirstAnomaly, LogOutcome, Position, Record, confirm};
use rustc_hash::FxHashSet;

pub(super) fn holds(records: &Records<'_>, finding: &FirstAnomaly) -> Option<bool> {
    let (log, &FirstAnomaly { anomaly, partition, offset, value, .. }) = (records.log, finding);
    let (record, own, other) =
        (Record { partition, offset, value }, *finding.operations.first()?, *finding.operations.last()?);

    let outcome = |op: usize| log.operation(op).outcome;
    let commits = || log.group_offsets(true).filter(|commit| commit.1.partition == partition);
    // The groups for which an operation committed an offset past the record.
    let passes = |op: usize| {
        let past = move |&(by, at): &(usize, Record)| by == op && offset.is_some() && at.offset > offset;
        commits()
            .filter(move |commit| past(commit) && outcome(op) == LogOutcome::Ok)
            .map(|commit| commit.1.value)
    };
    let is_fetched = || log.group_offsets(false).any(|told| told == (own, record));

    let holds = match anomaly {
        Anomaly::DuplicateConsumption => {
            own != other
                && [own, other].iter().all(|&op| log.operation(op).polled.contains(&record))
                && passes(own).any(|group| passes(other).any(|theirs| theirs == group))
        }
        Anomaly::CommitSkip => {
            let all = || (0..log.len()).map(|op| (op, log.operation(op)));
            let is_skipped_by = |group| {
                let joins = |position| matches!(position, Position::Joined(one) if log.group(one) == log.value(group));
                let committers = log.group_offsets(true).filter(|commit| commit.1.value == group);
                let members = all()
                    .filter(|one| joins(one.1.position))
                    .map(|one| one.0)
                    .chain(committers.map(|one| one.0));
                let members: FxHashSet<i64> = members.map(|op| log.operation(op).process).collect();

                let mut theirs =
                    all().filter(|one| members.contains(&one.1.process) && one.1.outcome != LogOutcome::Fail);
                !theirs.any(|(op, _)| records.polled(op, record))
            };
            all().any(|(op, one)| one.outcome == LogOutcome::Ok && records.sent(op, record))
                && passes(own).any(is_skipped_by)
        }
        Anomaly::AbortedCommit => {
            let mut committers = commits().filter(|commit| commit.1 == record).peekable();
            is_fetched()
                && outcome(other) == LogOutcome::Fail
                && committers.peek().is_some()
                && committers.all(|commit| commit.0 == other)
        }
        Anomaly::LostCommit => {
            is_fetched()
                && outcome(other) == LogOutcome::Ok
                && log.operation(other).end < log.operation(own).start
                && commits().any(|(by, at)| by == other && at.value == value && at.offset != offset)
        }
        _ => false,
    };
    Some(holds && confirm(log, &finding.operations).is_ok())
}
