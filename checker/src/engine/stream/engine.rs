//! The interface of a checker for one stream and one model.

use super::status::Step;
use crate::history::{History, OpId};
use crate::limits::{Meter, Stop};
use crate::spec::SpecError;

/// The current position in the stream.
#[derive(Clone, Copy, Debug)]
pub(super) struct Moment {
    /// The operation of the event.
    pub(super) op: OpId,
    /// The event's place among all events.
    pub(super) now: i64,
}

/// A checker. It receives every event, and keeps the state that it needs.
pub(super) trait Engine: Send {
    /// A call begins. For now it is an `info` operation of the history.
    ///
    /// # Errors
    /// If it does not fit the data type.
    fn call(&mut self, history: &History, at: Moment, meter: &Meter) -> Result<(), SpecError>;

    /// A call is answered. The answer is in the history.
    ///
    /// # Errors
    /// If the answer does not fit the data type.
    fn answer(
        &mut self,
        history: &History,
        at: Moment,
        meter: &Meter,
    ) -> Result<Result<Step, Stop>, SpecError>;
}
