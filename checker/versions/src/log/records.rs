//! Which record each send and each poll is about, and which send wrote each polled record. O(n log n).
//!
//! A record is identified by its partition and its offset. Its value identifies it only where no offset was reported and that value
//! was sent once. A record that was polled, and whose offset no send reported, was written by a send of its value that has no
//! offset. If there are several, the sender is [open](Open).

use super::{Log, LogOutcome, Partition, Record, Value};
use rustc_hash::FxHashMap;
use std::ops::Range;
use tribunal_base::sort::Sort;

/// Marks an absent operation, send or entry.
pub(super) const NONE: u32 = u32::MAX;

pub(super) fn short(number: usize) -> u32 {
    u32::try_from(number).expect("a log has fewer than 2^32 records")
}

/// A value at an offset, and who reported it.
#[derive(Clone, Copy)]
pub(super) struct Entry {
    pub(super) record: Record,
    /// Its index in [`Records::contents`].
    pub(super) content: u32,
    /// The first operation that polled it, and the first such operation that did not fail.
    pub(super) receiver: u32,
    pub(super) poller: u32,
    /// A failed operation that sent it.
    pub(super) aborted: u32,
    /// The send that wrote it, if only one can have.
    pub(super) sender: u32,
    /// It was polled, and no send is left for it.
    pub(super) is_unsent: bool,
}

/// What is known about one value in one partition.
#[derive(Clone, Copy)]
pub(super) struct Content {
    /// The number of its sends that did not fail.
    pub(super) sends: u32,
    /// A failed operation that sent it.
    pub(super) aborted: u32,
    /// The least and the greatest offset that was reported for it.
    offsets: Option<(i64, i64)>,
    /// Any copy may have been polled: a poll has no offset, or there is only one send.
    pub(super) may_be_polled: bool,
}

impl Content {
    /// Whether the value alone identifies a record.
    pub(super) fn is_unique(&self) -> bool {
        self.sends < 2 && self.offsets.is_none_or(|(least, greatest)| least == greatest)
    }

    fn report(&mut self, offset: Option<i64>) {
        let Some(offset) = offset else { return };
        let (least, greatest) = self.offsets.unwrap_or((offset, offset));
        self.offsets = Some((least.min(offset), greatest.max(offset)));
    }

    /// The record with its offset, if the value gives that.
    fn complete(&self, record: Record) -> Record {
        let only = self.offsets.filter(|_| self.is_unique()).map(|(offset, _)| offset);
        Record { offset: record.offset.or(only), ..record }
    }
}

/// A polled record that several sends may have written.
#[derive(Clone, Copy)]
pub(super) struct Open {
    pub(super) entry: u32,
    /// Its index in [`Records::pools`].
    pub(super) pool: usize,
}

/// A send or a poll of a record.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Mention {
    record: Record,
    is_poll: bool,
    /// Its index among all sends, or among all polled records.
    index: u32,
    operation: u32,
    content: u32,
}

/// See the module. Sends and polled records are numbered as they stand in the log.
#[derive(Default)]
pub(super) struct Records {
    /// Sorted by partition, offset and value.
    pub(super) entries: Vec<Entry>,
    pub(super) contents: Vec<Content>,
    /// The entry of each polled record, and of each send that has one.
    pub(super) of_polled: Vec<u32>,
    pub(super) of_sent: Vec<u32>,
    /// The operation of each send.
    pub(super) operations: Vec<u32>,
    /// In the order of the entries.
    pub(super) open: Vec<Open>,
    /// Sends that compete for the same records. No send is in two pools.
    pub(super) pools: Vec<Vec<u32>>,
}

impl Records {
    pub(super) fn of(log: &Log) -> Self {
        let mut records = Self {
            of_polled: vec![NONE; log.polled.len()],
            of_sent: vec![NONE; log.sent.len()],
            ..Self::default()
        };
        let mut mentions = records.mentions(log);

        // Sends that have no offset, and whose value does not give one, as (content, send).
        let mut spare = Vec::new();
        mentions.retain_mut(|mention| {
            let content = &mut records.contents[mention.content as usize];
            let has_failed = log.rows[mention.operation as usize].outcome == LogOutcome::Fail;
            if !mention.is_poll && has_failed {
                return mention.record.offset.is_some();
            }
            mention.record = content.complete(mention.record);
            let is_unplaced = mention.record.offset.is_none() && !content.is_unique();
            content.may_be_polled |= (is_unplaced || content.sends < 2) && mention.is_poll && !has_failed;
            if is_unplaced && !mention.is_poll {
                spare.push((mention.content, mention.index));
            }
            mention.is_poll || !is_unplaced
        });
        mentions.sort_unstable();

        let mut unclaimed = Vec::new();
        for same in mentions.chunk_by(|a, b| a.record == b.record) {
            unclaimed.extend(records.add_entry(log, same));
        }
        unclaimed.sort_by_rank();
        spare.sort_by_rank();
        for same in unclaimed.chunk_by(|a, b| a.0 == b.0) {
            records.distribute(same, &spare);
        }
        records.open.sort_by_rank_of(|open| open.entry);
        records
    }

