//! Anomalies of a log with offsets. `None` means that something which the claim needs is missing.

mod clients;
mod commits;
mod records;

use crate::log::{Anomaly, FirstAnomaly, Log, LogOutcome, Record, confirm};
use records::Records;

/// Whether an anomaly of a log is true. A count of 1 claims nothing, and only some kinds can be counted.
#[must_use]
pub fn holds(log: &Log, finding: &FirstAnomaly) -> Option<bool> {
    let FirstAnomaly { anomaly, ref operations, partition, offset, value, before, count } = *finding;
    let (records, record) = (Records::of(log), Record { partition, offset, value });
    let (&first, second) = (operations.first()?, operations.get(1).copied());
    if count > 1 && records.count(anomaly)? != count {
        return Some(false);
    }

    let has = |op: usize, record: Record| records.sent(op, record) || records.polled(op, record);
    let is_committed = |op: usize| log.operation(op).outcome == LogOutcome::Ok;
    let is_lost = || is_committed(first) && records.sent(first, record) && records.is_lost(record);
    Some(match anomaly {
        Anomaly::LostWrite => is_lost(),
        Anomaly::TornTransaction => {
            is_lost() && log.operation(first).sent.iter().any(|&other| records.is_polled(other))
        }
        Anomaly::InconsistentOffsets if before == Some(value) => {
            let senders = || records.senders(record).filter(|&op| is_committed(op));
            let own = |op: usize| senders().filter(|&sender| sender == op).count();
            offset.is_some() && own(first) > usize::from(first == second?) && own(second?) > 0
        }
        Anomaly::InconsistentOffsets => {
            // An operation may be named as the likely sender of a record that only a poll places.
            let shows = |op: usize, record: Record| {
                let is_likely = records.senders(record).any(|sender| sender == op);
                Some(has(op, record)).filter(|&has| has || !is_likely)
            };
            offset.is_some() && shows(first, record)? && shows(second?, Record { value: before?, ..record })?
        }
        Anomaly::Duplicate => has(first, record) && records.is_surplus(record),
        Anomaly::AbortedRead => {
            let failed = log.operation(second?);
            let is_it = |sent: &Record| (sent.partition, sent.value) == (partition, value);
            records.polled(first, record)
                && failed.outcome == LogOutcome::Fail
                && failed.sent.iter().any(is_it)
                && records.senders(record).next().is_none()
        }
        Anomaly::UnwrittenRead => records.polled(first, record) && records.is_unwritten(record),
        Anomaly::PrecommittedRead => records.polled(first, record) && records.is_from(record, first),
        Anomaly::Cycle | Anomaly::RealtimeCycle => {
            let follows = |two: &[usize]| {
                let (earlier, later) = (log.operation(two[0]), log.operation(two[1]));
                let is_over =
                    is_committed(two[0]) && earlier.start < earlier.end && earlier.end < later.start;
                later.outcome != LogOutcome::Fail
                    && (anomaly == Anomaly::RealtimeCycle && is_over
                        || later.polled.iter().any(|&polled| records.is_from(polled, two[0])))
            };
            let closes = records.polled(first, record) && records.is_from(record, *operations.last()?);
            second.is_some() && closes && operations.windows(2).all(follows)
        }
        Anomaly::UnexplainedRead => {
            records.polled(first, record)
                && records.senders(record).count() > 1
                && confirm(log, operations).is_ok()
        }
        Anomaly::DuplicateConsumption
        | Anomaly::CommitSkip
        | Anomaly::AbortedCommit
        | Anomaly::LostCommit => commits::holds(&records, finding)?,
        _ => clients::holds(&records, finding)?,
    })
}
