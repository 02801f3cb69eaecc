//! Runs calls through the step of their spec in a given order.

use crate::history::{OpId, Outcome};
use crate::limits::Meter;
use crate::problem::calls::Call;
use crate::spec::SequentialSpec;
use rustc_hash::FxHashMap;

/// How many states of a nondeterministic type are followed at a time.
const STATES: usize = 64;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Replayed {
    Legal,
    /// The result of this call is not possible after those before it.
    Refused(usize),
    /// There were too many states, or a limit was reached.
    Unfinished,
}

/// Is told each call that was accepted, and can ask whether it has changed the state.
type Observer<'a> = dyn FnMut(usize, &dyn Fn() -> bool) + 'a;

/// `parts` has a number for each call, or is empty. Calls with different numbers run on separate states.
pub(super) fn replay<S: SequentialSpec>(
    spec: &S,
    calls: &[Call<S::Op, S::Ret>],
    order: &[OpId],
    parts: &[u64],
    meter: &Meter,
    observer: &mut Observer<'_>,
) -> Replayed {
    let mut states_of = FxHashMap::default();
    let (mut after, mut next) = (Vec::new(), Vec::new());

    for call in order.iter().map(|op| op.index()) {
        let Call { op, ret, outcome, .. } = &calls[call];
        let ret = ret.as_ref().filter(|_| *outcome == Outcome::Ok);
        let states = states_of.entry(parts.get(call)).or_insert_with(|| vec![spec.initial()]);

        states.iter().for_each(|state| spec.step(state, op, ret, &mut after));
        while let Some(state) = after.pop() {
            if !next.contains(&state) {
                next.push(state);
            }
            if next.len() > STATES || meter.check().is_err() {
                return Replayed::Unfinished;
            }
        }
        if next.is_empty() {
            return Replayed::Refused(call);
        }

        observer(call, &|| next.iter().any(|state| !states.contains(state)));
        states.clear();
        std::mem::swap(states, &mut next);
    }
    Replayed::Legal
}
