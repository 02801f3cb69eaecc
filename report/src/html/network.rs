//! The page of a test on a simulated network: the page of its history, with the test's figures, its messages and its latencies.

use super::{Page, Section, figure, section};
use crate::case::{Case, Status};
use crate::matrix::Matrix;
use crate::notation::{clip, count};
use crate::{CaseStatus, Totals};
use maud::{Html, html};
use std::collections::BTreeSet;
use tribunal_protocols::figure::{Figure, Mark};

/// The plot of latencies, and the margin for its left axis.
const WIDTH: f64 = 960.0;
const HEIGHT: f64 = 200.0;
const LEFT: f64 = 64.0;

/// Operations that are closer than this are one dot, which bounds the size of the page.
const DOT: f64 = 4.0;

/// The latencies at the lines of the plot, a factor of ten apart.
const DECADES: [&str; 7] = ["10 µs", "100 µs", "1 ms", "10 ms", "100 ms", "1 s", "10 s"];

/// The number of partitions that are shaded.
const SHADED: usize = 500;

/// What a test adds to the results of its history. Times are nanoseconds from its beginning.
#[derive(Debug)]
pub struct Test {
    /// The name of the history.
    pub name: String,
    /// Each figure's name and value.
    pub figures: Vec<(&'static str, String)>,
    pub findings: Vec<RequirementRow>,
    /// What the messages were chosen by.
    pub caption: String,
    pub messages: Vec<Message>,
    /// The start and end of each operation, and its outcome: `ok`, `fail` or `info`.
    pub operations: Vec<(i64, i64, &'static str)>,
    /// The start, end and name of each partition.
    pub partitions: Vec<(i64, i64, String)>,
    pub end: i64,
}

/// A verdict that is not about a model.
#[derive(Debug)]
pub struct RequirementRow {
    pub name: &'static str,
    pub verdict: CaseStatus,
    /// `None` if it is neither a pass nor a failure.
    pub passes: Option<bool>,
    /// One sentence; further lines are shown as they stand.
    pub text: String,
}

#[derive(Debug)]
pub struct Message {
    pub src: String,
    pub dest: String,
    pub body: String,
    pub sent: i64,
    /// `None` if a partition dropped it.
    pub delivered: Option<i64>,
    /// It is the wrong reply.
    pub is_wrong: bool,
}

/// The document. `checked` is the section of the history, unless that was not checked.
pub fn page(checked: Option<Section>, test: &Test) -> String {
    let cases = test.findings.iter().map(|finding| case(finding, &test.name));
    let mut section = checked.unwrap_or_else(|| Section {
        name: test.name.clone(),
        cases: Vec::new(),
        profile: None,
        details: String::new(),
        clients: String::new(),
        order: 0,
    });
    section.cases.extend(cases);

    let place = section.details.find(section::CLIENTS).unwrap_or(section.details.len());
    section.details.insert_str(place, &details(test).into_string());

    let mut page = Page::default();
    page.add(section);
    page.finish(&Totals::default(), &Matrix::default(), None, &[])
}

fn case(finding: &RequirementRow, history: &str) -> Case {
    let status = match finding.passes {
        Some(true) => Status::Passed,
        Some(false) => Status::Failed,
        None => Status::Errored,
    };
    let sentence = finding.text.lines().next().unwrap_or_default();
    Case::new(history, finding.name, status, finding.verdict.clone(), sentence)
}

fn details(test: &Test) -> Html {
    html! {
        @for finding in test.findings.iter().filter(|finding| finding.passes != Some(true)) {
            @let (sentence, rest) = finding.text.split_once('\n').unwrap_or((&finding.text, ""));
            section .violation aria-label=(finding.name) {
                p .sentence { (finding.name) ": " (sentence) }
                @if !rest.is_empty() { pre .recorded .mono { (rest) } }
            }
        }
        section #figures aria-label="Figures" {
            h3 { "Figures" }
            table { tbody { @for (name, value) in &test.figures { tr { th scope="row" { (name) } td { (value) } } } } }
        }
        @if !test.messages.is_empty() {
            section #messages aria-label="Messages" {
                h3 { "Messages" }
                p .faint { (test.caption) " Time runs down, and not to scale." }
                div .scroll .figure tabindex="0" role="group" aria-label="Space-time diagram" {
                    (figure::events(&diagram(&test.messages), None, None))
                }
            }
        }
        @if !test.operations.is_empty() {
            section #latency aria-label="Latency over time" {
                h3 { "Latency over time" }
                div .scroll tabindex="0" { (latencies(test)) }
                p .legend {
                    span .key.ok { "ok" } " " span .key.fail { "failed" } " " span .key.info { "outcome unknown" } " "
                    @if !test.partitions.is_empty() { span .key.doubt { (count(test.partitions.len(), "partition")) } }
                    @if test.partitions.len() > SHADED { span { "the first " (SHADED) " are shaded" } }
                }
            }
        }
    }
}

