//! Chooses the hold that explains a refusal if the lock seems free: that of a granted acquire that is still running, or of one that
//! timed out. The hold must be able to end in time, and should not use up a release that a later hold may need.

use super::{Builder, NEARBY, Stage};
use crate::history::{Function, NEVER};
use crate::problem::reads_from::LockCall;
use crate::spec::lock_rules::LockReply;

/// What ends a hold. The earlier ones leave more choice for later refusals.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Ending {
    /// Its acquire was granted, so the hold comes in any case.
    OfGrant,
    /// A release that returned.
    Release,
    Lapse,
    /// No later call needs the lock.
    Never,
    /// A release that timed out.
    SpareRelease,
}

impl Builder<'_> {
    /// Grants an acquire early, so that a refusal finds its hold. The refusal is then placed with it.
    pub(super) fn find_holder(&mut self, refusal: u32, call: LockCall) -> bool {
        let open = &self.locks[call.lock as usize];
        let granted = open.grants.iter().filter(|&&acquire| self.is_open(acquire));
        let spare = open.spare_acquires.iter().rev().filter(|&&acquire| self.stage(acquire) == Stage::Spare);
        let explains = |&acquire: &u32| {
            let other = self.calls.of(acquire);
            other.mode.excludes(call.mode) || other.user == call.user
        };
        let candidates = Vec::from_iter(granted.chain(spare.take(NEARBY)).copied().filter(explains));

        let ranked =
            candidates.into_iter().filter_map(|acquire| Some((self.rank_of_holder(acquire)?, acquire)));
        let mut ranked = Vec::from_iter(ranked);
        ranked.sort_unstable();
        ranked.into_iter().any(|(_, acquire)| {
            self.grant(acquire, self.calls.of(acquire));
            self.stage(refusal) == Stage::Placed
        })
    }

    /// How the hold of an acquire would end, and a time that breaks ties. `None` if it cannot end in time.
    pub(super) fn rank_of_holder(&mut self, acquire: u32) -> Option<(Ending, i64)> {
        let (call, times) = (self.calls.of(acquire), self.times);
        let next_grant = self.next_rival(acquire);
        if call.is_grant() {
            return Some((Ending::OfGrant, times.due(acquire)))
                .filter(|_| times.first_end(acquire) <= next_grant);
        }

        let Self { calls, stages, by_user, .. } = self;
        let is_over = |node: u32| matches!(stages[calls.rank(node)], Stage::Placed | Stage::Spare);
        let coming = by_user.rest(call.user, is_over).iter().take(NEARBY).filter(|&&node| !is_over(node));

        // The hold must be over by a call of its own process that shows that, too.
        let (mut limit, mut has_spare) = (next_grant, !self.spare_releases[call.user as usize].is_empty());
        for &node in coming.take_while(|&&node| times.start(node) <= next_grant) {
            match (calls.of(node).function, calls.of(node).reply) {
                (Function::Release, LockReply::Returned) => return Some((Ending::Release, times.due(node))),
                (Function::Release, LockReply::Unknown) => has_spare = true,
                (Function::Release, LockReply::Refused) | (Function::Acquire, LockReply::Returned) => {
                    limit = limit.min(times.due(node));
                    break;
                }
                _ => {}
            }
        }

        let ending = match calls.lapse(acquire) {
            Some(from) if from <= limit => Ending::Lapse,
            _ if limit == NEVER => Ending::Never,
            _ if has_spare => Ending::SpareRelease,
            _ => return None,
        };
        // The longer it lasts, the more refusals it explains.
        Some((ending, limit.saturating_neg()))
    }

    /// When the next granted acquire is due that the hold of this one excludes.
    fn next_rival(&mut self, acquire: u32) -> i64 {
        let Self { calls, times, stages, grants, .. } = self;
        let (call, is_placed) = (calls.of(acquire), |node: u32| stages[calls.rank(node)] == Stage::Placed);
        let is_rival = |&&other: &&u32| {
            let is_excluded = calls.of(other).mode.excludes(call.mode) || calls.of(other).user == call.user;
            other != acquire && !is_placed(other) && is_excluded
        };
        grants
            .rest(call.lock, is_placed)
            .iter()
            .take(NEARBY)
            .find(is_rival)
            .map_or(NEVER, |&other| times.due(other))
    }
}
