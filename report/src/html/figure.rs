//! The log of a protocol on the page: a space-time diagram in which time runs down, and the precedence graph of a schedule.

use super::palette::{BAD, FAINT, INK, LETTERS, OP, OP_LINE, PANEL};
use crate::CheckResult;
use crate::notation::{clip, count};
use crate::text::{clean, width};
use crate::timeline::figure::diagram;
use maud::{Html, html};
use std::f64::consts::{PI, TAU};
use tribunal_protocols::Log;
use tribunal_protocols::diagram::{Cut, Diagram};
use tribunal_protocols::figure::{Conflict, Figure, Mark};

/// The height of an event, and the width of a letter.
const ROW: f64 = 28.0;
const LETTER: f64 = 7.3;
/// The radius of a transaction in a graph.
const NODE: f64 = 20.0;

type Point = (f64, f64);

/// Each violation of a log, then the beginning of the log.
pub(super) fn details(results: &[CheckResult], log: &Log) -> Html {
    let told = results.iter().filter_map(|result| Some((result.model, result.explanation.as_ref()?)));
    let violations: Vec<_> =
        told.filter_map(|(model, told)| Some((model, told.text(), diagram(Some(log), told)?))).collect();
    html! {
        @for (model, text, figure) in &violations {
            section .violation aria-label={ "Why it is not " (model) } {
                @if results.len() > 1 { h3 { "Why it is not " (model) } }
                p .sentence { (clip(&clean(text), 1_000)) }
                (draw(figure))
            }
        }
        @if violations.iter().all(|violation| violation.2.left_out > 0) {
            details open[violations.is_empty()] { summary { h3 { "The log from its start" } } (draw(&Diagram::of(log, &[]))) }
        }
    }
}

fn draw(figure: &Diagram) -> Html {
    html! {
        div .scroll .figure tabindex="0" role="group" aria-label="Space-time diagram" { (space_time(figure, None)) }
        @if !figure.conflicts.is_empty() {
            p .faint { "The precedence graph of these steps:" }
            div .scroll .figure tabindex="0" role="group" aria-label="Precedence graph" { (graph(figure)) }
        }
        @if figure.left_out > 0 { p .faint { (count(figure.left_out, "other event")) " not shown." } }
    }
}

/// Paints with a colour of the style sheet. The attribute is for servers that forbid style sheets.
fn painted(color: &str, inner: &Html) -> Html {
    let class = match color {
        BAD => "in-bad",
        FAINT => "in-faint",
        OP_LINE => "in-line",
        _ => "in-ink",
    };
    html! { g class=(class) color=(color) fill="currentColor" { (inner) } }
}

/// The point at distance `far` from `from`, in the direction of `to`.
fn towards(from: Point, to: Point, far: f64) -> Point {
    let share = far / (to.0 - from.0).hypot(to.1 - from.1).max(1.0);
    (from.0 + (to.0 - from.0) * share, from.1 + (to.1 - from.1) * share)
}

/// An arrow that bends towards a point, and keeps a gap at both ends.
fn arrow(from: Point, bend: Point, to: Point, gap: f64) -> Html {
    let (start, tip, base) = (towards(from, bend, gap), towards(to, bend, gap), towards(to, bend, gap + 9.0));
    let at = |point: Point| format!("{:.1} {:.1}", point.0, point.1);
    let wing = |side: f64| at((base.0 + side * (tip.1 - base.1), base.1 - side * (tip.0 - base.0)));
    html! {
        path d={ "M" (at(start)) "Q" (at(bend)) " " (at(base)) } fill="none" stroke="currentColor" stroke-width="1.5" {}
        path d={ "M" (at(tip)) "L" (wing(0.45)) "L" (wing(-0.45)) "Z" } {}
    }
}

/// The diagram; with a style, as a document of its own.
pub(super) fn space_time(diagram: &Diagram, style: Option<&str>) -> Html {
    events(diagram, Some(diagram), style)
}

