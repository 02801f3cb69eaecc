//! Histories of a data type that its user defines.
//!
//! Their operations are [calls](Function::Call) with any name, arguments and result. A [`CustomType`] defines what these mean. It
//! is attached to the history, and to every part of it.

use super::{Datum, Function, History, KeyId, Micro, NEVER, OpId, Outcome, Value, mention};
use rustc_hash::FxHashMap;
use std::fmt::Debug;
use std::sync::{Arc, OnceLock};

/// A function with its arguments, as it was recorded.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct CustomCall {
    /// The caller, or null if the type does not need it.
    pub process: Datum,
    /// The function's name.
    pub function: Datum,
    /// The recorded key; null where there is none.
    pub key: Datum,
    /// The argument; null where there is none.
    pub argument: Datum,
}

/// What a call may know of the history's clock.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct CallTimes {
    /// The time from which its effect may end.
    pub until: Option<i64>,
    /// It has returned by this time. [`NEVER`] where that is not known, or where no call of the history has an `until`.
    pub end: i64,
}

impl CallTimes {
    /// The times of a call that knows nothing of the clock.
    pub const NONE: Self = Self { until: None, end: NEVER };
}

/// What went wrong in a definition.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct CustomFault {
    /// Where in the definition, and what.
    pub text: String,
    /// The call that met it, and its result where that is known.
    pub call: Option<(CustomCall, Option<Datum>)>,
}

/// What the calls of a history mean. States are JSON values.
///
/// Each history has its own instance, so that a fault in one does not affect another.
pub trait CustomType: Debug + Send + Sync {
    /// The state before every call. `given` is the initial value from the history's header or the command line, or null if they
    /// give none.
    fn initial(&self, given: &Datum) -> Datum;

    /// Appends to `next` every state that the call may leave when it runs in `state` and answers `result`; `None` = the answer is
    /// not known, any will do. Must be a function of its arguments alone.
    fn step(&self, state: &Datum, call: &CustomCall, result: Option<&Datum>, next: &mut Vec<Datum>);

    /// Like `step`, for a type in which things expire. A later `end` must never allow less.
    fn timed_step(
        &self,
        state: &Datum,
        call: &CustomCall,
        times: CallTimes,
        result: Option<&Datum>,
        next: &mut Vec<Datum>,
    ) {
        let _ = times;
        self.step(state, call, result, next);
    }

    /// Answers that the call may give in `state`, for a generator. It tests each with `step`, so wrong ones do no harm.
    fn answers(&self, state: &Datum, call: &CustomCall) -> Vec<Datum> {
        let _ = (state, call);
        Vec::new()
    }

    /// Whether the call leaves every state as it is, wherever it is legal. Answering `false` costs time only.
    fn observes(&self, call: &CustomCall) -> bool;

    /// The part of the object that the call works on, where that consists of independent parts; `None` = all of it.
    fn partition(&self, call: &CustomCall) -> Option<Datum>;

    /// Whether any call may have a [`footprint`](Self::footprint).
    fn has_footprints(&self) -> bool {
        false
    }

    /// The keys of the state, which is a map, that the call may touch, sorted. Its step must not depend on others, or change them.
    /// `None`: all of the state.
    fn footprint(&self, call: &CustomCall) -> Option<Vec<Box<str>>> {
        let _ = call;
        None
    }

    /// Like `timed_step`, for a `state` that has only keys of the call's footprint, which are `cells`. The call may change them if
    /// it `writes`.
    fn step_within(
        &self,
        (cells, writes): (&[Box<str>], bool),
        state: &Datum,
        (call, times): (&CustomCall, CallTimes),
        result: Option<&Datum>,
        next: &mut Vec<Datum>,
    ) {
        let _ = (cells, writes);
        self.timed_step(state, call, times, result, next);
    }

    /// Why the call cannot answer `result` in `state`, for people: a clause such as `it holds 3`.
    fn explain(&self, state: &Datum, call: &CustomCall, result: Option<&Datum>) -> Option<String>;

    /// The state as reports show it; `None`: as JSON.
    fn picture(&self, state: &Datum) -> Option<String> {
        let _ = state;
        None
    }

    /// The fault in the definition itself, if there was one. Then no verdict is valid.
    fn fault(&self) -> Option<&CustomFault>;

    /// Whether it matters which process calls.
    fn asks_process(&self) -> bool;

    /// Whether the recorded key matters, and not only the part of the object that the call works on.
    fn asks_key(&self) -> bool;

    /// The same definition without the faults of this instance.
    fn afresh(&self) -> Arc<dyn CustomType>;
}

/// A history's own data type, with the values that its operations name.
#[derive(Clone, Debug)]
pub(crate) struct Defined {
    pub(crate) of: Arc<dyn CustomType>,
    pub(crate) data: Arc<FxHashMap<Value, Datum>>,
    /// The history in the terms of a built-in type, computed on first use.
    pub(crate) known_as: KnownAs,
}

/// A cache of the history in other terms. A clone may become a part of the history, so it has to compute this again.
#[derive(Default, Debug)]
pub(crate) struct KnownAs(OnceLock<Option<Box<History>>>);

impl Clone for KnownAs {
    fn clone(&self) -> Self {
        Self::default()
    }
}

impl KnownAs {
    /// The history in other terms, computed at the first call.
    pub(crate) fn get_or_find(&self, find: impl FnOnce() -> Option<History>) -> Option<&History> {
        self.0.get_or_init(|| find().map(Box::new)).as_deref()
    }
}

/// The micro-operations of a call, in this order.
const PARTS: usize = 4;

