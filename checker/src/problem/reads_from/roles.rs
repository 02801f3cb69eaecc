//! What operations mean for the happens-before of weak, release and entry.

use super::{Kind, NONE, Registers};
use crate::history::{Function, History, KeyId};
use crate::model::Model;

/// Locks are numbered from 0; this stands for what all processes, or all syncs, share.
pub(crate) const COMMON: u32 = NONE - 1;

/// What a synchronisation operation does.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Role {
    /// Which of its process's clocks it is about: a lock's, or [`COMMON`].
    pub(crate) through: u32,
    /// Where clocks are handed over: a lock, or [`COMMON`].
    pub(crate) place: u32,
    /// It hears what was handed over.
    pub(crate) takes: bool,
    /// It hands over.
    pub(crate) gives: bool,
}

/// What a synchronisation operation on a lock does for happens-before, if anything.
pub(crate) fn role(model: Model, function: Function, lock: u32) -> Option<Role> {
    let (through, place, takes, gives) = match (model, function) {
        (Model::Weak, _) | (Model::Release, Function::Sync) => (COMMON, COMMON, true, true),
        (Model::Release, Function::Acquire) => (COMMON, lock, true, false),
        (Model::Release, _) => (COMMON, lock, false, true),
        (_, Function::Acquire) => (lock, lock, true, false),
        (_, Function::Release) => (lock, lock, false, true),
        _ => return None,
    };
    Some(Role { through, place, takes, gives })
}

/// For each key, the clock that its operations use. Entry has one clock for each guard.
pub(crate) fn clocks_of_keys(history: &History, model: Model) -> Vec<u32> {
    let guard = |key| history.guard_or_default(KeyId::from_index(key)).map_or(NONE, |lock| lock.0);
    let through = |key| if model == Model::Entry { guard(key) } else { COMMON };
    (0..history.key_count()).map(through).collect()
}

/// For each node, the node before it in the part of program order that counts for happens-before, or [`NONE`]. For entry, that is
/// the order among the operations on one lock and on the keys that it guards.
pub(crate) fn synchronised_order(history: &History, model: Model, registers: &Registers) -> Vec<u32> {
    if model != Model::Entry {
        return tribunal_base::threads::tabulate(registers.len(), |node| registers.previous(node as u32));
    }

    let (guards, locks) = (clocks_of_keys(history, model), history.lock_count() as u32);
    registers.program_order_within(history.lock_count() + registers.keys, |node| {
        let key = registers.key(node);
        match registers.kind(node) {
            Kind::Sync => Some(key),
            _ => Some(guards[key as usize].min(locks + key)),
        }
    })
}