    fn mentions(&mut self, log: &Log) -> Vec<Mention> {
        let mut numbers: FxHashMap<(Partition, Value), u32> = FxHashMap::default();
        let mut mentions = Vec::with_capacity(log.sent.len() + log.polled.len());
        numbers.reserve(log.sent.len());
        for (operation, row) in (0..).zip(&log.rows) {
            let sends = log.sends(operation as usize).map(|index| (false, index, log.sent[index]));
            let polls = log.polls(operation as usize).map(|index| (true, index, log.polled[index]));
            for (is_poll, index, record) in sends.chain(polls) {
                let content = *numbers.entry((record.partition, record.value)).or_insert_with(|| {
                    let new = Content { sends: 0, aborted: NONE, offsets: None, may_be_polled: false };
                    self.contents.push(new);
                    short(self.contents.len() - 1)
                });
                mentions.push(Mention { record, is_poll, index: short(index), operation, content });

                let content = &mut self.contents[content as usize];
                if !is_poll && row.outcome == LogOutcome::Fail {
                    content.aborted = content.aborted.min(operation);
                } else {
                    content.sends += u32::from(!is_poll);
                    content.report(record.offset);
                }
            }
            self.operations.resize(row.ends[0], operation);
        }
        mentions
    }

    /// Adds the entry of these mentions. Returns its content and its number if it still needs a sender.
    fn add_entry(&mut self, log: &Log, mentions: &[Mention]) -> Option<(u32, u32)> {
        let (Mention { record, content, .. }, number) = (mentions[0], short(self.entries.len()));
        let outcome = |mention: &Mention| log.rows[mention.operation as usize].outcome;
        let (sends, polls) = mentions.split_at(mentions.partition_point(|mention| !mention.is_poll));
        let claims = || sends.iter().filter(|send| outcome(send) != LogOutcome::Fail);
        claims().for_each(|send| self.of_sent[send.index as usize] = number);
        polls.iter().for_each(|poll| self.of_polled[poll.index as usize] = number);

        let operation = |mention: Option<&Mention>| mention.map_or(NONE, |mention| mention.operation);
        let poller = operation(polls.iter().find(|poll| outcome(poll) != LogOutcome::Fail));
        let acknowledged = claims().find(|send| outcome(send) == LogOutcome::Ok);
        let sender = acknowledged.or(claims().next().filter(|_| claims().count() == 1));
        let is_never_sent = self.contents[content as usize].sends == 0;
        self.entries.push(Entry {
            record,
            content,
            receiver: operation(polls.first()),
            poller,
            aborted: operation(sends.iter().find(|send| outcome(send) == LogOutcome::Fail)),
            sender: sender.map_or(NONE, |send| send.index),
            is_unsent: poller != NONE && is_never_sent,
        });

        if poller == NONE || sender.is_some() || is_never_sent || record.offset.is_none() {
            return None;
        }
        if claims().next().is_none() {
            return Some((content, number));
        }
        // Several sends of unknown outcome report this offset.
        self.open.push(Open { entry: number, pool: self.pools.len() });
        self.pools.push(claims().map(|send| send.index).collect());
        None
    }

    /// Matches the entries of one content that need a sender with its spare sends, as far as counting does that.
    fn distribute(&mut self, entries: &[(u32, u32)], spare: &[(u32, u32)]) {
        let content = entries[0].0;
        let spare = &spare[spare.partition_point(|send| send.0 < content)..];
        let spare = &spare[..spare.partition_point(|send| send.0 == content)];
        let mut entries: Vec<u32> = entries.iter().map(|entry| entry.1).collect();

        if entries.len() > spare.len() {
            // A record whose offset a failed send reported is the likely culprit.
            entries.sort_by_rank_of(|&entry| self.entries[entry as usize].aborted != NONE);
            entries[spare.len()..].iter().for_each(|&entry| self.entries[entry as usize].is_unsent = true);
        } else if let ([entry], [(_, send)]) = (&entries[..], spare) {
            self.entries[*entry as usize].sender = *send;
            self.of_sent[*send as usize] = *entry;
        } else {
            self.open.extend(entries.iter().map(|&entry| Open { entry, pool: self.pools.len() }));
            self.pools.push(spare.iter().map(|send| send.1).collect());
        }
    }

    pub(super) fn entry(&self, entry: u32) -> &Entry {
        &self.entries[entry as usize]
    }

    pub(super) fn content(&self, entry: u32) -> &Content {
        &self.contents[self.entry(entry).content as usize]
    }

    /// The entries of a range of polled records.
    pub(super) fn polled(&self, polls: Range<usize>) -> &[u32] {
        &self.of_polled[polls]
    }

    /// The operations that have committed, because only they can have sent a record that was polled.
    pub(super) fn seen(&self) -> impl Iterator<Item = usize> {
        let seen = self.entries.iter().filter(|entry| entry.poller != NONE && entry.sender != NONE);
        seen.map(|entry| self.operations[entry.sender as usize] as usize)
    }
}
