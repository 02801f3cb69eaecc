//! Linearizability of a stream, object by object. The model is local, so each object is checked separately.
//!
//! An object is checked event by event while that is cheap. The others are [deferred](searched), and their
//! logs are checked together in [batches](super::batches). In the history of a batch, each object has a
//! period of time to itself.

mod budget;
mod cell;
mod config;
mod frontier;
mod in_flight;
mod log;
mod objects;
mod reads;
mod register;
mod searched;
mod sparing;
mod states;
mod zones;

pub(super) use budget::{FIRST_STEPS, most_logged};

use super::batches::{Batch, Batches, Occasion, Prefixes};
use super::status::{Found, Moment, Step, Violation};
use crate::engine::{CheckError, Options};
use crate::history::History;
use crate::limits::Meter;
use crate::model::Model;
use crate::spec::SpecKind;
use budget::Budget;
use log::Log;
use objects::{AnyObjects, objects};

/// See the module.
pub(super) struct Linearizable {
    objects: Box<dyn AnyObjects>,
    budget: Budget,
    batches: Batches,
    events: u64,
}

impl Linearizable {
    /// The checker for a stream of that data type. Its frontiers begin with so many steps.
    pub(super) fn new(kind: SpecKind, options: &Options, steps: usize) -> Self {
        Self {
            objects: objects(kind),
            budget: Budget::new(steps, &options.limits),
            batches: Batches::new(Model::Linearizable, kind, options.clone()),
            events: 0,
        }
    }

    /// Handles an event.
    ///
    /// # Errors
    /// If it does not fit the data type.
    pub(super) fn event(
        &mut self,
        history: &History,
        at: Moment,
        meter: &Meter,
    ) -> Result<Found, CheckError> {
        let event = at.now.cast_unsigned();
        if self.budget.deferred == 0 {
            self.batches.pass(event, 0);
        }
        let step = self.objects.event(history, at, &mut self.budget, meter)?;
        self.events = event + 1;

        match step {
            Ok(Step::Fine) => self.check_deferred(history, Occasion::Growth, meter),
            // A deferred object may have been violated earlier.
            Ok(Step::Violated) => match self.check_deferred(history, Occasion::Demand, meter) {
                Ok(earlier @ Found::Violated(_)) => Ok(earlier),
                _ => Ok(Found::Violated(Violation { operation: at.id, event, prefix: None })),
            },
            Err(stop) => Ok(Found::Stop(stop)),
        }
    }

    /// Handles an event. Returns whether the stream is still known to be linearizable, without any batch.
    pub(super) fn holds_after(&mut self, history: &History, at: Moment, meter: &Meter) -> bool {
        let step = self.objects.event(history, at, &mut self.budget, meter);
        matches!(step, Ok(Ok(Step::Fine))) && self.budget.deferred == 0
    }

    /// The place of the first event that may prove a violation that has not been found, if any objects are
    /// deferred.
    pub(super) fn first_unchecked(&self) -> Option<u64> {
        let fine = self.batches.fine();
        (self.budget.deferred > 0 && fine < self.events).then_some(fine)
    }

    /// Checks the deferred objects, if that is due. `history` has the names and values of the stream.
    ///
    /// # Errors
    /// If their operations do not fit the data type.
    pub(super) fn check_deferred(
        &mut self,
        history: &History,
        occasion: Occasion,
        meter: &Meter,
    ) -> Result<Found, CheckError> {
        let size = self.budget.deferred;
        if size == 0 || !self.batches.is_due(occasion, self.events, size) {
            return Ok(Found::Nothing);
        }

        let deferred = Deferred { history, logs: self.objects.deferred(), events: self.events, size };
        Ok(match self.batches.check(occasion, &deferred, meter)? {
            Batch::Nothing => Found::Nothing,
            Batch::Stop(stop) => Found::Stop(stop),
            Batch::Violated(events) => {
                let responses =
                    deferred.logs.iter().filter_map(|log| log.last_response(events.cast_signed()));
                let (event, operation) = responses.max().expect("only a response proves a violation");
                Found::Violated(Violation { operation, event: event.cast_unsigned(), prefix: None })
            }
        })
    }
}

/// The operations of the deferred objects.
struct Deferred<'a> {
    history: &'a History,
    logs: Vec<&'a Log>,
    events: u64,
    size: usize,
}

impl Deferred<'_> {
    /// The length of an object's period. It has one instant for the initial value, and one for each event.
    fn period(&self) -> i64 {
        self.events.cast_signed() + 1
    }
}

impl Prefixes for Deferred<'_> {
    fn events(&self) -> u64 {
        self.events
    }

    fn size(&self) -> usize {
        self.size
    }

    fn prefix(&self, events: u64) -> History {
        let mut builder = self.history.without_operations();
        for (index, log) in (0..).zip(&self.logs) {
            log.build(&mut builder, events.cast_signed(), index * self.period() + 1);
        }
        builder.finish().expect("a part of a history is one")
    }

    fn events_until(&self, instant: i64) -> u64 {
        (instant % self.period()).cast_unsigned()
    }
}
