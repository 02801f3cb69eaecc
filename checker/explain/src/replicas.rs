//! Look-ups in the recorded logs of replicas.

use std::collections::HashSet;
use tribunal_checker::history::{Function, History, OpId, ProcessId, ReplicaId};

/// The replica on whose row an operation is drawn. Without logs there is none: the replica is then only the node that answered.
pub fn home(history: &History, op: OpId) -> Option<ReplicaId> {
    if is_implicit(history, history.process(op)) {
        return history.logs().iter().find(|line| line.writes.contains(&op)).map(|line| line.replica);
    }
    history.replica(op).filter(|_| !history.logs().is_empty())
}

/// Whether a process only stands for the unknown writer of a version. A figure that has `WS(x1)` but no `W(x1)` gets a process `x1`.
pub(crate) fn is_implicit(history: &History, process: ProcessId) -> bool {
    if history.logs().is_empty() {
        return false;
    }
    let &[op] = history.program_order(process) else { return false };
    if history.function(op) != Function::Write || history.replica(op).is_some() {
        return false;
    }

    let (values, write) = (history.values(), history.micro(op));
    let Some(key) = write.key() else { return false };
    let version = format!("{}{}", values.plain(history.key_name(key)), values.plain(write.value));
    values.plain(history.process_name(process)) == version
}

/// Whether a process is the only client of a figure. The figure does not name it, and its parser calls it `P`.
pub(crate) fn is_unnamed_client(history: &History, process: ProcessId) -> bool {
    if history.logs().is_empty() || history.values().plain(history.process_name(process)) != "P" {
        return false;
    }
    let mut all = (0..history.process_count()).map(ProcessId::from_index);
    all.all(|other| other == process || is_implicit(history, other))
}

/// A write in the log of a replica.
#[derive(Clone, Copy)]
pub(crate) struct Entry {
    pub(crate) write: OpId,
    /// The operations of the replica with a smaller id ran before the write was applied.
    pub(crate) position: u32,
}

/// The writes that each replica applied, in order. Failed writes and repetitions do not count.
pub(crate) struct Logs<'a> {
    history: &'a History,
    entries: Vec<Vec<Entry>>,
}

impl<'a> Logs<'a> {
    pub(crate) fn new(history: &'a History) -> Self {
        let mut entries = vec![Vec::new(); history.replica_count()];
        let mut seen = HashSet::new();

        for line in history.logs() {
            for &write in &line.writes {
                if history.effect(write).left.is_some() && seen.insert((line.replica, write)) {
                    entries[line.replica.index()].push(Entry { write, position: line.position });
                }
            }
        }
        Self { history, entries }
    }

    pub(crate) fn replicas(&self) -> impl Iterator<Item = ReplicaId> + use<> {
        (0..self.entries.len()).map(ReplicaId::from_index)
    }

    pub(crate) fn of(&self, replica: ReplicaId) -> &[Entry] {
        &self.entries[replica.index()]
    }

    /// The index of a write in a replica's log.
    pub(crate) fn place(&self, replica: ReplicaId, write: OpId) -> Option<usize> {
        self.of(replica).iter().position(|entry| entry.write == write)
    }

    /// What the replica of a read had applied by then.
    pub(crate) fn visible(&self, read: OpId) -> &[Entry] {
        let log = self.history.replica(read).map_or(&[][..], |replica| self.of(replica));
        &log[..log.partition_point(|entry| entry.position <= read.0)]
    }

    /// The last visible write to the key of a read. The own write of a cas does not count.
    pub(crate) fn source(&self, read: OpId) -> Option<OpId> {
        let key = |op: OpId| self.history.micro(op).key();
        let mut writes = self.visible(read).iter().map(|entry| entry.write);
        writes.rfind(|&write| write != read && key(write) == key(read))
    }

    /// A replica that applied `second` when it had not applied `first`.
    pub(crate) fn out_of_order(&self, first: OpId, second: OpId) -> Option<ReplicaId> {
        self.replicas().find(|&replica| {
            let first = self.place(replica, first).unwrap_or(usize::MAX);
            self.place(replica, second).is_some_and(|second| second <= first)
        })
    }
}
