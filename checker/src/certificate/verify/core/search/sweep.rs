//! Confirms a violation without a small core: it tries all orders of the operations on one object.
//!
//! A data type with named calls has no rule for what a core may leave out. So a long history has no small core.
//!
//! # Algorithm
//! Calls and returns are taken in the order of time. A *way* is a state, with the open operations that have taken effect. When an
//! operation returns, each way goes on with open operations, in every order, until that one has taken effect. If no way is left, the
//! object has no legal order.
//!
//! # Why it is sound
//! A view of the history, restricted to one object, is a legal order of it. Cut that order after each operation that returns.
//! Each piece has open operations only, so the sweep follows it. A shortcut drops a way only if it keeps one that can do as much:
//! - An operation that only observes takes effect as soon as it can. It changes nothing, so the others do not notice.
//! - Of two ways that differ only in the operations of unknown outcome that they have used, the one that has used a subset is enough.
//! - Of equal operations of unknown outcome, the earlier one is used first.
//!
//! An operation with a weaker level changes nothing. It is left out, which only allows more.
//!
//! # Complexity
//! Linear in the operations, and exponential in those that overlap or have an unknown outcome. The budget counts steps.

use crate::certificate::verify::Case;
use crate::certificate::verify::fault::{Fault, refuted};
use crate::history::{OpId, Outcome};
use crate::limits;
use crate::model::Model;
use crate::spec::{AnyOp, AnySpec, AnyState, Decoder, Object, SpecKind, kept, object_of};
use rustc_hash::FxHashMap;
use std::collections::VecDeque;

/// The ways that one return may lead through.
const WAYS: usize = 1 << 17;

/// The step budget of any history, and the extra budget for each of its operations.
const STEPS: u64 = 1 << 24;
const STEPS_EACH: u64 = 1 << 10;

/// Whether violations of a data type are confirmed here.
pub(in crate::certificate::verify) fn takes(spec: SpecKind) -> bool {
    spec == SpecKind::Custom || spec.definition().is_some()
}

/// Checks that some object has no legal order, starting with the object of `suspect`. `why` says why the certificate alone was
/// not enough.
pub(in crate::certificate::verify) fn check(
    case: &Case<'_>,
    suspect: Option<OpId>,
    why: &str,
) -> Result<(), Fault> {
    let Case { history, model, spec, .. } = *case;
    if !matches!(model, Model::Linearizable | Model::Strict) {
        return Err(Fault::Unverified(format!(
            "{why}; the orders of the whole history were not tried, because {model} does not tie them to the recorded times"
        )));
    }
    case.orders.known(&suspect)?;
    let (mut objects, mut places) = (Vec::<(Object, Vec<OpId>)>::new(), FxHashMap::default());
    for op in history.ops().filter(|&op| kept(history, spec, op) && case.follows_time(op)) {
        let Some(object) = object_of(history, spec, op) else { continue };
        let place = *places.entry(object).or_insert(objects.len());
        objects.extend((place == objects.len()).then(|| (object, Vec::new())));
        objects[place].1.push(op);
    }
    let suspect = suspect.and_then(|op| object_of(history, spec, op));
    objects.sort_by_key(|(object, _)| Some(*object) != suspect);
    let (mut steps, mut open) = (STEPS + STEPS_EACH * history.len() as u64, None);
    for (object, ids) in &objects {
        let found = sweep(case, &spec.object(history, *object)?, ids, &mut steps)?;
        // A definition that fails allows nothing.
        if let Some(fault) = history.custom_fault() {
            return Err(Fault::Unverified(fault));
        }
        match found {
            Found::NoOrder => return Ok(()),
            Found::Order => {}
            Found::TooMany { op, left } => {
                open.get_or_insert_with(|| {
                    let limit = if steps == 0 { "the verifier had used up its steps".into() } else { format!("more than {WAYS} orders were open") };
                    format!(
                        "the operations on the key of operation {op} have an order until it returns; there {limit}, \
                         so it and {left} later returns were not checked"
                    )
                });
            }
        }
    }
    match open {
        Some(open) => Err(Fault::Unverified(format!("{why}; {open}"))),
        None if objects.len() <= 1 && !case.has_levels() && !history.has_latest() => {
            refuted(format!("the history is consistent with {model}"))
        }
        None => Err(Fault::Unverified(format!(
            "{why}; each key by itself has an order; orders across keys, and operations with a weaker level, were not checked"
        ))),
    }
}

enum Found {
    NoOrder,
    Order,
    /// The budget ended at the return of this operation, after this many returns.
    TooMany {
        op: OpId,
        left: usize,
    },
}

/// An operation, by its place among those of its object.
struct Op {
    op: AnyOp,
    is_certain: bool,
    observes: bool,
    /// The operations that were open at its call and must take effect before it.
    after: Vec<usize>,
}

#[derive(Clone)]
struct Way {
    state: AnyState,
    /// The open operations that have taken effect, sorted: those that return, and those of unknown outcome.
    done: Vec<usize>,
    used: Vec<usize>,
}

impl Way {
    fn has(&self, at: usize) -> bool {
        self.done.binary_search(&at).is_ok() || self.used.binary_search(&at).is_ok()
    }

    fn take(&mut self, at: usize, op: &Op) {
        let list = if op.is_certain { &mut self.done } else { &mut self.used };
        list.insert(list.partition_point(|&other| other < at), at);
    }
}

