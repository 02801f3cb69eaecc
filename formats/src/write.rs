//! Writing histories, and what each format can hold of them.

use crate::error::WriteError;
use crate::format::Format;
use crate::history::support::Support;
use crate::{jepsen, native, notation};
use std::io::Write;
use tribunal_history::history::{Function, History, HistoryField};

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

/// The fields of a history that [`write`](write()) leaves out in this format.
pub fn dropped_fields(history: &History, format: Format) -> Vec<HistoryField> {
    fields_with(Support::Drops, &timed_for(history, format), format).collect()
}

fn fields_with(wanted: Support, history: &History, format: Format) -> impl Iterator<Item = HistoryField> {
    let support = move |field| match format {
        Format::Notation => notation::support(field),
        Format::JepsenEdn => jepsen::support(field, history),
        _ => native::support(field),
    };
    HistoryField::ALL.iter().copied().filter(move |&field| support(field) == wanted && field.is_in(history))
}

/// Only a list of events has both an order and times. Other formats get the times, if these give the same order.
fn timed_for(history: &History, format: Format) -> History {
    let needs_times = format != Format::JepsenEdn && history.is_ordered_by_clock();
    if needs_times { history.by_clock() } else { history.clone() }
}

fn write_as(history: &History, format: Format, out: &mut dyn Write) -> Result<(), WriteError> {
    let inexpressible = |why: String| Err(WriteError::Inexpressible { format: format.name(), why });
    if history.is_protocol() {
        return inexpressible("it is the log of a protocol".into());
    }
    if history.is_picture() {
        return Err(WriteError::Versions);
    }
    if !format.can_write() {
        return Err(WriteError::ReadOnly(format.name()));
    }
    if format != Format::Native && history.has(Function::Call) {
        return inexpressible("the operations of its data type are written as jsonl only".into());
    }

    let history = &timed_for(history, format);
    if let Some(field) = fields_with(Support::Refuses, history, format).next() {
        return inexpressible(format!("it has {}", field.words()));
    }
    match format {
        Format::Notation => notation::write(history, out),
        Format::JepsenEdn => jepsen::write(history, out),
        _ => native::write(history, out),
    }
}
