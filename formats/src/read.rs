//! Reading: from a path, a stream or bytes to the histories they hold.

mod join;
mod mapped;
mod parts;
mod reread;
mod title;

pub use join::Join;
pub use mapped::inspect;
pub use reread::Reread;

use crate::error::{ErrorKind, FormatError};
use crate::etcd_report;
use crate::format::{Format, ReadOptions};
use crate::input::{self, Input, is_gap};
use crate::language::hints;
use crate::recording::{Mode, Recording, Sink, Source};
use crate::research::{chronos, polylin, violin};
use crate::sections;
use crate::{
    columnar, detect, etcd_log, fptlin, jepsen, kv, logs, native, notation, objects, porcupine, protocol,
    schedule, sheet, table, usage,
};
use std::cell::Cell;
use std::fs::File;
use std::io::{self, Read};
use std::ops::ControlFlow;
use std::path::Path;
use std::sync::atomic::{AtomicBool, Ordering};

/// The first line of objects that are spread over several is short.
const HEAD: usize = 4 << 10;

/// Whether a folder is one history: what etcd's robustness tests left, or Cobra's logs.
#[must_use]
pub fn is_report(folder: &Path) -> bool {
    etcd_report::is_report(folder) || sheet::is_cobra_folder(folder)
}

/// Reads all histories of a file, or the one of a folder that is a [report](crate::is_report) or holds GoVector's
/// logs.
///
/// # Errors
/// If the file cannot be opened, read or decompressed, or no format fits it. A malformed history is not an error here, but a
/// [`Recording`] whose `history` is an error.
pub fn read_path(
    path: &Path,
    options: &ReadOptions,
    sink: &mut dyn FnMut(Recording) -> ControlFlow<()>,
) -> Result<(), FormatError> {
    let noted: Sink<'_> = &mut |recording| sink(mapped::noted(recording, options));
    if etcd_report::is_report(path) {
        return etcd_report::read_folder(path, noted);
    }
    if sheet::is_cobra_folder(path) {
        return sheet::read_cobra_folder(path, options, noted);
    }
    if let hosts @ [_, ..] = &protocol::govector_files(path)[..] {
        return protocol::read_govector(path, hosts, options, noted);
    }
    let name = path.to_string_lossy();
    let file = File::open(path).map_err(|error| FormatError::io(&name, 0, &error))?;
    read_file(&file, &name, options, &|| Ok(()), sink)
}

/// As [`read_stream`], for a file at its current position. Several threads read parts of it at once, if its format allows that.
/// Any of them may call `go_on` repeatedly. Its error ends the reading and is returned.
///
/// # Errors
/// As [`read_path`].
///
/// # Examples
/// ```no_run
/// use std::fs::File;
/// use std::ops::ControlFlow;
/// use std::sync::atomic::{AtomicBool, Ordering};
/// use tribunal_formats::{ReadOptions, read_file};
///
/// let stop = AtomicBool::new(false);
/// let go_on = || if stop.load(Ordering::Relaxed) { Err(std::io::Error::other("stopped")) } else { Ok(()) };
/// read_file(&File::open("trace.jsonl")?, "trace.jsonl", &ReadOptions::new(), &go_on, &mut |recording| {
///     println!("{}", recording.name);
///     ControlFlow::Continue(())
/// })?;
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
pub fn read_file(
    file: &File,
    name: &str,
    options: &ReadOptions,
    go_on: &(dyn Fn() -> io::Result<()> + Sync),
    sink: &mut dyn FnMut(Recording) -> ControlFlow<()>,
) -> Result<(), FormatError> {
    read_counted(file, name, options, go_on, &|_| {}, sink)
}

/// As [`read_file`], and calls `count` with the size of each piece that is read, for a display of progress. Some files are read twice.
///
/// # Errors
/// As [`read_path`].
pub fn read_counted(
    file: &File,
    name: &str,
    options: &ReadOptions,
    go_on: &(dyn Fn() -> io::Result<()> + Sync),
    count: &(dyn Fn(usize) + Sync),
    sink: &mut dyn FnMut(Recording) -> ControlFlow<()>,
) -> Result<(), FormatError> {
    let go_on = &input::Counted(&go_on, count);
    if !Input::is_regular(file, go_on) {
        return read_stream(input::sequential(file, go_on), name, options, sink);
    }
    let open = || Input::of_file(file, name, go_on);
    match first(open()?, name, options, &|| true, sink)? {
        Some(at) => again(open()?, at, name, options, sink),
        None => Ok(()),
    }
}

/// Reads all histories of a stream, which needs no buffer of its own. `name` appears in recordings and errors, and its extension
/// helps if the content fits several formats.
///
/// # Errors
/// As [`read_path`].
pub fn read_stream(
    reader: impl Read,
    name: &str,
    options: &ReadOptions,
    sink: &mut dyn FnMut(Recording) -> ControlFlow<()>,
) -> Result<(), FormatError> {
    // A stream may be too long to be read twice.
    if options.is_mapped {
        return read_input(Input::new(reader, name)?, Mode::Together, name, options, sink);
    }
    let is_whole = Cell::new(true);
    let mut kept = input::Kept::new(reader, &is_whole);
    let open = first(Input::new(&mut kept, name)?, name, options, &|| is_whole.get(), sink)?;
    match open {
        Some(open) => again(Input::new(kept.again(), name)?, open, name, options, sink),
        None => Ok(()),
    }
}

/// Where a reader stopped, because the words of a history can only be interpreted together.
struct Open {
    /// How many histories were delivered.
    before: usize,
    /// The next history, as read line by line.
    by_line: Recording,
}

