//! Cuts the history of a register where its value is known. The windows are checked separately, in parallel.
//!
//! # Problem
//! If values repeat, a key's history may need a search. But clients pause, and then much of the earlier history no longer
//! matters.
//!
//! # Algorithm
//! Cut where nothing is in flight and one write, the *head*, began after all other writes had returned. A window has the
//! operations between two cuts, with the head of the first cut in front. Each window is checked by whichever procedure fits it
//! (values that repeat in the history may be unique in a window).
//!
//! ```text
//! W(1) ├──┤   W(2) ├───┤    R(2) ├──┤  ┊   W(3) ├──┤
//!   R(1) ├──┤    R(1) ├──┤             ┊      R(2) ├──┤
//!                                      ┊ nothing is in flight, and W(2) came last: it is the head of what follows
//! ```
//!
//! # Why it is correct
//! In every view of the whole, the head is the last write before the cut, and the operations before the cut come before the
//! operations after it. So the register holds the head's value at the cut, as it does after the head alone. Hence a view of the
//! whole gives a view of each window, and views of the windows, with each head written once, give a view of the whole. An
//! operation of unknown outcome may take effect after any cut, so there is no cut after the first such operation that could
//! change the register.
//!
//! A violation of a window is a violation of the whole, because the head overwrites every earlier write before the window's other
//! operations begin. With the head, a core of the window is a core of the whole.
//!
//! # Complexity
//! O(n log n), plus the time for the windows. Searches use memory only for the windows in progress.

use crate::engine::judgement::CheckError;
use crate::engine::total_order::answer::{Answer, Clue};
use crate::engine::total_order::part::Part;
use crate::engine::total_order::thin_air;
use crate::history::{Function, History, OpId, Outcome};
use crate::limits::Stop;
use crate::model::Model;
use crate::problem::interval;
use crate::sort;
use crate::spec::Decoder;
use crate::sync;
use std::ops::Range;
use std::sync::atomic::{AtomicUsize, Ordering};

/// The procedure that checks a window.
type Judge<'a> = &'a (dyn Fn(&mut Decoder<'_>, &[OpId]) -> Result<Answer, CheckError> + Sync);

/// The answer for a register whose times do not touch; `None` if it cannot be cut into windows of `least` operations.
///
/// # Errors
/// If the history does not fit the data type.
pub(super) fn decide(part: &Part<'_>, least: usize, judge: Judge<'_>) -> Result<Option<Answer>, CheckError> {
    let Part { history, kind, model, ops, .. } = *part;
    let (ops_of, windows) = cut(history, model, ops, least);
    if windows.len() < 2 || thin_air::find(history, kind, ops).is_some() {
        return Ok(None);
    }
    let violated = AtomicUsize::new(usize::MAX);
    let judge = |decoder: &mut Decoder<'_>, place: usize| -> Result<Answer, CheckError> {
        if violated.load(Ordering::Relaxed) < place {
            return Ok(Answer::Open(Stop::Budget, String::new()));
        }
        let told = judge(decoder, &ops_of[windows[place].clone()])?;
        if matches!(told, Answer::Conflict(_)) {
            violated.fetch_min(place, Ordering::Relaxed);
        }
        Ok(told)
    };
    let told: Vec<Answer> = sync::try_map_with(windows.len(), || Decoder::new(history), judge)?;
    let (mut view, mut open) = (Vec::with_capacity(ops.len()), None);
    for (place, (told, window)) in told.into_iter().zip(&windows).enumerate() {
        match told {
            Answer::Order(of_window) => view.extend(of_window.into_iter().skip(usize::from(place > 0))),
            Answer::Conflict(clue) => {
                let ops = ops_of[window.clone()].to_vec();
                let clue = Clue::Window { ops, has_head: place > 0, clue: Box::new(clue) };
                return Ok(Some(Answer::Conflict(clue)));
            }
            Answer::Open(reason, progress) => {
                let of = windows.len();
                open.get_or_insert((reason, format!("in window {} of {of}: {progress}", place + 1)));
            }
        }
    }
    Ok(Some(open.map_or(Answer::Order(view), |(reason, progress)| Answer::Open(reason, progress))))
}

/// The operations in the order of time, heads repeated, and the windows.
fn cut(history: &History, model: Model, ops: &[OpId], least: usize) -> (Vec<OpId>, Vec<Range<usize>>) {
    let start = |op: &OpId| interval(history, model, *op).0;
    let mut sorted = ops.to_vec();
    sort::by_key(&mut sorted, |op| start(&op));
    let (mut all, mut windows) = (Vec::with_capacity(ops.len()), Vec::new());
    // The latest end so far of any operation, and of one that changes the register.
    let (mut last, mut changed, mut begin) = (i64::MIN, i64::MIN, 0);
    let mut head = None;
    for &op in &sorted {
        let (start, end) = interval(history, model, op);
        if let Some(head) = head.filter(|_| start > last && all.len() - begin >= least) {
            windows.push(begin..all.len());
            begin = all.len();
            all.push(head);
        }
        all.push(op);
        let end = end.unwrap_or(i64::MAX);
        if history.effect(op).left.is_some() {
            let certain = history.function(op) == Function::Write && history.outcome(op) == Outcome::Ok;
            head = Some(op).filter(|_| certain && start > changed);
            changed = changed.max(end);
        }
        last = last.max(end);
    }
    windows.push(begin..all.len());
    (all, windows)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::history;

    #[test]
    fn cuts_are_where_one_write_came_last() {
        let windows = |text: &str| {
            let history = history(text);
            let ops: Vec<OpId> = history.ops().collect();
            let (all, windows) = cut(&history, Model::Linearizable, &ops, 4);
            windows
                .into_iter()
                .map(|window| all[window].iter().map(|op| op.0).collect())
                .collect::<Vec<Vec<_>>>()
        };
        let text = |second: &str| {
            format!("P: W(x)1@1-2 R(x)1@3-4 W(x)2@5-8 R(x)2@9-10 W(x)3@11-12 R(x)3@13-14\nQ: {second}")
        };
        assert_eq!(windows(&text("R(x)1@6-7")), [vec![0, 1, 2, 6], vec![2, 3, 4, 5]]);
        // Two writes at a time: either may be the last.
        assert_eq!(windows(&text("W(x)9@6-7")), [vec![0, 1, 2, 6, 3, 4], vec![4, 5]]);
        // One that may take effect at any time.
        assert_eq!(windows(&text("W(x)9@6-7?")).len(), 1);
        // Something is always in flight.
        assert_eq!(windows(&text("R(x)3@2-13")).len(), 1);
    }
}
