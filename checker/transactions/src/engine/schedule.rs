//! Makes the first assumption about the order of versions, where that order is not known.
//!
//! Problem: the known orders leave some versions of a key unordered. Which of the orders that respect them explains the reads?
//!
//! Algorithm: run the transactions one after the other, always the one that should come earliest. A transaction that would
//! replace a version waits until all reads of that version are done. If all transactions wait, the earliest runs anyway. That
//! assumption is wrong, and must be repaired later. If snapshots are separate from commits, a snapshot waits until its commit
//! could follow at once. A snapshot that cannot wait any longer is not a wrong assumption, so waiting snapshots run before
//! waiting commits.
//!
//! The reads and writes of a transaction may leave open when it ran. It then follows the previous transaction of its session,
//! even if the level does not require that. Otherwise it would come long before the others, and each later version would have to
//! be moved past it.
//!
//! Complexity: O(m log n) for m edges.

use super::accesses::Accesses;
use super::attempt::Attempt;
use super::scene::Scene;
use super::versions::Runs;
use crate::graph::Graph;
use crate::sources::NONE;
use std::cmp::Reverse;
use std::collections::BinaryHeap;

struct Schedule<'a> {
    attempt: &'a Attempt<'a>,
    accesses: &'a Accesses,
    runs: &'a Runs,
    /// The current version of each key.
    current: Vec<u32>,
    /// For each version how many reads of it are still to come.
    pending: Vec<u32>,
    /// For each version the first node that waits for its reads, and for each node the next one.
    waiting: Vec<u32>,
    behind: Vec<u32>,
}

/// All nodes of the graph in such an order; fewer where it has a cycle.
pub(super) fn schedule(
    attempt: &Attempt<'_>,
    accesses: &Accesses,
    runs: &Runs,
    graph: &Graph,
    rank: &[u64],
) -> Vec<u32> {
    let scene = attempt.scene;
    let sources = scene.sources;
    let mut pending = vec![0; sources.versions.len()];
    for &read in &sources.reads {
        pending[attempt.source(read) as usize] += 1;
    }
    let mut schedule = Schedule {
        attempt,
        accesses,
        runs,
        current: sources.first_version[..sources.first_version.len() - 1].to_vec(),
        pending,
        waiting: vec![NONE; sources.versions.len()],
        behind: vec![NONE; graph.len()],
    };
    let mut incoming = graph.incoming();
    // The waiting nodes, in case no other node is left.
    let mut held: BinaryHeap<Reverse<(bool, u64, u32)>> = BinaryHeap::new();
    let ready = (0..graph.len() as u32).filter(|&node| incoming[node as usize] == 0);
    let mut ready: BinaryHeap<_> = ready.map(|node| Reverse((rank[node as usize], node))).collect();
    let mut sessions = Sessions::new(scene);
    // Snapshots that wait until their commits have nothing else before them.
    let mut early = vec![false; if scene.halves() { graph.len() } else { 0 }];
    let mut done = vec![false; graph.len()];
    let mut order = Vec::with_capacity(graph.len());
    loop {
        let (node, forced) = match ready.pop() {
            Some(Reverse((_, node))) => (node, false),
            None => match held.pop() {
                Some(Reverse((.., node))) => (node, true),
                None => break,
            },
        };
        if done[node as usize] {
            continue;
        }
        let own = if scene.halves() {
            scene.transaction(node).filter(|&t| scene.snapshot(t) == node)
        } else {
            None
        };
        if !forced && sessions.hold(scene, node, &done) {
            held.push(Reverse((true, rank[node as usize], node)));
            continue;
        }
        let waits = (false, rank[node as usize], node);
        if let Some(transaction) = own.filter(|_| !forced)
            && incoming[scene.commit(transaction) as usize] > 1
        {
            early[node as usize] = true;
            held.push(Reverse(waits));
            continue;
        }
        if !forced && let Some(version) = schedule.blocked(node) {
            schedule.behind[node as usize] = schedule.waiting[version as usize];
            schedule.waiting[version as usize] = node;
            held.push(Reverse((own.is_none(), waits.1, node)));
            continue;
        }
        done[node as usize] = true;
        order.push(node);
        for next in sessions.behind(scene, node) {
            ready.push(Reverse((rank[next as usize], next)));
        }
        schedule.pass(node, |node| ready.push(Reverse((rank[node as usize], node))));
        for edge in graph.from(node) {
            incoming[edge.to as usize] -= 1;
            if incoming[edge.to as usize] == 0 {
                ready.push(Reverse((rank[edge.to as usize], edge.to)));
            } else if incoming[edge.to as usize] == 1
                && let Some(snapshot) = scene.transaction(edge.to).map(|t| scene.snapshot(t))
                && early.get_mut(snapshot as usize).is_some_and(std::mem::take)
            {
                ready.push(Reverse((rank[snapshot as usize], snapshot)));
            }
        }
    }
    order
}

