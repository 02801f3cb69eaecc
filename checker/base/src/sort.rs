//! Sorting, compiled once.
//!
//! The standard library's sorts are compiled again for each type and each comparison, a few thousand lines each time. With hundreds
//! of callers, that was a sixth of the engine's optimised code. Here each [`Key`] becomes a number with the same order, its rank, and
//! a few shared sorts order these numbers. A key is computed once per item, not once per comparison.

mod key;

pub use key::Key;

use crate::limits;
use std::cmp::Ordering;

/// Up to this many items are sorted without an allocation.
const FEW: usize = 24;

/// The sorts of a slice.
pub trait Sort<T> {
    /// Sorts in ascending order.
    ///
    /// # Complexity
    /// O(n log n), and up to 24 temporary bytes per item.
    fn sort_by_rank(&mut self)
    where
        T: Key;

    /// Sorts by a key. Items with equal keys keep their order.
    ///
    /// # Complexity
    /// O(n log n), and 8 to 32 temporary bytes per item.
    fn sort_by_rank_of<K: Key>(&mut self, key: impl FnMut(&T) -> K);
}

impl<T> Sort<T> for [T] {
    #[inline]
    fn sort_by_rank(&mut self)
    where
        T: Key,
    {
        T::sort(self);
    }

    fn sort_by_rank_of<K: Key>(&mut self, mut key: impl FnMut(&T) -> K) {
        // In a `const` block, the branch that is not taken is not compiled.
        if const { K::BITS > u128::BITS } {
            return by_wide_key(self, key);
        }
        if self.len() < 2 {
            return;
        }

        let mut sources = Buffer::new(self.len());
        if order(K::BITS, &mut |at| key(&self[at]).rank(), sources.as_mut()) {
            permute(sources.as_mut(), &mut |a, b| self.swap(a, b));
        }
    }
}

/// Sorts by keys that have no rank.
fn by_wide_key<T, K: Key>(items: &mut [T], key: impl FnMut(&T) -> K) {
    let keys: Vec<K> = items.iter().map(key).collect();
    permute(&mut sources(keys.len(), &|a, b| keys[a].cmp(&keys[b])), &mut |a, b| items.swap(a, b));
}

/// Sorts items as their ranks, which have up to 128 bits.
fn as_ranks<T: Key>(items: &mut [T]) {
    if items.len() < 2 {
        return;
    }

    // Indices keep this function small, and it is compiled for each type.
    if const { T::BITS <= u64::BITS } {
        let mut buffer = Buffer::new(items.len());
        let ranks = buffer.as_mut();
        for at in 0..ranks.len() {
            ranks[at] = items[at].rank() as u64;
        }
        if narrow(ranks) {
            for at in 0..ranks.len() {
                items[at] = T::from_rank(ranks[at].into());
            }
        }
    } else {
        let mut buffer = Buffer::new(items.len());
        let ranks = buffer.as_mut();
        for at in 0..ranks.len() {
            ranks[at] = items[at].rank();
        }
        if wide(ranks) {
            for at in 0..ranks.len() {
                items[at] = T::from_rank(ranks[at]);
            }
        }
    }
}

/// The items, sorted by a key. Items with equal keys keep their order.
///
/// # Complexity
/// O(n log n), and 16 temporary bytes per item.
pub fn sorted<T: Copy, K: Key>(items: impl IntoIterator<Item = T>, key: impl Fn(T) -> K) -> Vec<T> {
    let mut items: Vec<T> = items.into_iter().collect();
    by_key(&mut items, key);
    items
}

/// Sorts items by a key. Items with equal keys keep their order.
///
/// # Complexity
/// O(n log n), or O(n) if they are in order.
pub fn by_key<T: Copy, K: Key>(items: &mut [T], key: impl Fn(T) -> K) {
    items.sort_by_rank_of(|&item| key(item));
}

/// Sorts items by `compare`. Equal items keep their order. Use it for a small number of keys that are not numbers, because each
/// comparison is a function call.
///
/// # Complexity
/// O(n log n), and 16 temporary bytes per item.
pub fn by<T>(items: &mut [T], compare: impl Fn(&T, &T) -> Ordering) {
    let mut sources = sources(items.len(), &|a, b| compare(&items[a], &items[b]));
    permute(&mut sources, &mut |a, b| items.swap(a, b));
}

/// For each place in the order, the item that belongs there.
fn sources(count: usize, compare: &dyn Fn(usize, usize) -> Ordering) -> Vec<u32> {
    limits::ask_for(count);
    let mut sources: Vec<u32> = (0..).take(count).collect();
    sources.sort_by(|&a, &b| compare(a as usize, b as usize));
    sources
}

