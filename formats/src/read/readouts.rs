//! The entry points that keep remedies as values, for a caller that words them for its own users.
//!
//! The released functions, such as [`read_path`](crate::read_path), call these and make text of the values.

pub use super::inspect::inspections;
pub use crate::error::ReadError;
pub use crate::recording::Readout;

use super::{join, mapped, read_all, read_behind};
use crate::format::ReadOptions;
use crate::input::{self, Input};
use crate::recording::Sink;
use crate::{etcd_report, protocol, sheet};
use std::fs::File;
use std::io::{self, Read};
use std::ops::ControlFlow;
use std::path::Path;

/// Where readouts go, one by one. A break ends the reading.
pub type ReadoutSink<'s> = &'s mut dyn FnMut(Readout) -> ControlFlow<()>;

/// As [`read_path`](crate::read_path).
pub fn of_path(path: &Path, options: &ReadOptions, sink: ReadoutSink<'_>) -> Result<(), ReadError> {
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
    let file = File::open(path).map_err(|error| ReadError::io(&name, 0, &error))?;
    of_file(&file, &name, options, &|| Ok(()), &|_| {}, sink)
}

/// As [`read_counted`](crate::read_counted).
pub fn of_file(
    file: &File,
    name: &str,
    options: &ReadOptions,
    go_on: &(dyn Fn() -> io::Result<()> + Sync),
    count: &(dyn Fn(usize) + Sync),
    sink: ReadoutSink<'_>,
) -> Result<(), ReadError> {
    let go_on = &input::Counted(&go_on, count);
    if !Input::is_regular(file, go_on) {
        return of_stream(input::sequential(file, go_on), name, options, sink);
    }
    read_all(&|| Input::of_file(file, name, go_on), name, options, &mut |parsed| sink(parsed.into()))
}

/// As [`read_stream`](crate::read_stream).
pub fn of_stream(
    reader: impl Read,
    name: &str,
    options: &ReadOptions,
    sink: ReadoutSink<'_>,
) -> Result<(), ReadError> {
    let spool = input::Spool::new(reader, options.spool_threshold);
    let open = || Input::new(spool.open().map_err(|error| ReadError::io(name, 0, &error))?, name);
    read_all(&open, name, options, &mut |parsed| sink(parsed.into()))
}

/// As [`of_file`], for bytes in memory.
pub fn of_slice(
    bytes: &[u8],
    name: &str,
    options: &ReadOptions,
    go_on: &dyn Fn() -> io::Result<()>,
    sink: ReadoutSink<'_>,
) -> Result<(), ReadError> {
    let open = || Input::new(join::Watched(bytes, go_on), name);
    read_all(&open, name, options, &mut |parsed| sink(parsed.into()))
}

/// As [`read_bytes`](crate::read_bytes).
pub fn of_bytes(bytes: &[u8], name: &str, options: &ReadOptions) -> Result<Vec<Readout>, ReadError> {
    Ok(read_behind(0, bytes, name, options)?.into_iter().map(Into::into).collect())
}
