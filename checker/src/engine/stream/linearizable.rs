//! Linearizability of a stream, object by object. The model is local, so each object is checked separately.

mod cell;
mod config;
mod frontier;
mod in_flight;
mod register;
mod states;
mod zones;

pub use frontier::Frontier;

use super::engine::{Engine, Moment};
use super::status::{Step, Token};
use crate::history::{History, OpId, Outcome, ProcessId};
use crate::limits::{Meter, Stop};
use crate::spec::{
    Concern, Decoder, Object, RecordedSpec, Scope, SpecError, SpecKind, SpecVisitor, concerns, object_of,
};
use cell::{Cell, Op, Ret};
use register::RegisterCell;
use rustc_hash::FxHashMap;
use std::collections::hash_map::Entry;

/// All objects of a stream.
struct Objects<C: Cell> {
    kind: SpecKind,
    cells: FxHashMap<Object, C>,
    /// The call that each process has in flight, and its object.
    flight: FxHashMap<ProcessId, (Object, Token)>,
    /// The token of the next call. A process may continue after a call of unknown outcome.
    next: Token,
    /// Whether append-lists are strings, once it is known.
    strings: Option<bool>,
    /// How many keys there were at the last call.
    keys: usize,
}

/// The checker for a stream of that data type.
pub(super) fn linearizable(kind: SpecKind) -> Box<dyn Engine> {
    struct Make(SpecKind);
    impl SpecVisitor for Make {
        type Output = Box<dyn Engine>;

        fn visit<S: RecordedSpec>(self) -> Box<dyn Engine> {
            Box::new(Objects::<Frontier<S>>::new(self.0))
        }
    }
    match kind {
        SpecKind::Register => Box::new(Objects::<RegisterCell>::new(kind)),
        _ => kind.visit(Make(kind)),
    }
}

impl<C: Cell> Objects<C> {
    fn new(kind: SpecKind) -> Self {
        let (cells, flight) = (FxHashMap::default(), FxHashMap::default());
        Self { kind, cells, flight, next: 0, strings: None, keys: 0 }
    }

    fn decode(&mut self, history: &History, op: OpId) -> Result<(Op<C>, Option<Ret<C>>), SpecError> {
        let mut decoder = Decoder::knowing(history, self.strings);
        let decoded = C::Spec::decode_as(self.kind, &mut decoder, op);
        self.strings = decoder.strings();
        decoded
    }
}

impl<C: Cell> Engine for Objects<C> {
    fn call(&mut self, history: &History, at: Moment, meter: &Meter) -> Result<(), SpecError> {
        let Some(object) = object_of(history, self.kind, at.op) else {
            // A call that its process had in flight before a crash will get no answer.
            self.flight.remove(&history.process(at.op));
            // The call is about something else, or it does not fit. In that case decoding reports the error.
            return match concerns(self.kind, history.function(at.op)) {
                Concern::Ignored => Ok(()),
                _ => self.decode(history, at.op).map(drop),
            };
        };
        let (op, ret) = self.decode(history, at.op)?;
        let cell = match self.cells.entry(object) {
            Entry::Occupied(entry) => {
                let cell = entry.into_mut();
                if self.kind.scope() == Scope::Whole && self.keys < history.key_count() {
                    cell.renew(C::Spec::of_kind(self.kind, history, object)?);
                }
                cell
            }
            Entry::Vacant(entry) => entry.insert(C::new(C::Spec::of_kind(self.kind, history, object)?)),
        };
        self.keys = history.key_count();
        let process = history.process(at.op);
        cell.call(self.next, op, ret, at.now, meter);
        self.flight.insert(process, (object, self.next));
        self.next += 1;
        Ok(())
    }

    fn answer(
        &mut self,
        history: &History,
        at: Moment,
        meter: &Meter,
    ) -> Result<Result<Step, Stop>, SpecError> {
        let process = history.process(at.op);
        let Some((object, token)) = self.flight.remove(&process) else { return Ok(Ok(Step::Fine)) };
        let outcome = history.outcome(at.op);
        let known = if outcome == Outcome::Ok { Some(self.decode(history, at.op)?) } else { None };
        let Some(cell) = self.cells.get_mut(&object) else { return Ok(Ok(Step::Fine)) };
        Ok(match (outcome, known) {
            (Outcome::Ok, Some((op, ret))) => cell.ok(token, op, ret, at.now, meter),
            (Outcome::Fail, _) => Ok(cell.fail(token, at.now)),
            _ => {
                cell.info(token, at.now);
                Ok(Step::Fine)
            }
        })
    }
}
