//! Levels that depend only on the sources of reads: read committed, monotonic atomic view, read atomic, transactional causal.
//!
//! Once the sources are known, it is clear what each transaction sees. If a read returned one version although it saw another
//! version of the key, the other version comes first:
//!
//! ```text
//! T1 writes x, y    T2 writes x    T3 reads y from T1 and x from T2: so T1's x comes before T2's
//! ```
//!
//! The level holds iff these orders, with reads-from and the base order, have no cycle. Any order of the graph is then a commit
//! order, because every visible version comes before the source (Biswas & Enea, OOPSLA 2019; Møldrup & Pavlogiannis, PLDI 2025).
//! The versions of a key that a session saw earlier come before the version that it read then. So each version is examined once
//! per session.

pub(super) mod uncommitted;

use super::accesses::Accesses;
use super::attempt::{Attempt, AttemptResult};
use super::choices::Choice;
use super::clocks::Clocks;
use super::cycles;
use super::pasts::latest::latest;
use super::versions::Runs;
use crate::graph::{Edge, Graph, Marks, Why};
use crate::history::TransactionOutcome as Fate;
use crate::level::{Isolation, Strength};
use crate::sources::{NONE, Read};
use std::cell::OnceCell;
use tribunal_base::sort::Sort;

pub(super) struct Weak<'a> {
    pub attempt: Attempt<'a>,
    pub accesses: &'a Accesses,
    /// Reads-from and the base order. Its paths show how a reader saw a transaction.
    visibility: OnceCell<Graph>,
}

impl<'a> Weak<'a> {
    pub(super) fn new(attempt: Attempt<'a>, accesses: &'a Accesses) -> Self {
        Self { attempt, accesses, visibility: OnceCell::new() }
    }

    pub(super) fn judge(&self, base: &[Edge], marks: &mut Marks) -> AttemptResult {
        let scene = self.attempt.scene;
        let nodes = scene.nodes();
        let mut edges = base.to_vec();
        self.attempt.reads_from(&mut edges);
        let causal =
            (scene.level.isolation() == Isolation::TransactionalCausal).then(|| Graph::new(nodes, &edges));
        self.attempt.recorded(&mut edges);
        self.lists(&mut edges);
        let found = match scene.level.isolation() {
            Isolation::ReadCommitted => Ok(()),
            Isolation::MonotonicAtomicView => self.together(true, &mut edges),
            Isolation::ReadAtomic => self.atomic(&mut edges),
            _ => self.causal(causal.as_ref(), &mut edges, marks),
        };
        if let Err(cycles) = found {
            return AttemptResult::Cycles(cycles);
        }
        let graph = Graph::new(nodes, &edges);
        let order = graph.order();
        if order.len() < graph.len() {
            return AttemptResult::Cycles(cycles::short(&graph, marks, |edge| {
                u8::from(!matches!(edge.why(), Why::Saw(_)))
            }));
        }
        let here = |&node: &u32| scene.transaction(node).is_some_and(|t| self.attempt.present(t));
        AttemptResult::Holds(order.into_iter().filter(here).collect())
    }

    /// Orders the elements of lists as they were read, and puts unread appends after them.
    fn lists(&self, edges: &mut Vec<Edge>) {
        let sources = self.attempt.scene.sources;
        if sources.next.is_empty() {
            return;
        }
        let next = Runs::of_lists(self.attempt.scene);
        for key in (0..sources.is_list.len() as u32).filter(|&key| sources.is_list[key as usize]) {
            let range = sources.versions_of(key);
            let mut last = range.start;
            let mut read = vec![false; range.len()];
            while next[last as usize] != NONE {
                let following = next[last as usize];
                read[(following - range.start) as usize] = true;
                if sources.writer(last) != NONE {
                    edges.push(Edge::new(
                        sources.writer(last),
                        sources.writer(following),
                        Why::Version(following),
                    ));
                }
                last = following;
            }
            for version in range.start + 1..range.end {
                let unread =
                    !read[(version - range.start) as usize] && self.attempt.present(sources.writer(version));
                if unread && last != range.start {
                    edges.push(Edge::new(
                        sources.writer(last),
                        sources.writer(version),
                        Why::Version(version),
                    ));
                }
            }
        }
    }

