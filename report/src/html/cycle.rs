//! A cycle of transactions as a graph: the transactions on a ring, and the reason for each edge below it.

use crate::explain::Explanation;
use crate::look::wrap;
use crate::notation::clip;
use maud::{Markup, PreEscaped, html};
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
pub(super) fn section(cycle: &[Dependency]) -> Markup {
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

/// The headline, the graph and its reasons, as a document of their own.
pub(super) fn document(explanation: &Explanation, style: &str) -> Markup {
    let cycle = &explanation.cycle;
    let headline = wrap(&format!("{}.", explanation.headline()), COLUMNS);
    let reason = |edge: &Dependency| {
        wrap(&format!("{} → {}, {}: {}.", edge.from, edge.to, edge.label(), edge.reason), COLUMNS)
    };
    let reasons: Vec<String> = cycle.iter().flat_map(reason).collect();

    let width = DOCUMENT_WIDTH.max(2.0 * (radius(cycle) + MARGIN));
    let centre = LINE * (headline.len() + 1) as f64 + radius(cycle) + 30.0;
    let below = centre + radius(cycle) + 30.0;
    let height = below + LINE * (reasons.len() + 1) as f64;
    let text = |lines: &[String], top: f64| {
        html! { @for (index, line) in (1..).zip(lines) { text .words x="16" y=(top + LINE * f64::from(index)) { (line) } } }
    };

    html! {
        svg .timeline xmlns="http://www.w3.org/2000/svg" role="img" width=(width) height=(height) viewBox={ "0 0 " (width) " " (height) } {
            style { (PreEscaped(style)) }
            rect .ground width="100%" height="100%" {}
            (text(&headline, 6.0))
            g transform={ "translate(" (width / 2.0) " " (centre) ")" } { (ring(cycle)) }
            (text(&reasons, below))
        }
    }
}

/// The transactions clockwise around the origin, from the top.
fn ring(cycle: &[Dependency]) -> Markup {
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
