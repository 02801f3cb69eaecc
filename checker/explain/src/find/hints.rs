//! Facts beside a violation that help to find its cause.
//!
//! A near miss for a value that was read but never written is the same value as a string or in other letters, a write that was
//! recorded as failed, or a write to another key. In these cases the recording is usually wrong, not the store.

use super::Claims;
use crate::culprit;
use crate::notation::{did, found};
use crate::subject::Subject;
use tribunal_checker::history::{Datum, Function, History, MicroOp, OpId, Outcome};
use tribunal_checker::spec::SpecKind;
use tribunal_claims::{At, Because, Claim, Hint, Likeness, Reason, sum_before};

/// Adds the hints about the `wrong` operation among the `shown` ones.
pub(super) fn add(subject: Subject<'_>, wrong: OpId, shown: &[OpId], claims: &mut Claims<'_>) {
    let Subject { history, spec, .. } = subject;
    let has_single_values = !matches!(spec, SpecKind::AppendList | SpecKind::Set | SpecKind::Counter);

    // Of several reads, the hint must be about the one that the headline quotes.
    let blamed = claims.kept().iter().find_map(|claim| match claim {
        Claim::Anomaly(anomaly) => {
            culprit::step(history, claims.verifier().transactions()?, anomaly, wrong).map(|at| at.step)
        }
        Claim::Reason(Reason { because: Because::Unwritten { step }, .. }) => Some(*step),
        _ => None,
    });
    let reads =
        || At::each(history, wrong).filter(|(_, micro)| takes(micro.function) && micro.value.is_known());
    let near_miss = reads()
        .filter(|(at, _)| has_single_values && blamed.map_or(reads().count() == 1, |step| step == at.step))
        .find_map(|(read, found)| near_miss(history, read, found));
    // The extended types take a number and its text for the same value.
    let twins = look_alike(history, wrong, shown).filter(|_| spec.definition().is_none());
    let leases = shown.iter().filter_map(|&hold| lease(history, hold, wrong));

    // Reasons and orders have their own sums.
    let has_rule = claims.kept().iter().any(|claim| matches!(claim, Claim::Rule(_)));
    let sum = (has_rule && spec == SpecKind::Counter).then(|| sum_before(history, wrong)).flatten();

    for hint in near_miss.into_iter().chain(sum).chain(twins).chain(leases) {
        claims.assert(Claim::Hint(hint));
    }
}

/// For how long the lease of another hold outlasts the wrong operation.
fn lease(history: &History, hold: OpId, wrong: OpId) -> Option<Hint> {
    let is_hold =
        hold != wrong && history.function(hold) == Function::Acquire && history.answer(hold) != Some(false);
    let until = history.until(hold).filter(|_| is_hold && history.outcome(wrong) == Outcome::Ok)?;
    let left = until.checked_sub(history.shown(history.end(wrong)))?;
    (left > 0).then_some(Hint::Lease { hold, operation: wrong, left })
}

/// Two values that differ, but look alike in a report: long ones that lose their middle, or `1` and `"1"`.
fn look_alike(history: &History, wrong: OpId, shown: &[OpId]) -> Option<Hint> {
    let visible = |&op: &OpId| {
        let line = did(history, op);
        let steps = At::each(history, op).take(64).filter(|(_, micro)| micro.value.is_known());
        steps
            .map(|(at, micro)| (at, micro.value, found(history, micro.value)))
            .filter(move |step| line.contains(&step.2))
    };

    let others: Vec<_> = shown.iter().flat_map(visible).collect();
    visible(&wrong).find_map(|(own, value, text)| {
        let twin = others.iter().find(|other| other.1 != value && other.2 == text)?;
        Some(Hint::Differ { own, other: twin.0 })
    })
}

fn takes(function: Function) -> bool {
    matches!(function, Function::Read | Function::Dequeue | Function::Pop | Function::Poll)
}

fn near_miss(history: &History, read: At, found: MicroOp) -> Option<Hint> {
    let key = found.key()?;
    let datum = history.values().get(found.value)?;
    // The writes of a list or a counter are not the values that its reads return.
    let is_whole = |micro: MicroOp| {
        micro.key() != Some(key)
            || !matches!(micro.function, Function::Append | Function::Inc | Function::Add)
    };
    if history.initial(key) == found.value
        || datum == Datum::Null
        || history.values().is_map(history.key_name(key))
    {
        return None;
    }

    let is_put = |(_, micro): &(At, MicroOp)| !micro.function.returns_value() && !micro.function.is_sync();
    let puts = || history.ops().flat_map(|op| At::each(history, op)).filter(is_put);
    let is_failed = |at: At| history.outcome(at.operation) == Outcome::Fail;
    let is_source = |micro: MicroOp| (micro.key(), micro.value) == (Some(key), found.value);
    let mut on_key =
        history.ops_on_keys([key]).into_iter().flat_map(|op| At::each(history, op)).filter(is_put);
    if on_key.any(|(at, micro)| !is_whole(micro) || is_source(micro) && !is_failed(at)) {
        return None;
    }

    let first = |likeness, is_it: &dyn Fn(At, MicroOp) -> bool| {
        puts().find(|&(at, micro)| is_it(at, micro)).map(|(write, _)| Hint::NearMiss {
            read,
            write,
            likeness,
        })
    };
    let as_text = || Some(Datum::text(&datum.to_string()));
    let twins = match &datum {
        Datum::Text(text) => [spelled(text), None],
        Datum::Int(int) => [as_text(), format!("{int}.0").parse().map(Datum::Float).ok()],
        Datum::Float(float) => [as_text(), float.to_string().parse().map(Datum::Int).ok()],
        _ => [as_text(), None],
    };
    let twins = twins.map(|twin| history.values().find(&twin?).filter(|&twin| twin != found.value));
    let has_other_letters = |micro: MicroOp| match (&datum, history.values().get(micro.value)) {
        (Datum::Text(text), Some(Datum::Text(written))) => {
            *text != written && folded(&written) == folded(text)
        }
        _ => false,
    };

    // An operation that began later explains nothing.
    let is_in_time =
        |at: At| !history.is_timed() || history.start(at.operation) <= history.end(read.operation);
    let is_elsewhere = |micro: MicroOp| {
        micro.value == found.value && micro.key() != Some(key) && micro.function != Function::Inc
    };
    first(Likeness::Failed, &|at, micro| is_source(micro) && is_in_time(at))
        .or_else(|| {
            first(Likeness::OtherType, &|_, micro| {
                micro.key() == Some(key) && twins.contains(&Some(micro.value))
            })
        })
        .or_else(|| first(Likeness::OtherKey, &|at, micro| is_elsewhere(micro) && !is_failed(at)))
        .or_else(|| {
            first(Likeness::OtherLetters, &|_, micro| micro.key() == Some(key) && has_other_letters(micro))
        })
}

/// The text without the differences that a reader overlooks.
fn folded(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ").to_lowercase()
}

/// The number or truth value that a text spells.
fn spelled(text: &str) -> Option<Datum> {
    match text {
        "true" => Some(Datum::Bool(true)),
        "false" => Some(Datum::Bool(false)),
        _ => text
            .parse()
            .map(Datum::Int)
            .ok()
            .or_else(|| text.parse().ok().filter(|f: &f64| f.is_finite()).map(Datum::Float)),
    }
    .filter(|datum| datum.to_string() == text)
}
