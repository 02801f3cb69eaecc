//! Decides where the rows of a table go on a cluster. Python only moves them.
//!
//! A table comes in *chunks*, and is shuffled into *parts*. A part holds whole histories, or some keys of one
//! large history. Whether such a split is exact is for [`tribunal_pipeline::split`] to say.
//!
//! | module | runs on | job |
//! | --- | --- | --- |
//! | `sizes` | both | counts the rows of histories or keys, and packs them into parts |
//! | `survey`, `events` | both | summarise the rows of a large history, chunk by chunk |
//! | `planner` | the driver | makes a `plan`, and merges the results of parts |
//! | `rows`, `reading` | a worker | route a chunk, and read a part |
//!
//! Summaries travel as JSON, which Python does not look into.

mod events;
mod plan;
mod planner;
mod reading;
mod rows;
mod sizes;
mod survey;

pub(crate) use planner::Planner;
pub(crate) use reading::PartHistory;
pub(crate) use rows::{Rows, check_slice};

use pyo3::exceptions::PyRuntimeError;
use pyo3::prelude::*;
use serde::Serialize;
use serde::de::DeserializeOwned;

fn encode(summary: &impl Serialize) -> String {
    serde_json::to_string(summary).expect("summaries have only numbers and strings as keys")
}

fn decode<T: DeserializeOwned>(summary: &str) -> PyResult<T> {
    serde_json::from_str(summary).map_err(|error| mismatch(&error))
}

fn decode_all<T: DeserializeOwned>(summaries: &[String]) -> PyResult<Vec<T>> {
    summaries.iter().map(|summary| decode(summary)).collect()
}

fn mismatch(what: &dyn std::fmt::Display) -> PyErr {
    PyRuntimeError::new_err(format!("the driver and its workers need the same release of tribunal ({what})"))
}
