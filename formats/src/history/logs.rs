//! Histories of logs and streams: Jepsen's workload for Kafka, the event logs of S2's tests, and operations as JSON for harnesses of any
//! language.
//!
//! ```text
//! {"tribunal":1,"spec":"log"}
//! {"process":0,"f":"send","key":"orders","value":"a","offset":0,"start":1,"end":4}
//! {"process":1,"f":"poll","value":{"orders":[[0,"a"]]},"start":5,"end":9}
//! {"process":0,"f":"append","key":"journal","value":["a","b"],"match":0,"tail":2,"start":10,"end":12}
//! ```
//! Each stream is a history of its own and is checked separately.

mod jepsen;
mod s2;
mod streams;
#[cfg(test)]
mod tests;

use crate::error::{ErrorKind, FormatError, found};
use crate::format::Format;
use crate::input::Input;
use crate::json;
use crate::recording::{Sink, Source};
use jepsen::{Event, Reader, member};
use memchr::memmem;
use streams::Streams;
use tribunal_checker::history::Datum;
use tribunal_versions::log::Outcome;

/// Whether an input in a format is a history of logs.
pub(crate) fn are_logs(format: Format, head: &[u8]) -> bool {
    match format {
        Format::Log => true,
        Format::JepsenEdn => {
            [&b"[:send "[..], b"[:poll"].iter().any(|step| memmem::find(head, step).is_some())
        }
        Format::JepsenJson => {
            [&b"[\"send\""[..], b"[\"poll\""].iter().any(|step| memmem::find(head, step).is_some())
        }
        _ => false,
    }
}

/// Whether an input begins like one of these histories: with a header that names logs, or with an event of S2's.
pub(crate) fn begins(head: &[u8]) -> bool {
    let line = &head[..memchr::memchr(b'\n', head).unwrap_or(head.len())];
    let has = |text: &str| memmem::find(line, text.as_bytes()).is_some();
    let header = line.starts_with(b"{") && has("\"tribunal\"") && has("\"spec\"") && has("\"log\"");
    header || line.starts_with(b"{\"event\"") && (has("\"Start\"") || has("\"Finish\""))
}

/// Reads the histories of an input.
///
/// # Errors
/// If the input cannot be read.
pub(crate) fn read(input: &mut Input<'_>, source: &Source<'_>, sink: Sink<'_>) -> Result<(), FormatError> {
    let mut reader = Reader::default();
    let mut streams = Streams::default();
    let read = match source.format {
        Format::JepsenEdn => reader.events(input, source.name),
        _ => lines(input, source.name, &mut reader, &mut streams),
    };
    if let Err(error) = read {
        _ = sink(source.recording("", Err(error)));
        return Ok(());
    }
    let alone = reader.is_empty() && streams.len() == 1;
    if !reader.is_empty() || streams.len() == 0 {
        let history = reader.finish().map_err(|error| FormatError::history(source.name, error.line(), error));
        if sink(source.recording("", history)).is_break() {
            return Ok(());
        }
    }
    for (name, history) in streams.finish() {
        let history = history.map_err(|error| FormatError::history(source.name, error.line(), error));
        if sink(source.recording(if alone { "" } else { &name }, history)).is_break() {
            break;
        }
    }
    Ok(())
}

/// Reads JSON objects, one a line.
fn lines(
    input: &mut Input<'_>,
    file: &str,
    reader: &mut Reader,
    streams: &mut Streams,
) -> Result<(), FormatError> {
    while let Some(line) = input.next_line()? {
        let (number, text) = (line.number, line.text(file)?);
        // Objects may be in an array, one per line.
        let text = text.trim().trim_end_matches(',');
        let text =
            if text.starts_with("[{") && text.ends_with("}]") { text } else { text.trim_matches(['[', ']']) };
        if text.is_empty() {
            continue;
        }
        let wrong = |expected: String| {
            FormatError::new(file, number, 0, &found(text.as_bytes()), expected).kind(ErrorKind::Content)
        };
        if let Some(event) = s2::event(text) {
            streams.event(event.map_err(wrong)?, number).map_err(wrong)?;
            continue;
        }
        let value = json::datum(text).map_err(|fault| fault.error(file, number, 0, text))?;
        for object in if let Datum::List(all) = &value { all } else { std::slice::from_ref(&value) } {
            take(object, number, reader, streams).map_err(wrong)?;
        }
    }
    Ok(())
}

