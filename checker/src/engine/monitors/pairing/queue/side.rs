//! The completed enqueues, or the completed dequeues, in the order of their returns.

use super::super::slots;
use crate::bits::{Slots, has, with, without};
use crate::engine::monitors::timeline::{NONE, Timeline};
use std::cell::Cell;
use tribunal_base::csr::Csr;
use tribunal_base::sort::Sort;

/// The operations of a side that were served.
///
/// The first one that was not is the *blocker*. Nothing that is called after its return can be served before
/// it. So all later ones that were served are in flight at that return, and have different slots.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) struct Served {
    /// The place of the blocker.
    pub blocker: u32,
    later: Slots,
}

impl Served {
    pub(super) fn count(self) -> u32 {
        self.blocker + self.later.count_ones()
    }
}

/// An operation of a side.
#[derive(Clone, Copy, Default)]
pub(super) struct Member {
    pub item: u32,
    pub value: u32,
    pub call: u32,
    pub ret: u32,
    /// The first call of this one, and of those with its value that return later.
    first_call: u32,
    slot: u8,
}

pub(super) struct Side {
    members: Vec<Member>,
    by_value: Csr<Member>,
    /// For each value, where the last lookup ended. The next one is mostly near.
    near: Vec<Cell<u32>>,
}

impl Side {
    /// The side of the completed items that have a value. `None` if too many are in flight at once.
    pub(super) fn new(line: &Timeline, values: usize, value: impl Fn(u32) -> Option<u32>) -> Option<Self> {
        let slots = slots::assign(line, |item| value(item).is_some())?;
        let member = |item: u32| {
            let call = line.call[item as usize];
            let ret = line.ret[item as usize];
            let slot = slots[item as usize];
            Some(Member { item, value: value(item)?, call, ret, first_call: call, slot })
        };
        let mut items: Vec<(u32, u32)> = line.ret.iter().copied().zip(0..).collect();
        items.retain(|&(ret, item)| ret != NONE && value(item).is_some());
        items.sort_by_rank();
        let mut members: Vec<Member> = items.into_iter().filter_map(|(_, item)| member(item)).collect();

        let mut first_calls = vec![NONE; values];
        for member in members.iter_mut().rev() {
            let first_call = &mut first_calls[member.value as usize];
            *first_call = member.call.min(*first_call);
            member.first_call = *first_call;
        }
        let by_value = Csr::new(values, members.iter().map(|&member| (member.value, member)));
        Some(Self { members, by_value, near: vec![Cell::new(0); values] })
    }

    pub(super) fn len(&self) -> usize {
        self.members.len()
    }

    pub(super) fn bytes(&self) -> usize {
        2 * size_of_val(&*self.members)
    }

    pub(super) fn blocker(&self, served: Served) -> Option<&Member> {
        self.members.get(served.blocker as usize)
    }

    /// The return of the blocker, or [`NONE`] if all are served.
    pub(super) fn frontier(&self, served: Served) -> u32 {
        self.blocker(served).map_or(NONE, |blocker| blocker.ret)
    }

    /// The operations of a value that are not served, by return.
    pub(super) fn left(&self, served: Served, value: u32) -> impl Iterator<Item = &Member> {
        let frontier = self.frontier(served);
        let all = self.by_value.of(value);
        let near = &self.near[value as usize];
        let mut first = near.get() as usize;
        while first < all.len() && all[first].ret < frontier {
            first += 1;
        }
        while first > 0 && all[first - 1].ret >= frontier {
            first -= 1;
        }
        near.set(first as u32);

        all[first..]
            .iter()
            .filter(move |member| member.call > frontier || !has(served.later, member.slot.into()))
    }

    /// Those of them that are called before a moment.
    pub(super) fn called(&self, served: Served, value: u32, before: u32) -> impl Iterator<Item = &Member> {
        let some_are_called = self.left(served, value).take_while(move |member| member.first_call < before);
        some_are_called.filter(move |member| member.call < before)
    }

    /// The first call among them, or [`NONE`].
    pub(super) fn first_call(&self, served: Served, value: u32) -> u32 {
        let mut first = NONE;
        for member in self.left(served, value) {
            if member.first_call >= first {
                break;
            }
            first = first.min(member.call);
        }
        first
    }

    /// Serves an operation that is called before the frontier.
    pub(super) fn serve(&self, served: &mut Served, member: &Member) {
        served.later = with(served.later, member.slot.into());
        while let Some(blocker) = self.blocker(*served)
            && has(served.later, blocker.slot.into())
        {
            served.later = without(served.later, blocker.slot.into());
            served.blocker += 1;
        }
    }
}
