//! Results for people: a verdict line; for a violation one sentence and a picture.

pub(crate) mod help;
pub(crate) mod opening;

use super::explain::{Justification, Listing, Walk, correction};
use super::headline::Headline;
use super::leading::has_locks;
use super::look::{Look, Role, plain_width, wrap};
use super::notation::{clip, count, grouped, words};
use super::record::Named;
use super::record::{Fault, Record, VerdictKind};
use super::timeline::{draw, figure};
use super::{
    CheckResult, CheckStatus, Exit, Explanation, NOTHING, Note, Problem, ProblemKind, Totals, WarningKind,
};
use crate::note::{WARNING, limit_in_words};
use crate::stored::{width_of_drawings, without_drawings};
use crate::text::{clean, clean_lines};
use help::note_lines;
use opening::Openings;
use tribunal_explain::Labelling;
use tribunal_explain::State;
use tribunal_history::history::{History, OpId};
use tribunal_history::spec::SpecKind;
use tribunal_protocols::diagram::Diagram;

/// The results of one history in the order in which they are shown, each with its record and its headline.
pub(crate) fn results(
    results: &[(&CheckResult, &Record, &Headline)],
    history: Option<&History>,
    look: &Look,
    walks: bool,
) -> String {
    let mut openings = Openings::new(look);
    let mut errors = Vec::new();
    let mut text = String::new();

    for &(result, record, headline) in results {
        if repeats_error(record, &mut errors) {
            continue;
        }
        text.push_str(&openings.of_result(record, headline));
        text.push_str(&why_it_passes(record, headline, look));
        if let (CheckStatus::Violated(_), Some(history)) = (&result.status, history) {
            text.push_str(&violation(result, history, look));
            let told = result.explanation.as_ref().filter(|told| walks && !is_step_by_step(told));
            text.extend(told.map(|explanation| walk(history, explanation, look)));
        }
        text.push_str(&openings.rest(headline));
    }

    let is_drawn = results
        .iter()
        .filter_map(|(result, ..)| result.explanation.as_ref()?.figure.as_ref())
        .any(|drawn| drawn.left_out == 0);
    if let Some(log) = history.and_then(History::protocol).filter(|_| walks && !is_drawn) {
        text.push_str(&format!("\n{}\n", figure::draw(&Diagram::of(log, &[]), look)));
    }
    text + &notes(results.iter().map(|result| result.1), look)
}

/// If a history cannot be read, or fits no data type, all models have the same error. It is reported once.
fn repeats_error<'a>(record: &'a Record, reported: &mut Vec<&'a Fault>) -> bool {
    let Some(error) = &record.error else { return false };
    let is_repeated = reported.iter().any(|earlier| earlier.message == error.message);
    reported.push(error);
    is_repeated
}

/// The justification of a result, if it has one and passes.
fn why_it_passes(record: &Record, headline: &Headline, look: &Look) -> String {
    let why = record.justification.as_ref().filter(|_| headline.exit == Exit::Good);
    why.map(|why| justification(why, look)).unwrap_or_default()
}

/// Whether the diagram already has each step: the events of a protocol, or those at replicas.
fn is_step_by_step(explanation: &Explanation) -> bool {
    explanation.figure.is_some() || !explanation.events.is_empty()
}

/// The results of one history, from the results of another run.
pub(crate) fn records(results: &[(&Record, &Headline)], openings: &mut Openings<'_>, look: &Look) -> String {
    let mut errors = Vec::new();
    let mut text = String::new();
    for &(record, headline) in results {
        if repeats_error(record, &mut errors) {
            continue;
        }
        text.push_str(&openings.of_result(record, headline));
        text.push_str(&why_it_passes(record, headline, look));
        if let Some(picture) = record.picture() {
            text.push_str(&stored(&picture, look));
        } else if let (VerdictKind::Violated, Some(summary)) = (record.verdict, &record.summary) {
            let summary = paragraph(&format!("{summary}."), "  ", look, Role::Plain);
            text.push_str(&format!("\n{summary}\n"));
        }
        text.push_str(&openings.rest(headline));
    }
    text + &notes(results.iter().map(|result| result.0), look)
}

/// A picture that another run drew. Its drawing is left out if it is too wide for this terminal.
fn stored(picture: &str, look: &Look) -> String {
    let widest = width_of_drawings(picture);
    if widest <= look.width {
        // One sign for one, so that the columns stay.
        return look.spell(&picture.replace('→', look.pick("→", ">")).replace('…', look.pick("…", "~")));
    }
    look.spell(&without_drawings(picture))
        + &paragraph(&format!("the picture needs {widest} columns"), "  ", look, Role::Faint)
}

