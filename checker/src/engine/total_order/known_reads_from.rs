//! Registers where each read can have read from one write alone: derived orders that stay up to date while a view is
//! searched.
//!
//! [`sources`] finds what was read from where, [`chains`] makes it a [`problem`]: what time orders is as good as
//! program order. [`order`] derives what every view must respect, [`saturate`] from the history alone, [`search`] again
//! after each choice: so a choice that leads nowhere is mostly noticed at once.

mod chains;
mod levels;
mod order;
mod problem;
mod saturate;
mod search;
mod sources;
#[cfg(test)]
mod tests;
mod writers;
mod writes;

use super::answer::{Answer, DeadEnd};
use super::part::Part;
use super::saving::Saving;
use crate::history::{History, OpId};
use crate::limits::{Meter, Stop};
use crate::problem::interval;
use crate::spec::{MultiRegister, Object, RecordedSpec, SpecKind};
use order::Order;
use problem::Known;
use search::Search;
use sources::Sources;

/// Looks for a view that respects real time in at most `budget` choices; `None` = another search must.
///
/// Where a few reads may have read from several writes, a view without them shows which is likely, and the next one takes that for granted.
pub(super) fn by_time(part: &Part<'_>, budget: u64) -> Option<Result<Answer<DeadEnd>, Stop>> {
    let Part { history, kind, model, ops, after, .. } = *part;
    let bytes = ops.len() * BYTES;
    let known = if part.meter.charge(bytes).is_ok() {
        sources(history, kind, ops, Some(&|op| interval(history, model, op)))
    } else {
        None
    };
    part.meter.refund(bytes);
    let mut sources = known?;
    let intervals: Vec<_> = sources.ops.iter().map(|&op| interval(history, model, op)).collect();
    let place = |op: OpId| sources.ops.binary_search(&op).ok().map(|place| place as u32);
    let before = |op: &OpId| after.get(op).copied().and_then(place);
    let after: Vec<_> =
        sources.ops.iter().zip(0..).filter_map(|(op, later)| Some((before(op)?, later))).collect();
    for round in 0..ROUNDS {
        let procedure = if round == 0 { "known".into() } else { format!("known, {round}") };
        let problem = || Some(chains::by_time(history, &sources, &intervals, &after));
        let outcome = solve(part, &procedure, problem, budget).transpose()?;
        match &outcome {
            Ok(Answer::Order(view)) if !sources.open.is_empty() => {
                if sources.settle(view, history.key_count()) {
                    return Some(outcome);
                }
            }
            // What was taken for granted may be wrong.
            Ok(Answer::Conflict(_)) if round > 0 => return None,
            _ => return Some(outcome),
        }
    }
    None
}

/// Looks for a view that respects program order in at most `budget` choices; `None` = another search must.
pub(super) fn by_process(part: &Part<'_>, budget: u64) -> Option<Result<Answer<DeadEnd>, Stop>> {
    let Part { history, kind, ops, .. } = *part;
    let problem = || Some(chains::by_process(history, &sources(history, kind, ops, None)?));
    match solve(part, "known", problem, budget).transpose() {
        // Some operation near the violation.
        Some(Ok(Answer::Conflict(DeadEnd { longest, .. }))) if longest.is_empty() => {
            Some(Ok(Answer::Conflict(DeadEnd { op: None, longest })))
        }
        outcome => outcome,
    }
}

/// Looks for a view in which each operation comes after what its level asks, in at most `budget` choices; `None` = another search must.
pub(super) fn by_level(part: &Part<'_>, budget: u64) -> Option<Result<Answer<DeadEnd>, Stop>> {
    let Part { history, kind, ops, .. } = *part;
    let mut loose = Vec::new();
    let problem = || {
        let (known, ops, reads) = levels::by_level(history, &sources(history, kind, ops, None)?);
        loose = reads;
        Some((known, ops))
    };
    let outcome = solve(part, "known levels", problem, budget).transpose()?;
    Some(outcome.map(|outcome| match outcome {
        Answer::Order(view) => Answer::Order(levels::with_loose(view, &loose)),
        outcome => outcome,
    }))
}

