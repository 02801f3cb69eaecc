//! The sign that events were not written when they happened: their order and their times disagree.
//!
//! The reader follows the times only where they prove the order wrong. A harness that writes an invocation together with its
//! response leaves no such proof, and its operations seem to run one after the other.

use super::place;
use tribunal_base::sort::Sort;
use tribunal_checker::advice::{Message, Setting, say};
use tribunal_checker::history::{History, NEVER, OpId};

/// A sentence about two of these operations of which one precedes the other by the order of events, but not by their times.
///
/// # Complexity
/// O(n) for the history, and a sort of the operations.
pub(super) fn against_times(history: &History, operations: &[OpId]) -> Option<Message> {
    if !history.has_clock() || history.is_picture() {
        return None;
    }
    let by_time = history.by_clock();

    let mut events: Vec<(i64, bool, OpId)> = Vec::with_capacity(2 * operations.len());
    for &op in operations {
        events.push((history.start(op), false, op));
        events.push((history.end(op), true, op));
    }
    events.sort_by_rank();

    // Of the operations that have returned, the one whose time says that it returned last.
    let mut latest: Option<OpId> = None;
    for (_, is_response, op) in events.into_iter().take_while(|event| event.0 != NEVER) {
        if is_response {
            latest = latest.filter(|&latest| by_time.end(latest) >= by_time.end(op)).or(Some(op));
        } else if let Some(earlier) = latest.filter(|&earlier| by_time.end(earlier) > by_time.start(op)) {
            let sign = Message::new(format!(
                "{} ended before {} began by the order of the events, but not by their times",
                place(history, earlier),
                place(history, op)
            ));
            let condition = say("if events are written late and all times come from one clock, use ");
            return Some(sign.help(condition + Setting::order("time")));
        }
    }
    None
}
