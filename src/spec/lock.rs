//! A lock that starts free.

use crate::{Datum, Function};
use serde::{Deserialize, Serialize};
use tribunal_checker::spec::{BuiltInCall, BuiltInCalls, BuiltInType, SequentialSpec, SpecKind};

/// A lock with an owner. It is not reentrant, and each operation returns whether it succeeded.
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Lock;

impl Lock {
    /// A free lock.
    #[must_use]
    pub fn new() -> Self {
        Self
    }
}

/// An operation of [`Lock`].
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[serde(tag = "f", rename_all = "kebab-case")]
#[expect(missing_docs, reason = "the variants describe their fields")]
pub enum LockOp {
    /// Takes the lock if it is free. Record a call that waits for the lock as one that returned `true`.
    TryLock { owner: u32 },
    /// Frees the lock if this owner holds it.
    Unlock { owner: u32 },
}

impl LockOp {
    /// The holder that it needs, and the one that it leaves.
    fn holders(self) -> [Option<u32>; 2] {
        match self {
            Self::TryLock { owner } => [None, Some(owner)],
            Self::Unlock { owner } => [Some(owner), None],
        }
    }
}

impl SequentialSpec for Lock {
    type State = Option<u32>;
    type Op = LockOp;
    type Ret = bool;

    fn built_in_type() -> Option<BuiltInType> {
        Some(BuiltInType::Lock)
    }

    fn initial(&self) -> Option<u32> {
        None
    }

    fn step(&self, holder: &Option<u32>, op: &LockOp, ret: Option<&bool>, next: &mut Vec<Option<u32>>) {
        let [needed, after] = op.holders();
        let succeeds = *holder == needed;
        next.extend(ret.is_none_or(|&ret| ret == succeeds).then_some(if succeeds { after } else { *holder }));
    }

    fn observes(&self, _: &LockOp, ret: Option<&bool>) -> bool {
        ret == Some(&false)
    }

    fn explain(&self, holder: &Option<u32>, op: &LockOp, _: Option<&bool>) -> Option<String> {
        Some(format!("it would return {}", *holder == op.holders()[0]))
    }

    /// The holder is a register, and each operation a compare-and-set.
    fn built_in(&self, calls: &[(&LockOp, Option<&bool>)]) -> Option<BuiltInCalls> {
        let calls = calls.iter().map(|&(op, ret)| {
            let [old, new] =
                op.holders().map(|holder| holder.map_or(Datum::Null, |owner| Datum::Int(owner.into())));
            BuiltInCall {
                key: Datum::text("holder"),
                old,
                answer: ret.copied(),
                ..BuiltInCall::new(Function::Cas, Some(new))
            }
        });
        Some((SpecKind::Register, calls.collect()))
    }
}
