//! What versions say about the sources of reads, and about the order of writes.

use super::{Run, access};
use crate::record::{History, Op, Versions};

/// Whether a write without a version may have the version and the value of another. Fifty successful writes whose versions all
/// differ show that it does not. Consecutive versions may count for each key.
pub(super) fn may_tie(history: &History) -> bool {
    let has_version = |op: &&Op| op.is_answered() && op.version.is_some() && access(op).1.is_some();
    let writes: Vec<&Op> = history.ops.iter().filter(has_version).collect();
    let are_tied =
        |a: &Op, b: &Op| a.version == b.version && (a.key == b.key || history.versions == Versions::Sparse);
    writes.len() < 50
        || (0..writes.len()).any(|at| writes[..at].iter().any(|other| are_tied(writes[at], other)))
}

impl Run {
    /// Whether `right` accepts this run with some choice of a source for each read that has a version.
    pub(super) fn with_versions(
        &self,
        is_ordered: bool,
        may_tie: bool,
        right: &dyn Fn(&Self) -> bool,
    ) -> bool {
        let is_named = |op: usize| self.accesses[op].version.is_some() && self.accesses[op].write.is_none();
        let plain = Self {
            named: self.all().map(|op| if is_named(op) { None } else { Some(None) }).collect(),
            ..self.clone()
        };
        plain.sources(&|_, from| {
            let reads: Vec<usize> =
                self.all().filter(|&op| is_named(op) && self.accesses[op].read.is_some()).collect();
            let Some(versions) = self.versions_of_writes(&reads, from, may_tie) else { return false };
            let is_older = |a: usize, b: usize| {
                self.accesses[a].key == self.accesses[b].key
                    && versions[a].is_some()
                    && versions[a] < versions[b]
            };
            let older = |b: usize| {
                self.all().filter(|&a| is_ordered && is_older(a, b)).fold(0, |set, a| set | 1 << a)
            };
            right(&Self {
                named: self.all().map(|op| if reads.contains(&op) { Some(from[op]) } else { None }).collect(),
                older: self.all().map(older).collect(),
                ..self.clone()
            })
        })
    }

    /// The version of each write, if these sources of the reads with a version are allowed.
    fn versions_of_writes(
        &self,
        reads: &[usize],
        from: &[Option<usize>],
        may_tie: bool,
    ) -> Option<Vec<Option<i64>>> {
        let access = |op: usize| &self.accesses[op];
        let of_write = |write: usize| {
            let least = reads
                .iter()
                .filter(|&&read| from[read] == Some(write))
                .filter_map(|&read| access(read).version)
                .min();
            access(write).version.or(least).filter(|_| access(write).write.is_some())
        };
        let versions: Vec<Option<i64>> = self.all().map(of_write).collect();

        let is_allowed = |&read: &usize| {
            let on_key = || self.all().filter(|&op| access(op).key == access(read).key);
            let greatest =
                on_key().filter_map(|op| versions[op]).filter(|&own| Some(own) <= access(read).version).max();
            let Some(write) = from[read] else { return greatest.is_none() };
            if greatest.is_none() || versions[write] != greatest {
                return false;
            }
            if access(write).version.is_some() || may_tie {
                return true;
            }

            // The write has taken its version from a read.
            let is_rival = |&op: &usize| {
                op != write
                    && versions[op] == greatest
                    && (access(op).is_certain || access(op).version.is_none())
            };
            on_key().filter(is_rival).all(|op| access(op).write != access(write).write)
        };
        if reads.iter().all(is_allowed) { Some(versions) } else { None }
    }
}
