//! Joins the requests, entries and exits of each process to visits, which a crash may end.

use crate::log::{Action, Log, NONE};
use crate::outages::{Timeline, is_before};
use crate::verdict::{Checked, unfit};
use std::collections::BTreeMap;

/// The events of one visit to a critical section. Any of them may be missing; a crash is an exit.
#[derive(Clone, Copy)]
pub(super) struct Visit {
    pub request: u32,
    pub enter: u32,
    pub exit: u32,
}

/// The visits to each lock. Those of one process are in its order.
pub(super) fn by_lock(log: &Log, crashes: &Timeline<'_>) -> Checked<BTreeMap<u32, Vec<Visit>>> {
    let mut all: BTreeMap<u32, Vec<Visit>> = BTreeMap::new();
    let mut open: BTreeMap<(u32, u32), Visit> = BTreeMap::new();

    let is_step = |&event: &u32| matches!(log[event].action, Action::Request | Action::Enter | Action::Exit);
    for event in log.ids().filter(is_step) {
        let (process, lock) = (log[event].process, log[event].subject);
        let ended = all.entry(lock).or_default();

        let mut visit = open.remove(&(process, lock)).unwrap_or(Visit::EMPTY);
        if let Some(crash) = visit.crash_before(log, crashes, Some(event)) {
            ended.push(visit.with(log, crash)?);
            visit = Visit::EMPTY;
        }

        let visit = visit.with(log, event)?;
        if visit.exit == NONE {
            open.insert((process, lock), visit);
        } else {
            ended.push(visit);
        }
    }

    for ((_, lock), visit) in open {
        let crash = visit.crash_before(log, crashes, None);
        all.entry(lock).or_default().push(crash.map_or(Ok(visit), |crash| visit.with(log, crash))?);
    }
    Ok(all)
}

impl Visit {
    const EMPTY: Self = Self { request: NONE, enter: NONE, exit: NONE };

    /// The event that grants or cancels its request.
    pub(super) fn end_of_wait(self) -> u32 {
        if self.enter == NONE { self.exit } else { self.enter }
    }

    /// The last event of an open visit, unless it has not begun.
    fn last(self) -> Option<u32> {
        [self.enter, self.request].into_iter().find(|&event| event != NONE)
    }

    /// The visit with one more event.
    fn with(self, log: &Log, event: u32) -> Checked<Self> {
        match log[event].action {
            Action::Request if self.last().is_some() => {
                unfit(log, event, "its last request is not over; record the \"exit\" that ends it")
            }
            Action::Request => Ok(Self { request: event, ..self }),
            Action::Enter if self.enter != NONE => unfit(log, event, "it had not left; record each \"exit\""),
            Action::Enter => Ok(Self { enter: event, ..self }),
            _ if self.last().is_none() => unfit(log, event, "it had not entered"),
            _ if self.enter != NONE && log.span(event).0 < log.span(self.enter).1 => {
                unfit(log, event, "its time overlaps that of the entry; record a shorter interval")
            }
            _ => Ok(Self { exit: event, ..self }),
        }
    }

    /// The crash that ends an open visit before the next step of its process. If a crash may be on either side of an event, that
    /// step tells: a visit that goes on has survived it.
    fn crash_before(self, log: &Log, crashes: &Timeline<'_>, next: Option<u32>) -> Option<u32> {
        let last = self.last()?;
        let process = log[last].process;
        let goes_on = |&next: &u32| {
            log[next].action == Action::Exit || log[next].action == Action::Enter && self.enter == NONE
        };

        if let Some(next) = next.filter(goes_on) {
            // Only its line places a request without a time.
            let is_inside =
                |&crash: &u32| is_before(log, crash, next) && (log.time(last).is_some() || crash < next);
            return crashes.first_after(process, last).filter(is_inside).min_by_key(|&crash| log.span(crash));
        }

        let may_be_inside = |&crash: &u32| next.is_none_or(|next| !is_before(log, next, crash));
        crashes.first_not_before(process, last).filter(may_be_inside).min_by_key(|&crash| log.span(crash))
    }
}
