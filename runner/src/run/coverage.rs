//! What the concurrent part of a run has exercised. The warm-up and the final reads do not count.

use crate::history::Invocation;
use crate::{Counts, Error, Operation, Response};
use std::collections::BTreeMap;

/// The operations of a run by client, node and function, and their conflicts.
#[derive(Clone, Default, Debug)]
pub struct Coverage {
    /// By the number of the client.
    pub clients: Vec<Counts>,
    /// With the name of each node. Replicas come last.
    pub nodes: Vec<(String, Counts)>,
    /// By the name of the function.
    pub functions: BTreeMap<&'static str, Counts>,
    /// The completed operations that wrote a key while another operation was writing it.
    pub write_write: u64,
    /// The completed operations that read a key while another was writing it, or wrote it while another was reading it.
    pub read_write: u64,
    /// The lowest balance that a read of a bank has returned, or 0.
    pub lowest_balance: i64,
    /// For each node, the latest start of an operation that completed.
    pub(super) last_answered: Vec<i64>,
    /// By the number of the key: its reads, and its writes.
    uses: Vec<[Use; 2]>,
}

/// The reads or the writes of one key.
#[derive(Clone, Copy, Default, Debug)]
struct Use {
    running: u32,
    last_end: i64,
}

impl Coverage {
    pub(super) fn new(clients: usize, nodes: &[String]) -> Self {
        Self {
            clients: vec![Counts::default(); clients],
            nodes: nodes.iter().map(|name| (name.clone(), Counts::default())).collect(),
            last_answered: vec![0; nodes.len()],
            ..Self::default()
        }
    }

    pub(super) fn invoke(&mut self, invocation: &Invocation) {
        for (key, writes) in invocation.operation.accesses() {
            if self.uses.len() <= key.index() {
                self.uses.resize(key.index() + 1, Default::default());
            }
            self.uses[key.index()][usize::from(writes)].running += 1;
        }
    }

    pub(super) fn complete(&mut self, invocation: &Invocation, result: &Result<Response, Error>, end: i64) {
        let Invocation { operation, caller, start, .. } = invocation;
        self.clients[caller.client].count(result);
        self.nodes[caller.node].1.count(result);
        self.functions.entry(operation.function()).or_default().count(result);

        if let (Operation::ReadBank(_), Ok(Response::Values(balances))) = (operation, result) {
            self.lowest_balance = balances.iter().copied().fold(self.lowest_balance, i64::min);
        }

        // Its own steps must not count as other operations.
        for (key, writes) in operation.accesses() {
            self.uses[key.index()][usize::from(writes)].running -= 1;
        }
        if result.is_ok() {
            self.last_answered[caller.node] = self.last_answered[caller.node].max(*start);

            let meets = |writes: bool, other_writes: bool| {
                let others = operation.accesses().filter(|access| access.1 == writes);
                let mut others = others.map(|(key, _)| self.uses[key.index()][usize::from(other_writes)]);
                others.any(|other| other.running > 0 || other.last_end > *start)
            };
            let (write_write, read_write) = (meets(true, true), meets(false, true) || meets(true, false));
            self.write_write += u64::from(write_write);
            self.read_write += u64::from(read_write);
        }
        for (key, writes) in operation.accesses() {
            self.uses[key.index()][usize::from(writes)].last_end = end;
        }
    }
}
