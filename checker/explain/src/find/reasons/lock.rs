//! Why an acquire or a release of a mutex or semaphore does not fit.
//!
//! The simple reasons: it got a lock that another process held the whole time; two holds overlap; all permits were taken; it
//! released something that it did not hold, or that nobody had acquired.

use super::object::Object;
use tribunal_checker::history::{Datum, Function, OpId, Outcome};
use tribunal_claims::Because;

/// Why an acquire or release of a mutex does not fit.
pub(super) fn of_mutex(ops: &Object<'_>) -> Option<Because> {
    let (history, stuck) = (ops.history, ops.stuck);
    if history.function(stuck) == Function::Release {
        // Holds may be nested, and attempts may have been refused.
        let mine = |ops: Vec<OpId>| {
            let counts = |op: &&OpId| {
                history.client(**op) == history.client(stuck) && history.answer(**op) != Some(false)
            };
            ops.iter().filter(counts).count()
        };
        let held = mine(ops.possible(Function::Acquire)) > mine(ops.certain(Function::Release));
        return (!held).then_some(Because::NotHeld);
    }
    // A hold is not certain if its lease may have ended, or a release of its client may have come in between.
    let may_be_over = |hold: OpId, when: OpId| {
        let until = history.until(hold);
        let ends = |&end: &OpId| history.micro(end).value.as_small_int() == until;
        let is_own =
            |&release: &OpId| history.client(release) == history.client(hold) && !ops.before(release, hold);

        let expiries = ops.with(Function::Expire).filter(|_| until.is_some()).filter(ends);
        expiries.chain(ops.with(Function::Release).filter(is_own)).any(|end| !ops.before(when, end))
    };
    // Each was acquired before the other was released.
    let end = release_of(ops, stuck);
    let holder = ops.with(Function::Acquire).find(|&other| {
        history.outcome(other) == Outcome::Ok
            && history.answer(other) != Some(false)
            && !may_be_over(other, stuck)
            && (ops.before(other, stuck) || !may_be_over(stuck, other))
            && history.client(other) != history.client(stuck)
            && !(history.shared(other) && history.shared(stuck))
            && release_of(ops, other).is_none_or(|release| ops.before(stuck, release))
            && end.is_none_or(|release| ops.before(other, release))
    })?;
    let is_later = ops.before(holder, stuck);
    let releases = release_of(ops, holder).into_iter().chain(end.filter(|_| !is_later)).collect();
    Some(Because::Held { holder, releases, is_later })
}

/// The release that ends a hold, whatever is known of its outcome.
fn release_of(ops: &Object<'_>, acquire: OpId) -> Option<OpId> {
    let history = ops.history;
    let own = history.program_order(history.process(acquire)).iter().copied();
    own.skip_while(|&op| op != acquire)
        .skip(1)
        .find(|&op| history.function(op) == Function::Release && ops.others.contains(&op))
}

/// Why an acquire or release of a semaphore does not fit.
pub(super) fn of_semaphore(ops: &Object<'_>) -> Option<Because> {
    let (history, stuck) = (ops.history, ops.stuck);
    let is_one = |op: OpId| {
        history.function(op) != Function::Expire && history.permits(op).is_none_or(|permits| permits == 1)
    };
    if !ops.others.iter().chain([&stuck]).all(|&op| is_one(op) && history.answer(op) != Some(false)) {
        return None;
    }
    let permits = match ops.initial() {
        Some(Datum::Null) => 1,
        Some(Datum::Int(permits)) => usize::try_from(permits).ok()?,
        _ => return None,
    };
    let [taken, given] = match history.function(stuck) {
        Function::Acquire => [ops.certain(Function::Acquire), ops.possible(Function::Release)],
        _ => [ops.possible(Function::Acquire), ops.certain(Function::Release)],
    };
    let operations = [&taken[..], &given].concat();
    match history.function(stuck) {
        Function::Acquire if taken.len() >= permits + given.len() => {
            Some(Because::NoPermit { permits, operations })
        }
        Function::Release if given.len() >= taken.len() => Some(Because::NoneTaken { operations }),
        _ => None,
    }
}
