//! Histories in which crashes ended operations. Each such operation took effect by a given instant, or never.
//!
//! # Problem
//! The procedures of this folder handle operations that took effect, and operations that may take effect at any later time. An
//! operation that a crash ended is neither.
//!
//! # Algorithm
//! 1. Guess: find a view in which the operations in doubt may come arbitrarily late. Usually none comes too late. If some do,
//!    assume that they did not happen, and try again.
//! 2. Otherwise run the complete search, in which an operation in doubt returns and may have done nothing
//!    ([`optional`](crate::problem::optional)).
//!
//! # Why it is correct
//! A view in which no operation comes too late is valid.

use crate::engine::total_order::Subject;
use crate::evidence::Witness;
use crate::history::{History, OpId};
use crate::model::Model;
use rustc_hash::FxHashSet;

/// Whether operations may be in doubt. Their intervals already include the crashes, so only linearizable is left to check.
pub(super) fn applies(subject: Subject<'_>) -> bool {
    subject.history.has_latest() && subject.model == Model::Linearizable
}

/// A witness in which no operation comes too late. `find` looks for witnesses of histories that have no operation in doubt.
pub(crate) fn guess(history: &History, find: impl Fn(&History) -> Option<Witness>) -> Option<Witness> {
    let doubtful: Vec<OpId> = history.ops().filter(|&op| history.is_doubtful(op)).collect();
    let mut late = FxHashSet::default();
    for _ in 0..3 {
        let suppose = |&op: &OpId| (op, late.contains(&op).then_some(false));
        let free = history.supposing(doubtful.iter().map(suppose));
        let witness = find(&free)?;
        let before = late.len();
        late.extend(too_late(history, &witness)?);
        if late.len() == before {
            return Some(witness);
        }
    }
    None
}

/// The operations that a witness puts after an operation that started after their latest instant; `None` if it has no order.
fn too_late(history: &History, witness: &Witness) -> Option<Vec<OpId>> {
    let of_transactions;
    let views: Vec<&[OpId]> = match witness {
        Witness::View(view) => vec![view],
        Witness::Views(views) => views.iter().map(|view| &view.order[..]).collect(),
        Witness::Transactions(witnessed) => {
            of_transactions = witnessed.commit_order();
            vec![&of_transactions]
        }
        _ => return None,
    };
    let mut late = Vec::new();
    for view in views {
        let mut started = i64::MIN;
        for &op in view {
            late.extend(Some(op).filter(|&op| history.latest(op).is_some_and(|latest| latest < started)));
            started = started.max(history.start(op));
        }
    }
    Some(late)
}
