//! The warnings about a pass of a model of locks whose clients do not keep to their locks. These models allow stale reads where
//! there is a data race, so such a pass says little about the key.

use crate::times::is_figure;
use tribunal_base::threads::join_for;
use tribunal_checker::advice::{Message, Setting, say};
use tribunal_checker::engine::{HeldLocks, Labelling};
use tribunal_checker::history::{Function, History, KeyId, OpId, Outcome, ProcessId, mention};
use tribunal_checker::model::Model;
use tribunal_explain::notation::words;
use tribunal_report::{Note, WarningKind, count, has_locks};

/// `wrong-lock`, or else `data-race`. The figures of textbooks show races on purpose.
pub(crate) fn warning(history: &History, model: Model, labelling: Option<Labelling>) -> Option<Note> {
    if !model.is_synchronised()
        || labelling == Some(Labelling::Proper)
        || is_figure(history)
        || !has_locks(history)
    {
        return None;
    }
    if model == Model::Entry
        && let Some(message) = wrong_lock(history)
    {
        return Some(Note::warn(WarningKind::WrongLock, message));
    }

    let Some(Labelling::Race(a, b)) = labelling else { return None };
    let [a, b] = [a, b].map(|op| format!("{} ({})", words(history, op), mention::place(Some(history), op)));
    let message =
        format!("under {model}, no synchronisation orders {a} and {b}, so stale reads of that key may pass");
    Some(Note::warn(WarningKind::DataRace, message))
}

/// Names the first use of a shared key under locks of which none is its guard.
fn wrong_lock(history: &History) -> Option<Message> {
    let (held, is_shared) = join_for(history.len(), || HeldLocks::of(history), || shared_keys(history));
    let guards =
        Vec::from_iter((0..history.key_count()).map(|key| history.guard_or_default(KeyId::from_index(key))));

    let mut wrong = uses(history).filter(|&(_, key, _)| is_shared[key.index()]).filter_map(|(op, key, _)| {
        let (guard, &(taken, _)) = (guards[key.index()]?, held.at(op).last()?);
        Some((op, key, taken, guard)).filter(|_| held.at(op).iter().all(|&(lock, _)| lock != guard))
    });
    let (op, key, taken, guard) = wrong.next()?;
    let others = match wrong.count() {
        0 => String::new(),
        more => format!(" (and {} under a wrong lock)", count(more, "more use")),
    };

    let (process, place) = (mention::process(history, op), mention::place(Some(history), op));
    let [key, taken, guard] = [history.key_name(key), history.lock_name(taken), history.lock_name(guard)]
        .map(|name| history.values().plain(name));
    let message = Message::new(format!(
        "{process} uses {key} under the lock {taken} ({place}), but its guard is {guard}, so stale reads of {key} pass{others}"
    ));
    Some(message.help(format!("acquire {guard} there")).or(say("correct the guards with ") + Setting::GUARDS))
}

/// For each key, whether it is written and has several users. Otherwise no read of it can be stale.
fn shared_keys(history: &History) -> Vec<bool> {
    let mut users: Vec<(Option<ProcessId>, bool, bool)> = vec![(None, false, false); history.key_count()];
    for (op, key, function) in uses(history) {
        let (first, has_others, is_written) = &mut users[key.index()];
        *has_others |= *first.get_or_insert(history.process(op)) != history.process(op);
        *is_written |= function == Function::Write;
    }
    users.into_iter().map(|(_, has_others, is_written)| has_others && is_written).collect()
}

/// The reads and writes of clients that did not fail.
pub(super) fn uses(history: &History) -> impl Iterator<Item = (OpId, KeyId, Function)> {
    let done =
        history.ops().filter(|&op| history.outcome(op) != Outcome::Fail && history.lease_of(op).is_none());
    done.flat_map(|op| history.micros(op).filter_map(move |step| Some((op, step.key()?, step.function))))
}
