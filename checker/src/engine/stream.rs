//! Checks a stream, and finds the first violation at the event that proves it.
//!
//! An [`Online`] follows a [`HistoryBuilder`] that receives calls and answers. Its reports stay true, whatever follows. At the
//! end of the stream, its result is the one that [`check`](super::check) gives for the whole history.
//!
//! **linearizable** (any data type), k-atomic, delta-atomic and regular use real time. A prefix, with its calls in flight counted
//! as of unknown outcome, is violated only if every longer history is. For these models, the first event whose prefix is violated
//! is reported. Where that event takes a long search, the report comes with a later one, or in a
//! [pause](Online::idle), and in a long stream it may name an event shortly after the first.
//!
//! The other models order operations by program order alone. There a write can explain a read that was recorded before it:
//!
//! ```text
//!     P0  ├─W(x)1─┤ ├─W(x)2─┤ ├─R(x)1─┤                so far: P0 reads what it has overwritten
//!     P1                                  ├─W(x)1─┤    now: it reads what P1 wrote
//! ```
//!
//! So their violations are reported at the end, unless the caller knows that each value is written once
//! ([`with_unique_values`](Online::with_unique_values)). Until then, a violation so far is only a [`doubt`](Online::doubt).
//! These models are checked in batches, so a report names the first event that proves it, but may come with a later one, or in a
//! [pause](Online::idle).
//!
//! # What is remembered
//! - **linearizable**: the calls in flight, and the states that the objects may be in (`linearizable`).
//!   Except for registers with unique values, also a compact log of the operations, for the case that the
//!   states become too many.
//! - **causal**, **causal-convergent**, **causal-weak**, **fifo** and the client-centric guarantees, where each value is written
//!   once to a key: the recent operations (`window`), and the values that were written (`written`).
//! - The other models, and values that repeat: the history (`recheck`). If the first repeat or cas comes after operations were
//!   dropped, the window goes on, and the history is built again from its journal if the verdict needs it.

mod batches;
mod events;
mod kinds;
mod linearizable;
mod recheck;
mod status;
mod values;
mod window;
mod written;

pub use status::{OnlineError, Step, StreamStatus, Token, Unexplained, Violation};

use super::Options;
use crate::history::{HistoryBuilder, OpId};
use crate::limits::Meter;
use crate::model::Model;
use crate::spec::SpecKind;
use batches::Occasion;
use linearizable::Linearizable;
use recheck::Recheck;
use status::Moment;
use window::Window;
use written::Written;

enum Judge {
    /// The data type is not known yet.
    None,
    Stream(Box<Linearizable>),
    /// The second checker takes over if values repeat. It is kept until operations are dropped.
    Window(Box<Window>, Option<Box<Recheck>>),
    Recheck(Box<Recheck>),
}

/// The checker of a stream; see the [module](self).
///
/// # Examples
/// ```
/// use tribunal_checker::engine::Options;
/// use tribunal_checker::engine::stream::{Online, StreamStatus};
/// use tribunal_checker::history::{Function, HistoryBuilder, Micro, Operation, Outcome, Response};
/// use tribunal_checker::model::Model;
///
/// let mut stream = HistoryBuilder::new();
/// let mut online = Online::new(Model::Linearizable, &Options::default())?;
/// let (x, one, two) = (stream.anonymous_key(), stream.int(1), stream.int(2));
/// let mut status = StreamStatus::Fine;
/// for (time, (function, value)) in (0..).zip([(Function::Write, one), (Function::Write, two), (Function::Read, one)]) {
///     let process = stream.process_int(time);
///     let micros = [Micro::new(function, x, value)];
///     let operation = Operation { start: Some(2 * time), ..Operation::new(process, function, &micros) };
///     let call = stream.invoke(&operation)?;
///     online.call(&mut stream, call)?;
///     let (outcome, values) = (Outcome::Ok, [Some(value)]);
///     let (time, line) = (2 * time + 1, 0);
///     let response = Response { process, function: None, outcome, answer: None, values: &values, time, line };
///     let answer = stream.respond(&response)?;
///     status = online.answer(&mut stream, answer)?;
/// }
/// let StreamStatus::Violated(violation) = status else { panic!("the first value was overwritten") };
/// assert_eq!(violation.operation, 2);
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
pub struct Online {
    model: Model,
    options: Options,
    /// The caller promises that each value is written once to a key, and the initial value never.
    unique: bool,
    /// Answered operations are dropped when there are this many.
    rows: usize,
    /// The steps that the search for linearizability has at first.
    steps: usize,
    spec: Option<SpecKind>,
    /// An event has shown that only the whole history can be checked.
    whole: bool,
    /// Transactions have appended to lists.
    lists: bool,
    meter: Meter,
    judge: Judge,
    /// It spares a window its work while the stream is linearizable.
    shortcut: Option<Box<Linearizable>>,
    /// The events so far, while the data type may turn out to be another one.
    held: Option<Vec<Moment>>,
    /// The values that were written, if the model uses program order.
    written: Written,
    /// The number of the next event.
    now: u64,
    /// The ids that operations would have if none had been dropped: the ids of the first ones, then the number dropped before the
    /// rest.
    carried: Vec<u64>,
    gone: u64,
    /// The operation and the place of the last event.
    last: (u64, u64),
    /// A violation that holds unless a value is written again.
    doubt: Option<Violation>,
    /// The operation at which the checker gave up.
    unexplained: Option<Unexplained>,
    status: StreamStatus,
}

