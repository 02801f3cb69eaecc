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
//!
//! [`scan`] makes a [`record`] of each object, row or map. [`jepsen`] and [`streams`] take out the fields that its function uses, and
//! pass the others to the [ledger](crate::ledger).

mod jepsen;
mod record;
mod s2;
mod scan;
mod streams;
#[cfg(test)]
mod tests;

use crate::clock::{Typed, Unit};
use crate::error::{ErrorKind, FormatError};
use crate::format::Format;
use crate::input::Input;
use crate::of_run;
use crate::recording::{Mode, Sink, Source};
use crate::unused::Unused;
use jepsen::Reader;
use memchr::memmem;
use record::{Expected, FIELDS, Record, list};
use scan::Found;
use streams::Streams;
use tribunal_history::history::{Datum, EventOrder, Function, History};
use tribunal_history::spec::SpecKind;

/// The functions of logs.
const OF_LOGS: [&str; 8] = ["send", "poll", "txn", "commit", "committed", "assign", "seek", "subscribe"];

/// The functions of streams.
const OF_STREAMS: [&str; 3] = ["append", "read", "tail"];

const FUNCTIONS: &str =
    "an \"f\" that is send, poll, txn, commit, committed, assign, seek, subscribe, append, read or tail";

/// Without a header, the records in this many bytes show a log.
const SHOWING: usize = 16 << 10;

/// Whether logs or streams have a function or a field of this name.
pub(crate) fn is_word(name: &str) -> bool {
    [&OF_LOGS[..], &OF_STREAMS, &FIELDS].iter().any(|words| words.contains(&name))
}

/// Whether an input that begins with these bytes is a history of logs.
pub(crate) fn are_logs(source: &Source<'_>, head: &[u8]) -> bool {
    let has = |words: &[&str]| words.iter().any(|word| memmem::find(head, word.as_bytes()).is_some());
    let is_reshaped = source.options.mapping.needs_all_records();
    let asked = source.options.spec.as_deref().map(|spec| spec == SpecKind::Log.name());
    match source.format {
        Format::Log => true,
        Format::JepsenEdn if has(&["[:send ", "[:poll"]) => true,
        Format::JepsenJson if has(&["[\"send\"", "[\"poll\""]) => true,
        Format::Native | Format::Table | Format::JepsenEdn | Format::JepsenJson | Format::JepsenLog => {
            asked.unwrap_or_else(|| !is_reshaped && shows_logs(source, &head[..head.len().min(SHOWING)]))
        }
        _ => false,
    }
}

/// Whether a value is what a poll returns: offsets and records by partition.
fn is_poll(value: &Datum) -> bool {
    let has_records = |records: &Datum| matches!(list(records).first().map(list), Some([Datum::Int(_), _]));
    matches!(value, Datum::Map(partitions) if partitions.iter().any(|partition| has_records(&partition.1)))
}

/// The line of a poll with offsets and records in a history that was read as a queue, because its first records showed no log.
pub(crate) fn late_poll(history: &History) -> Option<u64> {
    let values = history.values();
    let results =
        history.ops().filter(|&op| matches!(history.function(op), Function::Dequeue | Function::Poll));
    let maps = results.filter(|&op| values.is_map(history.micro(op).value));
    let mut polls =
        maps.filter(|&op| values.get(history.micro(op).value).is_some_and(|value| is_poll(&value)));
    polls.next().map(|op| history.line(op))
}

/// Whether the first records have what only logs have: their header, a poll of offsets and records, or an operation with a tail.
fn shows_logs(source: &Source<'_>, head: &[u8]) -> bool {
    let words = ["\"log\"", "poll", "Poll", "POLL", "tail", "Tail", "TAIL"];
    let is_mapped = source.options.is_mapped;
    if !is_mapped && !words.iter().any(|word| memmem::find(head, word.as_bytes()).is_some()) {
        return false;
    }

    let (mut shows, mut has_sends, mut has_polls) = (false, false, false);
    let mut look = |mut record: Record| {
        match record.function().as_deref() {
            None if record.has("spec") => {
                shows = *record.get("spec") == Datum::text(SpecKind::Log.name());
                return Err(String::new());
            }
            Some("send") => {
                has_sends |= record.has("offset") || record.has("key") && !is_poll(record.get("value"));
            }
            Some("poll") => has_polls |= is_poll(&record.result()),
            Some("append") => shows |= record.has("tail") && matches!(record.get("value"), Datum::List(_)),
            Some("tail") => shows |= record.has("tail"),
            Some(f) if !is_word(f) => return Err(String::new()),
            _ => {}
        }
        Ok(())
    };
    sample(source, head, &mut look);
    shows || has_sends && has_polls
}

