//! Critical sections: one process at a time, in the order of timestamps (Ricart & Agrawala 1981) or of a ring (Le Lann 1977).
//!
//! Each lock is checked by itself. Events at the same instant may have happened in either order. O(n log n); the ring costs a
//! step for each process that the token passes.

mod visits;

use crate::log::{Action, Log, NONE};
use crate::outages::Timeline;
use crate::promise::Promise;
use crate::real_time::{Ranked, inversion, require_one_clock};
use crate::reason::Reason;
use crate::verdict::{Checked, broken, unfit};
use rustc_hash::FxHashMap;
use tribunal_base::sort::Sort;
use visits::Visit;

/// Checks a promise. Returns whether it could have been broken.
pub(crate) fn check(log: &Log, promise: Promise, notes: &mut Vec<String>) -> Checked<bool> {
    let timed = [Action::Enter, Action::Exit, Action::Crash, Action::Request];
    require_one_clock(log, &timed[..if promise == Promise::RingOrder { 4 } else { 3 }], notes)?;
    let (ranks, mut is_telling) = (log.ranks(), false);
    let crashes = Timeline::of(log, Action::Crash);
    for visits in visits::by_lock(log, &crashes)?.values() {
        let mut inside: Vec<Visit> = visits.iter().copied().filter(|visit| visit.enter != NONE).collect();
        inside.sort_by_rank_of(|visit| (log.span(visit.enter).1, start(log, visit.exit), visit.enter));
        is_telling |= inside.len() > 1;
        match promise {
            Promise::RequestOrder => by_timestamps(log, &inside, &ranks)?,
            Promise::RingOrder => round(log, &inside, visits, &crashes, &ranks)?,
            _ => apart(log, &inside)?,
        }
    }
    Ok(is_telling)
}

/// An event that never happened starts after all others.
fn start(log: &Log, event: u32) -> i64 {
    if event == NONE { i64::MAX } else { log.span(event).0 }
}

fn apart(log: &Log, inside: &[Visit]) -> Checked {
    match inside.windows(2).find(|two| log.span(two[1].enter).1 < start(log, two[0].exit)) {
        Some(&[first, second]) => {
            broken([second.enter, first.enter, first.exit], Reason::Inside { other: first.enter })
        }
        _ => Ok(()),
    }
}

fn by_timestamps(log: &Log, inside: &[Visit], ranks: &[u32]) -> Checked {
    let (mut items, mut timestamps) = (Vec::new(), Vec::new());
    for (id, visit) in (0..).zip(inside) {
        let Some(timestamp) = log.number(visit.request).or(log.clock(visit.request)) else {
            return unfit(log, visit.enter, "it made no request with a \"timestamp\"");
        };
        let rank = (timestamp.into(), ranks[log[visit.enter].process as usize]);
        items.push(Ranked { id, group: 0, span: log.span(visit.enter), rank, demands: rank });
        timestamps.push(timestamp);
    }
    let Some((late, early)) = inversion(items) else { return Ok(()) };
    let [(late, later_timestamp), (early, timestamp)] =
        [late, early].map(|id| (inside[id as usize], timestamps[id as usize]));
    let reason = Reason::OutOfOrder { timestamp, later: late.enter, later_timestamp };
    broken([early.enter, late.enter, early.request, late.request], reason)
}

/// Between two visits the token passes some processes. None of them may have been waiting.
fn round(log: &Log, inside: &[Visit], visits: &[Visit], crashes: &Timeline<'_>, ranks: &[u32]) -> Checked {
    let mut ring = vec![0; ranks.len()];
    (0..).zip(ranks).for_each(|(process, &rank)| ring[rank as usize] = process);
    let mut asked: FxHashMap<u32, Vec<Visit>> = FxHashMap::default();
    for visit in visits.iter().filter(|visit| visit.request != NONE) {
        asked.entry(log[visit.request].process).or_default().push(*visit);
    }
    if let Some(two) = inside.windows(2).find(|two| log.span(two[0].enter).1 >= log.span(two[1].enter).0) {
        return unfit(
            log,
            two[1].enter,
            "another entry has the same time; the order of a ring needs a finer clock",
        );
    }
    for two in inside.windows(2) {
        let (last, next) = (two[0], two[1]);
        let now = log.span(next.enter);
        let from = ranks[log[last.enter].process as usize] as usize + 1;
        for &passed in ring[from..].iter().chain(&ring).take_while(|&&one| one != log[next.enter].process) {
            let request = if log.has(Action::Request) {
                let own = asked.get(&passed).map_or(&[][..], Vec::as_slice);
                let made =
                    own.partition_point(|visit| log.span(visit.request).1 < start(log, last.exit).min(now.0));
                own[..made]
                    .last()
                    .filter(|visit| start(log, visit.end_of_wait()) > now.1)
                    .map(|visit| visit.request)
            } else {
                let [own, _] = crashes.affecting(passed);
                own.first().is_none_or(|&crash| start(log, crash) > now.1).then_some(NONE)
            };
            if let Some(request) = request {
                let reason = Reason::OutOfTurn { last: last.enter, process: passed };
                return broken([next.enter, last.enter, last.exit, request], reason);
            }
        }
    }
    Ok(())
}
