//! Events that are held back until the last one is read, because their words are interpreted together: see
//! [`usage`](crate::usage).

use super::mapper::Mapper;
use crate::edn::{Lexer, Members};
use crate::error::FormatError;
use crate::event::{Event, Name};
use crate::format::Format;
use crate::input::Input;
use crate::json::object;
use crate::record::{RawRecord, Syntax};
use crate::usage::hold_known_lines;
use tribunal_history::history::Datum;

impl Mapper<'_> {
    /// Holds the events on the next lines, as long as their layouts are known.
    pub(super) fn tell_known_lines(&mut self, input: &mut Input<'_>) {
        if let Some(told) = &mut self.told
            && input.pass_line_end()
        {
            let taken = hold_known_lines(told, input, self.source.options);
            input.pass_lines(taken.bytes, taken.lines);
        }
    }

    /// Holds an event.
    ///
    /// # Errors
    /// If a number or an escape in it is out of range.
    pub(super) fn tell(&mut self, event: &Event<'_>) -> Result<(), FormatError> {
        let Some(told) = &mut self.told else { return Ok(()) };
        let options = self.source.options;
        let text = String::from_utf8_lossy(event.bytes);

        let mut lexer = Lexer::new(event.bytes, true);
        let cells = match self.source.format {
            Format::JepsenJson => object::members_so_far(&text),
            Format::JepsenEdn | Format::Kv if self.members.read(&mut lexer, &options.mapping).is_ok() => {
                self.members.cells().collect()
            }
            _ => {
                self.members = members_in_log(event);
                self.members.cells().collect()
            }
        };

        let syntax = match self.source.format {
            Format::JepsenEdn => Syntax::EdnLine,
            Format::JepsenJson => Syntax::JsonLine,
            _ => Syntax::Other,
        };
        let record = RawRecord::new(event.place.line, event.offset, &text, &cells).written_as(syntax);
        told.hold(&record, options).map_err(|fault| fault.error(self.source.name, record.line, 0, &text))
    }
}

/// The members on a log line: the fields, and perhaps an error after them.
fn members_in_log(event: &Event<'_>) -> Members {
    let mut members = Members::default();
    for &name in Name::ALL {
        if let Some(field) = event.field(name) {
            members.add(name.name(), &event.tape().datum(event.bytes, field.node), field.at);
        }
    }

    if let Some(error) = event.bytes.split(|&byte| byte == b'\t').nth(4) {
        let error = String::from_utf8_lossy(error);
        let error = error.trim().trim_start_matches(['[', ':']).split([' ', ']']).next().unwrap_or_default();
        members.add("error", &Datum::text(error), 0);
    }
    members
}
