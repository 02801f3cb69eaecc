//! Vector clocks: how many transactions of each session come before each transaction.

use super::scene::Scene;
use crate::graph::Graph;
use crate::history::TransactionOutcome;
use crate::sources::{Deed, NONE, Presence};

#[derive(Debug)]
pub(super) struct Clocks {
    /// The transactions of each chain. A chain is a session, or one transaction of unknown outcome after which its session
    /// continued.
    chains: Vec<Vec<u32>>,
    /// For each transaction its chain and its place there.
    place: Vec<(u32, u32)>,
    counts: Vec<u32>,
    /// Whether each transaction has two rows: the past of its snapshot, and the past of its commit.
    halves: bool,
}

/// The transactions of each chain, and for each transaction its chain and its place there.
fn chains(scene: Scene<'_>) -> (Vec<Vec<u32>>, Vec<(u32, u32)>) {
    let history = scene.history;
    let mut chains: Vec<Vec<u32>> = vec![Vec::new(); history.sessions() as usize];
    let mut place = vec![(NONE, 0); history.len()];
    for transaction in history.transactions() {
        if scene.sources.presence[transaction as usize] == Presence::No {
            continue;
        }
        let mut chain = history.session(transaction) as usize;
        if history.outcome(transaction) == TransactionOutcome::Unknown {
            // Nothing comes after it.
            chain = chains.len();
            chains.push(Vec::new());
        }
        place[transaction as usize] = (chain as u32, chains[chain].len() as u32);
        chains[chain].push(transaction);
    }
    (chains, place)
}

impl Clocks {
    /// Builds the clocks from reads-from and sessions. `order` must respect both. O(reads · sessions), but a past that is already
    /// known costs nothing.
    pub(super) fn of_reads(scene: Scene<'_>, order: &[u32]) -> Self {
        let (history, sources) = (scene.history, scene.sources);
        let (chains, place) = chains(scene);
        let width = chains.len();
        let mut counts = vec![0; history.len() * width];
        let mut row = vec![0; width];
        for &transaction in order {
            row.fill(0);
            let mut see = |other: u32| {
                let (chain, at) = place[other as usize];
                if chain != NONE && row[chain as usize] <= at {
                    let past: &[u32] = &counts[other as usize * width..][..width];
                    for (row, &past) in row.iter_mut().zip(past) {
                        *row = past.max(*row);
                    }
                    row[chain as usize] = at + 1;
                }
            };
            let own = &chains[history.session(transaction) as usize];
            let (chain, at) = place[transaction as usize];
            let before = if chain == history.session(transaction) {
                at as usize
            } else {
                own.partition_point(|&other| other < transaction)
            };
            if let Some(before) = before.checked_sub(1) {
                see(own[before]);
            }
            let did = sources.by_op[history.range(transaction)].iter().map(Deed::get);
            for (op, did) in history.ops(transaction).iter().zip(did) {
                if !op.writes() && did.writer != NONE {
                    see(did.writer);
                }
            }
            counts[transaction as usize * width..][..width].copy_from_slice(&row);
        }
        Self { chains, place, counts, halves: false }
    }

    /// `order` is an order of all nodes of the graph. O(edges · sessions).
    pub(super) fn new(scene: Scene<'_>, graph: &Graph, order: &[u32]) -> Self {
        let (chains, place) = chains(scene);
        let width = chains.len();
        let mut counts = vec![0; graph.len() * width];
        let mut row = vec![0; width];
        for &node in order {
            row.copy_from_slice(&counts[node as usize * width..][..width]);
            let own = scene.transaction(node).filter(|&t| scene.commit(t) == node).map(|t| place[t as usize]);
            if let Some((chain, at)) = own.filter(|(chain, _)| *chain != NONE) {
                row[chain as usize] = row[chain as usize].max(at + 1);
            }
            for edge in graph.from(node) {
                let to = &mut counts[edge.to as usize * width..][..width];
                for (to, &from) in to.iter_mut().zip(&row) {
                    *to = from.max(*to);
                }
            }
        }
        counts.truncate(scene.nodes_of_transactions() * width);
        Self { chains, place, counts, halves: scene.halves() }
    }

    pub(super) fn width(&self) -> usize {
        self.chains.len()
    }

    /// The transactions of a chain. The chains of sessions come first, by session.
    pub(super) fn of(&self, chain: u32) -> &[u32] {
        &self.chains[chain as usize]
    }

    /// How many transactions of each chain come before a transaction, or before its snapshot.
    pub(super) fn before(&self, transaction: u32) -> &[u32] {
        let row = transaction as usize * if self.halves { 2 } else { 1 };
        &self.counts[row * self.width()..][..self.width()]
    }

    /// The chain of a transaction, and its place there.
    pub(super) fn place(&self, transaction: u32) -> (u32, u32) {
        self.place[transaction as usize]
    }

    /// Whether `other` comes before `transaction`.
    pub(super) fn sees(&self, transaction: u32, other: u32) -> bool {
        let (chain, at) = self.place[other as usize];
        chain != NONE && self.before(transaction)[chain as usize] > at
    }
}
