//! Atomic commit (Gray 1978; Skeen 1981; Bernstein, Hadzilacos & Goodman 1987, chapter 7).
//!
//! The events are grouped by transaction, and each group is reduced to the first vote, precommit and decision of each process.
//! Every invariant is a condition on that table, so the time is linear. Only the [order](order) of events in different processes
//! needs more: one pass over the log for each process whose votes travel in messages. [Crashes](failures) are found by binary search.

mod failures;
mod order;
mod precedence;
mod transaction;

use crate::links::Links;
use crate::log::{Action, NONE};
use crate::promise::Promise;
use crate::reason::Reason;
use crate::verdict::{Checked, Options, broken};
use failures::Failures;
use order::Order;
use transaction::{Part, Transaction};

/// Checks a promise. Returns whether it could have been broken.
pub(crate) fn check(
    links: &Links<'_>,
    promise: Promise,
    options: &Options<'_>,
    notes: &mut Vec<String>,
) -> Checked<bool> {
    let log = links.messages.log;
    let (mut order, failures) = (Order::new(links), Failures::of(links));

    transaction::each(log, &mut |one| match promise {
        Promise::AtomicCommit => {
            agreement(one).and_then(|()| unanimity(one, Action::DecideCommit, &mut order))
        }
        Promise::JustifiedAbort => justification(one, &failures, notes),
        Promise::NonBlocking => termination(one, &failures),
        _ => {
            unanimity(one, Action::Precommit, &mut order).and_then(|()| readiness(one, &failures, &mut order))
        }
    })?;
    order.finish(options)?;

    let has_end = log.has(Action::End) || !log.roles.finished.is_empty();
    if promise == Promise::NonBlocking && !has_end {
        notes.push("the log has no \"end\" event, so every process may still decide".into());
    }
    Ok(match promise {
        Promise::AtomicCommit => log.has(Action::DecideCommit) || log.has(Action::DecideAbort),
        Promise::JustifiedAbort => log.has(Action::DecideAbort),
        Promise::NonBlocking => has_end,
        _ => log.has(Action::Precommit) || log.has(Action::DecideCommit),
    })
}

/// All decisions are the same, and no process changes its vote.
fn agreement(one: &Transaction<'_>) -> Checked {
    let (log, mut first) = (one.log, NONE);

    for &event in one.events {
        let (action, stance) = (log[event].action, one.stance(one.part(log[event].process)));
        if action.decides() {
            first = first.min(event);
            if log[first].action != action {
                return broken([event, first, stance], Reason::OtherDecision { other: first });
            }
        }
        if action.votes() && (log[stance].action == Action::VoteYes) != (action == Action::VoteYes) {
            return broken([event, stance], Reason::VoteChanged { earlier: stance });
        }
    }
    Ok(())
}

/// An event with this action comes after a yes of every participant, and nobody votes no.
fn unanimity(one: &Transaction<'_>, action: Action, order: &mut Order<'_>) -> Checked {
    let Some(event) = one.with(action).next() else { return Ok(()) };
    if let Some(no) = one.with(Action::VoteNo).next() {
        return broken([event, no], Reason::Vetoed { no });
    }

    let mut votes = Vec::new();
    for part in one.participants() {
        if part.vote == NONE {
            return broken([event, part.decision], Reason::NoVote { process: part.process });
        }
        votes.push(part.vote);
    }
    order.heard(one, action, &votes);
    order.require(one.with(action), &votes)
}

/// A commit comes after the precommit of every participant that has not crashed since its vote.
fn readiness(one: &Transaction<'_>, failures: &Failures<'_>, order: &mut Order<'_>) -> Checked {
    let Some(event) = one.with(Action::DecideCommit).next() else { return Ok(()) };

    let mut ready = Vec::new();
    for part in one.participants() {
        let crashes = failures.while_uncertain(part);
        match (crashes.first(), part.precommit) {
            (None, NONE) => return broken([event, part.vote], Reason::NoPrecommit { process: part.process }),
            (None, precommit) => ready.push(precommit),
            (Some(&later), _) => {
                let mut commits = one.with(Action::DecideCommit);
                if let Some(commit) = commits.find(|&commit| failures.is_premature(commit, part, &crashes)) {
                    return broken([commit, later], Reason::Premature { later });
                }
            }
        }
    }
    order.require(one.with(Action::DecideCommit), &ready)
}

/// An abort needs a no, a timeout, or a crash during its transaction.
fn justification(one: &Transaction<'_>, failures: &Failures<'_>, notes: &mut Vec<String>) -> Checked {
    let log = one.log;
    let Some(event) = one.with(Action::DecideAbort).next() else { return Ok(()) };

    let refuses = |part: &Part| one.stance(*part) != NONE && log[one.stance(*part)].action != Action::VoteYes;
    let has_no = one.with(Action::VoteNo).next().is_some() || one.parts.iter().any(refuses);
    if has_no || failures.has_timeout(one) || failures.has_crash(one) {
        return Ok(());
    }

    notes.extend(crashed_outsider(one).map(|process| {
        format!(
            "the crash of {} does not count; if it takes part, name it in \"participants\" or as the \"coordinator\"",
            log.called(process)
        )
    }));
    let votes = one.parts.iter().map(|part| part.vote);
    broken([event].into_iter().chain(votes).collect::<Vec<_>>(), Reason::NoCause)
}

/// A process that crashed, and is not known to have a role in a transaction.
fn crashed_outsider(one: &Transaction<'_>) -> Option<u32> {
    let has_role =
        |process: u32| one.coordinator() == Some(process) || one.is_participant(&one.part(process));
    let mut crashed = one.log.with(Action::Crash).map(|crash| one.log[crash].process);
    crashed.find(|&process| process != NONE && !has_role(process))
}

/// Each process that has voted, is up and has reached the end of its run has decided.
fn termination(one: &Transaction<'_>, failures: &Failures<'_>) -> Checked {
    let log = one.log;
    let is_stuck = |part: &&Part| {
        let is_over = log.has(Action::End) || log.roles.finished.contains(&part.process);
        part.vote != NONE && part.decision == NONE && is_over && failures.down_since(part.process).is_none()
    };
    let votes = one.parts.iter().filter(is_stuck).map(|part| part.vote);
    let mut others = tribunal_base::sort::sorted(votes, |vote| vote);
    if others.is_empty() {
        return Ok(());
    }

    let vote = others.remove(0);
    let coordinator = one.coordinator().filter(|&coordinator| coordinator != log[vote].process);
    let crash = coordinator.and_then(|coordinator| failures.down_since(coordinator));
    broken([&[vote], &others[..], crash.as_slice()].concat(), Reason::Blocked { others, coordinator, crash })
}
