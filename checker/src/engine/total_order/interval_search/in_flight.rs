//! The operations in flight at a moment of the history: slots, twins and classes. Can move forward and back.

use super::mask::Mask;
use super::placement::Placement;
use super::usage::UsageTable;
use crate::problem::{NONE, Problem};

/// How an operation may be placed.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Role {
    /// It never changes the state. Holds the only state where it may take effect, if that is known.
    Observer(Option<u32>),
    /// It cannot be noticed directly before another one like it; see [`Placement`](super::placement::Placement). Holds the only
    /// state that it does not change, if that is known.
    Overwriting(Option<u32>),
    /// Anything else.
    Plain,
}

/// The number of states whose served operations are tracked.
const STATES: u32 = 64;

/// The operations in flight before an event.
#[derive(Clone, Debug)]
pub(crate) struct InFlight<M> {
    /// The slots in use.
    pub live: M,
    /// The slots whose operation never changes the state.
    pub observers: M,
    /// The slots of overwriting operations.
    pub overwriting: M,
    /// Both of these: operations that may return without having been placed.
    pub loose: M,
    /// For each of the first [`STATES`] states: the loose operations that may take effect only there, and change nothing.
    served_in: Vec<M>,
    /// The other loose operations.
    pub unsure: M,
    /// The item in each slot that is in use.
    pub item: Vec<u32>,
    /// For each slot: the slots of its twins (equal action) that return earlier, and so go first.
    twins: Vec<M>,
    /// The number of operations that have been called: the next one.
    pub next: u32,
    /// For each class how many of its operations have been called.
    pub called: Vec<u32>,
    /// For each class the pool that it is counted in; [`NONE`]: it is never used up.
    pool: Vec<u32>,
    /// For each pool how many of its operations have been called.
    room: Vec<u32>,
    /// The classes with an operation called, in the order of their first calls.
    pub classes: Vec<u32>,
}

impl<M: Mask> InFlight<M> {
    /// Nothing is in flight; `pool` says where each class is counted.
    pub(crate) fn new(problem: &Problem, pool: Vec<u32>) -> Self {
        let empty = M::empty(problem.width);
        Self {
            live: empty.clone(),
            observers: empty.clone(),
            overwriting: empty.clone(),
            loose: empty.clone(),
            served_in: Vec::new(),
            unsure: empty.clone(),
            item: vec![NONE; problem.width],
            twins: vec![empty; problem.width],
            next: 0,
            called: vec![0; problem.classes.len()],
            room: vec![0; problem.classes.len()],
            pool,
            classes: Vec::new(),
        }
    }

    /// Moves from the start to an event; `None` if there is no such event.
    pub(crate) fn go_to(
        &mut self,
        problem: &Problem,
        event: usize,
        role: impl Fn(u32) -> Role,
    ) -> Option<()> {
        for &event in problem.events.get(..event)? {
            match (event >> 1, event & 1 != 0) {
                (item, true) => self.ret(problem, item),
                (item, false) => self.call(problem, item, role(item)),
            }
        }
        Some(())
    }

    /// Moves past a call.
    pub(crate) fn call(&mut self, problem: &Problem, item: u32, role: Role) {
        self.next = item + 1;
        let slot = problem.slot[item as usize];
        if problem.deadline[item as usize] == NONE {
            if self.called[slot as usize] == 0 {
                self.classes.push(slot);
            }
            self.called[slot as usize] += 1;
            if let Some(room) = self.room.get_mut(self.pool[slot as usize] as usize) {
                *room += 1;
            }
        } else {
            self.board(problem, item, slot, role);
        }
    }

    /// Moves back over a call.
    pub(crate) fn uncall(&mut self, problem: &Problem, item: u32) {
        self.next = item;
        let slot = problem.slot[item as usize];
        if problem.deadline[item as usize] == NONE {
            self.called[slot as usize] -= 1;
            if let Some(room) = self.room.get_mut(self.pool[slot as usize] as usize) {
                *room -= 1;
            }
            if self.called[slot as usize] == 0 {
                self.classes.pop();
            }
        } else {
            self.leave(slot);
        }
    }

