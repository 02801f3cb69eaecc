//! Reads the records of a history again, with more entries in the mapping.

use super::Draft;
use crate::assumption::{ALL_LINES, Assumptions, Replay};
use crate::error::ReadError;
use crate::format::{Format, ReadOptions};
use crate::header::Header;
use crate::language::hints;
use crate::mapping::Mapping;
use crate::recording::{Mode, Parsed, Source};
use crate::usage::Packed;
use std::ops::RangeInclusive;
use std::sync::Arc;
use tribunal_history::history::{EventOrder, HistoryBuilder};

/// The hints of an error are tried on this many lines before and after it, if these have the same error.
const AROUND: u64 = 1 << 12;

/// All that a history is made from.
#[derive(Clone, Debug)]
pub(super) struct Original {
    records: Arc<Packed>,
    /// It has the values of the header.
    builder: HistoryBuilder,
    header: Option<Header>,
    format: Format,
    options: ReadOptions,
}

impl Original {
    /// `None` if the lines were read one by one.
    pub(super) fn of(draft: &Draft<'_>) -> Option<Self> {
        Some(Self {
            records: Arc::new(draft.records.as_ref()?.packed()),
            builder: draft.builder.clone(),
            header: draft.header.clone(),
            format: draft.source.format,
            options: draft.source.options.following(&Mapping::default()),
        })
    }

    pub(super) fn try_hints(&self, error: &mut ReadError) {
        if !error.has_hints() {
            return;
        }

        let near = error.line.saturating_sub(AROUND)..=error.line.saturating_add(AROUND);
        let is_enough =
            self.read(&near, &Mapping::default()).history.is_err_and(|own| hints::is_same(&own, error));
        let lines = if is_enough { near } else { ALL_LINES };
        if self.options.is_strict {
            let lenient = Self { options: self.options.clone().strict(false), ..self.clone() };
            hints::offer_roles(error, &lenient.read(&lines, &Mapping::default()));
        }
        hints::keep_helpful(error, &|entries| self.read(&lines, entries));
    }

    /// Stays with the history that was made from it, if that needs it.
    pub(super) fn attach(self, parsed: &Parsed) {
        if let Some(assumptions) = parsed.history.as_ref().ok().and_then(Assumptions::of)
            && assumptions.needs_records(&parsed.warnings)
        {
            assumptions.records.get_or_init(|| Box::new(self));
        }
    }
}

impl Replay for Original {
    fn read(&self, lines: &RangeInclusive<u64>, entries: &Mapping) -> Parsed {
        let options = self.options.following(entries);
        let source = Source { mode: Mode::Together, ..Source::new("", self.format, &options) };
        let mut draft = Draft::within(source, "", self.builder.clone());
        draft.header.clone_from(&self.header);
        draft.adopt(Box::new(self.records.records(lines)));

        let parsed = draft.into_recording();
        Self { options, ..self.clone() }.attach(&parsed);
        parsed
    }

    fn read_in(&self, order: EventOrder) -> Parsed {
        let options = ReadOptions { tried_order: Some(order), ..self.options.clone() };
        Self { options, ..self.clone() }.read(&ALL_LINES, &Mapping::default())
    }
}
