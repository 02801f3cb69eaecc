//! A run that is no pass says why at the end of its history, so that a later check of the file is no pass either.
//!
//! The lines are annotations, which every reader of the format accepts and `convert` keeps. A run that is
//! killed can add nothing, so the history of a workload promises a [last line](END) in its header.

use serde::Deserialize;
use serde_json::json;
use tribunal_checker::history::{Datum, EventKind, History, MARKS_END};
use tribunal_report::{Problem, ProblemKind, is_end_of_run};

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

fn annotations(history: &History) -> impl Iterator<Item = &str> {
    history.events().iter().filter_map(|event| match &event.kind {
        EventKind::Annotation(annotation) => Some(&**annotation),
        _ => None,
    })
}

/// A field of the header's `run`.
pub(crate) fn setting<'h>(history: &'h History, name: &str) -> Option<&'h Datum> {
    let Datum::Map(run) = history.run_header()? else { return None };
    run.iter().find(|field| &*field.0 == name).map(|field| &field.1)
}

pub(crate) fn number(history: &History, name: &str) -> Option<f64> {
    match *setting(history, name)? {
        Datum::Int(number) => Some(number as f64),
        Datum::Float(number) => Some(number),
        _ => None,
    }
}

/// Whether the history is of a run that stopped without a word about its end.
pub(crate) fn was_killed(history: &History) -> bool {
    if !history.is_of_run() || annotations(history).any(|line| problem(line).is_some()) {
        return false;
    }
    if setting(history, MARKS_END).is_some() {
        return !annotations(history).any(is_end_of_run);
    }

    // Other histories only state a duration, in which each client is due to begin a call once in each round.
    let number = |name| number(history, name);
    let Some((duration, last)) = number("duration").zip(history.recorded_times().max()) else { return false };
    let round = number("clients").zip(number("rate")).map_or(0.0, |(clients, rate)| clients / rate);
    let longest_pause = 2.0 * round + number("op_timeout").unwrap_or(0.0);

    // Scenarios, and the tests of Maelstrom's nodes, may end after a number of steps.
    let lasts_its_duration = setting(history, "workload") != Some(&Datum::text("scenarios"))
        && setting(history, "latency").is_none();
    lasts_its_duration && last as f64 / 1e9 + longest_pause < duration
}
