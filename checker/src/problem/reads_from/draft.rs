//! Operations on registers in rows, before they are numbered as nodes.

use crate::history::{Function, History, OpId, Outcome, Value};

/// What a node does.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[repr(u8)]
pub(crate) enum Kind {
    /// Reads its key.
    Read,
    /// Writes its key.
    Write,
    /// Reads, then writes, in one step.
    Cas,
    /// Synchronises (only where synchronisation was asked for).
    Sync,
}

impl Kind {
    #[inline]
    pub(crate) fn reads(self) -> bool {
        matches!(self, Self::Read | Self::Cas)
    }

    #[inline]
    pub(crate) fn writes(self) -> bool {
        matches!(self, Self::Write | Self::Cas)
    }
}

/// An operation that counts.
#[derive(Clone, Copy, Debug)]
pub(super) struct Row {
    pub(super) kind: Kind,
    /// Its key, or its lock.
    pub(super) key: u32,
    /// Its outcome is `info`.
    pub(super) is_unanswered: bool,
    /// It is a cas that mismatched: a read of any value but its own.
    pub(super) is_mismatch: bool,
    /// The value that it read, or else wrote.
    pub(super) value: Value,
}

impl Row {
    /// The row of an operation, if it shows anything. A sync of unknown outcome can only add constraints, so it is taken not to have
    /// happened. The end of a lease counts as a property of its acquire.
    pub(super) fn of(history: &History, op: OpId, with_syncs: bool) -> Option<Self> {
        let (function, outcome) = (history.function(op), history.outcome(op));
        let is_unanswered = outcome == Outcome::Info;
        let is_mismatch = function == Function::Cas && !is_unanswered && history.answer(op) == Some(false);
        let kind = match function {
            _ if outcome == Outcome::Fail => return None,
            _ if is_mismatch => Kind::Read,
            Function::Write => Kind::Write,
            Function::Cas => Kind::Cas,
            Function::Acquire | Function::Release if with_syncs => Kind::Sync,
            _ if is_unanswered => return None,
            Function::Read => Kind::Read,
            Function::Sync if with_syncs => Kind::Sync,
            _ => return None,
        };

        let micro = history.micro(op);
        let key = micro.key().map_or_else(|| micro.lock().map_or(0, |lock| lock.0), |key| key.0);
        let is_known = function != Function::Read || micro.value.is_known();
        is_known.then_some(Self { kind, key, is_unanswered, is_mismatch, value: micro.value })
    }
}

/// For each operation of a history its row, if it counts.
pub(super) type Draft = [Option<Row>];