/// An event for the sending of each message, and one for its delivery.
fn diagram(messages: &[Message]) -> Figure {
    let mut lanes: Vec<String> =
        messages.iter().flat_map(|message| [message.src.clone(), message.dest.clone()]).collect();
    lanes.sort_by_key(|name| (name.chars().next(), name.len(), name.clone()));
    lanes.dedup();
    let lane = |name: &String| lanes.iter().position(|lane| lane == name).unwrap_or(0);

    let mut events = Vec::new();
    for (index, message) in messages.iter().enumerate() {
        events.push((message.sent, false, index));
        events.extend(message.delivered.map(|time| (time, true, index)));
    }
    // A service replies at the instant of a delivery, and messages are in the order of their sending.
    events.sort_unstable_by_key(|&(time, is_delivery, index)| (time, index, is_delivery));

    let mark = |&(time, is_delivery, index): &(i64, bool, usize)| {
        let Message { src, dest, body, delivered, is_wrong, .. } = &messages[index];
        let sentence = match (is_delivery, delivered) {
            (true, _) => format!("{dest} receives from {src}"),
            (false, Some(_)) => format!("{src} to {dest}: {}", clip(body, 66)),
            (false, None) => format!("{src} to {dest}, LOST in a partition: {}", clip(body, 46)),
        };
        Mark {
            lane: lane(if is_delivery { dest } else { src }),
            place: format!("{:.4} s", time as f64 / 1e9),
            sentence,
            clock: String::new(),
            from: events
                .iter()
                .position(|event| is_delivery && !event.1 && event.2 == index)
                .into_iter()
                .collect(),
            is_wrong: *is_wrong && !is_delivery,
            matters: true,
        }
    };
    let marks = events.iter().map(mark).collect();
    Figure { lanes, marks, left_out: 0, conflicts: Vec::new() }
}

/// A dot for each operation, at its start and the logarithm of its latency.
fn latencies(test: &Test) -> Html {
    let x = |time: i64| LEFT + WIDTH * time as f64 / test.end.max(1) as f64;
    let top = (DECADES.len() - 1) as f64;
    let y = |decade: f64| 10.0 + HEIGHT * (1.0 - decade.clamp(0.0, top) / top);

    let dots = |outcome: &str| -> String {
        let snap = |at: f64| ((at / DOT).round() * DOT) as i64;
        let spot = |&(start, end, _): &(i64, i64, &str)| {
            (snap(x(start)), snap(y(((end - start).max(1) as f64 / 1e4).log10())))
        };
        let spots: BTreeSet<(i64, i64)> =
            test.operations.iter().filter(|operation| operation.2 == outcome).map(spot).collect();
        spots.iter().map(|(x, y)| format!("M{x} {y}h0")).collect()
    };

    html! {
        svg viewBox={ "0 0 " (LEFT + WIDTH + 28.0) " " (HEIGHT + 34.0) } style="display: block; width: 100%; min-width: 600px"
            font-size="12" fill="var(--faint)" role="img" aria-label="The latency of each operation, by the time of its start" {
            @for (start, end, text) in test.partitions.iter().take(SHADED) {
                rect .partition x=(x(*start).round()) y="10" width=((x(*end) - x(*start)).round().max(1.0)) height=(HEIGHT) fill="var(--doubt-soft)" {
                    title { (clip(text, 160)) }
                }
            }
            @for (decade, label) in DECADES.iter().enumerate() {
                @let y = y(decade as f64).round();
                line x1=(LEFT) x2=(LEFT + WIDTH) y1=(y) y2=(y) stroke="var(--line)" {}
                text x=(LEFT - 8.0) y=(y + 4.0) text-anchor="end" { (label) }
            }
            @for time in (0..=5).map(|part| test.end / 5 * part) {
                text x=(x(time).round()) y=(HEIGHT + 28.0) text-anchor="middle" { (format!("{:.1} s", time as f64 / 1e9)) }
            }
            @for outcome in ["ok", "fail", "info"] {
                path data-outcome=(outcome) d=(dots(outcome)) stroke={ "var(--" (outcome) ")" } stroke-width=(DOT) stroke-linecap="round" {}
            }
        }
    }
}
