//! How often, and how badly, the reads of registers returned old values.

use crate::advice::Message;
use crate::history::{KeyId, ProcessId};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fmt;

/// How many reads of a history returned an old value.
///
/// These are measurements, not verdicts: a model may allow a counted read, by ordering two writes against real time.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize, Debug)]
#[serde(default)]
#[non_exhaustive]
pub struct Anomalies {
    /// The reads that succeeded. A successful compare-and-set is one.
    pub reads: usize,
    /// The reads whose value names one write. Rates are fractions of these.
    pub counted: usize,
    /// The other reads, by reason. They are neither good nor bad.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub uncounted: BTreeMap<Uncounted, usize>,
    /// The number of anomalies of each kind that was measured. A read can be of several kinds.
    pub counts: BTreeMap<AnomalyKind, usize>,
    /// The counts are only lower bounds, because several processes write a key, and neither times nor versions order their writes.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub lower_bounds: bool,
    /// The reads that ended before their write began, beyond the clock error. Only in a result of this run.
    #[serde(skip)]
    #[doc(hidden)]
    pub early_reads: usize,
    /// Why a kind could not be measured. The wording may change.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub unmeasured: BTreeMap<AnomalyKind, String>,
    /// Those reasons that have remedies. Only in a result of this run.
    #[serde(skip)]
    #[doc(hidden)]
    pub unmeasured_advice: BTreeMap<AnomalyKind, Message>,
    /// The first read of each kind that occurs, as its 0-based position among the operations.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub first: BTreeMap<AnomalyKind, u32>,
    /// How stale the stale reads were, if there are any.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub staleness: Option<StalenessDistribution>,
    /// The unit of the recorded times, if the recording states it: `ns`, `us`, `ms` or `s`. Dates count in `ns`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub time_unit: Option<String>,
    /// Only in a profile of this run.
    #[serde(skip)]
    #[doc(hidden)]
    pub breakdown: Breakdown,
}

impl Anomalies {
    /// The number of anomalies of a kind, if it was measured.
    #[must_use]
    pub fn count(&self, kind: AnomalyKind) -> Option<usize> {
        self.counts.get(&kind).copied()
    }

    /// The same as a fraction of the counted reads, from 0 to 1.
    #[must_use]
    pub fn rate(&self, kind: AnomalyKind) -> Option<f64> {
        Some(self.count(kind)? as f64 / self.counted as f64)
    }
}

#[doc(hidden)]
impl Anomalies {
    /// Says why a kind could not be measured.
    pub fn leave_unmeasured(&mut self, kind: AnomalyKind, why: &Message) {
        self.unmeasured.insert(kind, why.to_string());
        self.unmeasured_advice.insert(kind, why.clone());
    }

    /// Why a kind could not be measured.
    pub fn why_unmeasured(&self, kind: AnomalyKind) -> Option<Message> {
        let text = self.unmeasured.get(&kind)?;
        Some(self.unmeasured_advice.get(&kind).cloned().unwrap_or_else(|| Message::new(text)))
    }
}

/// The newer write that a read has missed.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Debug)]
#[serde(rename_all = "kebab-case")]
pub enum AnomalyKind {
    /// A successful write that ended before the read began.
    Stale,
    /// An earlier successful write of the reader.
    ReadYourWrites,
    /// What an earlier read of the reader returned.
    MonotonicReads,
    /// A successful write that a process made before a write that the reader had read.
    MonotonicWrites,
    /// What a process had read before it made a write that the reader had read.
    WritesFollowReads,
    /// A write in the causal past of the reader's earlier operations. This includes the four session guarantees.
    Causal,
}

impl AnomalyKind {
    pub const ALL: [Self; 6] = [
        Self::Stale,
        Self::ReadYourWrites,
        Self::MonotonicReads,
        Self::MonotonicWrites,
        Self::WritesFollowReads,
        Self::Causal,
    ];

    /// The name in results and in `--at-most`.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Stale => "stale",
            Self::ReadYourWrites => "read-your-writes",
            Self::MonotonicReads => "monotonic-reads",
            Self::MonotonicWrites => "monotonic-writes",
            Self::WritesFollowReads => "writes-follow-reads",
            Self::Causal => "causal",
        }
    }
}

impl fmt::Display for AnomalyKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

/// Why the value of a read does not name one write.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Debug)]
#[serde(rename_all = "kebab-case")]
pub enum Uncounted {
    /// Several writes have the value. The initial value is a write, and a delete writes `null`.
    RepeatedValue,
    /// No write that may have taken effect has the value.
    UnwrittenValue,
    /// The value was not recorded.
    NoResult,
}

/// The times from the end of the earliest write that a stale read missed to the start of that read.
///
/// They are in the unit of the recorded times. Percentiles are over the stale reads, by nearest rank.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize, Debug)]
#[non_exhaustive]
pub struct StalenessDistribution {
    /// The median.
    pub p50: f64,
    /// The 99th percentile.
    pub p99: f64,
    /// The greatest staleness.
    pub max: f64,
    /// In a profile: ascending points of the cumulative distribution, each a staleness and the number of stale reads with at most
    /// that staleness. Many reads are thinned out to a few hundred points, which include the first and the last.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub cdf: Vec<(f64, usize)>,
    /// The times are no measurements, as in a textbook figure. Reports for people leave such a staleness out.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub made_up: bool,
}

/// When and where the anomalies of a history occurred. Its size is bounded.
#[derive(Clone, Default, PartialEq, Debug)]
pub struct Breakdown {
    /// Consecutive intervals from the start of the first operation. A read belongs to the one in which it starts.
    pub over_time: Vec<ReadCounts>,
    /// The length of each interval: in the unit of the recorded times if `is_timed`, and otherwise in operations.
    pub interval: f64,
    /// Whether the history has a clock.
    pub is_timed: bool,
    /// The clients with the most anomalous reads, worst first.
    pub by_client: Vec<(ProcessId, ReadCounts)>,
    /// The keys with the most anomalous reads, worst first.
    pub by_key: Vec<(KeyId, ReadCounts)>,
}

/// Some of the counted reads.
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug)]
pub struct ReadCounts {
    /// All of them.
    pub reads: usize,
    /// Those of any kind.
    pub anomalous: usize,
    /// Those of each kind, in the order of [`AnomalyKind::ALL`].
    pub kinds: [usize; AnomalyKind::ALL.len()],
}
