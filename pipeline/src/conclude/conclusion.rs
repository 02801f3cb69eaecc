//! A run that is no pass says why at the end of its history, so that a later check of the file is no pass either.
//!
//! The lines are annotations, which every reader of the format accepts and `convert` keeps. A run that is
//! killed can add nothing, so the history of a workload promises a [last line](END) in its header.

use serde::Deserialize;
use serde_json::json;
use tribunal_checker::history::{Datum, EventKind, History};
use tribunal_report::{Problem, ProblemKind};

/// The field of the header's `run` that promises the [`END`].
pub const MARKS_END: &str = "marks_end";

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

/// The problems of the run that recorded a history.
pub fn read(history: &History) -> Vec<Problem> {
    let Some(Datum::Map(run)) = history.run_header() else { return Vec::new() };

    let mut problems = Vec::from_iter(annotations(history).filter_map(problem));
    if problems.is_empty() && history.is_of_run() && was_killed(history, run) {
        let message = "the history stops before the end of its run, so the final reads are missing";
        problems.push(Problem::new(ProblemKind::RunIncomplete, message));
    }
    problems
}

fn annotations(history: &History) -> impl Iterator<Item = &str> {
    history.events().iter().filter_map(|event| match &event.kind {
        EventKind::Annotation(annotation) => Some(&**annotation),
        _ => None,
    })
}

fn was_killed(history: &History, run: &[(Box<str>, Datum)]) -> bool {
    let field = |name: &str| run.iter().find(|field| &*field.0 == name).map(|field| &field.1);
    if field(MARKS_END).is_some() {
        return !annotations(history).any(|annotation| annotation.contains("end_of_run"));
    }

    // Other histories only state a duration, in which each client is due to begin a call once in each round.
    let number = |name: &str| match field(name) {
        Some(&Datum::Int(number)) => Some(number as f64),
        Some(&Datum::Float(number)) => Some(number),
        _ => None,
    };
    let Some((duration, last)) = number("duration").zip(history.recorded_times().max()) else { return false };
    let round = number("clients").zip(number("rate")).map_or(0.0, |(clients, rate)| clients / rate);
    let longest_pause = 2.0 * round + number("op_timeout").unwrap_or(0.0);

    // Scenarios end after their number.
    field("workload") != Some(&Datum::text("scenarios")) && last as f64 / 1e9 + longest_pause < duration
}
