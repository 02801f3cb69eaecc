//! What a scan of a line finds beside the members that an operation stores.

use super::Field;
use crate::names::Called;
use std::ops::Range;

/// Members of a line that an operation does not store, and what their names were found to mean.
#[derive(Default, Debug)]
pub(in crate::history::native) struct Found {
    /// These members of the last line, with their byte ranges.
    pub(in crate::history::native) beside: Vec<Range<usize>>,
    /// Its members that have other names than tribunal's, each with the row of its name.
    pub(in crate::history::native) lent: Vec<(Field, u32)>,
    /// What its function was called, if a mapping may have renamed it.
    pub(in crate::history::native) recorded: String,
    /// Names that are not tribunal's own.
    pub(in crate::history::native) called: Called,
}

impl Found {
    #[inline]
    pub(super) fn clear(&mut self) {
        self.beside.clear();
        self.lent.clear();
        self.recorded.clear();
    }

    /// The unit of time in the name that a member of the last line had.
    pub(in crate::history::native) fn unit(&self, field: Field) -> Option<i64> {
        self.called.unit(self.lent.iter().find(|lent| lent.0 == field)?.1)
    }

    /// What a member of the last line was called.
    pub(in crate::history::native) fn name(&self, field: Field) -> &str {
        self.lent.iter().find(|lent| lent.0 == field).map_or(field.name(), |lent| self.called.name(lent.1))
    }
}
