//! The readers. Both formats end in their table of contents, so a file is held in memory as it is, compressed.

use crate::read_some;
use arrow_array::RecordBatchReader;
use arrow_ipc::reader::FileReader;
use bytes::Bytes;
use parquet::arrow::ProjectionMask;
use parquet::arrow::arrow_reader::ParquetRecordBatchReaderBuilder;
use std::fmt::Display;
use std::io::{Cursor, Read};
use tribunal_formats::columns::Heading;
use tribunal_formats::{Format, FormatError, ReadOptions, Recording, columnar};

/// Rows that are decoded at a time.
const BATCH: usize = 1 << 16;

/// Reads the table of a file as one history. Unused columns are not decoded.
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
        let schema = builder.schema().clone();
        let names: Vec<&str> = schema.fields().iter().map(|field| field.name().as_str()).collect();
        let columns = counting(&names);
        let mask = ProjectionMask::roots(builder.parquet_schema(), columns.iter().copied());
        let reader = builder.with_projection(mask).with_batch_size(BATCH).build();
        Ok(self.read(reader.map_err(|error| self.broken(&error))?, &names, &columns))
    }

    fn arrow(&self, bytes: &[u8]) -> Result<Recording, FormatError> {
        let open =
            |columns| FileReader::try_new(Cursor::new(bytes), columns).map_err(|error| self.broken(&error));
        let schema = open(None)?.schema();
        let names: Vec<&str> = schema.fields().iter().map(|field| field.name().as_str()).collect();
        let columns = counting(&names);
        Ok(self.read(open(Some(columns.clone()))?, &names, &columns))
    }

    fn read(&self, reader: impl RecordBatchReader, names: &[&str], columns: &[usize]) -> Recording {
        Recording { format: self.format, ..read_some(reader, names, columns, (self.name, self.options)) }
    }

    fn broken(&self, error: &impl Display) -> FormatError {
        columnar::broken(self.name, self.format, error)
    }
}

/// The columns that are used.
fn counting(names: &[&str]) -> Vec<usize> {
    let heading = Heading::new(names.iter().copied());
    (0..names.len()).filter(|&column| heading.member(column).is_some()).collect()
}
