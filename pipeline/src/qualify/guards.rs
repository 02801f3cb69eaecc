//! What a pass says about locks. Entry consistency orders a key only through its guard, so if locks are taken
//! and none guards a key, a pass says nothing about them.

use super::races;
use crate::clocked::clocked;
use crate::supervisor::{Task, allowance_for};
use crate::times::is_figure;
use std::collections::{BTreeMap, BTreeSet};
use tribunal_checker::advice::{Message, Setting, say};
use tribunal_checker::engine::HeldLocks;
use tribunal_checker::history::{Function, History, KeyId, LockId, OpId, Outcome};
use tribunal_checker::limits::{Limits, Purpose};
use tribunal_checker::model::Model;
use tribunal_checker::verdict::Decision;
use tribunal_report::{Note, VerdictKind, WarningKind, count};

/// A suggestion names at most this many keys.
const MOST: usize = 32;

type Guards = BTreeMap<String, String>;

pub(super) fn are_missing(history: &History) -> bool {
    let taken = taken(history);
    !taken.is_empty() && history.key_count() > 0 && !keys(history).any(|key| is_guarded(history, key, &taken))
}

/// Warns of a guard whose key or lock is not in the history, if that may be why some key was not checked.
pub(crate) fn warn_of_unmatched(
    results: &mut [tribunal_report::CheckResult],
    history: &History,
    guards: &Guards,
) {
    let Some(result) = results.iter_mut().find(|result| result.model == Model::Entry) else { return };
    if guards.is_empty() || result.verdict() != (VerdictKind::Consistent, false) {
        return;
    }

    let taken = taken(history);
    let name = |key| history.values().plain(history.key_name(key));
    let is_guarded =
        BTreeMap::from_iter(keys(history).map(|key| (name(key), is_guarded(history, key, &taken))));
    let Some((unguarded, _)) = is_guarded.iter().find(|(_, is_guarded)| !**is_guarded) else { return };

    let warning = guards.iter().find_map(|(key, lock)| match is_guarded.get(key.as_str()) {
        Some(true) => None,
        Some(false) => Some(format!("the guard {key}={lock} has no effect, because nobody acquires {lock}")),
        None => Some(format!("the guard {key}={lock} matches no key, and the key {unguarded} has no guard")),
    });
    let warning =
        warning.map(|text| Note::Unused(text.into())).filter(|warning| !result.notes.contains(warning));
    result.notes.extend(warning);
}

/// Guards are named by `Display`, but the keys and locks of typed calls by `Debug`, which quotes characters and some strings.
pub(crate) fn as_recorded(guards: &Guards, history: &History) -> Guards {
    if guards.is_empty() {
        return Guards::new();
    }

    let locks = (0..history.lock_count()).map(|lock| history.lock_name(LockId::from_index(lock)));
    let names = keys(history).map(|key| history.key_name(key)).chain(locks);
    let names = BTreeSet::from_iter(names.map(|name| history.values().plain(name)));

    let recorded = |name: &String| {
        let as_character = name.parse::<char>().map(|character| format!("{character:?}"));
        let mut forms = [name.clone(), format!("{name:?}")].into_iter().chain(as_character);
        forms.find(|form| names.contains(form.as_str())).unwrap_or_else(|| name.clone())
    };
    guards.iter().map(|(key, lock)| (recorded(key), recorded(lock))).collect()
}

fn keys(history: &History) -> impl Iterator<Item = KeyId> {
    (0..history.key_count()).map(KeyId::from_index)
}

fn taken(history: &History) -> BTreeSet<LockId> {
    let may_hold = |&op: &OpId| history.outcome(op) != Outcome::Fail && !history.was_refused(op);
    let acquires = history.ops().filter(|&op| history.function(op) == Function::Acquire).filter(may_hold);
    acquires.filter_map(|op| history.micro(op).lock()).collect()
}

