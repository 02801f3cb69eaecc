//! Histories of user-defined types: calls with typed operations and results, checked against a typed specification.

mod hinted;
mod typed;

use super::check::check;
use super::judgement::Options;
use crate::evidence::Witness;
use crate::limits::Limits;
use crate::model::Model;
use crate::problem::calls::{
    Attempts, Call, CallCrash, CallError, CallFeatures, CallPlan, built_in_history, calls_after,
    program_order, register_history_after, register_kind, timings,
};
use crate::spec::SequentialSpec;
use crate::verdict::Verdict;
use tribunal_base::threads::in_pool;
use typed::TypedProblem;

/// Checks calls against a specification and a model. Strict, linearizable and sequential accept any calls. The other models need
/// a specification that declares them as calls on [registers](SequentialSpec::registers). Without a crash, the crash models mean
/// linearizability. For histories with crashes see [`check_calls_after`].
///
/// Operation ids in the verdict are indices into `calls`. A violation of a one-view model names the call that cannot be
/// placed, the longest order of calls found before it, and the calls up to it; it is not shrunk.
///
/// # Errors
/// If a call is malformed, two `ok` calls of one process overlap, or the model is not about the calls' data type.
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
/// use tribunal_checker::verdict::Verdict;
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
/// assert!(matches!(verdict, Verdict::Consistent(_)));
///
/// let one_after_the_other = [call(1, 1, 0, 2), call(2, 0, 3, 8)];
/// let verdict = check_calls(&Tickets, &one_after_the_other, Model::Linearizable, &Limits::default())?;
/// assert!(matches!(verdict, Verdict::Violated(_)));
/// # Ok::<(), tribunal_checker::engine::CallError>(())
/// ```
pub fn check_calls<S: SequentialSpec>(
    spec: &S,
    calls: &[Call<S::Op, S::Ret>],
    model: Model,
    limits: &Limits,
) -> Result<Verdict, CallError> {
    // Without crashes there is no `CutOff`, so the specification need not be compiled for attempts too.
    match CallPlan::new(spec, calls, CallFeatures::default(), model) {
        CallPlan::Registers => check_as_registers(spec, calls, &[], model, limits),
        CallPlan::BuiltIn => check_as_built_in(spec, calls, model, limits),
        _ => check_calls_within(spec, calls, model, limits, u64::MAX),
    }
}

