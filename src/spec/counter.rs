//! A counter that starts at 0.

use crate::{Datum, Function};
use serde::{Deserialize, Serialize};
use tribunal_checker::spec::{BuiltInCall, BuiltInCalls, BuiltInType, SequentialSpec, SpecKind};

/// A counter that starts at 0. Each operation returns the sum after it, or `None` if it does not report that.
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug)]
#[non_exhaustive]
pub struct Counter;

impl Counter {
    /// A counter at 0.
    #[must_use]
    pub fn new() -> Self {
        Self
    }
}

/// An operation of [`Counter`].
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Serialize, Deserialize)]
#[serde(tag = "f", rename_all = "lowercase")]
pub enum CounterOp {
    /// Adds to the sum.
    #[serde(rename = "inc")]
    Add {
        /// The amount, which may be negative.
        value: i64,
    },
    /// Reads the sum.
    Read,
}

impl CounterOp {
    fn after(self, sum: i128) -> i128 {
        match self {
            Self::Add { value } => sum + i128::from(value),
            Self::Read => sum,
        }
    }
}

impl SequentialSpec for Counter {
    type State = i128;
    type Op = CounterOp;
    type Ret = Option<i64>;

    fn built_in_type() -> Option<BuiltInType> {
        Some(BuiltInType::Counter)
    }

    fn initial(&self) -> i128 {
        0
    }

    fn step(&self, sum: &i128, op: &CounterOp, ret: Option<&Option<i64>>, next: &mut Vec<i128>) {
        let after = op.after(*sum);
        next.extend(ret.copied().flatten().is_none_or(|ret| i128::from(ret) == after).then_some(after));
    }

    fn observes(&self, op: &CounterOp, _: Option<&Option<i64>>) -> bool {
        *op == CounterOp::Read
    }

    fn explain(&self, sum: &i128, op: &CounterOp, _: Option<&Option<i64>>) -> Option<String> {
        Some(format!("it would return Some({})", op.after(*sum)))
    }

    fn built_in(&self, calls: &[(&CounterOp, Option<&Option<i64>>)]) -> Option<BuiltInCalls> {
        let calls = calls.iter().map(|&(op, ret)| {
            let sum = ret.copied().flatten();
            match *op {
                CounterOp::Add { value } => {
                    BuiltInCall { sum, ..BuiltInCall::new(Function::Inc, Some(Datum::Int(value))) }
                }
                CounterOp::Read => BuiltInCall::new(Function::Read, sum.map(Datum::Int)),
            }
        });
        Some((SpecKind::Counter, calls.collect()))
    }
}
