//! Checks the prefixes of a growing history with the batch engine.
//!
//! # Algorithm
//! The history so far is checked when it has doubled, when the stream pauses, and at the end. Once it is
//! violated, a search finds the first violated prefix. It begins where the refutation points, and goes on by
//! bisection.
//!
//! A prefix can be far harder than the whole, in which a later event may show the violation plainly. So only
//! the check at the end may take any number of steps. The others have an [`Allowance`], and prove nothing if
//! they exceed it.
//!
//! # Complexity
//! About three checks of the history, if the stream does not pause.

use crate::engine::{CheckError, Options, Request, check, violates_briefly};
use crate::history::{History, NEVER};
use crate::limits::{Allowance, Meter, Purpose, Stop};
use crate::model::Model;
use crate::spec::{SpecKind, one_writer};
use crate::verdict::Decision;
use std::time::Instant;

/// A history is checked after each event, up to this size.
const SHORT: usize = 64;

/// Up to this many operations, a check costs less than a refutation could save.
const FEW_OPERATIONS: usize = 1 << 10;

/// The allowance of a prefix, besides one look for each operation.
const LOOKS: usize = 500;

/// After a check, pauses are ignored for this many times as long as it took.
const REST: u32 = 4;

/// The search for an earlier event than a refutation names may check this many operations, and the history
/// twice more.
const NARROWING: usize = 1 << 17;

/// The prefixes of a history, by their number of events.
pub(super) trait Prefixes {
    /// The number of events so far.
    fn events(&self) -> u64;

    /// A measure of the work that a check of them takes.
    fn size(&self) -> usize;

    fn prefix(&self, events: u64) -> History;

    /// The number of events up to an instant of a prefix.
    fn events_until(&self, instant: i64) -> u64;
}

/// Why a history is checked.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Occasion {
    /// It may have grown enough.
    Growth,
    Pause,
    /// The caller needs whatever a bounded check can find.
    Demand,
    End,
}

/// The result of a check.
pub(super) enum Batch {
    /// No violation was found.
    Nothing,
    /// The shortest prefix that is known to be violated has this many events.
    Violated(u64),
    Stop(Stop),
}

/// The verdict on one prefix.
enum Probe {
    Holds,
    /// With the last instant that the refutation needs, if it tells.
    Fails(Option<i64>),
    /// It needs more than a prefix is worth.
    Open,
    Stop(Stop),
}

/// See the module.
#[derive(Debug)]
pub(super) struct Batches {
    model: Model,
    options: Options,
    spec: SpecKind,
    /// This many events are known to show no violation.
    fine: u64,
    /// The size at the last check.
    tried: usize,
    /// The factor of the allowance in a pause. It doubles whenever that was too small.
    patience: usize,
    rests_until: Option<Instant>,
}

impl Batches {
    pub(super) fn new(model: Model, spec: SpecKind, options: Options) -> Self {
        Self { model, options, spec, fine: 0, tried: 0, patience: 1, rests_until: None }
    }

    /// How many events are known to show no violation.
    pub(super) fn fine(&self) -> u64 {
        self.fine
    }

    /// Records that a history of this size needs no check.
    pub(super) fn pass(&mut self, events: u64, size: usize) {
        self.fine = events;
        self.tried = size;
    }

    /// Whether an occasion calls for a check.
    pub(super) fn is_due(&self, occasion: Occasion, events: u64, size: usize) -> bool {
        self.fine < events
            && match occasion {
                Occasion::Growth if self.tried < SHORT => size > self.tried,
                Occasion::Growth => size >= 2 * self.tried,
                Occasion::Pause => self.rests_until.is_none_or(|until| Instant::now() >= until),
                Occasion::Demand | Occasion::End => true,
            }
    }

