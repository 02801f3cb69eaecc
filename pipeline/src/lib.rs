//! What a verdict means, beyond the answer of the engine.
#![doc(hidden)]

pub mod bank;
pub mod clocked;
pub mod coverage;
pub mod signs;
pub mod substance;
