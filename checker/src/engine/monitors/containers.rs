//! Stacks, queues and priority queues with `peek`, whose values are all different.
//!
//! # Problem
//! A `deque` that is filled at one end and read at one end is a stack or a queue. An `ordered-set` that is read at one end is a
//! priority queue. Each value is inserted once, peeked at any number of times, and removed at most once. Is there a legal order?
//!
//! # Algorithm
//! A value *covers* the cells (times between two events) in which it is certainly inside: from the first return of its operations to
//! their last call, or to the end if it is not removed. The values are ranked by their distance from the end that is read, and each
//! operation is [placed](layers) in a cell that no nearer value covers. A priority queue has that ranking in its values, and a
//! [`stack`] must find it. A [`queue`] is sorted topologically. Removals of unknown outcome are given [guessed](lost) values.
//!
//! # Why it is correct
//! A legal order stays legal without all operations on some values, and without any peek. So values that conflict by themselves
//! refute the history. Each module shows that its order is legal if it meets no conflict.
//!
//! # Complexity
//! O(n log n), however many operations overlap.
//!
//! # Reference
//! Lee, Mathur: Efficient Decrease-and-Conquer Linearizability Monitoring, OOPSLA 2025.

mod conflict;
mod decode;
mod layers;
mod lifetimes;
mod lost;
mod min_tree;
mod queue;
mod stack;

use super::Timeline;
use crate::engine::total_order::answer::Answer;
use crate::history::History;
use crate::limits::{Meter, ask_for_answer};
use crate::spec::SpecKind;
use conflict::Conflict;
use decode::Decoded;
use lifetimes::{Discipline, Lifetimes};

/// Decides one object; `None` if it has other calls, repeats a value, or does not start empty.
pub(super) fn decide(history: &History, kind: SpecKind, line: &Timeline, meter: &Meter) -> Option<Answer> {
    let decoded = Decoded::new(history, kind, line)?;
    let name = match decoded.discipline {
        Discipline::Stack => "direct-stack",
        Discipline::Queue => "direct-queue",
        Discipline::Priority => "direct-priority-queue",
    };

    ask_for_answer(name, || {
        let found = match decoded.lifetimes(line) {
            Ok(all) if all.lost.is_empty() => find_order(&all).map_err(|conflict| conflict.answer(&all)),
            Ok(all) => lost::decide(&all, find_order, meter)?,
            Err(violation) => Err(violation),
        };
        Some(match found {
            Ok(order) => Answer::Order(line.ops(&line.with_free(order, &decoded.idle))),
            Err(violation) => violation,
        })
    })
}

fn find_order(all: &Lifetimes<'_>) -> Result<Vec<u32>, Conflict> {
    match all.discipline {
        Discipline::Stack => layers::place(all, &stack::top_down(all)?),
        Discipline::Queue => queue::place(all),
        Discipline::Priority => layers::place(all, &Vec::from_iter(all.numbers())),
    }
}
