//! From recorded operations to numbered transactions.
//!
//! The levels know registers, lists and counters. Other recorded data is built from these ([`keys`]). An element of a set is a
//! register that says whether it is there, and a scan of a whole table reads each of its rows.

mod counts;
mod keys;
mod kinds;
mod lists;
mod looks;
mod recorded;
mod rows;
mod unchanged;

pub use counts::{counts_fit, has_counts, is_count};
pub use looks::{Look, has_cursors, has_looks};
pub(crate) use looks::{counted, looked_at};
pub use rows::{Choice, Rows, bits};
pub use unchanged::declaring;

use crate::history::{Datum, Function, History, KeyId, MicroOp, OpId, Outcome, Value, mention};
use crate::remark::Remark;
use crate::spec::SpecKind;
use keys::{Keys, State};
use kinds::Kind;
use lists::Lists;
use rustc_hash::FxHashMap;
use thiserror::Error;
use tribunal_transactions::history::{
    Builder, History as Transactions, HistoryError, TransactionOutcome as Fate,
};
use tribunal_transactions::level::{Isolation, Level, Strength};

/// The functions that have a meaning here. Any other would be taken for a read.
const STEPS: [Function; 9] = {
    use Function::{Add, Append, Cas, Contains, Inc, Read, Remove, Txn, Write};
    [Txn, Read, Write, Cas, Append, Inc, Add, Remove, Contains]
};

/// Why a history of transactions cannot be checked.
#[derive(Clone, PartialEq, Eq, Debug, Error)]
#[error("{}", self.message(None))]
pub enum NotTransactions {
    /// A key is a list here and a register there.
    Mixed {
        /// The key's name.
        key: String,
        /// One operation that uses it.
        op: OpId,
    },
    /// An element was appended twice.
    Repeated {
        /// The list's name.
        key: String,
        /// The element.
        element: String,
        /// The operation that appended it first.
        first: OpId,
        /// The other one; perhaps the same.
        second: OpId,
    },
    /// A value that is not an integer was added to a counter, or read from it.
    NoNumber {
        /// The counter's name.
        key: String,
        /// The value.
        value: String,
        /// The operation.
        op: OpId,
    },
    /// Too long, or times that contradict each other.
    Other(String),
}

impl NotTransactions {
    /// What it says. With its history, it names operations by their lines.
    pub fn message(&self, history: Option<&History>) -> String {
        match self {
            Self::Mixed { key, op } => format!(
                "{} uses {key} in another way than others do; a key is a register, a list or a counter",
                mention::operation(history, *op)
            ),
            Self::Repeated { key, element, first, second } => format!(
                "{} and {} both append {element} to {key}; the elements of a list must differ, or nobody \
                 can tell which one was read",
                mention::operation(history, *first),
                mention::operation(history, *second)
            ),
            Self::NoNumber { key, value, op } => format!(
                "{} has {value} for the counter {key}; counters hold integers",
                mention::operation(history, *op)
            ),
            Self::Other(message) => message.clone(),
        }
    }
}

/// A history as the levels see it, and which operation each transaction is.
#[derive(Debug)]
pub struct Bridge {
    pub transactions: Transactions,
    /// For each transaction its operation.
    pub ops: Vec<OpId>,
    /// The balances below zero that were read.
    pub overdraft: Option<Remark>,
    /// For each count of [`Rows`]: the position of its first read in its transaction.
    pub counts: Vec<u32>,
    /// For each recorded step of each transaction: the position at which it begins there. Only [`Bridge::traced`] fills it.
    pub positions: Vec<u32>,
}

impl Bridge {
    /// Counts of rows become reads of counters.
    pub fn new(history: &History) -> Result<Self, NotTransactions> {
        Self::build(history, Keys::new(history), None, false)
    }

    /// A bridge that knows where each recorded step went. Counts of rows are left out.
    pub fn traced(history: &History) -> Result<Self, NotTransactions> {
        if !has_counts(history) {
            return Self::build(history, Keys::new(history), None, true);
        }
        let weakest = Level::new(Isolation::ReadCommitted, Strength::Free);
        let rows = Rows::at(history, weakest)?;
        Self::build(history, Keys::new(history), Some((&rows, &rows.choice(None))), true)
    }

    /// Counts of rows become the chosen reads of cells.
    pub fn choosing(history: &History, rows: &Rows, choice: &Choice) -> Result<Self, NotTransactions> {
        Self::build(history, Keys::new(history), Some((rows, choice)), false)
    }

