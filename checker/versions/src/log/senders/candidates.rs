//! The sends that may have written each open record, judged one pair at a time.

use crate::log::placed::Placed;
use crate::log::records::{NONE, short};
use crate::log::{LogOutcome, Partition};
use rustc_hash::FxHashMap;
use tribunal_base::sort::Sort;

/// A polled record without a sender.
#[derive(Clone, Copy)]
pub(super) struct Slot {
    pub(super) entry: u32,
    pub(super) pool: usize,
    pub(super) offset: i64,
    /// When the first poll of it ended.
    pub(super) deadline: i64,
}

/// What is known about a send.
#[derive(Clone, Copy)]
pub(super) struct Send {
    pub(super) start: i64,
    pub(super) is_committed: bool,
    /// The sends of one client to one partition form a chain.
    pub(super) chain: usize,
    /// The offsets of its nearest committed neighbours in the chain. Its own offset is between them.
    pub(super) above: Option<i64>,
    pub(super) below: i64,
    /// The previous committed send of its chain that is a candidate between the same neighbours.
    pub(super) previous: Option<u32>,
}

pub(super) struct Candidates<'a> {
    certain: &'a Placed<'a>,
    /// By partition and offset.
    pub(super) slots: Vec<Slot>,
    pub(super) sends: Vec<Send>,
    /// Each by the starts of its sends.
    pub(super) pools: Vec<Vec<u32>>,
    pub(super) chains: usize,
}

impl<'a> Candidates<'a> {
    pub(super) fn of(certain: &'a Placed<'a>) -> Self {
        let (sends, chains) = sends(certain);
        let records = certain.records;

        // A transaction that would have lost a record has not committed.
        let would_lose = |number: usize| {
            let entries = &records.of_sent[certain.log.sends(number)];
            entries.iter().any(|&entry| entry != NONE && certain.is_passed_over(entry))
        };
        let has_aborted: Vec<bool> = (0..certain.log.len()).map(would_lose).collect();
        let mut pools = records.pools.clone();
        for pool in &mut pools {
            pool.retain(|&send| !has_aborted[records.operations[send as usize] as usize]);
            pool.sort_by_rank_of(|&send| sends[send as usize].start);
        }
        Self { certain, slots: slots(certain), sends, pools, chains }
    }

    /// Whether a send of the slot's pool began in time, keeps the order of its client, and belongs to no poller of the slot.
    pub(super) fn fits(&self, slot: &Slot, send: u32) -> bool {
        let (records, own) = (self.certain.records, &self.sends[send as usize]);
        let polls = || self.certain.log.polls(records.operations[send as usize] as usize);
        own.start <= slot.deadline
            && own.above < Some(slot.offset)
            && slot.offset <= own.below
            && !records.polled(polls()).contains(&slot.entry)
    }
}

fn slots(certain: &Placed<'_>) -> Vec<Slot> {
    let (log, records) = (certain.log, certain.records);
    let mut deadlines = vec![i64::MAX; records.entries.len()];
    for (number, row) in log.rows.iter().enumerate() {
        if row.outcome == LogOutcome::Ok && row.span.0 < row.span.1 {
            for &entry in records.polled(log.polls(number)) {
                deadlines[entry as usize] = deadlines[entry as usize].min(row.span.1);
            }
        }
    }
    let slots = records.open.iter().map(|open| Slot {
        entry: open.entry,
        pool: open.pool,
        offset: certain.record(open.entry).offset.expect("an open record has an offset"),
        deadline: deadlines[open.entry as usize],
    });
    slots.collect()
}

/// All sends of the log, and the number of chains.
fn sends(certain: &Placed<'_>) -> (Vec<Send>, usize) {
    let (log, records) = (certain.log, certain.records);
    let offset = |send: usize| certain.of_send(send).and_then(|entry| certain.record(entry).offset);
    let mut is_candidate = vec![false; log.sent.len()];
    records.pools.iter().flatten().for_each(|&send| is_candidate[send as usize] = true);

    let mut numbers: FxHashMap<(i64, Partition), usize> = FxHashMap::default();
    let mut chains: Vec<(Option<i64>, Option<u32>)> = Vec::new();
    let mut sends = Vec::with_capacity(log.sent.len());
    for (send, record) in log.sent.iter().enumerate() {
        let row = &log.rows[records.operations[send] as usize];
        let chain = *numbers.entry((row.process, record.partition)).or_insert(chains.len());
        chains.resize(numbers.len(), (None, None));
        let ((above, previous), is_committed) = (chains[chain], row.outcome == LogOutcome::Ok);
        sends.push(Send { start: row.span.0, is_committed, chain, above, below: i64::MAX, previous });
        match offset(send) {
            Some(offset) => chains[chain] = (Some(offset), None),
            None if is_committed && is_candidate[send] => chains[chain].1 = Some(short(send)),
            None => {}
        }
    }

    let mut below = vec![i64::MAX; chains.len()];
    for (number, send) in sends.iter_mut().enumerate().rev() {
        send.below = below[send.chain];
        below[send.chain] = offset(number).unwrap_or(send.below);
    }
    (sends, chains.len())
}
