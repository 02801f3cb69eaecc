//! Reads-from, as far as the values and versions determine it.
//!
//! A value of a key has *writers*: the writes and cas of that value, and the initial value if it is equal. A read whose value has
//! exactly one writer reads from it. A read with no writer is a thin-air read. A read with several writers is open, and the
//! search decides. A cas never reads from itself.

mod resolve;

pub(super) use resolve::resolve;

use super::draft::Row;
use crate::history::{History, OpId};
use crate::model::Model;
use crate::problem::versions::VersionIndex;
use std::sync::Arc;
use tribunal_base::sort::Sort;
use tribunal_base::threads;

/// No node: the source of a node that does not read.
pub(crate) const NONE: u32 = u32::MAX;
/// The initial value.
pub(crate) const INITIAL: u32 = u32::MAX - 1;
/// One of several writers.
pub(crate) const UNKNOWN: u32 = u32::MAX - 2;

/// The source of each operation, as the number of an operation. A mismatched cas has none.
pub(crate) fn sources_of_operations(history: &History, index: Option<&VersionIndex<'_>>) -> Vec<u32> {
    let row = |at| Row::of(history, OpId::from_index(at), false).filter(|row| !row.is_mismatch);
    resolve(history, &mut threads::tabulate(history.len(), row), index).of
}

/// [Those](sources_of_operations) by values and by any versions. They are found once for a history.
pub(crate) struct ReadSources(pub(crate) Vec<u32>);

impl ReadSources {
    pub(crate) fn of(history: &History) -> Arc<Self> {
        history.fact(|| {
            let index = if history.has_any_version() {
                Some(VersionIndex::new(history, Model::Causal))
            } else {
                None
            };
            Self(sources_of_operations(history, index.as_ref()))
        })
    }
}

/// What each node reads from.
#[derive(Clone, Default, Debug)]
pub(crate) struct Sources {
    of: Vec<u32>,
    /// Reads of values that nothing wrote.
    pub(crate) thin_air: Vec<u32>,
    /// Reads with several writers, ascending, each with the class of its writers.
    pub(crate) open: Vec<(u32, u32)>,
    /// Class `c`: `writers[class_start[c]..class_start[c + 1]]`, ascending; [`INITIAL`] among them comes last.
    class_start: Vec<u32>,
    writers: Vec<u32>,
    /// `info` writes that an open read may, but no read must, have read from, ascending.
    pub(crate) optional: Vec<u32>,
}

impl Sources {
    #[inline]
    pub(crate) fn of(&self, node: u32) -> u32 {
        self.of[node as usize]
    }

    /// The source of every node.
    pub(crate) fn all(&self) -> &[u32] {
        &self.of
    }

    /// The writers of a class.
    pub(crate) fn class(&self, class: u32) -> &[u32] {
        &self.writers
            [self.class_start[class as usize] as usize..self.class_start[class as usize + 1] as usize]
    }

    /// The class of the writers of an open read.
    pub(crate) fn class_of(&self, node: u32) -> Option<u32> {
        let at = self.open.binary_search_by_key(&node, |open| open.0).ok()?;
        Some(self.open[at].1)
    }

    /// What each node reads from, where nothing is open.
    pub(super) fn known(of: Vec<u32>) -> Self {
        Self { of, class_start: vec![0], ..Self::default() }
    }

    /// The sources of a part: its open reads come with the classes that they have here.
    #[expect(clippy::cast_possible_truncation, reason = "a history has fewer than 2^32 operations")]
    pub(super) fn part(
        &self,
        of: Vec<u32>,
        mut open: Vec<(u32, u32)>,
        optional: Vec<u32>,
        number: impl Fn(u32) -> u32,
    ) -> Self {
        let mut part = Self { optional, ..Self::known(of) };
        let mut classes = rustc_hash::FxHashMap::default();
        for (_, class) in &mut open {
            *class = *classes.entry(*class).or_insert_with_key(|&class| {
                let writers = self.class(class).iter().map(|&writer| number(writer));
                part.writers.extend(writers.filter(|&writer| writer != NONE));
                part.class_start.push(part.writers.len() as u32);
                part.class_start.len() as u32 - 2
            });
        }
        Self { open, ..part }
    }

    /// Numbers rows as nodes: node `i` is row `order[i]`.
    #[expect(clippy::cast_possible_truncation, reason = "a history has fewer than 2^32 operations")]
    pub(super) fn renumber(self, order: &[OpId]) -> Self {
        let mut node_of = vec![NONE; self.of.len()];
        for (node, op) in order.iter().enumerate() {
            node_of[op.index()] = node as u32;
        }
        let map = |row: u32| if row >= UNKNOWN { row } else { node_of[row as usize] };
        let mapped = |rows: Vec<u32>| {
            let mut nodes: Vec<_> = rows.into_iter().map(map).filter(|&node| node != NONE).collect();
            nodes.sort_by_rank();
            nodes
        };
        let mut open: Vec<_> =
            self.open.iter().map(|&(row, class)| (map(row), class)).filter(|open| open.0 != NONE).collect();
        open.sort_by_rank();
        let mut renumbered = Self {
            of: threads::tabulate(order.len(), |node| map(self.of[order[node].index()])),
            thin_air: mapped(self.thin_air),
            open,
            optional: mapped(self.optional),
            ..Self::default()
        };
        renumbered.class_start.push(0);
        for class in self.class_start.windows(2) {
            let class = self.writers[class[0] as usize..class[1] as usize].to_vec();
            renumbered.writers.extend(mapped(class));
            renumbered.class_start.push(renumbered.writers.len() as u32);
        }
        renumbered
    }
}
