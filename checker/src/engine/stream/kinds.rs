//! What single operations say about the data type of a stream.

use crate::engine::{CheckError, Options, applies};
use crate::history::{Function, History, MicroOp, OpId};
use crate::model::Model;
use crate::spec::{Concern, Decoder, RecordedSpec, Register, SpecKind, concerns};

/// The data type of the events so far. Transactions stay transactions, because a later one may have more steps.
pub(super) fn data_type(history: &History, model: Model, options: &Options) -> Result<SpecKind, CheckError> {
    let kind = applies(history, model, options)?;
    let has_steps = crate::spec::replicated::as_operations(history, model).is_some();
    Ok(if has_steps { SpecKind::MultiRegister } else { kind })
}

/// Whether an operation reveals the data type of a history.
pub(super) fn tells(history: &History, op: OpId) -> bool {
    let function = history.function(op);
    function != Function::Read && !function.is_sync()
}

/// Whether operations of a data type may show that only the whole history can be checked.
pub(super) fn may_need_all(kind: SpecKind) -> bool {
    matches!(kind, SpecKind::Counter | SpecKind::Mutex | SpecKind::ReentrantMutex | SpecKind::MultiRegister)
}

/// Whether an operation shows that only the whole history can be checked. A sum or a fence ranks a call among others that may
/// have taken effect before they were answered. Remembering these in every possible order takes exponential time. Transactions on
/// lists are checked by their versions.
pub(super) fn needs_all(history: &History, kind: SpecKind, op: OpId) -> bool {
    if kind != SpecKind::MultiRegister {
        return history.returned(op).is_known();
    }
    let reads_list =
        |micro: MicroOp| micro.function == Function::Read && history.values().is_list(micro.value);
    appends(history, op) || history.micros(op).any(reads_list)
}

/// Whether a transaction does more than read and write registers: it appends, adds, or looks at what a condition or a cursor names.
pub(super) fn appends(history: &History, op: OpId) -> bool {
    let is_register = |key| !history.values().is_map(history.key_name(key));
    let plain = |micro: MicroOp| matches!(micro.function, Function::Read | Function::Write);
    history.micros(op).any(|micro| !plain(micro) || !micro.key().is_none_or(is_register))
}

/// Whether a data type supports or ignores the function of an operation.
pub(super) fn has(history: &History, kind: SpecKind, op: OpId) -> Result<(), CheckError> {
    match concerns(kind, history.function(op)) {
        Concern::Unknown => Err(Decoder::new(history).unknown_function(op, kind, kind.functions()).into()),
        _ => Ok(()),
    }
}

/// Whether an operation is a register operation, or is ignored.
pub(super) fn fits(history: &History, op: OpId) -> Result<(), CheckError> {
    if concerns(SpecKind::Register, history.function(op)) != Concern::Ignored {
        Register::decode(&mut Decoder::new(history), op)?;
    }
    Ok(())
}
