//! What each operation needs, by model and data type.
//!
//! # Why leaving out the rest is sound
//! Suppose that the whole history is consistent. We show that a part is also consistent if it holds everything its operations
//! need. Take what makes the whole consistent (views, reads-from, arbitration, visible sets, sync order, which `info` operations
//! happened) and restrict it to the part. The orders within the part are those of the whole, or fewer.
//!
//! **Registers and transactions.** A read or a cas needs every write of its value to its key. So it reads from the same write in
//! the part as in the whole, and no kept write comes between. In a one-view model, a read cannot read from a write that comes
//! after it in time, so that write is not needed. But if all writes come after it, the first is kept, because "nothing wrote it"
//! would be false. A cas that answered "mismatch" finds the same value, because it needs all writes to its key. [`locks`] and
//! [`eventual`] have rules of their own.
//!
//! **Queues, stacks, priority queues, bags, identifiers** that start empty: an operation needs all operations on its value, or
//! those of its [block](super::blocks). Remove all operations on some values from a legal sequence. The container then holds what
//! it held, without these values. So the value at the front (on top, the greatest) is still there, and an empty container is
//! still empty. A removal with an unknown result may have taken any value, so every operation needs it. If such a removal
//! certainly took effect, the container is treated like the types below.
//!
//! **Sets**: an operation on an element needs the changes of this element, because elements do not depend on each other. A read
//! of the whole set needs the changes of all elements.
//!
//! **Counters**: an increment without an answer is legal everywhere and gives no information, so only reads and answers have
//! needs. They need every increment that may have come before, because the sum includes them all. So no operation that changes
//! the counter before a read in the view is left out.
//!
//! **k-atomic, delta-atomic, regular**: like registers. Leaving out a write only brings other writes nearer to their readers. A
//! read of a **safe** register needs a write that overlaps it: see [`safe`].
//!
//! **Types with footprints**: an operation sees only its cells, so it needs the operations that may have changed these before it.
//!
//! **Strings and lists**: see [`contents`]. **Mutexes and semaphores**: see [`locks`].
//!
//! **The containers above if in doubt, sets that are read whole, semaphores whose permits go from process to process**: take the
//! shortest prefix of the view that holds all operations of the part on an object that certainly happened. Operations that start
//! after their ends are not in this prefix. Every other change is needed. Operations that change nothing are never needed.

mod contents;
mod eventual;
mod locks;
mod registers;
mod safe;

use super::blocks::Blocks;
use super::needs::{Cell, Draft, Needs};
use super::part::{Case, Part, changes, observes};
use crate::history::{Function, History, KeyId, MicroOp, OpId, Outcome, Value};
use crate::model::Model;
use crate::spec::{Object, SpecKind};
use rustc_hash::FxHashSet;
use tribunal_base::interner::Interner;

/// Which operations of a part need which others.
///
/// # Complexity
/// O(m log m) for m operations.
pub(crate) fn needs<'a>(case: Case<'a>, part: &'a Part) -> Needs<'a> {
    let mut draft = Draft::new(case, part);
    match case.spec {
        _ if case.model == Model::Eventual && case.spec != SpecKind::Register => whole_objects(&mut draft),
        _ if case.model == Model::Eventual => eventual::needs(&mut draft),
        SpecKind::Register if case.model == Model::Safe => safe::needs(&mut draft),
        SpecKind::Register
        | SpecKind::LwwRegister
        | SpecKind::MultiRegister
        | SpecKind::VersionedStore
        | SpecKind::Log => {
            registers::needs(&mut draft);
        }
        SpecKind::Mutex | SpecKind::ReentrantMutex => {
            let odd = locks::holds(&mut draft);
            beginnings(&mut draft, |object| matches!(object, Object::Lock(lock) if odd.contains(&lock)));
        }
        SpecKind::Queue
        | SpecKind::Stack
        | SpecKind::PriorityQueue
        | SpecKind::Bag
        | SpecKind::AtLeastOnce
        | SpecKind::PriorityBag
        | SpecKind::Ids
        | SpecKind::GrowingIds => containers(&mut draft),
        SpecKind::Set => sets(&mut draft),
        SpecKind::Counter => counters(&mut draft),
        SpecKind::AppendList => contents::needs(&mut draft),
        // Each call is independent.
        SpecKind::Echo => {}
        SpecKind::Semaphore => {
            let handed = locks::permits(&mut draft);
            beginnings(&mut draft, |object| matches!(object, Object::Lock(lock) if handed.contains(&lock)));
        }
        SpecKind::Custom => {
            let footprints: Option<Vec<_>> = part.ops.iter().map(|&op| case.history.footprint(op)).collect();
            match footprints {
                Some(footprints) => cells(&mut draft, &footprints),
                None => beginnings(&mut draft, |_| true),
            }
        }
        // Another operation may need any change.
        _ => beginnings(&mut draft, |_| true),
    }
    if case.model.is_synchronised() {
        locks::synchronisation(&mut draft);
    }
    draft.finish()
}

