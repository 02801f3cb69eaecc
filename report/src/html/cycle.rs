//! A cycle of transactions as a graph: the transactions on a ring, and the reason for each edge below it.

use crate::explain::Explanation;
use crate::look::wrap;
use crate::notation::clip;
use maud::{Html, html};
use std::f64::consts::{PI, TAU};
use tribunal_explain::Dependency;

/// The radius of a transaction, and the room beside the ring for labels.
const NODE: f64 = 18.0;
const MARGIN: f64 = 110.0;

/// The height of a line of text, and the characters in one.
const LINE: f64 = 18.0;
const COLUMNS: usize = 84;
const DOCUMENT_WIDTH: f64 = 640.0;

fn radius(cycle: &[Dependency]) -> f64 {
    (13.0 * cycle.len() as f64).max(60.0)
}

/// The graph and its reasons, for the page.
pub(super) fn section(cycle: &[Dependency]) -> Html {
    let (half_width, half_height) = (radius(cycle) + MARGIN, radius(cycle) + 30.0);
    html! {
        @if !cycle.is_empty() {
            div .cycle {
                svg .timeline role="img" aria-label="The cycle of dependencies" width=(2.0 * half_width)
                    viewBox={ (-half_width) " " (-half_height) " " (2.0 * half_width) " " (2.0 * half_height) } { (ring(cycle)) }
                ul {
                    @for edge in cycle {
                        li { b { (edge.from) " → " (edge.to) " " } code { (edge.label()) } " " (edge.reason) "." }
                    }
                }
            }
        }
    }
}

/// The headline, and each graph with its reasons, as a document of their own.
pub(super) fn document(explanation: &Explanation, style: &str) -> Html {
    let widest = explanation.cycles().map(|(_, cycle)| 2.0 * (radius(cycle) + MARGIN));
    let width = widest.fold(DOCUMENT_WIDTH, f64::max);

    // Each part takes its height from `top`.
    let text = |sentences: Vec<String>, top: &mut f64| {
        let lines: Vec<String> = sentences.iter().flat_map(|sentence| wrap(sentence, COLUMNS)).collect();
        let begin = std::mem::replace(top, *top + LINE * (lines.len() + 1) as f64);
        html! { @for (index, line) in (1..).zip(lines) { text .words x="16" y=(begin + LINE * f64::from(index)) { (line) } } }
    };
    let mut top = 6.0;
    let mut parts = vec![text(vec![format!("{}.", explanation.headline())], &mut top)];

    for (condition, cycle) in explanation.cycles() {
        parts.extend(condition.map(|condition| text(vec![format!("{condition}:")], &mut top)));
        let centre = top + radius(cycle) + 24.0;
        parts.push(html! { g transform={ "translate(" (width / 2.0) " " (centre) ")" } { (ring(cycle)) } });

        top = centre + radius(cycle) + 30.0;
        let reason =
            |edge: &Dependency| format!("{} → {}, {}: {}.", edge.from, edge.to, edge.label(), edge.reason);
        parts.push(text(cycle.iter().map(reason).collect(), &mut top));
    }

    html! {
        svg .timeline xmlns="http://www.w3.org/2000/svg" role="img" width=(width) height=(top) viewBox={ "0 0 " (width) " " (top) } {
            style { (super::Markup(style)) }
            rect .ground width="100%" height="100%" {}
            @for part in parts { (part) }
        }
    }
}

/// The transactions clockwise around the origin, from the top.
fn ring(cycle: &[Dependency]) -> Html {
    let radius = radius(cycle);
    let step = TAU / cycle.len() as f64;
    let gap = (NODE + 3.0) / radius;
    let at =
        |angle: f64, distance: f64| ((distance * angle.sin()).round(), (-distance * angle.cos()).round());

    let edge = |index: u32, dependency: &Dependency| {
        let angle = step * f64::from(index);
        let (node, begin, end) = (at(angle, radius), at(angle + gap, radius), at(angle + step - gap, radius));
        let label = at(angle + step / 2.0, radius + 12.0);
        let anchor = if label.0.abs() < 8.0 {
            "middle"
        } else if label.0 > 0.0 {
            "start"
        } else {
            "end"
        };
        let is_long = u8::from(step - 2.0 * gap > PI);
        html! {
            g .arrow.forced {
                path d={ "M" (begin.0) " " (begin.1) "A" (radius) " " (radius) " 0 " (is_long) " 1 " (end.0) " " (end.1) } {}
            }
            path .tip d="M1 0L-9 -5L-9 5Z"
                transform={ "translate(" (end.0) " " (end.1) ") rotate(" (((angle + step - gap).to_degrees() - 4.0).round()) ")" } {}
            text .instead x=(label.0) y=(label.1 + 4.0) text-anchor=(anchor) { (clip(&dependency.label(), 13)) }
            circle .transaction cx=(node.0) cy=(node.1) r=(NODE) {}
            text .name x=(node.0) y=(node.1 + 4.0) text-anchor="middle" { (dependency.from) }
        }
    };
    html! { @for (index, dependency) in (0..).zip(cycle) { (edge(index, dependency)) } }
}
