//! The picture of a violation: the rows of its scene, time to scale, arrows for what is forced.

use super::arrows::{self, Arrow, Spot, number};
use super::cause::Cause;
use super::palette::{
    BAD, BAD_SOFT, FAINT, GOOD_SOFT, INFO, INK, LETTERS, LINE, MARK, OP, OP_LINE, PANEL, PAPER,
};
use super::place::{Bar, place};
use crate::crashes;
use crate::explain::{Lane, label};
use crate::look::{plain_width, wrap};
use crate::notation::{Ruler, clip, words};
use crate::scene::{self, Hold, Scene};
use maud::{Html, html};
use tribunal_explain::State;
use tribunal_history::history::{Function, History, OpId, Outcome};

/// The width of the picture in points, if its labels allow it.
const WIDTH: f64 = 1040.0;
/// The same on a phone. A wider picture shrinks to `SMALLEST` of its size, and then scrolls.
const NARROW: f64 = 366.0;
const SMALLEST: f64 = 0.7;
/// Beside the last bar.
const RIGHT: f64 = 14.0;
const BAR: f64 = 26.0;
/// Between the upper edges of neighbouring lanes, and of neighbouring processes.
const LANE: f64 = 40.0;
const ROW: f64 = 74.0;
const TOP: f64 = 34.0;
/// The height that each level of holds adds above a row.
const HOLD: f64 = 20.0;
/// The height of a line below the axis.
const CAPTION: f64 = 15.0;
/// The width of a character in a label, and in the name of a process.
const CHARACTER: f64 = 7.3;

/// Characters of a value in a label.
const LONGEST: usize = 16;

/// Draws a violation. The picture is for the eye: the table beside it says the same.
pub(super) fn draw(history: &History, cause: &Cause) -> Html {
    html! {
        div .scroll .figure tabindex="0" role="group" aria-label="Picture of the violation; the table below says the same" {
            (sized(history, cause, None, false))
            (sized(history, cause, None, true))
        }
    }
}

/// The picture alone; with a style, as a document of its own.
pub(super) fn picture(history: &History, cause: &Cause, style: Option<&str>) -> Html {
    sized(history, cause, style, false)
}

/// A narrow picture has the short names of operations, and the name of its lane above the lane.
fn sized(history: &History, cause: &Cause, style: Option<&str>, is_narrow: bool) -> Html {
    let (ops, scene) = (&cause.operations, &cause.scene);
    let label = |op: OpId| match cause.names.iter().find(|name| is_narrow && name.op == op) {
        Some(name) => name.label.clone(),
        None => label(history, ops, &cause.names, op, LONGEST),
    };
    let labels: Vec<String> = scene.bars.iter().map(|bar| clip(&bar.label(&label(bar.op)), 60)).collect();
    let bar = |(bar, label): (&scene::Bar, &String)| Bar {
        start: bar.start,
        end: bar.end,
        label: points(plain_width(label)) + 18.0,
    };
    let bars: Vec<Bar> = scene.bars.iter().zip(&labels).map(bar).collect();

    let names = &scene.rows;
    let lane = cause.lane.as_ref();
    let all_names =
        names.iter().map(String::as_str).chain(lane.filter(|_| !is_narrow).map(|lane| lane.name.as_str()));
    let longest = all_names.map(plain_width).max().unwrap_or(0);
    let top_row = if lane.is_some() { TOP + LANE + 12.0 } else { TOP };
    let margin = points(longest) + 18.0;
    let placed = place(&bars, if is_narrow { NARROW } else { WIDTH } - margin - RIGHT);
    // Arrows need room between the rows.
    let row = if cause.arrows.is_empty() { ROW - 16.0 } else { ROW };
    let (lanes, rows) = lanes(scene, &placed.bars, (top_row, row));
    let spots: Vec<Spot> = placed
        .bars
        .iter()
        .zip(&lanes)
        .map(|(&(left, right), &top)| Spot { left: left + margin, right: right + margin, top, height: BAR })
        .collect();
    let height = rows.last().map_or(TOP, |row| row.1) + 26.0;
    let width = placed.width + margin + RIGHT;
    let arrows = routed(cause, &spots);
    let caption = if scene.is_timed { caption(history, width) } else { Vec::new() };
    let full_height = height + below(caption.len());

    let alone = style.map(|_| "http://www.w3.org/2000/svg");
    html! {
        svg .timeline .narrow[is_narrow] style=[is_narrow.then(|| format!("min-width:{}px", number(SMALLEST * width)))]
            xmlns=[alone] width=(number(width)) height=(number(full_height))
            viewBox={ "0 0 " (number(width)) " " (number(full_height)) }
            font-family=(LETTERS) role="img" aria-label=(spoken(history, cause)) {
            @if let Some(style) = style {
                style { (super::Markup(style)) }
                (arrows::heads())
                rect .ground width="100%" height="100%" rx="10" fill=(PANEL) {}
            }
            @for (name, (top, bottom)) in names.iter().zip(&rows) {
                rect .row x="0" y=(number(*top - 8.0)) width=(number(width)) height=(number(bottom - top)) fill=(PAPER) {}
                text .name x="4" y=(number(top + 17.0)) font-size="13" font-weight="700" fill=(INK) { (name) }
            }
            @if scene.is_timed { (axis(history, &placed.ticks, margin, width, height)) }
            @for (at, line) in caption.iter().enumerate() {
                text .caption x="4" y=(number(height - 5.0 + below(at + 1))) font-size="11" fill=(FAINT) { (line) }
            }
            @if let Some(lane) = lane { (held(lane, &placed.ticks, (margin, width - RIGHT), is_narrow)) }
            @for (time, ended) in scene.crashes(history) {
                (crash(history, time, margin + crashes::place(&placed.ticks, time, placed.width), &ended, &rows))
            }
            @for span in &scene.holds { (hold(scene, span, &spots, rows[span.row].0)) }
            @for (&op, &spot) in ops.iter().zip(&spots) { (lease(history, op, spot, &placed.ticks, (margin, width - RIGHT))) }
            (arrows::lines(&arrows, false))
            @for ((bar, label), &spot) in scene.bars.iter().zip(&labels).zip(&spots) {
                @if bar.arrival.is_some() { (arrival(label, spot)) }
                @else { (bar_of(history, bar.op, label, spot, bar.end.is_none(), cause)) }
            }
            (arrows::lines(&arrows, true))
            (arrows::labels(&arrows, &spots, height))
        }
    }
}

