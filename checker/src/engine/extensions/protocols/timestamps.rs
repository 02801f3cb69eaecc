//! Transactions in the order that the timestamps of their store claim. Nothing is searched.
//!
//! Each read is looked up in the [versions](super::store) of its key, and timestamps are compared with real time in one sweep:
//! O(n log n), and for each distinct condition of a scan or a count one pass over the writes.

use super::store::Store;
use crate::history::{Function, History, OpId, ProcessId};
use crate::isolation::{Committed, Stamped};
use crate::limits::ask_at;
use tribunal_protocols::{
    Promise, Promises, ProtocolDecision, ProtocolJudgement, Ranked, Violation, inversion,
};

/// How a transaction contradicts the timestamps of its store.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum TimestampFault {
    /// It committed before its start.
    Backwards,
    /// Another transaction committed the same key meanwhile.
    Conflict,
    /// It read what was committed only later.
    TooEarly,
    /// It read something else than this, in words.
    Misread(String),
    /// Its timestamp puts it before a transaction that had ended.
    AgainstRealTime,
}

struct Broken {
    fault: TimestampFault,
    op: OpId,
    /// The transaction that shows it.
    other: Option<OpId>,
    sentence: String,
}

type Checked = Result<(), Broken>;

/// The first fault against these promises. A certificate keeps only its sentence, so an explanation asks again.
#[must_use]
pub fn timestamp_fault(history: &History, promises: Promises) -> Option<TimestampFault> {
    Some(first_broken(&Stamped::of(history, promises).ok()?, promises)?.1.fault)
}

fn first_broken(all: &Stamped<'_>, promises: Promises) -> Option<(Promise, Broken)> {
    let store = Store::of(all);
    promises.iter().find_map(|promise| {
        let checked = match promise {
            Promise::TimestampSnapshot => forward(all).and_then(|()| replay(&store, true)),
            Promise::TimestampSerializable => replay(&store, false),
            Promise::TrueTimestamps => forward(all).and_then(|()| in_time(all, false)),
            _ => replay(&store, false).and_then(|()| in_time(all, true)),
        };
        Some((promise, checked.err()?))
    })
}

pub(super) fn check(all: &Stamped<'_>, promises: Promises) -> ProtocolJudgement {
    let broken = first_broken(all, promises).map(|(promise, Broken { op, other, sentence, .. })| Violation {
        promise,
        events: [op].into_iter().chain(other).map(|op| op.0).collect(),
        text: sentence,
    });
    let mut notes = Vec::new();
    if !all.unknown.is_empty() {
        notes.push("transactions of unknown outcome have no place, so each read may show their writes or not. An isolation level checks those, too".into());
    }
    if !all.history.is_timed()
        && [Promise::TrueTimestamps, Promise::TimestampStrict].iter().any(|&one| promises.contains(one))
    {
        notes.push("the history has no times, so timestamps were compared only within each session".into());
    }
    let has_reads =
        all.committed.iter().flat_map(|one| all.steps(one.op)).any(|step| step.1.function == Function::Read);
    let vacuous = broken.is_none()
        && !has_reads
        && (all.committed.len() < 2 || promises == Promise::TimestampSerializable.into());
    ProtocolJudgement {
        verdict: broken.map_or(ProtocolDecision::Consistent(Vec::new()), ProtocolDecision::Violated),
        reason: None,
        vacuous,
        notes,
    }
}

fn place(history: &History, op: OpId) -> String {
    history.place(op).map_or_else(|| format!("number {op}"), |place| format!("on {place}"))
}

fn fault(fault: TimestampFault, history: &History, op: OpId, other: Option<OpId>, what: &str) -> Checked {
    Err(Broken { fault, op, other, sentence: format!("The transaction {} {what}", place(history, op)) })
}

fn forward(all: &Stamped<'_>) -> Checked {
    all.committed.iter().find(|one| one.commit < one.start).map_or(Ok(()), |one| {
        fault(
            TimestampFault::Backwards,
            all.history,
            one.op,
            None,
            &format!("has commit_ts {}, which is less than its start_ts {}", one.commit, one.start),
        )
    })
}