/// Checks the calls of a system that crashed. It works like [`check_calls`], which knows of no crashes and so checks
/// linearizability. A process that a crash ended may call again.
///
/// # Errors
/// As [`check_calls`]. Buffered-durable linearizability can be checked only for [registers](SequentialSpec::registers).
///
/// # Complexity
/// As [`check_calls`].
///
/// # Examples
/// ```
/// use tribunal_checker::engine::{Call, CallCrash, check_calls_after};
/// use tribunal_checker::history::Outcome;
/// use tribunal_checker::limits::Limits;
/// use tribunal_checker::model::Model;
/// use tribunal_checker::spec::SequentialSpec;
/// use tribunal_checker::verdict::Verdict;
///
/// /// A value: `Some(x)` writes it, `None` reads it.
/// struct Cell;
///
/// impl SequentialSpec for Cell {
///     type State = u8;
///     type Op = Option<u8>;
///     type Ret = u8;
///
///     fn initial(&self) -> u8 {
///         0
///     }
///
///     fn step(&self, state: &u8, op: &Option<u8>, ret: Option<&u8>, next: &mut Vec<u8>) {
///         let after = op.unwrap_or(*state);
///         if ret.is_none_or(|ret| *ret == after) {
///             next.push(after);
///         }
///     }
/// }
///
/// let call = |process, op, ret, start, end| {
///     let outcome = if ret == None { Outcome::Info } else { Outcome::Ok };
///     Call { process, op, ret, outcome, start, end }
/// };
/// // The write was cut off at 5; nobody saw it at 6, and somebody did at 8.
/// let calls = [call(1, Some(7), None, 1, 1), call(2, None, Some(0), 6, 7), call(2, None, Some(7), 8, 9)];
/// let crashes = [CallCrash { time: 5, process: None }];
/// let holds = |model| {
///     let verdict = check_calls_after(&Cell, &calls, &crashes, model, &Limits::default())?;
///     Ok::<_, tribunal_checker::engine::CallError>(matches!(verdict, Verdict::Consistent(_)))
/// };
/// assert!(holds(Model::DurableLinearizable)?);
/// assert!(!holds(Model::StrictLinearizable)?);
/// # Ok::<(), tribunal_checker::engine::CallError>(())
/// ```
pub fn check_calls_after<S: SequentialSpec>(
    spec: &S,
    calls: &[Call<S::Op, S::Ret>],
    crashes: &[CallCrash],
    model: Model,
    limits: &Limits,
) -> Result<Verdict, CallError> {
    match CallPlan::new(spec, calls, CallFeatures { crashes, ..CallFeatures::default() }, model) {
        CallPlan::Search | CallPlan::Versioned => check_calls_within(spec, calls, model, limits, u64::MAX),
        CallPlan::Registers => check_as_registers(spec, calls, crashes, model, limits),
        CallPlan::BuiltIn => check_as_built_in(spec, calls, model, limits),
        CallPlan::CutOff => {
            // Report errors in terms of the original calls.
            program_order(&timings(calls))?;

            let after = calls_after(spec, calls, crashes, model);
            let attempts = Attempts(spec);
            Ok(match check_calls_within(&attempts, &after, model, limits, u64::MAX)? {
                Verdict::Consistent(Witness::View(view)) => {
                    Verdict::Consistent(Witness::View(attempts.happened(&after, &view)))
                }
                verdict => verdict,
            })
        }
    }
}

fn check_as_built_in<S: SequentialSpec>(
    spec: &S,
    calls: &[Call<S::Op, S::Ret>],
    model: Model,
    limits: &Limits,
) -> Result<Verdict, CallError> {
    let Some((history, kind)) = built_in_history(spec, calls)? else {
        return check_calls_within(spec, calls, model, limits, u64::MAX);
    };
    let options = Options { spec: Some(kind), limits: limits.clone(), ..Options::default() };
    Ok(check(&history, model, &options)?.verdict)
}

fn check_as_registers<S: SequentialSpec>(
    spec: &S,
    calls: &[Call<S::Op, S::Ret>],
    crashes: &[CallCrash],
    model: Model,
    limits: &Limits,
) -> Result<Verdict, CallError> {
    let history = register_history_after(spec, calls, crashes, model)?;
    let options =
        Options { spec: Some(register_kind(&history)), limits: limits.clone(), ..Options::default() };
    Ok(check(&history, model, &options)?.verdict)
}

/// Searches for one order of calls in which crashes play no part any more. After about `budget` steps in a part the verdict is unknown.
///
/// # Errors
/// If a call is malformed, or two `ok` calls of one process overlap.
pub fn check_calls_within<S: SequentialSpec>(
    spec: &S,
    calls: &[Call<S::Op, S::Ret>],
    model: Model,
    limits: &Limits,
    budget: u64,
) -> Result<Verdict, CallError> {
    if calls.len() >= 1 << 31 {
        return Err(CallError::TooLong { calls: calls.len() });
    }
    let model = if model.is_recovery() { Model::Linearizable } else { model };
    let timings = timings(calls);
    let problem = TypedProblem { calls: &timings, model, order: &program_order(&timings)?, limits, budget };

    if let Some(view) = hinted::view(spec, calls, &problem) {
        return Ok(Verdict::Consistent(Witness::View(view)));
    }
    let verdict = in_pool(limits.threads, || typed::decide(spec, calls, &problem));
    spec.fault().map_or(Ok(verdict), |message| Err(CallError::Spec { message }))
}
