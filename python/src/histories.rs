//! Histories between reading and checking.

use crate::options::{Reading, options};
use crate::stream::{Stream, Table};
use crate::supervised;
use arrow_array::{ArrayRef, Int64Array, RecordBatch, StringArray};
use arrow_schema::{Field, Schema};
use pyo3::exceptions::PyValueError;
use pyo3::prelude::*;
use pyo3::pybacked::PyBackedBytes;
use std::sync::atomic::AtomicBool;
use std::sync::{Arc, Mutex, PoisonError};
use tribunal::formats::{FormatError, Recording, read_bytes};

/// Histories that were read, to be checked once.
#[pyclass(frozen, module = "tribunal._native")]
pub(crate) struct Histories {
    /// The text that they were read from.
    pub(crate) lines: Arc<tribunal::formats::Lines>,
    recordings: Mutex<Vec<Recording>>,
    /// What tells those of one table apart.
    keys: Option<RecordBatch>,
}

impl Histories {
    /// Hands them over.
    pub(crate) fn take(&self) -> Vec<Recording> {
        std::mem::take(&mut self.recordings.lock().unwrap_or_else(PoisonError::into_inner))
    }
}

#[pymethods]
impl Histories {
    /// The number of histories that were not checked yet.
    fn __len__(&self) -> usize {
        self.recordings.lock().unwrap_or_else(PoisonError::into_inner).len()
    }

    /// A table with a row for each history: what tells it apart, and these columns beside.
    fn table(
        &self,
        texts: Vec<(String, Vec<Option<String>>)>,
        numbers: Vec<(String, Vec<Option<i64>>)>,
    ) -> PyResult<Table> {
        let (mut fields, mut columns) = (Vec::new(), Vec::new());
        if let Some(keys) = &self.keys {
            fields.extend(keys.schema().fields().iter().map(|field| field.as_ref().clone()));
            columns.extend(keys.columns().iter().cloned());
        }
        let texts =
            texts.into_iter().map(|(name, texts)| (name, Arc::new(StringArray::from(texts)) as ArrayRef));
        let numbers =
            numbers.into_iter().map(|(name, ints)| (name, Arc::new(Int64Array::from(ints)) as ArrayRef));
        for (name, column) in texts.chain(numbers) {
            fields.push(Field::new(name, column.data_type().clone(), true));
            columns.push(column);
        }
        let batch = RecordBatch::try_new(Arc::new(Schema::new(fields)), columns);
        batch.map(Table::new).map_err(|error| PyValueError::new_err(error.to_string()))
    }
}

/// The error of an input that holds no history at all, as the history that it should have held.
fn failed(name: &str, error: FormatError) -> Vec<Recording> {
    let format = tribunal::formats::Format::Native;
    vec![Recording { name: name.into(), format, history: Err(error), notes: Vec::new() }]
}

/// The error of a table that holds no histories.
fn raised(py: Python<'_>, error: &FormatError) -> PyErr {
    let column = Some(error.column).filter(|&column| column > 0);
    // The place stands in front of the message.
    let text = error.to_string();
    let message = text.split_once(": ").map_or(text.as_str(), |(_, message)| message);
    let class = py.import("tribunal._errors").and_then(|errors| errors.getattr("HistoryError"));
    match class.and_then(|class| class.call1((message, &*error.file, None::<u64>, column))) {
        Ok(error) => PyErr::from_value(error),
        Err(error) => error,
    }
}

/// Reads the histories that stand in some bytes, of any format.
#[pyfunction]
pub(crate) fn parse(
    py: Python<'_>,
    data: PyBackedBytes,
    name: String,
    reading: Reading,
) -> PyResult<Histories> {
    crate::files::install();
    let options = options(reading)?;
    let interrupt = Arc::new(AtomicBool::new(false));
    let lines = Arc::<tribunal::formats::Lines>::default();
    lines.keep(&data);
    let recordings = supervised::run(py, &interrupt, move || {
        read_bytes(&data, &name, &options).unwrap_or_else(|error| failed(&name, error))
    })?;
    Ok(Histories { recordings: Mutex::new(recordings), keys: None, lines })
}

/// Reads a table that speaks Arrow's C stream interface: one history, or one for each combination of values in the columns `by`.
#[pyfunction]
pub(crate) fn read_table(
    py: Python<'_>,
    table: &Bound<'_, PyAny>,
    name: String,
    by: Option<Vec<String>>,
    reading: Reading,
) -> PyResult<Histories> {
    let options = options(reading)?;
    let interrupt = Arc::new(AtomicBool::new(false));
    let stream = Stream::open(table, Arc::clone(&interrupt))?;
    let work = move || match by {
        None => Ok((vec![tribunal_arrow::read(stream, &name, &options)], None)),
        Some(by) => match tribunal_arrow::read_groups(stream, &by, &options) {
            Ok(groups) => Ok((groups.recordings, Some(groups.keys))),
            Err(error) => Err(error),
        },
    };
    let read = supervised::run(py, &interrupt, work)?;
    let (recordings, keys) = read.map_err(|error| raised(py, &error))?;
    Ok(Histories { recordings: Mutex::new(recordings), keys, lines: Arc::default() })
}
