//! Reading: from a path, a stream or bytes to the histories they hold.

mod entry_points;
mod envelope;
mod inspect;
mod join;
mod mapped;
mod parts;
mod reread;
mod title;

pub use entry_points::{RecordingSink, read_bytes, read_file, read_path, read_slice, read_stream};
pub use inspect::{inspect, inspect_file, inspect_unknown};
pub use join::Join;
pub use reread::Reread;

use crate::error::{ErrorKind, FormatError};
use crate::etcd_report;
use crate::format::{Format, ReadOptions};
use crate::input::{Input, is_gap};
use crate::language::hints;
use crate::recording::{Mode, OrderNeeds, Parsed, Sink, Source};
use crate::research::{chronos, fptlin, polylin, violin};
use crate::sections;
use crate::{
    columnar, detect, etcd_log, jepsen, kv, logs, native, notation, objects, porcupine, protocol, schedule,
    sheet, table, usage,
};

use std::ops::ControlFlow;
use std::path::Path;
use std::sync::atomic::{AtomicBool, Ordering};
use tribunal_history::history::EventOrder;

/// The first line of objects that are spread over several is short.
const HEAD: usize = 4 << 10;

/// Whether a folder is one history: what etcd's robustness tests left, or Cobra's logs.
#[must_use]
pub fn is_report(folder: &Path) -> bool {
    etcd_report::is_report(folder) || sheet::is_cobra_folder(folder)
}

/// Reads an input of any kind. Each line is taken by itself, up to the first history whose records must be interpreted together.
/// From there on, the input is read again.
fn read_all<'i>(
    open: &dyn Fn() -> Result<Input<'i>, FormatError>,
    name: &str,
    options: &ReadOptions,
    sink: Sink<'_>,
) -> Result<(), FormatError> {
    let is_asked = AtomicBool::new(false);
    let (mut delivered, mut by_line) = (0, None);
    let first = read_input(open()?, Mode::First(&is_asked), name, options, &mut |parsed| {
        if needs_second_reading(&parsed, is_asked.load(Ordering::Relaxed), options) {
            by_line = Some(parsed);
            return ControlFlow::Break(());
        }
        delivered += 1;
        sink(parsed)
    });
    if by_line.is_none() {
        return first;
    }

    let needs_times = by_line.as_ref().is_some_and(|parsed| parsed.needs == Some(OrderNeeds::Times));
    let options = &ReadOptions { tried_order: needs_times.then_some(EventOrder::Time), ..options.clone() };
    read_input(open()?, Mode::Together, name, options, &mut |parsed| {
        if delivered > 0 {
            delivered -= 1;
            return ControlFlow::Continue(());
        }
        sink(parsed.or_by_line(by_line.take()))
    })
}

fn needs_second_reading(parsed: &Parsed, is_asked: bool, options: &ReadOptions) -> bool {
    if parsed.needs.is_some() {
        return true;
    }

    // The runner writes only standard words, and inference must not overrule an outcome because of its reason.
    let is_exact = parsed.history.as_ref().is_ok_and(tribunal_history::history::History::is_of_run);

    // Responses that are whole operations become those in the records, whatever the data type.
    let may_be_whole = parsed.history.as_ref().is_err_and(FormatError::may_be_of_whole_response);

    parsed.is_by_line
        && !is_exact
        && (options.is_mapped || !options.takes_any_call() || may_be_whole)
        && (is_asked || usage::could_tell_more(parsed.history.as_ref().map_err(|error| &error.kind)))
}

