//! Levels that need to know in which order versions were installed: serializable, the snapshot levels, prefix consistency,
//! cursor stability.
//!
//! The known orders make a first graph. An order of that graph puts the runs of versions of each key one after the other. This
//! completes the graph, and the level holds iff it has no cycle. If each key has one run (lists, and registers that are read
//! before they are written), nothing is assumed, and one pass decides.
//!
//! Parallel snapshot isolation allows cycles with two replacements, so it looks for those with one.

use super::accesses::Accesses;
use super::attempt::{Attempt, AttemptResult};
use super::choices::Choice;
use super::cycles;
use super::mend::{Mended, mend};
use super::pasts::sweep::sweep;
use super::saturate;
use super::schedule::schedule;
use super::versions::Runs;
use crate::graph::{Edge, Graph, Marks, Why};
use crate::level::{Isolation, Strength};
use crate::sources::NONE;
use tribunal_base::sort::Sort;

pub(super) struct Strong<'a> {
    pub attempt: Attempt<'a>,
    pub accesses: &'a Accesses,
    pub runs: &'a Runs,
    /// Which nodes should come early.
    pub rank: &'a [u64],
    /// The orders of runs that are decided.
    pub decided: Vec<(u32, u32)>,
}

impl Strong<'_> {
    pub(super) fn judge(&self, base: &[Edge], marks: &mut Marks) -> AttemptResult {
        let scene = self.attempt.scene;
        let mut place = Vec::new();
        let after = if self.runs.heads.is_empty() {
            self.runs.next.clone()
        } else {
            let graph = Graph::new(scene.nodes(), &self.known(base, &self.decided));
            let order = schedule(&self.attempt, self.accesses, self.runs, &graph, self.rank);
            if order.len() < graph.len() {
                return AttemptResult::Cycles(cycles::short(&graph, marks, class));
            }
            place = places(&order);
            let writer = |version: u32| scene.sources.writer(version);
            self.runs.line_up(
                scene,
                |version| self.attempt.present(writer(version)),
                |version| place[scene.commit(writer(version)) as usize],
            )
        };
        let graph = Graph::new(scene.nodes(), &self.edges(base, &after, self.replaces()));
        let order = graph.order();
        if order.len() < graph.len() {
            let near = if place.is_empty() { Vec::new() } else { cycles::near(&graph, &place, marks) };
            return AttemptResult::Cycles(if near.is_empty() {
                cycles::short(&graph, marks, class)
            } else {
                near
            });
        }
        if scene.level.isolation() == Isolation::ParallelSnapshot {
            let cycles = self.single((&graph, &order), &after, marks);
            if !cycles.is_empty() {
                return AttemptResult::Cycles(cycles);
            }
        }
        AttemptResult::Holds(self.attempt.commits_of(&order))
    }

    /// Looks for one order that explains everything. Returns `None` if the level asks for several orders, or the known edges have
    /// a cycle.
    pub(super) fn mend(&self, base: &[Edge], most: u64) -> Option<Mended> {
        let scene = self.attempt.scene;
        if self.runs.heads.is_empty() || scene.level.isolation() == Isolation::ParallelSnapshot {
            return None;
        }
        let graph = Graph::new(scene.nodes(), &self.known(base, &[]));
        let order = schedule(&self.attempt, self.accesses, self.runs, &graph, self.rank);
        (order.len() == graph.len()).then(|| mend(&self.attempt, self.accesses, &graph, order, most))
    }

    /// Adds to the base the orders that follow from the pasts of the transactions, if these pasts are known.
    pub(super) fn saturate(&self, base: &mut Vec<Edge>) {
        let scene = self.attempt.scene;
        // If sessions do not matter, a history that is not serializable has shorter cycles than this method finds.
        let short = scene.level.strength() == Strength::Free
            && matches!(scene.level.isolation(), Isolation::Serializable | Isolation::RepeatableRead);
        let known = scene.sources.open.is_empty() && !short;
        // Under these two levels, a transaction need not see the earlier transactions of its session.
        let blind =
            matches!(scene.level.isolation(), Isolation::CursorStability | Isolation::GeneralizedSnapshot);
        if !known || blind || self.runs.heads.is_empty() {
            return;
        }
        // An assumption must not be treated as known.
        let graph = Graph::new(scene.nodes(), &self.known(base, &[]));
        let order = graph.order();
        if order.len() == graph.len() {
            let derived = match scene.level.strength() {
                Strength::Free => {
                    saturate::follows_without_sessions(&self.attempt, self.runs, &graph, &order)
                }
                _ => saturate::follows(&self.attempt, self.accesses, self.runs, &graph, &order),
            };
            // One read that missed a version that its reader had seen is a violation. A cycle with two such reads need not be.
            match derived.iter().find(|edge| matches!(edge.why(), Why::Replaces(_))) {
                Some(&edge) => base.push(edge),
                None => base.extend(derived),
            }
        }
    }

    /// Whether a reader must come before the writer that replaces the version that it read.
    fn replaces(&self) -> bool {
        let isolation = self.attempt.scene.level.isolation();
        isolation != Isolation::ParallelSnapshot
    }

    /// The edges that hold under every assumption, and the decided orders.
    pub(super) fn known(&self, base: &[Edge], decided: &[(u32, u32)]) -> Vec<Edge> {
        let (scene, runs) = (self.attempt.scene, self.runs);
        let mut edges = self.edges(base, &runs.next, self.replaces());
        let writer = |version: u32| scene.sources.writer(version);
        let mut behind = |last: u32, head: u32| {
            if writer(last) != NONE && self.attempt.present(writer(head)) {
                let (from, to) = (scene.commit(writer(last)), scene.install(writer(head)));
                edges.push(Edge::new(from, to, Why::Version(head)));
            }
        };
        let mut first = (NONE, NONE);
        for &head in &runs.heads {
            let initial = scene.sources.versions_of(scene.sources.versions[head as usize].key).start;
            if first.0 != initial {
                first = (initial, runs.last(initial));
            }
            behind(first.1, head);
        }
        for &(a, b) in decided {
            if self.attempt.present(writer(a)) {
                behind(runs.last(a), b);
            }
        }
        edges
    }

    /// All edges, if `after` gives the successor of each version.
    fn edges(&self, base: &[Edge], after: &[u32], replaces: bool) -> Vec<Edge> {
        let scene = self.attempt.scene;
        let sources = scene.sources;
        let mut edges = Vec::with_capacity(base.len() + after.len() + 2 * sources.reads.len());
        edges.extend_from_slice(base);
        self.attempt.recorded(&mut edges);
        self.attempt.reads_from(&mut edges);
        for (version, &next) in (0..).zip(after) {
            let writer = sources.writer(version);
            if next != NONE && writer != NONE {
                let (from, to) = (scene.commit(writer), scene.install(sources.writer(next)));
                edges.push(Edge::new(from, to, Why::Version(next)));
            }
        }
        if replaces {
            self.replacing(after, &mut edges);
        }
        edges
    }

    /// Adds an edge from each reader to the writer that replaced the version that it read.
    fn replacing(&self, after: &[u32], edges: &mut Vec<Edge>) {
        let scene = self.attempt.scene;
        for (at, &read) in (0..).zip(&scene.sources.reads) {
            let next = after[self.attempt.source(read) as usize];
            if next != NONE && scene.sources.writer(next) != read.transaction && scene.counts(read) {
                let (from, to) = (scene.snapshot(read.transaction), scene.commit(scene.sources.writer(next)));
                edges.push(Edge::new(from, to, Why::Replaces(at)));
            }
        }
    }

    /// Finds cycles with exactly one replacement: a reader comes after the version that replaces the one that it read. `order` is
    /// an order of the graph, which has no edges for replacements.
    fn single(&self, (graph, order): (&Graph, &[u32]), after: &[u32], marks: &mut Marks) -> Vec<Vec<Edge>> {
        let (attempt, scene) = (&self.attempt, self.attempt.scene);
        let sources = scene.sources;
        let mut next: Vec<u32> = after.iter().copied().filter(|&version| version != NONE).collect();
        next.sort_by_rank();
        let mut wrong = sweep(attempt, (graph, order), &next, |block| {
            let mut wrong = Vec::new();
            for (key, versions) in block.keys(sources) {
                for at in sources.reads_of(key) {
                    let (reader, next) =
                        (sources.reads[at].transaction, after[attempt.source(sources.reads[at]) as usize]);
                    let place = block.versions[versions.clone()].binary_search(&next);
                    let sees = |place| block.has_seen(reader, versions.start + place);
                    if place.is_ok_and(sees) {
                        wrong.push(Edge::new(reader, sources.writer(next), Why::Replaces(at as u32)));
                    }
                }
            }
            wrong
        });
        let place = places(order);
        // Short paths are better evidence, and are found faster.
        wrong.sort_by_rank_of(|edge| place[edge.from as usize] - place[edge.to as usize]);
        let most = marks.work + 16 * graph.len() as u64 + 4096;
        let mut cycles: Vec<Vec<Edge>> = Vec::new();
        for edge in wrong {
            let last = place[edge.from as usize];
            if let Some(mut cycle) =
                graph.way(edge.to, edge.from, marks, |other| place[other.to as usize] <= last)
            {
                cycle.push(edge);
                cycles.push(cycle);
            }
            if cycles.len() >= cycles::MANY || marks.work > most {
                break;
            }
        }
        cycles
    }

    /// Adds the choices that an edge depends on.
    pub(super) fn choices(&self, edge: Edge, choices: &mut Vec<Choice>) {
        let (attempt, scene) = (&self.attempt, self.attempt.scene);
        let sources = scene.sources;
        let by = |node: u32, version: u32| {
            let key = sources.versions[version as usize].key;
            scene.transaction(node).and_then(|transaction| sources.version_by(key, transaction))
        };
        let (earlier, later) = match edge.why() {
            Why::Reads(read) => return attempt.choice(read, choices),
            Why::Version(version) => (by(edge.from, version), version),
            Why::Replaces(read) => {
                attempt.choice(read, choices);
                let source = attempt.source(sources.reads[read as usize]);
                let Some(later) = by(edge.to, source) else { return };
                (Some(source), later)
            }
            _ => return,
        };
        let Some(earlier) = earlier else { return };
        for version in [earlier, later] {
            if sources.writer(version) != NONE {
                attempt.commits(sources.writer(version), choices);
            }
        }
        let (a, b) = (self.runs.head[earlier as usize], self.runs.head[later as usize]);
        // The initial run is the first one, and in a run the order is known.
        if a != b && sources.writer(a) != NONE && !sources.recorded(earlier, later) {
            choices.push(Choice::Before(a, b));
        }
    }
}

/// The place of each node in an order of all.
fn places(order: &[u32]) -> Vec<u32> {
    let mut place = vec![0; order.len()];
    for (at, &node) in (0..).zip(order) {
        place[node as usize] = at;
    }
    place
}

/// Ranks edges, because a cycle is best closed by its least certain edge.
fn class(edge: Edge) -> u8 {
    match edge.why() {
        Why::Replaces(_) => 0,
        Why::Version(_) => 1,
        _ => 2,
    }
}
