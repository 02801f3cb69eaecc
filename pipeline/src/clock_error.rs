//! Clocks that differ: where a stated error applies, and how large an error would excuse a violation.

use crate::clocked::{clocked, uses_times};
use tribunal_checker::advice::{Message, Setting, say};
use tribunal_checker::engine::{Options, Request, check};
use tribunal_checker::history::units::{Length, SECOND};
use tribunal_checker::history::{History, NEVER};
use tribunal_checker::limits::{Limits, Purpose};
use tribunal_checker::model::Model;
use tribunal_checker::verdict::Decision;
use tribunal_report::CheckResult;

/// A counterexample with more operations is not checked again.
const MOST: usize = 1 << 10;

/// Bytes for the tables of one such check. They bound its work.
const TABLES: u64 = 4 << 20;

/// No clocks differ by this many recorded units and by more than the recording, so such a number is meant in ticks.
const MANY_UNITS: i128 = 1_000;

/// The history whose clocks may differ by this much.
pub(crate) fn apply(error: Length, history: History) -> History {
    let ticks = match error {
        Length::Written(billionths) if billionths < MANY_UNITS * i128::from(SECOND) => {
            (billionths * i128::from(history.ticks_per_unit()) / i128::from(SECOND)) as i64
        }
        error => error.ticks(&history),
    };

    // Another reading of the unit replaces the error of the first, even by none.
    let replaces = ticks > 0 || history.is_unit_assumed();
    let history = if error.assumes_unit(&history) { history.with_assumed_unit() } else { history };
    if replaces { history.with_clock_error(ticks) } else { history }
}

/// Why a model cannot take the clock error of a history.
pub(crate) fn refusal(history: &History, model: Model) -> Option<Message> {
    let why = (history.clock_error() > 0).then(|| obstacle(history, model))??;
    Some(Message::new(Setting::CLOCK_ERROR + " does not apply to " + why))
}

fn obstacle(history: &History, model: Model) -> Option<&'static str> {
    if history.is_picture() {
        Some("logs, streams, versioned stores and protocols")
    } else if !uses_times(model) {
        None
    } else if history.counts_events() {
        Some("events without a \"time\"")
    } else if history.is_unit_assumed() && history.is_timed() && history.clock_error() > history.length() {
        Some("these times as a duration, because their unit is unknown; give a number in their unit")
    } else if model == Model::Strict {
        Some("strict, which needs exact instants; check linearizable")
    } else if model.is_one_writer() {
        Some("regular and safe, in which only time orders the operations of a process")
    } else {
        (model.is_recovery() && history.crashes().next().is_some())
            .then_some("crashes, which need exact instants")
    }
}

/// The time from the first end to the last start. With an error that long, no operation precedes one of another process.
pub(crate) fn span(history: &History) -> i64 {
    let first_end = history.ops().map(|op| history.end(op)).min().unwrap_or(NEVER);
    history.ops().map(|op| history.start(op).saturating_sub(first_end)).max().unwrap_or(0)
}

/// For a violation in a joined history: a sentence with the least clock error under which its counterexample is consistent.
pub(crate) fn excuse(history: &History, result: &CheckResult) -> Option<Message> {
    let (model, explanation) = (result.model, result.explanation.as_ref()?);
    if history.files().is_none()
        || !history.is_timed()
        || !uses_times(model)
        || obstacle(history, model).is_some()
    {
        return None;
    }

    let limits = Limits { memory: Some(TABLES), ..Limits::default() };
    let options = Options { spec: result.spec, settle: result.settle, limits };
    let holds = |part: &History, error: i64| {
        let part = part.clone().with_clock_error(error).widened();
        match check(&part, model, Request::new(&options, Purpose::VERDICT)).ok()?.verdict {
            Decision::Unknown(_) => None,
            verdict => Some(matches!(verdict, Decision::Consistent(_))),
        }
    };

    // The operations that are shown may have read from others that are not.
    let whole = clocked(history, model, result.settle).by_clock().narrowed();
    let shown = whole.subset(&explanation.operations, &[]);
    let shown = if explanation.complete { shown } else { shown.as_excerpt() };
    let is_violated =
        |part: &History| part.len() <= MOST && holds(part, history.clock_error()) == Some(false);
    let part = [shown, whole].into_iter().find(is_violated)?;

    let (mut too_small, mut enough) = (history.clock_error(), span(&part).max(history.clock_error()));
    if !holds(&part, enough)? {
        return Some("no clock error would excuse this counterexample".into());
    }
    while enough - too_small > 1 {
        let middle = too_small.midpoint(enough);
        *(if holds(&part, middle)? { &mut enough } else { &mut too_small }) = middle;
    }

    let amount = history.duration(enough).replace(' ', "");
    let excuse = Message::new(format!("clocks that differ by {amount} would excuse this counterexample"));
    Some(excuse.help(say("if they can, use ") + Setting::CLOCK_ERROR.with_length(&amount, enough)))
}
