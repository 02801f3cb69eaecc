//! Passes each event to the right checkers, and acts on their results.

use super::engine::Moment;
use super::kinds::{appends, data_type, fits, has, may_need_all, needs_all, tells};
use super::linearizable::linearizable;
use super::recheck::{Found, Recheck};
use super::sessions::{Sessions, Step as Deed};
use super::written::Written;
use super::{Judge, Online, OnlineError, Standing, Step, Violation};
use crate::engine::CheckError;
use crate::history::{HistoryBuilder, OpId};
use crate::isolation::level_of;
use crate::limits::Stop;
use crate::model::Model;
use crate::spec::{SpecKind, content_is_known, infer};
use std::sync::Arc;

/// Answered operations are dropped when there are this many.
const ROWS: usize = 1 << 16;

/// Up to this many events whose functions fit several data types are held back, until an event reveals the type.
const HELD: usize = 256;

/// An event.
#[derive(Clone, Copy, Debug)]
pub(super) struct Held {
    at: Moment,
    is_answer: bool,
}

impl Online {
    pub(super) fn event(
        &mut self,
        stream: &mut HistoryBuilder,
        op: OpId,
        is_answer: bool,
    ) -> Result<Standing, OnlineError> {
        if !self.standing.is_fine() {
            return Ok(self.standing.clone());
        }
        let event = Held { at: Moment { op, now: self.now.cast_signed() }, is_answer };
        self.now += 1;
        if let Err(stop) = self.meter.check() {
            self.standing = Standing::Unknown(stop);
            return Ok(self.standing.clone());
        }
        if let Some(held) = &mut self.held {
            held.push(event);
        }
        if matches!(self.judge, Judge::None) {
            self.decide(stream, false)?;
        } else if self.turns_out(stream, event) {
            match self.spec.filter(|_| self.held.is_some()) {
                Some(kind) => self.begin(stream, kind)?,
                None => self.standing = Standing::Unknown(Stop::Forgotten),
            }
        } else if let Err(error) = self.tell(stream, event) {
            self.decide_again(stream, error)?;
        }
        let whole = matches!(self.judge, Judge::None | Judge::Recheck(_));
        if stream.len() >= ROWS && !whole && self.standing.is_fine() {
            self.let_go(stream);
        }
        Ok(self.standing.clone())
    }

    /// Uses a pause in the stream.
    pub(super) fn rest(&mut self, stream: &mut HistoryBuilder) {
        let early = self.tells_early();
        let Judge::Recheck(recheck) = &mut self.judge else { return };
        if early && recheck.has_rested() {
            // The reason why a model does not apply is reported at the end.
            if let Ok(found) = stream.lend(|history| recheck.judge(history)) {
                self.found(found);
            }
        }
    }

    /// Handles the end of the stream.
    pub(super) fn conclude(&mut self, stream: &mut HistoryBuilder) -> Result<(), OnlineError> {
        if matches!(self.judge, Judge::None) {
            self.decide(stream, true)?;
        }
        if !self.standing.is_fine() {
            return Ok(());
        }
        let unique = self.goes_by_time() || self.is_unique();
        if let Some(violation) = self.doubt.take_if(|_| unique) {
            self.standing = Standing::Violated(violation);
            return Ok(());
        }
        match &mut self.judge {
            Judge::Recheck(recheck) => {
                let found = stream.lend(|history| {
                    // The first event that proves it, if there is one.
                    let found = if unique { recheck.judge(history)? } else { Found::Nothing };
                    match found {
                        Found::Nothing if !unique || recheck.needs_the_end(history) => {
                            recheck.finish(history)
                        }
                        found => Ok(found),
                    }
                })?;
                match found {
                    Found::Violated { event, prefix } => {
                        self.standing = Standing::Violated(event.violation(prefix));
                    }
                    found => self.found(found),
                }
            }
            // No operation has written the awaited value.
            Judge::Sessions(sessions, _) if sessions.waiting() > 0 => {
                let (operation, event) = self.last;
                let prefix = if self.gone == 0 { stream.clone().finish().ok().map(Arc::new) } else { None };
                self.standing = Standing::Violated(Violation { operation, event, prefix });
            }
            _ => {}
        }
        Ok(())
    }

    /// Chooses the data type, if the events so far reveal it or `last` says that no more will come.
    fn decide(&mut self, stream: &mut HistoryBuilder, last: bool) -> Result<(), OnlineError> {
        let held = self.held.as_ref().map_or(0, Vec::len);
        let (model, options) = (self.model, &self.options);
        let kind = stream.lend(|history| {
            let kind: SpecKind = options.spec.map_or_else(|| infer(history), Ok)?;
            let named = options.spec.is_some() || history.declared_spec().is_some();
            let known = match kind {
                SpecKind::AppendList => content_is_known(history) || held > ROWS,
                _ => named || history.ops().any(|op| tells(history, op)) || held > HELD,
            };
            match data_type(history, model, options) {
                // The second writer's write may fail yet.
                Err(CheckError::NotOneWriter(_)) if !last => Ok(None),
                kind if known || last => kind.map(Some),
                _ => Ok(None),
            }
        })?;
        kind.map_or(Ok(()), |kind| self.begin(stream, kind))
    }

