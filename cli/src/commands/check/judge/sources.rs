//! Connects results with the text of their input, for ids and recorded lines.

use crate::report::CheckResult;
use std::collections::BTreeMap;
use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};
use tribunal_checker::history::History;
use tribunal_formats::Lines;

/// The texts of a run's inputs.
#[derive(Default)]
pub(crate) struct Sources {
    /// The lines of the input `-`, if it is the only input that is not a regular file.
    piped: Option<Arc<Lines>>,
    /// The lines of files that hold several histories.
    shared: Mutex<BTreeMap<OsString, Arc<Lines>>>,
}

impl Sources {
    pub(crate) fn new(piped: &Arc<Lines>, paths: &[PathBuf]) -> Self {
        let is_piped = |path: &PathBuf| path.as_os_str() == "-";
        let is_clear =
            paths.iter().any(is_piped) && paths.iter().all(|path| is_piped(path) || path.is_file());
        Self { piped: is_clear.then(|| Arc::clone(piped)), shared: Mutex::default() }
    }

    /// Gives the results of one history their lines, and its explanations their ids.
    pub(crate) fn attach(&self, results: &mut [CheckResult], history: &History, file: Option<&Path>) {
        let open = |file: &Path| Arc::new(Lines::of_file(file.to_owned()));
        let lines = match (file, &self.piped) {
            (Some(file), _) if results.iter().all(|result| file.as_os_str() == &*result.history) => {
                open(file)
            }
            (Some(file), _) => {
                let mut shared = self.shared.lock().unwrap_or_else(PoisonError::into_inner);
                Arc::clone(shared.entry(file.into()).or_insert_with(|| open(file)))
            }
            (None, Some(piped)) => Arc::clone(piped),
            (None, None) => return,
        };
        tribunal_pipeline::attach_lines(results, history, &lines);
    }
}
