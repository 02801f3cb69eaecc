//! Holds of acquires that timed out, which no call needs at the moment when they must begin.

use super::{Builder, NEARBY, Stage};
use crate::problem::reads_from::LockCall;
use crate::spec::lock_rules::LockMode;

impl Builder<'_> {
    /// Begins and ends the holds that should lapse, if the lock is free and their time has come.
    pub(super) fn pass_lapsing_holds(&mut self, lock: u32) {
        let mut lapsing = std::mem::take(&mut self.locks[lock as usize].lapsing);
        lapsing.retain(|&acquire| {
            let horizon = self.horizon();
            if self.stage(acquire) == Stage::Spare
                && self.calls.lapse(acquire).is_some_and(|from| from <= horizon)
            {
                self.states.make_way(acquire, horizon);
                if self.states.obstacle(acquire).is_none() && self.place(acquire) {
                    self.states.lapse(acquire, horizon);
                    self.notice_change(lock);
                }
            }
            self.stage(acquire) == Stage::Spare
        });
        self.locks[lock as usize].lapsing = lapsing;
    }

    /// Before a shared hold ends, it lets those in that repeat the fence. If one of them is still to come, another hold must last until then.
    pub(super) fn share_fence(&mut self, hold: u32) {
        let LockCall { lock, mode, .. } = self.calls.of(hold);
        let last = self.states.last_fenced(lock).filter(|_| mode == LockMode::Shared);
        let Some(fence) = last.and_then(|acquire| self.calls.fence(acquire)) else { return };

        let mut at = 0;
        while let Some(&other) = self.locks[lock as usize].grants.get(at) {
            if self.is_open(other) && self.calls.fence(other) == Some(fence) {
                self.place(other);
            }
            at += 1;
        }

        let Self { calls, stages, fences, states, .. } = self;
        let next = fences.rest(lock, |node| stages[calls.rank(node)] == Stage::Placed).first();
        if states.holders(lock) == [hold] && next.is_some_and(|&next| calls.fence(next) == Some(fence)) {
            self.bridge(hold);
        }
    }

    /// Lets another process share the lock, by the acquire whose hold can end best.
    fn bridge(&mut self, hold: u32) {
        let call = self.calls.of(hold);
        let fits =
            |&acquire: &u32| self.stage(acquire) == Stage::Spare && self.states.obstacle(acquire).is_none();
        let spares = self.locks[call.lock as usize].spare_acquires.iter().rev().take(NEARBY);
        let spares = Vec::from_iter(spares.copied().filter(fits));

        let best =
            spares.into_iter().filter_map(|acquire| Some((self.rank_of_holder(acquire)?, acquire))).min();
        if let Some((_, acquire)) = best {
            self.place(acquire);
        }
    }
}
