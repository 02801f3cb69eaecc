//! Logs: the row has the records of the partition, or the committed offset where that is what went wrong.

use super::{Claims, Scene, moment};
use tribunal_checker::history::{History, OpId};
use tribunal_claims::{Claim, LogBreach, Reported, Series};
use tribunal_versions::log::{Anomaly, FirstAnomaly, Log, LogOutcome, Partition, Record};

/// Claims each anomaly, and shows the first.
pub(super) fn claim(
    history: &History,
    log: &Log,
    findings: &[FirstAnomaly],
    claims: &mut Claims<'_>,
) -> Option<Scene> {
    let (finding, others) = findings.split_first()?;
    let FirstAnomaly { anomaly, partition, offset, value, .. } = *finding;
    let (sent, polled) = (|| records(log, partition, true), || records(log, partition, false));

    // The records that matter beside the finding's own, each with an operation that shows it.
    let mut witnesses: Vec<(usize, Record)> = Vec::new();
    let mut passed = None;
    if matches!(anomaly, Anomaly::LostWrite | Anomaly::TornTransaction) {
        let later = polled().filter(|one| one.1.offset > offset).min_by_key(|one| one.1.offset);
        // A consumer that had got the records before it is where people look for the fault.
        let earlier = later.filter(|_| anomaly == Anomaly::LostWrite).and_then(|(poll, _)| {
            let is_own = |op: usize| {
                log.operation(op).process == log.operation(poll).process
                    && moment(history, op) <= moment(history, poll)
            };
            polled()
                .filter(|one| is_own(one.0) && one.1.offset.is_some() && one.1.offset < offset)
                .max_by_key(|one| one.1.offset)
        });
        passed = earlier.zip(later).map(|(earlier, later)| [earlier.0, later.0].map(OpId::from_index));
        witnesses.extend(later.into_iter().chain(earlier));
    } else if anomaly == Anomaly::Duplicate {
        witnesses.extend(
            sent()
                .chain(polled())
                .find(|one| one.1.value == value && one.1.offset.is_some() && one.1.offset != offset),
        );
    }

    let kept = strongest(LogBreach { passed, ..LogBreach::of(log, finding) }, claims)?;
    for other in others {
        claims.assert(Claim::Reported(Reported::Log(LogBreach { count: None, ..LogBreach::of(log, other) })));
    }

    let mut shown: Vec<usize> = kept
        .passed
        .map(|polls| polls[1].index())
        .into_iter()
        .chain(finding.operations.iter().copied())
        .collect();
    let name = log.partition(partition);
    if matches!(anomaly, Anomaly::AbortedCommit | Anomaly::LostCommit) {
        return Some(Scene {
            shown,
            series: Series::Committed { partition: name, group: log.value(value) },
            counts_wrong: true,
        });
    }

    let own =
        [Some(Record { partition, offset, value }), finding.record_before(log), finding.skipped_record(log)];
    let involved: Vec<Record> = own.into_iter().flatten().chain(witnesses.iter().map(|one| one.1)).collect();
    let send = |record: Record| sent().find(|one| one.1 == record);
    let senders = involved
        .iter()
        .filter_map(|&record| send(record).or_else(|| send(Record { offset: None, ..record })));
    shown.extend(witnesses.iter().copied().chain(senders).map(|one| one.0));

    let values = involved.iter().map(|record| log.value(record.value)).collect();
    Some(Scene { shown, series: Series::Partition { partition: name, values }, counts_wrong: true })
}

/// Claims an anomaly, with its count and the polls that passed it where those can be verified.
fn strongest(breach: LogBreach, claims: &mut Claims<'_>) -> Option<LogBreach> {
    let claim = |breach: &LogBreach| Claim::Reported(Reported::Log(breach.clone()));
    let bare = LogBreach { count: None, passed: None, ..breach.clone() };
    let mut richer = vec![
        breach.clone(),
        LogBreach { passed: None, ..breach.clone() },
        LogBreach { count: None, ..breach },
    ];
    richer.retain(|one| *one != bare);

    richer
        .into_iter()
        .find(|one| claims.attempt(claim(one)))
        .or_else(|| claims.assert(claim(&bare)).then_some(bare))
}

/// The records of a partition that were sent, or else polled, by operations that did not fail.
fn records(log: &Log, partition: Partition, sent: bool) -> impl Iterator<Item = (usize, Record)> {
    (0..log.len()).filter(|&op| log.operation(op).outcome != LogOutcome::Fail).flat_map(move |op| {
        let records = if sent { log.operation(op).sent } else { log.operation(op).polled };
        records.iter().filter(move |record| record.partition == partition).map(move |&record| (op, record))
    })
}
