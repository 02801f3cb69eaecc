//! The records that a mapping drops or gives to another data type, where each is read by itself.
//! A response goes with its invocation.

use super::Draft;
use crate::usage::Record;
use rustc_hash::FxHashMap;
use tribunal_history::history::{Datum, Value};

#[derive(Default, Debug)]
pub(super) struct Dropped {
    pub(super) count: u64,
    /// Some of them were events.
    pub(super) has_events: bool,
    /// The names of the processes whose last invocation was left out, until their response comes. With each, whether that was dropped.
    waiting: FxHashMap<Value, bool>,
}

impl Draft<'_> {
    /// Whether a record in its standard form is left out. `process` gives the name of its process.
    pub(super) fn skips(&mut self, record: &Record, process: &dyn Fn() -> Option<Datum>) -> bool {
        let mut is_left_out = record.is_left_out();
        let mut counts = record.is_dropped();
        if let Some(outcome) = record.event().filter(|_| is_left_out || self.awaits_dropped_answers()) {
            let name = self.builder.datum(&process().unwrap_or(Datum::Null));
            match (outcome, self.dropped.waiting.remove(&name)) {
                (None, _) if is_left_out => _ = self.dropped.waiting.insert(name, counts),
                // The response decides about its invocation, which cannot be taken out or put back.
                (Some(_), None) if is_left_out => self.source.ask_for_all_records(),
                (Some(_), Some(false)) if counts || (record.has_spec() && !is_left_out) => {
                    self.source.ask_for_all_records();
                }
                (Some(_), Some(was_dropped)) => {
                    is_left_out = true;
                    counts |= was_dropped;
                }
                _ => {}
            }
            self.dropped.has_events |= is_left_out;
        }

        self.dropped.count += u64::from(counts);
        is_left_out
    }

    #[inline]
    pub(super) fn awaits_dropped_answers(&self) -> bool {
        !self.dropped.waiting.is_empty()
    }

    #[inline]
    pub(in crate::history::native) fn awaits_dropped_answer(&self, process: Value) -> bool {
        self.awaits_dropped_answers() && self.dropped.waiting.contains_key(&process)
    }
}
