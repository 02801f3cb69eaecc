//! Entry consistency orders a key only through its guard. If locks are taken and none guards a key, a pass says nothing about them.

use std::collections::{BTreeMap, BTreeSet};
use tribunal_checker::history::{Function, History, KeyId, LockId, Outcome, ProcessId};

/// A suggestion names at most this many keys.
const MOST: usize = 32;

pub(super) fn are_missing(history: &History) -> bool {
    let acquires = history
        .ops()
        .filter(|&op| history.function(op) == Function::Acquire && history.outcome(op) != Outcome::Fail);
    let taken: BTreeSet<LockId> = acquires.filter_map(|op| history.micro(op).lock()).collect();

    let keys = (0..history.key_count()).map(KeyId::from_index);
    let mut guards = keys.filter_map(|key| history.guard_or_default(key));
    !taken.is_empty() && history.key_count() > 0 && !guards.any(|guard| taken.contains(&guard))
}

/// The names of keys, each with the lock that was most often the last one taken when the key was used.
pub(super) fn suggest(history: &History) -> Vec<(String, String)> {
    let mut uses: BTreeMap<KeyId, BTreeMap<LockId, usize>> = BTreeMap::new();
    for process in (0..history.process_count()).map(ProcessId::from_index) {
        let done = history.program_order(process).iter().filter(|&&op| history.outcome(op) != Outcome::Fail);

        let mut held: Vec<LockId> = Vec::new();
        for step in done.flat_map(|&op| history.micros(op)) {
            match (step.function, step.lock(), step.key().zip(held.last())) {
                (Function::Acquire, Some(lock), _) => held.push(lock),
                (Function::Release, Some(lock), _) => held.retain(|&other| other != lock),
                (_, _, Some((key, &lock))) => *uses.entry(key).or_default().entry(lock).or_default() += 1,
                _ => {}
            }
        }
    }

    let values = history.values();
    let guards = uses.into_iter().filter_map(|(key, locks)| {
        let (lock, _) = locks.into_iter().max_by_key(|&(_, count)| count)?;
        Some((values.plain(history.key_name(key)).into(), values.plain(history.lock_name(lock)).into()))
    });
    guards.take(MOST).collect()
}
