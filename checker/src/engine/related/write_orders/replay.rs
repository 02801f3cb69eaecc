//! What a process must know when it knows a write: the earlier ones to its key, and all that its writer wrote before.

use super::NONE;
use crate::history::{OpId, Value};

/// A write, and its place in its process.
pub(super) struct Write {
    pub op: OpId,
    pub process: u32,
    pub key: u32,
    pub value: Value,
    /// The write before it in its process.
    pub before: u32,
}

/// The knowledge of the process that is replayed.
#[derive(Default)]
pub(super) struct Replay {
    /// How many writes of each key.
    pub known: Vec<u32>,
    /// The writes in the order in which it learnt them.
    pub learnt: Vec<u32>,
    /// A stack of needed writes. Each one is needed by the one below it.
    needed: Vec<u32>,
    /// The round in which each write was needed.
    asked: Vec<u32>,
    round: u32,
    pub steps: usize,
}

impl Replay {
    /// An empty state for this many writes.
    pub(super) fn of(writes: usize) -> Self {
        Self { asked: vec![0; writes], ..Self::default() }
    }

    /// Learns a write and all that comes before it. Says whether that is possible: an own write of the process cannot be known
    /// before it is done, and nothing comes before itself.
    pub(super) fn learn(
        &mut self,
        write: u32,
        writes: &[Write],
        order: &[Vec<u32>],
        place: &[u32],
        (process, done): (u32, u32),
    ) -> bool {
        self.round += 1;
        self.needed.clear();
        self.needed.push(write);
        while let Some(&write) = self.needed.last() {
            let Write { process: writer, key, before, .. } = writes[write as usize];
            let known = self.known[key as usize];
            if known > place[write as usize] {
                self.needed.pop();
                continue;
            }
            if writer == process && write >= done {
                return false;
            }
            let earlier = order[key as usize][known as usize];
            let next = if earlier != write {
                earlier
            } else if before != NONE
                && self.known[writes[before as usize].key as usize] <= place[before as usize]
            {
                before
            } else {
                self.known[key as usize] += 1;
                self.learnt.push(write);
                self.steps += 1;
                self.needed.pop();
                continue;
            };
            // A write that is needed twice, and was not learnt in between, depends on itself.
            if self.asked[next as usize] == self.round {
                return false;
            }
            self.asked[next as usize] = self.round;
            self.needed.push(next);
        }
        true
    }

    /// Forgets what was learnt last.
    pub(super) fn forget(&mut self, length: usize, writes: &[Write]) {
        for write in self.learnt.drain(length..) {
            self.known[writes[write as usize].key as usize] -= 1;
        }
    }
}
