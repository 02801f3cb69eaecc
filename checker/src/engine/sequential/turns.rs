//! Turns with growing budgets, so that no procedure and no component keeps a cheaper one waiting.
//!
//! In a turn, every open component gets the same number of steps: for its objects alone, and then for all together. A view of a
//! component gives a view of each object. So a violated object refutes the component, and is much easier to search. The procedures
//! for the whole history get as many steps. When only one question is left, it gets whatever the limits allow.

use super::premises::fits_solver;
use super::table::{Passes, Question, Row};
use super::{Budgets, FLOOR, OPENING, WHOLE, refute};
use crate::engine::judgement::CheckError;
use crate::engine::lanes::Lanes;
use crate::engine::leads;
use crate::engine::total_order::answer::Answer;
use crate::engine::total_order::part::{Ask, Part};
use crate::evidence::Refutation;
use crate::history::OpId;
use crate::limits::{Meter, Stop};
use crate::model::Model;
use crate::spec::SpecKind;
use tribunal_base::threads::race;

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
    let mut turn = Turn { whole, budgets, number: 0, steps: budgets.full_turn.steps(whole.history.len()) };

    while components.iter().any(|component| component.is_open) {
        if let Some(answer) = turn.take(&mut rows, &mut components)? {
            return Ok(answer);
        }
        if whole.kind == SpecKind::Register && components.iter().any(|component| component.is_open) {
            leads::check_prefixes(whole.history, Model::Sequential);
        }
        turn = Turn { number: turn.number + 1, steps: turn.steps.saturating_mul(budgets.growth), ..turn };
    }

    let answers = components.into_iter().map(|component| component.answer);
    Ok(Answer::of_all(answers).map_order(|views| views.concat()))
}

/// The answer for the whole history, if there is one yet.
type Decided = Result<Option<Answer<Refutation>>, CheckError>;

#[derive(Clone, Copy)]
struct Turn<'a> {
    whole: Part<'a>,
    budgets: &'a Budgets,
    number: u32,
    steps: u64,
}

/// What a thread has found ahead of time.
enum Ahead<'a> {
    Row(Passes),
    Components(Decided, Vec<Component<'a>>),
}

impl<'a> Turn<'a> {
    /// Asks the rows for the whole history, and then the components. The rows that may have an answer in a longer turn stay open.
    fn take(self, open: &mut Vec<&Row>, components: &mut Vec<Component<'_>>) -> Decided {
        let Self { whole, budgets, .. } = self;
        let is_long = whole.history.len() > budgets.few_operations;
        let mut lanes = Lanes::new(whole.meter);

        // The first turn decides nearly every short history without the rows.
        let rows = if self.number > 0 || is_long { std::mem::take(open) } else { Vec::new() };
        for (number, &row) in rows.iter().enumerate() {
            // A failure of a user's spec in one search would end all others.
            if is_long && whole.kind != SpecKind::Custom && (self.number > 0 || !open.is_empty()) {
                lanes.run(
                    number..rows.len() + 1,
                    |number, meter| self.ahead(rows.get(number).copied(), components, meter),
                    |found| matches!(found, Ahead::Row(Ok(Some(answer))) if !answer.is_open()),
                );
            }

            let mut question = self.question();
            let is_last =
                question.steps_for(row.share) >= budgets.longest_shortcut.steps(whole.history.len());
            let found = match lanes.take(number) {
                Some(Ahead::Row(found)) => found,
                _ => question.put_to_row(row),
            };
            match found? {
                Some(answer) if answer.is_out_of_budget() && is_last => {}
                Some(answer) if answer.is_out_of_budget() => open.push(row),
                Some(answer) => return Ok(Some(answer.map_conflict(|clue| refute(whole, clue, budgets)))),
                None => {}
            }
        }

        let is_alone = self.number > 0
            && open.is_empty()
            && components.iter().filter(|component| component.is_open).count() == 1;
        if !is_alone && let Some(Ahead::Components(decided, after)) = lanes.take(rows.len()) {
            *components = after;
            return decided;
        }
        self.of_components(components, is_alone)
    }

