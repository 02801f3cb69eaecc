//! What single answers say for certain. The verifier of explanations shares these readings with [`refute`](super::refute).

pub use super::sure::{Effect, coverage, effects, makes, place};
pub use super::writes;

use super::sure::run;
use super::{Named, makers, operations};
use crate::history::{
    Answer, Entry, History, Key, Operation, Outcome, Query, Request, Revision, Step, Value,
};

/// Whether no operation can have made a revision, although a client saw it or a later one.
#[must_use]
pub fn has_no_maker(history: &History, revision: Revision) -> bool {
    Named { history, revision, makers: makers(history) }.nobody().is_some()
}

/// The revision whose state an answer describes, if that is certain. The maker of a revision describes the one before.
#[must_use]
pub fn viewed(operation: &Operation<'_>) -> Option<Revision> {
    match operation.request {
        Request::Range(_, asked @ 1..) => Some(asked),
        _ if makes(operation) => Some(place(operation)? - 1),
        _ => place(operation).filter(|_| effects(operation).next().is_none()),
    }
}

/// The queries of an operation with their entries and counts, except those that its own writes may have changed.
#[must_use]
pub fn listings<'h>(operation: &Operation<'h>) -> Vec<(Query, &'h [Entry], i64)> {
    let mut rest = match (operation.request, operation.outcome) {
        (Request::Range(query, _), Outcome::Answered(_, Answer::Range(entries, count))) => {
            return vec![(query, entries, count)];
        }
        (_, Outcome::Answered(_, Answer::Txn(_, _, entries))) => entries,
        _ => return Vec::new(),
    };

    let (mut listings, mut written) = (Vec::new(), Vec::new());
    for (step, done) in run(operation).map_while(|(step, done)| Some((step, done?))) {
        let own = rest.split_off(..done.listed as usize).unwrap_or_default();
        match *step {
            // By its own answer it changed nothing, so later queries still describe the state before it.
            Step::Delete(_) if done.deleted < 1 => {}
            Step::Put { key, .. } | Step::Delete(key) => written.push(key),
            Step::Range(query) if written.iter().any(|&key| query.range.has(key)) => {}
            Step::Range(query) => listings.push((query, own, done.count)),
        }
    }
    listings
}

/// The keys that an operation deleted before it wrote them in any other way, each with the number in its answer.
#[must_use]
pub fn deletes(operation: &Operation<'_>) -> Vec<(Key, i64)> {
    let (mut deletes, mut written) = (Vec::new(), Vec::new());
    for (step, done) in run(operation) {
        let (Step::Put { key, .. } | Step::Delete(key)) = *step else { continue };
        let is_first_delete = *step == Step::Delete(key) && !written.contains(&key);
        deletes.extend(done.filter(|_| is_first_delete).map(|done| (key, done.deleted)));
        written.push(key);
    }
    deletes
}

/// The values that operations put or received, with repetitions.
pub fn values(history: &History) -> impl Iterator<Item = Value> {
    operations(history).flat_map(|(_, operation)| {
        let steps = match operation.request {
            Request::Txn { then, otherwise, .. } => [then, otherwise],
            _ => [&[][..]; 2],
        };
        let entries = match operation.outcome {
            Outcome::Answered(_, Answer::Range(entries, _) | Answer::Txn(_, _, entries)) => entries,
            _ => &[],
        };
        let put = |step: &Step| if let Step::Put { value, .. } = *step { Some(value) } else { None };
        steps.into_iter().flatten().filter_map(put).chain(entries.iter().map(|entry| entry.value))
    })
}
