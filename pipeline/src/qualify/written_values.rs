//! Whether the writes of a run can be told apart. If each key only ever gets one value, as when a logger
//! prints `[object Object]`, a stale read looks like a fresh one.

use super::FEWEST;
use rustc_hash::FxHashMap;
use serde::{Deserialize, Serialize};
use std::ops::AddAssign;
use tribunal_checker::history::{Function, History, KeyId, OpId, Outcome, Value};
use tribunal_checker::spec::SpecKind;
use tribunal_report::{Note, WarningKind};

/// Counts that are taken key by key. Those of histories with different keys add up.
#[derive(Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, Debug)]
pub(crate) struct WrittenValues {
    /// The writes that repeat the first value of their key.
    pub repeated: usize,
    /// The updates that give a key another value, or a version that reads report. Counting stops at the first.
    pub varied: usize,
}

impl WrittenValues {
    pub(crate) fn of(history: &History) -> Self {
        let has_versioned_read = |op| history.function(op) == Function::Read && history.version(op).is_some();
        if history.has_any_version() && history.ops().any(has_versioned_read) {
            return Self { repeated: 0, varied: 1 };
        }
        let mut counter = ValueCounter::default();
        if !history.is_picture() && !history.is_protocol() && !crate::times::is_figure(history) {
            history.ops().any(|op| counter.add(history, op));
        }
        counter.counts
    }

    /// The warning for a pass.
    pub(crate) fn warning(self) -> Option<Note> {
        let message = "all writes of a key have the same value, so a stale read would pass; write and record \
                       unique values";
        (self.varied == 0 && self.repeated >= FEWEST).then(|| Note::warn(WarningKind::Untested, message))
    }
}

impl AddAssign for WrittenValues {
    fn add_assign(&mut self, other: Self) {
        self.repeated += other.repeated;
        self.varied += other.varied;
    }
}

/// Takes these counts operation by operation.
#[derive(Default)]
pub(super) struct ValueCounter {
    pub(super) counts: WrittenValues,
    first: FxHashMap<KeyId, Value>,
}

impl ValueCounter {
    /// Takes a complete operation. Returns whether values are now known to vary.
    pub(super) fn add(&mut self, history: &History, op: OpId) -> bool {
        if history.outcome(op) == Outcome::Fail || history.was_refused(op) {
            return false;
        }

        let function = history.function(op);
        let is_of_map = is_call_of_map(history, op);
        // Any other operation has its new value, if it has one, in its last step.
        let skipped =
            if function == Function::Txn { 0 } else { history.micros(op).count().saturating_sub(1) };

        for step in history.micros(op).skip(skipped) {
            let Some(key) = step.key().filter(|_| step.function.is_change(history.shared(op))) else {
                continue;
            };
            if matches!(step.function, Function::Write | Function::Put | Function::Cas) {
                self.write(key, step.value);
            } else if is_of_map && let Some(value) = stored(history, op) {
                self.write(key, value);
            } else {
                self.counts.varied += 1;
            }
        }
        self.counts.varied > 0
    }

    fn write(&mut self, key: KeyId, value: Value) {
        // A delete has no value to record.
        if value == Value::NULL || !value.is_known() {
            return;
        }
        match self.first.insert(key, value) {
            Some(first) if first == value => self.counts.repeated += 1,
            Some(_) => self.counts.varied += 1,
            None => {}
        }
    }
}

pub(super) fn is_call_of_map(history: &History, op: OpId) -> bool {
    history.function(op) == Function::Call && history.declared_spec() == Some(SpecKind::Map.name())
}

/// The value that an update of a map stores, if that does not depend on the old one.
pub(super) fn stored(history: &History, op: OpId) -> Option<Value> {
    let [name, _, argument, _] = history.call_values(op)?;
    match &*history.values().plain(name) {
        "set" | "get-and-set" | "delete" | "get-and-delete" => Some(argument),
        "cas" => {
            let mut pair = Vec::new();
            history.values().elements(argument, &mut pair);
            pair.pop()?
        }
        _ => None,
    }
}
