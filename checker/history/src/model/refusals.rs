//! What a refused cas must see under the models that do not order it.

use super::guarantees::Guarantees;
use super::list::Model;
use super::versions;
use crate::history::{Function, History, KeyId, LockId, OpId, Outcome};

/// The steps by which a model obliges a refusal to see a write.
#[derive(Clone, Copy, Debug)]
pub struct Duties {
    /// The session guarantees whose steps count.
    pub steps: Guarantees,
    /// Program order counts only among the operations on one key.
    pub is_by_key: bool,
    /// What a process read or wrote last has overwritten all that it had to see before.
    pub keeps_order_seen: bool,
    /// A write has overwritten those with lower versions.
    pub is_ordered_by_versions: bool,
    /// The model, if its locks hand over writes.
    locks: Option<Model>,
}

impl Duties {
    /// `None` if the model ignores refusals. Sequential orders them, and needs these duties only for their versions.
    #[must_use]
    pub fn of(history: &History, model: Model) -> Option<Self> {
        let own_writes = Guarantees::READ_YOUR_WRITES | Guarantees::MONOTONIC_WRITES;
        let has_versions = versions::name_sources(history, model);
        let steps = match model {
            Model::Sequential if has_versions => Guarantees::ALL,
            Model::Causal | Model::CausalWeak | Model::CausalConvergent => Guarantees::ALL,
            Model::Fifo | Model::Processor | Model::Cache | Model::Slow => {
                own_writes | Guarantees::MONOTONIC_READS
            }
            Model::Session(set) if history.logs().is_empty() => set,
            _ if model.is_synchronised() => own_writes,
            _ => return None,
        };

        let of_one_client =
            Guarantees::READ_YOUR_WRITES | Guarantees::MONOTONIC_READS | Guarantees::WRITES_FOLLOW_READS;
        let keeps_order_seen = match model {
            Model::Session(set) => set.contains(of_one_client),
            _ => model != Model::CausalWeak && !model.is_synchronised(),
        };
        // A hold that may have ended by itself publishes nothing.
        let are_holds_certain = || {
            history.events().iter().all(|event| event.kind.crash().is_none())
                && history.ops().all(|op| !history.function(op).is_sync() || history.until(op).is_none())
        };
        Some(Self {
            steps,
            is_by_key: matches!(model, Model::Cache | Model::Slow),
            keeps_order_seen,
            is_ordered_by_versions: has_versions && versions::order_writes(model),
            locks: Some(model)
                .filter(|model| model.is_synchronised() && history.is_timed() && are_holds_certain()),
        })
    }

    /// Whether an operation hands the writes before it to those that [take](Self::takes) its lock after it has ended.
    #[must_use]
    pub fn gives(self, history: &History, op: OpId) -> bool {
        self.synchronises(history, op) && history.function(op) != Function::Acquire
    }

    /// Whether an operation receives the writes to a key that were handed over.
    #[must_use]
    pub fn takes(self, history: &History, op: OpId, key: KeyId) -> bool {
        let is_guard =
            || Self::lock(history, op).is_some_and(|lock| history.guard_or_default(key) == Some(lock));
        self.synchronises(history, op)
            && history.function(op) != Function::Release
            && (self.locks != Some(Model::Entry) || is_guard())
    }

    /// The lock of a call. All syncs share `None`.
    #[must_use]
    pub fn lock(history: &History, op: OpId) -> Option<LockId> {
        if history.function(op) == Function::Sync { None } else { history.micro(op).lock() }
    }

    fn synchronises(self, history: &History, op: OpId) -> bool {
        self.locks.is_some()
            && matches!(history.function(op), Function::Acquire | Function::Release | Function::Sync)
            && history.outcome(op) == Outcome::Ok
            && !history.was_refused(op)
    }
}
