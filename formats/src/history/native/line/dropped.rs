//! The records that a mapping drops, where each is read by itself. A response goes with its invocation.

use super::Draft;
use crate::usage::Record;
use rustc_hash::FxHashSet;
use tribunal_history::history::{Datum, Value};

#[derive(Default, Debug)]
pub(super) struct Dropped {
    pub(super) count: u64,
    /// Some of them were events.
    pub(super) has_events: bool,
    /// The names of the processes whose last invocation was dropped, until their response comes.
    waiting: FxHashSet<Value>,
}

impl Draft<'_> {
    /// Whether a record in its standard form is left out. `process` gives the name of its process.
    pub(super) fn skips(&mut self, record: &Record, process: &dyn Fn() -> Option<Datum>) -> bool {
        let mut is_dropped = record.is_dropped();
        if let Some(outcome) = record.event().filter(|_| is_dropped || self.awaits_dropped_answers()) {
            let name = self.builder.datum(&process().unwrap_or(Datum::Null));
            let was_waiting = self.dropped.waiting.remove(&name);
            match outcome {
                None if is_dropped => _ = self.dropped.waiting.insert(name),
                // An invocation that is in the history cannot be taken out again.
                Some(_) if is_dropped && !was_waiting => self.source.ask_for_all_records(),
                Some(_) => is_dropped |= was_waiting,
                None => {}
            }
            self.dropped.has_events |= is_dropped;
        }

        self.dropped.count += u64::from(is_dropped);
        is_dropped
    }

    #[inline]
    pub(super) fn awaits_dropped_answers(&self) -> bool {
        !self.dropped.waiting.is_empty()
    }

    #[inline]
    pub(in crate::history::native) fn awaits_dropped_answer(&self, process: Value) -> bool {
        self.awaits_dropped_answers() && self.dropped.waiting.contains(&process)
    }
}
