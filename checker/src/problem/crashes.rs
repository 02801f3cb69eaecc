//! The models of systems that crash: what a history becomes once crashes have ended its pending operations.
//!
//! # Problem
//! A crash leaves an operation that had not returned in doubt. The models differ in how long it may still take effect: until the crash,
//! until its process calls again, or for ever.
//!
//! # Algorithm
//! Each such operation gets a latest instant, one before the moment that the model names. With these the history is one of
//! linearizability. Buffered-durable linearizability alone needs more: crashes may take back what was done.
//!
//! # Complexity
//! O(n log n); nothing is copied where no crash ended anything.

pub(super) mod deadlines;

use crate::history::{Crash, History, MicroOp, OpId, Outcome, ReplicaId};
use crate::model::Model;
use crate::spec::{Concern, Object, SpecKind, concerns, object_of};
use deadlines::{CrashTimes, Operations, deadlines};
use rustc_hash::FxHashSet;
use std::borrow::Cow;

/// The time of a crash is not known.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Timeless;

/// A history as a model of systems that crash sees it, and what the reader of the report should know.
///
/// # Errors
/// [`Timeless`], if the time of a crash is not known.
pub(crate) fn after_crashes<'a>(
    history: &'a History,
    model: Model,
    spec: SpecKind,
) -> Result<(Cow<'a, History>, Vec<String>), Timeless> {
    if history.is_timed() && history.crashes().any(|(_, time)| time.is_none()) {
        return Err(Timeless);
    }
    let mut notes = idle_crashes(history, model);
    let ended = ended(history);
    if ended.is_empty() {
        return Ok((Cow::Borrowed(history), notes));
    }
    let late = ended.iter().filter(|(op, _)| history.outcome(*op) == Outcome::Ok).count();
    if late > 0 {
        let operations = if late == 1 { "1 operation was".into() } else { format!("{late} operations were") };
        notes.push(format!(
            "{operations} answered after a crash had ended the process: checked as of unknown outcome"
        ));
    }
    let latest = deadlines(&Recorded { history, spec }, model, &ended);
    Ok((Cow::Owned(history.cut_off(latest)), notes))
}

/// Whether a crash was recorded.
pub(crate) fn are_there(history: &History) -> bool {
    history.crashes().next().is_some()
}

/// What crashes did to a history, for code that explains a violation.
#[derive(Clone, Debug)]
pub struct Crashed {
    /// The history as the linearizability check sees it. Operations that a crash ended, and that were seen, end at the latest
    /// instant that the model allows.
    pub history: History,
    /// The operations that a crash ended, and when it came.
    pub ended: Vec<(OpId, i64)>,
}

/// What crashes did to a history, as a model of systems that crash sees it. `None` if they ended nothing, or for any other model.
/// Also `None` for buffered-durable linearizability, because it cannot be expressed as linearizability of any history.
///
/// # Complexity
/// O(n log n).
#[must_use]
pub fn crashed(history: &History, model: Model, spec: SpecKind) -> Option<Crashed> {
    if !model.is_recovery() || model == Model::BufferedDurableLinearizable {
        return None;
    }
    let (Cow::Owned(after), _) = after_crashes(history, model, spec).ok()? else { return None };
    Some(Crashed { history: after, ended: ended(history) })
}

/// The operations that crashes ended, each with the time of its crash.
fn ended(history: &History) -> Vec<(OpId, i64)> {
    let mut of_processes = Vec::new();
    let mut of_replicas = Vec::new();
    for (crash, time) in history.crashes().filter_map(|(crash, time)| Some((crash, time?))) {
        match crash {
            Crash::Everything => of_processes.push((None, time)),
            Crash::Process(process) => of_processes.push((Some(process.0.into()), time)),
            Crash::Replica(replica) => of_replicas.push((Some(replica.0.into()), time)),
        }
    }
    if of_processes.is_empty() && of_replicas.is_empty() {
        return Vec::new();
    }
    let [of_processes, of_replicas] =
        [of_processes, of_replicas].map(|crashes| CrashTimes::new(crashes.into_iter()));

    let crash_of = |op: OpId| {
        let by = |times: &CrashTimes, owner: u32| {
            times.that_ended(owner.into(), history.start(op), history.end(op))
        };
        let by_replica = history.replica(op).and_then(|replica| by(&of_replicas, replica.0));
        Some((op, by(&of_processes, history.client(op).0).into_iter().chain(by_replica).min()?))
    };
    history.ops().filter(|&op| history.outcome(op) != Outcome::Fail).filter_map(crash_of).collect()
}

/// Notes about crashes that have no effect, because the history lacks what they name.
fn idle_crashes(history: &History, model: Model) -> Vec<String> {
    if !are_there(history) {
        return vec![format!("no crash was recorded: {model} asks no more than linearizable does")];
    }

    let replica = |(crash, _)| if let Crash::Replica(replica) = crash { Some(replica) } else { None };
    let mut idle: Vec<ReplicaId> = history.crashes().filter_map(replica).collect();
    if !idle.is_empty() {
        let used: FxHashSet<ReplicaId> = history.ops().filter_map(|op| history.replica(op)).collect();
        idle.retain(|replica| !used.contains(replica));
    }
    crate::sort::by_key(&mut idle, |replica| replica);
    idle.dedup();

    let note = |replica| {
        let name = history.values().plain(history.replica_name(replica));
        format!("the crash of {name} ended nothing: no operation says that it ran there (\"replica\")")
    };
    idle.into_iter().map(note).collect()
}

/// The operations of a recorded history of a data type.
struct Recorded<'a> {
    history: &'a History,
    spec: SpecKind,
}

impl Operations for Recorded<'_> {
    type Object = Option<Object>;

    fn process(&self, op: OpId) -> u64 {
        self.history.process(op).0.into()
    }

    fn program_order(&self, op: OpId) -> &[OpId] {
        self.history.program_order(self.history.process(op))
    }

    fn start(&self, op: OpId) -> i64 {
        self.history.start(op)
    }

    fn response(&self, op: OpId) -> Option<i64> {
        (self.history.outcome(op) == Outcome::Ok).then(|| self.history.end(op))
    }

    fn may_change(&self, op: OpId) -> bool {
        self.history.outcome(op) != Outcome::Fail
            && concerns(self.spec, self.history.function(op)) == Concern::Judged
            && !self.history.changed_nothing(op)
    }

    fn objects(&self, op: OpId) -> Vec<Option<Object>> {
        if self.spec != SpecKind::MultiRegister {
            return vec![object_of(self.history, self.spec, op)];
        }
        let mut keys = crate::sort::sorted(self.history.micros(op).filter_map(MicroOp::key), |key| key);
        keys.dedup();
        keys.into_iter().map(|key| Some(Object::Key(key))).collect()
    }
}
