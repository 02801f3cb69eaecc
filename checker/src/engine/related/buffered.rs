//! Linearizability of a store that may lose its latest changes: at each crash it falls back to a state that it had since the
//! previous crash.
//!
//! # Problem
//! Find one moment for each crash, the same for all objects, and one order for each object in which the crash undoes the
//! operations after that moment.
//!
//! ```text
//! x  W(1) ├──┤      W(2) ├──┤              ╳   R(1) ├──┤      kept before W(2)
//! y       W(5) ├──┤             W(6) ├──┤  ╳   R(5) ├──┤      kept before W(6)
//!                      ↑ kept at this moment
//! ```
//!
//! # Algorithm
//! If there is a view in which nothing is lost, that is the answer. Otherwise each object is searched alone: its state is kept at
//! some moment of a window, and the crash restores it ([`machine`]). The resulting order shows at which moments the state could
//! have been kept. If all objects have a common moment for each crash, their orders form one view. If two objects have no common
//! moment, one must have been kept earlier or the other later than in the orders found. Then the window is cut between the two,
//! and both halves are searched.
//!
//! # Why it is correct
//! Once the moments are fixed, objects are independent. An object's intervals, with the moments as intervals of length zero, form
//! an interval order, and linearizability is local for such orders (Herlihy & Wing 1990). Every moment is in one of the halves.
//!
//! # Complexity
//! One search for each object. Each cut adds one search for every object whose order it rules out.

mod machine;
mod object;

use crate::engine::judgement::CheckError;
use crate::engine::linearizable::{self, Budgets};
use crate::engine::total_order::answer::Answer;
use crate::engine::total_order::{DIRECT, SEARCH, Subject};
use crate::engine::work;
use crate::evidence::{Recovery, Refutation, Witness};
use crate::history::{Function, History, OpId, Outcome};
use crate::limits::Stop;
use crate::minimise::total_order::{self, Oracle, Violation};
use crate::model::Model;
use crate::problem::eras::{Era, eras, just_flushed};
use crate::problem::leases::end_by_themselves;
use crate::spec::{Decoder, kept};
use crate::verdict::Decision;
use object::{Object, Sequence, Window};
use std::rc::Rc;
use tribunal_base::sort::Sort;

/// Decides buffered-durable linearizability of a history whose crashes have ended the running operations. Also returns the name
/// of the procedure that decided.
///
/// # Errors
/// If the history does not fit the data type.
pub(crate) fn decide(
    subject: Subject<'_>,
    budgets: &Budgets,
) -> Result<(Decision, &'static str), CheckError> {
    let subject = Subject { model: Model::Linearizable, ..subject };

    // Only a search can find out which write a lease ends.
    if !end_by_themselves(subject.history)
        && let Some(witness) = linearizable::find(subject, budgets)
    {
        return Ok((Decision::Consistent(witness), DIRECT));
    }

    let eras = eras(subject.history);
    if eras.is_empty() {
        return linearizable::decide_in_turns(subject, budgets);
    }

    let answer = solve(subject, &eras, None, budgets)?.map_conflict(|()| evidence(subject, budgets));
    Ok((answer.verdict(|witness| witness), SEARCH))
}

/// Whether a history is violated; `None` if a few steps do not decide it, or it does not fit. Also returns the approximate number
/// of steps.
pub(crate) fn violates(subject: Subject<'_>, budgets: &Budgets) -> (Option<bool>, u64) {
    let subject = Subject { model: Model::Linearizable, ..subject };
    let steps = work::steps(budgets.quick) + 8 * subject.history.len() as u64;
    if linearizable::find(subject, budgets).is_some() {
        return (Some(false), steps / 16);
    }
    let found = match solve(subject, &eras(subject.history), Some(steps), budgets) {
        Ok(Answer::Order(_)) => Some(false),
        Ok(Answer::Conflict(())) => Some(true),
        Ok(Answer::Open(..)) | Err(_) => None,
    };
    (found, steps / 8)
}

/// The windows that are left to search, and the result so far for each object.
struct Try {
    windows: Vec<Window>,
    found: Vec<Option<Rc<Sequence>>>,
}

fn solve(
    subject: Subject<'_>,
    eras: &[Era],
    budget: Option<u64>,
    budgets: &Budgets,
) -> Result<Answer<(), Witness>, CheckError> {
    let (history, parts) = (subject.history, subject.split());
    let (mut decoder, just_flushed) = (Decoder::new(history), just_flushed(history, eras));
    let mut objects = Vec::with_capacity(parts.len());
    for part in 0..parts.len() {
        let part = subject.part(parts.get(part), &parts.after, &budgets.pace);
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

/// For each crash, a moment at which all objects can have kept their states. If there is none, returns an era and the last moment
/// of one object that is before the first moment of another.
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

/// One view of all objects. Each operation is placed after the last mark that precedes it, at the earliest moment that its
/// object's order and its call allow.
///
/// The moment of an operation is no later than its end. So if one operation ends before another starts, the first has the earlier
/// moment, and does not come after a later mark.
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
    all.sort_by_rank();
    let before = |phase: usize| all.partition_point(|entry| entry.0 <= phase);
    let crashes = eras.iter().enumerate().flat_map(|(era, of)| {
        let (after, back_to) = (before(2 * era + 1), before(2 * era));
        let same = (1..of.instants).map(move |_| Recovery { after, back_to: after });
        std::iter::once(Recovery { after, back_to }).chain(same)
    });
    Witness::Recovered { crashes: crashes.collect(), view: all.iter().map(|entry| entry.4).collect() }
}

/// A few operations that show the violation, with the flushes that made some of them durable.
fn evidence(subject: Subject<'_>, budgets: &Budgets) -> Refutation {
    let Subject { history, kind, .. } = subject;
    let flushes = |op| history.function(op) == Function::Sync && history.outcome(op) == Outcome::Ok;
    let ops: Vec<OpId> = history.ops().filter(|&op| kept(history, kind, op) || flushes(op)).collect();
    if let Some(thin_air) = crate::engine::total_order::thin_air::find(history, kind, &ops) {
        return thin_air;
    }

    let oracle: Oracle<'_> = &|history, meter| violates(Subject { history, meter, ..subject }, budgets);
    let violation = subject.violation(&ops, oracle);
    total_order::refute(Violation { model: Model::BufferedDurableLinearizable, ..violation })
}
