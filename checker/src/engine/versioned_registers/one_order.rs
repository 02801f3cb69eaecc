//! One order of everything that agrees with the versions. It proves every model that its own model implies.

use crate::engine::finding::Finding;
use crate::engine::reads_from::Found;
use crate::engine::scope::Scope;
use crate::engine::total_order::Subject;
use crate::engine::weaken::weaken;
use crate::engine::{VERSION_REPLAY, linearizable, sequential};
use crate::evidence::Witness;
use crate::history::{History, KeyId, OpId, Outcome, ProcessId};
use crate::limits::{Meter, ask_for_answer};
use crate::model::Model;
use crate::problem::contains::Lattice;
use crate::problem::transitions::counted::{Count, Numbering, agrees};
use crate::problem::version_order;
use crate::problem::versions::linearized::linearize;
use crate::problem::versions::names_every_source;
use crate::sort;
use crate::spec::SpecKind;
use rustc_hash::FxHashMap;

const IN_VERSION_ORDER: &str = "version-order";

/// Without real time, versions of different keys are unrelated, and gaps mean nothing.
const LOOSE: Numbering = Numbering { count: Count::EachKey, skips: true };

/// Finds that a history satisfies a weaker model, if a few passes show that it is linearizable or sequential.
///
/// # Errors
/// The limit that was reached.
pub(super) fn holds(scope: Scope<'_>, meter: &Meter) -> Found {
    let Scope { history, model, .. } = scope;
    // A pass of a model of locks also tells whether the history is properly labelled.
    if model.is_synchronised() && scope.evidence {
        return Ok(None);
    }
    let lattice = Lattice::of(history);
    let as_finding = |witness: Witness, of: Model, method| {
        let witness =
            if scope.wants_witness() { weaken(history, &witness, of, model)? } else { Witness::Omitted };
        Some(Finding::holds(witness).by(method))
    };

    if lattice.implies(Model::Linearizable, model)
        && let Some(witness) =
            ask_for_answer(VERSION_REPLAY, || linearization(history, LOOSE, scope.wants_witness()))
    {
        return Ok(as_finding(witness, Model::Linearizable, VERSION_REPLAY));
    }
    meter.check()?;

    // If every source is named, the procedures of the model itself are as quick, and also find violations.
    let is_implied = model == Model::Sequential || lattice.implies(Model::Sequential, model);
    if !is_implied || names_every_source(history, model) {
        return Ok(None);
    }
    let order = ask_for_answer(IN_VERSION_ORDER, || sequence(history, meter));
    meter.check()?;
    Ok(order.and_then(|order| as_finding(Witness::View(order), Model::Sequential, IN_VERSION_ORDER)))
}

/// A linearization of registers that agrees with their versions, if a few passes find one.
pub(crate) fn linearization(history: &History, numbering: Numbering, wants_witness: bool) -> Option<Witness> {
    let orders = linearize(history, numbering)?;
    // Real time then contains program order.
    if !wants_witness && history.is_apart() {
        return Some(Witness::Omitted);
    }
    let merged = sort::sorted(orders.into_iter().flatten(), |(instant, _)| instant);
    let order: Vec<OpId> = merged.into_iter().map(|(_, op)| op).collect();
    if is_in_time(history, &order) { Some(Witness::View(order)) } else { None }
}

/// Whether an order respects time and program order. An order that uses the freedom of weaker levels is not accepted.
pub(crate) fn is_in_time(history: &History, order: &[OpId]) -> bool {
    let mut rank = vec![0_u32; history.len()];
    for process in (0..history.process_count()).map(ProcessId::from_index) {
        (0..).zip(history.program_order(process)).for_each(|(place, op)| rank[op.index()] = place);
    }
    let mut begun = i64::MIN;
    let mut last = vec![0; history.process_count()];
    order.iter().all(|&op| {
        begun = begun.max(history.start(op));
        let last = &mut last[history.process(op).index()];
        let is_behind = history.outcome(op) != Outcome::Ok || *last <= rank[op.index()];
        *last = (*last).max(rank[op.index()]);
        is_behind && history.last_instant(op) >= begun
    })
}

/// A sequential order that agrees with the versions, from the procedures that know only values.
fn sequence(history: &History, meter: &Meter) -> Option<Vec<OpId>> {
    let subject = |history, model| Subject { history, kind: SpecKind::Register, model, meter };
    let accepted = |order: Vec<OpId>| {
        Some(without_unseen_timeouts(history, order)).filter(|order| agrees(history, order, LOOSE))
    };

    let placed = if history.is_timed() { version_order::placed(history, SpecKind::Register) } else { None };
    let in_version_order = placed.as_ref().and_then(|placed| {
        let subject = subject(placed, Model::Linearizable);
        accepted(subject.merge(&linearizable::find_views(subject, &linearizable::BUDGETS)?))
    });
    let plain = &history.without_versions();
    in_version_order.or_else(|| {
        match sequential::find(subject(plain, Model::Sequential), &sequential::BUDGETS)? {
            Witness::View(order) => accepted(order),
            _ => None,
        }
    })
}

/// Leaves out of a legal order the writes of unknown outcome that no operation needs. They would use up versions.
pub(crate) fn without_unseen_timeouts(history: &History, mut order: Vec<OpId>) -> Vec<OpId> {
    let mut is_looked_at: FxHashMap<Option<KeyId>, bool> = FxHashMap::default();
    order.reverse();
    order.retain(|&op| {
        let effect = history.effect(op);
        let is_looked_at = is_looked_at.entry(history.micro(op).key()).or_default();
        if !effect.certain && !*is_looked_at {
            return false;
        }
        let looks = effect.found.is_some() || effect.mismatched;
        *is_looked_at = looks || *is_looked_at && effect.left.is_none();
        true
    });
    order.reverse();
    order
}
