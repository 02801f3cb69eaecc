//! Points out operations that use locks in an odd way. They are checked as the models say, but are rarely intended.

use crate::history::{Function, History, KeyId, LockId, MicroOp, OpId, Outcome, ProcessId};
use crate::model::Model;
use crate::problem::holds::Holds;
use crate::spec::lock_rules::LockReply;
use rustc_hash::{FxHashMap, FxHashSet};
use tribunal_base::sort::Sort;
use tribunal_history::history::mention;

/// The maximum number of notes of one kind.
const MOST: usize = 4;

/// What a process has certainly done to a lock so far.
#[derive(Default)]
struct Use {
    /// The acquire of its open hold.
    held: Option<OpId>,
    /// A timeout or a lease makes a further release reasonable.
    is_in_doubt: bool,
}

/// Notes for the report about the locks of a history that is checked against weak, release or entry.
pub(crate) fn notes(history: &History, model: Model) -> Vec<String> {
    let holds = Holds::new(history, &|_| true);
    let (mut without, mut again, mut kept) = (Vec::new(), Vec::new(), Vec::new());
    for process in (0..history.process_count()).map(ProcessId::from_index) {
        let mut uses: FxHashMap<LockId, Use> = FxHashMap::default();
        for &op in history.program_order(process) {
            let Some(lock) = history.micros(op).next().and_then(MicroOp::lock) else { continue };
            let Use { held, is_in_doubt } = uses.entry(lock).or_default();
            match (history.function(op), LockReply::of(history, op)) {
                // A client may release a lock to be safe, whatever the error was.
                (_, LockReply::Unknown) if history.outcome(op) == Outcome::Fail => *is_in_doubt = true,
                (Function::Acquire, LockReply::Unknown) => *is_in_doubt = true,
                (Function::Acquire, LockReply::Refused) => {}
                (Function::Acquire, _) => {
                    if held.replace(op).is_some_and(|hold| !holds.may_lapse_before(history, hold, op)) {
                        again.push((op, lock));
                    }
                    *is_in_doubt = holds.lapse(op).is_some();
                }
                (Function::Release, LockReply::Unknown) => (*held, *is_in_doubt) = (None, true),
                (Function::Release, reply) => {
                    let was_held = held.take().is_some();
                    if !was_held && !*is_in_doubt && reply != LockReply::Refused {
                        without.push((op, lock));
                    }
                }
                _ => {}
            }
        }

        let open = uses.into_iter().filter_map(|(lock, used)| Some((used.held?, lock)));
        kept.extend(open.filter(|&(hold, _)| holds.lapse(hold).is_none()));
    }

    let mut notes = Vec::new();
    tell(history, &mut notes, without, "releases", "without holding it");
    let is_reentered = !again.is_empty();
    tell(history, &mut notes, again, "acquires", "while holding it already");
    if is_reentered {
        notes.push("if a holder may take its lock again, record only the outermost hold".into());
    }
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
                "if a holder may take its lock again, record only the outermost hold",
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
        let timeouts = history("P: Acq(L) Rel(L)? Acq(L) Rel(L)? Rel(L)\nQ: Acq(L)? Rel(L) Acq(L) Rel(L)?");
        assert_eq!(notes(&timeouts, Model::Release), [""; 0]);
        let many = history("P: Rel(L) Rel(L) Rel(L) Rel(L) Rel(L) Rel(L)");
        assert_eq!(
            notes(&many, Model::Weak).last().map(String::as_str),
            Some("2 more operations release a lock without holding it")
        );
    }
}
