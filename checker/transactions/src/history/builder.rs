//! Builds histories, and rejects malformed input.

use super::{APART, Action, History, NEVER, NIL, Op, TransactionOutcome};
use std::fmt;

/// The maximum number of operations. Their numbers must leave room for three flag bits.
const MOST: usize = 1 << 29;

/// Takes transactions one by one. The transactions of a session must come in their order.
///
/// # Examples
/// ```
/// use tribunal_transactions::history::{Builder, TransactionOutcome};
///
/// let mut builder = Builder::new();
/// builder.begin(0, TransactionOutcome::Committed, Some((0, 5)));
/// builder.append(0, 7);
/// builder.begin(1, TransactionOutcome::Committed, Some((2, 9)));
/// builder.read_list(0, &[7]);
/// assert_eq!(builder.finish().unwrap().len(), 2);
/// ```
#[derive(Clone, Debug)]
pub struct Builder {
    history: History,
    timed: Option<bool>,
    mixed_times: bool,
    /// Keys whose initial values were not recorded.
    unrecorded: Vec<u32>,
}

/// Why a history cannot be checked.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum HistoryError {
    /// A key is used as a register, a list and a counter, or as two of them.
    Mixed {
        /// The key.
        key: u32,
        /// The transaction that uses it the other way.
        transaction: u32,
    },
    /// The same element is appended twice to one list, by one or two transactions. So it is not clear which was read.
    Repeated {
        /// The list.
        key: u32,
        /// The element.
        element: u64,
        /// The two transactions.
        transactions: [u32; 2],
    },
    /// Two committed transactions of one session overlap.
    Overlap {
        /// The session.
        session: u32,
        /// The two transactions.
        transactions: [u32; 2],
    },
    /// Some transactions have times, and others none.
    Times,
    /// More operations than can be numbered.
    TooLong,
    /// The sum of some increments of a counter does not fit into 64 bits.
    Overflow,
    /// An order of versions was recorded for a counter.
    Counted {
        /// The counter.
        key: u32,
    },
    /// A recorded order of versions names a transaction that did not write the key, or names one twice.
    Recorded {
        /// The key.
        key: u32,
        /// The transaction.
        transaction: u32,
    },
}

impl fmt::Display for HistoryError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Mixed { key, transaction } => write!(
                f,
                "transaction {transaction} uses key {key} in another way than others do; a key is a register, a list \
                 or a counter"
            ),
            Self::Repeated { key, element, transactions: [a, b] } => write!(
                f,
                "transactions {a} and {b} both append {element} to key {key}; elements of a list must differ, or \
                 nobody can tell which one was read"
            ),
            Self::Overlap { session, transactions: [a, b] } => write!(
                f,
                "transactions {a} and {b} of session {session} overlap; a session runs one transaction at a time"
            ),
            Self::Times => {
                f.write_str("some transactions have times and others have none; record them for all")
            }
            Self::TooLong => f.write_str("more than 2^29 operations; split the history"),
            Self::Overflow => f.write_str(
                "the increments of a counter can add up to more than 64 bits; use smaller amounts",
            ),
            Self::Counted { key } => {
                write!(
                    f,
                    "the recorded versions of key {key} are those of a counter, which are not checked; leave them out"
                )
            }
            Self::Recorded { key, transaction } => write!(
                f,
                "the recorded versions of key {key} name transaction {transaction}, which did not write it, or twice"
            ),
        }
    }
}

impl std::error::Error for HistoryError {}

impl Default for Builder {
    fn default() -> Self {
        Self::new()
    }
}

impl Builder {
    /// A history without transactions, in which registers start as [`NIL`].
    #[must_use]
    pub fn new() -> Self {
        let history = History { first: vec![0], initial: NIL, ..History::default() };
        Self { history, timed: None, mixed_times: false, unrecorded: Vec::new() }
    }

    /// A history without transactions, in which each key starts as it does in another one.
    #[must_use]
    pub fn with_header_of(other: &History) -> Self {
        let (empty, _) = other.part(|_| false);
        Self { history: History { recorded: Vec::new(), ..empty }, ..Self::new() }
    }

    /// Sets the initial value of the registers that have no value of their own.
    pub fn initial(&mut self, value: u64) {
        self.history.initial = value;
    }

    /// Says whether the ends include the error of the clocks, so that the transactions of a session may overlap.
    pub fn widened(&mut self, is_widened: bool) {
        self.history.is_widened = is_widened;
    }

