//! The functions of the rows. Each calls one procedure, and makes an [`Answer`] of what it finds.

use super::registers;
use super::table::{Passes, Question};
use crate::engine::heuristic::Operations;
use crate::engine::linearizable;
use crate::engine::total_order::answer::{Answer, Clue, of_search};
use crate::engine::total_order::part::{Part, Subject};
use crate::engine::total_order::{chain_search, known_reads_from, plain_search, thin_air};
use crate::engine::work::{self, HEURISTIC_STEP};
use crate::history::{History, OpId};
use crate::minimise::total_order::{Oracle, refute};
use crate::model::Model;
use crate::problem::version_order;
use crate::spec::{Decoder, kept};

pub(super) fn schedule(asked: &mut Question<'_>, _: u64) -> Passes {
    Ok(registers::by_schedule(asked.part.history, asked.part.meter))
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

pub(super) fn linearization_in_turns(asked: &mut Question<'_>, _: u64) -> Passes {
    let subject = Subject { model: Model::Linearizable, ..asked.part.subject() };
    let answer = linearizable::attempt(subject, &asked.budgets.linearization);
    Ok(answer.and_then(Answer::order).map(Answer::Order))
}

pub(super) fn thin_air(asked: &mut Question<'_>, _: u64) -> Passes {
    let Part { history, kind, ops, .. } = asked.part;
    Ok(thin_air::find(history, kind, ops).map(|shown| Answer::Conflict(Clue::Shown(shown))))
}

pub(super) fn reads_from(asked: &mut Question<'_>, steps: u64) -> Passes {
    Ok(known_reads_from::by_process(&asked.part, steps).map(of_search))
}

pub(super) fn solver(asked: &mut Question<'_>, steps: u64) -> Passes {
    Ok(registers::by_solver(&asked.part, asked.ask.wants_evidence(), steps, &mut asked.steps))
}

pub(super) fn chains(asked: &mut Question<'_>, steps: u64) -> Passes {
    Ok(Some(of_search(chain_search::interleave(&asked.part, steps)?)))
}

pub(super) fn local(asked: &mut Question<'_>, steps: u64) -> Passes {
    let patience = steps.saturating_mul(HEURISTIC_STEP);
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
    Ok(Some(Answer::Conflict(Clue::Shown(refute(part.subject().violation(part.ops, oracle))))))
}
