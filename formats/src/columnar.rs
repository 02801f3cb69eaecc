//! Files of tables in columns: Apache Parquet and Apache Arrow.
//!
//! Their libraries take longer to build than all the rest, so they are in a separate crate, `tribunal-arrow`. A program that uses
//! this crate installs its reader, and then every command can read these files. The Python package does this.

use crate::error::{ErrorKind, FormatError};
use crate::format::{Format, ReadOptions};
use crate::input::Input;
use crate::recording::{Recording, Sink, Source};
use std::fmt::Display;
use std::io::{self, Read};
use std::sync::OnceLock;

/// Reads the history in such a file. The arguments are its bytes, its name, its format and the options.
pub type Reader = fn(&mut dyn Read, &str, Format, &ReadOptions) -> Result<Recording, FormatError>;

static READER: OnceLock<Reader> = OnceLock::new();

/// Installs a reader for this program. Only the first call has an effect.
pub fn install(reader: Reader) {
    _ = READER.set(reader);
}

/// The error of a reader whose library cannot read a file.
#[must_use]
pub fn broken(name: &str, format: Format, error: &dyn Display) -> FormatError {
    let found = format!("{} that cannot be read ({error})", file_of(format));
    let error = FormatError::new(name, 0, 0, "", "a whole one").help("was it still being written?");
    FormatError { found, ..error }
}

/// What a file of such a format is called in an error.
#[must_use]
pub fn file_of(format: Format) -> &'static str {
    if format == Format::Parquet { "a file of Parquet" } else { "a file of Arrow" }
}

/// Reads the one history of a file.
///
/// # Errors
/// If it cannot be read, or the program has no reader.
pub(crate) fn read(input: &mut Input<'_>, source: &Source<'_>, sink: Sink<'_>) -> Result<(), FormatError> {
    let Some(reader) = READER.get() else {
        let found = file_of(source.format);
        return Err(FormatError::new(source.name, 0, 0, found, "a format that this program was built with")
            .kind(ErrorKind::UnknownFormat)
            .help("the program of the Python package reads it (in a clone: pip install './python[parquet]'), or save it as CSV"));
    };
    // One input holds one history: there is nothing to stop.
    _ = sink(reader(&mut Rest(input), source.name, source.format, source.options)?.into());
    Ok(())
}

/// The unconsumed rest of an input, unchanged.
struct Rest<'i, 'r>(&'i mut Input<'r>);

impl Read for Rest<'_, '_> {
    fn read(&mut self, out: &mut [u8]) -> io::Result<usize> {
        if self.0.bytes().is_empty() {
            self.0.more().map_err(io::Error::other)?;
        }
        let length = self.0.bytes().len().min(out.len());
        out[..length].copy_from_slice(&self.0.bytes()[..length]);
        self.0.advance(length);
        Ok(length)
    }
}
