//! Counts of anomalies in words.

use crate::notation::count;
use tribunal_history::anomalies::{Anomalies, Uncounted};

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
        _ => "not recorded",
    });
    let reasons = Vec::from_iter(reasons).join(", or ");

    let reads = anomalies.reads.saturating_sub(anomalies.counted);
    (reads > 0)
        .then(|| format!("{} cannot be counted, because the value was {reasons}", count(reads, "read")))
}
