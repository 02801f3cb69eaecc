//! The order that the system itself reports, tried before any search.
//!
//! Problem: many systems report the position of an operation (a revision, an offset), and searching for a known order is a waste.
//! Algorithm: sort the calls by their hints, and replay that order. Soundness: the order is accepted only if it is a view of the
//! model. The replay checks each step: it must be legal, in program order, and for linearizability in real-time order.
//! Completeness is not a goal: all other cases go to the search. Complexity: O(n log n), and n steps of the specification for
//! each state that a non-deterministic type may be in (at most [`STATES`] states).

use super::Call;
use super::typed::TypedProblem;
use crate::history::{OpId, Outcome};
use crate::limits::Meter;
use crate::model::Model;
use crate::problem::calls::Timing;
use crate::spec::SequentialSpec;
use rustc_hash::FxHashMap;
use tribunal_base::sort::Sort;

/// How many states are followed at a time.
const STATES: usize = 64;

/// The order of the hints, if every `ok` call has one and the order is a view. A call of unknown outcome without a hint is assumed
/// not to have happened.
pub(super) fn view<S: SequentialSpec>(
    spec: &S,
    calls: &[Call<S::Op, S::Ret>],
    problem: &TypedProblem<'_>,
) -> Option<Vec<OpId>> {
    let hint = |call: u32| {
        let Call { op, ret, outcome, .. } = &calls[call as usize];
        let ret = ret.as_ref().filter(|_| *outcome == Outcome::Ok);
        // An observer comes after the change that it has seen.
        Some((spec.order_hint(op, ret)?, spec.observes(op, ret)))
    };
    by_hints(problem, &hint, &|view| is_legal(spec, calls, view, &Meter::start(problem.limits)))
}

fn by_hints(
    &TypedProblem { calls, model, order, .. }: &TypedProblem<'_>,
    hint: &dyn Fn(u32) -> Option<(i64, bool)>,
    is_legal: &dyn Fn(&[u32]) -> bool,
) -> Option<Vec<OpId>> {
    if !matches!(model, Model::Linearizable | Model::Sequential) {
        return None;
    }
    let mut hinted = Vec::new();
    for &call in order {
        let Call { outcome, start, .. } = calls[call as usize];
        match hint(call) {
            Some((hint, observes)) => hinted.push((hint, observes, start, call)),
            None if outcome == Outcome::Ok => return None,
            None => {}
        }
    }
    hinted.sort_by_rank();
    let view: Vec<u32> = hinted.iter().map(|&(.., call)| call).collect();
    let kept = in_program_order(calls, order, &view)
        && (model == Model::Sequential || in_real_time(calls, &view))
        && is_legal(&view);
    kept.then(|| view.into_iter().map(OpId).collect())
}

fn in_program_order(calls: &[Timing], order: &[u32], view: &[u32]) -> bool {
    let place: FxHashMap<u32, usize> = view.iter().enumerate().map(|(at, &call)| (call, at)).collect();
    let mut last: Option<(u64, usize)> = None;
    order.iter().filter_map(|call| Some((calls[*call as usize].process, *place.get(call)?))).all(|next| {
        let before = last.replace(next);
        before.is_none_or(|before| before.0 != next.0 || before.1 < next.1)
    })
}

fn in_real_time(calls: &[Timing], view: &[u32]) -> bool {
    let mut latest = i64::MIN;
    view.iter().all(|&call| {
        let Call { start, end, outcome, .. } = calls[call as usize];
        latest = latest.max(start);
        outcome != Outcome::Ok || latest <= end
    })
}

fn is_legal<S: SequentialSpec>(spec: &S, calls: &[Call<S::Op, S::Ret>], view: &[u32], meter: &Meter) -> bool {
    let mut states = vec![spec.initial()];
    let mut next = Vec::new();
    for &call in view {
        let Call { op, ret, outcome, .. } = &calls[call as usize];
        let ret = ret.as_ref().filter(|_| *outcome == Outcome::Ok);
        for state in &states {
            let from = next.len();
            spec.step(state, op, ret, &mut next);
            let mut at = from;
            while at < next.len() {
                if next[..at].contains(&next[at]) {
                    next.swap_remove(at);
                } else {
                    at += 1;
                }
            }
        }
        states.clear();
        std::mem::swap(&mut states, &mut next);
        if states.is_empty() || states.len() > STATES || meter.check().is_err() {
            return false;
        }
    }
    true
}
