//! An explanation is a list of [`Claim`]s about a recorded history, and the [`Verifier`] checks each of them. Reports render only
//! claims that passed, and `tribunal certify` checks those of a stored result again.
//!
//! Neither the engine nor the code that finds and words claims is a dependency of this crate, so a bug there cannot make a false
//! claim pass.
//!
//! This crate is internal, and has no stable API.
#![expect(missing_docs, reason = "the crate is internal")]

pub mod bank;
pub mod calls;
mod claim;
mod numbered;
mod verifier;

pub use claim::objects::{
    Alteration, Change, Counterexample, Held, Hint, Legal, Likeness, Order, Row, Scope, Split, Transfers,
};
pub use claim::orders::{Arrow, Cases, Conditional, Forced, Ground, Rule};
pub use claim::reason::{Because, Reason, Stay};
pub use claim::reported::log::LogBreach;
pub use claim::reported::series::{Mark, Series, Timeline, moment};
pub use claim::reported::store::{StoreBreach, StoreFault, Stored};
pub use claim::reported::stream::{StreamBreach, StreamFault};
pub use claim::reported::{
    Misread, RecordedVersion, Reported, TimestampBreach, TimestampFault, VersionClash, VersionFault,
};
pub use claim::transactions::{Access, Anomaly, Count, Dependency, Edge, Evidence, ReadFault, VersionOrder};
pub use claim::{At, Claim, Step, cited, shown};
pub use numbered::Transactions;
pub use verifier::{
    Fault, MISSING_ROW, Verifier, afresh, altered, contradiction, forbids, misread, name_by_definition,
    prefix, settled, sum_before,
};
