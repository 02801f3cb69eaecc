//! A read-write lock that starts free.

use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use tribunal_checker::spec::{BuiltInType, SequentialSpec};

/// A lock for many readers or one writer. Each operation returns whether it succeeded. With `Write` and `Unlock` alone it is a
/// blocking mutex; see [`Driver::only`](crate::Driver::only).
///
/// It is not reentrant: an owner that holds it must unlock before it locks again. `TryRead` and `TryWrite` may always fail, because
/// most locks give way to a thread that waits. For the same reason, a hand-written [`Scenario`](crate::testing::Scenario) should release its
/// read locks: the spec does not let a reader wait for ever behind a waiting writer.
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct RwLock;

impl RwLock {
    /// A free lock.
    #[must_use]
    pub fn new() -> Self {
        Self
    }
}

/// An operation of [`RwLock`]. In the driver's scenarios, each thread is an owner.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[serde(tag = "f", rename_all = "kebab-case")]
#[expect(missing_docs, reason = "the variants describe their fields")]
pub enum RwLockOp {
    /// Waits until there is no writer, and takes a read lock. Returns `true`.
    Read { owner: u32 },
    /// Waits until the lock is free, and takes it. Returns `true`.
    Write { owner: u32 },
    /// Like `Read`, but fails instead of waiting.
    TryRead { owner: u32 },
    /// Like `Write`, but fails instead of waiting.
    TryWrite { owner: u32 },
    /// Releases what this owner holds. Returns `false` if that is nothing.
    Unlock { owner: u32 },
}

/// The state of a [`RwLock`].
#[derive(Clone, Default, PartialEq, Eq, Hash, Debug)]
pub struct Holders {
    readers: BTreeSet<u32>,
    writer: Option<u32>,
}

impl Holders {
    /// The holders after an operation that succeeds, if it can.
    fn after(&self, op: RwLockOp) -> Option<Self> {
        let mut after = self.clone();
        let succeeds = match op {
            RwLockOp::Read { owner } | RwLockOp::TryRead { owner } => {
                self.writer.is_none() && after.readers.insert(owner)
            }
            RwLockOp::Write { owner } | RwLockOp::TryWrite { owner } => {
                self.readers.is_empty() && after.writer.replace(owner).is_none()
            }
            RwLockOp::Unlock { owner } => {
                after.readers.remove(&owner) || after.writer.take_if(|writer| *writer == owner).is_some()
            }
        };
        succeeds.then_some(after)
    }

    fn may_fail(&self, op: RwLockOp) -> bool {
        let holds = |owner| self.writer == Some(owner) || self.readers.contains(&owner);
        match op {
            RwLockOp::Read { .. } | RwLockOp::Write { .. } => false,
            RwLockOp::TryRead { owner } | RwLockOp::TryWrite { owner } | RwLockOp::Unlock { owner } => {
                !holds(owner)
            }
        }
    }
}

impl SequentialSpec for RwLock {
    type State = Holders;
    type Op = RwLockOp;
    type Ret = bool;

    fn built_in_type() -> Option<BuiltInType> {
        Some(BuiltInType::Other("rw-lock"))
    }

    fn initial(&self) -> Holders {
        Holders::default()
    }

    fn step(&self, holders: &Holders, op: &RwLockOp, ret: Option<&bool>, next: &mut Vec<Holders>) {
        if ret != Some(&false) {
            next.extend(holders.after(*op));
        }
        if ret != Some(&true) && holders.may_fail(*op) {
            next.push(holders.clone());
        }
    }

    /// Even a try has no result if its owner holds the lock. That keeps the driver from generating it.
    fn can_wait(&self, op: &RwLockOp) -> bool {
        !matches!(op, RwLockOp::Unlock { .. })
    }

    fn observes(&self, _: &RwLockOp, ret: Option<&bool>) -> bool {
        ret == Some(&false)
    }

    fn explain(&self, holders: &Holders, op: &RwLockOp, _: Option<&bool>) -> Option<String> {
        let succeeds = holders.after(*op).is_some();
        Some(super::would_return((succeeds || holders.may_fail(*op)).then_some(succeeds)))
    }
}
