//! From a stack at the end back to the start: which pop took which push.
//!
//! At each return, one of the stacks that were possible before it leads to the current one. The search guarantees that. Below the
//! operation's change, both stacks are in the same sets, so only a small part of a stack is examined.

use super::super::Does;
use super::sets::{EMPTY_STACK, Pushed, Set};
use super::{Pass, Possible, Return, Settled};
use crate::bits::{has, members, with};
use crate::engine::monitors::timeline::NONE;
use crate::limits;
use rustc_hash::FxHashSet;

/// A stack, from the bottom up.
#[derive(Default)]
struct Stack {
    values: Vec<Pushed>,
    /// The pop of each value, or [`NONE`] if it stays.
    taker: Vec<u32>,
    /// For each value, a set that has the stack up to it, or [`NONE`] if none is known.
    set: Vec<Set>,
}

impl Stack {
    fn insert(&mut self, at: usize, value: Pushed, taker: u32) {
        self.values.insert(at, value);
        self.taker.insert(at, taker);
        self.set.insert(at, NONE);
    }

    fn remove(&mut self, at: usize) -> (Pushed, u32) {
        self.set.remove(at);
        (self.values.remove(at), self.taker.remove(at))
    }
}

/// A removal, undone: what it took, and what others took before it, from the bottom up.
type Restored = Vec<(Pushed, u32)>;

