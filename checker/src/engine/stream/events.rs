//! Passes each event to the right checkers, and acts on their results.

use super::batches::Occasion;
use super::kinds::{appends, data_type, fits, has, may_need_all, needs_all, tells};
use super::linearizable::Linearizable;
use super::recheck::Recheck;
use super::status::{Found, Moment, Unexplained};
use super::window::{Checked, Window};
use super::written::Written;
use super::{Judge, Online, OnlineError, StreamStatus, Violation};
use crate::engine::CheckError;
use crate::history::{Function, HistoryBuilder, OpId};
use crate::isolation::level_of;
use crate::limits::{Meter, Stop};
use crate::model::Model;
use crate::spec::{SpecKind, content_is_known, infer};
use std::sync::Arc;

/// Up to this many events whose functions fit several data types are held back, until an event reveals the type.
const HELD: usize = 256;

/// Where a prefix can only raise a doubt, it may still need a long search. Beyond this many events, only a
/// pause is worth that.
const DOUBTED: u64 = 1 << 11;

/// A check of a window: at once, or if a pause allows it.
type WindowCheck = fn(&mut Window, &Meter) -> Result<Checked, Stop>;

impl Online {
    pub(super) fn event(
        &mut self,
        stream: &mut HistoryBuilder,
        op: OpId,
        is_answer: bool,
    ) -> Result<StreamStatus, OnlineError> {
        if !self.status.is_fine() {
            return Ok(self.status.clone());
        }
        let event = Moment { op, id: self.id(op), now: self.now.cast_signed(), is_answer };
        self.now += 1;
        if let Err(stop) = self.meter.check() {
            self.status = StreamStatus::Unknown(stop);
            return Ok(self.status.clone());
        }
        if let Some(held) = &mut self.held {
            held.push(event);
        }
        if matches!(self.judge, Judge::None) {
            self.decide(stream, false)?;
        } else if self.turns_out(stream, event) {
            match self.spec.filter(|_| self.held.is_some()) {
                Some(kind) => self.begin(stream, kind)?,
                None => self.give_up(Stop::Forgotten, stream, event),
            }
        } else if let Err(error) = self.tell(stream, event) {
            self.decide_again(stream, error)?;
        }
        let whole = matches!(self.judge, Judge::None | Judge::Recheck(_));
        if stream.len() >= self.capacity() && !whole && self.status.is_fine() {
            self.let_go(stream);
        }
        Ok(self.status.clone())
    }

    /// Uses a pause in the stream.
    pub(super) fn rest(&mut self, stream: &mut HistoryBuilder) {
        self.check_window(stream, Window::check_in_pause);
        self.check_batch(stream, Occasion::Pause);
    }

    /// Checks the operations that are kept for batches, if that is due.
    pub(super) fn check_batch(&mut self, stream: &mut HistoryBuilder, occasion: Occasion) {
        let early = self.tells_early();
        let meter = &self.meter;
        let found = match &mut self.judge {
            Judge::Stream(linearizable) => {
                stream.lend(|history| linearizable.check_deferred(history, occasion, meter))
            }
            Judge::Recheck(recheck) if early => {
                stream.lend(|history| recheck.judge(history, occasion, meter))
            }
            _ => return,
        };
        // The reason why a model does not apply is reported at the end.
        if let Ok(found) = found {
            self.found(stream, found);
        }
    }

