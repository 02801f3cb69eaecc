//! One history in detail: the models as a lattice, each violation, the whole history, the operations around.

use super::cause::{Cause, cause};
use super::{anomalies, cycle, figure, lattice, levels, matrix, overview, timeline};
use crate::explain::{Explanation, Justification, Listing, correction, label, said};
use crate::leading::LeadingModels;
use crate::mark::Mark;
use crate::matrix::{Matrix, Row};
use crate::notation::count;
use crate::notation::{clip, who};
use crate::{CORE, CheckResult, profile};
use maud::{Html, html};
use std::collections::BTreeSet;
use tribunal_base::sort::Sort;
use tribunal_history::history::{History, Outcome as Effect};
use tribunal_history::model::Model;

/// Violations whose pictures are drawn.
const DRAWN: usize = 6;

/// Where the timeline of all clients goes, if the page has room for it.
pub(super) const CLIENTS: &str = "<!--clients-->";

/// The details of a history. They say which models it satisfies, and why, only if its verdicts `stand`.
pub(super) fn details(
    results: &[CheckResult],
    violations: &[(String, &Explanation)],
    history: &History,
    inapplicable: &[Model],
    stand: bool,
) -> Html {
    let events = history.protocol().map(|log| figure::details(results, log)).unwrap_or_default();
    if history.is_protocol() {
        return events;
    }
    let violated = violations.iter().filter(|(_, explanation)| explanation.figure.is_none());
    let violated =
        Vec::from_iter(violated.map(|(models, explanation)| (models, cause(explanation, history))));

    let is_profile = results.iter().any(|result| result.standing.is_some());
    html! {
        @if is_profile { (summary(results, history)) }
        @if is_profile { (levels::table(results).unwrap_or_else(|| lattice::draw(results, history, inapplicable))) }
        @for (i, (models, cause)) in violated.iter().take(DRAWN).enumerate() {
            @if i == 0 && !is_profile { section .violation aria-label="The violation" { (violation(cause, history)) } }
            @else {
                details .violation open[i == 0] {
                    summary { h3 { "Why it is not " (models) } }
                    (violation(cause, history))
                }
            }
        }
        @if violated.len() > DRAWN {
            p .faint { (count(violated.len() - DRAWN, "further violation")) " without a picture here." }
        }
        @for result in results.iter().filter(|result| stand && result.problems.is_empty()) {
            @if let Some(why) = &result.justification { (justification(result.model, why)) }
        }
        @if let Some(script) = crate::script::of(history) { h3 { "Script" } pre .scroll .mono tabindex="0" { (script) } }
        (events)
        (Html::from_already_escaped_const(CLIENTS))
        (overview::draw(history, violated.first().map(|violation| &violation.1)))
        @if !is_profile && stand {
            details { summary { h3 { "Other models" } } (lattice::draw(results, history, inapplicable)) }
        }
    }
}

/// What opens a profile: the core models, the anomalies, and the findings in words.
fn summary(results: &[CheckResult], history: &History) -> Html {
    let records = Vec::from_iter(results.iter().map(crate::Record::of));
    let own = Matrix { rows: vec![Row::of(&records, false)] };
    let counts = results.iter().find_map(|result| result.anomalies.as_deref());
    // The warnings stand below the headline.
    let notes = results.iter().flat_map(|result| &result.notes).filter(|note| !note.is_warning());
    let notes = BTreeSet::from_iter(notes.map(crate::Note::labelled));

    html! {
        (matrix::summary(&own, &LeadingModels::of(&records)))
        @if let Some(counts) = counts { (anomalies::of_history(counts, &own, history)) }
        ul .remarks {
            @for (depth, _, remark) in profile::remarks(results) { li .inner[depth > 0] { (clip(&remark, 600)) } }
        }
        @for note in notes.iter().take(20) { p .note { "Note: " (clip(note, 600)) } }
    }
}

/// Why a history satisfies a model.
fn justification(model: Model, why: &Justification) -> Html {
    let items = |list: &Listing| {
        html! {
            @for item in &list.items {
                li { @if item.line > 0 { span .faint { (crate::human::place((item.file.as_deref(), item.line), item.operation)) } " " } (item.text) }
            }
        }
    };

    html! {
        details .justification open {
            summary { h3 { "It satisfies " (model) } }
            p .because { (why.text) }
            @for list in &why.lists {
                p { b { (list.title) } }
                @if list.ordered { ol .story { (items(list)) } } @else { ul .story { (items(list)) } }
            }
        }
    }
}

/// The explanations in the order of the page, each with the names of its models. A profile begins with that of
/// the `unfolded` model.
pub(super) fn violations(results: &[CheckResult], unfolded: Option<Model>) -> Vec<(String, &Explanation)> {
    let is_profile = results.iter().any(|result| result.standing.is_some());
    let mut sorted =
        if is_profile { profile::marked(results, Mark::Violated) } else { weakest_first(results) };
    if is_profile {
        sorted.sort_by_key(|result| Some(result.model) != unfolded);
    }

    let mut violations: Vec<(String, &Explanation)> = Vec::new();
    for result in sorted {
        let Some(explanation) = &result.explanation else { continue };
        match violations.iter_mut().find(|(_, earlier)| is_profile && earlier.summary == explanation.summary)
        {
            Some((models, _)) if CORE.contains(&result.model) => *models += &format!(", {}", result.model),
            Some(_) => {}
            None => violations.push((result.model.to_string(), explanation)),
        }
    }
    violations
}

