//! The package pyarrow as a reader.

use crate::stream::Stream;
use pyo3::exceptions::PyImportError;
use pyo3::prelude::*;
use pyo3::types::PyBytes;
use std::io::Read;
use std::sync::Arc;
use tribunal_formats::{Format, FormatError, ReadOptions, Recording, columnar};

/// Reads the table of a file as one history.
pub(super) fn read(
    input: &mut dyn Read,
    name: &str,
    format: Format,
    options: &ReadOptions,
) -> Result<Recording, FormatError> {
    let mut bytes = Vec::new();
    input.read_to_end(&mut bytes).map_err(|error| FormatError::io(name, 0, &error))?;
    let stream = Python::attach(|py| {
        let files = py.import("tribunal._files")?;
        let table = files.call_method1("read", (PyBytes::new(py, &bytes), format == Format::Parquet))?;
        Stream::open(&table, Arc::default())
    });
    let stream = stream.map_err(|error| {
        if Python::attach(|py| error.is_instance_of::<PyImportError>(py)) {
            let missing = "the package pyarrow beside it: pip install pyarrow";
            return FormatError::new(name, 0, 0, columnar::file_of(format), missing);
        }
        columnar::broken(name, format, &error)
    })?;
    Ok(Recording { format, ..tribunal_arrow::read(stream, name, options) })
}