/// Shows the records of the head of an input to `look`, until that refuses one.
fn sample(source: &Source<'_>, head: &[u8], look: &mut dyn FnMut(Record) -> Expected) {
    let Ok(mut input) = Input::new(head, source.name) else { return };

    // The head may end inside a record. Errors are for the reader that gets the input.
    _ = scan::records(&mut input, &Source { mode: Mode::Alone, ..*source }, &mut |found| match found {
        Found::Record(record) => look(record),
        Found::Cells(..) => Err(String::new()),
        Found::Event(..) => Ok(()),
    });
}

/// Whether events are to be ordered by their times, and not by their positions.
fn wants_times(source: &Source<'_>) -> bool {
    source.options.is_joined || source.options.wanted_order() == Some(EventOrder::Time)
}

/// The unit of times if some of the first have a fraction. Whole numbers before those are seconds too.
fn first_unit(source: &Source<'_>, head: &[u8]) -> Unit {
    let mut unit = Unit::Unknown;
    sample(source, &head[..head.len().min(SHOWING)], &mut |record| {
        let roles = ["start", "end"].into_iter().chain(wants_times(source).then_some("time"));
        let times = roles.filter_map(|role| Typed::of(record.get(role)));
        times.filter(|time| matches!(time, Typed::Fraction(..))).for_each(|time| _ = unit.take(time));
        Ok(())
    });
    unit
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
    if source.options.mapping.needs_all_records() {
        let expected = "no each, txn, request, zeros or spec in a rule, which do not apply to logs";
        let error = FormatError::new(source.name, 0, 0, "a mapping that joins or splits records", expected);
        return Err(error
            .kind(ErrorKind::Unexplained)
            .help("leave out the data type, so that the records are read as a queue's"));
    }
    let source = &Source { mode: Mode::Alone, ..*source };
    let mut logs = Logs::default();
    logs.reader.unit = first_unit(source, input.peek(SHOWING)?);
    logs.streams.unit = logs.reader.unit;
    let scanned = scan::records(input, source, &mut |found| match found {
        Found::Record(record) => logs.take(record, source),
        Found::Cells(line, cells, roles) => logs.reader.plain(line, cells, roles).ok_or_else(String::new),
        Found::Event(..) if source.options.is_joined => {
            Err("events with times, which order those of several files".into())
        }
        Found::Event(event, line) => logs.streams.event(event, line),
    });
    let notes = match scanned.and_then(|notes| Ok([notes.0, logs.unused.warnings(source)?].concat())) {
        Ok(notes) => notes,
        Err(error) if matches!(error.kind, ErrorKind::Io(_)) => return Err(error),
        Err(error) => {
            _ = sink(source.recording("", Err(error)));
            return Ok(());
        }
    };

    let Logs { reader, streams, .. } = logs;
    let is_alone = reader.is_empty() && streams.len() == 1;
    let log = (!reader.is_empty() || streams.len() == 0).then(|| reader.finish(source));
    _ = log.into_iter().chain(streams.finish(source, is_alone)).try_for_each(|mut recording| {
        recording.notes.extend_from_slice(&notes);
        sink(recording)
    });
    Ok(())
}

/// The histories of an input.
#[derive(Default)]
struct Logs {
    reader: Reader,
    streams: Streams,
    /// The fields of headers.
    unused: Unused,
}

impl Logs {
    /// Takes an operation, an event or a header.
    fn take(&mut self, mut record: Record, source: &Source<'_>) -> Expected {
        if record.is_header() {
            for (name, value) in record.rest() {
                match name {
                    "tribunal" | "spec" => {}
                    "run" => self.reader.picture.set_run(value.clone()),
                    _ => self.unused.add(name, record.line),
                }
            }
            return Ok(());
        }
        if !record.has("f") && of_run::event(&record.to_datum(), &mut self.reader.picture) {
            return Ok(());
        }
        if self.reader.passes_over(&record) {
            return Ok(());
        }

        let f = record.function().ok_or(FUNCTIONS)?;
        record.take("f");
        match &*f {
            f if OF_STREAMS.contains(&f) && !record.is_invocation() => {
                self.streams.operation(record, f, source)
            }
            _ if !record.has("start") => self.reader.event(record, f, source),
            known if OF_LOGS.contains(&known) => self.reader.whole(record, f, source),
            other => Err(format!("{FUNCTIONS}, not {other}")),
        }
    }
}
