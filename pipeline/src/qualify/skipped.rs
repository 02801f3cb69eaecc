//! Operations that the data type of a pass has skipped: locks beside data, or data beside locks. They are checked by themselves,
//! and the pass is in doubt unless they hold too.

use crate::clocked::clocked;
use crate::supervisor::{Task, allowance_for};
use crate::times::is_figure;
use tribunal_checker::advice::{Message, Setting, say};
use tribunal_checker::history::{Datum, Function, History, OpId};
use tribunal_checker::limits::{Limits, Purpose};
use tribunal_checker::model::Model;
use tribunal_checker::spec::{Concern, Scope, SpecKind, concerns, of_data};
use tribunal_checker::verdict::Decision;
use tribunal_report::{Note, WarningKind};

/// The warning about a pass as `spec`, if what it has skipped is violated or undecided.
pub(crate) fn warning(history: &History, model: Model, spec: SpecKind) -> Option<Note> {
    if history.lock_count() == 0
        || history.is_picture()
        || model.is_synchronised()
        || spec == SpecKind::Custom
    {
        return None;
    }
    // The author of a figure sees its locks, which often only stand for synchronisation.
    if is_figure(history) {
        return None;
    }
    let is_skipped = |&op: &OpId| {
        history.function(op) != Function::Sync && concerns(spec, history.function(op)) == Concern::Ignored
    };
    let skipped = Vec::from_iter(history.ops().filter(is_skipped));
    if skipped.is_empty() {
        return None;
    }

    let part = history.subset(&skipped, &[]);
    if spec.scope() == Scope::Lock { of_keys(part, model, spec) } else { of_locks(part, model) }
}

fn of_locks(locks: History, model: Model) -> Option<Note> {
    // Locks keep real time under every model, and crashes end their operations as they end all others.
    let model = match model {
        _ if !locks.is_timed() => Model::Sequential,
        model if model.is_recovery() => model,
        _ => Model::Linearizable,
    };
    // The initial values and the versions are those of the data.
    let locks = locks.with_initial(&Datum::Null).without_versions();
    let finding = match holds(&locks, model, SpecKind::Mutex) {
        Some(true) => return None,
        Some(false) => "break the rules of a mutex",
        None => "could not be checked against the rules of a mutex",
    };
    let message = Message::new(format!("the operations on locks {finding}"))
        .help(say("check them with ") + Setting::spec(SpecKind::Mutex));
    Some(Note::warn(WarningKind::UncheckedLocks, message))
}

fn of_keys(mut data: History, model: Model, locks: SpecKind) -> Option<Note> {
    if locks == SpecKind::Semaphore {
        // The initial value is the number of permits.
        data = data.with_initial(&Datum::Null);
    }
    let finding = match of_data(&data).and_then(|spec| holds(&data, model, spec)) {
        Some(true) => return None,
        Some(false) => "violate",
        None => "could not be checked against",
    };
    let message = Message::new(format!("the operations that are not on a lock {finding} {model}"))
        .help(say("name their data type with ") + Setting::SPEC);
    Some(Note::warn(WarningKind::UnusedInput, message))
}

/// The verdict of a short check, if it has one.
fn holds(history: &History, model: Model, spec: SpecKind) -> Option<bool> {
    let history = &*clocked(history, model, 0);
    let task = Task { history, model, spec: Some(spec), settle: 0, purpose: Purpose::VERDICT };
    match allowance_for(history.len()).during(|| task.run(Limits::default(), None)).ok()?.verdict {
        Decision::Consistent(_) => Some(true),
        Decision::Violated(_) => Some(false),
        Decision::Unknown(_) => None,
    }
}
