//! Every definition by enumeration: the oracle for tiny histories.
//!
//! Problem: to find bugs in a fast engine, we need a checker that cannot share its mistakes. Here each model is written just as
//! its definition reads. Every choice is tried in turn: which `info` operations happened, which write each read read from, and in
//! which order everything took effect. Nothing is clever, so there is little to get wrong. Nothing is fast either, so histories
//! of more than a few operations are refused.
//!
//! This module uses histories, specifications, the data types of certificates, the names of models and limits, never
//! the engine. Each model is a file that holds its definition and little else:
//!
//! - one view of any data type (`one_view`): `strict`, `linearizable`, `sequential`; `levels` where operations have some;
//! - a view for each process or key of registers: `fifo`, `processor`, `cache`, `slow`, `causal`;
//! - causal pasts: `causal::weak`, `causal::convergent`;
//! - happens-before (`synchronised`): `weak`, `release`, `entry`;
//! - the client-centric guarantees: `session`, or `replicas` where logs are recorded;
//! - fifo, the causal models and those guarantees on sets, lists and counters: `replicated`;
//! - `eventual`, `eventual::converged` for sets and counters, `eventual::written` for registers with replicas;
//! - stale reads: `stale::{k_atomic, delta_atomic, regular, safe}`;
//! - crashes: `recovery`, and `one_view::buffered` where what was done may be lost.
//!
//! # Complexity
//! Exponential in the number of operations.

mod cache;
mod causal;
pub(crate) mod eventual;
mod fifo;
mod isolation;
mod one_view;
mod orders;
mod processor;
pub(crate) mod recovery;
mod registers;
mod relation;
mod replicas;
mod replicated;
mod sequence;
mod session;
mod slow;
mod stale;
mod synchronised;
mod view;

use crate::evidence::Witness;
use crate::history::{History, OpId, Outcome};
use crate::isolation::{NotTransactions, level_of};
use crate::limits::{Limits, Meter, Stop};
use crate::model::versions::name_sources;
use crate::model::{Model, unfit};
use crate::spec::replicated::{Events, Unfit, applies as is_replicated, as_operations};
use crate::spec::{
    NotOneWriter, Scope, SpecError, SpecKind, converges, infer, judged_as, kept, not_of_type, one_writer,
};
use one_view::{buffered, levels, linearizable, sequential, strict};
use registers::World;
use stale::{delta_atomic, k_atomic, regular, safe};
use synchronised::{HappensBefore, Scene, entry, release, weak};
use thiserror::Error;

/// Options of the check.
#[derive(Clone, Debug)]
pub struct NaiveOptions {
    /// The data type; `None` = the header's, else inferred from the functions.
    pub spec: Option<SpecKind>,
    /// eventual: how long after the last write's end a read must start to be final, in the history's clock.
    pub settle: i64,
    /// The maximum number of operations to enumerate. Operations that the model drops do not count.
    pub operations: usize,
    /// What the enumeration may spend.
    pub limits: Limits,
}

impl Default for NaiveOptions {
    fn default() -> Self {
        Self { spec: None, settle: 0, operations: 12, limits: Limits::default() }
    }
}

/// The answer.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum NaiveVerdict {
    /// The history satisfies the model, as the witness shows.
    Consistent(Witness),
    /// It does not: every possibility was tried.
    Violated,
}

impl NaiveVerdict {
    /// True if the history is consistent.
    #[must_use]
    pub fn is_consistent(&self) -> bool {
        matches!(self, Self::Consistent(_))
    }
}

