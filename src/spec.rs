//! Specifications for harnesses: registers by key, and adapters for what a test has at hand already.
//!
//! A type of your own implements [`SequentialSpec`]. [`Plain`] makes a specification of a plain sequential
//! implementation ("here is my `BTreeMap`; the service must behave like it") or of a closure; [`Registers`] is the
//! key-value store that most tests are about, [`Transactions`] the database.

mod plain;
mod registers;
mod transactions;
mod unordered;

pub use crate::SequentialSpec;
pub use crate::checker::spec::{RegisterCall, RegisterCalls, TransactionStep};
pub use plain::Plain;
pub use registers::{Registers, RegistersOp, RegistersRet};
pub use transactions::{Held, Seen, Step, Transaction, TransactionDone, Transactions};
pub use unordered::Unordered;

use std::hash::{DefaultHasher, Hash, Hasher};

/// A part's number. Parts that share a number by accident are checked together, which is still correct.
fn part(key: &impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    key.hash(&mut hasher);
    hasher.finish()
}
