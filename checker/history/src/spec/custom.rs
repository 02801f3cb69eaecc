//! A data type that its user defines.
//!
//! The user's code is called once for each state and call ([`Interned`] caches the results), so a search works with numbers here,
//! as it does for the built-in types. A fault in the definition ends the search at the next step.

mod register;

pub use register::as_register;

use super::{
    CellMachine, Decoder, Footprints, Interned, Machine, NextStates, Object, RecordedSpec, SequentialSpec,
    SpecError, SpecKind,
};
use crate::history::{CallTimes, CustomCall, CustomType, Datum, Defined, Function, History, OpId, Value};
use crate::limits::{self, Meter, Stop};
use std::sync::Arc;
use tribunal_base::threads;

/// The user's data type, as the specification of one object of a history.
#[derive(Clone, Debug)]
pub struct Custom {
    defined: Defined,
    initial: Datum,
}

/// Caller, name, key and argument of a call, and its times.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct CustomOp([Value; 4], CallTimes);

impl Custom {
    /// This specification with another instance of the definition.
    fn with(mut self, of: Arc<dyn CustomType>) -> Self {
        self.defined.of = of;
        self
    }

    fn datum(&self, value: Value) -> Datum {
        self.defined.data.get(&value).cloned().unwrap_or(Datum::Null)
    }

    fn call(&self, CustomOp([process, function, key, argument], _): CustomOp) -> CustomCall {
        CustomCall {
            process: self.datum(process),
            function: self.datum(function),
            key: self.datum(key),
            argument: self.datum(argument),
        }
    }
}

impl SequentialSpec for Custom {
    type State = Datum;
    type Op = CustomOp;
    type Ret = Value;

    fn initial(&self) -> Datum {
        self.initial.clone()
    }

    fn step(&self, state: &Datum, op: &CustomOp, ret: Option<&Value>, next: &mut Vec<Datum>) {
        let result = ret.map(|&ret| self.datum(ret));
        self.defined.of.timed_step(state, &self.call(*op), op.1, result.as_ref(), next);
    }

    fn observes(&self, op: &CustomOp, _: Option<&Value>) -> bool {
        self.defined.of.observes(&self.call(*op))
    }

    fn explain(&self, state: &Datum, op: &CustomOp, ret: Option<&Value>) -> Option<String> {
        let result = ret.map(|&ret| self.datum(ret));
        self.defined.of.explain(state, &self.call(*op), result.as_ref())
    }

    fn state_bytes(&self, state: &Datum) -> usize {
        state.bytes()
    }

    fn cell_machine<'a>(
        &'a self,
        actions: &'a [(CustomOp, Option<Value>)],
    ) -> Option<Box<dyn CellMachine + 'a>> {
        let of = &self.defined.of;
        let (true, Datum::Map(_)) = (of.has_footprints(), &self.initial) else { return None };

        // User code is slow, so all threads ask it.
        let asked = threads::map_numbers(actions.len(), |action| {
            limits::ask_at(action);
            let call = self.call(actions[action].0);
            Some((of.footprint(&call)?, !of.observes(&call)))
        });
        let asked: Vec<(Vec<Box<str>>, bool)> = asked.into_iter().collect::<Option<_>>()?;
        let mut footprints = Footprints::default();
        for (cells, writes) in &asked {
            footprints.push(cells.iter().map(|cell| (cell.clone(), *writes)));
        }

        let mut states = Vec::new();
        Some(footprints.machine(
            |cell| entry(&self.initial, cell).cloned(),
            move |action, held, next| {
                let ((op, result), (cells, writes)) = (&actions[action], &asked[action]);
                let state = Datum::Map(
                    held.iter().filter_map(|(cell, value, _)| Some((cell.clone(), value.clone()?))).collect(),
                );
                let result = result.map(|result| self.datum(result));

                states.clear();
                of.step_within(
                    (cells, *writes),
                    &state,
                    (&self.call(*op), op.1),
                    result.as_ref(),
                    &mut states,
                );
                next.extend(
                    states.iter().flat_map(|state| cells.iter().map(|cell| entry(state, cell).cloned())),
                );
                if of.fault().is_some() { Err(Stop::Interrupted) } else { Ok(states.len()) }
            },
        ))
    }

    fn focus(&self, state: &Datum, op: &CustomOp) -> Option<Datum> {
        let cells =
            self.defined.of.has_footprints().then(|| self.defined.of.footprint(&self.call(*op)))??;
        Some(only(state, &cells))
    }
}

/// The value of a key in a state that is a map.
fn entry<'a>(state: &'a Datum, key: &str) -> Option<&'a Datum> {
    let Datum::Map(pairs) = state else { return None };
    pairs.binary_search_by(|pair| (*pair.0).cmp(key)).ok().map(|at| &pairs[at].1)
}

/// A state that is a map, with only these keys, which are sorted.
pub fn only(state: &Datum, keys: &[Box<str>]) -> Datum {
    Datum::Map(keys.iter().filter_map(|key| Some((key.clone(), entry(state, key)?.clone()))).collect())
}

impl RecordedSpec for Custom {
    const KIND: SpecKind = SpecKind::Custom;
    const FUNCTIONS: &'static [Function] = &[Function::Call];

    fn of_object(history: &History, object: Object) -> Result<Self, SpecError> {
        let Some(defined) = history.defined() else { return Err(SpecError::Undefined) };
        let given = history.values().get(object.initial(history)).unwrap_or(Datum::Null);
        let initial = defined.of.initial(&given);
        Ok(Self { defined: defined.clone(), initial })
    }

    fn decode(decoder: &mut Decoder<'_>, op: OpId) -> Result<(CustomOp, Option<Value>), SpecError> {
        let Some([name, key, argument, result]) = decoder.history().call_values(op) else {
            return Err(decoder.unknown_function(op, Self::KIND, Self::FUNCTIONS));
        };
        let process = decoder.history().caller(op);
        let asks_key = decoder.history().custom_type().is_some_and(|of| of.asks_key());
        let key = if asks_key { key } else { Value::NULL };
        let is_known = result.is_known() && decoder.history().outcome(op) == crate::history::Outcome::Ok;
        Ok((
            CustomOp([process, name, key, argument], decoder.history().call_times(op)),
            is_known.then_some(result),
        ))
    }

    fn machine<'a>(
        &'a self,
        actions: &'a [(Self::Op, Option<Self::Ret>)],
        meter: &'a Meter,
    ) -> Result<Box<dyn Machine + 'a>, Stop> {
        Ok(Box::new(Watched { machine: Interned::new(self, actions, meter)?, defined: &self.defined }))
    }
}

/// Ends a search if the definition of its data type has a fault.
struct Watched<'a> {
    machine: Interned<'a, Custom>,
    defined: &'a Defined,
}

impl Machine for Watched<'_> {
    fn initial(&self) -> u32 {
        self.machine.initial()
    }

    fn step(&self, state: u32, action: u32) -> Result<NextStates, Stop> {
        let next = self.machine.step(state, action)?;
        // The definition can have failed only if no next state is legal.
        if next == NextStates::None && self.defined.of.fault().is_some() {
            return Err(Stop::Interrupted);
        }
        Ok(next)
    }
}
