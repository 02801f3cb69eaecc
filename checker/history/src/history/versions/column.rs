//! The versions of operations, as a column.

use crate::history::OpId;

/// It ends with the last operation that has a version, and so is empty in most histories.
#[derive(Clone, Default, Debug)]
pub(in crate::history) struct VersionColumn(Vec<Option<i64>>);

impl VersionColumn {
    #[inline]
    pub(in crate::history) fn get(&self, op: OpId) -> Option<i64> {
        self.0.get(op.index()).copied().flatten()
    }

    #[inline]
    pub(in crate::history) fn set(&mut self, op: OpId, version: i64) {
        if op.index() >= self.0.len() {
            self.0.resize(op.index() + 1, None);
        }
        self.0[op.index()] = Some(version);
    }

    pub(in crate::history) fn remove(&mut self, op: OpId) {
        if let Some(version) = self.0.get_mut(op.index()) {
            *version = None;
        }
        while self.0.pop_if(|last| last.is_none()).is_some() {}
    }

    pub(in crate::history) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(in crate::history) fn clear(&mut self) {
        self.0.clear();
    }

    pub(in crate::history) fn iter(&self) -> impl Iterator<Item = (OpId, i64)> {
        (0..).zip(&self.0).filter_map(|(op, &version)| Some((OpId(op), version?)))
    }
}

impl Extend<(OpId, i64)> for VersionColumn {
    fn extend<I: IntoIterator<Item = (OpId, i64)>>(&mut self, versions: I) {
        for (op, version) in versions {
            self.set(op, version);
        }
    }
}

impl FromIterator<(OpId, i64)> for VersionColumn {
    fn from_iter<I: IntoIterator<Item = (OpId, i64)>>(versions: I) -> Self {
        let mut column = Self::default();
        column.extend(versions);
        column
    }
}