fn replay(store: &Store<'_>, by_snapshot: bool) -> Checked {
    let (all, history) = (store.all, store.all.history);
    let mut own = Vec::new();
    for (at, one) in all.committed.iter().enumerate() {
        ask_at(at);
        let when = if by_snapshot { one.start } else { one.commit };
        // A transaction does not see what commits together with its own writes.
        let sees = |other: &Committed| {
            other.commit < when || other.commit == when && !(one.writes && when == one.commit)
        };
        let (seen, until) = (
            all.committed.partition_point(sees),
            all.committed.partition_point(|other| other.commit <= one.commit),
        );
        own.clear();
        for (key, micro) in all.steps(one.op) {
            let is_read = micro.function == Function::Read;
            if !(is_read && by_snapshot)
                && until > seen + 1
                && let Some((key, other)) = store.rival(key, seen..until, at)
            {
                let (key, with) = (store.name(key), place(history, other.op));
                let what = match by_snapshot {
                    true => format!(
                        "wrote {key} and ran from timestamp {when} to {}, but the one {with} committed {key} at {}",
                        one.commit, other.commit
                    ),
                    false => {
                        format!("conflicts on {key} with the one {with}, and both have commit_ts {when}")
                    }
                };
                return fault(TimestampFault::Conflict, history, one.op, Some(other.op), &what);
            }
            if !is_read {
                own.push((key, micro.value));
            } else if let Err((writer, did, right)) = store.read(key, micro.value, seen, &own) {
                let wrote = |other: &&Committed| {
                    all.steps(other.op).any(|step| {
                        (step.0, step.1.function, step.1.value) == (key, Function::Write, micro.value)
                    })
                };
                if let Some(late) =
                    all.committed[seen..].iter().filter(|other| other.op != one.op).find(wrote)
                    && !all.committed[..seen].iter().any(|other| wrote(&other))
                {
                    let what = format!(
                        "{did} at timestamp {when}, but the one {} committed that only at {}",
                        place(history, late.op),
                        late.commit
                    );
                    return fault(TimestampFault::TooEarly, history, one.op, Some(late.op), &what);
                }
                let by = writer.map_or(String::new(), |by| {
                    format!(", as the one {} left it at {}", place(history, by.op), by.commit)
                });
                return fault(
                    TimestampFault::Misread(right.clone()),
                    history,
                    one.op,
                    writer.map(|by| by.op),
                    &format!("{did} at timestamp {when}, but should find {right}{by}"),
                );
            }
        }
    }
    Ok(())
}

/// A transaction that begins after another has ended must come after it: in the serial order, or with both its timestamps.
fn in_time(all: &Stamped<'_>, is_serial: bool) -> Checked {
    let history = all.history;
    let mut turns = vec![0; history.len()];
    for process in (0..history.process_count()).map(ProcessId::from_index) {
        (0..).zip(history.program_order(process)).for_each(|(turn, op)| turns[op.index()] = turn);
    }
    let first = |one: &Committed| if is_serial { one.commit } else { one.start };
    let mut items = Vec::new();
    for (id, one) in (0..).zip(&all.committed) {
        let (tie, turn) = (u32::from(is_serial && !one.writes), turns[one.op.index()]);
        let item = Ranked {
            id,
            group: 0,
            span: (turn, turn),
            rank: (first(one).rank(), tie),
            demands: (one.commit.rank(), tie),
        };
        items.push(Ranked { group: history.process(one.op).0 + 1, ..item });
        items.extend(
            history.is_timed().then(|| Ranked { span: (history.start(one.op), history.end(one.op)), ..item }),
        );
    }
    inversion(items).map_or(Ok(()), |(late, early)| {
        let (late, early) = (all.committed[late as usize], all.committed[early as usize]);
        let (with, own) = (place(history, early.op), first(&late));
        let what = format!(
            "began after the one {with} had ended at timestamp {}, but its own timestamp {own} puts it first",
            early.commit
        );
        fault(TimestampFault::AgainstRealTime, history, late.op, Some(early.op), &what)
    })
}