    /// Sets the initial value of one register.
    pub fn initial_of(&mut self, key: u32, value: u64) {
        self.history.initial_of.insert(key, value);
    }

    /// Declares that the initial value of a register or counter was not recorded. It is inferred from the first read.
    pub fn unrecorded(&mut self, key: u32) {
        self.unrecorded.push(key);
    }

    /// Begins the next transaction; `interval` is from its start to its end, [`NEVER`] where that is not known.
    #[expect(clippy::cast_possible_truncation, reason = "`finish` refuses more than 2^30")]
    pub fn begin(&mut self, session: u32, outcome: TransactionOutcome, interval: Option<(i64, i64)>) -> u32 {
        let history = &mut self.history;
        history.session.push(session);
        history.outcome.push(outcome);
        history.sessions = history.sessions.max(session + 1);
        history.first.push(history.ops.len() as u32);
        self.mixed_times |= *self.timed.get_or_insert(interval.is_some()) != interval.is_some();
        if let Some((start, end)) = interval {
            history.start.push(start);
            history.end.push(if outcome == TransactionOutcome::Unknown { NEVER } else { end });
        }
        history.session.len() as u32 - 1
    }

    /// The position that the next operation gets in its transaction.
    #[must_use]
    pub fn position(&self) -> u32 {
        self.history.len().checked_sub(1).map_or(0, |last| self.history.range(last as u32).len() as u32)
    }

    /// The transaction reads a register.
    pub fn read(&mut self, key: u32, value: u64) {
        self.push(Action::Read, key, value);
    }

    /// The transaction reads a register through a cursor.
    pub fn read_by_cursor(&mut self, key: u32, value: u64) {
        self.history.cursors = true;
        self.push(Action::ReadByCursor, key, value);
    }

    /// The transaction scans a whole table, which would contain the register if it held anything but `nothing`.
    pub fn miss(&mut self, key: u32, nothing: u64) {
        self.push(Action::Miss, key, nothing);
    }

    /// The transaction writes a register.
    pub fn write(&mut self, key: u32, value: u64) {
        self.push(Action::Write, key, value);
    }

    /// The transaction appends to a list.
    pub fn append(&mut self, key: u32, element: u64) {
        self.push(Action::Append, key, element);
    }

    /// The transaction adds to a counter. It is read like a register: the number's bits are the value.
    pub fn add(&mut self, key: u32, amount: i64) {
        self.push(Action::Add, key, amount.cast_unsigned());
    }

    /// The transaction reads a list. Returns whether it is the longest one so far, and all others are prefixes of it. Linear in
    /// its length.
    pub fn read_list(&mut self, key: u32, list: &[u64]) -> bool {
        // The reads of these transactions are not checked.
        if self.history.outcome.last() != Some(&TransactionOutcome::Committed) {
            return false;
        }
        let longest = &mut self.history.longest;
        if longest.len() <= key as usize {
            longest.resize_with(key as usize + 1, Vec::new);
        }
        let longest = &mut longest[key as usize];
        let common = longest.len().min(list.len());
        let value = if longest[..common] == list[..common] {
            longest.extend_from_slice(&list[common..]);
            list.len() as u64
        } else {
            self.history.apart.push(list.into());
            (self.history.apart.len() - 1) as u64 | APART
        };
        self.push(Action::ReadList, key, value);
        value == self.history.longest[key as usize].len() as u64
    }

    /// The transaction reads the first `length` elements of the longest list that was read of the key so far.
    ///
    /// # Panics
    /// If that list is shorter.
    pub fn read_beginning(&mut self, key: u32, length: usize) {
        if self.history.outcome.last() == Some(&TransactionOutcome::Committed) {
            assert!(length <= self.history.longest(key).len(), "no more than was read");
            self.push(Action::ReadList, key, length as u64);
        }
    }

    /// The transaction does what an operation of another history does.
    pub fn copy(&mut self, other: &History, op: Op) {
        match op.action {
            Action::ReadList => _ = self.read_list(op.key, other.list(op)),
            action => self.push(action, op.key, op.value),
        }
    }

    /// The store's own order of a key's versions: the transactions that wrote it.
    pub fn versions(&mut self, key: u32, transactions: &[u32]) {
        self.history.recorded.push((key, transactions.to_vec()));
    }

    fn push(&mut self, action: Action, key: u32, value: u64) {
        let history = &mut self.history;
        history.keys = history.keys.max(key + 1);
        history.ops.push(Op { action, key, value });
        if let Some(end) = history.first.last_mut() {
            *end = u32::try_from(history.ops.len()).unwrap_or(u32::MAX);
        }
    }

