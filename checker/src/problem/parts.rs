//! Splits a history into parts that can be checked separately: by key or lock, for the local models.
//!
//! Linearizability is local (Herlihy & Wing 1990, theorem 1): a history is linearizable iff for each object its part is.
//! The proof needs that program order follows from real time, which fails where an operation starts at the very instant
//! at which its process's previous one ended (intervals are closed, so the two are concurrent in real time, but ordered),
//! and where an `info` operation starts while its process's previous one is under way.
//! Objects that such a pair joins are kept together, and so are objects that one operation works on.

use super::{interval, is_moved, leases, number};
use crate::history::{History, OpId, Outcome, ProcessId};
use crate::model::Model;
use crate::sync;
use rustc_hash::FxHashMap;
use tribunal_base::sort::Sort;
use tribunal_base::union_find::UnionFind;

/// The operations of a history, by part.
#[derive(Debug)]
pub(crate) struct Parts {
    /// The operations, part by part, each part's in the order of the history.
    ops: Vec<OpId>,
    /// Where each part begins.
    begin: Vec<u32>,
    /// For an operation, its direct predecessor in program order, if their intervals touch.
    pub after: FxHashMap<OpId, OpId>,
}

impl Parts {
    /// The number of parts.
    pub(crate) fn len(&self) -> usize {
        self.begin.len() - 1
    }

    /// The operations of a part.
    pub(crate) fn get(&self, part: usize) -> &[OpId] {
        &self.ops[self.begin[part] as usize..self.begin[part + 1] as usize]
    }
}

/// Splits the operations for which `kept` holds.
///
/// # Complexity
/// O(n α(n)).
pub(crate) fn split(history: &History, model: Model, kept: &(dyn Fn(OpId) -> bool + Sync)) -> Parts {
    // An operation without a key or a lock belongs to object 0.
    let object_count = (history.key_count() + history.lock_count()).max(1);
    let mut joined = UnionFind::new(number(object_count));
    let objects = |op: OpId| {
        let keys = history.key_count();
        history.micros(op).map(move |micro| match (micro.key(), micro.lock()) {
            (Some(key), _) => key.0,
            (None, Some(lock)) => number(keys) + lock.0,
            (None, None) => 0,
        })
    };
    let ops: Vec<OpId> =
        sync::filter_map(history.len(), |at| Some(OpId::from_index(at)).filter(|&op| kept(op)));
    // If all operations are kept, there is no need to ask again.
    let all: &(dyn Fn(OpId) -> bool + Sync) = &|_| true;
    let kept = if ops.len() == history.len() { all } else { kept };
    if object_count == 1 {
        let begin = if ops.is_empty() { vec![0] } else { vec![0, number(ops.len())] };
        return Parts { ops, begin, after: touching(history, model, kept) };
    }
    let object = |op: OpId| objects(op).next().unwrap_or(0);
    let join = || {
        for op in sync::filter(&ops, |op| objects(op).len() > 1) {
            objects(op).for_each(|other| joined.join(object(op), other));
        }
        sync::filter_map(ops.len(), |at| Some(object(ops[at])))
    };
    let (after, mut parts) = sync::join(|| touching(history, model, kept), join);
    for (&op, &before) in &after {
        joined.join(object(op), object(before));
    }
    let mut part_of = vec![u32::MAX; object_count];
    let mut begin = vec![0_u32];
    // Each operation's object becomes its part.
    for own in &mut parts {
        if part_of[*own as usize] == u32::MAX {
            let root = joined.root(*own) as usize;
            if part_of[root] == u32::MAX {
                part_of[root] = number(begin.len() - 1);
                begin.push(0);
            }
            part_of[*own as usize] = part_of[root];
        }
        *own = part_of[*own as usize];
        begin[*own as usize + 1] += 1;
    }
    for part in 1..begin.len() {
        begin[part] += begin[part - 1];
    }
    let mut next = begin.clone();
    let mut sorted = vec![OpId(0); ops.len()];
    for (&op, &part) in ops.iter().zip(&parts) {
        let slot = &mut next[part as usize];
        sorted[*slot as usize] = op;
        *slot += 1;
    }
    Parts { ops: sorted, begin, after }
}

/// One view from views of parts: each operation at the earliest moment that its part's order and its call allow.
///
/// This respects real time. An operation's moment is no later than its end, because its part's order respects the intervals. So
/// if one operation ends before another starts, it has the earlier moment.
pub(crate) fn merge(views: &[Vec<OpId>], start: impl Fn(OpId) -> i64) -> Vec<OpId> {
    let mut moments = Vec::new();
    for (part, view) in views.iter().enumerate() {
        let mut moment = i64::MIN;
        for (index, &op) in view.iter().enumerate() {
            moment = moment.max(start(op));
            moments.push((moment, part, index, op));
        }
    }
    moments.sort_by_rank();
    moments.into_iter().map(|(.., op)| op).collect()
}

/// Pairs of one process's operations that touch: (later, earlier).
fn touching(history: &History, model: Model, kept: &dyn Fn(OpId) -> bool) -> FxHashMap<OpId, OpId> {
    if history.is_apart() {
        debug_assert!(find_touching(history, model, kept).is_empty());
        return FxHashMap::default();
    }
    find_touching(history, model, kept)
}

fn find_touching(history: &History, model: Model, kept: &dyn Fn(OpId) -> bool) -> FxHashMap<OpId, OpId> {
    let mut after = FxHashMap::default();
    for process in 0..history.process_count() {
        let mut last: Option<OpId> = None;
        for &op in history.program_order(ProcessId::from_index(process)) {
            if history.outcome(op) == Outcome::Fail || !kept(op) || is_moved(history, model, op) {
                continue;
            }
            if let Some(before) = last
                && interval(history, model, before).1 >= Some(interval(history, model, op).0)
            {
                after.insert(op, before);
            }
            // Nothing comes after an operation that a crash ended, even if it is known to have happened.
            if history.outcome(op) == Outcome::Ok && history.latest(op).is_none() {
                last = Some(op);
            }
        }
    }
    // An expiry comes after the operation whose lease it ends.
    after.extend(leases::ends(history).filter(|&(op, before)| {
        kept(before) && kept(op) && interval(history, model, before).1 >= Some(interval(history, model, op).0)
    }));
    after
}
