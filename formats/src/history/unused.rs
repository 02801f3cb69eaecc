//! Unused fields of records that are not operations on objects: headers, events of protocols, and the objects of Chronos.

use crate::error::{FormatError, shorten};
use crate::ledger::Ledger;
use crate::recording::Source;
use std::collections::BTreeMap;
use tribunal_history::advice::Notice;
use tribunal_history::history::Datum;

/// For each name, the first line that has it and the number of records.
#[derive(Default, Debug)]
pub(crate) struct Unused(BTreeMap<Box<str>, (u64, u64)>);

impl Unused {
    #[cold]
    pub(crate) fn add(&mut self, name: &str, line: u64) {
        match self.0.get_mut(name) {
            Some((_, count)) => *count += 1,
            None => _ = self.0.insert(name.into(), (line, 1)),
        }
    }

    /// The warnings about the fields that the mapping does not ignore.
    ///
    /// # Errors
    /// If there is such a field, and the options are strict.
    pub(crate) fn warnings(&self, source: &Source<'_>) -> Result<Vec<Notice>, FormatError> {
        let mut fields: Vec<_> = self.0.iter().collect();
        fields.sort_by_key(|(_, (line, _))| line);

        let mut ledger = Ledger::default();
        for (name, &(line, count)) in fields {
            let found = format!("the unused field {}", Datum::text(&shorten(name)));
            ledger.column(source, name, count).map_err(|error| FormatError { line, found, ..error })?;
        }
        Ok(ledger.warnings().iter().map(|warning| warning.note(|_| true)).collect())
    }
}
