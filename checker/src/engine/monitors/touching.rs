//! Parts in which a client's operations touch: one begins at the instant when the last one ended, as with millisecond clocks.
//!
//! # Problem
//! Intervals are closed, so two operations that touch are concurrent by the clock. Only program order says which came first. That
//! joins objects, and the monitors do not handle it.
//!
//! # Algorithm
//! 1. Each object is decided without program order. A violation found there is a real violation.
//! 2. Otherwise the views are merged by moments. Each operation gets the least moment that its object's view and its call allow.
//! 3. If an operation comes before one that its client did first, both have the same moment. The operations from one to the
//!    other, or all of this moment, are put into an order that is legal, leaves the same states, and respects program order.
//! 4. If none is found, the objects of such pairs are decided again with a clock that separates these pairs. Go to step 2.
//!
//! ```text
//! P  add(1) ├──┤                 by the clock all three may have the moment at which P's first one ends, and so a view may be
//! P            ├──┤ read = 1     Q's add, P's read, P's add;
//! Q  add(1)  ├───┤               repaired at that moment: P's add, P's read, Q's add
//! ```
//!
//! # Why it is correct
//! Operations of one moment have that moment within their intervals, so any order of them respects time. The states after them
//! are unchanged, so the following operations stay legal. A finer clock allows fewer orders than the recorded one, so its views
//! are valid. If no view is found, that proves nothing, and the other procedures decide.
//!
//! # Complexity
//! O(n log n) and one step of the data type per operation, for each round of step 4: mostly one or two, [`ROUNDS`] at most.

use super::timeline::Timeline;
use super::{by, ranks};
use crate::bits::{has, with};
use crate::engine::total_order::answer::{Answer, Clue};
use crate::history::OpId;
use crate::limits::{Charged, Meter};
use crate::model::Model;
use crate::problem::interval;
use crate::problem::parts::merge;
use crate::problem::transitions::actions;
use crate::spec::{Decoder, Machine, NextStates, Object, SpecKind, object_of};
use rustc_hash::{FxHashMap, FxHashSet};
use std::ops::Range;
use tribunal_base::sort::Sort;

/// The steps allowed to repair a view, plus one for each of its operations.
const STEPS: usize = 1 << 12;

/// How often each operation may be checked again.
const ROUNDS: usize = 256;

/// This many operations of one moment fit into a mask.
const CROWD: usize = u64::BITS as usize;

/// A view of a part in which operations touch, or why there is none. `None` means that other procedures must decide.
///
/// `after` has the operations that program order puts directly after others which they touch.
pub(crate) fn decide(
    decoder: &mut Decoder<'_>,
    model: Model,
    kind: SpecKind,
    ops: &[OpId],
    after: &FxHashMap<OpId, OpId>,
    meter: &Meter,
) -> Option<Answer> {
    let history = decoder.history();
    // The order of a process's operations determines which locks it holds. Without that order there is nothing to check.
    if matches!(kind, SpecKind::Mutex | SpecKind::ReentrantMutex) {
        return None;
    }
    let mut number_of: FxHashMap<Object, usize> = FxHashMap::default();
    let mut objects: Vec<Own> = Vec::new();
    for &op in ops {
        let object = object_of(history, kind, op)?;
        let number = *number_of.entry(object).or_insert(objects.len());
        if number == objects.len() {
            objects.push(Own::default());
        }
        objects[number].ops.push(op);
    }
    let mut views = Vec::with_capacity(objects.len());
    for Own { ops, .. } in &objects {
        match super::decide(decoder, model, kind, ops, &FxHashMap::default(), meter)? {
            Answer::Order(view) => views.push(view),
            Answer::Conflict(Clue::Doubt(_)) => return None,
            violation => return Some(violation),
        }
    }
    let start = |op: OpId| interval(history, model, op).0;
    let mut work = ROUNDS * ops.len();
    loop {
        meter.check().ok()?;
        work = work.checked_sub(ops.len())?;
        let mut view = merge(&views, start);
        let stretches = stretches(&view, after, start)?;
        let left = if stretches.is_empty() {
            Vec::new()
        } else {
            mend(decoder, kind, &mut view, &stretches, after, meter)?
        };
        if left.is_empty() {
            return Some(Answer::Order(view));
        }
        // Pairs that are in the wrong order; if their objects respect that already, all pairs at those moments.
        let mut changed = vec![false; objects.len()];
        for all in [false, true] {
            if changed.contains(&true) {
                break;
            }
            for stretch in &left {
                for (before, op) in stretch.pairs(&view, after, all) {
                    for of in [before, op] {
                        let number = number_of[&object_of(history, kind, of)?];
                        changed[number] |= objects[number].pairs.insert(op, before).is_none();
                    }
                }
            }
        }
        if !changed.contains(&true) {
            return None;
        }
        let mut ranks = ranks(&view, after);
        for (number, own) in objects.iter().enumerate().filter(|(number, _)| changed[*number]) {
            views[number] = own.decide(decoder, (model, kind), &mut ranks, &mut work, meter)?;
        }
    }
}

