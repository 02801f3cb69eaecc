//! What an order of operations tells: the states, the steps that matter, and the moments.

use crate::history::{History, OpId};
use crate::spec::{AnyOp, AnySpec, AnyState};
use tribunal_base::sort::Sort;

/// Bytes that the states may take together.
const ROOM: usize = 1 << 28;
/// A replay may try this many steps, and four for each action.
const TRIES: usize = 2_000;

/// What the object holds before the first action, and after each. If `wrong` has a footprint, only its cells are kept.
pub(super) fn replay(machine: &AnySpec, actions: &[AnyOp], wrong: &AnyOp) -> Option<Vec<AnyState>> {
    // An action may leave several states. These are the ones still to be tried.
    let mut ways = vec![vec![machine.initial()]];
    let (mut tried, mut bytes) = (0, 0);
    let focus = |state: &mut AnyState| machine.focus(state, wrong).into_iter().for_each(|part| *state = part);
    while ways.len() <= actions.len() {
        tried += 1;
        let action = &actions[ways.len() - 1];
        let state = ways.last_mut()?.last_mut()?;
        let mut next = Vec::new();
        machine.step(state, action, &mut next);
        // No state is tried twice.
        focus(state);
        bytes += machine.state_bytes(state);
        if tried > 4 * actions.len() + TRIES || bytes > ROOM {
            return None;
        }
        if !next.is_empty() {
            ways.push(next);
            continue;
        }
        while let Some(way) = ways.last_mut() {
            way.pop();
            if !way.is_empty() {
                break;
            }
            ways.pop();
        }
    }
    focus(ways.last_mut()?.last_mut()?);
    ways.into_iter().map(|mut way| way.pop()).collect()
}

/// The operations that made the wrong result right, made it wrong again, and changed the object last.
pub(super) fn telling(
    order: &[OpId],
    states: &[AnyState],
    behind: usize,
    fits: &dyn Fn(&AnyState) -> bool,
) -> Vec<OpId> {
    let mut places = Vec::new();
    if let Some(right) = (0..behind).rev().find(|&at| fits(&states[at])) {
        places.push(right);
        let wrong_before = (0..right).rev().find(|&at| !fits(&states[at]));
        places.extend(wrong_before);
    }
    places.extend((0..behind).rev().find(|&at| states[at] != states[at + 1]));
    places.sort_by_rank();
    places.dedup();
    places.into_iter().map(|at| order[at]).collect()
}

/// Instants at which the operations took effect, in their order.
pub(super) fn moments(history: &History, order: &[OpId], until: i64) -> Vec<i64> {
    let mut latest = vec![until; order.len()];
    let mut last = until;
    for (place, &op) in order.iter().enumerate().rev() {
        last = last.min(history.end(op));
        latest[place] = last;
    }
    let mut first = i64::MIN;
    let moment = |(&op, latest): (&OpId, i64)| {
        first = first.max(history.start(op));
        i64::midpoint(first, latest.max(first))
    };
    order.iter().zip(latest).map(moment).collect()
}
