//! Each promise as a formula: does this event break it?
//!
//! The formulas go through the whole log for one event, and use nothing that [`check`](crate::check()) computes. So a violation
//! can be verified in a log of any size. A short log is verified by evaluating the formulas for every event.

mod causes;
mod commit;
mod cuts;
mod leaders;
mod messages;
mod outages;
mod schedule;
mod wal;

use crate::log::Log;
use crate::promise::{Promise, Promises, Topic};
use crate::reason::Reason;
use crate::verdict::Options;
use causes::Causes;
use std::cell::LazyCell;

/// In a log of at most this many events, the formulas are evaluated for every event.
pub const ENUMERABLE: usize = 4_000;

/// Whether these events break a promise that is made together with other promises. Returns `None` if the serial orders of more
/// than eight transactions would have to be tried.
///
/// # Complexity
/// About linear in the log.
#[must_use]
pub fn breaks(
    log: &Log,
    promise: Promise,
    with: Promises,
    events: &[u32],
    options: &Options<'_>,
) -> Option<bool> {
    let Some(&event) = events.first().filter(|_| events.iter().all(|event| log.ids().contains(event))) else {
        return Some(false);
    };
    Some(match promise.topic() {
        Topic::Delivery | Topic::Clocks => messages::Facts::of(log, with, options).breaks(promise, event),
        Topic::Recovery => wal::breaks(log, promise, event),
        Topic::Election | Topic::Exclusion => leaders::breaks(log, promise, event),
        Topic::Schedule => return schedule::breaks(log, promise, events),
        Topic::Commit | Topic::Checkpoints => {
            breaks_in_order(&Causes::of(log, &messages::Facts::of(log, with, options)), promise, event)
        }
        Topic::Timestamps => false,
    })
}

/// Like [`breaks`], for commits and checkpoints.
fn breaks_in_order(causes: &Causes<'_>, promise: Promise, event: u32) -> bool {
    match promise.topic() {
        Topic::Commit => !commit::reasons(causes, promise, event).is_empty(),
        _ if promise == Promise::UsefulCheckpoints => cuts::is_useless(causes, event),
        _ => !cuts::reasons(causes, promise, event).is_empty(),
    }
}

/// Whether these events break a promise for this reason. Returns `None` where [`breaks`] does.
#[must_use]
pub fn explains(
    log: &Log,
    (promise, with): (Promise, Promises),
    events: &[u32],
    reason: &Reason,
    options: &Options<'_>,
) -> Option<bool> {
    if !breaks(log, promise, with, events, options)? {
        return Some(false);
    }

    let event = events[0];
    Some(match promise.topic() {
        Topic::Delivery | Topic::Clocks => {
            messages::Facts::of(log, with, options).explains(promise, event, reason)
        }
        Topic::Recovery => wal::explains(log, promise, event, reason),
        Topic::Election | Topic::Exclusion => leaders::explains(log, promise, event, reason),
        Topic::Schedule => schedule::explains(log, promise, events, reason),
        topic @ (Topic::Commit | Topic::Checkpoints) => {
            let facts = messages::Facts::of(log, with, options);
            let causes = Causes::of(log, &facts);
            match (promise, reason) {
                (Promise::UsefulCheckpoints, Reason::Zigzag { cycle }) => {
                    cuts::is_zigzag(&causes, event, cycle)
                }
                (Promise::UsefulCheckpoints, _) => false,
                _ if topic == Topic::Commit => commit::reasons(&causes, promise, event).contains(reason),
                _ => cuts::reasons(&causes, promise, event).contains(reason),
            }
        }
        Topic::Timestamps => false,
    })
}

/// Whether a log keeps all of some promises; `order` is the serial order of a schedule. `None` if it has more than [`ENUMERABLE`]
/// events, or the work was stopped.
#[must_use]
pub fn keeps(log: &Log, promises: Promises, order: &[u32], options: &Options<'_>) -> Option<bool> {
    if log.events.len() > ENUMERABLE {
        return None;
    }
    let facts = messages::Facts::of(log, promises, options);
    let causes = LazyCell::new(|| Causes::of(log, &facts));
    for promise in promises.iter() {
        if matches!(promise, Promise::ConflictSerializable | Promise::ViewSerializable) {
            if !schedule::is_equivalent(log, promise, order) {
                return Some(false);
            }
            continue;
        }
        for event in log.ids() {
            let is_broken = match promise.topic() {
                _ if (options.stop)() => return None,
                Topic::Delivery | Topic::Clocks => facts.breaks(promise, event),
                Topic::Commit | Topic::Checkpoints => breaks_in_order(&causes, promise, event),
                _ => breaks(log, promise, promises, &[event], options)?,
            };
            if is_broken {
                return Some(false);
            }
        }
    }
    Some(true)
}
