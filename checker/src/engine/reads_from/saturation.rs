//! Polynomial algorithms for the models between strict and eventual, where reads-from is known.

pub(crate) mod ancestors;
pub(crate) mod arbiter;
pub(crate) mod clauses;
pub(crate) mod explain;
pub(crate) mod happens_before;

use crate::engine::causal::arbitration;
use crate::engine::causal::views;
use crate::engine::client_centric::monotonic;
use crate::engine::finding::Finding;
use crate::engine::scope::Scope;
use crate::limits::{Meter, Stop};
use crate::model::{Guarantees, Model};
use crate::problem::reads_from::{Registers, Runs};

pub(crate) use crate::engine::causal::views::conflicts;
pub(crate) use crate::engine::client_centric::session::{is_linear, session};
pub(crate) use crate::engine::related::cache::cache;
pub(crate) use crate::engine::related::processor::processor;
pub(crate) use crate::engine::related::slow::slow;
pub(crate) use crate::engine::release::sync_order::{happens_before, labelled, synchronised};
pub(in crate::engine) use happens_before::HappensBefore;

/// The result of the polynomial procedures if every source is known. `None` if they cannot decide.
///
/// # Errors
/// The limit that was reached.
pub(crate) fn decide(
    scope: Scope<'_>,
    registers: &Registers,
    meter: &Meter,
) -> Result<Option<Finding>, Stop> {
    let plain = registers.cas == 0;
    // Reads of a chain with a parent would have to know the parent's.
    let apart = plain || registers.chains.whole();
    match scope.model {
        Model::CausalWeak | Model::CausalConvergent => arbitration::decide(scope, registers, meter).map(Some),
        Model::Causal | Model::Fifo if plain => views::decide(scope, registers, meter).map(Some),
        Model::Slow if plain => slow(scope, registers, &Runs::new(registers), meter).map(Some),
        Model::Cache => cache(registers, meter).map(Some),
        Model::Processor if plain => processor(scope, registers, meter),
        Model::Session(set) if apart && is_linear(set) => session(registers, set, meter).map(Some),
        Model::Session(set) => guarantees(scope, registers, set, meter),
        model if model.is_synchronised() => synchronised(scope, registers, meter),
        _ => Ok(None),
    }
}

/// Checks any set of the guarantees. All four together equal causal-convergent: a read then sees the writes of its causal past,
/// and a cas is a read and a write in both. An arbitration for all four is also one for each subset. A smaller set needs its own
/// procedure only if that check fails.
fn guarantees(
    scope: Scope<'_>,
    registers: &Registers,
    set: Guarantees,
    meter: &Meter,
) -> Result<Option<Finding>, Stop> {
    let finding = arbitration::decide(scope, registers, meter)?;
    if set == Guarantees::ALL || finding.evidence.is_ok() {
        return Ok(Some(finding));
    }
    set.contains(Guarantees::MONOTONIC_READS).then(|| monotonic::decide(registers, set, meter)).transpose()
}
