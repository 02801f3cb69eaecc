//! The message of a failure, and its saved history.

use super::checking::Failed;
use super::erased::Boxed;
use super::scenario::describe;
use super::source;
use crate::harness::replay::save_run;
use crate::harness::{Failure, Trial};
use crate::spec::{
    BoundedQueueOp, BoundedQueueRet, ChannelOp, ChannelRet, CounterOp, LockOp, MapOp, PriorityQueueOp,
    QueueOp, RegistersOp, RegistersRet, RwLockOp, SemaphoreOp, SetOp, StackOp,
};
use serde_json::Value;
use std::any::Any;
use tribunal_checker::engine::Call;
use tribunal_checker::spec::{BuiltInType, SequentialSpec};

/// The variable that holds the seed of a run to repeat.
pub(super) const SEED: &str = "TRIBUNAL_SEED";

/// The scenario of a failure that was shrunk, and its code.
pub(super) fn smallest<S: SequentialSpec<Op = Boxed>>(failed: &Failed<S>) -> String {
    format!(
        "  smallest scenario:\n{}\n  to keep it as a regression test, add this to the driver:\n{}",
        describe(&failed.scenario),
        source::scenario(&failed.scenario)
    )
}

pub(super) fn seed(seed: u64) -> String {
    format!("  to run the same scenarios again: {SEED}={seed}\n")
}

/// Adds a paragraph to the message of a failure, if it has one of its own.
pub(super) fn add(mut failure: Failure, paragraph: &str) -> Failure {
    if let Failure::Violated { message } | Failure::Unknown { message } | Failure::Vacuous { message } =
        &mut failure
    {
        *message = format!("{}\n\n{paragraph}", message.trim_end());
    }
    failure
}

/// Saves the history of a failure. Returns the lines that say where.
pub(super) fn save<S: SequentialSpec<Op = Boxed, Ret = Boxed>>(
    trial: &Trial,
    spec: &str,
    built_in: Option<BuiltInType>,
    failed: &Failed<S>,
) -> String {
    let call = |call: &Call<S::Op, S::Ret>| Call {
        process: call.process,
        op: json(&call.op),
        ret: call.ret.as_ref().map(json),
        outcome: call.outcome,
        start: call.start,
        end: call.end,
    };
    let calls = Vec::from_iter(failed.calls.iter().map(call));
    // Calls in their `Debug` form are no lines of their data type.
    let is_serialized = calls.iter().all(|call| call.op.is_object());
    save_run(trial, spec, if is_serialized { built_in } else { None }, &calls, &failed.finding)
}

/// The driver does not ask for serde. So the types of the built-in workloads are saved as they serialize, and any other as its
/// `Debug` form.
fn json(value: &Boxed) -> Value {
    serialized(value.any()).unwrap_or_else(|| format!("{value:?}").into())
}

fn serialized(value: &dyn Any) -> Option<Value> {
    macro_rules! first_of {
        ($($type:ty),*) => {
            None$(.or_else(|| serde_json::to_value(value.downcast_ref::<$type>()?).ok()))*
        };
    }
    first_of!(
        bool,
        Option<u64>,
        Option<i64>,
        BoundedQueueOp<u64>,
        BoundedQueueRet<u64>,
        ChannelOp<u64>,
        ChannelRet<u64>,
        CounterOp,
        LockOp,
        MapOp<u64, u64>,
        PriorityQueueOp<u64>,
        QueueOp<u64>,
        RegistersOp<u64, u64>,
        RegistersRet<u64>,
        RwLockOp,
        SemaphoreOp,
        SetOp<u64>,
        StackOp<u64>
    )
}
