//! Every message arrives once.

use super::index::Messages;
use crate::log::{Action, NONE};
use crate::reason::Reason;
use crate::verdict::{Checked, Options, broken, unfit};

pub(super) fn once(messages: &Messages<'_>) -> Checked {
    let (log, again) = (messages.log, messages.repeated);
    if again == NONE {
        return Ok(());
    }
    let first = messages.delivery(again, log[again].process);
    broken([again, first, messages.send(again)], Reason::Twice { first })
}

/// Every message that had enough time to arrive has arrived.
pub(super) fn complete(messages: &Messages<'_>, options: &Options<'_>, notes: &mut Vec<String>) -> Checked {
    let log = messages.log;
    let alive: Vec<u32> = messages.crashed.iter_zeros().map(|process| process as u32).collect();
    let last = log.ids().filter_map(|event| log.time(event)).map(|time| time.0).max();
    let mut under_way = 0;
    for send in log.ids().filter(|&event| log[event].action.sends()) {
        let Some((process, other)) = missing(messages, send, &alive) else { continue };
        let is_late = match log.time(send) {
            _ if log.has(Action::End) || options.settle <= 0 => log.has(Action::End),
            Some((_, sent)) => Some(sent.saturating_add(options.settle)) <= last,
            None => return unfit(log, send, "it has no \"time\", which the option `settle` needs"),
        };
        if is_late {
            let events: Vec<u32> =
                [send].into_iter().chain(other).chain(log.with(Action::End).next()).collect();
            let process = Some(process).filter(|&process| process != NONE);
            return broken(events, Reason::Lost { process, elsewhere: other });
        }
        under_way += 1;
    }
    if under_way > 0 {
        notes.push(format!(
            "messages still on their way when the log ends: {under_way}. They count as lost after \
             {{\"f\":\"end\"}}, or with the option `settle`"
        ));
    }
    Ok(())
}

/// A process that should have received a message but did not, and the event in which another process received it.
fn missing(messages: &Messages<'_>, send: u32, alive: &[u32]) -> Option<(u32, Option<u32>)> {
    let log = messages.log;
    let got = messages.by_message.of(log[send].subject);
    let other = got.iter().copied().find(|&event| messages.counts(log[event].process));
    let is_broadcast = log[send].action == Action::Broadcast;
    if messages.crashed[log[send].process as usize] && !(is_broadcast && other.is_some()) {
        return None;
    }
    let lacks =
        |&process: &u32| !messages.crashed[process as usize] && messages.delivery(send, process) == NONE;
    let process = match log.list(send) {
        _ if is_broadcast => {
            alive.iter().copied().filter(|&process| messages.is_for(send, process)).find(lacks)
        }
        Some(to) => to.iter().copied().find(lacks),
        // It may have gone to a process that crashed.
        None => (got.is_empty() && alive.len() == log.process_count()).then_some(NONE),
    };
    Some((process?, other))
}
