//! Why a run is no pass, whatever its verdicts: for its reports and its history.

use super::RunArgs;
use crate::Failure;
use crate::commands::check::{ResultArgs, report_without_history};
use crate::console::Console;
use crate::report::{CheckStatus, Exit, NOTHING, Problem, ProblemKind};
use std::fs::OpenOptions;
use std::io::Write;
use std::path::{Path, PathBuf};
use tribunal_checker::isolation::{Isolation, Level, Strength};
use tribunal_checker::model::Model;
use tribunal_pipeline::{Pipeline, Question, conclusion, error};
use tribunal_runner::run::Summary;

/// The problems of a run that is checked by these models, or by all if there are none.
pub(super) fn problems(summary: &Summary, models: &[Model]) -> Vec<Problem> {
    let mut problems = Vec::new();

    // Without `-m` no model is required, but an impossible response leaves none to name.
    if summary.counts.impossible > 0 && models.is_empty() {
        problems.push(Problem::new(ProblemKind::RunFailed, "the store gave a response that no model allows"));
    }
    problems.extend(summary.failures.iter().map(|failure| Problem::new(ProblemKind::RunFailed, failure)));
    problems.extend(ending(summary.error.as_deref(), summary.was_interrupted));

    // To an isolation level a transfer is only two increments. Below snapshot isolation, a test of the balance may be outdated.
    let snapshots = Level::new(Isolation::Snapshot, Strength::Free);
    let balance = summary.coverage.lowest_balance;
    if balance < 0
        && models.iter().any(|model| matches!(model, Model::Isolation(level) if level.implies(snapshots)))
    {
        problems.push(Problem::new(
            ProblemKind::RunFailed,
            format!("the store let a transfer overdraw an account: a read returned the balance {balance}"),
        ));
    }

    // Transactions that ran one after the other say nothing about their isolation.
    let needs_overlap = models.is_empty()
        || models.iter().any(|model| model.needs_times() || matches!(model, Model::Isolation(_)));
    let serial = (summary.was_serial && needs_overlap).then_some("no completed operation overlapped another");
    let doubts = serial.into_iter().chain(summary.doubts.iter().map(String::as_str));
    problems.extend(doubts.map(|doubt| Problem::new(ProblemKind::RunInconclusive, doubt)));
    problems
}

/// The problems of a run that did not reach its end.
pub(super) fn ending(error: Option<&str>, was_interrupted: bool) -> impl Iterator<Item = Problem> {
    let error = error.map(|error| Problem::new(ProblemKind::RunError, format!("the run broke off: {error}")));
    error
        .into_iter()
        .chain(was_interrupted.then(|| Problem::new(ProblemKind::RunIncomplete, "the run was interrupted")))
}

/// Appends the problems to the history, whose last line must be whole.
pub(super) fn record(problems: &[Problem], history: &Path, console: &mut Console<'_>) {
    append(&conclusion::lines(problems), history, console);
}

/// The same for a workload, whose header has promised a line at the end.
pub(super) fn close(problems: &[Problem], history: &Path, console: &mut Console<'_>) {
    append(&[conclusion::END, &conclusion::lines(problems)].concat(), history, console);
}

fn append(lines: &str, history: &Path, console: &mut Console<'_>) {
    if lines.is_empty() || !history.is_file() {
        return;
    }

    let written = OpenOptions::new().append(true).open(history).and_then(|mut file| {
        let length = file.metadata()?.len();
        // Half a line would make the history unreadable.
        file.write_all(lines.as_bytes()).inspect_err(|_| _ = file.set_len(length))
    });
    if let Err(error) = written {
        console.warn(&format!("cannot add the run's conclusion to {}: {error}", history.display()));
    }
}

/// Repeats errors and doubts on standard error, for a user who does not see the report.
pub(super) fn warn(problems: &[Problem], console: &mut Console<'_>) {
    for Problem { kind, message, .. } in problems {
        match kind {
            ProblemKind::RunError => _ = console.complain(message),
            ProblemKind::RunFailed | ProblemKind::RunInconclusive => {
                console.warn(&format!("this run is no pass: {message}"));
            }
            _ => {}
        }
    }
}

/// A run that leaves nothing to check still writes its reports, so that those of an earlier run do not stand for it.
pub(super) struct Fallback {
    history: PathBuf,
    models: Vec<Model>,
    results: ResultArgs,
}

impl Fallback {
    pub(super) fn new(args: &RunArgs, history: &Path) -> Self {
        let models = if args.models.is_empty() { vec![Model::Linearizable] } else { args.models.clone() };
        Self { history: history.into(), models, results: args.results.clone() }
    }

    pub(super) fn error(&self, message: &str, console: &mut Console<'_>) -> Result<Exit, Failure> {
        console.complain(message);
        self.report(&error(message), Vec::new(), console)
    }

    pub(super) fn nothing_ran(
        &self,
        message: &str,
        was_interrupted: bool,
        console: &mut Console<'_>,
    ) -> Result<Exit, Failure> {
        console.warn(message);
        let status = CheckStatus::Inapplicable { reason: NOTHING, message: message.into() };
        self.report(&status, ending(None, was_interrupted).collect(), console)
    }

    fn report(
        &self,
        status: &CheckStatus,
        run_problems: Vec<Problem>,
        console: &mut Console<'_>,
    ) -> Result<Exit, Failure> {
        let pipeline = Pipeline { run_problems, ..Pipeline::new(Question::of_models(&self.models)) };
        let report = pipeline.without_history(&self.history.to_string_lossy(), status);
        report_without_history(&report, &self.results, console)?;
        Ok(report.tally.exit(false))
    }
}