/// A set of ways. Among those with the same state and the same operations done, none has used more than another.
#[derive(Default)]
struct Ways(FxHashMap<(AnyState, Vec<usize>), Vec<Vec<usize>>>);

impl Ways {
    /// Adds a way, unless an existing one can do as much. Each comparison counts as a step.
    fn add(&mut self, way: Way, steps: &mut u64) -> bool {
        let is_within = |few: &[usize], all: &[usize]| few.iter().all(|one| all.binary_search(one).is_ok());
        let others = self.0.entry((way.state, way.done)).or_default();
        *steps = steps.saturating_sub(others.len() as u64);
        if others.iter().any(|other| is_within(other, &way.used)) {
            return false;
        }
        others.retain(|other| !is_within(&way.used, other));
        others.push(way.used);
        true
    }

    fn all(self) -> VecDeque<Way> {
        let ways = |((state, done), all): ((AnyState, Vec<usize>), Vec<Vec<usize>>)| {
            all.into_iter().map(move |used| Way { state: state.clone(), done: done.clone(), used })
        };
        self.0.into_iter().flat_map(ways).collect()
    }
}

/// The calls and returns in the order of time, each with its operation. A return comes after the calls of the same instant.
fn events(case: &Case<'_>, ids: &[OpId]) -> Vec<(bool, usize)> {
    let (history, mut events) = (case.history, Vec::new());
    for (at, &id) in ids.iter().enumerate() {
        let end = match (history.outcome(id) == Outcome::Ok, case.model == Model::Strict) {
            (true, true) => Some(history.start(id)),
            (true, false) => Some(history.end(id)),
            (false, true) => None,
            (false, false) => history.latest(id),
        };
        let (start, rank) = (history.start(id), case.orders.rank(id));
        events.push((start, false, rank, at));
        events.extend(end.map(|end| (end.max(start), true, rank, at)));
    }
    events.sort_unstable();
    events.into_iter().map(|(_, returns, _, at)| (returns, at)).collect()
}

fn sweep(case: &Case<'_>, spec: &AnySpec, ids: &[OpId], steps: &mut u64) -> Result<Found, Fault> {
    let (history, mut decoder) = (case.history, Decoder::new(case.history));
    let mut ops = Vec::with_capacity(ids.len());
    for &id in ids {
        let op = case.spec.operation(&mut decoder, id)?;
        let is_certain = history.outcome(id) == Outcome::Ok;
        ops.push(Op { is_certain, observes: is_certain && spec.observes(&op), op, after: Vec::new() });
    }
    let events = events(case, ids);
    let (mut open, mut is_over) = (Vec::<usize>::new(), vec![false; ids.len()]);
    let mut ways = VecDeque::from([Way { state: spec.initial(), done: Vec::new(), used: Vec::new() }]);
    let mut after = Vec::new();
    for (place, &(returns, at)) in events.iter().enumerate() {
        let too_many = || Found::TooMany {
            op: ids[at],
            left: events[place + 1..].iter().filter(|event| event.0).count(),
        };
        *steps = steps.saturating_sub(open.len() as u64);
        if *steps == 0 {
            return Ok(too_many());
        }
        if !returns {
            let is_lasting = |at: usize| !ops[at].is_certain && history.latest(ids[at]).is_none();
            let is_twin = |&other: &usize| {
                is_lasting(at)
                    && is_lasting(other)
                    && ops[other].op == ops[at].op
                    && ops[other].after.iter().all(|&first| is_over[first] || is_lasting(first))
            };
            let twin = open.iter().copied().rfind(is_twin);
            ops[at].after = open
                .iter()
                .copied()
                .filter(|&other| case.orders.program(ids[other], ids[at]))
                .chain(twin)
                .collect();
            open.push(at);
            continue;
        }
        let may_take = |way: &Way, other: usize| {
            !way.has(other) && ops[other].after.iter().all(|&first| is_over[first] || way.has(first))
        };
        let (mut seen, mut next, mut count) = (Ways::default(), Ways::default(), 0);
        while let Some(mut way) = ways.pop_front() {
            limits::ask();
            for &other in open.iter().filter(|&&other| ops[other].observes) {
                after.clear();
                if may_take(&way, other) {
                    spec.step(&way.state, &ops[other].op, &mut after);
                }
                if after.contains(&way.state) {
                    way.take(other, &ops[other]);
                }
            }
            if !seen.add(way.clone(), steps) {
                continue;
            }
            count += 1;
            *steps = steps.saturating_sub(open.len() as u64);
            if count > WAYS || ways.len() > 16 * WAYS || *steps == 0 {
                return Ok(too_many());
            }
            if way.has(at) {
                way.done.retain(|&other| other != at);
                way.used.retain(|&other| other != at);
                next.add(way, steps);
                continue;
            }
            for &other in open.iter().filter(|&&other| may_take(&way, other)) {
                after.clear();
                spec.step(&way.state, &ops[other].op, &mut after);
                for state in after.drain(..).filter(|state| ops[other].is_certain || *state != way.state) {
                    let mut longer = Way { state, done: way.done.clone(), used: way.used.clone() };
                    longer.take(other, &ops[other]);
                    ways.push_back(longer);
                }
            }
            // A crash has ended it, and it may never have taken effect.
            if !ops[at].is_certain {
                next.add(way, steps);
            }
        }
        ways = next.all();
        if ways.is_empty() {
            return Ok(Found::NoOrder);
        }
        open.retain(|&other| other != at);
        is_over[at] = true;
    }
    Ok(Found::Order)
}
