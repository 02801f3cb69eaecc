//! The operations of a container, grouped by value.

use super::super::entries::{Container, Entry};
use super::super::{NONE, Timeline};
use crate::spec::SpecKind;
use std::ops::{Index, IndexMut, Range};
use tribunal_base::csr::Csr;

/// Which value a peek or a removal finds.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Discipline {
    Stack,
    Queue,
    /// Any of those whose [`Entry::priority`] is the lowest number. In a bag, that is any value.
    Priority,
}

/// The number of a value. In a queue, the numbers ascend with the calls of the insertions.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub(super) struct ValueId(pub u32);

tribunal_base::key_of_field!(ValueId(u32));

impl ValueId {
    #[inline]
    pub(super) fn index(self) -> usize {
        self.0 as usize
    }
}

/// One value in the container. It has copies of its ranks, because a priority queue visits its values in an order unrelated to
/// time, and each look at the timeline would wait for memory.
#[derive(Clone, Copy)]
pub(super) struct Lifetime {
    pub insert: u32,
    /// [`NONE`] if it stays in.
    pub remove: u32,
    pub priority: u32,
    pub insert_call: u32,
    /// The first return among its operations. The insertion takes effect before that.
    pub first_return: u32,
    /// The last call among its operations. The removal takes effect after that.
    pub last_call: u32,
    /// [`NONE`] if it stays in, or the removal does not return.
    pub remove_return: u32,
}

impl Lifetime {
    #[inline]
    pub(super) fn new(Entry { insert, remove, priority }: Entry, line: &Timeline) -> Self {
        let insert_call = line.call[insert as usize];
        let first_return = line.ret[insert as usize];
        let mut lifetime = Self {
            insert,
            remove: NONE,
            priority,
            insert_call,
            first_return,
            last_call: insert_call,
            remove_return: NONE,
        };

        if remove != NONE {
            lifetime.removed_by(remove, line);
        }
        lifetime
    }

    /// Notes that an operation found the value.
    #[inline]
    pub(super) fn found_by(&mut self, item: u32, line: &Timeline) {
        self.first_return = self.first_return.min(line.ret[item as usize]);
        self.last_call = self.last_call.max(line.call[item as usize]);
    }

    /// Notes that an operation took the value.
    #[inline]
    pub(super) fn removed_by(&mut self, item: u32, line: &Timeline) {
        debug_assert_eq!(self.remove, NONE, "a value is removed once");

        self.found_by(item, line);
        self.remove = item;
        self.remove_return = line.ret[item as usize];
    }
}

/// All values. Operations are items of the timeline.
#[derive(Clone)]
pub(super) struct Lifetimes<'a> {
    pub line: &'a Timeline,
    pub discipline: Discipline,
    pub values: Vec<Lifetime>,
    /// The peeks of each value, if the data type has any.
    pub peeks: Option<Csr<u32>>,
    /// The operations that found nothing.
    pub empty: &'a [u32],
    /// The removals of unknown outcome that may still be given a value, by their calls.
    pub lost: &'a [u32],
}

impl<'a> Lifetimes<'a> {
    /// A value for each entry.
    pub(super) fn new(container: &'a Container, line: &'a Timeline) -> Self {
        let discipline = match container.kind {
            SpecKind::Stack => Discipline::Stack,
            SpecKind::Queue => Discipline::Queue,
            _ => Discipline::Priority,
        };
        let values = container.entries.iter().map(|&entry| Lifetime::new(entry, line)).collect();
        Self { line, discipline, values, peeks: None, empty: &container.empty, lost: &[] }
    }

    /// The values with an operation that returned. The others need not have been inserted.
    pub(super) fn ids(&self) -> impl Iterator<Item = ValueId> + Clone {
        (0..).zip(&self.values).filter(|(_, of)| of.first_return != NONE).map(|(id, _)| ValueId(id))
    }

    /// Those of them that no removal takes.
    pub(super) fn staying(&self) -> impl Iterator<Item = ValueId> {
        self.ids().filter(|&value| self[value].remove == NONE)
    }

    /// The values of each priority.
    pub(super) fn by_priority(&self) -> Csr<ValueId> {
        let priorities = self.values.iter().map(|of| of.priority as usize + 1).max().unwrap_or(0);
        Csr::new(priorities, self.ids().map(|value| (self[value].priority, value)))
    }

    /// The operations that found a value: its peeks, then its removal.
    #[inline]
    pub(super) fn finders(&self, value: ValueId) -> impl Iterator<Item = u32> {
        let peeks = self.peeks.as_ref().map(|peeks| peeks.of(value.0)).unwrap_or_default();
        let remove = self[value].remove;
        peeks.iter().copied().chain((remove != NONE).then_some(remove))
    }

    /// The insertion of a value, then the operations that found it.
    #[inline]
    pub(super) fn operations(&self, value: ValueId) -> impl Iterator<Item = u32> {
        std::iter::once(self[value].insert).chain(self.finders(value))
    }

    /// The cells in which a value is certainly inside. The range is reversed if all its operations overlap.
    #[inline]
    pub(super) fn covered(&self, value: ValueId) -> Range<u32> {
        let of = &self[value];
        of.first_return..if of.remove == NONE { self.line.end } else { of.last_call }
    }

    /// The cells in which an operation on a value may take effect, given that the insertion is first and the removal last.
    #[inline]
    pub(super) fn window(&self, value: ValueId, item: u32) -> Range<u32> {
        let of = &self[value];
        if item == of.insert {
            of.insert_call..of.first_return
        } else if item == of.remove {
            of.last_call..of.remove_return
        } else {
            let peek = self.line.cells(item);
            peek.start.max(of.insert_call)..peek.end.min(of.remove_return)
        }
    }
}

impl Index<ValueId> for Lifetimes<'_> {
    type Output = Lifetime;

    #[inline]
    fn index(&self, value: ValueId) -> &Lifetime {
        &self.values[value.index()]
    }
}

impl IndexMut<ValueId> for Lifetimes<'_> {
    #[inline]
    fn index_mut(&mut self, value: ValueId) -> &mut Lifetime {
        &mut self.values[value.index()]
    }
}
