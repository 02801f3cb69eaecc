//! Typed calls, their features, and the plan by which they are checked.

mod built_in;
mod crashes;
mod registers;
mod versioned;

pub use built_in::built_in_history;
pub use crashes::{Attempt, Attempts, CallCrash, calls_after};
pub use registers::{register_history, register_history_after, register_kind};
pub use versioned::{VersionClash, settle_calls};

use super::error::CheckError;
use crate::history::{HistoryError, OperationLevel, Outcome};
use crate::model::Model;
use crate::sort;
use crate::spec::{SequentialSpec, converges, replicated};
use thiserror::Error;

/// What one client did and saw.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Call<Op, Ret> {
    /// The calling process. Calls of one process are in program order.
    pub process: u64,
    /// The function with its arguments.
    pub op: Op,
    /// The result; `None` = not known. Ignored for `info`, because the result of such a call is not known.
    pub ret: Option<Ret>,
    /// Whether it took effect.
    pub outcome: Outcome,
    /// When it started, on any clock.
    pub start: i64,
    /// When it returned, on the same clock; ignored for `info` and `fail`.
    pub end: i64,
}

/// A call without its operation and its result. What needs no more is compiled once, and not again for each spec.
pub(crate) type Timing = Call<(), ()>;

pub(crate) fn timings<Op, Ret>(calls: &[Call<Op, Ret>]) -> Vec<Timing> {
    let mut timings = Vec::with_capacity(calls.len());
    for &Call { process, outcome, start, end, .. } in calls {
        timings.push(Timing { process, op: (), ret: None, outcome, start, end });
    }
    timings
}

/// The operation of each call, with its result if that is known.
fn with_results<Op, Ret>(calls: &[Call<Op, Ret>]) -> Vec<(&Op, Option<&Ret>)> {
    calls.iter().map(|call| (&call.op, call.ret.as_ref().filter(|_| call.outcome == Outcome::Ok))).collect()
}

/// Why calls cannot be checked. Numbers are indices of the calls.
#[derive(Clone, PartialEq, Eq, Debug, Error)]
#[non_exhaustive]
pub enum CallError {
    /// A call returns before it starts.
    #[error("call {call} returns at {end}, before its start at {start}; swap `start` and `end`")]
    EndBeforeStart {
        /// The call.
        call: usize,
        /// Its start.
        start: i64,
        /// Its end.
        end: i64,
    },
    /// Two `ok` calls of one process overlap.
    #[error(
        "calls {first} and {second} of process {process} overlap: the later starts before the earlier has returned; \
         give concurrent calls processes of their own"
    )]
    Overlap {
        /// The call that starts first.
        first: usize,
        /// The other.
        second: usize,
        /// Their process.
        process: u64,
    },
    /// The model is about registers, but the specification does not declare any.
    #[error(
        "{model} is about {}, and this specification does not say which registers its calls read and write: tell \
         by `SequentialSpec::registers` (or `Plain::registers`), or ask for strict, linearizable or sequential",
        if .model.takes_single_steps() { "registers, `Set` and `Counter`" } else { "registers" }
    )]
    NotOneView {
        /// The model.
        model: Model,
    },
    /// Calls have different consistency levels, but the specification does not declare registers.
    #[error(
        "some calls were asked for less than linearizable, which works for registers only: tell which ones the calls read and write \
         by `SequentialSpec::registers` (or `Plain::registers`)"
    )]
    Levels,
    /// The model is about synchronisation, and there is none.
    #[error(
        "{model} is about what is synchronised, and no call acquires, releases or synchronises anything: record \
         such calls, or ask for another model"
    )]
    NotSynchronised {
        /// The model.
        model: Model,
    },
    /// The specification returns more or fewer register calls than there are calls.
    #[error("`SequentialSpec::registers` must give one call on a register for each of {calls}, not {found}")]
    Miscounted {
        /// How many calls there are.
        calls: usize,
        /// How many the specification returns.
        found: usize,
    },
    /// The result of an `ok` compare-and-set is not known.
    #[error(
        "call {call} is a compare-and-set that took effect, but not known is whether it found the old value: record \
         its answer, or the call as of unknown outcome"
    )]
    NoAnswer {
        /// The call.
        call: usize,
    },
    /// The calls, converted to register calls, are not a valid history.
    #[error(transparent)]
    History(#[from] HistoryError),
    /// The calls, converted to register calls, cannot be checked.
    #[error(transparent)]
    Check(#[from] CheckError),
    /// The specification is wrong, as when an operation leaves its footprint.
    #[error("the spec is wrong: {message}")]
    Spec {
        /// What it did.
        message: String,
    },
    /// More calls than operation ids.
    #[error("{calls} operations are too many: a history holds at most 2^31")]
    TooLong {
        /// How many there are.
        calls: usize,
    },
}

/// What was recorded beside typed calls. A list is empty if there is nothing of its kind.
#[derive(Clone, Copy, Default, Debug)]
pub struct CallFeatures<'a> {
    /// The crashes.
    pub crashes: &'a [CallCrash],
    /// The level that each call asked for.
    pub levels: &'a [OperationLevel],
    /// The version of each call.
    pub versions: &'a [Option<i64>],
}

