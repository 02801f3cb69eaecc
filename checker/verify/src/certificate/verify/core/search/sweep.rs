//! Tries all orders of the operations on one object, in real time.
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
//! # Complexity
//! Linear in the operations, and exponential in those that overlap or have an unknown outcome. The budget counts steps.

use super::ways::Ways;
use super::{Found, OfObject, decode};
use crate::certificate::verify::Case;
use crate::certificate::verify::fault::Fault;
use crate::history::{OpId, Outcome};
use crate::limits;
use crate::model::Model;
use crate::spec::{AnyOp, AnyState};
use std::collections::VecDeque;

/// The ways that one return may lead through.
const WAYS: usize = 1 << 17;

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

/// The calls and returns in the order of time, each with its operation. A return comes after the calls of the same instant.
pub(super) fn events(case: &Case<'_>, ids: &[OpId]) -> Vec<(bool, usize)> {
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

/// Searches an order of the operations on an object.
pub(super) fn search(case: &Case<'_>, (object, ids): &OfObject, steps: &mut u64) -> Result<Found, Fault> {
    let history = case.history;
    let spec = case.spec.object(history, *object)?;
    let mut ops = Vec::with_capacity(ids.len());
    for (&id, op) in ids.iter().zip(decode(case, ids)?) {
        let is_certain = history.outcome(id) == Outcome::Ok;
        ops.push(Op { is_certain, observes: is_certain && spec.observes(&op), op, after: Vec::new() });
    }
    let events = events(case, ids);
    let (mut open, mut is_over) = (Vec::<usize>::new(), vec![false; ids.len()]);
    let mut ways = VecDeque::from([Way { state: spec.initial(), done: Vec::new(), used: Vec::new() }]);
    let mut after = Vec::new();
    for (place, &(returns, at)) in events.iter().enumerate() {
        let later = &events[place + 1..];
        *steps = steps.saturating_sub(open.len() as u64);
        if *steps == 0 {
            return Ok(too_many(ids[at], later, *steps));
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
            if !seen.add((way.state.clone(), way.done.clone()), &way.used, steps) {
                continue;
            }
            count += 1;
            *steps = steps.saturating_sub(open.len() as u64);
            if count > WAYS || ways.len() > 16 * WAYS || *steps == 0 {
                return Ok(too_many(ids[at], later, *steps));
            }
            if way.has(at) {
                way.done.retain(|&other| other != at);
                way.used.retain(|&other| other != at);
                next.add((way.state, way.done), &way.used, steps);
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
                next.add((way.state, way.done), &way.used, steps);
            }
        }
        ways = next.into_vec().into_iter().map(|((state, done), used)| Way { state, done, used }).collect();
        if ways.is_empty() {
            return Ok(Found::NoOrder);
        }
        open.retain(|&other| other != at);
        is_over[at] = true;
    }
    Ok(Found::Order)
}

/// Says that the search ended at the return of an operation, with these events and steps left.
fn too_many(op: OpId, later: &[(bool, usize)], steps: u64) -> Found {
    let left = later.iter().filter(|event| event.0).count();
    let limit = match steps {
        0 => "the verifier had used up its steps".into(),
        _ => format!("more than {WAYS} orders were open"),
    };
    Found::TooMany(format!(
        "the operations on the key of operation {op} have an order until it returns; there {limit}, \
         so it and {left} later returns were not checked"
    ))
}
