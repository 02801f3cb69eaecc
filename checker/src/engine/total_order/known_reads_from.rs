//! Registers where each read has only one possible source write. Derived orders stay up to date during the search for a view.
//!
//! [`sources`] finds the source of each read. [`chains`] turns that into a [`problem`], in which real-time order is treated like
//! program order. [`order`] derives the orders that every view must respect: [`saturate`] runs it on the history alone, and
//! [`search`] runs it again after each choice. So a choice that leads nowhere is mostly noticed at once.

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

/// Looks for a view that respects real time in at most `budget` choices; `None` means that another search must decide.
///
/// If a few reads have several possible sources, a view without them shows the likely source, and the next round assumes it.
pub(crate) fn by_time(part: &Part<'_>, budget: u64) -> Option<Result<Answer<DeadEnd>, Stop>> {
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
            // The assumed sources may be wrong.
            Ok(Answer::Conflict(_)) if round > 0 => return None,
            _ => return Some(outcome),
        }
    }
    None
}

/// Looks for a view that respects program order in at most `budget` choices; `None` means that another search must decide.
pub(crate) fn by_process(part: &Part<'_>, budget: u64) -> Option<Result<Answer<DeadEnd>, Stop>> {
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

/// Looks for a view that respects the level of each operation, in at most `budget` choices; `None` means that another search must
/// decide.
pub(crate) fn by_level(part: &Part<'_>, budget: u64) -> Option<Result<Answer<DeadEnd>, Stop>> {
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

/// The source of each read; `None` for types other than registers, and if several writes may have been read.
fn sources(
    history: &History,
    kind: SpecKind,
    ops: &[OpId],
    interval: Option<&dyn Fn(OpId) -> (i64, Option<i64>)>,
) -> Option<Sources> {
    match kind {
        // Other procedures handle a register whose values repeat.
        SpecKind::Register => Sources::new(history, ops, &|key| history.initial(key), None),
        SpecKind::MultiRegister => {
            let spec = MultiRegister::of_object(history, Object::Whole).ok()?;
            Sources::new(history, ops, &|key| spec.start(key), interval)
        }
        _ => None,
    }
}

/// The number of rounds in which a view suggests the sources of open reads.
const ROUNDS: u32 = 8;
/// More counters than this are not kept.
const ROOM: usize = 1 << 28;
/// The bytes per operation for finding the sources and arranging the chains.
const BYTES: usize = 128;

/// Looks for a view of a part in at most `budget` choices; `None` if another search must decide. `make` builds the problem, if
/// there is one, with the operations of its first items. The other items have no operation. `procedure` names the search. If a
/// stuck operation comes without the longest order, it is only an operation near the violation.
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
    let saving = |searches| Saving::new(meter, &none, searches, &[], (&name, part.history.len()), part.pace);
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
