//! Containers: what happens to one value says nothing of another.
//!
//! # Why it is sound
//! Take a legal sequence of operations of a queue, stack, priority queue or bag. Leave out all operations on some values that it
//! does not hold at first. After each operation, the container holds the same as before, without these values. So the value at
//! the front (on top, the greatest) is still there, and an empty container is still empty. The rest is therefore legal. Hence an
//! operation that a core leaves out cannot repair the core if the core names its value nowhere.
//!
//! The same holds for a part of the operations on a value. If the value was taken as often as it was inserted, and no operation
//! on it is in progress, the container holds no copy of it. So the operations before and after such a moment are independent, and
//! one of them cannot repair a core that names the value only on the other side.
//!
//! A removal of unknown result may have taken any value, except one that others are known to have taken as often as it was
//! inserted. If it is left out, it cannot repair a core in which every named value is of that kind. Nor can it repair a core of a
//! bag in which no removal found the bag empty: the value that it took stays inside and blocks nothing. If it is in the core, it
//! need not have happened if it took a value that is left out. If it certainly happened, then only values may be left out that
//! others took as often as they were inserted. No removal of a known value may be cut off. An insertion may be cut off, because it
//! still inserts the same value.

use super::{LeftOut, ends};
use crate::certificate::verify::Case;
use crate::history::{Function, History, KeyId, MicroOp, OpId, Outcome, Value};
use crate::spec::SpecKind;
use rustc_hash::{FxHashMap, FxHashSet};

/// The first operation whose value the core names, or about whose container too little is known.
///
/// # Complexity
/// O(n) for n operations of the history.
pub(super) fn first_that_matters(left_out: &LeftOut<'_>) -> Option<OpId> {
    let LeftOut { case, members, pending, candidates } = left_out;
    let history = case.history;
    let is_cut_off = pending.iter().any(|&op| !inserts(history, op) && !is_lost(history, op));
    if candidates.is_empty() || is_cut_off || !is_container(case.spec) {
        return candidates.first().copied();
    }
    let certainly_lost = |&&op: &&OpId| left_out.is_certain(op) && is_lost(history, op);
    let unrecorded: FxHashSet<KeyId> =
        members.iter().filter(certainly_lost).filter_map(|&op| history.micro(op).key()).collect();
    let spans = spans(case, members, &unrecorded);
    let cell = |op: OpId| {
        let micro = history.micro(op);
        Some((micro.key()?, micro.value, spans.get(&op).map_or(0, |span| span.number)))
    };
    let is_lost = |op: OpId| is_lost(history, op);
    let doubtful = doubtful(case);
    // How often each named value was inserted, minus how often it was taken.
    let mut named: FxHashMap<(KeyId, Value, u32), i64> = FxHashMap::default();
    for &op in members.iter().filter(|&&op| !is_lost(op)) {
        if let Some(cell) = cell(op) {
            *named.entry(cell).or_default() += match history.function(op) {
                Function::Ack => 0,
                _ if inserts(history, op) => 1,
                _ => -1,
            };
        }
    }
    // Without order, a value left inside matters only to removals that found nothing. A delivered value may wait again, if it was
    // inserted again.
    let found_nothing = |op: &OpId| history.micro(*op).value == Value::NULL;
    let waits = |often: i64| match case.spec {
        SpecKind::AtLeastOnce => members.iter().any(found_nothing),
        SpecKind::Bag => often > 0 && members.iter().any(found_nothing),
        _ => often > 0,
    };
    let open: FxHashSet<KeyId> =
        named.iter().filter(|named| waits(*named.1)).map(|(cell, _)| cell.0).collect();
    let is_apart = |op: OpId| {
        cell(op).is_some_and(|cell| {
            let initial = initial(history, cell.0);
            let matters = match is_lost(op) {
                true => open.contains(&cell.0) || !initial.is_empty(),
                false => {
                    named.contains_key(&cell) || !inserts(history, op) && initial.contains(&Some(cell.1))
                }
            };
            let may_be_taken =
                unrecorded.contains(&cell.0) && !spans.get(&op).is_some_and(|span| span.is_emptied);
            !matters && !may_be_taken && !doubtful.contains(&cell.0)
        })
    };
    candidates.iter().copied().find(|&op| !is_apart(op))
}

