//! The mapping of a history while it is inferred.
//!
//! Its fields are private, so nothing is added to it except by an [`Assumption`]. A step of inference gets the records to look at,
//! and not to change. Under `infer = false`, no such step runs.

use crate::assumption::Assumption;
use crate::error::FormatError;
use crate::format::ReadOptions;
use crate::mapping::Mapping;
use crate::usage::Record;
use crate::usage::apply::{self, Recorded};

pub(crate) struct Meanings {
    /// The user's entries, and those of the assumptions.
    mapping: Mapping,
    assumptions: Vec<Assumption>,
    infers: bool,
    /// Records are marked if an assumption is about them.
    is_surveyed: bool,
}

impl Meanings {
    /// `is_exact` means that the recorder writes only standard words.
    pub(in crate::language::usage) fn new(options: &ReadOptions, is_exact: bool) -> Self {
        let mut mapping = Mapping { keyed: options.keyed, ..options.mapping.clone() };
        mapping.is_complete |= is_exact;
        let infers = !mapping.is_complete && !options.surveys_names() && !options.takes_any_call();
        Self { mapping, assumptions: Vec::new(), infers, is_surveyed: options.survey.is_some() }
    }

    pub(crate) fn mapping(&self) -> &Mapping {
        &self.mapping
    }

    pub(crate) fn assumptions(&self) -> &[Assumption] {
        &self.assumptions
    }

    pub(in crate::language::usage) fn infers(&self) -> bool {
        self.infers
    }

    /// Runs a step of inference, and applies what it assumes.
    pub(in crate::language::usage) fn infer<A>(
        &mut self,
        rows: &mut [Record],
        step: impl FnOnce(&[Record], &Mapping) -> A,
    ) where
        A: IntoIterator<Item = Assumption>,
    {
        if self.infers {
            step(rows, &self.mapping).into_iter().for_each(|assumption| self.assume(rows, assumption));
        }
    }

    /// The same, for a step that asks if the records fit two meanings equally well.
    pub(in crate::language::usage) fn try_infer<A>(
        &mut self,
        rows: &mut [Record],
        step: impl FnOnce(&[Record]) -> Result<A, FormatError>,
    ) -> Result<(), FormatError>
    where
        A: IntoIterator<Item = Assumption>,
    {
        if self.infers {
            step(rows)?.into_iter().for_each(|assumption| self.assume(rows, assumption));
        }
        Ok(())
    }

    /// Applies an assumption to the records, and lists it.
    pub(in crate::language::usage) fn assume(&mut self, rows: &mut [Record], assumption: Assumption) {
        let entries = &assumption.taken.mapping;
        if self.is_surveyed {
            let others = assumption.others.iter().flat_map(|other| &other.hint.mapping.rules);
            for rule in entries.rules.iter().chain(others) {
                rows.iter_mut()
                    .for_each(|row| row.is_assumed |= Recorded::default().matches(row, rule, entries));
            }
        }

        if !assumption.is_default && entries.rewrites() {
            for row in rows {
                apply::fields(row, entries);
                apply::function(row, entries);
                apply::rules(row, entries, Recorded::default());
            }
        }
        self.list(assumption);
    }

    /// Lists an assumption that the scanner, the clock or the vocabulary of a data type applies.
    pub(in crate::language::usage) fn list(&mut self, assumption: Assumption) {
        if assumption.taken.mapping == Mapping::default()
            && assumption.taken.option.is_none()
            && assumption.note.is_none()
            && assumption.warning.is_none()
            && assumption.others.is_empty()
        {
            return;
        }
        if !assumption.is_default {
            self.mapping = std::mem::take(&mut self.mapping).with(assumption.taken.mapping.clone());
        }

        self.assumptions.push(assumption);
    }
}
