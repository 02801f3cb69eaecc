//! Data types with named calls. Each is one file in `named/types/`, and one line in the list of [`SpecKind`].
//!
//! The file holds a [`Definition`]: the state, each call with its arguments, its answers and the names that people give it, a picture
//! of the state, and examples. Readers, searches, the verifier, reports and `tribunal specs` work from the definition alone.
//!
//! | file | job |
//! | --- | --- |
//! | `definition` | what a type's file says |
//! | `table` | the state of every such type |
//! | `call`, `returns`, `value` | what a call takes, and how it says what it may answer |
//! | `cells` | the footprints of the types whose state is a map |
//! | `recorded` | how a call is stored in a history |
//! | `declared` | the calls of a type that its user defines, for the readers |
//! | `simulated` | an object that a generator can call |
//!
//! # Examples
//! ```
//! use tribunal_checker::spec::SpecKind;
//!
//! let deque = SpecKind::Deque.definition().unwrap();
//! assert!(deque.call("pop-front").unwrap().is_called("lpop"));
//! ```

mod call;
mod cells;
mod declared;
mod definition;
mod recorded;
mod returns;
mod simulated;
mod table;
pub(super) mod types;
pub mod value;

pub use call::{Call, Invocation, Parameter};
pub use definition::{Definition, Example, Misfit};
pub use recorded::{describe, record_answer, record_call, split_waits, unchecked};
pub use returns::Returns;
pub use simulated::Simulated;
pub use table::Table;

use super::decode::bad_initial;
use super::{CellMachine, Decoder, Object, RecordedSpec, SequentialSpec, SpecError, SpecKind};
use crate::history::{CallTimes, Datum, Function, History, OpId, Outcome, Value};
use call::{Effect, Step};
use rustc_hash::FxHashMap;

/// One object of such a type.
#[derive(Clone, Debug)]
pub struct Named {
    pub definition: &'static Definition,
    pub given: Datum,
    /// What the whole history shows of the object. Steps look it up here, so states need not remember it.
    pub known: FxHashMap<Datum, Datum>,
    initial: Table,
}

impl Named {
    /// Calls `found` with each answer that fits `result`, and with the state that the call leaves then.
    pub fn run(
        &self,
        state: &Table,
        op: &Invocation,
        result: Option<&Datum>,
        found: &mut dyn FnMut(&Datum, Table),
    ) {
        let call = self.definition.row(op.row);
        (self.definition.around)(&mut Step {
            state,
            given: &self.given,
            known: &self.known,
            call,
            op,
            result,
            found,
        });
    }

    /// The one part of the object that a call works on; `None`: all of it.
    pub fn part_of<'a>(&self, op: &'a Invocation) -> Option<std::borrow::Cow<'a, Datum>> {
        Some((self.definition.part)(self.definition.row(op.row), op)).filter(|part| **part != Datum::Null)
    }

    /// The state that this answer shows, if it shows all of it.
    pub fn shown(&self, op: &Invocation, result: &Datum) -> Option<Table> {
        let call = self.definition.row(op.row);
        (call.looks() && (self.definition.shows_all)(call, result))
            .then(|| (self.definition.initial)(result))?
    }

    /// What a call may answer in a state, for people.
    pub fn answers(&self, state: &Table, op: &Invocation) -> Vec<String> {
        let (returns, mut answers) = (self.definition.row(op.row).returns, Vec::new());
        self.run(state, op, None, &mut |answer, _| answers.push(returns.describe(answer)));
        answers.dedup();
        answers
    }
}

impl SequentialSpec for Named {
    type State = Table;
    type Op = Invocation;
    type Ret = Datum;

    fn initial(&self) -> Table {
        self.initial.clone()
    }

    fn step(&self, state: &Table, op: &Invocation, ret: Option<&Datum>, next: &mut Vec<Table>) {
        self.run(state, op, ret, &mut |_, after| next.push(after));
    }

