//! The charts and tables of anomalies: how stale reads were, when, and at which clients and keys.

use super::chart::{Axis, Chart, STYLES, Series};
use crate::matrix::{Matrix, duration, rate, unit};
use crate::notation::{clip, count, grouped, process};
use crate::rates::measured_staleness;
use maud::{Html, html};
use tribunal_history::anomalies::{Anomalies, AnomalyKind, ReadCounts, StalenessDistribution};
use tribunal_history::history::{History, units};

/// The axis of staleness is logarithmic if its end is this many times some median.
const SPREAD: f64 = 30.0;

/// A rate over few reads is mostly noise. So intervals are merged until they average this many reads, or only this many are left.
const READS: usize = 50;
const INTERVALS: usize = 10;

/// The distribution of staleness in one history.
struct Curve<'a> {
    label: String,
    staleness: &'a StalenessDistribution,
    unit: Option<i64>,
}

/// The staleness of all histories. Those that do not state their unit cannot share an axis with the others.
pub(super) fn staleness(matrix: &Matrix) -> Html {
    let prefix = matrix.common_prefix().len();
    let curves = matrix.rows.iter().filter_map(|row| {
        let anomalies = row.anomalies.as_ref()?;
        let staleness = measured_staleness(anomalies)?;
        let name = row.history[prefix..].trim_end_matches(".jsonl");
        let label = format!("{} (n = {})", clip(name, 48), grouped(staleness.cdf.last()?.1));
        Some(Curve { label, staleness, unit: unit(anomalies) })
    });
    let (stated, unstated): (Vec<_>, Vec<_>) = curves.partition(|curve| curve.unit.is_some());
    let counts = matrix.rows.iter().filter_map(|row| row.anomalies.as_ref()?.count(AnomalyKind::Stale));
    let without = matrix.rows.len() - counts.filter(|&stale| stale > 0).count();

    html! {
        @for curves in [stated, unstated] {
            @if !curves.is_empty() { (distributions(&curves, without).draw()) }
        }
    }
}