/// The lines below the axis, which say which of its times were not recorded.
fn caption(history: &History, width: f64) -> Vec<String> {
    #[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "a small number")]
    let characters = (width / CHARACTER) as usize;
    Ruler::of_diagram(history).caption().map_or_else(Vec::new, |caption| wrap(&caption, characters))
}

#[expect(clippy::cast_precision_loss, reason = "a small number")]
fn below(lines: usize) -> f64 {
    lines as f64 * CAPTION
}

/// The arrows between the bars at these spots. Forced ones are numbered.
fn routed(cause: &Cause, spots: &[Spot]) -> Vec<Arrow> {
    // Helper arrows come first, so that the forced ones keep clear of them.
    let helpers = cause.arrows.iter().filter(|arrow| !arrow.forced()).map(|arrow| (arrow, String::new()));
    let forced = (1..).zip(cause.arrows.iter().filter(|arrow| arrow.forced()));
    let forced = forced.map(|(number, arrow)| (arrow, format!("({number}) {}", arrow.label)));

    let mut used: Vec<usize> = Vec::new();
    let mut arrows = Vec::new();
    for (arrow, label) in helpers.chain(forced) {
        let (from, to) = arrow.ends;
        let lane = used.iter().filter(|&&bar| bar == from || bar == to).count();
        used.extend([from, to]);
        arrows.push(Arrow::new(spots[from], spots[to], lane, arrow.forced(), label, spots));
    }
    arrows
}

/// A band behind the bars of a row, for as long as a lock is held. It is open where its acquire or release is not shown.
fn hold(scene: &Scene, hold: &Hold, spots: &[Spot], row: f64) -> Html {
    let (left, right) = (spots[hold.first].left - 4.0, spots[hold.last].right + 4.0);
    let (top, bottom) = (row - 12.0 - headroom(scene.levels(hold.row) - hold.level), row + BAR + 4.0);

    let side = |is_closed: bool| number(if is_closed { bottom } else { top });
    let outline = format!(
        "M{} {} V{} H{} V{}",
        number(left),
        side(hold.has_acquire),
        number(top),
        number(right),
        side(hold.has_release)
    );

    html! {
        g .hold .in-line color=(OP_LINE) fill="currentColor" {
            rect x=(number(left)) y=(number(top)) width=(number(right - left)) height=(number(bottom - top)) fill-opacity="0.12" {}
            path d=(outline) fill="none" stroke="currentColor" stroke-width="1.5" {}
            text x=(number(f64::midpoint(left, right))) y=(number(top + 14.0)) font-size="11" font-weight="600" text-anchor="middle" {
                @if !hold.has_acquire { "… " } (hold.label) @if !hold.has_release { " …" }
            }
        }
    }
}

#[expect(clippy::cast_precision_loss, reason = "a small number")]
fn headroom(levels: usize) -> f64 {
    levels as f64 * HOLD
}

