//! A response that its recorder found impossible, in the recorder's words.

use crate::explanation::{Explanation, Name};
use crate::notation::{label, who};
use crate::text::{abridge, clean};
use tribunal_checker::history::{Function, History, OpId};

/// The most characters of an operation's label.
const LABEL: usize = 60;

/// The most bytes of a reason, which may quote a whole response.
const REASON: usize = 800;

pub(super) fn render(history: &History, op: OpId, reason: &str, base: Explanation) -> Explanation {
    let reason = clean(reason.trim_end_matches('.'));
    let reason = abridge(&reason, REASON);

    let who = who(history, op);
    let (sentence, label) = if history.function(op) == Function::Txn && history.micros(op).len() == 0 {
        (format!("{who} did not get a valid response"), "transaction".to_owned())
    } else {
        let label = label(history, op, LABEL, true).trim_end_matches(['?', ' ']).to_owned();
        (format!("{who} got an impossible response to {label}"), label)
    };

    Explanation {
        summary: format!("{sentence}: {reason}"),
        operations: vec![op],
        guilty: vec![op],
        complete: true,
        names: vec![Name { op, label, long_label: None, sentence, corrected: true }],
        ..base
    }
}
