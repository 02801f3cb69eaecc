//! The mapping of a history while it is inferred.
//!
//! Its fields are private, so nothing is added to it except by an [`Assumption`]. A step of inference gets the records to look at,
//! and not to change. Under `infer = false`, no such step runs.

use super::{Record, apply};
use crate::assumption::Assumption;
use crate::error::ReadError;
use crate::format::ReadOptions;
use crate::mapping::Mapping;

pub(crate) struct Meanings {
    /// The user's entries, and those of the assumptions.
    mapping: Mapping,
    assumptions: Vec<Assumption>,
    infers: bool,
    /// Inferred entries that a user's rule would switch off, so that a hint with a rule must repeat them.
    prerequisites: Mapping,
}

impl Meanings {
    /// `is_exact` means that the recorder writes only standard words.
    pub(super) fn new(options: &ReadOptions, is_exact: bool) -> Self {
        let mut mapping = Mapping { keyed: options.keyed, ..options.mapping.clone() };
        mapping.is_complete |= is_exact;
        let infers = !mapping.is_complete && !options.surveys_names() && !options.takes_any_call();
        Self { mapping, assumptions: Vec::new(), infers, prerequisites: Mapping::default() }
    }

    pub(crate) fn mapping(&self) -> &Mapping {
        &self.mapping
    }

    pub(crate) fn assumptions(&self) -> &[Assumption] {
        &self.assumptions
    }

    pub(super) fn infers(&self) -> bool {
        self.infers
    }

    /// Runs a step of inference, and applies what it assumes.
    pub(super) fn infer<A>(&mut self, rows: &mut [Record], step: impl FnOnce(&[Record], &Mapping) -> A)
    where
        A: IntoIterator<Item = Assumption>,
    {
        if self.infers {
            step(rows, &self.mapping).into_iter().for_each(|assumption| self.assume(rows, assumption));
        }
    }

    /// The same, for a step that asks if the records fit two meanings equally well.
    pub(super) fn try_infer<A>(
        &mut self,
        rows: &mut [Record],
        step: impl FnOnce(&[Record]) -> Result<A, ReadError>,
    ) -> Result<(), ReadError>
    where
        A: IntoIterator<Item = Assumption>,
    {
        if self.infers {
            step(rows)?.into_iter().for_each(|assumption| self.assume(rows, assumption));
        }
        Ok(())
    }

    /// The same, for a step that runs only if the user has no rules.
    pub(super) fn infer_without_rules(
        &mut self,
        rows: &mut [Record],
        step: impl FnOnce(&[Record]) -> Option<Assumption>,
    ) {
        if self.infers
            && self.mapping.rules.is_empty()
            && let Some(assumption) = step(rows)
        {
            self.prerequisites.fields.extend_from_slice(&assumption.taken.mapping.fields);
            self.assume(rows, assumption);
        }
    }

    /// Applies an assumption to the records, and lists it.
    pub(super) fn assume(&mut self, rows: &mut [Record], assumption: Assumption) {
        let entries = &assumption.taken.mapping;
        if !assumption.is_default && entries.rewrites() {
            for row in rows {
                apply::fields(row, entries);
                apply::function(row, entries);
                apply::rules(row, entries);
            }
        }
        self.list(assumption);
    }

    /// Lists an assumption that the scanner, the clock or the vocabulary of a data type applies.
    pub(super) fn list(&mut self, mut assumption: Assumption) {
        if assumption.taken.mapping == Mapping::default()
            && assumption.note.is_none()
            && assumption.warning.is_none()
        {
            return;
        }
        if !assumption.is_default {
            self.mapping = std::mem::take(&mut self.mapping).with(assumption.taken.mapping.clone());
        }

        let hints = assumption.others.iter_mut().map(|other| &mut other.hint).chain([&mut assumption.taken]);
        for hint in hints.filter(|hint| !hint.mapping.rules.is_empty()) {
            hint.mapping.fields.extend_from_slice(&self.prerequisites.fields);
        }
        self.assumptions.push(assumption);
    }
}