/// Why a history cannot be checked.
#[derive(Clone, PartialEq, Eq, Debug, Error)]
pub enum NaiveError {
    /// More operations than can be enumerated.
    #[error("{operations} operations are too many to enumerate (at most {limit})")]
    TooLarge {
        /// How many it has.
        operations: usize,
        /// How many it may have.
        limit: usize,
    },
    /// The model needs times, and the history has none.
    #[error("{}", unfit::no_times(.model))]
    NoTimes {
        /// The model.
        model: Model,
    },
    /// The model is about registers, the history about something else.
    #[error("{}", not_of_type(*.model, *.spec))]
    NotRegisters {
        /// The model.
        model: Model,
        /// The data type.
        spec: SpecKind,
    },
    /// Promises have definitions of their own.
    #[error("the promises of protocols are defined in `protocols::definition`")]
    Protocol,
    /// The transactions contradict each other.
    #[error(transparent)]
    Transactions(#[from] NotTransactions),
    /// The model is about crashes, and one of the crashes has no time.
    #[error("a crash has no time")]
    CrashWithoutTime,
    /// A read of a history with replica logs does not say where it ran.
    #[error("{}", unfit::no_replica(None, *.op))]
    NoReplica {
        /// The read.
        op: OpId,
    },
    /// The model is about registers with one writer each.
    #[error(transparent)]
    NotOneWriter(#[from] NotOneWriter),
    /// The history does not fit the data type.
    #[error(transparent)]
    Spec(#[from] SpecError),
    /// A limit was reached.
    #[error("the enumeration was stopped: {0}")]
    Stopped(Stop),
}

impl From<Stop> for NaiveError {
    fn from(stop: Stop) -> Self {
        Self::Stopped(stop)
    }
}

/// Checks a history against a model by trying every possibility.
///
/// # Errors
/// If the history is too large, does not fit the data type or the model, or a limit is reached.
///
/// # Complexity
/// Exponential.
///
/// # Examples
/// ```
/// use tribunal_checker::history::{Function, HistoryBuilder, Micro, Operation};
/// use tribunal_checker::model::Model;
/// use tribunal_checker::naive::{NaiveOptions, judge};
///
/// let mut builder = HistoryBuilder::new();
/// let (key, one, initial) = (builder.key_text("x"), builder.int(1), tribunal_checker::history::Value::NULL);
/// let (writer, reader) = (builder.process_text("P1"), builder.process_text("P2"));
/// let write = [Micro::new(Function::Write, key, one)];
/// builder.push(&Operation { start: Some(1), end: Some(2), ..Operation::new(writer, Function::Write, &write) })?;
/// let read = [Micro::new(Function::Read, key, initial)];
/// builder.push(&Operation { start: Some(3), end: Some(4), ..Operation::new(reader, Function::Read, &read) })?;
/// let history = builder.finish()?;
/// let options = NaiveOptions::default();
/// assert!(!judge(&history, Model::Linearizable, &options)?.is_consistent());
/// assert!(judge(&history, Model::Sequential, &options)?.is_consistent());
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
pub fn judge(history: &History, model: Model, options: &NaiveOptions) -> Result<NaiveVerdict, NaiveError> {
    if history.first_impossible().is_some() {
        return Ok(NaiveVerdict::Violated);
    }
    if model.needs_times() && !history.is_timed() && !history.is_empty() {
        return Err(NaiveError::NoTimes { model });
    }
    if history.is_protocol() || matches!(model, Model::Protocol(_)) {
        return Err(NaiveError::Protocol);
    }
    if let Some(operations) = as_operations(history, model) {
        let spec = options.spec.filter(|&spec| spec != SpecKind::MultiRegister);
        return judge(&operations, model, &NaiveOptions { spec, ..options.clone() });
    }
    let by_levels = model == Model::Linearizable && history.has_levels();
    if let Some(level) = level_of(history, model).filter(|_| !by_levels) {
        // The order that was found is not reported.
        let holds = isolation::holds(history, level)?;
        return Ok(if holds { NaiveVerdict::Consistent(Witness::Omitted) } else { NaiveVerdict::Violated });
    }
    let meter = Meter::start(&options.limits);
    let spec = spec_of(history, model, options)?;
    let after;
    let (history, model) = match model.is_recovery() {
        true => {
            after = recovery::after_crashes(history, model, spec)?;
            // Where no crash can undo anything, each operation has its level.
            let is_buffered = model == Model::BufferedDurableLinearizable
                && (model.may_lose(history) || !history.has_levels());
            (&after, if is_buffered { model } else { Model::Linearizable })
        }
        false => (history, model),
    };
    if let Some(level) = level_of(history, model).filter(|_| !by_levels) {
        // Transactions that a crash ended: each happened by its latest instant, or it did not.
        for supposed in recovery::suppositions(history, options)? {
            if isolation::holds(&supposed, level)? {
                return Ok(NaiveVerdict::Consistent(Witness::Omitted));
            }
        }
        return Ok(NaiveVerdict::Violated);
    }
    let of_unfit = |unfit| match unfit {
        Unfit::Spec(error) => error.into(),
        _ => NaiveError::NotRegisters { model, spec },
    };
    let are_registers = spec == SpecKind::Register;
    if are_registers && crate::refusals::first_wrong(history, model).is_some() {
        return Ok(NaiveVerdict::Violated);
    }
    let witness = match model {
        Model::Sequential if are_registers && name_sources(history, model) => {
            judge_registers(history, model, options, &meter)?
        }
        Model::BufferedDurableLinearizable => buffered::judge(history, spec, options, &meter)?,
        Model::Strict => one_view::judge(history, spec, &strict::before, options, &meter)?,
        Model::Linearizable if history.has_levels() => {
            one_view::judge(history, spec, &levels::before, options, &meter)?
        }
        Model::Linearizable => one_view::judge(history, spec, &linearizable::before, options, &meter)?,
        Model::Sequential => one_view::judge(history, spec, &sequential::before, options, &meter)?,
        Model::Eventual if converges(spec) => {
            fits(history.ops().filter(|&op| kept(history, spec, op)).count(), options)?;
            let observed = eventual::converged::observe(history, spec, options.settle).map_err(of_unfit)?;
            let holds = match spec {
                SpecKind::LwwRegister | SpecKind::MvRegister => {
                    let limit = eventual::written::most();
                    eventual::written::holds(history, spec, options.settle)
                        .map_err(|operations| NaiveError::TooLarge { operations, limit })?
                }
                _ => observed.broken.is_empty(),
            };
            holds.then(|| Witness::FinalReads(observed.finals.into_iter().collect()))
        }
        _ if is_replicated(model, spec) => {
            fits(history.ops().filter(|&op| kept(history, spec, op)).count(), options)?;
            let events = Events::of(history, spec).map_err(of_unfit)?;
            replicated::holds(&events, model, &meter)?.then_some(Witness::Omitted)
        }
        _ if spec != SpecKind::Register => return Err(NaiveError::NotRegisters { model, spec }),
        Model::KAtomic(bound) => k_atomic::judge(history, bound, options, &meter)?,
        Model::DeltaAtomicAsWritten { .. } => return judge(history, model.on(history), options),
        Model::DeltaAtomic(bound) => delta_atomic::judge(history, bound, options, &meter)?,
        Model::Weak => judge_synchronised(history, model, weak::before, options, &meter)?,
        Model::Release => judge_synchronised(history, model, release::before, options, &meter)?,
        Model::Entry => judge_synchronised(history, model, entry::before, options, &meter)?,
        _ => judge_registers(history, model, options, &meter)?,
    };
    Ok(witness.map_or(NaiveVerdict::Violated, NaiveVerdict::Consistent))
}

/// The models of registers that ignore synchronisation operations.
fn judge_registers(
    history: &History,
    model: Model,
    options: &NaiveOptions,
    meter: &Meter,
) -> Result<Option<Witness>, NaiveError> {
    if model.is_one_writer() {
        one_writer(history)?;
    }
    let ops = if model.is_one_view() {
        registers::all_operations(history)?
    } else {
        registers::operations(history)?
    };
    fits(ops.len(), options)?;
    if let Model::Session(set) = model
        && !history.logs().is_empty()
    {
        return Ok(replicas::hold(history, &ops, set)?.then_some(Witness::Logs));
    }
    for world in registers::worlds(history, &ops) {
        let witness = world.with_versions(model, meter, &|world| {
            Ok(match model {
                Model::Sequential => sequence::holds(world, meter)?,
                Model::Fifo => fifo::holds(world, meter)?,
                Model::Processor => processor::holds(world, meter)?,
                Model::Cache => cache::holds(world, meter)?,
                Model::Slow => slow::holds(world, meter)?,
                Model::Causal => causal::holds(world, meter)?,
                Model::CausalWeak => causal::weak::holds(world, meter)?,
                Model::CausalConvergent => causal::convergent::holds(world, meter)?,
                Model::Session(set) => session::holds(world, set, meter)?,
                Model::Eventual => eventual::holds(world, options.settle),
                Model::Regular => regular::holds(world),
                Model::Safe => safe::holds(world),
                _ => unreachable!("checked elsewhere"),
            })
        })?;
        if witness.is_some() {
            return Ok(witness);
        }
    }
    Ok(None)
}

/// The models that build their happens-before from synchronisation.
fn judge_synchronised(
    history: &History,
    model: Model,
    directly: HappensBefore,
    options: &NaiveOptions,
    meter: &Meter,
) -> Result<Option<Witness>, NaiveError> {
    let (ops, syncs) = (registers::operations(history)?, synchronised::operations(history));
    fits(ops.len() + syncs.len(), options)?;
    for scene in synchronised::scenes(history, &ops, &syncs) {
        if let Some(witness) = synchronised::holds(&scene, model, directly, meter)? {
            return Ok(Some(witness));
        }
    }
    Ok(None)
}

/// Whether a history is properly labelled: no two operations on the same key, one of them a write, are unordered by the
/// happens-before that the model (weak, release or entry) builds from this order of the synchronisation operations and,
/// within one process, by program order. `arbitration` says which writes happened.
///
/// # Errors
/// If the operations do not fit registers.
///
/// # Panics
/// If the model is another one, or the history large.
pub fn properly_labelled(
    history: &History,
    model: Model,
    sync_order: &[OpId],
    arbitration: &[Vec<OpId>],
) -> Result<bool, NaiveError> {
    let directly = match model {
        Model::Weak => weak::before,
        Model::Release => release::before,
        Model::Entry => entry::before,
        _ => panic!("{model} builds no happens-before"),
    };
    let happened = |id: &OpId| {
        history.outcome(*id) == Outcome::Ok
            || sync_order.contains(id)
            || arbitration.iter().any(|key| key.contains(id))
    };
    let mut ops = registers::operations(history)?;
    ops.retain(|op| happened(&op.id));
    let scene = Scene { world: World::new(history, ops), syncs: sync_order.to_vec() };
    let order: Vec<usize> = (0..sync_order.len()).collect();
    Ok(synchronised::properly_labelled(&scene, directly, &order))
}

/// The data type that is requested, that the header names, or that the functions show. Models of registers treat a history of
/// only locks as one of registers, unless another type was named.
fn spec_of(history: &History, model: Model, options: &NaiveOptions) -> Result<SpecKind, SpecError> {
    let found = judged_as(options.spec.map_or_else(|| infer(history), Ok)?, model == Model::Eventual);
    let named = options.spec.is_some() || history.declared_spec().is_some();
    let only_locks = found.scope() == Scope::Lock && !named;
    Ok(if only_locks && !model.is_one_view() { SpecKind::Register } else { found })
}

/// Refuses histories that have too many operations left to enumerate.
fn fits(operations: usize, options: &NaiveOptions) -> Result<(), NaiveError> {
    let limit = options.operations.min(usize::BITS as usize - 1);
    if operations > limit { Err(NaiveError::TooLarge { operations, limit }) } else { Ok(()) }
}

#[cfg(test)]
mod tests;
