//! Lists of calls and answers that do not begin with a call.

use super::super::row::{Field, Row};
use super::super::scan;
use super::time::typed;
use super::{Draft, Scratch, Style};
use crate::clock::Typed;
use crate::error::FormatError;
use crate::input::{Line, LineEnd};
use crate::json::Token;
use crate::order::events::{Backwards, Place};

/// A line that outlives its input's buffer: its text, number and offset.
pub(super) type Held = (Box<str>, u64, u64);

impl Draft<'_> {
    /// Holds an event back if the first event was an answer, because its call then comes later in the input.
    #[inline]
    pub(super) fn hold(&mut self, row: &Row<'_>) -> Result<bool, FormatError> {
        if self.backwards.is_none() && (self.position > 0 || self.followed.is_some() || self.is_sorted) {
            return Ok(false);
        }
        self.hold_back(row)
    }

    #[cold]
    fn hold_back(&mut self, row: &Row<'_>) -> Result<bool, FormatError> {
        let name = row.get(Field::Type).text().ok().flatten();
        let kind = name.and_then(|name| crate::names::event_type(&name));
        let process = row.get(Field::Process);
        let kind = if process == Token::Text("nemesis") { None } else { kind };
        let place = Place {
            client: kind.map(|outcome| (process.datum().ok(), outcome.is_none())),
            index: if let Token::Int(index) = row.get(Field::Index) { Some(index) } else { None },
            time: typed(row.get(Field::Time)).map(Typed::rank),
        };

        if self.backwards.is_none() {
            if !row.is_json() || !place.begins_backwards() {
                return Ok(false);
            }
            self.style(row, Style::Events)?;
        }
        let line = (row.text.into(), row.line, row.offset);
        self.backwards.get_or_insert_with(Backwards::new).push(place, line);
        Ok(true)
    }

    /// Processes the events that were held back.
    pub(super) fn release(&mut self) {
        let Some(backwards) = self.backwards.take() else { return };
        self.is_sorted = true;
        let (lines, sorted) = backwards.sorted();
        sorted.into_iter().for_each(|by| self.note_sorted(by));
        let mut scratch = Scratch::default();
        for (text, number, offset) in lines {
            let line = Line { bytes: text.as_bytes(), number, offset, end: LineEnd::Newline };
            let source = self.source;
            match scan(&line, &source, &mut scratch) {
                Ok(Some(row)) => self.take_line(&row, &mut scratch),
                Ok(None) => {}
                Err(fault) => self.reject(*fault.error),
            }
        }
    }
}
