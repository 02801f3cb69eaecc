//! Arrows between bars.

use super::palette::{BAD, OP_LINE, PAPER};
use maud::{Html, html};

/// A bar on the page.
#[derive(Clone, Copy, PartialEq, Debug)]
pub(super) struct Spot {
    pub(super) left: f64,
    pub(super) right: f64,
    /// Its upper edge.
    pub(super) top: f64,
    pub(super) height: f64,
}

impl Spot {
    fn middle(self) -> f64 {
        // For a bar that runs off to the right, use the part near its beginning.
        f64::midpoint(self.left, self.right.min(self.left + 160.0))
    }

    fn bottom(self) -> f64 {
        self.top + self.height
    }

    fn contains(self, (x, y): (f64, f64)) -> bool {
        self.left < x && x < self.right && self.top < y && y < self.bottom()
    }
}

/// The heads that all arrows of the page share.
pub(super) fn markers() -> Html {
    html! { svg .markers width="0" height="0" aria-hidden="true" { (heads()) } }
}

/// The heads of arrows.
pub(super) fn heads() -> Html {
    let head = |id: &str, colour: &str| {
        html! {
            marker id=(id) viewBox="0 0 8 8" refX="7" refY="4" markerWidth="8" markerHeight="8" orient="auto"
                markerUnits="userSpaceOnUse" {
                path d="M0 0.5 L8 4 L0 7.5 z" fill=(colour) {}
            }
        }
    };
    html! { defs { (head("head-forced", BAD)) (head("head-help", OP_LINE)) } }
}

/// An arrow from one bar to another.
pub(super) struct Arrow {
    way: Way,
    forced: bool,
    label: String,
}

impl Arrow {
    /// Leads around bars that stand between; `lane` keeps arrows that share an end apart.
    pub(super) fn new(from: Spot, to: Spot, lane: usize, forced: bool, label: String, bars: &[Spot]) -> Self {
        let blocks =
            |bar: &Spot| (bar.top - from.top).abs() < 1.0 && bar.left >= from.right && bar.right <= to.left;
        let way = match bars.iter().any(blocks) {
            true if same_row(from, to) && !forced => below(from, to),
            blocked => route(from, to, lane, blocked, bars),
        };
        Self { way, forced, label }
    }
}

/// The lines of the arrows, forced ones or others.
pub(super) fn lines(arrows: &[Arrow], forced: bool) -> Html {
    let (class, head) = match forced {
        true => ("arrow forced", "url(#head-forced)"),
        false => ("arrow help", "url(#head-help)"),
    };
    let (colour, width, dashes) = if forced { (BAD, "1.8", None) } else { (OP_LINE, "1.3", Some("4 3")) };
    html! {
        g class=(class) fill="none" stroke=(colour) stroke-width=(width) stroke-dasharray=[dashes] {
            @for arrow in arrows.iter().filter(|arrow| arrow.forced == forced) {
                path d=(arrow.way.path()) marker-end=(head) {}
            }
        }
    }
}

/// The labels of the arrows, drawn over all lines. Each is placed so that it covers no bar, label or other arrow, if a picture of
/// this height has such a place.
pub(super) fn labels(arrows: &[Arrow], bars: &[Spot], height: f64) -> Html {
    let mut placed: Vec<Spot> = Vec::new();
    for (i, arrow) in arrows.iter().enumerate().filter(|(_, arrow)| !arrow.label.is_empty()) {
        let others = arrows.iter().enumerate().filter(|(j, _)| *j != i).map(|(_, other)| &other.way);
        let lines: Vec<(f64, f64)> = others.flat_map(Way::points).collect();
        placed.push(arrow.way.place(&arrow.label, bars, &placed, &lines, height));
    }
    let labelled = arrows.iter().filter(|arrow| !arrow.label.is_empty());
    html! {
        g .labels font-size="11" font-weight="600" text-anchor="middle" fill=(BAD) {
            @for (arrow, spot) in labelled.zip(&placed) {
                rect x=(number(spot.left)) y=(number(spot.top)) width=(number(spot.right - spot.left)) height=(number(spot.height))
                    rx="3" fill=(PAPER) fill-opacity="0.85" {}
                text x=(number(f64::midpoint(spot.left, spot.right))) y=(number(spot.top + 10.0)) { (arrow.label) }
            }
        }
    }
}

