//! Why a call of a user's own data type does not fit. The definition is applied to the state after the longest order.

pub(super) mod named;

use super::Reason;
use crate::report::notation::{clip, did};
use std::collections::HashSet;
use tribunal_checker::history::{Datum, History, OpId};

/// The longest state that is written out.
const LONGEST: usize = 60;

/// Why `stuck` is not legal after `before`.
pub(super) fn reason(history: &History, stuck: OpId, before: &[OpId]) -> Option<Reason> {
    let (of, call) = (history.custom_type()?, history.custom_call(stuck)?);
    let given = history.values().get(history.default_initial()).unwrap_or(Datum::Null);
    let mut states = vec![of.initial(&given)];
    let object = history.micro(stuck).key();
    let before: Vec<OpId> =
        before.iter().copied().filter(|&op| op != stuck && history.micro(op).key() == object).collect();
    for &op in &before {
        let (call, result, mut seen) = (history.custom_call(op)?, history.custom_result(op), HashSet::new());
        let mut next = Vec::new();
        states.iter().for_each(|state| {
            of.timed_step(state, &call, history.call_times(op), result.as_ref(), &mut next);
        });
        next.retain(|state| seen.insert(state.clone()));
        states = next;
    }
    let state = states.first()?;
    let result = history.custom_result(stuck);
    let why = of.explain(state, &call, result.as_ref()).unwrap_or_else(|| {
        format!("the state is {}", of.picture(state).unwrap_or_else(|| state.to_string()))
    });
    let sentence = format!("{}, but {}", did(history, stuck), clip(&why, LONGEST));
    Some(Reason { sentence, with: before })
}
