//! What the online checker has found. It reads each line by itself, so its verdict counts only if `check` reads the lines alike.

use crate::report::{CheckResult, CheckStatus};
use std::time::Duration;
use tribunal_checker::certificate::Witness;
use tribunal_checker::engine::{CheckError, Judgement};
use tribunal_checker::history::{History, HistoryBuilder, OpId, Value};
use tribunal_checker::limits::{Allowance, Limits};
use tribunal_checker::spec::infer;
use tribunal_checker::verdict::Decision;
use tribunal_formats::Reread;
use tribunal_pipeline::read::Reader;
use tribunal_pipeline::{Guard, Supervisor, Task};

/// The [`Allowance`] of a check that may be left undecided, besides one look for each operation.
const LOOKS: i64 = 2_000;

/// A pass or a violation.
pub(super) struct Claim {
    pub(super) result: CheckResult,
    /// It is about this many lines, which were read as `stream`.
    pub(super) lines: usize,
    pub(super) stream: HistoryBuilder,
}

/// Lets the pipeline find a known verdict again, for its notes and evidence, but spares it a long search.
pub(super) struct Forewarned<'a> {
    pub(super) supervisor: &'a dyn Supervisor,
    pub(super) known: &'a CheckResult,
}

impl Supervisor for Forewarned<'_> {
    fn begin(&self) -> (Limits, Guard) {
        self.supervisor.begin()
    }

    fn decide(&self, task: &Task<'_>) -> Result<Judgement, CheckError> {
        let mut judgement = allowance(task.history).during(|| self.supervisor.decide(task))?;

        if let (Decision::Unknown(_), CheckStatus::Consistent(_)) = (&judgement.verdict, &self.known.status) {
            judgement.verdict = Decision::Consistent(Witness::Omitted);
        }
        Ok(judgement)
    }

    fn explaining(&self, timeout: Option<Duration>) -> Guard {
        self.supervisor.explaining(timeout)
    }
}

/// The work for a check that the verdict does not depend on.
pub(super) fn allowance(history: &History) -> Allowance {
    Allowance::new(LOOKS.saturating_add_unsigned(history.len() as u64))
}

/// The history that `check` would check, if the lines hold exactly one.
pub(super) fn only_history(read: &Reread, reader: &Reader) -> Option<History> {
    let [recording] = read.recordings.as_deref().ok()? else { return None };
    Some(reader.adapt(recording.history.as_ref().ok()?.clone()))
}

/// Whether the online checker was given this history.
pub(super) fn is_read_alike(mut stream: HistoryBuilder, history: &History) -> bool {
    stream.settle_puts();
    let Ok(streamed) = stream.finish() else { return false };

    streamed.len() == history.len()
        && infer(&streamed).ok() == infer(history).ok()
        && history.ops().all(|op| is_same_operation(&streamed, history, op))
}

fn is_same_operation(a: &History, b: &History, op: OpId) -> bool {
    a.is_timed() == b.is_timed()
        && frame(a, op) == frame(b, op)
        && values(a, op)
            .map(|value| a.values().get(value))
            .eq(values(b, op).map(|value| b.values().get(value)))
}

/// All about an operation but its values.
fn frame(history: &History, op: OpId) -> impl PartialEq + use<> {
    let steps = Vec::from_iter(history.micros(op).map(|micro| micro.function));
    let times = (history.start(op), history.end(op), history.until(op));
    let outcome = (history.outcome(op), history.answer(op));
    (history.function(op), history.shared(op), history.level(op), steps, times, outcome)
}

/// The names and values of an operation, and the initial values of its keys.
fn values(history: &History, op: OpId) -> impl Iterator<Item = Value> {
    let of_steps = history.micros(op).flat_map(|micro| match (micro.key(), micro.lock()) {
        (Some(key), _) => [history.key_name(key), history.initial(key), micro.value],
        (_, lock) => {
            [lock.map_or(Value::NULL, |lock| history.lock_name(lock)), history.default_initial(), micro.value]
        }
    });
    of_steps.chain([history.process_name(history.process(op)), history.returned(op)])
}
