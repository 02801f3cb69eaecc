//! One pass over calls and returns that keeps only the few best configurations.
//!
//! # Algorithm
//! A read takes effect as soon as the register holds its value. Everything else waits until it returns, or until an operation that returns
//! needs what it writes. It then takes effect now, or *hidden*: directly before the last write, if it had been called by then.
//!
//! ```text
//! W(1)     ├──┤
//! R(1)                 ├──┤
//! W(2)  ├────────┤               hidden before W(1), so that 1 can still be read
//! ```
//!
//! A wide beam also tries rarer ways: any write of unknown outcome before a compare-and-set that failed, a compare-and-set of unknown
//! outcome just before its chance is gone, and a write of the present value before a compare-and-set.
//!
//! A configuration is good if few reads and many writes are waiting. When no configuration is left, the pass
//! goes back a little and keeps more of them ([`Widening`]), above all those that have not yet used a source
//! of the value that was missed. If that does not help, there is probably a violation, and the pass reports
//! the place to the caller. The place may also just be hard. So the caller's search and the beam take turns,
//! and both get more steps each time.
//!
//! # Correctness
//! The pass gives only the order of the writes. [`view`] replays it against the calls and returns, and finds the places of the reads itself.
//!
//! # Complexity
//! O(n · w log w) for width w, after the events are sorted. The width is mostly [`NARROW`].

use super::super::steps::Effort;
use super::super::widening::Widening;
use super::flight::{Config, Does, Flight};
use crate::history::{OpId, Value};
use crate::limits::Meter;
use crate::problem::{NONE, Problem, number};
use crate::spec::{Decoder, RecordedSpec, Register, RegisterOp, RegisterRet, SpecKind, object_of};
use rustc_hash::FxHashMap;
use std::ops::Range;

const NARROW: usize = 2;
/// From this width on, a dead end brings back operations of unknown outcome that were called long ago.
const RECALLING: usize = 32;
/// A dead end is reported once the beam has this width.
const SUSPICIOUS: usize = 256;
/// For each configuration of the beam, a dead end is worth so many steps of a complete search. Both then take about as long.
const STEPS: u64 = 4;
/// The number of events between two places to go back to, and the most configurations that are kept there.
const STRIDE: usize = 64;
const SAVED: usize = 256;

/// A legal order of a register's operations, if a beam of at most this width finds one. `refutes` is called for returns that the
/// beam does not get past, with the steps that it may take. If it finds something, that is returned as the error. An operation that
/// `is_loose` may find any value.
pub(super) fn pass<E>(
    problem: &Problem,
    decoder: &mut Decoder<'_>,
    (widest, meter): (usize, &Meter),
    is_loose: impl Fn(OpId) -> bool,
    refutes: &dyn Fn(OpId, u64) -> Option<E>,
) -> Option<Result<Vec<OpId>, E>> {
    let (mut does, values) = decode(problem, decoder)?;
    for (does, _) in does.iter_mut().zip(&problem.op).filter(|&(_, &op)| is_loose(op)) {
        *does = match *does {
            Does::Write(new) | Does::Swap(_, new) => Does::Write(new),
            _ => Does::Differs(1),
        };
    }
    let recorded = untied(problem);
    // An operation of unknown outcome may be called again here.
    let mut events = recorded.clone();
    let mut flight = Flight::new(problem, &does, values)?;
    let mut effort = Effort::new(widest as u64 * (events.len() as u64 + 1024), meter);
    let (mut beam, mut next, mut trail) = (vec![Config::FIRST], Vec::new(), Vec::new());
    // For each place to go back to: where its configurations are among the kept ones, and the length of the
    // trail.
    let mut saved: Vec<(Range<usize>, usize)> = Vec::new();
    let mut kept: Vec<Config> = Vec::new();
    let (mut widening, mut at, mut reported) = (Widening::new(NARROW, STRIDE), 0, (0, 0));
    let mut recalled_for = None;
    while let Some(&event) = events.get(at) {
        if at == saved.len() * STRIDE {
            let first = kept.len();
            kept.extend(beam.iter().take(SAVED));
            saved.push((first..kept.len(), trail.len()));
            effort.go_on(events.len() - at, size_of_val(&*kept) + size_of_val(&*trail) + 32 * does.len())?;
        }
        let item = event >> 1;
        if event & 1 == 0 {
            flight.call(item, &mut beam);
        } else {
            effort.work += beam.len() as u64;
            flight.finish(item, &mut beam, &mut next, widening.width(at), &mut trail);
        }
        at += 1;
        if beam.is_empty() {
            let width = widening.width(at);
            if width >= SUSPICIOUS.min(widest) && (at > reported.0 || width > reported.1) {
                reported = (at, width);
                let steps = if width < widest { STEPS * width as u64 } else { u64::MAX };
                if let Some(refutation) = refutes(problem.op[item as usize], steps) {
                    return Some(Err(refutation));
                }
            }
            (width < widest).then_some(())?;
            flight.miss(item);
            let back = widening.fail(at - 1) / STRIDE;
            let mut forgotten = Vec::new();
            if width >= RECALLING && recalled_for.replace(item) != Some(item) {
                forgotten = flight.forgotten_sources(item, &kept[saved[back].0.start], &trail);
            }

            events[back * STRIDE..at].iter().rev().for_each(|event| flight.undo(event >> 1, event & 1 == 1));
            saved.truncate(back + 1);
            kept.truncate(saved[back].0.end);
            beam.extend(&kept[saved[back].0.clone()]);
            trail.truncate(saved[back].1);
            let dead_end = std::mem::replace(&mut at, back * STRIDE);

            if !forgotten.is_empty() {
                // They are called a little before the item, so that they still have their slots when it returns.
                let call = events[at..dead_end].iter().position(|&event| event == item << 1).unwrap_or(0);
                let place = at + call.saturating_sub(STRIDE);
                events.to_mut().splice(place..place, forgotten.into_iter().map(|source| source << 1));
            }
        }
    }
    let writes = flight.writes(&beam[0], &trail);
    drop((trail, kept));
    view(problem, &recorded, &does, &writes).map(Ok)
}

