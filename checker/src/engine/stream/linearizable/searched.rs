//! An object of any data type: a [frontier](super::frontier) as long as that is cheap, and batches after
//! that.
//!
//! The operations are [logged](super::log) beside the frontier. When the frontier exceeds the
//! [budget](super::budget), it is dropped, and the object is *deferred*: its log is checked in batches. A log
//! that grows too long for that is dropped instead, and the frontier goes on without a budget.
//!
//! A frontier remembers every state that a read in flight may have seen. So a read that stays open is *set
//! aside*, as if its outcome were unknown. If its result does come, the object is deferred.

use super::cell::{Cell, Ending, Turn};
use super::frontier::Frontier;
use super::log::{Log, Row};
use crate::engine::stream::status::{Step, Token};
use crate::limits::Stop;
use crate::spec::RecordedSpec;
use rustc_hash::FxHashSet;

/// A read is set aside when it may have seen more states than this.
const MOST_SEEN: usize = 64;

/// See the module. It has a frontier, a log, or both.
pub(super) struct Searched<S: RecordedSpec> {
    frontier: Option<Frontier<S>>,
    log: Option<Log>,
    aside: FxHashSet<Token>,
}

impl<S: RecordedSpec> Cell for Searched<S> {
    type Spec = S;

    fn new(spec: S) -> Self {
        Self { frontier: Some(Frontier::new(spec)), log: Some(Log::default()), aside: FxHashSet::default() }
    }

    fn renew(&mut self, spec: S) {
        if let Some(frontier) = &mut self.frontier {
            frontier.renew(spec);
        }
    }

    fn call(&mut self, op: S::Op, ret: Option<S::Ret>, turn: &mut Turn<'_>) -> Result<(), Stop> {
        self.call_as(Row::of(turn.history, turn.op), op, ret, turn);
        Ok(())
    }

    fn end(&mut self, ending: Ending<S>, turn: &mut Turn<'_>) -> Result<Step, Stop> {
        let row = match ending {
            Ending::Abandoned => None,
            _ => Some(Row::of(turn.history, turn.op)),
        };
        self.end_as(row, ending, turn)
    }

    fn deferred(&self) -> Option<&Log> {
        if self.frontier.is_none() { self.log.as_ref() } else { None }
    }
}

impl<S: RecordedSpec> Searched<S> {
    /// A call begins that need not be the operation of the turn.
    pub(super) fn call_as(&mut self, row: Row, op: S::Op, ret: Option<S::Ret>, turn: &Turn<'_>) {
        if let Some(log) = &mut self.log {
            log.call(turn.token, row, turn.now);
        }
        if let Some(frontier) = &mut self.frontier {
            frontier.call(turn.token, op, ret);
        }
    }

    /// A call ends that need not be the operation of the turn. Without a row, its outcome is unknown.
    pub(super) fn end_as(
        &mut self,
        row: Option<Row>,
        ending: Ending<S>,
        turn: &mut Turn<'_>,
    ) -> Result<Step, Stop> {
        self.record(row, turn)?;

        match self.search(ending, turn) {
            Err(Stop::Budget | Stop::Memory | Stop::Forgotten) if self.log.is_some() => {
                self.drop_frontier(turn);
                turn.budget.deferred += self.log.as_ref().map_or(0, Log::len);
                Ok(Step::Fine)
            }
            step => step,
        }
    }

    /// The state, if there is only one and no call is in flight, once `operations` have ended.
    pub(super) fn settled_after(&self, operations: usize) -> Option<&S::State> {
        if self.log.as_ref().is_some_and(|log| log.len() < operations) || !self.aside.is_empty() {
            return None;
        }
        self.frontier.as_ref()?.settled()
    }

    /// Gives its memory back.
    pub(super) fn release(&mut self, turn: &mut Turn<'_>) {
        self.drop_frontier(turn);
        self.drop_log(turn);
    }

    fn record(&mut self, row: Option<Row>, turn: &mut Turn<'_>) -> Result<(), Stop> {
        let Some(log) = &mut self.log else { return Ok(()) };
        let before = log.size();
        log.end(turn.token, row, turn.id, turn.now);
        turn.budget.logged += log.size() - before;
        let charged = turn.meter.charge(log.size() - before);

        if self.frontier.is_none() {
            turn.budget.deferred += 1;
            return charged;
        }
        if turn.budget.are_logs_too_long() {
            self.drop_log(turn);
        }
        Ok(())
    }

    /// Passes the end of a call to the frontier.
    fn search(&mut self, ending: Ending<S>, turn: &mut Turn<'_>) -> Result<Step, Stop> {
        let Some(frontier) = &mut self.frontier else { return Ok(Step::Fine) };
        let has_budget = self.log.is_some();
        let most = if has_budget { turn.budget.next_steps() } else { usize::MAX };

        let is_aside = self.aside.remove(&turn.token);
        let step = match ending {
            Ending::Ok(..) if is_aside => Err(Stop::Forgotten),
            Ending::Ok(op, _) if frontier.has_assumed_another(turn.token, &op) => Err(Stop::Forgotten),
            Ending::Ok(op, ret) => frontier.ok(turn.token, Some((op, ret)), most, turn.meter),
            Ending::Fail => Ok(frontier.fail(turn.token)),
            Ending::Info | Ending::Abandoned => {
                frontier.info(turn.token);
                Ok(Step::Fine)
            }
        };
        while step.is_ok()
            && let Some(token) = frontier.costly_observer(MOST_SEEN)
        {
            frontier.info(token);
            self.aside.insert(token);
        }

        let steps = frontier.take_steps();
        let is_paid = !has_budget || turn.budget.pay(steps);
        if step == Ok(Step::Fine) && !is_paid { Err(Stop::Budget) } else { step }
    }

    fn drop_frontier(&mut self, turn: &Turn<'_>) {
        if let Some(frontier) = self.frontier.take() {
            frontier.release(turn.meter);
        }
    }

    fn drop_log(&mut self, turn: &mut Turn<'_>) {
        let size = self.log.take().map_or(0, |log| log.size());
        turn.budget.logged -= size;
        turn.meter.refund(size);
    }
}
