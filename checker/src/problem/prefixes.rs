//! Prefixes of a problem: the operations called up to an event.

use super::{NONE, Problem, interval};
use crate::history::{History, OpId};
use crate::model::Model;
use crate::sort;
use crate::sync;

/// The operations in a prefix of the history, and those among them whose results are cut off.
pub(crate) type Prefix = (Vec<OpId>, Vec<OpId>);

/// Prefixes that may be violated by themselves: up to an event, up to the returns of what is in flight there, and so on.
pub(crate) fn prefixes(problem: &Problem, event: u32) -> Vec<Prefix> {
    let mut until = event;
    let mut prefixes = Vec::new();
    for _ in 0..4 {
        let (prefix, last) = prefix(problem, until);
        let is_complete = prefix.1.is_empty();
        prefixes.push(prefix);
        if is_complete {
            break;
        }
        until = last;
    }
    prefixes
}

/// The prefix of some operations up to the return of one of them. It needs no [`Problem`].
pub(crate) fn up_to_return(history: &History, model: Model, ops: &[OpId], last: OpId) -> Prefix {
    let (times, until) =
        (|op: OpId| interval(history, model, op), interval(history, model, last).1.unwrap_or(i64::MAX));
    let mut called = sync::filter(ops, |op| times(op).0 <= until);
    if !called.is_sorted_by_key(|&op| times(op).0) {
        sort::by_key(&mut called, |op| times(op).0);
    }
    let cut = sync::filter(&called, |op| times(op).1 > Some(until));
    (called, cut)
}

/// The prefix up to an event, and the last return of what is in flight there.
pub(crate) fn prefix(problem: &Problem, until: u32) -> (Prefix, u32) {
    let (mut ops, mut cut, mut last) = (Vec::new(), Vec::new(), until);
    for index in 0..=until as usize {
        let (item, is_return) = problem.event(index);
        if is_return {
            continue;
        }
        ops.push(problem.op[item as usize]);
        let deadline = problem.deadline[item as usize];
        if deadline != NONE && deadline > until {
            cut.push(problem.op[item as usize]);
            last = last.max(deadline);
        }
    }
    ((ops, cut), last)
}
