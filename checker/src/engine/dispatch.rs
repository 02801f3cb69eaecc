//! Follows a [`Plan`]: one `match` gives each task to its family of procedures.

use super::extensions::{isolation, protocols, versioned};
use super::judgement::{CheckError, Judgement, Options};
use super::related::{buffered, convergence, staleness};
use super::total_order::Subject;
use super::{linearizable, reads_from, replicated, sequential};
use crate::evidence::Witness;
use crate::history::{History, OpId};
use crate::isolation::has_lists;
use crate::limits::{Meter, SavedSearches, Stop};
use crate::model::{Guarantees, Model, clocks};
use crate::problem::plan::{Family, Plan, Task};
use crate::spec::SpecKind;
use crate::verdict::{Unknown, Verdict};
use std::sync::Arc;
use tribunal_base::threads::in_pool;

/// Where long searches keep their state, if anywhere.
pub(super) type Saved<'a> = Option<&'a Arc<SavedSearches>>;

/// The result of a plan, on the threads that the limits allow.
pub(super) fn follow(
    plan: Plan<'_>,
    options: &Options,
    saved: Saved<'_>,
    wants_witness: bool,
) -> Result<Judgement, CheckError> {
    in_pool(options.limits.threads, || {
        let (mut judgement, task) = match plan {
            Plan::Direct(task) => (solve_for(&task, options, saved, wants_witness)?, task),
            Plan::Clocked(task) => (solve_with_clocks(&task, options, saved)?, task),
            Plan::Supposed(task) => (solve_by_supposing(&task, options)?, task),
        };
        judgement.notes.extend(task.notes);
        Ok(judgement)
    })
}

fn solve(task: &Task<'_>, options: &Options, saved: Saved<'_>) -> Result<Judgement, CheckError> {
    solve_for(task, options, saved, true)
}

/// Without `wants_witness`, a pass may have [`Witness::Omitted`].
fn solve_for(
    task: &Task<'_>,
    options: &Options,
    saved: Saved<'_>,
    wants_witness: bool,
) -> Result<Judgement, CheckError> {
    let &Task { ref history, model, spec, family, .. } = task;
    let meter = Meter::start(&options.limits);
    let saving = Meter::start(&options.limits).saving(saved);
    let subject = Subject { history, kind: spec, model, meter: &saving };
    let of_verdict = |(verdict, method)| Judgement::new(model, spec, verdict, method);

    match family {
        Family::Protocol(promises, log) => protocols::judge(history, log, promises, spec, options),
        Family::Store(store) => versioned::judge(store, history, model, options),
        Family::Log(log) => Ok(versioned::judge_log(log, model, options)),
        Family::Stream(stream) => Ok(versioned::judge_stream(stream, history, model, options)),
        Family::Buffered => buffered::decide(subject, &linearizable::BUDGETS).map(of_verdict),
        Family::Versioned => versioned::judge_counted(history, model, spec, &meter).map(of_verdict),
        Family::Levels => {
            linearizable::decide(Subject { meter: &meter, ..subject }, &linearizable::BUDGETS).map(of_verdict)
        }
        Family::Isolation(level) => isolation::judge(history, model, level, spec, options, saved),
        Family::Convergence => convergence::judge(history, spec, options),
        Family::Staleness => staleness::judge(history, model, spec, options),
        Family::ReadsFrom => reads_from::judge(history, model, spec, options, saved, wants_witness),
        Family::Replicated => replicated::judge(history, model, spec, options, wants_witness),
        Family::TotalOrder if model == Model::Sequential => {
            sequential::decide(subject, &sequential::BUDGETS).map(of_verdict)
        }
        Family::TotalOrder => linearizable::decide(subject, &linearizable::BUDGETS).map(of_verdict),
    }
}

/// Checks registers by an encoding of their vector clocks, or without them if they do not count.
fn solve_with_clocks(plain: &Task<'_>, options: &Options, saved: Saved<'_>) -> Result<Judgement, CheckError> {
    let model = plain.model;
    let is_violated = |found: &Judgement| matches!(found.verdict, Verdict::Violated(_));

    // All four guarantees have a much smaller encoding than any single one.
    let first = if let Model::Session(_) = model { Model::Session(Guarantees::ALL) } else { model };
    let Some(found) = solve_encoded(&plain.history, first, options, saved) else {
        return solve(plain, options, saved);
    };
    if !is_violated(&found) {
        return Ok(found);
    }

    // A violation that shows without the clocks is easier to understand. But one order of everything would need a search.
    if !model.is_one_view()
        && let Some(found) = solve(plain, options, None).ok().filter(is_violated)
    {
        return Ok(found);
    }
    if first == model {
        return Ok(found);
    }
    solve_encoded(&plain.history, model, options, saved).map_or_else(|| solve(plain, options, saved), Ok)
}

/// The result of the encoding for a model, with its evidence in terms of the history. `None` if the clocks do not count.
fn solve_encoded(history: &History, model: Model, options: &Options, saved: Saved<'_>) -> Option<Judgement> {
    let (encoded, encoded_model) = clocks::encode(history, model)?;
    let task = Task::new(&encoded, encoded_model, SpecKind::Register).ok()?;
    let found = solve(&task, options, saved).ok()?;

    let verdict = match found.verdict {
        Verdict::Consistent(witness) => {
            Verdict::Consistent(Witness::Clocked { model, encoded: Box::new(witness) })
        }
        Verdict::Violated(refutation) => Verdict::Violated(refutation.clocked(history, model)),
        unknown @ Verdict::Unknown(_) => unknown,
    };
    Some(Judgement { verdict, ..found })
}

/// Checks transactions, some of which were ended by crashes. Isolation levels know no latest instants, so those are supposed.
fn solve_by_supposing(task: &Task<'_>, options: &Options) -> Result<Judgement, CheckError> {
    let &Task { ref history, model, spec, .. } = task;
    let solve_supposed = |supposed: &History| solve(&Task::new(supposed, model, spec)?, options, None);

    // Give them unlimited time to take effect. If that is not consistent, no other choice is.
    let doubtful: Vec<OpId> = history.ops().filter(|&op| history.is_doubtful(op)).collect();
    let judgement = solve_supposed(&history.supposing(doubtful.iter().map(|&op| (op, None))))?;
    if !matches!(judgement.verdict, Verdict::Consistent(_)) {
        return Ok(judgement);
    }

    let find_witness = |supposed: &History| match solve_supposed(supposed).ok()?.verdict {
        Verdict::Consistent(witness) => Some(witness),
        _ => None,
    };
    if let Some(witness) = linearizable::in_doubt::guess(history, find_witness) {
        return Ok(Judgement { verdict: Verdict::Consistent(witness), ..judgement });
    }

    // The search for one order knows latest instants, but only transactions of registers.
    if has_lists(history) {
        let progress = format!("{} transactions that a crash ended are in doubt", doubtful.len());
        return Ok(Judgement {
            verdict: Verdict::Unknown(Unknown { reason: Stop::Budget, progress }),
            ..judgement
        });
    }
    let subject = Subject { history, kind: spec, model, meter: &Meter::start(&options.limits) };
    let (verdict, method) = linearizable::decide(subject, &linearizable::BUDGETS)?;
    Ok(Judgement::new(model, spec, verdict, method))
}
