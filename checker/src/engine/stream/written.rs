//! Whether every value of a stream of registers was written once, so that every read identifies its source.

use super::values::Values;
use crate::history::{Function, History, KeyId, OpId, ProcessId, Value};
use rustc_hash::{FxHashMap, FxHashSet};

/// This many recent values are kept uncompressed.
const RECENT: usize = 1 << 12;

/// A key and a value.
type Pair = (u32, Value);

/// The values that were written so far.
#[derive(Default, Debug)]
pub(super) struct Written {
    recent: FxHashSet<Pair>,
    old: Values,
    /// By key. Most values grow, and then need no look-up.
    greatest: FxHashMap<u32, u64>,
    /// What each process is writing now.
    flight: FxHashMap<ProcessId, Pair>,
    repeats: bool,
}

impl Written {
    /// Handles a call or an answer.
    pub(super) fn event(&mut self, history: &History, op: OpId, is_answer: bool) {
        let Some(pair) = written(history, op) else { return };
        let process = history.process(op);
        if !is_answer {
            // A failed write counts too: an operation may have waited for the value, and another one may still write it.
            let greatest = self.greatest.entry(pair.0).or_default();
            let is_old = pair.1.bits() <= *greatest && self.old.contains(pair.0, pair.1);
            *greatest = pair.1.bits().max(*greatest);

            let first = !is_old && self.recent.insert(pair);
            self.repeats |= !first || pair.1 == history.initial(KeyId(pair.0));
            self.flight.insert(process, pair);
            if self.recent.len() >= RECENT {
                self.old.add(self.recent.drain());
            }
        } else if let Some(called) = self.flight.remove(&process) {
            // A value that appears only in the answer was not checked.
            self.repeats |= called != pair;
            // A refused cas saw another value than it expected, perhaps one that is written later.
            self.repeats |= history.answer(op) == Some(false);
        }
    }

    /// Whether a write of the value to the key was invoked.
    pub(super) fn contains(&self, key: u32, value: Value) -> bool {
        self.recent.contains(&(key, value)) || self.old.contains(key, value)
    }

    /// Whether a value was written again, or the initial value was written, or the source of an operation is not known.
    pub(super) fn repeats(&self) -> bool {
        self.repeats
    }
}

/// The key and the value that an operation writes, if it takes effect.
pub(super) fn written(history: &History, op: OpId) -> Option<Pair> {
    let micro = match history.function(op) {
        Function::Write => history.micros(op).next()?,
        Function::Cas => history.micros(op).nth(1)?,
        _ => return None,
    };
    Some((micro.key()?.0, micro.value))
}
