//! Reads that do not name their writes, and mismatched cas. Such a step waits until its key has a value that it accepts.
//!
//! It waits for one of the next few writes of such a value. In a deadlock, it blames the write that replaced the last such value. Other
//! ways out are ignored, so these nogoods may be false, and the schedule then proves no violation.

use super::Schedule;
use crate::history::{Effect, History, KeyId, Value};
use crate::problem::reads_from::{Registers, Timeline, UNKNOWN};
use std::iter::successors;
use tribunal_base::csr::Csr;

/// A step waits for one of so many writes. They are looked for among the writes to its key just before and after the goal.
const CANDIDATES: usize = 6;
const BEFORE: usize = 64;
const AFTER: usize = 256;

/// The work of that.
pub(super) const WORK: usize = 16;

pub(super) struct OpenReads {
    /// By place.
    accesses: Vec<Access>,
    /// By version.
    values: Vec<Option<Value>>,
    /// The places of the writes to each key.
    writes: Csr,
}

struct Access {
    /// What it compares its key with, unless the schedule places it by its source.
    expected: Option<Value>,
    mismatched: bool,
    /// A write of unknown outcome that no read names. It happens only if a step waits for it.
    is_optional: bool,
}

impl OpenReads {
    pub(super) fn new(history: &History, registers: &Registers, timeline: &Timeline) -> Self {
        let (mut accesses, mut values) = (Vec::new(), Vec::new());
        for step in &timeline.steps {
            let (op, is_optional) = (registers.op(step.node), registers.is_optional(step.node));
            let Effect { left, mismatched, .. } = history.effect(op);

            let is_open = registers.source(step.node) == UNKNOWN || is_optional && step.kind.reads();
            accesses.push(Access {
                expected: is_open.then(|| history.micro(op).value),
                mismatched,
                is_optional,
            });
            values.push(left);
        }
        values.extend((0..registers.keys).map(|key| Some(history.initial(KeyId::from_index(key)))));

        let writes = (0..).zip(&timeline.steps).filter(|(_, step)| step.kind.writes());
        Self {
            accesses,
            values,
            writes: Csr::new(registers.keys, writes.map(|(place, step)| (step.key, place))),
        }
    }
}

impl Schedule<'_> {
    #[inline]
    pub(super) fn is_optional(&self, place: u32) -> bool {
        self.open.is_some_and(|open| open.accesses[place as usize].is_optional)
    }

    #[inline]
    pub(super) fn accepts(&self, place: u32, version: u32) -> bool {
        let Some(open) = self.open else { return true };
        let Access { expected, mismatched, .. } = open.accesses[place as usize];
        expected.is_none() || (open.values[version as usize] == expected) != mismatched
    }

    /// The writes that a step waits for.
    pub(super) fn candidates(&self, place: u32) -> Vec<u32> {
        let key = self.timeline.step(place).key;
        let writes = self.open.map_or(&[][..], |open| open.writes.of(key));
        let first = writes.partition_point(|&write| write < self.goal).saturating_sub(BEFORE);

        let helps = |&write: &u32| {
            write != place
                && self.is_missing(write)
                && self.accepts(place, write)
                && (!self.is_optional(write) || self.accepts(write, self.current[key as usize].version))
        };
        writes[first..].iter().copied().take(BEFORE + AFTER).filter(helps).take(CANDIDATES).collect()
    }

    /// Adds the pairs that keep a step from the last few versions that it accepts: one write has replaced them, and comes before it.
    pub(super) fn blame_replacement(&mut self, place: u32, pairs: &mut Vec<(u32, u32)>) {
        let replaced = |&write: &u32| self.slots.get(write as usize).map(|slot| slot.replaced);
        let versions =
            successors(Some(self.current[self.timeline.step(place).key as usize].version), replaced);
        let refused = versions.take_while(|&version| !self.accepts(place, version));
        let Some((count, replacement)) = refused.enumerate().last() else { return };

        let is_write = |&version: &u32| version < self.timeline.len();
        if is_write(&replacement) {
            let earlier = successors(replaced(&replacement), replaced).take(CANDIDATES).filter(is_write);
            pairs.extend(
                earlier.filter(|&write| self.accepts(place, write)).map(|write| (write, replacement)),
            );
            pairs.push((replacement, place));
        }
        self.work += count;
    }
}
