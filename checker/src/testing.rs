//! What the tests of several crates share: short notation for histories, random ones, and a profile without a pipeline.

pub use tribunal_history::testing::*;

use crate::engine::{CheckError, Options, Profile, check, profile};
use crate::history::History;
use crate::model::Model;

/// A profile in which each model gets a plain check.
///
/// # Errors
/// If the history does not fit its data type.
pub fn full_profile(history: &History, others: &[Model], options: &Options) -> Result<Profile, CheckError> {
    profile(history, others, options, None, &mut |model, _| check(history, model, options))
}
