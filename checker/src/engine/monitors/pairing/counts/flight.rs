//! The operations in flight, and what they do to a state. Values are numbered from 1, and 0 stands for "empty".

use super::super::Does;
use crate::bits::{Slots, Small, members, without};
use crate::engine::monitors::timeline::{NONE, Timeline};
use crate::engine::total_order::interval_search::trail::{START, Trail};

/// A state has at most this many counts, because each step copies them.
const VALUES: usize = 1024;
/// The costs of an operation of unknown outcome, of a removal that waits, and of one whose value is nowhere in sight.
const UNKNOWN: u32 = 16;
const WAITS: u32 = 1;
const LACKS: u32 = 2;

/// What has taken effect. A row of numbers goes with it: how often each value is inside, then how many of its pending insertions
/// were used.
#[derive(Clone, Copy)]
pub(super) struct State {
    /// The slots that were called, and have not taken effect.
    pub waiting: Slots,
    /// How many lost removals were used, and how many pending insertions.
    lost: u32,
    pending: u32,
    /// The end of its order in the trail.
    pub last: u32,
}

impl State {
    pub(super) const FIRST: Self = Self { waiting: 0, lost: 0, pending: 0, last: START };
}

/// The operations on one value.
#[derive(Clone, Default)]
struct OfValue {
    /// The slots in flight.
    inserting: Slots,
    removing: Slots,
    pending: Vec<u32>,
    /// The removals, and how many of them were called so far.
    removals: Vec<u32>,
    called: usize,
}

pub(super) struct Flight<'a> {
    line: &'a Timeline,
    has_priorities: bool,
    /// For each item its value, whether it inserts, and its slot.
    items: Vec<(usize, bool, u8)>,
    values: Vec<OfValue>,
    lost: Vec<u32>,
    /// The item in each slot.
    flying: [u32; Slots::BITS as usize],
}

impl<'a> Flight<'a> {
    /// `None` if there are too many values, or too many operations in flight.
    pub(super) fn new(line: &'a Timeline, does: &[Does], has_priorities: bool) -> Option<Self> {
        let (mut items, mut values, mut lost) = (Vec::new(), vec![OfValue::default()], Vec::new());
        for (item, &does) in (0..).zip(does) {
            let (value, inserts) = match does {
                Does::Insert(value) => (value as usize + 1, true),
                Does::Remove(value) => (value as usize + 1, false),
                Does::FindNothing | Does::Lost | Does::Unrecorded => (0, false),
            };
            (value <= VALUES).then_some(())?;
            values.resize(values.len().max(value + 1), OfValue::default());
            items.push((value, inserts, 0));
            match (inserts, line.is_pending(item)) {
                (true, true) => values[value].pending.push(item),
                (false, true) => lost.push(item),
                (false, false) => values[value].removals.push(item),
                (true, false) => {}
            }
        }
        let mut taken: Slots = 0;
        for (_, item, returns) in line.events().filter(|event| !line.is_pending(event.1)) {
            let slot = &mut items[item as usize].2;
            if !returns {
                *slot = members(!taken).next()? as u8;
            }
            taken ^= Slots::only((*slot).into());
        }
        Some(Self { line, has_priorities, items, values, lost, flying: [NONE; Slots::BITS as usize] })
    }

    pub(super) fn row_length(&self) -> usize {
        2 * self.values.len()
    }

    pub(super) fn slot(&self, item: u32) -> usize {
        self.items[item as usize].2.into()
    }

    /// Goes past the call or the return of an item.
    pub(super) fn pass(&mut self, item: u32, returns: bool) {
        self.flip(item, isize::from(!returns));
    }

    /// Takes the last event back.
    pub(super) fn undo(&mut self, item: u32, returns: bool) {
        self.flip(item, -isize::from(!returns));
    }

