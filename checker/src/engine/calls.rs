//! Histories of user-defined types: calls with typed operations and results, checked against a typed specification.
//!
//! [`steps`] searches with the help of what the spec declares. [`confirm`] compares its reads and registers
//! with its step, and [`independence`] its partition.

mod confirm;
mod hinted;
mod independence;
mod replay;
mod steps;
mod typed;

pub use confirm::confirm_by_step;
pub use independence::doubt_partition;

use super::check::check;
use super::judgement::{CheckError, Judgement, Options};
use crate::evidence::Witness;
use crate::limits::{Limits, Meter};
use crate::model::Model;
use crate::problem::calls::{
    Call, CallError, CallFeatures, CallPlan, CallRecording, Translation, require_synchronisation,
    with_recording,
};
use crate::spec::SequentialSpec;
use crate::verdict::Decision;
use steps::{Effort, by_steps};

/// Checks calls against a specification and a model. Strict, linearizable and sequential accept any calls. The other models need
/// a specification that declares them as calls on [registers](SequentialSpec::registers). Without a crash, the crash models mean
/// linearizability. For histories with crashes, use `tribunal::Check`.
///
/// It gives no warnings, so prefer `tribunal::Check` unless you depend on this crate alone.
///
/// Operation ids in the verdict are indices into `calls`. A violation that the search with the spec finds names the call that cannot be
/// placed, the longest order of calls found before it, and the calls up to it; it is not shrunk.
///
/// # Errors
/// If a call is malformed, two `ok` calls of one process overlap, the model is not about the calls' data type, or the verdict
/// rests on declared reads or registers that contradict the spec's step.
///
/// # Complexity
/// That of the engine's search; NP-complete in general. Calls are checked part by part if [`SequentialSpec::partition`] assigns a
/// part to each of them and the model is local.
///
/// # Examples
/// ```
/// use tribunal_checker::engine::{Call, check_calls};
/// use tribunal_checker::history::Outcome;
/// use tribunal_checker::limits::Limits;
/// use tribunal_checker::model::Model;
/// use tribunal_checker::spec::SequentialSpec;
/// use tribunal_checker::verdict::Decision;
///
/// /// Gives out tickets: 0, 1, 2, …
/// struct Tickets;
///
/// impl SequentialSpec for Tickets {
///     type State = u64;
///     type Op = ();
///     type Ret = u64;
///
///     fn initial(&self) -> u64 {
///         0
///     }
///
///     fn step(&self, next_ticket: &u64, _: &(), ret: Option<&u64>, next: &mut Vec<u64>) {
///         if ret.is_none_or(|ticket| ticket == next_ticket) {
///             next.push(next_ticket + 1);
///         }
///     }
/// }
///
/// let call = |process, ticket, start, end| Call {
///     process,
///     op: (),
///     ret: Some(ticket),
///     outcome: Outcome::Ok,
///     start,
///     end,
/// };
/// let overlapping = [call(1, 1, 0, 5), call(2, 0, 3, 8)];
/// let verdict = check_calls(&Tickets, &overlapping, Model::Linearizable, &Limits::default())?;
/// assert!(matches!(verdict, Decision::Consistent(_)));
///
/// let one_after_the_other = [call(1, 1, 0, 2), call(2, 0, 3, 8)];
/// let verdict = check_calls(&Tickets, &one_after_the_other, Model::Linearizable, &Limits::default())?;
/// assert!(matches!(verdict, Decision::Violated(_)));
/// # Ok::<(), tribunal_checker::engine::CallError>(())
/// ```
pub fn check_calls<S: SequentialSpec>(
    spec: &S,
    calls: &[Call<S::Op, S::Ret>],
    model: Model,
    limits: &Limits,
) -> Result<Decision, CallError> {
    let features = CallFeatures::default();
    with_recording(
        spec,
        calls,
        &features,
        |recording| Ok(check_recording(&recording, model, limits)?.verdict),
    )
}

/// The engine's result for a recording. Its data type is `Custom` if the steps of the spec have decided.
///
/// # Errors
/// As [`check_calls`].
pub fn check_recording(
    recording: &CallRecording<'_>,
    model: Model,
    limits: &Limits,
) -> Result<Judgement, CallError> {
    recording.validate()?;
    let meter = Meter::start(limits);
    let confirmed =
        |mut judgement| confirm_by_step(recording, &mut judgement, &meter.rest_of(limits)).map(|_| judgement);

    // Callers rely on the refutations of the search, so registers get one wherever that is cheap.
    if recording.plan(model) != CallPlan::History && recording.spec.registers(&[]).is_some() {
        let brief = by_steps(&recording.spec, recording.searched(model), model, limits, Effort::Brief)?;
        if !matches!(brief.verdict, Decision::Unknown(_)) {
            return confirmed(brief);
        }
    }

    let translation = recording.translate();
    let on_history = |limits| {
        let Ok(Some((history, kind))) = &translation else { unreachable!("only a history is asked") };
        let history = if model.delta().is_some() { &history.by_clock() } else { history };
        check(history, model, &Options { spec: Some(*kind), settle: 0, limits })
    };
    let judgement = judge_recording(recording, &translation, model, limits, &on_history)?;

    if let Some((history, _)) = translation.ok().flatten() {
        require_synchronisation(&history, model)?;
    }
    confirmed(judgement)
}

/// Checks valid calls. `on_history` checks their translation, and is called only if there is one. The data type of the result is
/// `Custom` if the steps of the spec have decided. It relies on what the spec declares: see [`confirm_by_step`].
///
/// # Errors
/// If the model is not about the calls' data type, or the spec is wrong.
pub fn judge_recording(
    recording: &CallRecording<'_>,
    translation: &Translation,
    model: Model,
    limits: &Limits,
    on_history: &dyn Fn(Limits) -> Result<Judgement, CheckError>,
) -> Result<Judgement, CallError> {
    let meter = Meter::start(limits);
    let on_history = || on_history(meter.rest_of(limits));
    let on_steps = |effort: Effort<'_>| {
        by_steps(&recording.spec, recording.searched(model), model, &meter.rest_of(limits), effort)
    };

    match (recording.plan(model), translation) {
        (CallPlan::History, Err(error)) => Err(error.clone()),
        (CallPlan::History, Ok(None)) | (CallPlan::Refusal, _) => Err(recording.lacks_registers(model)),
        (CallPlan::History, Ok(Some(_))) => on_history().map_err(|error| match error {
            CheckError::NotRegisters { .. } | CheckError::NotTransactions { .. } => {
                recording.lacks_registers(model)
            }
            error => error.into(),
        }),
        (CallPlan::HistoryOrSteps, Ok(Some(_))) => on_history().or_else(|_| on_steps(Effort::Full(&[]))),
        (CallPlan::Both, Ok(Some(_))) => {
            let brief = on_steps(Effort::Brief)?;
            if matches!(brief.verdict, Decision::Consistent(_)) {
                return Ok(brief);
            }

            // Registers have small counterexamples, and their order usually suits the steps too.
            match on_history() {
                Ok(violated @ Judgement { verdict: Decision::Violated(_), .. }) => Ok(violated),
                _ if matches!(brief.verdict, Decision::Violated(_)) => Ok(brief),
                Ok(Judgement { verdict: Decision::Consistent(Witness::View(view)), .. }) => {
                    on_steps(Effort::Full(&view))
                }
                _ => on_steps(Effort::Full(&[])),
            }
        }
        _ => on_steps(Effort::Full(&[])),
    }
}