impl Pass<'_> {
    /// The pushes and their pops.
    pub(super) fn pairs(&mut self) -> Option<Vec<(u32, u32)>> {
        let (mut settled, mut set) = *self.now.first()?;
        let mut stack = Stack::default();
        while !self.sets.has_empty(set) {
            let &(top, below) = self.sets.entries(set).first()?;
            stack.insert(0, top, NONE);
            stack.set[0] = set;
            set = below;
        }
        let mut pairs = Vec::new();
        for at in (0..self.returns.len()).rev() {
            settled = self.undo(&self.returns[at], settled, &mut stack, &mut pairs)?;
        }
        Some(pairs)
    }

    /// Turns the stack into one that was possible before a return. Returns what was settled then.
    fn undo(
        &self,
        of: &Return,
        after: Settled,
        stack: &mut Stack,
        pairs: &mut Vec<(u32, u32)>,
    ) -> Option<Settled> {
        let before = &self.past[of.before.clone()];
        let slot = self.slot[of.item as usize].into();
        let early = Settled { early: with(after.early, slot), ..after };
        for &(settled, set) in before.iter().filter(|(settled, _)| has(settled.early, slot)) {
            if settled == early && self.has(set, stack, stack.values.len()) {
                self.note(set, stack);
                return Some(settled);
            }
        }
        let open = before.iter().copied().filter(|(settled, _)| !has(settled.early, slot));
        match self.does[of.item as usize] {
            Does::Insert(value) => {
                let set = open.into_iter().find(|(settled, _)| *settled == after)?.1;
                let taker = self.undo_push(of, value, set, stack)?;
                if taker != NONE {
                    pairs.push((of.item, taker));
                }
                self.note(set, stack);
                Some(after)
            }
            Does::Remove(value) => open.into_iter().find_map(|possible| {
                self.undo_pop(of, value, possible, after, stack, pairs).then_some(possible.0)
            }),
            Does::Unrecorded => open.into_iter().find_map(|possible| {
                let mut results = self.spare.iter().chain(&[NONE]);
                results
                    .any(|&value| self.undo_pop(of, value, possible, after, stack, pairs))
                    .then_some(possible.0)
            }),
            _ => open.into_iter().find_map(|possible| {
                self.undo_pop(of, NONE, possible, after, stack, pairs).then_some(possible.0)
            }),
        }
    }

    /// Removes the value of a push, and returns its pop.
    fn undo_push(&self, of: &Return, value: u32, set: Set, stack: &mut Stack) -> Option<u32> {
        let call = self.line.call[of.item as usize];
        let mut until = of.rank;
        for at in (0..stack.values.len()).rev() {
            if stack.values[at] == (Pushed { value, until }) {
                let known = stack.set[at];
                let (pushed, taker) = stack.remove(at);
                // The sets above the value included it.
                let above = stack.set[at..].to_vec();
                stack.set[at..].fill(NONE);
                if self.has(set, stack, stack.values.len()) {
                    return Some(taker);
                }
                stack.insert(at, pushed, taker);
                stack.set[at] = known;
                stack.set[at + 1..].copy_from_slice(&above);
            }
            until = stack.values[at].until;
            if until <= call {
                break;
            }
        }
        None
    }

    /// Puts back the values taken by a removal and by the operations settled with it. Returns false if that is impossible.
    fn undo_pop(
        &self,
        of: &Return,
        value: u32,
        (settled, set): Possible,
        after: Settled,
        stack: &mut Stack,
        pairs: &mut Vec<(u32, u32)>,
    ) -> bool {
        if settled.early & !after.early != 0 || settled.lost > after.lost {
            return false;
        }
        let early = after.early & !settled.early;
        if value != NONE && self.has(set, stack, stack.values.len()) {
            // It took the value of a push that was settled with it.
            let push = members(early).next().and_then(|slot| of.flight.get(slot).copied());
            let is_push = |&item: &u32| self.does[item as usize] == Does::Insert(value);
            if let Some(push) = push.filter(|item| early.count_ones() == 1 && is_push(item))
                && (settled.lost, settled.pending) == (after.lost, after.pending)
            {
                pairs.push((push, of.item));
                self.note(set, stack);
                return true;
            }
            let pending = self.pending.get(&value).map_or(&[][..], Vec::as_slice);
            let place = self.usage.count(settled.pending, value) as usize;
            if early == 0
                && settled.lost == after.lost
                && place < pending.len()
                && self.usage.with(settled.pending, value) == after.pending
            {
                pairs.push((pending[place], of.item));
                self.note(set, stack);
                return true;
            }
        }
        if settled.pending != after.pending {
            return false;
        }
        let call = self.line.call[of.item as usize];
        let by: Vec<u32> = members(early)
            .map(|slot| of.flight[slot])
            .chain(self.lost[settled.lost as usize..after.lost as usize].iter().map(|lost| lost.1))
            .collect();
        // From the top down: the values that stay were pushed after the removal's call.
        let (mut at, mut below, mut until) = (stack.values.len(), set, of.rank);
        loop {
            let mut restored = Vec::new();
            if self.restore(
                (of.item, value),
                (below, at, until),
                &by,
                stack,
                (&mut restored, &mut FxHashSet::default()),
            ) {
                restored.into_iter().for_each(|(pushed, taker)| stack.insert(at, pushed, taker));
                stack.set[at..].fill(NONE);
                self.note(set, stack);
                return true;
            }
            let Some(next) = at.checked_sub(1).filter(|&next| stack.values[next].until > call) else {
                return false;
            };
            let Some(rest) = self.sets.below(below, stack.values[next]) else { return false };
            (at, below, until) = (next, rest, stack.values[next].until);
        }
    }

    /// Finds the values that were taken from a place, from the top down, so that the stack up to `at` was left. False if nothing
    /// fits. `failed` has the sets and pops for which that is known.
    fn restore(
        &self,
        (item, value): (u32, u32),
        (set, at, until): (Set, usize, u32),
        by: &[u32],
        stack: &Stack,
        (restored, failed): (&mut Restored, &mut FxHashSet<(Set, Vec<u32>)>),
    ) -> bool {
        if value == NONE && by.is_empty() {
            return at == 0 && self.sets.has_empty(set);
        }
        for &(top, below) in self.sets.entries(set) {
            if top.value == value {
                if by.is_empty() && self.has(below, stack, at) {
                    restored.push((top, item));
                    return true;
                }
                continue;
            }
            for (place, &other) in by.iter().enumerate() {
                let takes = self.may_take(other, top.value);
                // Each of the pops takes some value here, so the order of equal ones does not matter.
                let is_equal = |&earlier: &u32| self.does[earlier as usize] == self.does[other as usize];
                if !takes || self.line.call[other as usize] >= until || by[..place].iter().any(is_equal) {
                    continue;
                }
                let rest = (below, [&by[..place], &by[place + 1..]].concat());
                if failed.contains(&rest) {
                    continue;
                }
                restored.push((top, other));
                if self.restore((item, value), (below, at, until), &rest.1, stack, (restored, failed)) {
                    return true;
                }
                restored.pop();
                failed.insert(rest);
                limits::ask_at(failed.len());
            }
        }
        false
    }

    /// Whether the stack up to a place is in the set.
    fn has(&self, mut set: Set, stack: &Stack, length: usize) -> bool {
        for at in (0..length).rev() {
            if stack.set[at] == set {
                return true;
            }
            match self.sets.below(set, stack.values[at]) {
                Some(below) => set = below,
                None => return false,
            }
        }
        self.sets.has_empty(set)
    }

    /// Notes the sets in which the stack and its parts are.
    fn note(&self, mut set: Set, stack: &mut Stack) {
        for at in (0..stack.values.len()).rev() {
            if std::mem::replace(&mut stack.set[at], set) == set {
                return;
            }
            set = self.sets.below(set, stack.values[at]).unwrap_or(EMPTY_STACK);
        }
    }
}
