//! A counting semaphore.

use serde::{Deserialize, Serialize};
use tribunal_checker::spec::{BuiltInType, SequentialSpec};

/// A counting semaphore. Permits have no owner, so any thread may add one. Each operation returns whether it succeeded.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Semaphore {
    permits: usize,
}

impl Semaphore {
    /// A semaphore that starts with this many permits.
    #[must_use]
    pub fn new(permits: usize) -> Self {
        Self { permits }
    }
}

/// An operation of [`Semaphore`].
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[serde(tag = "f", rename_all = "kebab-case")]
pub enum SemaphoreOp {
    /// Waits for a permit, and takes it. Returns `true`.
    Acquire,
    /// Takes a permit if there is one.
    TryAcquire,
    /// Adds a permit. Returns `true`.
    Release,
}

impl SemaphoreOp {
    /// The result and the permits that are left, or `None` if the call must wait.
    fn apply(self, permits: usize) -> Option<(bool, usize)> {
        match self {
            Self::Acquire => Some((true, permits.checked_sub(1)?)),
            Self::TryAcquire => Some((permits > 0, permits.saturating_sub(1))),
            Self::Release => Some((true, permits.saturating_add(1))),
        }
    }
}

/// The state of a [`Semaphore`].
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Permits(usize);

impl SequentialSpec for Semaphore {
    type State = Permits;
    type Op = SemaphoreOp;
    type Ret = bool;

    fn built_in_type() -> Option<BuiltInType> {
        Some(BuiltInType::Other("semaphore"))
    }

    fn initial(&self) -> Permits {
        Permits(self.permits)
    }

    fn step(&self, permits: &Permits, op: &SemaphoreOp, ret: Option<&bool>, next: &mut Vec<Permits>) {
        let applied = op.apply(permits.0).filter(|(result, _)| ret.is_none_or(|ret| ret == result));
        next.extend(applied.map(|(_, left)| Permits(left)));
    }

    fn can_wait(&self, op: &SemaphoreOp) -> bool {
        *op == SemaphoreOp::Acquire
    }

    fn observes(&self, _: &SemaphoreOp, ret: Option<&bool>) -> bool {
        ret == Some(&false)
    }

    fn explain(&self, permits: &Permits, op: &SemaphoreOp, _: Option<&bool>) -> Option<String> {
        Some(super::would_return(op.apply(permits.0).map(|(result, _)| result)))
    }
}
