//! What tribunal talks about: histories, data types, consistency models and evidence. Nothing here decides a verdict, so the
//! engine, the verifier and the file formats can all depend on it.
//!
//! This crate is internal, and has no stable API of its own. Use `tribunal` or `tribunal-checker`, which re-export its modules.

#[doc(hidden)]
pub mod advice;
pub mod anomalies;
pub mod evidence;
pub mod history;
pub mod isolation;
mod kept;
pub mod model;
pub mod remark;
mod settings;
pub mod spec;
#[cfg(any(test, feature = "testing"))]
pub mod testing;
pub mod verdict;

/// The modules that `tribunal-checker` has at its root. `quorum` is among them because the feature `quorum` of `tribunal-formats`
/// turns it on too, and that crate does not depend on the engine.
pub mod released {
    #[doc(inline)]
    pub use crate::{history, isolation, model, spec, verdict};
    #[cfg(feature = "quorum")]
    pub use tribunal_quorum as quorum;
}

use tribunal_base::{bits, limits, sort, threads};
