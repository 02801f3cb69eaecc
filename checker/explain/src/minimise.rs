//! The step between the verdict and the report: finds the smallest part of a violated history, with bounded effort.

use crate::one_step;
use crate::subject::Subject;
use crate::used_up;
use tribunal_checker::certificate::{OneStep, Refutation};
use tribunal_checker::engine::{Options, Request, check, crashed};
use tribunal_checker::history::{Function, History, MicroOp, OpId, Outcome};
use tribunal_checker::isolation::has_counts;
use tribunal_checker::limits::{Limits, Meter, Purpose};
use tribunal_checker::model::Model;
use tribunal_checker::shrink::{ShrinkOptions, Shrunk, least_size, shrink, shrink_around};
use tribunal_checker::spec::{SpecKind, replicated};
use tribunal_checker::steps::{Steps, steps};
use tribunal_checker::verdict::Decision;
use tribunal_versions::{self as store, log, stream};

/// The total number of operations in the parts that are tried for a report, plus an allowance for each operation of the history.
/// Explaining must not take longer than checking.
const EFFORT: u64 = 200_000;
const EFFORT_EACH: u64 = 4;

/// The effort to complete a few operations to a counterexample. One that takes more is too large to be shown.
const EFFORT_AROUND: u64 = 2_000;

/// A history with more operations counts as long.
pub(crate) const LONG: usize = 5_000;

/// A counterexample with more operations is far too large to be shown.
const HOPELESS: usize = 128;

/// Bytes that the search of a part may use for its tables, plus an allowance for each operation of the history. Long searches are
/// large, so this bounds their steps, and a history gets the same report on every machine.
const TABLES: u64 = 16 << 20;
const TABLES_EACH: u64 = 1 << 10;

/// The data that is used to report a violation.
#[derive(Default)]
pub struct Smallest {
    /// A smallest violated part.
    pub part: Option<Shrunk>,
    /// The search for it has ended at its budget or at a limit, with or without a part.
    pub is_unfinished: bool,
    /// The steps that lead to the violation, if the model requires one order.
    pub steps: Option<Steps>,
    /// What is wrong, where the answers carry their order.
    pub numbered: Option<Numbered>,
    /// The option of the check, and the limits for the checks of claims.
    pub settle: i64,
    pub limits: Limits,
}

/// A violation of a store, a log or a stream as data. A certificate has only its sentence.
pub enum Numbered {
    Store(store::Violation),
    /// The most serious anomaly comes first.
    Log(Vec<log::FirstAnomaly>),
    Stream(stream::Violation),
}

impl Numbered {
    /// Repeats the check of the history.
    pub fn of(history: &History, limits: &Limits) -> Option<Self> {
        let meter = Meter::start(limits);
        let limits = store::Limits { stop: &|| meter.check().is_err(), ..store::Limits::default() };
        if let Some(store::Verdict::Violated(found)) = history.store().map(|of| store::judge(of, &limits)) {
            return Some(Self::Store(found));
        }
        if let Some(stream::StreamDecision::Violated(found)) =
            history.stream().map(|of| stream::judge(of, &limits))
        {
            return Some(Self::Stream(found));
        }
        Some(Self::Log(log::judge(history.log()?)))
    }
}

/// Finds a smallest violated part of a [settled](tribunal_claims::settled) history for a report. The effort is bounded, counted in work, and within the
/// limits. `settle` is the same as in the check. Returns nothing if that was too much work, and for transactions and the
/// weak models of sets, lists and counters, whose refutations are small.
pub fn smallest(
    history: &History,
    model: Model,
    spec: SpecKind,
    refutation: &Refutation,
    settle: i64,
    limits: &Limits,
) -> Smallest {
    if history.first_impossible().is_some() {
        return Smallest::default();
    }
    if let Some(crashed) = crashed(history, model, spec) {
        return smallest(&crashed.history, Model::Linearizable, spec, refutation, settle, limits);
    }
    let nothing = Smallest { settle, limits: limits.clone(), ..Smallest::default() };
    if matches!(
        refutation,
        Refutation::Transactions(_) | Refutation::Versions { .. } | Refutation::Promise { .. }
    ) {
        return Smallest { numbered: Numbered::of(history, limits), ..nothing };
    }
    let has_rule = used_up::rule(history, refutation).or_else(|| one_step::rule(refutation)).is_some();
    if replicated::applies(model, spec) || has_rule {
        return nothing;
    }
    let limits = with_bounded_tables(history, limits);
    let check = Options { spec: Some(spec), settle, limits };
    if let Refutation::Core { stuck: Some(stuck), exhausted: true, .. } = refutation
        && has_no_small_part(Subject { history, model, spec }, *stuck)
    {
        return Smallest { steps: steps(history, model, spec, &[*stuck], &check), ..nothing };
    }
    let effort = EFFORT + EFFORT_EACH * history.len() as u64;
    let options = ShrinkOptions { check, effort };
    let meter = Meter::start(&options.check.limits);
    let shrunk = shrink(history, model, spec, refutation, &options);
    // More steps would not shrink these two any further.
    let is_unfinished = !shrunk.minimal && !history.is_picture() && !has_counts(history);
    let nothing = Smallest { is_unfinished, ..nothing };
    if matches!(refutation, Refutation::Clocked { .. }) {
        return Smallest { part: Some(shrunk), ..nothing };
    }
    let is_true = match shrunk.refutation() {
        Some(told) => !hides_a_write(history, &told),
        // A limit has ended the shrinking. What it had reached is violated, and tells more than a larger core.
        None => {
            matches!(refutation, Refutation::Core { operations, .. } if shrunk.operations.len() < operations.len())
        }
    };
    if is_true && rarely_needs_steps(model, spec) {
        return Smallest { part: Some(shrunk), ..nothing };
    }

    let limits = Limits { timeout: meter.left(), ..options.check.limits };
    let steps = steps(history, model, spec, &shrunk.operations, &Options { limits, ..options.check });
    Smallest { part: is_true.then_some(shrunk), steps, ..nothing }
}

