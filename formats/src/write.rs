//! Writing histories.

use crate::error::WriteError;
use crate::format::Format;
use crate::{jepsen, native, notation};
use std::io::Write;
use tribunal_checker::history::{Function, History};

/// Writes one history.
///
/// # Errors
/// If the format is only read, has no form for something in the history, or `out` fails.
pub fn write(history: &History, format: Format, out: &mut dyn Write) -> Result<(), WriteError> {
    if history.is_picture() {
        return Err(WriteError::Versions);
    }
    match format {
        Format::Native => native::write(history, out),
        Format::Notation | Format::JepsenEdn if history.has(Function::Call) => {
            Err(WriteError::Inexpressible {
                format: format.name(),
                why: "the calls of its data type are written as jsonl only".into(),
            })
        }
        Format::Notation => notation::write(history, out),
        Format::JepsenEdn => jepsen::write(history, out),
        other => Err(WriteError::ReadOnly(other.name())),
    }
}
