//! Proofs by cases, for what a history does not record: the source of a repeated value, or the order of two operations.

use super::{Edge, Why};
use crate::history::OpId;
use serde::{Deserialize, Serialize};

/// One answer to a question that the history leaves open.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize, Debug)]
#[serde(rename_all = "kebab-case")]
pub enum Assumption {
    /// The read takes its value from this write. The other answers are the other writes of that value.
    Source {
        /// A read or a cas.
        read: OpId,
        /// `None` stands for the initial value.
        write: Option<OpId>,
    },
    /// Of two operations that all processes see in one order, this one is first. The other answer is the opposite order.
    Order {
        /// The earlier operation.
        first: OpId,
        /// The later operation.
        second: OpId,
    },
}

/// A cycle of orders that are forced under some assumptions.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Branch {
    /// The assumptions, from the outermost to the innermost.
    pub given: Vec<Assumption>,
    /// The cycle.
    pub edges: Vec<Edge>,
    /// The orders that its derivations use. Each is derived only from earlier ones.
    pub lemmas: Vec<Edge>,
}

impl Assumption {
    /// The operations that it names.
    pub fn named(self) -> impl Iterator<Item = OpId> {
        let (one, other) = match self {
            Self::Source { read, write } => (read, write),
            Self::Order { first, second } => (first, Some(second)),
        };
        std::iter::once(one).chain(other)
    }

    pub(super) fn renamed(self, name: &dyn Fn(OpId) -> OpId) -> Self {
        match self {
            Self::Source { read, write } => Self::Source { read: name(read), write: write.map(name) },
            Self::Order { first, second } => Self::Order { first: name(first), second: name(second) },
        }
    }
}

impl Branch {
    /// The operations that it names, ascending.
    #[must_use]
    pub fn named(&self) -> Vec<OpId> {
        let mut named: Vec<OpId> = self.given.iter().flat_map(|assumption| assumption.named()).collect();
        named.extend(self.edges.iter().chain(&self.lemmas).flat_map(Edge::named));

        named.sort_unstable();
        named.dedup();
        named
    }
}

impl Edge {
    /// The operations from which the order is derived.
    #[must_use]
    pub fn way(&self) -> &[OpId] {
        match &self.why {
            Why::Derived { because, .. } => because,
            _ => &[],
        }
    }

    /// Its ends, and the operations from which it is derived.
    pub fn named(&self) -> impl Iterator<Item = OpId> {
        [self.from, self.to].into_iter().chain(self.way().iter().copied())
    }
}
