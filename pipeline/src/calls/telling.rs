//! Counts the results that could have been wrong.
//!
//! A call is *telling* if the spec refuses its result in some state that the history went through. A write to a register is never
//! telling, nor is a read if nothing was ever written. A read of a value that comes and goes is telling, and so is an acquire of a
//! lock that is held at some time.
//!
//! No order need put the call into such a state, and a step may assert that it is never there. So its panic counts as a refusal.

use rustc_hash::{FxHashMap, FxHashSet};
use std::cell::Cell;
use std::panic::{AssertUnwindSafe, catch_unwind};
use tribunal_checker::engine::{Call, CallRecording, Judgement, RecordedCall};
use tribunal_checker::history::{Function, History, MicroOp, OpId, Outcome, Value};
use tribunal_checker::model::Model;
use tribunal_checker::spec::replicated::as_operations;
use tribunal_checker::spec::{SequentialSpec, SpecKind};

/// How many states of each part are tried, and are followed at a time.
const STATES: usize = 64;

/// Counts along an order that explains the calls, until there are `enough`.
pub(super) fn by_steps(recording: &CallRecording<'_>, view: &[OpId], enough: usize) -> usize {
    let parts = recording.parts();
    let mut by_part: FxHashMap<u64, Vec<_>> = FxHashMap::default();
    for op in view {
        by_part.entry(parts[op.index()]).or_default().push(&recording.calls[op.index()]);
    }

    let has_panicked = Cell::new(false);
    by_part.values().flat_map(|view| in_part(recording, view, &has_panicked)).take(enough).count()
}

/// The telling calls on one part. Each panic prints a message, so after the first one all calls count without being tried.
fn in_part<'a>(
    CallRecording { spec, .. }: &CallRecording<'a>,
    view: &[&RecordedCall<'a>],
    has_panicked: &Cell<bool>,
) -> impl Iterator {
    let visited = visited(spec, view);
    let mut known = FxHashMap::default();

    let returned = view.iter().filter(|call| call.outcome == Outcome::Ok);
    returned.filter(move |Call { op, ret, .. }| {
        let is_refused =
            AssertUnwindSafe(|| has_panicked.get() || spec.is_refused_in(&visited, op, ret.as_ref()));
        *known.entry((op, ret)).or_insert_with(|| {
            catch_unwind(is_refused).inspect_err(|_| has_panicked.set(true)).unwrap_or(true)
        })
    })
}

/// Some of the states that a view goes through.
fn visited<S: SequentialSpec>(spec: &S, view: &[&Call<S::Op, S::Ret>]) -> Vec<S::State> {
    let mut states = FxHashSet::from_iter([spec.initial()]);
    let mut visited = states.clone();
    let mut next = Vec::new();

    for call in view {
        states.drain().for_each(|state| spec.step(&state, &call.op, call.ret.as_ref(), &mut next));
        states.extend(next.drain(..).take(STATES));
        visited.extend(states.iter().cloned());
        if visited.len() >= STATES {
            break;
        }
    }
    visited.into_iter().collect()
}

/// Counts in the history of a built-in type.
pub(super) fn in_history(history: &History, &Judgement { model, spec, .. }: &Judgement) -> usize {
    let operations = as_operations(history, model);
    let history = operations.as_ref().unwrap_or(history);

    match spec {
        _ if history.has(Function::Txn) => telling_transactions(history),
        SpecKind::Register | SpecKind::MultiRegister => telling_accesses(history, model),
        _ => results(history),
    }
}

/// How many operations of a container, a set or a counter have a result.
fn results(history: &History) -> usize {
    let has_result = |&op: &OpId| match history.function(op) {
        Function::Enqueue | Function::Push | Function::Insert | Function::Append => false,
        Function::Inc => history.returned(op).is_known(),
        _ => history.micro(op).value.is_known(),
    };
    history.ops().filter(|&op| history.outcome(op) == Outcome::Ok).filter(has_result).count()
}

/// How many transactions read something that others have changed.
fn telling_transactions(history: &History) -> usize {
    let done = |outcome| history.ops().filter(move |&op| history.outcome(op) == outcome);
    let writes = |micro: &MicroOp| micro.function != Function::Read;
    let taken = done(Outcome::Ok).chain(done(Outcome::Info)).flat_map(|op| history.micros(op));
    let changed: FxHashSet<_> = taken.filter(writes).filter_map(MicroOp::key).collect();
    let reads = |micro: MicroOp| {
        !writes(&micro) && micro.value.is_known() && micro.key().is_some_and(|key| changed.contains(&key))
    };
    done(Outcome::Ok).filter(|&op| history.micros(op).any(reads)).count()
}

/// For registers: the initial state refuses every other value, and a state that the key went
/// through refuses the initial value. A compare-and-set that found its value has read it. One that did not find it gives
/// only the models with one view information.
fn telling_accesses(history: &History, model: Model) -> usize {
    let value = |op, last: bool| {
        let mut micros = history.micros(op);
        if last { micros.last() } else { micros.next() }.filter(|micro| micro.value.is_known())
    };
    let changes = |op: &OpId| matches!(history.function(*op), Function::Write | Function::Cas);
    let changed: FxHashSet<_> = history
        .ops()
        .filter(|&op| history.outcome(op) != Outcome::Fail && history.answer(op) != Some(false))
        .filter(changes)
        .filter_map(|op| value(op, true).filter(|micro| micro.value != Value::NULL)?.key())
        .collect();
    let found = |op: &OpId| match history.function(*op) {
        Function::Read => true,
        Function::Cas => model.is_one_view() || history.answer(*op) != Some(false),
        _ => false,
    };
    let telling = |op: &OpId| {
        value(*op, false).is_some_and(|micro| {
            micro.value != Value::NULL || micro.key().is_some_and(|key| changed.contains(&key))
        })
    };
    history.ops().filter(|&op| history.outcome(op) == Outcome::Ok).filter(found).filter(telling).count()
}
