//! A line chart that can stand in a paper.
//!
//! All its style is in attributes, and it has its own white ground and legend, so the saved SVG needs nothing of the page. Series
//! differ in dashes and markers as well as in colour.

use super::arrows::number;
use super::palette::{INK, LINE, PAPER};
use crate::text::{clip, width};
use maud::{Html, html};

const WIDTH: f64 = 520.0;

/// The edges of the plot.
const LEFT: f64 = 58.0;
const RIGHT: f64 = WIDTH - 24.0;
const TOP: f64 = 14.0;
const BOTTOM: f64 = 250.0;

/// The legend: where it begins, the height of a row, the room for the sample of a line, and for a letter.
const LEGEND: f64 = BOTTOM + 62.0;
const ROW: f64 = 18.0;
const SAMPLE: f64 = 50.0;
const LETTER: f64 = 7.0;

/// After Okabe and Ito, without the colours that are pale in grey.
const COLOURS: [&str; 6] = ["#000000", "#0072b2", "#d55e00", "#007a5a", "#a8508a", "#946500"];
const DASHES: [&str; 5] = ["none", "7 3", "2 2", "8 2 2 2", "4 4"];

/// Paths from the centre: a circle, a square, a triangle, a diamond, and two more triangles.
const MARKERS: [&str; 6] = [
    "m-3.5 0a3.5 3.5 0 1 0 7 0a3.5 3.5 0 1 0-7 0z",
    "m-3-3h6v6h-6z",
    "m0-4.5l4 7.5h-8z",
    "m0-4.5l4 4.5l-4 4.5l-4-4.5z",
    "m0 4.5l4-7.5h-8z",
    "m4.5 0l-7.5 4v-8z",
];

/// The most series of a chart. No two of them have the same marker and dashes.
pub(super) const STYLES: usize = MARKERS.len() * DASHES.len();

/// About so many markers stand on a line.
const MARKED: usize = 6;

pub(super) struct Chart {
    /// Also the name of the saved file.
    pub(super) title: &'static str,
    pub(super) caption: String,
    pub(super) x: Axis,
    pub(super) y: Axis,
    /// Each value holds until the next point.
    pub(super) has_steps: bool,
    pub(super) series: Vec<Series>,
}

pub(super) struct Series {
    pub(super) label: String,
    /// Below [`STYLES`].
    pub(super) style: usize,
    /// `None` breaks the line.
    pub(super) points: Vec<Option<(f64, f64)>>,
}

pub(super) struct Axis {
    /// With the unit.
    label: String,
    /// At least two, ascending. The first and the last are the ends.
    ticks: Vec<f64>,
    is_logarithmic: bool,
}

impl Axis {
    /// From zero to a round number that is at least `max`.
    pub(super) fn linear(label: String, max: f64) -> Self {
        const STEPS: f64 = 6.0;

        let max = if max.is_normal() { max.abs() } else { 1.0 };
        let power = 10_f64.powf((max / STEPS).log10().floor());
        let step =
            power * [1.0, 2.0, 5.0].into_iter().find(|times| times * power * STEPS >= max).unwrap_or(10.0);

        let ticks = (0..=(max / step).ceil() as u8).map(|tick| f64::from(tick) * step).collect();
        Self { label, ticks, is_logarithmic: false }
    }

    /// Between the powers of ten around two positive numbers.
    pub(super) fn logarithmic(label: String, min: f64, max: f64) -> Self {
        let low = i32::from(min.log10().floor() as i8);
        let decades = (i32::from(max.log10().ceil() as i8) - low).max(1);
        let step = 1 + decades / 9;

        let powers = (low..low + decades + step).step_by(step as usize);
        Self { label, ticks: powers.map(|power| 10_f64.powi(power)).collect(), is_logarithmic: true }
    }

    /// The coordinate of a value, given those of the ends.
    fn place(&self, value: f64, from: f64, to: f64) -> f64 {
        let ends = [self.ticks[0], self.ticks[self.ticks.len() - 1], value];
        let [low, high, value] = if self.is_logarithmic { ends.map(f64::log10) } else { ends };
        from + (to - from) * ((value - low) / (high - low)).clamp(0.0, 1.0)
    }
}

impl Chart {
    pub(super) fn draw(&self) -> Html {
        let (legend, height) = self.legend();
        html! {
            figure .chart {
                div .bar { h3 { (self.title) } button .save hidden { "Save as SVG" } }
                svg viewBox={ "0 0 " (WIDTH) " " (height) } width=(WIDTH) height=(height) role="img" aria-label=(self.title)
                    font-family="Helvetica, Arial, sans-serif" font-size="13" fill=(INK) {
                    desc { (self.caption) }
                    rect width=(WIDTH) height=(height) fill=(PAPER) {}
                    (self.axes())
                    @for series in &self.series { (self.line(series)) }
                    (legend)
                }
                figcaption .faint { (self.caption) }
            }
        }
    }