    /// Handles the end of the stream.
    pub(super) fn conclude(&mut self, stream: &mut HistoryBuilder) -> Result<(), OnlineError> {
        if matches!(self.judge, Judge::None) {
            self.decide(stream, true)?;
        }

        self.check_window(stream, Window::check);
        if matches!(self.judge, Judge::Window(_, None)) {
            return self.conclude_by_window(stream);
        }

        // A read of a failed write may have another source.
        if self.written.repeats() && matches!(&self.judge, Judge::Window(window, _) if window.waiting() > 0) {
            self.take_over(stream);
        }
        if !self.status.is_fine() {
            return Ok(());
        }
        let are_telling = self.are_prefixes_telling();
        if let Some(violation) = self.doubt.take_if(|_| are_telling) {
            self.status = StreamStatus::Violated(violation);
            return Ok(());
        }
        match &mut self.judge {
            Judge::Stream(linearizable) => {
                let found = stream
                    .lend(|history| linearizable.check_deferred(history, Occasion::End, &self.meter))?;
                self.found(stream, found);
            }
            Judge::Recheck(recheck) => {
                self.status =
                    stream.lend(|history| recheck.finish(history, are_telling, &self.meter))?.at_the_end();
            }
            // No operation has written the awaited value.
            Judge::Window(window, _) if window.waiting() > 0 => {
                let (operation, event) = self.last;
                let prefix = stream.clone().finish().ok().map(Arc::new);
                self.status = StreamStatus::Violated(Violation { operation, event, prefix });
            }
            _ => {}
        }
        Ok(())
    }

    /// Handles the end of a stream of which only the window is left.
    fn conclude_by_window(&mut self, stream: &mut HistoryBuilder) -> Result<(), OnlineError> {
        let (Judge::Window(window, _), StreamStatus::Fine) = (&mut self.judge, &self.status) else {
            return Ok(());
        };

        self.status = match window.finish(&self.written, &self.meter) {
            Ok(Checked::Fine) => StreamStatus::Fine,
            Ok(Checked::Violated { operation, event }) => {
                let prefix =
                    self.doubt.take().filter(|doubt| doubt.event == event).and_then(|doubt| doubt.prefix);
                StreamStatus::Violated(Violation { operation, event, prefix })
            }
            Ok(Checked::Forgotten) => {
                let mut recheck = Recheck::new(self.model, SpecKind::Register, self.options.clone());
                match stream.lend(|names| window.whole(names, &mut recheck)) {
                    Some(whole) => recheck
                        .finish(&whole, !self.written.repeats(), &self.meter)?
                        .without_prefix()
                        .at_the_end(),
                    None => StreamStatus::Unknown(Stop::Forgotten),
                }
            }
            Err(stop) => StreamStatus::Unknown(stop),
        };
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
                SpecKind::AppendList => content_is_known(history) || held > Self::ROWS,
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
    fn turns_out(&self, stream: &mut HistoryBuilder, event: Moment) -> bool {
        let Some(kind) = self.spec.filter(|&kind| self.model == Model::Linearizable && may_need_all(kind))
        else {
            return false;
        };
        let lists = kind == SpecKind::MultiRegister && !self.lists;
        let op = event.op;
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
            Model::Linearizable if !whole => {
                Judge::Stream(Box::new(Linearizable::new(kind, &self.options, self.steps)))
            }
            model => {
                let recheck = Box::new(Recheck::new(model, kind, self.options.clone()));
                match Window::new(model, &self.options.limits, self.rows)
                    .filter(|_| kind == SpecKind::Register)
                {
                    Some(window) => Judge::Window(Box::new(window), Some(recheck)),
                    None => Judge::Recheck(recheck),
                }
            }
        };
        self.shortcut = None;
        if matches!(self.judge, Judge::Window(..)) {
            self.shortcut = Some(Box::new(Linearizable::new(kind, &self.options, self.steps)));
        }

        let events = self.held.take().unwrap_or_default();
        for &event in &events {
            if self.status.is_fine() {
                self.tell(stream, event)?;
            }
        }
        let named = self.options.spec.is_some() || stream.spec().is_some();
        let is_settled = self.whole && (self.lists || !lists);
        self.held = Some(events).filter(|_| !named || may_need_all(kind) && !is_settled);
        Ok(())
    }