    /// Scans become the reads that they were in release bc20dca. `None` if there are none.
    pub(super) fn earlier(history: &History) -> Option<Self> {
        Self::build(history, Keys::new(history).earlier()?, None, false).ok()
    }

    fn build(
        history: &History,
        keys: Keys<'_>,
        chosen: Option<(&Rows, &Choice)>,
        is_traced: bool,
    ) -> Result<Self, NotTransactions> {
        if let Some(key) = keys.unfit {
            let name = name_of(history, key.0);
            return Err(NotTransactions::Other(format!(
                "{name} is looked at by a condition, and is no register; conditions are about single values"
            )));
        }
        let mut builder = Builder::new();
        builder.widened(history.is_widened());
        keys.begin(&mut builder);
        let mut cells =
            chosen.map(|(rows, choice)| rows::Cells::begin(rows, choice, keys.len(), &mut builder));
        let (counts, unread) = match chosen {
            Some(_) => (counts::Changes::default(), counts::themselves(history)),
            None => {
                let counts = counts::changes(history, &keys, &mut builder).map_err(|row| {
                    NotTransactions::Other(format!(
                        "it is not known how the writes to {} change a count",
                        name_of(history, row.0)
                    ))
                })?;
                let unread =
                    if counts.is_empty() { Default::default() } else { counts::unread(history, &keys) };
                (counts, unread)
            }
        };
        let mut ops = Vec::with_capacity(history.len());
        let mut positions = Vec::new();
        let mut lists = Lists::default();
        for key in (0..history.key_count() as u32).map(KeyId).filter(|&key| keys.kind(key) == Kind::List) {
            lists.begin(history, key, keys.initial(key));
        }
        let mut steps = Steps {
            history,
            keys,
            lists,
            has_adds: history.has(Function::Add),
            below_zero: None,
            overdrawn: 0,
        };
        for op in in_session_order(history) {
            if history.function(op).is_sync() {
                continue;
            }
            if history.function(op) == Function::Keys {
                let what =
                    "lists keys, which no isolation level checks: leave it out, or ask for linearizable";
                let operation = mention::operation(Some(history), op);
                return Err(NotTransactions::Other(format!("{operation} {what}")));
            }
            if !STEPS.contains(&history.function(op)) {
                let function = history.function(op);
                return Err(NotTransactions::Other(format!(
                    "{} is a {function}, which is no step of a transaction",
                    mention::operation(Some(history), op)
                )));
            }
            let outcome = match history.outcome(op) {
                // It reads a condition, which only the `Details` can express.
                Outcome::Ok if history.effect(op).mismatched => continue,
                Outcome::Ok => Fate::Committed,
                Outcome::Fail => Fate::Aborted,
                Outcome::Info => Fate::Unknown,
            };
            let times = history.is_timed().then(|| (history.start(op), history.end(op)));
            builder.begin(history.process(op).0, outcome, times);
            ops.push(op);
            for (step, micro) in history.micros(op).enumerate() {
                if is_traced {
                    positions.push(builder.position());
                }
                if micro.key().is_none_or(|key| unread.get(key.index()).is_none_or(|unread| !*unread)) {
                    steps.push(&mut builder, op, micro)?;
                }
                cells.iter_mut().for_each(|cells| cells.push(&mut builder, op, step));
                if !counts.is_empty() {
                    counts
                        .get(&(op, step))
                        .into_iter()
                        .flatten()
                        .for_each(|(count, by)| builder.add(count.0, *by));
                }
            }
        }
        recorded::orders(history, &steps.keys, &ops, &mut builder);
        let overdraft = steps.overdraft();
        let transactions = builder.finish().map_err(|error| tell(history, &ops, &error))?;
        let counts = cells.map_or_else(Vec::new, |cells| cells.positions);
        Ok(Self { transactions, ops, overdraft, counts, positions })
    }

    /// Describes an error with the names of the recorded history.
    pub fn tell(&self, history: &History, error: &HistoryError) -> NotTransactions {
        tell(history, &self.ops, error)
    }
}

/// Each process's operations in its order, in the places that the input gives them.
pub(super) fn in_session_order(history: &History) -> impl Iterator<Item = OpId> {
    let mut next = vec![0; history.process_count()];
    history.ops().map(move |op| {
        let process = history.process(op);
        let at = &mut next[process.index()];
        *at += 1;
        history.program_order(process)[*at - 1]
    })
}

