//! Deques and ordered sets whose calls insert, peek at or remove one value at an end.
//!
//! # Why it is sound
//! As for the other [containers](super::containers): without all calls on some values, the object holds the other values in the same
//! order, so each remaining call finds what it found. That does not hold for a call that returns a size, or if there is a capacity.
//!
//! A removal of unknown result cannot have taken a value that the core takes as often as it inserts it.

use super::LeftOut;
use crate::certificate::verify::Case;
use crate::history::{Datum, KeyId, OpId, Outcome};
use crate::spec::named::value::normal;
use rustc_hash::FxHashMap;

enum Effect {
    Inserts(Datum),
    /// An insertion that changed nothing. In a set, it found the value.
    Refused(Datum),
    /// Null if it found nothing.
    Peeks(Datum),
    Removes(Datum),
    RemovesUnknown,
}

/// The first call on a value that the core names, or to which the rule does not apply.
pub(super) fn first_that_matters(left_out: &LeftOut<'_>) -> Option<OpId> {
    let Some(named) = named_values(left_out) else { return left_out.candidates.first().copied() };

    left_out.candidates.iter().copied().find(|&op| match effect(left_out.case, op) {
        Some((key, Effect::Inserts(value) | Effect::Peeks(value) | Effect::Removes(value))) => {
            named.contains_key(&(key, value))
        }
        Some((key, Effect::RemovesUnknown)) => named.iter().any(|(cell, &left)| cell.0 == key && left > 0),
        Some((_, Effect::Refused(_))) => false,
        None => true,
    })
}

/// How often the core inserts each value that it names, less how often it certainly removes it.
fn named_values(left_out: &LeftOut<'_>) -> Option<FxHashMap<(KeyId, Datum), i64>> {
    let history = left_out.case.history;
    let mut named = FxHashMap::default();

    for &op in left_out.members {
        let (key, effect) = effect(left_out.case, op)?;
        let initial = history.values().get(history.initial(key)).unwrap_or(Datum::Null);
        (initial == Datum::Null || initial == Datum::List(Vec::new())).then_some(())?;

        let (value, change) = match effect {
            Effect::Inserts(value) => (value, 1),
            Effect::Peeks(value) | Effect::Refused(value) => (value, 0),
            Effect::Removes(value) => (value, -i64::from(left_out.is_certain(op))),
            Effect::RemovesUnknown if left_out.is_certain(op) => return None,
            Effect::RemovesUnknown => continue,
        };
        *named.entry((key, value)).or_default() += change;
    }
    Some(named)
}

/// Whether a call may have removed one value without saying which.
pub(super) fn is_lost_removal(case: &Case<'_>, op: OpId) -> bool {
    matches!(effect(case, op), Some((_, Effect::RemovesUnknown)))
}

/// The object of a call and what the call does, if the rule applies to it.
fn effect(case: &Case<'_>, op: OpId) -> Option<(KeyId, Effect)> {
    let history = case.history;
    let [name, _, argument, result] = history.call_values(op)?;
    let datum = |value| history.values().get(value).map(|datum| normal(&datum));
    let result = datum(result).filter(|_| history.outcome(op) == Outcome::Ok);

    let effect = match (&*history.values().plain(name), result) {
        ("push-back" | "push-front" | "add", None | Some(Datum::Bool(true))) => {
            Effect::Inserts(datum(argument).filter(|value| *value != Datum::Null)?)
        }
        ("push-back" | "push-front" | "add", Some(Datum::Bool(false))) => Effect::Refused(datum(argument)?),
        ("peek-back" | "peek-front" | "first" | "last", result) => Effect::Peeks(result?),
        ("pop-back" | "pop-front" | "poll-first" | "poll-last", result) => {
            result.map_or(Effect::RemovesUnknown, Effect::Removes)
        }
        _ => return None,
    };
    Some((history.micro(op).key()?, effect))
}
