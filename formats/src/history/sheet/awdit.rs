//! AWDIT's texts: `r KEY VALUE` and `w KEY VALUE`, one a line; `-----` ends a transaction, `=====` a session.

use super::{Sheet, numbers};
use crate::error::FormatError;
use crate::input::Input;
use crate::recording::{Sink, Source};
use tribunal_history::history::Outcome;

/// Whether the first line is in this format.
pub(crate) fn is_awdit(line: &str) -> bool {
    matches!(line.trim(), "-----" | "=====") || access(line).is_some()
}

fn access(line: &str) -> Option<(bool, [i64; 2])> {
    let (letter, rest) = line.trim().split_once(' ')?;
    matches!(letter, "r" | "w").then_some((letter == "w", numbers(rest)?))
}

/// Reads the history that the input holds.
///
/// # Errors
/// If the input cannot be read, or a line is not in this format.
pub(crate) fn read(input: &mut Input<'_>, source: &Source<'_>, sink: Sink<'_>) -> Result<(), FormatError> {
    let mut sheet = Sheet::default();
    let (mut session, mut last) = (0, 0);
    while let Some(line) = input.next_line()? {
        last = line.number;
        let text = String::from_utf8_lossy(line.bytes);
        match text.trim() {
            "" => {}
            "-----" => sheet.end(session, Outcome::Ok, last),
            "=====" => {
                sheet.end(session, Outcome::Ok, last);
                session += 1;
            }
            text => {
                let Some((writes, [key, value])) = access(text) else {
                    let expected = "r KEY VALUE, w KEY VALUE, ----- or =====";
                    return Err(FormatError::new(source.name, last, 1, text, expected));
                };
                sheet.access(writes, key, value);
            }
        }
    }
    sheet.end(session, Outcome::Ok, last);
    sheet.finish(source, sink)
}
