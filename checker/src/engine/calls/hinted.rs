//! The order that the system itself reports, or that of the calls on registers, tried before any search.
//!
//! Problem: many systems report the position of an operation (a revision, an offset), and searching for a known order is a waste.
//! Algorithm: sort the calls by their hints, and replay that order. Soundness: the order is accepted only if it is a view of the
//! model. The replay checks each step: it must be legal, in program order, and for linearizability in real-time order.
//! Completeness is not a goal: all other cases go to the search. Complexity: O(n log n), and n steps of the specification for
//! each state that a non-deterministic type may be in.

use super::Call;
use super::replay::{Replayed, replay};
use super::typed::TypedProblem;
use crate::history::{OpId, Outcome};
use crate::limits::Meter;
use crate::model::Model;
use crate::problem::calls::{Timing, parts_of};
use crate::spec::SequentialSpec;
use rustc_hash::FxHashMap;
use tribunal_base::sort::Sort;

/// The order of the hints, if every `ok` call has one and the order is a view. A call of unknown outcome without a hint is assumed
/// not to have happened. A `guess` replaces the hints, unless it is empty.
pub(super) fn view<S: SequentialSpec>(
    spec: &S,
    calls: &[Call<S::Op, S::Ret>],
    problem: &TypedProblem<'_>,
    guess: &[OpId],
) -> Option<Vec<OpId>> {
    let guessed = if guess.is_empty() { Vec::new() } else { hints_of(guess, problem) };
    let hint = |call: u32| {
        if let Some(&hint) = guessed.get(call as usize) {
            return hint;
        }
        let Call { op, ret, outcome, .. } = &calls[call as usize];
        let ret = ret.as_ref().filter(|_| *outcome == Outcome::Ok);
        // An observer comes after the change that it has seen.
        Some((spec.order_hint(op, ret)?, spec.observes(op, ret)))
    };

    by_hints(problem, &hint).filter(|view| {
        let meter = Meter::start(problem.limits);
        replay(spec, calls, view, &parts_of(spec, calls), &meter, &mut |_, _| {}) == Replayed::Legal
    })
}

/// The places of the calls in an order. An `ok` call that it leaves out, such as an acquire, follows the previous one of its process.
fn hints_of(
    guess: &[OpId],
    TypedProblem { calls, order, .. }: &TypedProblem<'_>,
) -> Vec<Option<(i64, bool)>> {
    let mut hints = vec![None; calls.len()];
    (0..).zip(guess).for_each(|(place, op)| hints[op.index()] = Some((place, false)));

    for process in order.chunk_by(|&a, &b| calls[a as usize].process == calls[b as usize].process) {
        let mut last = -1;
        for &call in process.iter().filter(|&&call| calls[call as usize].outcome == Outcome::Ok) {
            last = hints[call as usize].get_or_insert((last, true)).0;
        }
    }
    hints
}

fn by_hints(
    &TypedProblem { calls, model, order, .. }: &TypedProblem<'_>,
    hint: &dyn Fn(u32) -> Option<(i64, bool)>,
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
    let kept =
        in_program_order(calls, order, &view) && (model == Model::Sequential || in_real_time(calls, &view));
    kept.then(|| view.into_iter().map(OpId).collect())
}

fn in_program_order(calls: &[Timing], order: &[u32], view: &[u32]) -> bool {
    let place: FxHashMap<u32, usize> = view.iter().enumerate().map(|(at, &call)| (call, at)).collect();
    let mut last: Option<(u64, usize)> = None;
    order.iter().filter_map(|call| Some((&calls[*call as usize], *place.get(call)?))).all(|(call, place)| {
        // A call of unknown outcome precedes nothing.
        let before = if call.outcome == Outcome::Ok { last.replace((call.process, place)) } else { last };
        before.is_none_or(|before| before.0 != call.process || before.1 < place)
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
