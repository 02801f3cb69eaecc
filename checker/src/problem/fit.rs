//! Whether a model applies to a history, and as which data type.

use super::error::CheckError;
use super::levels;
use crate::history::{Function, History, OpId, Outcome, Value};
use crate::isolation::{Isolation, Stamped, has_cursors, has_lists};
use crate::model::{Model, clocks};
use crate::spec::{
    Concern, Decoder, Scope, SpecError, SpecKind, as_register, concerns, converges, infer, judged_as,
    one_writer, replicated,
};

/// The data type as which a model checks a history. `named` is the one that the caller asks for.
///
/// # Errors
/// If the model does not apply, or the history fits no data type.
pub(crate) fn data_type(
    history: &History,
    model: Model,
    named: Option<SpecKind>,
) -> Result<SpecKind, CheckError> {
    if history.is_protocol() || matches!(model, Model::Protocol(_)) {
        return of_protocol(history, model);
    }
    if history.is_picture() {
        return of_store(history, model, named);
    }

    if lacks_times(history, model) {
        // Vector clocks can stand in for the times of registers.
        let has_clocks = matches!(clocks::counted(history, model), Some(Ok(_)));
        return match has_clocks && of_operations(history, Model::Sequential, named) == Ok(SpecKind::Register)
        {
            true => Ok(SpecKind::Register),
            false => Err(CheckError::NoTimes { model }),
        };
    }
    if let Some(operations) = replicated::as_operations(history, model) {
        return of_operations(&operations, model, named.filter(|&spec| spec != SpecKind::MultiRegister));
    }
    of_operations(history, model, named)
}

/// Whether the model is about real time, and the operations have none.
pub(super) fn lacks_times(history: &History, model: Model) -> bool {
    model.needs_times() && !history.is_timed() && !history.is_empty()
}

/// The data type of a history of clients' operations.
fn of_operations(history: &History, model: Model, named: Option<SpecKind>) -> Result<SpecKind, CheckError> {
    // Crashes become part of the operations' intervals, so the model that is left is linearizable.
    let left = if model.is_recovery() && !model.may_lose(history) { Model::Linearizable } else { model };
    if levels::isolation(history, left).is_some() {
        return of_transactions(history, left, named);
    }

    let spec = judged_as(named.map_or_else(|| infer(history), Ok)?, model == Model::Eventual);
    if named.is_some() || history.declared_spec().is_some() {
        has_functions(history, spec)?;
    }
    if spec == SpecKind::MultiRegister && (!model.is_one_view() || has_lists(history)) {
        return Err(CheckError::NotOfTransactions { model });
    }
    if model.is_one_view() {
        return Ok(spec);
    }

    if model.takes_single_steps() && history.has(Function::Txn) {
        return Err(CheckError::NotOfTransactions { model });
    }
    if replicated::applies(model, spec) || model == Model::Eventual && converges(spec) {
        return has_elements(history, model, spec).map(|()| spec);
    }

    // All other models are about registers. A user-defined type may behave as one.
    if let (SpecKind::Custom, Some(register)) = (spec, as_register(history)) {
        return has_registers(register, model).map(|()| spec);
    }
    // Models of synchronisation also check a history that has only locks, unless a data type was named.
    let is_named = named.is_some() || history.declared_spec().is_some();
    let has_only_locks = spec.scope() == Scope::Lock && model.is_synchronised() && !is_named;
    if spec != SpecKind::Register && !has_only_locks {
        return Err(CheckError::NotRegisters { model, spec });
    }
    has_registers(history, model).map(|()| SpecKind::Register)
}

/// Whether all lists consist of appended elements. Only a `put` or a string can prevent that.
fn has_elements(history: &History, model: Model, spec: SpecKind) -> Result<(), CheckError> {
    let is_doubtful = |op: OpId| match history.function(op) {
        Function::Read => history.values().with_text(history.micro(op).value, |_| ()).is_some(),
        function => function == Function::Put,
    };
    if spec == SpecKind::AppendList && history.ops().any(is_doubtful) {
        replicated::Events::of(history, spec)
            .map_err(|unfit| CheckError::of_events(history, model, unfit))?;
    }
    Ok(())
}

