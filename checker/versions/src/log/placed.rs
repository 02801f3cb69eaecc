//! The committed records in their order, once some senders are chosen. O(n).
//!
//! A record is committed if it was polled or its send was acknowledged. Its place is its rank among the offsets of its partition
//! that hold a committed record. The places of neighbouring records differ by one, whatever was between their offsets.

use super::records::{NONE, Records};
use super::{Log, LogOutcome, Partition, Record};
use rustc_hash::FxHashMap;
use std::borrow::Cow;

/// An open entry, and the send that is assumed to have written it.
pub(super) type Choice = (u32, u32);

/// The step from one record to another record of its partition.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Step {
    /// To the next record, or unknown.
    Next,
    /// To the same record, or an earlier one.
    Back,
    /// Skips other records.
    Over,
}

/// See the module. The log must already count the operations of the chosen sends as committed.
pub(super) struct Placed<'a> {
    pub(super) log: &'a Log,
    pub(super) records: &'a Records,
    of_sent: Cow<'a, [u32]>,
    /// For each entry: the first committed send that has it, and its place.
    holders: Vec<u32>,
    places: Vec<u32>,
    /// The greatest offset that was polled of each partition.
    last: FxHashMap<Partition, i64>,
}

impl<'a> Placed<'a> {
    pub(super) fn new(log: &'a Log, records: &'a Records, choices: &[Choice]) -> Self {
        let mut of_sent = Cow::from(&records.of_sent);
        for &(entry, send) in choices {
            of_sent.to_mut()[send as usize] = entry;
        }
        let unknown = vec![NONE; records.entries.len()];
        let mut placed = Self {
            log,
            records,
            of_sent,
            holders: unknown.clone(),
            places: unknown,
            last: FxHashMap::default(),
        };

        for send in (0..log.sent.len()).rev() {
            if let Some(entry) = placed.of_send(send) {
                placed.holders[entry as usize] = send as u32;
            }
        }

        let (mut place, mut previous) = (0, None);
        for (number, entry) in records.entries.iter().enumerate() {
            let Record { partition, offset: Some(offset), .. } = entry.record else { continue };
            if entry.receiver == NONE && placed.holders[number] == NONE {
                continue;
            }
            place += u32::from(previous.replace((partition, offset)) != Some((partition, offset)));
            placed.places[number] = place;
            if entry.poller != NONE {
                placed.last.insert(partition, offset);
            }
        }
        placed
    }

    /// The entry of a send, if it has committed and is known to have that one.
    pub(super) fn of_send(&self, send: usize) -> Option<u32> {
        let is_committed = self.log.rows[self.records.operations[send] as usize].outcome == LogOutcome::Ok;
        Some(self.of_sent[send]).filter(|&entry| entry != NONE && is_committed)
    }

    /// The first committed send that has an entry.
    pub(super) fn holder(&self, entry: u32) -> Option<usize> {
        Some(self.holders[entry as usize]).filter(|&send| send != NONE).map(|send| send as usize)
    }

    /// The operation that sent an entry.
    pub(super) fn sender(&self, entry: u32) -> Option<usize> {
        self.holder(entry).map(|send| self.records.operations[send] as usize)
    }

    pub(super) fn record(&self, entry: u32) -> Record {
        self.records.entry(entry).record
    }

    pub(super) fn place(&self, entry: u32) -> Option<u32> {
        Some(self.places[entry as usize]).filter(|&place| place != NONE)
    }

    pub(super) fn step(&self, from: u32, to: u32) -> Step {
        match (self.place(from), self.place(to)) {
            (Some(from), Some(to)) if to <= from => Step::Back,
            (Some(from), Some(to)) if to > from + 1 => Step::Over,
            _ => Step::Next,
        }
    }

    /// Whether an entry comes after everything that was polled of its partition.
    pub(super) fn is_unseen(&self, entry: u32) -> bool {
        let record = self.record(entry);
        record.offset > self.last.get(&record.partition).copied()
    }

    /// Whether nobody polled an entry, though somebody polled a later one.
    pub(super) fn is_passed_over(&self, entry: u32) -> bool {
        let record = self.record(entry);
        self.records.entry(entry).poller == NONE
            && !self.records.content(entry).may_be_polled
            && record.offset.is_some()
            && record.offset < self.last.get(&record.partition).copied()
    }
}
