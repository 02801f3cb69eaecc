//! The locks that a client believes it holds at each of its operations: those that it has acquired, and not released since.

use crate::history::{Function, History, LockId, OpId, Outcome, ProcessId};
use crate::spec::lock_rules::LockMode;
use std::ops::Range;

/// For each operation, the locks under which it runs. An acquire that timed out counts, and so does a hold that has lapsed.
#[derive(Debug)]
pub struct HeldLocks {
    /// By operation.
    spans: Vec<Range<u32>>,
    /// For each acquire and release, all holds of its process after it.
    holds: Vec<(LockId, LockMode)>,
}

impl HeldLocks {
    /// # Complexity
    /// O(n), and for each acquire and release the number of locks that its process holds.
    #[must_use]
    pub fn of(history: &History) -> Self {
        let mut all = Self { spans: vec![0..0; history.len()], holds: Vec::new() };
        for process in (0..history.process_count()).map(ProcessId::from_index) {
            let (mut held, mut span) = (Vec::new(), 0..0);
            for &op in history.program_order(process) {
                if update(history, op, &mut held) {
                    let first = all.holds.len() as u32;
                    all.holds.extend_from_slice(&held);
                    span = first..all.holds.len() as u32;
                }
                all.spans[op.index()] = span.clone();
            }
        }
        all
    }

    /// The holds of an operation's process, in the order in which it took them.
    #[must_use]
    pub fn at(&self, op: OpId) -> &[(LockId, LockMode)] {
        let Range { start, end } = self.spans[op.index()];
        &self.holds[start as usize..end as usize]
    }

    /// The locks under which two operations run that would keep them apart.
    pub(crate) fn between(&self, a: OpId, b: OpId) -> impl Iterator<Item = LockId> {
        let is_excluded = move |&&(lock, mode): &&(LockId, LockMode)| {
            self.at(b).iter().any(|&(other, other_mode)| other == lock && mode.excludes(other_mode))
        };
        self.at(a).iter().filter(is_excluded).map(|&(lock, _)| lock)
    }
}

/// Applies an operation to the holds of its process. Returns whether it is an acquire or a release that counts.
fn update(history: &History, op: OpId, held: &mut Vec<(LockId, LockMode)>) -> bool {
    let is_acquire = match history.function(op) {
        _ if history.outcome(op) == Outcome::Fail => return false,
        Function::Acquire if !history.was_refused(op) => true,
        Function::Release => false,
        _ => return false,
    };
    let Some(lock) = history.micro(op).lock() else { return false };

    held.retain(|&(other, _)| other != lock);
    if is_acquire {
        held.push((lock, LockMode::new(history.shared(op))));
    }
    true
}
