//! Judges a stream: the first violation is found at the event that proves it.
//!
//! An [`Online`] follows a [`HistoryBuilder`] that calls and answers are given to. What it says stands, whatever may follow;
//! and at the end of the stream it has said what [`check`](super::check) says of the whole.
//!
//! **linearizable**, any data type, and k-atomic, delta-atomic and regular go by real time: a prefix whose calls in flight count as
//! of unknown outcome is violated only if every longer history is. They tell of the first event whose prefix is violated.
//!
//! The others order operations by program order alone. There a write explains a read that was recorded before it:
//!
//! ```text
//!     P0  ├─W(x)1─┤ ├─W(x)2─┤ ├─R(x)1─┤                so far: P0 reads what it has overwritten
//!     P1                                  ├─W(x)1─┤    now: it reads what P1 wrote
//! ```
//!
//! So they tell at the end, unless the caller knows that each value is written once
//! ([`with_unique_values`](Online::with_unique_values)). What is violated so far is a [`doubt`](Online::doubt) until then.
//!
//! # What is remembered
//! - **linearizable**: what is in flight and the states that the objects may be in (`linearizable`).
//! - **causal**, **causal-convergent**, **causal-weak**, **fifo** and the client-centric guarantees, where each value is written
//!   once to a key: what may still be read (`sessions`), and the values that were written (`written`).
//! - The other models, and values that repeat: the history (`recheck`).

mod engine;
mod events;
mod kinds;
mod linearizable;
mod recheck;
mod sessions;
mod status;
mod values;
mod written;

pub use linearizable::Frontier;
pub use status::{OnlineError, Standing, Step, Token, Violation};

use super::Options;
use crate::history::{HistoryBuilder, OpId};
use crate::limits::Meter;
use crate::model::Model;
use crate::spec::SpecKind;
use engine::Engine;
use events::Held;
use recheck::Recheck;
use sessions::Sessions;
use written::Written;

enum Judge {
    /// The data type is not known yet.
    None,
    Stream(Box<dyn Engine>),
    /// With the one that takes over where values repeat, until operations are let go.
    Sessions(Box<Sessions>, Option<Box<Recheck>>),
    Recheck(Box<Recheck>),
}

/// The judge of a stream; see the [module](self).
///
/// # Examples
/// ```
/// use tribunal_checker::engine::Options;
/// use tribunal_checker::engine::online::{Online, Standing};
/// use tribunal_checker::history::{Function, HistoryBuilder, Micro, Operation, Outcome, Response};
/// use tribunal_checker::model::Model;
///
/// let mut stream = HistoryBuilder::new();
/// let mut online = Online::new(Model::Linearizable, &Options::default())?;
/// let (x, one, two) = (stream.anonymous_key(), stream.int(1), stream.int(2));
/// let mut standing = Standing::Fine;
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
///     standing = online.answer(&mut stream, answer)?;
/// }
/// let Standing::Violated(violation) = standing else { panic!("the first value was overwritten") };
/// assert_eq!(violation.operation, 2);
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
pub struct Online {
    model: Model,
    options: Options,
    /// Each value is written once to a key, the initial one never: the caller says so.
    unique: bool,
    spec: Option<SpecKind>,
    /// Something has shown that only the whole history can be judged.
    whole: bool,
    /// Transactions have appended to lists.
    lists: bool,
    meter: Meter,
    judge: Judge,
    /// The events so far, while the data type may turn out to be another one.
    held: Option<Vec<Held>>,
    /// The values that were written, where the model goes by program order.
    written: Written,
    /// The event to come.
    now: u64,
    /// The ids that operations would have had if none had been let go: of the first, then how many were let go before the
    /// rest.
    carried: Vec<u64>,
    gone: u64,
    /// The operation and the place of the last event.
    last: (u64, u64),
    /// What is violated unless a value is written again.
    doubt: Option<Violation>,
    standing: Standing,
}

impl Online {
    /// Nothing has happened.
    ///
    /// # Errors
    /// If a stream cannot be judged by the model.
    pub fn new(model: Model, options: &Options) -> Result<Self, OnlineError> {
        if matches!(
            model,
            Model::Strict
                | Model::Weak
                | Model::Release
                | Model::Entry
                | Model::Eventual
                | Model::Protocol(_)
        ) {
            return Err(OnlineError::NotOnline { model });
        }
        Ok(Self {
            model,
            options: options.clone(),
            unique: false,
            spec: None,
            whole: false,
            lists: false,
            meter: Meter::start(&options.limits),
            judge: Judge::None,
            held: Some(Vec::new()),
            written: Written::default(),
            now: 0,
            carried: Vec::new(),
            gone: 0,
            last: (0, 0),
            doubt: None,
            standing: Standing::Fine,
        })
    }

    /// Each value will be written once to a key, by calls that fail, too, and the initial one never: then models that go by program order tell of a
    /// violation when the event comes that proves it. Where a value is written again all the same, they tell at the end.
    #[must_use]
    pub fn with_unique_values(self) -> Self {
        Self { unique: true, ..self }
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

    /// What is known now.
    #[must_use]
    pub fn standing(&self) -> &Standing {
        &self.standing
    }

    /// What nothing explains so far: a violation, unless a value is written again.
    #[must_use]
    pub fn doubt(&self) -> Option<&Violation> {
        self.doubt.as_ref()
    }

    /// The number of operations so far, those included that were let go.
    #[must_use]
    pub fn operations(&self, stream: &HistoryBuilder) -> u64 {
        self.gone + stream.len() as u64
    }

    /// A call was just given to the builder.
    ///
    /// # Errors
    /// If it does not fit the data type.
    pub fn call(&mut self, stream: &mut HistoryBuilder, op: OpId) -> Result<Standing, OnlineError> {
        self.event(stream, op, false)
    }

    /// An answer was just given to the builder; `op` is the call that it is to.
    ///
    /// # Errors
    /// If it does not fit the data type.
    pub fn answer(&mut self, stream: &mut HistoryBuilder, op: OpId) -> Result<Standing, OnlineError> {
        self.event(stream, op, true)
    }

    /// The stream has nothing to say for the moment.
    pub fn idle(&mut self, stream: &mut HistoryBuilder) -> Standing {
        if self.standing.is_fine() {
            self.rest(stream);
        }
        self.standing.clone()
    }

    /// Nothing more will come.
    ///
    /// # Errors
    /// If what has come fits no data type.
    pub fn finish(&mut self, stream: &mut HistoryBuilder) -> Result<Standing, OnlineError> {
        if self.standing.is_fine() {
            self.conclude(stream)?;
        }
        Ok(self.standing.clone())
    }

    /// How many operations wait for the write of a value that they have read: models that go by program order alone
    /// allow that it is recorded later.
    pub fn waiting(&self, stream: &mut HistoryBuilder) -> usize {
        match &self.judge {
            Judge::Recheck(recheck) => stream.lend(|history| recheck.waiting(history)),
            Judge::Sessions(sessions, _) => sessions.waiting(),
            _ => 0,
        }
    }
}
