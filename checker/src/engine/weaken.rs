//! Converts witnesses of a model into witnesses of a model that it implies.
//!
//! Each conversion follows the proof of an implication, step by step. One view of everything, cut down to what a process sees, is
//! that process's view. The last write before a read in that view is the read's source, and the view's writes are an arbitration.
//! The lattice says which pairs are asked for. A pair without a conversion gives nothing.
//!
//! Complexity: O(n log n) and the length of the result.

use super::finding::MOST_ENTRIES;
use crate::evidence::{ReadsFrom, Staleness, View, Witness};
use crate::history::{Function, History, KeyId, OpId, Outcome, ProcessId};
use crate::model::Model;
use crate::sort;
use crate::spec::{infer, kept};
use rustc_hash::{FxHashMap, FxHashSet};
use std::collections::BTreeMap;
use tribunal_base::csr::Csr;
use tribunal_base::graph::least_toposort;
use tribunal_base::sort::Sort;

/// A witness of `to` from one of `from`, which implies it.
pub(super) fn weaken(history: &History, witness: &Witness, from: Model, to: Model) -> Option<Witness> {
    if matches!(witness, Witness::Clocked { .. }) {
        return None;
    }
    if to.is_recovery() && !from.is_recovery() {
        return after_crashes(history, witness, to);
    }
    if matches!(witness, Witness::Omitted | Witness::Transactions(_)) || to.is_one_view() {
        return Some(witness.clone());
    }
    if to.is_stale_view() {
        return stale(witness, to);
    }
    if from.is_one_view() {
        let timed = history.is_timed() && from != Model::Sequential;
        return of_order(history, &single(history, witness, timed)?, to);
    }
    Some(match (witness, to) {
        (Witness::Windows { .. }, Model::Slow) => Witness::Omitted,
        (Witness::ReadsFrom(_), Model::Safe) | (Witness::Windows { .. }, Model::Fifo) => witness.clone(),
        (Witness::Arbitrated { .. } | Witness::Logs, Model::Session(_))
        | (Witness::Synchronised { .. }, Model::Release | Model::Entry) => witness.clone(),
        (
            Witness::Arbitrated { reads_from, .. }
            | Witness::Causal { reads_from, .. }
            | Witness::Windows { reads_from, .. },
            Model::CausalWeak,
        ) => Witness::ReadsFrom(reads_from.clone()),
        (Witness::Views(views) | Witness::Causal { views, .. }, _) => {
            of_views(history, views, from == Model::Cache, to)?
        }
        _ => return None,
    })
}

/// Views without the observations of processes that had crashed, because it is not known that they saw those values.
fn after_crashes(history: &History, witness: &Witness, to: Model) -> Option<Witness> {
    let spec = infer(history).ok()?;
    let (crashed, _) = crate::problem::crashes::after_crashes(history, to, spec).ok()?;
    let left = |order: &[OpId]| order.iter().copied().filter(|&op| kept(&crashed, spec, op)).collect();
    Some(match witness {
        Witness::View(order) => Witness::View(left(order)),
        Witness::Views(views) => Witness::Views(
            views.iter().map(|view| View { order: left(&view.order), ..view.clone() }).collect(),
        ),
        other => other.clone(),
    })
}

/// Views in which nothing is stale.
fn stale(witness: &Witness, to: Model) -> Option<Witness> {
    let views = match witness {
        Witness::View(order) => vec![View { process: None, key: None, order: order.clone() }],
        Witness::Views(views) => views.clone(),
        _ => return None,
    };
    let bound = if matches!(to, Model::KAtomic(_)) { Staleness::Versions(1) } else { Staleness::Time(0) };
    Some(Witness::Stale { views, bound })
}

fn writes(history: &History, op: OpId) -> bool {
    history.effect(op).left.is_some()
}

/// A cas, or a read with a result.
fn reads(history: &History, op: OpId) -> bool {
    history.effect(op).found.is_some()
}

fn key(history: &History, op: OpId) -> Option<KeyId> {
    history.micro(op).key()
}