/// The micro-operations of a call: its name, its key, its argument and its result, each a value of the history's.
///
/// The call works on all of the object, and on one part of it where [`History::with_type`] finds it to have parts.
#[inline]
#[must_use]
pub fn custom_call(whole: KeyId, [name, key, argument, result]: [Value; PARTS]) -> [Micro; PARTS] {
    let micro = |value| Micro::new(Function::Call, whole, value);
    [micro(name), micro(key), micro(argument), micro(result)]
}

#[doc(hidden)]
impl History {
    /// This history, with its calls to be checked by this data type.
    ///
    /// # Complexity
    /// Linear in the operations; the type is asked once for each different call.
    #[must_use]
    pub fn with_type(mut self, of: Arc<dyn CustomType>) -> Self {
        let mut data = FxHashMap::default();
        let processes = (0..self.names.processes.len()).map(|process| self.names.processes.get(process));
        for value in self.columns.micro_value.iter().copied().chain(processes) {
            if value.is_known() {
                data.entry(value).or_insert_with(|| self.names.values.get(value).unwrap_or(Datum::Null));
            }
        }
        self.run.custom = Some(Defined { of, data: Arc::new(data), known_as: KnownAs::default() });
        self.take_apart();
        self
    }

    /// The data type that the history's user defined.
    #[must_use]
    pub fn custom_type(&self) -> Option<&Arc<dyn CustomType>> {
        self.run.custom.as_ref().map(|defined| &defined.of)
    }

    /// The user's data type, with the values that the history's operations name.
    pub(crate) fn defined(&self) -> Option<&Defined> {
        self.run.custom.as_ref()
    }

    /// What an operation calls; `None` if it is one of a built-in data type.
    #[must_use]
    pub fn custom_call(&self, op: OpId) -> Option<CustomCall> {
        let [function, key, argument, _] = self.call_values(op)?;
        let datum = |value: Value| self.names.values.get(value).unwrap_or(Datum::Null);
        let process = self.caller(op);
        Some(CustomCall {
            process: datum(process),
            function: datum(function),
            key: datum(key),
            argument: datum(argument),
        })
    }

    /// What a call may know of the clock.
    #[must_use]
    pub fn call_times(&self, op: OpId) -> CallTimes {
        let has_end = self.has_deadlines() && self.is_timed() && self.latest(op).is_none();
        CallTimes { until: self.until(op), end: if has_end { self.end(op) } else { NEVER } }
    }

    /// Name, key, argument and result of a call.
    #[inline]
    #[must_use]
    pub fn call_values(&self, op: OpId) -> Option<[Value; PARTS]> {
        if self.function(op) != Function::Call {
            return None;
        }
        let first = *self.columns.first.get(op.index())? as usize;
        self.columns.micro_value[first..].first_chunk().copied().filter(|_| self.micros(op).len() >= PARTS)
    }

    /// The caller, if the data type needs it. Otherwise null.
    pub(crate) fn caller(&self, op: OpId) -> Value {
        match &self.run.custom {
            Some(defined) if defined.of.asks_process() => self.party(op),
            _ => Value::NULL,
        }
    }

    /// Whether the data type says that an operation never changes anything.
    pub fn is_custom_read(&self, op: OpId) -> bool {
        match &self.run.custom {
            Some(defined) => self.custom_call(op).is_some_and(|call| defined.of.observes(&call)),
            // The calls of built-in types are marked when they are read.
            None => self.function(op) == Function::Call && self.shared(op),
        }
    }

    /// The keys of the state that an operation may touch, if the user's data type says so.
    pub fn footprint(&self, op: OpId) -> Option<Vec<Box<str>>> {
        self.custom_type().filter(|of| of.has_footprints())?.footprint(&self.custom_call(op)?)
    }

    /// The line of an operation, and the operation, where a definition failed.
    #[must_use]
    pub fn custom_fault(&self) -> Option<String> {
        let CustomFault { text, call } = self.run.custom.as_ref()?.of.fault()?;
        let met = call.as_ref().and_then(|call| {
            self.ops().find(|&op| {
                self.custom_call(op).as_ref() == Some(&call.0) && self.custom_result(op) == call.1
            })
        });
        Some(match met {
            Some(op) => format!("{text} (met by {})", mention::operation(Some(self), op)),
            None => text.clone(),
        })
    }

    /// What a call answered, where that is known.
    #[must_use]
    pub fn custom_result(&self, op: OpId) -> Option<Datum> {
        let [.., result] = self.call_values(op)?;
        (self.outcome(op) == Outcome::Ok && result.is_known())
            .then(|| self.names.values.get(result))
            .flatten()
    }

    /// Makes each part of the object a key of its own, if every call works on one part.
    fn take_apart(&mut self) {
        let Some(Defined { of, .. }) = self.run.custom.clone() else { return };
        let mut parts: FxHashMap<[Value; 3], Value> = FxHashMap::default();
        let mut part_of = Vec::with_capacity(self.len());
        for op in self.ops() {
            let Some([name, key, argument, _]) = self.call_values(op) else { return };
            let part = match parts.get(&[name, key, argument]) {
                Some(&part) => part,
                None => {
                    let call = self.custom_call(op).expect("it is a call");
                    let Some(part) = of.partition(&call) else { return };
                    let part = self.names.values.datum(&part);
                    parts.insert([name, key, argument], part);
                    part
                }
            };
            part_of.push(part);
        }
        let old = std::mem::take(&mut self.names.keys);
        let given = std::mem::take(&mut self.header.initial_of).into_iter();
        self.header.initial_of =
            given.map(|(key, value)| (KeyId(self.names.keys.intern(old.get(key.index()))), value)).collect();
        let held = &mut **self;
        for (op, part) in part_of.into_iter().enumerate() {
            let key = held.names.keys.intern(part);
            let first = held.columns.first[op] as usize;
            held.columns.micro_object[first..first + PARTS].fill(key);
        }
    }
}
