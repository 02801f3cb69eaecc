//! The procedures against one another and against the definitions.

mod agreement;
mod levels;
mod recovery;
mod resumed;
mod sections;
pub(crate) mod small;
mod solver;
