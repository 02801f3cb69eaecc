//! Lists of calls and answers that do not begin with a call.

use super::super::row::{Field, Row};
use super::super::scan;
use super::time::typed;
use super::{Draft, Scratch, Style};
use crate::clock::Typed;
use crate::error::ReadError;
use crate::input::{Line, LineEnd};
use crate::json::Token;
use crate::order::Backwards;

/// A line that outlives its input's buffer: its text, number and offset.
pub(super) type Held = (Box<str>, u64, u64);

impl Draft<'_> {
    /// Holds an event back if the first event was an answer, because its call then comes later in the input.
    #[inline]
    pub(super) fn hold(&mut self, row: &Row<'_>) -> Result<bool, ReadError> {
        if self.backwards.is_none() && (self.position > 0 || self.followed.is_some() || self.is_sorted) {
            return Ok(false);
        }
        self.hold_back(row)
    }

    #[cold]
    fn hold_back(&mut self, row: &Row<'_>) -> Result<bool, ReadError> {
        let is_answer = |kind: Token<'_>| {
            let name = kind.text().ok().flatten();
            name.and_then(|name| crate::names::event_type(&name)).is_some_and(|outcome| outcome.is_some())
        };
        let index = match row.get(Field::Index) {
            Token::Int(index) => Some(index),
            _ => None,
        };
        let time = typed(row.get(Field::Time)).map(Typed::rank);
        let line = (row.text.into(), row.line, row.offset);
        match &mut self.backwards {
            Some(backwards) => backwards.push((index, time), line),
            None if row.is_json()
                && row.get(Field::Process) != Token::Text("nemesis")
                && is_answer(row.get(Field::Type))
                && (index, time) != (None, None) =>
            {
                self.style(row, Style::Events)?;
                self.backwards = Some(Backwards::new((index, time), line));
            }
            None => return Ok(false),
        }
        Ok(true)
    }

    /// Processes the events that were held back.
    pub(super) fn release(&mut self) {
        let Some(backwards) = self.backwards.take() else { return };
        self.is_sorted = true;
        let (lines, note) = backwards.sorted();
        self.notes.extend(note);
        let mut scratch = Scratch::default();
        for (text, number, offset) in lines {
            let line = Line { bytes: text.as_bytes(), number, offset, end: LineEnd::Newline };
            let source = self.source;
            match scan(&line, &source, &mut scratch) {
                Ok(Some(row)) => self.take(&row, &mut scratch),
                Ok(None) => {}
                Err(fault) => self.reject(*fault.error),
            }
        }
    }
}
