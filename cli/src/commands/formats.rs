//! `tribunal formats`: the history formats.

use super::Failure;
use crate::console::Console;
use crate::report::Exit;
use std::io::Write;
use tribunal_formats::Format;

/// Runs `formats`.
pub(super) fn run(console: &mut Console<'_>) -> Result<Exit, Failure> {
    let width = Format::ALL.iter().map(|format| format.name().len()).max().unwrap_or(0);
    for format in Format::ALL {
        let use_ = if format.can_write() { "read, written" } else { "read" };
        let (name, description) = (format.name(), format.description());
        writeln!(console.stdout, "{name:width$}  {use_:13}  {description}")?;
    }
    writeln!(
        console.stdout,
        "\nThe format is detected from the content and the file name; --input-format overrides that.\n\
         Files may be compressed with gzip or zstd, and encoded in UTF-8 or UTF-16."
    )?;
    Ok(Exit::Good)
}