fn same_row(from: Spot, to: Spot) -> bool {
    (from.top - to.top).abs() < 1.0
}

/// Whether all bars in other rows are above. Arrows to them leave upwards, so arrows along the row take the other side.
fn is_lowest(spot: Spot, bars: &[Spot]) -> bool {
    bars.iter().all(|bar| bar.top <= spot.top) && bars.iter().any(|bar| bar.top < spot.top)
}

/// A curve, by its ends and the two points that it bends to.
struct Way([(f64, f64); 4]);

impl Way {
    fn is_straight(&self) -> bool {
        self.0.iter().all(|point| point.1.to_bits() == self.0[0].1.to_bits())
    }

    fn path(&self) -> String {
        let [start, first, second, end] = self.0.map(|(x, y)| format!("{} {}", number(x), number(y)));
        if self.is_straight() {
            format!("M{start} L{end}")
        } else {
            format!("M{start} C{first} {second} {end}")
        }
    }

    /// A point of it, from 0, its beginning, to 1.
    fn at(&self, t: f64) -> (f64, f64) {
        let rest = 1.0 - t;
        let weights = [rest * rest * rest, 3.0 * rest * rest * t, 3.0 * rest * t * t, t * t * t];
        let sum = |of: fn(&(f64, f64)) -> f64| self.0.iter().map(of).zip(weights).map(|(a, b)| a * b).sum();
        (sum(|point| point.0), sum(|point| point.1))
    }

    /// Points along it.
    fn points(&self) -> impl Iterator<Item = (f64, f64)> {
        (0..=24).map(|step| self.at(f64::from(step) / 24.0))
    }

    /// How many of its points lie behind a bar.
    fn hidden(&self, bars: &[Spot]) -> usize {
        self.points().filter(|&point| bars.iter().any(|bar| bar.contains(point))).count()
    }

    /// Where a label stands.
    fn place(&self, label: &str, bars: &[Spot], labels: &[Spot], lines: &[(f64, f64)], height: f64) -> Spot {
        #[expect(clippy::cast_precision_loss, reason = "a small number")]
        let half = label.chars().count() as f64 * LETTER / 2.0 + 2.0;
        let downs = if self.is_straight() { [-18.0, 26.0, -30.0, 38.0] } else { [3.0, -8.0, 14.0, -19.0] };
        let spot = |(x, y): (f64, f64)| Spot { left: x - half, right: x + half, top: y - 10.0, height: 13.0 };
        let covers = |own: &Spot| {
            let hits = |other: &&Spot| {
                own.left < other.right
                    && other.left < own.right
                    && own.top < other.bottom()
                    && other.top < own.bottom()
            };
            let strikes = |&&point: &&(f64, f64)| own.contains(point);
            let outside = own.top < 0.0 || own.bottom() > height || own.left < 0.0;
            let hits = bars.iter().chain(labels).filter(hits).count();
            4 * (hits + usize::from(outside)) + lines.iter().filter(strikes).count()
        };
        let places = [0.5, 0.4, 0.6, 0.3, 0.7, 0.2, 0.8].into_iter().flat_map(|t| {
            let (x, y) = self.at(t);
            downs.map(|down| spot((x, y + down)))
        });
        places.min_by_key(covers).unwrap_or(spot((0.0, 0.0)))
    }
}

/// The width of a letter in a label.
const LETTER: f64 = 6.8;

/// Below the bars of a row.
fn below(from: Spot, to: Spot) -> Way {
    let (x0, x1, y) = (from.middle(), to.middle(), from.bottom());
    Way([(x0, y), (x0, y + 17.0), (x1, y + 17.0), (x1, y)])
}