/// Whether the levels take each key for what the data type does, and see no table or set in a history of registers.
pub(super) fn agrees_with_type(history: &History, spec: SpecKind) -> bool {
    let keys = Keys::new(history);
    let fits = |key: KeyId| match spec {
        SpecKind::Register | SpecKind::MultiRegister => keys.kind(key) == Kind::Register,
        _ => keys.kind(key) != Kind::Table,
    };
    !history.values().is_map(history.default_initial()) && counts::all_keys(history).all(fits)
}

/// Whether evidence may refer to a key of that number.
#[must_use]
pub fn has_key(history: &History, key: u32) -> bool {
    (key as usize) < history.key_count() || Keys::new(history).has(key)
}

/// The name of a key in evidence: a key of the history, an element of a set, or a row that only readers named.
#[must_use]
pub fn name_of(history: &History, key: u32) -> String {
    if (key as usize) < history.key_count() {
        return history.values().plain(history.key_name(KeyId(key))).into_owned();
    }
    Keys::new(history).name(key)
}

fn tell(history: &History, ops: &[OpId], error: &HistoryError) -> NotTransactions {
    let op = |transaction: u32| ops[transaction as usize];
    match *error {
        HistoryError::Mixed { key, transaction } => {
            NotTransactions::Mixed { key: name_of(history, key), op: op(transaction) }
        }
        HistoryError::Repeated { key, element, transactions: [first, second] } => {
            let appends = history.micros(op(second)).map(|micro| micro.value);
            let value = appends.into_iter().find(|value| value.bits() == element).unwrap_or(Value::ABSENT);
            let element = history.values().display(value);
            NotTransactions::Repeated {
                key: name_of(history, key),
                element,
                first: op(first),
                second: op(second),
            }
        }
        ref other => NotTransactions::Other(other.to_string()),
    }
}

/// Converts the steps of transactions.
struct Steps<'a> {
    history: &'a History,
    keys: Keys<'a>,
    lists: Lists,
    has_adds: bool,
    /// The first balance below zero that was read, and the number of such balances.
    below_zero: Option<(KeyId, i64)>,
    overdrawn: usize,
}