/// One order of everything from a witness of a one-view model, including the syncs, which that model ignores. It extends the
/// views, program order, and real time if `timed` is set.
fn single(history: &History, witness: &Witness, timed: bool) -> Option<Vec<OpId>> {
    let views: Vec<&[OpId]> = match witness {
        Witness::View(order) => vec![order],
        Witness::Views(views) => views.iter().map(|view| &view.order[..]).collect(),
        _ => return None,
    };
    let mut present: FxHashSet<OpId> = views.iter().flat_map(|view| view.iter().copied()).collect();
    let syncs = history.ops().filter(|&op| history.function(op) == Function::Sync);
    present.extend(syncs.filter(|&op| history.outcome(op) == Outcome::Ok));
    let mut edges: Vec<(u32, u32)> = Vec::new();
    for view in views {
        edges.extend(view.windows(2).map(|pair| (pair[0].0, pair[1].0)));
    }
    for process in (0..history.process_count()).map(ProcessId::from_index) {
        let mut last = None;
        for op in history.program_order(process).iter().filter(|op| present.contains(op)) {
            edges.extend(last.map(|last: OpId| (last.0, op.0)));
            // Nothing comes after an operation of unknown outcome.
            last = if history.outcome(*op) == Outcome::Ok { Some(*op) } else { last };
        }
    }
    let operations = OpId::from_index(history.len()).0;
    let mut nodes = operations;
    if timed {
        // An end, then every later start: a chain of instants, at each of which starts come first.
        let moments = |&op: &OpId| [(history.start(op), false, op), (history.end(op), true, op)];
        let mut moments: Vec<(i64, bool, OpId)> = present.iter().flat_map(moments).collect();
        moments.sort_by_rank();
        for instant in moments.chunk_by(|a, b| (a.0, a.1) == (b.0, b.1)) {
            if nodes > operations {
                edges.push((nodes - 1, nodes));
            }
            edges.extend(instant.iter().map(
                |&(_, is_end, op)| {
                    if is_end { (op.0, nodes) } else { (nodes, op.0) }
                },
            ));
            nodes += 1;
        }
    }

    let order = least_toposort(&Csr::outgoing(nodes as usize, &edges));
    (order.len() == nodes as usize)
        .then(|| order.into_iter().map(OpId).filter(|op| present.contains(op)).collect())
}

/// A witness from one legal order of everything. If it has lock operations, their holds must not overlap.
pub(super) fn of_order(history: &History, order: &[OpId], to: Model) -> Option<Witness> {
    let on_registers = |&&op: &&OpId| reads(history, op) || writes(history, op);
    let order_of_registers: Vec<OpId> = order.iter().filter(on_registers).copied().collect();
    let order_of_writes =
        || -> Vec<OpId> { order_of_registers.iter().copied().filter(|&op| writes(history, op)).collect() };
    let views = |by_process, by_key| views(history, &order_of_registers, by_process, by_key);
    let reads_from = || reads_from(history, &order_of_registers);
    Some(match to {
        Model::Fifo | Model::Processor => views(true, false).map_or(Witness::Omitted, Witness::Views),
        Model::Cache => views(false, true).map_or(Witness::Omitted, Witness::Views),
        Model::Slow => views(true, true).map_or(Witness::Omitted, Witness::Views),
        Model::Causal => views(true, false)
            .map_or(Witness::Omitted, |views| Witness::Causal { views, reads_from: reads_from() }),
        Model::CausalWeak | Model::Regular | Model::Safe => Witness::ReadsFrom(reads_from()),
        Model::CausalConvergent | Model::Session(_) => {
            Witness::Arbitrated { reads_from: reads_from(), arbitration: order_of_writes() }
        }
        Model::Weak | Model::Release | Model::Entry => {
            let mut arbitration: BTreeMap<KeyId, Vec<OpId>> = BTreeMap::new();
            for op in order_of_writes() {
                arbitration.entry(key(history, op)?).or_default().push(op);
            }
            let syncs = order.iter().copied().filter(|&op| history.function(op).is_sync());
            Witness::Synchronised {
                sync_order: syncs.collect(),
                reads_from: reads_from(),
                arbitration: arbitration.into_values().collect(),
            }
        }
        _ => return None,
    })
}

/// What each read and cas reads from in a legal order.
fn reads_from(history: &History, order: &[OpId]) -> ReadsFrom {
    let mut last: FxHashMap<Option<KeyId>, OpId> = FxHashMap::default();
    let mut found = Vec::new();
    for &op in order {
        let key = key(history, op);
        if reads(history, op) {
            found.push((op, last.get(&key).copied()));
        }
        if writes(history, op) {
            last.insert(key, op);
        }
    }
    sort::by_key(&mut found, |(read, _)| read);
    found
}