/// The removals of unknown result from the containers of a core that are not in it.
pub(in crate::certificate::verify::core) fn lost_removals(
    case: &Case<'_>,
    members: &FxHashSet<OpId>,
) -> Vec<OpId> {
    let history = case.history;
    let has_ends = matches!(case.spec, SpecKind::Deque | SpecKind::OrderedSet);
    if !is_container(case.spec) && !has_ends {
        return Vec::new();
    }

    let key = |op: OpId| history.micros(op).next().and_then(MicroOp::key);
    let keys: FxHashSet<KeyId> = members.iter().filter_map(|&op| key(op)).collect();
    let removes =
        |op: OpId| matches!(history.function(op), Function::Dequeue | Function::Pop | Function::Poll);
    let is_missing = |&op: &OpId| {
        (if has_ends { ends::is_lost_removal(case, op) } else { removes(op) && is_lost(history, op) })
            && history.outcome(op) != Outcome::Fail
            && !members.contains(&op)
            && key(op).is_some_and(|key| keys.contains(&key))
    };
    history.ops().filter(is_missing).collect()
}

/// The operations on a value between two moments at which no copy of it is inside.
#[derive(Clone, Copy)]
struct Span {
    /// How many such moments came before.
    number: u32,
    /// Removals of a known result took every copy.
    is_emptied: bool,
}

/// The span of each operation on a value that the members name, and of each operation on the keys `whole`.
fn spans(case: &Case<'_>, members: &FxHashSet<OpId>, whole: &FxHashSet<KeyId>) -> FxHashMap<OpId, Span> {
    let history = case.history;
    let cell = |op: OpId| (history.micro(op).key(), history.micro(op).value);
    let named: FxHashSet<_> = members.iter().map(|&op| cell(op)).collect();
    let tells =
        |&op: &OpId| history.outcome(op) != Outcome::Fail && (inserts(history, op) || takes(history, op));
    let mut of_cell: FxHashMap<_, Vec<(i64, OpId)>> = FxHashMap::default();
    let is_wanted =
        |&op: &OpId| named.contains(&cell(op)) || cell(op).0.is_some_and(|key| whole.contains(&key));
    for op in history.ops().filter(tells).filter(is_wanted) {
        of_cell.entry(cell(op)).or_default().push((history.start(op), op));
    }
    let mut spans = FxHashMap::default();
    for ops in of_cell.values_mut() {
        ops.sort_unstable();
        let first = ops.first().map(|&(_, op)| cell(op));
        let at_first = first.and_then(|(key, value)| Some((initial(history, key?), value)));
        let at_first = at_first.map_or(0, |(all, value)| all.iter().filter(|&&of| of == Some(value)).count());
        let (mut inside, mut span) = (at_first as i64, 0);
        // Of the earlier operations, the one that starts last and the one that ends last. If both come before this one, all do.
        let (mut before, mut last): (Option<OpId>, Option<OpId>) = (None, None);
        for &(_, op) in &*ops {
            let is_behind = |other: Option<OpId>| other.is_some_and(|other| case.time_order(other, op));
            if inside == 0 && is_behind(before) && is_behind(last) {
                span += 1;
            }
            before = Some(op);
            inside += if inserts(history, op) { 1 } else { -1 };
            last = last.filter(|&last| history.end(last) >= history.end(op)).or(Some(op));
            spans.insert(op, Span { number: span, is_emptied: true });
        }
        if inside > 0 {
            for (_, op) in &*ops {
                spans.entry(*op).and_modify(|of_op| of_op.is_emptied = of_op.number < span);
            }
        }
    }
    spans
}

/// What a container holds at first.
fn initial(history: &History, key: KeyId) -> Vec<Option<Value>> {
    let mut elements = Vec::new();
    history.values().elements(history.initial(key), &mut elements);
    elements
}

fn inserts(history: &History, op: OpId) -> bool {
    matches!(history.function(op), Function::Enqueue | Function::Push | Function::Insert)
}

/// Whether the removal is known to have happened, and its value is known.
fn takes(history: &History, op: OpId) -> bool {
    !inserts(history, op) && history.outcome(op) == Outcome::Ok && history.micro(op).value.is_known()
}

/// Whether it is not known what an operation took.
fn is_lost(history: &History, op: OpId) -> bool {
    !inserts(history, op) && !takes(history, op)
}

fn is_container(spec: SpecKind) -> bool {
    matches!(
        spec,
        SpecKind::Queue
            | SpecKind::Stack
            | SpecKind::PriorityQueue
            | SpecKind::Bag
            | SpecKind::AtLeastOnce
            | SpecKind::PriorityBag
            | SpecKind::Ids
            | SpecKind::GrowingIds
    )
}

/// The containers with an insertion of an unknown value.
fn doubtful(case: &Case<'_>) -> FxHashSet<KeyId> {
    let history = case.history;
    let insertions = history.ops().filter(|&op| history.outcome(op) != Outcome::Fail && inserts(history, op));
    insertions
        .map(|op| history.micro(op))
        .filter(|micro| !micro.value.is_known())
        .filter_map(MicroOp::key)
        .collect()
}
