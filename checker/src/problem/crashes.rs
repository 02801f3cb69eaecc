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

use crate::history::{Crash, History, MicroOp, OpId, Outcome, ProcessId, ReplicaId};
use crate::model::Model;
use crate::spec::{Concern, Object, SpecKind, concerns, object_of};
use rustc_hash::{FxHashMap, FxHashSet};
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
    let crashes = Crashes::new(history);
    let mut notes = crashes.notes(history, model);
    let failed = |op: &OpId| history.outcome(*op) == Outcome::Fail;
    let hit = |op: OpId| Some((op, crashes.that_ended(history, op)?));
    let ended: Vec<(OpId, i64)> = match crashes.is_empty() {
        true => Vec::new(),
        false => history.ops().filter(|op| !failed(op)).filter_map(hit).collect(),
    };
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
    let later = Later::new(history, model, spec, &ended);
    let latest = ended.iter().map(|&(op, crash)| {
        let until = if model == Model::StrictLinearizable { Some(crash) } else { later.first(op, crash) };
        // Whatever is invoked at that moment comes after it.
        (op, until.map(|moment| moment - 1))
    });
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
    let crashes = Crashes::new(history);
    let failed = |op: &OpId| history.outcome(*op) == Outcome::Fail;
    let ended = history.ops().filter(|op| !failed(op));
    let ended = ended.filter_map(|op| Some((op, crashes.that_ended(history, op)?))).collect();
    Some(Crashed { history: after, ended })
}

/// The times of crashes, ascending, grouped by what they end.
#[derive(Default)]
struct Crashes {
    all: Vec<i64>,
    of_process: FxHashMap<ProcessId, Vec<i64>>,
    of_replica: FxHashMap<ReplicaId, Vec<i64>>,
}

impl Crashes {
    fn new(history: &History) -> Self {
        let mut crashes = Self::default();
        for (crash, time) in history.crashes() {
            let times = match crash {
                Crash::Everything => &mut crashes.all,
                Crash::Process(process) => crashes.of_process.entry(process).or_default(),
                Crash::Replica(replica) => crashes.of_replica.entry(replica).or_default(),
            };
            times.extend(time);
        }
        let some = crashes.of_process.values_mut().chain(crashes.of_replica.values_mut());
        some.chain([&mut crashes.all]).for_each(|times| times.sort_unstable());
        crashes
    }

    fn is_empty(&self) -> bool {
        self.all.is_empty() && self.of_process.is_empty() && self.of_replica.is_empty()
    }

    /// When the crash came that ended an operation, if one did.
    fn that_ended(&self, history: &History, op: OpId) -> Option<i64> {
        let start = history.start(op);
        let next = |times: &Vec<i64>| times.get(times.partition_point(|&time| time <= start)).copied();
        let of_process = self.of_process.get(&history.process(op)).and_then(next);
        let of_replica = history.replica(op).and_then(|replica| self.of_replica.get(&replica)).and_then(next);
        let first = next(&self.all).into_iter().chain(of_process).chain(of_replica).min()?;
        (first < history.end(op)).then_some(first)
    }

    /// Notes about crashes that have no effect, because the history lacks what they name.
    fn notes(&self, history: &History, model: Model) -> Vec<String> {
        let mut notes = Vec::new();
        if self.is_empty() {
            notes.push(format!("no crash was recorded: {model} asks no more than linearizable does"));
        }
        if self.of_replica.is_empty() {
            return notes;
        }
        let named: FxHashSet<ReplicaId> = history.ops().filter_map(|op| history.replica(op)).collect();
        let mut strangers: Vec<ReplicaId> =
            self.of_replica.keys().copied().filter(|replica| !named.contains(replica)).collect();
        strangers.sort_unstable();
        notes.extend(strangers.into_iter().map(|replica| {
            let name = history.values().plain(history.replica_name(replica));
            format!("the crash of {name} ended nothing: no operation says that it ran there (\"replica\")")
        }));
        notes
    }
}

/// What processes did after their crashes, as far as a model looks at it.
struct Later<'a> {
    history: &'a History,
    /// Whether what counts is an answer, not a call.
    answers: bool,
    /// By process, and by object where that matters: in program order.
    ops: FxHashMap<(ProcessId, Option<Object>), Vec<OpId>>,
    objects: Box<dyn Fn(OpId) -> Vec<Option<Object>> + 'a>,
    ended: FxHashSet<OpId>,
}

impl<'a> Later<'a> {
    fn new(history: &'a History, model: Model, spec: SpecKind, ended: &[(OpId, i64)]) -> Self {
        let (by_object, answers) = (model == Model::RecoverableLinearizable, model == Model::TransientAtomic);
        let objects = move |op| if by_object { objects_of(history, spec, op) } else { vec![None] };
        let mut later = Self {
            history,
            answers,
            ops: FxHashMap::default(),
            objects: Box::new(objects),
            ended: ended.iter().map(|ended| ended.0).collect(),
        };
        if !by_object && !answers && model != Model::PersistentAtomic {
            return later;
        }
        let mut processes: Vec<ProcessId> = ended.iter().map(|&(op, _)| history.process(op)).collect();
        processes.sort_unstable();
        processes.dedup();
        for process in processes {
            for &op in history.program_order(process) {
                if !answers || may_change(history, spec, op) {
                    for object in (later.objects)(op) {
                        later.ops.entry((process, object)).or_default().push(op);
                    }
                }
            }
        }
        later
    }

    /// The moment after which an operation that a crash ended can no longer take effect; `None` = there is none.
    fn first(&self, op: OpId, crash: i64) -> Option<i64> {
        let history = self.history;
        let next = |object| {
            let own = self.ops.get(&(history.process(op), object))?;
            own.get(own.partition_point(|&other| history.start(other) < crash)).copied()
        };
        let next = (self.objects)(op).into_iter().filter_map(next).min_by_key(|&next| history.start(next))?;
        if !self.answers {
            return Some(history.start(next));
        }
        let answered = history.outcome(next) == Outcome::Ok && !self.ended.contains(&next);
        answered.then(|| history.end(next))
    }
}

/// What an operation works on.
fn objects_of(history: &History, spec: SpecKind, op: OpId) -> Vec<Option<Object>> {
    if spec != SpecKind::MultiRegister {
        return vec![object_of(history, spec, op)];
    }
    let mut keys: Vec<_> = history.micros(op).filter_map(MicroOp::key).collect();
    keys.sort_unstable();
    keys.dedup();
    keys.into_iter().map(|key| Some(Object::Key(key))).collect()
}

/// Whether an operation changed something, as far as its record shows.
fn may_change(history: &History, spec: SpecKind, op: OpId) -> bool {
    history.outcome(op) != Outcome::Fail
        && concerns(spec, history.function(op)) == Concern::Judged
        && !history.changed_nothing(op)
}
