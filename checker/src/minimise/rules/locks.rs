//! What operations on locks need.

use crate::history::{Function, LockId, MicroOp, OpId, ProcessId};
use crate::minimise::needs::{Cell, Draft};
use crate::problem::holds::Holds;
use crate::problem::holds::needs::{List, Need};
use crate::spec::SpecKind;
use rustc_hash::{FxHashMap, FxHashSet};
use tribunal_base::sort::Sort;

/// The synchronised models have the [needs](crate::problem::holds::needs) of their holds. Less synchronisation forces fewer orders.
pub(crate) fn synchronisation(draft: &mut Draft<'_>) {
    let history = draft.case.history;
    let holds = Holds::new(history, &|op| draft.node(op).is_some());
    let mut listed: FxHashMap<List, usize> = FxHashMap::default();

    for (node, op) in draft.nodes().filter(|&(_, op)| history.function(op).is_sync()) {
        for need in holds.needs(history, op) {
            match need {
                Need::One(other) => draft.node(other).into_iter().for_each(|other| draft.needs(node, other)),
                Need::First(count, list) => {
                    let listed = listed.entry(list).or_default();
                    for at in *listed..count {
                        let member =
                            draft.node(holds.listed(history, list, at)).expect("the holds are of the part");
                        draft.member_at(member, Cell::Calls(list), at as i64);
                    }
                    *listed = count.max(*listed);
                    draft.demand(node, Cell::Calls(list), count as i64 - 1);
                }
            }
        }
    }
}

/// The mutex as a data type: an acquire and the release after it are kept or left out together.
///
/// Why that is sound: in a legal sequence, a process holds the lock between its acquire and its release, and no other process
/// could take it there. Without the two, the lock is free there, which blocks nobody. No legal sequence has the same certain
/// operation twice in a row. An operation of unknown outcome may have happened anywhere after its start, between any two others.
/// So from the first such operation on, a process's operations are kept together, along with the hold that is open there.
///
/// Re-entrant holds nest like brackets: the outer ones are held as long as the inner ones are. Returns the locks to which this
/// rule does not apply. These have a failed attempt, which needs the holder of the lock, or a lease, which may end by itself, or
/// a shared fence, which is right only together with the others that share it.
pub(crate) fn holds(draft: &mut Draft<'_>) -> FxHashSet<LockId> {
    let odd = odd(draft);
    for uses in by_process_and_lock(draft).iter().filter(|uses| !odd.contains(&uses.lock)) {
        brackets(draft, &uses.ops);
    }
    odd
}

/// The locks with uses that are more than a hold.
fn odd(draft: &Draft<'_>) -> FxHashSet<LockId> {
    let history = draft.case.history;
    let reentrant = draft.case.spec == SpecKind::ReentrantMutex;
    let odd = draft.nodes().filter(|&(_, op)| !history.is_plain_hold(op, reentrant));
    let mut odd: FxHashSet<LockId> = odd.filter_map(|(_, op)| history.micros(op).next()?.lock()).collect();
    odd.extend(history.uneven_locks());
    odd
}

/// The semaphore: an acquire and the release that gives its permit back go together. Returns the locks to which this
/// does not apply, because a permit may be given back by a process that did not take it.
///
/// Why that is sound: in each process, acquires and releases match like opening and closing brackets. A matching pair is kept or
/// left out together, and an acquire without a release may be left out. Take a legal sequence of the whole history. At each
/// position, no process holds more permits in the part than in the whole, so an acquire that was legal still is. At each kept
/// release, its process has taken a permit that it has not yet given back. So a permit is taken, and the release is legal.
/// Unknown outcomes are handled as in [`holds`].
pub(crate) fn permits(draft: &mut Draft<'_>) -> FxHashSet<LockId> {
    let all = by_process_and_lock(draft);
    let is_handed = |uses: &&Uses| {
        let mut taken = 0_usize;
        !uses.ops.iter().all(|&(_, op)| match draft.case.history.function(op) {
            Function::Release => taken.checked_sub(1).map(|fewer| taken = fewer).is_some(),
            _ => {
                taken += usize::from(draft.is_certain(op));
                true
            }
        })
    };
    let mut handed: FxHashSet<LockId> = all.iter().filter(is_handed).map(|uses| uses.lock).collect();
    handed.extend(odd(draft));
    for uses in all.iter().filter(|uses| !handed.contains(&uses.lock)) {
        brackets(draft, &uses.ops);
    }
    handed
}

/// Matching acquires and releases need each other. From the first operation of unknown outcome on, all remaining operations need
/// each other.
fn brackets(draft: &mut Draft<'_>, ops: &[(u32, OpId)]) {
    let certain = ops.iter().position(|&(_, op)| !draft.is_certain(op)).unwrap_or(ops.len());
    let mut open = Vec::new();
    for &(node, op) in &ops[..certain] {
        if draft.case.history.function(op) == Function::Acquire {
            open.push(node);
        } else if let Some(acquire) = open.pop() {
            draft.needs(acquire, node);
            draft.needs(node, acquire);
        }
    }
    if certain < ops.len() {
        open.extend(ops[certain..].iter().map(|&(node, _)| node));
        for pair in open.windows(2) {
            draft.needs(pair[0], pair[1]);
            draft.needs(pair[1], pair[0]);
        }
    }
}

/// What a process did to a lock, or may have done.
struct Uses {
    lock: LockId,
    /// With their nodes, in program order.
    ops: Vec<(u32, OpId)>,
}

/// The operations of the part on locks.
fn by_process_and_lock(draft: &Draft<'_>) -> Vec<Uses> {
    let history = draft.case.history;
    let mut processes: Vec<ProcessId> = draft.nodes().map(|(_, op)| history.process(op)).collect();
    processes.sort_by_rank();
    processes.dedup();
    let mut all: Vec<Uses> = Vec::new();
    for process in processes {
        let mut of_lock: FxHashMap<LockId, usize> = FxHashMap::default();
        for &op in history.program_order(process) {
            if matches!(history.function(op), Function::Acquire | Function::Release)
                && let Some(lock) = history.micros(op).next().and_then(MicroOp::lock)
                && let Some(node) = draft.node(op)
            {
                let place = *of_lock.entry(lock).or_insert_with(|| {
                    all.push(Uses { lock, ops: Vec::new() });
                    all.len() - 1
                });
                all[place].ops.push((node, op));
            }
        }
    }
    all
}
