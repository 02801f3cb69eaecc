//! Whether reads identify their writes.
//!
//! Without real time, any write of the value that a read returned may explain it, however early or late. So
//! with a few values nearly every history passes. In simulated fault tests, most bugs show as long as most
//! reads identify their write, and hardly any with five values.
//!
//! # Complexity
//! One pass over the values, with a table for a sample of the reads.

use super::written_values::{WrittenValues, is_call_of_map, stored};
use rustc_hash::FxHashMap;
use serde::{Deserialize, Serialize};
use std::ops::AddAssign;
use tribunal_checker::history::{Function, History, KeyId, OpId, Outcome, Value};
use tribunal_checker::isolation::level_of;
use tribunal_checker::model::Model;
use tribunal_checker::model::versions::name_sources;
use tribunal_report::{Note, WarningKind};

/// A history with fewer such reads is an example, whose author sees what it tests.
const FEWEST_READS: usize = 20;

/// A long history is cut into about this many stretches, and the first read of each is examined.
const STRETCHES: usize = 1 << 11;

/// Only so many operations of a stream are examined, which bounds the memory.
const OPERATIONS_OF_STREAM: usize = 1 << 16;

/// Counts of reads, or estimates for a long history. Those of histories with different keys add up.
#[derive(Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, Debug)]
pub(crate) struct AmbiguousReads {
    /// The reads that found a value. Deletes cannot be made unique, so those that found none do not count.
    all: usize,
    /// Those whose value was written to their key more than once, and that have no version.
    ambiguous: usize,
}

impl AmbiguousReads {
    /// Whether a model has nothing but values to tell which write a read saw.
    pub(crate) fn matter(history: &History, model: Model) -> bool {
        if crate::times::is_figure(history) {
            return false;
        }

        let has_logs = matches!(model, Model::Session(_)) && !history.logs().is_empty();
        let has_versions = history.has_versions() && level_of(history, model).is_some();
        let has_timed_locks = model.is_synchronised() && history.is_timed() && history.lock_count() > 0;
        let has_other_evidence = model.needs_times() || has_logs || has_versions || has_timed_locks;
        !has_other_evidence && !history.is_picture() && !history.is_protocol()
    }

    pub(crate) fn of(history: &History) -> Self {
        let stretch = history.len().div_ceil(STRETCHES).max(1);
        let mut counter = AccessCounter::default();
        let (has_versions, mut named) = (name_sources(history, Model::Causal), 0);
        for first in (0..history.len()).step_by(stretch) {
            let mut ops = (first..history.len()).take(stretch).map(OpId::from_index);
            match ops.find(|&op| reads(history, op).next().is_some()) {
                Some(op) if has_versions && history.version(op).is_some() => named += stretch,
                Some(op) => counter.add_reads(history, op, stretch),
                None => {}
            }
        }

        let values = counter.pairs.keys().map(|&(_, value)| value).collect();
        for pair in history.ops_with_values(&values).into_iter().flat_map(|op| writes(history, op)) {
            if let Some(accesses) = counter.pairs.get_mut(&pair) {
                accesses.writes += 1;
            }
        }
        let counts = counter.counts();
        Self { all: counts.all + named, ..counts }
    }

    /// The warning for a pass, unless the one about its written `values` says more.
    pub(crate) fn warning(self, values: WrittenValues) -> Option<Note> {
        let are_most = self.ambiguous >= FEWEST_READS && 2 * self.ambiguous > self.all;
        if !are_most || values.warning().is_some() {
            return None;
        }
        let message = "most reads could have seen any of several writes of the same value, so a stale read \
                       would probably pass; unique values or recorded versions would test more";
        Some(Note::warn(WarningKind::FewValues, message))
    }
}

impl AddAssign for AmbiguousReads {
    fn add_assign(&mut self, other: Self) {
        self.all += other.all;
        self.ambiguous += other.ambiguous;
    }
}

/// How often each value was written to a key, and read from it.
#[derive(Default)]
pub(super) struct AccessCounter {
    pairs: FxHashMap<(KeyId, Value), Accesses>,
    /// The operations of a stream that it has taken.
    streamed: usize,
}

#[derive(Default)]
struct Accesses {
    reads: usize,
    writes: usize,
}

impl AccessCounter {
    /// Whether it takes no more of a stream.
    pub(super) fn is_full(&self) -> bool {
        self.streamed >= OPERATIONS_OF_STREAM
    }

    /// Takes a complete operation of a stream.
    pub(super) fn add(&mut self, history: &History, op: OpId) {
        self.streamed += 1;
        self.add_reads(history, op, 1);
        for pair in writes(history, op) {
            self.pairs.entry(pair).or_default().writes += 1;
        }
    }

    pub(super) fn counts(&self) -> AmbiguousReads {
        let repeated = self.pairs.values().filter(|accesses| accesses.writes > 1);
        AmbiguousReads {
            all: self.pairs.values().map(|accesses| accesses.reads).sum(),
            ambiguous: repeated.map(|accesses| accesses.reads).sum(),
        }
    }

    /// Takes the reads of an operation that stands for so many.
    fn add_reads(&mut self, history: &History, op: OpId, weight: usize) {
        for pair in reads(history, op) {
            self.pairs.entry(pair).or_default().reads += weight;
        }
    }
}

/// The keys and values that an operation found. A cas that matched found what it expected.
fn reads(history: &History, op: OpId) -> impl Iterator<Item = (KeyId, Value)> {
    let is_mismatch = history.function(op) == Function::Cas && history.was_refused(op);
    let has_result = history.outcome(op) == Outcome::Ok && !is_mismatch;

    let found = steps(history, op, |function| function == Function::Read, result_of_get);
    found.filter(move |&(_, value)| has_result && value.is_known() && value != Value::NULL)
}

/// The keys and values that an operation may have written.
fn writes(history: &History, op: OpId) -> impl Iterator<Item = (KeyId, Value)> {
    let has_failed = history.outcome(op) == Outcome::Fail || history.was_refused(op);
    let written = steps(history, op, |function| matches!(function, Function::Write | Function::Put), stored);
    written.filter(move |_| !has_failed)
}

/// The keys and values of the wanted steps. The call of a map has no such steps, and its value is `of_call`.
fn steps(
    history: &History,
    op: OpId,
    is_wanted: impl Fn(Function) -> bool,
    of_call: impl Fn(&History, OpId) -> Option<Value>,
) -> impl Iterator<Item = (KeyId, Value)> {
    let call =
        if is_call_of_map(history, op) { history.micro(op).key().zip(of_call(history, op)) } else { None };
    let wanted = history.micros(op).filter(move |step| is_wanted(step.function));
    wanted.filter_map(|step| Some((step.key()?, step.value))).chain(call)
}

fn result_of_get(history: &History, op: OpId) -> Option<Value> {
    let [name, _, _, result] = history.call_values(op)?;
    if &*history.values().plain(name) == "get" { Some(result) } else { None }
}