/// The lanes and events of a figure, with the checkpoints and cuts of its diagram if it has one.
pub(super) fn events(figure: &Figure, diagram: Option<&Diagram>, style: Option<&str>) -> Html {
    let names: Vec<String> = figure.lanes.iter().map(|name| clip(&clean(name), 14)).collect();
    let step =
        (LETTER * names.iter().map(|name| width(name) + 2).max().unwrap_or(0) as f64).max(52.0).round();
    let column = |lane: usize| step * (lane as f64 + 0.5);
    let spot = |at: usize| (column(figure.marks[at].lane), ROW * (at as f64 + 1.75));
    let aside = |mark: &Mark| {
        if mark.clock.is_empty() {
            mark.place.clone()
        } else {
            format!("clock {}, {}", clean(&mark.clock), mark.place)
        }
    };
    let longest =
        figure.marks.iter().map(|mark| width(&mark.sentence) + width(&aside(mark)) + 5).max().unwrap_or(0);
    let (left, height) = (step * names.len() as f64, ROW * (figure.marks.len() as f64 + 1.5));
    let color = |mark: &Mark, plain| {
        if mark.is_wrong {
            BAD
        } else if mark.matters {
            plain
        } else {
            FAINT
        }
    };
    html! {
        svg .protocol xmlns=[style.map(|_| "http://www.w3.org/2000/svg")] width=((left + LETTER * longest as f64).round()) height=(height)
            font-family=(LETTERS) font-size="12" {
            @if let Some(style) = style { style { (super::Markup(style)) } rect .ground width="100%" height="100%" rx="10" fill=(PANEL) {} }
            @for (lane, name) in names.iter().enumerate() {
                (painted(INK, &html! {
                    text x=(column(lane)) y="20" text-anchor="middle" font-weight="700" { (name) }
                    line x1=(column(lane)) x2=(column(lane)) y1="28" y2=(height - 6.0) stroke="currentColor" opacity="0.25" {}
                }))
            }
            @if let Some(diagram) = diagram { @for cut in &diagram.cuts { (painted(INK, &cut_line(diagram, cut, step))) } }
            @for (at, mark) in figure.marks.iter().enumerate() {
                @let (x, y) = spot(at);
                (painted(color(mark, OP_LINE), &html! {
                    @for from in mark.from.iter().map(|&from| spot(from)) {
                        // A straight arrow across other lanes may run through an event there.
                        @let sag = if (x - from.0).abs() > step { 0.7 * ROW } else { 0.0 };
                        (arrow(from, (x.midpoint(from.0), y.midpoint(from.1) + sag), (x, y), 6.0))
                    }
                    @if diagram.is_some_and(|diagram| diagram.checkpoints[at]) { rect x=(x - 5.0) y=(y - 5.0) width="10" height="10" {} } @else { circle cx=(x) cy=(y) r="5" {} }
                }))
                (painted(color(mark, INK), &html! {
                    text x=(left) y=(y + 4.0) font-weight=[mark.is_wrong.then_some(700)] {
                        @if mark.is_wrong { "✗ " } (clean(&mark.sentence)) " " tspan dx="6" opacity="0.7" font-weight="400" { (aside(mark)) }
                    }
                }))
            }
        }
    }
}

/// A dashed line through the checkpoints of a cut. In a lane without one, it passes above or below the events.
fn cut_line(figure: &Diagram, cut: &Cut, step: f64) -> Html {
    let level = |(lane, &row): (usize, &usize)| {
        let is_on_mark =
            row.checked_sub(1).is_some_and(|at| figure.checkpoints[at] && figure.marks[at].lane == lane);
        let (x, y) = (step * lane as f64, ROW * (row as f64 + if is_on_mark { 0.75 } else { 1.25 }));
        format!("{:.0},{y:.0} {:.0},{y:.0}", x + 0.25 * step, x + 0.75 * step)
    };
    let points: Vec<String> = cut.rows.iter().enumerate().map(level).collect();
    html! {
        polyline points=(points.join(" ")) fill="none" stroke="currentColor" stroke-dasharray="5 3" { title { (clean(&cut.name)) } }
    }
}

/// The transactions on a circle. Edges bend to their left, so the two directions between a pair lie apart.
fn graph(figure: &Diagram) -> Html {
    let nodes = figure.lanes.len() as f64;
    let radius = 60.0 + 12.0 * nodes;
    let middle = (radius + 50.0, if nodes > 2.0 { radius + 40.0 } else { 60.0 });
    let spot = |lane: usize| {
        let (down, across) = (PI + TAU * lane as f64 / nodes).sin_cos();
        ((middle.0 + radius * across).round(), (middle.1 + radius * down).round())
    };
    let beside = |edge: &Conflict, far: f64| {
        let (from, to) = (spot(edge.from), spot(edge.to));
        let half = (from.0.midpoint(to.0), from.1.midpoint(to.1));
        towards(half, (half.0 + to.1 - from.1, half.1 - to.0 + from.0), far)
    };
    html! {
        svg .protocol width=(2.0 * middle.0) height=(2.0 * middle.1) font-family=(LETTERS) font-size="12" text-anchor="middle" {
            @for edge in &figure.conflicts {
                @let label = beside(edge, 30.0);
                (painted(if edge.is_wrong { BAD } else { OP_LINE }, &html! {
                    (arrow(spot(edge.from), beside(edge, 30.0), spot(edge.to), NODE + 1.0))
                    text x=(label.0.round()) y=(label.1.round() + 4.0) { (clip(&clean(&edge.items.join(",")), 16)) }
                }))
            }
            @for (lane, name) in figure.lanes.iter().enumerate() {
                @let (x, y) = spot(lane);
                circle .transaction cx=(x) cy=(y) r=(NODE) fill=(OP) stroke=(OP_LINE) {}
                (painted(INK, &html! { text x=(x) y=(y + 4.0) font-weight="700" { (clip(name, 6)) } }))
            }
        }
    }
}
