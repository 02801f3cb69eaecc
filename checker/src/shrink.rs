//! The entry point for finding the smallest part of a history that shows a violation, as checked by the engine.
//!
//! How a part is made small, and why that is sound, is in [`minimise`](crate::minimise).

mod budget;
mod one_key;
mod replicated;
mod transactions;
mod versioned;

use crate::engine::{Judgement, Options, Request, check};
use crate::evidence::{OneStep, Refutation};
use crate::history::{History, OpId};
use crate::limits::{self, Meter, Purpose};
use crate::minimise::{Case, Run, Smallest};
use crate::model::Model;
use crate::problem::crashes::after_crashes;
use crate::problem::levels;
use crate::spec::SpecKind;
use crate::spec::replicated::as_operations;
use crate::verdict::Decision;
use budget::Questions;
use std::borrow::Cow;

/// How far to go.
#[derive(Clone, Debug)]
pub struct ShrinkOptions {
    /// How the parts are checked. The timeout is for all of them together.
    pub check: Options,
    /// How many operations all parts that are tried may have together. The steps of their searches count too.
    pub effort: u64,
}

impl Default for ShrinkOptions {
    fn default() -> Self {
        Self { check: Options::default(), effort: 100_000_000 }
    }
}

/// A smallest violated part that was found.
#[derive(Clone, Debug)]
pub struct Shrunk {
    /// The operations, by their ids in the whole history, ascending: operation `i` of [`history`](Self::history) is the
    /// `i`-th.
    pub operations: Vec<OpId>,
    /// The operations among them whose results are cut off, as in a prefix of the history. They are `info` in the part.
    pub pending: Vec<OpId>,
    /// The part as a history of its own.
    pub history: History,
    /// The engine's result for the part, in the part's ids. `None` if a limit was reached first.
    pub judgement: Option<Judgement>,
    /// No further operation can be left out together with the operations that need it. False if a limit was reached first.
    pub minimal: bool,
}

impl Shrunk {
    fn new(smallest: Smallest, judgement: Option<Judgement>) -> Self {
        let Smallest { operations, pending, history, minimal } = smallest;
        Self { operations, pending, history, judgement, minimal }
    }

    /// The certificate of the part, in the ids of the whole history.
    ///
    /// It proves that the part is violated. By the rules of [`minimise`](crate::minimise), the whole history is then violated,
    /// too.
    #[must_use]
    pub fn refutation(&self) -> Option<Refutation> {
        match &self.judgement.as_ref()?.verdict {
            Decision::Violated(refutation) => Some(refutation.renamed(&|op| self.operations[op.index()])),
            _ => None,
        }
    }
}

/// Shrinks a violated history.
///
/// `refutation` is the engine's refutation of it, for this model and data type.
///
/// # Examples
/// ```
/// use tribunal_checker::engine::{Options, check};
/// use tribunal_checker::history::{Function, HistoryBuilder, Micro, OpId, Operation};
/// use tribunal_checker::model::Model;
/// use tribunal_checker::shrink::{ShrinkOptions, shrink};
/// use tribunal_checker::verdict::Decision;
///
/// let mut builder = HistoryBuilder::new();
/// let (x, process) = (builder.key_text("x"), builder.process_text("P1"));
/// for (time, value) in [(0, 1), (10, 2), (20, 3)] {
///     let value = builder.int(value);
///     let write = [Micro::new(Function::Write, x, value)];
///     let times = (Some(time), Some(time + 5));
///     builder.push(&Operation {
///         start: times.0,
///         end: times.1,
///         ..Operation::new(process, Function::Write, &write)
///     })?;
/// }
/// let two = builder.int(2);
/// let read = [Micro::new(Function::Read, x, two)];
/// let reader = builder.process_text("P2");
/// builder.push(&Operation { start: Some(30), end: Some(35), ..Operation::new(reader, Function::Read, &read) })?;
/// let history = builder.finish()?;
/// let judgement = check(&history, Model::Linearizable, &Options::default())?;
/// let Decision::Violated(refutation) = judgement.verdict else { panic!("P2 read what was replaced") };
/// let options = ShrinkOptions::default();
/// let shrunk = shrink(&history, Model::Linearizable, judgement.spec, &refutation, &options);
/// assert_eq!(shrunk.operations, [OpId(1), OpId(2), OpId(3)]);
/// assert!(shrunk.minimal);
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[must_use]
pub fn shrink(
    history: &History,
    model: Model,
    spec: SpecKind,
    refutation: &Refutation,
    options: &ShrinkOptions,
) -> Shrunk {
    shrink_around(history, model, spec, refutation, &[], options)
}

/// Like [`shrink`], but the ascending operations `kept` stay, because a report names them. The refutation must name them too.
/// Isolation levels and vector clocks ignore them.
#[must_use]
pub fn shrink_around(
    history: &History,
    model: Model,
    spec: SpecKind,
    refutation: &Refutation,
    kept: &[OpId],
    options: &ShrinkOptions,
) -> Shrunk {
    let limits = &options.check.limits;
    let own = (history.clone(), refutation.clone(), kept.to_vec(), options.clone());
    let work = move || {
        let (history, refutation, kept, options) = &own;
        limits::within(&options.check.limits, || shrunk(history, model, spec, refutation, kept, options))
    };
    // If the limit was reached first, the smallest known part is the whole history.
    limits::in_time(limits, work).and_then(|done| done).unwrap_or_else(|_| Shrunk {
        operations: history.ops().collect(),
        pending: Vec::new(),
        history: history.clone(),
        judgement: None,
        minimal: false,
    })
}

