//! The orders that come directly from the history, and what operations read and write.

use crate::find::reasons::object::precedes;
use crate::paths::guarantees_between;
use tribunal_base::sort::Sort;
use tribunal_checker::certificate::{Edge, OneStep, Why};
use tribunal_checker::history::{Function, History, KeyId, OpId, Outcome, Value};
use tribunal_checker::model::Model;

/// The orders among all operations of a short history.
pub(super) fn of_all(history: &History, model: Model) -> Vec<Edge> {
    let ops: Vec<OpId> = history.ops().filter(|&op| history.outcome(op) != Outcome::Fail).collect();
    [base(history, model, &ops), reads_from(history, &ops)].concat()
}

/// The orders that a violation of one step rests on.
pub(super) fn of_one_step(
    history: &History,
    model: Model,
    kind: OneStep,
    read: OpId,
    with: &[OpId],
) -> Vec<Edge> {
    let ops: Vec<OpId> = with.iter().copied().chain([read]).collect();
    let mut orders = Vec::new();
    if let (OneStep::StaleRead, Some(&source)) = (kind, with.first()) {
        orders.push(Edge { from: source, to: read, why: Why::ReadsFrom });
    }
    if kind != OneStep::Diverged {
        orders.extend(base(history, model, &ops));
    }
    orders
}

/// Program order and real time, without the orders that follow from others.
fn base(history: &History, model: Model, ops: &[OpId]) -> Vec<Edge> {
    let certain = |op: OpId| history.outcome(op) == Outcome::Ok;
    let place = |op: OpId| (history.start(op), history.end(op), op);
    // Reads that start earlier than was recorded.
    let moved = |op: OpId| {
        matches!(model, Model::DeltaAtomic(delta) if delta != Some(0))
            && history.function(op) == Function::Read
    };
    let program = |a: OpId, b: OpId| {
        let own = history.program_order(history.process(a));
        let at = |op: OpId| own.iter().position(|&other| other == op);
        !moved(a)
            && !moved(b)
            && a != b
            && history.process(a) == history.process(b)
            && certain(a)
            && at(a) < at(b)
    };
    let time = |a: OpId, b: OpId| {
        let both_sync = history.function(a).is_sync() && history.function(b).is_sync();
        history.is_timed()
            && certain(a)
            && match model {
                Model::Strict => history.start(a) < history.start(b),
                Model::Linearizable | Model::KAtomic(_) | Model::Regular | Model::Safe => {
                    history.end(a) < history.start(b)
                }
                Model::DeltaAtomic(_) => !moved(b) && history.end(a) < history.start(b),
                model if model.is_recovery() => history.end(a) < history.start(b),
                _ => model.is_synchronised() && both_sync && history.end(a) < history.start(b),
            }
    };
    // The steps of a session that the client-centric guarantees cover.
    let speaks = |a: OpId, b: OpId| match model {
        Model::Session(set) => {
            guarantees_between(history.function(a), history.function(b)).any(|one| set.contains(one))
        }
        Model::Cache | Model::Slow => history.micro(a).key() == history.micro(b).key(),
        _ => true,
    };
    // If operations have levels, the level of each one decides what it must follow.
    let asks = |a: OpId, b: OpId| !history.has_levels() || precedes(history, model, a, b);
    let before = |a: OpId, b: OpId| ((program(a, b) && speaks(a, b)) || time(a, b)) && asks(a, b);
    let mut found = Vec::new();
    let mut sorted = ops.to_vec();
    sorted.sort_by_rank_of(|&op| place(op));
    for &from in &sorted {
        for &to in sorted.iter().filter(|&&to| before(from, to)) {
            if sorted.iter().any(|&mid| before(from, mid) && before(mid, to)) {
                continue;
            }
            let why = if program(from, to) && speaks(from, to) { Why::ProgramOrder } else { Why::RealTime };
            found.push(Edge { from, to, why });
        }
    }
    found
}

/// What an operation read or took out if it happened, by key.
pub(super) fn taken(history: &History, op: OpId) -> impl Iterator<Item = (KeyId, Value)> {
    cells(history, op, [Function::Read, Function::Dequeue, Function::Pop, Function::Poll])
        .filter(|cell| cell.1.is_known())
}

/// What an operation wrote or put in if it happened, by key.
pub(super) fn given(history: &History, op: OpId) -> impl Iterator<Item = (KeyId, Value)> {
    cells(history, op, [Function::Write, Function::Enqueue, Function::Push, Function::Insert])
}

fn cells(history: &History, op: OpId, functions: [Function; 4]) -> impl Iterator<Item = (KeyId, Value)> {
    let micros = history
        .micros(op)
        .filter(move |micro| functions.contains(&micro.function) && !is_mismatch(history, op));
    micros.filter_map(|micro| Some((micro.key()?, micro.value)))
}

pub(super) fn is_mismatch(history: &History, op: OpId) -> bool {
    history.function(op) == Function::Cas && history.answer(op) == Some(false)
}

/// The only operation that can have written what another one read, if it is not the initial value.
fn source(history: &History, ops: &[OpId], reader: OpId, cell: (KeyId, Value)) -> Option<OpId> {
    if history.initial(cell.0) == cell.1 {
        return None;
    }
    let mut writers =
        ops.iter().copied().filter(|&op| op != reader && given(history, op).any(|put| put == cell));
    writers.next().filter(|_| writers.next().is_none())
}

fn reads_from(history: &History, ops: &[OpId]) -> Vec<Edge> {
    let of = |&to: &OpId| {
        let sources = taken(history, to).filter_map(move |cell| source(history, ops, to, cell));
        sources.map(move |from| Edge { from, to, why: Why::ReadsFrom }).collect::<Vec<_>>()
    };
    ops.iter().filter(|&&op| history.outcome(op) == Outcome::Ok).flat_map(of).collect()
}
