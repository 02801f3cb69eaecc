//! Counts of anomalies in words.

use crate::notation::{count, grouped};
use crate::note::limit_in_words;
use tribunal_base::limits::Stop;
use tribunal_history::anomalies::{Anomalies, AnomalyKind, StalenessDistribution, Uncounted};
use tribunal_history::history::{Function, History};

/// With fewer stale reads, a percentile is just one of them, and people get only the greatest staleness.
pub(crate) const FEWEST_STALE: usize = 10;

/// A percentile of staleness that reports show, and that `--at-most` can bound.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Percentile {
    P50,
    P99,
    Max,
}

impl Percentile {
    pub const ALL: [Self; 3] = [Self::P50, Self::P99, Self::Max];

    pub fn name(self) -> &'static str {
        match self {
            Self::P50 => "p50",
            Self::P99 => "p99",
            Self::Max => "max",
        }
    }

    pub fn of(self, staleness: &StalenessDistribution) -> f64 {
        match self {
            Self::P50 => staleness.p50,
            Self::P99 => staleness.p99,
            Self::Max => staleness.max,
        }
    }

    /// Its value, if that tells people anything.
    pub(crate) fn for_people(self, anomalies: &Anomalies) -> Option<f64> {
        let staleness = measured_staleness(anomalies)?;
        if self != Self::Max && anomalies.count(AnomalyKind::Stale)? < FEWEST_STALE {
            return None;
        }
        Some(self.of(staleness))
    }
}

/// The staleness, unless the times are made up.
pub(crate) fn measured_staleness(anomalies: &Anomalies) -> Option<&StalenessDistribution> {
    anomalies.staleness.as_ref().filter(|staleness| !staleness.made_up)
}

/// A fraction as `9.4 %`. Only none is `0 %`, and only all is `100 %`.
pub fn percent(part: usize, whole: usize) -> String {
    match 100.0 * part as f64 / whole as f64 {
        _ if part == 0 => "0 %".into(),
        _ if part == whole => "100 %".into(),
        ..0.1 => "<0.1 %".into(),
        percent if percent > 99.9 => ">99.9 %".into(),
        percent => format!("{percent:.1} %"),
    }
}

/// The sentence about the reads that could not be counted, if there are any.
pub fn uncounted(anomalies: &Anomalies) -> Option<String> {
    let reasons = anomalies.uncounted.keys().map(|reason| match reason {
        Uncounted::RepeatedValue => "written more than once",
        Uncounted::UnwrittenValue => "never written",
        Uncounted::NoResult => "not recorded",
    });
    let reasons = Vec::from_iter(reasons).join(", or ");

    let reads = anomalies.reads.saturating_sub(anomalies.counted);
    (reads > 0)
        .then(|| format!("{} cannot be counted, because the value was {reasons}", count(reads, "read")))
}

/// The sentence about counts that may be too low, if these are such.
pub fn lower_bounds(anomalies: &Anomalies) -> Option<String> {
    let sentence = "the counts are lower bounds, because neither times nor versions order the writes of different processes";
    anomalies.lower_bounds.then(|| sentence.into())
}

/// `107 of 1,135 reads (9.4 %) miss the client's own write`, for those of the kinds that occur.
pub fn sentence(anomalies: &Anomalies, kinds: &[AnomalyKind], history: &History) -> Option<String> {
    let mut parts = Vec::new();
    for &kind in kinds {
        let Some(found) = anomalies.count(kind).filter(|&found| found > 0) else { continue };
        let rate = percent(found, anomalies.counted);

        let subject = if !parts.is_empty() {
            format!("{} ({rate})", grouped(found))
        } else if history
            .ops()
            .any(|op| history.function(op) == Function::Cas && history.answer(op) == Some(false))
        {
            // The verdict's line counts a mismatched cas as a read, so this total needs a name of its own.
            format!("{} of {} ({rate})", grouped(found), count(anomalies.counted, "counted read"))
        } else {
            format!("{} of {} ({rate})", grouped(found), count(anomalies.counted, "read"))
        };
        parts.push(format!("{subject} {}", predicate(kind, found)));
    }

    let rest = uncounted(anomalies).map(|rest| format!("; another {rest}")).unwrap_or_default();
    let at_least = if anomalies.lower_bounds { "at least " } else { "" };
    (!parts.is_empty()).then(|| format!("{at_least}{}{rest}", parts.join(", ")))
}

fn predicate(kind: AnomalyKind, reads: usize) -> String {
    let (are, miss) = if reads == 1 { ("is", "misses") } else { ("are", "miss") };
    match kind {
        AnomalyKind::Stale => format!("{are} stale"),
        AnomalyKind::ReadYourWrites => format!("{miss} the client's own write"),
        AnomalyKind::MonotonicReads => format!("{miss} a write that the client had read"),
        AnomalyKind::MonotonicWrites => format!("{miss} an earlier write of an observed writer"),
        AnomalyKind::WritesFollowReads => format!("{miss} what an observed writer had read"),
        AnomalyKind::Causal => format!("{miss} a write in the client's causal past"),
    }
}

/// Why nothing was measured, if a limit has ended the count.
pub fn stopped(stop: Stop) -> String {
    format!("the count was cut short ({})", limit_in_words(stop.reason()))
}
