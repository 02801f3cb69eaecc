//! The operations in flight, and what lies ahead for each value. Values are numbered from 1, and 0 stands for
//! "empty".

use super::super::{Does, slots};
use crate::bits::{Slots, Small, members};
use crate::engine::monitors::timeline::{NONE, Timeline};

/// A state has at most this many counts, because each choice copies them.
const VALUES: usize = 1024;

/// What an operation does.
#[derive(Clone, Copy)]
pub(super) struct Access {
    pub item: u32,
    pub value: usize,
    pub inserts: bool,
    pub slot: usize,
    pub call: u32,
    pub ret: u32,
}

/// A call or a return of a completed operation on some value.
#[derive(Clone, Copy)]
pub(super) struct Change {
    pub access: Access,
    pub rank: u32,
    /// The insertions that have returned by then, less the removals that were called.
    pub surplus: i32,
    /// The most copies that can have been lost by then, if enough are to be left for all removals that return
    /// later.
    pub can_lose: i32,
}

/// The operations on one value.
#[derive(Clone, Default)]
pub(super) struct OfValue {
    /// The slots in flight.
    pub inserting: Slots,
    pub removing: Slots,
    /// The insertions that may have happened, by call.
    pub pending: Vec<u32>,
    changes: Vec<Change>,
    passed: usize,
}

impl OfValue {
    pub(super) fn last_change(&self) -> Option<&Change> {
        self.changes[..self.passed].last()
    }

    pub(super) fn ahead(&self) -> &[Change] {
        &self.changes[self.passed..]
    }

    /// Fills in the counts of the changes.
    fn count(&mut self, line: &Timeline) {
        let mut surplus = 0;
        let mut supply = 0;
        for change in &mut self.changes {
            let is_call = change.rank == change.access.call;
            match (change.access.inserts, is_call) {
                (true, true) => supply += 1,
                (true, false) => surplus += 1,
                (false, true) => surplus -= 1,
                (false, false) => supply -= 1,
            }
            let pending = self.pending.partition_point(|&item| line.call[item as usize] < change.rank);
            change.surplus = surplus;
            change.can_lose = supply + pending as i32;
        }

        // Only the return of a removal needs a supply. What it needs cannot be lost before it.
        let mut least = i32::MAX;
        for change in self.changes.iter_mut().rev() {
            let needs_supply = !change.access.inserts && change.rank == change.access.ret;
            let at_return = std::mem::replace(&mut change.can_lose, least);
            if needs_supply {
                least = least.min(at_return);
            }
        }
    }
}

pub(super) struct CountsFlight<'a> {
    pub line: &'a Timeline,
    pub has_priorities: bool,
    pub values: Vec<OfValue>,
    /// The removals that may have happened, by call.
    pub lost: Vec<u32>,
    /// The calls and returns of the completed operations, each with its rank.
    pub events: Vec<(u32, u32)>,
    /// The slots of the removals in flight.
    pub removing: Slots,
    accesses: Vec<Access>,
    flying: [Access; Slots::BITS as usize],
}

impl<'a> CountsFlight<'a> {
    /// `None` if there are too many values, or too many operations in flight.
    pub(super) fn new(line: &'a Timeline, does: &[Does], has_priorities: bool) -> Option<Self> {
        let slots = slots::assign(line, |_| true)?;
        let access = |(item, does): (u32, &Does)| Access {
            item,
            value: does.value().map_or(0, |value| value as usize + 1),
            inserts: matches!(does, Does::Insert(_)),
            slot: slots[item as usize].into(),
            call: line.call[item as usize],
            ret: line.ret[item as usize],
        };
        let accesses: Vec<Access> = (0..).zip(does).map(access).collect();
        let greatest = accesses.iter().map(|access| access.value).max().unwrap_or(0);
        (greatest <= VALUES).then_some(())?;

        let mut values = vec![OfValue::default(); greatest + 1];
        let mut lost = Vec::new();
        let mut events = Vec::new();
        for (rank, item, _) in line.events() {
            let access = accesses[item as usize];
            let of_value = &mut values[access.value];
            if access.ret != NONE {
                of_value.changes.push(Change { access, rank, surplus: 0, can_lose: 0 });
                events.push((rank, item));
            } else if access.inserts {
                of_value.pending.push(item);
            } else {
                lost.push(item);
            }
        }
        values.iter_mut().for_each(|of_value| of_value.count(line));

        let unused = Access { item: NONE, value: 0, inserts: false, slot: 0, call: NONE, ret: NONE };
        let flying = [unused; Slots::BITS as usize];
        Some(Self { line, has_priorities, values, lost, events, removing: 0, accesses, flying })
    }

    pub(super) fn bytes(&self) -> usize {
        size_of_val(&*self.accesses) + self.events.len() * (size_of::<Change>() + size_of::<(u32, u32)>())
    }

    pub(super) fn access(&self, item: u32) -> Access {
        self.accesses[item as usize]
    }

    /// Goes past the call or the return of an operation.
    pub(super) fn pass(&mut self, access: Access) {
        self.flip(access);
        self.values[access.value].passed += 1;
    }

    /// Takes the last event back.
    pub(super) fn undo(&mut self, access: Access) {
        self.flip(access);
        self.values[access.value].passed -= 1;
    }

    fn flip(&mut self, access: Access) {
        let of_value = &mut self.values[access.value];
        let slot = Slots::only(access.slot);
        self.flying[access.slot] = access;
        if access.inserts {
            of_value.inserting ^= slot;
        } else {
            of_value.removing ^= slot;
            self.removing ^= slot;
        }
    }

    /// The operation in these slots that returns first.
    pub(super) fn first(&self, slots: Slots) -> Option<Access> {
        members(slots).min_by_key(|&slot| self.flying[slot].ret).map(|slot| self.flying[slot])
    }
}
