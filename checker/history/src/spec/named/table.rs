//! The state of a type with named calls: an ordered map that is never changed in place.
//!
//! # Problem
//! A search keeps many states, and asks whether it has met one before. A copy of a long queue for each step would take quadratic time.
//!
//! # Algorithm
//! A treap (Seidel and Aragon) whose priorities are hashes of the keys, so equal maps have the same shape. A change copies one path
//! and shares the rest. Each node knows the size and the hash of its subtree. The priorities have a random seed, so no input makes the
//! tree deep; nothing that can be seen from outside depends on them.
//!
//! # Complexity
//! A copy and a hash take O(1). A look-up, a change, a rank and the removal of a range take expected O(log n). Equality is exact,
//! and skips the parts that two tables share.

use crate::history::Datum;
use rustc_hash::FxBuildHasher;
use std::cmp::Ordering;
use std::hash::{BuildHasher, Hash, Hasher, RandomState};
use std::ops::Range;
use std::sync::{Arc, LazyLock};

static PRIORITIES: LazyLock<RandomState> = LazyLock::new(RandomState::new);
static SEED: LazyLock<u64> = LazyLock::new(|| PRIORITIES.hash_one(()));

/// The priority of a key. Null is the cell that types change most often, so it is at the root.
fn priority(key: &Datum) -> u64 {
    let mix = |word: u64| {
        let word = (word ^ *SEED).wrapping_mul(0x9e37_79b9_7f4a_7c15);
        (word ^ word >> 32).wrapping_mul(0xd6e8_feb8_6659_fd93).rotate_left(17)
    };
    match key {
        Datum::Null => u64::MAX,
        Datum::Int(number) => mix(number.cast_unsigned()),
        Datum::List(items) => items.iter().fold(0, |sum, item| mix(sum ^ priority(item))),
        _ => PRIORITIES.hash_one(key),
    }
}

/// Keys in order, each with a value.
#[derive(Clone, Default, Debug)]
pub struct Table(Option<Arc<Node>>);

#[derive(Debug)]
struct Node {
    entry: Arc<Entry>,
    left: Table,
    right: Table,
    len: usize,
    hash: u64,
}

#[derive(PartialEq, Eq, Debug)]
struct Entry {
    key: Datum,
    value: Datum,
    priority: u64,
    hash: u64,
}

impl Entry {
    fn is_above(&self, other: &Self) -> bool {
        (self.priority, &self.key) > (other.priority, &other.key)
    }
}

impl Table {
    fn node(entry: Arc<Entry>, left: Self, right: Self) -> Self {
        let hash = entry.hash.wrapping_add(left.sum()).wrapping_add(right.sum());
        Self(Some(Arc::new(Node { len: left.len() + 1 + right.len(), hash, entry, left, right })))
    }

    fn sum(&self) -> u64 {
        self.0.as_ref().map_or(0, |node| node.hash)
    }

    /// A table of one entry.
    pub(crate) fn of(key: Datum, value: Datum) -> Self {
        Self::default().with(key, value)
    }

    pub fn len(&self) -> usize {
        self.0.as_ref().map_or(0, |node| node.len)
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_none()
    }

    /// About how many bytes it does not share with the table that it was made from.
    pub(crate) fn own_bytes(&self) -> usize {
        let path = 1 + 3 * (self.len() + 1).ilog2() as usize / 2;
        // A single value may grow with each step: a text that is appended to.
        let values: usize =
            if self.len() <= 2 { self.iter().map(|(_, value)| value.bytes()).sum() } else { 0 };
        2 * size_of::<Entry>() + path * (size_of::<Node>() + 24) + values
    }

    pub fn get(&self, key: &Datum) -> Option<&Datum> {
        let mut node = self.0.as_ref()?;
        loop {
            node = match key.cmp(&node.entry.key) {
                Ordering::Less => node.left.0.as_ref()?,
                Ordering::Equal => return Some(&node.entry.value),
                Ordering::Greater => node.right.0.as_ref()?,
            };
        }
    }

    /// The entry with `place` entries before it.
    pub fn at(&self, mut place: usize) -> Option<(&Datum, &Datum)> {
        let mut node = self.0.as_ref()?;
        loop {
            node = match place.cmp(&node.left.len()) {
                Ordering::Less => node.left.0.as_ref()?,
                Ordering::Equal => return Some((&node.entry.key, &node.entry.value)),
                Ordering::Greater => {
                    place -= node.left.len() + 1;
                    node.right.0.as_ref()?
                }
            };
        }
    }

    /// The number of keys that pass a test. The test must hold for the first keys and for no others.
    pub(crate) fn rank(&self, is_before: impl Fn(&Datum) -> bool) -> usize {
        let (mut table, mut rank) = (self, 0);
        while let Some(node) = &table.0 {
            (table, rank) = match is_before(&node.entry.key) {
                true => (&node.right, rank + node.left.len() + 1),
                false => (&node.left, rank),
            };
        }
        rank
    }

    /// The entries at these places.
    pub(crate) fn range(&self, places: Range<usize>) -> impl Iterator<Item = (&Datum, &Datum)> {
        places.map_while(|place| self.at(place))
    }

    pub fn iter(&self) -> impl Iterator<Item = (&Datum, &Datum)> {
        self.range(0..self.len())
    }

    /// The table in which a key has this value.
    pub(crate) fn with(&self, key: Datum, value: Datum) -> Self {
        // The hashes of entries are added up, so they must not be linear in key and value.
        let hash = FxBuildHasher.hash_one((&key, &value));
        let hash = (hash ^ hash >> 29).wrapping_mul(hash | 1).rotate_left(23);
        self.insert(Arc::new(Entry { priority: priority(&key), hash, key, value }))
    }