    /// An operation does not fit the data type of the earlier ones. Perhaps all of them fit another type.
    fn decide_again(&mut self, stream: &mut HistoryBuilder, error: OnlineError) -> Result<(), OnlineError> {
        if self.held.is_none() || !matches!(error, OnlineError::Check(CheckError::Spec(_))) {
            return Err(error);
        }
        let (model, options) = (self.model, &self.options);
        match stream.lend(|history| data_type(history, model, options))? {
            kind if Some(kind) == self.spec => Err(error),
            kind => self.begin(stream, kind),
        }
    }

    /// Whether an event is the first to show that the checker, which keeps no history, cannot continue.
    fn turns_out(&self, stream: &mut HistoryBuilder, event: Held) -> bool {
        let Some(kind) = self.spec.filter(|&kind| self.model == Model::Linearizable && may_need_all(kind))
        else {
            return false;
        };
        let lists = kind == SpecKind::MultiRegister && !self.lists;
        let op = event.at.op;
        stream.lend(|history| lists && appends(history, op) || !self.whole && needs_all(history, kind, op))
    }

    /// Starts the checker for a data type, and gives it all events so far.
    fn begin(&mut self, stream: &mut HistoryBuilder, kind: SpecKind) -> Result<(), OnlineError> {
        (self.spec, self.written, self.doubt) = (Some(kind), Written::default(), None);
        let lists = kind == SpecKind::MultiRegister;
        (self.whole, self.lists) = stream.lend(|history| {
            let any = |shows: &dyn Fn(OpId) -> bool| history.ops().any(shows);
            let whole = may_need_all(kind) && any(&|op| needs_all(history, kind, op));
            (whole, lists && any(&|op| appends(history, op)))
        });
        // The state after a named call may depend on its answer, so the call cannot take effect before the answer has come.
        self.whole |= kind.definition().is_some();
        // Which value comes first is known only when all values are known.
        let whole = self.whole || matches!(kind, SpecKind::PriorityBag | SpecKind::GrowingIds);
        // A prefix need not show that there are lists.
        let is_level = self.lists && !self.model.is_replicated();
        let level = if is_level { stream.lend(|history| level_of(history, self.model)) } else { None };
        self.judge = match level.map_or(self.model, Model::Isolation) {
            Model::Linearizable if !whole => Judge::Stream(linearizable(kind)),
            model => {
                let recheck = Box::new(Recheck::new(model, kind, self.options.clone()));
                let has_registers = matches!(kind, SpecKind::Register | SpecKind::Custom);
                match Sessions::new(model).filter(|_| has_registers) {
                    Some(sessions) => Judge::Sessions(Box::new(sessions), Some(recheck)),
                    None => Judge::Recheck(recheck),
                }
            }
        };
        let events = self.held.take().unwrap_or_default();
        for &event in &events {
            if self.standing.is_fine() {
                self.tell(stream, event)?;
            }
        }
        let named = self.options.spec.is_some() || stream.spec().is_some();
        let is_settled = self.whole && (self.lists || !lists);
        self.held = Some(events).filter(|_| !named || may_need_all(kind) && !is_settled);
        Ok(())
    }

