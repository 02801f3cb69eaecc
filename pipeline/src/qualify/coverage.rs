//! What a pass did not test. A history can be consistent because the model's main constraint never applied to it.

use super::FEWEST;
use super::lost_order::LostOrder;
use super::written_values::WrittenValues;
use crate::{Concurrency, clock_error, overlap, times};
use serde::{Deserialize, Serialize};
use tribunal_base::sort::Sort;
use tribunal_checker::history::{Datum, Function, History, MicroOp, OpId, Outcome, ProcessId};
use tribunal_checker::isolation::Strength;
use tribunal_checker::model::Model;
use tribunal_report::{Note, WarningKind};

/// Any run ends with a few writes. They matter if they are one operation in this many, or this many at all.
const UNREAD_ONE_IN: usize = 20;
const UNREAD: usize = 100;

/// For a history without times: the entries that would give it some, as the error of a check has them.
#[cfg(feature = "formats")]
pub fn offer_of_times(history: &History) -> Option<Note> {
    let entries = tribunal_formats::Alternative::entries_for_times(history);
    if entries.is_empty() {
        return None;
    }
    let cause = "linearizable needs times, and this history may have them";
    Some(Note::info(tribunal_checker::advice::Message::new(cause).with(entries)))
}

/// The warnings for a history that passed. `needs_times` means that its model orders operations by real time.
///
/// # Complexity
/// A few passes, and O(n log n) with `needs_times`.
pub fn warnings(history: &History, needs_times: bool) -> Vec<Note> {
    let excused = history.excused_results();
    let mut warnings = Vec::from_iter((excused > 0).then_some(Note::Excused(excused)));

    if history.is_timed() && !history.is_protocol() {
        if needs_times {
            warnings.extend(coarse_clock(history));
        }
        if needs_times && history.len() >= FEWEST && is_serial(history) {
            warnings.push(Note::NoOverlap);
        }
        warnings.extend(unread(history));
    }
    warnings.extend(WrittenValues::of(history).warning());
    warnings
}

/// The warning about a clock that has lost all order, or much of it.
pub(crate) fn coarse_clock(history: &History) -> Option<Note> {
    if !clock_stands_still(history) {
        return LostOrder::warning_for(history);
    }
    if times::are_measured(history) {
        return Some(Note::CoarseClock);
    }

    // The doubt is the same, but there is no clock to replace.
    Some(Note::warn(WarningKind::CoarseClock, Note::NO_REAL_TIME))
}

/// The warnings about orders that a clock error, or calls in flight, have kept a model from testing.
pub(crate) fn of_machines(history: &History, model: Model) -> impl Iterator<Item = Note> {
    let error = history.clock_error();
    let is_too_long =
        error > 0 && model.needs_times() && history.len() >= FEWEST && error >= clock_error::span(history);

    let is_assumed = error > 0 && model.needs_times() && history.is_unit_assumed();

    [
        is_assumed.then_some(Note::AssumedTimeUnit),
        is_too_long.then_some(Note::LongClockError),
        (error > 0 && matches!(model, Model::DeltaAtomic(delta) if delta != Some(0)))
            .then_some(Note::ClockErrorWithinProcess),
        overlap::is_lenient(history, model).then_some(Note::Lanes),
    ]
    .into_iter()
    .flatten()
}

/// When a process began, and when its last operation began if the outcome of that is unknown.
#[derive(Clone, Copy, Serialize, Deserialize, Debug)]
pub(crate) struct Lifetime {
    pub(crate) beginning: i64,
    pub(crate) timeout: Option<i64>,
}

/// The warning about clients that seem to have taken a new number after a timeout.
pub(crate) fn split_clients(history: &History, model: Model) -> Option<Note> {
    if !has_sessions(model) || !history.is_timed() {
        return None;
    }
    history.ops().find(|&op| history.outcome(op) == Outcome::Info)?;

    splits(history, model, &|process| {
        let own = history.program_order(process);
        let timeout = own.last().filter(|&&last| history.outcome(last) == Outcome::Info);
        Some(Lifetime {
            beginning: history.start(*own.first()?),
            timeout: timeout.map(|&op| history.start(op)),
        })
    })
}

pub(crate) fn has_sessions(model: Model) -> bool {
    match model {
        Model::Isolation(level) => level.strength() == Strength::Session,
        Model::Protocol(_) => false,
        _ => !model.needs_times(),
    }
}