    fn flip(&mut self, item: u32, calls: isize) {
        let ((value, inserts, _), slot) = (self.items[item as usize], self.slot(item));
        let of = &mut self.values[value];
        self.flying[slot] = item;
        if inserts {
            of.inserting ^= Slots::only(slot);
        } else {
            of.removing ^= Slots::only(slot);
            of.called = of.called.wrapping_add_signed(calls);
        }
    }

    /// Of these slots, the item that waits and returns first.
    fn first(&self, state: State, slots: Slots) -> Option<u32> {
        members(state.waiting & slots)
            .map(|slot| self.flying[slot])
            .min_by_key(|&item| self.line.ret[item as usize])
    }

    /// Whether all greater values block the removals of a value.
    fn is_blocked(&self, value: usize) -> bool {
        self.has_priorities || value == 0
    }

    /// For each value the first waiting removal that an item would block.
    pub(super) fn blocked_by(&self, item: u32, state: State) -> impl Iterator<Item = u32> {
        let (value, inserts, _) = self.items[item as usize];
        let smaller = (0..if inserts { value } else { 0 }).take_while(|&smaller| self.is_blocked(smaller));
        smaller.filter_map(move |smaller| self.first(state, self.values[smaller].removing))
    }

    /// Lets a waiting item take effect with all that it needs, before the return of `returning`. `None` if that is impossible.
    pub(super) fn place(
        &self,
        item: u32,
        returning: u32,
        state: &mut State,
        row: &mut [u32],
        trail: &mut Trail<u32>,
    ) -> Option<()> {
        let ((value, inserts, _), (inside, used)) =
            (self.items[item as usize], row.split_at_mut(self.values.len()));
        let mut take = |state: &mut State, item: u32| {
            if !self.line.is_pending(item) {
                state.waiting = without(state.waiting, self.slot(item));
            }
            state.last = trail.push(state.last, item);
        };
        // The next of some operations of unknown outcome, if it was called in time.
        let spare = |all: &[u32], used: &mut u32| {
            *used += 1;
            let item = *all.get(*used as usize - 1)?;
            (self.line.call[item as usize] < self.line.ret[returning as usize]).then_some(item)
        };
        for greater in (value + 1..inside.len()).rev().filter(|_| !inserts && self.is_blocked(value)) {
            for _ in 0..std::mem::take(&mut inside[greater]) {
                let removal = self.first(*state, self.values[greater].removing);
                let removal = removal.or_else(|| spare(&self.lost, &mut state.lost))?;
                take(state, removal);
            }
        }
        let of = &self.values[value];
        if inserts {
            inside[value] += 1;
        } else if inside[value] > 0 {
            inside[value] -= 1;
        } else if value > 0 {
            let waiting = self.first(*state, of.inserting);
            state.pending += u32::from(waiting.is_none());
            take(state, waiting.or_else(|| spare(&of.pending, &mut used[value]))?);
        }
        take(state, item);
        Some(())
    }

    /// How unlikely a state is. A value counts as lost already if no removal is called in time to take it out of the way.
    pub(super) fn cost(&self, state: State, row: &[u32]) -> u32 {
        let (mut cost, mut deadline) = (UNKNOWN * (state.lost + state.pending), NONE);
        for (value, (of, &inside)) in self.values.iter().zip(row).enumerate() {
            let waiting = (state.waiting & of.removing).count_ones();
            if deadline != NONE && inside > waiting {
                let later = of.removals[of.called..].iter().take((inside - waiting) as usize);
                let in_time =
                    later.take_while(|&&removal| self.line.call[removal as usize] < deadline).count();
                cost += UNKNOWN * (inside - waiting - in_time as u32);
            }
            if waiting > 0 {
                let in_sight =
                    if value == 0 { waiting } else { inside + (state.waiting & of.inserting).count_ones() };
                cost += WAITS * waiting + LACKS * waiting.saturating_sub(in_sight);
                let first = self.first(state, of.removing).filter(|_| self.is_blocked(value));
                deadline = first.map_or(deadline, |first| deadline.min(self.line.ret[first as usize]));
            }
        }
        cost
    }
}