    fn axes(&self) -> Html {
        html! {
            @for &tick in &self.x.ticks {
                @let x = number(self.x.place(tick, LEFT, RIGHT));
                path d={ "M" (x) " " (TOP) "V" (BOTTOM + 4.0) } stroke=(LINE) {}
                text x=(x) y=(BOTTOM + 19.0) text-anchor="middle" { (tick_label(tick)) }
            }
            @for &tick in &self.y.ticks {
                @let y = self.y.place(tick, BOTTOM, TOP);
                path d={ "M" (LEFT - 4.0) " " (number(y)) "H" (RIGHT) } stroke=(LINE) {}
                text x=(LEFT - 8.0) y=(number(y + 4.5)) text-anchor="end" { (tick_label(tick)) }
            }
            path d={ "M" (LEFT) " " (TOP) "V" (BOTTOM) "H" (RIGHT) } fill="none" stroke=(INK) {}
            text x=(LEFT.midpoint(RIGHT)) y=(BOTTOM + 39.0) text-anchor="middle" { (self.x.label) }
            text transform="rotate(-90)" x=(-TOP.midpoint(BOTTOM)) y="16" text-anchor="middle" { (self.y.label) }
        }
    }

    fn line(&self, series: &Series) -> Html {
        // Each series has its markers at other points, so that lines which coincide can still be told apart.
        let stride = series.points.len().div_ceil(MARKED).max(1);
        let offset = series.style * stride.div_ceil(self.series.len()) % stride;
        let (mut path, mut marked) = (String::new(), Vec::new());

        for part in series.points.split(Option::is_none) {
            for (index, &(x, y)) in part.iter().flatten().enumerate() {
                let point = (self.x.place(x, LEFT, RIGHT), self.y.place(y, BOTTOM, TOP));
                let (x, y) = (number(point.0), number(point.1));
                path += &match (index, self.has_steps) {
                    (0, true) => format!("M{x} {BOTTOM}V{y}"),
                    (0, false) => format!("M{x} {y}"),
                    (_, true) => format!("H{x}V{y}"),
                    (_, false) => format!("L{x} {y}"),
                };
                marked.extend((index % stride == offset % part.len()).then_some(point));
            }
        }
        html! { g .series { (styled(series.style, &path, &marked)) } }
    }

    /// The legend, in as many columns as fit, and the height of the chart with it.
    fn legend(&self) -> (Html, f64) {
        let labels = Vec::from_iter(self.series.iter().map(|series| clip(&series.label, 64)));
        let column =
            SAMPLE + LETTER * (labels.iter().map(|label| width(label)).max().unwrap_or(0) + 2) as f64;
        let columns = ((WIDTH / column) as usize).clamp(1, labels.len().max(1));
        let rows = labels.len().div_ceil(columns);
        let left = ((WIDTH - columns as f64 * column) / 2.0).clamp(4.0, LEFT);

        let legend = html! {
            @for (index, (series, label)) in self.series.iter().zip(&labels).enumerate() {
                @let (x, y) = (left + (index / rows) as f64 * column, LEGEND + (index % rows) as f64 * ROW);
                (styled(series.style, &format!("M{} {y}h44", number(x)), &[(x + 22.0, y)]))
                text x=(number(x + SAMPLE)) y=(y + 4.0) font-size="12" { (label) }
            }
        };
        (legend, LEGEND + rows as f64 * ROW)
    }
}

/// A line and its markers.
fn styled(style: usize, path: &str, marked: &[(f64, f64)]) -> Html {
    let round = style / MARKERS.len();
    let colour = COLOURS[(style + 3 * round) % COLOURS.len()];
    let fill = if (style + round).is_multiple_of(2) { colour } else { PAPER };
    let marker =
        |&(x, y): &(f64, f64)| format!("M{} {}{}", number(x), number(y), MARKERS[style % MARKERS.len()]);

    html! {
        path d=(path) fill="none" stroke=(colour) stroke-width="1.4" stroke-dasharray=(DASHES[style % DASHES.len()]) {}
        path d=(marked.iter().map(marker).collect::<String>()) fill=(fill) stroke=(colour) stroke-width="1.2" {}
    }
}

/// A round number. Single precision drops the error of its multiplication.
fn tick_label(tick: f64) -> String {
    let tick = tick as f32;
    if tick == 0.0 || (1e-3..1e7).contains(&tick) { tick.to_string() } else { format!("{tick:e}") }
}
