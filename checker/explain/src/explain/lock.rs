//! Why an acquire or a release of a mutex or semaphore does not fit.
//!
//! The simple reasons: it got a lock that another process held the whole time; two holds overlap; all permits were taken; it
//! released something that it did not hold, or that nobody had acquired.

use super::object::{Object, precedes};
use super::{Explanation, Reason};
use crate::notation::{Ruler, object, who};
use tribunal_checker::history::{Datum, Function, History, OpId, Outcome};
use tribunal_checker::model::Model;
use tribunal_checker::spec::SpecKind;

/// Why `stuck`, an acquire or release of a mutex, does not fit.
pub(super) fn of_mutex(history: &History, model: Model, stuck: OpId) -> Option<Reason> {
    let ops = Object::of(history, model, stuck);
    let what = object(history, stuck).unwrap_or_else(|| "the lock".into());
    let me = who(history, stuck);
    if history.function(stuck) == Function::Release {
        // Holds may be nested, and attempts may have been refused.
        let mine = |ops: Vec<OpId>| {
            let counts = |op: &&OpId| {
                history.process(**op) == history.process(stuck) && history.answer(**op) != Some(false)
            };
            ops.iter().filter(counts).count()
        };
        let held = mine(ops.possible(Function::Acquire)) > mine(ops.certain(Function::Release));
        return (!held).then(|| Reason::alone(format!("{me} released {what}, which it did not hold")));
    }
    // A hold is not certain if its lease may have ended.
    let may_be_over = |other: OpId| {
        let until = history.until(other);
        let ends = |&end: &OpId| history.micro(end).value.as_small_int() == until;
        until.is_some() && ops.with(Function::Expire).filter(ends).any(|end| !ops.before(stuck, end))
    };
    // Each was acquired before the other was released.
    let end = release_of(&ops, stuck);
    let holder = ops.with(Function::Acquire).find(|&other| {
        history.outcome(other) == Outcome::Ok
            && history.answer(other) != Some(false)
            && !may_be_over(other)
            && history.process(other) != history.process(stuck)
            && !(history.shared(other) && history.shared(stuck))
            && release_of(&ops, other).is_none_or(|release| ops.before(stuck, release))
            && end.is_none_or(|release| ops.before(other, release))
    })?;
    let release = release_of(&ops, holder);
    let sentence = match ops.before(holder, stuck) {
        true => format!("{me} acquired {what} while {} held it", who(history, holder)),
        false => format!("{} and {me} both held {what}", who(history, holder)),
    };
    let end = end.filter(|_| !ops.before(holder, stuck));
    Some(Reason { sentence, with: [Some(holder), release, end].into_iter().flatten().collect() })
}

/// Says when the leases of the other shown holds ended, measured from the wrong operation.
pub(super) fn add_leases(history: &History, mut told: Explanation) -> Explanation {
    let [wrong] = told.guilty[..] else { return told };
    let is_hold = |op: OpId| history.function(op) == Function::Acquire && history.answer(op) != Some(false);
    let holds = told.operations.iter().filter(|&&op| op != wrong && is_hold(op));

    for (hold, until) in holds.filter_map(|&op| Some((op, history.until(op)?))) {
        let returned = history.shown(history.end(wrong));
        if history.outcome(wrong) == Outcome::Ok && until > returned {
            let (left, holder) = (Ruler::of(history).length(until - returned), who(history, hold));
            let call = format!("{}'s {}", who(history, wrong), history.function(wrong));
            told.details.push(format!("The lease of {holder} was to end {left} after {call} returned"));
        }
    }
    told
}

/// Whether a reason says that two holds overlap, and neither began before the other.
pub(super) fn is_overlap(
    history: &History,
    model: Model,
    spec: SpecKind,
    stuck: OpId,
    reason: &Reason,
) -> bool {
    let is_hold = |op: OpId| history.function(op) == Function::Acquire && history.answer(op) != Some(false);
    let is_rival = |&other: &OpId| is_hold(other) && !precedes(history, model, other, stuck);
    matches!(spec, SpecKind::Mutex | SpecKind::ReentrantMutex)
        && is_hold(stuck)
        && !history.returned(stuck).is_known()
        && reason.with.first().is_some_and(is_rival)
}

/// The release that ends a hold, whatever is known of its outcome.
fn release_of(ops: &Object<'_>, acquire: OpId) -> Option<OpId> {
    let history = ops.history;
    let own = history.program_order(history.process(acquire)).iter().copied();
    own.skip_while(|&op| op != acquire)
        .skip(1)
        .find(|&op| history.function(op) == Function::Release && ops.others.contains(&op))
}

/// Why `stuck`, an acquire or release of a semaphore, does not fit.
pub(super) fn of_semaphore(history: &History, model: Model, stuck: OpId) -> Option<Reason> {
    let ops = Object::of(history, model, stuck);
    let is_one = |op: OpId| history.permits(op).is_none_or(|permits| permits == 1);
    if !ops.others.iter().chain([&stuck]).all(|&op| is_one(op) && history.answer(op) != Some(false)) {
        return None;
    }
    let permits = match history.values().get(history.default_initial()) {
        Some(Datum::Null) => 1,
        Some(Datum::Int(permits)) => usize::try_from(permits).ok()?,
        _ => return None,
    };
    let what = object(history, stuck).unwrap_or_else(|| "the semaphore".into());
    let me = who(history, stuck);
    let [taken, given] = match history.function(stuck) {
        Function::Acquire => [ops.certain(Function::Acquire), ops.possible(Function::Release)],
        _ => [ops.possible(Function::Acquire), ops.certain(Function::Release)],
    };
    let sentence = match history.function(stuck) {
        Function::Acquire if taken.len() >= permits + given.len() => match permits {
            1 => format!("{me} acquired {what} while its only permit was taken"),
            _ => format!("{me} acquired {what} while none of its {permits} permits was free"),
        },
        Function::Release if given.len() >= taken.len() => {
            format!("{me} released {what} while no permit was taken")
        }
        _ => return None,
    };
    Some(Reason { sentence, with: taken.into_iter().chain(given).collect() })
}
