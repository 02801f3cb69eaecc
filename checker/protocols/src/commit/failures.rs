//! What crashes and timeouts excuse: an abort, a missing precommit, a missing decision.

use super::precedence::Precedence;
use super::transaction::{Part, Transaction};
use crate::links::Links;
use crate::log::{Action, Log, NONE};
use crate::outages::{Timeline, by_time, is_before};
use rustc_hash::FxHashMap;
use std::cell::OnceCell;
use tribunal_base::csr::Csr;

pub(super) struct Failures<'a> {
    log: &'a Log,
    links: &'a Links<'a>,
    precedence: Precedence<'a>,
    crashes: Timeline<'a>,
    recoveries: Timeline<'a>,
    /// The first timeout of each process that names no transaction.
    timeouts: FxHashMap<u32, u32>,
    /// The events of the whole system, and then those of each process.
    events: OnceCell<Csr>,
    /// [`down_since`](Self::down_since) for each process.
    final_crashes: Vec<OnceCell<Option<u32>>>,
}

impl<'a> Failures<'a> {
    pub(super) fn of(links: &'a Links<'a>) -> Self {
        let log = links.messages.log;
        let timeouts = log.with(Action::Timeout).filter(|&event| log[event].subject == NONE);

        Self {
            log,
            links,
            precedence: Precedence::new(links),
            crashes: Timeline::of(log, Action::Crash),
            recoveries: Timeline::of(log, Action::Recover),
            timeouts: timeouts.rev().map(|event| (log[event].process, event)).collect(),
            events: OnceCell::new(),
            final_crashes: vec![OnceCell::new(); log.process_count()],
        }
    }

    /// Whether some process timed out while it had not decided a transaction.
    pub(super) fn has_timeout(&self, one: &Transaction<'_>) -> bool {
        let is_in_time = |event: u32| event < one.part(self.log[event].process).decision;
        one.with(Action::Timeout).chain(self.timeouts.values().copied()).any(is_in_time)
    }

    /// Whether the coordinator or a participant may have been down between the start of a transaction and its first abort.
    pub(super) fn has_crash(&self, one: &Transaction<'_>) -> bool {
        let is_late =
            |crash: u32| one.with(Action::DecideAbort).any(|abort| self.precedence.with_outage(abort, crash));
        let counts = |process: u32, crash: u32| {
            let mut recoveries = self.recoveries.first_after(process, crash);
            !is_late(crash) && !recoveries.any(|recovery| self.precedes_start(recovery, one))
        };

        let members = one.coordinator().into_iter().chain(one.participants().map(|part| part.process));
        let rows: Vec<(u32, &[u32])> =
            members.flat_map(|process| self.crashes.affecting(process).map(|row| (process, row))).collect();

        // If any crash counts, the last one before the abort nearly always does. So all are tried about once, for a violation.
        let last_counts = |&(process, row): &(u32, &[u32])| {
            let in_time = &row[..row.partition_point(|&crash| !is_late(crash))];
            in_time.last().is_some_and(|&crash| counts(process, crash))
        };
        rows.iter().any(last_counts)
            || rows.iter().any(|&(process, row)| row.iter().any(|&crash| counts(process, crash)))
    }

    /// Whether a recovery precedes all steps of a transaction, and follows no request for a vote.
    fn precedes_start(&self, recovery: u32, one: &Transaction<'_>) -> bool {
        let mut steps = one.events.iter().filter(|&&event| self.log[event].action.is_of_commit());
        let votes = one.events.iter().filter(|&&event| self.log[event].action.votes());
        let mut requests = votes.flat_map(|&vote| self.requests(vote));

        steps.all(|&step| self.precedence.with_outage(recovery, step))
            && !requests.any(|&request| self.precedence.with_outage(request, recovery))
    }

    /// The send of the message that a process got right before its vote.
    fn requests(&self, vote: u32) -> &[u32] {
        let own = self.events_of(self.log[vote].process);
        let earlier = &own[..own.partition_point(|&event| event < vote)];
        let is_step = |&&event: &&u32| !matches!(self.log[event].action, Action::Crash | Action::Recover);

        let arrival = earlier.iter().rfind(is_step).filter(|&&event| self.log[event].action.receives());
        arrival.map_or(&[], |&arrival| self.links.sources.of(arrival))
    }

    /// The first crashes of a participant and of the system that may lie between its vote and its precommit.
    pub(super) fn while_uncertain(&self, part: &Part) -> Vec<u32> {
        let is_in_time = |&crash: &u32| part.precommit == NONE || !is_before(self.log, part.precommit, crash);
        self.crashes.first_not_before(part.process, part.vote).filter(is_in_time).collect()
    }

    /// Whether a commit precedes both the precommit of a participant and these crashes.
    pub(super) fn is_premature(&self, commit: u32, part: &Part, crashes: &[u32]) -> bool {
        crashes.iter().all(|&crash| self.precedence.with_outage(commit, crash))
            && (part.precommit == NONE || self.precedence.of_steps(commit, part.precommit))
    }

    /// The crash after which a process shows no sign of life until its end.
    pub(super) fn down_since(&self, process: u32) -> Option<u32> {
        *self.final_crashes[process as usize].get_or_init(|| self.final_crash(process))
    }

    fn final_crash(&self, process: u32) -> Option<u32> {
        let (log, ends) = (self.log, self.ends(process));
        let is_in_run =
            |event: u32| ends.is_empty() || ends.iter().any(|&end| by_time(log, end, event) != Some(true));
        let shows_life = |&&event: &&u32| match log[event].action {
            Action::Local | Action::Crash => false,
            Action::Recover => is_in_run(event),
            _ => log[event].process == process,
        };

        let events = self.events_of(NONE).iter().chain(self.events_of(process));
        let signs: Vec<u32> = events.filter(shows_life).copied().collect();
        let is_final = |crash: u32| !signs.iter().rev().any(|&sign| is_before(log, crash, sign));

        let mut crashes = self.crashes.affecting(process).into_iter().flatten().copied();
        crashes.rfind(|&crash| is_in_run(crash) && is_final(crash))
    }

    /// The `end` of a process, which is its last local event, or else those of the run.
    fn ends(&self, process: u32) -> Vec<u32> {
        let with = |process: u32, action: Action| {
            self.events_of(process).iter().copied().filter(move |&event| self.log[event].action == action)
        };
        match with(process, Action::Local).next_back() {
            Some(own) if self.log.roles.finished.contains(&process) => vec![own],
            _ => with(NONE, Action::End).collect(),
        }
    }

    fn events_of(&self, process: u32) -> &[u32] {
        let log = self.log;
        let rows = log.ids().map(|event| (log[event].process.wrapping_add(1), event));
        self.events.get_or_init(|| Csr::new(log.process_count() + 1, rows)).of(process.wrapping_add(1))
    }
}
