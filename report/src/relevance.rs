//! How much a model matters in a profile.
//!
//! That depends on the history, which `merge` does not have. So it is decided once, and stored in each
//! result.

use serde::{Deserialize, Serialize};
use tribunal_history::model::{Guarantees, Model};

/// The default model and the classic models of replicated data.
pub const CORE: [Model; 7] = [
    Model::Linearizable,
    Model::Sequential,
    Model::Causal,
    Model::Fifo,
    Model::Release,
    Model::Entry,
    Model::Session(Guarantees::ALL),
];

/// For transactions, these take the place of the core models.
const LEVELS: [&str; 5] =
    ["strict-serializable", "serializable", "snapshot-isolation", "read-committed", "read-uncommitted"];

/// How much a model matters in a profile, unless it is required.
#[derive(Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, Debug)]
#[serde(rename_all = "lowercase")]
pub enum Relevance {
    /// Headlines and tables show it, if it applies.
    Main,
    /// Only the whole lattice shows it. A word of a later release counts as this.
    #[default]
    #[serde(other)]
    Minor,
}

/// What the relevance of a model depends on. The default is for a history that was not read.
#[derive(Clone, Copy, Default, Debug)]
pub struct ProfileFeatures {
    has_locks: bool,
    /// Some isolation level applies.
    has_levels: bool,
    /// Nothing but the invariants of a protocol applies.
    is_protocol: bool,
}

impl ProfileFeatures {
    /// `applicable` are the models of the profile that apply to its history.
    pub fn of(applicable: &[Model], has_locks: bool) -> Self {
        let has_levels = applicable.iter().any(|model| matches!(model, Model::Isolation(_)));
        let is_protocol = applicable.iter().all(|model| matches!(model, Model::Protocol(_)));
        Self { has_locks, has_levels, is_protocol }
    }

    pub fn relevance(self, model: Model) -> Relevance {
        let is_main = match model {
            Model::Protocol(_) => self.is_protocol,
            Model::Isolation(_) => LEVELS.contains(&model.name()),
            // For transactions, the core models that apply are levels under other names.
            _ if self.has_levels => false,
            _ if model.is_synchronised() && !self.has_locks => false,
            _ => CORE.contains(&model),
        };
        if is_main { Relevance::Main } else { Relevance::Minor }
    }
}