fn read_input(
    mut input: Input<'_>,
    mode: Mode<'_>,
    name: &str,
    options: &ReadOptions,
    sink: Sink<'_>,
) -> Result<(), FormatError> {
    mapped::confirm(options)?;
    if options.part.is_none() && options.mapping.has_parts() {
        return parts::read(input, name, options, sink, &|input, options, sink| {
            read_input(input, mode, name, options, sink)
        });
    }
    // People who quote a part of a log mark where they left something out.
    while !input.is_binary()
        && !options.has_pattern()
        && is_gap(
            input.peek(HEAD)?.trim_ascii_start().split(|&byte| byte == b'\n').next().unwrap_or_default(),
        )
    {
        input.next_line()?;
    }
    // The events of a protocol are JSON Lines, or a table, too.
    let may_be_protocol =
        !options.is_no_protocol && matches!(options.format, None | Some(Format::Native | Format::Table));
    let found = match mapped::detect(&mut input, name, options)? {
        None if may_be_protocol => protocol::detect(input.peek(detect::HEAD)?, options),
        found => found,
    };
    let detected = found.or(options.format).map_or_else(|| detect::detect(&mut input, name), Ok);
    if let Some(text) = envelope::text(&mut input, &detected, options)?
        && let Some(envelope) = envelope::open(text, name, options)?
    {
        return read_input(envelope.list, mode, name, options, &mut |mut parsed| {
            parsed.notes.extend_from_slice(&envelope.notes);
            sink(parsed)
        });
    }

    let may_have_title = match &detected {
        Ok(format) => matches!(format, Format::Notation | Format::Protocol),
        Err(error) => error.kind == ErrorKind::UnknownFormat,
    };
    let titled = if may_have_title { title::skip(&mut input, options.format)? } else { None };
    let format = titled.as_ref().map_or(detected, |titled| Ok(titled.0));
    let format = format.map_err(|error| with_tried_hints(error, input.bytes(), options))?;
    let format = if format == Format::Kv && kv::says_more(input.peek(detect::HEAD)?, options) {
        Format::JepsenEdn
    } else {
        format
    };
    // Whole operations in EDN are records like those of JSON.
    let has_maps = format == Format::JepsenEdn && objects::edn::are_operations(input.peek(HEAD)?);
    let needs_records = options.needs_records(if has_maps { Format::Native } else { format });
    let mode = if needs_records { Mode::Together } else { mode };

    let sink: Sink<'_> = &mut |mut recording: Parsed| {
        recording.notes.extend(titled.iter().map(|titled| titled.1.clone()));
        recording.is_by_line = recording.format.has_records() && !needs_records;
        sink(mapped::noted(recording.noted(options), options))
    };
    let source = Source { mode, ..Source::new(name, format, options) };
    if sections::are_several(format, input.peek(detect::HEAD)?, options) {
        return sections::read(&mut input, &source, sink);
    }
    if logs::are_logs(&source, input.peek(detect::HEAD)?) {
        return logs::read(&mut input, &source, sink);
    }
    options.confirm(&options.mapping)?;
    match format {
        Format::Native if objects::are_spread(input.peek(HEAD)?) => objects::read(&mut input, &source, sink),
        Format::Native => native::read(&mut input, &source, sink),
        Format::Notation if schedule::is_schedule(input.peek(HEAD)?) => {
            schedule::read(&mut input, &source, sink)
        }
        Format::Notation => notation::read(&mut input, &source, sink),
        Format::JepsenEdn if has_maps => objects::edn::read(&mut input, &source, sink),
        Format::JepsenEdn => jepsen::read_edn(&mut input, &source, sink),
        Format::JepsenJson => jepsen::read_json(&mut input, &source, sink),
        Format::EtcdLog | Format::JepsenLog => etcd_log::read(&mut input, &source, sink),
        Format::Porcupine if porcupine::picture::is_picture(input.peek(HEAD)?) => {
            porcupine::picture::read(&mut input, &source, sink)
        }
        Format::Porcupine => objects::read(&mut input, &source, sink),
        Format::Table if !options.has_pattern() && fptlin::begins(input.peek(HEAD)?) => {
            fptlin::read(&mut input, &source, sink)
        }
        Format::Table => table::read(&mut input, &source, sink),
        Format::Kv => kv::read(&mut input, &source, sink),
        Format::Awdit => sheet::read_awdit(&mut input, &source, sink),
        Format::Plume => sheet::read_plume(&mut input, &source, sink),
        Format::Dbcop => sheet::read_dbcop(&mut input, &source, sink),
        Format::Cobra => sheet::read_cobra(&mut input, &source, sink),
        Format::EtcdReport => etcd_report::read(&mut input, &source, sink),
        Format::Parquet | Format::Arrow => columnar::read(&mut input, &source, sink),
        Format::Protocol | Format::ShiViz | Format::RaftLog | Format::RedisAof => {
            protocol::read(&mut input, &source, sink)
        }
        Format::Log => logs::read(&mut input, &source, sink),
        Format::Violin => violin::read(&mut input, &source, sink),
        Format::PolyLin => polylin::read(&mut input, &source, sink),
        Format::Chronos => chronos::read(&mut input, &source, sink),
    }
}

/// The error of an input that fits no format, after its hints were tried on these bytes.
fn with_tried_hints(mut error: FormatError, bytes: &[u8], options: &ReadOptions) -> FormatError {
    // The trial of `each` must not try it again.
    if options.mapping.each.is_none() {
        let same = error.clone();
        hints::keep_helpful(&mut error, &|entries| {
            let read = read_behind(0, bytes, &same.file, &options.following(entries));
            let last = read.and_then(|mut all| all.pop().ok_or_else(|| same.clone()));
            last.unwrap_or_else(|error| Parsed::new(String::new(), Format::Native, Err(error)))
        });
    }
    error
}

/// Like [`read_bytes`], for the part of an input that follows this many `lines`.
pub(crate) fn read_behind(
    lines: u64,
    bytes: &[u8],
    name: &str,
    options: &ReadOptions,
) -> Result<Vec<Parsed>, FormatError> {
    let input = || {
        Input::new(bytes, name).map(|mut input| {
            input.pass_lines(0, lines);
            input
        })
    };

    let mut recordings = Vec::new();
    let mut sink = |recording| {
        recordings.push(recording);
        ControlFlow::Continue(())
    };
    read_all(&input, name, options, &mut sink)?;
    Ok(recordings)
}
