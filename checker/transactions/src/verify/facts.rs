//! The possible writers of each value that was read.

use crate::history::{Action, History, NIL, Op, TransactionOutcome};
use rustc_hash::FxHashMap;

/// For each key and value the transactions that may have committed it, final or not.
pub(super) struct Facts<'a> {
    pub history: &'a History,
    writers: FxHashMap<(u32, u64), Vec<u32>>,
}

impl<'a> Facts<'a> {
    pub(super) fn new(history: &'a History) -> Self {
        let mut writers: FxHashMap<_, Vec<u32>> = FxHashMap::default();
        for transaction in
            history.transactions().filter(|&t| history.outcome(t) != TransactionOutcome::Aborted)
        {
            for op in history.ops(transaction).iter().filter(|op| op.writes()) {
                let of = writers.entry((op.key, op.value().unwrap_or(NIL))).or_default();
                if of.last() != Some(&transaction) {
                    of.push(transaction);
                }
            }
        }
        Self { history, writers }
    }

    /// The transactions that may have committed a value of a key, even if they replaced it themselves.
    pub(super) fn of(&self, key: u32, value: u64) -> &[u32] {
        self.writers.get(&(key, value)).map_or(&[], Vec::as_slice)
    }

    /// A possible source of one of the transaction's reads that is not in `among`.
    pub(super) fn missing(&self, transaction: u32, among: &[u32]) -> Option<u32> {
        if self.history.outcome(transaction) != TransactionOutcome::Committed {
            return None;
        }
        let ops = self.history.ops(transaction);
        (0..ops.len()).find_map(|at| {
            let op = ops[at];
            let own = ops[..at].iter().any(|other| other.key == op.key && other.writes());
            let absent = |t: &&u32| **t != transaction && !among.contains(t);
            if self.history.is_counter(op.key) {
                // Any transaction that adds to it may be part of the sum.
                let adds = |&t: &u32| {
                    self.history.outcome(t) != TransactionOutcome::Aborted && self.writes(t, op.key)
                };
                return self.history.transactions().filter(adds).find(|t| absent(&t));
            }
            match op.action {
                Action::Read | Action::ReadByCursor | Action::Miss if !own => {
                    let value = op.value()?;
                    let left = |t: &&u32| self.left(**t, op.key) == Some(value);
                    self.of(op.key, value).iter().filter(left).find(absent).copied()
                }
                Action::ReadList => {
                    let list = self.history.list(op).iter();
                    list.filter_map(|&element| self.of(op.key, element).iter().find(absent)).next().copied()
                }
                _ => None,
            }
        })
    }

    /// The last value that a transaction wrote to a register.
    pub(super) fn left(&self, transaction: u32, key: u32) -> Option<u64> {
        let writes = |op: &&Op| op.key == key && op.action == Action::Write;
        self.history.ops(transaction).iter().rev().find(writes)?.value()
    }

    /// The only possible source of a committed transaction's external reads of a key. `Some(None)` is the initial version. `None`
    /// means several sources, no source, or no such read. For a list, the source is the writer of the last element before
    /// the reader's own.
    pub(super) fn source(&self, reader: u32, key: u32, at: usize) -> Option<Option<u32>> {
        let ops = self.history.ops(reader);
        let op = *ops.get(at)?;
        let own = ops[..at].iter().filter(|other| other.key == key && other.writes()).count();
        // A sum has no single source.
        if self.history.is_counter(key) {
            return None;
        }
        if op.key != key || op.writes() || self.history.outcome(reader) != TransactionOutcome::Committed {
            return None;
        }
        if op.action == Action::ReadList {
            let list = self.history.list(op);
            let Some(&last) = list[..list.len().checked_sub(own)?].last() else { return Some(None) };
            return self.of(key, last).first().map(|&writer| Some(writer));
        }
        let value = op.value().filter(|_| own == 0)?;
        let left = |t: &&u32| **t != reader && self.left(**t, key) == Some(value);
        let mut writers = self.of(key, value).iter().filter(left);
        match (writers.next(), self.history.initial(key) == value) {
            (None, true) => Some(None),
            (Some(&writer), false) if writers.next().is_none() => Some(Some(writer)),
            _ => None,
        }
    }

    /// The sources of all external reads of a key, where they are certain, with the places of the reads.
    pub(super) fn sources(&self, reader: u32, key: u32) -> impl Iterator<Item = (usize, Option<u32>)> + '_ {
        (0..self.history.ops(reader).len()).filter_map(move |at| Some((at, self.source(reader, key, at)?)))
    }

    /// Whether a transaction writes a key.
    pub(super) fn writes(&self, transaction: u32, key: u32) -> bool {
        self.history.ops(transaction).iter().any(|op| op.key == key && op.writes())
    }
}