/// The arrival of a write at a replica. Its ends are round, because it is not an operation.
fn arrival(label: &str, spot: Spot) -> Html {
    html! {
        g .op .arrival {
            rect x=(number(spot.left)) y=(number(spot.top)) width=(number(spot.right - spot.left)) height=(number(BAR))
                rx=(number(BAR / 2.0)) fill=(OP) stroke=(OP_LINE) {}
            text x=(number(f64::midpoint(spot.left, spot.right))) y=(number(spot.top + 17.5)) font-size="12" fill=(INK)
                text-anchor="middle" { (label) }
        }
    }
}

/// What the object held, from change to change.
fn held(lane: &Lane, ticks: &[(f64, Option<i64>)], (margin, right): (f64, f64), is_narrow: bool) -> Html {
    let x = |time: i64| (crashes::place(ticks, time, right - margin) + margin).min(right);
    let begins: Vec<f64> =
        lane.held.iter().enumerate().map(|(i, held)| if i == 0 { margin } else { x(held.0) }).collect();
    let ends = begins.iter().copied().skip(1).chain([right]);
    let stretches: Vec<(f64, f64, &State)> =
        begins.iter().zip(ends).zip(&lane.held).map(|((&from, to), held)| (from, to, &held.1)).collect();
    html! {
        g .held {
            text .name x="4" y=(number(if is_narrow { TOP - 12.0 } else { TOP + 17.0 })) font-size="13" font-weight="700" fill=(INK) { (lane.name) }
            @for (i, &(from, to, state)) in stretches.iter().enumerate().filter(|(_, stretch)| stretch.1 > stretch.0 && *stretch.2 != State::Unknown) {
                @let text = &state.to_string();
                g {
                    title { (text) }
                    rect class=(if state.is_empty() { "none" } else if i % 2 == 0 { "even" } else { "odd" })
                        x=(number(from)) y=(number(TOP)) width=(number(to - from)) height=(number(BAR))
                        fill=(if state.is_empty() { PAPER } else if i % 2 == 0 { OP } else { GOOD_SOFT }) {}
                    text x=(number(from + 8.0)) y=(number(TOP + 17.5)) font-size="12" fill=(INK) { (within(text, to - from - 12.0)) }
                }
            }
        }
    }
}

/// As much of a text as fits.
fn within(text: &str, room: f64) -> String {
    #[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "a small number")]
    let characters = (room.max(0.0) / CHARACTER) as usize;
    let is_little = characters < 3 || matches!(text, "nothing" | "nobody");
    if is_little && plain_width(text) > characters { String::new() } else { clip(text, characters) }
}

fn points(characters: usize) -> f64 {
    #[expect(clippy::cast_precision_loss, reason = "a small number")]
    let characters = characters as f64;
    characters * CHARACTER
}

/// The upper edge of each bar, and the rows. Overlapping bars of a row are placed below each other.
fn lanes(scene: &Scene, bars: &[(f64, f64)], (mut top, row): (f64, f64)) -> (Vec<f64>, Vec<(f64, f64)>) {
    let mut tops = vec![0.0; bars.len()];
    let mut rows = Vec::new();
    for owner in 0..scene.rows.len() {
        top += headroom(scene.levels(owner));

        let mut own: Vec<usize> = (0..bars.len()).filter(|&i| scene.bars[i].row == owner).collect();
        own.sort_by(|&a, &b| bars[a].0.total_cmp(&bars[b].0).then(a.cmp(&b)));
        let mut ends: Vec<f64> = Vec::new();
        for i in own {
            let lane = ends.iter().position(|&end| end < bars[i].0).unwrap_or_else(|| {
                ends.push(0.0);
                ends.len() - 1
            });
            ends[lane] = bars[i].1;
            #[expect(clippy::cast_precision_loss, reason = "a small number")]
            let down = lane as f64 * LANE;
            tops[i] = top + down;
        }
        #[expect(clippy::cast_precision_loss, reason = "a small number")]
        let more = ends.len().saturating_sub(1) as f64 * LANE;
        rows.push((top, top + row + more - if row < ROW { 8.0 } else { 30.0 }));
        top += row + more;
    }
    (tops, rows)
}

