//! Atomic commit. Each function lists all reasons why an event breaks its promise.

use super::causes::Causes;
use super::outages::{Outages, is_before, is_earlier};
use crate::log::{Action, Log, NONE};
use crate::promise::Promise;
use crate::reason::Reason;
use std::cell::LazyCell;
use std::collections::BTreeSet;

/// All reasons why an event breaks a promise.
pub(super) fn reasons(causes: &Causes<'_>, promise: Promise, e: u32) -> Vec<Reason> {
    let log = causes.log;
    if !log[e].action.is_of_commit() {
        return Vec::new();
    }
    let is_beside = |&a: &u32| log[a].action.is_of_commit() && log[a].subject == log[e].subject;
    let it = Transaction { causes, log, e, events: log.ids().filter(is_beside).collect() };

    match (promise, log[e].action) {
        (Promise::AtomicCommit, Action::DecideCommit) => [it.disagreements(), it.missing_votes()].concat(),
        (Promise::AtomicCommit, Action::DecideAbort) => it.disagreements(),
        (Promise::AtomicCommit, Action::VoteYes | Action::VoteNo) => it.other_votes(),
        (Promise::JustifiedAbort, Action::DecideAbort) if !it.has_cause() => vec![Reason::NoCause],
        (Promise::NonBlocking, _) if it.is_stuck(e) => it.blocked(),
        (Promise::ThreePhase, Action::Precommit) => it.missing_votes(),
        (Promise::ThreePhase, Action::DecideCommit) => it.missing_precommits(),
        _ => Vec::new(),
    }
}

/// The transaction of the event `e`.
struct Transaction<'a> {
    causes: &'a Causes<'a>,
    log: &'a Log,
    e: u32,
    events: Vec<u32>,
}

