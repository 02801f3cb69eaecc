//! A history of transactions, as columns of integers.
//!
//! Keys, values and sessions are the caller's numbers. If a list that was read is a prefix of the longest list read of its key,
//! only its length is stored. Correct stores always return such lists, so memory then holds one list per key.

mod beginnings;
mod builder;
mod count;

pub use builder::{Builder, HistoryError};
pub use count::Count;

use rustc_hash::{FxHashMap, FxHashSet};
use tribunal_base::sort::Sort;

/// The initial value of every register, unless the builder is given another one.
pub const NIL: u64 = u64::MAX;

/// The end of a transaction that never returned.
pub const NEVER: i64 = i64::MAX;

/// The outcome of a transaction, as far as it is known.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum TransactionOutcome {
    /// It committed.
    Committed,
    /// It aborted, so no transaction may read from it. Its own reads are not checked.
    Aborted,
    /// It committed or aborted. What it read is not known.
    Unknown,
}

/// What an operation does.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Action {
    /// Reads a register.
    Read,
    /// Reads a register through a cursor, which holds the key until a later write of it.
    ReadByCursor,
    /// Scans a whole table that does not hold this register, because it has no value. This counts as a read.
    Miss,
    /// Writes a register.
    Write,
    /// Appends an element to a list.
    Append,
    /// Adds a number to a counter.
    Add,
    /// Reads a list.
    ReadList,
}

/// An operation of a transaction.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Op {
    /// What it does.
    pub action: Action,
    /// The key.
    pub key: u32,
    /// The value written, appended or read. For lists see [`History::list`]. Counters use the same bits as a signed number.
    pub(crate) value: u64,
}

impl Op {
    /// The value written, appended or read; `None` for lists that were read.
    #[must_use]
    pub fn value(self) -> Option<u64> {
        (self.action != Action::ReadList).then_some(self.value)
    }

    /// Whether it changes its key.
    #[inline]
    #[must_use]
    pub fn writes(self) -> bool {
        matches!(self.action, Action::Write | Action::Append | Action::Add)
    }
}

/// A history without the misses of table scans, see [`History::without_misses`].
#[derive(Debug)]
pub(crate) struct Found {
    pub history: History,
    /// For each operation its place among those of the whole history.
    kept: Vec<u32>,
}

impl Found {
    /// The place of an operation in its transaction, in the whole history.
    pub(crate) fn before(&self, whole: &History, transaction: u32, position: u32) -> u32 {
        self.kept[self.history.range(transaction).start + position as usize]
            - whole.range(transaction).start as u32
    }

    /// The position in this history of an operation of the whole history, if it was kept.
    pub(crate) fn here(&self, whole: &History, transaction: u32, position: u32) -> Option<u32> {
        let range = self.history.range(transaction);
        let at = whole.range(transaction).start as u32 + position;
        self.kept[range].binary_search(&at).ok().map(|place| place as u32)
    }
}

/// A flag in the value of a list read: the list is not a prefix of the longest one, and is stored separately.
const APART: u64 = 1 << 63;

/// A recorded history of transactions. Immutable; a [`Builder`] makes it.
#[derive(Clone, Default, Debug)]
pub struct History {
    session: Vec<u32>,
    outcome: Vec<TransactionOutcome>,
    /// Both empty in a history without times.
    start: Vec<i64>,
    end: Vec<i64>,
    /// The operations of transaction `t` are `ops[first[t]..first[t + 1]]`.
    first: Vec<u32>,
    ops: Vec<Op>,
    sessions: u32,
    keys: u32,
    initial: u64,
    initial_of: FxHashMap<u32, u64>,
    /// For each key the longest list that was read.
    longest: Vec<Vec<u64>>,
    /// Lists that are not prefixes of the longest.
    apart: Vec<Box<[u64]>>,
    /// The store's own orders of versions.
    recorded: Vec<(u32, Vec<u32>)>,
    cursors: bool,
    /// For each key, whether a transaction adds to it. Empty if there are no counters.
    counters: Vec<bool>,
    /// Whether initial values are inferred from reads that may have come after some writes.
    guessed: bool,
    /// Counters that may have any initial value.
    free: FxHashSet<u32>,
    /// The ends include the error of the clocks, so the transactions of a session may overlap. They are still ordered.
    pub(crate) is_widened: bool,
}

