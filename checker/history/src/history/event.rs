//! What a history records besides operations: crashes, annotations, replica logs, unknown fields.

mod clock;
mod stamps;

pub use clock::{Clock, units};
pub(super) use stamps::Stamps;
pub use stamps::{Stamp, Timestamp};

use super::ids::{OpId, ProcessId, ReplicaId};

/// Something that happened beside the operations.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Event {
    /// What happened.
    pub kind: EventKind,
    /// The number of operation lines before it.
    pub position: u32,
    /// When, on the clock of the operations; `None` where it was not recorded.
    pub time: Option<i64>,
}

/// The kinds of events.
#[derive(Clone, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub enum EventKind {
    /// Every process crashed: operations in flight are indeterminate.
    Crash,
    /// One process crashed; it may come back under its name.
    ProcessCrash(ProcessId),
    /// A replica crashed: operations in flight there are indeterminate.
    ReplicaCrash(ReplicaId),
    /// A remark for reports, such as a fault that a nemesis caused. The text is as in the input.
    Annotation(Box<str>),
}

/// A line of a replica's log: writes it applied, in this order, after those of its earlier lines.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct LogLine {
    /// Where they were applied.
    pub replica: ReplicaId,
    /// The number of operation lines before it. Reads at the replica with a smaller id came earlier.
    pub position: u32,
    /// The writes. In a figure with a line for each replica, they may come after this position.
    pub writes: Vec<OpId>,
}

/// What is needed to check a line of a replica's log when the history is complete.
#[derive(Clone, Debug)]
pub(super) struct LogOrigin {
    /// The 1-based line of the input.
    pub(super) line: u64,
    /// It may name writes after its position.
    pub(super) ahead: bool,
}
