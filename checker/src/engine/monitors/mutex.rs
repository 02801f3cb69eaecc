//! Mutexes: each hold is made as short as possible.
//!
//! # Problem
//! Acquires and releases of one lock, exclusive or shared, by processes that own what they hold. Is there a view, and
//! which?
//!
//! # Algorithm
//! Every acquire happens when it returns, every release when it is called, and the data type is asked whether it allows
//! that. A pending acquire does not happen; a pending release does, if its process holds the lock.
//!
//! ```text
//! P   acquire ├─────●              happens as late as it can,
//! P   release            ●────┤    and this as early: any view has P hold the lock between the two
//! Q   acquire   ├──────●           refused: P holds it until its release is called, at least
//! ```
//!
//! # Why it is correct
//! A process's operations run one after the other, so in every view it holds the lock at least as long as here: a process that
//! holds the lock at some moment here holds it then in any view. So an operation that is refused here is refused in any view (an
//! acquire while others or the process itself hold the lock, or a release by a process that does not hold it). Conversely, an
//! order that is allowed here is a view, because each operation happens between its call and its return.
//!
//! Premise: a pending operation is the last of its process. Otherwise a process may release a lock that it acquired without an
//! answer. If the calls of a client overlap, an order that is allowed is still a view, but a refusal proves nothing.
//!
//! # Complexity
//! O(n log n), times the number of processes that hold a lock together.

use super::stuck;
use super::timeline::Timeline;
use crate::engine::total_order::answer::Answer;
use crate::history::History;
use crate::spec::{Decoder, Mutex, MutexOp, Object, RecordedSpec, SequentialSpec, object_of};
use rustc_hash::FxHashMap;

/// Decides a lock; `None` where a process goes on after a pending operation.
pub(super) fn decide(decoder: &mut Decoder<'_>, line: &Timeline) -> Option<Answer> {
    let history = decoder.history();
    let object = line.op.first().and_then(|&op| object_of(history, Mutex::KIND, op));
    Mutex::of_object(history, object.unwrap_or(Object::Whole)).ok()?;
    let mut calls = Vec::with_capacity(line.op.len());
    for &op in &line.op {
        calls.push(Mutex::decode(decoder, op).ok()?.0);
    }
    if goes_on(history, line) {
        return None;
    }
    let (mut state, mut next) = (Mutex.initial(), Vec::new());
    let (mut view, mut last): (Vec<u32>, Option<u32>) = (Vec::with_capacity(line.op.len()), None);
    for (_, item, is_return) in line.events() {
        let releases = matches!(calls[item as usize], MutexOp::Release(_));
        if releases == is_return {
            continue;
        }
        next.clear();
        Mutex.step(&state, &calls[item as usize], Some(&()), &mut next);
        match next.pop() {
            Some(after) => {
                state = after;
                view.push(item);
                last = Some(item);
            }
            None if line.is_pending(item) => {}
            None if history.split_locks(line.op.iter().copied()).next().is_some() => return None,
            None => {
                let conflict: Vec<u32> = last.into_iter().chain([item]).collect();
                return Some(stuck(line, item, &conflict));
            }
        }
    }
    Some(Answer::Order(line.ops(&view)))
}

/// Whether a process has operations after a pending one.
fn goes_on(history: &History, line: &Timeline) -> bool {
    let pending = |&item: &u32| line.is_pending(item);
    let mut crashed = FxHashMap::default();
    for item in (0..line.len()).filter(pending) {
        crashed.entry(history.client(line.op[item as usize])).or_insert(item);
    }
    let after =
        |item: u32| crashed.get(&history.client(line.op[item as usize])).is_some_and(|&first| first < item);
    !crashed.is_empty() && (0..line.len()).any(after)
}
