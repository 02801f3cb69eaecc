//! The recovery line, by rollback propagation (Randell 1975).
//!
//! A crashed process returns to its last checkpoint before its last crash. A process that received a message whose send is undone
//! returns to its last checkpoint before that. Every consistent cut must undo as much, so the fixed point is the latest one. Each
//! event is undone at most once, and the time is O(n) apart from sorting the crashes.

use crate::links::Links;
use crate::log::{Action, Log, NONE};
use crate::outages::{Timeline, is_before};
use crate::words::listing;
use std::collections::VecDeque;
use tribunal_base::csr::Csr;

/// One process returns to an earlier checkpoint.
struct Rollback {
    process: u32,
    /// The earlier rollback that forces it, with the send that was undone and its receive.
    cause: Option<(usize, u32, u32)>,
}

pub(crate) struct RecoveryLine {
    /// The events of each process, and how many of them stay.
    events: Csr,
    kept: Vec<usize>,
    /// The checkpoint of each process that rolls back; 0 for its initial state.
    cut: Vec<u32>,
    rollbacks: Vec<Rollback>,
}

impl RecoveryLine {
    /// `None` for a log without a crash.
    pub(crate) fn of(links: &Links<'_>) -> Option<Self> {
        let log = links.messages.log;
        log.with(Action::Crash).next()?;

        let own = log.ids().filter(|&event| log[event].process != NONE);
        let events = Csr::new(log.process_count(), own.map(|event| (log[event].process, event)));
        let kept = (0..log.process_count() as u32).map(|process| events.of(process).len()).collect();
        let mut line = Self { events, kept, cut: vec![NONE; log.process_count()], rollbacks: Vec::new() };

        // Each entry has a rollback, and the event that it must undo.
        let crashes = Timeline::of(log, Action::Crash);
        let mut open = VecDeque::new();
        for process in links.messages.crashed.iter_ones().map(|process| process as u32) {
            let undone = line.first_late_checkpoint(log, &crashes, process).unwrap_or(NONE);
            open.push_back((Rollback { process, cause: None }, undone));
        }
        let receives = Csr::outgoing(log.events.len(), &links.pairs);

        while let Some((rollback, undone)) = open.pop_front() {
            let process = rollback.process as usize;
            let own = &line.events.of(rollback.process)[..line.kept[process]];
            if undone != NONE && own.last() < Some(&undone) {
                continue;
            }

            let stays =
                own.iter().rposition(|&event| event < undone && log[event].action == Action::Checkpoint);
            (line.cut[process], line.kept[process]) =
                (stays.map_or(0, |at| own[at]), stays.map_or(0, |at| at + 1));

            for &send in &own[line.kept[process]..] {
                open.extend(receives.of(send).iter().map(|&receive| {
                    let cause = Some((line.rollbacks.len(), send, receive));
                    (Rollback { process: log[receive].process, cause }, receive)
                }));
            }
            line.rollbacks.push(rollback);
        }
        Some(line)
    }

    /// The first checkpoint of a process that its last crash may have preceded.
    fn first_late_checkpoint(&self, log: &Log, crashes: &Timeline<'_>, process: u32) -> Option<u32> {
        let last = crashes.affecting(process).map(<[u32]>::last);
        let is_late = |event: u32| !last.iter().flatten().any(|&&crash| is_before(log, event, crash));
        self.events.of(process).iter().copied().find(|&event| log.is_checkpoint(event) && is_late(event))
    }

    pub(crate) fn cut(self) -> Vec<u32> {
        self.cut
    }

    /// The line with the losses, and the longest chain of rollbacks.
    pub(super) fn notes(&self, log: &Log) -> Vec<String> {
        let (ranks, mut processes) = (log.ranks(), Vec::from_iter(0..log.process_count() as u32));
        tribunal_base::sort::by_key(&mut processes, |one| {
            (self.cut[one as usize] == NONE, ranks[one as usize])
        });
        let line = listing(&mut processes.into_iter().map(|process| self.place(log, process)));

        // The rollbacks were found breadth first, so the last has the longest chain.
        let cause = |at: usize| self.rollbacks.get(at)?.cause;
        let last = cause(self.rollbacks.len().wrapping_sub(1));
        let chain: Vec<_> = std::iter::successors(last, |earlier| cause(earlier.0)).collect();
        let mut steps = chain.iter().rev().map(|&(_, send, receive)| {
            format!("undoing {} at {} rolls {} back", log.message(send), log.who(send), log.who(receive))
        });

        let name = if chain.len() > 1 { "domino effect" } else { "rollback" };
        let chain = last.map(|_| format!("{name}: {}", listing(&mut steps)));
        [format!("recovery line: {line}")].into_iter().chain(chain).collect()
    }

    fn place(&self, log: &Log, process: u32) -> String {
        let (name, cut) = (log.called(process), self.cut[process as usize]);
        let (kept, undone) = self.events.of(process).split_at(self.kept[process as usize]);
        let is_work = |&&event: &&u32| {
            !matches!(log[event].action, Action::Checkpoint | Action::Crash | Action::Recover)
        };
        let lost = undone.iter().filter(is_work).count();
        let events = if lost == 1 { "event" } else { "events" };

        match kept.last() {
            _ if cut == NONE => format!("{name} keeps its last state"),
            Some(&checkpoint) => {
                format!(
                    "{name} returns to its checkpoint of {} and loses {lost} {events}",
                    log.place(checkpoint)
                )
            }
            None => format!("{name} returns to its initial state and loses {lost} {events}"),
        }
    }
}
