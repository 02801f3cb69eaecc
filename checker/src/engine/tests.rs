//! The procedures against one another and against the definitions.

mod agreement;
mod awkward;
mod easier;
mod levels;
mod recovery;
mod resumed;
mod sections;
mod services;
pub(crate) mod small;
mod solver;