/// A history does not say who became whom, so this pairs each numbered process that ends in a timeout with one that begins later.
pub(super) fn splits(
    history: &History,
    model: Model,
    lifetime: &dyn Fn(ProcessId) -> Option<Lifetime>,
) -> Option<Note> {
    if !has_sessions(model) {
        return None;
    }

    let processes = (0..history.process_count()).map(ProcessId::from_index);
    let is_numbered = |&process: &ProcessId| {
        matches!(history.values().get(history.process_name(process)), Some(Datum::Int(_)))
    };
    splits_among(processes.filter(is_numbered).filter_map(lifetime))
}

/// The same, from the lifetimes of the numbered processes.
pub(crate) fn splits_among(lifetimes: impl Iterator<Item = Lifetime>) -> Option<Note> {
    let mut beginnings = Vec::new();
    let mut timeouts = Vec::new();
    for lifetime in lifetimes {
        beginnings.push(lifetime.beginning);
        timeouts.extend(lifetime.timeout);
    }
    beginnings.sort_by_rank();
    timeouts.sort_by_rank();

    let mut beginnings = beginnings.into_iter();
    let splits =
        timeouts.into_iter().take_while(|&timeout| beginnings.any(|beginning| beginning > timeout)).count();
    (splits > 0).then_some(Note::SplitClients(splits))
}

/// The operations whose end is known.
fn ended(history: &History) -> impl Iterator<Item = OpId> + Clone + '_ {
    history.ops().filter(|&op| history.outcome(op) != Outcome::Info)
}

/// Whether all operations share an instant, although time must have passed: one client ran two of them, or none took any time.
fn clock_stands_still(history: &History) -> bool {
    let mut last_start = i64::MIN;
    let mut first_end = i64::MAX;
    for op in ended(history) {
        last_start = last_start.max(history.start(op));
        first_end = first_end.min(history.end(op));
        if first_end < last_start {
            return false;
        }
    }

    let operations = ended(history).count();
    let are_instant = ended(history).all(|op| history.start(op) == history.end(op));
    operations > history.process_count() || operations > 1 && are_instant
}

fn is_serial(history: &History) -> bool {
    let overlap =
        |(a, b): (OpId, OpId)| history.start(a) <= history.end(b) && history.start(b) <= history.end(a);
    !ended(history).zip(ended(history).skip(1)).any(overlap) && Concurrency::of_system(history).pairs == 0
}

/// The warning about writes that began after the last result was returned, so that their loss could not show.
fn unread(history: &History) -> Option<Note> {
    // The operations of a store or a log only stand for its records, and a lock holds no data.
    if history.is_picture() || history.key_count() == 0 {
        return None;
    }

    // From the end, few operations are later than the latest so far.
    let mut last_read = None;
    for op in (0..history.len()).rev().map(OpId::from_index) {
        if Some(history.end(op)) > last_read && has_result(history, op) {
            last_read = Some(history.end(op));
        }
    }
    let last_read = last_read?;

    let is_write = |&op: &OpId| history.outcome(op) == Outcome::Ok && changes(history, op);
    let writes = history.ops().filter(|&op| history.start(op) > last_read).filter(is_write).count();
    unread_writes(writes, history.len(), || history.ops().filter(is_write).count())
}

/// The warning about so many unread writes, if they are many, or `all` that there are.
pub(crate) fn unread_writes(writes: usize, operations: usize, all: impl FnOnce() -> usize) -> Option<Note> {
    (are_many_unread(writes, operations) || writes > 0 && writes == all())
        .then_some(Note::UnreadWrites(writes))
}

pub(super) fn are_many_unread(writes: usize, operations: usize) -> bool {
    writes >= UNREAD || operations >= FEWEST && writes * UNREAD_ONE_IN >= operations
}

/// Whether an operation returned something that depends on the state.
pub(crate) fn has_result(history: &History, op: OpId) -> bool {
    let is_known = |micro: MicroOp| micro.function.returns_value() && micro.value.is_known();
    let of_call = || history.micros(op).last().is_some_and(|result| result.value.is_known());

    history.outcome(op) == Outcome::Ok
        && (history.answer(op).is_some()
            || history.returned(op).is_known()
            || history.micros(op).any(is_known)
            || history.function(op) == Function::Call && of_call())
}

pub(crate) fn changes(history: &History, op: OpId) -> bool {
    history.micros(op).any(|micro| micro.function.is_change(history.shared(op)))
}