/// Whether the data type has operations that can be left out only by taking a prefix of the history.
pub(crate) fn has_beginnings(case: Case<'_>, part: &Part) -> bool {
    match case.spec {
        _ if !case.model.needs_times() || !case.model.is_one_view() => false,
        SpecKind::Counter
        | SpecKind::AppendList
        | SpecKind::Semaphore
        | SpecKind::Bank
        | SpecKind::BoundedQueue
        | SpecKind::MvRegister
        | SpecKind::Custom => true,
        SpecKind::Queue
        | SpecKind::Stack
        | SpecKind::PriorityQueue
        | SpecKind::Bag
        | SpecKind::AtLeastOnce
        | SpecKind::PriorityBag => !doubtful(case, part).is_empty(),
        SpecKind::Mutex | SpecKind::ReentrantMutex => {
            let reentrant = case.spec == SpecKind::ReentrantMutex;
            part.ops.iter().any(|&op| !case.history.is_plain_hold(op, reentrant))
                || !case.history.uneven_locks().is_empty()
        }
        SpecKind::Set => part.ops.iter().any(|&op| case.history.function(op) == Function::Read),
        spec => spec.definition().is_some(),
    }
}

/// For types whose reads show everything, and whose final reads must: keeps all operations on an object, or none.
fn whole_objects(draft: &mut Draft<'_>) {
    for (node, op) in draft.nodes() {
        if let Some(key) = draft.case.history.micro(op).key() {
            draft.member(node, Cell::Key(key));
            draft.demand(node, Cell::Key(key), i64::MAX);
        }
    }
}

/// Containers of values.
fn containers(draft: &mut Draft<'_>) {
    let doubtful = doubtful(draft.case, draft.part);
    let history = draft.case.history;
    let certain = |op| draft.is_certain(op);
    let blocks = Blocks::new(history, draft.case.model, &draft.part.ops, &certain);
    for (node, op) in draft.nodes() {
        let micro = history.micro(op);
        let Some(key) = micro.key().filter(|key| !doubtful.contains(key)) else { continue };
        let puts = matches!(history.function(op), Function::Enqueue | Function::Push | Function::Insert);
        let certain = draft.is_certain(op);
        if certain {
            draft.demand(node, Cell::Key(key), draft.case.deadline(op));
        }
        match puts || micro.value != Value::NULL {
            _ if !puts && !certain => draft.member(node, Cell::Key(key)),
            true => {
                let cell = blocks.get(op).map_or(Cell::Value(key, micro.value), Cell::Block);
                draft.member(node, cell);
                if certain {
                    draft.demand(node, cell, i64::MAX);
                }
            }
            false => {}
        }
    }
    beginnings(draft, |object| matches!(object, Object::Key(key) if doubtful.contains(&key)));
}

/// The containers that do not start empty, or from which something unknown was taken.
fn doubtful(case: Case<'_>, part: &Part) -> FxHashSet<KeyId> {
    let history = case.history;
    let unknown = |op: OpId| {
        let micro = history.micro(op);
        let lost = part.is_certain(history, op) && !micro.value.is_known();
        micro.key().filter(|&key| lost || history.initial(key) != Value::NULL)
    };
    part.ops.iter().filter_map(|&op| unknown(op)).collect()
}

/// Sets, element by element.
fn sets(draft: &mut Draft<'_>) {
    let (case, history) = (draft.case, draft.case.history);
    for (node, op) in draft.nodes() {
        let micro = history.micro(op);
        let Some(key) = micro.key() else { continue };
        let whole = history.function(op) == Function::Read;
        let certain = draft.is_certain(op);
        if !certain && !whole || changes(history, op) {
            draft.member(node, Cell::Value(key, micro.value));
            draft.member(node, Cell::Key(key));
        }
        if certain {
            let cell = if whole { Cell::Key(key) } else { Cell::Value(key, micro.value) };
            draft.demand(node, cell, case.deadline(op));
        }
    }
}

/// Sums: every increment that a read, or an increment that answers with the sum, may have seen.
fn counters(draft: &mut Draft<'_>) {
    let (case, history) = (draft.case, draft.case.history);
    for (node, op) in draft.nodes() {
        let Some(key) = history.micro(op).key() else { continue };
        if !observes(history, op) {
            draft.member(node, Cell::Key(key));
        }
        if draft.is_certain(op) && !blind(case, op) {
            draft.demand(node, Cell::Key(key), case.deadline(op));
        }
    }
}

