//! Finds out what constant offsets between the clocks of the clients explain.
//!
//! An offset that removes the steps back from one client to another adds as much to the steps in the other
//! direction. So their sum stays. Longer cycles of clients are not looked at, so this is a lower bound.

use super::Disagreement;
use crate::history::ProcessId;
use rustc_hash::FxHashMap;

/// How the times of some events step back, within a client and from one to another.
#[derive(Clone, Default, Debug)]
pub struct Offsets {
    /// The longest step back from one client to another.
    steps: FxHashMap<(ProcessId, ProcessId), i64>,
    own_times: FxHashMap<ProcessId, i64>,
    previous: Option<(ProcessId, i64)>,
    take_turns: bool,
    /// The longest step back within a client.
    own_step: i64,
    /// The longest step back that two clients have made twice.
    repeated_step: i64,
}

impl Offsets {
    /// Adds the next event.
    pub fn add(&mut self, process: ProcessId, time: i64) {
        let own = self.own_times.insert(process, time);
        self.own_step = self.own_step.max(own.map_or(0, |own| own.saturating_sub(time)));

        if let Some((other, before)) = self.previous.replace((process, time))
            && other != process
        {
            self.take_turns |= own.is_some();
            let step = before.saturating_sub(time);
            let longest = self.steps.entry((other, process)).or_insert(i64::MIN);
            self.repeated_step = self.repeated_step.max(step.min(*longest));
            *longest = step.max(*longest);
        }
    }

    /// Adds to a disagreement what the offsets leave of it.
    pub fn explain(&self, found: &mut Disagreement) {
        let both_ways = |(&(from, to), step): (&(ProcessId, ProcessId), &i64)| {
            Some(step.saturating_add(*self.steps.get(&(to, from))?))
        };

        found.repeats_step = self.repeated_step > found.tolerance;
        if self.take_turns {
            found.lateness_with_offsets =
                Some(self.steps.iter().filter_map(both_ways).fold(self.own_step, i64::max));
        }
    }
}