/// The curve from bar to bar. If the row is `blocked`, the curve runs under the row or over it.
fn route(from: Spot, to: Spot, lane: usize, blocked: bool, bars: &[Spot]) -> Way {
    #[expect(clippy::cast_precision_loss, reason = "a small number")]
    let shift = [-20.0, 20.0, -48.0, 48.0, 0.0][lane % 5] + (lane / 5) as f64 * 3.0;
    let inside =
        |spot: Spot| (spot.middle() + shift).clamp(spot.left + 6.0, (spot.right - 6.0).max(spot.left + 6.0));
    let (x0, x1) = (inside(from), inside(to));
    if same_row(from, to) && to.left >= from.right && !blocked {
        let y = from.top + from.height / 2.0;
        return Way([(from.right, y), (from.right, y), (to.left, y), (to.left, y)]);
    }
    if same_row(from, to) && is_lowest(from, bars) {
        let (y, fall) = (from.bottom(), from.bottom() + 26.0 + shift.abs() / 4.0);
        return Way([(x0, y), (x0, fall), (x1, fall), (x1, y)]);
    }
    if same_row(from, to) {
        let rise = (from.top - 26.0 - shift.abs() / 4.0).max(2.0);
        return Way([(x0, from.top), (x0, rise), (x1, rise), (x1, to.top)]);
    }

    // The number of its line stands above the left end of a bar.
    let clear = |x: f64, spot: Spot| x.max(spot.left + 52.0).min(spot.right - 6.0);
    match from.top < to.top {
        true => across_rows(from, to, [(x0, from.bottom()), (clear(x1, to), to.top)], bars),
        false => across_rows(from, to, [(clear(x0, from), from.top), (x1, to.bottom())], bars),
    }
}

/// The curve between two rows that other bars hide least. An arrow that runs behind a bar seems to start there.
fn across_rows(from: Spot, to: Spot, [start, end]: [(f64, f64); 2], bars: &[Spot]) -> Way {
    let ((x0, y0), (x1, y1)) = (start, end);
    let middle = f64::midpoint(y0, y1);
    let gap = 24.0_f64.copysign(y1 - y0);
    let side = |spot: Spot, is_right: bool| {
        (if is_right { spot.right } else { spot.left }, spot.top + spot.height / 2.0)
    };
    let (exit, entry) = (side(from, x0 < x1), side(to, x1 < x0));

    // A curve that grazes a bar misleads as much as one behind it.
    let others = bars.iter().filter(|bar| ![from, to].contains(bar));
    let padded: Vec<Spot> =
        others.map(|bar| Spot { top: bar.top - 6.0, height: bar.height + 12.0, ..*bar }).collect();
    let bars = &[&padded[..], &[from, to]].concat();

    let direct = Way([start, (x0, middle), (x1, middle), end]);
    let detours = [
        // Along the first row, or the last one.
        Way([exit, (x1, exit.1), (x1, exit.1), end]),
        Way([start, (x0, entry.1), (x0, entry.1), entry]),
        // Along the gap beside one of them.
        Way([start, (x1, y0 + gap), (x1, y0), end]),
        Way([start, (x0, y1), (x0, y1 - gap), end]),
    ];
    detours
        .into_iter()
        .fold(direct, |best, way| if way.hidden(bars) < best.hidden(bars) { way } else { best })
}

/// A length, rounded to a tenth of a point.
pub(super) fn number(points: f64) -> String {
    // A page has many such numbers, and formatting a float is slow.
    #[expect(clippy::cast_possible_truncation, reason = "a page is no longer")]
    let tenths = (points * 10.0).round_ties_even() as i64;
    let (sign, whole, tenth) =
        (if tenths < 0 { "-" } else { "" }, tenths.unsigned_abs() / 10, tenths.unsigned_abs() % 10);
    if tenth == 0 { format!("{sign}{whole}") } else { format!("{sign}{whole}.{tenth}") }
}
