//! Linearizability of a store that may lose what it did last: at each crash it falls back to a state that it had since the crash
//! before.
//!
//! # Problem
//! One moment for each crash, the same for all objects, and one order for each object in which what was done after the moment is undone
//! by the crash.
//!
//! ```text
//! x  W(1) ├──┤      W(2) ├──┤              ╳   R(1) ├──┤      kept before W(2)
//! y       W(5) ├──┤             W(6) ├──┤  ╳   R(5) ├──┤      kept before W(6)
//!                      ↑ kept at this moment
//! ```
//!
//! # Algorithm
//! If there is a view in which nothing is lost, that is the answer. Else each object is searched by itself: its state is kept at some
//! moment of a window, and taken back by the crash ([`machine`]). The order that comes out says at which moments it could have been
//! kept. If the moments of all objects have one in common for each crash, their orders make one view. If those of two objects have
//! none, the one must have been kept earlier or the other later than in the orders found: the window is cut between the two, and both
//! halves are searched.
//!
//! # Why it is correct
//! Given the moments, objects do not depend on each other: an object's intervals, with the moments as intervals that have no length, are
//! an interval order, for which linearizability is local (Herlihy & Wing 1990). Every moment is in one of the halves.
//!
//! # Complexity
//! A search for each object, and for each cut those of the objects whose orders it rules out.

mod machine;
mod object;

use super::answer::Answer;
use super::part::Part;
use super::strategy::{DIRECT, SEARCH};
use super::{decide_known, find};
use crate::engine::judgement::CheckError;
use crate::evidence::{Recovery, Refutation, Witness};
use crate::history::{Function, History, OpId, Outcome};
use crate::limits::{Meter, Stop};
use crate::minimise::total_order::{self, Violation};
use crate::model::Model;
use crate::problem::eras::{Era, eras, just_flushed};
use crate::problem::leases::end_by_themselves;
use crate::problem::parts::split;
use crate::spec::{Decoder, SpecKind, kept};
use crate::verdict::{Unknown, Verdict};
use object::{Object, Sequence, Window};
use std::rc::Rc;

/// Steps of a search for those who have another question to ask.
const FEW: u64 = 20_000;

/// Decides buffered-durable linearizability of a history whose crashes have ended what was under way; tells by which procedure, too.
///
/// # Errors
/// If the history does not fit the data type.
pub(crate) fn decide(
    history: &History,
    kind: SpecKind,
    meter: &Meter,
) -> Result<(Verdict, &'static str), CheckError> {
    // Which write a lease ends is told by a search alone.
    let find =
        || if end_by_themselves(history) { None } else { find(history, Model::Linearizable, kind, meter) };
    if let Some(witness) = find() {
        return Ok((Verdict::Consistent(witness), DIRECT));
    }
    let eras = eras(history);
    if eras.is_empty() {
        return decide_known(history, Model::Linearizable, kind, meter);
    }
    Ok((
        match solve(history, kind, &eras, None, meter)? {
            Answer::Order(witness) => Verdict::Consistent(witness),
            Answer::Conflict(()) => Verdict::Violated(evidence(history, kind, meter)),
            Answer::Open(reason, progress) => Verdict::Unknown(Unknown { reason, progress }),
        },
        SEARCH,
    ))
}

/// Whether a history is violated; `None` where few steps do not tell, or it does not fit. And about how many that took.
pub(crate) fn violates(history: &History, kind: SpecKind, meter: &Meter) -> (Option<bool>, u64) {
    let steps = FEW + 8 * history.len() as u64;
    if find(history, Model::Linearizable, kind, meter).is_some() {
        return (Some(false), steps / 16);
    }
    let found = match solve(history, kind, &eras(history), Some(steps), meter) {
        Ok(Answer::Order(_)) => Some(false),
        Ok(Answer::Conflict(())) => Some(true),
        Ok(Answer::Open(..)) | Err(_) => None,
    };
    (found, steps / 8)
}

/// The windows that are left to be searched, and what was found of each object.
struct Try {
    windows: Vec<Window>,
    found: Vec<Option<Rc<Sequence>>>,
}

