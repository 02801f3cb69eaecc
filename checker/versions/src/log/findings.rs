//! Collects findings: the first of each kind, and how many there are.

use super::{Anomaly, FirstAnomaly, Record, Value};
use std::collections::BTreeMap;

#[derive(Default)]
pub(super) struct Findings(BTreeMap<Anomaly, FirstAnomaly>);

impl Findings {
    pub(super) fn add(
        &mut self,
        anomaly: Anomaly,
        operations: &[usize],
        record: Record,
        before: Option<Value>,
    ) {
        let new = || FirstAnomaly {
            anomaly,
            operations: operations.to_vec(),
            partition: record.partition,
            offset: record.offset,
            value: record.value,
            before,
            count: 0,
        };
        self.0.entry(anomaly).or_insert_with(new).count += 1;
    }

    /// The most serious first.
    pub(super) fn into_sorted(self) -> Vec<FirstAnomaly> {
        self.0.into_values().collect()
    }
}
