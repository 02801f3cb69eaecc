//! What has taken effect, and what is inside.

use super::flight::{Access, CountsFlight};
use crate::bits::{Slots, without};
use crate::engine::total_order::interval_search::trail::{START, Trail};

/// An operation with the moment at which it takes effect: twice the rank of an event, plus one from the point
/// on at which the insertion that returns there goes in.
pub(super) type Placed = (u32, u32);

/// What a state knows of one value.
#[derive(Clone, Copy, Default)]
pub(super) struct Stock {
    pub inside: u32,
    /// How many copies lost removals have taken, and how many pending insertions have brought.
    pub lost: u32,
    pub pending: u32,
    /// The rank of the last return at which the value was covered, after being exposed until then.
    pub covered_at: u32,
}

#[derive(Default)]
pub(super) struct CountsState {
    pub head: CountsHead,
    pub stocks: Vec<Stock>,
}

/// The part of a state that has a fixed size.
#[derive(Clone, Copy, Default)]
pub(super) struct CountsHead {
    /// The slots that were called, and have not taken effect.
    pub waiting: Slots,
    /// Those of them whose value has been covered ever since their call.
    pub covered: Slots,
    /// The greatest value inside.
    pub top: usize,
    /// How many lost removals were used.
    pub lost: u32,
    /// How unlikely the choices so far were.
    pub cost: u32,
    /// A checksum of what is inside.
    pub content: u64,
    /// The end of its order in the trail.
    pub last: u32,
}

fn checksum(value: usize) -> u64 {
    let mixed = (value as u64).wrapping_mul(0x9e37_79b9_7f4a_7c15);
    (mixed ^ mixed >> 29).wrapping_mul(0xbf58_476d_1ce4_e5b9)
}

impl CountsState {
    pub(super) fn first(values: usize) -> Self {
        Self {
            head: CountsHead { last: START, ..CountsHead::default() },
            stocks: vec![Stock::default(); values],
        }
    }

    /// Becomes a copy, without allocating.
    pub(super) fn copy(&mut self, other: &Self) {
        self.head = other.head;
        self.stocks.clone_from(&other.stocks);
    }

    /// Whether nothing inside would come out before a value.
    pub(super) fn exposes(&self, value: usize, flight: &CountsFlight<'_>) -> bool {
        self.head.top <= value || value > 0 && !flight.has_priorities
    }

    /// Adds a completed operation to the order.
    pub(super) fn place(&mut self, access: Access, moment: u32, trail: &mut Trail<Placed>) {
        self.head.waiting = without(self.head.waiting, access.slot);
        self.head.covered = without(self.head.covered, access.slot);
        self.place_optional(access.item, moment, trail);
    }

    pub(super) fn place_optional(&mut self, item: u32, moment: u32, trail: &mut Trail<Placed>) {
        self.head.last = trail.push(self.head.last, (moment, item));
    }

    /// Puts a copy of a value inside, at the return with this rank.
    pub(super) fn put_in(&mut self, value: usize, rank: u32) {
        self.stocks[value].inside += 1;
        self.head.content = self.head.content.wrapping_add(checksum(value));
        while self.head.top < value {
            self.stocks[self.head.top].covered_at = rank;
            self.head.top += 1;
        }
    }

    /// Takes a copy of a value out.
    pub(super) fn take_out(&mut self, value: usize, flight: &CountsFlight<'_>) {
        self.stocks[value].inside -= 1;
        self.head.content = self.head.content.wrapping_sub(checksum(value));
        while self.head.top > 0 && self.stocks[self.head.top].inside == 0 {
            self.head.top -= 1;
            let exposed = &flight.values[self.head.top];
            self.head.covered &= !(exposed.inserting | exposed.removing);
        }
    }
}
