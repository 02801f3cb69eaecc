//! What becomes of the calls that make data durable. Before a power loss they can be held, and then they fail.

use fuser::{Errno, ReplyEmpty, ReplyWrite};

/// The reply to such a call.
#[derive(Debug)]
pub(crate) enum Waiting {
    Sync(ReplyEmpty),
    Write(ReplyWrite),
}

#[derive(Default, Debug)]
pub(crate) enum Syncs {
    #[default]
    Working,
    Held(Vec<Waiting>),
    Failing,
}

impl Syncs {
    pub(crate) fn are_working(&self) -> bool {
        matches!(self, Self::Working)
    }

    /// Takes a call that is not carried out.
    pub(crate) fn withhold(&mut self, call: Waiting) {
        match (self, call) {
            (Self::Held(held), call) => held.push(call),
            (_, Waiting::Sync(reply)) => reply.error(Errno::EIO),
            (_, Waiting::Write(reply)) => reply.error(Errno::EIO),
        }
    }

    pub(crate) fn fail(&mut self) {
        if let Self::Held(held) = std::mem::replace(self, Self::Failing) {
            held.into_iter().for_each(|call| self.withhold(call));
        }
    }
}