impl Transaction<'_> {
    fn all(&self, is_it: fn(Action) -> bool) -> impl Iterator<Item = u32> {
        self.events.iter().copied().filter(move |&a| is_it(self.log[a].action))
    }

    fn first(&self, p: u32, is_it: fn(Action) -> bool) -> Option<u32> {
        self.all(is_it).find(|&a| self.log[a].process == p)
    }

    fn coordinator(&self) -> Option<u32> {
        self.log.roles.coordinator_of(self.log[self.e].subject)
    }

    fn participants(&self) -> BTreeSet<u32> {
        let active = self.all(|action| action != Action::Precommit).map(|a| self.log[a].process);
        match self.log.roles.participants_of(self.log[self.e].subject) {
            Some(listed) => listed.iter().copied().collect(),
            None => active.filter(|&p| Some(p) != self.coordinator()).collect(),
        }
    }

    /// Whether an event is a no, or an abort with which a participant begins.
    fn refuses(&self, a: u32) -> bool {
        let (p, action) = (self.log[a].process, self.log[a].action);
        let begins = || self.first(p, |action| action != Action::Precommit) == Some(a);
        action == Action::VoteNo
            || action == Action::DecideAbort && begins() && self.participants().contains(&p)
    }

    /// A test of whether times or messages put `e` before an event.
    fn precedes(&self) -> impl Fn(u32) -> bool {
        let (future, end) = (self.causes.future(self.e), self.log.time(self.e));
        move |a| future[a as usize] || end.zip(self.log.time(a)).is_some_and(|(own, other)| own.1 < other.0)
    }

    fn disagreements(&self) -> Vec<Reason> {
        let others = self.all(Action::decides).filter(|&a| self.log[a].action != self.log[self.e].action);
        others.map(|other| Reason::OtherDecision { other }).collect()
    }

    fn other_votes(&self) -> Vec<Reason> {
        let (log, e) = (self.log, self.e);
        let differs =
            |&a: &u32| if self.refuses(e) { log[a].action == Action::VoteYes } else { self.refuses(a) };
        let earlier = self.all(|_| true).filter(|&a| a < e && log[a].process == log[e].process);
        earlier.filter(differs).map(|earlier| Reason::VoteChanged { earlier }).collect()
    }

    fn missing_votes(&self) -> Vec<Reason> {
        let (log, p, participants) = (self.log, self.log[self.e].process, self.participants());
        let (precedes, past) = (self.precedes(), self.causes.past(self.e));
        let is_carried = |vote: u32| {
            let send = self.causes.next[vote as usize].filter(|&next| log[next].action.sends());
            send.is_some_and(|send| self.causes.facts.got(p, send).is_some())
        };
        let mut votes = participants.iter().filter_map(|&q| self.first(q, Action::votes));
        let collects = self.coordinator() == Some(p) && votes.any(is_carried);

        let mut reasons: Vec<_> =
            self.all(|action| action == Action::VoteNo).map(|no| Reason::Vetoed { no }).collect();
        for &process in &participants {
            let Some(vote) = self.first(process, Action::votes) else {
                reasons.push(Reason::NoVote { process });
                continue;
            };
            reasons.extend(precedes(vote).then_some(Reason::Premature { later: vote }));
            reasons.extend((collects && !past[vote as usize]).then_some(Reason::Unheard { vote }));
        }
        reasons
    }

    fn missing_precommits(&self) -> Vec<Reason> {
        let (log, precedes) = (self.log, self.precedes());
        let (crashes, precedes_crash) =
            (Outages::of(log, Action::Crash), self.precedes_by_time_first(self.e));

        let mut reasons = Vec::new();
        for process in self.participants() {
            let vote = self.first(process, Action::votes);
            let precommit = self.first(process, |action| action == Action::Precommit);
            let mut excuses = crashes.first(process, &|a| vote.is_none_or(|vote| !is_before(log, a, vote)));
            excuses.retain(|&a| precommit.is_none_or(|precommit| !is_before(log, precommit, a)));

            if excuses.is_empty() && precommit.is_none() {
                reasons.push(Reason::NoPrecommit { process });
            } else if excuses.iter().all(|&a| precedes_crash(a)) && precommit.is_none_or(&precedes) {
                reasons.extend(excuses.into_iter().chain(precommit).map(|later| Reason::Premature { later }));
            }
        }
        reasons
    }

    /// A test of whether `a` precedes an event, where one of them is a crash or a recovery: by times, or else by messages.
    fn precedes_by_time_first(&self, a: u32) -> impl Fn(u32) -> bool {
        let future = LazyCell::new(move || self.causes.future(a));
        move |b| is_earlier(self.log, a, b) || !is_earlier(self.log, b, a) && future[b as usize]
    }

    fn has_cause(&self) -> bool {
        let log = self.log;
        let mut timeouts =
            log.with(Action::Timeout).filter(|&a| [NONE, log[self.e].subject].contains(&log[a].subject));
        let is_in_time =
            |a: u32| self.first(log[a].process, Action::decides).is_none_or(|decision| a < decision);
        self.all(|_| true).any(|a| self.refuses(a)) || timeouts.any(is_in_time) || self.has_crash()
    }

    /// Whether the coordinator or a participant has a crash that follows no abort, and whose recovery does not precede the transaction.
    fn has_crash(&self) -> bool {
        let log = self.log;
        let [crashes, recoveries] = [Action::Crash, Action::Recover].map(|action| Outages::of(log, action));
        let tests =
            |events: Vec<u32>| Vec::from_iter(events.into_iter().map(|a| self.precedes_by_time_first(a)));
        let aborts = tests(self.all(|action| action == Action::DecideAbort).collect());
        let requests = tests(self.all(Action::votes).filter_map(|vote| self.request(vote)).collect());

        let is_early = |recovery: u32| {
            self.all(|_| true).all(self.precedes_by_time_first(recovery))
                && !requests.iter().any(|precedes| precedes(recovery))
        };
        let counts = |p: u32, crash: u32| {
            !aborts.iter().any(|precedes| precedes(crash))
                && !recoveries.first(p, &|a| is_before(log, crash, a)).into_iter().any(is_early)
        };

        let mut members = self.participants().into_iter().chain(self.coordinator());
        members.any(|p| crashes.affecting(p).any(|crash| counts(p, crash)))
    }

    /// The send of the message that a process got right before its vote.
    fn request(&self, vote: u32) -> Option<u32> {
        let log = self.log;
        let mut own = (0..vote).filter(|&a| log[a].process == log[vote].process);
        let last = own.rfind(|&a| !matches!(log[a].action, Action::Crash | Action::Recover))?;
        self.causes.sources[last as usize].first().copied().filter(|_| log[last].action.receives())
    }

    /// The crashes of a process or of the system after which, until the end, neither did anything but local events.
    fn final_crashes(&self, p: u32) -> Vec<u32> {
        let log = self.log;
        let ends: Vec<u32> = match log.with(Action::Local).rfind(|&a| log[a].process == p) {
            Some(own) if log.roles.finished.contains(&p) => vec![own],
            _ => log.with(Action::End).filter(|&a| log[a].process == NONE).collect(),
        };
        let is_late = |a: u32| !ends.is_empty() && ends.iter().all(|&end| is_earlier(log, end, a));
        let shows_life = |&a: &u32| match log[a].action {
            Action::Recover => [p, NONE].contains(&log[a].process) && !is_late(a),
            action => log[a].process == p && !matches!(action, Action::Local | Action::Crash),
        };

        let signs: Vec<u32> = log.ids().rev().filter(shows_life).collect();
        let is_final = |&crash: &u32| !is_late(crash) && !signs.iter().any(|&a| is_before(log, crash, a));
        Outages::of(log, Action::Crash).affecting(p).filter(is_final).collect()
    }

    /// Whether an event is the first vote of a process that is up and undecided at its end.
    fn is_stuck(&self, a: u32) -> bool {
        let (log, p) = (self.log, self.log[a].process);
        self.first(p, Action::votes) == Some(a)
            && self.first(p, Action::decides).is_none()
            && (log.has(Action::End) || log.roles.finished.contains(&p))
            && self.final_crashes(p).is_empty()
    }

    fn blocked(&self) -> Vec<Reason> {
        let others: Vec<u32> = self.all(Action::votes).filter(|&a| a != self.e && self.is_stuck(a)).collect();
        let coordinator = self.coordinator().filter(|&c| c != self.log[self.e].process);
        let crashes = coordinator.map(|c| self.final_crashes(c)).unwrap_or_default();

        // Without a crash the sentence only says less.
        let named = crashes.into_iter().map(Some).chain([None]);
        named.map(|crash| Reason::Blocked { others: others.clone(), coordinator, crash }).collect()
    }
}
