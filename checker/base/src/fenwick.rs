//! Folds of the prefixes of an array that changes (Fenwick, "A new data structure for cumulative frequency tables", 1994).
//!
//! Each update and each query takes O(log n) for n places.

/// A Fenwick tree over an associative and commutative operation, which the caller passes to updates and queries alike.
#[derive(Debug)]
pub struct FenwickTree {
    /// Node `i` folds the places `i & (i - 1)..i`. So node 0 stays the identity.
    nodes: Vec<u32>,
}

impl FenwickTree {
    /// A tree whose places all hold the identity of the operation.
    pub fn new(places: usize, identity: u32) -> Self {
        Self { nodes: vec![identity; places + 1] }
    }

    /// How many places there are.
    #[inline]
    pub fn places(&self) -> usize {
        self.nodes.len() - 1
    }

    /// Combines a value into a place: `combine` is applied to each fold that includes the place.
    #[inline]
    pub fn update(&mut self, place: usize, combine: impl Fn(u32) -> u32) {
        let mut node = place + 1;
        while node < self.nodes.len() {
            self.nodes[node] = combine(self.nodes[node]);
            node += node.isolate_lowest_one();
        }
    }

    /// Folds the places `..end` into `folded`.
    #[inline]
    pub fn fold<T>(&self, end: usize, mut folded: T, combine: impl Fn(T, u32) -> T) -> T {
        let mut node = end;
        while node > 0 {
            folded = combine(folded, self.nodes[node]);
            node &= node - 1;
        }
        folded
    }
}

/// A multiset of places, with rank and select. Counts are signed, because callers subtract them.
#[derive(Debug)]
pub struct PrefixCounts(FenwickTree);

impl PrefixCounts {
    /// This many empty places.
    pub fn new(places: usize) -> Self {
        Self(FenwickTree::new(places, 0))
    }

    /// How many places there are.
    #[inline]
    pub fn places(&self) -> usize {
        self.0.places()
    }

    /// Changes the number of items at a place, which must not become negative.
    #[inline]
    pub fn add(&mut self, place: usize, change: i32) {
        self.0.update(place, |sum| {
            debug_assert!(sum.checked_add_signed(change).is_some());
            sum.wrapping_add_signed(change)
        });
    }

    /// The number of items before a place.
    #[inline]
    pub fn before(&self, place: usize) -> i64 {
        self.0.fold(place, 0, |total, sum| total + i64::from(sum))
    }

    /// The place of the n-th item, counted from 0. Returns the number of places if there are too few items.
    #[inline]
    pub fn nth(&self, mut n: i64) -> usize {
        let sums = &self.0.nodes;
        let (mut at, mut step) = (0, sums.len().next_power_of_two());
        while step > 0 {
            if let Some(&sum) = sums.get(at + step)
                && i64::from(sum) <= n
            {
                at += step;
                n -= i64::from(sum);
            }
            step /= 2;
        }
        at
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    proptest! {
        #[test]
        fn queries_agree_with_a_scan(values in prop::collection::vec(0..5_u32, 0..20)) {
            let mut minima = FenwickTree::new(values.len(), u32::MAX);
            let mut counts = PrefixCounts::new(values.len());
            let mut items = Vec::new();
            for (place, &value) in values.iter().enumerate() {
                minima.update(place, |least| least.min(value));
                counts.add(place, value as i32 + 1);
                counts.add(place, -1);
                items.extend((0..value).map(|_| place));
            }

            for end in 0..=values.len() {
                let prefix = || values[..end].iter().copied();
                prop_assert_eq!(minima.fold(end, u32::MAX, u32::min), prefix().fold(u32::MAX, u32::min));
                prop_assert_eq!(counts.before(end), prefix().map(i64::from).sum::<i64>());
            }
            for (n, place) in (0..).zip(items.into_iter().chain([values.len()])) {
                prop_assert_eq!(counts.nth(n), place);
            }
        }
    }
}
