//! The options of a call, parsed once for reading and for checking.

use pyo3::prelude::*;
use std::collections::BTreeMap;
use std::ffi::OsString;
use tribunal_checker::model::Model;
use tribunal_cli as cli;
use tribunal_pipeline::Question;

/// How histories are read and checked.
#[pyclass(frozen, module = "tribunal._native")]
pub(crate) struct Settings(pub(crate) cli::Settings);

#[pymethods]
impl Settings {
    #[new]
    fn new(py: Python<'_>, options: BTreeMap<String, Option<OsString>>) -> PyResult<Self> {
        // Compiling a spec may need more stack than a thread of the interpreter has.
        let parsed = crate::supervised::run(py, &Default::default(), || cli::Settings::new(options))?;
        parsed.map(Self).map_err(|message| usage_error(py, &message))
    }

    /// In seconds.
    #[getter]
    fn timeout(&self) -> f64 {
        self.0.timeout().map_or(f64::INFINITY, |timeout| timeout.as_secs_f64())
    }
}

/// Asks for some `models`, or without them for a profile.
pub(crate) fn question(py: Python<'_>, models: Option<&str>, require: Option<&str>) -> PyResult<Question> {
    let question = match models {
        Some(names) => cli::Settings::models("model", names).map(|models| Question::of_models(&models)),
        None => require
            .map_or(Ok(Vec::new()), |names| cli::Settings::models("require", names))
            .map(|required| Question::Profile { required, has_instants: true }),
    };
    question.map_err(|message| usage_error(py, &message))
}

/// The model of this name.
pub(crate) fn one_model(py: Python<'_>, name: &str) -> PyResult<Model> {
    match cli::Settings::models("model", name).map_err(|message| usage_error(py, &message))?[..] {
        [model] => Ok(model),
        _ => Err(usage_error(py, "a cluster checks one model at a time")),
    }
}

pub(crate) fn usage_error(py: Python<'_>, message: &str) -> PyErr {
    let class = py.import("tribunal._errors").and_then(|errors| errors.getattr("UsageError"));
    match class.and_then(|class| class.call_method1("of_program", (message,))) {
        Ok(error) => PyErr::from_value(error),
        Err(error) => error,
    }
}