    fn insert(&self, new: Arc<Entry>) -> Self {
        let Some(node) = self.0.as_ref().filter(|node| !new.is_above(&node.entry)) else {
            let (left, right) = self.split(&new.key);
            return Self::node(new, left, right);
        };
        let Node { entry, left, right, .. } = &**node;
        match new.key.cmp(&entry.key) {
            Ordering::Less => Self::node(entry.clone(), left.insert(new), right.clone()),
            Ordering::Equal => Self::node(new, left.clone(), right.clone()),
            Ordering::Greater => Self::node(entry.clone(), left.clone(), right.insert(new)),
        }
    }

    /// The entries before a key that is not in the table, and those after it.
    fn split(&self, key: &Datum) -> (Self, Self) {
        let Some(node) = &self.0 else { return Default::default() };
        let Node { entry, left, right, .. } = &**node;
        if *key < entry.key {
            let (before, after) = left.split(key);
            let after = if before.is_empty() {
                self.clone()
            } else {
                Self::node(entry.clone(), after, right.clone())
            };
            (before, after)
        } else {
            let (before, after) = right.split(key);
            (
                if after.is_empty() { self.clone() } else { Self::node(entry.clone(), left.clone(), before) },
                after,
            )
        }
    }

    /// The table without a key.
    pub(crate) fn without(&self, key: &Datum) -> Self {
        self.remove(key).unwrap_or_else(|| self.clone())
    }

    fn remove(&self, key: &Datum) -> Option<Self> {
        let Node { entry, left, right, .. } = &**self.0.as_ref()?;
        Some(match key.cmp(&entry.key) {
            Ordering::Less => Self::node(entry.clone(), left.remove(key)?, right.clone()),
            Ordering::Equal => left.join(right),
            Ordering::Greater => Self::node(entry.clone(), left.clone(), right.remove(key)?),
        })
    }

    /// The table without the entries at these places.
    pub(crate) fn cut(&self, places: Range<usize>) -> Self {
        let Some(node) = self.0.as_ref().filter(|_| !places.is_empty()) else { return self.clone() };
        let Node { entry, left, right, .. } = &**node;
        let behind = left.len() + 1;
        if places.end < behind {
            Self::node(entry.clone(), left.cut(places), right.clone())
        } else if places.start >= behind {
            Self::node(entry.clone(), left.clone(), right.cut(places.start - behind..places.end - behind))
        } else {
            left.take(places.start).join(&right.skip(places.end - behind))
        }
    }

    fn take(&self, count: usize) -> Self {
        if count == 0 { Self::default() } else { self.cut(count..self.len()) }
    }

    fn skip(&self, count: usize) -> Self {
        if count >= self.len() { Self::default() } else { self.cut(0..count) }
    }

    /// Both tables in one. All keys of the other one are greater.
    fn join(&self, other: &Self) -> Self {
        match (&self.0, &other.0) {
            (None, _) => other.clone(),
            (_, None) => self.clone(),
            (Some(a), Some(b)) if a.entry.is_above(&b.entry) => {
                Self::node(a.entry.clone(), a.left.clone(), a.right.join(other))
            }
            (_, Some(b)) => Self::node(b.entry.clone(), self.join(&b.left), b.right.clone()),
        }
    }

    /// The number that a key holds; 0 if it holds none.
    pub(crate) fn count(&self, key: &Datum) -> i64 {
        if let Some(&Datum::Int(count)) = self.get(key) { count } else { 0 }
    }

    /// The table with `more` added to the number of a key. A key whose number becomes 0 is left out.
    pub(crate) fn add(&self, key: &Datum, more: i64) -> Self {
        match self.count(key).saturating_add(more) {
            0 => self.without(key),
            count => self.with(key.clone(), Datum::Int(count)),
        }
    }
}

impl FromIterator<(Datum, Datum)> for Table {
    fn from_iter<I: IntoIterator<Item = (Datum, Datum)>>(entries: I) -> Self {
        entries.into_iter().fold(Self::default(), |table, (key, value)| table.with(key, value))
    }
}

impl PartialEq for Table {
    fn eq(&self, other: &Self) -> bool {
        match (&self.0, &other.0) {
            (Some(a), Some(b)) => {
                Arc::ptr_eq(a, b)
                    || a.hash == b.hash && a.entry == b.entry && a.left == b.left && a.right == b.right
            }
            (a, b) => a.is_none() && b.is_none(),
        }
    }
}

impl Eq for Table {}

impl Hash for Table {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        hasher.write_u64(self.sum());
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use std::collections::BTreeMap;

    proptest! {
        #[test]
        fn it_is_an_ordered_map_with_one_form(steps in prop::collection::vec((0..8, 0..30_usize, 0..6_usize), 0..80)) {
            let (mut table, mut map) = (Table::default(), BTreeMap::new());
            for (what, a, b) in steps {
                let (key, value) = (Datum::Int(a as i64), Datum::Int(b as i64));
                let before = (table.clone(), map.clone());
                match what {
                    0 => {
                        table = table.cut(a..a + b);
                        map = map.into_iter().enumerate().filter(|(at, _)| !(a..a + b).contains(at)).map(|entry| entry.1).collect();
                    }
                    1 => (table, _) = (table.without(&key), map.remove(&key)),
                    _ => (table, _) = (table.with(key.clone(), value.clone()), map.insert(key.clone(), value)),
                }
                prop_assert!(table.iter().eq(map.iter()));
                prop_assert_eq!(table.rank(|other| *other < key), map.range(..&key).count());
                prop_assert_eq!(table == before.0, map == before.1);
            }
            prop_assert_eq!(table, map.into_iter().collect());
        }
    }
}
