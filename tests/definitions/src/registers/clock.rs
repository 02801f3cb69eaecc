//! The models of registers that use real time, but need no total order.

use super::{Run, Set, access};
use crate::record::{History, Op};

/// Whether regular and safe apply: each key has one writer, writes do not depend on the current value, and nothing expires.
pub(super) fn is_one_writers(history: &History) -> bool {
    let writes = || history.ops.iter().filter(|op| access(op).1.is_some());
    if history.ops.iter().any(|op| op.until.is_some()) {
        return false;
    }
    let alone = |op: &Op| writes().all(|other| other.key != op.key || other.process == op.process);
    writes().all(|op| access(op).0.is_none() && alone(op))
}

impl Run {
    /// Whether an operation ended before another one began.
    fn is_over(&self, a: usize, b: usize) -> bool {
        let (before, after) = (&self.accesses[a], &self.accesses[b]);
        before.place.1 < after.place.0 || after.before >> a & 1 == 1
    }

    fn writes_to(&self, key: &str) -> Set {
        self.set(|access| access.key == key && access.write.is_some())
    }

    /// Each read is from the last write that was over, or from one that overlaps it (Lamport 1986).
    pub(super) fn regular(&self, from: &[Option<usize>]) -> bool {
        self.all().filter(|&op| self.accesses[op].read.is_some()).all(|read| self.is_recent(read, from[read]))
    }

    fn is_recent(&self, read: usize, from: Option<usize>) -> bool {
        let writes = self.writes_to(&self.accesses[read].key);
        let mut over = self.all().filter(|&write| writes >> write & 1 == 1 && self.is_over(write, read));
        match from {
            None => over.next().is_none(),
            Some(from) => !self.is_over(read, from) && !over.any(|write| self.is_over(from, write)),
        }
    }

    /// As regular; but a read that overlaps a write returns anything that the key may ever hold.
    pub(super) fn safe(&self, from: &[Option<usize>]) -> bool {
        self.all().filter(|&op| self.accesses[op].read.is_some()).all(|read| {
            let writes = self.writes_to(&self.accesses[read].key);
            let overlaps = |write| !self.is_over(write, read) && !self.is_over(read, write);
            self.is_recent(read, from[read])
                || self.all().any(|write| writes >> write & 1 == 1 && overlaps(write))
        })
    }

    /// Each read returns a written value or the initial one. The last reads of all processes at all replicas agree, if they began after all
    /// writes to the key had ended.
    pub(super) fn eventual(&self, history: &History) -> bool {
        self.sources(&|_, _| true) && self.keys().iter().all(|key| self.is_settled(history, key))
    }

    fn is_settled(&self, history: &History, key: &str) -> bool {
        let writes: Vec<usize> = self.all().filter(|&op| self.writes_to(key) >> op & 1 == 1).collect();
        let last = self.all().filter(|&read| {
            let own = &self.accesses[read];
            // A read whose result was not recorded may have returned anything.
            let repeats = |(number, op): (usize, &Op)| {
                (&*op.key, &op.process, &*op.f) == (key, &own.process, "read")
                    && op.replica == history.ops[own.place.2].replica
                    && op.is_answered()
                    && own.place < (op.start, op.awaited_until(), number)
                    && history.machines.has_waited(own.place.1, op.start)
            };
            own.key == key && own.read.is_some() && !history.ops.iter().enumerate().any(repeats)
        });
        let began = |read: usize| self.accesses[read].place.0;
        let last = last.filter(|&read| {
            writes.iter().all(|&write| history.machines.latest(self.accesses[write].place.1) < began(read))
        });
        let shown: Vec<_> = last.map(|read| self.accesses[read].read.clone()).collect();
        let is_written = |value: &Option<serde_json::Value>| {
            writes.is_empty() || writes.iter().any(|&write| self.accesses[write].write == *value)
        };
        shown.iter().all(|value| *value == shown[0] && is_written(value))
    }
}
