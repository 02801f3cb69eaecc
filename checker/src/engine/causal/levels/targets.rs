//! The cycles that lie within one level: they pass through writes that the process reads from, which are sorted.

use super::{Blocked, Broken, Levels};
use crate::limits::{Meter, Stop};
use crate::problem::reads_from::UNKNOWN;

/// A write that the process reads from; by level, then in program order.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Target {
    level: u32,
    source: u32,
    /// The index of the last own read of it.
    index: u32,
}

impl Levels<'_> {
    /// The writes that p reads from, level by level: within a level they must be sortable.
    pub(super) fn sort_levels(&mut self, meter: &Meter) -> Result<Option<Broken>, Stop> {
        let mut targets = Vec::new();
        let by_source = std::mem::take(&mut self.by_source);
        for (at, &(source, index)) in by_source.iter().enumerate() {
            // The last read of a write has the most before it.
            let last = by_source.get(at + 1).is_none_or(|next| next.0 != source);
            if last && source < UNKNOWN && self.registers.chains.of(source) != self.chain {
                targets.push(Target { level: self.level(source, index), source, index });
            }
        }
        self.by_source = by_source;
        targets.sort_unstable();
        for group in targets.chunk_by(|a, b| a.level == b.level) {
            meter.check()?;
            if let Some(cycle) = self.cycle_among(group) {
                return Ok(Some(Broken::Level(cycle)));
            }
        }
        Ok(None)
    }

    /// Sorts the targets of one level: repeatedly takes the first target of a
    /// chain that no other target left must come before. A cycle if that fails.
    fn cycle_among(&mut self, group: &[Target]) -> Option<Vec<Blocked>> {
        let chains = &self.registers.chains;
        // Targets are ascending, so those of one chain are neighbours, in program order.
        let heads: Vec<&[Target]> =
            group.chunk_by(|a, b| chains.of(a.source) == chains.of(b.source)).collect();
        let mut left: Vec<usize> = vec![0; heads.len()];
        let mut waiting: Vec<Vec<usize>> = vec![Vec::new(); heads.len()];
        let mut blocked: Vec<Option<(usize, Blocked)>> = vec![None; heads.len()];
        let mut runnable: Vec<usize> = (0..heads.len()).collect();
        while let Some(at) = runnable.pop() {
            blocked[at] = None;
            while let Some(&target) = heads[at].get(left[at]) {
                let first_left = |other: usize| heads[other].get(left[other]).map(|target| target.source);
                if let Some((other, step)) = self.blocker(target, heads.len(), first_left) {
                    blocked[at] = Some((other, step));
                    waiting[other].push(at);
                    break;
                }
                left[at] += 1;
                runnable.append(&mut waiting[at]);
            }
        }
        let mut at = blocked.iter().position(Option::is_some)?;
        let next = |at: usize| blocked[at].map_or(at, |(other, _)| other);
        for _ in 0..heads.len() {
            at = next(at);
        }
        let mut cycle = Vec::new();
        let first = at;
        loop {
            cycle.extend(blocked[at].map(|(_, step)| step));
            at = next(at);
            if at == first {
                return Some(cycle);
            }
        }
    }

    /// A chain whose first target must come before this one, and why.
    fn blocker(
        &mut self,
        Target { level, source, index }: Target,
        heads: usize,
        first_left: impl Fn(usize) -> Option<u32>,
    ) -> Option<(usize, Blocked)> {
        let mut writes = Vec::new();
        self.forced(level, source, index, |write| writes.push(write));
        writes.into_iter().find_map(|write| {
            let comes_first = |target: u32| target == write || self.before.holds(target, write);
            let other = (0..heads).find(|&other| first_left(other).is_some_and(comes_first))?;
            Some((other, Blocked { source, write, index }))
        })
    }
}
