//! Finds the anomalies that follow from the order of the offsets. O(n log n) for n records that were sent and polled.
//!
//! Every rule is monotone: what it finds while some senders are open, it also finds for each choice of them. The
//! [search](super::senders) relies on that.

use super::findings::Findings;
use super::placed::Placed;
use super::records::NONE;
use super::{Anomaly, FirstAnomaly, LogOutcome, clients, commits, cycles};
use tribunal_base::sort::Sort;

/// The anomalies, each kind once, the most serious first.
pub(super) fn find(placed: &Placed<'_>) -> Vec<FirstAnomaly> {
    let (log, mut findings) = (placed.log, Findings::default());
    offsets(placed, &mut findings);
    for (number, row) in log.rows.iter().enumerate() {
        match row.outcome {
            LogOutcome::Fail => continue,
            LogOutcome::Info => {}
            LogOutcome::Ok => sends(placed, number, &mut findings),
        }
        polls(placed, number, &mut findings);
    }
    clients::find(placed, &mut findings);
    commits::find(log, &mut |anomaly, operations, record| findings.add(anomaly, operations, record, None));
    if let Some(cycle) = cycles::find(placed) {
        let anomaly = if cycle.times { Anomaly::RealtimeCycle } else { Anomaly::Cycle };
        findings.add(anomaly, &cycle.operations, cycle.record, None);
    }
    findings.into_sorted()
}

/// An offset holds one value, and a value has no more offsets than sends.
fn offsets(placed: &Placed<'_>, findings: &mut Findings) {
    let records = placed.records;
    let witness = |entry: u32| {
        let receiver = records.entry(entry).receiver as usize;
        placed.sender(entry).map_or(receiver, |sender| sender.min(receiver))
    };
    let mut copies = vec![0; records.contents.len()];
    let mut previous: Option<u32> = None;
    for (number, entry) in (0..).zip(&records.entries).filter(|&(number, _)| placed.place(number).is_some()) {
        if let Some(other) =
            previous.replace(number).filter(|&other| placed.place(other) == placed.place(number))
        {
            // If a poll contradicts a send, people look for the fault in the poll.
            let mut two = [number, other];
            two.sort_by_rank_of(|&entry| placed.sender(entry) == Some(witness(entry)));
            let theirs = Some(placed.record(two[1]).value);
            findings.add(Anomaly::InconsistentOffsets, &two.map(witness), placed.record(two[0]), theirs);
        }

        // The record of a failed send is no copy of another one.
        if entry.aborted != NONE && placed.holder(number).is_none() {
            continue;
        }
        let sends = records.content(number).sends;
        let is_surplus = entry.is_unsent && sends > 0;
        let copies = &mut copies[entry.content as usize];
        *copies += u32::from(!is_surplus);
        if is_surplus || *copies > sends.max(1) {
            findings.add(Anomaly::Duplicate, &[witness(number)], entry.record, None);
        }
    }
}

/// Each send of a committed operation has an offset of its own, and is not lost.
fn sends(placed: &Placed<'_>, number: usize, findings: &mut Findings) {
    let sends = || placed.log.sends(number).filter_map(|send| Some((send, placed.of_send(send)?)));
    let is_seen = sends().any(|(_, entry)| placed.records.entry(entry).poller != NONE);
    for (send, entry) in sends() {
        let record = placed.record(entry);
        if let Some(other) = placed.sender(entry).filter(|_| placed.holder(entry) != Some(send)) {
            findings.add(Anomaly::InconsistentOffsets, &[number, other], record, Some(record.value));
        }
        if placed.is_passed_over(entry) {
            findings.add(Anomaly::LostWrite, &[number], record, None);
            if is_seen {
                findings.add(Anomaly::TornTransaction, &[number], record, None);
            }
        }
    }
}

/// Each polled record was sent by another operation, which did not fail.
fn polls(placed: &Placed<'_>, number: usize, findings: &mut Findings) {
    for &polled in placed.records.polled(placed.log.polls(number)) {
        let (entry, content) = (placed.records.entry(polled), placed.records.content(polled));
        if placed.sender(polled) == Some(number) {
            findings.add(Anomaly::PrecommittedRead, &[number], entry.record, None);
        }
        match (entry.aborted, content.aborted) {
            _ if !entry.is_unsent => {}
            // It is one copy too many.
            (NONE, _) if content.sends > 0 => {}
            (NONE, NONE) => findings.add(Anomaly::UnwrittenRead, &[number], entry.record, None),
            (NONE, writer) | (writer, _) => {
                findings.add(Anomaly::AbortedRead, &[number, writer as usize], entry.record, None);
            }
        }
    }
}
