//! Histories against models, with their rates of anomalies. The terminal, Markdown, the page and CSV all show this table.

pub(crate) mod csv;
mod row;
pub(crate) mod terminal;

pub(crate) use row::Row;

use crate::look::{Look, Role};
use crate::mark::Mark;
use crate::notation::{count, grouped};
use crate::rates::{FEWEST_STALE, Percentile, measured_staleness, percent};
use crate::relevance::CORE;
use std::collections::BTreeSet;
use tribunal_history::anomalies::{Anomalies, AnomalyKind};
use tribunal_history::history::units;

/// The headings of a table that has no room for the names.
const ABBREVIATIONS: [(AnomalyKind, &str); 4] = [
    (AnomalyKind::ReadYourWrites, "RYW"),
    (AnomalyKind::MonotonicReads, "MR"),
    (AnomalyKind::MonotonicWrites, "MW"),
    (AnomalyKind::WritesFollowReads, "WFR"),
];

/// A cell that was not measured. It must not look like a zero.
const UNMEASURED: &str = "n/a";

/// A row for each history, in the order of the input.
#[derive(Default, Debug)]
pub(crate) struct Matrix {
    pub(crate) rows: Vec<Row>,
}

/// A heading, and a cell for each row.
pub(crate) struct Column {
    pub(crate) head: String,
    pub(crate) cells: Vec<Cell>,
}

pub(crate) type Cell = (String, Role);

impl Matrix {
    /// Whether there are histories to compare.
    pub(crate) fn compares(&self) -> bool {
        self.rows.len() > 1
    }

    /// `profiles of 12 histories`. A violation is a finding of a profile, and no failure unless its model is required.
    pub(crate) fn title(&self) -> String {
        let all = format!("profiles of {}", count(self.rows.len(), "history"));
        match self.rows.iter().filter(|row| !row.problems.is_empty()).count() {
            0 => all,
            failing => format!("{all}, {} of which did not pass", grouped(failing)),
        }
    }

    /// At most so many rows. If some must go, those with problems stay.
    pub(crate) fn at_most(&self, limit: usize) -> Self {
        let mut rows = Vec::from_iter(&self.rows);
        if rows.len() > limit {
            rows.sort_by_key(|row| row.problems.is_empty());
        }
        Self { rows: rows.into_iter().take(limit).cloned().collect() }
    }

    /// The folder or the file that all names begin with.
    pub(crate) fn common_prefix(&self) -> &str {
        let first = self.rows.first().map_or("", |row| &row.history);
        let mut prefixes = first.rmatch_indices(['/', '\\', '#']).map(|(at, _)| &first[..=at]);
        let is_common = |prefix: &&str| {
            self.rows.iter().all(|row| row.history.starts_with(prefix) && row.history != *prefix)
        };
        prefixes.find(is_common).unwrap_or_default()
    }

    /// The models of some verdicts, each once, with the core models first.
    fn models(&self, wanted: impl Fn(&row::ModelCell) -> bool) -> Vec<&str> {
        let mut models = Vec::new();
        for verdict in self.rows.iter().flat_map(|row| &row.verdicts) {
            if wanted(verdict) && !models.contains(&&*verdict.model) {
                models.push(&*verdict.model);
            }
        }
        models.sort_by_key(|&name| CORE.iter().position(|core| core.name() == name).unwrap_or(CORE.len()));
        models
    }

    fn leading_models(&self) -> Vec<&str> {
        self.models(|verdict| verdict.leads)
    }

    /// A column of marks for each leading model.
    pub(crate) fn verdicts(&self, look: &Look) -> Vec<Column> {
        let cell = |mark: Mark| (mark.sign(look).to_string(), mark.role());
        let column = |model| self.column(model, |row| cell(row.mark(model)));
        self.leading_models().into_iter().map(column).collect()
    }

    /// The marks in those columns.
    pub(crate) fn marks(&self) -> BTreeSet<Mark> {
        let models = self.leading_models();
        self.rows.iter().flat_map(|row| models.iter().map(|model| row.mark(model))).collect()
    }

    /// The counted reads and the rate of each kind, unless no history has any. A single history has room for names and counts.
    pub(crate) fn rates(&self) -> Vec<Column> {
        if self.measured().next().is_none() {
            return Vec::new();
        }

        let reads = self.measurements("reads", |anomalies| {
            let (counted, all) = (grouped(anomalies.counted), grouped(reads(anomalies)?));
            Some(if counted == all {
                (all, Role::Plain)
            } else {
                (format!("{counted} of {all}"), Role::Doubt)
            })
        });
        let kinds = AnomalyKind::ALL.map(|kind| {
            let short = ABBREVIATIONS.iter().find(|short| short.0 == kind && self.compares());
            self.measurements(short.map_or(kind.name(), |short| short.1), |anomalies| {
                Some(rate(anomalies.count(kind)?, anomalies.counted, !self.compares()))
            })
        });
        std::iter::once(reads).chain(kinds).collect()
    }

