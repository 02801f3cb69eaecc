//! Makes this workspace's tests fail at a false claim.
//!
//! For users, such a claim is only dropped. Their tests are debug builds too, and a flaw in an explanation must not cost them the
//! verdict that a release build gives.

use std::fmt::Debug;
use tribunal_claims::Fault;

/// `.cargo/config.toml` sets this variable.
const ENABLED: &str = "TRIBUNAL_ASSERT_CLAIMS";

/// Whether a flaw in an explanation is an error.
#[must_use]
pub fn is_enabled() -> bool {
    cfg!(debug_assertions) && std::env::var_os(ENABLED).is_some()
}

pub(crate) fn assert_not_refuted(claim: &dyn Debug, checked: &Result<(), Fault>) {
    let is_refuted = matches!(checked, Err(Fault::Refuted(_)));
    assert!(!(is_refuted && is_enabled()), "a false claim: {claim:?}: {checked:?}");
}