    /// Passes an event to the checker.
    fn tell(&mut self, stream: &mut HistoryBuilder, at: Moment) -> Result<(), OnlineError> {
        let Moment { id, is_answer, .. } = at;
        let place = at.now.cast_unsigned();
        self.last = (id, place);
        if matches!(self.judge, Judge::Window(..)) {
            let is_done = self.take_shortcut(stream, at);
            return if is_done { Ok(()) } else { self.tell_window(stream, at.op, is_answer) };
        }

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
        let early = self.tells_early() && self.is_prefix_worth_a_search();
        let meter = &self.meter;
        let found = match &mut self.judge {
            Judge::None | Judge::Window(..) => Found::Nothing,
            Judge::Stream(linearizable) => stream.lend(|history| linearizable.event(history, at, meter))?,
            Judge::Recheck(recheck) => stream.lend(|history| {
                recheck.note(history, at.op, id, place, is_answer);
                if early { recheck.judge(history, Occasion::Growth, meter) } else { Ok(Found::Nothing) }
            })?,
        };
        match found {
            Found::Stop(stop) if self.first_unchecked().is_none() => self.give_up(stop, stream, at),
            found => self.found(stream, found),
        }
        Ok(())
    }

    /// An event could not be checked.
    fn give_up(&mut self, stop: Stop, stream: &HistoryBuilder, at: Moment) {
        self.unexplained =
            Some(Unexplained { function: stream.function(at.op), event: at.now.cast_unsigned() });
        self.status = StreamStatus::Unknown(stop);
    }

    /// Passes an event to the shortcut, and ends that if it fails. Returns false if the window must get the
    /// event.
    fn take_shortcut(&mut self, stream: &mut HistoryBuilder, at: Moment) -> bool {
        let (Some(shortcut), Judge::Window(window, all)) = (&mut self.shortcut, &mut self.judge) else {
            return false;
        };
        let meter = &self.meter;

        let holds = stream.lend(|history| {
            let holds = shortcut.holds_after(history, at, meter) && window.skip(history, at.op, at.is_answer);
            if holds && let Some(all) = all {
                all.note(history, at.op, at.id, at.now.cast_unsigned(), at.is_answer);
            }
            holds
        });
        if holds {
            return true;
        }

        self.shortcut = None;
        let caught_up = stream.lend(|names| window.catch_up(names, &mut self.written, all.is_some(), meter));
        if let Err(stop) = caught_up {
            self.status = StreamStatus::Unknown(stop);
        }
        !self.status.is_fine()
    }

    /// Passes the last event to the window.
    fn tell_window(
        &mut self,
        stream: &mut HistoryBuilder,
        op: OpId,
        is_answer: bool,
    ) -> Result<(), OnlineError> {
        let was_certain = self.is_certain();
        let Judge::Window(window, all) = &mut self.judge else { return Ok(()) };
        let (id, place) = self.last;
        let has_all = all.is_some();

        let is_supported = stream.lend(|history| {
            fits(history, op)?;
            self.written.event(history, op, is_answer);
            if let Some(all) = all {
                all.note(history, op, id, place, is_answer);
            }

            // A window cannot pass a cas, so the whole history takes over while it can.
            let is_taken =
                window.push(history, op, is_answer, &self.written) && !(has_all && window.has_cas());
            // After a doubt, all that matters is whether a value is written again.
            Ok::<_, CheckError>(self.doubt.is_some() || is_taken)
        });

        // What the earlier events have proved stands, even if this one is an error or repeats a value.
        let ends_certainty = was_certain && (is_supported != Ok(true) || self.written.repeats());
        if (ends_certainty || is_supported == Ok(false))
            && let Some(violation) = self.violation_in_window(stream, Window::check)
        {
            if was_certain && violation.event < place || self.is_certain() {
                self.status = StreamStatus::Violated(violation);
                return Ok(());
            }
            self.doubt = Some(violation);
        }

        let is_supported = is_supported?;
        let needs_all = if self.doubt.is_some() { has_all && self.written.repeats() } else { !is_supported };
        if needs_all {
            self.take_over(stream);
        } else if matches!(&self.judge, Judge::Window(window, _) if window.is_due()) {
            self.check_window(stream, Window::check);
        }
        Ok(())
    }

