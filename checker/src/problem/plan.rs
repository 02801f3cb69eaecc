//! Classifies a history and a model once. The engine only follows the [`Plan`].

use super::crashes::{Timeless, after_crashes};
use super::error::CheckError;
use super::fit::{data_type, lacks_times};
use super::{levels, versions};
use crate::history::History;
use crate::isolation::{Level, declaring, level_of};
use crate::model::{Model, clocks};
use crate::spec::{SpecKind, as_register, replicated};
use std::borrow::Cow;
use tribunal_protocols::Promises;
use tribunal_versions::log::Log;
use tribunal_versions::stream::Stream;

/// How a history is checked against a model.
pub(crate) enum Plan<'h> {
    /// By one task.
    Direct(Task<'h>),
    /// By encodings of its vector clocks. The task is the one without them.
    Clocked(Task<'h>),
    /// By supposing what became of the transactions that crashes ended. The task has their latest instants.
    Supposed(Task<'h>),
}

/// A question for one family of procedures.
pub(crate) struct Task<'h> {
    /// The history as these procedures see it: crashes have ended operations, and a user-defined register is a register.
    pub(crate) history: Cow<'h, History>,
    /// The model that is left to check.
    pub(crate) model: Model,
    pub(crate) spec: SpecKind,
    pub(crate) family: Family<'h>,
    /// What the reader of the report should know about how the history was changed.
    pub(crate) notes: Vec<String>,
}

/// What a recording has beside plain operations, if the model looks at it.
#[derive(Clone, Copy)]
pub(crate) enum Family<'h> {
    /// Nothing: the model alone chooses the procedures.
    Plain,
    /// Invariants of the log of a protocol, or without one of transactions with timestamps.
    Protocol(Promises, Option<&'h tribunal_protocols::Log>),
    /// A store whose responses carry revisions.
    Store(&'h tribunal_versions::History),
    /// A log with offsets.
    Log(&'h Log),
    /// A stream with a tail.
    Stream(&'h Stream),
    /// One order, which crashes may take back to the last flush.
    Buffered,
    /// One order that agrees with recorded versions or expiries.
    Versioned,
    /// Registers whose versions name the sources of reads, under a model without real time.
    NamedSources,
    /// One order, in which some operations asked for less than linearizable.
    Levels,
    /// An isolation level of transactions.
    Isolation(Level),
}

impl<'h> Plan<'h> {
    /// Classifies a history. `named` is the data type that the caller asks for. Also returns the one that the result names.
    ///
    /// # Errors
    /// If the model does not apply, or the history fits no data type.
    pub(crate) fn new(
        history: &'h History,
        model: Model,
        named: Option<SpecKind>,
    ) -> Result<(Self, SpecKind), CheckError> {
        if let Some(register) = as_register(history) {
            let spec = data_type(register, model, Some(SpecKind::Register))?;
            return Ok((Self::Direct(Task::new(register, model, spec)?), SpecKind::Custom));
        }

        let spec = data_type(history, model, named)?;
        let task = Task::new(history, model, spec)?;
        let has_doubtful_transactions = || {
            model.is_recovery() && task.history.has_latest() && level_of(&task.history, task.model).is_some()
        };

        let plan = if spec == SpecKind::Register && clocks::may_count(history, model).is_some() {
            Self::Clocked(task)
        } else if has_doubtful_transactions() {
            Self::Supposed(task)
        } else {
            Self::Direct(task)
        };
        Ok((plan, spec))
    }
}

impl<'h> Task<'h> {
    /// The task of a history whose data type is known to fit the model. Its vector clocks are ignored.
    ///
    /// # Errors
    /// If the model asks when a crash came, and that was not recorded.
    pub(crate) fn new(history: &'h History, model: Model, spec: SpecKind) -> Result<Self, CheckError> {
        if let Some(operations) = replicated::as_operations(history, model) {
            let family = family(&operations, model, spec);
            return Ok(Self { history: Cow::Owned(operations), model, spec, family, notes: Vec::new() });
        }
        if !model.is_recovery() {
            let family = recorded_family(history, model).unwrap_or_else(|| family(history, model, spec));
            let is_level = matches!(family, Family::Isolation(_));
            let history = if is_level { declaring(history, spec) } else { Cow::Borrowed(history) };
            return Ok(Self { history, model, spec, family, notes: Vec::new() });
        }

        let may_lose = model.may_lose(history);
        let (history, notes) =
            after_crashes(history, model, spec).map_err(|Timeless| CheckError::CrashWithoutTime { model })?;
        if may_lose {
            return Ok(Self { history, model, spec, family: Family::Buffered, notes });
        }

        let model = Model::Linearizable;
        let family = family(&history, model, spec);
        Ok(Self { history, model, spec, family, notes })
    }

    /// The task of a part of a history that was checked before, if one task decides it.
    pub(crate) fn of_part(part: &'h History, model: Model, spec: SpecKind) -> Option<Self> {
        let is_direct = !part.has_vector_clocks() && part.protocol().is_none() && !lacks_times(part, model);
        is_direct.then(|| Self::new(part, model, spec).ok()).flatten()
    }
}

/// Whether a model asks for one order of a history's operations, and for nothing else.
pub(crate) fn is_one_order(history: &History, model: Model) -> bool {
    model.is_one_view()
        && !lacks_times(history, model)
        && matches!(family(history, model, SpecKind::Register), Family::Plain)
}

/// The family of a recording that is no list of clients' operations, or of a model that is about such recordings.
fn recorded_family(history: &History, model: Model) -> Option<Family<'_>> {
    if let Model::Protocol(promises) = model {
        return Some(Family::Protocol(promises, history.protocol()));
    }
    let store = history.store().map(Family::Store);
    store.or_else(|| history.log().map(Family::Log)).or_else(|| history.stream().map(Family::Stream))
}

/// The family of clients' operations, under a model that is not about crashes.
fn family(history: &History, model: Model, spec: SpecKind) -> Family<'static> {
    if versions::are_judged(history, model) {
        Family::Versioned
    } else if versions::name_sources(history, model, spec) {
        Family::NamedSources
    } else if levels::count(history, model) {
        Family::Levels
    } else if let Some(level) = level_of(history, model) {
        Family::Isolation(level)
    } else {
        Family::Plain
    }
}
