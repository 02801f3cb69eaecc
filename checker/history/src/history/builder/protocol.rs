//! Protocol data in a history: a whole log, or the logical times of operations.

use super::{HistoryBuilder, Micro, Operation};
use crate::history::{Function, History, OpId, Stamp, Value};
use std::sync::Arc;
use tribunal_protocols::{Log, NONE};

#[doc(hidden)]
impl HistoryBuilder {
    /// The logical times of an operation, to be filled in.
    pub fn stamp_mut(&mut self, op: OpId) -> &mut Stamp {
        self.details.stamps.of_mut(op)
    }
}

#[doc(hidden)]
impl History {
    /// The log of a protocol as a history. Each event has an operation of the same number, which records only who and where.
    #[must_use]
    pub fn of_protocol(log: Log) -> Self {
        let mut builder = HistoryBuilder::new();
        let name = |process| builder.process_text(log.process_name(process));
        let processes: Vec<_> = (0..log.process_count().max(1) as u32).map(name).collect();
        let nothing = [Micro::new(Function::Echo, builder.anonymous_key(), Value::NULL)];
        for event in log.ids() {
            let process = processes[if log[event].process == NONE { 0 } else { log[event].process as usize }];
            let operation = Operation::new(process, Function::Echo, &nothing);
            builder.append(OpId(event), &Operation { line: log[event].line.into(), ..operation });
        }
        builder.finish().expect("operations without times fit together").with_protocol(log)
    }

    /// The same history with the schedule that it was made from. Transaction `i` of the schedule is operation `i`.
    #[must_use]
    pub fn with_protocol(mut self, log: Log) -> Self {
        self.run.protocol = Some(Arc::new(log));
        self
    }

    /// The log of a protocol, or the schedule, that this history stands for.
    #[must_use]
    pub fn protocol(&self) -> Option<&Log> {
        self.run.protocol.as_deref()
    }

    /// Whether it is the log of a protocol and nothing else. A schedule is a history of transactions, too.
    #[must_use]
    pub fn is_protocol(&self) -> bool {
        self.protocol().is_some_and(|log| !log.is_schedule())
    }

    /// The operations that stand for some events, each once. Without a log, events are operations.
    #[must_use]
    pub fn ops_of_events(&self, events: &[u32]) -> Vec<OpId> {
        let schedule = self.protocol().filter(|log| log.is_schedule());
        let op = |&event: &u32| {
            schedule.map_or(Some(event), |log| log.ids().contains(&event).then(|| log[event].process))
        };
        let mut seen = rustc_hash::FxHashSet::default();
        events
            .iter()
            .filter_map(op)
            .map(OpId)
            .filter(|&op| op.index() < self.len() && seen.insert(op))
            .collect()
    }

    /// The logical times of an operation.
    #[must_use]
    pub fn stamp(&self, op: OpId) -> Stamp {
        self.details.stamps.0.get(op.index()).copied().unwrap_or_default()
    }

    /// Whether some operation has a vector clock.
    #[must_use]
    pub fn has_vector_clocks(&self) -> bool {
        self.details.stamps.0.iter().any(|stamp| stamp.clock.is_some())
    }

    /// Whether some transaction has a commit timestamp.
    #[must_use]
    pub fn has_timestamps(&self) -> bool {
        self.details.stamps.0.iter().any(|stamp| stamp.commit.is_some())
    }
}
