//! Models that need the history so far: it is kept, and checked again as it grows.
//!
//! # Algorithm
//! The history so far is checked when it has grown enough, and when the stream pauses. Once it is violated, bisection finds the
//! first event whose prefix is violated. At the end of the stream, the whole history is checked.
//!
//! Models that use program order alone let a read return a value whose write is recorded later. So a read waits if no operation
//! has begun to write its value. Its process waits with it, and so does every operation that reads from a waiting one:
//!
//! ```text
//!     P0  ├─W(x)1─┤ ├─R(y)7─┤ ├─W(x)2─┤        R(y)7 waits for a write, and W(x)2 behind it,
//!     P1  ├─R(x)1─┤               ├─R(x)2─┤    and R(x)2 for W(x)2
//!                                             checked: W(x)1, R(x)1
//! ```
//!
//! # Correctness
//! Let each value be written once to a key, and the initial value never. The operations that do not wait are closed under program
//! order and reads-from. If the whole satisfies the model, so does such a part: the views, visible sets and arbitrations of the
//! whole, restricted to the part, are those of the part. So a violation of a part is a violation of every continuation, and a
//! violated prefix stays violated as it grows, as bisection requires. Models that use real time let no read wait, and cut off a
//! prefix by time. For them the same follows for any values.
//!
//! # Complexity
//! Memory: the history. Time: about twenty checks of the history, if the stream does not pause.

use super::status::Violation;
use super::written::written;
use crate::engine::{CheckError, Options, check_for, violates_briefly};
use crate::history::{Function, History, KeyId, NEVER, OpId, Outcome, Value};
use crate::limits::{Meter, Purpose, Stop};
use crate::model::Model;
use crate::spec::{SpecKind, one_writer};
use crate::verdict::Verdict;
use rustc_hash::{FxHashMap, FxHashSet};
use std::sync::Arc;
use std::time::{Duration, Instant};

/// The history is checked after each event, up to this many events.
const SHORT: usize = 64;

/// The result of a check.
#[derive(Debug)]
pub(super) enum Found {
    /// No violation.
    Nothing,
    /// The first event whose prefix is violated, and that prefix, unless operations in it waited.
    Violated { event: Event, prefix: Option<Box<History>> },
    /// A limit was reached.
    Stop(Stop),
}

/// An event that may prove something.
#[derive(Clone, Copy, Default, Debug)]
pub(super) struct Event {
    /// The id of its operation among all operations of the stream.
    pub(super) operation: u64,
    /// Its place among all events.
    pub(super) place: u64,
    /// The latest moment of the history then.
    until: i64,
}

impl Event {
    /// The violation that it proves.
    pub(super) fn violation(self, prefix: Option<Box<History>>) -> Violation {
        let prefix = prefix.map(|prefix| Arc::new(*prefix));
        Violation { operation: self.operation, event: self.place, prefix }
    }
}

/// See the module.
#[derive(Debug)]
pub(super) struct Recheck {
    model: Model,
    spec: SpecKind,
    options: Options,
    /// The answers, and the calls of writes, because other operations may wait for such a call.
    events: Vec<Event>,
    /// The latest moment that was recorded.
    latest: i64,
    /// How many of the events have been checked.
    judged: usize,
    /// When the last check ended, and how long it took.
    last: Option<(Instant, Duration)>,
    /// The model did not apply to a prefix.
    inapplicable: bool,
}

impl Recheck {
    /// A checker without any events.
    pub(super) fn new(model: Model, spec: SpecKind, options: Options) -> Self {
        let (events, last) = (Vec::new(), None);
        Self { model, spec, options, events, latest: -1, judged: 0, last, inapplicable: false }
    }

    /// Remembers an event.
    pub(super) fn note(&mut self, history: &History, op: OpId, operation: u64, place: u64, is_answer: bool) {
        let moment = if is_answer { history.end(op) } else { history.start(op) };
        if moment != NEVER {
            self.latest = self.latest.max(moment);
        }
        if is_answer || written(history, op).is_some() {
            self.events.push(Event { operation, place, until: self.latest });
        }
    }

