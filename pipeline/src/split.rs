//! A history that is checked in parts, because no machine holds it: when that is exact, and what the parts
//! say together.
//!
//! A caller deals the rows out by key, and sends each part through the pipeline. Nothing here trusts that
//! deal. The parts' own histories must show that they share no object, were read alike, and are joined by no
//! client.
//!
//! | module | job |
//! | --- | --- |
//! | `part` | takes the facts of one part, and cuts its operations into slices of time |
//! | `slice` | looks at one slice of all parts, for whatever concerns several keys |
//! | `merge` | makes one result of these facts, or says why there is none |

mod merge;
mod part;
mod slice;

pub use merge::{Merged, merge};
pub use part::{PartFacts, Slicer};
pub use slice::{SliceFacts, UniqueName};

use crate::clocked::uses_times;
use crate::read::Reader;
use serde::{Deserialize, Serialize};
use std::time::Duration;
use tribunal_base::csr::Csr;
use tribunal_checker::history::units::Length;
use tribunal_checker::history::{Function, History, OpId};
use tribunal_checker::model::{Guarantees, Model};
use tribunal_checker::spec::{Scope, SpecKind};
use tribunal_formats::columns::outline::Outline;

const SPANS_KEYS: &str = "a transaction, or an operation of a type of your own, may be about several objects";
const WIDENED: &str = "without a `start` and an `end` in one notation, a call's times depend on other keys";

/// Why the parts of a history do not decide it.
#[derive(Clone, Serialize, Deserialize, Debug)]
pub struct Obstacle {
    pub reason: String,
    /// The parts only lack some constraints of the whole, so a violation of one is final.
    pub keeps_violations: bool,
}

impl Obstacle {
    /// The parts say nothing about the whole.
    pub fn total(reason: impl Into<String>) -> Self {
        Self { reason: reason.into(), keeps_violations: false }
    }

    fn to_a_pass(reason: impl Into<String>) -> Self {
        Self { reason: reason.into(), keeps_violations: true }
    }

    /// The one that is known before any row is read.
    pub fn of_options(model: Model, reader: &Reader, outline: &Outline, has_bounds: bool) -> Option<Self> {
        if !is_local(model) {
            Some(Self::total(format!("{model} is about all objects together")))
        } else if reader.spec().is_some_and(spans_keys) {
            Some(Self::total(SPANS_KEYS))
        } else if outline.key_column().is_none() {
            Some(Self::total("no column names its keys"))
        } else if outline.lacks_ends() {
            Some(Self::total(WIDENED))
        } else if has_bounds {
            Some(Self::total("at_most counts the reads of all keys together"))
        } else if Outline::joins_rows(&reader.options()) {
            Some(Self::total("the mapping relates rows of different keys"))
        } else if outline.has_combined_clients() {
            Some(Self::total("the mapping makes the client of an event from several fields"))
        } else if uses_times(model) && has_clock_error(reader) {
            Some(Self::to_a_pass("under a clock error, the order of a client's calls joins its keys"))
        } else {
            None
        }
    }
}

/// Whether a model asks something of each object by itself.
pub fn is_local(model: Model) -> bool {
    match model {
        Model::Linearizable | Model::Cache | Model::Slow | Model::Regular | Model::Safe => true,
        Model::Session(set) => (Guarantees::MONOTONIC_READS | Guarantees::READ_YOUR_WRITES).contains(set),
        _ => model.is_stale_view(),
    }
}

/// Whether a check needs the lengths of times, and not only their order.
pub fn measures_time(model: Model, reader: &Reader) -> bool {
    matches!(model, Model::DeltaAtomic(_) | Model::DeltaAtomicAsWritten { .. }) || has_clock_error(reader)
}

fn has_clock_error(reader: &Reader) -> bool {
    !matches!(
        reader.clock_error,
        None | Some(Length::Ticks(0) | Length::Written(0) | Length::Duration(Duration::ZERO))
    )
}

fn spans_keys(spec: SpecKind) -> bool {
    spec == SpecKind::Custom || spec.scope() == Scope::Whole
}

/// The operations of each key, and then of each lock, if each of these is a history of its own.
///
/// # Errors
/// Why they are not.
pub fn by_object(history: &History, spec: SpecKind) -> Result<Csr<OpId>, &'static str> {
    let objects = objects(history, spec)?;
    Ok(Csr::new(history.key_count() + history.lock_count(), objects.iter().copied().zip(history.ops())))
}

/// The object of each operation: the number of its key, or that of its lock after all keys.
fn objects(history: &History, spec: SpecKind) -> Result<Vec<u32>, &'static str> {
    let spanning = [Function::Txn, Function::Transfer, Function::Keys];
    if spans_keys(spec) || spanning.into_iter().any(|function| history.has(function)) {
        return Err(SPANS_KEYS);
    }
    if history.has_vector_clocks() || !history.logs().is_empty() {
        return Err("vector clocks and the logs of replicas order the operations of all keys");
    }

    if history.has_any_version() && !history.versions_skip() {
        return Err("versions that are not sparse may count the writes of all keys together");
    }

    let keys = history.key_count() as u32;
    let only_object = |op| {
        let mut used = history.micros(op).map(|step| match step.key() {
            Some(key) => Some(key.0),
            None => step.lock().map(|lock| keys + lock.0),
        });
        let first = used.next().flatten()?;
        used.all(|other| other == Some(first)).then_some(first)
    };
    history.ops().map(|op| only_object(op).ok_or(SPANS_KEYS)).collect()
}