impl Steps<'_> {
    fn push(&mut self, builder: &mut Builder, op: OpId, micro: MicroOp) -> Result<(), NotTransactions> {
        let Some(key) = micro.key() else { return Ok(()) };
        let (key, by_cursor) = self.keys.meant(key);
        let (history, value) = (self.history, self.keys.canonical(key, micro.value));
        match (self.keys.kind(key), micro.function) {
            (Kind::Set, _) => self.set(builder, op, key, micro),
            (_, Function::Append) => builder.append(key.0, value.bits()),
            (Kind::Counter, Function::Inc) => {
                builder.add(key.0, self.number(op, key, value)?);
                // The sum that an increment returns is a read of its own update.
                let sum = history.returned(op);
                if sum.is_known() {
                    builder.read(key.0, self.number(op, key, sum)?.cast_unsigned());
                }
            }
            (_, Function::Write) => {
                builder.write(key.0, value.bits());
                for (state, matches) in self.keys.states(key, value) {
                    builder.write(state, if matches { Value::TRUE } else { Value::FALSE }.bits());
                }
            }
            // A result that was not recorded gives no information.
            _ if !value.is_known() => {}
            (Kind::Table, _) if value == Value::NULL => {}
            (Kind::Table, _) => self.rows(builder, op, key, value)?,
            (Kind::Counter, _)
                if value == Value::NULL && history.outcome(op) == Outcome::Ok && is_count(history, key.0) =>
            {
                return Err(NotTransactions::NoNumber {
                    key: name_of(history, key.0),
                    value: "null".into(),
                    op,
                });
            }
            (Kind::Counter, _) => builder.read(key.0, self.number(op, key, value)?.cast_unsigned()),
            (Kind::List, _) if value == Value::NULL => self.lists.read_nothing(builder, key),
            (Kind::List, _) if history.values().is_list(value) => {
                self.lists.read(history, builder, key, value);
            }
            (Kind::Register, _) if by_cursor => builder.read_by_cursor(key.0, value.bits()),
            // For a list, this value is not a valid list, and the builder reports that.
            _ => builder.read(key.0, value.bits()),
        }
        Ok(())
    }

    fn number(&self, op: OpId, key: KeyId, value: Value) -> Result<i64, NotTransactions> {
        number(self.history, value).ok_or_else(|| NotTransactions::NoNumber {
            key: name_of(self.history, key.0),
            value: self.history.values().display(value),
            op,
        })
    }

    /// A step on a set: each element is there or not.
    fn set(&self, builder: &mut Builder, op: OpId, key: KeyId, micro: MicroOp) {
        let (history, there, gone) = (self.history, Value::TRUE.bits(), Value::FALSE.bits());
        let answer = history.answer(op).filter(|_| history.outcome(op) == Outcome::Ok);
        let element = || self.keys.element(key, micro.value);
        match micro.function {
            Function::Read if !micro.value.is_known() => {}
            Function::Read => {
                let mut read = Vec::new();
                history.values().elements(micro.value, &mut read);
                let known = |value: Option<Value>| self.keys.element(key, value.unwrap_or(keys::STRANGER));
                let mut found = FxHashMap::default();
                for value in read {
                    let element = known(value);
                    // No version of a set has an element twice. Plain writes may have inserted two rows.
                    if found.insert(element, there).is_some() && value.is_some() && self.has_adds {
                        found.insert(element, keys::STRANGER.bits());
                    }
                }
                for &element in self.keys.elements(key) {
                    builder.read(element, found.get(&element).copied().unwrap_or(gone));
                }
            }
            Function::Contains => {
                if let Some(answer) = answer {
                    builder.read(element(), if answer { there } else { gone });
                }
            }
            // The answer whether an element was new, or was there, counts as the transaction's read of it.
            Function::Remove => {
                if let Some(answer) = answer {
                    builder.read(element(), if answer { there } else { gone });
                }
                builder.write(element(), gone);
            }
            _ => {
                if let Some(answer) = answer {
                    builder.read(element(), if answer { gone } else { there });
                }
                if answer != Some(false) {
                    builder.write(element(), there);
                }
            }
        }
    }

    /// A scan of a table: the rows that it returned, and the rows that were not there.
    fn rows(
        &mut self,
        builder: &mut Builder,
        op: OpId,
        table: KeyId,
        found: Value,
    ) -> Result<(), NotTransactions> {
        let history = self.history;
        let found = self.keys.found(found);
        let look = looked_at(history, table).filter(|look| look.condition != looks::Condition::All);
        let is_stray = |key: u32, value: Value| {
            let is_known = (key as usize) < history.key_count();
            look.as_ref().is_some_and(|look| {
                is_known
                    && history.values().get(value).is_some()
                    && !self.keys.is_match(look, KeyId(key), value)
            })
        };
        for row in &*self.keys.rows(table) {
            let value = found.get(&*row.name).copied();
            match (self.keys.kind(KeyId(row.key)), value) {
                (Kind::Counter, None) if self.keys.is_earlier => {}
                // An account that was left out holds nothing.
                (Kind::Counter, None) => builder.read(row.key, 0),
                (Kind::Counter, Some(value)) => {
                    let number = self.number(op, KeyId(row.key), value)?;
                    if number < 0 {
                        self.overdrawn += 1;
                        self.below_zero.get_or_insert((KeyId(row.key), number));
                    }
                    builder.read(row.key, number.cast_unsigned());
                }
                (Kind::List, Some(value)) if history.values().is_list(value) => {
                    self.lists.read(history, builder, KeyId(row.key), value);
                }
                (Kind::List, None) => self.lists.read_nothing(builder, KeyId(row.key)),
                // A stale entry of an index returns a row that does not match: no version of the table gives that.
                (_, Some(value)) if is_stray(row.key, value) => builder.read(row.key, keys::STRANGER.bits()),
                (_, Some(value)) => builder.read(row.key, value.bits()),
                (_, None) => match row.state {
                    State::There => builder.miss(row.key, Value::NULL.bits()),
                    State::Now(state) => builder.miss(state, Value::FALSE.bits()),
                    State::Never => {}
                },
            }
        }
        Ok(())
    }

    fn overdraft(&self) -> Option<Remark> {
        let (key, amount) = self.below_zero?;
        let name = name_of(self.history, key.0);
        let others =
            if self.overdrawn > 1 { format!(", and {} more", self.overdrawn - 1) } else { String::new() };
        Some(Remark::Overdraft(format!("{name}: {amount}{others}")))
    }
}

/// The integer that a counter holds. A missing value is 0.
fn number(history: &History, value: Value) -> Option<i64> {
    match value {
        Value::NULL => Some(0),
        value => value.as_small_int().or_else(|| match history.values().get(value) {
            Some(Datum::Int(int)) => Some(int),
            _ => None,
        }),
    }
}
