//! Sets of stacks, as a diagram in which stacks share everything below a place. So several sets of possibilities, each at its own
//! depth, cost their sum and not their product.
//!
//! A set is defined by its possible top values and, for each of these, the set of stacks below it. Equal sets have the same
//! number.

use crate::engine::total_order::interval_search::config::mix;
use crate::limits;
use hashbrown::HashTable;
use rustc_hash::FxHashMap;

/// The number of a set.
pub(super) type Set = u32;

/// No stack at all.
pub(super) const NO_STACK: Set = 0;
/// Only the empty stack.
pub(super) const EMPTY_STACK: Set = 1;

/// A value in a stack, and the latest moment at which it can have been pushed.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub(super) struct Pushed {
    pub value: u32,
    pub until: u32,
}

/// A top value, and the set of stacks below it.
pub(super) type Entry = (Pushed, Set);

#[derive(Clone, Copy, Debug)]
struct Node {
    first: u32,
    length: u32,
    /// Whether the empty stack is in the set.
    empty: bool,
}

/// All sets that were met.
#[derive(Debug)]
pub(super) struct Sets {
    nodes: Vec<Node>,
    entries: Vec<Entry>,
    table: HashTable<Set>,
    joined: FxHashMap<(Set, Set), Set>,
    apart: FxHashMap<(Set, Set), Set>,
    /// Pairs being evaluated. There is no recursion, because stacks may be deep.
    todo: Vec<(Set, Set)>,
    /// Room for the entries of a new set.
    room: Vec<Entry>,
    /// How many pairs were evaluated, and not reported yet.
    pub steps: usize,
}

impl Sets {
    pub(super) fn new() -> Self {
        let mut sets = Self {
            nodes: Vec::new(),
            entries: Vec::new(),
            table: HashTable::new(),
            joined: FxHashMap::default(),
            apart: FxHashMap::default(),
            todo: Vec::new(),
            room: Vec::new(),
            steps: 0,
        };
        for empty in [false, true] {
            sets.intern(empty);
        }
        sets
    }

    /// How many sets there are.
    pub(super) fn len(&self) -> usize {
        self.nodes.len()
    }

    /// About how many bytes the sets take.
    pub(super) fn bytes(&self) -> usize {
        self.nodes.capacity() * (size_of::<Node>() + 5)
            + self.entries.capacity() * size_of::<Entry>()
            + (self.joined.capacity() + self.apart.capacity()) * 13
    }

    /// Whether the empty stack is in the set.
    pub(super) fn has_empty(&self, set: Set) -> bool {
        self.nodes[set as usize].empty
    }

    /// The possible top values, ascending.
    pub(super) fn entries(&self, set: Set) -> &[Entry] {
        let Node { first, length, .. } = self.nodes[set as usize];
        &self.entries[first as usize..][..length as usize]
    }

    /// The set of stacks below a given top value.
    pub(super) fn below(&self, set: Set, top: Pushed) -> Option<Set> {
        let entries = self.entries(set);
        entries.binary_search_by_key(&top, |entry| entry.0).ok().map(|at| entries[at].1)
    }

    /// The stacks of the set with one more value on top.
    pub(super) fn push(&mut self, top: Pushed, set: Set) -> Set {
        if set == NO_STACK {
            return NO_STACK;
        }
        self.room.clear();
        self.room.push((top, set));
        self.intern(false)
    }

    /// Those stacks of the set that do not have the value on top.
    pub(super) fn without_top(&mut self, set: Set, value: u32) -> Set {
        let Node { first, length, empty } = self.nodes[set as usize];
        self.room.clear();
        let entries = &self.entries[first as usize..][..length as usize];
        self.room.extend(entries.iter().filter(|entry| entry.0.value != value));
        if self.room.len() == length as usize { set } else { self.intern(empty) }
    }

    /// The union of two sets. Of stacks with the same values, it leaves out the ones that must have been pushed earlier.
    pub(super) fn join(&mut self, a: Set, b: Set) -> Set {
        self.evaluate((a, b), Self::joined, |sets, (a, b)| {
            sets.room.clear();
            let (mut a_entries, mut b_entries) = (sets.range(a), sets.range(b));
            loop {
                let next = (sets.at(&a_entries), sets.at(&b_entries));
                match next {
                    (None, None) => break,
                    (Some(a), Some(b)) if a.0 == b.0 => {
                        let below = sets.joined((a.1, b.1)).ok_or((a.1, b.1))?;
                        sets.room.push((a.0, below));
                        (a_entries.start, b_entries.start) = (a_entries.start + 1, b_entries.start + 1);
                    }
                    (Some(a), b) if b.is_none_or(|b| a.0 < b.0) => {
                        sets.room.push(a);
                        a_entries.start += 1;
                    }
                    (_, b) => {
                        sets.room.extend(b);
                        b_entries.start += 1;
                    }
                }
            }
            let empty = sets.has_empty(a) || sets.has_empty(b);
            let mut at = 0;
            while at < sets.room.len() {
                let ((top, below), later) = (sets.room[at], &sets.room[at + 1..]);
                let mut equal = later.iter().take_while(|other| other.0.value == top.value);
                if equal.any(|other| other.1 == below) {
                    sets.room.remove(at);
                } else {
                    at += 1;
                }
            }
            let joined = sets.intern(empty);
            sets.joined.insert(ordered((a, b)), joined);
            Ok(())
        })
    }

