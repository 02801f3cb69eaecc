//! Reads the records of a history again, with more entries in the mapping.

use super::Draft;
use crate::assumption::{ALL_LINES, Assumption, AssumptionKind, Assumptions, Method, Replay};
use crate::error::{Cause, ErrorKind, FormatError};
use crate::format::{Format, ReadOptions};
use crate::header::Header;
use crate::language::hints;
use crate::language::risk::Risk;
use crate::mapping::{Hint, Mapping};
use crate::recording::{Mode, Parsed, Source};
use crate::usage::{Packed, come_in_twos};
use std::ops::RangeInclusive;
use std::sync::{Arc, OnceLock};
use tribunal_history::history::{EventOrder, History, HistoryBuilder};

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

    /// Leaves in an error only the advice that fits the records, and adds that on their layout.
    pub(super) fn advise(&self, error: &mut FormatError) {
        if hints::is_overlap(error) || error.is(Cause::RepeatedId) {
            let restarts = self.records.records(&ALL_LINES).restarts(&self.options.mapping);
            hints::advise_to_split(error, &restarts, self.format);
        }
        self.try_hints(error);

        if matches!(error.kind, ErrorKind::Content | ErrorKind::Call | ErrorKind::Unexplained)
            && let Some(hint) = self.two_lines()
        {
            let after = self.read(&ALL_LINES, &hint.mapping);
            hints::offer_two_lines(error, hint, &after);
        }
    }

    /// Adds the doubt that each line is an operation, if two of them may be one.
    pub(super) fn question_lines(&self, history: History) -> History {
        let hint = if come_in_twos(&history) { self.two_lines() } else { None };
        let Some(hint) = hint else { return history };
        let Ok(events) = self.read(&ALL_LINES, &hint.mapping).history else { return history };

        let taken = Hint::new("each line is a whole operation", Mapping::default());
        let method = Method::Records(Arc::new(OnceLock::from(Some(events))));
        let doubt = Assumption::about(AssumptionKind::TwoLines, "a line", 0, taken).by_default();
        Assumptions::put_first(doubt.or_by(method, hint, Risk::Both), history)
    }

    fn two_lines(&self) -> Option<Hint> {
        // Whoever writes a header knows the standard form.
        if self.header.is_some() {
            return None;
        }
        let first_lines = ..=self.records.first_line().saturating_add(AROUND);
        self.records.records(&first_lines).two_lines(&self.options.mapping)
    }

    fn try_hints(&self, error: &mut FormatError) {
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
