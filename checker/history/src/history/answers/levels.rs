//! Consistency levels of single operations.
//!
//! Systems let their clients choose: a read from the leader sees everything, while a read from a follower may be stale. A
//! linearizable history whose operations have levels still has one order of all operations. But in that order, an operation of a
//! weaker level may come earlier than its call, before operations that had ended by then:
//!
//! | level | an operation comes after |
//! | --- | --- |
//! | [`Linearizable`](OperationLevel::Linearizable) | everything that had ended when it began, and all that its process did before |
//! | [`Sequential`](OperationLevel::Sequential) | all that its process did before |
//! | [`MonotonicReads`](OperationLevel::MonotonicReads) | all that its process had read before |
//! | [`Eventual`](OperationLevel::Eventual) | nothing in particular |
//!
//! ```text
//! A: W(x)1 ├──┤   W(x)2 ├──┤
//! B:                           R(x)2 ├──┤   R(x)1 ├──┤    right if the last read is eventual, wrong if it is monotonic
//! ```
//!
//! A level says how old the state that an operation sees may be. At every level, an operation's changes take effect between its
//! call and its response. So nobody sees an operation that had not begun, and a strong operation misses nothing. If all
//! operations have the same level, the history is checked against that model. (Lev-Ari, Bortnikov, Keidar & Shraer, "Composing
//! ordered sequential consistency", 2017.)

use crate::history::{Function, History, OpId, Outcome};
use std::fmt;

/// The consistency level requested for an operation. Stronger levels come first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub enum OperationLevel {
    /// It comes after everything that had ended when it began.
    #[default]
    Linearizable,
    /// It comes after all that its process did before.
    Sequential,
    /// It comes after all that its process had read before.
    MonotonicReads,
    /// It may see any state that ever existed.
    Eventual,
}

impl OperationLevel {
    /// All of them.
    pub const ALL: &[Self] = &[Self::Linearizable, Self::Sequential, Self::MonotonicReads, Self::Eventual];

    /// The name in the formats, which is the name of the model.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Linearizable => "linearizable",
            Self::Sequential => "sequential",
            Self::MonotonicReads => "monotonic-reads",
            Self::Eventual => "eventual",
        }
    }

    /// The level of that name.
    #[must_use]
    pub fn from_name(name: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|level| level.name() == name)
    }
}

impl fmt::Display for OperationLevel {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

#[doc(hidden)]
impl History {
    /// The consistency level requested for an operation.
    #[inline]
    #[must_use]
    pub fn level(&self, op: OpId) -> OperationLevel {
        if self.details.level_of.is_empty() {
            return OperationLevel::Linearizable;
        }
        self.details.level_of.get(&op).copied().unwrap_or_default()
    }

    /// The level that an operation must satisfy. An operation that changes something must be linearizable.
    #[inline]
    pub fn held_to(&self, op: OpId) -> OperationLevel {
        match self.level(op) {
            OperationLevel::Linearizable => OperationLevel::Linearizable,
            level if self.changed_nothing(op) => level,
            _ => OperationLevel::Linearizable,
        }
    }

    /// The same history with these levels for these operations. All other operations are linearizable.
    #[must_use]
    pub fn with_levels(mut self, levels: impl IntoIterator<Item = (OpId, OperationLevel)>) -> Self {
        self.details.level_of.clear();
        self.details
            .level_of
            .extend(levels.into_iter().filter(|(_, level)| *level != OperationLevel::Linearizable));
        self
    }

    /// Whether some operation has a level below linearizable.
    #[must_use]
    pub fn has_levels(&self) -> bool {
        !self.details.level_of.is_empty()
    }

    /// Whether an operation observes the state. A later monotonic read must not see an older state.
    #[must_use]
    pub fn finds_out(&self, op: OpId) -> bool {
        if self.outcome(op) == Outcome::Ok && (self.answer(op).is_some() || self.returned(op).is_known()) {
            return true;
        }
        use Function::{Contains, Dequeue, Poll, Pop, Read};
        let finds = |function| matches!(function, Read | Contains | Dequeue | Pop | Poll);
        self.is_custom_read(op) || self.micros(op).any(|micro| finds(micro.function))
    }
}