    /// The history.
    ///
    /// # Errors
    /// If it is malformed. Repeated elements of lists are found later, when it is checked.
    pub fn finish(mut self) -> Result<History, HistoryError> {
        if self.mixed_times {
            return Err(HistoryError::Times);
        }
        let history = &mut self.history;
        if history.ops.len() > MOST || history.session.len() > MOST {
            return Err(HistoryError::TooLong);
        }
        history.longest.resize_with(history.keys as usize, Vec::new);
        kinds(history)?;
        sessions(history)?;
        super::beginnings::infer(history, &self.unrecorded);
        sums(history)?;
        for (key, order) in &history.recorded {
            if history.is_counter(*key) {
                return Err(HistoryError::Counted { key: *key });
            }
            let wrote = |t: u32| history.ops(t).iter().any(|op| op.key == *key && op.writes());
            let mut seen = rustc_hash::FxHashSet::default();
            for &transaction in order {
                let known = (transaction as usize) < history.len() && wrote(transaction);
                if !known || !seen.insert(transaction) {
                    return Err(HistoryError::Recorded { key: *key, transaction });
                }
            }
        }
        Ok(self.history)
    }
}

/// A key is a list or a register; an empty list may have been recorded as [`NIL`].
fn kinds(history: &mut History) -> Result<(), HistoryError> {
    let (mut lists, mut registers) = (vec![false; history.keys as usize], vec![false; history.keys as usize]);
    let mut counters = Vec::new();
    for op in &history.ops {
        match op.action {
            Action::Append | Action::ReadList => lists[op.key as usize] = true,
            Action::Write => registers[op.key as usize] = true,
            Action::Add => {
                counters.resize(history.keys as usize, false);
                counters[op.key as usize] = true;
            }
            Action::Read | Action::ReadByCursor | Action::Miss => {}
        }
    }
    let both = |&key: &u32| counters[key as usize] && (lists[key as usize] || registers[key as usize]);
    if let Some(key) = (0..counters.len() as u32).find(both) {
        let other = |op: &Op| {
            op.key == key
                && !matches!(op.action, Action::Add | Action::Read | Action::ReadByCursor | Action::Miss)
        };
        let by = history.transactions().find(|&t| history.ops(t).iter().any(other));
        return Err(HistoryError::Mixed { key, transaction: by.unwrap_or(0) });
    }
    history.counters = counters;
    if !lists.contains(&true) {
        return Ok(());
    }
    for transaction in history.transactions() {
        for at in history.range(transaction) {
            let op = &mut history.ops[at];
            if !lists[op.key as usize] {
                continue;
            }
            let reads = matches!(op.action, Action::Read | Action::ReadByCursor | Action::Miss);
            if reads && op.value == NIL {
                *op = Op { action: Action::ReadList, value: 0, ..*op };
            } else if reads || registers[op.key as usize] {
                return Err(HistoryError::Mixed { key: op.key, transaction });
            }
        }
    }
    Ok(())
}

/// Sums are computed modulo 2^64. That is exact if no choice of a counter's increments leaves the range of `i64`.
fn sums(history: &History) -> Result<(), HistoryError> {
    let start = |key: usize| i128::from(history.initial(key as u32).cast_signed());
    let mut lowest = Vec::from_iter((0..history.counters.len()).map(start));
    let mut highest = lowest.clone();
    if lowest.is_empty() {
        return Ok(());
    }

    for op in history.ops.iter().filter(|op| op.action == Action::Add) {
        let amount = op.value.cast_signed();
        let bound = if amount < 0 { &mut lowest[op.key as usize] } else { &mut highest[op.key as usize] };
        *bound += i128::from(amount);
        i64::try_from(*bound).map_err(|_| HistoryError::Overflow)?;
    }
    Ok(())
}

/// A session runs one transaction at a time.
fn sessions(history: &History) -> Result<(), HistoryError> {
    if !history.is_timed() || history.is_widened {
        return Ok(());
    }
    let mut last = vec![u32::MAX; history.sessions as usize];
    for transaction in history.transactions() {
        if history.outcome(transaction) != TransactionOutcome::Committed {
            continue;
        }
        let session = history.session(transaction);
        let before = std::mem::replace(&mut last[session as usize], transaction);
        if before != u32::MAX && history.start(transaction) < history.end(before) {
            return Err(HistoryError::Overlap { session, transactions: [before, transaction] });
        }
    }
    Ok(())
}
