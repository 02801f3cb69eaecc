//! The results of checking a stream or one object.

use crate::engine::CheckError;
use crate::history::{Function, History, OpId};
use crate::limits::Stop;
use crate::model::Model;
use std::sync::Arc;
use thiserror::Error;

/// The models of operations that need the whole history.
pub(super) const OFFLINE: [Model; 5] =
    [Model::Strict, Model::Weak, Model::Release, Model::Entry, Model::Eventual];

/// A call, as the caller of the frontier names it.
pub type Token = u64;

/// What an event has shown.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Step {
    /// Some order explains everything so far.
    Fine,
    /// No order explains the events so far.
    Violated,
}

/// An event of the stream.
#[derive(Clone, Copy, Debug)]
pub(super) struct Moment {
    /// Its operation in the builder, and among all operations of the stream.
    pub(super) op: OpId,
    pub(super) id: u64,
    /// Its place among all events.
    pub(super) now: i64,
    pub(super) is_answer: bool,
}

/// What a checker has found.
#[derive(Debug)]
pub(super) enum Found {
    /// No violation.
    Nothing,
    Violated(Violation),
    /// A limit was reached.
    Stop(Stop),
}

impl Found {
    /// The same, for a history whose operations are not those of the stream.
    pub(super) fn without_prefix(self) -> Self {
        match self {
            Self::Violated(violation) => Self::Violated(Violation { prefix: None, ..violation }),
            _ => self,
        }
    }

    /// What it means at the end of a stream.
    pub(super) fn at_the_end(self) -> StreamStatus {
        match self {
            Self::Nothing => StreamStatus::Fine,
            Self::Violated(violation) => StreamStatus::Violated(violation),
            Self::Stop(stop) => StreamStatus::Unknown(stop),
        }
    }
}

/// What is known of a stream so far.
#[derive(Clone, Debug)]
pub enum StreamStatus {
    /// No violation so far. At the end of the stream this means that there is none.
    Fine,
    /// The model is violated, whatever may follow.
    Violated(Violation),
    /// A limit was reached; nothing more will be known.
    Unknown(Stop),
}

impl StreamStatus {
    /// Whether there was neither a violation nor a limit.
    #[must_use]
    pub fn is_fine(&self) -> bool {
        matches!(self, Self::Fine)
    }
}

/// The first event that proves a violation.
#[derive(Clone, Debug)]
pub struct Violation {
    /// The id of the operation that was answered: its place among all operations of the stream.
    pub operation: u64,
    /// The event's place among all calls and answers.
    pub event: u64,
    /// A violated prefix of the stream, if its operations are still kept. It ends with that event, or soon after it.
    pub prefix: Option<Arc<History>>,
}

/// An operation that could not be explained, so that the verdict is unknown.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Unexplained {
    /// What it does.
    pub function: Function,
    /// The place of its event among all calls and answers.
    pub event: u64,
}

/// Why a stream cannot be checked.
#[derive(Clone, PartialEq, Eq, Debug, Error)]
pub enum OnlineError {
    /// Later events may repair a violation of the model, or the model needs more information than events give.
    #[error(
        "{model} cannot be checked as the events come; record the history and check it, or ask for any model except {} \
         and the invariants of protocols",
        OFFLINE.map(|model| model.to_string()).join(", ")
    )]
    NotOnline {
        /// The model.
        model: Model,
    },
    /// It does not fit the model or the data type.
    #[error(transparent)]
    Check(#[from] CheckError),
}
