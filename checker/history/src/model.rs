//! The consistency models: what must be ordered, never how to search for it.

pub mod clocks;
mod constants;
mod guarantees;
mod lattice;
mod list;
mod parse;
mod protocols;
pub mod refusals;
pub mod unfit;
pub mod versions;

pub use guarantees::Guarantees;
pub use lattice::{Condition, IMPLICATIONS, Implication, implied};
pub use list::Model;
pub use parse::ParseModelError;