    /// The stacks of the first set, without those that the second has too, or has with the same values pushed no earlier.
    pub(super) fn subtract(&mut self, a: Set, b: Set) -> Set {
        self.evaluate((a, b), Self::apart, |sets, (a, b)| {
            sets.room.clear();
            for at in sets.range(a) {
                let (top, mut below) = sets.entries[at];
                for other in sets.range(b) {
                    let (other, of_other) = sets.entries[other];
                    if other.value == top.value && other.until >= top.until {
                        below = sets.apart((below, of_other)).ok_or((below, of_other))?;
                    }
                }
                if below != NO_STACK {
                    sets.room.push((top, below));
                }
            }
            let empty = sets.has_empty(a) && !sets.has_empty(b);
            let apart = sets.intern(empty);
            sets.apart.insert((a, b), apart);
            Ok(())
        })
    }

    /// Evaluates a function of two sets, starting with the pairs that it depends on.
    fn evaluate(
        &mut self,
        pair: (Set, Set),
        known: fn(&Self, (Set, Set)) -> Option<Set>,
        make: impl Fn(&mut Self, (Set, Set)) -> Result<(), (Set, Set)>,
    ) -> Set {
        self.todo.push(pair);
        let mut value = NO_STACK;
        while let Some(&next) = self.todo.last() {
            self.steps += 1;
            limits::ask_at(self.steps);
            if let Some(known) = known(self, next) {
                value = known;
                self.todo.pop();
            } else if let Err(missing) = make(self, next) {
                self.todo.push(missing);
            }
        }
        value
    }

    fn joined(&self, (a, b): (Set, Set)) -> Option<Set> {
        match (a, b) {
            _ if a == b || b == NO_STACK => Some(a),
            (NO_STACK, _) => Some(b),
            _ => self.joined.get(&ordered((a, b))).copied(),
        }
    }

    fn apart(&self, (a, b): (Set, Set)) -> Option<Set> {
        match (a, b) {
            _ if a == b => Some(NO_STACK),
            (NO_STACK, _) | (_, NO_STACK) => Some(a),
            _ => self.apart.get(&(a, b)).copied(),
        }
    }

    fn range(&self, set: Set) -> std::ops::Range<usize> {
        let Node { first, length, .. } = self.nodes[set as usize];
        first as usize..(first + length) as usize
    }

    fn at(&self, range: &std::ops::Range<usize>) -> Option<Entry> {
        range.clone().next().map(|at| self.entries[at])
    }

    /// The set with the entries in `room`.
    fn intern(&mut self, empty: bool) -> Set {
        let Self { nodes, entries, table, room, .. } = self;
        let of = |node: &Node| &entries[node.first as usize..][..node.length as usize];
        let hash_of = |empty: bool, entries: &[Entry]| {
            entries.iter().fold(u64::from(empty), |hash, (top, below)| {
                mix(mix(hash, u64::from(top.value) << 32 | u64::from(top.until)), u64::from(*below))
            })
        };
        let hash = hash_of(empty, room);
        let is_equal =
            |&set: &Set| nodes[set as usize].empty == empty && of(&nodes[set as usize]) == &room[..];
        if let Some(&set) = table.find(hash, is_equal) {
            return set;
        }
        let set = nodes.len() as u32;
        nodes.push(Node { first: entries.len() as u32, length: room.len() as u32, empty });
        entries.extend_from_slice(room);
        let hash_at = |&set: &Set| {
            let node = nodes[set as usize];
            hash_of(node.empty, &entries[node.first as usize..][..node.length as usize])
        };
        table.insert_unique(hash, set, hash_at);
        set
    }
}

fn ordered((a, b): (Set, Set)) -> (Set, Set) {
    (a.min(b), a.max(b))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn set(sets: &mut Sets, stacks: &[&[(u32, u32)]]) -> Set {
        stacks.iter().fold(NO_STACK, |all, stack| {
            let push = |below, &(value, until): &(u32, u32)| sets.push(Pushed { value, until }, below);
            let one = stack.iter().fold(EMPTY_STACK, push);
            sets.join(all, one)
        })
    }

    #[test]
    fn equal_sets_have_one_number() {
        let mut sets = Sets::new();
        let (a, b, c): (&[_], &[_], &[_]) = (&[(1, 1), (2, 2)], &[(1, 1), (3, 2)], &[(2, 1), (2, 2)]);
        let all = set(&mut sets, &[a, b, c, &[]]);
        assert_eq!(all, set(&mut sets, &[&[], c, b, a]));
        assert!(sets.has_empty(all));
        let two = set(&mut sets, &[a, c]);
        let rest = sets.subtract(all, two);
        assert_eq!(rest, set(&mut sets, &[&[], b]));
        // The stack that is pushed later can do all that the other can.
        assert_eq!(set(&mut sets, &[&[(1, 5)], &[(1, 4)]]), set(&mut sets, &[&[(1, 5)]]));
        let late = set(&mut sets, &[&[(1, 5)]]);
        let early = set(&mut sets, &[&[(1, 4)]]);
        assert_eq!((sets.subtract(early, late), sets.subtract(late, early)), (NO_STACK, late));
        assert_eq!(sets.without_top(all, 2), rest);
    }
}