impl History {
    /// The number of transactions.
    #[inline]
    #[must_use]
    pub fn len(&self) -> usize {
        self.session.len()
    }

    /// Whether there are no transactions.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.session.is_empty()
    }

    /// Every transaction, in the order of the input.
    #[expect(clippy::cast_possible_truncation, reason = "the builder keeps the length below 2^30")]
    pub fn transactions(&self) -> std::ops::Range<u32> {
        0..self.len() as u32
    }

    /// The session that ran a transaction.
    #[inline]
    #[must_use]
    pub fn session(&self, transaction: u32) -> u32 {
        self.session[transaction as usize]
    }

    /// Its outcome, as far as it is known.
    #[inline]
    #[must_use]
    pub fn outcome(&self, transaction: u32) -> TransactionOutcome {
        self.outcome[transaction as usize]
    }

    /// Whether the transactions have intervals.
    #[must_use]
    pub fn is_timed(&self) -> bool {
        !self.start.is_empty()
    }

    /// When it began; 0 in a history without times.
    #[inline]
    #[must_use]
    pub fn start(&self, transaction: u32) -> i64 {
        self.start.get(transaction as usize).copied().unwrap_or(0)
    }

    /// When it ended, or [`NEVER`] if that is not known.
    #[inline]
    #[must_use]
    pub fn end(&self, transaction: u32) -> i64 {
        self.end.get(transaction as usize).copied().unwrap_or(NEVER)
    }

    /// Its operations, in their order.
    #[inline]
    #[must_use]
    pub fn ops(&self, transaction: u32) -> &[Op] {
        &self.ops[self.range(transaction)]
    }

    /// The range of its operations among all operations.
    #[inline]
    pub(crate) fn range(&self, transaction: u32) -> std::ops::Range<usize> {
        let at = transaction as usize;
        self.first[at] as usize..self.first[at + 1] as usize
    }

    /// The operations of all transactions.
    pub(crate) fn all_ops(&self) -> &[Op] {
        &self.ops
    }

    /// The list that an operation read; empty for other operations.
    #[must_use]
    pub fn list(&self, op: Op) -> &[u64] {
        match op.action {
            Action::ReadList if op.value & APART != 0 => &self.apart[(op.value & !APART) as usize],
            #[expect(clippy::cast_possible_truncation, reason = "a length of something in memory")]
            Action::ReadList => &self.longest[op.key as usize][..op.value as usize],
            _ => &[],
        }
    }

    /// The length of a list that is a prefix of the longest one read of its key.
    #[inline]
    pub(crate) fn prefix(op: Op) -> Option<usize> {
        #[expect(clippy::cast_possible_truncation, reason = "a length of something in memory")]
        (op.value & APART == 0).then_some(op.value as usize)
    }

    /// The longest list that was read of a key.
    pub(crate) fn longest(&self, key: u32) -> &[u64] {
        self.longest.get(key as usize).map_or(&[], Vec::as_slice)
    }

    /// One more than the greatest session.
    #[must_use]
    pub fn sessions(&self) -> u32 {
        self.sessions
    }

    /// One more than the greatest key.
    #[must_use]
    pub fn keys(&self) -> u32 {
        self.keys
    }

    /// The initial value of a register. A counter starts with 0, unless it has a value of its own.
    #[inline]
    #[must_use]
    pub fn initial(&self, key: u32) -> u64 {
        let usual = if self.is_counter(key) { 0 } else { self.initial };
        if self.initial_of.is_empty() {
            return usual;
        }
        self.initial_of.get(&key).copied().unwrap_or(usual)
    }

    /// Whether the initial values are a guess. If so, a wrong guess may cause a violation.
    #[must_use]
    pub fn is_guessed(&self) -> bool {
        self.guessed
    }

    /// Whether a counter may have any initial value that explains its reads. [`initial`](Self::initial) is then only an example.
    #[inline]
    #[must_use]
    pub fn is_free(&self, key: u32) -> bool {
        !self.free.is_empty() && self.free.contains(&key)
    }

    /// The counters that are [free](Self::is_free), ascending.
    #[must_use]
    pub fn free(&self) -> Vec<u32> {
        let mut free: Vec<u32> = self.free.iter().copied().collect();
        free.sort_by_rank();
        free
    }

    /// The same history, with known initial values for these keys.
    #[must_use]
    pub fn beginning(mut self, keys: impl IntoIterator<Item = (u32, u64)>) -> Self {
        for (key, value) in keys {
            self.free.remove(&key);
            self.initial_of.insert(key, value);
        }
        self
    }

    /// Whether a transaction adds to this key.
    #[inline]
    #[must_use]
    pub fn is_counter(&self, key: u32) -> bool {
        self.counters.get(key as usize).is_some_and(|&counter| counter)
    }

    /// Whether a transaction adds to any key.
    #[must_use]
    pub fn has_counters(&self) -> bool {
        !self.counters.is_empty()
    }

    /// The store's own orders of versions, where recorded: a key, and the transactions that wrote it.
    #[must_use]
    pub fn recorded(&self) -> &[(u32, Vec<u32>)] {
        &self.recorded
    }

    /// Whether any read is marked as a cursor read.
    #[must_use]
    pub fn has_cursors(&self) -> bool {
        self.cursors
    }

    /// The history without the misses of table scans, which repeatable read ignores. Returns `None` if there are no misses.
    pub(crate) fn without_misses(&self) -> Option<Found> {
        if !self.ops.iter().any(|op| op.action == Action::Miss) {
            return None;
        }
        let mut history = Self { ops: Vec::new(), first: vec![0], ..self.clone() };
        let mut kept = Vec::new();
        for transaction in self.transactions() {
            let found = self.range(transaction).filter(|&at| self.ops[at].action != Action::Miss);
            kept.extend(found.map(|at| at as u32));
            history.first.push(kept.len() as u32);
        }
        history.ops = kept.iter().map(|&at| self.ops[at as usize]).collect();
        Some(Found { history, kept })
    }

    /// The history with only the operations that `keep` accepts, and without the transactions that have none left. `keep` must
    /// accept all writes of a transaction to a key, or none. Also returns the number of each transaction in this history.
    pub(crate) fn reduced(&self, keep: impl Fn(u32, Op) -> bool) -> (Self, Vec<u32>) {
        let mut history = Self { ops: Vec::new(), first: vec![0], ..self.clone() };
        for transaction in self.transactions() {
            history.ops.extend(self.ops(transaction).iter().filter(|&&op| keep(transaction, op)));
            history.first.push(history.ops.len() as u32);
        }
        for (key, order) in &mut history.recorded {
            order.retain(|&t| self.ops(t).iter().any(|&op| op.key == *key && op.writes() && keep(t, op)));
        }
        history.part(|transaction| !history.ops(transaction).is_empty())
    }

    /// A part of the history: the transactions that `keep` accepts, in their order, and the number of each in this history.
    #[must_use]
    pub fn part(&self, keep: impl Fn(u32) -> bool) -> (Self, Vec<u32>) {
        let kept: Vec<u32> = self.transactions().filter(|&transaction| keep(transaction)).collect();
        let mut part = Self { ops: Vec::new(), first: vec![0], ..self.clone() };
        let pick = |column: &[i64]| -> Vec<i64> {
            if column.is_empty() { Vec::new() } else { kept.iter().map(|&t| column[t as usize]).collect() }
        };
        (part.start, part.end) = (pick(&self.start), pick(&self.end));
        part.session = kept.iter().map(|&t| self.session(t)).collect();
        part.outcome = kept.iter().map(|&t| self.outcome(t)).collect();
        for &transaction in &kept {
            part.ops.extend(self.ops(transaction));
            part.first.push(u32::try_from(part.ops.len()).expect("no more than there were"));
        }
        for (_, order) in &mut part.recorded {
            *order = order.iter().filter_map(|t| kept.binary_search(t).ok()).map(|t| t as u32).collect();
        }
        // The longest lists are those that are still read.
        let mut lengths = vec![0; part.longest.len()];
        for &op in part.ops.iter().filter(|op| op.action == Action::ReadList) {
            let length = &mut lengths[op.key as usize];
            *length = Self::prefix(op).unwrap_or(0).max(*length);
        }
        for (list, length) in part.longest.iter_mut().zip(lengths) {
            list.truncate(length);
        }
        (part, kept)
    }
}
