//! A run that is no pass says why at the end of its history, so that a later check of the file is no pass either.
//!
//! The lines are annotations, which every reader of the format accepts and `convert` keeps. A run that is
//! killed can add nothing, so the history of a workload promises a [last line](END) in its header.

use crate::killed::was_killed;
use serde::Deserialize;
use serde_json::json;
use tribunal_checker::history::{EventKind, History};
use tribunal_report::{Problem, ProblemKind};

/// The line by which a run says that it has come to its conclusion.
pub const END: &str = "{\"event\":\"annotation\",\"end_of_run\":true}\n";

#[derive(Deserialize)]
struct Line {
    problem: ProblemKind,
    text: String,
}

/// The lines for the end of a history.
pub fn lines(problems: &[Problem]) -> String {
    let mut lines = String::new();
    for problem in problems {
        let (kind, text) = (json!(problem.kind), json!(problem.message));
        lines += &format!("{{\"event\":\"annotation\",\"problem\":{kind},\"text\":{text}}}\n");
    }
    lines
}

/// The problem that an annotation states, if it is such a line.
pub fn problem(annotation: &str) -> Option<Problem> {
    let Line { problem, text } = serde_json::from_str(annotation).ok()?;
    Some(Problem::new(problem, text))
}

/// Whether an annotation is the [`END`].
pub fn is_end(annotation: &str) -> bool {
    serde_json::from_str::<serde_json::Value>(annotation).is_ok_and(|line| line["end_of_run"] == true)
}

/// The problems of the run that recorded a history.
pub fn read(history: &History) -> Vec<Problem> {
    if history.run_header().is_none() {
        return Vec::new();
    }

    let mut problems = Vec::from_iter(annotations(history).filter_map(problem));
    if was_killed(history) {
        let message = "the history stops before the end of its run, so the final reads are missing";
        problems.push(Problem::new(ProblemKind::RunIncomplete, message));
    }
    problems
}

pub(crate) fn annotations(history: &History) -> impl Iterator<Item = &str> {
    history.events().iter().filter_map(|event| match &event.kind {
        EventKind::Annotation(annotation) => Some(&**annotation),
        _ => None,
    })
}
