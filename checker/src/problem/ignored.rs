//! Recorded data that a model does not look at. It is reported with the verdict, or people would assume that it was checked.
//!
//! What lies outside the model gets a note. What the model speaks of, but cannot check on this history, puts a pass in doubt.

use super::contains::Lattice;
use super::levels::is_in_time;
use crate::history::{Function, History, OpId};
use crate::isolation::level_of;
use crate::model::{Model, clocks};
use crate::spec::{Concern, Scope, SpecKind, concerns};
use tribunal_history::advice::{Message, Notice, Setting, say};

/// How many operations the data type skips: lock operations in a history of data, and data operations in a history of locks.
pub(crate) fn count(history: &History, model: Model, spec: SpecKind) -> usize {
    // These models check synchronisation.
    let is_free = matches!(model, Model::Weak | Model::Release | Model::Entry) || spec == SpecKind::Custom;
    if is_free || history.is_picture() || history.lock_count() == 0 && spec.scope() != Scope::Lock {
        return 0;
    }
    let is_other = |&op: &OpId| {
        history.function(op) != Function::Sync && concerns(spec, history.function(op)) == Concern::Ignored
    };
    history.ops().filter(is_other).count()
}

/// Notes about the `count` operations that the data type skips, about levels, and about versions.
pub(crate) fn notes(history: &History, model: Model, spec: SpecKind, count: usize) -> Vec<Message> {
    let lattice = (history.has_levels() || history.has_any_version()).then(|| Lattice::of(history));
    let of = lattice
        .into_iter()
        .flat_map(|lattice| [levels(history, model, &lattice), versions(history, model, spec, &lattice)]);
    let about_clocks = [vectors(history, model, spec), timestamps(history, model)];

    let mut notes = Vec::from_iter(of.flatten().map(Message::new));
    notes.extend(others(spec, count));
    notes.extend(about_clocks.into_iter().flatten().map(Message::new));
    notes
}

/// The warnings about a pass that has left out evidence of which its model speaks.
pub(crate) fn doubts(history: &History, model: Model, spec: SpecKind) -> Vec<Notice> {
    let doubts =
        [fences(history, spec), unchecked_vectors(history, model), unchecked_versions(history, model, spec)];
    doubts.into_iter().flatten().map(|doubt| Notice::Warning(Message::new(doubt))).collect()
}

/// The permits of a semaphore have no owner, so no rule says how their fencing tokens must grow.
fn fences(history: &History, spec: SpecKind) -> Option<String> {
    let has_fence = |op: OpId| history.function(op) == Function::Acquire && history.returned(op).is_known();
    (spec == SpecKind::Semaphore && history.ops().any(has_fence))
        .then(|| "the fencing tokens were not checked, because a semaphore has none; a mutex does".into())
}

fn unchecked_vectors(history: &History, model: Model) -> Option<String> {
    let why = clocks::counted(history, model)?.err()?;
    Some(format!("the vector clocks did not count, because {why}"))
}

fn unchecked_versions(history: &History, model: Model, spec: SpecKind) -> Option<String> {
    let is_unchecked =
        speaks_of_versions(history, model, spec) && !uses_versions(history, model, &Lattice::of(history));
    is_unchecked
        .then(|| format!("{model} cannot check the versions of this history, which linearizable would check"))
}

/// A note if something was not checked that people may assume was checked.
fn others(spec: SpecKind, count: usize) -> Option<Message> {
    let operations = match count {
        0 => return None,
        1 => "1 operation".into(),
        _ => format!("{count} operations"),
    };
    let note = if spec.scope() == Scope::Lock {
        say(format!("ignored {operations} not on a lock: ")) + Setting::SPEC + " names another data type"
    } else {
        say(format!("ignored {operations} on a lock: "))
            + Setting::spec(SpecKind::Mutex)
            + " checks the locks, "
            + Setting::model(Model::Release)
            + " what they guard"
    };
    Some(Message::new(note))
}

/// Whether vector clocks counted.
fn vectors(history: &History, model: Model, spec: SpecKind) -> Option<String> {
    if !history.has_vector_clocks() {
        return None;
    }

    Some(match clocks::counted(history, model) {
        // Lanes get clocks that the user has never seen.
        Some(Ok(_)) if !history.lanes().is_empty() => return None,
        Some(Ok(_)) if spec == SpecKind::Register => "the vector clocks counted: what happened before an operation comes before it".into(),
        Some(Err(_)) => return None,
        _ => "vector clocks count only for sequential, the causal models and the session guarantees, of registers".into(),
    })
}

fn timestamps(history: &History, model: Model) -> Option<String> {
    (history.has_timestamps() && !matches!(model, Model::Protocol(_)))
        .then(|| "start_ts and commit_ts count only for timestamped-snapshot-isolation, timestamped-serializable and their like".into())
}

/// Whether operations were checked against their requested levels.
fn levels(history: &History, model: Model, lattice: &Lattice) -> Option<String> {
    let weaker = |&op: &OpId| !is_in_time(history, op);
    let count = if history.has_levels() { history.ops().filter(weaker).count() } else { 0 };
    let operations = if count == 1 { "1 operation was".into() } else { format!("{count} operations were") };
    let held = if lattice.takes_levels(model) {
        "held to that"
    } else {
        "checked as all others: levels count for linearizable"
    };
    (count > 0).then(|| format!("{operations} asked for less than linearizable, and {held}"))
}

/// Whether versions were recorded as evidence that the model does not look at.
fn versions(history: &History, model: Model, spec: SpecKind, lattice: &Lattice) -> Option<String> {
    let is_outside = !uses_versions(history, model, lattice) && !speaks_of_versions(history, model, spec);
    let passes_over = is_outside && history.has_any_version() && !history.is_picture();
    passes_over
        .then(|| format!("{model} ignores the versions of this history, which linearizable would check"))
}

/// Sequential consistency has rules for the versions of registers and transactions. Leases keep it from using them, and so does a
/// cas or a listing beside transactions.
fn speaks_of_versions(history: &History, model: Model, spec: SpecKind) -> bool {
    let are_registers = matches!(spec, SpecKind::Register | SpecKind::MultiRegister);
    let has_rules = !history.has(Function::Keys) || history.has(Function::Txn);
    model == Model::Sequential && are_registers && history.has_any_version() && has_rules
}

fn uses_versions(history: &History, model: Model, lattice: &Lattice) -> bool {
    lattice.takes_versions(model) || level_of(history, model).is_some()
}