fn is_guarded(history: &History, key: KeyId, taken: &BTreeSet<LockId>) -> bool {
    history.guard_or_default(key).is_some_and(|guard| taken.contains(&guard))
}

/// The names of keys, each with the lock that was most often the last one taken when the key was used.
pub(super) fn suggest(history: &History) -> Vec<(String, String)> {
    let held = HeldLocks::of(history);
    let mut uses: BTreeMap<KeyId, BTreeMap<LockId, usize>> = BTreeMap::new();
    for (op, key, _) in races::uses(history) {
        if let Some(&(lock, _)) = held.at(op).last() {
            *uses.entry(key).or_default().entry(lock).or_default() += 1;
        }
    }

    let guards = uses.into_iter().filter_map(|(key, locks)| {
        let (lock, _) = locks.into_iter().max_by_key(|&(_, count)| count)?;
        Some(names(history, key, lock))
    });
    guards.take(MOST).collect()
}

/// The warning about a pass of a model of locks that has not checked them, or has left a key out.
pub(crate) fn unchecked_locks(history: &History, model: Model) -> Option<Note> {
    // The author of a figure sees what its locks cover.
    if !model.is_synchronised() || is_figure(history) {
        return None;
    }
    let mut done = history.ops().filter(|&op| history.outcome(op) != Outcome::Fail);
    if !done.any(|op| history.function(op).is_sync()) {
        let message = format!(
            "the history has no lock, so {model} orders no operations of different clients; record the \
             acquires and releases"
        );
        return Some(Note::warn(WarningKind::UncheckedLocks, message));
    }
    if model != Model::Entry {
        return None;
    }

    let left_out = always_locked_without_guard(history);
    let (key, lock) = left_out.first()?;
    if holds_with_guards(history, &left_out) {
        return None;
    }
    let others = match left_out.len() - 1 {
        0 => String::new(),
        more => format!(" and of {}", count(more, "other such key")),
    };
    let message = Message::new(format!(
        "the key {key} is always used under the lock {lock}, but has no guard, so stale reads of it{others} \
         pass"
    ));
    Some(Note::warn(WarningKind::UncheckedLocks, message.help(say("name its guard with ") + Setting::GUARDS)))
}

/// Whether a short check finds entry consistency also with these further guards.
fn holds_with_guards(history: &History, guards: &[(String, String)]) -> bool {
    let guarded = history.clone().with_guards(&guards.iter().cloned().collect());
    let history = &*clocked(&guarded, Model::Entry, 0);
    let task = Task { history, model: Model::Entry, spec: None, settle: 0, purpose: Purpose::VERDICT };

    let judgement = allowance_for(history.len()).during(|| task.run(Limits::default(), None));
    judgement.is_ok_and(|judgement| matches!(judgement.verdict, Decision::Consistent(_)))
}

/// The names of the keys without a guard that are used only while one lock is held, each with that lock.
fn always_locked_without_guard(history: &History) -> Vec<(String, String)> {
    let taken = taken(history);
    let is_guarded = Vec::from_iter(keys(history).map(|key| is_guarded(history, key, &taken)));

    if is_guarded.iter().all(|&is_guarded| is_guarded) {
        return Vec::new();
    }

    let held = HeldLocks::of(history);
    let mut common: BTreeMap<KeyId, Vec<LockId>> = BTreeMap::new();
    for (op, key, _) in races::uses(history).filter(|(_, key, _)| !is_guarded[key.index()]) {
        let locks = || held.at(op).iter().map(|&(lock, _)| lock);
        common
            .entry(key)
            .or_insert_with(|| locks().collect())
            .retain(|&lock| locks().any(|other| other == lock));
    }
    common.into_iter().filter_map(|(key, locks)| Some(names(history, key, *locks.last()?))).collect()
}

fn names(history: &History, key: KeyId, lock: LockId) -> (String, String) {
    let values = history.values();
    (values.plain(history.key_name(key)).into(), values.plain(history.lock_name(lock)).into())
}
