//! Lines that are held back until the last one is read, because their words are interpreted together: see
//! [`usage`](crate::usage).

use super::super::row::{Cell, Field, Row};
use super::super::scan;
use super::{Draft, Scratch};
use crate::error::FormatError;
use crate::format::Format;
use crate::input::{Line, LineEnd};
use crate::json::Token;
use crate::objects::members;
use crate::usage::{self, Told};
use std::fmt::Write;
use tribunal_checker::history::Datum;

impl Draft<'_> {
    /// Holds a line of JSON.
    pub(super) fn tell(&mut self, row: &Row<'_>) {
        match members(row.text) {
            Ok(cells) => self.tell_cells(row.line, row.offset, row.text, &cells, true),
            Err(fault) => self.reject(fault.error(self.source.name, row.line, 0, row.text)),
        }
    }

    /// Whether rows are held back, including this one.
    pub(in crate::history::native) fn holds(&self, cells: &[Cell<'_>]) -> bool {
        self.told.as_ref().is_some_and(|told| !told.is_empty())
            || self.told.is_some() && !cells.iter().any(|cell| cell.name == Field::Tribunal.name())
    }

    /// Holds a row.
    pub(in crate::history::native) fn tell_cells(
        &mut self,
        line: u64,
        offset: u64,
        text: &str,
        cells: &[Cell<'_>],
        is_text: bool,
    ) {
        self.begun = true;
        let Some(told) = &mut self.told else { return };
        if let Err(fault) = told.add(line, offset, text, cells, is_text) {
            self.reject(fault.error(self.source.name, line, 0, text));
        }
    }

    /// Processes the held lines, translated to tribunal's words. Returns the initial values of keys, if they can be inferred.
    pub(super) fn retell(&mut self) -> Vec<(Datum, Datum)> {
        let Some(told) = self.told.take().filter(|_| self.error.is_none()) else { return Vec::new() };
        let retold = match told.retell(
            self.source.options,
            self.header.as_ref(),
            self.source.format == Format::Porcupine,
        ) {
            Ok(retold) => retold,
            Err(((line, found, expected), kind)) => {
                let error = FormatError::new(self.source.name, line, 0, &found, expected);
                self.reject(error.kind(kind));
                return Vec::new();
            }
        };
        self.notes.extend(retold.notes);
        if let Some(kind) = retold.kind {
            self.header.get_or_insert_default().spec = Some(kind);
        }
        let (mut scratch, mut json) = (Scratch::default(), String::new());
        for row in retold.rows {
            if self.error.is_some() {
                break;
            }
            self.take_told(&row, &mut scratch, &mut json);
        }
        self.error = self.error.take().map(|error| usage::nearer(error, retold.near.as_ref()));
        retold.initial_of
    }

    /// `json` is a buffer for the values, one on each line.
    fn take_told(&mut self, told: &Told, scratch: &mut Scratch, json: &mut String) {
        let (source, number, offset) = (self.source, told.line, told.offset);
        if told.is_text {
            let line = Line { bytes: told.text.as_bytes(), number, offset, end: LineEnd::Newline };
            return match scan(&line, &source, scratch) {
                Ok(Some(row)) => self.take(&row, scratch),
                Ok(None) => {}
                Err(fault) => self.reject(*fault.error),
            };
        }
        json.clear();
        for (_, value, _) in told.cells().filter(|cell| !matches!(cell.1, Datum::Int(_))) {
            _ = writeln!(json, "{value}");
        }
        let mut texts = json.lines();
        let cell = |(name, value, at)| match value {
            &Datum::Int(int) => Cell { name, value: Token::Int(int), at },
            _ => Cell { name, value: usage::token(texts.next().unwrap_or_default()), at },
        };
        let cells: Vec<Cell<'_>> = told.cells().map(cell).collect();
        let row = Row::of(source.name, number, offset, &told.text, &cells, &mut scratch.found);
        self.take(&row, scratch);
    }

    /// Sets the initial values of the keys, unless the header does.
    pub(super) fn begin_with(&mut self, held: Vec<(Datum, Datum)>) {
        if self
            .header
            .as_ref()
            .is_some_and(|header| header.initial.is_some() || !header.initial_of.is_empty())
        {
            return;
        }
        usage::begin(&mut self.builder, held);
    }
}