fn shrunk(
    history: &History,
    model: Model,
    spec: SpecKind,
    refutation: &Refutation,
    kept: &[OpId],
    options: &ShrinkOptions,
) -> Shrunk {
    if let Refutation::OneStep { kind: OneStep::Impossible, read, .. } = refutation {
        return alone(history, *read, model, spec, options);
    }
    if let Some(core) = refutation.core_check(history, model, spec) {
        return shrunk(history, core.model, core.spec, refutation, kept, options);
    }
    if let Some(operations) = as_operations(history, model) {
        return shrunk(&operations, model, spec, refutation, kept, options);
    }
    if let Some(shrunk) = replicated::shrink(history, model, spec, refutation, kept, options) {
        return shrunk;
    }
    if let Refutation::Clocked { encoded: shown, .. } = refutation
        && let Some((encoded, by)) = crate::model::clocks::encode(history, model)
    {
        let Shrunk { mut operations, minimal, .. } = shrunk(&encoded, by, spec, shown, &[], options);
        operations.retain(|op| op.index() < history.len());
        return Shrunk {
            history: history.stamped_subset(&operations, &[]),
            operations,
            pending: Vec::new(),
            judgement: None,
            minimal,
        };
    }
    if let Some(shrunk) = versioned::shrink(history, model, spec, refutation, kept, options) {
        return shrunk;
    }
    if history.is_picture() || matches!(refutation, Refutation::Promise { .. }) {
        // The refutation already names the contradicting answers. There is nothing to leave out, and a part would have other
        // revisions.
        let operations = refutation.named();
        let part = history.subset(&operations, &[]);
        return Shrunk { operations, pending: Vec::new(), history: part, judgement: None, minimal: false };
    }
    if crate::isolation::has_counts(history) {
        // A count may need any write, so only transactions that write nothing can be left out.
        let named = match refutation {
            Refutation::Transactions(refuted) => refuted.witnesses(),
            other => other.named(),
        };
        let named: rustc_hash::FxHashSet<OpId> = named.into_iter().collect();
        let stays =
            |op: &OpId| named.contains(op) || history.micros(*op).any(|step| !step.function.returns_value());
        let operations: Vec<OpId> = history.ops().filter(stays).collect();
        let part = history.subset(&operations, &[]);
        return Shrunk { operations, pending: Vec::new(), history: part, judgement: None, minimal: false };
    }
    if levels::isolation(history, model).is_some() {
        return transactions::shrink(history, model, spec, refutation, options);
    }
    // An operation that was answered after a crash counts as having an unknown outcome.
    let ended = match model.is_recovery() {
        true => after_crashes(history, Model::DurableLinearizable, spec)
            .map_or(Cow::Borrowed(history), |ended| ended.0),
        false => Cow::Borrowed(history),
    };
    let history = &*ended;
    if let Refutation::OneStep { kind: OneStep::Torn, read, .. } = refutation {
        // The other operations do not matter, because the values that it read from them are not checked.
        return alone(history, *read, model, spec, options);
    }
    if spec == SpecKind::MultiRegister
        && let Some(shrunk) = one_key::shrink(history, model, refutation, kept, options)
    {
        return shrunk;
    }
    let meter = Meter::start(&options.check.limits);
    let left = || Options {
        spec: Some(spec),
        limits: meter.rest_of(&options.check.limits),
        ..options.check.clone()
    };
    let mut questions = Questions::new(model, spec);
    let mut oracle = |part: &History, effort: u64| questions.ask(part, &left(), effort);
    let over = || meter.check().is_err();
    // If operations may come before their calls, operations must not be left out because of time order.
    let by_levels = levels::count(history, model);
    let case = Case { history, model: if by_levels { Model::Sequential } else { model }, spec };
    let smallest = Run::new(case, &mut oracle, &over, options.effort).keeping(kept).smallest(refutation);
    if !kept.is_empty() && !smallest.minimal {
        // The report has its proof already, and this part may be as hard as the whole.
        return Shrunk::new(smallest, None);
    }
    let judgement = check(&smallest.history, model, Request::new(&left(), Purpose::FULL.briefly())).ok();
    if judgement.as_ref().is_some_and(|judgement| matches!(judgement.verdict, Decision::Consistent(_))) {
        // Only the whole history shows that nobody made a version. The same may hold for what a call without effect says about a
        // crash.
        let judgement = check(history, model, Request::new(&left(), Purpose::FULL.briefly())).ok();
        let operations = history.ops().collect();
        return Shrunk {
            operations,
            pending: Vec::new(),
            history: history.clone(),
            judgement,
            minimal: false,
        };
    }
    Shrunk::new(smallest, judgement)
}

/// How many operations an operation needs in a counterexample, with itself.
#[must_use]
pub fn least_size(history: &History, model: Model, spec: SpecKind, op: OpId) -> usize {
    crate::minimise::least_size(Case { history, model, spec }, op)
}

/// The part of one operation that is a violation by itself.
fn alone(history: &History, op: OpId, model: Model, spec: SpecKind, options: &ShrinkOptions) -> Shrunk {
    let part = history.subset(&[op], &[]);
    let judgement = check(
        &part,
        model,
        Request::new(&Options { spec: Some(spec), ..options.check.clone() }, Purpose::FULL.briefly()),
    )
    .ok();
    Shrunk { operations: vec![op], pending: Vec::new(), history: part, judgement, minimal: true }
}
