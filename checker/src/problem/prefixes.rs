//! Prefixes of a problem: the operations called up to an event.

use super::{NONE, Problem};
use crate::history::OpId;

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
