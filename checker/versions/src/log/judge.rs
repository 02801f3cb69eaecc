//! The entry points: first the anomalies that are certain, then a choice of senders where the offsets leave one.

use super::placed::{Choice, Placed};
use super::records::Records;
use super::senders::{self, Found};
use super::{Anomaly, FirstAnomaly, Log, anomalies};
use crate::Limits;

/// The result of checking a log.
#[derive(Clone, Debug)]
pub struct Survey {
    /// The anomalies, each kind once, the most serious first.
    pub findings: Vec<FirstAnomaly>,
    /// The acknowledged records at the ends of partitions that nobody polled. They may be lost.
    pub unseen: usize,
    /// The number of polled records whose order was not checked, because they have no offset and their value was sent repeatedly.
    pub unplaced: usize,
    /// False if a limit ended the search for the sends of polled records. Then the log may have an anomaly that was not found.
    pub is_complete: bool,
    /// The sends that were chosen for records with an open sender, each with the offset of its record.
    pub(super) senders: Vec<(usize, i64)>,
}

/// Checks a log.
///
/// # Complexity
/// O(n log n) for n records that were sent and polled. If sends have no offset and repeat a value, a search finds out which of
/// them wrote which record. [`Limits::steps`] bounds it.
#[must_use]
pub fn decide(log: &Log, limits: &Limits<'_>) -> Survey {
    let records = Records::of(log);
    let placed = Placed::new(log, &records, &[]);
    let entries = (0..log.sent.len()).filter_map(|send| placed.of_send(send));
    let is_unplaced =
        |entry: u32| placed.record(entry).offset.is_none() && !records.content(entry).is_unique();
    let mut survey = Survey {
        findings: anomalies::find(&placed),
        unseen: entries.filter(|&entry| placed.is_unseen(entry)).count(),
        unplaced: records.of_polled.iter().filter(|&&entry| is_unplaced(entry)).count(),
        is_complete: true,
        senders: Vec::new(),
    };
    if !survey.findings.is_empty() || records.open.is_empty() {
        return survey;
    }

    match senders::search(&placed, limits) {
        Found::Senders(choices) => {
            let offset = |&(entry, send): &Choice| Some((send as usize, placed.record(entry).offset?));
            survey.senders = choices.iter().filter_map(offset).collect();
        }
        Found::Impossible(entry) => {
            let entry = records.entry(entry);
            survey.findings.push(FirstAnomaly {
                anomaly: Anomaly::UnexplainedRead,
                operations: vec![entry.poller as usize],
                partition: entry.record.partition,
                offset: entry.record.offset,
                value: entry.record.value,
                before: None,
                count: 1,
            });
        }
        Found::Stopped => survey.is_complete = false,
    }
    survey
}

/// The anomalies of a log, each kind once, the most serious first. Empty if the log is correct, or if the default limits of
/// [`decide`] end its search.
#[must_use]
pub fn judge(log: &Log) -> Vec<FirstAnomaly> {
    survey(log).0
}

/// The result of [`judge`] and the number of [unseen](Survey::unseen) records, from one pass over the offsets.
#[must_use]
pub fn survey(log: &Log) -> (Vec<FirstAnomaly>, usize) {
    let survey = decide(log, &Limits::default());
    (survey.findings, survey.unseen)
}
