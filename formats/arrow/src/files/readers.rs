//! The readers. Both formats end in their table of contents, so a file is held in memory as it is, compressed.

use arrow_array::RecordBatchReader;
use arrow_ipc::reader::FileReader;
use bytes::Bytes;
use parquet::arrow::arrow_reader::ParquetRecordBatchReaderBuilder;
use std::fmt::Display;
use std::io::{Cursor, Read};
use tribunal_formats::{Format, FormatError, ReadOptions, Recording, columnar};

/// Rows that are decoded at a time.
const BATCH: usize = 1 << 16;

/// Reads the table of a file as one history.
pub(super) fn read(
    input: &mut dyn Read,
    name: &str,
    format: Format,
    options: &ReadOptions,
) -> Result<Recording, FormatError> {
    let mut bytes = Vec::new();
    input.read_to_end(&mut bytes).map_err(|error| FormatError::io(name, 0, &error))?;
    let table = Table { name, options, format };
    match format {
        Format::Parquet => table.parquet(bytes.into()),
        _ => table.arrow(&bytes),
    }
}

struct Table<'a> {
    name: &'a str,
    options: &'a ReadOptions,
    format: Format,
}

impl Table<'_> {
    fn parquet(&self, bytes: Bytes) -> Result<Recording, FormatError> {
        let builder = ParquetRecordBatchReaderBuilder::try_new(bytes).map_err(|error| self.broken(&error))?;
        let reader = builder.with_batch_size(BATCH).build();
        Ok(self.read(reader.map_err(|error| self.broken(&error))?))
    }

    fn arrow(&self, bytes: &[u8]) -> Result<Recording, FormatError> {
        let reader = FileReader::try_new(Cursor::new(bytes), None);
        Ok(self.read(reader.map_err(|error| self.broken(&error))?))
    }

    fn read(&self, reader: impl RecordBatchReader) -> Recording {
        Recording { format: self.format, ..crate::read(reader, self.name, self.options) }
    }

    fn broken(&self, error: &impl Display) -> FormatError {
        columnar::broken(self.name, self.format, error)
    }
}