/// Nearly every such violation is proven by a path.
fn rarely_needs_steps(model: Model, spec: SpecKind) -> bool {
    (model, spec) == (Model::Sequential, SpecKind::Register)
}

/// The steps that [`smallest`] has left for the case that there is no path.
pub(crate) fn postponed_steps(subject: Subject<'_>, smallest: &Smallest) -> Option<Steps> {
    let Subject { history, model, spec } = subject;
    if smallest.steps.is_some() || !rarely_needs_steps(model, spec) {
        return None;
    }
    steps(
        history,
        model,
        spec,
        &smallest.part.as_ref()?.operations,
        &bounded(subject, &smallest.limits).check,
    )
}

/// For some types a sound part keeps every earlier change, or each one that led to the cells of the wrong operation.
fn has_no_small_part(Subject { history, model, spec }: Subject<'_>, wrong: OpId) -> bool {
    match history.footprint(wrong) {
        _ if model == Model::Sequential => false,
        Some(_) => history.len() > LONG || least_size(history, model, spec, wrong) > HOPELESS,
        None => history.len() > LONG && spec.definition().is_some(),
    }
}

/// The operations of a part that is violated by itself, as small as the bounded effort gets it.
pub(crate) fn violated_part(subject: Subject<'_>, refutation: &Refutation, limits: &Limits) -> Vec<OpId> {
    shrink(subject.history, subject.model, subject.spec, refutation, &bounded(subject, limits)).operations
}

/// A counterexample that has the ascending operations of a proof, and all that could explain their results.
pub(crate) fn part_around(subject: Subject<'_>, named: &[OpId], limits: &Limits) -> Shrunk {
    let options = ShrinkOptions { effort: EFFORT_AROUND, ..bounded(subject, limits) };
    let start = Refutation::core(named.to_vec(), true);
    shrink_around(subject.history, subject.model, subject.spec, &start, named, &options)
}

/// A counterexample among the steps. They lead to the first violation of an object, and the engine may have found another one.
pub(crate) fn part_of_steps(subject: Subject<'_>, steps: &Steps, limits: &Limits) -> Option<Shrunk> {
    let Subject { history, model, spec } = subject;
    if has_no_small_part(subject, steps.misfit) {
        return None;
    }

    // A write that ends after the misfit is as free as one that never ends, and can stay as it was recorded.
    let mut pending = steps.pending.clone();
    pending.retain(|&op| history.micros(op).any(|micro| micro.function != Function::Write));

    let (prefix, options) = (history.subset(&steps.operations, &pending), bounded(subject, limits));
    let Decision::Violated(refutation) =
        check(&prefix, model, Request::new(&options.check, Purpose::FULL.briefly())).ok()?.verdict
    else {
        return None;
    };

    let mut part = shrink(&prefix, model, spec, &refutation, &options);
    for op in part.operations.iter_mut().chain(&mut part.pending) {
        *op = steps.operations[op.index()];
    }
    pending.append(&mut part.pending);
    part.pending = part.operations.iter().copied().filter(|op| pending.contains(op)).collect();
    (!hides_a_write(history, &part.refutation()?)).then_some(part)
}

fn bounded(Subject { history, spec, .. }: Subject<'_>, limits: &Limits) -> ShrinkOptions {
    let check =
        Options { spec: Some(spec), limits: with_bounded_tables(history, limits), ..Options::default() };
    ShrinkOptions { check, effort: EFFORT + EFFORT_EACH * history.len() as u64 }
}

fn with_bounded_tables(history: &History, limits: &Limits) -> Limits {
    let tables = TABLES + TABLES_EACH * history.len() as u64;
    Limits { memory: Some(limits.memory.map_or(tables, |most| most.min(tables))), ..limits.clone() }
}

/// Whether a part's refutation says that nobody wrote a value which the whole history does write. That is true only of the part.
fn hides_a_write(history: &History, refutation: &Refutation) -> bool {
    let Refutation::OneStep { kind: OneStep::ThinAir, read, .. } = refutation else { return false };
    let cell = |micro: MicroOp| (micro.key(), micro.value);
    let is_written = |found: MicroOp| {
        let writes = |op: OpId| {
            let mut micros = history.micros(op);
            op != *read && micros.any(|micro| micro.function == Function::Write && cell(micro) == cell(found))
        };
        history.ops().any(|op| history.outcome(op) != Outcome::Fail && writes(op))
    };
    // One of the values that a transaction read is enough.
    history.micros(*read).filter(|micro| micro.function != Function::Write).all(is_written)
}
