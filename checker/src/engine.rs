//! The engine: it takes a history, a model and limits, and returns a verdict with its evidence.

mod calls;
mod causal;
mod check;
mod client_centric;
mod dispatch;
mod easier;
mod extensions;
mod finding;
mod heuristic;
mod impossible;
mod judgement;
mod labelling;
mod lanes;
mod leads;
mod linearizable;
mod monitors;
mod procedures;
mod profile;
mod reads_from;
mod related;
mod release;
mod replicated;
mod scope;
mod sequential;
mod solver;
pub mod stream;
#[cfg(test)]
pub(crate) mod tests;
mod total_order;
mod versioned_registers;
mod violates;
mod weaken;
mod work;

pub use crate::engine::extensions::protocols::{TimestampFault, timestamp_fault};
pub use crate::problem::calls::{
    Adapter, Attempt, Attempts, ByParts, Call, CallCrash, CallError, CallFeatures, CallRecording, Erased,
    Lens, RecordedCall, Searched, Translation, VersionClash, register_kind, require_synchronisation,
    with_recording,
};
pub use crate::problem::contains::Lattice;
pub use crate::problem::crashes::{Crashed, crashed};
pub use crate::problem::versions::VersionIndex;
pub use crate::problem::{
    held_locks::HeldLocks,
    holds::{HoldEnd, Holds},
};
pub use calls::{check_calls, check_recording, confirm_by_step, doubt_partition, judge_recording};
pub use check::{applies, check};
pub use dispatch::Request;
pub(crate) use dispatch::smallest_with_versions;
pub use judgement::{CheckError, Judgement, Missing, Options};
pub use labelling::Labelling;
pub(crate) use monitors::SuspectKeys;
pub use procedures::{COLUMNS, PROCEDURES, Procedure, RETIRED, VERSION_REPLAY, procedure_named};
pub use profile::{Entry, Profile, ProfileBudget, ProfileVerdict, is_aside, profile};
pub use violates::violates;
pub(crate) use violates::{violates_at_length, violates_briefly, violates_for};
