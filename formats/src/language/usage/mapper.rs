//! Applies the user's mapping to the records of a reader that has functions and fields of its own. Nothing is inferred.

use super::inference::meanings::Meanings;
use super::layouts::Layouts;
use super::repeats::Repeats;
use super::{Record, apply, times};
use crate::error::FormatError;
use crate::format::ReadOptions;
use crate::mapping::Mapping;
use tribunal_history::history::Datum;

/// Maps records one by one.
pub(crate) struct FieldMapper<'m> {
    mapping: &'m Mapping,
    layouts: Layouts,
}

impl<'m> FieldMapper<'m> {
    pub(crate) fn new(mapping: &'m Mapping) -> Self {
        let mut layouts = Layouts::default();
        layouts.is_exact = mapping.is_complete;
        Self { mapping, layouts }
    }

    /// The record with these fields, as the mapping leaves it.
    pub(crate) fn map(&mut self, fields: Vec<(&str, Datum)>) -> Record {
        let mut said = self.layouts.members(fields.iter().map(|field| field.0));
        said.iter_mut().zip(fields).for_each(|(said, field)| said.value = field.1);

        let mut row = Record::new(0, 0, "", said);
        apply::whole(&mut row, self.mapping);
        row
    }

    /// Gives the times of all records one unit.
    pub(crate) fn convert_times(
        &self,
        rows: &mut [Record],
        file: &str,
        notes: &mut Vec<String>,
    ) -> Result<(), FormatError> {
        let records = times::Records { rows, repeats: &Repeats::default(), intervals: &mut Vec::new() };
        let mut meanings = Meanings::new(&ReadOptions::new().mapping(self.mapping.clone()), true);
        times::convert(records, &mut meanings, file, notes).map(|_| ())
    }
}
