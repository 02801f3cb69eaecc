//! The events of each transaction, and the part that each process has in it.

use crate::log::{Action, Log, NONE};
use crate::verdict::Checked;
use tribunal_base::csr::Csr;

/// The first events of one process in one transaction. Each may be [`NONE`].
#[derive(Clone, Copy)]
pub(super) struct Part {
    pub process: u32,
    pub vote: u32,
    pub precommit: u32,
    pub decision: u32,
    /// The log lists it among the participants.
    is_listed: bool,
}

impl Part {
    fn new(process: u32) -> Self {
        Self { process, vote: NONE, precommit: NONE, decision: NONE, is_listed: false }
    }
}

pub(super) struct Transaction<'a> {
    pub log: &'a Log,
    name: u32,
    /// Its votes, precommits, decisions and timeouts, in the order of the log.
    pub events: &'a [u32],
    pub parts: Vec<Part>,
    /// For each process, its place in `parts`.
    places: Vec<u32>,
}

/// Visits each transaction, up to the first error.
pub(super) fn each(log: &Log, visit: &mut dyn FnMut(&Transaction<'_>) -> Checked) -> Checked {
    let has_part = |&event: &u32| {
        log[event].action.is_of_commit() || log[event].action == Action::Timeout && log[event].subject != NONE
    };
    // The transaction without a name has the first row.
    let rows = log.ids().filter(has_part).map(|event| (log[event].subject.wrapping_add(1), event));
    let all = Csr::new(log.names.len() + 1, rows);

    let places = vec![NONE; log.process_count()];
    let mut one = Transaction { log, name: NONE, events: &[], parts: Vec::new(), places };
    for row in (0..all.rows() as u32).filter(|&row| !all.of(row).is_empty()) {
        one.load(row.wrapping_sub(1), all.of(row));
        visit(&one)?;
    }
    Ok(())
}

impl<'a> Transaction<'a> {
    fn load(&mut self, name: u32, events: &'a [u32]) {
        let log = self.log;
        self.parts.drain(..).for_each(|part| self.places[part.process as usize] = NONE);
        (self.name, self.events) = (name, events);

        for &process in log.roles.participants_of(name).unwrap_or_default() {
            self.entry(process).is_listed = true;
        }
        for &event in events {
            let part = self.entry(log[event].process);
            match log[event].action {
                Action::Precommit => part.precommit = part.precommit.min(event),
                action if action.votes() => part.vote = part.vote.min(event),
                action if action.decides() => part.decision = part.decision.min(event),
                _ => {}
            }
        }
    }

    fn entry(&mut self, process: u32) -> &mut Part {
        let place = &mut self.places[process as usize];
        if *place == NONE {
            *place = self.parts.len() as u32;
            self.parts.push(Part::new(process));
        }
        &mut self.parts[*place as usize]
    }

    pub(super) fn part(&self, process: u32) -> Part {
        self.parts.get(self.places[process as usize] as usize).copied().unwrap_or(Part::new(process))
    }

    pub(super) fn with(&self, action: Action) -> impl Iterator<Item = u32> + Clone {
        self.events.iter().copied().filter(move |&event| self.log[event].action == action)
    }

    pub(super) fn coordinator(&self) -> Option<u32> {
        self.log.roles.coordinator_of(self.name)
    }

    pub(super) fn participants(&self) -> impl Iterator<Item = &Part> {
        self.parts.iter().filter(|part| self.is_participant(part))
    }

    pub(super) fn is_participant(&self, part: &Part) -> bool {
        match self.log.roles.participants_of(self.name) {
            Some(_) => part.is_listed,
            None => part.vote.min(part.decision) != NONE && Some(part.process) != self.coordinator(),
        }
    }

    /// The event in which a process first votes. A participant that begins with an abort votes no by that.
    pub(super) fn stance(&self, part: Part) -> u32 {
        let aborts = part.decision < part.vote && self.log[part.decision].action == Action::DecideAbort;
        if aborts && self.is_participant(&part) { part.decision } else { part.vote }
    }
}
