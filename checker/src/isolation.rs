//! Isolation levels: what a recorded history is as one of transactions, and the evidence about it.
//!
//! `tribunal_transactions` knows numbers alone. This module says which histories are histories of transactions, which of
//! the older models mean a level there, and whose operations the evidence speaks of. An operation that is no transaction is one
//! of a single step; a cas reads and writes.

mod bridge;
mod evidence;
mod levels;
mod prepared;
mod stamped;

pub(crate) use bridge::{Bridge, Look, counts_fit, has_counts, has_cursors, has_looks};
pub(crate) use evidence::{explains, refutes};
pub(crate) use levels::{has_lists, has_transactions, level_of, meant_by};
pub(crate) use prepared::Prepared;
pub(crate) use stamped::{Committed, Stamped};

pub use bridge::{NotTransactions, has_key, name_of};
pub use evidence::{Refuted, Witnessed};
pub use tribunal_transactions::anomaly::Anomaly;
pub use tribunal_transactions::certificate::{Because, Proof, ReadFrom, Step, Violation, Why, Witness};
pub use tribunal_transactions::level::{Isolation, Level, Strength};
