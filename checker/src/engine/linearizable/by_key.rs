//! Registers that a coarse clock has joined into one part, where the monitor does not apply to all of them.
//!
//! Each key goes down the table alone, without program order between operations that touch. That only removes constraints, so a
//! violation is final. Otherwise the views are merged, and a local search restores program order. If it fails, nothing follows.

use super::refutation::refute;
use super::table::{self, Question};
use crate::engine::judgement::CheckError;
use crate::engine::total_order::answer::Answer;
use crate::engine::total_order::part::{Ask, Part};
use crate::engine::work::{self, HEURISTIC_STEP};
use crate::limits::Stop;
use crate::spec::Decoder;
use crate::sync;
use rustc_hash::FxHashMap;

pub(super) fn decide(asked: &mut Question<'_, '_>, steps: u64) -> Result<Option<Answer>, CheckError> {
    let (part, budgets) = (asked.part, asked.shape.budgets);
    let steps = steps.min(work::steps(budgets.full_turn * budgets.growth));
    let ask = if asked.shape.ask == Ask::View { Ask::View } else { Ask::Within(steps) };

    // A saved search is named by its operations, so the search with ties could mistake one of these for its own.
    let meter = &part.meter.with_work(part.meter.work_left()).saving(None);
    let (keys, after) = (part.objects(), &FxHashMap::default());
    let alone = |key: usize| Part { ops: &keys[key], after, meter, ..*part };

    let views = sync::try_map_with(
        keys.len(),
        || Decoder::new(part.history),
        |decoder, key| match table::decide(&alone(key), decoder, ask, budgets).map(|decided| decided.answer) {
            Ok(Answer::Order(view)) => Ok(Some(view)),
            // A later key may still be violated.
            Ok(Answer::Open(..)) if ask.wants_evidence() => Ok(None),
            found => Err((key, found)),
        },
    );

    match views.map(Option::<Vec<_>>::from_iter) {
        Ok(None) => Ok(None),
        Ok(Some(views)) => {
            let patience = steps.min(budgets.short_search.steps(part.ops.len())) * HEURISTIC_STEP;
            Ok(part
                .operations()
                .order_near_views(part.model, part.after, &views, patience)
                .map(Answer::Order))
        }
        Err((key, found)) => Ok(Some(match found? {
            Answer::Conflict(clue) if ask.wants_evidence() => {
                Answer::shown(refute(&alone(key), budgets, asked.decoder, clue)?)
            }
            // Only a view is wanted, and one of all keys would be even harder to find.
            _ => Answer::Open(Stop::Budget, String::new()),
        })),
    }
}
