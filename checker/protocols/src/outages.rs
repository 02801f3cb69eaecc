//! The place of crashes and recoveries among the events of a process.
//!
//! Whoever observes a crash logs it, and logs may be concatenated, so its line says little. Times decide where both events have
//! them. At the same instant, the lines of one process keep their order, and an event of the whole system may be on either side.
//! Without times, the lines decide.

use crate::log::{Action, Log, NONE};
use tribunal_base::csr::Csr;

/// Whether `a` is certainly before `b`. One is a crash or a recovery, and each is of the same process or of the whole system.
pub(crate) fn is_before(log: &Log, a: u32, b: u32) -> bool {
    let has_times = log.time(a).is_some() && log.time(b).is_some();
    by_time(log, a, b).unwrap_or(a < b && (!has_times || log[a].process == log[b].process))
}

/// Whether `a` is before `b` or after it, if their times tell.
pub(crate) fn by_time(log: &Log, a: u32, b: u32) -> Option<bool> {
    let (a, b) = log.time(a).zip(log.time(b))?;
    (a.1 < b.0 || b.1 < a.0).then_some(a.1 < b.0)
}

/// All crashes, or all recoveries, by process and in the order of time.
pub(crate) struct Timeline<'a> {
    log: &'a Log,
    /// The first row is that of the whole system.
    rows: Csr,
    /// The longest interval, if all have times. Otherwise they are in the order of their lines.
    longest: Option<i64>,
    has_times: bool,
}

impl<'a> Timeline<'a> {
    pub(crate) fn of(log: &'a Log, action: Action) -> Self {
        let mut events: Vec<u32> = log.with(action).collect();
        let has_times = events.iter().any(|&event| log.time(event).is_some());

        let length = |event: u32| log.time(event).map(|(start, end)| end.saturating_sub(start));
        let longest = events.iter().try_fold(0, |longest, &event| Some(length(event)?.max(longest)));
        if longest.is_some() {
            tribunal_base::sort::by_key(&mut events, |event| (log.span(event).0, event));
        }

        let rows = events.iter().map(|&event| (log[event].process.wrapping_add(1), event));
        Self { log, rows: Csr::new(log.process_count() + 1, rows), longest, has_times }
    }

    /// Those of a process, and those of the whole system.
    pub(crate) fn affecting(&self, process: u32) -> [&[u32]; 2] {
        [self.rows.of(process + 1), self.rows.of(0)]
    }

    /// The first of the process and the first of the system that are certainly after an event.
    pub(crate) fn first_after(&self, process: u32, event: u32) -> impl Iterator<Item = u32> {
        self.affecting(process).into_iter().filter_map(move |row| {
            self.skip_to(row, event).iter().copied().find(|&one| is_before(self.log, event, one))
        })
    }

    /// The first of the process and the first of the system that may be after an event. All may be after [`NONE`].
    pub(crate) fn first_not_before(&self, process: u32, event: u32) -> impl Iterator<Item = u32> {
        self.affecting(process).into_iter().filter_map(move |row| match event {
            NONE => row.first().copied(),
            _ => self.skip_to(row, event).iter().copied().find(|&one| !is_before(self.log, one, event)),
        })
    }

    /// A row without a prefix that is certainly before an event.
    fn skip_to<'r>(&self, row: &'r [u32], event: u32) -> &'r [u32] {
        let skipped = match (self.longest, self.log.time(event)) {
            (Some(longest), Some((start, _))) => {
                row.partition_point(|&one| self.log.span(one).0.saturating_add(longest) < start)
            }
            _ if self.has_times => 0,
            _ => row.partition_point(|&one| one < event),
        };
        &row[skipped..]
    }
}