/// Takes an operation, an event or a header.
fn take(object: &Datum, line: u64, reader: &mut Reader, streams: &mut Streams) -> Result<(), String> {
    let is_call = *member(object, "type") == Datum::text("invoke");
    match member(object, "f") {
        Datum::Null if *member(object, "tribunal") != Datum::Null => Ok(()),
        Datum::Text(f) if matches!(&**f, "append" | "read" | "tail") && !is_call => {
            streams.operation(object, f, line)
        }
        Datum::Text(_) if *member(object, "start") == Datum::Null => reader.event(object, line),
        Datum::Text(f) => {
            let (event, outcome, start, end) = operation(object, f, line)?;
            reader.operation(&event, outcome, start, end)
        }
        _ => {
            Err("an operation with an \"f\": send, poll, txn, commit, committed, assign, seek, subscribe, append, read or tail"
                .into())
        }
    }
}

/// The outcome of an operation, from its `type` or its `outcome`.
fn outcome(object: &Datum) -> Result<Outcome, String> {
    match [member(object, "type"), member(object, "outcome")].into_iter().max().unwrap_or(&Datum::Null) {
        Datum::Null => Ok(if *member(object, "end") == Datum::Null { Outcome::Info } else { Outcome::Ok }),
        Datum::Text(kind) => match &**kind {
            "ok" => Ok(Outcome::Ok),
            "fail" => Ok(Outcome::Fail),
            "info" => Ok(Outcome::Info),
            other => Err(format!("a type that is ok, fail or info, not {other}")),
        },
        _ => Err("a type that is ok, fail or info".into()),
    }
}

fn integer(object: &Datum, name: &str) -> Result<Option<i64>, String> {
    match member(object, name) {
        Datum::Int(int) => Ok(Some(*int)),
        Datum::Null => Ok(None),
        _ => Err(format!("an integer as {name:?}")),
    }
}

/// The client and the times. Only an operation that is not `ok` may lack an end, and then its start is returned as the end.
fn who(object: &Datum, outcome: Outcome) -> Result<(i64, i64, i64), String> {
    let process = integer(object, "process")?.or(integer(object, "client")?);
    let start = integer(object, "start")?.ok_or("a \"start\"")?;
    let end = match (integer(object, "end")?, outcome) {
        (Some(end), _) if end < start => return Err("an \"end\" that is not before its \"start\"".into()),
        (Some(end), _) => end,
        (None, Outcome::Ok) => return Err("an \"end\", or the type info".into()),
        (None, _) => start,
    };
    Ok((process.ok_or("a \"process\": the client's number")?, start, end))
}

/// An operation on logs, in the form of a Jepsen event.
fn operation(object: &Datum, f: &str, line: u64) -> Result<(Event, Outcome, i64, i64), String> {
    let outcome = outcome(object)?;
    let (process, start, end) = who(object, outcome)?;
    let value = member(object, "value").clone();
    let value = match f {
        "send" if !matches!(member(object, "key"), Datum::Null) => {
            let record = Datum::List(vec![member(object, "offset").clone(), value]);
            Datum::List(vec![Datum::List(vec![Datum::text("send"), member(object, "key").clone(), record])])
        }
        "poll" if matches!(value, Datum::Map(_) | Datum::Null) => {
            Datum::List(vec![Datum::List(vec![Datum::text("poll"), value])])
        }
        "send" | "poll" | "txn" | "commit" | "committed" | "assign" | "seek" | "subscribe" => value,
        other => {
            return Err(format!(
                "an \"f\" that is send, poll, txn, commit, committed, assign, seek, subscribe, append, read or tail, not {other}"
            ));
        }
    };
    let event = Event {
        process,
        value,
        f: if f == "seek" { "assign".into() } else { f.into() },
        rebalanced: member(object, "rebalanced").clone(),
        group: member(object, "group").clone(),
        seeks: f == "seek",
        line,
    };
    Ok((event, outcome, start, end))
}
