//! What each model lets a read see, and who must agree on the order of writes.

use crate::model::{Guarantees, Model};

/// Who orders the writes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Views {
    /// No order. A read's source must not have been seen by another write that the read sees (causal-weak).
    None,
    /// One order for all.
    One,
    /// Each process has its own.
    Each,
}

/// A model as rules for sessions.
#[derive(Clone, Copy, Debug)]
pub(super) struct Rules {
    /// What a read sees, and what a write comes after.
    pub(super) set: Guarantees,
    pub(super) views: Views,
}

impl Rules {
    /// The rules of a model, if it has any.
    pub(super) fn of(model: Model) -> Option<Self> {
        let (set, views) = match model {
            Model::CausalWeak => (Guarantees::ALL, Views::None),
            Model::CausalConvergent => (Guarantees::ALL, Views::One),
            Model::Session(set) => (set, Views::One),
            Model::Causal => (Guarantees::ALL, Views::Each),
            Model::Fifo => (
                Guarantees::MONOTONIC_READS | Guarantees::READ_YOUR_WRITES | Guarantees::MONOTONIC_WRITES,
                Views::Each,
            ),
            _ => return None,
        };
        Some(Self { set, views })
    }

    /// Whether each process has an order of its own, and a write comes with nothing that its process has read.
    pub(super) fn is_fifo(self) -> bool {
        self.views == Views::Each && !self.writes_follow_reads()
    }

    /// A session keeps seeing the writes that it has read.
    pub(super) fn reads_stay(self) -> bool {
        self.set.contains(Guarantees::MONOTONIC_READS)
    }

    /// A session keeps seeing its own writes.
    pub(super) fn writes_stay(self) -> bool {
        self.set.contains(Guarantees::READ_YOUR_WRITES)
    }

    /// A read that sees a write sees what its session wrote before.
    pub(super) fn writes_follow_writes(self) -> bool {
        self.set.contains(Guarantees::MONOTONIC_WRITES)
    }

    /// A read that sees a write sees what its session saw before.
    pub(super) fn writes_follow_reads(self) -> bool {
        self.set.contains(Guarantees::WRITES_FOLLOW_READS)
    }

    /// Whether the order of a session's writes to one key can matter to a read, and does not follow from what they come with.
    pub(super) fn orders_own_writes(self) -> bool {
        self.remembers() && !self.writes_follow_writes()
    }

    /// Whether a read can depend on what its session did before. If not, no read is ever too old.
    pub(super) fn remembers(self) -> bool {
        self.reads_stay() || self.writes_stay()
    }
}
