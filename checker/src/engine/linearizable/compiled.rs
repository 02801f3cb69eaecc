//! A part in the form that the complete search needs: integers, and the meaning of its actions.

use super::factored;
use crate::engine::total_order::Pace;
use crate::engine::total_order::interval_search::context::Context;
use crate::engine::total_order::interval_search::lost_values::Tokens;
use crate::engine::total_order::interval_search::portfolio::{self, EarlyRefutation, Searched};
use crate::engine::total_order::part::Part;
use crate::engine::total_order::saving::Saving;
use crate::engine::total_order::saving::traced::Traced;
use crate::history::OpId;
use crate::limits::{Meter, Stop};
use crate::problem::transitions::optional::optional;
use crate::problem::transitions::{Actions, actions};
use crate::problem::{Problem, hints};
use crate::spec::{Decoder, Machine, SpecError};

/// A part, ready to be searched.
pub(super) struct Compiled<'a> {
    pub problem: Problem,
    actions: Box<dyn Actions>,
    pace: &'a Pace,
}

impl<'a> Compiled<'a> {
    /// Prepares a part.
    ///
    /// # Errors
    /// If an operation does not fit the data type.
    pub(super) fn new(part: &Part<'a>, decoder: &mut Decoder<'_>) -> Result<Self, SpecError> {
        let Part { history, kind, .. } = *part;
        let mut actions = if part.is_in_doubt() { optional(kind) } else { actions(kind) };
        let mut problem = part.problem(&mut |op| actions.number(decoder, op))?;
        hints::guide(&mut problem, actions.observers(), |op| history.hint(op));
        Ok(Self { problem, actions, pace: part.pace })
    }

    /// Searches until there is an answer, or the step budget is roughly used up.
    ///
    /// # Errors
    /// The limit that was reached, and how far the search had come.
    pub(super) fn solve(
        &self,
        early: EarlyRefutation<'_>,
        meter: &Meter,
        budget: u64,
    ) -> Result<Searched, (Stop, String)> {
        let machine = self.actions.machine(meter).map_err(|stop| (stop, String::new()))?;
        self.solve_by(&*machine, early, (meter, None), meter, budget)
    }

    /// Like `solve`. If the state of long searches is saved, this search can be stopped and resumed.
    ///
    /// # Errors
    /// As for `solve`.
    pub(super) fn solve_saving(
        &self,
        part: &Part<'_>,
        early: EarlyRefutation<'_>,
        budget: u64,
    ) -> Result<Searched, (Stop, String)> {
        let Some(searches) = part.meter.saved() else { return self.solve(early, part.meter, budget) };
        let tables = Meter::unlimited();
        let machine = self.actions.machine(&tables).map_err(|stop| (stop, String::new()))?;
        let machine = [Traced::new(machine, self.actions.observers(), &tables)];
        let name = || part.name("search", &[budget.cast_signed()]);
        let saving =
            Saving::new(part.meter, &tables, searches, &machine, (&name, part.history.len()), part.pace);
        self.solve_by(machine[0].machine(), early, (&tables, Some(&saving)), part.meter, budget)
    }

    /// The search counts its tables with its own meter.
    fn solve_by(
        &self,
        machine: &dyn Machine,
        early: EarlyRefutation<'_>,
        (tables, saving): (&Meter, Option<&Saving<'_>>),
        meter: &Meter,
        budget: u64,
    ) -> Result<Searched, (Stop, String)> {
        let Self { problem, actions, pace } = self;
        let tokens = Tokens::new(problem, machine, actions.observers().len());
        let cx = Context::new(problem, machine, actions.observers(), &tokens, tables).at(pace);
        let answer = portfolio::search_within(Context { saving, ..cx }, early, budget)?;
        if !matches!(answer, Searched::Stuck { early: false, .. }) || tokens.is_empty() {
            return Ok(answer);
        }
        // Steps were refused because of later operations, so the prefix that is violated by itself also ends later.
        let blind = Tokens::default();
        let budget = 4 * problem.events.len() as u64 + 100_000;
        let cx = Context::new(problem, machine, actions.observers(), &blind, meter).at(pace);
        Ok(portfolio::first_stuck(cx, budget).ok().flatten().unwrap_or(answer))
    }

    /// The answer of the [`factored`] search, if the part has footprints and its factors stay small.
    ///
    /// # Errors
    /// The limit that was reached.
    pub(super) fn solve_by_footprints(
        &self,
        meter: &Meter,
        allowance: u64,
        steps: &mut u64,
    ) -> Result<Option<Searched>, Stop> {
        let Some(mut machine) = self.actions.cell_machine() else { return Ok(None) };
        factored::search(&self.problem, &mut *machine, meter, allowance, steps)
    }

    /// Whether there is a view (`None` if about `budget` configurations do not decide it), and the steps that it took.
    ///
    /// # Errors
    /// The limit that was reached.
    pub(super) fn exists(&self, budget: u64, meter: &Meter) -> Result<(Option<bool>, u64), Stop> {
        self.little(meter, |cx| portfolio::exists(cx, budget))
    }

    /// A view, if about `budget` configurations are enough to find one.
    ///
    /// # Errors
    /// The limit that was reached.
    pub(super) fn find(&self, budget: u64, meter: &Meter) -> Result<Option<Vec<OpId>>, Stop> {
        self.little(meter, |cx| portfolio::quick(cx, budget))
    }

    /// A view in which no operation of unknown outcome takes effect late, if one is found.
    ///
    /// # Errors
    /// The limit that was reached.
    pub(super) fn find_without_late_effects(
        &self,
        budget: u64,
        meter: &Meter,
    ) -> Result<Option<Vec<OpId>>, Stop> {
        self.little(meter, |cx| portfolio::without_late_effects(cx, budget))
    }

    fn little<T>(&self, meter: &Meter, search: impl Fn(Context<'_>) -> Result<T, Stop>) -> Result<T, Stop> {
        let Self { problem, actions, pace } = self;
        let machine = actions.machine(meter)?;
        let tokens = Tokens::new(problem, &*machine, actions.observers().len());
        search(Context::new(problem, &*machine, actions.observers(), &tokens, meter).at(pace))
    }
}
