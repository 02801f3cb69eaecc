//! Anomalies in the order in which a client sent or polled records, and in what a consumer group polled.

use super::records::Records;
use crate::log::{Anomaly, FirstAnomaly, Group, Log, LogOutcome, Position, Record};
use rustc_hash::FxHashMap;

pub(super) fn holds(records: &Records<'_>, finding: &FirstAnomaly) -> Option<bool> {
    let (log, FirstAnomaly { anomaly, partition, offset, value, .. }) = (records.log, finding);
    let (record, before) =
        (Record { partition: *partition, offset: *offset, value: *value }, finding.record_before(log)?);
    let (own, earlier) = (*finding.operations.first()?, *finding.operations.last()?);

    let goes_back = offset.is_some() && before.offset >= record.offset;
    let skipped = records.next(before).filter(|next| before.offset.is_some() && next.offset < record.offset);
    let is_internal = own == earlier;
    let by_one_client = earlier <= own && log.operation(own).process == log.operation(earlier).process;

    let of = |all: &[Record]| -> Vec<Record> {
        all.iter().filter(|one| one.partition == *partition).map(|&one| records.placed(one)).collect()
    };
    let (polled, sent) = (|op| of(log.operation(op).polled), |op| of(log.operation(op).sent));
    let polls_next = || match is_internal {
        true => polled(own).windows(2).any(|two| two == [before, record]),
        false => {
            (polled(earlier).last(), polled(own).first()) == (Some(&before), Some(&record))
                && keeps_position(log, earlier, own, record)
        }
    };

    Some(match (anomaly, is_internal) {
        (Anomaly::InternalNonmonotonicPoll, true) | (Anomaly::NonmonotonicPoll, false) => {
            by_one_client && polls_next() && goes_back
        }
        (Anomaly::InternalPollSkip, true) | (Anomaly::PollSkip, false) => {
            by_one_client && polls_next() && skipped.is_some()
        }
        (Anomaly::InternalNonmonotonicSend, true) | (Anomaly::NonmonotonicSend, false) => {
            let first = sent(earlier).iter().position(|&one| one == before)?;
            let second = sent(own).iter().rposition(|&one| one == record)?;
            let is_committed = [own, earlier].iter().all(|&op| log.operation(op).outcome == LogOutcome::Ok);
            by_one_client && is_committed && (earlier, first) < (own, second) && goes_back
        }
        (Anomaly::GroupSkip, _) => {
            let (groups, skipped) = (groups(log), skipped?);
            let mut members = (0..log.len()).filter(|&op| groups[op] == groups[own]);
            groups[own].is_some()
                && groups[own] == groups[earlier]
                && records.polled(own, record)
                && records.polled(earlier, before)
                && !members.any(|op| records.polled(op, skipped))
        }
        _ => false,
    })
}

/// Whether a consumer must go on in the partition of `record` from where the poll `from` ended, in the poll `to`.
fn keeps_position(log: &Log, from: usize, to: usize, record: Record) -> bool {
    let (process, partition) = (log.operation(to).process, record.partition);
    let mut own = (from + 1..=to).map(|op| (op, log.operation(op))).filter(|one| one.1.process == process);

    log.operation(from).outcome == LogOutcome::Ok
        && own.all(|(op, one)| {
            let stays = match one.position {
                Position::Kept => true,
                Position::Assigned(partitions) => partitions.contains(&partition),
                Position::Rebalanced(partitions) => !partitions.contains(&partition),
                Position::Sought(_) | Position::Subscribed | Position::Joined(_) => false,
            };
            let advances = op != to && one.polled.iter().any(|polled| polled.partition == partition);
            match one.outcome {
                LogOutcome::Ok => stays && !advances,
                LogOutcome::Info => stays,
                LogOutcome::Fail => true,
            }
        })
}

/// For each operation that did not fail, the consumer group that its client was in.
fn groups(log: &Log) -> Vec<Option<Group>> {
    let mut joined = FxHashMap::default();
    let group = |op: usize| {
        let one = Some(log.operation(op)).filter(|one| one.outcome != LogOutcome::Fail)?;
        match one.position {
            Position::Joined(group) => _ = joined.insert(one.process, group),
            Position::Kept | Position::Rebalanced(_) => {}
            _ => _ = joined.remove(&one.process),
        }
        joined.get(&one.process).copied()
    };
    (0..log.len()).map(group).collect()
}
