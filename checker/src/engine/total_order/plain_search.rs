//! The floor under all other procedures: the textbook search, for a fixed number of steps.
//!
//! # Problem
//! Each of the other procedures chooses an order in which to try things, and has histories on which that order is unlucky. No
//! history that a textbook checker decides at once may end `unknown` for that reason.
//!
//! # Algorithm
//! Depth first, try each operation that may come next, in the order of the invocations. Remember each set of placed operations
//! with its state, and enter none twice. Each model asks this search once, when every other procedure has had a short
//! turn.
//!
//! # Why it is correct
//! It tries all orders. An operation is *enabled* if it is not placed and its predecessor is. Every operation that is not placed is
//! enabled or follows an enabled one, and predecessors have lower numbers. So the highest placed number and the enabled operations
//! below it identify the placed set.
//!
//! # Complexity
//! At most the given steps of the data type, and a few words for each.
//!
//! # References
//! Wing, Gong: Testing and verifying concurrent objects, JPDC 1993. Lowe: Testing for linearizability, CCPE 2017.

use super::answer::{Answer, Clue};
use super::part::Part;
use crate::history::{OpId, Outcome};
use crate::limits::{Charged, Meter, Stop};
use crate::model::Model;
use crate::problem::transitions::{Actions, actions};
use crate::problem::{NONE, interval, number};
use crate::sort;
use crate::spec::{Decoder, Machine, SpecKind};
use rustc_hash::{FxHashMap, FxHashSet};

/// So few steps do not order more operations than this.
const LONGEST: usize = 1 << 15;
/// Looking at this many operations costs as much as a step.
const LOOKS: usize = 32;

/// Whether a part of this type and length gets the search. The steps of a user's type may be very slow, and nothing runs before the
/// complete search there.
pub(crate) fn applies(kind: SpecKind, length: usize) -> bool {
    length <= LONGEST && kind != SpecKind::Custom
}

/// The answer for a part, if the steps are enough.
pub(crate) fn decide(part: &Part<'_>, decoder: &mut Decoder<'_>, steps: u64) -> Option<Answer> {
    debug_assert!(applies(part.kind, part.ops.len()));

    let mut actions = actions(part.kind);
    let items = items(part, decoder, &mut *actions)?;
    let machine = actions.machine(part.meter).ok()?;
    Search::new(&items, &*machine, part.meter).run(steps).ok()
}

/// An operation. Operations are numbered in the order of their invocations.
struct Item {
    op: OpId,
    action: u32,
    start: i64,
    /// It comes before all that start later than this.
    end: i64,
    is_certain: bool,
    has_predecessor: bool,
    successors: Vec<u32>,
}

/// The operations of a part; `None` if one does not fit the data type, or starts before its predecessor.
fn items(part: &Part<'_>, decoder: &mut Decoder<'_>, actions: &mut dyn Actions) -> Option<Vec<Item>> {
    let Part { history, model, .. } = *part;
    let (predecessors, mut ops) = in_program_order(part);
    sort::by_key(&mut ops, |op| history.start(op));
    let numbers: FxHashMap<OpId, u32> = ops.iter().copied().zip(0..).collect();

    let mut items: Vec<Item> = Vec::with_capacity(ops.len());
    for op in ops {
        let predecessor = predecessors.get(&op).and_then(|before| numbers.get(before));
        if let Some(&before) = predecessor {
            items.get_mut(before as usize)?.successors.push(numbers[&op]);
        }

        let (start, end) = interval(history, model, op);
        items.push(Item {
            op,
            action: actions.number(decoder, op).ok()?,
            start,
            end: end.filter(|_| model != Model::Sequential).unwrap_or(i64::MAX),
            is_certain: history.outcome(op) == Outcome::Ok,
            has_predecessor: predecessor.is_some(),
            successors: Vec::new(),
        });
    }
    Some(items)
}

/// The predecessors that the times do not imply, and the operations by their places in their processes.
fn in_program_order(part: &Part<'_>) -> (FxHashMap<OpId, OpId>, Vec<OpId>) {
    let Part { history, model, ops, after, .. } = *part;
    let members: FxHashSet<OpId> = ops.iter().copied().collect();
    let mut processes = sort::sorted(ops.iter().map(|&op| history.process(op)), |process| process.0);
    processes.dedup();

    let mut predecessors = FxHashMap::default();
    let mut places = FxHashMap::default();
    for process in processes {
        let mut last = None;
        for (place, &op) in
            (0_u32..).zip(history.program_order(process)).filter(|(_, op)| members.contains(op))
        {
            let before = if model == Model::Sequential { last } else { after.get(&op).copied() };
            predecessors.extend(before.map(|before| (op, before)));
            places.insert(op, place);
            if history.outcome(op) == Outcome::Ok {
                last = Some(op);
            }
        }
    }
    (predecessors, sort::sorted(ops.iter().copied(), |op| places.get(&op).copied().unwrap_or(0)))
}

/// An operation that was placed.
#[derive(Clone, Copy)]
struct Placed {
    item: u32,
    /// The state after it.
    state: u32,
    /// The highest item that is placed so far.
    highest: u32,
}

