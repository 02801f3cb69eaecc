//! Linearizability of a data type with footprints, by a product of small sets of configurations.
//!
//! # Problem
//! The state is a map of cells, and each operation says which cells it reads and writes. Footprints may overlap, so the history
//! cannot be partitioned. A general search tries all subsets of the running operations, although nearly all of them commute.
//!
//! # Algorithm
//! A *configuration* has a value for each cell, and a flag for each operation that says whether it has taken effect. Both are
//! *columns*. The set of all configurations is kept as a [product](product) of independent factors. At the return of an operation,
//! the [`sweep`] finds the running operations that are tied to it through conflicts, multiplies the factors of their columns, extends
//! each configuration by tied operations until the returning one has taken effect, and splits the result into factors again. If no
//! configuration is left, the history is violated at this return. Otherwise the [`trail`] gives an order.
//!
//! An operation of unknown outcome runs for ever, and ties its cells together. So a first pass lets each take effect soon or never.
//! That can only prove a history consistent. The exact pass follows if it does not.
//!
//! # Why it is correct
//! The invariant: every legal order of a prefix that has all operations that returned ends in a configuration that some kept one
//! reaches by running operations, or that a configuration so reached dominates.
//!
//! - Two operations conflict if one writes a cell that the other touches. An operation that is not tied to the returning one
//!   commutes with all that are. It is still running, so it can be moved behind the return.
//! - A read-only operation takes effect as soon as it is legal, because no other notices that.
//! - A configuration is dropped if another reaches it by a running operation, or has used fewer operations of unknown outcome for
//!   the same values.
//! - A set is split only if it equals the product of its parts.
//!
//! # Complexity
//! Linear in the operations, and exponential in those that are tied together at one time. The search gives up when its steps
//! outgrow its progress, and leaves the history to the general searches. It uses one thread.

mod product;
mod rows;
mod sweep;
mod trail;

use crate::engine::total_order::interval_search::portfolio::Searched;
use crate::limits::{Meter, Stop};
use crate::problem::Problem;
use crate::spec::CellMachine;
use sweep::{Sweep, Swept};

/// The steps that a pass may take for each event that it has passed.
const STEPS_EACH: u64 = 128;

/// Searches an order. Returns `None` if a pass needs more than `allowance` steps beyond those that its progress earns. Adds the
/// steps that it took to `steps`.
///
/// # Errors
/// The limit that was reached.
pub(crate) fn search(
    problem: &Problem,
    machine: &mut dyn CellMachine,
    meter: &Meter,
    allowance: u64,
    steps: &mut u64,
) -> Result<Option<Searched>, Stop> {
    let has_unknown_outcomes = !problem.classes.is_empty();
    let lifetimes = [problem.soon(), usize::MAX];

    for &lifetime in &lifetimes[usize::from(!has_unknown_outcomes)..] {
        let mut sweep = Sweep::new(problem, machine, meter, allowance);
        let swept = sweep.run(lifetime)?;
        *steps += sweep.steps();

        match swept {
            Swept::Through => return Ok(Some(Searched::Found(sweep.order()))),
            Swept::Stuck { op, event, is_exact: true } => {
                return Ok(Some(Searched::Stuck { op, event, longest: sweep.order(), early: false }));
            }
            Swept::Stuck { .. } => {}
            // The exact pass has all configurations of this one, and more.
            Swept::TooWide => break,
        }
    }
    Ok(None)
}
