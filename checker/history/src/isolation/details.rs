//! Recorded facts that the transactions of a [`Bridge`] leave out, as further reads and writes of extra registers.
//!
//! | recorded | becomes |
//! | --- | --- |
//! | a failed cas that expected `e` | a transaction that reads "no" from a register "the key holds `e`", which each writer of the key sets |
//! | a cas of unknown outcome | a committed transaction if a witness has a reader of it, so that what it expected is read; else an aborted one |
//! | the version of a writer | a write of that number to a register "the version of the key", in the order of the numbers |
//! | the version of a transaction that only reads | a read of the greatest number up to its own from that register |
//!
//! If these transactions satisfy a level, so does the recorded history. The converse does not hold, because the outcomes are a
//! guess. So they confirm a pass, and refute nothing.

use super::bridge::{Bridge, in_session_order};
use super::core_models::CoreCheck;
use super::evidence::Witnessed;
use crate::history::{Function, History, OpId, Outcome, Value};
use rustc_hash::{FxHashMap, FxHashSet};
use std::collections::{BTreeMap, BTreeSet};
use tribunal_transactions::history::{Action, Builder, NIL, Op, TransactionOutcome};
use tribunal_transactions::level::{Isolation, Level, Strength};

/// The most steps that failed compare-and-sets may add. Each expected value adds one to every write of its key.
const MOST_STEPS: usize = 1 << 21;

/// The facts of a history that matter to a level, beside the transactions of its bridge.
pub struct Details<'a> {
    history: &'a History,
    bridge: &'a Bridge,
    level: Level,
    /// By key: the values that failed compare-and-sets expected.
    expected: BTreeMap<u32, BTreeSet<u64>>,
    /// The cas calls of unknown outcome that somebody read from.
    observed: FxHashSet<OpId>,
    /// By key: its committed writers, by their versions. Under strict serializability all keys share the entry `None`.
    writers: BTreeMap<Option<u32>, BTreeMap<i64, u32>>,
    /// The entries of `writers` that the bridge does not enforce by itself.
    versioned: BTreeSet<Option<u32>>,
    are_keys_counted_together: bool,
    has_tie: bool,
}

/// What an extra register says.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum Extra {
    Holds { key: u32, value: u64 },
    Version(Option<u32>),
}

impl<'a> Details<'a> {
    /// Whether a history has any such facts.
    #[must_use]
    pub fn are_recorded(history: &History) -> bool {
        let is_open = |op: OpId| {
            history.function(op) == Function::Cas
                && (history.outcome(op) == Outcome::Info || history.was_refused(op))
        };
        history.has_any_version() || (history.has(Function::Cas) && history.ops().any(is_open))
    }

    /// Collects them. `witness` shows that the bridge satisfies the level.
    #[must_use]
    pub fn new(history: &'a History, bridge: &'a Bridge, level: Level, witness: &Witnessed) -> Self {
        let mut expected: BTreeMap<u32, BTreeSet<u64>> = BTreeMap::new();
        for (key, value) in history.ops().filter_map(|op| refused(history, op)) {
            expected.entry(key).or_default().insert(value);
        }
        let sources = witness.0.reads_from.iter().filter_map(|read| read.source.map(OpId));
        let has_several_steps = |op| history.function(op) == Function::Txn && history.micros(op).len() > 1;

        let mut details = Self {
            history,
            bridge,
            level: level.of_items(),
            expected,
            observed: sources.filter(|&op| is_open_cas(history, op)).collect(),
            writers: BTreeMap::new(),
            versioned: BTreeSet::new(),
            are_keys_counted_together: level.of_items() == CoreCheck::STRICT
                && history.ops().any(has_several_steps),
            has_tie: false,
        };
        bridge.transactions.transactions().for_each(|transaction| details.add_version(transaction));
        for op in history.ops() {
            if let Some((key, _)) = refused(history, op).filter(|_| details.version_seen(op, 1).is_some()) {
                details.versioned.insert(details.counted(key));
            }
        }
        details
    }

    fn add_version(&mut self, transaction: u32) {
        let transactions = &self.bridge.transactions;
        for step in transactions.ops(transaction) {
            let counted = self.counted(step.key);
            if let Some(version) = self.version_made(transaction).filter(|_| step.writes()) {
                let other = self.writers.entry(counted).or_default().insert(version, transaction);
                self.has_tie |= other.is_some_and(|other| other != transaction);

                let is_element = self.history.function(self.op(transaction)) != Function::Txn
                    && step.key as usize >= self.history.key_count();
                if counted.is_none() || transactions.is_counter(step.key) || is_element {
                    self.versioned.insert(counted);
                }
            } else if self.version_of_reader(transaction).is_some() {
                self.versioned.insert(counted);
            }
        }
    }