/// Whether a history of registers records what a weaker model needs.
fn has_registers(history: &History, model: Model) -> Result<(), CheckError> {
    if model.is_one_writer() {
        one_writer(history)?;
    }
    if !matches!(model, Model::Session(_)) || history.logs().is_empty() {
        return Ok(());
    }

    let lacks_replica = |&op: &OpId| {
        let effect = history.effect(op);
        effect.certain && effect.found.is_some() && history.replica(op).is_none()
    };
    history.ops().find(lacks_replica).map_or(Ok(()), |op| Err(CheckError::NoReplica { op }))
}

/// Whether a data type that the caller or the header names has the functions that the operations use. Procedures that look only at
/// values would not notice a mismatch.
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

/// The data type as which a level checks a history: transactions of registers and lists.
fn of_transactions(history: &History, model: Model, named: Option<SpecKind>) -> Result<SpecKind, CheckError> {
    let is_about_cursors =
        matches!(model, Model::Isolation(level) if level.isolation() == Isolation::CursorStability);
    if is_about_cursors && !has_cursors(history) {
        return Err(CheckError::NoCursors { model });
    }
    let spec = match named.map_or_else(|| infer(history), Ok) {
        // Accounts that are read all together, and that no operation has changed so far.
        Err(SpecError::Unwritten { .. }) => SpecKind::MultiRegister,
        spec => spec?,
    };
    let lists = spec == SpecKind::AppendList
        && history.ops().all(|op| matches!(history.function(op), Function::Read | Function::Append));
    match spec {
        SpecKind::Register | SpecKind::MultiRegister => Ok(SpecKind::MultiRegister),
        SpecKind::Set | SpecKind::Counter => Ok(spec),
        _ if lists => Ok(SpecKind::MultiRegister),
        _ => Err(CheckError::NotTransactions { model, spec }),
    }
}

/// The data type of a store, a log or a stream, whose responses give their order.
fn of_store(history: &History, model: Model, named: Option<SpecKind>) -> Result<SpecKind, CheckError> {
    let own = if history.store().is_some() { SpecKind::VersionedStore } else { SpecKind::Log };
    match named {
        Some(other) if other != own => Err(CheckError::VersionedStore { asked: other.to_string() }),
        _ if model != Model::Linearizable => Err(CheckError::VersionedStore { asked: model.to_string() }),
        _ => Ok(own),
    }
}

/// The data type used to check a history, if the history is the log of a protocol or the model is a promise.
fn of_protocol(history: &History, model: Model) -> Result<SpecKind, CheckError> {
    let fits = match (model, history.protocol()) {
        _ if history.is_protocol() && history.default_initial() != Value::NULL => {
            Err("the log of a protocol says its initial values itself, in its first line".into())
        }
        (Model::Protocol(promises), Some(log)) => promises
            .iter()
            .try_for_each(|promise| tribunal_protocols::applies(log, promise).map_err(|unfit| unfit.0)),
        (Model::Protocol(promises), None) if !history.has_timestamps() => {
            Stamped::of(history, promises).map(drop)
        }
        (Model::Protocol(_), None) => Ok(()),
        _ => Err(match Model::promises(history).map(Model::name).collect::<Vec<_>>().join(", ") {
            names if names.is_empty() => {
                "this log has no messages, vector clocks, updates, leaders or critical sections".into()
            }
            names => format!(
                "{model} is about operations of clients, and this is the log of a protocol; ask for one of {names}"
            ),
        }),
    };
    fits.map_err(CheckError::Protocol)?;
    Ok(if history.is_protocol() { SpecKind::Protocol } else { SpecKind::MultiRegister })
}
