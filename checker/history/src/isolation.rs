//! Isolation levels: a recorded history as a history of transactions, and the evidence about it.
//!
//! `tribunal_transactions` works only with numbers. This module decides which histories are histories of transactions, which of
//! the older models mean a level there, and which operations the evidence refers to. An operation that is not a transaction
//! counts as a transaction of one step. A cas reads and writes.

mod bridge;
mod core_models;
pub mod counted;
mod details;
mod earlier;
mod evidence;
mod levels;
mod prepared;
mod stamped;

pub use bridge::{
    Bridge, Choice, Look, NotTransactions, Rows, bits, counts_fit, declaring, has_counts, has_cursors,
    has_key, has_looks, is_count, name_of,
};
pub use core_models::CoreCheck;
pub use details::Details;
pub use earlier::{KeyNumbers, Positions};
pub use evidence::{Refuted, Witnessed, explains, refutes};
pub use levels::{has_lists, has_transactions, level_of, meant_by};
pub use prepared::Prepared;
pub use stamped::{Committed, Stamped};

pub use tribunal_transactions::anomaly::Anomaly;
pub use tribunal_transactions::certificate::{Because, Proof, ReadFrom, Step, Violation, Why, Witness};
pub use tribunal_transactions::level::{Isolation, Level, Strength};
