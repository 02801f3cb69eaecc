//! Bags with removals that happened, but whose result was not recorded.
//!
//! # Algorithm
//! Such a removal found nothing, or took a *spare* value: one that no removal is seen to take. Nothing tells spare values apart, so
//! only their number matters. The other values matter only while one of them is certainly inside: then the bag is *blocked*, and
//! no removal finds nothing. So the bag becomes a counter with a flag:
//!
//! ```text
//! insert(a)   ├──┤                            remove = a  ├──┤
//! blocked        ▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓▓
//! insert(b)          ├──┤ +1
//! remove                     ├──┤ -1    it cannot have found nothing
//! ```
//!
//! The search for one order runs on that counter, and its order gives the pairs.
//!
//! # Why it is correct
//! If each value went in once, a view of the bag is an order of the counter, because a value is in the bag whenever it is
//! certainly inside. Conversely, the pairs of an order leave each removal that found nothing a moment at which no value is
//! certainly inside. That is all that the [bag](super) needs.
//!
//! # Complexity
//! The counter has three kinds of operations, and the search takes equal ones in the order of their returns. So k clients make
//! O(k³) configurations at a time, for each number of operations of unknown outcome that were used.

use super::super::timeline::{NONE, Timeline};
use crate::engine::monitors::containers::empty_cells;
use crate::engine::monitors::entries::{Container, Entry};
use crate::engine::total_order::answer::{Answer, Clue};
use crate::engine::total_order::interval_search::context::Context;
use crate::engine::total_order::interval_search::lost_values::Tokens;
use crate::engine::total_order::interval_search::portfolio::{NO_EARLY_REFUTATION, Searched, search_within};
use crate::history::{OpId, Value};
use crate::limits::{Meter, Stop};
use crate::problem::{Item, Problem};
use crate::spec::{Machine, NextStates};
use tribunal_base::sort::Sort;

const INSERT: u32 = 0;
const REMOVE: u32 = 1;
const FIND_NOTHING: u32 = 2;
const BLOCK: u32 = 3;
const UNBLOCK: u32 = 4;
const OBSERVES: [bool; 5] = [false, false, true, false, false];

/// The work that a step of the search counts for.
const STEP: u64 = 4;

/// Pairs the removals without a result with spare values, or counts them among those that found nothing. `of_values` has the
/// insertions and removals by value. The error is the violation; `None` if a limit was reached.
pub(super) fn pair(
    bag: &mut Container,
    line: &Timeline,
    of_values: &[(Value, u32, bool)],
    meter: &Meter,
) -> Option<Result<(), Answer>> {
    bag.entries.retain(|entry| entry.remove != NONE);
    if let Err(violation) = empty_cells(bag, line) {
        return Some(Err(violation));
    }

    let actions = actions(bag, line, of_values);
    let problem = counter_problem(bag, line, &actions);
    meter.spend(STEP as usize * problem.events.len()).ok()?;
    let tokens = Tokens::default();
    let context = Context::new(&problem, &Counter, &OBSERVES, &tokens, meter);

    match search_within(context, NO_EARLY_REFUTATION, meter.work_left() / STEP).ok()? {
        Searched::Found(order) => {
            adopt(bag, line, &actions, &order);
            Some(Ok(()))
        }
        Searched::Stuck { op: item, .. } => {
            let op = line.op.get(item.index()).copied();
            Some(Err(Answer::Conflict(Clue::Stuck { op, prefixes: Vec::new(), longest: Vec::new() })))
        }
    }
}

/// What each item does to the counter; [`NONE`] if it has no part in it.
fn actions(bag: &Container, line: &Timeline, of_values: &[(Value, u32, bool)]) -> Vec<u32> {
    let mut actions = vec![NONE; line.op.len()];
    for &(_, insert, _) in of_values.iter().filter(|(.., inserts)| *inserts) {
        actions[insert as usize] = INSERT;
    }
    for entry in &bag.entries {
        actions[entry.insert as usize] = NONE;
    }

    for &remove in bag.unrecorded.iter().chain(&bag.lost) {
        actions[remove as usize] = REMOVE;
    }
    for &remove in &bag.empty {
        actions[remove as usize] = FIND_NOTHING;
    }
    actions
}

/// The history of the counter. Its times are ranks, and the ids of its operations are items.
fn counter_problem(bag: &Container, line: &Timeline, actions: &[u32]) -> Problem {
    let operation = |item: u32, action: u32, call: u32, ret: u32| {
        let end = (ret != NONE).then_some(ret.into());
        Item { op: OpId(item), action, start: call.into(), end, after: None }
    };
    let mut items = Vec::new();
    for (item, &action) in (0..).zip(actions).filter(|(_, action)| **action != NONE) {
        items.push(operation(item, action, line.call[item as usize], line.ret[item as usize]));
    }

    let mut blocked: Vec<(u32, u32)> = (0..bag.entries.len()).map(|entry| bag.inside(entry, line)).collect();
    blocked.retain(|(begin, end)| begin < end);
    blocked.sort_by_rank();
    blocked.dedup_by(|later, earlier| {
        let overlaps = later.0 <= earlier.1;
        if overlaps {
            earlier.1 = earlier.1.max(later.1);
        }
        overlaps
    });
    for (begin, end) in blocked {
        items.push(operation(NONE, BLOCK, begin, begin));
        items.push(operation(NONE, UNBLOCK, end, end));
    }

    Problem::new(&items)
}

/// Adds the pairs of an order of the counter to the bag.
fn adopt(bag: &mut Container, line: &Timeline, actions: &[u32], order: &[OpId]) {
    let mut inside = Vec::new();
    for &OpId(item) in order {
        match actions.get(item as usize) {
            Some(&INSERT) => inside.push(item),
            Some(&REMOVE) => match inside.pop() {
                Some(insert) => bag.entries.push(Entry::new(insert, item)),
                None if line.is_pending(item) => {}
                None => bag.empty.push(item),
            },
            _ => {}
        }
    }
    bag.entries.extend(inside.into_iter().map(|insert| Entry::new(insert, NONE)));
}

/// A state is twice the number of spare values inside, plus one if the bag is blocked.
struct Counter;

impl Machine for Counter {
    fn initial(&self) -> u32 {
        0
    }

    fn step(&self, state: u32, action: u32) -> Result<NextStates, Stop> {
        Ok(match (action, state) {
            (INSERT, _) => NextStates::One(state + 2),
            (REMOVE, 2..) => NextStates::One(state - 2),
            (REMOVE | FIND_NOTHING, 0) => NextStates::One(0),
            (BLOCK, _) => NextStates::One(state | 1),
            (UNBLOCK, _) => NextStates::One(state & !1),
            _ => NextStates::None,
        })
    }
}