    /// Checks the history so far, if that is due. `meter` has the time that is left.
    ///
    /// # Errors
    /// If the model does not apply to it.
    pub(super) fn check(
        &mut self,
        occasion: Occasion,
        prefixes: &dyn Prefixes,
        meter: &Meter,
    ) -> Result<Batch, CheckError> {
        let events = prefixes.events();
        if !self.is_due(occasion, events, prefixes.size()) {
            return Ok(Batch::Nothing);
        }
        let begin = Instant::now();
        self.tried = prefixes.size();

        let shares = match occasion {
            Occasion::Growth | Occasion::Demand => Some(1),
            Occasion::Pause => Some(self.patience),
            Occasion::End => None,
        };
        let probe = self.probe(&prefixes.prefix(events), shares, meter);
        self.rests_until = Some(Instant::now() + REST * begin.elapsed());

        match probe? {
            Probe::Holds => self.fine = events,
            Probe::Open if occasion == Occasion::Pause => self.patience = self.patience.saturating_mul(2),
            Probe::Open => {}
            Probe::Stop(stop) => return Ok(Batch::Stop(stop)),
            Probe::Fails(instant) => {
                let guess = instant.map(|instant| prefixes.events_until(instant));
                return Ok(Batch::Violated(self.narrow(prefixes, guess, meter)));
            }
        }
        Ok(Batch::Nothing)
    }

    /// Checks a complete history, which counts as one event.
    ///
    /// # Errors
    /// If the model does not apply to it.
    pub(super) fn check_whole(&self, history: &History, meter: &Meter) -> Result<Batch, CheckError> {
        Ok(match self.probe(history, None, meter)? {
            Probe::Holds | Probe::Open => Batch::Nothing,
            Probe::Fails(_) => Batch::Violated(1),
            Probe::Stop(stop) => Batch::Stop(stop),
        })
    }

    /// The length of the shortest violated prefix that bounded checks can find, if the history so far is
    /// violated.
    fn narrow(&self, prefixes: &dyn Prefixes, guess: Option<u64>, meter: &Meter) -> u64 {
        let mut fine = self.fine;
        let mut violated = prefixes.events();
        let mut distances =
            std::iter::successors(Some(0_u64), |distance| distance.checked_mul(4)?.checked_add(1));
        let mut work_left = NARROWING + 2 * prefixes.size();

        while violated - fine > 1 {
            let is_close = guess.is_some_and(|guess| violated <= guess);
            if is_close && work_left == 0 {
                break;
            }

            let before_guess = distances.by_ref().map_while(|distance| guess?.checked_sub(distance));
            let near = before_guess.take_while(|&events| events > fine).find(|&events| events < violated);
            let events = near.unwrap_or(fine.midpoint(violated));

            let prefix = prefixes.prefix(events);
            work_left = work_left.saturating_sub(prefix.len());
            match self.probe(&prefix, Some(1), meter) {
                Ok(Probe::Fails(_)) => violated = events,
                Ok(Probe::Holds) => fine = events,
                Ok(Probe::Open | Probe::Stop(_)) | Err(_) => break,
            }
        }
        violated
    }

    /// The verdict within so many shares of the allowance, or without a bound.
    fn probe(&self, history: &History, shares: Option<usize>, meter: &Meter) -> Result<Probe, CheckError> {
        let Some(shares) = shares else { return self.decide(history, meter) };

        let looks = i64::try_from((LOOKS + history.len()).saturating_mul(shares)).unwrap_or(i64::MAX);
        let allowance = Allowance::new(looks).alone();
        let probe = allowance.during(|| self.decide(history, meter))?;

        // The caller may have an allowance too, which must count this work.
        let stop = (allowance.left()..=looks).try_for_each(|_| meter.check()).err();
        Ok(match (probe, stop) {
            (Probe::Stop(_), Some(stop)) => Probe::Stop(stop),
            (Probe::Stop(_), None) => Probe::Open,
            (probe, _) => probe,
        })
    }

    fn decide(&self, history: &History, meter: &Meter) -> Result<Probe, CheckError> {
        if self.model.is_one_writer() {
            one_writer(history)?;
        }
        let limits = meter.rest_of(&self.options.limits);
        let options = Options { spec: Some(self.spec), limits, ..self.options.clone() };

        if history.len() <= FEW_OPERATIONS
            && let (Some(is_violated), _) =
                violates_briefly(history, self.model, self.spec, &options, Purpose::VERDICT)
        {
            return Ok(if is_violated { Probe::Fails(None) } else { Probe::Holds });
        }

        Ok(match check(history, self.model, Request::new(&options, Purpose::VERDICT))?.verdict {
            Decision::Consistent(_) => Probe::Holds,
            Decision::Violated(refutation) => {
                let ends = refutation.named().into_iter().map(|op| history.end(op));
                Probe::Fails(ends.filter(|&end| end != NEVER).max())
            }
            Decision::Unknown(unknown) => Probe::Stop(unknown.reason),
        })
    }
}
