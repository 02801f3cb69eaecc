//! Ends a run after a count, so that the project's own tests do as much on a busy machine as on an idle one.
//!
//! An interrupt cannot do that, because it leaves out the final reads. The variables are not a public interface.

use crate::Counts;

/// A client that has completed none of this many operations is no longer waited for.
const HOPELESS: u64 = 50;

/// How much a run must do. Its duration remains as an upper limit.
#[derive(Clone, Copy, Debug)]
pub struct Quota {
    /// The number of turns that each kind of fault gets.
    pub faults: usize,
    /// The number of operations after the last fault.
    pub operations: u64,
}

impl Quota {
    /// The quota that a test has set, if any.
    #[must_use]
    pub fn from_environment() -> Option<Self> {
        let operations = std::env::var("TRIBUNAL_TEST_OPERATIONS").ok()?.parse().ok()?;
        let faults = std::env::var("TRIBUNAL_TEST_FAULTS").map_or(Ok(1), |text| text.parse()).ok()?;
        Some(Self { faults, operations })
    }

    /// Whether enough operations have completed, and no client was left out.
    pub(super) fn is_met(self, completed: u64, clients: &[Counts]) -> bool {
        completed >= self.operations
            && clients.iter().all(|client| client.ok > 0 || client.total() >= HOPELESS)
    }
}
