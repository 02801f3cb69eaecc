//! What a table of procedures consists of, and the loop that asks its rows.

use super::by_key;
use crate::engine::finding::Finding;
use crate::engine::labelling::Labelling;
use crate::engine::scope::Scope;
use crate::engine::solver;
use crate::history::OpId;
use crate::limits::{Meter, Stop, applies, is_left_out, search_by, try_ask};
use crate::problem::reads_from::Registers;

/// `None` passes the question on to the next row.
pub(crate) type Found = Result<Option<Finding>, Stop>;

pub(crate) type Premise = crate::limits::Premise<fn(Question<'_>) -> bool>;

type Scan = fn(Scope<'_>) -> Option<Finding>;
type Conflicts = fn(Question<'_>) -> Result<Vec<Vec<u32>>, Stop>;
type Label = fn(Scope<'_>, &Registers, &[OpId], &Meter) -> Result<Option<Labelling>, Stop>;

/// How some models of registers are decided.
#[derive(Clone, Copy)]
pub(crate) struct Table {
    /// A procedure that needs no sources of reads, and so comes before they are looked up.
    pub(crate) scan: Scan,
    /// The complete solver comes after the last row.
    pub(crate) rows: &'static [Row],
    pub(crate) budgets: Budgets,
    /// Several violations at once, if the sources are known. A guess learns from all of them.
    pub(crate) conflicts: Conflicts,
    /// Whether an order of the synchronisation operations leaves a race.
    pub(crate) label: Label,
}

/// A procedure with its name in [`PROCEDURES`](crate::engine::PROCEDURES), and when it is asked.
pub(crate) enum Row {
    /// It needs the source of each read, and takes polynomial time. `--without saturation` leaves out all of these.
    Known(&'static str, &'static [Premise], fn(Question<'_>) -> Found),
    /// It tries the likely choices.
    Guess(&'static str, &'static [Premise], fn(Question<'_>) -> Found),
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
    /// The rounds of assumed sources that take about as long as the solver.
    pub(crate) rounds: u32,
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
            rounds: 200,
            most_in_views: crate::engine::finding::MOST_ENTRIES,
        },
        conflicts: |_| Ok(Vec::new()),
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

const KNOWN: Premise =
    Premise { holds: |asked| asked.registers.sources.open.is_empty(), otherwise: "values repeat" };

impl Question<'_> {
    /// Asks one row after the other, and then the solver.
    pub(crate) fn decide(self, rows: &[Row]) -> Result<Finding, Stop> {
        let Self { scope, registers, meter, .. } = self;

        for (at, row) in rows.iter().enumerate() {
            let found = match *row {
                Row::Known(name, ..) if is_left_out("saturation") || !self.meets(name, &[KNOWN]) => None,
                Row::Known(name, premises, decide) | Row::Guess(name, premises, decide) => {
                    self.ask(name, premises, decide)?
                }
                Row::ByKey if by_key::is_local(scope.model) => {
                    Some(by_key::decide(scope, registers, &|registers| {
                        Question { registers, ..self }.decide(&rows[at + 1..])
                    })?)
                }
                Row::ByKey => None,
            };
            if let Some(finding) = found {
                return Ok(finding);
            }
        }

        search_by("search-of-views", Result::is_ok, || solver::decide(scope, registers, meter))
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
