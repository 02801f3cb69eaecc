//! Who holds which lock, along an order of the synchronisation operations. The [rules](crate::spec::lock_rules) are those of `mutex`.
//!
//! The models add one case: a release that does not follow an acquire, and is not refused, is a signal. It needs no hold.
//!
//! An order does not list the lapses of holds. A hold lapses directly before the first call that gains by it, if no later call had
//! ended before the hold could lapse. No other choice allows more: until then the hold can explain refusals, and is in nobody's way.

use super::{LockCalls, NONE};
use crate::history::{Function, NEVER};
use crate::spec::lock_rules::{LockEffect, LockMisfit, LockMode, LockReply, LockSituation};
use std::borrow::Cow;

pub(crate) struct LockStates<'a> {
    calls: &'a LockCalls<'a>,
    locks: Vec<LockState>,
    users: Vec<UserState>,
}

#[derive(Clone, Default)]
struct LockState {
    /// The acquires whose holds are open.
    holders: Vec<u32>,
    /// The last fence, and its acquire.
    fence: Option<(i64, u32)>,
}

#[derive(Clone, Copy)]
struct UserState {
    /// The place of its hold among the holders, or [`NONE`].
    place: u32,
    has_lapsed: bool,
}

impl<'a> LockStates<'a> {
    /// All locks are free.
    pub(crate) fn new(calls: &'a LockCalls<'a>) -> Self {
        Self {
            calls,
            locks: vec![LockState::default(); calls.history.lock_count()],
            users: vec![UserState { place: NONE, has_lapsed: false }; calls.users],
        }
    }

    /// The acquires whose holds of a lock are open.
    pub(crate) fn holders(&self, lock: u32) -> &[u32] {
        &self.locks[lock as usize].holders
    }

    /// The acquire that got the last fence of a lock.
    pub(crate) fn last_fenced(&self, lock: u32) -> Option<u32> {
        self.locks[lock as usize].fence.map(|(_, acquire)| acquire)
    }

    /// The open hold of a call's process on its lock.
    pub(crate) fn own_hold(&self, node: u32) -> Option<u32> {
        let call = self.calls.of(node);
        self.holders(call.lock).get(self.users[call.user as usize].place as usize).copied()
    }

    /// A hold that keeps an acquire from being granted.
    pub(crate) fn obstacle(&self, acquire: u32) -> Option<u32> {
        let call = self.calls.of(acquire);
        let excludes = |&holder: &u32| self.calls.of(holder).mode.excludes(call.mode);
        self.own_hold(acquire).or_else(|| self.holders(call.lock).last().copied().filter(excludes))
    }

    /// What a call would do now.
    ///
    /// # Errors
    /// If it cannot come next.
    pub(crate) fn effect(&self, node: u32) -> Result<LockEffect, LockMisfit> {
        let call = self.calls.of(node);
        match call.function {
            Function::Acquire => self.situation(node).acquire(call.mode, self.calls.fence(node), call.reply),
            Function::Release => match self.situation(node).release(call.reply) {
                Err(LockMisfit::NotHeld) if call.is_unpaired && call.reply == LockReply::Returned => {
                    Ok(LockEffect::Changes)
                }
                effect => effect,
            },
            _ => Ok(LockEffect::Changes),
        }
    }

    /// Lets a call come next. Only one that changes something takes part in happens-before.
    ///
    /// # Errors
    /// If it cannot. Then the state stays as it was.
    pub(crate) fn step(&mut self, node: u32) -> Result<LockEffect, LockMisfit> {
        let effect = self.effect(node)?;
        match (effect, self.calls.of(node).function) {
            (LockEffect::Changes, Function::Acquire) => self.begin_hold(node),
            (LockEffect::Changes, Function::Release) => {
                self.own_hold(node).into_iter().for_each(|hold| self.end_hold(hold));
            }
            _ => {}
        }
        Ok(effect)
    }

    /// Grants an acquire that no hold is in the way of, whatever its fence.
    pub(crate) fn begin_hold(&mut self, acquire: u32) {
        let call = self.calls.of(acquire);
        let lock = &mut self.locks[call.lock as usize];
        self.users[call.user as usize] = UserState { place: lock.holders.len() as u32, has_lapsed: false };
        lock.holders.push(acquire);
        lock.fence = lock.fence.max(self.calls.fence(acquire).map(|fence| (fence, acquire)));
    }

    /// Ends an open hold.
    pub(crate) fn end_hold(&mut self, acquire: u32) {
        let call = self.calls.of(acquire);
        let place = std::mem::replace(&mut self.users[call.user as usize].place, NONE);
        let holders = &mut self.locks[call.lock as usize].holders;
        holders.swap_remove(place as usize);
        if let Some(&moved) = holders.get(place as usize) {
            self.users[self.calls.of(moved).user as usize].place = place;
        }
    }

    /// Lets a hold lapse if it is open, and if its time has come by the `horizon`: the first deadline of the calls that remain.
    pub(crate) fn lapse(&mut self, acquire: u32, horizon: i64) -> bool {
        let may_lapse = self.calls.lapse(acquire).is_some_and(|from| from <= horizon)
            && self.own_hold(acquire) == Some(acquire);
        if may_lapse {
            self.end_hold(acquire);
            self.users[self.calls.of(acquire).user as usize].has_lapsed = true;
        }
        may_lapse
    }

    /// Lets the holds lapse that a call is better off without.
    pub(crate) fn make_way(&mut self, node: u32, horizon: i64) {
        let call = self.calls.of(node);
        if call.may_hold() {
            while self.obstacle(node).is_some_and(|hold| self.lapse(hold, horizon)) {}
        } else if call.function == Function::Release
            && let Some(hold) = self.own_hold(node)
        {
            self.lapse(hold, horizon);
        }
    }

    fn situation(&self, node: u32) -> LockSituation {
        let call = self.calls.of(node);
        let (lock, own) = (&self.locks[call.lock as usize], self.own_hold(node));
        let mode = |hold: u32| -> LockMode { self.calls.of(hold).mode };
        LockSituation {
            is_reentrant: false,
            own: own.map(mode),
            owns_fence: false,
            has_lapsed: self.users[call.user as usize].has_lapsed,
            // Several holders all share the lock, so one of them stands for all.
            others: lock.holders.iter().copied().find(|&hold| Some(hold) != own).map(mode),
            last_fence: lock.fence.map(|(fence, _)| fence),
        }
    }
}

impl LockCalls<'_> {
    /// The calls of an order that take part in happens-before. `None` if the order breaks the rules of locks.
    pub(crate) fn replay(&self, order: &[u32]) -> Option<Vec<u32>> {
        let mut horizons = vec![NEVER; if self.has_features { order.len() + 1 } else { 0 }];
        for at in (1..horizons.len()).rev() {
            horizons[at - 1] = horizons[at].min(self.deadline(order[at - 1]));
        }

        let mut states = LockStates::new(self);
        let mut effective = Vec::with_capacity(order.len());
        for (at, &node) in order.iter().enumerate() {
            if let Some(&horizon) = horizons.get(at) {
                states.make_way(node, horizon);
            }
            if states.step(node).ok()? == LockEffect::Changes {
                effective.push(node);
            }
        }
        Some(effective)
    }

    /// The same for an order that is known to follow the rules.
    pub(crate) fn effective<'o>(&self, order: &'o [u32]) -> Cow<'o, [u32]> {
        if self.is_plain {
            return Cow::Borrowed(order);
        }
        Cow::Owned(
            self.replay(order)
                .expect("a hold that lapses as late as it can allows every order that another does"),
        )
    }
}
