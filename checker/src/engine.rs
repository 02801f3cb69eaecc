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
#[doc(hidden)]
pub mod stream;
#[cfg(test)]
pub(crate) mod tests;
mod total_order;
mod violates;
mod weaken;
mod work;

#[doc(hidden)]
pub use crate::engine::extensions::protocols::{TimestampFault, timestamp_fault};
#[doc(hidden)]
pub use crate::problem::calls::{
    Adapter, ByParts, CallFeatures, Erased, Lens, RecordedCall, Recording, Searched, Translation,
    require_synchronisation, with_recording,
};
#[doc(hidden)]
pub use crate::problem::calls::{
    Attempt, Attempts, VersionClash, calls_after, register_history, register_history_after, register_kind,
    settle_calls,
};
pub use crate::problem::calls::{Call, CallCrash, CallError};
#[doc(hidden)]
pub use crate::problem::contains::Lattice;
#[doc(hidden)]
pub use crate::problem::crashes::{Crashed, crashed};
#[doc(hidden)]
pub use crate::problem::{
    held_locks::HeldLocks,
    holds::{HoldEnd, Holds},
};
pub use calls::{check_calls, check_calls_after};
#[doc(hidden)]
pub use calls::{check_recording, confirm_by_step, doubt_partition, judge_recording};
pub use check::{answer, applies, check};
#[doc(hidden)]
pub use check::{check_for, resume, resume_for};
pub use judgement::{CheckError, Judgement, Missing, Options};
pub use labelling::Labelling;
#[doc(hidden)]
pub use procedures::{COLUMNS, RETIRED};
#[doc(hidden)]
pub use procedures::{PROCEDURES, Procedure, procedure_named};
pub use profile::{Answer as ProfileAnswer, Entry, Profile, profile};
#[doc(hidden)]
pub use profile::{ProfileBudget, is_aside, profile_by, profile_within};
#[doc(inline)]
pub use stream as online;
#[doc(hidden)]
pub use violates::violates;
pub(crate) use violates::{violates_at_length, violates_briefly, violates_for};
