//! Operations that come as rows of named members, not as lines of JSON: those of a table, or of another program's objects.
//!
//! The reader of such a format cuts its text into a [`RawRecord`] and passes that on, one row at a time. From there on, a row means the
//! same as a native line with these members. All names that [`crate::names`] lists are known, in any spelling. Rows with a `type`
//! are calls and answers. Unknown members are named in a note. An error names the line, and the column of the cell.

use super::line::{Draft, Scratch};
use super::row::{Row, Scanned};
use crate::error::FormatError;
use crate::input::Input;
use crate::ledger::Site;
use crate::order::events::SortedBy;
use crate::record::RawRecord;
use crate::recording::{Parsed, Source};
use crate::usage::Usage;
use tribunal_history::advice::Notice;
use tribunal_history::history::{Datum, HistoryBuilder, OpId};

/// A history that is read row by row.
#[derive(Debug)]
pub(crate) struct Rows<'s> {
    source: Source<'s>,
    draft: Draft<'s>,
    scratch: Scratch,
    /// A buffer for [`Row::of_event`].
    json: String,
}

impl<'s> Rows<'s> {
    /// No row has come yet. `name` is the history's name inside an input of several, or empty.
    pub(crate) fn new(source: &Source<'s>, name: &str) -> Self {
        Self::with(source, Draft::new(*source, name))
    }

    /// No event of Jepsen's has come yet.
    pub(crate) fn of_events(source: &Source<'s>) -> Self {
        Self::with(source, Draft::of_events(*source))
    }

    fn with(source: &Source<'s>, draft: Draft<'s>) -> Self {
        Self { source: *source, draft, scratch: Scratch::new(source), json: String::new() }
    }

    /// The history of the records that a scanner has made.
    pub(crate) fn of_records(source: &Source<'s>, records: Box<Usage>) -> Self {
        let mut rows = Self::new(source, "");
        rows.draft.adopt(records);
        rows
    }

    /// Adds the next record. After an error, records are skipped.
    #[inline]
    pub(crate) fn take(&mut self, record: &RawRecord<'_>) {
        self.draft.take(record, &mut self.scratch);
    }

    /// Adds the records at the start of the input, which is at the start of a line, as long as their layouts are known.
    #[inline]
    pub(crate) fn take_known_lines(&mut self, input: &mut Input<'_>) {
        self.draft.take_known_lines(input, &mut self.scratch);
    }

    /// Adds the next event of a client, and returns its operation.
    ///
    /// # Errors
    /// If it does not fit the events before it.
    pub(crate) fn event(&mut self, scanned: &Scanned<'_>) -> Result<Option<OpId>, FormatError> {
        let row = Row::of_event(self.source.name, scanned, &mut self.json, &mut self.scratch.found);
        self.draft.scanned(&row, &mut self.scratch)
    }

    /// Adds something that is no event of a client.
    pub(crate) fn annotate(&mut self, text: &str, time: Option<i64>, index: Option<i64>) {
        self.draft.annotate(text, time, index);
    }

    /// The history so far, for a fast path, and the position of the next event.
    #[inline]
    pub(crate) fn open(&mut self) -> (&mut HistoryBuilder, i64) {
        let position = self.draft.position();
        (self.draft.builder(), position)
    }

    /// Gives the event that a fast path has added its position, and records its time and index.
    #[inline]
    pub(crate) fn mark(&mut self, time: Option<i64>, index: Option<i64>) {
        self.draft.mark_plain(time, index);
    }

    /// Accounts for an unknown field of the event that a fast path has added.
    ///
    /// # Errors
    /// If the field could change a verdict.
    #[inline]
    pub(crate) fn left_field(
        &mut self,
        record: Site<'_>,
        name: &str,
        value: &dyn Fn() -> Datum,
    ) -> Result<(), FormatError> {
        self.draft.left_field(record, name, value);
        self.draft.error_mut().map_or(Ok(()), |error| Err(error.clone()))
    }

    /// Whether an event has come.
    #[inline]
    pub(crate) fn has_operations(&mut self) -> bool {
        !self.draft.builder().is_empty()
    }

    /// Rejects the history. Only the first error is kept.
    pub(crate) fn reject(&mut self, error: FormatError) {
        self.draft.reject(error);
    }

    /// Corrects the position of an error, because a row knows only its own text.
    pub(crate) fn relocate(&mut self, change: impl FnOnce(&mut FormatError)) {
        self.draft.relocate(change);
    }

    /// True once a row was rejected. Further rows are ignored.
    pub(crate) fn is_wrong(&self) -> bool {
        self.draft.is_wrong()
    }

    /// Adds a remark for the reader of the verdict.
    pub(crate) fn note(&mut self, note: impl Into<Notice>) {
        self.draft.note(note);
    }

    /// Notes that the events have been sorted before they came here.
    pub(crate) fn note_sorted(&mut self, by: SortedBy) {
        self.draft.note_sorted(by);
    }

    /// The history or its first error, with notes for the user.
    pub(crate) fn finish(self) -> Parsed {
        self.draft.finish()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::json::{Cell, Token};
    use crate::{Format, ReadOptions};
    use tribunal_history::history::{Function, OpId};

    #[test]
    fn a_row_is_what_a_native_line_is() {
        let options = ReadOptions::new();
        let source = Source::new("a.csv", Format::Native, &options);
        let mut rows = Rows::new(&source, "");
        let header = ["Client", "Operation", "K", "Value", "Call", "Return", "rack"];
        for (line, text) in [(2, "0,set,x,1,10,25,r1"), (3, "1,GET,x,,12,14,r2")] {
            let mut at = 0;
            let cells = text.split(',').zip(header).map(|(cell, name)| {
                let found = Cell { name, value: Token::of_cell(cell), at };
                at += cell.len() + 1;
                found
            });
            let cells: Vec<_> = cells.collect();
            rows.take(&RawRecord::new(line, 0, text, &cells));
        }
        let recording = rows.finish();
        let history = recording.history.unwrap();
        assert_eq!((history.function(OpId(0)), history.function(OpId(1))), (Function::Write, Function::Read));
        assert_eq!((history.start(OpId(1)), history.end(OpId(1)), history.line(OpId(1))), (12, 14, 3));
        assert!(!history.micro(OpId(1)).value.is_known());
        assert!(crate::assumption::is_unused(&history, "rack"));
    }

    #[test]
    fn errors_name_the_cell() {
        let options = ReadOptions::new();
        let source = Source::new("a.csv", Format::Native, &options);
        let mut rows = Rows::new(&source, "");
        let cell = |name, text, at| Cell { name, value: Token::of_cell(text), at };
        let cells = &[cell("process", "0", 0), cell("f", "shake", 2)];
        rows.take(&RawRecord::new(7, 0, "0;shake", cells));
        let error = rows.finish().history.unwrap_err();
        assert_eq!((error.line, error.column, error.found.as_str()), (7, 3, "`shake`"));
    }
}
