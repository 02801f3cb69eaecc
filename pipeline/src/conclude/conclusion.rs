//! A run that is no pass says why at the end of its history, so that a later check of the file is no pass either.
//!
//! The lines are annotations, which every reader of the format accepts and `convert` keeps.

use serde::Deserialize;
use serde_json::json;
use tribunal_checker::history::{EventKind, History};
use tribunal_report::{Problem, ProblemKind};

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

/// The problems of the run that recorded a history.
pub fn read(history: &History) -> Vec<Problem> {
    let events = if history.run_header().is_some() { history.events() } else { &[] };
    let problems = events.iter().filter_map(|event| match &event.kind {
        EventKind::Annotation(annotation) => problem(annotation),
        _ => None,
    });
    problems.collect()
}