    /// A version that a read saw comes before the version that it returned. Nothing can come before the initial version.
    #[inline]
    fn saw(&self, at: u32, read: Read, version: u32, edges: &mut Vec<Edge>) -> Result<(), Vec<Vec<Edge>>> {
        let sources = self.attempt.scene.sources;
        let source = self.attempt.source(read);
        if version == source {
            return Ok(());
        }
        let (seen, returned) = (sources.writer(version), sources.writer(source));
        if returned == NONE {
            return Err(vec![vec![Edge::new(read.transaction, seen, Why::Replaces(at))]]);
        }
        edges.push(Edge::new(seen, returned, Why::Saw(at)));
        Ok(())
    }

    /// Each read sees the sources of the transaction's other reads. With `earlier`, it sees only those of earlier reads.
    ///
    /// The writes of the sources are looked up among the keys that the transaction read: Σ reads · writes of their sources.
    fn together(&self, earlier: bool, edges: &mut Vec<Edge>) -> Result<(), Vec<Vec<Edge>>> {
        let scene = self.attempt.scene;
        let sources = scene.sources;
        // For each key the transaction that read it last, and its first read of it.
        let mut read_by = vec![(NONE, 0); scene.history.keys() as usize];
        // For each read the transaction's next one of the same key.
        let mut again: Vec<usize> = Vec::new();
        for transaction in scene.history.transactions() {
            let reads = self.accesses.reads.of(transaction);
            if reads.len() < 2 {
                continue;
            }
            again.clear();
            again.resize(reads.len(), usize::MAX);
            let read = |at: usize| sources.reads[reads[at] as usize];
            let source = |at: usize| self.attempt.source(read(at));
            for at in (0..reads.len()).rev() {
                let first = &mut read_by[sources.versions[source(at) as usize].key as usize];
                if first.0 == transaction {
                    again[at] = first.1;
                }
                *first = (transaction, at);
            }
            for seen in 0..reads.len() {
                let writer = sources.writer(source(seen));
                if writer == NONE {
                    continue;
                }
                for &version in self.accesses.writes.of(writer) {
                    let (reader, mut at) = read_by[sources.versions[version as usize].key as usize];
                    if reader != transaction {
                        continue;
                    }
                    while at != usize::MAX {
                        if at != seen && (!earlier || read(seen).at < read(at).at) {
                            self.saw(reads[at], read(at), version, edges)?;
                        }
                        at = again[at];
                    }
                }
            }
        }
        Ok(())
    }

    /// Each read sees the sources of all of the transaction's reads, and what came before in the base order.
    fn atomic(&self, edges: &mut Vec<Edge>) -> Result<(), Vec<Vec<Edge>>> {
        let scene = self.attempt.scene;
        self.together(false, edges)?;
        if scene.level.strength() >= Strength::Session {
            self.sessions(edges)?;
        }
        if scene.level.needs_times() {
            self.ended(edges)?;
        }
        Ok(())
    }

    /// Each read sees its session's last write of the key before the reader. Earlier writes come before that one.
    fn sessions(&self, edges: &mut Vec<Edge>) -> Result<(), Vec<Vec<Edge>>> {
        let scene = self.attempt.scene;
        let (history, sources) = (scene.history, scene.sources);
        let mut by_session = vec![Vec::new(); history.sessions() as usize];
        for transaction in history.transactions().filter(|&t| history.outcome(t) == Fate::Committed) {
            by_session[history.session(transaction) as usize].push(transaction);
        }
        let mut last = vec![(NONE, NONE); history.keys() as usize];
        for (session, transactions) in (0..).zip(&by_session) {
            for &transaction in transactions {
                for &at in self.accesses.reads.of(transaction) {
                    let read = sources.reads[at as usize];
                    let (of, version) =
                        last[sources.versions[self.attempt.source(read) as usize].key as usize];
                    if of == session {
                        self.saw(at, read, version, edges)?;
                    }
                }
                for &version in self.accesses.writes.of(transaction) {
                    last[sources.versions[version as usize].key as usize] = (session, version);
                }
            }
        }
        Ok(())
    }