fn solve(
    history: &History,
    kind: SpecKind,
    eras: &[Era],
    budget: Option<u64>,
    meter: &Meter,
) -> Result<Answer<(), Witness>, CheckError> {
    let model = Model::Linearizable;
    let parts = split(history, model, &|op| kept(history, kind, op));
    let (mut decoder, just_flushed) = (Decoder::new(history), just_flushed(history, eras));
    let mut objects = Vec::with_capacity(parts.len());
    for part in 0..parts.len() {
        let part = Part { history, kind, model, ops: parts.get(part), after: &parts.after, meter };
        objects.push(Object::new(part, &mut decoder, eras, &just_flushed)?);
    }
    let windows = eras.iter().map(|era| (era.begins.max(era.flushed), era.crash)).collect();
    let mut tries = vec![Try { windows, found: vec![None; objects.len()] }];
    let mut cuts = 0;
    'tries: while let Some(Try { windows, mut found }) = tries.pop() {
        for (object, found) in objects.iter().zip(&mut found) {
            if found.as_ref().is_some_and(|found| fits(found, &windows)) {
                continue;
            }
            match object.search(eras, &windows, budget) {
                Answer::Order(sequence) => *found = Some(Rc::new(sequence)),
                Answer::Conflict(()) => continue 'tries,
                Answer::Open(stop, progress) => return Ok(Answer::Open(stop, progress)),
            }
        }
        let found: Vec<Rc<Sequence>> = found.into_iter().flatten().collect();
        match common(&found, &windows) {
            Ok(moments) => return Ok(Answer::Order(witness(history, eras, &moments, &found))),
            Err((era, last)) => {
                cuts += 1;
                if budget.is_some() && cuts > 64 {
                    return Ok(Answer::Open(Stop::Budget, String::new()));
                }
                let found: Vec<_> = found.into_iter().map(Some).collect();
                let (mut early, mut late) = (windows.clone(), windows);
                early[era].1 = last;
                late[era].0 = last + 1;
                tries.push(Try { windows: early, found: found.clone() });
                tries.push(Try { windows: late, found });
            }
        }
    }
    Ok(Answer::Conflict(()))
}

/// Whether the states of an order can have been kept within the windows.
fn fits(sequence: &Sequence, windows: &[Window]) -> bool {
    sequence.kept.iter().all(|&(era, (from, to))| from.max(windows[era].0) <= to.min(windows[era].1))
}

/// For each crash a moment at which all objects can have kept their states; else an era, and the last moment of one object that is
/// before the first of another.
fn common(found: &[Rc<Sequence>], windows: &[Window]) -> Result<Vec<i64>, (usize, i64)> {
    let mut left = windows.to_vec();
    for &(era, (from, to)) in found.iter().flat_map(|sequence| &sequence.kept) {
        left[era] = (left[era].0.max(from), left[era].1.min(to));
    }
    match left.iter().position(|window| window.0 > window.1) {
        Some(era) => Err((era, left[era].1)),
        None => Ok(left.into_iter().map(|window| window.0).collect()),
    }
}

/// One view of all objects: each operation behind the last mark that it stands behind, at the earliest moment that its object's order
/// and its call allow.
///
/// An operation has its moment no later than its end; so of two operations of which one ends before the other starts, the first has the
/// earlier moment, and does not stand behind a later mark.
fn witness(history: &History, eras: &[Era], moments: &[i64], found: &[Rc<Sequence>]) -> Witness {
    let mut all = Vec::new();
    for (object, sequence) in found.iter().enumerate() {
        let mut moment = i64::MIN;
        for (place, &(op, phase)) in sequence.ops.iter().enumerate() {
            let behind = match phase.checked_sub(1) {
                None => i64::MIN,
                Some(mark) if mark % 2 == 0 => moments[mark / 2],
                Some(mark) => eras[mark / 2].crash,
            };
            moment = moment.max(behind).max(history.start(op));
            all.push((phase, moment, object, place, op));
        }
    }
    all.sort_unstable();
    let before = |phase: usize| all.partition_point(|entry| entry.0 <= phase);
    let crashes = eras.iter().enumerate().flat_map(|(era, of)| {
        let (after, back_to) = (before(2 * era + 1), before(2 * era));
        let same = (1..of.instants).map(move |_| Recovery { after, back_to: after });
        std::iter::once(Recovery { after, back_to }).chain(same)
    });
    Witness::Recovered { crashes: crashes.collect(), view: all.iter().map(|entry| entry.4).collect() }
}

/// Few operations that show it, with the flushes that made some of them durable.
fn evidence(history: &History, kind: SpecKind, meter: &Meter) -> Refutation {
    let flushes = |op| history.function(op) == Function::Sync && history.outcome(op) == Outcome::Ok;
    let ops: Vec<OpId> = history.ops().filter(|&op| kept(history, kind, op) || flushes(op)).collect();
    if let Some(thin_air) = super::thin_air::find(history, kind, &ops) {
        return thin_air;
    }
    total_order::refute(Violation {
        history,
        kind,
        model: Model::BufferedDurableLinearizable,
        ops: &ops,
        prefixes: Vec::new(),
        stuck: None,
        longest: Vec::new(),
        violates: &|part, meter| violates(part, kind, meter),
        meter,
    })
}
