//! Reduces a violation to a smallest part that shows it. This is the only place that does so, between the check and the report.
//!
//! Procedures find that no order exists, and name suspects. Reports render the result of this module. The caller passes in the
//! function that checks a part.
//!
//! | | from | to |
//! | --- | --- | --- |
//! | `total_order` | where a search got stuck | the core of a certificate, for models of one order |
//! | `registers` | operations from which a violation follows | the same for the other models |
//! | `replicated` | the same | a part of sets, lists or counters that violates a weak model |
//! | `whole` | any refutation | the smallest part of a history, for people |
//!
//! All of them remove as much as possible by one loop, [`delta`] debugging. They differ in what may be removed together. The cores of
//! certificates follow the same rules as the verifier. For people, `rules` covers more data types and can remove more.

mod blocks;
pub mod delta;
mod needs;
mod part;
pub(crate) mod registers;
pub(crate) mod replicated;
mod rules;
mod start;
#[cfg(test)]
mod tests;
pub(crate) mod total_order;
mod whole;

pub(crate) use part::Case;
pub use replicated::closed;
pub(crate) use start::least_size;
pub(crate) use whole::{Reply, Run, Smallest};
