//! A set of rows of numbers in one allocation. Rows are numbered in the order in which they came.

use hashbrown::HashTable;
use rustc_hash::FxBuildHasher;
use std::hash::BuildHasher;

/// A larger table is not worth clearing, because most sets are small.
const KEPT_CAPACITY: usize = 256;

#[derive(Default)]
pub(super) struct Rows {
    numbers: Vec<u32>,
    ends: Vec<usize>,
    table: HashTable<u32>,
}

fn row<'a>(numbers: &'a [u32], ends: &[usize], index: usize) -> &'a [u32] {
    &numbers[index.checked_sub(1).map_or(0, |before| ends[before])..ends[index]]
}

impl Rows {
    pub(super) fn len(&self) -> usize {
        self.ends.len()
    }

    pub(super) fn get(&self, index: usize) -> &[u32] {
        row(&self.numbers, &self.ends, index)
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = &[u32]> {
        (0..self.len()).map(|index| self.get(index))
    }

    pub(super) fn find(&self, wanted: &[u32]) -> Option<usize> {
        let found =
            self.table.find(FxBuildHasher.hash_one(wanted), |&index| self.get(index as usize) == wanted);
        found.map(|&index| index as usize)
    }

    /// Returns whether the row is new.
    pub(super) fn insert(&mut self, new: &[u32]) -> bool {
        let Self { numbers, ends, table } = self;
        let hash = FxBuildHasher.hash_one(new);
        if table.find(hash, |&index| row(numbers, ends, index as usize) == new).is_some() {
            return false;
        }

        numbers.extend_from_slice(new);
        ends.push(numbers.len());
        table.insert_unique(hash, ends.len() as u32 - 1, |&index| {
            FxBuildHasher.hash_one(row(numbers, ends, index as usize))
        });
        true
    }

    pub(super) fn clear(&mut self) {
        self.numbers.clear();
        self.ends.clear();
        if self.table.capacity() > KEPT_CAPACITY {
            self.table = HashTable::new();
        }
        self.table.clear();
    }

    pub(super) fn bytes(&self) -> usize {
        4 * self.numbers.capacity() + 8 * self.ends.capacity() + 5 * self.table.capacity()
    }
}
