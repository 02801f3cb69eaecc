//! Arrow's C stream interface, both ways.

use arrow_array::ffi_stream::{FFI_ArrowArrayStream, RecordBatchStreamReader};
use arrow_array::{RecordBatch, RecordBatchIterator, RecordBatchReader};
use arrow_schema::{ArrowError, SchemaRef};
use pyo3::exceptions::{PyTypeError, PyValueError};
use pyo3::prelude::*;
use pyo3::types::PyCapsule;
use std::ffi::CStr;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

/// The name that the interface gives to capsules with a stream.
const STREAM: &CStr = c"arrow_array_stream";

/// The batches of a table that the interpreter holds; they end in an error once the flag is raised.
pub(crate) struct Stream {
    batches: RecordBatchStreamReader,
    interrupt: Arc<AtomicBool>,
}

impl Stream {
    /// Asks a table for its batches.
    pub(crate) fn open(table: &Bound<'_, PyAny>, interrupt: Arc<AtomicBool>) -> PyResult<Self> {
        let capsule = table.call_method0("__arrow_c_stream__")?;
        let capsule = capsule.cast::<PyCapsule>().map_err(|_| {
            PyTypeError::new_err(
                "__arrow_c_stream__ gave no capsule: expected one of Arrow's C stream interface",
            )
        })?;
        let stream = capsule.pointer_checked(Some(STREAM))?.cast::<FFI_ArrowArrayStream>();
        // SAFETY: by the interface's rules, a capsule of this name holds a stream. `from_raw` leaves a released stream in it.
        let stream = unsafe { FFI_ArrowArrayStream::from_raw(stream.as_ptr()) };
        let batches = RecordBatchStreamReader::try_new(stream)
            .map_err(|error| PyValueError::new_err(format!("the table cannot be read: {error}")))?;
        Ok(Self { batches, interrupt })
    }
}

impl Iterator for Stream {
    type Item = Result<RecordBatch, ArrowError>;

    fn next(&mut self) -> Option<Self::Item> {
        if self.interrupt.load(Ordering::SeqCst) {
            return Some(Err(ArrowError::ExternalError("interrupted".into())));
        }
        self.batches.next()
    }
}

impl RecordBatchReader for Stream {
    fn schema(&self) -> SchemaRef {
        self.batches.schema()
    }
}

/// A table that speaks Arrow's C stream interface: `pyarrow.table(…)`, `polars.DataFrame(…)` and others take it.
#[pyclass(frozen, module = "tribunal._native")]
pub(crate) struct Table {
    schema: SchemaRef,
    batches: Vec<RecordBatch>,
}

impl Table {
    /// A table of batches that have this schema.
    pub(crate) fn new(schema: SchemaRef, batches: Vec<RecordBatch>) -> Self {
        Self { schema, batches }
    }
}

#[pymethods]
impl Table {
    /// The number of rows.
    fn __len__(&self) -> usize {
        self.batches.iter().map(RecordBatch::num_rows).sum()
    }

    /// The table as a stream. The columns keep their types, whatever schema is requested.
    #[pyo3(signature = (requested_schema = None))]
    fn __arrow_c_stream__<'py>(
        &self,
        py: Python<'py>,
        requested_schema: Option<Bound<'py, PyAny>>,
    ) -> PyResult<Bound<'py, PyCapsule>> {
        drop(requested_schema);
        let batches =
            RecordBatchIterator::new(self.batches.clone().into_iter().map(Ok), Arc::clone(&self.schema));
        // A stream that nobody took is released when the capsule is dropped.
        PyCapsule::new_with_value(py, FFI_ArrowArrayStream::new(Box::new(batches)), STREAM)
    }
}
