//! Typed calls as a history of registers, for the models that are about registers alone.
//!
//! The specification says which register each call reads or writes. The history keeps the calls in their order, so an operation's
//! id is its call's index. The ends of leases follow them. Keys and values are numbered before they get names, so those that differ by `Eq` also differ in the
//! history.

use super::CallError;
use super::recording::CallRecording;
use crate::history::{Datum, Function, History, HistoryBuilder, Micro, Operation, Outcome, Value};
use crate::model::Model;
use crate::spec::{LockDetails, RegisterCall, RegisterCalls, RegisterName, SpecKind, TransactionStep};

/// Refuses a model of locks for calls that take none.
///
/// # Errors
/// [`CallError::NotSynchronised`].
pub fn require_synchronisation(history: &History, model: Model) -> Result<(), CallError> {
    let is_lacking = model.is_synchronised()
        && !history.is_empty()
        && !history.ops().any(|op| history.function(op).is_sync());
    if is_lacking { Err(CallError::NotSynchronised { model }) } else { Ok(()) }
}

pub(super) fn history_of(
    recording: &CallRecording<'_>,
    registers: &RegisterCalls,
) -> Result<History, CallError> {
    if registers.len() != recording.calls.len() {
        return Err(CallError::Miscounted { calls: recording.calls.len(), found: registers.len() });
    }
    let mut builder = HistoryBuilder::new();
    let names = Names::new(&mut builder, registers);
    let mut micros = Vec::new();

    for index in 0..registers.len() {
        let mut call = recording.operation(&mut builder, index);
        micros.clear();
        if let Some(register) = registers.calls.get(index) {
            (call.function, call.answer) = names.operation(&mut builder, register, &mut micros);
            call.shared = matches!(register, RegisterCall::Acquire { shared: true, .. });
        } else {
            call.function = Function::Txn;
            micros.extend(registers.transactions[index].iter().map(|step| names.step(&mut builder, step)));
        }

        if call.function == Function::Cas && call.answer.is_none() && call.outcome == Outcome::Ok {
            return Err(CallError::NoAnswer { call: index });
        }
        let LockDetails { answer, fence, until } =
            registers.lock_details.get(index).copied().unwrap_or_default();
        let op = builder.push(&Operation { micros: &micros, answer: call.answer.or(answer), ..call })?;
        if let Some(fence) = fence {
            let fence = builder.int(fence);
            builder.set_returned(op, fence);
        }
        if let Some(until) = until {
            builder.set_until(op, until);
        }
    }

    names.guard_namesakes(&mut builder, &registers.calls);
    recording.finish(builder)
}

/// The data type used to check such a history.
#[must_use]
pub fn register_kind(history: &History) -> SpecKind {
    if history.has(Function::Txn) { SpecKind::MultiRegister } else { SpecKind::Register }
}

/// The names of keys and locks, and the values, by number.
struct Names {
    keys: Vec<Value>,
    values: Vec<Value>,
}

impl Names {
    fn new(builder: &mut HistoryBuilder, registers: &RegisterCalls) -> Self {
        let mut handle = |name: &RegisterName| match name {
            RegisterName::Int(int) => builder.int(*int),
            RegisterName::Text(text) => builder.text(text),
        };
        let keys = registers.keys.iter().map(&mut handle).collect();
        let values = [Value::NULL].into_iter().chain(registers.values.iter().skip(1).map(handle)).collect();
        Self { keys, values }
    }

    /// A lock guards the key of its own name. If no call uses such a key, it guards nothing unless the user says so.
    fn guard_namesakes(&self, builder: &mut HistoryBuilder, calls: &[RegisterCall<u32, u32>]) {
        use RegisterCall::{Acquire, Cas, Read, Release, Write};

        let (mut is_key, mut is_lock) = (vec![false; self.keys.len()], vec![false; self.keys.len()]);
        for call in calls {
            match *call {
                Read { key, .. } | Write { key, .. } | Cas { key, .. } => is_key[key as usize] = true,
                Acquire { key, .. } | Release { key } => is_lock[key as usize] = true,
                _ => {}
            }
        }

        for number in (0..self.keys.len()).filter(|&number| is_key[number] && is_lock[number]) {
            let (key, lock) = (builder.key(self.keys[number]), builder.lock(self.keys[number]));
            builder.set_guard(key, lock);
        }
    }

    fn step(&self, builder: &mut HistoryBuilder, step: &TransactionStep<u32, u32>) -> Micro {
        let value = |value: u32| self.values[value as usize];
        let (function, key, value) = match step {
            TransactionStep::Read { key, value: seen } => {
                (Function::Read, key, seen.map_or(Value::ABSENT, |seen| seen.map_or(Value::NULL, value)))
            }
            TransactionStep::ReadList { key, elements } => {
                let datum = |&element: &u32| builder.values().get(value(element)).unwrap_or(Datum::Null);
                let list = Datum::List(elements.iter().map(datum).collect());
                (Function::Read, key, builder.datum(&list))
            }
            TransactionStep::Write { key, value: new } => (Function::Write, key, value(*new)),
            TransactionStep::Append { key, element } => (Function::Append, key, value(*element)),
        };
        Micro::new(function, builder.key(self.keys[*key as usize]), value)
    }

    /// Adds the micro-operations of a call. Returns its function and its answer.
    fn operation(
        &self,
        builder: &mut HistoryBuilder,
        call: &RegisterCall<u32, u32>,
        micros: &mut Vec<Micro>,
    ) -> (Function, Option<bool>) {
        let name = |key: u32| self.keys[key as usize];
        let mut access = |function, key, value: Option<u32>| {
            let value = value.map_or(Value::ABSENT, |value| self.values[value as usize]);
            Micro::new(function, builder.key(name(key)), value)
        };

        let micro = match *call {
            RegisterCall::Read { key, value } => access(Function::Read, key, value),
            RegisterCall::Write { key, value } => access(Function::Write, key, Some(value)),
            RegisterCall::Cas { key, old, new, ok } => {
                micros.extend([
                    access(Function::Read, key, Some(old)),
                    access(Function::Write, key, Some(new)),
                ]);
                return (Function::Cas, ok);
            }
            RegisterCall::Acquire { key, .. } => Micro::sync(Function::Acquire, builder.lock(name(key))),
            RegisterCall::Release { key } => Micro::sync(Function::Release, builder.lock(name(key))),
            RegisterCall::Sync => Micro::sync(Function::Sync, builder.lock(Value::NULL)),
        };
        micros.push(micro);
        (micro.function, None)
    }
}