fn distributions(all: &[Curve<'_>], without: usize) -> Chart {
    let curves = &all[..all.len().min(STYLES)];
    let has_unit = curves[0].unit.is_some();
    let factor = |curve: &Curve<'_>| curve.unit.unwrap_or(1) as f64;
    let least = |of: fn(&StalenessDistribution) -> f64| {
        curves.iter().map(|curve| of(curve.staleness) * factor(curve)).fold(f64::INFINITY, f64::min)
    };
    let (min, median) = (least(|staleness| staleness.cdf[0].0), least(|staleness| staleness.p50));
    let max = curves.iter().map(|curve| curve.staleness.max * factor(curve)).fold(0.0, f64::max);

    let (name, size) = axis_unit(has_unit.then_some(max));
    let x = if min > 0.0 && max > SPREAD * median {
        Axis::logarithmic(format!("Staleness ({name}, log scale)"), min / size, max / size)
    } else {
        Axis::linear(format!("Staleness ({name})"), max / size)
    };

    let series = curves.iter().enumerate().map(|(style, curve)| {
        let cdf = &curve.staleness.cdf;
        let stale = cdf[cdf.len() - 1].1 as f64;
        let point =
            |&(at, reads): &(f64, usize)| Some((at * factor(curve) / size, 100.0 * reads as f64 / stale));
        Series { label: curve.label.clone(), style, points: cdf.iter().map(point).collect() }
    });

    let mut caption =
        "The time from the end of the earliest missed write to the start of the read, over n stale reads."
            .to_owned();
    if !has_unit && curves.len() > 1 {
        caption += " These histories state no unit, so their curves are comparable only if they share one.";
    }
    if without > 0 {
        caption += &format!(" No stale read was counted in {}.", count(without, "other history"));
    }
    if all.len() > curves.len() {
        caption += &format!(" Only the first {STYLES} of {} are drawn.", count(all.len(), "curve"));
    }

    let y = Axis::linear("Stale reads, cumulative (%)".into(), 100.0);
    Chart { title: "Staleness", caption, x, y, has_steps: true, series: series.collect() }
}

/// The name and the size of the unit for an axis of so many nanoseconds, if that is known.
fn axis_unit(nanoseconds: Option<f64>) -> (&'static str, f64) {
    let (name, size) =
        nanoseconds.map_or(("unit of the recorded times", 1), |all| units::fitting(all as i64));
    (if name == "us" { "µs" } else { name }, size as f64)
}

/// The kinds that occur, each with its place in [`ReadCounts::kinds`].
fn occurring(anomalies: &Anomalies) -> impl Iterator<Item = (usize, AnomalyKind)> {
    AnomalyKind::ALL.into_iter().enumerate().filter(|&(_, kind)| anomalies.count(kind) > Some(0))
}

/// The charts and tables of one history, which is the row of `matrix`. Without an anomaly there are none.
pub(super) fn of_history(anomalies: &Anomalies, matrix: &Matrix, history: &History) -> Html {
    let breakdown = &anomalies.breakdown;
    let clients = breakdown.by_client.iter().map(|&(id, counts)| (process(history, id), counts));
    let key = |id| history.values().plain(history.key_name(id)).into_owned();
    let keys = breakdown.by_key.iter().map(|&(id, counts)| (key(id), counts));

    html! {
        @if occurring(anomalies).next().is_some() && !breakdown.over_time.is_empty() {
            div .charts { (over_time(anomalies).draw()) (staleness(matrix)) }
            div .tables {
                (table("client", history.process_count(), &Vec::from_iter(clients), anomalies))
                (table("key", history.key_count(), &Vec::from_iter(keys), anomalies))
            }
        }
    }
}

fn over_time(anomalies: &Anomalies) -> Chart {
    let breakdown = &anomalies.breakdown;
    let intervals = breakdown.over_time.len();
    let merged = intervals.div_ceil((anomalies.counted / READS).max(INTERVALS));
    let length = breakdown.interval * merged as f64;

    let (label, step, length) = if breakdown.is_timed {
        let nanoseconds = unit(anomalies).map(|unit| breakdown.interval * unit as f64);
        let (name, size) = axis_unit(nanoseconds.map(|each| each * intervals as f64));
        let step = nanoseconds.unwrap_or(breakdown.interval) / size;
        (format!("Time since the first operation ({name})"), step, duration(length, unit(anomalies)))
    } else {
        ("Position in the input (operations)".into(), breakdown.interval, count(length as usize, "operation"))
    };

    let series = Vec::from_iter(occurring(anomalies).map(|(style, kind)| {
        let points = breakdown.over_time.chunks(merged).enumerate().map(|(index, parts)| {
            let reads: usize = parts.iter().map(|part| part.reads).sum();
            let anomalous: usize = parts.iter().map(|part| part.kinds[style]).sum();
            let middle = (index * merged) as f64 + parts.len() as f64 / 2.0;
            (reads > 0).then(|| (middle * step, 100.0 * anomalous as f64 / reads as f64))
        });
        Series { label: kind.to_string(), style, points: points.collect() }
    }));
    let rates = series.iter().flat_map(|series| series.points.iter().flatten()).map(|point| point.1);

    Chart {
        title: "Anomalies over time",
        caption: format!(
            "Of the counted reads that began in each interval of {length}. A gap has no such read."
        ),
        x: Axis::linear(label, step * intervals as f64),
        y: Axis::linear("Anomalous reads (%)".into(), rates.fold(0.0, f64::max)),
        has_steps: false,
        series,
    }
}

/// The worst of `all` clients or keys.
fn table(what: &str, all: usize, worst: &[(String, ReadCounts)], anomalies: &Anomalies) -> Html {
    html! {
        div .scroll {
            h3 { "By " (what) }
            @if worst.len() < all { span .faint { " the " (worst.len()) " of " (grouped(all)) " with the most anomalies" } }
            table .matrix aria-label={ "Anomalies by " (what) } {
                thead {
                    tr {
                        th scope="col" { (what) } th scope="col" { "reads" }
                        @for (_, kind) in occurring(anomalies) { th scope="col" { (kind) } }
                    }
                }
                tbody {
                    @for (name, counts) in worst {
                        tr {
                            th scope="row" { (clip(name, 40)) } td { (grouped(counts.reads)) }
                            @for (place, _) in occurring(anomalies) { td { (rate(counts.kinds[place], counts.reads, false).0) } }
                        }
                    }
                }
            }
        }
    }
}
