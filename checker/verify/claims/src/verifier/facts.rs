//! What all checks share: their faults, and what is certain about two operations.

use super::Verifier;
use std::fmt;
use tribunal_history::history::{Function, MicroOp, OpId, OperationLevel, Outcome};
use tribunal_history::model::Model;
use tribunal_verify::certificate::verify::{Verification, VerifyError};

/// Why a claim is not accepted.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Fault {
    /// It is false.
    Refuted(String),
    /// It may be true, but is too large to be checked.
    Unverified(String),
}

impl fmt::Display for Fault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Refuted(why) | Self::Unverified(why) => f.write_str(why),
        }
    }
}

pub(crate) type Checked = Result<(), Fault>;

/// Refutes the claim unless the condition holds.
pub(crate) fn require(holds: bool, otherwise: &str) -> Checked {
    if holds { Ok(()) } else { Err(refuted(otherwise)) }
}

pub(super) fn refuted(why: &str) -> Fault {
    Fault::Refuted(why.to_owned())
}

/// The result of checking a certificate that stands for a claim.
pub(super) fn certified(result: Result<Verification, VerifyError>) -> Checked {
    match result {
        Ok(Verification::Verified) => Ok(()),
        Ok(Verification::Refuted(why)) => Err(Fault::Refuted(why)),
        Ok(Verification::Unverified(why)) => Err(Fault::Unverified(why)),
        Err(error) => Err(Fault::Unverified(error.to_string())),
    }
}

/// Whether no item occurs twice.
pub(super) fn are_distinct<T: Ord>(items: impl IntoIterator<Item = T>) -> bool {
    let mut items: Vec<T> = items.into_iter().collect();
    items.sort_unstable();
    items.windows(2).all(|two| two[0] != two[1])
}

impl Verifier<'_> {
    /// Whether an operation certainly took effect.
    pub(super) fn happened(&self, op: OpId) -> bool {
        self.history.outcome(op) == Outcome::Ok
    }

    /// Whether the model puts `a` before `b` in every order that has both.
    pub(super) fn before(&self, a: OpId, b: OpId) -> bool {
        let history = &*self.history;
        let by_time = match self.model {
            Model::Strict => self.happened(a) && history.start(a) < history.start(b),
            model => model.is_in_real_time() && history.end(a) < history.start(b),
        };

        let level = Some(history.level(b)).filter(|_| self.model.is_in_real_time());
        match level.unwrap_or(OperationLevel::Linearizable) {
            OperationLevel::Linearizable => self.in_program_order(a, b) || history.is_timed() && by_time,
            OperationLevel::Sequential => self.in_program_order(a, b),
            OperationLevel::MonotonicReads => self.in_program_order(a, b) && history.finds_out(a),
            _ => false,
        }
    }

    /// Whether one process completed `a`, and then began `b`.
    pub(super) fn in_program_order(&self, a: OpId, b: OpId) -> bool {
        let history = &*self.history;
        let place = |op: OpId| history.program_rank(op);
        history.process(a) == history.process(b) && history.outcome(a) != Outcome::Info && place(a) < place(b)
    }

    /// Whether a step may have changed its key or lock.
    pub(super) fn changes(&self, op: OpId, micro: MicroOp) -> bool {
        let looks = matches!(micro.function, Function::Read | Function::Contains | Function::Sync);
        !looks && self.history.outcome(op) != Outcome::Fail && self.history.answer(op) != Some(false)
    }
}
