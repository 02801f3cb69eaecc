//! Typed calls as a history of registers, for the models that are about registers alone.
//!
//! The specification says which register each call reads or writes. The history keeps the calls in their order, so an operation's
//! id is its call's index. Keys and values are numbered before they get names, so those that differ by `Eq` also differ in the
//! history.

use super::{Call, CallCrash, CallError, Timing, timings, with_results};
use crate::history::{
    Datum, EventKind, Function, History, HistoryBuilder, KeyId, LockId, Micro, Operation, Outcome, ProcessId,
    Value,
};
use crate::model::Model;
use crate::spec::{RegisterCall, RegisterCalls, RegisterName, SequentialSpec, SpecKind, TransactionStep};
use rustc_hash::FxHashMap;

/// The calls as a history of registers, as a register model sees it. Operation ids are indices of the calls.
///
/// # Errors
/// If the specification declares no registers, a call is malformed, or the model is about synchronisation and there is none.
///
/// # Complexity
/// O(n log n) for n calls.
pub fn register_history<S: SequentialSpec>(
    spec: &S,
    calls: &[Call<S::Op, S::Ret>],
    model: Model,
) -> Result<History, CallError> {
    register_history_after(spec, calls, &[], model)
}

/// Like [`register_history`], for a system that crashed.
///
/// # Errors
/// As [`register_history`].
///
/// # Complexity
/// O(n log n) for n calls.
pub fn register_history_after<S: SequentialSpec>(
    spec: &S,
    calls: &[Call<S::Op, S::Ret>],
    crashes: &[CallCrash],
    model: Model,
) -> Result<History, CallError> {
    // The same errors as for every other model, in terms of calls.
    let timings = timings(calls);
    super::program_order(&timings)?;

    let registers = spec.registers(&with_results(calls)).ok_or(CallError::NotOneView { model })?;
    history_of(&timings, &registers, crashes, model)
}

fn history_of(
    calls: &[Timing],
    registers: &RegisterCalls,
    crashes: &[CallCrash],
    model: Model,
) -> Result<History, CallError> {
    let known = |call: &Timing| call.outcome == Outcome::Ok;
    if registers.len() != calls.len() {
        return Err(CallError::Miscounted { calls: calls.len(), found: registers.len() });
    }
    let is_sync = |call: &RegisterCall<u32, u32>| {
        matches!(call, RegisterCall::Acquire { .. } | RegisterCall::Release { .. } | RegisterCall::Sync)
    };
    if model.is_synchronised() && !calls.is_empty() && !registers.calls.iter().any(is_sync) {
        return Err(CallError::NotSynchronised { model });
    }
    let mut builder = HistoryBuilder::new();
    let names = Names::new(&mut builder, registers);
    for crash in crashes {
        let kind = match crash.process {
            Some(process) => EventKind::ProcessCrash(named(&mut builder, process)),
            None => EventKind::Crash,
        };
        builder.push_event(kind, Some(crash.time));
    }
    for (index, call) in calls.iter().enumerate() {
        let register = registers.calls.get(index);
        let process = named(&mut builder, call.process);
        let (function, micros, answer) = match register {
            Some(register) => names.operation(&mut builder, register),
            None => (Function::Txn, names.steps(&mut builder, &registers.transactions[index]), None),
        };
        if function == Function::Cas && answer.is_none() && known(call) {
            return Err(CallError::NoAnswer { call: index });
        }
        let shared = matches!(register, Some(RegisterCall::Acquire { shared: true, .. }));
        builder.push(&Operation {
            outcome: call.outcome,
            answer,
            shared,
            start: Some(call.start),
            end: known(call).then_some(call.end),
            ..Operation::new(process, function, &micros)
        })?;
    }
    Ok(builder.finish()?)
}

pub(super) fn named(builder: &mut HistoryBuilder, process: u64) -> ProcessId {
    match i64::try_from(process) {
        Ok(process) => builder.process_int(process),
        Err(_) => builder.process_text(&process.to_string()),
    }
}

/// The data type used to check such a history.
#[must_use]
pub fn register_kind(history: &History) -> SpecKind {
    if history.has(Function::Txn) { SpecKind::MultiRegister } else { SpecKind::Register }
}

