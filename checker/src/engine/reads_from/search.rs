//! Complete search, where a value was written more than once or the saturation does not close.
//!
//! Each model is a set of rules over partial orders and over the candidates of readers. The orders are kept transitively closed.
//! They are dense, so this is only for histories, or parts of them, for which no better method is known. Rules run until nothing
//! changes. Then the search branches on the reader with the fewest candidates, or on which of two writes came first.

mod branching;
mod joint;
mod journal;
mod order;
mod part;
mod past;
mod rules;
mod session;
mod synchronised;
mod trailed;
mod view;
mod views;

pub(super) use part::MOST_NODES;

use crate::engine::finding::Finding;
use crate::engine::scope::Scope;
use crate::limits::{Meter, Stop};
use crate::model::Model;
use crate::problem::reads_from::Registers;

const METHOD: &str = "search";

/// Checks any history of registers against a model that is not one view of everything.
///
/// # Errors
/// The limit that was reached.
pub(crate) fn decide(scope: Scope<'_>, registers: &Registers, meter: &Meter) -> Result<Finding, Stop> {
    let witness = match scope.model {
        Model::CausalWeak => past::past(registers, false, meter)?,
        Model::CausalConvergent => past::past(registers, true, meter)?,
        Model::Causal => joint::joint(registers, false, meter)?,
        Model::Processor => joint::joint(registers, true, meter)?,
        Model::Fifo => views::fifo(registers, meter)?,
        Model::Slow => views::slow(registers, meter)?,
        Model::Cache => views::cache(registers, meter)?,
        Model::Session(guarantees) => session::session(registers, guarantees, meter)?,
        _ => synchronised::synchronised(scope, registers, meter)?,
    };
    match witness {
        Some(witness) => Ok(Finding::holds(witness, METHOD)),
        None => {
            // A limit may be the reason.
            meter.check()?;
            Ok(Finding::suspects(registers.op.clone(), METHOD))
        }
    }
}