    fn question(self) -> Question<'a> {
        Question::new(self.whole, Ask::Within(self.steps), self.budgets)
    }

    /// Asks a row, or else a copy of the components.
    fn ahead<'c>(self, row: Option<&Row>, components: &[Component<'c>], meter: &Meter) -> Ahead<'c> {
        let turn = Turn { whole: Part { meter, ..self.whole }, ..self };
        if let Some(row) = row {
            return Ahead::Row(turn.question().put_to_row(row));
        }

        let mut components = components.to_vec();
        Ahead::Components(turn.of_components(&mut components, false), components)
    }

    fn of_components(self, components: &mut [Component<'_>], is_alone: bool) -> Decided {
        for component in components.iter_mut().filter(|component| component.is_open) {
            let part = Part { ops: component.ops, ..self.whole };
            let is_last = is_alone && (self.number > self.budgets.shared_turns || !fits_solver(&part));

            match component.take_turn(self, is_last)? {
                conflict @ Answer::Conflict(_) => return Ok(Some(conflict)),
                answer => component.answer = answer,
            }
        }
        Ok(None)
    }
}

#[derive(Clone)]
struct Component<'a> {
    ops: &'a [OpId],
    open_objects: Vec<Vec<OpId>>,
    is_new: bool,
    /// Whether a longer turn may decide it.
    is_open: bool,
    answer: Answer<Refutation>,
}

impl<'a> Component<'a> {
    fn new(part: Part<'a>) -> Self {
        Self {
            ops: part.ops,
            open_objects: part.objects().into_iter().filter(|ops| ops.len() < part.ops.len()).collect(),
            is_new: true,
            is_open: true,
            answer: Answer::Open(Stop::Budget, String::new()),
        }
    }

    fn take_turn(&mut self, turn: Turn<'_>, is_last: bool) -> Result<Answer<Refutation>, CheckError> {
        // The incomplete searches of a full turn may take many times as long as the plain search of few operations.
        if self.is_new && self.ops.len() <= turn.budgets.few_operations {
            let steps = turn.steps.div_ceil(turn.budgets.growth.pow(2));
            let answer = self.decide(Turn { steps, ..turn }, false)?;
            if !answer.is_out_of_budget() {
                return Ok(answer);
            }
        }
        self.decide(turn, is_last)
    }

    fn decide(&mut self, turn: Turn<'_>, is_last: bool) -> Result<Answer<Refutation>, CheckError> {
        let Turn { whole, budgets, steps, .. } = turn;
        let part = Part { ops: self.ops, ..whole };

        if self.is_new
            && let Some(answer) = Question::new(part, Ask::Within(steps), budgets).put_to(OPENING)?
        {
            self.is_open = false;
            return Ok(answer.map_conflict(|clue| refute(part, clue, budgets)));
        }

        // The turn grows with the length of the history, so the objects of a long component share it.
        let is_long = part.ops.len() > budgets.few_operations;
        let shares =
            if is_long { (self.open_objects.len() as u64).clamp(1, budgets.growth.pow(2)) } else { 1 };
        if let Some(answer) = each_alone(part, &mut self.open_objects, steps / shares, budgets)? {
            self.is_open = false;
            return Ok(answer);
        }

        let ask = if is_last && self.open_objects.is_empty() { Ask::Verdict } else { Ask::Within(steps) };
        let mut question = Question::new(part, ask, budgets);
        let mut answer = question.decide()?;
        if std::mem::take(&mut self.is_new) && answer.is_out_of_budget() {
            answer = question.put_to(FLOOR)?.unwrap_or(answer);
        }

        self.is_open = answer.is_out_of_budget() && ask.steps(budgets.quick) < u64::MAX;
        Ok(answer.map_conflict(|clue| refute(part, clue, budgets)))
    }
}

/// Removes the objects that have a view. The first one that is violated, or that a limit ends, has the answer for the component.
fn each_alone(part: Part<'_>, open: &mut Vec<Vec<OpId>>, steps: u64, budgets: &Budgets) -> Decided {
    let decide = |(): &mut (), at: usize, meter: &Meter| {
        Question::new(Part { ops: &open[at], meter, ..part }, Ask::Within(steps), budgets).decide()
    };
    let decides =
        |found: &Result<Answer<_>, _>| !matches!(found, Ok(Answer::Order(_) | Answer::Open(Stop::Budget, _)));
    let answers = race(part.meter, open.len(), || (), decide, decides);

    for (ops, answer) in std::mem::take(open).into_iter().zip(answers) {
        let object = Part { ops: &ops, ..part };
        match answer? {
            Answer::Order(_) => {}
            answer if answer.is_out_of_budget() => open.push(ops),
            answer => return Ok(Some(answer.map_conflict(|clue| refute(object, clue, budgets)))),
        }
    }
    Ok(None)
}