    fn observes(&self, op: &Invocation, ret: Option<&Datum>) -> bool {
        let call = self.definition.row(op.row);
        ret.map_or(call.effect == Effect::Looks, |ret| {
            call.changes_nothing(ret) && !(self.definition.learns)(ret)
        })
    }

    fn state_bytes(&self, state: &Table) -> usize {
        state.own_bytes()
    }

    fn cell_machine<'a>(
        &'a self,
        actions: &'a [(Invocation, Option<Datum>)],
    ) -> Option<Box<dyn CellMachine + 'a>> {
        cells::machine(self, actions)
    }
}

impl RecordedSpec for Named {
    /// One of the kinds that it stands for. [`of_kind`](RecordedSpec::of_kind) makes the others.
    const KIND: SpecKind = SpecKind::Deque;
    const FUNCTIONS: &'static [Function] = &[Function::Call];

    fn of_object(history: &History, object: Object) -> Result<Self, SpecError> {
        Self::of_kind(Self::KIND, history, object)
    }

    fn of_kind(kind: SpecKind, history: &History, object: Object) -> Result<Self, SpecError> {
        let definition = kind.definition().ok_or(SpecError::Undefined)?;
        if definition.is_whole && history.initial_values().len() > 0 {
            let expected = "one value for all its keys, such as {\"x\":1}";
            return Err(SpecError::BadInitial { spec: kind, found: "given key by key".into(), expected });
        }
        if !history.is_timed() && definition.calls().any(|call| call.effect == Effect::Waits) {
            return Err(SpecError::NoTimes { spec: kind });
        }
        let value = object.initial(history);
        let given = history.values().get(value).unwrap_or(Datum::Null);
        let initial = (definition.initial)(&given)
            .ok_or_else(|| bad_initial(history, kind, value, definition.starts_with))?;
        Ok(Self { definition, given, known: FxHashMap::default(), initial })
    }

    fn decode(decoder: &mut Decoder<'_>, op: OpId) -> Result<(Invocation, Option<Datum>), SpecError> {
        Self::decode_as(Self::KIND, decoder, op)
    }

    fn decode_as(
        kind: SpecKind,
        decoder: &mut Decoder<'_>,
        op: OpId,
    ) -> Result<(Invocation, Option<Datum>), SpecError> {
        let (history, definition) = (decoder.history(), kind.definition().ok_or(SpecError::Undefined)?);
        let Some(values) = history.call_values(op) else {
            return Err(decoder.unknown_function(op, kind, Self::FUNCTIONS));
        };
        match definition.row_of(history, values[0]) {
            Some(row) => Ok(definition.invocation(row, history, op, values)),
            None => {
                Err(decoder.bad_value(op, values[0], "a call of the data type that the history was read as"))
            }
        }
    }
}

impl Definition {
    /// The place among its calls of the one that has this name.
    pub fn row_of(&self, history: &History, name: Value) -> Option<usize> {
        self.calls().position(|call| history.values().is_text_of(name, call.name))
    }

    /// An operation with its answer. `values` are its [name, key, argument and result](History::call_values).
    #[inline]
    pub fn invocation(
        &self,
        row: usize,
        history: &History,
        op: OpId,
        [_, key, argument, result]: [Value; 4],
    ) -> (Invocation, Option<Datum>) {
        let datum = |value: Value| history.values().get(value).unwrap_or(Datum::Null);
        let CallTimes { until, end } = history.call_times(op);
        // Fields that do not matter are left out, because a search saves work on equal calls.
        let invocation = Invocation {
            row,
            process: if self.asks_process { datum(history.party(op)) } else { Datum::Null },
            key: if self.is_whole { datum(key) } else { Datum::Null },
            argument: datum(argument),
            until,
            end,
        };
        let result = if history.outcome(op) == Outcome::Ok { history.values().get(result) } else { None };
        (invocation, result.map(|result| self.row(row).returns.sorted(result)))
    }
}
