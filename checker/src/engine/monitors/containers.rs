//! Stacks, queues and priority queues in which it is known which removal took which insertion.
//!
//! # Problem
//! Each value is inserted once, peeked at any number of times, and removed at most once. Other operations find the container empty.
//! Is there a legal order?
//!
//! The data types `stack`, `queue` and `priority-queue` come to [`judge`] once their removals are [paired](super::assumed). Two others
//! come to [`decide`]. A `deque` that is filled at one end and read at one end is a stack or a queue. An `ordered-set` that is read
//! at one end is a priority queue.
//!
//! # Algorithm
//! A value *covers* the cells (times between two events) in which it is certainly inside: from the first return of its operations to
//! their last call, or to the end if it is not removed. The values are ranked by their distance from the end that is read, and each
//! operation is [placed](layers) in a cell that no nearer value covers. A priority queue has that ranking in its values, and a
//! [`stack`] must find it. A [`queue`] is sorted topologically. Removals of unknown outcome take the values with the first [`deadline`].
//!
//! ```text
//! insert(9)     ├──┤
//! poll = 9                             ├──┤
//! 9 covers         █████████████████████
//! poll = 3            ├─────┤                      no legal order: 9 is inside all the time
//! poll = 3                      ├────────────┤     takes the first cell behind the cover
//! ```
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
mod deadline;
mod decode;
mod equal;
mod free_cells;
mod layers;
mod lifetimes;
mod lost;
mod min_tree;
mod queue;
mod stack;

use super::Timeline;
use super::entries::Container;
use crate::engine::total_order::answer::Answer;
use crate::history::History;
use crate::limits::{Meter, ask_for_answer};
use crate::spec::SpecKind;
use conflict::Conflict;
use decode::Decoded;
use layers::Placed;
use lifetimes::{Discipline, Lifetimes};

/// Decides a `deque` or an `ordered-set`; `None` if it has other calls, repeats a value, or does not start empty.
pub(super) fn decide(history: &History, kind: SpecKind, line: &Timeline, meter: &Meter) -> Option<Answer> {
    let decoded = Decoded::new(history, kind, line)?;
    let name = match decoded.discipline {
        Discipline::Stack => "direct-stack",
        Discipline::Queue => "direct-queue",
        Discipline::Priority => "direct-priority-queue",
    };

    ask_for_answer(name, || {
        let found = match decoded.lifetimes(line) {
            Ok(all) if all.lost.is_empty() => match find_order(&all) {
                Ok(order) => Found::Order(order),
                Err(conflict) => Found::Violation(conflict.answer(&all)),
            },
            Ok(all) => lost::decide(&all, meter)?,
            Err(violation) => Found::Violation(violation),
        };

        Some(match found {
            Found::Order(order) => Answer::Order(line.ops(&line.with_free(order, &decoded.idle))),
            Found::Violation(violation) => violation,
        })
    })
}

/// Decides a container as if its pairs were recorded. A priority queue pairs its [`equal`] values again.
pub(super) fn judge(container: &Container, line: &Timeline) -> Answer {
    let mut all = Lifetimes::new(container, line);
    if all.discipline == Discipline::Priority && !container.repeated.is_empty() {
        equal::pair(&mut all);
    }

    match find_order(&all) {
        Ok(order) => Answer::Order(line.ops(&order)),
        Err(conflict) => conflict.answer(&all),
    }
}

/// Places each removal that found nothing in its first cell that no value covers. The cells ascend.
///
/// # Errors
/// The violation, if a removal has no such cell.
pub(super) fn empty_cells(container: &Container, line: &Timeline) -> Result<Vec<Placed>, Answer> {
    if container.empty.is_empty() {
        return Ok(Vec::new());
    }

    let all = Lifetimes::new(container, line);
    layers::empty_cells(&all).map_err(|conflict| conflict.answer(&all))
}

/// For each entry, the rank of a return before which a removal of unknown outcome must have taken it, or [`NONE`](super::NONE).
/// Empty if there are no such removals.
pub(super) fn deadlines(container: &Container, line: &Timeline) -> Vec<u32> {
    if container.lost.is_empty() {
        return Vec::new();
    }
    deadline::of_values(&Lifetimes::new(container, line))
}

/// The verdict on the operations that depend on the state.
enum Found {
    /// These items are in a legal order.
    Order(Vec<u32>),
    Violation(Answer),
}

/// The items in a legal order, or values that have none.
fn find_order(all: &Lifetimes<'_>) -> Result<Vec<u32>, Conflict> {
    match all.discipline {
        Discipline::Stack => {
            let empty = layers::empty_cells(all)?;
            Ok(layers::place(all, stack::top_down(all)?.chunks(1))?.around(&empty))
        }
        Discipline::Queue => queue::place(all, &layers::empty_cells(all)?),
        Discipline::Priority => {
            let ranking = all.by_priority();
            let top_down = (0..).take(ranking.rows()).map(|priority| ranking.of(priority));
            Ok(layers::place(all, top_down)?.around(&layers::empty_cells(all)?))
        }
    }
}
