//! The rules of a lock: when it is granted, and which replies fit. The types `mutex` and `reentrant-mutex` follow them, and so do the
//! locks of weak, release and entry consistency. Each of these keeps the holders in its own way.

use crate::history::{History, OpId, Outcome};

/// What is recorded about the result of an acquire or a release.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum LockReply {
    /// It timed out, so it may have happened at any later time, with any result.
    Unknown,
    /// It returned, with `"ok":true` or without an answer.
    Returned,
    /// `"ok":false`.
    Refused,
}

impl LockReply {
    /// The reply to a call that did not fail.
    #[must_use]
    pub fn of(history: &History, op: OpId) -> Self {
        if history.outcome(op) == Outcome::Ok { Self::of_answer(history.answer(op)) } else { Self::Unknown }
    }

    pub(super) fn of_answer(answer: Option<bool>) -> Self {
        if answer == Some(false) { Self::Refused } else { Self::Returned }
    }

    /// Whether the call certainly returned, and was not refused.
    #[must_use]
    pub fn is_success(self) -> bool {
        self == Self::Returned
    }
}

/// How a lock is held.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum LockMode {
    /// By one process alone.
    Exclusive,
    /// Together with any other shared holds.
    Shared,
}

impl LockMode {
    /// The mode of a call with this flag.
    #[must_use]
    pub fn new(is_shared: bool) -> Self {
        if is_shared { Self::Shared } else { Self::Exclusive }
    }

    /// Whether holds of two processes in these modes cannot overlap.
    #[must_use]
    pub fn excludes(self, other: Self) -> bool {
        self == Self::Exclusive || other == Self::Exclusive
    }
}

/// What a call finds at its lock.
#[derive(Clone, Copy, Debug)]
pub struct LockSituation {
    /// Whether a holder may take the lock again.
    pub is_reentrant: bool,
    /// The hold of the caller.
    pub own: Option<LockMode>,
    /// The last fence was given to that hold.
    pub owns_fence: bool,
    /// The lease of the caller's last hold has ended it.
    pub has_lapsed: bool,
    /// The holds of the other processes.
    pub others: Option<LockMode>,
    /// The greatest fence so far.
    pub last_fence: Option<i64>,
}

/// What a call does to its lock.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum LockEffect {
    /// It takes the lock, or gives it back.
    Changes,
    /// It is refused, and changes nothing.
    Nothing,
}

/// Why a call cannot have its recorded result.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum LockMisfit {
    /// A hold is in the way of an acquire, or of a refused release.
    Held,
    /// A refused acquire finds the lock available, or a release finds no hold.
    NotHeld,
    /// The fence does not grow.
    Fence,
}

impl LockSituation {
    /// The effect of an acquire.
    ///
    /// # Errors
    /// If its reply or its fence does not fit.
    pub fn acquire(
        self,
        mode: LockMode,
        fence: Option<i64>,
        reply: LockReply,
    ) -> Result<LockEffect, LockMisfit> {
        match (self.is_available(mode), reply) {
            (true, LockReply::Refused) => Err(LockMisfit::NotHeld),
            (true, _) if self.admits(fence) => Ok(LockEffect::Changes),
            (true, _) => Err(LockMisfit::Fence),
            (false, LockReply::Refused | LockReply::Unknown) => Ok(LockEffect::Nothing),
            (false, _) => Err(LockMisfit::Held),
        }
    }

    /// The effect of a release, whatever mode it was recorded with.
    ///
    /// # Errors
    /// If its reply does not fit.
    pub fn release(self, reply: LockReply) -> Result<LockEffect, LockMisfit> {
        match (self.own.is_some(), reply) {
            (true, LockReply::Refused) => Err(LockMisfit::Held),
            (true, _) => Ok(LockEffect::Changes),
            (false, LockReply::Refused | LockReply::Unknown) => Ok(LockEffect::Nothing),
            // A process need not notice that its lease has ended.
            (false, LockReply::Returned) if self.has_lapsed => Ok(LockEffect::Nothing),
            (false, _) => Err(LockMisfit::NotHeld),
        }
    }

    fn is_available(self, mode: LockMode) -> bool {
        match self.own {
            // An exclusive holder may also take it in shared mode, but not the other way round.
            Some(own) => self.is_reentrant && (mode == LockMode::Shared || own == LockMode::Exclusive),
            None => self.others.is_none_or(|others| !others.excludes(mode)),
        }
    }

    fn admits(self, fence: Option<i64>) -> bool {
        let (Some(fence), Some(last)) = (fence, self.last_fence) else { return true };
        if self.owns_fence {
            fence == last
        } else if self.own.is_none() && self.others.is_some() {
            fence >= last
        } else {
            fence > last
        }
    }
}
