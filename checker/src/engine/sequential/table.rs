//! The rows of the tables, and the loop that asks them.

use super::{Budgets, COMPONENT, Weaker};
use crate::engine::judgement::CheckError;
use crate::engine::total_order::answer::Answer;
use crate::engine::total_order::part::{Ask, Part};
use crate::limits::{self, applies, is_left_out, search_by};
use crate::spec::SpecKind;

/// A procedure, and when it is asked.
pub(super) struct Row {
    /// Its name in [`PROCEDURES`](crate::engine::PROCEDURES).
    pub name: &'static str,
    pub types: fn(SpecKind) -> bool,
    pub premises: &'static [Premise],
    pub share: Share,
    /// Runs it for so many steps.
    pub decide: fn(&mut Question<'_>, u64) -> Passes,
}

pub(super) type Premise = limits::Premise<fn(&Question<'_>) -> bool>;

/// `None` passes the question on to the next row.
pub(super) type Passes = Result<Option<Answer>, CheckError>;

/// How many steps a row may take.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Share {
    /// Its work does not depend on the turn.
    Own,
    /// As many as the caller allows.
    Asked,
    /// An eighth of that, because each of its steps draws many consequences.
    Eighth,
    /// Four times as many, which take as long as an incomplete search without progress.
    Fourfold,
    /// A few for each operation.
    Short,
    /// As many as the caller allows. No row comes after it, so it cannot be left out.
    Last,
}

/// What is asked about a part. For the rows that take the whole history, the part lists no operations.
pub(super) struct Question<'a> {
    pub part: Part<'a>,
    pub ask: Ask,
    pub budgets: &'a Budgets,
    pub weaker: Option<Weaker>,
    /// What the rows have cost a shrinker.
    pub steps: u64,
}

impl<'a> Question<'a> {
    pub(super) fn new(part: Part<'a>, ask: Ask, budgets: &'a Budgets) -> Self {
        Self { part, ask, budgets, weaker: None, steps: 0 }
    }

    /// Decides a component, or one of its objects.
    pub(super) fn decide(&mut self) -> Result<Answer, CheckError> {
        Ok(self.put_to(COMPONENT)?.expect("the last row has no premises, and always answers"))
    }

    /// Asks one row after the other, until one has an answer. A row that uses up its steps never takes the turn of a later one.
    pub(super) fn put_to(&mut self, table: &[Row]) -> Passes {
        for row in table {
            match self.put_to_row(row)? {
                Some(answer) if row.share != Share::Last && answer.is_out_of_budget() => {}
                None => {}
                answer => return Ok(answer),
            }
        }
        Ok(None)
    }

    pub(super) fn put_to_row(&mut self, row: &Row) -> Passes {
        let is_off = || row.share != Share::Last && is_left_out(row.name);
        if !(row.types)(self.part.kind) || is_off() || !applies(row.name, row.premises, |holds| holds(self)) {
            return Ok(None);
        }

        let steps = self.steps_for(row.share);
        let has_answer = |found: &Passes| matches!(found, Ok(Some(answer)) if !answer.is_open());
        search_by(row.name, has_answer, || (row.decide)(self, steps))
    }

    pub(super) fn steps_for(&self, share: Share) -> u64 {
        let asked = self.ask.steps(self.budgets.quick);
        match share {
            Share::Eighth if asked < u64::MAX => asked / 8,
            Share::Fourfold => asked.saturating_mul(4),
            Share::Short if self.part.ops.is_empty() => {
                self.budgets.short_search.steps(self.part.history.len())
            }
            Share::Short => self.budgets.short_search.steps(self.part.ops.len()),
            _ => asked,
        }
    }
}
