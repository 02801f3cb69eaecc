//! The successful writes without a version that a slot may have returned, to judge by the times. This only orders guesses.

use crate::history::{KeyId, OpId, Outcome};
use crate::problem::versions::slots::Slots;
use crate::sort;
use std::cmp::Reverse;

/// How many writes of a value are considered for one slot.
const MOST: usize = 16;

pub(super) struct Nearby<'a> {
    slots: &'a Slots<'a>,
    /// By slot: the first end of a read of its version or a later one. Empty if there are no such writes.
    deadlines: Vec<i64>,
    /// The key and the end of each successful write, ascending, with the latest start of those writes to its key so far.
    finished: Vec<((KeyId, i64), i64)>,
}

impl<'a> Nearby<'a> {
    pub(super) fn new(slots: &'a Slots<'a>) -> Self {
        let history = slots.history;
        if !slots.index.has_unversioned_successes() {
            return Self { slots, deadlines: Vec::new(), finished: Vec::new() };
        }

        let mut deadlines = vec![i64::MAX; slots.all.len()];
        for (read, slot) in history.ops().filter_map(|op| Some((op, slots.of_read(op)?))) {
            deadlines[slot] = deadlines[slot].min(history.end(read));
        }
        for slot in (1..deadlines.len()).rev().filter(|&slot| slots.all[slot - 1].key == slots.all[slot].key)
        {
            deadlines[slot - 1] = deadlines[slot - 1].min(deadlines[slot]);
        }

        let writes =
            history.ops().filter(|&op| history.effect(op).certain && history.effect(op).left.is_some());
        let entry = |write| Some(((history.micro(write).key()?, history.end(write)), history.start(write)));
        let mut finished = sort::sorted(writes.filter_map(entry), |((key, end), _)| (key.0, end));
        for at in 1..finished.len() {
            if finished[at - 1].0.0 == finished[at].0.0 {
                finished[at].1 = finished[at].1.max(finished[at - 1].1);
            }
        }
        Self { slots, deadlines, finished }
    }

    /// The likeliest write first: one that was not yet overwritten when the slot was first read, and otherwise the latest.
    pub(super) fn writes(&self, slot: usize) -> Vec<OpId> {
        let Some(&deadline) = self.deadlines.get(slot) else { return Vec::new() };
        let (history, own) = (self.slots.history, self.slots.all[slot]);
        let asked = history.start(own.read).min(deadline);
        let before = &self.finished[..self.finished.partition_point(|write| write.0 < (own.key, asked))];
        let fresh_from = before.last().filter(|write| write.0.0 == own.key).map_or(i64::MIN, |write| write.1);

        let all = self.slots.unversioned(slot);
        let begun = all[..all.partition_point(|&write| history.start(write) <= deadline)].iter().rev();
        let succeeded = begun.copied().filter(|&write| history.outcome(write) == Outcome::Ok);
        let mut writes: Vec<OpId> = succeeded.take(MOST).collect();
        writes.sort_by_key(|&write| match history.end(write) {
            end if end >= fresh_from => Ok(end),
            end => Err(Reverse(end)),
        });
        writes
    }
}
