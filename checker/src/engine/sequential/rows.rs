//! The functions of the rows. Each calls one procedure, and makes an [`Answer`] of what it finds.

use super::premises::fits_solver;
use super::registers;
use super::table::{Passes, Question, Share};
use crate::engine::easier::{self, Reduction};
use crate::engine::heuristic::Operations;
use crate::engine::linearizable;
use crate::engine::total_order::answer::{Answer, of_search};
use crate::engine::total_order::part::{Ask, Part, Subject};
use crate::engine::total_order::{chain_search, known_reads_from, plain_search, thin_air};
use crate::engine::work::{self, HEURISTIC_STEP, STEP};
use crate::history::{History, OpId};
use crate::limits::{Purpose, Stop};
use crate::minimise::total_order::{Oracle, refute};
use crate::model::Model;
use crate::problem::version_order;
use crate::spec::{Decoder, kept};

/// Where many reads have several possible sources, the other shortcuts are quicker.
pub(super) fn schedule(asked: &mut Question<'_>, steps: u64) -> Passes {
    Ok(registers::by_schedule(&asked.part, asked.part.history.len() / 8, steps))
}

pub(super) fn schedule_in_turns(asked: &mut Question<'_>, steps: u64) -> Passes {
    Ok(registers::by_schedule(&asked.part, usize::MAX, steps))
}

/// The caller asks only once, so this is as long as a first turn.
pub(super) fn schedule_for_view(asked: &mut Question<'_>, _: u64) -> Passes {
    schedule_in_turns(asked, 16 * asked.steps_for(Share::Short))
}

pub(super) fn runs(asked: &mut Question<'_>, steps: u64) -> Passes {
    Ok(registers::by_runs(&asked.part, steps))
}

pub(super) fn weaker(asked: &mut Question<'_>, _: u64) -> Passes {
    let suspects = asked.weaker.and_then(|refute| refute(asked.part.history, asked.part.meter));
    Ok(suspects.map(|ops| Answer::Conflict(registers::among(ops))))
}

pub(super) fn version_order(asked: &mut Question<'_>, _: u64) -> Passes {
    let placed = version_order::placed(asked.part.history, asked.part.kind);
    Ok(placed.and_then(|placed| linearized(asked, &placed)))
}

pub(super) fn linearization(asked: &mut Question<'_>, _: u64) -> Passes {
    Ok(linearized(asked, asked.part.history))
}

/// A view that also respects the times of this history, if few steps find one.
fn linearized(asked: &Question<'_>, history: &History) -> Option<Answer> {
    let subject = Subject { history, model: Model::Linearizable, ..asked.part.subject() };
    let views = linearizable::find_views(subject, &asked.budgets.linearization)?;
    Some(Answer::Order(subject.merge(&views)))
}

pub(super) fn linearization_in_turns(asked: &mut Question<'_>, steps: u64) -> Passes {
    let meter = asked.part.meter;

    // Nobody reads why the history is not linearizable.
    let meter =
        &meter.with_work(u64::MAX).for_purpose(Purpose { wants_small_evidence: false, ..meter.purpose() });
    let subject = Subject { model: Model::Linearizable, meter, ..asked.part.subject() };

    Ok(
        match linearizable::attempt_within(subject, steps.saturating_mul(STEP), &asked.budgets.linearization)
        {
            Some(Answer::Order(view)) => Some(Answer::Order(view)),
            Some(Answer::Open(Stop::Budget, progress)) => Some(Answer::Open(Stop::Budget, progress)),
            _ => None,
        },
    )
}

pub(super) fn thin_air(asked: &mut Question<'_>, _: u64) -> Passes {
    let Part { history, kind, ops, .. } = asked.part;
    Ok(thin_air::find(history, kind, ops).map(Answer::shown))
}

pub(super) fn reads_from(asked: &mut Question<'_>, steps: u64) -> Passes {
    Ok(known_reads_from::by_process(&asked.part, steps).map(of_search))
}

