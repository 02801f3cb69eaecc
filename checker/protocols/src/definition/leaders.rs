//! Elections and mutual exclusion, by pairs of events.

use super::outages::{Outages, is_before};
use crate::log::Action::{self, Act, Crash, Enter, Exit, Lead, Request, StepDown};
use crate::log::Log;
use crate::promise::Promise;
use crate::reason::Reason;
use rustc_hash::FxHashMap;

/// For each event, the last event up to it that has this action, the same process and the same subject.
fn last(log: &Log, action: Action) -> Vec<Option<u32>> {
    let mut last = FxHashMap::default();
    let of = |e: u32| {
        last.extend((log[e].action == action).then_some(((log[e].process, log[e].subject), e)));
        last.get(&(log[e].process, log[e].subject)).copied()
    };
    log.ids().map(of).collect()
}

/// The event that ends a request or a stay.
fn end(log: &Log, crashes: &Outages<'_>, e: u32) -> Option<u32> {
    let p = log[e].process;
    let is_own = |a: u32| (log[a].process, log[a].subject) == (p, log[e].subject);
    let next = (e + 1..log.ids().end).find(|&a| matches!(log[a].action, Request | Enter | Exit) && is_own(a));
    let sequel =
        next.filter(|&a| log[a].action == Exit || (log[e].action, log[a].action) == (Request, Enter));

    // A visit that goes on has survived the crashes that may lie outside it.
    let is_after = |a: u32| if sequel.is_some() { is_before(log, e, a) } else { !is_before(log, a, e) };
    let is_in_time = |&a: &u32| match sequel {
        Some(sequel) => is_before(log, a, sequel),
        None => next.is_none_or(|next| !is_before(log, next, a)),
    };
    crashes.first(p, &is_after).into_iter().filter(is_in_time).min_by_key(|&a| log.span(a)).or(next)
}

pub(super) fn breaks(log: &Log, promise: Promise, e: u32) -> bool {
    any_reason(log, promise, e, &|_| true)
}

/// Whether this is why an event breaks its promise.
pub(super) fn explains(log: &Log, promise: Promise, e: u32, reason: &Reason) -> bool {
    any_reason(log, promise, e, &|found| found == *reason)
}

/// Whether an event breaks a promise for a reason that `accepts`.
fn any_reason(log: &Log, promise: Promise, e: u32, accepts: &dyn Fn(Reason) -> bool) -> bool {
    let others = |action| log.with(action).filter(|&a| a != e && log[a].subject == log[e].subject);
    let before = |a: u32, b: u32| log.span(a).1 < log.span(b).0;
    let crashes = Outages::of(log, Crash);
    let is_open_at = |a: u32, b: u32| end(log, &crashes, a).is_none_or(|end| before(b, end));
    let is_own = |a: u32| log[a].process == log[e].process;
    let is_earlier = |a: u32| before(a, e) || is_own(a) && a < e;
    let leads = last(log, Lead);
    let term = |a: u32| log.number(a).or_else(|| log.number(leads[a as usize]?));
    let own_term = term(e).unwrap_or_default();
    let old_term = |earlier: u32| {
        accepts(Reason::OldTerm { term: own_term, earlier, earlier_term: term(earlier).unwrap_or_default() })
    };
    let ranks = log.ranks();
    let rank = |a: u32| ranks[log[a].process as usize];
    match (promise, log[e].action) {
        (Promise::OneLeader, Lead | Act) => others(Lead).chain(others(Act)).any(|a| {
            term(a) == term(e) && !is_own(a) && accepts(Reason::TwoLeaders { first: a, term: own_term })
        }),
        (Promise::GrowingTerms, Lead) => {
            others(Lead).any(|a| is_earlier(a) && term(a) >= term(e) && old_term(a))
        }
        (Promise::Fencing, Act) => {
            others(Act).any(|a| is_earlier(a) && term(a) > term(e) && old_term(a))
                || leads[e as usize].is_some_and(|lead| {
                    others(StepDown).any(|a| {
                        is_own(a) && lead < a && a < e && accepts(Reason::SteppedDown { step_down: a })
                    })
                })
        }
        (Promise::Exclusion, Enter) => others(Enter)
            .any(|a| is_open_at(a, e) && is_open_at(e, a) && accepts(Reason::Inside { other: a })),
        (Promise::RequestOrder, Enter) => {
            let requests = last(log, Request);
            let key =
                |a: u32| requests[a as usize].and_then(|r| Some((log.number(r).or(log.clock(r))?, rank(a))));
            others(Enter).any(|a| {
                key(a).zip(key(e)).is_some_and(|(later, own)| {
                    before(e, a)
                        && later < own
                        && accepts(Reason::OutOfOrder {
                            timestamp: own.0,
                            later: a,
                            later_timestamp: later.0,
                        })
                })
            })
        }
        (Promise::RingOrder, Enter) => {
            let Some(last) = others(Enter).filter(|&a| before(a, e)).max_by_key(|&a| log.span(a)) else {
                return false;
            };
            let size = ranks.len() as u32;
            let distance = |to: u32| (to + size - rank(last) - 1) % size;
            let waits = |q: u32| match log.has(Request) {
                true => others(Request)
                    .any(|r| log[r].process == q && before(r, e) && is_open_at(last, r) && is_open_at(r, e)),
                false => log.with(Crash).all(|a| log[a].process != q || before(e, a)),
            };
            (0..size).any(|q| {
                distance(ranks[q as usize]) < distance(rank(e))
                    && waits(q)
                    && accepts(Reason::OutOfTurn { last, process: q })
            })
        }
        _ => false,
    }
}