/// The order of each session. It is a good guess even if the level does not require it.
struct Sessions {
    /// For each transaction, the previous and the next one in its session.
    before: Vec<u32>,
    behind: Vec<u32>,
    /// Nodes that wait for the transaction before theirs.
    waits: Vec<bool>,
}

impl Sessions {
    fn new(scene: Scene<'_>) -> Self {
        let history = scene.history;
        let (mut before, mut behind) = (vec![NONE; history.len()], vec![NONE; history.len()]);
        let mut last = vec![NONE; history.sessions() as usize];
        for transaction in history.transactions() {
            let last = std::mem::replace(&mut last[history.session(transaction) as usize], transaction);
            before[transaction as usize] = last;
            if last != NONE {
                behind[last as usize] = transaction;
            }
        }
        Self { before, behind, waits: vec![false; scene.nodes_of_transactions()] }
    }

    /// Lets a node wait, if the transaction before its own has not taken place.
    fn hold(&mut self, scene: Scene<'_>, node: u32, done: &[bool]) -> bool {
        let before = scene.transaction(node).map_or(NONE, |t| self.before[t as usize]);
        let waits = before != NONE && !done[scene.commit(before) as usize];
        if waits {
            self.waits[node as usize] = true;
        }
        waits
    }

    /// The nodes that can stop waiting now that this node has run.
    fn behind(&mut self, scene: Scene<'_>, node: u32) -> impl Iterator<Item = u32> + use<> {
        let own = scene.transaction(node).filter(|&t| scene.commit(t) == node);
        let next = own.map_or(NONE, |t| self.behind[t as usize]);
        let nodes = if next == NONE { [NONE; 2] } else { [scene.snapshot(next), scene.commit(next)] };
        let waited = nodes.map(|node| self.waits.get_mut(node as usize).is_some_and(std::mem::take));
        nodes.into_iter().zip(waited).filter_map(|(node, waited)| waited.then_some(node))
    }
}

/// Which nodes should come early: by end, or by how far their sessions have come.
pub(super) fn rank(scene: Scene<'_>) -> Vec<u64> {
    let history = scene.history;
    let mut rank = vec![0; scene.nodes()];
    let mut done = vec![0_u64; history.sessions() as usize];
    for transaction in history.transactions() {
        done[history.session(transaction) as usize] += 1;
    }
    let all = done.clone();
    done.fill(0);
    for transaction in history.transactions() {
        let session = history.session(transaction) as usize;
        done[session] += 1;
        let at = if history.is_timed() {
            history.end(transaction).min(i64::MAX - 1).abs_diff(i64::MIN)
        } else {
            (done[session] << 32) / all[session]
        };
        rank[scene.snapshot(transaction) as usize] = at;
        rank[scene.commit(transaction) as usize] = at;
    }
    rank
}

