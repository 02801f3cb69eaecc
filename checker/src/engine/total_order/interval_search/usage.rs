//! How many operations of each pool ([`refinement`](super::refinement)) a configuration has used: interned, compared by
//! dominance.
//!
//! Operations without a return may take effect at any time or never. Of two configurations equal in everything else, the
//! one that used no more of any pool can do all that the other can: only it is kept.

use crate::engine::total_order::saving::{Reader, Writer};
use crate::problem::number;
use crate::sync::{Grown, RwLock};
use hashbrown::HashMap;
use rustc_hash::FxBuildHasher;

/// The empty usage.
pub(crate) const UNUSED: u32 = 0;

/// (pool, how many), ascending by pool, none with zero.
type Counts = Box<[(u32, u32)]>;

/// The table of usages, shared by the threads of a search. They read much more often than they add, so existing entries are read
/// without a lock.
#[derive(Debug)]
pub(crate) struct UsageTable {
    rows: Grown<Counts>,
    known: RwLock<Known>,
}

#[derive(Debug, Default)]
struct Known {
    ids: HashMap<Counts, u32, FxBuildHasher>,
    /// The length of all rows.
    length: usize,
    /// (usage, pool) → the usage with one more of the pool.
    more: HashMap<(u32, u32), u32, FxBuildHasher>,
}

impl UsageTable {
    /// A table that knows [`UNUSED`].
    pub(crate) fn new() -> Self {
        let table = Self { rows: Grown::default(), known: RwLock::new(Known::default()) };
        table.intern(&mut table.known.write(), Box::default());
        table
    }

    fn intern(&self, known: &mut Known, counts: Counts) -> u32 {
        if let Some(&id) = known.ids.get(&counts) {
            return id;
        }
        let id = number(known.ids.len());
        known.length += counts.len();
        self.rows.set(id, counts.clone());
        known.ids.insert(counts, id);
        id
    }

    fn row(&self, usage: u32) -> &[(u32, u32)] {
        self.rows.get(usage).expect("usages come from this table")
    }

    /// How many of the pool a usage has.
    pub(crate) fn count(&self, usage: u32, pool: u32) -> u32 {
        if usage == UNUSED {
            return 0;
        }
        let row = self.row(usage);
        row.binary_search_by_key(&pool, |entry| entry.0).map_or(0, |at| row[at].1)
    }

    /// The usage with one more of the pool.
    pub(crate) fn with(&self, usage: u32, pool: u32) -> u32 {
        if let Some(&id) = self.known.read().more.get(&(usage, pool)) {
            return id;
        }
        let mut known = self.known.write();
        let mut counts = self.row(usage).to_vec();
        match counts.binary_search_by_key(&pool, |entry| entry.0) {
            Ok(at) => counts[at].1 += 1,
            Err(at) => counts.insert(at, (pool, 1)),
        }
        let id = self.intern(&mut known, counts.into());
        known.more.insert((usage, pool), id);
        id
    }

    /// Whether `a` uses no more of any pool than `b`.
    pub(crate) fn at_most(&self, a: u32, b: u32) -> bool {
        if a == b || a == UNUSED {
            return true;
        }
        if b == UNUSED {
            return false;
        }
        let mut of_b = self.row(b).iter();
        self.row(a).iter().all(|&(pool, used)| {
            of_b.by_ref()
                .find(|entry| entry.0 >= pool)
                .is_some_and(|entry| entry.0 == pool && entry.1 >= used)
        })
    }

    /// About how many bytes the table takes.
    pub(crate) fn bytes(&self) -> usize {
        let known = self.known.read();
        known.ids.len() * 128 + 2 * known.length * size_of::<(u32, u32)>() + known.more.capacity() * 24
    }

    pub(crate) fn save(&self, out: &mut Writer) {
        let known = number(self.known.read().ids.len());
        let rows: Vec<&[(u32, u32)]> = (0..known).map(|usage| self.row(usage)).collect();
        out.all(&rows, |out, counts| {
            out.all(counts, |out, &(pool, used)| {
                out.put(pool);
                out.put(used);
            });
        });
    }

    pub(crate) fn load(from: &mut Reader<'_>) -> Option<Self> {
        let table = Self { rows: Grown::default(), known: RwLock::new(Known::default()) };
        // Inserted in their order, they get the same numbers as before.
        for counts in from.all(|from| from.all(|from| Some((from.get()?, from.get()?))))? {
            table.intern(&mut table.known.write(), counts.into());
        }
        Some(table)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn usages_are_compared_pool_by_pool() {
        let table = UsageTable::new();
        let a = table.with(UNUSED, 3);
        let b = table.with(table.with(UNUSED, 5), 3);
        let aa = table.with(a, 3);
        assert_eq!(table.with(table.with(UNUSED, 3), 5), b);
        assert!(table.at_most(a, b) && table.at_most(a, aa) && table.at_most(UNUSED, a));
        assert!(
            !table.at_most(b, a)
                && !table.at_most(aa, b)
                && !table.at_most(b, aa)
                && !table.at_most(a, UNUSED)
        );
        assert_eq!((table.count(aa, 3), table.count(aa, 5)), (2, 0));
    }
}
