//! The lane of a violation that no single order leads up to. It has recorded changes, and does not say what the object held.

use super::each;
use super::shown::noun;
use crate::explanation::{Explanation, Lane, Walk};
use crate::notation::{LONGEST, found, short, value, who};
use crate::state::State;
use crate::subject::Subject;
use tribunal_checker::history::{Function, History, MicroOp, OpId, Outcome, Value};
use tribunal_checker::spec::SpecKind;
use tribunal_claims::{At, Claim, Row};

/// A lane lists this many changes that add up, such as appends.
const LISTED: usize = 4;

/// Adds the lane of the claimed row, unless the explanation has one.
pub(crate) fn with_row(subject: Subject<'_>, claims: &[Claim], told: Explanation) -> Explanation {
    let row = each!(claims, Row).next().filter(|_| told.lane.is_none() && !subject.history.is_picture());
    match row.and_then(|row| lane(subject, row, &told)) {
        Some(lane) => with_lane(subject.history, told, lane),
        None => told,
    }
}

fn lane(Subject { history, spec, .. }: Subject<'_>, row: &Row, told: &Explanation) -> Option<Lane> {
    let own = row.of.get(history).filter(|_| spec != SpecKind::Echo)?;
    let name = own.key().map(|key| history.key_name(key)).or(own.lock().map(|lock| history.lock_name(lock)));
    let name = name
        .filter(|&name| name != Value::NULL)
        .map_or_else(|| noun(spec).to_owned(), |name| value(history, name, LONGEST));

    let mut changes: Vec<(At, MicroOp)> =
        row.changes.iter().filter_map(|&at| Some((at, at.get(history)?))).collect();
    let has_values = history.function(row.of.operation) == Function::Txn || noun(spec) == "register";
    let are_writes = (has_values || !changes.is_empty())
        && changes.iter().all(|(_, step)| step.function == Function::Write);
    let title = if are_writes { format!("written to {name}") } else { format!("changes of {name}") };

    if !changes.iter().any(|(at, _)| told.operations.contains(&at.operation)) {
        let more = (!row.is_all).then(|| "…".to_owned());
        let items =
            more.into_iter().chain(changes.iter().map(|&(at, step)| change(history, at, step))).collect();
        return Some(Lane {
            name: title,
            held: vec![(i64::MIN, State::Items { items, is_whole: false })],
            lists_writes: true,
        });
    }

    // Without times, the path decides where operations stand.
    let spans = told.spans(history);
    if !told.is_drawn_in_time(history) {
        changes.sort_by_key(|(at, _)| spans.get(&at.operation).copied());
    }

    let first =
        own.key().filter(|_| row.is_all && are_writes).map(|key| State::value(history, history.initial(key)));
    let mut held = vec![(i64::MIN, first.unwrap_or(if row.is_all { State::Unknown } else { State::Hidden }))];
    let mut listed: Vec<String> = Vec::new();

    for (at, step) in changes {
        let Some(span) = spans.get(&at.operation) else { continue };
        listed.push(change(history, at, step));
        let state = match listed.len().checked_sub(LISTED + 1) {
            _ if are_writes && history.outcome(at.operation) == Outcome::Ok => {
                State::value(history, step.value)
            }
            _ if are_writes => State::Words(change(history, at, step)),
            Some(hidden) => State::Words(format!("… {}", listed[hidden + 1..].join(" "))),
            None => State::Words(listed.join(" ")),
        };
        held.push((span.1.unwrap_or(span.0), state));
    }
    Some(Lane::of_states(title, held))
}

/// `3` for a write, `+3` for what is added, `-3` for what is taken, and a `?` where it may not have happened.
fn change(history: &History, at: At, step: MicroOp) -> String {
    use Function::{
        Acquire, Add, Append, Dequeue, Enqueue, Inc, Insert, Poll, Pop, Push, Put, Release, Remove, Write,
    };
    let what = found(history, step.value);

    let text = match step.function {
        Write | Put => what,
        Inc if what.starts_with('-') => what,
        Inc if !step.value.is_known() || step.value == Value::NULL => "+1".to_owned(),
        Inc | Append | Add | Enqueue | Push | Insert => format!("+{what}"),
        Remove | Dequeue | Pop | Poll => format!("-{what}"),
        Acquire => format!("+{}", who(history, at.operation)),
        Release => format!("-{}", who(history, at.operation)),
        _ => return short(history, at.operation, LONGEST / 2),
    };
    if history.outcome(at.operation) == Outcome::Info { text + "?" } else { text }
}

/// Adds a lane, and the walk along it. Its states are in the order of time.
pub(crate) fn with_lane(history: &History, mut told: Explanation, lane: Lane) -> Explanation {
    let Lane { name, held, lists_writes } = lane;
    let order = told.in_time(history);
    let spans = told.spans(history);
    let Some(begin) = order.first().map(|op| spans[op].0).filter(|_| !held.is_empty()) else { return told };
    let mut drawn = vec![(begin, State::Unknown)];
    for (time, text) in held {
        drawn.pop_if(|last| last.0 >= time);
        drawn.push((time.max(begin), text));
    }
    drawn.dedup_by(|later, earlier| later.1 == earlier.1);
    let end = |op: OpId| spans[&op].1.unwrap_or(spans[&op].0);
    let after =
        |op: OpId| drawn.iter().rfind(|held| held.0 <= end(op)).map_or(State::Unknown, |held| held.1.clone());
    // The walk ends with the wrong operation.
    let until =
        told.guilty.iter().filter(|op| spans.contains_key(op)).map(|&op| end(op)).max().unwrap_or(i64::MAX);
    let walked: Vec<OpId> =
        order.iter().copied().filter(|op| !told.guilty.contains(op) && spans[op].0 <= until).collect();
    // The lane goes by time. So where several steps end at once, it says only what the last of them left.
    let is_last = |at: usize| walked[at + 1..].iter().all(|&later| end(later) != end(walked[at]));
    let steps = walked
        .iter()
        .enumerate()
        .map(|(at, &op)| (op, if is_last(at) { after(op) } else { State::Unknown }))
        .collect();
    told.walk.get_or_insert(Walk { name: name.clone(), earlier: 0, steps });
    told.lane = Some(Lane { name, held: drawn, lists_writes });
    told
}