/// Further notes for the reader, each only once.
pub(crate) fn notes<'a>(records: impl Iterator<Item = &'a Record> + Clone, look: &Look) -> String {
    let labels = records.clone().filter_map(|record| record.labelling_text.clone());
    let notes = records.flat_map(|record| open_notes(&record.notes, &record.problems)).cloned();
    told_once(labels.map(Note::info).chain(notes), look)
}

/// The notes that the problems of their result do not supersede.
pub(crate) fn open_notes<'a>(
    notes: &'a [Note],
    problems: &[Problem],
) -> impl Iterator<Item = &'a Note> + use<'a> {
    // That warning says that the model allows the very read which the problem objects to.
    let has = |kind| problems.iter().any(|problem| problem.kind == kind);
    let is_objected = has(ProblemKind::ViolatedPair) && !has(ProblemKind::DeniedWarning);
    notes
        .iter()
        .filter(move |note| !is_objected || note.warning_kind() != Some(WarningKind::AllowedAnomalies))
}

/// Each note once.
fn told_once(notes: impl Iterator<Item = Note>, look: &Look) -> String {
    let mut told: Vec<Note> = Vec::new();
    for note in notes {
        // A guess stands right below its verdict.
        if !told.contains(&note) && !matches!(note, Note::GuessedType(_)) {
            told.push(note);
        }
    }

    // A doubt is the cause of the headline above it.
    let (doubts, others): (Vec<_>, Vec<_>) =
        told.iter().partition(|note| note.warning_kind().is_some_and(WarningKind::is_doubt));
    doubts.into_iter().chain(others).map(|note| told_note(note, look)).collect()
}

fn told_note(note: &Note, look: &Look) -> String {
    match note.warning_kind() {
        Some(kind) => note_lines(&format!("{WARNING}[{kind}] "), &note.message(), look, Role::Doubt),
        None => note_lines("note: ", &note.message(), look, Role::Faint),
    }
}

/// Whether it has a data race, if that was asked. Without synchronisation, or without guards for entry, that
/// goes without saying.
pub(crate) fn labels(result: &CheckResult, history: &History) -> Option<String> {
    let (model, labelling) = (result.model, result.labelling?);
    let is_warning =
        |note: &Note| matches!(note.warning_kind(), Some(WarningKind::DataRace | WarningKind::WrongLock));
    if !has_locks(history) || result.vacuous || result.notes.iter().any(is_warning) {
        return None;
    }

    Some(match labelling {
        Labelling::Proper => {
            format!("no data race: under {model}, synchronisation orders all conflicting operations")
        }
        Labelling::Race(a, b) => {
            let (a, b) = (words(history, a), words(history, b));
            format!("data race: under {model}, no synchronisation orders {a} and {b}")
        }
        Labelling::Unpublished(a, b) => {
            let (a, b) = (words(history, a), words(history, b));
            format!("because of a lease, a crash or a timeout, no lock has to order {a} and {b}")
        }
    })
}

/// `12 histories: 10 consistent, 2 violated`, if there is more than one answer, with the names of the histories.
pub(crate) fn totals(totals: &Totals, named: &Named, look: &Look) -> String {
    if totals.verdicts() < 2 {
        return String::new();
    }
    let part = |(number, what, role)| look.paint(role, &format!("{} {what}", grouped(number)));
    let parts = Vec::from_iter(totals.kinds().into_iter().map(part));
    let mut text = format!("{}: {}\n", totals.subject(), parts.join(", "));
    if let Some(kind) = named.kind.filter(|_| totals.histories > 1) {
        let names: Vec<_> = named.names.iter().map(|name| look.paint(Role::Name, &clean(name))).collect();
        let more = if named.more > 0 { format!(" and {} more", grouped(named.more)) } else { String::new() };
        text.push_str(&format!("{}: {}{more}\n", kind.word(), names.join(", ")));
    }
    text
}

/// A limit, in words.
pub(crate) fn told(reason: &str) -> &str {
    if reason == NOTHING { "nothing to check" } else { limit_in_words(reason) }
}

/// The size of a result's history: `register, 7 operations, 3 processes, 1 key`.
fn size(record: &Record) -> String {
    if record.spec.as_deref() == Some(SpecKind::Protocol.name()) {
        return count(record.operations, "event");
    }
    let spec =
        record.type_name.or(record.spec.as_deref()).map_or_else(String::new, |spec| format!("{spec}, "));
    // A history of locks has no keys.
    let keys = if record.keys > 0 { format!(", {}", count(record.keys, "key")) } else { String::new() };
    format!("{spec}{}, {}{keys}", count(record.operations, "operation"), count(record.processes, "process"))
}