/// How typed calls are checked against a model.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum CallPlan {
    /// By a search with their own specification.
    Search,
    /// As the history that [`built_in_history`] makes, or by a search if it makes none.
    BuiltIn,
    /// By a search, once [`settle_calls`] has ordered them by their versions.
    Versioned,
    /// The same, once [`calls_after`] has ended the calls that crashes cut off.
    CutOff,
    /// As a history of registers, because only that has all models and all features.
    Registers,
}

impl CallPlan {
    /// Classifies calls.
    pub fn new<S: SequentialSpec>(
        spec: &S,
        calls: &[Call<S::Op, S::Ret>],
        features: CallFeatures<'_>,
        model: Model,
    ) -> Self {
        let has_crashes = !features.crashes.is_empty();
        let has_own_rules =
            |kind| replicated::applies(model, kind) || model == Model::Eventual && converges(kind);
        if spec.built_in(&[]).is_some_and(|(kind, _)| has_own_rules(kind)) {
            return Self::BuiltIn;
        }
        if !model.is_one_view() || model == Model::BufferedDurableLinearizable && has_crashes {
            return Self::Registers;
        }
        let plain = if !has_crashes && spec.built_in(&[]).is_some() { Self::BuiltIn } else { Self::Search };
        // Strict and sequential look at no feature.
        if !model.is_in_real_time() {
            return plain;
        }

        // A search of calls cannot say which versions the calls of unknown outcome have made.
        let has_versions = !features.versions.is_empty();
        let has_unknown = || has_crashes || calls.iter().any(|call| call.outcome == Outcome::Info);
        if !features.levels.is_empty() || has_versions && has_unknown() && spec.registers(&[]).is_some() {
            Self::Registers
        } else if model.is_recovery() && has_crashes {
            Self::CutOff
        } else if has_versions {
            Self::Versioned
        } else {
            plain
        }
    }
}

/// The calls that may have taken effect, sorted by process and then in program order.
pub(crate) fn program_order(calls: &[Timing]) -> Result<Vec<u32>, CallError> {
    let mut order: Vec<u32> =
        (0..calls.len() as u32).filter(|&call| calls[call as usize].outcome != Outcome::Fail).collect();
    for &call in &order {
        let Call { start, end, outcome, .. } = calls[call as usize];
        if outcome == Outcome::Ok && end < start {
            return Err(CallError::EndBeforeStart { call: call as usize, start, end });
        }
    }
    let end = |call: &Timing| if call.outcome == Outcome::Ok { call.end } else { crate::history::NEVER };
    sort::by_key(&mut order, |call| end(&calls[call as usize]));
    sort::by_key(&mut order, |call| calls[call as usize].start);
    sort::by_key(&mut order, |call| calls[call as usize].process);
    let mut last: Option<u32> = None;
    for &second in order.iter().filter(|&&call| calls[call as usize].outcome == Outcome::Ok) {
        let of = &calls[second as usize];
        if let Some(first) = last
            && calls[first as usize].process == of.process
            && calls[first as usize].end > of.start
        {
            let (first, second, process) = (first as usize, second as usize, of.process);
            return Err(CallError::Overlap { first, second, process });
        }
        last = Some(second);
    }
    Ok(order)
}