/// The weakest model says most, because a history that violates it also violates the stronger ones.
fn weakest_first(results: &[CheckResult]) -> Vec<&CheckResult> {
    let mut sorted: Vec<&CheckResult> = results.iter().collect();
    sorted.sort_by_rank_of(|result| Model::NAMED.iter().position(|&model| model == result.model));
    sorted.reverse();
    sorted
}

pub(super) fn violation(cause: &Cause, history: &History) -> Html {
    let left_out = history.len().saturating_sub(cause.operations.len());
    let forced = || cause.arrows.iter().filter(|arrow| arrow.forced());
    html! {
        p .sentence { (clip(&cause.sentence, 1_000)) "." }
        (cycle::section(&cause.cycle))
        @for case in &cause.cases {
            p { (case.condition) ":" }
            (cycle::section(&case.cycle))
        }
        (timeline::draw(history, cause))
        p .legend {
            span .key.plain { "an operation, from its call to its response" }
            @if !cause.guilty.is_empty() { " " span .key.guilty { "does not fit" } }
            @if let Some(lane) = &cause.lane { " " span .key.held { "top row: " (lane.name) } }
            @if cause.operations.iter().any(|&op| timeline::has_lease(history, op)) { " " span .key.lease { "lease" } }
            @if !cause.scene.holds.is_empty() { " " span .key.hold { "a lock is held" } }
            @if forced().next().is_some() { " " span .key.forced { "forced order" } }
            @if !cause.arrows.iter().all(super::cause::Arrow::forced) { " " span .key.help { "read by" @if cause.scene.deliveries().next().is_some() { ", or applied at" } } }
            @if cause.operations.iter().any(|&op| history.outcome(op) == Effect::Info) { " " span .key.info { "outcome unknown" } }
        }
        (story(history, cause))
        @if !cause.more.is_empty() { p .because { (clip(&cause.more, 1_500)) } }
        p .faint {
            @if left_out == 0 { "These are all operations." }
            @else if cause.complete && left_out == 1 { "The other operation does not matter for this." }
            @else if cause.complete { "The other " (count(left_out, "operation")) " do not matter for this." }
            @else { (count(left_out, "other operation")) " not shown." }
        }
        details .more {
            summary { "Times and ids" @if forced().next().is_some() { ", and why these orders are forced" } }
            @if forced().next().is_some() {
                ol .reasons {
                    @for arrow in forced() { li { (clip(&arrow.sentence, 600)) } }
                }
            }
            (operations(history, cause))
        }
    }
}

/// What happened, with one sentence for each operation, in the order of time.
fn story(history: &History, cause: &Cause) -> Html {
    html! {
        ol .story {
            @for &op in &cause.in_time {
                li .guilty[cause.guilty.contains(&op)] data-op=(op) {
                    (clip(&said(history, &cause.names, op), 300))
                    (correction(cause.instead.as_ref().filter(|_| cause.guilty.contains(&op)), &cause.names, op))
                    "." @if let Some(place) = history.place(op) { " " span .faint { (place) } }
                    @if let Some(marks) = cause.marks.get(&op).filter(|marks| !marks.is_empty()) { " " span .faint { (marks) } }
                }
            }
        }
    }
}

/// The operations of the picture, as text.
fn operations(history: &History, cause: &Cause) -> Html {
    let time = |time: i64| history.time(time);
    html! {
        div .scroll {
            table .shown aria-label="Operations of the violation" {
                thead {
                    tr {
                        th .number scope="col" { "Id" } th .number scope="col" { "Line" } th scope="col" { "Process" }
                        th scope="col" { "Operation" }
                        @if history.is_timed() { th .number scope="col" { "Start" } th .number scope="col" { "End" } }
                        th scope="col" { "Note" }
                    }
                }
                tbody {
                    @for &op in &cause.operations {
                        tr data-op=(op) {
                            td .number { (op) }
                            td .number {
                                @match history.origin(op) {
                                    (_, 0) => {},
                                    (None, line) => { (line) },
                                    (Some(file), line) => { (file) ":" (line) },
                                }
                            }
                            td { (who(history, op)) }
                            td .mono { (clip(&label(history, &cause.operations, &cause.names, op, 48), 160)) }
                            @if history.is_timed() {
                                td .number { (time(history.start(op))) }
                                td .number { (time(history.end(op))) }
                            }
                            td {
                                @if cause.guilty.contains(&op) { "does not fit" }
                                @if history.outcome(op) == Effect::Info { " outcome unknown" }
                            }
                        }
                    }
                }
            }
        }
    }
}

/// The keys of the page, below all histories.
pub(super) fn footer() -> Html {
    html! {
        p .keys {
            "Keys, for the history in sight: " kbd { "j" } " " kbd { "k" } " or arrows move in the table of operations, "
            kbd { "n" } " to the next operation of the violation, " kbd { "/" } " searches, " kbd { "Esc" } " leaves the search. "
            "In the timeline, arrows pan, " kbd { "+" } " " kbd { "-" } " zoom, " kbd { "0" } " shows everything and " kbd { "v" } " the violation."
        }
        p { "tribunal " (env!("CARGO_PKG_VERSION")) ". To verify a verdict, check its certificate: " code { "tribunal certify HISTORY RESULTS" } "." }
    }
}
