//! Which models below linearizability use the versions of registers, and for what.

use super::list::Model;
use crate::history::{Function, History, Outcome};
use rustc_hash::FxHashSet;

/// So many successful writes with different versions show that a store gives no version twice.
const ENOUGH_WRITES: usize = 50;

/// Whether the version of a read names the write that it saw.
#[must_use]
pub fn name_sources(history: &History, model: Model) -> bool {
    history.has_any_version() && takes(history, model) && is_of_registers(history, model)
}

/// Whether versions also order the writes of a key, because all processes share that order.
#[must_use]
pub fn order_writes(model: Model) -> bool {
    !matches!(model, Model::Causal | Model::CausalWeak | Model::Fifo | Model::Slow)
}

/// Whether nothing lies between a cas and its source in the order of the writes.
#[must_use]
pub fn is_cas_atomic(model: Model) -> bool {
    matches!(model, Model::Sequential | Model::Processor | Model::Cache)
}

/// Whether a write without a version may have the version and the value of another write, as with Lamport clocks.
///
/// Each timeout could then excuse a stale read. So a long history allows that only if it shows that versions repeat: on one key,
/// or on any two keys if they are sparse.
#[must_use]
pub fn may_tie(history: &History) -> bool {
    let mut made = FxHashSet::default();
    for op in history.ops().filter(|&op| history.outcome(op) == Outcome::Ok) {
        if let Some(version) = history.version(op).filter(|_| history.effect(op).left.is_some()) {
            let key = history.micro(op).key().filter(|_| !history.versions_skip());
            if !made.insert((key, version)) {
                return true;
            }
        }
    }
    made.len() < ENOUGH_WRITES
}

fn takes(history: &History, model: Model) -> bool {
    match model {
        Model::Sequential => !history.has_leases() && !history.has_latest(),
        // The logs of replicas say what each read saw.
        Model::Session(_) => history.logs().is_empty(),
        Model::Causal | Model::CausalWeak | Model::CausalConvergent | Model::Fifo => true,
        Model::Processor | Model::Cache | Model::Slow => true,
        _ => model.is_synchronised(),
    }
}

fn is_of_registers(history: &History, model: Model) -> bool {
    let is_access = |function| matches!(function, Function::Read | Function::Write | Function::Cas);
    let fits = |op| match history.function(op) {
        Function::Txn => {
            let mut steps = history.micros(op);
            model.takes_single_steps() && steps.len() == 1 && steps.all(|step| is_access(step.function))
        }
        function => is_access(function) || function.is_sync() || function == Function::Expire,
    };
    !history.is_picture() && (history.has_only(is_access) || history.ops().all(fits))
}