/// Keys and values by number.
struct Names {
    keys: Vec<KeyId>,
    /// The locks that guard keys, by the keys' numbers.
    locks: FxHashMap<u32, LockId>,
    values: Vec<Value>,
}

impl Names {
    fn new(builder: &mut HistoryBuilder, registers: &RegisterCalls) -> Self {
        let handle = |builder: &mut HistoryBuilder, name: &RegisterName| match name {
            RegisterName::Int(int) => builder.int(*int),
            RegisterName::Text(text) => builder.text(text),
        };
        let keys = registers.keys.iter().map(|name| {
            let name = handle(builder, name);
            builder.key(name)
        });
        let keys: Vec<KeyId> = keys.collect();
        let mut values: Vec<Value> = registers.values.iter().map(|name| handle(builder, name)).collect();
        if let Some(initial) = values.first_mut() {
            *initial = Value::NULL;
        }
        // The lock that guards a key has the name of that key.
        let mut locks = FxHashMap::default();
        let guards = |call: &RegisterCall<u32, u32>| match call {
            RegisterCall::Acquire { key, .. } | RegisterCall::Release { key } => Some(*key),
            _ => None,
        };
        for key in registers.calls.iter().filter_map(guards) {
            let name = handle(builder, &registers.keys[key as usize]);
            let lock = builder.lock(name);
            builder.set_guard(keys[key as usize], lock);
            locks.insert(key, lock);
        }
        Self { keys, locks, values }
    }

    #[deny(clippy::wildcard_enum_match_arm)]
    fn steps(&self, builder: &mut HistoryBuilder, steps: &[TransactionStep<u32, u32>]) -> Vec<Micro> {
        let key = |key: &u32| self.keys[*key as usize];
        let value = |value: u32| self.values[value as usize];
        let micro = |step: &TransactionStep<u32, u32>| match step {
            TransactionStep::Read { key: on, value: seen } => {
                let seen = seen.map_or(Value::ABSENT, |seen| seen.map_or(Value::NULL, value));
                Micro::new(Function::Read, key(on), seen)
            }
            TransactionStep::ReadList { key: on, elements } => {
                let datum = |&element: &u32| builder.values().get(value(element)).unwrap_or(Datum::Null);
                let list = Datum::List(elements.iter().map(datum).collect());
                Micro::new(Function::Read, key(on), builder.datum(&list))
            }
            TransactionStep::Write { key: on, value: new } => {
                Micro::new(Function::Write, key(on), value(*new))
            }
            TransactionStep::Append { key: on, element } => {
                Micro::new(Function::Append, key(on), value(*element))
            }
            _ => tribunal_base::unlisted_variant(),
        };
        steps.iter().map(micro).collect()
    }

    #[deny(clippy::wildcard_enum_match_arm)]
    fn operation(
        &self,
        builder: &mut HistoryBuilder,
        call: &RegisterCall<u32, u32>,
    ) -> (Function, Vec<Micro>, Option<bool>) {
        let key = |key: u32| self.keys[key as usize];
        let value = |value: u32| self.values[value as usize];
        match *call {
            RegisterCall::Read { key: on, value: seen } => {
                let seen = seen.map_or(Value::ABSENT, value);
                (Function::Read, vec![Micro::new(Function::Read, key(on), seen)], None)
            }
            RegisterCall::Write { key: on, value: new } => {
                (Function::Write, vec![Micro::new(Function::Write, key(on), value(new))], None)
            }
            RegisterCall::Cas { key: on, old, new, ok } => {
                let read = Micro::new(Function::Read, key(on), value(old));
                let write = Micro::new(Function::Write, key(on), value(new));
                (Function::Cas, vec![read, write], ok)
            }
            RegisterCall::Acquire { key, .. } => {
                (Function::Acquire, vec![Micro::sync(Function::Acquire, self.locks[&key])], None)
            }
            RegisterCall::Release { key } => {
                (Function::Release, vec![Micro::sync(Function::Release, self.locks[&key])], None)
            }
            RegisterCall::Sync => {
                let everything = builder.lock(Value::NULL);
                (Function::Sync, vec![Micro::sync(Function::Sync, everything)], None)
            }
            _ => tribunal_base::unlisted_variant(),
        }
    }
}