/// Reads an input, each line by itself. If `can_repeat`, it stops at the first history whose words must be interpreted together.
fn first(
    input: Input<'_>,
    name: &str,
    options: &ReadOptions,
    can_repeat: &dyn Fn() -> bool,
    sink: Sink<'_>,
) -> Result<Option<Open>, FormatError> {
    let met = AtomicBool::new(false);
    let (mut before, mut open) = (0, None);
    let read = read_input(input, Mode::First(&met), name, options, &mut |recording| {
        let by_rows =
            mapped::has_records(recording.format) && !mapped::needs_records(recording.format, options);
        let is_odd = || met.load(Ordering::Relaxed) || usage::could_tell_more(&recording.history);
        // The runner writes only standard words, and inference must not overrule an outcome because of its reason.
        let is_exact = recording.history.as_ref().is_ok_and(tribunal_history::history::History::is_of_run);
        if by_rows
            && !is_exact
            && (options.is_mapped || !options.takes_any_call())
            && is_odd()
            && can_repeat()
        {
            open = Some(Open { before, by_line: recording });
            return ControlFlow::Break(());
        }
        before += 1;
        sink(recording)
    });
    if open.is_some() { Ok(open) } else { read.map(|()| None) }
}

/// Reads an input again from such a history on, and interprets each history as a whole.
fn again(
    input: Input<'_>,
    Open { mut before, by_line }: Open,
    name: &str,
    options: &ReadOptions,
    sink: Sink<'_>,
) -> Result<(), FormatError> {
    let mut by_line = Some(by_line);
    read_input(input, Mode::Together, name, options, &mut |recording| {
        if before > 0 {
            before -= 1;
            return ControlFlow::Continue(());
        }
        sink(recording.or_by_line(by_line.take()))
    })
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
        && is_gap(
            input.peek(HEAD)?.trim_ascii_start().split(|&byte| byte == b'\n').next().unwrap_or_default(),
        )
    {
        input.next_line()?;
    }
    // The events of a protocol are JSON Lines, or a table, too.
    let may_be_protocol = matches!(options.format, None | Some(Format::Native | Format::Table));
    let found = match mapped::detect(&mut input, name, options)? {
        None if may_be_protocol => protocol::detect(input.peek(detect::HEAD)?, options),
        found => found,
    };
    let detected = found.or(options.format).map_or_else(|| detect::detect(&mut input, name), Ok);
    let may_have_title = match &detected {
        Ok(format) => matches!(format, Format::Notation | Format::Protocol),
        Err(error) => error.kind == ErrorKind::UnknownFormat,
    };
    let titled = if may_have_title { title::skip(&mut input, options.format)? } else { None };
    let format = titled.as_ref().map_or(detected, |titled| Ok(titled.0));
    let format = format.map_err(|error| with_tried_hints(error, input.bytes(), options))?;
    let sink: Sink<'_> = &mut |mut recording: Recording| {
        recording.notes.extend(titled.iter().map(|titled| titled.1.clone()));
        sink(mapped::noted(recording.noted(options), options))
    };
    let format = if format == Format::Kv && kv::says_more(input.peek(detect::HEAD)?, options) {
        Format::JepsenEdn
    } else {
        format
    };
    let mode = if mapped::needs_records(format, options) { Mode::Together } else { mode };
    let source = Source { mode, ..Source::new(name, format, options) };
    if sections::are_several(format, input.peek(detect::HEAD)?, options) {
        return sections::read(&mut input, &source, sink);
    }
    if logs::are_logs(&source, input.peek(detect::HEAD)?) {
        return logs::read(&mut input, &source, sink);
    }
    options.confirm(&options.mapping)?;
    if format == Format::JepsenEdn && objects::edn::are_operations(input.peek(HEAD)?) {
        let mode = if options.rewrites() { Mode::Together } else { mode };
        return objects::edn::read(&mut input, &Source { mode, ..source }, sink);
    }
    match format {
        Format::Native if objects::are_spread(input.peek(HEAD)?) => objects::read(&mut input, &source, sink),
        Format::Native => native::read(&mut input, &source, sink),
        Format::Notation if schedule::is_schedule(input.peek(HEAD)?) => {
            schedule::read(&mut input, &source, sink)
        }
        Format::Notation => notation::read(&mut input, &source, sink),
        Format::JepsenEdn => jepsen::read_edn(&mut input, &source, sink),
        Format::JepsenJson => jepsen::read_json(&mut input, &source, sink),
        Format::EtcdLog | Format::JepsenLog => etcd_log::read(&mut input, &source, sink),
        Format::Porcupine if porcupine::picture::is_picture(input.peek(HEAD)?) => {
            porcupine::picture::read(&mut input, &source, sink)
        }
        Format::Porcupine => objects::read(&mut input, &source, sink),
        Format::Table if fptlin::begins(input.peek(HEAD)?) => fptlin::read(&mut input, &source, sink),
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
        hints::keep_helpful(&mut error, options, &|options| {
            read_bytes(bytes, &same.file, options)?
                .pop()
                .map_or_else(|| Err(same.clone()), |read| read.history)
        });
    }
    error
}

/// Reads all histories in `bytes`.
///
/// # Errors
/// As [`read_path`].
pub fn read_bytes(bytes: &[u8], name: &str, options: &ReadOptions) -> Result<Vec<Recording>, FormatError> {
    read_behind(0, bytes, name, options)
}

/// As [`read_bytes`], for the part of an input that follows this many `lines`.
fn read_behind(
    lines: u64,
    bytes: &[u8],
    name: &str,
    options: &ReadOptions,
) -> Result<Vec<Recording>, FormatError> {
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
    if let Some(open) = first(input()?, name, options, &|| true, &mut sink)? {
        again(input()?, open, name, options, &mut sink)?;
    }
    Ok(recordings)
}
