//! The core models that mean the same as some isolation levels.
//!
//! They have rules for failed compare-and-sets and for versions, which the transactions of a [`Bridge`](super::Bridge) cannot
//! express. So they may refute a level that those transactions satisfy.
//!
//! | model | the level that it equals | without a `txn`, also |
//! | --- | --- | --- |
//! | `linearizable` | strict-serializable | strong-snapshot-isolation |
//! | `sequential` | strong-session-serializable | strong-session-snapshot-isolation |
//! | `causal-convergent` | transactional-causal, on registers without a `txn` | |

use super::bridge::agrees_with_type;
use super::levels::{has_transactions, level_of};
use crate::history::History;
use crate::model::Model;
use crate::spec::{SpecKind, infer};
use tribunal_transactions::level::{Isolation, Level, Strength};

/// A core model, and the data type as which it checks a history of transactions.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct CoreCheck {
    pub model: Model,
    pub spec: SpecKind,
    /// The strongest level that it equals.
    pub level: Level,
}

impl CoreCheck {
    /// The level that `linearizable` means.
    pub const STRICT: Level = Level::new(Isolation::Serializable, Strength::RealTime);

    /// Those that have procedures of their own for a history, the strongest first. The levels check it as `spec`.
    #[must_use]
    pub fn all(history: &History, spec: SpecKind) -> Vec<Self> {
        let is_of_single_steps = spec == SpecKind::MultiRegister && !has_transactions(history);
        // A header that names the type of transactions does not say what single steps work on.
        let own_spec = match history.declared_spec() {
            _ if !is_of_single_steps => Some(spec),
            Some(name) if name == spec.name() => infer(&history.clone().without_spec()).ok(),
            _ => infer(history).ok(),
        };
        let Some(spec) = own_spec.filter(|&spec| agrees_with_type(history, spec)) else { return Vec::new() };

        let mut all = Vec::new();
        let mut add = |model, isolation, strength| {
            if level_of(history, model).is_none() {
                all.push(Self { model, spec, level: Level::new(isolation, strength) });
            }
        };
        // Operations that asked for less are held to less only by linearizable.
        if history.is_timed() && !history.has_levels() {
            add(Model::Linearizable, Isolation::Serializable, Strength::RealTime);
        }
        add(Model::Sequential, Isolation::Serializable, Strength::Session);
        if spec == SpecKind::Register {
            add(Model::CausalConvergent, Isolation::TransactionalCausal, Strength::Session);
        }
        all
    }

    /// Whether a history that violates this model violates a level too.
    #[must_use]
    pub fn refutes(self, history: &History, level: Level) -> bool {
        // A transaction of one step that writes has read no other key, so it cannot take part in a write skew.
        let weakest = match self.level.isolation() {
            Isolation::Serializable if !has_transactions(history) => {
                Level::new(Isolation::Snapshot, self.level.strength())
            }
            _ => self.level,
        };
        level.of_items().implies(weakest)
    }
}