    /// Checks the window, if there is one, and acts on the result.
    pub(super) fn check_window(&mut self, stream: &mut HistoryBuilder, check: WindowCheck) {
        let Some(violation) = self.violation_in_window(stream, check) else { return };

        // Where values repeat, a read may have had another source than the window chose.
        match &self.judge {
            Judge::Window(window, None) => match window.failure_stands(&self.written, &self.meter) {
                Ok(true) => self.take(violation),
                Ok(false) => {}
                Err(stop) => self.status = StreamStatus::Unknown(stop),
            },
            _ if self.written.repeats() => self.take_over(stream),
            _ => self.take(violation),
        }
    }

    fn violation_in_window(&mut self, stream: &mut HistoryBuilder, check: WindowCheck) -> Option<Violation> {
        let Judge::Window(window, all) = &mut self.judge else { return None };
        if self.doubt.is_some() || !self.status.is_fine() {
            return None;
        }

        match check(window, &self.meter) {
            Ok(Checked::Fine) => {}
            Ok(Checked::Violated { operation, event }) => {
                // Waiting operations would be mistaken for the violation.
                let all = all.as_ref().filter(|_| window.waiting_after(event + 1) == 0);
                let prefix = all.map(|all| Arc::new(stream.lend(|history| all.up_to(history, event))));
                return Some(Violation { operation, event, prefix });
            }
            Ok(Checked::Forgotten) => self.status = StreamStatus::Unknown(Stop::Forgotten),
            Err(stop) => self.status = StreamStatus::Unknown(stop),
        }
        None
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
    pub(super) fn is_certain(&self) -> bool {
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

    /// Whether a violated prefix is the verdict if the stream ends now.
    fn are_prefixes_telling(&self) -> bool {
        self.goes_by_time() || self.is_unique()
    }

    /// Whether a violation of the events so far may be the verdict, or they are few.
    fn is_prefix_worth_a_search(&self) -> bool {
        self.are_prefixes_telling() || self.now < DOUBTED
    }

    fn take(&mut self, violation: Violation) {
        if self.is_certain() {
            self.status = StreamStatus::Violated(violation);
        } else {
            self.doubt = Some(violation);
        }
    }

    fn found(&mut self, stream: &HistoryBuilder, found: Found) {
        match found {
            Found::Nothing => {}
            Found::Stop(stop) => self.status = StreamStatus::Unknown(stop),
            Found::Violated(mut violation) => {
                if matches!(self.judge, Judge::Stream(_)) && self.gone == 0 {
                    violation.prefix = stream.clone().finish().ok().map(Arc::new);
                }
                self.take(violation);
            }
        }
    }

    /// Switches to checking the whole history, because values repeat or there is a cas.
    fn take_over(&mut self, stream: &mut HistoryBuilder) {
        let (Judge::Window(_, all), StreamStatus::Fine) = (&mut self.judge, &self.status) else { return };
        let Some(recheck) = all.take() else {
            self.unexplained =
                self.unexplained().or(Some(Unexplained { function: Function::Write, event: self.last.1 }));
            self.status = StreamStatus::Unknown(Stop::Forgotten);
            return;
        };

        self.doubt = None;
        self.judge = Judge::Recheck(recheck);
        if self.is_prefix_worth_a_search() {
            self.check_batch(stream, Occasion::Demand);
        }
    }

    /// The id of an operation among all operations of the stream.
    fn id(&self, op: OpId) -> u64 {
        self.carried.get(op.index()).copied().unwrap_or(self.gone + u64::from(op.0))
    }

    /// Drops the answered operations.
    fn let_go(&mut self, stream: &mut HistoryBuilder) {
        if let Judge::Window(_, all) = &mut self.judge {
            *all = None;
        }
        self.held = None;
        let before = stream.len() as u64;
        let kept = stream.forget_answered();
        self.carried = kept.into_iter().map(|op| self.id(op)).collect();
        self.gone += before - self.carried.len() as u64;
    }
}