    /// Passes an event to the checker.
    fn tell(&mut self, stream: &mut HistoryBuilder, Held { at, is_answer }: Held) -> Result<(), OnlineError> {
        let (id, place) = (self.id(at.op), at.now.cast_unsigned());
        self.last = (id, place);
        if self.spec == Some(SpecKind::Register) && !self.model.needs_times() {
            let written = &mut self.written;
            stream.lend(|history| {
                fits(history, at.op)?;
                written.event(history, at.op, is_answer);
                Ok::<_, CheckError>(())
            })?;
        }
        // Checks of a prefix may not report this.
        if let (Judge::Recheck(_), Some(kind)) = (&self.judge, self.spec) {
            stream.lend(|history| has(history, kind, at.op))?;
        }
        let (early, parts) = (self.tells_early(), if self.is_certain() { 16 } else { 1 });
        let (meter, doubted, repeats) = (&self.meter, self.doubt.is_some(), self.written.repeats());
        match &mut self.judge {
            Judge::None => {}
            Judge::Stream(engine) => {
                let step = stream.lend(|history| {
                    if is_answer {
                        engine.answer(history, at, meter)
                    } else {
                        engine.call(history, at, meter).map(|()| Ok(Step::Fine))
                    }
                });
                match step.map_err(CheckError::from)? {
                    Ok(Step::Fine) => {}
                    Ok(Step::Violated) => self.violated(stream, id, place),
                    Err(stop) => self.standing = Standing::Unknown(stop),
                }
            }
            Judge::Sessions(sessions, all) => {
                let step = stream.lend(|history| {
                    if let Some(all) = all {
                        all.note(history, at.op, id, place, is_answer);
                    }
                    match doubted {
                        // All that matters is whether a value is written again.
                        true => Ok(if repeats { Deed::Lost } else { Deed::Fine }),
                        false => sessions.event(history, at.op, is_answer, meter),
                    }
                });
                let prefers = all.is_some() && !doubted && sessions.prefers_a_check();
                match step {
                    Ok(Deed::Fine | Deed::Waits) if prefers => self.take_over(stream)?,
                    Ok(Deed::Fine | Deed::Waits) => {}
                    // It may have been read from the other write.
                    Ok(Deed::Violated) if repeats => self.take_over(stream)?,
                    Ok(Deed::Violated) => self.violated(stream, id, place),
                    Ok(Deed::Lost) => self.take_over(stream)?,
                    Err(stop) => self.standing = Standing::Unknown(stop),
                }
            }
            Judge::Recheck(recheck) => {
                let found = stream.lend(|history| {
                    recheck.note(history, at.op, id, place, is_answer);
                    // A history is checked again when it has grown by its length divided by `parts`.
                    if early && recheck.has_grown(parts) {
                        recheck.judge(history)
                    } else {
                        Ok(Found::Nothing)
                    }
                })?;
                self.found(found);
            }
        }
        Ok(())
    }

    /// Whether a prefix is checked as strictly as the whole. A read of a safe register that overlaps a write may return any value
    /// that is ever written, including later ones.
    fn goes_by_time(&self) -> bool {
        self.model.needs_times() && self.model != Model::Safe
    }

    /// Whether unique values matter here, and so far each value was written once and the initial value never.
    fn is_unique(&self) -> bool {
        self.spec == Some(SpecKind::Register) && !self.model.needs_times() && !self.written.repeats()
    }

    /// Whether a violation of the events so far is also a violation of every continuation.
    fn is_certain(&self) -> bool {
        self.goes_by_time() || self.unique && self.is_unique()
    }

    /// Whether it is worth checking the history so far for a violation.
    fn tells_early(&self) -> bool {
        // A level that respects real time is violated by a prefix as by the whole, because no operation reads from one that
        // begins after its own end.
        let timed = matches!(self.model, Model::Isolation(level) if level.needs_times());
        // After a read of a list, but no append, it is not known yet that there are lists.
        let lists = self.spec != Some(SpecKind::MultiRegister) || self.lists;
        let whole = self.whole && self.model == Model::Linearizable && lists;
        (self.spec == Some(SpecKind::Register) || timed || whole) && self.doubt.is_none()
    }

    /// An event proves a violation.
    fn violated(&mut self, stream: &HistoryBuilder, operation: u64, event: u64) {
        // Waiting operations would be mistaken for the violation.
        let waits = matches!(&self.judge, Judge::Sessions(sessions, _) if sessions.waiting() > 0);
        let whole = || stream.clone().finish().ok().map(Arc::new);
        let prefix = if self.gone == 0 && !waits { whole() } else { None };
        self.take(Violation { operation, event, prefix });
    }

    fn take(&mut self, violation: Violation) {
        if self.is_certain() {
            self.standing = Standing::Violated(violation);
        } else {
            self.doubt = Some(violation);
        }
    }

    fn found(&mut self, found: Found) {
        match found {
            Found::Nothing => {}
            Found::Stop(stop) => self.standing = Standing::Unknown(stop),
            Found::Violated { event, prefix } => self.take(event.violation(prefix)),
        }
    }

    /// Switches to checking the whole history, because values repeat or there is a cas.
    fn take_over(&mut self, stream: &mut HistoryBuilder) -> Result<(), OnlineError> {
        let Judge::Sessions(_, all) = &mut self.judge else { return Ok(()) };
        let Some(mut recheck) = all.take() else {
            self.standing = Standing::Unknown(Stop::Forgotten);
            return Ok(());
        };
        self.doubt = None;
        let found = stream.lend(|history| recheck.judge(history));
        self.judge = Judge::Recheck(recheck);
        self.found(found?);
        Ok(())
    }

    /// The id of an operation among all operations of the stream.
    fn id(&self, op: OpId) -> u64 {
        self.carried.get(op.index()).copied().unwrap_or(self.gone + u64::from(op.0))
    }

    /// Drops the answered operations.
    fn let_go(&mut self, stream: &mut HistoryBuilder) {
        if let Judge::Sessions(_, all) = &mut self.judge {
            *all = None;
        }
        self.held = None;
        let before = stream.len() as u64;
        let kept = stream.forget_answered();
        self.carried = kept.into_iter().map(|op| self.id(op)).collect();
        self.gone += before - self.carried.len() as u64;
    }
}
