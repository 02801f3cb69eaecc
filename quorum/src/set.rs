//! Sets of replicas, as bits.

use bitvec::vec::BitVec;
use std::fmt;

/// A set of replicas of one system, by number (`0..n`).
///
/// # Examples
///
/// ```
/// use tribunal_quorum::ReplicaSet;
///
/// let a: ReplicaSet = [0, 2].into_iter().collect();
/// let b: ReplicaSet = [1, 70].into_iter().collect();
/// assert!(a.is_disjoint(&b));
/// assert_eq!(b.iter().collect::<Vec<_>>(), [1, 70]);
/// ```
#[derive(Clone, Default, Eq)]
pub struct ReplicaSet {
    /// One bit per replica. Replicas without a bit are not in the set.
    bits: BitVec,
}

impl ReplicaSet {
    /// The empty set.
    #[must_use]
    pub fn new() -> Self {
        Self::default()
    }

    /// All of `0..n`.
    #[must_use]
    pub fn full(n: usize) -> Self {
        (0..n).collect()
    }

    /// Adds a replica. Returns whether it was absent.
    pub fn insert(&mut self, replica: usize) -> bool {
        if replica >= self.bits.len() {
            self.bits.resize(replica + 1, false);
        }
        !self.bits.replace(replica, true)
    }

    /// Removes a replica. Returns whether it was present.
    pub fn remove(&mut self, replica: usize) -> bool {
        replica < self.bits.len() && self.bits.replace(replica, false)
    }

    /// Whether the replica is in the set.
    #[must_use]
    pub fn contains(&self, replica: usize) -> bool {
        self.bits.get(replica).is_some_and(|bit| *bit)
    }

    /// The number of replicas in the set.
    #[must_use]
    pub fn len(&self) -> usize {
        self.bits.count_ones()
    }

    /// Whether no replica is in the set.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.bits.not_any()
    }

    /// Whether the sets share no replica.
    #[must_use]
    pub fn is_disjoint(&self, other: &Self) -> bool {
        self.iter().all(|replica| !other.contains(replica))
    }

    /// Whether every replica of this set is in the other.
    #[must_use]
    pub fn is_subset(&self, other: &Self) -> bool {
        self.iter().all(|replica| other.contains(replica))
    }

    /// The replicas in both sets.
    #[must_use]
    pub fn intersection(&self, other: &Self) -> Self {
        self.iter().filter(|&replica| other.contains(replica)).collect()
    }

    /// The replicas of `0..n` that are not in this set.
    #[must_use]
    pub fn complement(&self, n: usize) -> Self {
        (0..n).filter(|&replica| !self.contains(replica)).collect()
    }

    /// The replicas in ascending order.
    pub fn iter(&self) -> impl Iterator<Item = usize> + '_ {
        self.bits.iter_ones()
    }
}

impl PartialEq for ReplicaSet {
    fn eq(&self, other: &Self) -> bool {
        self.iter().eq(other.iter())
    }
}

impl std::hash::Hash for ReplicaSet {
    fn hash<H: std::hash::Hasher>(&self, state: &mut H) {
        self.iter().for_each(|replica| replica.hash(state));
    }
}

impl PartialOrd for ReplicaSet {
    fn partial_cmp(&self, other: &Self) -> Option<std::cmp::Ordering> {
        Some(self.cmp(other))
    }
}

/// By size, then by the smallest members: the order in which quorums are shown.
impl Ord for ReplicaSet {
    fn cmp(&self, other: &Self) -> std::cmp::Ordering {
        self.len().cmp(&other.len()).then_with(|| self.iter().cmp(other.iter()))
    }
}

impl FromIterator<usize> for ReplicaSet {
    fn from_iter<I: IntoIterator<Item = usize>>(replicas: I) -> Self {
        let mut set = Self::new();
        for replica in replicas {
            set.insert(replica);
        }
        set
    }
}

impl fmt::Debug for ReplicaSet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_set().entries(self.iter()).finish()
    }
}

#[cfg(test)]
mod tests {
    use super::ReplicaSet;

    #[test]
    fn sets_that_were_longer_are_equal() {
        let mut long: ReplicaSet = [3, 200].into_iter().collect();
        assert!(long.remove(200));
        assert_eq!(long, [3].into_iter().collect());
        assert!(!long.remove(999));
        assert_eq!(long.complement(5).iter().collect::<Vec<_>>(), [0, 1, 2, 4]);
        assert!(long.is_subset(&ReplicaSet::full(4)) && !ReplicaSet::full(4).is_subset(&long));
    }
}
