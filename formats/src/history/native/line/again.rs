//! Reads the records of a history again, to try a hint on them.

use super::Draft;
use crate::error::FormatError;
use crate::format::{Format, ReadOptions};
use crate::header::Header;
use crate::language::hints;
use crate::mapping::{Hint, Mapping};
use crate::recording::{Mode, Recording, Source};
use crate::roles::Replay;
use crate::usage::Packed;
use std::ops::RangeInclusive;
use tribunal_history::history::{History, HistoryBuilder};

const ALL: RangeInclusive<u64> = 0..=u64::MAX;

/// The hints of an error are tried on this many lines before and after it, if these have the same error.
const AROUND: u64 = 1 << 12;

/// The hints of a warning are tried on this many lines.
const SAMPLE: u64 = 256;

/// All that a history is made from.
#[derive(Debug)]
pub(super) struct Original {
    records: Packed,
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
            records: draft.records.as_ref()?.packed(),
            builder: draft.builder.clone(),
            header: draft.header.clone(),
            format: draft.source.format,
            options: draft.source.options.following(&Mapping::default()),
        })
    }

    pub(super) fn try_hints(&self, error: &mut FormatError) {
        if !Hint::is_in(error.help.as_deref()) {
            return;
        }

        let near = error.line.saturating_sub(AROUND)..=error.line.saturating_add(AROUND);
        let is_enough = self.read(&near, &self.options).history.is_err_and(|own| hints::is_same(&own, error));
        let lines = if is_enough { near } else { ALL };
        hints::keep_helpful(error, &self.options, &|options| self.read(&lines, options).history);
    }

    fn read(&self, lines: &RangeInclusive<u64>, options: &ReadOptions) -> Recording {
        let source = Source { mode: Mode::Together, ..Source::new("", self.format, options) };
        let mut draft = Draft::within(source, "", self.builder.clone());
        draft.header.clone_from(&self.header);
        draft.adopt(Box::new(self.records.records(lines)));
        draft.into_recording()
    }
}

impl Replay for Original {
    fn with(&self, hint: &Mapping) -> Option<History> {
        self.read(&ALL, &self.options.following(hint)).history.ok()
    }

    fn settles(&self, hint: &Hint, first: u64) -> bool {
        // A sample that cannot be read says nothing against a hint.
        let sample = 0..=first + SAMPLE;
        let lines = if self.read(&sample, &self.options).history.is_ok() { sample } else { ALL };

        let after = self.read(&lines, &self.options.following(&hint.mapping));
        let mut offers = after.notes.iter().filter_map(|note| Hint::offered(note));
        after.history.is_ok() && !offers.any(|(_, hints)| hints.contains(hint))
    }
}
