//! Who takes part in a commit protocol.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{Hash, Hasher};

/// The name of no transaction.
const OTHERS: u32 = u32::MAX;

/// The roles of processes in transactions, by the name of the transaction. The entry of `u32::MAX` applies to all others.
#[derive(Clone, Default, PartialEq, Eq, Debug)]
pub struct Roles {
    /// The process that decides without a vote of its own.
    pub coordinators: BTreeMap<u32, u32>,
    /// The processes whose yes a commit needs. By default: all that vote or decide, apart from the coordinator.
    pub participants: BTreeMap<u32, Vec<u32>>,
    /// The processes whose own run is over, so that they will not decide any more.
    pub finished: BTreeSet<u32>,
}

impl Roles {
    /// The coordinator of a transaction.
    #[must_use]
    pub fn coordinator_of(&self, transaction: u32) -> Option<u32> {
        self.coordinators.get(&transaction).or(self.coordinators.get(&OTHERS)).copied()
    }

    pub(crate) fn participants_of(&self, transaction: u32) -> Option<&[u32]> {
        self.participants.get(&transaction).or(self.participants.get(&OTHERS)).map(Vec::as_slice)
    }
}

/// Stored results have the fingerprint of their log, so a log without roles must hash as if there were no such field.
impl Hash for Roles {
    fn hash<H: Hasher>(&self, state: &mut H) {
        if *self != Self::default() {
            (&self.coordinators, &self.participants, &self.finished).hash(state);
        }
    }
}
