//! Whether times or messages put one event before another, for questions that need their answer at once.
//!
//! The first question about a process that neither times nor a topological order answer costs a pass over the log, whose result
//! is kept. Only logs with crashes ask any.

use crate::links::Links;
use crate::log::NONE;
use crate::outages::by_time;
use std::cell::OnceCell;

pub(super) struct Precedence<'a> {
    links: &'a Links<'a>,
    ranks: OnceCell<Vec<u32>>,
    /// [`Links::known_of`] for each process.
    known: Vec<OnceCell<Vec<u32>>>,
}

impl<'a> Precedence<'a> {
    pub(super) fn new(links: &'a Links<'a>) -> Self {
        let known = vec![OnceCell::new(); links.messages.log.process_count()];
        Self { links, ranks: OnceCell::new(), known }
    }

    /// For two steps of a transaction: either times or messages put `a` first.
    pub(super) fn of_steps(&self, a: u32, b: u32) -> bool {
        by_time(self.links.messages.log, a, b) == Some(true) || self.happened_before(a, b)
    }

    /// For a crash or a recovery, and another event. Its line may be out of place, so times overrule messages.
    pub(super) fn with_outage(&self, a: u32, b: u32) -> bool {
        by_time(self.links.messages.log, a, b).unwrap_or_else(|| self.happened_before(a, b))
    }

    fn happened_before(&self, a: u32, b: u32) -> bool {
        let log = self.links.messages.log;
        let (process, other) = (log[a].process, log[b].process);
        if process == other {
            return a < b;
        }
        if process == NONE || other == NONE || self.links.pairs.is_empty() {
            return false;
        }

        let ranks = self.ranks.get_or_init(|| self.links.ranks());
        let known = || self.known[process as usize].get_or_init(|| self.links.known_of(process));
        ranks[a as usize] < ranks[b as usize] && a < known()[b as usize]
    }
}
