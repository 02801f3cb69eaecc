//! Points out operations that use locks in an odd way. They are checked as the models say, but are rarely intended.

use crate::history::{Function, History, KeyId, LockId, MicroOp, OpId, Outcome, ProcessId};
use crate::model::Model;
use rustc_hash::{FxHashMap, FxHashSet};
use tribunal_base::sort::Sort;
use tribunal_history::history::mention;

/// The maximum number of notes of one kind.
const MOST: usize = 4;

/// Notes for the report about the locks of a history that is checked against weak, release or entry.
pub(crate) fn notes(history: &History, model: Model) -> Vec<String> {
    let (mut without, mut again, mut kept) = (Vec::new(), Vec::new(), Vec::new());
    for process in (0..history.process_count()).map(ProcessId::from_index) {
        let mut held: FxHashMap<LockId, OpId> = FxHashMap::default();
        for &op in history.program_order(process) {
            let Some(lock) = history.micros(op).next().and_then(MicroOp::lock) else { continue };
            // It is not known whether the other operations took effect.
            if history.outcome(op) != Outcome::Ok {
                continue;
            }
            match history.function(op) {
                Function::Acquire => again.extend(held.insert(lock, op).map(|_| (op, lock))),
                Function::Release if held.remove(&lock).is_none() => without.push((op, lock)),
                _ => {}
            }
        }
        kept.extend(held.into_iter().map(|(lock, op)| (op, lock)));
    }
    let mut notes = Vec::new();
    tell(history, &mut notes, without, "releases", "without holding it");
    tell(history, &mut notes, again, "acquires", "while holding it already");
    tell(history, &mut notes, kept, "acquires", "without ever releasing it");
    if model == Model::Entry {
        notes.extend(unguarded(history));
    }
    notes
}

fn tell(history: &History, notes: &mut Vec<String>, mut odd: Vec<(OpId, LockId)>, does: &str, how: &str) {
    odd.sort_by_rank();
    for &(op, lock) in odd.iter().take(MOST) {
        let lock = history.values().plain(history.lock_name(lock));
        let process = mention::process(history, op);
        let place = mention::place(Some(history), op);
        notes.push(format!("{process} {does} {lock} ({place}) {how}"));
    }
    match odd.len().saturating_sub(MOST) {
        0 => {}
        1 => notes.push(format!("1 more operation {does} a lock {how}")),
        more => notes.push(format!("{more} more operations {} a lock {how}", does.trim_end_matches('s'))),
    }
}

/// entry: the keys whose guards are never taken have no happens-before.
fn unguarded(history: &History) -> Option<String> {
    let taken: FxHashSet<LockId> = history
        .ops()
        .filter(|&op| history.function(op) == Function::Acquire && history.outcome(op) != Outcome::Fail)
        .filter_map(|op| history.micro(op).lock())
        .collect();
    let free = |key: &KeyId| history.guard_or_default(*key).is_none_or(|lock| !taken.contains(&lock));
    let keys: Vec<KeyId> = (0..history.key_count()).map(KeyId::from_index).filter(free).collect();
    let name = |key: &KeyId| history.values().plain(history.key_name(*key)).into_owned();
    let names: Vec<String> = keys.iter().take(MOST).map(name).collect();
    let more = if keys.len() > MOST { format!(" and {} more", keys.len() - MOST) } else { String::new() };
    let what = format!("{}{more}", names.join(", "));
    match keys.len() {
        0 => None,
        1 => Some(format!("no process acquires the guard of key {what}, so its reads may be stale")),
        _ => Some(format!("no process acquires the guards of keys {what}, so their reads may be stale")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::history;

    #[test]
    fn odd_use_is_pointed_out() {
        let odd = history("P: Rel(L) Acq(L) Acq(L) Rel(L)\nQ: Acq(M) W(x)1");
        assert_eq!(
            notes(&odd, Model::Release),
            [
                "P releases L (operation 0) without holding it",
                "P acquires L (operation 2) while holding it already",
                "Q acquires M (operation 4) without ever releasing it"
            ]
        );
        let entry = notes(&odd, Model::Entry);
        assert_eq!(
            entry.last().map(String::as_str),
            Some("no process acquires the guard of key x, so its reads may be stale")
        );
        let fine = history("P: Acq(Lx) W(x)1 Rel(Lx)\nQ: Acq(Lx)?");
        assert!(notes(&fine, Model::Entry).is_empty());
        let many = history("P: Rel(L) Rel(L) Rel(L) Rel(L) Rel(L) Rel(L)");
        assert_eq!(
            notes(&many, Model::Weak).last().map(String::as_str),
            Some("2 more operations release a lock without holding it")
        );
    }
}
