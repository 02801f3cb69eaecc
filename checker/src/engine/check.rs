//! The entry point of the engine: it takes a history, a model and options, and returns a verdict.

use super::judgement::{CheckError, Judgement, Options};
use crate::evidence::Witness;
use crate::history::{Function, History, OpId, Outcome};
use crate::isolation::{has_lists, level_of};
use crate::limits::{self, Limits, Meter, SavedSearches, Stop, ask_for_answer};
use crate::model::{Guarantees, Model, clocks};
use crate::problem::crashes::{Timeless, after_crashes};
use crate::problem::{ignored, levels, versions};
use crate::spec::{Concern, Decoder, SpecKind, as_register, concerns, converges, infer, judged_as};
use crate::verdict::{Unknown, Verdict};
use rayon::ThreadPoolBuilder;
use std::sync::Arc;

/// Checks a history against a model.
///
/// # Errors
/// If it cannot be checked: the model needs times and there are none, or operations do not fit the data type.
pub fn check(history: &History, model: Model, options: &Options) -> Result<Judgement, CheckError> {
    in_time(history, model, options, move |history, options| checked(history, model, options, None))
}

/// Like [`check`], for callers that need only the answer. For a consistent history it may return sooner, with
/// [`Witness::Omitted`].
///
/// # Errors
/// As [`check`].
///
/// # Complexity
/// O(n) if the values written to registers are small numbers, each written once.
pub fn answer(history: &History, model: Model, options: &Options) -> Result<Judgement, CheckError> {
    in_time(history, model, options, move |history, options| answered(history, model, options))
}

fn answered(history: &History, model: Model, options: &Options) -> Result<Judgement, CheckError> {
    let of_registers = |spec: Option<SpecKind>| spec.is_none_or(|spec| spec == SpecKind::Register);
    if model == Model::Linearizable
        && of_registers(options.spec)
        && applies(history, model, options)? == SpecKind::Register
        && ask_for_answer("columns", || {
            super::total_order::accepts(history, &Meter::start(&options.limits)).then_some(())
        })
        .is_some()
    {
        let verdict = Verdict::Consistent(Witness::Omitted);
        return Ok(Judgement::new(model, SpecKind::Register, verdict, super::total_order::DIRECT));
    }
    checked(history, model, options, None)
}

/// Like [`check`], but long searches continue from their state in `saved`. They store their state there when they reach a limit
/// or when the caller [asks](SavedSearches::ask).
///
/// The judgement is the one that [`check`] gives.
///
/// # Errors
/// As [`check`].
pub fn resume(
    history: &History,
    model: Model,
    options: &Options,
    saved: &Arc<SavedSearches>,
) -> Result<Judgement, CheckError> {
    let saved = Arc::clone(saved);
    in_time(history, model, options, move |history, options| checked(history, model, options, Some(&saved)))
}

/// Runs the check, and returns soon after a limit is reached, whatever the procedures do. Every procedure runs inside this
/// function, and gets its history only from here.
fn in_time(
    history: &History,
    model: Model,
    options: &Options,
    judge: impl FnOnce(&History, &Options) -> Result<Judgement, CheckError> + Send + 'static,
) -> Result<Judgement, CheckError> {
    let own = (history.clone(), options.clone());
    let work = move || limits::within(&own.1.limits, || judge(&own.0, &own.1));
    let mut judgement = match limits::in_time(&options.limits, work) {
        Ok(Ok(judged)) => judged?,
        Ok(Err(reason)) | Err(reason) => {
            let spec = options.spec.or_else(|| infer(history).ok()).unwrap_or(SpecKind::Register);
            let progress = format!("{} operations", history.len());
            let verdict = Verdict::Unknown(Unknown { reason, progress });
            Judgement::new(model, spec, verdict, super::total_order::SEARCH)
        }
    };
    let mut advice = super::heuristic::advice(history, model, judgement.spec, &judgement.verdict);
    advice.retain(|note| !judgement.notes.contains(note));
    judgement.notes.extend(advice);
    Ok(judgement)
}

type Saved<'a> = Option<&'a Arc<SavedSearches>>;

fn checked(
    history: &History,
    model: Model,
    options: &Options,
    saved: Saved<'_>,
) -> Result<Judgement, CheckError> {
    let model = model.on(history);
    let judged = match judge_with_clocks(history, model, options, saved) {
        Some(judgement) => Ok(judgement),
        None => judged(history, model, options, saved),
    };
    if let Some(fault) = history.custom_fault() {
        return Err(CheckError::Definition(fault));
    }
    let mut judgement = judged?;
    let ignored = ignored::count(history, model, judgement.spec);
    judgement.vacuous |= !history.is_empty() && ignored == history.len();
    let mut notes = ignored::notes(history, model, judgement.spec, ignored);
    notes.retain(|note| !judgement.notes.contains(note));
    judgement.notes.extend(notes);
    Ok(judgement)
}

