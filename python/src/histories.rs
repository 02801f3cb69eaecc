//! Histories between reading and checking.

use crate::settings::Settings;
use crate::stream::{Stream, Table};
use crate::supervised;
use arrow_array::{ArrayRef, Int64Array, RecordBatch, StringArray};
use arrow_schema::{Field, Schema, SchemaRef};
use pyo3::exceptions::PyValueError;
use pyo3::prelude::*;
use pyo3::pybacked::PyBackedBytes;
use std::sync::atomic::AtomicBool;
use std::sync::{Arc, Mutex, PoisonError};
use tribunal_checker::advice::Audience;
use tribunal_formats::{FormatError, Recording};
use tribunal_pipeline::Concurrency;

/// Histories that were read, to be checked once.
#[pyclass(frozen, module = "tribunal._native")]
pub(crate) struct Histories {
    /// The text that they were read from.
    pub(crate) lines: Arc<tribunal_formats::Lines>,
    recordings: Mutex<Vec<Recording>>,
    /// The columns that tell the histories of one table apart, and their values in batches.
    keys: Option<(SchemaRef, Vec<RecordBatch>)>,
}

impl Histories {
    /// Histories that were read from no text.
    pub(crate) fn of(recordings: Vec<Recording>) -> Self {
        Self { recordings: Mutex::new(recordings), keys: None, lines: Arc::default() }
    }

    /// Takes the histories out.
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

    /// The pairs of successful calls on one object that overlap.
    fn overlapping_pairs(&self) -> usize {
        let recordings = self.recordings.lock().unwrap_or_else(PoisonError::into_inner);
        let histories = recordings.iter().filter_map(|recording| recording.history.as_ref().ok());
        histories.map(|history| Concurrency::of_objects(history).pairs).sum()
    }

    /// A table with a row for each history: the values that tell it apart, and then these columns.
    fn table(
        &self,
        texts: Vec<(String, Vec<Option<String>>)>,
        numbers: Vec<(String, Vec<Option<i64>>)>,
    ) -> PyResult<Table> {
        let texts =
            texts.into_iter().map(|(name, texts)| (name, Arc::new(StringArray::from(texts)) as ArrayRef));
        let numbers =
            numbers.into_iter().map(|(name, ints)| (name, Arc::new(Int64Array::from(ints)) as ArrayRef));
        let (names, columns): (Vec<String>, Vec<ArrayRef>) = texts.chain(numbers).unzip();
        let Some((keys, parts)) = &self.keys else {
            return Err(PyValueError::new_err("these histories are not the groups of a table"));
        };
        let rows: usize = parts.iter().map(RecordBatch::num_rows).sum();
        if columns.iter().any(|column| column.len() != rows) {
            return Err(PyValueError::new_err("each column needs one value for each history"));
        }
        let field = |(name, column): (String, &ArrayRef)| {
            Arc::new(Field::new(name, column.data_type().clone(), true))
        };
        let fields = keys.fields().iter().cloned().chain(names.into_iter().zip(&columns).map(field));
        let schema = Arc::new(Schema::new(fields.collect::<Vec<_>>()));
        let mut end = 0;
        let batches = parts.iter().map(|part| {
            let start = end;
            end += part.num_rows();
            let beside = columns.iter().map(|column| column.slice(start, part.num_rows()));
            RecordBatch::try_new(Arc::clone(&schema), part.columns().iter().cloned().chain(beside).collect())
        });
        let batches =
            batches.collect::<Result<_, _>>().map_err(|error| PyValueError::new_err(error.to_string()))?;
        Ok(Table::new(schema, batches))
    }
}

/// Turns the error of an input without any history into one failed history.
fn failed(name: &str, error: FormatError) -> Vec<Recording> {
    let format = tribunal_formats::Format::Native;
    vec![Recording { name: name.into(), format, history: Err(error), notes: Vec::new() }]
}

/// The error of a table that holds no histories.
pub(crate) fn raised(py: Python<'_>, error: &(impl Into<FormatError> + Clone)) -> PyErr {
    let error: FormatError = error.clone().into();
    let column = Some(error.column).filter(|&column| column > 0);
    let message = error.message().addressed_to(Audience::Python).to_string();
    let class = py.import("tribunal._errors").and_then(|errors| errors.getattr("HistoryError"));
    match class.and_then(|class| class.call1((message, &*error.file, None::<u64>, column))) {
        Ok(error) => PyErr::from_value(error),
        Err(error) => error,
    }
}

/// Reads the histories in some bytes, of any format.
#[pyfunction]
pub(crate) fn parse(
    py: Python<'_>,
    data: PyBackedBytes,
    name: String,
    settings: &Settings,
) -> PyResult<Histories> {
    crate::files::install();
    let options = settings.0.read_options();
    let interrupt = Arc::new(AtomicBool::new(false));
    let lines = Arc::<tribunal_formats::Lines>::default();
    lines.keep(&data);
    let recordings = supervised::run(py, &interrupt, move || {
        tribunal_formats::read_bytes(&data, &name, &options).unwrap_or_else(|error| failed(&name, error))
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
    settings: &Settings,
) -> PyResult<Histories> {
    let options = settings.0.read_options();
    let interrupt = Arc::new(AtomicBool::new(false));
    let stream = Stream::open(table, Arc::clone(&interrupt))?;
    let work = move || match by {
        None => Ok((vec![tribunal_arrow::read(stream, &name, &options)], None)),
        Some(by) => match tribunal_arrow::read_groups(stream, &by, &options) {
            Ok(groups) => Ok((groups.recordings, Some((groups.schema, groups.keys)))),
            Err(error) => Err(error),
        },
    };
    let read = supervised::run(py, &interrupt, work)?;
    let (recordings, keys) = read.map_err(|error| raised(py, &error))?;
    Ok(Histories { recordings: Mutex::new(recordings), keys, lines: Arc::default() })
}