    /// Whether the history is short, or has grown by its length divided by `parts` since the last check.
    pub(super) fn has_grown(&self, parts: usize) -> bool {
        let enough = if self.judged < SHORT { 0 } else { self.judged / parts };
        self.events.len() - self.judged > enough
    }

    /// Whether there are new events, and the time since the last check is at least as long as that check took.
    pub(super) fn has_rested(&self) -> bool {
        self.judged < self.events.len() && self.last.is_none_or(|(ended, took)| ended.elapsed() > took)
    }

    /// Checks all operations so far, except the waiting ones.
    ///
    /// # Errors
    /// If the model does not apply to it.
    pub(super) fn judge(&mut self, history: &History) -> Result<Found, CheckError> {
        let begin = Instant::now();
        let found = match self.search(history) {
            // The second writer's write may still fail. This is decided at the end.
            Err(CheckError::NotOneWriter(_)) => {
                (self.judged, self.inapplicable) = (self.events.len(), true);
                Ok(Found::Nothing)
            }
            found => found,
        };
        self.last = Some((Instant::now(), begin.elapsed()));
        found
    }

    /// The final check at the end of the stream. It includes the waiting operations.
    ///
    /// # Errors
    /// If the model does not apply to the history.
    pub(super) fn finish(&self, history: &History) -> Result<Found, CheckError> {
        let whole = history.subset(&history.ops().collect::<Vec<_>>(), &[]);
        Ok(match self.violates(&whole)? {
            Ok(false) => Found::Nothing,
            Ok(true) => {
                let event = self.events.last().copied().unwrap_or_default();
                Found::Violated { event, prefix: Some(Box::new(whole)) }
            }
            Err(stop) => Found::Stop(stop),
        })
    }

    /// Whether the final check may find something that no check of a prefix has found.
    pub(super) fn needs_the_end(&self, history: &History) -> bool {
        self.inapplicable || self.waiting(history) > 0
    }

    /// How many operations wait for the write of a value.
    pub(super) fn waiting(&self, history: &History) -> usize {
        if self.waits() { history.len() - judgeable(history).len() } else { 0 }
    }

    fn search(&mut self, history: &History) -> Result<Found, CheckError> {
        let (mut fine, mut broken) = (self.judged, self.events.len());
        if fine == broken {
            return Ok(Found::Nothing);
        }
        match self.prefix(history, broken)?.0 {
            Err(stop) => return Ok(Found::Stop(stop)),
            Ok(false) => {
                self.judged = broken;
                return Ok(Found::Nothing);
            }
            Ok(true) => {}
        }
        // The prefix of `fine` events is not violated, and the prefix of `broken` events is.
        while broken - fine > 1 {
            let middle = fine.midpoint(broken);
            match self.prefix(history, middle)?.0 {
                Err(stop) => return Ok(Found::Stop(stop)),
                Ok(true) => broken = middle,
                Ok(false) => fine = middle,
            }
        }
        Ok(match self.prefix(history, broken)? {
            (Ok(true), prefix) => {
                Found::Violated { event: self.events[broken - 1], prefix: prefix.map(Box::new) }
            }
            (Err(stop), _) => Found::Stop(stop),
            (Ok(false), _) => Found::Nothing,
        })
    }

    /// Whether the prefix of this many events is violated, without the operations that wait then. Also returns that prefix, if
    /// none waits.
    fn prefix(
        &self,
        history: &History,
        events: usize,
    ) -> Result<(Result<bool, Stop>, Option<History>), CheckError> {
        let prefix = self.first_events(history, events);
        let judged = if self.waits() { judgeable(&prefix) } else { prefix.ops().collect() };
        let whole = judged.len() == prefix.len();
        // A part has its own ids.
        let prefix = if whole { prefix } else { prefix.subset(&judged, &[]) };
        let violated = self.violates(&prefix)?;
        Ok((violated, whole.then_some(prefix)))
    }

    /// The history as it was after the event at this place among all events.
    pub(super) fn up_to(&self, history: &History, place: u64) -> History {
        self.first_events(history, self.events.partition_point(|event| event.place <= place))
    }

