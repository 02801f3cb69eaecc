//! Turns with growing budgets, so that no procedure and no component keeps a cheaper one waiting.
//!
//! In a turn, every open component gets the same number of steps: for its objects alone, and then for all together. A view of a
//! component gives a view of each object. So a violated object refutes the component, and is much easier to search. The procedures
//! for the whole history get as many steps. When only one question is left, it gets whatever the limits allow.

use super::premises::fits_solver;
use super::table::{Question, Row};
use super::{Budgets, FLOOR, WHOLE, refute};
use crate::engine::judgement::CheckError;
use crate::engine::total_order::answer::Answer;
use crate::engine::total_order::part::{Ask, Part};
use crate::evidence::Refutation;
use crate::history::OpId;
use crate::limits::Stop;
use crate::sync;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

/// A view of everything, or the refutation of the first violated component.
///
/// # Errors
/// If the history does not fit the data type.
pub(super) fn run(
    whole: Part<'_>,
    components: &[Vec<OpId>],
    budgets: &Budgets,
) -> Result<Answer<Refutation>, CheckError> {
    let mut components: Vec<_> = components.iter().map(|ops| Component::new(Part { ops, ..whole })).collect();
    let mut rows: Vec<&Row> = WHOLE.iter().collect();
    let mut steps = budgets.full_turn.steps(whole.history.len());

    for turn in 0_u32.. {
        let open = components.iter().filter(|component| component.is_open).count();
        if open == 0 {
            break;
        }

        // The first turn decides nearly every short history.
        if (turn > 0 || whole.history.len() > budgets.few_operations)
            && let Some(answer) = all_at_once(whole, &mut rows, steps, budgets)?
        {
            return Ok(answer);
        }

        let is_alone = turn > 0 && open == 1 && rows.is_empty();
        for component in components.iter_mut().filter(|component| component.is_open) {
            let is_last = is_alone && (turn > budgets.shared_turns || !fits_solver(&component.part));
            match component.take_turn(steps, is_last, budgets)? {
                conflict @ Answer::Conflict(_) => return Ok(conflict),
                answer => component.answer = answer,
            }
        }
        steps = steps.saturating_mul(budgets.growth);
    }

    let answers = components.into_iter().map(|component| component.answer);
    Ok(Answer::of_all(answers).map_order(|views| views.concat()))
}

/// Asks the rows for the whole history, and keeps those that may have an answer in a longer turn.
fn all_at_once(
    whole: Part<'_>,
    rows: &mut Vec<&Row>,
    steps: u64,
    budgets: &Budgets,
) -> Result<Option<Answer<Refutation>>, CheckError> {
    for row in std::mem::take(rows) {
        let mut question = Question::new(whole, Ask::Within(steps), budgets);
        let is_last = question.steps_for(row.share) >= budgets.longest_shortcut.steps(whole.history.len());

        match question.put_to_row(row)? {
            Some(answer) if answer.is_out_of_budget() && is_last => {}
            Some(answer) if answer.is_out_of_budget() => rows.push(row),
            Some(answer) => return Ok(Some(answer.map_conflict(|clue| refute(whole, clue, budgets)))),
            None => {}
        }
    }
    Ok(None)
}

struct Component<'a> {
    part: Part<'a>,
    open_objects: Vec<Vec<OpId>>,
    is_new: bool,
    /// Whether a longer turn may decide it.
    is_open: bool,
    answer: Answer<Refutation>,
}

impl<'a> Component<'a> {
    fn new(part: Part<'a>) -> Self {
        Self {
            part,
            open_objects: part.objects().into_iter().filter(|ops| ops.len() < part.ops.len()).collect(),
            is_new: true,
            is_open: true,
            answer: Answer::Open(Stop::Budget, String::new()),
        }
    }

    fn take_turn(
        &mut self,
        steps: u64,
        is_last: bool,
        budgets: &Budgets,
    ) -> Result<Answer<Refutation>, CheckError> {
        // The incomplete searches of a full turn may take many times as long as the plain search of few operations.
        if self.is_new && self.part.ops.len() <= budgets.few_operations {
            let answer = self.decide(steps.div_ceil(budgets.growth.pow(2)), false, budgets)?;
            if !answer.is_out_of_budget() {
                return Ok(answer);
            }
        }
        self.decide(steps, is_last, budgets)
    }

    fn decide(
        &mut self,
        steps: u64,
        is_last: bool,
        budgets: &Budgets,
    ) -> Result<Answer<Refutation>, CheckError> {
        // The turn grows with the length of the history, so the objects of a long component share it.
        let is_long = self.part.ops.len() > budgets.few_operations;
        let shares =
            if is_long { (self.open_objects.len() as u64).clamp(1, budgets.growth.pow(2)) } else { 1 };
        if let Some(answer) = each_alone(self.part, &mut self.open_objects, steps / shares, budgets)? {
            self.is_open = false;
            return Ok(answer);
        }

        let ask = if is_last && self.open_objects.is_empty() { Ask::Verdict } else { Ask::Within(steps) };
        let mut question = Question::new(self.part, ask, budgets);
        let mut answer = question.decide()?;
        if std::mem::take(&mut self.is_new) && answer.is_out_of_budget() {
            answer = question.put_to(FLOOR)?.unwrap_or(answer);
        }

        self.is_open = answer.is_out_of_budget() && ask.steps(budgets.quick) < u64::MAX;
        Ok(answer.map_conflict(|clue| refute(self.part, clue, budgets)))
    }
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
