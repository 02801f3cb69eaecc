//! The verdict of a spec's steps on one order of all calls.

use super::hinted;
use super::typed::{self, TypedProblem};
use crate::engine::judgement::Judgement;
use crate::engine::total_order::SEARCH;
use crate::evidence::{Refutation, Witness};
use crate::history::OpId;
use crate::limits::Limits;
use crate::model::Model;
use crate::problem::calls::{Attempts, Call, CallError, Searched, Term, program_order, timings};
use crate::spec::{SequentialSpec, SpecKind};
use crate::verdict::Decision;
use tribunal_base::threads::in_pool;

/// How far a search goes.
#[derive(Clone, Copy)]
pub(super) enum Effort<'a> {
    /// A few steps for each call.
    Brief,
    /// To its end, after it has tried this order.
    Full(&'a [OpId]),
    /// At most so many steps, without the spec's reads.
    WithoutReads(u64),
}

pub(super) fn by_steps<'a, S: SequentialSpec<Op = Term<'a>, Ret = Term<'a>>>(
    spec: &S,
    searched: Searched<'_, 'a>,
    model: Model,
    limits: &Limits,
    effort: Effort<'_>,
) -> Result<Judgement, CallError> {
    let verdict = match searched {
        Searched::Plain(calls) => return search(spec, &calls, model, limits, effort),
        Searched::CutOff(calls) => match search(&Attempts(spec), &calls, model, limits, effort)?.verdict {
            Decision::Consistent(Witness::View(view)) => {
                Decision::Consistent(Witness::View(Attempts(spec).happened_by_parts(&calls, &view)))
            }
            verdict => verdict,
        },
        Searched::Clash(clash) => Decision::Violated(Refutation::Versions {
            operations: clash.calls.into_iter().map(OpId::from_index).collect(),
            revision: -1,
            text: clash.text.into(),
        }),
    };
    Ok(Judgement::new(model, SpecKind::Custom, verdict, SEARCH))
}

/// Searches for one order of calls in which crashes play no part any more.
fn search<S: SequentialSpec>(
    spec: &S,
    calls: &[Call<S::Op, S::Ret>],
    model: Model,
    limits: &Limits,
    effort: Effort<'_>,
) -> Result<Judgement, CallError> {
    let (budget, guess) = match effort {
        Effort::Brief => (typed::brief_budget(calls.len()), &[][..]),
        Effort::Full(guess) => (u64::MAX, guess),
        Effort::WithoutReads(most) => (most, &[][..]),
    };
    let trusts_reads = !matches!(effort, Effort::WithoutReads(_));

    let searched = if model.is_recovery() { Model::Linearizable } else { model };
    let timings = timings(calls);
    let problem = TypedProblem {
        calls: &timings,
        model: searched,
        order: &program_order(&timings)?,
        limits,
        budget,
        trusts_reads,
    };

    let hinted = if trusts_reads { hinted::view(spec, calls, &problem, guess) } else { None };
    let is_replayed = hinted.is_some();
    let verdict = match hinted {
        Some(view) => Decision::Consistent(Witness::View(view)),
        None => in_pool(limits.threads, || typed::decide(spec, calls, &problem)),
    };

    let judgement = Judgement { is_replayed, ..Judgement::new(model, SpecKind::Custom, verdict, SEARCH) };
    spec.fault().map_or(Ok(judgement), |message| Err(CallError::Spec { message }))
}