    /// Versions whose transactions had ended before the reader began.
    ///
    /// Only versions that ended after the source began get an edge, up to the first one that began after the source had ended.
    fn ended(&self, edges: &mut Vec<Edge>) -> Result<(), Vec<Vec<Edge>>> {
        let scene = self.attempt.scene;
        let (history, sources) = (scene.history, scene.sources);
        let mut by_end: Vec<(i64, u32)> = Vec::new();
        for key in 0..history.keys() {
            let reads = sources.reads_of(key);
            if reads.is_empty() {
                continue;
            }
            by_end.clear();
            let versions = sources.versions_of(key).skip(1);
            let committed = versions.filter(|&v| history.outcome(sources.writer(v)) == Fate::Committed);
            by_end.extend(committed.map(|version| (history.end(sources.writer(version)), version)));
            by_end.sort_by_rank();
            for at in reads {
                let read = sources.reads[at];
                let start = history.start(read.transaction);
                let seen = by_end.partition_point(|&(end, _)| end < start);
                let source = sources.writer(self.attempt.source(read));
                // A transaction that ended before the source began comes before it anyway.
                let from = match source {
                    NONE => 0,
                    source => by_end.partition_point(|&(end, _)| end < history.start(source)),
                };
                for &(_, version) in &by_end[from.min(seen)..seen] {
                    self.saw(at as u32, read, version, edges)?;
                    // One that began after the source had ended shows a cycle at once.
                    if source != NONE && history.end(source) < history.start(sources.writer(version)) {
                        break;
                    }
                }
            }
        }
        Ok(())
    }

    /// Each read sees all that is in its transaction's causal past.
    fn causal(
        &self,
        causal: Option<&Graph>,
        edges: &mut Vec<Edge>,
        marks: &mut Marks,
    ) -> Result<(), Vec<Vec<Edge>>> {
        let Some(causal) = causal else { return Ok(()) };
        let scene = self.attempt.scene;
        let order = causal.order();
        if order.len() < causal.len() {
            return Err(cycles::short(causal, marks, |_| 0));
        }
        let clocks = Clocks::new(scene, causal, &order);
        let sources = scene.sources;
        let seen = latest(&self.attempt, &clocks, |read, source, version| {
            let (seen, returned) = (sources.writer(version), sources.writer(source));
            if returned == NONE {
                Edge::new(sources.reads[read as usize].transaction, seen, Why::Replaces(read))
            } else {
                Edge::new(seen, returned, Why::Saw(read))
            }
        });
        if let Some(&edge) = seen.iter().find(|edge| matches!(edge.why(), Why::Replaces(_))) {
            return Err(vec![vec![edge]]);
        }
        edges.extend(seen);
        Ok(())
    }

    /// Adds the choices that an edge depends on.
    pub(super) fn choices(&self, edge: Edge, marks: &mut Marks, choices: &mut Vec<Choice>) {
        // Without open reads nothing was chosen, and each path costs a search.
        if self.attempt.chosen.is_empty() {
            return;
        }

        match edge.why() {
            Why::Reads(read) => self.attempt.choice(read, choices),
            Why::Version(_) => {
                self.attempt.commits(edge.from, choices);
                self.attempt.commits(edge.to, choices);
            }
            Why::Saw(read) | Why::Replaces(read) => {
                self.attempt.choice(read, choices);
                let seen = if matches!(edge.why(), Why::Saw(_)) { edge.from } else { edge.to };
                for edge in self.sight(read, seen, marks) {
                    self.choices(edge, marks, choices);
                }
            }
            _ => {}
        }
    }

    /// How a reader saw a transaction: reads-from and base orders that lead from it to the reader.
    pub(super) fn sight(&self, read: u32, seen: u32, marks: &mut Marks) -> Vec<Edge> {
        let scene = self.attempt.scene;
        let Read { transaction: reader, at, .. } = scene.sources.reads[read as usize];
        let history = scene.history;
        if scene.level.strength() >= Strength::Session
            && scene.level.isolation() != Isolation::MonotonicAtomicView
        {
            let before = history.outcome(seen) == Fate::Committed;
            if before && history.session(seen) == history.session(reader) && seen < reader {
                return vec![Edge::new(seen, reader, Why::Session)];
            }
            if before && scene.level.needs_times() && history.end(seen) < history.start(reader) {
                return vec![Edge::new(seen, reader, Why::Time)];
            }
        }
        let direct = self.accesses.reads.of(reader).iter().copied().filter(|&other| {
            let other = scene.sources.reads[other as usize];
            scene.sources.writer(self.attempt.source(other)) == seen
                && (scene.level.isolation() != Isolation::MonotonicAtomicView || other.at <= at)
        });
        // A read with a certain source is the best evidence.
        let certain = |&other: &u32| scene.sources.reads[other as usize].source & crate::sources::OPEN == 0;
        if let Some(other) = direct.clone().find(certain).or_else(|| direct.clone().next()) {
            return vec![Edge::new(seen, reader, Why::Reads(other))];
        }

        let graph = self.visibility.get_or_init(|| {
            let mut edges = Vec::new();
            scene.base(&mut edges);
            self.attempt.reads_from(&mut edges);
            Graph::new(scene.nodes(), &edges)
        });
        graph.way(seen, reader, marks, |_| true).unwrap_or_default()
    }
}