/// What each item does, and the number of values. The initial value has the number 0, and 1 is never held.
fn decode(problem: &Problem, decoder: &mut Decoder<'_>) -> Option<(Vec<Does>, usize)> {
    let history = decoder.history();
    let initial = object_of(history, SpecKind::Register, *problem.op.first()?)?.initial(history);
    let mut numbers = FxHashMap::from_iter([(initial, 0)]);
    let mut of = |value: Value| {
        let next = number(numbers.len() + 1);
        *numbers.entry(value).or_insert(next)
    };
    let mut does = Vec::with_capacity(problem.op.len());
    for &op in &problem.op {
        does.push(match Register::decode(decoder, op).ok()? {
            (RegisterOp::Read, None) => Does::Differs(1),
            (RegisterOp::Read, Some(RegisterRet::Value(value))) => Does::Read(of(value)),
            (RegisterOp::Write(value), None | Some(RegisterRet::Written)) => Does::Write(of(value)),
            (RegisterOp::Cas(old, new), None | Some(RegisterRet::Swapped(true))) => {
                Does::Swap(of(old), of(new))
            }
            (RegisterOp::Cas(old, _), Some(RegisterRet::Swapped(false))) => Does::Differs(of(old)),
            _ => return None,
        });
    }
    Some((does, numbers.len() + 1))
}

/// The events, with each call after the return of its process's previous operation, even if their times are equal. That may lose
/// orders, but adds none.
fn untied(problem: &Problem) -> std::borrow::Cow<'_, [u32]> {
    if problem.after.is_empty() {
        return (&problem.events).into();
    }
    let place = |at: u32| {
        let (item, is_return) = problem.event(at as usize);
        let before = problem.after.get(&item).filter(|_| !is_return);
        before.map_or((at, 0), |&before| (at.max(problem.deadline[before as usize]), 1))
    };
    let order = crate::sort::sorted(0..number(problem.events.len()), place);
    order.into_iter().map(|at| problem.events[at as usize]).collect()
}

/// The whole order, if these writes in this order are legal and serve all reads in time. Each write takes effect as late as it can.
fn view(problem: &Problem, events: &[u32], does: &[Does], writes: &[u32]) -> Option<Vec<OpId>> {
    #[derive(Clone, Copy, PartialEq)]
    enum Is {
        Ahead,
        Called,
        Placed,
    }
    let (mut is, mut view) = (vec![Is::Ahead; does.len()], Vec::with_capacity(does.len()));
    let (mut holds, mut reads, mut writes) = (0, Vec::new(), writes.iter());
    for &event in events {
        let item = (event >> 1) as usize;
        if event & 1 == 0 {
            is[item] = Is::Called;
            if matches!(does[item], Does::Read(_) | Does::Differs(_)) && problem.deadline[item] != NONE {
                if does[item].after(holds).is_some() {
                    is[item] = Is::Placed;
                    view.push(problem.op[item]);
                } else {
                    reads.push(item);
                }
            }
            continue;
        }
        while is[item] != Is::Placed {
            let write = *writes.next()? as usize;
            holds = does[write].after(holds).filter(|_| is[write] == Is::Called)?;
            for placed in
                [write].into_iter().chain(reads.extract_if(.., |read| does[*read].after(holds).is_some()))
            {
                is[placed] = Is::Placed;
                view.push(problem.op[placed]);
            }
        }
    }
    Some(view)
}
