//! One assignment of the open choices, and its result.

use super::choices::Choice;
use super::scene::Scene;
use crate::graph::{Edge, Why};
use crate::history::TransactionOutcome as Fate;
use crate::level::Isolation;
use crate::sources::{NONE, OPEN, Presence, Read};
use rustc_hash::FxHashMap;

/// A history in which every read has a source.
pub(super) struct Attempt<'a> {
    pub scene: Scene<'a>,
    /// For each open read, the index of its chosen candidate.
    pub chosen: Vec<u32>,
    /// For each transaction of unknown outcome that committed only because of an open read, that read.
    pub because_of: FxHashMap<u32, u32>,
}

impl<'a> Attempt<'a> {
    pub(super) fn new(scene: Scene<'a>, chosen: Vec<u32>) -> Self {
        let mut because_of = FxHashMap::default();
        for (open, (&at, candidates)) in chosen.iter().zip(&scene.sources.open).enumerate() {
            let writer = scene.sources.writer(candidates[at as usize]);
            if writer != NONE && scene.sources.presence[writer as usize] == Presence::Open {
                because_of.entry(writer).or_insert(open as u32);
            }
        }
        Self { scene, chosen, because_of }
    }

    /// Whether a transaction committed.
    #[inline]
    pub(super) fn present(&self, transaction: u32) -> bool {
        match self.scene.sources.presence[transaction as usize] {
            Presence::Yes => true,
            Presence::No => false,
            Presence::Open => self.because_of.contains_key(&transaction),
        }
    }

    /// The transactions that commit at these nodes, in their order.
    pub(super) fn commits_of(&self, nodes: &[u32]) -> Vec<u32> {
        let scene = self.scene;
        let commits =
            |&node: &u32| scene.transaction(node).filter(|&t| scene.commit(t) == node && self.present(t));
        nodes.iter().filter_map(commits).collect()
    }

    /// The version that a read returned.
    #[inline]
    pub(super) fn source(&self, read: Read) -> u32 {
        if read.source & OPEN == 0 {
            return read.source;
        }
        let open = (read.source & !OPEN) as usize;
        self.scene.sources.open[open][self.chosen[open] as usize]
    }

    /// Adds the choices that a read's source depends on.
    pub(super) fn choice(&self, read: u32, choices: &mut Vec<Choice>) {
        let source = self.scene.sources.reads[read as usize].source;
        if source & OPEN != 0 {
            self.open(source & !OPEN, choices);
        }
    }

    /// Adds the choices that a transaction's commit depends on.
    pub(super) fn commits(&self, transaction: u32, choices: &mut Vec<Choice>) {
        if let Some(&open) = self.because_of.get(&transaction) {
            self.open(open, choices);
        }
    }

    fn open(&self, open: u32, choices: &mut Vec<Choice>) {
        choices.push(Choice::Source(open, self.chosen[open as usize]));
    }

    /// Adds an edge from the source of each read to its reader.
    pub(super) fn reads_from(&self, edges: &mut Vec<Edge>) {
        let scene = self.scene;
        for (at, &read) in (0..).zip(&scene.sources.reads) {
            let writer = scene.sources.writer(self.source(read));
            if writer != NONE {
                let (from, to) = (scene.commit(writer), scene.snapshot(read.transaction));
                edges.push(Edge::new(from, to, Why::Reads(at)));
            }
        }
    }

    /// The recorded orders of versions.
    pub(super) fn recorded(&self, edges: &mut Vec<Edge>) {
        let scene = self.scene;
        // Under read uncommitted, a read from a transaction does not imply that it committed.
        let uncommitted = scene.level.isolation() == Isolation::ReadUncommitted;
        let here =
            |&&t: &&u32| self.present(t) && (!uncommitted || scene.history.outcome(t) == Fate::Committed);
        for (key, order) in scene.history.recorded() {
            let mut last = NONE;
            for &transaction in order.iter().filter(here) {
                if let (true, Some(version)) = (last != NONE, scene.sources.version_by(*key, transaction)) {
                    let (from, to) = (scene.commit(last), scene.install(transaction));
                    edges.push(Edge::new(from, to, Why::Version(version)));
                }
                last = transaction;
            }
        }
    }
}

/// The result of one assignment.
pub(super) enum AttemptResult {
    /// The transactions in an order that explains everything.
    Holds(Vec<u32>),
    /// The cycles that were found.
    Cycles(Vec<Vec<Edge>>),
}
