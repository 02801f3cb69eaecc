//! Cuts a table into rows, and a row into its cells.

use crate::error::{Cause, FormatError};
use crate::input::{Input, Position, not_utf8};
use csv_core::{ReadRecordResult, Reader, ReaderBuilder};
use memchr::{memchr, memchr_iter, memchr3};

pub(super) struct Splitter<'f> {
    file: &'f str,
    separator: u8,
    /// It reads only the rows that have quotes.
    reader: Reader,
    /// The cells of the last such row without their quotes, and where each ends.
    unquoted: Vec<u8>,
    ends: Vec<usize>,
}

/// Where the next row ends.
#[derive(Clone, Copy)]
pub(super) struct Extent {
    pub(super) length: usize,
    /// The number of its cells, if it has quotes.
    quoted_cells: Option<usize>,
}

/// The text of a cell without its quotes, and its position in the row.
#[derive(Clone, Copy)]
pub(super) struct Text<'a> {
    pub(super) text: &'a str,
    pub(super) at: usize,
}

impl<'f> Splitter<'f> {
    pub(super) fn new(file: &'f str, separator: u8) -> Self {
        let reader = ReaderBuilder::new().delimiter(separator).build();
        Self { file, separator, reader, unquoted: Vec::new(), ends: vec![0] }
    }

    /// Skips blank lines, and makes sure that the whole next row is in the buffer of the input. `None` at the end.
    #[inline]
    pub(super) fn next(&mut self, input: &mut Input<'_>) -> Result<Option<Extent>, FormatError> {
        loop {
            let bytes = input.bytes();
            match memchr3(b'\n', b'\r', b'"', bytes) {
                Some(at) if bytes[at] == b'"' => return self.unquote(input).map(Some),
                Some(0) => input.consume(1),
                Some(length) => return Ok(Some(Extent { length, quoted_cells: None })),
                None if input.more()? => {}
                None => {
                    let length = input.bytes().len();
                    return Ok((length > 0).then_some(Extent { length, quoted_cells: None }));
                }
            }
        }
    }

    fn unquote(&mut self, input: &mut Input<'_>) -> Result<Extent, FormatError> {
        let mut read = 0;
        let mut written = 0;
        let mut cells = 0;
        loop {
            if read == input.bytes().len() {
                // Without more bytes, the reader ends the row.
                input.more()?;
            }
            let (result, more_read, more_written, more_cells) = self.reader.read_record(
                &input.bytes()[read..],
                &mut self.unquoted[written..],
                &mut self.ends[cells..],
            );
            read += more_read;
            written += more_written;
            cells += more_cells;

            match result {
                ReadRecordResult::InputEmpty => {}
                ReadRecordResult::OutputFull => self.unquoted.resize(2 * written + 64, 0),
                ReadRecordResult::OutputEndsFull => self.ends.resize(2 * cells, 0),
                ReadRecordResult::Record | ReadRecordResult::End => {
                    let row = &input.bytes()[..read];
                    let length = row
                        .iter()
                        .rposition(|byte| !matches!(byte, b'\r' | b'\n'))
                        .map_or(0, |last| last + 1);
                    let is_open = memchr_iter(b'"', row).count() % 2 == 1 && row[..length].contains(&b'\n');
                    if is_open && read == input.bytes().len() && !input.more()? {
                        return Err(self.unfinished(input.place().line));
                    }
                    return Ok(Extent { length, quoted_cells: Some(cells) });
                }
            }
        }
    }

    fn unfinished(&self, line: u64) -> FormatError {
        FormatError::new(self.file, line, 0, "the end of the input in a quoted cell", "a closing `\"`")
            .cause(Cause::Unfinished)
            .help("a quote inside a quoted cell is written twice")
    }

    /// The text of the row that [`next`](Self::next) has found. `cells` gets its cells.
    #[inline]
    pub(super) fn split<'a>(
        &'a self,
        input: &'a Input<'_>,
        extent: Extent,
        cells: &mut Vec<Text<'a>>,
    ) -> Result<&'a str, FormatError> {
        let bytes = &input.bytes()[..extent.length];
        let row = std::str::from_utf8(bytes).map_err(|error| {
            let at = error.valid_up_to();
            not_utf8(self.file, Position { line: input.place().line, column: at as u64 + 1 }, &bytes[at..])
        })?;

        let mut at = 0;
        let Some(count) = extent.quoted_cells else {
            for (end, _) in bytes.iter().enumerate().filter(|&(_, &byte)| byte == self.separator) {
                cells.push(Text { text: &row[at..end], at });
                at = end + 1;
            }
            cells.push(Text { text: &row[at..], at });
            return Ok(row);
        };

        let mut start = 0;
        for &end in &self.ends[..count] {
            cells
                .push(Text { text: std::str::from_utf8(&self.unquoted[start..end]).unwrap_or_default(), at });
            at += width(&bytes[at..], self.separator);
            start = end;
        }
        Ok(row)
    }
}

/// How many bytes the first cell of a text takes, including the separator after it.
fn width(text: &[u8], separator: u8) -> usize {
    let mut quoted = 0;
    if text.first() == Some(&b'"') {
        quoted = 1;
        while let Some(length) = text.get(quoted..).and_then(|rest| memchr(b'"', rest)) {
            quoted += length + 1;
            if text.get(quoted) != Some(&b'"') {
                break;
            }
            quoted += 1;
        }
    }
    let rest = text.get(quoted..).unwrap_or_default();
    quoted + memchr(separator, rest).map_or(rest.len(), |length| length + 1)
}
