//! dbcop's files of 2019, which PolySI, AWDIT and VeriStrong read, too. Numbers are eight bytes, little-endian.
//!
//! A file has five numbers (id, sessions, keys, transactions, operations), three texts (what was run, when it began and ended),
//! and then the sessions. Each session begins with its length. Each transaction has the number of its operations, the operations,
//! and a byte that says whether it committed. An operation is a byte (does it write?), key, value, and a byte (did it succeed?).

use super::Sheet;
use crate::error::{Cause, FormatError};
use crate::input::{Input, SAMPLE, binary::DBCOP_STRING};
use crate::recording::{Sink, Source};
use tribunal_history::history::Outcome;

struct Bytes<'a, 'r> {
    input: &'a mut Input<'r>,
    name: &'a str,
    at: u64,
}

impl Bytes<'_, '_> {
    fn take(&mut self, length: usize, out: &mut Vec<u8>) -> Result<(), FormatError> {
        out.clear();
        out.extend_from_slice(self.input.peek(length)?);
        if out.len() < length {
            let found = format!("the end of the input after {} bytes", self.at + out.len() as u64);
            return Err(FormatError::new(self.name, 1, 0, &found, "the rest of dbcop's file: it is cut off")
                .cause(Cause::Unfinished));
        }
        self.input.consume(length);
        self.at += length as u64;
        Ok(())
    }

    fn number(&mut self, scratch: &mut Vec<u8>) -> Result<u64, FormatError> {
        self.take(8, scratch)?;
        Ok(u64::from_le_bytes(scratch[..8].try_into().unwrap_or_default()))
    }
}

/// Reads the history that the input holds.
///
/// # Errors
/// If the input cannot be read, or is cut off.
pub(crate) fn read(input: &mut Input<'_>, source: &Source<'_>, sink: Sink<'_>) -> Result<(), FormatError> {
    let head = input.peek(SAMPLE)?.trim_ascii_start();
    let (is_json, is_text) = (super::is_dbcop_json(head), super::is_dbcop_text(head));
    if (is_json || is_text) && !input.is_binary() {
        while input.more()? {}
        let read = if is_json { super::dbcop_json::read } else { super::dbcop_text::read };
        return read(input.bytes(), source, sink);
    }
    let mut bytes = Bytes { input, name: source.name, at: 0 };
    let mut scratch = Vec::new();
    for _ in 0..5 {
        bytes.number(&mut scratch)?;
    }
    for _ in 0..3 {
        let length = bytes.number(&mut scratch)?;
        if length > DBCOP_STRING {
            let found = format!("a text of {length} bytes");
            return Err(FormatError::new(
                source.name,
                1,
                0,
                &found,
                "the short texts in front of dbcop's histories",
            ));
        }
        bytes.take(length as usize, &mut scratch)?;
    }
    let mut sheet = Sheet::default();
    for session in 0..bytes.number(&mut scratch)? {
        for _ in 0..bytes.number(&mut scratch)? {
            for _ in 0..bytes.number(&mut scratch)? {
                bytes.take(18, &mut scratch)?;
                let number = |from: usize| {
                    let number = scratch[from..from + 8].try_into().map(i64::from_le_bytes);
                    number.unwrap_or_default()
                };
                // An operation that did not succeed did not happen.
                if scratch[17] != 0 {
                    sheet.access(scratch[0] != 0, number(1), number(9));
                }
            }
            bytes.take(1, &mut scratch)?;
            let outcome = if scratch[0] == 0 { Outcome::Fail } else { Outcome::Ok };
            sheet.end(session.cast_signed(), outcome, 1);
        }
    }
    sheet.finish(source, sink)
}
