//! The Python package's part in Rust: the program, the histories that the interpreter holds, and Arrow between the two.
//!
//! The interface is thin: verdicts come from [`check`] as JSON, and other commands take arguments as on the command line.
//! `python/tribunal` makes both easy to use.

mod cluster;
mod files;
mod histories;
mod settings;
mod stream;
mod strings;
mod supervised;

use histories::Histories;
use pyo3::exceptions::PyOSError;
use pyo3::prelude::*;
use pyo3::types::PyBytes;
use settings::Settings;
use std::ffi::OsString;
use std::io;
use std::path::PathBuf;
use std::sync::atomic::AtomicBool;
use std::sync::{Arc, Mutex};
use tribunal_checker::model::Model;
use tribunal_cli::{Host, run};
use tribunal_formats::columns::Heading;
use tribunal_pipeline::VerdictKind;

/// Checks recorded histories.
#[pymodule]
mod _native {
    #[pymodule_export]
    use super::cluster::{PartHistory, Planner, Rows, check_slice};
    #[pymodule_export]
    use super::histories::{Histories, parse, read_table};
    #[pymodule_export]
    use super::stream::Table;
    #[pymodule_export]
    use super::strings::verbatim_strings;
    #[pymodule_export]
    use super::{
        Settings, call, check, decode_text, has_parts, main, members, needs_times, returns_value,
        verdicts_by_gravity,
    };
}

/// Runs the program `tribunal`, and returns its exit code.
#[pyfunction]
fn main(py: Python<'_>, args: Vec<OsString>) -> i32 {
    files::install();
    py.detach(|| run(args, io::stdin(), &mut io::stdout(), &mut io::stderr()))
}

/// The text of a file's bytes, as the program decodes it.
#[pyfunction]
fn decode_text(data: &[u8]) -> PyResult<String> {
    Ok(tribunal_formats::decode_text(data)?)
}

/// Whether the value of a function is what it returns.
#[pyfunction]
fn returns_value(function: &str) -> bool {
    tribunal_formats::returns_value(function)
}

/// Whether the rules of a mapping give data types to some records. A wrong mapping has its error where it is used.
#[pyfunction]
fn has_parts(mapping: &str) -> bool {
    tribunal_formats::Mapping::from_toml(mapping, "mapping").is_ok_and(|mapping| mapping.has_parts())
}

/// The member of an operation that each column holds, found from the column's name.
#[pyfunction]
fn members(names: Vec<String>) -> Vec<Option<&'static str>> {
    let heading = Heading::new(names.iter().map(String::as_str));
    (0..names.len()).map(|column| heading.member(column)).collect()
}

/// Whether a model depends on real time.
#[pyfunction]
fn needs_times(model: &str) -> bool {
    Model::from_name(model).is_some_and(Model::needs_times)
}

/// The verdicts, with the gravest first.
#[pyfunction]
fn verdicts_by_gravity() -> Vec<&'static str> {
    VerdictKind::BY_GRAVITY.map(VerdictKind::word).into()
}

/// An exit code, standard output and standard error.
type Output<'py> = (i32, Bound<'py, PyBytes>, String);

/// Checks files and folders by some `models`, or without them by all. The path `-` stands for `histories`.
#[pyfunction]
fn check<'py>(
    py: Python<'py>,
    paths: Vec<PathBuf>,
    histories: Option<&Bound<'py, Histories>>,
    settings: &Settings,
    models: Option<String>,
    require: Option<String>,
    progress: Option<&Bound<'py, PyAny>>,
) -> PyResult<Output<'py>> {
    let question = settings::question(py, models.as_deref(), require.as_deref())?;
    let settings = settings.0.clone();
    hosted(py, histories, progress, |host, stdout, stderr| {
        host.check(paths, question, settings, stdout, stderr)
    })
}

/// Runs a command on histories that the interpreter holds, or on the files that the arguments name.
#[pyfunction]
#[pyo3(signature = (args, histories = None, data = None, progress = None))]
fn call<'py>(
    py: Python<'py>,
    args: Vec<OsString>,
    histories: Option<&Bound<'py, Histories>>,
    data: Option<Vec<u8>>,
    progress: Option<&Bound<'py, PyAny>>,
) -> PyResult<Output<'py>> {
    let input = io::Cursor::new(data.unwrap_or_default());
    hosted(py, histories, progress, |host, stdout, stderr| host.run(args, input, stdout, stderr))
}

/// Runs a command with the interpreter as its host. Other threads go on meanwhile, and an interrupt ends the work.
fn hosted<'py>(
    py: Python<'py>,
    histories: Option<&Bound<'py, Histories>>,
    progress: Option<&Bound<'py, PyAny>>,
    command: impl FnOnce(Host, &mut Vec<u8>, &mut Vec<u8>) -> i32 + Send + 'static,
) -> PyResult<Output<'py>> {
    files::install();
    let interrupt = Arc::new(AtomicBool::new(false));
    let line = Arc::<Mutex<String>>::default();
    let host = Host {
        histories: histories.map_or_else(Vec::new, |histories| histories.get().take()),
        interrupt: Arc::clone(&interrupt),
        lines: histories.map(|histories| Arc::clone(&histories.get().lines)).unwrap_or_default(),
        progress: progress.map(|_| Arc::clone(&line)),
    };
    let mut look = || {
        let line = line.lock().map(|mut line| std::mem::take(&mut *line)).unwrap_or_default();
        progress.filter(|_| !line.is_empty()).map_or(Ok(()), |show| show.call1((line,)).map(drop))
    };
    let work = move || {
        let (mut stdout, mut stderr) = (Vec::new(), Vec::new());
        let code = command(host, &mut stdout, &mut stderr);
        (code, stdout, stderr)
    };
    let (code, stdout, stderr) = supervised::watched(py, &interrupt, &mut look, work)?;
    let stderr = String::from_utf8(stderr).map_err(|error| PyOSError::new_err(error.to_string()))?;
    Ok((code, PyBytes::new(py, &stdout), stderr))
}