struct Search<'a> {
    items: &'a [Item],
    machine: &'a dyn Machine,
    meter: &'a Meter,
    charged: Charged<'a>,
    /// The enabled items, the highest first.
    enabled: Vec<u32>,
    placed: Vec<Placed>,
    /// How many items that must be placed are not.
    missing: usize,
    /// The moves that are left to try, each with the number of items before it. The next one is last.
    moves: Vec<(usize, Placed)>,
    seen: FxHashSet<Box<[u32]>>,
    /// The words in `seen`, and room for one more entry.
    words: usize,
    key: Vec<u32>,
    steps: u64,
    /// The fewest items that were ever missing, and the one of them that ends first.
    nearest: (usize, u32),
}

impl<'a> Search<'a> {
    fn new(items: &'a [Item], machine: &'a dyn Machine, meter: &'a Meter) -> Self {
        Self {
            items,
            machine,
            meter,
            charged: Charged::new(meter),
            enabled: (0..number(items.len()))
                .rev()
                .filter(|&item| !items[item as usize].has_predecessor)
                .collect(),
            placed: Vec::new(),
            missing: items.iter().filter(|item| item.is_certain).count(),
            moves: Vec::new(),
            seen: FxHashSet::default(),
            words: 0,
            key: Vec::new(),
            steps: 0,
            nearest: (usize::MAX, NONE),
        }
    }

    fn run(mut self, most_steps: u64) -> Result<Answer, Stop> {
        while self.missing > 0 {
            if self.is_new()? {
                self.add_moves(most_steps)?;
            }

            let Some((depth, next)) = self.moves.pop() else {
                let op = self.items.get(self.nearest.1 as usize).map(|item| item.op);
                return Ok(Answer::Conflict(Clue::Stuck { op, prefixes: Vec::new(), longest: Vec::new() }));
            };
            self.go_back(depth);
            self.place(next);
        }
        Ok(Answer::Order(self.placed.iter().map(|placed| self.items[placed.item as usize].op).collect()))
    }

    /// Remembers the placed items with their state. False if the search has been here before.
    fn is_new(&mut self) -> Result<bool, Stop> {
        let Some(&Placed { state, highest, .. }) = self.placed.last() else { return Ok(true) };
        self.key.clear();
        self.key.extend([state, highest]);
        self.key.extend(self.enabled.iter().rev().take_while(|&&item| item < highest));
        self.steps += (self.key.len() / LOOKS) as u64;
        if self.seen.contains(&self.key[..]) {
            return Ok(false);
        }

        self.seen.insert(self.key[..].into());
        self.words += self.key.len();
        if self.seen.len().is_multiple_of(256) {
            self.meter.check()?;
            self.charged.now(4 * self.words + self.seen.capacity() * size_of::<Box<[u32]>>())?;
        }
        Ok(true)
    }

    /// Adds a move for each legal operation that is invoked before the first enabled one ends.
    fn add_moves(&mut self, most_steps: u64) -> Result<(), Stop> {
        let last = self.placed.last().copied();
        let state = last.map_or_else(|| self.machine.initial(), |last| last.state);
        let first_move = self.moves.len();
        let mut due: Option<(i64, u32)> = None;

        for &item in self.enabled.iter().rev() {
            let Item { action, start, end, is_certain, .. } = self.items[item as usize];
            if due.is_some_and(|(deadline, _)| start > deadline) {
                break;
            }
            if is_certain && due.is_none_or(|(deadline, _)| end < deadline) {
                due = Some((end, item));
            }

            self.steps += 1;
            if self.steps > most_steps {
                return Err(Stop::Budget);
            }
            let highest = last.map_or(item, |last| last.highest.max(item));
            for &after in self.machine.step(state, action)?.as_slice() {
                if is_certain || after != state {
                    self.moves.push((self.placed.len(), Placed { item, state: after, highest }));
                }
            }
        }

        self.moves[first_move..].reverse();
        self.nearest = self.nearest.min((self.missing, due.map_or(NONE, |(_, item)| item)));
        Ok(())
    }

    fn place(&mut self, next: Placed) {
        let item = &self.items[next.item as usize];
        self.toggle(next.item);
        item.successors.iter().for_each(|&successor| self.toggle(successor));
        self.missing -= usize::from(item.is_certain);
        self.placed.push(next);
    }

    /// Takes back all but the first `depth` placed items.
    fn go_back(&mut self, depth: usize) {
        while self.placed.len() > depth
            && let Some(last) = self.placed.pop()
        {
            let item = &self.items[last.item as usize];
            item.successors.iter().for_each(|&successor| self.toggle(successor));
            self.toggle(last.item);
            self.missing += usize::from(item.is_certain);
        }
    }

    /// Enables an item, or takes it from the enabled ones.
    fn toggle(&mut self, item: u32) {
        match self.enabled.binary_search_by(|other| item.cmp(other)) {
            Ok(place) => _ = self.enabled.remove(place),
            Err(place) => self.enabled.insert(place, item),
        }
    }
}
