//! What reads and writes of registers need.

use super::super::needs::{Cell, Draft};
use super::super::part::observes;
use crate::history::Function;

/// Values written and read.
pub(crate) fn needs(draft: &mut Draft<'_>) {
    let (case, history) = (draft.case, draft.case.history);
    for (node, op) in draft.nodes() {
        let certain = draft.is_certain(op);
        if case.mismatched(op) && certain {
            if let Some(key) = history.micro(op).key() {
                draft.demand(node, Cell::Key(key), case.deadline(op));
            }
            continue;
        }
        let bound = if certain { case.deadline(op) } else { i64::MAX };
        let writes_too = !observes(history, op);
        for micro in history.micros(op) {
            let Some(key) = micro.key() else { continue };
            match micro.function {
                Function::Write => {
                    draft.member(node, Cell::Value(key, micro.value));
                    draft.member(node, Cell::Key(key));
                }
                // A cas of unknown outcome still reads, if it happened.
                Function::Read if micro.value.is_known() && (certain || writes_too) => {
                    draft.demand_one(node, Cell::Value(key, micro.value), bound);
                }
                // Whether the key holds something depends on its writes.
                Function::Contains if certain => draft.demand(node, Cell::Key(key), bound),
                _ => {}
            }
        }
    }
}