/// Writes for each place the item that belongs there, by ranks of this many bits. Returns false if every item is in its place.
fn order(bits: u32, rank: &mut dyn FnMut(usize) -> u128, sources: &mut [u32]) -> bool {
    // The position of an item follows its rank, so equal ranks keep their order.
    fn by<R: Copy + Default>(
        sources: &mut [u32],
        mut join: impl FnMut(usize) -> R,
        sort: fn(&mut [R]) -> bool,
        position: impl Fn(R) -> u32,
    ) -> bool {
        let mut buffer = Buffer::new(sources.len());
        let ranks = buffer.as_mut();
        ranks.iter_mut().enumerate().for_each(|(at, rank)| *rank = join(at));

        let has_moved = sort(ranks);
        sources.iter_mut().zip(ranks).for_each(|(source, rank)| *source = position(*rank));
        has_moved
    }

    match bits {
        ..=32 => by(sources, |at| (rank(at) as u64) << 32 | at as u64, narrow, |rank| rank as u32),
        33..=96 => by(sources, |at| rank(at) << 32 | at as u128, wide, |rank| rank as u32),
        _ => by(sources, |at| (rank(at), at as u32), shared, |rank| rank.1),
    }
}

/// Moves the item at `sources[place]` to each place, along the cycles of the permutation.
fn permute(sources: &mut [u32], swap: &mut dyn FnMut(usize, usize)) {
    for first in 0..sources.len() {
        let mut place = first;
        loop {
            let source = std::mem::replace(&mut sources[place], place as u32) as usize;
            if source == first || source == place {
                break;
            }
            swap(place, source);
            place = source;
        }
    }
}

fn narrow(ranks: &mut [u64]) -> bool {
    shared(ranks)
}

/// Ranks that lie close together, as times do, are sorted in half the width.
fn wide(ranks: &mut [u128]) -> bool {
    if ranks.len() <= FEW || ranks.is_sorted() {
        return shared(ranks);
    }
    let (least, most) =
        ranks.iter().fold((u128::MAX, 0), |(least, most), &rank| (rank.min(least), rank.max(most)));
    if u64::try_from(most - least).is_err() {
        return shared(ranks);
    }

    let mut offsets = Vec::from_iter(ranks.iter().map(|&rank| (rank - least) as u64));
    narrow(&mut offsets);
    ranks.iter_mut().zip(offsets).for_each(|(rank, offset)| *rank = least + u128::from(offset));
    true
}

/// Returns false if the ranks were already in order.
fn shared<R: Ord>(ranks: &mut [R]) -> bool {
    if ranks.is_sorted() {
        return false;
    }
    limits::ask_for(ranks.len());
    ranks.sort_unstable();
    true
}

/// Room for numbers: on the stack if they are few, because searches sort at every step.
enum Buffer<R> {
    Few([R; FEW], usize),
    Many(Vec<R>),
}

impl<R: Copy + Default> Buffer<R> {
    fn new(length: usize) -> Self {
        if length <= FEW {
            Self::Few([R::default(); FEW], length)
        } else {
            Self::Many(vec![R::default(); length])
        }
    }

    fn as_mut(&mut self) -> &mut [R] {
        match self {
            Self::Few(numbers, length) => &mut numbers[..*length],
            Self::Many(numbers) => numbers,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use std::cmp::Reverse;

    /// Both sorts agree with those of the standard library.
    fn agrees<K: Key + std::fmt::Debug>(keys: impl Iterator<Item = K>) -> bool {
        let items: Vec<(K, usize)> = keys.zip(0..).collect();
        let mut expected = items.clone();
        expected.sort_by_key(|item| item.0);

        let mut by_key = items.clone();
        by_key.sort_by_rank_of(|item| item.0);
        let mut keys: Vec<K> = items.iter().map(|item| item.0).collect();
        keys.sort_by_rank();

        by_key == expected && keys.into_iter().eq(expected.into_iter().map(|item| item.0))
    }

    proptest! {
        #[test]
        fn keys_decide_and_equal_ones_stay(keys in prop::collection::vec(prop_oneof![-3..3_i64, any::<i64>()], 0..60)) {
            let items: Vec<(i64, usize)> = keys.into_iter().zip(0..).collect();
            let mut expected = items.clone();
            expected.sort_by_key(|item| item.0);
            prop_assert_eq!(sorted(items.iter().copied(), |item| item.0), expected.clone());
            expected.sort_by_key(|item| Reverse(item.0));
            prop_assert_eq!(sorted(items.iter().copied(), |item| Reverse(item.0)), expected.clone());
            let mut items = items;
            by(&mut items, |a, b| b.0.cmp(&a.0));
            prop_assert_eq!(items, expected);
        }

        #[test]
        fn keys_of_every_width_are_sorted(rows in prop::collection::vec(prop_oneof![(-2..2_i64, 0..3_u32), any::<(i64, u32)>()], 0..60)) {
            let rows = || rows.iter().copied();
            prop_assert!(agrees(rows().map(|row| row.0)));
            prop_assert!(agrees(rows().map(|(a, b)| (b % 2 == 0, a as i32 as u8, Reverse(b as u16)))));
            prop_assert!(agrees(rows().map(|(a, b)| (a as i32, b))));
            prop_assert!(agrees(rows().map(|(a, b)| (Reverse(a), b))));
            prop_assert!(agrees(rows().map(|(a, b)| ((b > 0).then_some(a), [b, a as u32 >> 1].map(|word| word as u16)))));
            prop_assert!(agrees(rows().map(|(a, b)| (b as usize, a))));
            prop_assert!(agrees(rows().map(|(a, b)| (b, a, a.wrapping_neg()))));
        }
    }
}