impl Online {
    /// Answered operations are dropped when there are this many, unless the whole history is needed.
    pub const ROWS: usize = 1 << 16;

    /// A checker without any events.
    ///
    /// # Errors
    /// If a stream cannot be checked against the model.
    pub fn new(model: Model, options: &Options) -> Result<Self, OnlineError> {
        if status::OFFLINE.contains(&model) || matches!(model, Model::Protocol(_)) {
            return Err(OnlineError::NotOnline { model });
        }
        Ok(Self {
            model,
            options: options.clone(),
            unique: false,
            rows: Self::ROWS,
            steps: linearizable::FIRST_STEPS,
            spec: None,
            whole: false,
            lists: false,
            meter: Meter::start(&options.limits),
            judge: Judge::None,
            shortcut: None,
            held: Some(Vec::new()),
            written: Written::default(),
            now: 0,
            carried: Vec::new(),
            gone: 0,
            last: (0, 0),
            doubt: None,
            unexplained: None,
            status: StreamStatus::Fine,
        })
    }

    /// Promises that each value is written once to a key, including by calls that fail, and the initial value never. Models that
    /// use program order then report a violation at the event that proves it. If a value is still written again, they report at
    /// the end.
    #[must_use]
    pub fn with_unique_values(self) -> Self {
        Self { unique: true, ..self }
    }

    /// Replaces [`ROWS`](Self::ROWS), so that a test needs no long stream.
    #[must_use]
    pub fn with_rows(self, rows: usize) -> Self {
        Self { rows, ..self }
    }

    /// Sets the steps that the search for linearizability has at first, so that a test needs no hard stream.
    #[must_use]
    pub fn with_steps(self, steps: usize) -> Self {
        Self { steps, ..self }
    }

    /// The data type, once it is known.
    #[must_use]
    pub fn spec(&self) -> Option<SpecKind> {
        self.spec
    }

    /// The procedure.
    #[must_use]
    pub fn method(&self) -> &'static str {
        match &self.judge {
            Judge::Recheck(_) => "recheck",
            _ => "online",
        }
    }

    /// An event that nothing explains so far. It is a violation unless a value is written again.
    #[must_use]
    pub fn doubt(&self) -> Option<&Violation> {
        self.doubt.as_ref()
    }

    /// The operation that has made the verdict unknown, if one has.
    #[must_use]
    pub fn unexplained(&self) -> Option<Unexplained> {
        match &self.judge {
            Judge::Window(window, _) => self.unexplained.or(window.unexplained()),
            _ => self.unexplained,
        }
    }

    /// The place of the first event that waits for a batch.
    #[must_use]
    pub fn first_unchecked(&self) -> Option<u64> {
        match &self.judge {
            Judge::None => None,
            Judge::Stream(linearizable) => linearizable.first_unchecked(),
            Judge::Window(window, _) => window.first_unchecked(),
            Judge::Recheck(recheck) => recheck.first_unchecked(),
        }
    }

    /// The number of operations in the builder at which the answered ones are dropped, unless the whole
    /// history is needed.
    #[must_use]
    pub fn capacity(&self) -> usize {
        // Calls that stay open must not make that happen ever more often.
        self.rows.max(2 * self.carried.len())
    }

    /// The number of operations so far, including dropped ones.
    #[must_use]
    pub fn operations(&self, stream: &HistoryBuilder) -> u64 {
        self.gone + stream.len() as u64
    }

    /// A call was just given to the builder.
    ///
    /// # Errors
    /// If it does not fit the data type.
    pub fn call(&mut self, stream: &mut HistoryBuilder, op: OpId) -> Result<StreamStatus, OnlineError> {
        self.event(stream, op, false)
    }

    /// An answer was just given to the builder. `op` is the call that it answers.
    ///
    /// # Errors
    /// If it does not fit the data type.
    pub fn answer(&mut self, stream: &mut HistoryBuilder, op: OpId) -> Result<StreamStatus, OnlineError> {
        self.event(stream, op, true)
    }

    /// The stream pauses.
    pub fn idle(&mut self, stream: &mut HistoryBuilder) -> StreamStatus {
        if self.status.is_fine() {
            self.rest(stream);
        }
        self.status.clone()
    }

    /// Checks the events that wait for their batch to fill, because the caller is about to give up the stream or its text.
    pub fn catch_up(&mut self, stream: &mut HistoryBuilder) -> StreamStatus {
        self.check_window(stream, Window::check);
        if self.status.is_fine() && self.is_certain() {
            self.check_batch(stream, Occasion::Demand);
        }
        self.status.clone()
    }

    /// The stream has ended.
    ///
    /// # Errors
    /// If the operations fit no data type.
    pub fn finish(&mut self, stream: &mut HistoryBuilder) -> Result<StreamStatus, OnlineError> {
        if self.status.is_fine() {
            self.conclude(stream)?;
        }
        Ok(self.status.clone())
    }

    /// How many operations wait for the write of a value that they have read. Models that use program order alone allow that
    /// write to be recorded later.
    pub fn waiting(&self, stream: &mut HistoryBuilder) -> usize {
        match &self.judge {
            Judge::Recheck(recheck) => stream.lend(|history| recheck.waiting(history)),
            Judge::Window(window, _) => window.waiting(),
            _ => 0,
        }
    }
}
