//! The steps for a call that is identified by name.

use crate::spec::{AnyOp, AnySpec, AnyState};

/// The call is tried in this many states.
const ASKED: usize = 64;

/// Keeps of each state only the key or field that the wrong call works on, if it works on one.
pub(super) fn focus(spec: &AnySpec, wrong: &AnyOp, states: &mut [AnyState]) {
    let (AnySpec::Named(spec), AnyOp::Named(op, _)) = (spec, wrong) else { return };
    let Some(part) = spec.part_of(op) else { return };
    for state in states {
        if let AnyState::Named(table) = state {
            *table = table.get(&part).map(|value| ((*part).clone(), value.clone())).into_iter().collect();
        }
    }
}

/// The distinct results that the wrong call may return in these states.
pub(super) fn answers(spec: &AnySpec, wrong: &AnyOp, states: &[AnyState]) -> Vec<String> {
    let mut answers = Vec::new();
    for state in states.iter().take(ASKED) {
        let (AnySpec::Named(spec), AnyState::Named(state), AnyOp::Named(op, _)) = (spec, state, wrong) else {
            break;
        };
        for answer in spec.answers(state, op) {
            answers.extend((!answers.contains(&answer)).then_some(answer));
        }
    }
    answers
}
