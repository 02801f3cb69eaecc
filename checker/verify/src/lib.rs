//! Two ways to test the engine's verdicts: [`certificate::verify`] checks their evidence, and [`naive`] enumerates the definition
//! of a model on a tiny history. The engine is not a dependency of this crate, so each side can expose a bug in the other.
//!
//! This crate is internal, and has no stable API of its own. Use `tribunal` or `tribunal-checker`, which re-export its modules.

pub mod certificate;
pub mod locks;
pub mod naive;
mod refusals;
mod versions;

use tribunal_base::{bits, limits};
#[cfg(test)]
use tribunal_history::testing;
use tribunal_history::{evidence, history, isolation, model, spec};
