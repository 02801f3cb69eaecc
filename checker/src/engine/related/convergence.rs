//! eventual, for data types other than registers: objects that promise only to converge.
//!
//! # Problem
//! A replicated set, list, counter or register promises no order, only that every change reaches every replica in the end. Which
//! changes were lost? Which disappeared and came back, and for how long?
//!
//! # Definition
//! An operation observes something (an element of a set, the sum of a counter). A process's last observation of it at a replica
//! is *final* if it began `settle` after all operations that certainly changed it had ended. Final observations must show what the
//! changes demand: see [`set`], [`list`], [`counter`] and [`written`]. And no observation may show a change that had not begun by then.
//!
//! Every rule is about single observations, so there is nothing to search.

mod counter;
mod list;
mod set;
mod written;

use crate::engine::judgement::{CheckError, Judgement, Missing};
use crate::evidence::{OneStep, Refutation, Witness};
use crate::history::{Function, History, OpId, Outcome, ProcessId, ReplicaId};
use crate::limits::{Meter, Stop};
use crate::model::Model;
use crate::sort;
use crate::spec::replicated::Events;
use crate::spec::{SpecError, SpecKind, kept};
use crate::verdict::{Decision, Unknown};
use tribunal_base::sort::Sort;
use tribunal_history::remark::Remark;

/// The findings.
#[derive(Default)]
struct Found {
    finals: Vec<OpId>,
    missing: Vec<Missing>,
}

/// A rule that an observation breaks, with the operations that show it.
struct Broken(OneStep, OpId, Vec<OpId>);

/// Why there is no answer yet.
enum Halt {
    Broken(Broken),
    Stopped(Stop),
    Spec(SpecError),
}

impl From<Broken> for Halt {
    fn from(broken: Broken) -> Self {
        Self::Broken(broken)
    }
}

impl From<Stop> for Halt {
    fn from(stop: Stop) -> Self {
        Self::Stopped(stop)
    }
}

impl From<SpecError> for Halt {
    fn from(error: SpecError) -> Self {
        Self::Spec(error)
    }
}

/// Checks a history with times.
///
/// # Errors
/// If an operation does not fit.
pub(crate) fn judge(
    history: &History,
    spec: SpecKind,
    settle: i64,
    meter: &Meter,
) -> Result<Judgement, CheckError> {
    let mut found = Found::default();
    let judged = match spec {
        SpecKind::Counter => counter::judge(history, settle, meter, &mut found),
        SpecKind::Set => set::judge(history, settle, meter, &mut found),
        SpecKind::AppendList => {
            let events = Events::of(history, spec)
                .map_err(|unfit| CheckError::of_events(history, Model::Eventual, unfit))?;
            list::judge(history, &events, settle, meter, &mut found)
        }
        _ => written::judge(history, spec, settle, meter, &mut found),
    };
    found.finals.sort_by_rank();
    found.finals.dedup();
    let vacuous = judged.is_ok() && found.finals.is_empty();
    let verdict = match judged {
        Ok(()) => Decision::Consistent(Witness::FinalReads(found.finals)),
        Err(Halt::Broken(Broken(kind, read, with))) => {
            Decision::Violated(Refutation::OneStep { kind, read, with })
        }
        Err(Halt::Stopped(reason)) => Decision::Unknown(Unknown { reason, progress: String::new() }),
        Err(Halt::Spec(error)) => return Err(error.into()),
    };
    let place = |missing: &Missing| (!missing.lost, std::cmp::Reverse(missing.time), missing.change);
    sort::by(&mut found.missing, |a, b| place(a).cmp(&place(b)));
    let missing = [true, false].into_iter().filter_map(|lost| told(history, spec, &found.missing, lost));
    let judgement =
        Judgement::new(Model::Eventual, spec, verdict, "scan").with_remarks(missing.map(Remark::Missing));
    Ok(Judgement { vacuous, missing: found.missing, ..judgement })
}

/// The number of elements that are named.
const NAMED: usize = 5;

/// Describes the elements that were lost, or missing for a while.
fn told(history: &History, spec: SpecKind, missing: &[Missing], lost: bool) -> Option<String> {
    let of_kind = || missing.iter().filter(move |missing| missing.lost == lost);
    // Places in a list of events have no unit.
    let length = |ticks: i64| match history.ticks_per_second() {
        _ if history.has_clock() => format!("{ticks} time units"),
        None => format!("{} time units", history.duration(ticks)),
        Some(_) => history.duration(ticks),
    };
    let (count, mut named) = (of_kind().count(), Vec::new());
    for missing in of_kind().take(NAMED) {
        let element: String =
            history.values().plain(history.micro(missing.change).value).chars().take(24).collect();
        named.push(format!("{element}, for {}", length(missing.time)));
    }
    if count > NAMED {
        named.push(format!("and {} more", count - NAMED));
    }
    let what = if lost {
        "still missing at the last read (the option `settle` gives replicas more time)"
    } else {
        "missing for a while, and came back"
    };
    let noun = if spec == SpecKind::Set { "element" } else { "value" };
    let (s, were) = if count == 1 { ("", "was") } else { ("s", "were") };
    (count > 0).then(|| format!("{count} {noun}{s} {were} {what}: {}", named.join("; ")))
}

/// The operations on each key that count, in the order of the input.
fn by_key(history: &History, spec: SpecKind) -> Vec<Vec<OpId>> {
    let mut keys = vec![Vec::new(); history.key_count()];
    for op in history.ops().filter(|&op| kept(history, spec, op)) {
        if let Some(key) = history.micro(op).key() {
            keys[key.index()].push(op);
        }
    }
    keys
}

/// A process at one replica. A read says nothing about the other replicas, so each observer has its own final reads.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Observer {
    process: ProcessId,
    replica: Option<ReplicaId>,
}

/// The reads of one key that were answered: observer by observer, and the last of each first.
type Looks = [(Observer, OpId)];

/// The [`Looks`] of each key.
fn looks_by_key(history: &History) -> Vec<Vec<(Observer, OpId)>> {
    let mut keys = vec![Vec::new(); history.key_count()];
    for process in (0..history.process_count()).map(ProcessId::from_index) {
        for &op in history.program_order(process).iter().rev() {
            if matches!(history.function(op), Function::Read | Function::Contains)
                && history.outcome(op) == Outcome::Ok
                && let Some(key) = history.micro(op).key()
            {
                keys[key.index()].push((Observer { process, replica: history.replica(op) }, op));
            }
        }
    }
    if history.replica_count() > 0 {
        keys.iter_mut().for_each(|looks| looks.sort_by_key(|&(observer, _)| observer));
    }
    keys
}

fn by_observer(looks: &Looks) -> impl Iterator<Item = &Looks> {
    looks.chunk_by(|a, b| a.0 == b.0)
}

#[cfg(test)]
mod tests;
