//! The order that versions give the writes of each key.

use super::Registers;
use crate::problem::versions::are_few_pairs;
use crate::sort;
use tribunal_base::csr::Csr;

impl Registers {
    /// The version of a write, if the model orders writes by their versions.
    #[inline]
    pub(crate) fn write_rank(&self, node: u32) -> Option<i64> {
        self.versions.get(node as usize).copied().flatten()
    }

    /// Whether two writes have the same key, and the first has the lower version.
    pub(crate) fn is_older(&self, first: u32, second: u32) -> bool {
        let is_lower = self.write_rank(first).is_some_and(|version| Some(version) < self.write_rank(second));
        is_lower && self.key(first) == self.key(second)
    }

    /// The writes that have a version, by key and version. Equal ones are in the order of their operations.
    pub(crate) fn by_version(&self) -> Csr {
        let writes = (0..).zip(&self.versions).filter(|(_, version)| version.is_some());
        let mut by_key = Csr::new(self.keys, writes.map(|(node, _)| (self.key(node), node)));
        for key in 0..self.keys as u32 {
            sort::by_key(by_key.of_mut(key), |node| (self.write_rank(node), self.op(node)));
        }
        by_key
    }

    /// Pairs of writes whose versions put the first before the second. All other such pairs follow from them, whichever optional
    /// writes happened.
    ///
    /// If ties would make [too many](are_few_pairs), equal versions are ordered too. Then only a witness counts.
    pub(crate) fn version_order(&self) -> Vec<(u32, u32)> {
        if self.versions.is_empty() {
            return Vec::new();
        }
        let by_key = self.by_version();
        let of_keys = || (0..self.keys as u32).map(|key| by_key.of(key));
        let ties = |writes| <[u32]>::chunk_by(writes, |&a, &b| self.write_rank(a) == self.write_rank(b));
        let are_ties_open = are_few_pairs(of_keys().flat_map(ties).map(<[u32]>::len));

        let mut pairs = Vec::with_capacity(by_key.items().len());
        let mut earlier = Vec::new();
        for writes in of_keys() {
            earlier.clear();
            for tied in writes.chunk_by(|&a, &b| are_ties_open && self.write_rank(a) == self.write_rank(b)) {
                pairs.extend(
                    earlier.iter().flat_map(|&first| tied.iter().map(move |&second| (first, second))),
                );
                if tied.iter().any(|&write| !self.is_optional(write)) {
                    earlier.clear();
                }
                earlier.extend_from_slice(tied);
            }
        }
        pairs
    }
}
