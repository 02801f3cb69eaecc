//! A call in flight, as a frontier sees it.

use crate::spec::SequentialSpec;

/// A call in flight.
pub(super) struct Flying<S: SequentialSpec> {
    /// What it does.
    pub(super) op: S::Op,
    /// The result, where it is known.
    pub(super) ret: Option<S::Ret>,
    /// It changes nothing, whatever it answers.
    pub(super) observer: bool,
    /// The independent part of the object that it works on.
    pub(super) part: Option<u64>,
    /// Its place among all calls.
    pub(super) since: u64,
    /// Its outcome will never be known.
    pub(super) lost: bool,
}

impl<S: SequentialSpec> Flying<S> {
    /// Whether another call is equal to it, and neither answer needs a check.
    pub(super) fn is_twin(&self, other: &Self) -> bool {
        !self.observer && self.ret.is_some() && self.ret == other.ret && self.op == other.op
    }
}

/// Whether a call could give its answer in a state.
pub(super) fn accepts<S: SequentialSpec>(spec: &S, state: &S::State, call: &Flying<S>) -> bool {
    let mut after = Vec::new();
    spec.step(state, &call.op, call.ret.as_ref(), &mut after);
    !after.is_empty()
}