    fn first_events(&self, history: &History, events: usize) -> History {
        let until = events.checked_sub(1).map_or(-1, |last| self.events[last].until);
        let begun: Vec<OpId> = history.ops().filter(|&op| history.start(op) <= until).collect();
        let open: Vec<OpId> =
            begun.iter().copied().filter(|&op| answered_after(history, op, until)).collect();
        history.subset(&begun, &open)
    }

    /// Whether operations may wait for what is recorded later.
    fn waits(&self) -> bool {
        self.spec == SpecKind::Register && !self.model.needs_times()
    }

    fn violates(&self, history: &History) -> Result<Result<bool, Stop>, CheckError> {
        if self.model.is_one_writer() {
            one_writer(history)?;
        }
        let meter = Meter::start(&self.options.limits);
        if let (Some(violated), _) =
            violates_briefly(history, self.model, self.spec, &self.options, Purpose::VERDICT)
        {
            return Ok(Ok(violated));
        }

        let limits = meter.rest_of(&self.options.limits);
        let options = Options { spec: Some(self.spec), limits, ..self.options.clone() };
        Ok(match check_for(Purpose::VERDICT, history, self.model, &options)?.verdict {
            Verdict::Consistent(_) => Ok(false),
            Verdict::Violated(_) => Ok(true),
            Verdict::Unknown(unknown) => Err(unknown.reason),
        })
    }
}

/// Whether an operation that had begun by `until` was answered later, or never.
fn answered_after(history: &History, op: OpId, until: i64) -> bool {
    history.outcome(op) != Outcome::Info && history.end(op) > until
}

/// The operations that do not wait for the write of a value.
///
/// # Complexity
/// Linear for each round of waiting. The number of rounds is at most the number of processes and operations of unknown outcome.
pub(super) fn judgeable(history: &History) -> Vec<OpId> {
    let mut orders: Vec<Vec<OpId>> = vec![Vec::new(); history.process_count()];
    for op in history.ops() {
        orders[history.process(op).index()].push(op);
    }
    let mut writers: FxHashMap<(u32, Value), usize> = FxHashMap::default();
    for write in history.ops().filter_map(|op| writes(history, op)) {
        *writers.entry(write).or_default() += 1;
    }
    let mut waits = FxHashSet::default();
    loop {
        let mut cut = Vec::new();
        for order in &mut orders {
            // An operation of unknown outcome has no successor.
            cut.extend(order.extract_if(.., |op| {
                history.outcome(*op) == Outcome::Info && is_unsourced(history, &writers, *op)
            }));
            if let Some(first) = order.iter().position(|&op| is_unsourced(history, &writers, op)) {
                cut.extend(order.drain(first..));
            }
        }
        if cut.is_empty() {
            return history.ops().filter(|op| !waits.contains(op)).collect();
        }
        for op in cut {
            waits.insert(op);
            if let Some(count) = writes(history, op).and_then(|write| writers.get_mut(&write)) {
                *count -= 1;
            }
        }
    }
}

/// Whether an operation can only have read a value that is neither the initial one nor written by another operation.
fn is_unsourced(history: &History, writers: &FxHashMap<(u32, Value), usize>, op: OpId) -> bool {
    let Some((key, value)) = reads(history, op) else { return false };
    let own = usize::from(writes(history, op) == Some((key, value)));
    writers.get(&(key, value)).is_none_or(|&count| count <= own) && history.initial(KeyId(key)) != value
}

/// The key and value that an operation may have written.
fn writes(history: &History, op: OpId) -> Option<(u32, Value)> {
    let effective = history.outcome(op) != Outcome::Fail && history.answer(op) != Some(false);
    written(history, op).filter(|_| effective)
}

/// The key and value that an operation has read, if it took effect.
fn reads(history: &History, op: OpId) -> Option<(u32, Value)> {
    let swapped = history.answer(op) != Some(false);
    let has_read = match (history.function(op), history.outcome(op)) {
        (Function::Read, Outcome::Ok) => true,
        (Function::Cas, Outcome::Ok | Outcome::Info) => swapped,
        _ => false,
    };
    let micro = history.micros(op).next().filter(|micro| has_read && micro.value.is_known())?;
    Some((micro.key()?.0, micro.value))
}