/// The order cut into views of the processes, of the keys, or both; `None` if they would be too long.
fn views(history: &History, order: &[OpId], by_process: bool, by_key: bool) -> Option<Vec<View>> {
    let mut of_key: BTreeMap<Option<KeyId>, Vec<OpId>> = BTreeMap::new();
    for &op in order {
        of_key.entry(key(history, op).filter(|_| by_key)).or_default().push(op);
    }
    let (mut views, mut entries) = (Vec::new(), 0);
    for (key, order) in of_key {
        let readers = order.iter().filter(|&&op| reads(history, op));
        let mut owners: Vec<Option<ProcessId>> =
            readers.map(|&op| Some(history.process(op)).filter(|_| by_process)).collect();
        owners.sort_by_rank();
        owners.dedup();
        for process in owners {
            let seen = |op: &OpId| {
                writes(history, *op) || process.is_none_or(|process| process == history.process(*op))
            };
            let order: Vec<OpId> = order.iter().copied().filter(seen).collect();
            entries += order.len();
            if entries > MOST_ENTRIES {
                return None;
            }
            views.push(View { process, key, order });
        }
    }
    Some(views)
}

/// A witness from views by key (of cache), or by process (of causal, processor and fifo).
fn of_views(history: &History, given: &[View], by_key: bool, to: Model) -> Option<Witness> {
    Some(match to {
        Model::Fifo => Witness::Views(given.to_vec()),
        Model::Slow => {
            let cut = given.iter().map(|view| {
                let parts = views(history, &view.order, true, true)?;
                let mine = |part: &View| view.process.is_none_or(|process| part.process == Some(process));
                Some(parts.into_iter().filter(mine).collect::<Vec<View>>())
            });
            let cut: Option<Vec<Vec<View>>> = cut.collect();
            cut.map_or(Witness::Omitted, |cut| Witness::Views(cut.into_iter().flatten().collect()))
        }
        Model::Cache => Witness::Views(merged(history, given)),
        Model::Session(_) if by_key => of_keys(history, given),
        Model::Session(_) => of_keys(history, &merged(history, given)),
        _ => return None,
    })
}

/// Views by key, from views by process that agree on the writes to each key. Each read comes after as many writes to its key as
/// in its process's view.
fn merged(history: &History, views: &[View]) -> Vec<View> {
    let mut writes_of: BTreeMap<KeyId, Vec<OpId>> = BTreeMap::new();
    let mut reads_of: FxHashMap<(KeyId, usize), Vec<OpId>> = FxHashMap::default();
    for (at, view) in views.iter().enumerate() {
        let mut behind: FxHashMap<KeyId, usize> = FxHashMap::default();
        for &op in &view.order {
            let Some(key) = key(history, op) else { continue };
            let writes_of = writes_of.entry(key).or_default();
            let behind = behind.entry(key).or_default();
            if writes(history, op) {
                *behind += 1;
                writes_of.extend((at == 0).then_some(op));
            } else {
                reads_of.entry((key, *behind)).or_default().push(op);
            }
        }
    }
    let merge = |(key, writes): (KeyId, Vec<OpId>)| {
        let mut order = reads_of.get(&(key, 0)).cloned().unwrap_or_default();
        for (at, write) in (1..).zip(writes) {
            order.push(write);
            order.extend(reads_of.get(&(key, at)).into_iter().flatten());
        }
        View { process: None, key: Some(key), order }
    };
    let read = |view: &View| view.order.iter().any(|&op| reads(history, op));
    writes_of.into_iter().map(merge).filter(read).collect()
}

/// A witness of the guarantees that a coherent memory gives: the keys' orders one after the other, and then the writes to keys
/// that are not read.
fn of_keys(history: &History, views: &[View]) -> Witness {
    let all: Vec<OpId> = views.iter().flat_map(|view| view.order.iter().copied()).collect();
    let mut arbitration: Vec<OpId> = all.iter().copied().filter(|&op| writes(history, op)).collect();
    let known: FxHashSet<OpId> = arbitration.iter().copied().collect();
    let processes = (0..history.process_count()).map(ProcessId::from_index);
    let happened = |op: &OpId| history.outcome(*op) == Outcome::Ok && writes(history, *op);
    let unread =
        processes.flat_map(|process| history.program_order(process).iter().copied().filter(happened));
    arbitration.extend(unread.filter(|op| !known.contains(op)));
    Witness::Arbitrated { reads_from: reads_from(history, &all), arbitration }
}