/// Needs the changes of the cells in an operation's footprint. An operation of unknown outcome may come at any time, so it needs all
/// changes up to the last certain operation.
fn cells(draft: &mut Draft<'_>, footprints: &[Vec<Box<str>>]) {
    let (case, history) = (draft.case, draft.case.history);
    let certain = draft.nodes().filter(|&(_, op)| draft.is_certain(op));
    let last = certain.map(|(_, op)| case.deadline(op)).max().unwrap_or(i64::MAX);

    let mut numbers = Interner::default();
    for (node, op) in draft.nodes() {
        let Some(key) = history.micro(op).key() else { continue };
        let deadline = if draft.is_certain(op) { case.deadline(op) } else { last };
        let writes = !observes(history, op);

        for name in &footprints[node as usize] {
            let cell = Cell::Footprint(key, numbers.intern(name));
            draft.demand(node, cell, deadline);
            if writes {
                draft.member(node, cell);
            }
        }
    }
}

/// Needs every change of an object, up to the last operation on it.
fn beginnings(draft: &mut Draft<'_>, treated: impl Fn(Object) -> bool) {
    let (case, history) = (draft.case, draft.case.history);
    for (node, op) in draft.nodes() {
        let micro = history.micro(op);
        let cell = match (micro.key(), micro.lock()) {
            (Some(key), _) if treated(Object::Key(key)) => Cell::Key(key),
            (None, Some(lock)) if treated(Object::Lock(lock)) => Cell::Lock(lock),
            _ => continue,
        };
        let certain = draft.is_certain(op);
        if if certain { changes(history, op) } else { !observes(history, op) } {
            draft.member(node, cell);
        }
        if certain {
            draft.demand(node, cell, case.deadline(op));
        }
    }
}

/// Whether all certain operations of a part on the object of `op` come before `op` in every view. Then `op` can be left out,
/// because the prefix of the view that holds the others does not hold it. An operation stays if it is the only source of a value
/// that another one takes, so that the report stays true. The release of a held lock stays, too. For counters, strings and lists,
/// only the reads must come before `op`.
pub(crate) fn is_late(case: Case<'_>, part: &Part, op: OpId) -> bool {
    let Case { history, model, .. } = case;
    let Some(object) = case.object(op).filter(|_| model.is_one_view()) else { return false };
    let tells = |&other: &OpId| takes_only_from(case, part, other, op) || ends_hold_of(history, other, op);
    if part.ops.iter().any(tells) {
        return false;
    }

    part.ops.iter().all(|&other| {
        other == op
            || !part.is_certain(history, other)
            || case.object(other) != Some(object)
            || blind(case, other)
            || case.deadline(other) < history.start(op)
            || (history.process(other) == history.process(op)
                && history.outcome(other) == Outcome::Ok
                && history.program_rank(other) < history.program_rank(op))
    })
}

/// Whether an operation is legal everywhere and gives no information. It may then come after all operations that do.
pub(crate) fn blind(case: Case<'_>, op: OpId) -> bool {
    matches!(case.spec, SpecKind::Counter | SpecKind::AppendList)
        && !observes(case.history, op)
        && !case.history.returned(op).is_known()
}

/// Whether an operation takes a value that only `giver` provides within the part.
fn takes_only_from(case: Case<'_>, part: &Part, taker: OpId, giver: OpId) -> bool {
    let history = case.history;
    let takes = |function: Function| {
        matches!(
            function,
            Function::Read | Function::Dequeue | Function::Pop | Function::Poll | Function::Contains
        )
    };
    let gives = |op: OpId, cell: (Option<KeyId>, Value)| {
        let of_cell = |micro: MicroOp| !takes(micro.function) && (micro.key(), micro.value) == cell;
        history.micros(op).any(of_cell)
    };
    taker != giver
        && history.micros(taker).filter(|micro| takes(micro.function)).any(|micro| {
            let cell = (micro.key(), micro.value);
            gives(giver, cell)
                && !part.ops.iter().any(|&other| other != giver && other != taker && gives(other, cell))
        })
}

/// Whether an operation may give back the lock that another one took.
fn ends_hold_of(history: &History, acquire: OpId, release: OpId) -> bool {
    history.function(acquire) == Function::Acquire
        && history.function(release) == Function::Release
        && history.client(acquire) == history.client(release)
        && history.micro(acquire).lock() == history.micro(release).lock()
}
