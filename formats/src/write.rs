//! Writing histories.

use crate::error::WriteError;
use crate::format::Format;
use crate::{jepsen, native, notation};
use std::io::Write;
use tribunal_history::history::{Function, History};

/// Writes one history.
///
/// # Errors
/// If the format can only be read or cannot express something in the history, or if `out` fails.
pub fn write(history: &History, format: Format, out: &mut dyn Write) -> Result<(), WriteError> {
    match write_as(history, format, out) {
        // That error recommends the native format, so it gives way if that fails too.
        Err(error @ WriteError::Inexpressible { .. }) => {
            write_as(history, Format::Native, &mut std::io::sink()).and(Err(error))
        }
        written => written,
    }
}

fn write_as(history: &History, format: Format, out: &mut dyn Write) -> Result<(), WriteError> {
    let has_stamps = history.has_vector_clocks() || history.has_timestamps();
    if history.is_protocol() || has_stamps && matches!(format, Format::Notation | Format::JepsenEdn) {
        let why = if has_stamps {
            "only jsonl holds vector clocks and timestamps"
        } else {
            "it is the log of a protocol"
        };
        return Err(WriteError::Inexpressible { format: format.name(), why: why.into() });
    }
    if history.is_picture() {
        return Err(WriteError::Versions);
    }
    match format {
        Format::Native => native::write(history, out),
        Format::Notation | Format::JepsenEdn if history.has(Function::Call) => {
            Err(WriteError::Inexpressible {
                format: format.name(),
                why: "the operations of its data type are written as jsonl only".into(),
            })
        }
        Format::Notation | Format::JepsenEdn if history.first_impossible().is_some() => {
            let why = "only jsonl holds the outcome `impossible`".into();
            Err(WriteError::Inexpressible { format: format.name(), why })
        }
        Format::Notation | Format::JepsenEdn if history.has_any_version() => {
            Err(WriteError::Inexpressible { format: format.name(), why: "only jsonl holds versions".into() })
        }
        Format::Notation | Format::JepsenEdn if history.lacks_clients() => Err(WriteError::Inexpressible {
            format: format.name(),
            why: "its operations have no clients".into(),
        }),
        Format::Notation => notation::write(history, out),
        Format::JepsenEdn => jepsen::write(history, out),
        other => Err(WriteError::ReadOnly(other.name())),
    }
}
