//! An anomaly of a log with offsets, with partitions and values by their text.

use super::{ids, numbers};
use serde::{Deserialize, Serialize};
use tribunal_history::history::OpId;
use tribunal_versions::log::{Anomaly, FirstAnomaly, Log};

/// The fields are those of a [`FirstAnomaly`].
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, Debug)]
pub struct LogBreach {
    pub anomaly: String,
    pub operations: Vec<OpId>,
    pub partition: String,
    pub offset: Option<i64>,
    /// The record; for a fetched offset, the consumer group.
    pub value: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub before: Option<String>,
    /// The number of anomalies of this kind in the whole log, if they were counted.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub count: Option<usize>,
    /// Two polls of one consumer, which went past a lost record.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub passed: Option<[OpId; 2]>,
}

impl LogBreach {
    pub fn of(log: &Log, finding: &FirstAnomaly) -> Self {
        Self {
            anomaly: finding.anomaly.name().to_owned(),
            operations: ids(&finding.operations),
            partition: log.partition(finding.partition),
            offset: finding.offset,
            value: log.value(finding.value),
            before: finding.before.map(|before| log.value(before)),
            count: Some(finding.count).filter(|&count| count > 1),
            passed: None,
        }
    }

    /// The finding that it claims, if the log has all that it names.
    pub fn finding(&self, log: &Log) -> Option<FirstAnomaly> {
        let before = match &self.before {
            Some(before) => Some(log.find_value(before)?),
            None => None,
        };

        Some(FirstAnomaly {
            anomaly: Anomaly::ALL.into_iter().find(|anomaly| anomaly.name() == self.anomaly)?,
            operations: numbers(&self.operations, log.len())?,
            partition: log.find_partition(&self.partition)?,
            offset: self.offset,
            value: log.find_value(&self.value)?,
            before,
            count: self.count.unwrap_or(1),
        })
    }
}