    /// Moves past a return.
    pub(crate) fn ret(&mut self, problem: &Problem, item: u32) {
        self.leave(problem.slot[item as usize]);
    }

    /// Moves back over a return.
    pub(crate) fn unret(&mut self, problem: &Problem, item: u32, role: Role) {
        self.board(problem, item, problem.slot[item as usize], role);
    }

    /// Whether program order lets the item in `slot` be placed, and whether it is its turn among its twins.
    #[inline]
    pub(crate) fn may_go(&self, problem: &Problem, slot: u32, placement: &Placement<M>) -> bool {
        self.twins[slot as usize].within(&placement.used_up)
            && (problem.after.is_empty()
                || self.after_is_placed(problem, self.item[slot as usize], &placement.may_return))
    }

    /// Whether a configuration with this usage can place one more operation of the class.
    #[inline]
    pub(crate) fn is_left(&self, usage: &UsageTable, used: u32, class: u32) -> bool {
        let pool = self.pool[class as usize];
        pool == NONE || usage.count(used, pool) < self.room[pool as usize]
    }

    /// The usage after one more operation of the class.
    #[inline]
    pub(crate) fn used(&self, usage: &UsageTable, used: u32, class: u32) -> u32 {
        let pool = self.pool[class as usize];
        if pool == NONE { used } else { usage.with(used, pool) }
    }

    /// Whether the item's predecessor in program order has been placed.
    fn after_is_placed(&self, problem: &Problem, item: u32, placed: &M) -> bool {
        problem.after.get(&item).is_none_or(|&before| self.is_placed(problem, before, placed))
    }

    /// Whether an item that was called has been placed: it has returned, or stands in `placed`.
    pub(crate) fn is_placed(&self, problem: &Problem, item: u32, placed: &M) -> bool {
        let slot = problem.slot[item as usize];
        self.item[slot as usize] != item || placed.has(slot)
    }

    fn board(&mut self, problem: &Problem, item: u32, slot: u32, role: Role) {
        self.live.insert(slot);
        self.item[slot as usize] = item;
        match role {
            Role::Observer(state) => {
                self.observers.insert(slot);
                self.loosen(slot, state);
                return;
            }
            Role::Overwriting(state) => {
                self.overwriting.insert(slot);
                self.loosen(slot, state);
            }
            Role::Plain => {}
        }
        if problem.tied.contains(&item) {
            return;
        }
        let (action, deadline) = (problem.action[item as usize], problem.deadline[item as usize]);
        for other_slot in 0..self.item.len() {
            let other = self.item[other_slot];
            if other == NONE
                || other == item
                || problem.action[other as usize] != action
                || problem.tied.contains(&other)
            {
                continue;
            }
            if problem.deadline[other as usize] < deadline {
                self.twins[slot as usize].insert(other_slot as u32);
            } else {
                self.twins[other_slot].insert(slot);
            }
        }
    }

    /// The operation in `slot` may return without having been placed once the state was this one.
    fn loosen(&mut self, slot: u32, state: Option<u32>) {
        self.loose.insert(slot);
        if let Some(state) = state.filter(|&state| state < STATES) {
            let known = self.served_in.len().max(state as usize + 1);
            self.served_in.resize_with(known, || M::empty(self.item.len()));
            self.served_in[state as usize].insert(slot);
        } else {
            self.unsure.insert(slot);
        }
    }

    /// The loose operations that are known to change nothing in the state, and not to be [`unsure`](Self::unsure).
    #[inline]
    pub(crate) fn served_in(&self, state: u32) -> Option<&M> {
        self.served_in.get(state as usize)
    }

    fn leave(&mut self, slot: u32) {
        self.live.remove(slot);
        self.observers.remove(slot);
        self.overwriting.remove(slot);
        self.loose.remove(slot);
        self.unsure.remove(slot);
        self.served_in.iter_mut().for_each(|may_return| may_return.remove(slot));
        self.item[slot as usize] = NONE;
        self.twins[slot as usize] = M::empty(self.item.len());
        for twins in &mut self.twins {
            twins.remove(slot);
        }
    }
}