impl Schedule<'_> {
    /// A version that the node would replace, and that others still have to read.
    fn blocked(&self, node: u32) -> Option<u32> {
        let scene = self.attempt.scene;
        // A snapshot is checked too, because its commit should follow at once.
        let transaction = scene.transaction(node)?;
        let unread = scene.snapshot(transaction) == node;
        if !self.attempt.present(transaction) {
            return None;
        }
        self.accesses.writes.of(transaction).iter().find_map(|&version| {
            let key = scene.sources.versions[version as usize].key;
            let current = self.current[key as usize];
            let mut pending = self.pending[current as usize];
            if pending > 0 && unread {
                let own = self.accesses.reads.of(transaction).iter();
                let same = |&&read: &&u32| self.attempt.source(scene.sources.reads[read as usize]) == current;
                pending -= own.filter(same).count() as u32;
            }
            (pending > 0).then_some(current)
        })
    }

    /// Runs the node. `wake` gets the nodes that can stop waiting.
    fn pass(&mut self, node: u32, mut wake: impl FnMut(u32)) {
        let scene = self.attempt.scene;
        let Some(transaction) = scene.transaction(node) else { return };
        if scene.snapshot(transaction) == node {
            for &read in self.accesses.reads.of(transaction) {
                let source = self.attempt.source(scene.sources.reads[read as usize]) as usize;
                self.pending[source] -= 1;
                // A reader may be waiting for all other readers.
                if self.pending[source] <= 1 {
                    let mut next = std::mem::replace(&mut self.waiting[source], NONE);
                    while next != NONE {
                        wake(next);
                        next = self.behind[next as usize];
                    }
                }
            }
        }
        if scene.commit(transaction) == node && self.attempt.present(transaction) {
            for &version in self.accesses.writes.of(transaction) {
                let key = scene.sources.versions[version as usize].key;
                let before = std::mem::replace(&mut self.current[key as usize], version);
                // Nodes that waited for the reads of the replaced version now wait for something else, or for nothing.
                let mut next = std::mem::replace(&mut self.waiting[before as usize], NONE);
                while next != NONE {
                    wake(next);
                    next = self.behind[next as usize];
                }
            }
        }
        debug_assert!(self.runs.head.len() == self.pending.len());
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::Trial;
    use crate::engine::strong::Strong;
    use crate::history::{Builder, NIL, TransactionOutcome};
    use crate::level::Level;

    #[test]
    fn what_nothing_speaks_of_stays_with_its_session() {
        // Two sessions each read what the other one is about to write, so both wait. The first one also writes keys that nobody reads.
        let (mut builder, mut last) = (Builder::new(), [NIL; 2]);
        for value in 0..100 {
            let is_apart = value % 10 == 5;
            for (session, known) in (0..).zip(last) {
                builder.begin(session, TransactionOutcome::Committed, None);
                if is_apart && session == 0 {
                    builder.write(2 + value as u32, value);
                    continue;
                }
                builder.read(session, known);
                builder.write(1 - session, 2 * value + u64::from(session));
            }
            last = [2 * value + 1, if is_apart { last[1] } else { 2 * value }];
        }
        let history = builder.finish().unwrap();
        let trial = Trial::new(&history).unwrap();
        for level in ["prefix-consistency", "snapshot-isolation", "serializable"] {
            let scene = trial.scene(Level::from_name(level).unwrap());
            let Ok(runs) = Runs::new(scene) else { panic!("no cycle") };
            let rank = rank(scene);
            let attempt = Attempt::new(scene, Vec::new());
            let strong =
                Strong { attempt, accesses: trial.accesses(), runs: &runs, rank: &rank, decided: Vec::new() };
            let graph = Graph::new(scene.nodes(), &strong.known(&[], &[]));
            let order = schedule(&strong.attempt, trial.accesses(), &runs, &graph, &rank);
            let commits = strong.attempt.commits_of(&order);
            assert_eq!(commits.len(), history.len());
            for (at, &transaction) in commits.iter().enumerate() {
                assert!(
                    at.abs_diff(transaction as usize) < 20,
                    "{level}: {transaction} takes place as number {at}"
                );
            }
        }
    }
}
