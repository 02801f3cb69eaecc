//! Where shrinking starts: a part that is not much larger than it need be.

use super::part::{Case, Part};
use super::rules;
use crate::evidence::Refutation;
use crate::history::{Function, History, MicroOp, OpId, Outcome};
use crate::spec::SpecKind;
use crate::sync;
use rustc_hash::{FxHashMap, FxHashSet};
use tribunal_base::sort::Sort;

/// The smallest violated part that the certificate leads to, or the whole history if necessary.
pub(super) fn find(case: Case<'_>, refutation: &Refutation, violates: &mut dyn FnMut(&Part) -> bool) -> Part {
    let none = FxHashSet::default();
    if let Refutation::Core { operations, pending, exhausted: false, .. } = refutation
        && !operations.is_empty()
    {
        let (mut operations, pending) = (operations.clone(), pending.iter().copied().collect());
        operations.sort_by_rank();
        let core = Part::new(case, operations, &pending);
        let told = with_sources(case, &core);
        if told.ops.len() > core.ops.len() && violates(&told) {
            return told;
        }
        if violates(&core) {
            return core;
        }
    }
    let everything = || {
        sync::filter_map(case.history.len(), |at| Some(OpId::from_index(at)).filter(|&op| case.judges(op)))
    };
    let seeds: Vec<OpId> = refutation
        .named()
        .into_iter()
        .filter(|&op| op.index() < case.history.len() && case.judges(op))
        .collect();
    let objects = objects_of(case.history, &seeds);
    let meets =
        |op: OpId| case.judges(op) && touched(case.history, op).any(|object| objects.contains(&object));
    let near = match case.model.is_synchronised() {
        // Locks order operations on other keys.
        true => everything(),
        false => sync::filter(&case.history.ops_beside(&seeds), meets),
    };
    let near = Part::new(case, near, &none);
    let mut candidates = Vec::new();
    if !seeds.is_empty() {
        candidates.push(Part::new(case, rules::needs(case, &near).closure(&seeds), &none));
        if rules::has_beginnings(case, &near) {
            let certain = seeds.iter().filter(|&&op| case.history.outcome(op) == Outcome::Ok);
            let until = certain.map(|&op| case.deadline(op)).max();
            candidates.extend(until.map(|until| self::until(case, &near, until)));
        }
    }
    if let Some(candidate) = candidates.into_iter().find(|candidate| violates(candidate)) {
        return candidate;
    }

    let everything = everything();
    if near.ops.len() < everything.len() && !near.ops.is_empty() && violates(&near) {
        return near;
    }
    Part::new(case, everything, &none)
}

/// How many operations a sound part has at least, if it has this one.
pub(crate) fn least_size(case: Case<'_>, op: OpId) -> usize {
    let ops = case.history.ops().filter(|&other| other == op || case.judges(other)).collect();
    rules::needs(case, &Part::new(case, ops, &FxHashSet::default())).closure(&[op]).len()
}

/// Until when a value was read, and the best write of it so far, with its rank.
type Lacking = (i64, Option<((bool, i64), OpId)>);

/// Extends the core of a register. For each value that the core reads but does not write, adds the last write of it before the
/// read. If there is none, adds the first write after the read.
///
/// A core leaves out writes that were overwritten before the read. Without any write, the report "nothing wrote it" would be
/// false.
fn with_sources(case: Case<'_>, core: &Part) -> Part {
    let Case { history, spec, .. } = case;
    let mut part = core.clone();
    if spec != SpecKind::Register {
        return part;
    }
    let written = |op: OpId| {
        let writes = |micro: &MicroOp| micro.function == Function::Write;
        let micro = history.micros(op).find(writes).filter(|_| !case.mismatched(op))?;
        Some((micro.key()?, micro.value))
    };
    let read = |op: OpId| {
        let reads = core.is_certain(history, op) && history.function(op) == Function::Read;
        let micro = history.micro(op);
        Some((micro.key()?, micro.value)).filter(|cell| reads && history.initial(cell.0) != cell.1)
    };
    let mut lacking: FxHashMap<_, Lacking> = FxHashMap::default();
    for (cell, until) in core.ops.iter().filter_map(|&op| Some((read(op)?, case.deadline(op)))) {
        let last = lacking.entry(cell).or_insert((until, None));
        last.0 = until.max(last.0);
    }
    for cell in core.ops.iter().filter_map(|&op| written(op)) {
        lacking.remove(&cell);
    }
    if lacking.is_empty() {
        return part;
    }
    // A write needs nothing, but a cas would need the write that it read.
    let values: Vec<_> = lacking.keys().map(|cell| cell.1).collect();
    let writes = |op: &OpId| {
        history.function(*op) == Function::Write
            && values.contains(&history.micro(*op).value)
            && history.outcome(*op) == Outcome::Ok
    };
    for op in sync::filter_map(history.len(), |at| Some(OpId::from_index(at)).filter(writes)) {
        let Some((until, best)) = written(op).and_then(|cell| lacking.get_mut(&cell)) else { continue };
        let early = history.start(op) <= *until;
        let place = (early, if early { history.end(op) } else { history.start(op).saturating_neg() });
        if best.is_none_or(|(other, _)| place > other) {
            *best = Some((place, op));
        }
    }
    part.ops.extend(lacking.into_values().filter_map(|(_, best)| Some(best?.1)));
    part.ops.sort_by_rank();
    part
}

/// The operations that start no later than an instant. The results of operations still in flight then are cut off.
///
/// Operations that start later come after all others in every view of a one-view model with time. An operation that is legal
/// everywhere and gives no information need not be cut off.
pub(crate) fn until(case: Case<'_>, part: &Part, instant: i64) -> Part {
    let ops = part.ops.iter().copied().filter(|&op| case.history.start(op) <= instant).collect::<Vec<_>>();
    let mut pending = part.pending.clone();
    pending.extend(ops.iter().filter(|&&op| case.deadline(op) > instant && !rules::blind(case, op)));
    pending.retain(|&op| case.history.outcome(op) == Outcome::Ok);
    Part::new(case, ops, &pending)
}

/// A key, or a lock.
type Thing = (bool, u32);

fn touched(history: &History, op: OpId) -> impl Iterator<Item = Thing> + '_ {
    let thing = |micro: MicroOp| match (micro.key(), micro.lock()) {
        (Some(key), _) => Some((false, key.0)),
        (None, lock) => lock.map(|lock| (true, lock.0)),
    };
    history.micros(op).filter_map(thing)
}

fn objects_of(history: &History, ops: &[OpId]) -> FxHashSet<Thing> {
    ops.iter().flat_map(|&op| touched(history, op)).collect()
}
