//! The reading of a file as several runs, each on a store of its own.
//!
//! Only the times can show where a run begins: they pause, or they start again. A store that loses its data during a pause
//! leaves the same record, so nobody but the user can tell.

use crate::assumption::{Assumption, AssumptionKind, Method};
use crate::language::risk::Risk;
use crate::mapping::Hint;
use rustc_hash::FxHashSet;
use std::cmp::Reverse;
use std::ops::Range;
use tribunal_base::sort::Sort;
use tribunal_history::advice::{Setting, say};
use tribunal_history::history::{History, NEVER, OpId};

/// A pause between runs is more than this many times as long as any within them, and as a typical operation.
const LONGER: i64 = 3;

/// A run has at least this many operations.
const FEWEST: usize = 4;

/// At most one operation of a run in this many is listed too late.
const LATE_ONE_IN: usize = 5;

/// At most this many ways to split a history at its pauses are checked.
const SPLITS: usize = 3;

/// For each way to split a history into runs: the assumption that it is one.
pub(super) fn assumptions(history: &History) -> Vec<Assumption> {
    if !history.is_timed()
        || history.is_picture()
        || history.files().is_some()
        || history.crashes().next().is_some()
    {
        return Vec::new();
    }

    let history = &history.by_clock();
    let pauses = long_pauses(history).into_iter().map(|firsts| ("a long pause", firsts));
    let mut splits = Vec::from_iter(pauses.chain([("a step back of the times", restarts(history))]));
    splits.retain(|(_, firsts)| are_runs(history, firsts));

    let assumption = |(subject, firsts): (&str, Vec<usize>)| {
        let line = history.line(OpId::from_index(firsts[0]));
        let taken =
            Hint::option("it is all one run on one store", say("add infer = false to ") + Setting::MAPPING);
        let other =
            Hint::option("another run begins there, on a new store", "split the file into one for each run");
        let assumption = Assumption::about(AssumptionKind::SeveralRuns, subject, line, taken);
        assumption.or_by(Method::Runs(firsts), other, Risk::MayAccuse)
    };
    splits.into_iter().map(assumption).collect()
}

/// The histories of the runs. `firsts` are the places at which the later ones begin.
pub(super) fn split(history: &History, firsts: &[usize]) -> Vec<History> {
    ranges(history, firsts).map(|run| history.stamped_subset(&Vec::from_iter(ops(run)), &[])).collect()
}

fn ranges(history: &History, firsts: &[usize]) -> impl Iterator<Item = Range<usize>> {
    let (starts, ends) = ([0].into_iter().chain(firsts.iter().copied()), firsts.iter().copied());
    starts.zip(ends.chain([history.len()])).map(|(start, end)| start..end)
}

fn ops(places: Range<usize>) -> impl Iterator<Item = OpId> {
    places.map(OpId::from_index)
}

/// The last time at which an operation is known to have been in flight.
fn last_seen(history: &History, op: OpId) -> i64 {
    if history.end(op) == NEVER { history.start(op) } else { history.end(op) }
}

/// The sets of places before which nothing happened for much longer than anywhere else.
fn long_pauses(history: &History) -> Vec<Vec<usize>> {
    let mut earliest_from = Vec::from_iter(history.ops().map(|op| history.start(op)));
    for at in (1..history.len()).rev() {
        earliest_from[at - 1] = earliest_from[at - 1].min(earliest_from[at]);
    }

    let (mut pauses, mut busy_until) = (Vec::new(), i64::MIN);
    for (at, &earliest) in earliest_from.iter().enumerate().skip(1) {
        busy_until = busy_until.max(last_seen(history, OpId::from_index(at - 1)));
        if busy_until < earliest {
            pauses.push((at, busy_until..earliest));
        }
    }
    let length = |pause: &Range<i64>| pause.end.saturating_sub(pause.start);
    pauses.sort_by_key(|(_, pause)| Reverse(length(pause)));

    let typical = median_duration(history).max(1);
    let stands_out = |&count: &usize| {
        let next = pauses.get(count).map_or(0, |(_, pause)| length(pause));
        length(&pauses[count - 1].1) > next.max(typical).saturating_mul(LONGER)
    };
    // An annotation shows that the recorder kept running.
    let is_silent = |pause: &Range<i64>| {
        !history.events().iter().filter_map(|event| event.time).any(|time| pause.contains(&time))
    };
    let places = |count: usize| {
        let mut places =
            Vec::from_iter(pauses[..count].iter().filter(|(_, pause)| is_silent(pause)).map(|(at, _)| *at));
        places.sort_by_rank();
        places
    };
    (1..=pauses.len()).filter(stands_out).take(SPLITS).map(places).collect()
}

fn median_duration(history: &History) -> i64 {
    let duration = |op| last_seen(history, op).saturating_sub(history.start(op));
    let mut durations = Vec::from_iter(history.ops().map(duration));
    durations.sort_by_rank();
    durations.get(durations.len() / 2).copied().unwrap_or(0)
}

/// The places at which the times go back to the first half of the run so far.
fn restarts(history: &History) -> Vec<usize> {
    let mut firsts = Vec::new();
    let mut starts: Option<(i64, i64)> = None;
    for op in history.ops() {
        let start = history.start(op);
        let (earliest, latest) = starts.unwrap_or((start, start));
        let has_run = op.index() - firsts.last().unwrap_or(&0) >= FEWEST;

        if has_run && history.end(op) < earliest.midpoint(latest) {
            firsts.push(op.index());
            starts = Some((start, start));
        } else {
            starts = Some((earliest.min(start), latest.max(start)));
        }
    }

    // The logs of single clients, one after the other, start again too.
    let is_of_one_client = |run: Range<usize>| {
        let client = history.process(OpId::from_index(run.start));
        history.program_order(client).len() == run.len() && ops(run).all(|op| history.process(op) == client)
    };
    let is_no_run = |run: Range<usize>| is_of_one_client(run.clone()) || is_shuffled(history, run);
    if !firsts.is_empty() && ranges(history, &firsts).any(is_no_run) {
        firsts.clear();
    }
    firsts
}

/// Whether many operations are listed after one that began later than they ended. A log has few of those.
fn is_shuffled(history: &History, run: Range<usize>) -> bool {
    let late = ops(run.clone()).skip(1).filter(|&op| history.end(op) < history.start(OpId(op.0 - 1))).count();
    late * LATE_ONE_IN > run.len()
}

/// Whether the parts look like runs of one test. Final reads alone are none, and nor are the lines of one key in a sorted file.
fn are_runs(history: &History, firsts: &[usize]) -> bool {
    let mut known = FxHashSet::default();
    let is_run = |run: Range<usize>| {
        let steps = || ops(run.clone()).flat_map(|op| history.micros(op));
        let objects = || steps().map(|step| (step.key(), step.lock()));
        let shares_object = known.is_empty() || objects().any(|object| known.contains(&object));
        known.extend(objects());
        run.len() >= FEWEST && shares_object && steps().any(|step| !step.function.returns_value())
    };
    !firsts.is_empty() && ranges(history, firsts).all(is_run)
}