    fn op(&self, transaction: u32) -> OpId {
        self.bridge.ops[transaction as usize]
    }

    /// The entry of `writers` for a key.
    fn counted(&self, key: u32) -> Option<u32> {
        Some(key).filter(|_| !self.are_keys_counted_together)
    }

    fn version_made(&self, transaction: u32) -> Option<i64> {
        let op = self.op(transaction);
        let has_written = self.history.outcome(op) == Outcome::Ok && !self.history.changed_nothing(op);
        self.history.version(op).filter(|_| has_written)
    }

    fn version_of_reader(&self, transaction: u32) -> Option<i64> {
        self.version_seen(self.op(transaction), self.bridge.transactions.ops(transaction).len())
    }

    /// The version of an operation that only reads, if the level takes so many `reads` from one state of the store.
    fn version_seen(&self, op: OpId, reads: usize) -> Option<i64> {
        let version = self.history.version(op)?;
        let weakest = if reads == 1 { Isolation::ReadCommitted } else { Isolation::ReadAtomic };
        let has_snapshot = self.level.implies(Level::new(weakest, Strength::Free));
        let has_read = self.history.outcome(op) == Outcome::Ok && self.history.changed_nothing(op);
        Some(version).filter(|_| has_read && has_snapshot)
    }

    /// The last writer of a key up to a version.
    fn latest(&self, counted: Option<u32>, version: i64) -> Option<u32> {
        self.writers.get(&counted)?.range(..=version).next_back().map(|(_, &writer)| writer)
    }

