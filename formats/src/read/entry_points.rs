//! Reads the histories of a path, a file, a stream or bytes.

use super::{join, mapped, read_all, read_behind};
use crate::error::FormatError;
use crate::format::ReadOptions;
use crate::input::{self, Input};
use crate::recording::{Recording, Sink};
use crate::{etcd_report, protocol, sheet};
use std::fs::File;
use std::io::{self, Read};
use std::ops::ControlFlow;
use std::path::Path;

/// Where recordings go, one by one. A break ends the reading.
pub type RecordingSink<'s> = &'s mut dyn FnMut(Recording) -> ControlFlow<()>;

/// Reads all histories of a file, or the one of a folder that is a report of etcd's or holds the logs of Cobra or GoVector. `sink`
/// gets each history as soon as it is complete, and may end the reading.
///
/// # Errors
/// If the file cannot be opened, read or decompressed, or no format fits it. A malformed history is not an error here, but a
/// [`Recording`] whose `history` is an error.
pub fn read_path(
    path: &Path,
    options: &ReadOptions,
    sink: &mut dyn FnMut(Recording) -> ControlFlow<()>,
) -> Result<(), FormatError> {
    let noted: Sink<'_> = &mut |parsed| sink(mapped::noted(parsed, options).into());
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
    read_file(&file, &name, options, &|| Ok(()), &|_| {}, sink)
}

/// Like [`read_stream`], for a file at its current position. Several threads read parts of it at once, if its format allows that.
///
/// Any of them may call `go_on` repeatedly, whose error ends the reading. `count` gets the size of each piece that is read. Some
/// files are read twice.
pub fn read_file(
    file: &File,
    name: &str,
    options: &ReadOptions,
    go_on: &(dyn Fn() -> io::Result<()> + Sync),
    count: &(dyn Fn(usize) + Sync),
    sink: RecordingSink<'_>,
) -> Result<(), FormatError> {
    let go_on = &input::Counted(&go_on, count);
    if !Input::is_regular(file, go_on) {
        return read_stream(input::sequential(file, go_on), name, options, sink);
    }
    read_all(&|| Input::of_file(file, name, go_on), name, options, &mut |parsed| sink(parsed.into()))
}

/// Reads all histories of a stream, which needs no buffer of its own. `name` appears in recordings and errors, and its extension
/// helps if the content fits several formats. Some histories are read twice, so a stream of more than 4 MiB is copied to a temporary file.
pub fn read_stream(
    reader: impl Read,
    name: &str,
    options: &ReadOptions,
    sink: RecordingSink<'_>,
) -> Result<(), FormatError> {
    let spool = input::Spool::new(reader, options.spool_threshold);
    let open = || Input::new(spool.open().map_err(|error| FormatError::io(name, 0, &error))?, name);
    read_all(&open, name, options, &mut |parsed| sink(parsed.into()))
}

/// Like [`read_file`], for bytes in memory.
pub fn read_slice(
    bytes: &[u8],
    name: &str,
    options: &ReadOptions,
    go_on: &dyn Fn() -> io::Result<()>,
    sink: RecordingSink<'_>,
) -> Result<(), FormatError> {
    let open = || Input::new(join::Watched(bytes, go_on), name);
    read_all(&open, name, options, &mut |parsed| sink(parsed.into()))
}

/// Returns all histories in `bytes`.
pub fn read_bytes(bytes: &[u8], name: &str, options: &ReadOptions) -> Result<Vec<Recording>, FormatError> {
    Ok(read_behind(0, bytes, name, options)?.into_iter().map(Into::into).collect())
}
