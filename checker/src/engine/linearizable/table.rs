//! The rows of the tables, and the loop that asks them about a part.

use super::compiled::Compiled;
use super::premises::Premise;
use super::shape::{Shape, Share};
use super::{Budgets, FLOOR, procedures};
use crate::engine::judgement::CheckError;
use crate::engine::total_order::answer::{Answer, DeadEnd};
use crate::engine::total_order::part::{Ask, Part};
use crate::engine::total_order::{DIRECT, SEARCH};
use crate::limits::{applies, is_left_out, search_by};
use crate::spec::{Decoder, SpecError};
use std::convert::Infallible;

/// A procedure, and when it is asked.
pub(super) struct Row {
    /// Its name in [`PROCEDURES`](crate::engine::PROCEDURES).
    name: &'static str,
    premises: &'static [Premise],
    share: Share,
    decide: Decide,
    /// The same procedure for typed calls.
    typed: Option<Search>,
}

/// Runs a procedure for so many steps. `None` passes the question on to the next row.
type Decide = fn(&mut Question<'_, '_>, u64) -> Result<Option<Answer>, CheckError>;

/// The procedures that need only the steps of a data type.
#[derive(Clone, Copy)]
pub(crate) enum Search {
    Factored,
    Recent,
    Complete,
}

pub(super) const fn row(
    name: &'static str,
    premises: &'static [Premise],
    share: Share,
    decide: Decide,
) -> Row {
    Row { name, premises, share, decide, typed: None }
}

impl Row {
    pub(super) const fn typed(self, search: Search) -> Self {
        Self { typed: Some(search), ..self }
    }

    /// The answer that `run` finds within the row's steps, if the row applies.
    fn ask<C, E>(
        &self,
        shape: Shape<'_>,
        run: impl FnOnce(u64) -> Result<Option<Answer<C>>, E>,
    ) -> Result<Option<Answer<C>>, E> {
        let is_off = self.share != Share::Last && is_left_out(self.name);
        if is_off || !applies(self.name, self.premises, |holds| holds(&shape)) {
            return Ok(None);
        }

        let has_answer = |found: &_| matches!(found, Ok(Some(Answer::Order(_) | Answer::Conflict(_))));
        let found = search_by(self.name, has_answer, || run(shape.steps_for(self.share)))?;
        Ok(found.filter(|answer| self.share != Share::Short || !answer.is_out_of_budget()))
    }
}

/// The answer for a part, and how it was found.
pub(crate) struct Decided {
    pub answer: Answer,
    pub method: &'static str,
    /// About so many steps of searches were taken.
    pub steps: u64,
}

/// Decides a part of a history.
///
/// # Errors
/// If the history does not fit the data type.
pub(crate) fn decide(
    part: &Part<'_>,
    decoder: &mut Decoder<'_>,
    ask: Ask,
    budgets: &Budgets,
) -> Result<Decided, CheckError> {
    Question::new(part, decoder, Shape::of(part, ask, budgets)).decide()
}

/// What a part gets in one turn.
#[derive(Clone, Copy)]
pub(super) struct Turn {
    pub ask: Ask,
    /// The plain search follows where the budget ends.
    pub has_floor: bool,
}

/// Like [`decide`], and then the floor if the turn has one.
pub(super) fn take_turn(
    part: &Part<'_>,
    decoder: &mut Decoder<'_>,
    turn: Turn,
    budgets: &Budgets,
) -> Result<Decided, CheckError> {
    let mut question = Question::new(part, decoder, Shape::of(part, turn.ask, budgets));
    let mut decided = question.decide()?;

    if turn.has_floor && decided.answer.is_out_of_budget() {
        decided.answer = question.put_to(&FLOOR)?.unwrap_or(decided.answer);
    }
    Ok(decided)
}

/// Decides a part of typed calls. `run` runs a search for so many steps.
pub(crate) fn decide_typed(
    shape: Shape<'_>,
    run: &mut dyn FnMut(Search, u64) -> Option<Answer<DeadEnd>>,
) -> Answer<DeadEnd> {
    for row in procedures(shape.kind) {
        if let Some(search) = row.typed
            && let Ok(Some(answer)) = row.ask(shape, |steps| Ok::<_, Infallible>(run(search, steps)))
        {
            return answer;
        }
    }
    unreachable!("the last row of a table is typed, and always answers")
}

/// A part, what is asked about it, and what the rows share.
pub(super) struct Question<'a, 'h> {
    pub part: &'a Part<'a>,
    pub decoder: &'a mut Decoder<'h>,
    pub shape: Shape<'a>,
    /// About so many steps of searches were taken.
    pub steps: u64,
    compiled: Option<Compiled<'a>>,
}

impl<'a, 'h> Question<'a, 'h> {
    pub(super) fn new(part: &'a Part<'a>, decoder: &'a mut Decoder<'h>, shape: Shape<'a>) -> Self {
        Self { part, decoder, shape, steps: 0, compiled: None }
    }

    /// Asks one row after the other, until one has an answer.
    pub(super) fn decide(&mut self) -> Result<Decided, CheckError> {
        for row in procedures(self.part.kind) {
            if let Some(answer) = self.put_to(row)? {
                let method = if row.share == Share::Direct { DIRECT } else { SEARCH };
                return Ok(Decided { answer, method, steps: self.steps });
            }
        }
        unreachable!("the last row of a table has no premises, and always answers")
    }

    fn put_to(&mut self, row: &Row) -> Result<Option<Answer>, CheckError> {
        row.ask(self.shape, |steps| (row.decide)(self, steps))
    }

    /// The part as the complete search takes it.
    ///
    /// # Errors
    /// If an operation does not fit the data type.
    pub(super) fn compiled(&mut self) -> Result<&Compiled<'a>, SpecError> {
        let compiled = self.compiled.take().map_or_else(|| Compiled::new(self.part, self.decoder), Ok)?;
        Ok(self.compiled.insert(compiled))
    }
}
