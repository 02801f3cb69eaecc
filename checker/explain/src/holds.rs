//! Pairs each acquire with its release, as weak, release and entry consistency do.

use std::collections::HashMap;
use tribunal_checker::history::{Function, History, OpId, Outcome, ProcessId};

/// A process's hold of a lock.
#[derive(Clone, Copy, Debug)]
pub struct Hold<'a> {
    pub acquire: OpId,
    /// `None` if it lasts to the end.
    pub release: Option<OpId>,
    /// All that the process did from the acquire to the release, in program order.
    pub operations: &'a [OpId],
}

/// The holds of a process, in the order of their acquires. Only operations that `took_effect` begin or end one.
pub fn holds<'a>(
    history: &'a History,
    process: ProcessId,
    took_effect: &dyn Fn(OpId) -> bool,
) -> Vec<Hold<'a>> {
    let program = history.program_order(process);
    let mut holds: Vec<Hold<'a>> = Vec::new();
    // For each lock that is held: the index of the hold, and that of its acquire in the program.
    let mut open = HashMap::new();

    for (place, &op) in program.iter().enumerate() {
        let is_refused = history.function(op) == Function::Acquire && history.was_refused(op);
        if !history.function(op).is_sync() || is_refused || !took_effect(op) {
            continue;
        }
        let lock = history.micro(op).lock();

        match (history.function(op), open.get(&lock).copied()) {
            (Function::Acquire, None) => {
                open.insert(lock, (holds.len(), place));
                holds.push(Hold { acquire: op, release: None, operations: &program[place..] });
            }
            // The process tried again after a timeout.
            (Function::Acquire, Some((hold, _))) if history.outcome(holds[hold].acquire) == Outcome::Info => {
                open.insert(lock, (hold, place));
                holds[hold] = Hold { acquire: op, release: None, operations: &program[place..] };
            }
            (Function::Release, Some((hold, first))) => {
                open.remove(&lock);
                holds[hold].release = Some(op);
                holds[hold].operations = &program[first..=place];
            }
            _ => {}
        }
    }
    holds
}
