//! A history as the isolation levels see it, with the way back to the recorded steps. It only looks things up.

use crate::claim::At;
use crate::claim::transactions::{Access, Anomaly, Evidence, ReadFault};
use std::sync::OnceLock;
use tribunal_history::history::{Function, History, OpId, Value};
use tribunal_history::isolation::Bridge;
use tribunal_transactions::history::{Action, History as Numbered, Op, TransactionOutcome};

/// The transactions of a history. They have numbers of their own.
#[derive(Debug)]
pub struct Transactions {
    pub history: Numbered,
    /// The operation of each transaction, and the transaction of each operation.
    ops: Vec<OpId>,
    numbers: Vec<Option<u32>>,
    /// For each recorded step, its position in its transaction. Those of transaction `t` begin at `first[t]`.
    positions: Vec<u32>,
    first: Vec<usize>,
    /// For each key, the transactions that touch it.
    by_key: Vec<Vec<u32>>,
    /// For each key, the last value that each transaction which did not abort gave it, with that transaction. They are ascending.
    versions: Vec<OnceLock<Vec<(u64, u32)>>>,
}

impl Transactions {
    /// `None` if the history is not one of transactions.
    ///
    /// # Complexity
    /// O(n).
    pub fn of(recorded: &History) -> Option<Self> {
        let Bridge { transactions: history, ops, positions, .. } = Bridge::traced(recorded).ok()?;
        let mut numbers = vec![None; recorded.len()];
        let mut first = vec![0];
        let mut by_key = vec![Vec::new(); history.keys() as usize];

        for (t, &op) in history.transactions().zip(&ops) {
            numbers[op.index()] = Some(t);
            first.push(first[t as usize] + recorded.micros(op).len());
            for step in history.ops(t) {
                let touching: &mut Vec<u32> = &mut by_key[step.key as usize];
                if touching.last() != Some(&t) {
                    touching.push(t);
                }
            }
        }
        let versions = by_key.iter().map(|_| OnceLock::new()).collect();
        Some(Self { history, ops, numbers, positions, first, by_key, versions })
    }

    /// The operation that a transaction is.
    pub fn operation(&self, t: u32) -> OpId {
        self.ops[t as usize]
    }

    /// The transaction that an operation is.
    pub fn number(&self, op: OpId) -> Option<u32> {
        *self.numbers.get(op.index())?
    }

    /// The transactions that read or write a key, ascending.
    pub fn touching(&self, key: u32) -> &[u32] {
        &self.by_key[key as usize]
    }

    /// The only transaction but one that may have committed this value as its version. `Some(None)` if there is none.
    pub fn only_writer(&self, key: u32, value: u64, but: u32) -> Option<Option<u32>> {
        let versions = self.versions[key as usize].get_or_init(|| {
            let last_value =
                |t: u32| self.history.ops(t).iter().rfind(|op| op.key == key && op.writes())?.value();
            let writers = self
                .touching(key)
                .iter()
                .filter(|&&t| self.history.outcome(t) != TransactionOutcome::Aborted);
            let mut versions: Vec<_> = writers.filter_map(|&t| Some((last_value(t)?, t))).collect();
            versions.sort_unstable();
            versions
        });

        let same = versions[versions.partition_point(|version| version.0 < value)..].iter();
        let mut writers =
            same.take_while(|version| version.0 == value).map(|version| version.1).filter(|&t| t != but);
        let first = writers.next();
        writers.next().is_none().then_some(first)
    }

    fn positions(&self, t: u32) -> &[u32] {
        &self.positions[self.first[t as usize]..self.first[t as usize + 1]]
    }

    /// The recorded place of an operation of a transaction.
    pub fn access(&self, t: u32, position: usize) -> Access {
        let positions = self.positions(t);
        let step = positions.partition_point(|&start| start as usize <= position) - 1;
        Access { operation: self.operation(t), step, cell: position - positions[step] as usize }
    }

    /// The transaction of an access, its position there, and what it does.
    pub fn resolve(&self, access: Access) -> Option<(u32, usize, Op)> {
        let t = self.number(access.operation)?;
        let position = (*self.positions(t).get(access.step)? as usize).checked_add(access.cell)?;
        let op = *self.history.ops(t).get(position)?;
        (self.access(t, position) == access).then_some((t, position, op))
    }

    /// Whether a list has an element of the transaction of `append`.
    pub fn shows(&self, read: Access, append: Access) -> bool {
        let Some(((.., read), (t, ..))) = self.resolve(read).zip(self.resolve(append)) else {
            return false;
        };
        let list = self.history.list(read);
        let mut own = self.history.ops(t).iter().filter(|op| op.key == read.key && op.writes());
        own.any(|op| op.value().is_some_and(|element| list.contains(&element)))
    }

    /// Whether a read says that its row, or its element of a set, was not there.
    pub fn found_nothing(&self, recorded: &History, read: Access) -> bool {
        let Some(((.., op), step)) = self.resolve(read).zip(read.at().get(recorded)) else { return false };
        let is_of_set = step.function != Function::Read || recorded.values().is_list(step.value);

        op.action == Action::Miss
            || step.function == Function::Read && step.value == Value::NULL
            || is_of_set && op.value() == Some(Value::FALSE.bits())
    }

    /// The recorded reads that an anomaly rests on, ascending. Without their results nothing is left of its evidence.
    pub fn reads(&self, anomaly: &Anomaly) -> Vec<At> {
        let all_of = |&op: &OpId| {
            let t = self.number(op);
            t.into_iter().flat_map(|t| (0..self.history.ops(t).len()).map(move |at| self.access(t, at)))
        };
        let cited = match &anomaly.evidence {
            Evidence::Search(transactions) => transactions.iter().flat_map(all_of).collect(),
            Evidence::Read { read, fault: ReadFault::WrongTotal { .. } } => all_of(&read.operation).collect(),
            Evidence::Count { count, .. } => return vec![*count],
            evidence => evidence.accesses(),
        };

        let is_read = |access: &&Access| self.resolve(**access).is_some_and(|(.., op)| !op.writes());
        let mut reads: Vec<At> =
            cited.iter().chain(&anomaly.commits).filter(is_read).map(|read| read.at()).collect();
        reads.sort_unstable();
        reads.dedup();
        reads
    }
}
