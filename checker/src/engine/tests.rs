//! The procedures against one another and against the definitions.

mod agreement;
mod levels;
mod recovery;
mod resumed;
pub(crate) mod small;
mod solver;