/// What its check did: `3 of 3 reads checked; 0.4 ms`.
fn effort(record: &Record) -> String {
    let time = time(record.elapsed_ms);
    match record.reads {
        Some(reads) if reads.total > 0 => {
            format!("{} of {} checked; {time}", grouped(reads.checked), count(reads.total, "read"))
        }
        _ => time,
    }
}

/// A time in milliseconds, for people.
pub(crate) fn time(elapsed_ms: f64) -> String {
    match elapsed_ms {
        ms if ms < 100.0 => format!("{ms:.1} ms"),
        ms if ms < 1e3 => format!("{ms:.0} ms"),
        ms => format!("{:.1} s", ms / 1e3),
    }
}

/// Why a history passes.
fn justification(Justification { text, lists }: &Justification, look: &Look) -> String {
    if lists.is_empty() {
        return paragraph(text, "  ", look, Role::Plain);
    }
    let lists: String = lists.iter().map(|list| listing(list, look) + "\n").collect();
    format!("\n{}\n{lists}", paragraph(text, "  ", look, Role::Plain))
}

/// A title, and below it each item with its place in the input.
fn listing(list: &Listing, look: &Look) -> String {
    let places: Vec<String> =
        list.items.iter().map(|item| place((item.file.as_deref(), item.line), item.operation)).collect();
    let width = places.iter().map(String::len).max().unwrap_or(0);
    let mut text = paragraph(&format!("{}:", list.title), "  ", look, Role::Name);

    for (number, (item, place)) in (1..).zip(list.items.iter().zip(&places)) {
        let number = if list.ordered { format!("{number}.") } else { String::new() };
        let mut front = format!("{number:>6} {place:width$}  ");

        for line in wrap(&look.spell(&clean(&item.text)), look.width.saturating_sub(front.len()).max(12)) {
            text += &format!("{}{line}\n", look.paint(Role::Faint, &front));
            front = " ".repeat(front.len());
        }
    }
    text
}

/// What is wrong.
pub(crate) fn violation(result: &CheckResult, history: &History, look: &Look) -> String {
    let Some(explanation) = &result.explanation else { return String::new() };
    picture(history, explanation, look) + &result.examples.concat() + &super::script::paragraph(history)
}

/// An explanation for people: a sentence, a picture, where to look, and further sentences.
pub fn picture(history: &History, explanation: &Explanation, look: &Look) -> String {
    let headline = paragraph(&format!("{}.", explanation.headline()), "  ", look, Role::Plain);
    format!("\n{headline}\n{}", evidence(history, explanation, look))
}

/// What stands below the sentence of a [`picture`].
pub(crate) fn evidence(history: &History, explanation: &Explanation, look: &Look) -> String {
    let mut text = String::new();
    let more = &super::nemesis::more(history, explanation);
    let more = if more.is_empty() { String::new() } else { paragraph(more, "  ", look, Role::Plain) + "\n" };
    if let Some(events) = &figure::diagram(history.protocol(), explanation) {
        return figure::draw(events, look) + "\n" + &more;
    }
    if explanation.cycles().next().is_some() {
        text.push_str(&(crate::draw_proof(explanation, look).join("\n") + "\n\n"));
    }
    // A violation in the events that watchers received may involve no operation.
    if !explanation.operations.is_empty() {
        for line in draw(history, explanation, look) {
            text.push_str(&line);
            text.push('\n');
        }
        text.push('\n');
    }
    text.push_str(&operations(history, explanation, look));
    let left_out = history.len().saturating_sub(explanation.operations.len());
    if left_out > 0 {
        let rest = count(left_out, "other operation");
        let rest = match (explanation.complete, left_out) {
            (true, 1) => format!("{rest} does not matter for this"),
            (true, _) => format!("{rest} do not matter for this"),
            (false, _) => format!("{rest} not shown"),
        };
        text.push_str(&paragraph(&rest, "  ", look, Role::Faint));
    }
    text + "\n" + &more
}

