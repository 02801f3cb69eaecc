//! Replays an assignment, and adds the instances of the rules that it breaks.

use super::encoding::{Encoding, Reading};
use crate::limits::Stop;
use crate::model::Model;
use crate::problem::reads_from::INITIAL;
use batsat::Lit;

impl Encoding<'_> {
    /// Whether the model holds if the `assumed` nodes happened. If so, the assignment stays in place.
    ///
    /// # Errors
    /// The limit that was reached.
    pub(super) fn solve(&mut self, assumed: &[u32]) -> Result<bool, Stop> {
        let assumptions: Vec<Lit> = assumed.iter().map(|&node| self.happened[node as usize]).collect();

        while self.formula.solve(&assumptions)? {
            let (stale, disputed, locks) =
                (self.stale_reads()?, self.disputed_writes()?, self.lock_faults()?);
            if stale.is_empty() && disputed.is_empty() && locks.is_empty() {
                return Ok(true);
            }

            self.formula.retract();
            for (reading, rival) in stale {
                self.forbid_stale_read(reading, rival)?;
            }
            for (first, second) in disputed {
                self.agree(first, second)?;
                self.agree(second, first)?;
            }
            for fault in locks {
                self.forbid_lock_fault(fault)?;
            }
        }
        Ok(false)
    }

    /// The chosen source of a reading that happened.
    fn chosen(&self, reading: &Reading) -> Option<u32> {
        reading.sources.iter().find(|source| self.formula.holds(source.1)).map(|source| source.0)
    }

    /// The writes that a reading sees after a source.
    fn seen_after(&self, reading: &Reading, source: u32) -> impl Iterator<Item = u32> {
        let Reading { node, vertex, sees, order, .. } = *reading;
        self.writes.of(self.problem.registers.key(node)).iter().copied().filter(move |&write| {
            (source == INITIAL || self.formula.is_before(order + source, order + write))
                && self.formula.is_before(sees + write, vertex)
                && self.has_happened(write)
        })
    }

    /// For each reading that happened, its node and the write that it returns in an assignment that breaks no rule.
    pub(super) fn sources(&self) -> impl Iterator<Item = (u32, u32)> {
        self.readings.iter().filter_map(|reading| {
            let chosen = self.chosen(reading)?;
            let last = self
                .seen_after(reading, chosen)
                .max_by_key(|&write| self.formula.position(reading.order + write));
            Some((reading.node, last.unwrap_or(chosen)))
        })
    }

    /// Readings, each with a write that has overwritten its source.
    fn stale_reads(&mut self) -> Result<Vec<(usize, u32)>, Stop> {
        let mut stale = Vec::new();
        for (number, reading) in self.readings.iter().enumerate() {
            let Some(source) = self.chosen(reading) else { continue };
            let is_rival =
                |&write: &u32| !self.is_by_value || reading.sources.iter().all(|source| source.0 != write);
            let rivals = self.seen_after(reading, source).filter(is_rival).map(|rival| (number, rival));

            // In one view of everything, nearly all these pairs are ordered by chance. The last rival decides what is read.
            if self.problem.scope.model == Model::Sequential {
                stale.extend(rivals.max_by_key(|&(_, rival)| self.formula.position(rival)));
            } else {
                stale.extend(rivals);
            }
            self.formula.account(self.writes.of(self.problem.registers.key(reading.node)).len() / 4)?;
        }
        Ok(stale)
    }

    /// Whichever source a reading has, it does not see the rival after it.
    fn forbid_stale_read(&mut self, reading: usize, rival: u32) -> Result<(), Stop> {
        let Reading { vertex, sees, order, ref sources, .. } = self.readings[reading];
        let (formula, happened) = (&mut self.formula, self.happened[rival as usize]);
        let is_seen = formula.before(sees + rival, vertex);

        for &(source, chosen) in sources {
            if formula.holds(!chosen) || formula.holds(!is_seen) {
                continue;
            }
            let is_later =
                if source == INITIAL { formula.truth } else { formula.before(order + source, order + rival) };
            formula.add(&[!chosen, !happened, !is_seen, !is_later]);
        }
        formula.account(sources.len())
    }

    /// Pairs of writes to a key that one graph orders, and another one does not although it should.
    fn disputed_writes(&mut self) -> Result<Vec<(u32, u32)>, Stop> {
        let mut disputed = Vec::new();
        for &second in self.writes.items().iter().filter(|_| !self.agreements.is_empty()) {
            let writes = self.writes.of(self.problem.registers.key(second));
            for &(given, other) in &self.agreements {
                let is_disputed = |&&first: &&u32| {
                    self.formula.is_before(other + second, other + first)
                        && self.formula.is_before(given + first, given + second)
                        && self.has_happened(first)
                        && self.has_happened(second)
                };
                disputed.extend(writes.iter().filter(is_disputed).map(|&first| (first, second)));
            }
            self.formula.account(writes.len() * self.agreements.len() / 4)?;
        }

        crate::sort::by_key(&mut disputed, |pair| pair);
        disputed.dedup();
        Ok(disputed)
    }

    fn agree(&mut self, first: u32, second: u32) -> Result<(), Stop> {
        for &(given, other) in &self.agreements {
            let premise = self.formula.before(given + first, given + second);
            let conclusion = self.formula.before(other + first, other + second);
            self.formula.add(&[
                !self.happened[first as usize],
                !self.happened[second as usize],
                !premise,
                conclusion,
            ]);
        }
        self.formula.account(0)
    }
}
