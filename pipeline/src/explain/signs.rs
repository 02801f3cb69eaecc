//! Signs that a history was recorded wrongly.
//!
//! Most violations that a new harness finds are its own. Each common mistake leaves a trace that shows without a search, so `inspect`
//! lists the signs of a whole history, and `check` adds the one that concerns its counterexample. A real bug can leave the same trace,
//! so a sign never changes a verdict, and its sentence names its condition.

mod columns;
mod counters;
mod initial;
mod order;
pub(crate) mod renamed;
pub(crate) mod settling;
mod timing;
pub(crate) mod unmatched;
mod values;

use crate::times;
use tribunal_base::sort::Sort;
use tribunal_checker::history::{History, OpId};
use tribunal_checker::model::Model;
use tribunal_checker::spec::SpecKind;
use tribunal_report::{Explanation, Mistake, Note, who};

/// Clocks that differ show anywhere in a history, so this many operations beside a counterexample are examined for them.
const SAMPLE: usize = 1 << 13;

/// The advice for an update that may have taken effect twice. Without its exception, it would hide a store's failure to deduplicate.
const IF_RETRIED: &str = "if the client library retries, record each attempt, unless the store promises to apply a request once: \
                          then the attempts are one operation, and a second effect is a bug";

/// The trace of a mistake.
#[derive(Debug)]
struct Sign {
    mistake: Mistake,
    /// What was seen, and what to do if it is that mistake.
    sentence: String,
}

impl Sign {
    /// Its note, unless it blames the clocks of a history that had none.
    fn note(self, history: &History) -> Option<Note> {
        if self.mistake == Mistake::Clocks && !times::are_measured(history) {
            return None;
        }
        Some(Note::Mistake(self.mistake, self.sentence.into()))
    }
}

/// The first sign of each mistake.
#[derive(Default, Debug)]
struct Signs(Vec<Sign>);

impl Signs {
    /// The signs that these operations show. They are in the order of their ids.
    fn of(history: &History, spec: Option<SpecKind>, operations: &[OpId]) -> Self {
        let mut signs = Self::default();
        // The operations of a store, a log or a protocol only stand for its records.
        if !history.is_picture() {
            values::find(history, spec, operations, &mut signs);
            counters::find(history, operations, &mut signs);
            if times::are_measured(history) {
                timing::find(history, spec, operations, &mut signs);
            }
        }

        signs.0.sort_by_key(|sign| sign.mistake);
        signs
    }

    fn add(&mut self, mistake: Mistake, sentence: impl FnOnce() -> String) {
        if self.0.iter().all(|sign| sign.mistake != mistake) {
            self.0.push(Sign { mistake, sentence: sentence() });
        }
    }
}

/// One note for each mistake that a history shows signs of.
pub fn of_history(history: &History, spec: Option<SpecKind>) -> Vec<Note> {
    let operations: Vec<OpId> = history.ops().collect();
    let signs = Signs::of(history, spec, &operations).0.into_iter().filter_map(|sign| sign.note(history));

    let order =
        order::against_times(history, &operations).map(|message| Note::Mistake(Mistake::Order, message));
    order.into_iter().chain(signs).collect()
}

/// The note about the mistake that a violation has the signature of, if there is one.
pub(crate) fn of_violation(
    history: &History,
    model: Model,
    spec: SpecKind,
    explanation: &Explanation,
) -> Option<Note> {
    // If the order itself is in doubt, every other sign may only follow from that.
    if model.needs_times()
        && let Some(message) = order::against_times(history, &explanation.operations)
    {
        return Some(Note::Mistake(Mistake::Order, message));
    }
    if let Some(sentence) = columns::advice(history, model, spec) {
        return Some(Note::Mistake(Mistake::Columns, sentence.into()));
    }
    if explanation.has_near_miss {
        return None;
    }
    let mut wrong = explanation.guilty.clone();
    if wrong.is_empty() {
        wrong.clone_from(&explanation.operations);
    }
    wrong.sort_by_rank();

    let mut signs = Signs::of(history, Some(spec), &wrong);
    signs.0.retain(|sign| sign.mistake != Mistake::Clocks || model.needs_times());
    let sign = signs.0.into_iter().next();

    // Other initial values could excuse the results of the other mistakes, too, and would hide the cause.
    if sign.as_ref().is_none_or(|sign| sign.mistake >= Mistake::OldData)
        && let Some(advice) = initial::advice(history, model, spec, &wrong)
    {
        return Some(Note::Mistake(Mistake::InitialValues, advice));
    }
    let sign = sign.or_else(|| model.needs_times().then(|| clocks_differ(history, spec))?)?;
    sign.note(history)
}

fn clocks_differ(history: &History, spec: SpecKind) -> Option<Sign> {
    if history.is_picture() {
        return None;
    }
    let first: Vec<OpId> = history.ops().take(SAMPLE).collect();
    let mut signs = Signs::default();
    values::find(history, Some(spec), &first, &mut signs);

    signs.0.into_iter().find(|sign| sign.mistake == Mistake::Clocks)
}

/// An operation, as a sentence names it: `P1 on line 7`.
fn place(history: &History, op: OpId) -> String {
    match history.place(op) {
        None => format!("{} in operation {op}", who(history, op)),
        Some(place) => format!("{} on {place}", who(history, op)),
    }
}
