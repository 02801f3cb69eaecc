//! The operations of a container, grouped by value.

use super::super::{NONE, Timeline};
use std::ops::Range;
use tribunal_base::csr::Csr;

/// Which value a peek or a removal finds.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Discipline {
    Stack,
    Queue,
    /// The one with the lowest number.
    Priority,
}

/// One value in the container.
#[derive(Clone, Copy)]
pub(super) struct Lifetime {
    pub insert: u32,
    /// [`NONE`] if it stays in.
    pub remove: u32,
    /// The first return among its operations. The insertion is called before that.
    pub first_return: u32,
    /// The last call among its operations. The removal returns after that.
    pub last_call: u32,
}

/// All values. Operations are items of the timeline.
#[derive(Clone)]
pub(super) struct Lifetimes<'a> {
    pub line: &'a Timeline,
    pub discipline: Discipline,
    pub values: Vec<Lifetime>,
    /// The peeks of each value.
    pub peeks: Csr<u32>,
    /// The operations that found nothing, by their calls.
    pub empty: &'a [u32],
    /// The removals of unknown outcome, by their calls.
    pub lost: &'a [u32],
}

impl Lifetimes<'_> {
    pub(super) fn numbers(&self) -> Range<u32> {
        0..self.values.len() as u32
    }

    pub(super) fn of(&self, value: u32) -> Lifetime {
        self.values[value as usize]
    }

    /// The operations that found a value: its peeks, then its removal.
    pub(super) fn finders(&self, value: u32) -> impl Iterator<Item = u32> {
        let remove = Some(self.of(value).remove).filter(|&remove| remove != NONE);
        self.peeks.of(value).iter().copied().chain(remove)
    }

    /// The insertion of a value, then the operations that found it.
    pub(super) fn operations(&self, value: u32) -> impl Iterator<Item = u32> {
        std::iter::once(self.of(value).insert).chain(self.finders(value))
    }

    /// The cells in which a value is certainly inside. The range is reversed if all its operations overlap.
    pub(super) fn covered(&self, value: u32) -> Range<u32> {
        let of = self.of(value);
        of.first_return..if of.remove == NONE { self.line.end } else { of.last_call }
    }

    /// The cells in which an operation on a value may take effect, given that the insertion is first and the removal last.
    pub(super) fn window(&self, value: u32, item: u32) -> Range<u32> {
        let (of, Timeline { call, ret, .. }) = (self.of(value), self.line);
        let from = if item == of.remove { of.last_call } else { call[of.insert as usize] };
        let until = match of.remove {
            _ if item == of.insert => of.first_return,
            NONE => NONE,
            remove => ret[remove as usize],
        };
        call[item as usize].max(from)..ret[item as usize].min(until)
    }

    /// Lets a removal of unknown outcome take a value that no other one takes.
    pub(super) fn assume(&mut self, value: u32, remove: u32) {
        let of = &mut self.values[value as usize];
        of.remove = remove;
        of.last_call = of.last_call.max(self.line.call[remove as usize]);
    }
}
