//! What a table of procedures consists of, and the loop that asks its rows.

use super::by_key;
use crate::engine::finding::Finding;
use crate::engine::labelling::Labelling;
use crate::engine::lanes::Lanes;
use crate::engine::leads;
use crate::engine::scope::Scope;
use crate::engine::solver;
use crate::engine::work::Budget;
use crate::history::OpId;
use crate::limits::{Meter, Stop, applies, is_left_out, search_by, try_ask};
use crate::problem::reads_from::Registers;

/// `None` passes the question on to the next row.
pub(crate) type Found = Result<Option<Finding>, Stop>;

pub(crate) type Premise = crate::limits::Premise<fn(Question<'_>) -> bool>;

type Scan = fn(Scope<'_>) -> Option<Finding>;
type Label = fn(Scope<'_>, &Registers, &[OpId], &Meter) -> Result<Option<Labelling>, Stop>;

/// How some models of registers are decided.
#[derive(Clone, Copy)]
pub(crate) struct Table {
    /// A procedure that needs no sources of reads, and so comes before they are looked up.
    pub(crate) scan: Scan,
    /// The complete solver comes after the last row.
    pub(crate) rows: &'static [Row],
    pub(crate) budgets: Budgets,
    /// Whether an order of the synchronisation operations leaves a race.
    pub(crate) label: Label,
}

/// A procedure with its name in [`PROCEDURES`](crate::engine::PROCEDURES), and when it is asked.
pub(crate) enum Row {
    /// It needs the source of each read, and takes polynomial time. `--without saturation` leaves out all of these.
    Known(&'static str, &'static [Premise], fn(Question<'_>) -> Found),
    /// It tries the likely choices, at the cost of a few passes.
    Guess(&'static str, &'static [Premise], fn(Question<'_>) -> Found),
    /// It searches. Such rows take turns with the solver, until they pass the question on within their budget.
    Turns(&'static str, &'static [Premise], fn(Question<'_>) -> Found),
    /// If the model checks each key by itself, the rows below get the hard keys one by one.
    ByKey,
}

/// How much the rows may do. Work is counted in the [engine's unit](crate::engine::work).
#[derive(Clone, Copy)]
pub(crate) struct Budgets {
    /// So few operations are searched without a guess.
    pub(crate) few_operations: usize,
    /// Vector clocks with so few counters in all take less time than a timeline.
    pub(crate) few_counters: usize,
    /// The work of an arbitration for each counter that vector clocks would need.
    pub(crate) work_per_counter: u64,
    /// The work of each search in the first turn.
    pub(crate) first_turn: Budget,
    /// Each turn has this many times the work of the previous one.
    pub(crate) growth: u64,
    /// The work for each easier history.
    pub(crate) easier_part: Budget,
    /// Views with more entries than this are written as windows.
    pub(crate) most_in_views: usize,
}

impl Table {
    /// The solver alone, with the budgets that all tables share.
    pub(crate) const SOLVER: Self = Self {
        scan: |_| None,
        rows: &[],
        budgets: Budgets {
            few_operations: 24,
            few_counters: 1 << 12,
            work_per_counter: 2,
            first_turn: Budget { fixed: 1 << 16, each: 1 << 13 },
            growth: 4,
            easier_part: Budget { fixed: 1 << 16, each: 1 << 9 },
            most_in_views: crate::engine::finding::MOST_ENTRIES,
        },
        label: |_, _, _, _| Ok(None),
    };
}

/// What a row is asked. Each value that was read was written.
#[derive(Clone, Copy)]
pub(crate) struct Question<'a> {
    pub(crate) table: &'a Table,
    pub(crate) scope: Scope<'a>,
    pub(crate) registers: &'a Registers,
    pub(crate) meter: &'a Meter,
}

/// How a search ended, and what it cost.
struct Attempt {
    found: Found,
    work: u64,
    has_work_left: bool,
}

const KNOWN: Premise =
    Premise { holds: |asked| asked.registers.sources.open.is_empty(), otherwise: "values repeat" };

impl Question<'_> {
    /// Asks one row after the other, and then the solver.
    pub(crate) fn decide(self, rows: &[Row]) -> Result<Finding, Stop> {
        let Self { scope, registers, .. } = self;

        for (at, row) in rows.iter().enumerate() {
            let found = match *row {
                Row::Known(name, ..) if is_left_out("saturation") || !self.meets(name, &[KNOWN]) => None,
                Row::Known(name, premises, decide) | Row::Guess(name, premises, decide) => {
                    self.ask(name, premises, decide)?
                }
                Row::ByKey if by_key::is_local(scope.model) => {
                    Some(by_key::decide(scope, registers, &|registers| {
                        let finding = Question { registers, ..self }.decide(&rows[at + 1..])?;
                        leads::clear(scope.history, scope.model, &registers.op);
                        Ok(finding)
                    })?)
                }
                Row::ByKey | Row::Turns(..) => None,
            };
            if let Some(finding) = found {
                return Ok(finding);
            }
        }

        self.take_turns(rows)
    }

    /// Gives each search the same work, and then several times as much. So none of them costs much more than the quickest.
    fn take_turns(self, rows: &[Row]) -> Result<Finding, Stop> {
        let mut open: Vec<&Row> = rows.iter().filter(|row| matches!(row, Row::Turns(..))).collect();
        let mut work = self.table.budgets.first_turn.work(self.registers.len());

        while !open.is_empty() {
            if let Some(finding) = self.take_turn(&mut open, work)? {
                return Ok(finding);
            }
            work = work.saturating_mul(self.table.budgets.growth);
        }
        self.solve()
    }

    /// The finding of the first row that has one, or else of the solver. Only the rows that need more work stay open.
    fn take_turn(self, open: &mut Vec<&Row>, work: u64) -> Found {
        let (rows, length) = (std::mem::take(open), self.registers.len());
        let search = |number: usize, meter: &Meter| {
            Question { meter, ..self }.attempt(work, |asked| match rows.get(number) {
                Some(&&Row::Turns(name, premises, decide)) => asked.ask(name, premises, decide),
                _ => asked.solve().map(Some),
            })
        };

        // The solver fills tables of quadratic size before its first step.
        let searches = rows.len() + usize::from((length as u64).pow(2) <= work);
        let is_first = work == self.table.budgets.first_turn.work(length);
        let mut lanes = Lanes::new(self.meter);

        for number in 0..searches {
            // If only the solver is left, it gets no bound.
            if number == rows.len() && open.is_empty() {
                break;
            }

            // Most histories are decided before any search uses up its budget, and more threads would only waste work on them.
            if length > solver::FEW_NODES && !(is_first && open.is_empty()) {
                lanes.run(number..searches, search, |attempt| matches!(attempt.found, Ok(Some(_))));
            }

            match self.pay_for(lanes.take(number).unwrap_or_else(|| search(number, self.meter)))? {
                Some(Some(finding)) => return Ok(Some(finding)),
                Some(None) => {}
                None => open.extend(rows.get(number)),
            }
        }
        Ok(None)
    }

    /// What a search finds with so much work, or `None` if it needs more. One that reaches a bound of its own finds nothing.
    #[expect(clippy::option_option, reason = "the inner one is that of `Found`")]
    pub(super) fn within(
        self,
        work: u64,
        search: impl FnOnce(Question<'_>) -> Found,
    ) -> Result<Option<Option<Finding>>, Stop> {
        self.pay_for(self.attempt(work, search))
    }

    fn attempt(self, work: u64, search: impl FnOnce(Question<'_>) -> Found) -> Attempt {
        let meter = &self.meter.with_work(work.min(self.meter.work_left()));
        let found = search(Question { meter, ..self });
        Attempt { found, work: meter.worked(), has_work_left: meter.work_left() > 0 }
    }

    #[expect(clippy::option_option, reason = "the inner one is that of `Found`")]
    fn pay_for(self, attempt: Attempt) -> Result<Option<Option<Finding>>, Stop> {
        let spent = self.meter.spend(attempt.work as usize);

        match attempt.found {
            Ok(found) => Ok(Some(found)),
            Err(Stop::Memory) => Ok(Some(None)),
            Err(Stop::Budget) if attempt.has_work_left => Ok(Some(None)),
            Err(Stop::Budget) => spent.map(|()| None),
            Err(stop) => Err(stop),
        }
    }

    pub(super) fn solve(self) -> Result<Finding, Stop> {
        search_by("search-of-views", Result::is_ok, || solver::decide(self.scope, self.registers, self.meter))
    }

    /// Asks only the rows that need known sources. This is how a guess is checked.
    pub(crate) fn saturate(self, rows: &[Row]) -> Found {
        assert!(self.registers.sources.open.is_empty(), "a guess gives each read a source");

        for row in rows {
            if let Row::Known(name, premises, decide) = *row
                && let found @ Some(_) = self.ask(name, premises, decide)?
            {
                return Ok(found);
            }
        }
        Ok(None)
    }

    fn ask(self, name: &'static str, premises: &[Premise], decide: fn(Question<'_>) -> Found) -> Found {
        if !self.meets(name, premises) {
            return Ok(None);
        }
        Ok(try_ask(name, || decide(self))?.map(|finding| finding.by(name)))
    }

    fn meets(self, name: &'static str, premises: &[Premise]) -> bool {
        applies(name, premises, |holds| holds(self))
    }
}