/// The order of operations up to the one that does not fit, each with what the object held after it.
fn walk(history: &History, explanation: &Explanation, look: &Look) -> String {
    let Some(Walk { name, earlier, steps }) = &explanation.walk else {
        let told = "there are no further steps to show, because the operations above contradict each other";
        return paragraph(told, "  ", look, Role::Faint) + "\n";
    };
    let told = |op: OpId| {
        look.spell(&format!("{}  {}", place(history.origin(op), op), explanation.did(history, op)))
    };
    let width = steps.iter().map(|step| plain_width(&told(step.0))).max().unwrap_or(0).min(look.width / 2);
    let mut text = paragraph(
        &format!("step by step: each operation, and the row \"{name}\" after it"),
        "  ",
        look,
        Role::Plain,
    );
    if *earlier > 0 {
        text.push_str(
            &look.paint(Role::Faint, &look.spell(&format!("  … {} before\n", count(*earlier, "step")))),
        );
    }
    for (number, (op, held)) in (earlier + 1..).zip(steps) {
        let (mut lines, room) = (wrap(&told(*op), width.max(12)), look.width.saturating_sub(width + 16));
        let (last, mut number) = (lines.pop().unwrap_or_default(), number.to_string());
        for line in lines {
            text.push_str(&format!("  {:>5}  {line}\n", std::mem::take(&mut number)));
        }
        let padding = " ".repeat(width.saturating_sub(plain_width(&last)));
        let held = clip(
            &look.spell(&if *held == State::Unknown { "-".to_owned() } else { held.to_string() }),
            room.max(8),
        );
        text.push_str(&format!("  {number:>5}  {last}{padding}  {}\n", look.paint(Role::Name, &held)));
    }
    for &op in &explanation.guilty {
        let instead = look.spell(&explanation.remark());
        let mut sign = look.pick("✗", "!");
        for line in wrap(&format!("{} ({instead})", told(op)), look.width.saturating_sub(9).max(12)) {
            text.push_str(
                &look.paint(Role::Guilty, &format!("  {:>5}  {line}\n", std::mem::take(&mut sign))),
            );
        }
    }
    text + "\n"
}

/// The operations in the order of time, each with its place in the input.
pub(crate) fn operations(history: &History, explanation: &Explanation, look: &Look) -> String {
    let told = explanation.in_time(history);
    let places: Vec<String> = told.iter().map(|&op| place(history.origin(op), op)).collect();
    let width = places.iter().map(String::len).max().unwrap_or(0);
    let mut text = String::new();
    for (&op, place) in told.iter().zip(&places) {
        let is_guilty = explanation.guilty.contains(&op);
        let instead = explanation.instead.as_ref().filter(|_| is_guilty);
        let instead = correction(instead, &explanation.names, op);
        let (role, sign) = if is_guilty { (Role::Guilty, look.pick("✗", "!")) } else { (Role::Faint, " ") };
        let marks = explanation.marks(history, op);
        let marks = if marks.is_empty() { marks } else { format!(" [{marks}]") };
        let fact = format!("{}{instead}{marks}", explanation.did(history, op));
        let mut front = format!("{place:width$} {sign} ");
        for line in wrap(&look.spell(&fact), look.width.saturating_sub(width + 5).max(12)) {
            text.push_str(&format!("  {}\n", look.paint(role, &format!("{front}{line}"))));
            front = " ".repeat(width + 3);
        }
        text.push_str(&commands(history, op, width + 7, look));
    }
    text
}

/// The node of an operation, if the run had several, and its commands. They are not wrapped, so that they can be pasted.
fn commands(history: &History, op: OpId, indent: usize, look: &Look) -> String {
    let node = history.replica(op).and(history.node(op)).map(|node| format!("at {node}"));
    let line =
        |line: String| format!("{:indent$}{}\n", "", look.paint(Role::Faint, &look.spell(&clean(&line))));
    node.into_iter().chain(history.commands(op)).map(line).collect()
}

/// Where an operation stands in the input.
pub(crate) fn place(origin: (Option<&str>, u64), op: OpId) -> String {
    match origin {
        (_, 0) => format!("operation {op}"),
        (None, line) => format!("line {line}"),
        (Some(file), line) => format!("{}:{line}", clean(file)),
    }
}

/// Wraps text into lines that fit, each starting with `indent`.
pub(crate) fn paragraph(text: &str, indent: &str, look: &Look, role: Role) -> String {
    let width = look.width.saturating_sub(plain_width(indent)).max(20);
    wrap(&look.spell(&clean_lines(text)), width)
        .iter()
        .map(|line| [indent, &look.paint(role, line), "\n"].concat())
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn counts_are_english() {
        assert_eq!(count(1, "process"), "1 process");
        assert_eq!(count(2, "process"), "2 processes");
        assert_eq!(count(0, "key"), "0 keys");
        assert_eq!(count(1_234_567, "operation"), "1,234,567 operations");
        assert_eq!(count(12, "history"), "12 histories");
    }
}
