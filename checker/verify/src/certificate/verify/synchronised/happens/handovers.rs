//! release: paths of program order and of handovers, from a release to the later acquires of its lock.

use super::super::Scene;
use crate::certificate::verify::fault::{Fault, refuted};
use crate::certificate::verify::flow::{Flow, Mark};
use crate::certificate::verify::orders::processes;
use crate::history::{Function, History, OpId, Outcome};
use rustc_hash::FxHashMap;

/// Checks the conditions.
pub(super) fn check(scene: &Scene<'_>, order: &[OpId]) -> Result<(), Fault> {
    let Some(flow) = happens_before(scene.case.history, order) else {
        return refuted("happens-before has a cycle");
    };
    no_later_write_before(scene, &flow)?;
    no_read_before_its_source(scene, &flow)
}

/// The nodes are the operations, and then for each place in the order the state of its lock. All syncs share one such variable.
fn happens_before(history: &History, order: &[OpId]) -> Option<Flow> {
    let is_certain = |op| history.outcome(op) == Outcome::Ok;
    let mut edges = Vec::new();
    for process in processes(history) {
        let mut last = None;
        for &op in history.program_order(process) {
            edges.extend(last.map(|last| (last, op.index())));
            last = is_certain(op).then_some(op.index()).or(last);
        }
    }

    let mut states = FxHashMap::default();
    let mut times = vec![0; history.len() + order.len()];
    for (state, &op) in (history.len()..).zip(order) {
        let function = history.function(op);
        let variable = history.micro(op).lock().filter(|_| function != Function::Sync);
        times[op.index()] = state as i64;

        if is_certain(op) && function != Function::Release {
            edges.extend(states.get(&variable).map(|&before| (before, op.index())));
        }
        if matches!(function, Function::Release | Function::Sync) {
            edges.push((op.index(), state));
            edges.extend(states.insert(variable, state).map(|before| (before, state)));
        }
    }
    Flow::new(times.len(), &edges, &|node| times[node])
}

/// Conditions (1) and (3). The source of a cas is before it in the arbitration, so that is the lower of its two limits.
fn no_later_write_before(scene: &Scene<'_>, flow: &Flow) -> Result<(), Fault> {
    let history = scene.case.history;
    let mark = |op: OpId, write: Option<OpId>| {
        Mark::of(history, op, op.index(), write.map_or(0, |write| scene.places[write.index()] + 1))
    };

    let writes = lanes(history, &|op| scene.writes(op).then(|| mark(op, Some(op))));
    let accesses = history.ops().filter(|&op| scene.sources.takes_part(scene.case, op));
    let limits: Vec<Mark> = accesses.map(|op| mark(op, scene.sources.of(op).unwrap_or(Some(op)))).collect();

    match flow.exceeded(&writes, &limits) {
        Some((write, access)) => scene.behind(OpId::from_index(write.node), OpId::from_index(access.node)),
        None => Ok(()),
    }
}

/// Condition (2). Each write has a key of its own here, which its readers set and which it must find unset.
fn no_read_before_its_source(scene: &Scene<'_>, flow: &Flow) -> Result<(), Fault> {
    let history = scene.case.history;
    let reads = lanes(history, &|op| {
        Some(Mark { node: op.index(), key: scene.sources.write(op)?.index(), version: 1 })
    });
    let writes = history.ops().filter(|&op| scene.writes(op));
    let limits: Vec<Mark> = writes.map(|op| Mark { node: op.index(), key: op.index(), version: 0 }).collect();

    let Some((read, write)) = flow.exceeded(&reads, &limits) else { return Ok(()) };
    let (read, write) = (OpId::from_index(read.node), OpId::from_index(write.node));
    refuted(format!("operation {read} happens before {write}, which it reads from"))
}

/// The marks of each process's `ok` operations.
fn lanes(history: &History, mark: &dyn Fn(OpId) -> Option<Mark>) -> Vec<Vec<Mark>> {
    let lane = |process| {
        let own = history.program_order(process).iter().copied();
        own.filter(|&op| history.outcome(op) == Outcome::Ok).filter_map(mark).collect()
    };
    processes(history).map(lane).collect()
}