fn judged(
    history: &History,
    model: Model,
    options: &Options,
    saved: Saved<'_>,
) -> Result<Judgement, CheckError> {
    if let Some(register) = as_register(history) {
        let options = Options { spec: Some(SpecKind::Register), ..options.clone() };
        return Ok(Judgement { spec: SpecKind::Custom, ..judged(register, model, &options, saved)? });
    }
    let spec = applies(history, model, options)?;
    if let Model::Protocol(promises) = model {
        return super::protocols::judge(history, promises, spec, options);
    }
    if let Some(store) = history.store() {
        return super::versioned::judge(store, history, model, options);
    }
    if let Some(log) = history.log() {
        return Ok(super::versioned::judge_log(log, model, options));
    }
    if let Some(stream) = history.stream() {
        return Ok(super::versioned::judge_stream(stream, history, model, options));
    }
    if model.is_recovery() {
        return judge_after_crashes(history, model, spec, options, saved);
    }
    let is_versioned = versions::are_judged(history, model);
    if is_versioned || levels::count(history, model) {
        return on_threads(&options.limits, || {
            let meter = Meter::start(&options.limits);
            let (verdict, method) = match is_versioned {
                true => super::versioned::judge_counted(history, model, spec, &meter)?,
                false => super::total_order::decide_plain(history, model, spec, &meter)?,
            };
            Ok(Judgement::new(model, spec, verdict, method))
        });
    }
    if let Some(level) = level_of(history, model) {
        return on_threads(&options.limits, || {
            super::isolation::judge(history, model, level, spec, options, saved)
        });
    }
    on_threads(&options.limits, || {
        if model == Model::Eventual && converges(spec) {
            return super::convergence::judge(history, spec, options);
        }
        if model.is_stale_view() {
            return super::staleness::judge(history, model, spec, options);
        }
        if !model.is_one_view() {
            return super::reads_from::judge(history, model, spec, options, saved);
        }
        let meter = Meter::start(&options.limits).saving(saved);
        let (verdict, method) = super::total_order::decide(history, model, spec, &meter)?;
        Ok(Judgement::new(model, spec, verdict, method))
    })
}

/// Checks a history by its encoding, if its vector clocks count.
fn judge_with_clocks(
    history: &History,
    model: Model,
    options: &Options,
    saved: Saved<'_>,
) -> Option<Judgement> {
    clocks::may_count(history, model)
        .filter(|_| applies(history, model, options) == Ok(SpecKind::Register))?;
    let with = |asked: Model| {
        let (encoded, by) = clocks::encode(history, asked)?;
        let options = Options { spec: Some(SpecKind::Register), ..options.clone() };
        let found = judged(&encoded, by, &options, saved).ok()?;
        let verdict = match found.verdict {
            Verdict::Consistent(witness) => {
                Verdict::Consistent(Witness::Clocked { model: asked, encoded: Box::new(witness) })
            }
            Verdict::Violated(refutation) => Verdict::Violated(refutation.clocked(history, asked)),
            unknown => unknown,
        };
        Some(Judgement { model, verdict, ..found })
    };
    let is_violated = |found: &Judgement| matches!(found.verdict, Verdict::Violated(_));
    // All four guarantees have a much smaller encoding than any single one.
    let first = if let Model::Session(_) = model { Model::Session(Guarantees::ALL) } else { model };
    let found = with(first)?;
    if !is_violated(&found) {
        return Some(found);
    }
    // A violation that shows without the clocks is easier to understand. But one order of everything would need a search.
    let plain =
        (!model.is_one_view()).then(|| judged(history, model, options, None).ok().filter(is_violated));
    plain.flatten().or_else(|| if first == model { Some(found) } else { with(model) })
}

/// Checks a history of a system that crashes, after the crashes have ended the pending operations.
fn judge_after_crashes(
    history: &History,
    model: Model,
    spec: SpecKind,
    options: &Options,
    saved: Saved<'_>,
) -> Result<Judgement, CheckError> {
    let may_lose = model.may_lose(history);
    let (history, notes) =
        after_crashes(history, model, spec).map_err(|Timeless| CheckError::CrashWithoutTime { model })?;
    let options = Options { spec: Some(spec), ..options.clone() };
    let mut judgement = match may_lose {
        true => on_threads(&options.limits, || {
            let meter = Meter::start(&options.limits).saving(saved);
            let (verdict, method) = super::total_order::decide_buffered(&history, spec, &meter)?;
            Ok::<_, CheckError>(Judgement::new(model, spec, verdict, method))
        })?,
        _ if history.has_latest() && level_of(&history, Model::Linearizable).is_some() => {
            judge_transactions(&history, spec, &options)?
        }
        _ => checked(&history, Model::Linearizable, &options, saved)?,
    };
    judgement.model = model;
    judgement.notes.extend(notes);
    Ok(judgement)
}

