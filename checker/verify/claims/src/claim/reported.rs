//! Claims about what a system reports itself: revisions, offsets, tails, versions, timestamps, and the events of a protocol.

pub(crate) mod log;
pub(crate) mod series;
pub(crate) mod store;
pub(crate) mod stream;

use super::At;
use log::LogBreach;
use serde::{Deserialize, Serialize};
use series::Timeline;
use store::StoreBreach;
use stream::StreamBreach;
use tribunal_history::history::{Datum, History, OpId};
use tribunal_protocols::reason::Reason;

/// A contradiction among the numbers or events that were reported, or a row of them.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, Debug)]
#[serde(tag = "of", rename_all = "kebab-case")]
pub enum Reported {
    Store(StoreBreach),
    Log(LogBreach),
    Stream(StreamBreach),
    /// The operations, or the events of a revision, contradict what is certain about a store, a log or a stream.
    Contradiction {
        operations: Vec<OpId>,
        position: i64,
    },
    Versions(VersionClash),
    Timestamps(TimestampBreach),
    /// The first event breaks the promise of this name.
    Protocol {
        promise: String,
        events: Vec<u32>,
        why: Reason,
    },
    /// The recorder found the response to the operation impossible, and gave this reason.
    Impossible {
        operation: OpId,
        reason: String,
    },
    Timeline(Timeline),
}

/// The versions of two operations contradict each other.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, Debug)]
pub struct VersionClash {
    /// Two operations with their versions.
    pub first: (OpId, RecordedVersion),
    pub second: (OpId, RecordedVersion),
    #[serde(flatten)]
    pub fault: VersionFault,
}

/// A version as it was recorded.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, Debug)]
#[serde(untagged)]
pub enum RecordedVersion {
    Integer(i64),
    /// In a history whose versions are not all plain integers.
    Text(String),
}

impl RecordedVersion {
    /// What a version of this history stands for.
    #[must_use]
    pub fn of(history: &History, version: i64) -> Self {
        history.version_ranks().map_or(Self::Integer(version), |ranks| Self::Text(ranks.text(version)))
    }
}

#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, Debug)]
#[serde(tag = "fault", rename_all = "kebab-case")]
pub enum VersionFault {
    /// Both made their version, and it is the same.
    Same,
    /// The first ended before the second began, but its version comes after the second's.
    RealTime,
    /// Nobody can have made this version, which lies between theirs.
    Skipped { version: RecordedVersion },
}

/// A transaction breaks the promise of this name about the timestamps of its store.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, Debug)]
pub struct TimestampBreach {
    pub promise: String,
    pub operation: OpId,
    #[serde(flatten)]
    pub fault: TimestampFault,
}

#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, Debug)]
#[serde(tag = "fault", rename_all = "kebab-case")]
pub enum TimestampFault {
    /// Its commit timestamp is less than its start timestamp.
    Backwards,
    /// Another transaction committed a write of a key that it uses, while it ran or at the same timestamp.
    Conflict {
        write: At,
    },
    /// A step read what only a later transaction committed.
    TooEarly {
        step: usize,
        writer: OpId,
    },
    Misread(Misread),
    /// It began after `earlier` had ended, but its timestamp puts it first.
    RealTime {
        earlier: OpId,
    },
}

/// A read differs from what the transactions before its timestamp left.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, Debug)]
pub struct Misread {
    pub step: usize,
    /// For a scan: the row that is wrong.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub row: Option<String>,
    /// The value or the count that it should find. Null for a row that it should not find.
    pub right: Datum,
    /// The transaction that left that value.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub writer: Option<OpId>,
}

fn ids(operations: &[usize]) -> Vec<OpId> {
    operations.iter().map(|&op| OpId::from_index(op)).collect()
}

/// The numbers of operations, if they are all below `len`.
pub(crate) fn numbers(operations: &[OpId], len: usize) -> Option<Vec<usize>> {
    operations.iter().map(|op| Some(op.index()).filter(|&number| number < len)).collect()
}
