//! The rows of a chunk or a part, on a worker.

use super::plan::Plan;
use super::planner::Census;
use super::reading::{self, PartHistory};
use super::survey::Survey;
use super::{decode, encode, mismatch};
use crate::histories::raised;
use crate::settings::{Settings, one_model};
use crate::stream::Stream;
use crate::supervised;
use arrow_array::cast::AsArray;
use arrow_array::types::Int64Type;
use arrow_array::{Int64Array, RecordBatch};
use pyo3::exceptions::PyValueError;
use pyo3::prelude::*;
use pyo3::pybacked::PyBackedBytes;
use rustc_hash::FxHashMap;
use std::sync::Arc;
use tribunal_arrow::grid::Grid;
use tribunal_formats::columns::strings::NullUsage;
use tribunal_formats::{FormatError, ReadOptions};
use tribunal_pipeline::split::SliceFacts;

/// Rows of a table, with their numbers.
#[pyclass(frozen, module = "tribunal._native")]
pub(crate) struct Rows(Arc<NumberedBatches>);

struct NumberedBatches {
    names: Vec<String>,
    by: Vec<String>,
    null_usage: NullUsage,
    options: ReadOptions,
    batches: Vec<(RecordBatch, Int64Array)>,
}

#[pymethods]
impl Rows {
    /// Each table has a column for each name, of any type, and then the numbers of its rows. The census
    /// has no `null_usage` yet.
    #[new]
    fn new(
        tables: Vec<Bound<'_, PyAny>>,
        names: Vec<String>,
        by: Vec<String>,
        null_usage: Option<&str>,
        settings: &Settings,
    ) -> PyResult<Self> {
        let mut batches = Vec::new();
        for table in &tables {
            for batch in Stream::open(table, Arc::default())? {
                let batch = batch.map_err(|error| PyValueError::new_err(error.to_string()))?;
                let numbers =
                    batch.columns().get(names.len()).and_then(AsArray::as_primitive_opt::<Int64Type>);
                let numbers = numbers.ok_or_else(|| mismatch(&"rows without numbers"))?.clone();
                batches.push((batch, numbers));
            }
        }
        let null_usage = null_usage.map(decode).transpose()?.unwrap_or_default();
        Ok(Self(Arc::new(NumberedBatches {
            names,
            by,
            null_usage,
            options: settings.0.read_options(),
            batches,
        })))
    }

    /// Counts the rows of each history.
    fn census(&self, py: Python<'_>) -> PyResult<String> {
        self.with_grid(py, |grid, options| {
            let histories = grid.histories()?;
            let mut census = Census { null_usage: grid.null_usage(options), ..Census::default() };
            histories.iter().for_each(|history| census.sizes.add(history.id, history.rows.len() as u64));
            census.sizes.trim();

            let named = histories.into_iter().filter(|history| census.sizes.named.contains_key(&history.id));
            census.titles = named.map(|history| (history.id, history.title)).collect();
            Ok(encode(&census))
        })
    }

    /// Summarises the rows of some histories.
    fn survey(&self, py: Python<'_>, wanted: Vec<u64>, part_rows: u64) -> PyResult<String> {
        self.with_grid(py, move |grid, options| {
            let mut surveys = FxHashMap::default();
            for history in grid.histories()?.iter().filter(|history| wanted.contains(&history.id)) {
                surveys.insert(history.id, Survey::new(grid, &history.rows, options, part_rows)?);
            }
            Ok(encode(&surveys))
        })
    }

    /// For each part, the numbers of its rows in this chunk, as an array of 64-bit integers.
    fn route(&self, py: Python<'_>, plan: &str, chunk: usize) -> PyResult<Vec<Vec<u8>>> {
        let plan: Plan = decode(plan)?;
        self.with_grid(py, move |grid, options| {
            let parts = plan.route(grid, chunk, options)?.into_iter();
            Ok(parts.map(|numbers| numbers.into_iter().flat_map(u64::to_ne_bytes).collect()).collect())
        })
    }

    /// Reads the histories of a part.
    fn read(&self, py: Python<'_>, plan: &str) -> PyResult<Vec<PartHistory>> {
        let mut plan: Plan = decode(plan)?;
        self.with_grid(py, move |grid, options| {
            let histories = grid.histories()?.into_iter();
            let read = histories.map(|history| match plan.splits.remove(&history.id) {
                Some(split) => reading::some_keys(grid, &history, split, options),
                None => reading::whole(grid, &history, options),
            });
            read.collect()
        })
    }
}

impl Rows {
    fn with_grid<T: Send + 'static>(
        &self,
        py: Python<'_>,
        work: impl FnOnce(&Grid<'_>, &ReadOptions) -> Result<T, FormatError> + Send + 'static,
    ) -> PyResult<T> {
        let rows = Arc::clone(&self.0);
        let done = supervised::run(py, &Arc::default(), move || {
            let batches = rows.batches.iter().map(|(batch, numbers)| (batch, &numbers.values()[..]));
            work(&Grid::new(&rows.names, &rows.by, &rows.null_usage, &rows.options, batches)?, &rows.options)
        })?;
        done.map_err(|error| raised(py, &error))
    }
}

/// The facts of one slice of time, from what each part has in it.
#[pyfunction]
pub(crate) fn check_slice(py: Python<'_>, pieces: Vec<PyBackedBytes>, model: &str) -> PyResult<String> {
    let model = one_model(py, model)?;
    let facts = py.detach(|| SliceFacts::new(pieces.iter().map(|piece| &piece[..]), model));
    facts.as_ref().map(encode).ok_or_else(|| mismatch(&"a slice cannot be read"))
}