/// An object of a part.
#[derive(Default)]
struct Own {
    ops: Vec<OpId>,
    /// The pairs whose order its view must respect, as a map from the later operation to the earlier one.
    pairs: FxHashMap<OpId, OpId>,
}

impl Own {
    /// A view that respects the pairs. Several pairs of one instant are ordered by the ranks of their later operations. If that
    /// makes a view impossible, the ranks are changed.
    fn decide(
        &self,
        decoder: &mut Decoder<'_>,
        (model, kind): (Model, SpecKind),
        ranks: &mut FxHashMap<OpId, u32>,
        work: &mut usize,
        meter: &Meter,
    ) -> Option<Vec<OpId>> {
        let history = decoder.history();
        let behind: FxHashMap<OpId, OpId> = self.pairs.iter().map(|(&op, &before)| (before, op)).collect();
        let mut turned = FxHashSet::default();
        loop {
            meter.check().ok()?;
            *work = work.checked_sub(self.ops.len())?;
            let line = Timeline::tied(history, model, &self.ops, &self.pairs, ranks)?;
            let conflict = match by(decoder, kind, &line, meter)? {
                Answer::Order(view) => return Some(view),
                Answer::Conflict(clue) => clue.named(),
                Answer::Open(..) => return None,
            };
            // One of them ended at the instant at which another one began, and its client's pair stood first.
            let mut changed = false;
            for op in &conflict {
                let Some(next) = behind.get(op) else { continue };
                let end = interval(history, model, *op).1;
                for other in conflict.iter().filter(|other| self.pairs.contains_key(other)) {
                    if next != other
                        && end == Some(interval(history, model, *other).0)
                        && ranks.get(next) < ranks.get(other)
                        && turned.insert((*next, *other))
                        && let (Some(&first), Some(&second)) = (ranks.get(next), ranks.get(other))
                    {
                        ranks.insert(*next, second);
                        ranks.insert(*other, first);
                        changed = true;
                    }
                }
            }
            if !changed {
                return None;
            }
        }
    }
}

/// A place where a view must be repaired: operations of one moment.
struct Stretch {
    /// All operations that have this moment.
    whole: Range<usize>,
    /// From the first operation that comes too early to the last that comes too late.
    wrong: Range<usize>,
}

impl Stretch {
    /// The program-order pairs of this moment, earlier operation first: `all` of them, or only those that the view reverses.
    fn pairs(&self, view: &[OpId], after: &FxHashMap<OpId, OpId>, all: bool) -> Vec<(OpId, OpId)> {
        let ops = &view[self.whole.clone()];
        let mut met = FxHashSet::default();
        let here: FxHashSet<OpId> = ops.iter().copied().collect();
        let mut pairs = Vec::new();
        for &op in ops {
            let before =
                after.get(&op).filter(|before| here.contains(before) && (all || !met.contains(*before)));
            pairs.extend(before.map(|&before| (before, op)));
            met.insert(op);
        }
        pairs
    }
}