/// Checks transactions, some of which were ended by crashes.
fn judge_transactions(history: &History, spec: SpecKind, options: &Options) -> Result<Judgement, CheckError> {
    let doubtful: Vec<OpId> = history.ops().filter(|&op| history.is_doubtful(op)).collect();
    // Give them unlimited time to take effect. If that is not consistent, no other choice is.
    let free = history.supposing(doubtful.iter().map(|&op| (op, None)));
    let mut judgement = check(&free, Model::Linearizable, options)?;
    if !matches!(judgement.verdict, Verdict::Consistent(_)) {
        return Ok(judgement);
    }
    let find = |supposed: &History| match check(supposed, Model::Linearizable, options).ok()?.verdict {
        Verdict::Consistent(witness) => Some(witness),
        _ => None,
    };
    if let Some(witness) = super::total_order::guess(history, find) {
        judgement.verdict = Verdict::Consistent(witness);
    } else if has_lists(history) {
        let progress = format!("{} transactions that a crash ended are in doubt", doubtful.len());
        judgement.verdict = Verdict::Unknown(Unknown { reason: Stop::Budget, progress });
    } else {
        return on_threads(&options.limits, || {
            let meter = Meter::start(&options.limits);
            let (verdict, method) =
                super::total_order::decide_plain(history, Model::Linearizable, spec, &meter)?;
            Ok(Judgement::new(Model::Linearizable, spec, verdict, method))
        });
    }
    Ok(judgement)
}

/// The data type that a model uses to check a history, if the model applies.
///
/// # Errors
/// If the model does not apply, or the history fits no data type.
pub fn applies(history: &History, model: Model, options: &Options) -> Result<SpecKind, CheckError> {
    let model = model.on(history);
    if history.is_protocol() || matches!(model, Model::Protocol(_)) {
        return super::protocols::applies(history, model);
    }
    if history.is_picture() {
        return super::versioned::applies(history, model, options);
    }
    if model.needs_times() && !history.is_timed() && !history.is_empty() {
        let by_clocks = matches!(clocks::counted(history, model), Some(Ok(_)))
            && applies(history, Model::Sequential, options) == Ok(SpecKind::Register);
        return if by_clocks { Ok(SpecKind::Register) } else { Err(CheckError::NoTimes { model }) };
    }
    // Crashes are part of the operations' intervals now, so the model that is left is linearizable.
    let left = match model.is_recovery() && !model.may_lose(history) {
        true => Model::Linearizable,
        false => model,
    };
    if levels::isolation(history, left).is_some() {
        return super::isolation::applies(history, left, options);
    }
    let spec = judged_as(options.spec.map_or_else(|| infer(history), Ok)?, model == Model::Eventual);
    if options.spec.is_some() || history.declared_spec().is_some() && history.has(Function::Call) {
        has_functions(history, spec)?;
    }
    if spec == SpecKind::MultiRegister && (!model.is_one_view() || has_lists(history)) {
        return Err(CheckError::NotOfTransactions { model });
    }
    if let (SpecKind::Custom, false, Some(register)) = (spec, model.is_one_view(), as_register(history)) {
        let options = Options { spec: Some(SpecKind::Register), ..options.clone() };
        return applies(register, model, &options).map(|_| spec);
    }
    if model.is_one_view() || model == Model::Eventual && converges(spec) {
        Ok(spec)
    } else {
        super::reads_from::applies(history, model, spec, options)
    }
}

/// Whether an explicitly named data type has the functions that the operations use. Procedures that look only at values would not
/// notice a mismatch.
fn has_functions(history: &History, spec: SpecKind) -> Result<(), CheckError> {
    let is_strange =
        |function: &Function| concerns(spec, *function) == Concern::Unknown && history.has(*function);
    let strange: Vec<Function> =
        Function::ALL.iter().copied().chain([Function::Call]).filter(is_strange).collect();
    let is_one =
        |op: &OpId| history.outcome(*op) != Outcome::Fail && strange.contains(&history.function(*op));
    match history.ops().filter(|_| !strange.is_empty()).find(is_one) {
        Some(op) => Err(Decoder::new(history).unknown_function(op, spec, spec.functions()).into()),
        None => Ok(()),
    }
}

/// Runs a check in a pool with the number of threads that the limits set. Uses the current pool if they set none, or if the
/// system cannot create threads.
pub(super) fn on_threads<T: Send>(limits: &Limits, check: impl FnOnce() -> T + Send) -> T {
    let threads = limits.threads.filter(|&threads| threads != rayon::current_num_threads());
    match threads.map(|threads| ThreadPoolBuilder::new().num_threads(threads).build()) {
        Some(Ok(pool)) => {
            let here = limits::Here::new();
            pool.install(|| {
                let _entered = here.enter();
                check()
            })
        }
        _ => check(),
    }
}