fn bar_of(history: &History, op: OpId, label: &str, spot: Spot, open: bool, cause: &Cause) -> Html {
    let guilty = cause.guilty.contains(&op);
    let (kind, fill, line, dashes) = match (guilty, history.outcome(op)) {
        (true, _) => ("op guilty", BAD_SOFT, BAD, None),
        (_, Outcome::Info) => ("op info", OP, INFO, Some("4 3")),
        _ => ("op", OP, OP_LINE, None),
    };
    let ink = if guilty { BAD } else { INK };
    let (width, middle) = (spot.right - spot.left, spot.top + 17.5);
    let at = if open { spot.left + 9.0 } else { spot.left + width / 2.0 };
    html! {
        g class=(kind) data-op=(op) {
            title { (words(history, op)) ", operation " (op) }
            rect x=(number(spot.left)) y=(number(spot.top)) width=(number(width)) height=(number(BAR)) rx="5"
                fill=(fill) stroke=(line) stroke-dasharray=[dashes] {}
            @if open {
                path .open d={ "M" (number(spot.right - 7.0)) " " (number(spot.top + 6.0)) " l7 7 l-7 7" } fill="none" stroke=(line) {}
            }
            text x=(number(at)) y=(number(middle)) font-size="12" fill=(ink) text-anchor=(if open { "start" } else { "middle" }) { (label) }
            @if let Some(place) = history.place(op) {
                text .place x=(number(spot.left + 2.0)) y=(number(spot.top - 3.0)) font-size="10" fill=(FAINT) { (place) }
            }
            @if let Some(instead) = cause.instead.as_ref().filter(|_| guilty) {
                text .instead x=(number(spot.right.max(points(plain_width(&instead.to_string())) + 4.0))) y=(number(spot.top + BAR + 15.0)) font-size="12" font-weight="700" fill=(BAD) text-anchor="end" { (instead) }
            }
        }
    }
}

/// A dashed line below an acquire, up to the end of its lease or the edge of the picture.
fn lease(
    history: &History,
    op: OpId,
    spot: Spot,
    ticks: &[(f64, Option<i64>)],
    (left, right): (f64, f64),
) -> Html {
    let Some(until) = history.until(op).filter(|_| has_lease(history, op)) else { return html! {} };
    let shown: Vec<(f64, Option<i64>)> =
        ticks.iter().map(|&(x, time)| (x, time.map(|time| history.shown(time)))).collect();
    let is_in_sight = shown.iter().any(|tick| tick.1 >= Some(until));
    let end = if is_in_sight { left + crashes::place(&shown, until, right - left) } else { right };

    let tip = if is_in_sight { "m0 -4 v8" } else { "m-5 -4 l5 4 l-5 4" };
    html! {
        path .lease d={ "M" (number(spot.left)) " " (number(spot.top + BAR + 3.0)) " H" (number(end)) " " (tip) }
            fill="none" stroke=(MARK) stroke-width="1.5" stroke-dasharray="5 2" { title { "the lease" } }
    }
}

/// Whether an operation got a lock for a limited time.
pub(super) fn has_lease(history: &History, op: OpId) -> bool {
    history.function(op) == Function::Acquire
        && history.answer(op) != Some(false)
        && history.until(op).is_some()
}

/// A line through the rows of the processes that a crash ends.
fn crash(history: &History, time: i64, x: f64, ended: &[usize], rows: &[(f64, f64)]) -> Html {
    let ended = rows.iter().enumerate().filter(|(row, _)| ended.contains(row));
    html! {
        g .crash stroke=(BAD) stroke-width="2" stroke-dasharray="5 3" {
            title { "crash at " (history.time(time)) }
            @for (_, (top, bottom)) in ended {
                line x1=(number(x)) x2=(number(x)) y1=(number(top - 8.0)) y2=(number(bottom - 8.0)) {}
            }
        }
    }
}

/// The times below the rows, from the first one on; `//` where a long stretch is cut short.
fn axis(history: &History, ticks: &[(f64, Option<i64>)], margin: f64, width: f64, height: f64) -> Html {
    let base = ticks.iter().find_map(|tick| tick.1).unwrap_or(0);
    let ruler = Ruler::of_diagram(history);
    let mut free = 0.0;
    let mut shown: Vec<(f64, f64, String, bool)> = Vec::new();
    for &(place, time) in ticks {
        let x = place + margin;
        let text = match time {
            None => "//".to_owned(),
            Some(time) if time == base => ruler.origin(time),
            Some(time) => ruler.offset(base, time),
        };
        // A label that would run over the edge is moved inwards.
        let x_text = x.min(width - points(text.len()) + 2.0);
        let fits = x_text >= free;
        if fits {
            free = x_text + points(text.len()) + 10.0;
        }
        shown.push((x, x_text, text, fits));
    }
    html! {
        g .axis font-size="11" fill=(FAINT) {
            @for (x, x_text, text, fits) in &shown {
                line x1=(number(*x)) x2=(number(*x)) y1="26" y2=(number(height - 18.0)) stroke=(LINE) stroke-dasharray="2 4" {}
                @if *fits { text x=(number(*x_text)) y=(number(height - 5.0)) { (text) } }
            }
        }
    }
}

/// The text for readers who cannot see the picture.
fn spoken(history: &History, cause: &Cause) -> String {
    let ops: Vec<String> = cause.operations.iter().map(|&op| words(history, op)).collect();
    format!("{}. A timeline of: {}", cause.sentence, ops.join("; "))
}