/// The stretches in which an operation stands before the one that its client did first; `None` if such a pair has two moments.
fn stretches(
    view: &[OpId],
    after: &FxHashMap<OpId, OpId>,
    start: impl Fn(OpId) -> i64,
) -> Option<Vec<Stretch>> {
    let first: FxHashSet<OpId> = view.iter().filter_map(|op| after.get(op).copied()).collect();
    let place: FxHashMap<OpId, usize> =
        (0..).zip(view).filter(|(_, op)| first.contains(op)).map(|(place, &op)| (op, place)).collect();
    let moments: Vec<i64> = view
        .iter()
        .scan(i64::MIN, |moment, &op| {
            *moment = start(op).max(*moment);
            Some(*moment)
        })
        .collect();
    let mut found: Vec<Stretch> = Vec::new();
    for (early, op) in view.iter().enumerate() {
        let Some(&late) = after.get(op).and_then(|first| place.get(first)).filter(|&&late| late > early)
        else {
            continue;
        };
        let moment = moments[early];
        if moments[late] != moment {
            return None;
        }
        match found.last_mut().filter(|last| last.whole.contains(&early)) {
            Some(last) => last.wrong.end = last.wrong.end.max(late + 1),
            None => {
                let whole = moments.partition_point(|&other| other < moment)
                    ..moments.partition_point(|&other| other <= moment);
                found.push(Stretch { whole, wrong: early..late + 1 });
            }
        }
    }
    Some(found)
}

/// Puts the operations of each stretch into an order that respects program order. Returns the stretches for which none is found.
fn mend<'a>(
    decoder: &mut Decoder<'_>,
    kind: SpecKind,
    view: &mut [OpId],
    stretches: &'a [Stretch],
    after: &FxHashMap<OpId, OpId>,
    meter: &Meter,
) -> Option<Vec<&'a Stretch>> {
    let mut left_over = Vec::new();
    let mut numbers = actions(kind);
    let actions: Vec<u32> =
        view.iter().map(|&op| numbers.number(decoder, op)).collect::<Result<_, _>>().ok()?;
    let tables = Meter::unlimited();
    let machines = numbers.machines(&tables).ok()?;
    let mut states: Vec<u32> = machines.iter().map(|machine| machine.initial()).collect();
    let (mut done, mut left) = (0, STEPS + view.len());
    for stretch @ Stretch { whole, wrong } in stretches {
        for &action in &actions[done..whole.start] {
            let (object, action) = numbers.by_object()[action as usize];
            let state = &mut states[object as usize];
            *state = leave(&*machines[object as usize], *state, action)?;
        }
        done = whole.end;
        let moment = Moment::new(&machines, numbers.by_object(), &actions[whole.clone()]);
        let at = |place: usize| place - whole.start;
        let first: Vec<u32> = moment.objects.iter().map(|&object| states[object as usize]).collect();
        let before = moment.run(&first, 0..at(wrong.start))?;
        let behind = moment.run(&before, at(wrong.start)..at(wrong.end))?;
        let last = moment.run(&behind, at(wrong.end)..at(whole.end))?;
        let mut order = |range: &Range<usize>, from: &[u32], to: &[u32]| {
            let places = at(range.start)..at(range.end);
            let search = Search::new(&moment, places, &view[range.clone()], after, to, &mut left)?;
            search.order(from)
        };
        let found = order(wrong, &before, &behind).map(|order| (wrong, order));
        match found.or_else(|| Some((whole, order(whole, &first, &last)?))) {
            Some((range, order)) => view[range.clone()].copy_from_slice(&order),
            None => {
                left_over.push(stretch);
            }
        }
        for (&object, state) in moment.objects.iter().zip(last) {
            states[object as usize] = state;
        }
    }
    // The memory of the machines is freed when this function ends.
    Charged::new(meter).now(tables.spent() as usize).ok()?;
    Some(left_over)
}

