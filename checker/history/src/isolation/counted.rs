//! Evidence about histories that count rows, where a count is a scan whose rows were not recorded.
//!
//! A witness has a source for each read of a cell, so it tells which rows each count saw. A wrong count is checked by the
//! verifier's search for an order, or by trying all choices of rows.

use super::bridge::{Bridge, Choice, NotTransactions, Rows, bits};
use crate::history::{History, OpId};
use rustc_hash::FxHashMap;
use std::borrow::Cow;
use tribunal_transactions::certificate::{ReadFrom, Witness};
use tribunal_transactions::history::Count;
use tribunal_transactions::level::{Isolation, Level};
use tribunal_transactions::naive;
use tribunal_transactions::verify::{self, Allowance, Fault, witness};

/// The most reads of cells for which all choices are tried.
const ENUMERATED: usize = 16;

#[expect(clippy::needless_pass_by_value, reason = "it is given to `map_err`")]
pub(super) fn unfit(error: NotTransactions) -> Fault {
    Fault::Refuted(error.to_string())
}

/// Checks a witness whose transactions are numbered as in a [`Bridge`].
pub fn explains(history: &History, rows: &Rows, level: Level, own: &Witness) -> Result<(), Fault> {
    let bridge = Bridge::choosing(history, rows, &rows.choice(Some(false))).map_err(unfit)?;
    let (transactions, mut choice) = (&bridge.transactions, rows.choice(None));
    let numbers: FxHashMap<OpId, u32> = bridge.ops.iter().copied().zip(0..).collect();
    let mut sources = Cow::Borrowed(&own.reads_from[..]);
    let place = |read: &ReadFrom| (read.reader, read.position);
    if !sources.is_sorted_by_key(place) {
        sources.to_mut().sort_by_key(place);
    }
    for ((count, chosen), &first) in rows.counts.iter().zip(&mut choice).zip(&bridge.counts) {
        let reader = numbers[&count.op];
        let mut reads =
            sources[sources.partition_point(|read| place(read) < (reader, first))..].iter().peekable();
        for (at, chosen) in (0..).zip(chosen.iter_mut()) {
            let key = transactions.ops(reader)[(first + at) as usize].key;
            let read = reads.next_if(|read| place(read) == (reader, first + at));
            let value = read.and_then(|read| match read.source {
                None => Some(transactions.initial(key)),
                Some(source) if source as usize >= transactions.len() => None,
                Some(source) => {
                    transactions.ops(source).iter().rfind(|op| op.key == key && op.writes())?.value()
                }
            });
            // Read uncommitted names no sources, and any rows will do.
            let is_free = level.isolation() == Isolation::ReadUncommitted;
            *chosen = Some(if is_free { i64::from(at) < count.wanted } else { value == Some(bits(true)) });
        }
        if sum(chosen) != count.wanted {
            return Err(Fault::Refuted(format!(
                "the rows that operation {} saw do not give its count",
                count.op
            )));
        }
    }
    witness(&Bridge::choosing(history, rows, &choice).map_err(unfit)?.transactions, level, own)
}

fn sum(chosen: &[Option<bool>]) -> i64 {
    chosen.iter().filter(|one| **one == Some(true)).count() as i64
}

/// The counts of a bridge that reads every cell.
pub fn counts_of(bridge: &Bridge, rows: &Rows) -> Vec<Count> {
    let numbers: FxHashMap<OpId, u32> = bridge.ops.iter().copied().zip(0..).collect();
    let counts = rows.counts.iter().zip(&bridge.counts);
    let counts = counts.map(|(count, &first)| Count {
        reader: numbers[&count.op],
        positions: first..first + count.open.len() as u32,
        value: bits(true),
        wanted: count.wanted,
    });
    counts.collect()
}

/// Checks that no order explains the reads and counts of the `named` operations, which are ascending, or else those of all.
pub(super) fn no_order(
    history: &History,
    level: Level,
    named: &[OpId],
    allowance: Allowance<'_>,
) -> Result<(), Fault> {
    if level.isolation() == Isolation::RepeatableRead {
        return Err(Fault::Unverified("a count may miss any row at this level".into()));
    }
    let rows = Rows::of(history).map_err(unfit)?;
    let bridge = Bridge::choosing(history, &rows, &rows.choice(Some(false))).map_err(unfit)?;
    let is_named = |&one: &u32| named.binary_search(&bridge.ops[one as usize]).is_ok();
    let named: Vec<u32> = bridge.transactions.transactions().filter(is_named).collect();
    verify::no_order(&bridge.transactions, level, &named, &counts_of(&bridge, &rows), allowance)
}

/// Whether some choice of rows for the counts of the `asked` operations satisfies the level, by enumeration. `None` if there is
/// too much to enumerate.
pub fn has_choice(
    history: &History,
    level: Level,
    asked: &dyn Fn(OpId) -> bool,
) -> Result<Option<bool>, NotTransactions> {
    let rows = Rows::at(history, level)?;
    let counts = || rows.counts.iter().enumerate().filter(|one| asked(one.1.op));
    if counts().any(|(_, count)| !(0..=count.open.len() as i64).contains(&count.wanted)) {
        return Ok(Some(false));
    }
    let reads: Vec<_> =
        counts().flat_map(|(at, count)| (0..count.open.len()).map(move |read| (at, read))).collect();
    if reads.len() > ENUMERATED || history.len() > naive::MOST {
        return Ok(None);
    }
    let mut choice: Choice = rows.choice(None);
    loop {
        reads.iter().for_each(|&(at, read)| _ = choice[at][read].get_or_insert(false));
        if counts().all(|(at, count)| sum(&choice[at]) == count.wanted)
            && !naive::satisfied(&Bridge::choosing(history, &rows, &choice)?.transactions, &[level])
                .is_empty()
        {
            return Ok(Some(true));
        }
        // The next choice, as in counting in binary.
        let Some(next) = reads.iter().position(|&(at, read)| choice[at][read] == Some(false)) else {
            return Ok(Some(false));
        };
        reads[..=next]
            .iter()
            .enumerate()
            .for_each(|(place, &(at, read))| choice[at][read] = Some(place == next));
    }
}
