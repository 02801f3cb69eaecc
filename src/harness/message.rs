//! The text of a violation: one sentence, a small picture, the calls, and how to see them again.

use super::context::Annotation;
use super::statistics::Census;
use crate::{History, Model, OpId};
use std::fmt::Write as _;
use tribunal_checker::engine::CallRecording;
use tribunal_checker::history::Outcome;
use tribunal_checker::limits::Stop;
use tribunal_checker::verdict::Unknown;
use tribunal_explain::{Explanation, call_text};
use tribunal_report::{Look, Note, WarningKind, draw, draw_proof, who, wrap};

/// The longest text of an operation or a result in the list.
const LONG: usize = 200;

/// The widest line of a paragraph.
const WIDTH: usize = 100;

/// Draws an explanation. `history` has the processes and times of the calls.
pub(super) fn violation(
    recording: &CallRecording<'_>,
    annotations: &[Annotation],
    model: Model,
    history: &History,
    explanation: &Explanation,
) -> String {
    let mut message = format!("the history is not {model}: {}\n\n", explanation.headline());

    let look = Look { color: false, unicode: true, width: WIDTH };
    if explanation.cycles().next().is_some() {
        _ = writeln!(message, "{}\n", draw_proof(explanation, &look).join("\n"));
    }
    if !explanation.operations.is_empty() {
        _ = writeln!(message, "{}\n", draw(history, explanation, &look).join("\n"));
    }
    list(&mut message, recording, history, explanation);

    if !explanation.details.is_empty() {
        wrap(&explanation.more(), WIDTH - 2).iter().for_each(|line| _ = writeln!(message, "  {line}"));
    }
    let others = history.len() - explanation.operations.len();
    if explanation.complete && others > 0 {
        _ = writeln!(message, "  {}", others_do_not_matter(others));
    }

    let shown: Vec<usize> = calls_in(explanation, recording).map(|op| op.index()).collect();
    around(&mut message, recording, annotations, &shown);
    message
}

/// The doubts about a violation. Those `of_recorder` are added to every kind of failure later.
pub(super) fn warnings(notes: &[Note], of_recorder: &[String]) -> String {
    let is_doubt = |note: &&Note| match note {
        Note::Unused(text) => !of_recorder.iter().any(|own| own == &**text),
        note => note.warning_kind() == Some(WarningKind::SpecDeclaration),
    };
    let lines = notes.iter().filter(is_doubt).flat_map(|note| wrap(&note.labelled(), WIDTH - 2));
    lines.map(|line| format!("  {line}\n")).collect()
}

fn others_do_not_matter(others: usize) -> String {
    match others {
        1 => "The other operation does not matter for this.".into(),
        others => format!("The other {others} operations do not matter for this."),
    }
}

/// Says that a limit was reached before a verdict, and what to do.
pub(super) fn unknown(calls: usize, model: Model, unknown: &Unknown) -> String {
    let (reason, progress) = (unknown.reason, &unknown.progress);
    if reason == Stop::Bug {
        return format!("nobody knows whether the history is {model}: {progress}\n");
    }

    let mut message = format!(
        "nobody knows whether the history is {model}: the check ended by {reason}\n\n  {calls} operations"
    );
    if !progress.is_empty() {
        _ = write!(message, "; {progress}");
    }
    message.push_str(
        "\n  These would make the check faster:\n  \
         - a spec of `tribunal::spec` that fits, such as `Queue` or `Map`, instead of `Plain`\n  \
         - a partition (`Plain::partition_by`), or footprints (`spec::Cells`)\n  \
         - naming the operations that change nothing (`Plain::reads`)\n  \
         - fewer clients, and writing each value once\n  \
         Or give it more (`Trial::limits`); `Trial::allow_unknown` lets it pass.\n",
    );
    message
}

/// Says what a history lacks to prove something.
pub(super) fn vacuous(model: Model, census: &Census, lacking: &[String]) -> String {
    let mut message = format!("the history is {model}, but that proves too little\n\n");
    lacking.iter().for_each(|lack| _ = writeln!(message, "  - {lack}"));
    let Census { operations, ok, failed, unknown, keys, overlapping, .. } = census;
    _ = write!(
        message,
        "\n  {operations} operations: {ok} ok, {failed} failed, {unknown} unknown; {keys} keys; {overlapping} \
         overlapping pairs\n  Make the test do more, or ask for less with `Trial::require`.\n"
    );
    message
}

/// The shown operations without the ends of leases.
fn calls_in<'a>(
    explanation: &'a Explanation,
    recording: &CallRecording<'_>,
) -> impl Iterator<Item = &'a OpId> {
    explanation.operations.iter().filter(|op| op.index() < recording.calls.len())
}

/// Lists the shown calls with their times, and what the wrong ones should have returned. Ends with an empty line.
fn list(message: &mut String, recording: &CallRecording<'_>, history: &History, explanation: &Explanation) {
    for op in calls_in(explanation, recording) {
        let call = &recording.calls[op.index()];
        let (who, start) = (who(history, *op), recording.time(call.start));
        let end =
            if call.outcome == Outcome::Info { String::new() } else { recording.time(call.end).to_string() };
        _ = write!(message, "  #{op}  {who}  {start}..{end}  {}", call_text(call, LONG));

        if explanation.guilty.contains(op) {
            _ = write!(message, "  ({})", explanation.remark());
        }
        message.push('\n');
    }
    message.push('\n');
}

/// Lists the events around the calls that are shown.
fn around(message: &mut String, recording: &CallRecording<'_>, annotations: &[Annotation], shown: &[usize]) {
    let start = shown.iter().map(|&at| recording.time(recording.calls[at].start)).min().unwrap_or(0);
    let end = shown.iter().map(|&at| recording.time(recording.calls[at].end)).max().unwrap_or(i64::MAX);
    for remark in annotations {
        if remark.start <= end && remark.end.is_none_or(|until| until >= start) {
            let until = remark.end.map_or(String::new(), |end| end.to_string());
            _ = writeln!(message, "  meanwhile {}..{until}: {}", remark.start, remark.text);
        }
    }
}