/// The state that an action leaves; `None` if it is not legal, or leaves one of several.
fn leave(machine: &dyn Machine, state: u32, action: u32) -> Option<u32> {
    match machine.step(state, action) {
        Ok(NextStates::One(next)) => Some(next),
        _ => None,
    }
}

/// The operations of one moment.
struct Moment<'a> {
    machines: &'a [Box<dyn Machine + 'a>],
    /// The objects of these operations.
    objects: Vec<u32>,
    /// For each operation its object, by its place among these, and its action.
    actions: Vec<(usize, u32)>,
}

impl<'a> Moment<'a> {
    fn new(machines: &'a [Box<dyn Machine + 'a>], by_object: &[(u32, u32)], actions: &[u32]) -> Self {
        let actions = || actions.iter().map(|&action| by_object[action as usize]);
        let mut objects: Vec<u32> = actions().map(|action| action.0).collect();
        objects.sort_by_rank();
        objects.dedup();
        let place = |object| objects.partition_point(|&other| other < object);
        let actions = actions().map(|(object, action)| (place(object), action)).collect();
        Self { machines, objects, actions }
    }

    /// Applies one operation.
    fn step(&self, states: &mut [u32], place: usize) -> Option<()> {
        let (object, action) = self.actions[place];
        states[object] = leave(&*self.machines[self.objects[object] as usize], states[object], action)?;
        Some(())
    }

    /// The states after some of the operations.
    fn run(&self, states: &[u32], mut places: Range<usize>) -> Option<Vec<u32>> {
        let mut states = states.to_vec();
        places.try_for_each(|place| self.step(&mut states, place))?;
        Some(states)
    }
}

/// A search over all orders of a few operations, starting with their current order.
struct Search<'a> {
    moment: &'a Moment<'a>,
    places: Range<usize>,
    ops: &'a [OpId],
    /// For each operation the one that program order puts before it.
    waits: Vec<Option<usize>>,
    goal: &'a [u32],
    left: &'a mut usize,
    /// Dead ends: the operations done, and the states that they left.
    seen: FxHashSet<(u64, Vec<u32>)>,
    order: Vec<OpId>,
}

impl<'a> Search<'a> {
    fn new(
        moment: &'a Moment<'a>,
        places: Range<usize>,
        ops: &'a [OpId],
        after: &FxHashMap<OpId, OpId>,
        goal: &'a [u32],
        left: &'a mut usize,
    ) -> Option<Self> {
        if ops.len() > CROWD {
            return None;
        }
        let place = |op: &OpId| ops.iter().position(|other| other == op);
        let waits = |op: &OpId| after.get(op).and_then(place);
        let waits = ops.iter().map(waits).collect();
        Some(Self { moment, places, ops, waits, goal, left, seen: FxHashSet::default(), order: Vec::new() })
    }

    /// An order that leads from these states to the goal.
    fn order(mut self, states: &[u32]) -> Option<Vec<OpId>> {
        self.from(0, states).then_some(self.order)
    }

    /// Whether the operations that are not done lead from these states to the goal.
    fn from(&mut self, done: u64, states: &[u32]) -> bool {
        if self.order.len() == self.ops.len() {
            return states == self.goal;
        }
        if *self.left == 0 || !self.seen.insert((done, states.to_vec())) {
            return false;
        }
        *self.left -= 1;
        for next in 0..self.ops.len() {
            let mut after = states.to_vec();
            if has(done, next)
                || self.waits[next].is_some_and(|first| !has(done, first))
                || self.moment.step(&mut after, self.places.start + next).is_none()
            {
                continue;
            }
            self.order.push(self.ops[next]);
            if self.from(with(done, next), &after) {
                return true;
            }
            self.order.pop();
        }
        false
    }
}
