//! Twins: writes without a version that have the version and the value of another write.
//!
//! The [slots](super::slots) give each version that was read one write. Where versions [may tie](crate::model::versions::may_tie),
//! there may be more, and each read of that version may have returned any of them.
//!
//! ```text
//! A: W(a)@1  W(b)@2  R(a)@1      causal, if the timeout has version 1 too
//! B: W(a) without an answer
//! ```

use super::index::VersionIndex;
use crate::history::{Function, History, OpId};
use crate::model::Model;
use rustc_hash::FxHashSet;

/// A write, and the version that it is supposed to share.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Twin {
    pub(crate) write: OpId,
    pub(crate) version: i64,
    /// A read that could then return it.
    pub(crate) read: OpId,
}

impl Twin {
    /// Whether its write still has no version.
    pub(crate) fn is_free_in(&self, supposed: &History) -> bool {
        supposed.version(self.write).is_none()
    }
}

/// The twins that some operations could have read, in a history whose slots have their writes. Those that began first come first.
pub(crate) fn of(supposed: &History, model: Model, operations: &[OpId]) -> Vec<Twin> {
    let index = VersionIndex::new(supposed, model);
    let mut cells = FxHashSet::default();
    let mut twins = Vec::new();
    for &read in operations.iter().filter(|&&op| supposed.function(op) == Function::Read) {
        let Some(key) = supposed.micro(read).key() else { continue };
        let Some((value, version)) = supposed.effect(read).found.zip(supposed.version(read)) else {
            continue;
        };
        if cells.insert((key, value, version)) {
            twins.extend(index.unversioned(key, value).iter().map(|&write| Twin { write, version, read }));
        }
    }
    twins.retain(|twin| {
        let candidates = index.candidates(twin.read).unwrap_or_default();
        candidates.latest.first().is_some_and(|write| write.version == twin.version)
    });
    twins
}

/// The history in which these twins have their versions, except for those that a slot has taken.
pub(crate) fn supposing(supposed: History, twins: &[Twin]) -> History {
    let free = twins.iter().filter(|twin| twin.is_free_in(&supposed));
    let versions = Vec::from_iter(free.map(|twin| (twin.write, twin.version)));
    if versions.is_empty() { supposed } else { supposed.supposing_versions(versions, &[]) }
}
