//! Where a crash or a recovery is among the events of a process that it affects.

use crate::log::{Action, Log, NONE};

/// Whether `a` ends before `b` starts.
pub(super) fn is_earlier(log: &Log, a: u32, b: u32) -> bool {
    log.time(a).zip(log.time(b)).is_some_and(|(a, b)| a.1 < b.0)
}

/// Times order two events. Lines do so only within a process, or where a time is missing.
pub(super) fn is_before(log: &Log, a: u32, b: u32) -> bool {
    let lines_count = log[a].process == log[b].process || log.time(a).is_none() || log.time(b).is_none();
    is_earlier(log, a, b) || lines_count && a < b && !is_earlier(log, b, a)
}

/// The crashes, or the recoveries, in the order of time if all have one.
pub(super) struct Outages<'a> {
    log: &'a Log,
    events: Vec<u32>,
}

impl<'a> Outages<'a> {
    pub(super) fn of(log: &'a Log, action: Action) -> Self {
        let mut events: Vec<u32> = log.with(action).collect();
        if events.iter().all(|&a| log.time(a).is_some()) {
            events.sort_by_key(|&a| log.span(a).0);
        }
        Self { log, events }
    }

    /// Those of a process or of the system.
    pub(super) fn affecting(&self, p: u32) -> impl Iterator<Item = u32> {
        self.events.iter().copied().filter(move |&a| [p, NONE].contains(&self.log[a].process))
    }

    /// The first of a process that passes a test, and the first of the system.
    pub(super) fn first(&self, p: u32, passes: &dyn Fn(u32) -> bool) -> Vec<u32> {
        let of = |q: u32| self.events.iter().copied().find(|&a| self.log[a].process == q && passes(a));
        [p, NONE].into_iter().filter_map(of).collect()
    }
}