pub(super) fn solver(asked: &mut Question<'_>, steps: u64) -> Passes {
    Ok(registers::by_solver(&asked.part, asked.ask.wants_evidence(), steps, &mut asked.steps))
}

pub(super) fn chains(asked: &mut Question<'_>, steps: u64) -> Passes {
    let cost = if steps == u64::MAX { 1 } else { chain_search::steps_per_choice(&asked.part) };
    let choices = steps / cost;

    // Its preparation costs as much as a choice for each operation.
    if cost > 1 && choices < asked.part.ops.len() as u64 {
        return Ok(Some(Answer::not_begun(Stop::Budget).with_clue()));
    }
    Ok(Some(chain_search::interleave(&asked.part, choices)?.with_clue()))
}

pub(super) fn local(asked: &mut Question<'_>, steps: u64) -> Passes {
    // It makes several attempts with this patience, which would keep both complete searches of a short history waiting.
    let least = if fits_solver(&asked.part) { 4 * asked.steps_for(Share::Short) } else { steps };
    let patience = (steps / 8).max(steps.min(least)).saturating_mul(HEURISTIC_STEP);
    Ok(asked.part.operations().order_by_process(true, patience).map(Answer::Order))
}

pub(super) fn beam(asked: &mut Question<'_>, steps: u64) -> Passes {
    let patience = steps.saturating_mul(HEURISTIC_STEP);
    Ok(asked.part.operations().order_by_process(false, patience).map(Answer::Order))
}

pub(super) fn plain(asked: &mut Question<'_>, _: u64) -> Passes {
    let decoder = &mut Decoder::new(asked.part.history);
    Ok(plain_search::decide(&asked.part, decoder, work::steps(asked.budgets.plain_search)))
}

pub(super) fn simplified(asked: &mut Question<'_>, _: u64) -> Passes {
    Ok(refute_easier(asked, &[Reduction::Repeats, Reduction::Refusals]))
}

/// These take a dozen passes. Each key has had a turn alone already.
pub(super) fn pieces(asked: &mut Question<'_>, _: u64) -> Passes {
    Ok(refute_easier(asked, &[easier::STRETCHES, Reduction::Clients]))
}

/// Each part goes down the table with a few steps for each operation, which skips the searches that only
/// find orders.
fn refute_easier(asked: &Question<'_>, reductions: &[Reduction]) -> Option<Answer> {
    let Question { part: whole, budgets, .. } = *asked;

    let refutation = easier::refute(whole.history, whole.ops, reductions, whole.meter, |ops, meter| {
        let part = Part { ops, meter, ..whole };
        let ask = Ask::Within(budgets.short_search.steps(ops.len()));

        match Question::new(part, ask, budgets).decide().ok()? {
            Answer::Conflict(clue) => Some(super::refute(part, clue, budgets)),
            _ => None,
        }
    });
    refutation.map(Answer::shown)
}

/// Forced orders check the smaller parts too, because a search would be lost in most of them.
pub(super) fn forced(asked: &mut Question<'_>, steps: u64) -> Passes {
    let Question { part: part @ Part { kind, .. }, budgets, .. } = *asked;
    let patience = steps.min(work::steps(budgets.forced_orders)) * HEURISTIC_STEP;
    if !part.operations().is_refuted(true, patience).0 {
        return Ok(None);
    }

    // Derived orders give long proofs, even where there is a short one.
    let patience = work::steps(budgets.forced_orders_again) * HEURISTIC_STEP;
    let derives = !part.operations().is_refuted(false, patience).0;

    let oracle: Oracle<'_> = &|history, meter| {
        let ops: Vec<OpId> = history.ops().filter(|&op| kept(history, kind, op)).collect();
        let (is_refuted, work) = Operations { history, kind, ops: &ops, meter }.is_refuted(derives, patience);
        (is_refuted.then_some(true), work / (4 * HEURISTIC_STEP))
    };
    Ok(Some(Answer::shown(refute(part.subject().violation(part.ops, oracle)))))
}
