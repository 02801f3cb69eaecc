//! Parts of a history that must be checked together. A process whose operations follow its own order joins the objects that it
//! works on.

use super::levels::{After, after};
use super::parts::Parts;
use crate::history::{History, OpId};
use rustc_hash::FxHashMap;
use tribunal_base::sort::Sort;
use tribunal_base::union_find::UnionFind;

/// The parts, and which belong together.
pub(crate) struct Groups {
    pub(crate) parts: Parts,
    /// The parts of each group, ascending.
    groups: Vec<Vec<u32>>,
    /// Whether all operations of a group are linearizable.
    strong: Vec<bool>,
}

impl Groups {
    /// O(n α(n)).
    pub(crate) fn new(history: &History, parts: Parts) -> Self {
        let count = u32::try_from(parts.len()).expect("fewer than operations");
        let mut joined = UnionFind::new(count);
        let mut is_weak = vec![false; parts.len()];
        // For each process with such operations the part of the first of them.
        let mut joins = FxHashMap::default();
        for part in 0..count {
            for &op in parts.get(part as usize) {
                let after = after(history, op);
                is_weak[part as usize] |= after != After::Ended;
                if matches!(after, After::Own | After::Seen) {
                    joins.entry(history.process(op)).or_insert(part);
                }
            }
        }
        for part in 0..count {
            for op in parts.get(part as usize) {
                if let Some(&other) = joins.get(&history.process(*op)) {
                    joined.join(part, other);
                }
            }
        }
        let mut place = FxHashMap::default();
        let (mut groups, mut strong): (Vec<Vec<u32>>, Vec<bool>) = (Vec::new(), Vec::new());
        for part in 0..count {
            let at = *place.entry(joined.root(part)).or_insert_with(|| {
                groups.push(Vec::new());
                strong.push(true);
                groups.len() - 1
            });
            groups[at].push(part);
            strong[at] &= !is_weak[part as usize];
        }
        Self { parts, groups, strong }
    }

    pub(crate) fn len(&self) -> usize {
        self.groups.len()
    }

    /// The parts of a group: one, if it is strong.
    pub(crate) fn of(&self, group: usize) -> &[u32] {
        &self.groups[group]
    }

    pub(crate) fn is_strong(&self, group: usize) -> bool {
        self.strong[group]
    }

    /// The operations of a group, in the order of their ids.
    pub(crate) fn ops(&self, group: usize) -> Vec<OpId> {
        let mut ops: Vec<OpId> =
            self.of(group).iter().flat_map(|&part| self.parts.get(part as usize)).copied().collect();
        ops.sort_by_rank();
        ops
    }
}
