//! The turns of a component: each of its objects alone, and then all together, with growing budgets.
//!
//! A view of a component gives a view of each object. So a violated object refutes the component, and is much easier to search.

use super::table::Question;
use super::{Budgets, FLOOR, refute};
use crate::engine::judgement::CheckError;
use crate::engine::total_order::answer::Answer;
use crate::engine::total_order::part::{Ask, Part};
use crate::evidence::Refutation;
use crate::history::OpId;
use crate::spec::{Object, object_of};
use crate::{sort, sync};
use rustc_hash::FxHashMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

/// Which turns are taken.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Phase {
    /// Those up to the first full one.
    Short,
    /// Those from the first full one on, until a limit is reached.
    Long,
}

/// The answer for each component, or only for the first violated one.
///
/// # Errors
/// If the history does not fit the data type.
pub(super) fn run(
    whole: Part<'_>,
    components: &[Vec<OpId>],
    phase: Phase,
    budgets: &Budgets,
) -> Result<Vec<Answer<Refutation>>, CheckError> {
    let mut answers = Vec::with_capacity(components.len());
    for ops in components {
        match component(Part { ops, ..whole }, phase, budgets)? {
            conflict @ Answer::Conflict(_) => return Ok(vec![conflict]),
            answer => answers.push(answer),
        }
    }
    Ok(answers)
}

fn component(part: Part<'_>, phase: Phase, budgets: &Budgets) -> Result<Answer<Refutation>, CheckError> {
    let full = budgets.full_turn.steps(part.history.len());
    let most = if phase == Phase::Short { full } else { u64::MAX };
    let mut has_floor = phase == Phase::Short;
    let mut open = objects(part);

    // The incomplete searches of a full turn may take many times as long as the plain search of few operations.
    let starts_short = has_floor && part.ops.len() <= budgets.few_operations;
    let mut steps = if starts_short { full.div_ceil(budgets.growth) } else { full };

    loop {
        if let Some(answer) = each_alone(part, &mut open, steps, budgets)? {
            return Ok(answer);
        }

        let ask = if open.is_empty() && phase == Phase::Long { Ask::Verdict } else { Ask::Within(steps) };
        let mut question = Question::new(part, ask, budgets);
        let mut answer = question.decide()?;
        if std::mem::take(&mut has_floor) && answer.is_out_of_budget() {
            answer = question.put_to(FLOOR)?.unwrap_or(answer);
        }

        if !answer.is_out_of_budget() || ask.steps(budgets.quick) >= most {
            return Ok(answer.map_conflict(|clue| refute(part, clue, budgets)));
        }
        steps = steps.saturating_mul(budgets.growth);
    }
}

/// The operations of each object, the smallest first; nothing if there is only one object.
fn objects(part: Part<'_>) -> Vec<Vec<OpId>> {
    let mut objects: FxHashMap<Option<Object>, Vec<OpId>> = FxHashMap::default();
    for &op in part.ops {
        objects.entry(object_of(part.history, part.kind, op)).or_default().push(op);
    }

    let mut objects: Vec<_> = objects.into_values().filter(|ops| ops.len() < part.ops.len()).collect();
    sort::by(&mut objects, |a, b| (a.len(), a[0]).cmp(&(b.len(), b[0])));
    objects
}

/// Removes the objects that have a view. The first one that is violated, or that a limit ends, has the answer for the component.
fn each_alone(
    part: Part<'_>,
    open: &mut Vec<Vec<OpId>>,
    steps: u64,
    budgets: &Budgets,
) -> Result<Option<Answer<Refutation>>, CheckError> {
    let answered = Arc::new(AtomicUsize::new(usize::MAX));
    let room = || part.meter.of_parts(&answered);

    let stay_open = sync::try_map_with(open.len(), room, |meter, at| {
        meter.begin_part(at);
        match Question::new(Part { ops: &open[at], meter, ..part }, Ask::Within(steps), budgets).decide() {
            Ok(Answer::Order(_)) => Ok(false),
            Ok(answer) if answer.is_out_of_budget() => Ok(true),
            found => {
                answered.fetch_min(at, Ordering::Relaxed);
                Err((at, found))
            }
        }
    });

    match stay_open {
        Ok(stay) => {
            *open = open.drain(..).zip(stay).filter_map(|(ops, stays)| stays.then_some(ops)).collect();
            Ok(None)
        }
        Err((at, found)) => {
            Ok(Some(found?.map_conflict(|clue| refute(Part { ops: &open[at], ..part }, clue, budgets))))
        }
    }
}
