//! Numbers that must grow with real time: terms, and timestamps.

use crate::log::{Action, Log};
use crate::verdict::{Checked, unfit};
use rustc_hash::FxHashMap;
use tribunal_base::sort::Sort;

/// Something that happened in an interval, and has a place in an order.
#[derive(Clone, Copy, Debug)]
pub struct Ranked {
    /// Its identifier.
    pub id: u32,
    /// Only members of one group are compared.
    pub group: u32,
    /// Its start and its end.
    pub span: (i64, i64),
    /// Its place in the order.
    pub rank: (i128, u32),
    /// The least rank allowed for an item that starts after this one ends.
    pub demands: (i128, u32),
}

/// The id of an item whose rank is too low, and the id of the item that demands a higher rank.
///
/// # Complexity
/// O(n log n): one sweep over starts and ends keeps the highest demand so far.
#[must_use]
pub fn inversion(mut items: Vec<Ranked>) -> Option<(u32, u32)> {
    items.sort_by_rank_of(|item| (item.group, item.span.0, item.id));
    items.chunk_by(|a, b| a.group == b.group).find_map(|group| {
        let mut ended: Vec<&Ranked> = group.iter().collect();
        ended.sort_by_rank_of(|item| (item.span.1, item.id));
        let (mut ended, mut highest) = (ended.into_iter().peekable(), None::<&Ranked>);
        group.iter().find_map(|item| {
            while let Some(earlier) = ended.next_if(|earlier| earlier.span.1 < item.span.0) {
                highest = highest.filter(|highest| highest.demands >= earlier.demands).or(Some(earlier));
            }
            highest.filter(|highest| highest.demands > item.rank).map(|highest| (item.id, highest.id))
        })
    })
}

/// Makes sure that events with these actions can be compared: all have times that go forward in each process, or none has.
pub(crate) fn require_one_clock(log: &Log, actions: &[Action], notes: &mut Vec<String>) -> Checked {
    let events = || log.ids().filter(|&event| actions.contains(&log[event].action));
    if events().all(|event| log.time(event).is_none()) {
        notes.push(
            "the events have no \"time\", so the order of the lines counts as the order in time".into(),
        );
        return Ok(());
    }
    let mut last = FxHashMap::default();
    for event in events() {
        let Some((start, end)) = log.time(event) else {
            return unfit(
                log,
                event,
                "it has no time and other events have one; give a time to all or to none",
            );
        };
        // Its time gives a crash its place, wherever its line is.
        if log[event].action == Action::Crash {
            continue;
        }
        if last.insert((log[event].process, log[event].subject), end).is_some_and(|last| last > start) {
            return unfit(
                log,
                event,
                "an earlier line of this process has a later time; sort the lines by time",
            );
        }
    }
    Ok(())
}