/// Where what was read came from; `None` for other types than registers, and where several writes may have been read.
fn sources(
    history: &History,
    kind: SpecKind,
    ops: &[OpId],
    interval: Option<&dyn Fn(OpId) -> (i64, Option<i64>)>,
) -> Option<Sources> {
    match kind {
        // A register whose values repeat is taken apart by others.
        SpecKind::Register => Sources::new(history, ops, &|key| history.initial(key), None),
        SpecKind::MultiRegister => {
            let spec = MultiRegister::of_object(history, Object::Whole).ok()?;
            Sources::new(history, ops, &|key| spec.start(key), interval)
        }
        _ => None,
    }
}

/// So often a view shows whom open reads have read from.
const ROUNDS: u32 = 8;
/// More counters than this are not kept.
const ROOM: usize = 1 << 28;
/// What finding the sources and arranging the chains takes for each operation.
const BYTES: usize = 128;

/// Looks for a view of a part in at most `budget` choices; `None` where another search must. `make` makes the
/// problem, if there is one, with the operations of its first items; the others have none. `procedure` names the search. A stuck operation without the
/// longest order is only one near the violation.
///
/// # Errors
/// The limit that was reached before the search began; later ones are an [`Answer`].
fn solve(
    part: &Part<'_>,
    procedure: &str,
    make: impl FnOnce() -> Option<(Known, Vec<OpId>)>,
    budget: u64,
) -> Result<Option<Answer<DeadEnd>>, Stop> {
    let (meter, bytes) = (part.meter, part.ops.len() * BYTES);
    let problem = if meter.charge(bytes).is_ok() { make() } else { None };
    let problem = problem.filter(|(known, _)| known.len().saturating_mul(known.width()) <= ROOM);
    // Its tables are charged to the check itself.
    let none = Meter::unlimited();
    let name = || part.name(procedure, &[budget.cast_signed()]);
    let saving = |searches| Saving::new(meter, &none, searches, &[], (&name, part.history.len()));
    let saving = meter.saved().map(saving);
    let outcome = problem.map(|(known, ops)| view(&known, &ops, meter, budget, saving.as_ref())).transpose();
    meter.refund(bytes);
    outcome
}

fn view(
    known: &Known,
    ops: &[OpId],
    meter: &Meter,
    budget: u64,
    saving: Option<&Saving<'_>>,
) -> Result<Answer<DeadEnd>, Stop> {
    let bytes = Order::bytes(known);
    meter.charge(bytes).inspect_err(|_| meter.refund(bytes))?;
    let mut order = Order::new(known);
    let op = |item: u32| ops.get(item as usize).copied();
    let contradiction = saturate::saturate(&mut order, meter);
    if !matches!(contradiction, Ok(None)) {
        order.refund(meter);
        meter.refund(bytes);
    }
    if let Some(item) = contradiction? {
        return Ok(Answer::Conflict(DeadEnd { op: op(item), longest: Vec::new() }));
    }
    let mut search = Search::new(order);
    let found = search.run(budget, meter, saving);
    search.refund(meter);
    meter.refund(bytes);
    let view = |items: &[u32]| items.iter().filter_map(|&item| op(item)).collect();
    Ok(match found {
        Ok(true) => Answer::Order(view(&search.taken)),
        Ok(false) => {
            Answer::Conflict(DeadEnd { op: search.stuck.and_then(op), longest: view(&search.longest) })
        }
        Err(reason) => {
            let (placed, effort) = (search.placed.max(search.taken.len()), search.effort);
            let progress = format!("{placed} of {} steps placed, {effort} choices", known.len());
            Answer::Open(reason, progress)
        }
    })
}
