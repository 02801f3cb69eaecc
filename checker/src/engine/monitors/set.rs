//! Sets without whole reads: a two-state automaton for each element. A set with whole reads is decided if it is [`growing`].
//!
//! # Problem
//! `add`, `remove` and `contains` with their answers; elements may come and go any number of times. Pending operations
//! may have happened or not. Is there a view, and which?
//!
//! # Algorithm
//! Elements do not depend on each other. For one: a successful `add` or `remove` *flips* its state, everything else
//! *observes* one of the two states. One pass over calls and returns: an observer happens as soon as the state is the
//! one it observes. A flip happens when it must: at its own return, at the return of an observer of the other state, or
//! to make way for a flip of the other kind that must; of those called, the one with the earliest return goes first,
//! pending ones last.
//!
//! ```text
//! add = true           ├──────────────────┤
//! contains = false        ├──┤                        at once: the element is not in
//! contains = true                 ├──┤                at its return the add must have happened
//! remove = true                               ├──┤
//! ```
//!
//! # Why it is correct
//! Every operation in the pass is legal and happens between its call and its return, so an answer "yes" has its view (the
//! elements' orders, merged by moments). For "no": flips alternate, and flips of one kind are interchangeable. So in any view, if
//! two are both running, the one with the earlier return may go first. By induction, at each moment any such view has flipped at
//! least as often as the pass. It also cannot have flipped back past a state that an observer waits for without flipping once
//! more than the pass. So if the pass finds no flip to use, no view has one.
//!
//! # Complexity
//! O(n log n).

mod growing;

use super::timeline::Timeline;
use crate::engine::total_order::answer::{Answer, Clue};
use crate::history::{Function, Value};
use crate::sort;
use crate::spec::{Decoder, Element, Object, RecordedSpec, Set, SetOp, SetRet, object_of};
use std::cmp::Reverse;
use std::collections::BinaryHeap;
use tribunal_base::sort::Sort;

/// The state that an item needs, and whether it changes that state.
#[derive(Clone, Copy, Debug)]
struct Need {
    /// The state in which it happens: whether the element is in.
    state: bool,
    flips: bool,
}

/// Decides a set; `None` if it is read as a whole and does more than grow, or if an operation that happened has no answer.
pub(super) fn decide(decoder: &mut Decoder<'_>, line: &Timeline) -> Option<Answer> {
    let object = line.op.first().and_then(|&op| object_of(decoder.history(), Set::KIND, op));
    let mut initial = Set::of_object(decoder.history(), object.unwrap_or(Object::Whole)).ok()?.initial;
    initial.sort_unstable();
    if line.op.iter().any(|&op| decoder.history().function(op) == Function::Read) {
        return growing::decide(decoder, line, &initial);
    }

    let (mut needs, mut by_element) = (Vec::new(), Vec::new());
    for (item, &op) in (0..).zip(&line.op) {
        let (op, ret) = Set::decode(decoder, op).ok()?;
        let yes = match ret {
            Some(SetRet::Answer(yes)) => yes,
            None if line.is_pending(item) => true,
            _ => return None,
        };
        let (element, need) = match op {
            SetOp::Add(element) => (element, Need { state: !yes, flips: yes }),
            SetOp::Remove(element) => (element, Need { state: yes, flips: yes }),
            SetOp::Contains(element) => (element, Need { state: yes, flips: false }),
            SetOp::Read => return None,
        };
        let Element::Value(value) = element else { return None };
        needs.push(need);
        by_element.push((value, item));
    }
    by_element.sort_by_rank();
    Some(all_elements(line, &needs, &by_element, &initial))
}

/// Decides element by element. If there are several violations, reports the one with the fewest operations.
fn all_elements(line: &Timeline, needs: &[Need], by_element: &[(Value, u32)], initial: &[Element]) -> Answer {
    let mut pass = Pass {
        line,
        needs,
        events: Vec::new(),
        flips: Default::default(),
        waiting: Default::default(),
        placed: Vec::new(),
    };
    let mut violated: Option<(u32, &[(Value, u32)])> = None;
    for group in by_element.chunk_by(|a, b| a.0 == b.0) {
        if violated.is_some_and(|(_, other)| other.len() <= group.len()) {
            continue;
        }
        let is_in = initial.binary_search(&Element::Value(group[0].0)).is_ok();
        if let Err(stuck) = pass.run(group, is_in) {
            violated = Some((stuck, group));
        }
    }
    if let Some((stuck, group)) = violated {
        let stuck = line.op[stuck as usize];
        let within = group.iter().map(|&(_, item)| line.op[item as usize]).collect();
        return Answer::Conflict(Clue::Conflicting { stuck, conflict: vec![stuck], within });
    }
    // The sort is stable: the items of one element at one moment keep their order.
    sort::by_key(&mut pass.placed, |(moment, _)| moment);
    Answer::Order(pass.placed.iter().map(|&(_, item)| line.op[item as usize]).collect())
}

struct Pass<'a> {
    line: &'a Timeline,
    needs: &'a [Need],
    /// The calls and returns of one element: rank, then item and whether it is a return.
    events: Vec<(u32, u32, bool)>,
    /// For each state, the flips that leave it and were called but have not happened yet, by return.
    flips: [BinaryHeap<Reverse<(u32, u32)>>; 2],
    /// For each state, the observers that need it and were called but have not happened yet.
    waiting: [Vec<u32>; 2],
    /// The items that happened, for all elements: the moment (a rank) and the item.
    placed: Vec<(u32, u32)>,
}

impl Pass<'_> {
    /// Lets everything on one element happen; the error is an item that cannot.
    fn run(&mut self, group: &[(Value, u32)], is_in: bool) -> Result<(), u32> {
        self.events.clear();
        for state in 0..2 {
            self.flips[state].clear();
            self.waiting[state].clear();
        }
        for &(_, item) in group {
            self.events.push((self.line.call[item as usize], item, false));
            if !self.line.is_pending(item) {
                self.events.push((self.line.ret[item as usize], item, true));
            }
        }
        self.events.sort_by_rank();
        let mut state = is_in;
        for event in 0..self.events.len() {
            let (rank, item, is_return) = self.events[event];
            let need = self.needs[item as usize];
            let slot = usize::from(need.state);
            match (need.flips, is_return) {
                (true, false) => self.flips[slot].push(Reverse((self.line.ret[item as usize], item))),
                (false, false) if need.state == state => self.placed.push((rank, item)),
                (false, false) => self.waiting[slot].push(item),
                (true, true) => {
                    if self.flips[slot].peek().is_none_or(|Reverse((ret, _))| *ret != rank) {
                        continue;
                    }
                    if state != need.state {
                        self.flip(rank, &mut state).ok_or(item)?;
                    }
                    self.flip(rank, &mut state).ok_or(item)?;
                }
                // It waits only while the state is the other one. Waiting observers are in the order of their calls.
                (false, true) => {
                    if self.waiting[slot].binary_search(&item).is_ok() {
                        self.flip(rank, &mut state).ok_or(item)?;
                    }
                }
            }
        }
        Ok(())
    }

    /// Flips the state, and lets the observers that wait for it happen.
    fn flip(&mut self, rank: u32, state: &mut bool) -> Option<()> {
        let Reverse((_, item)) = self.flips[usize::from(*state)].pop()?;
        self.placed.push((rank, item));
        *state = !*state;
        let waiting = std::mem::take(&mut self.waiting[usize::from(*state)]);
        self.placed.extend(waiting.iter().map(|&item| (rank, item)));
        Some(())
    }
}
