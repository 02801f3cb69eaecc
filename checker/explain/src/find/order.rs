//! The order that leads up to a misfit, as a claim.

use super::Claims;
use super::reasons::object::is_only_order;
use crate::subject::Subject;
use std::collections::HashSet;
use tribunal_checker::history::{Datum, OpId, Outcome};
use tribunal_checker::spec::on_object_of;
use tribunal_checker::steps::Steps;
use tribunal_claims::{Change, Claim, Order};

/// The states after this many of the last steps before the misfit are reported, and after as many of the last changes.
const REPORTED: usize = 100;

/// A user's spec is asked for its words only after so many steps, because its whole state is copied in each.
const REPLAYED: usize = 2_000;

/// Claims the order, with its states from the first shown operation on. Returns whether it was kept.
pub(super) fn add(subject: Subject<'_>, steps: &Steps, shown: &[OpId], claims: &mut Claims<'_>) -> bool {
    let Subject { history, spec, .. } = subject;
    let Steps { misfit, behind, unfit, ref order, .. } = *steps;

    let on_object = on_object_of(history, spec, misfit);
    let is_due = |op: &&OpId| {
        history.outcome(**op) == Outcome::Ok
            && (!subject.has_time() || history.end(**op) < history.start(misfit))
    };
    let is_whole = on_object.iter().filter(is_due).all(|op| steps.operations.binary_search(op).is_ok());

    let begin = shown.iter().map(|&op| history.start(op)).min().unwrap_or(i64::MIN);
    let from = steps.moments.partition_point(|&moment| moment < begin).min(behind.saturating_sub(REPORTED));
    let changed: Vec<usize> = (from..order.len()).filter(|&step| steps.changes(step)).collect();
    let first_reported = changed.partition_point(|&step| step < behind).saturating_sub(REPORTED + 1);
    let first_drawn =
        changed.partition_point(|&step| steps.moments.get(step).is_some_and(|&moment| moment < begin));

    let change = |(number, &step): (usize, &usize)| {
        let op = order[step];
        let is_reported = number >= first_reported || number + 1 == first_drawn || shown.contains(&op);
        let at =
            steps.moments.get(step).copied().filter(|at| (history.start(op)..=history.end(op)).contains(at));
        Change { step, at, left: is_reported.then(|| steps.snapshot(step + 1).into()) }
    };

    let placed = tribunal_base::sort::sorted(order.iter().copied(), |op| op);
    let unused =
        steps.operations.iter().copied().filter(|op| *op != misfit && placed.binary_search(op).is_err());
    claims.assert(Claim::Order(Order {
        misfit,
        steps: order.clone(),
        unused: unused.collect(),
        pending: steps.pending.clone(),
        is_whole,
        is_only: is_whole && subject.has_time() && is_only_order(history, &on_object, misfit),
        behind,
        unfit,
        from,
        first: steps.snapshot(from).into(),
        changes: changed.iter().enumerate().map(change).collect(),
        answers: steps.answers.clone(),
        refusal: refusal(subject, steps),
    }))
}

/// What a user's spec says about the misfit after the last step.
fn refusal(subject: Subject<'_>, steps: &Steps) -> Option<String> {
    let history = subject.history;
    let spec = history
        .custom_type()
        .filter(|_| steps.order.len() <= REPLAYED && steps.unfit <= steps.order.len())?
        .afresh();

    let mut states =
        vec![spec.initial(&history.values().get(history.default_initial()).unwrap_or(Datum::Null))];
    for &op in steps.order.iter().filter(|&&op| !history.changed_nothing(op)) {
        let result = history.custom_result(op).filter(|_| !steps.pending.contains(&op));
        let (call, mut next) = (history.custom_call(op)?, Vec::new());
        for state in &states {
            spec.timed_step(state, &call, history.call_times(op), result.as_ref(), &mut next);
        }
        let mut seen = HashSet::new();
        next.retain(|state| seen.insert(state.clone()));
        states = next;
    }
    spec.explain(
        states.first()?,
        &history.custom_call(steps.misfit)?,
        history.custom_result(steps.misfit).as_ref(),
    )
}