    /// The percentiles of staleness that some history has.
    pub(crate) fn staleness(&self) -> Vec<Column> {
        let shown = Percentile::ALL.into_iter().filter(|&percentile| self.has(percentile));
        shown.map(|of| self.measurements(of.name(), |anomalies| staleness(anomalies, of))).collect()
    }

    fn has(&self, percentile: Percentile) -> bool {
        self.measured().any(|anomalies| percentile.for_people(anomalies).is_some())
    }

    /// What the columns of rates and of staleness mean.
    pub(crate) fn caption(&self) -> String {
        let is_measured = self.measured().next().is_some();
        let stale =
            Vec::from_iter(self.measured().filter(|anomalies| measured_staleness(anomalies).is_some()));
        let units = Vec::from_iter(stale.iter().copied().map(unit));
        let has_percentiles = self.has(Percentile::P50);
        let has_few = stale.iter().any(|anomalies| Percentile::P50.for_people(anomalies).is_none());
        let few = format!("Percentiles need {FEWEST_STALE} stale reads.");
        let has_gaps = self.rates().iter().flat_map(|column| &column.cells).any(|cell| cell.0 == UNMEASURED);
        let names = ABBREVIATIONS.map(|(kind, short)| format!("{short}: {kind}")).join(", ") + ".";

        let sentences = [
            (
                is_measured,
                "A rate is the fraction of the counted reads that missed a newer write, which a model may allow.",
            ),
            (is_measured && self.compares(), &names),
            (has_percentiles, "p50, p99 and max are the staleness of the stale reads."),
            (has_percentiles && has_few, &few),
            (!has_percentiles && has_few, "max is the greatest staleness of a read."),
            (units.contains(&None), "A bare number is in the unit of that history's times."),
            (has_gaps, "n/a: not measured."),
        ];
        Vec::from_iter(sentences.iter().filter(|sentence| sentence.0).map(|sentence| sentence.1)).join(" ")
    }

    fn measured(&self) -> impl Iterator<Item = &Anomalies> {
        self.rows.iter().filter_map(|row| row.anomalies.as_ref())
    }

    fn measurements(&self, head: &str, cell: impl Fn(&Anomalies) -> Option<Cell>) -> Column {
        let unmeasured = || (UNMEASURED.into(), Role::Faint);
        self.column(head, |row| row.anomalies.as_ref().and_then(&cell).unwrap_or_else(unmeasured))
    }

    fn column(&self, head: &str, cell: impl Fn(&Row) -> Cell) -> Column {
        Column { head: head.into(), cells: self.rows.iter().map(cell).collect() }
    }
}

/// The number of reads, unless the count was cut short before it had found them.
fn reads(anomalies: &Anomalies) -> Option<usize> {
    (anomalies.reads > 0).then_some(anomalies.reads)
}

/// The cell of a percentile, unless the stale reads were not counted.
fn staleness(anomalies: &Anomalies, percentile: Percentile) -> Option<Cell> {
    match percentile.for_people(anomalies) {
        Some(length) => Some((duration(length, unit(anomalies)), Role::Plain)),
        None => anomalies.count(AnomalyKind::Stale).map(|_| ("-".into(), Role::Faint)),
    }
}

/// `9.4 %`, or `107 (9.4 %)` with the count.
pub(crate) fn rate(part: usize, whole: usize, with_count: bool) -> Cell {
    match part {
        0 => ("0".into(), Role::Faint),
        _ if with_count => (format!("{} ({})", grouped(part), percent(part, whole)), Role::Plain),
        _ => (percent(part, whole), Role::Plain),
    }
}

/// The nanoseconds in one unit of the recorded times, if the recording states it.
pub(crate) fn unit(anomalies: &Anomalies) -> Option<i64> {
    let name = anomalies.time_unit.as_deref()?;
    units::UNITS.into_iter().find(|unit| unit.0 == name).map(|unit| unit.1)
}

/// A recorded length of time to three digits in the unit that fits it, or as it is if its unit is unknown.
pub(crate) fn duration(length: f64, unit: Option<i64>) -> String {
    let Some(unit) = unit else { return length.to_string() };
    let nanoseconds = length * unit as f64;
    let (name, size) = units::fitting(nanoseconds as i64);

    let number = nanoseconds / size as f64;
    let scale = 10_f64.powi(2 - number.log10().clamp(0.0, 2.0) as i32);
    format!("{} {name}", (number * scale).round() / scale)
}
