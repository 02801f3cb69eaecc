//! Typed calls, their features, and the plan by which they are checked.

mod built_in;
mod by_parts;
mod crashes;
mod erased;
mod initial;
mod plan;
mod recording;
mod registers;
mod versioned;

pub use by_parts::ByParts;
pub(crate) use by_parts::parts_of;
pub use crashes::{Attempt, Attempts, CallCrash};
pub use erased::{Adapter, Erased, Lens};
pub(crate) use plan::{CallPlan, StepBounds};
pub use plan::{Searched, Translation};
pub(crate) use recording::Term;
pub use recording::{CallFeatures, CallRecording, RecordedCall, with_recording};
pub use registers::{register_kind, require_synchronisation};
pub use versioned::VersionClash;

use super::error::CheckError;
use crate::history::{HistoryError, Outcome};
use crate::model::Model;
use crate::sort;
use std::collections::BTreeMap;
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

/// A call without its operation and its result.
pub(crate) type Timing = Call<(), ()>;

pub(crate) fn timings<Op, Ret>(calls: &[Call<Op, Ret>]) -> Vec<Timing> {
    let mut timings = Vec::with_capacity(calls.len());
    for &Call { process, outcome, start, end, .. } in calls {
        timings.push(Timing { process, op: (), ret: None, outcome, start, end });
    }
    timings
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
         by `SequentialSpec::registers` (or `Plain::registers`), use the spec `Registers`, or ask for \
         strict, linearizable or sequential",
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
    /// A response cannot belong to its request.
    #[error("the response of call {call} does not fit its request: {message}")]
    Response {
        /// The call.
        call: usize,
        /// What was recorded, and what was expected.
        message: String,
    },
    /// A session began a call while it waited for a response.
    #[error(
        "calls {first} and {second} of the session {name:?} overlap; give each thread or task its own session"
    )]
    SharedSession {
        /// The call that starts first.
        first: usize,
        /// The other.
        second: usize,
        /// The name of the session.
        name: String,
    },
}

/// The calls that may have taken effect, sorted by process and then in program order.
pub(crate) fn program_order(calls: &[Timing]) -> Result<Vec<u32>, CallError> {
    program_order_of_sessions(calls, &BTreeMap::new())
}

/// The same, where the processes that have `names` may not begin a call of unknown outcome during another call either.
fn program_order_of_sessions(calls: &[Timing], names: &BTreeMap<u64, String>) -> Result<Vec<u32>, CallError> {
    let mut order: Vec<u32> =
        (0..calls.len() as u32).filter(|&call| calls[call as usize].outcome != Outcome::Fail).collect();
    for &call in &order {
        let Call { start, end, outcome, .. } = calls[call as usize];
        if outcome == Outcome::Ok && end < start {
            return Err(CallError::EndBeforeStart { call: call as usize, start, end });
        }
    }

    // As in a history, a timeout must not move behind the next call in its tick.
    let busy_until = |call: &Timing| if call.outcome == Outcome::Ok { call.end } else { call.start };
    sort::by_key(&mut order, |call| busy_until(&calls[call as usize]));
    sort::by_key(&mut order, |call| calls[call as usize].start);
    sort::by_key(&mut order, |call| calls[call as usize].process);

    let mut last: Option<u32> = None;
    for &second in &order {
        let of = &calls[second as usize];
        if let Some(first) = last
            && calls[first as usize].process == of.process
            && calls[first as usize].end > of.start
        {
            let (first, second, process) = (first as usize, second as usize, of.process);
            match names.get(&process) {
                Some(name) => return Err(CallError::SharedSession { first, second, name: name.clone() }),
                None if of.outcome == Outcome::Ok => {
                    return Err(CallError::Overlap { first, second, process });
                }
                None => {}
            }
        }
        if of.outcome == Outcome::Ok {
            last = Some(second);
        }
    }
    Ok(order)
}
