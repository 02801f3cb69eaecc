//! Evidence about transactions, with the positions that release bc20dca gave to reads, and its numbers of keys.
//!
//! A scan is one read for each row. Today they stand in the order of the rows' names. Then they stood in the order in which the
//! history first named the rows, and an account that a read left out was not read.

use super::{Anomaly, Bridge, Proof, ReadFrom, Refuted, Witness, Witnessed};
use crate::history::{Datum, Function, History, KeyId};
use rustc_hash::FxHashMap;
use tribunal_transactions::certificate::Names;
use tribunal_transactions::history::{Op, TransactionOutcome};

/// For each key of then, today's number.
pub struct KeyNumbers(Vec<Option<u32>>);

impl KeyNumbers {
    /// The numberings that a history may have had, if they differ from today's. Jepsen's G2 workload had an unused key before the
    /// scan of each pair of rows, or only before the first if it was not read as keyed.
    pub fn of(history: &History) -> Vec<Self> {
        let is_insert =
            |op| history.micros(op).map(|micro| micro.function).eq([Function::Read, Function::Write]);
        if !history.ops().all(is_insert) {
            return Vec::new();
        }

        let mut keyed = Vec::new();
        let mut unkeyed = vec![None];
        for key in (0..history.key_count()).map(KeyId::from_index) {
            let is_scan = matches!(history.values().get(history.key_name(key)), Some(Datum::Map(_)));
            if is_scan {
                keyed.push(None);
            }
            keyed.push(Some(key.0));
            unkeyed.push(Some(key.0));
        }
        if keyed.contains(&None) { vec![Self(keyed), Self(unkeyed)] } else { Vec::new() }
    }

    /// Today's number of a key, unless it was unused.
    pub fn today(&self, then: u32) -> Option<u32> {
        *self.0.get(then as usize)?
    }

    /// A violation with today's numbers.
    pub fn refuted(&self, refuted: &Refuted) -> Option<Refuted> {
        let key = |then| self.today(then).unwrap_or(then);
        let violation =
            refuted.0.renamed(&Names { transaction: &Some, position: &|_, same| same, key: &key })?;
        Some(Refuted(Box::new(violation)))
    }
}

/// The transactions of a history, and where their steps are today.
pub struct Positions {
    bridge: Bridge,
    /// The number of each operation as a transaction.
    numbers: FxHashMap<u32, u32>,
    /// For each transaction, today's position of each step of then.
    today: Vec<Vec<u32>>,
}

impl Positions {
    /// `None` if the history has no scans.
    pub fn new(history: &History) -> Option<Self> {
        let then = Bridge::earlier(history)?.transactions;
        let bridge = Bridge::new(history).ok()?;
        let now = &bridge.transactions;

        let today =
            now.transactions().map(|each| matched(then.ops(each), now.ops(each))).collect::<Option<_>>()?;
        let numbers = bridge.ops.iter().map(|op| op.0).zip(0..).collect();
        Some(Self { bridge, numbers, today })
    }

    fn position(&self, op: u32, then: u32) -> u32 {
        let today = self.numbers.get(&op).and_then(|&number| self.today[number as usize].get(then as usize));
        today.copied().unwrap_or(then)
    }

    /// A violation with today's positions.
    pub fn refuted(&self, refuted: &Refuted) -> Option<Refuted> {
        let position = |op, then| self.position(op, then);
        let mut violation =
            refuted.0.renamed(&Names { transaction: &Some, position: &position, key: &|key| key })?;

        // Without initial balances, a total was compared with that of a read that the evidence did not name.
        if let Proof::Read { reader, with, .. } = &mut violation.proof
            && violation.anomaly == Anomaly::WrongTotal
            && with.is_empty()
        {
            with.extend(self.with_another_total(*reader));
        }
        Some(Refuted(Box::new(violation)))
    }

    /// The first transaction that only reads, as many accounts as `reader`, and finds another total.
    fn with_another_total(&self, reader: u32) -> Option<u32> {
        let transactions = &self.bridge.transactions;
        let total =
            |number| transactions.ops(number).iter().filter_map(|op| op.value()).fold(0, u64::wrapping_add);
        let own = *self.numbers.get(&reader)?;

        let is_audit = |&other: &u32| {
            let steps = transactions.ops(other);
            transactions.outcome(other) == TransactionOutcome::Committed
                && steps.len() == transactions.ops(own).len()
                && !steps.iter().any(|step| step.writes())
        };
        let own = total(own);
        let other = transactions.transactions().filter(is_audit).find(|&other| total(other) != own)?;
        Some(self.bridge.ops[other as usize].0)
    }

    /// A witness with today's positions. An account that was left out has no source in it, so there are two guesses: its
    /// reader saw all that committed before it, or no more than its latest source.
    pub fn witnessed(&self, witnessed: &Witnessed) -> [Witnessed; 2] {
        let Witness { commit_order, reads_from } = &witnessed.0;
        let places: FxHashMap<u32, usize> = commit_order.iter().copied().zip(0..).collect();

        let mut snapshots: FxHashMap<u32, usize> = FxHashMap::default();
        for read in reads_from {
            let seen = read.source.and_then(|source| places.get(&source)).map_or(0, |place| place + 1);
            let snapshot = snapshots.entry(read.reader).or_default();
            *snapshot = seen.max(*snapshot);
        }

        [&places, &snapshots].map(|seen| {
            let moved =
                |read: &ReadFrom| ReadFrom { position: self.position(read.reader, read.position), ..*read };
            let mut reads_from: Vec<ReadFrom> = reads_from.iter().map(moved).collect();
            reads_from.extend(self.left_out(commit_order, seen));
            reads_from.sort_by_key(|read| (self.numbers.get(&read.reader).copied(), read.position));
            Witnessed(Witness { commit_order: commit_order.clone(), reads_from })
        })
    }

    /// The reads of accounts that were left out. `seen` says how much of the commit order each reader saw.
    fn left_out(&self, commit_order: &[u32], seen: &FxHashMap<u32, usize>) -> Vec<ReadFrom> {
        let transactions = &self.bridge.transactions;
        let mut writers: FxHashMap<u32, Vec<usize>> = FxHashMap::default();
        let mut reads = Vec::new();

        for (place, &reader) in commit_order.iter().enumerate() {
            let Some(&number) = self.numbers.get(&reader) else { continue };
            let steps = transactions.ops(number);
            let mut is_new = vec![transactions.outcome(number) == TransactionOutcome::Committed; steps.len()];
            self.today[number as usize].iter().for_each(|&position| is_new[position as usize] = false);

            for (position, step) in (0..).zip(steps) {
                let writers = writers.entry(step.key).or_default();
                if step.writes() {
                    writers.push(place);
                } else if is_new[position as usize] && writers.last() != Some(&place) {
                    let seen = seen.get(&reader).copied().unwrap_or(0);
                    let before = &writers[..writers.partition_point(|&writer| writer < seen)];
                    reads.push(ReadFrom {
                        reader,
                        position,
                        source: before.last().map(|&last| commit_order[last]),
                    });
                }
            }
        }
        reads
    }
}

/// For each step of `then`, its position in `now`. The steps on one key keep their order.
fn matched(then: &[Op], now: &[Op]) -> Option<Vec<u32>> {
    let mut positions: FxHashMap<(u32, bool), Vec<u32>> = FxHashMap::default();
    for (position, step) in (0..now.len() as u32).zip(now).rev() {
        positions.entry((step.key, step.writes())).or_default().push(position);
    }
    then.iter().map(|step| positions.get_mut(&(step.key, step.writes()))?.pop()).collect()
}
