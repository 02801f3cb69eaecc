//! Who holds which lock, while an order of the synchronisation operations is built.

use crate::engine::scope::Scope;
use crate::history::Function;
use crate::problem::reads_from::Registers;
use rustc_hash::FxHashMap;

/// Who holds a lock: an exclusive holder, or shared ones.
#[derive(Default)]
pub(super) struct Lock {
    exclusive: Option<u32>,
    shared: Vec<u32>,
}

impl Lock {
    fn admits(&self, process: u32, shared: bool) -> bool {
        self.exclusive.is_none()
            && if shared { !self.shared.contains(&process) } else { self.shared.is_empty() }
    }

    fn holds(&self, process: u32) -> bool {
        self.exclusive == Some(process) || self.shared.contains(&process)
    }
}

/// Takes or releases a lock. Returns false if the lock is not available.
pub(super) fn step(
    scope: Scope<'_>,
    registers: &Registers,
    locks: &mut FxHashMap<u32, Lock>,
    node: u32,
) -> bool {
    let op = registers.op(node);
    let process = scope.history.process(op).0;
    let lock = locks.entry(registers.key(node)).or_default();
    match scope.history.function(op) {
        Function::Acquire => {
            let shared = scope.history.shared(op);
            if !lock.admits(process, shared) {
                return false;
            }
            if shared {
                lock.shared.push(process);
            } else {
                lock.exclusive = Some(process);
            }
        }
        Function::Release if lock.holds(process) => {
            lock.exclusive = lock.exclusive.filter(|&holder| holder != process);
            lock.shared.retain(|&holder| holder != process);
        }
        _ => {}
    }
    true
}
