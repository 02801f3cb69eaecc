//! What a history is made of, and whether it can prove anything.

use super::calls::Calls;
use std::collections::HashSet;
use tribunal_checker::engine::CallRecording;
use tribunal_checker::history::Outcome;
use tribunal_checker::spec::SequentialSpec;
use tribunal_pipeline::{Concurrency, TimedCall};

/// Counts of a history.
#[derive(Clone, Copy, PartialEq, Eq, Default, Debug)]
#[non_exhaustive]
pub struct Census {
    /// All calls.
    pub operations: usize,
    /// Calls that took effect.
    pub ok: usize,
    /// Calls that took no effect.
    pub failed: usize,
    /// Calls of unknown outcome.
    pub unknown: usize,
    /// The parts that they worked on ([`SequentialSpec::partition`]); 1 where the object has no parts.
    pub keys: usize,
    /// Pairs of `ok` calls on one part that overlap in time.
    pub overlapping: usize,
    /// `ok` calls whose result could have been wrong. `None` if the verdict has no order to count them by.
    pub telling: Option<usize>,
}

/// What a history must have to prove something.
///
/// The default asks for one operation, one call whose result could have been wrong, and one pair that overlaps. A model that
/// needs no real time, such as causal, does without that one pair.
#[derive(Clone, Copy, PartialEq, Debug)]
#[non_exhaustive]
pub struct Require {
    /// At least this many calls.
    pub operations: usize,
    /// At least this share of the calls took effect, from 0 to 1.
    pub ok_share: f64,
    /// At least this many `ok` calls had a result that could have been wrong. These are mostly successful reads.
    pub telling: usize,
    /// The calls worked on at least this many parts.
    pub keys: usize,
    /// At least this many pairs of calls on one part overlapped.
    pub overlapping: usize,
}

impl Default for Require {
    fn default() -> Self {
        Self { operations: 1, ok_share: 0.0, telling: 1, keys: 0, overlapping: 1 }
    }
}

impl Require {
    /// Requires nothing. Use it for generated histories, which may be trivial.
    #[must_use]
    pub fn nothing() -> Self {
        Self { operations: 0, ok_share: 0.0, telling: 0, keys: 0, overlapping: 0 }
    }

    /// Requires this many calls.
    #[must_use]
    pub fn operations(self, operations: usize) -> Self {
        Self { operations, ..self }
    }

    /// Requires that this share of the calls took effect.
    #[must_use]
    pub fn ok_share(self, ok_share: f64) -> Self {
        Self { ok_share, ..self }
    }

    /// Requires this many calls whose result could have been wrong.
    #[must_use]
    pub fn telling(self, telling: usize) -> Self {
        Self { telling, ..self }
    }

    /// Requires this many parts.
    #[must_use]
    pub fn keys(self, keys: usize) -> Self {
        Self { keys, ..self }
    }

    /// Requires this many overlapping pairs.
    #[must_use]
    pub fn overlapping(self, overlapping: usize) -> Self {
        Self { overlapping, ..self }
    }

    /// Calls can violate a model without real time although none of them overlap.
    pub(super) fn for_model(self, model: crate::Model) -> Self {
        let is_waived = !model.needs_times() && self.overlapping == Self::default().overlapping;
        if is_waived { self.overlapping(0) } else { self }
    }

    /// One sentence for each requirement that a history misses.
    pub(super) fn lacking(&self, census: &Census) -> Vec<String> {
        let mut lacking = Vec::new();
        if census.operations < self.operations {
            lacking.push(match census.operations {
                0 => "it has no operation".into(),
                n => format!("it has {n} operations, fewer than {}", self.operations),
            });
        }
        if (census.ok as f64) < self.ok_share * census.operations as f64 {
            let (ok, of) = (census.ok, census.operations);
            lacking.push(format!(
                "{ok} of {of} operations took effect, less than a share of {}; {} failed, the outcome of {} is unknown",
                self.ok_share, census.failed, census.unknown
            ));
        }
        if census.keys < self.keys {
            lacking.push(format!("it is about {} keys, fewer than {}", census.keys, self.keys));
        }
        if census.operations > 0 && census.overlapping < self.overlapping {
            lacking.push(match census.overlapping {
                0 => "no two operations on the same object overlap: nothing was concurrent".into(),
                n => {
                    format!(
                        "{n} pairs of operations on the same object overlap, fewer than {}",
                        self.overlapping
                    )
                }
            });
        }
        if census.operations > 0
            && let Some(telling) = census.telling.filter(|&telling| telling < self.telling)
        {
            lacking.push(match telling {
                0 => "no result could have been wrong: no successful read saw anything that changes".into(),
                n => format!("{n} results could have been wrong, fewer than {}", self.telling),
            });
        }
        lacking
    }
}

impl Census {
    /// Counts a history.
    ///
    /// # Complexity
    /// O(n log n) for n calls.
    #[must_use]
    pub fn of<S: SequentialSpec>(calls: &Calls<S>, spec: &S) -> Self {
        calls.erased(spec, |recording| Self::of_recording(&recording))
    }

    pub(super) fn of_recording(recording: &CallRecording<'_>) -> Self {
        let calls = &recording.calls;
        let [ok, failed, unknown] = [Outcome::Ok, Outcome::Fail, Outcome::Info]
            .map(|outcome| calls.iter().filter(|call| call.outcome == outcome).count());

        let mut parts = HashSet::new();
        let mut successful = Vec::new();
        for (part, call) in recording.parts().into_iter().zip(calls) {
            if call.outcome != Outcome::Fail {
                parts.insert(part);
            }
            if call.outcome == Outcome::Ok {
                successful.push(TimedCall { object: part, start: call.start, end: call.end });
            }
        }
        let overlapping = Concurrency::of(successful).pairs;
        Self { operations: calls.len(), ok, failed, unknown, keys: parts.len(), overlapping, telling: None }
    }
}