    /// What they are, for a message. Empty if there is nothing to confirm.
    #[must_use]
    pub fn names(&self) -> Vec<&'static str> {
        let kinds = [
            (!self.expected.is_empty(), "the failed compare-and-sets"),
            (!self.observed.is_empty(), "the compare-and-sets of unknown outcome"),
            (self.has_tie, "two writes that have the same version"),
            (!self.has_tie && !self.versioned.is_empty(), "the versions"),
        ];
        kinds.into_iter().filter(|&(is_recorded, _)| is_recorded).map(|(_, name)| name).collect()
    }

    /// The transactions with these facts. `None` if they would be too long, or cannot satisfy the level.
    #[must_use]
    pub fn bridge(&self) -> Option<Bridge> {
        let history = self.history;
        let plain = &self.bridge.transactions;
        if self.has_tie || !self.are_conditions_affordable() || !self.do_reads_fit_versions() {
            return None;
        }

        let mut builder = Builder::with_header_of(plain);
        // A cas that is supposed to have committed has no end, and yet comes before the later operations of its session.
        builder.widened(history.is_widened() || !self.observed.is_empty());
        let extras = self.extras(&mut builder);
        let mut ops = Vec::new();
        let mut numbers = Vec::with_capacity(plain.len());
        for op in in_session_order(history) {
            let transaction = numbers.len() as u32;
            let times = history.is_timed().then(|| (history.start(op), history.end(op)));
            if let Some((key, value)) = refused(history, op) {
                builder.begin(history.process(op).0, TransactionOutcome::Committed, times);
                builder.read(extras[&Extra::Holds { key, value }], truth(false));
                if let Some(version) = self.version_seen(op, 1) {
                    let counted = self.counted(key);
                    builder.read(
                        extras[&Extra::Version(counted)],
                        self.latest(counted, version).map_or(NIL, u64::from),
                    );
                }
                ops.push(op);
            } else if self.bridge.ops.get(transaction as usize) == Some(&op) {
                numbers.push(builder.begin(history.process(op).0, self.outcome(transaction), times));
                self.push_steps(transaction, &extras, &mut builder);
                ops.push(op);
            }
        }

        let renumber = |&transaction: &u32| numbers[transaction as usize];
        for (key, order) in plain.recorded() {
            builder.versions(*key, &Vec::from_iter(order.iter().map(renumber)));
        }
        for (&counted, writers) in self.writers.iter().filter(|(counted, _)| self.versioned.contains(counted))
        {
            builder
                .versions(extras[&Extra::Version(counted)], &Vec::from_iter(writers.values().map(renumber)));
        }
        let transactions = builder.finish().ok()?;
        Some(Bridge { transactions, ops, overdraft: None, counts: Vec::new(), positions: Vec::new() })
    }

    /// Whether each failed cas is on a register, and together they add few steps.
    fn are_conditions_affordable(&self) -> bool {
        let plain = &self.bridge.transactions;
        let mut added = 0;
        for step in plain.transactions().flat_map(|transaction| plain.ops(transaction)) {
            match (self.expected.get(&step.key), step.action) {
                (Some(_), Action::Append | Action::Add) => return false,
                (Some(values), Action::Write) => added += values.len(),
                _ => {}
            }
        }
        added <= MOST_STEPS
    }

    /// Whether each read of a register returned what its version names, or the value of a write that has none. Below read
    /// atomic, nothing else ties the value to the version.
    fn do_reads_fit_versions(&self) -> bool {
        let plain = &self.bridge.transactions;
        if self.level.implies(Level::new(Isolation::ReadAtomic, Strength::Free)) {
            return true;
        }
        let unversioned =
            plain.transactions().filter(|&transaction| self.version_made(transaction).is_none());
        let steps = unversioned.flat_map(|transaction| plain.ops(transaction));
        let excuses: FxHashSet<_> =
            steps.filter(|step| step.writes()).map(|step| (step.key, step.value())).collect();

        let named = |key: u32, version: i64| match self.latest(Some(key), version) {
            Some(writer) => plain.ops(writer).iter().rfind(|step| step.key == key && step.writes())?.value(),
            None => Some(plain.initial(key)),
        };

        let read_fits = |read: &Op, version: i64| {
            let is_of_register = read.action != Action::ReadList && !plain.is_counter(read.key);
            !is_of_register
                || read.value() == named(read.key, version)
                || excuses.contains(&(read.key, read.value()))
        };
        let reader_fits = |reader: u32| {
            self.version_of_reader(reader)
                .is_none_or(|version| plain.ops(reader).iter().all(|read| read_fits(read, version)))
        };
        let refusal_fits = |op: OpId| {
            let Some(((key, expected), version)) = refused(self.history, op).zip(self.version_seen(op, 1))
            else {
                return true;
            };
            named(key, version) != Some(expected)
                || excuses.iter().any(|&(of, value)| of == key && value != Some(expected))
        };
        plain.transactions().all(reader_fits) && self.history.ops().all(refusal_fits)
    }

    /// Numbers the extra registers, and gives the builder their initial values.
    fn extras(&self, builder: &mut Builder) -> FxHashMap<Extra, u32> {
        let plain = &self.bridge.transactions;
        let conditions = self
            .expected
            .iter()
            .flat_map(|(&key, values)| values.iter().map(move |&value| Extra::Holds { key, value }));
        let all = conditions.chain(self.versioned.iter().copied().map(Extra::Version));

        let mut numbers = FxHashMap::default();
        for (extra, number) in all.zip(plain.keys().max(self.history.key_count() as u32)..) {
            let initial = match extra {
                Extra::Holds { key, value } => truth(plain.initial(key) == value),
                Extra::Version(_) => NIL,
            };
            builder.initial_of(number, initial);
            numbers.insert(extra, number);
        }
        numbers
    }

    fn outcome(&self, transaction: u32) -> TransactionOutcome {
        let op = self.op(transaction);
        if self.observed.contains(&op) {
            TransactionOutcome::Committed
        } else if is_open_cas(self.history, op) && self.level.isolation() != Isolation::ReadUncommitted {
            TransactionOutcome::Aborted
        } else {
            self.bridge.transactions.outcome(transaction)
        }
    }

    /// Gives the builder the steps of a transaction, and those on the extra registers.
    fn push_steps(&self, transaction: u32, extras: &FxHashMap<Extra, u32>, builder: &mut Builder) {
        let plain = &self.bridge.transactions;
        let is_writer = self.version_made(transaction).is_some();
        let mut touched = BTreeSet::new();
        for &step in plain.ops(transaction) {
            builder.copy(plain, step);
            for &value in self.expected.get(&step.key).filter(|_| step.writes()).into_iter().flatten() {
                builder.write(
                    extras[&Extra::Holds { key: step.key, value }],
                    truth(step.value() == Some(value)),
                );
            }
            if step.writes() == is_writer {
                touched.insert(self.counted(step.key));
            }
        }

        // The number of its writer stands for a version, because a version may have the bits of `NIL`.
        for counted in touched {
            let Some(&register) = extras.get(&Extra::Version(counted)) else { continue };
            if is_writer {
                builder.write(register, transaction.into());
            } else if let Some(version) = self.version_of_reader(transaction) {
                builder.read(register, self.latest(counted, version).map_or(NIL, u64::from));
            }
        }
    }
}

/// The key of a failed cas, and the value that it expected.
fn refused(history: &History, op: OpId) -> Option<(u32, u64)> {
    let compared = history.micros(op).next().filter(|_| history.effect(op).mismatched)?;
    Some((compared.key()?.0, compared.value.bits()))
}

fn is_open_cas(history: &History, op: OpId) -> bool {
    history.function(op) == Function::Cas && history.outcome(op) == Outcome::Info
}

fn truth(holds: bool) -> u64 {
    if holds { Value::TRUE } else { Value::FALSE }.bits()
}
