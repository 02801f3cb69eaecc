//! One process's view where reads-from is known: causal (CM) and fifo, without cas.
//!
//! Problem: the view holds all writes and the process's reads. It must extend program order (fifo) or the causal order (causal),
//! and each read must return its source.
//!
//! Algorithm: the view is built backwards, with every write as late as possible. A step is *free* when all its successors are
//! placed. A placed read *holds* its key until its source is placed, and other writes to the key wait until then. Free steps are
//! placed at once. The next read of the process is placed only when nothing else can be.
//!
//! ```text
//! q   W(x)3 ── W(y)2
//! p   R(x)1 ── R(y)2 ── R(x)1     the last read holds x. R(y)2 frees W(x)3, which waits until W(x)1 is placed
//! ```
//!
//! Only a *window* of the timeline is reordered. It ends with the process's last read. It begins early enough that every source
//! before it is the last write to its key there. If the window fails, it is widened until it has all sources.
//!
//! Correct: a free write to a key that is not held can be moved to the end of any order of the remaining steps, and so can a free
//! source. The reads have only one order. So the construction fails only if there is no view.
//!
//! Complexity: linear in the past of the reads within the window, which spans the life of the process and the staleness of its reads.

use super::graph::{Graph, Node, SPARE};
use crate::problem::reads_from::{NONE, Timeline};
use std::ops::Range;

/// A step that became free while a read held its key.
#[derive(Clone, Copy)]
pub(super) struct Wait {
    pub(super) place: u32,
    pub(super) held_by: u32,
    /// The wait before it for the same read.
    previous: Option<WaitId>,
}

#[derive(Clone, Copy)]
struct WaitId(u32);

/// A read that is placed, and whose source is not.
#[derive(Clone, Copy)]
struct Hold {
    read: u32,
    version: u32,
    last_wait: Option<WaitId>,
}

/// Builds views, and reuses its memory from one to the next.
pub(super) struct Window<'a> {
    pub(super) timeline: &'a Timeline,
    pub(super) graph: &'a Graph,
    /// The places of the process's reads, ascending.
    pub(super) reads: Vec<u32>,
    pub(super) range: Range<u32>,
    /// By node: how many of them are not placed. A read of the process counts itself, and so does a spare node.
    successors: Vec<u32>,
    /// Whether they were taken from the whole graph.
    has_all_counts: bool,
    /// The size of the past in the last window that had most of the timeline.
    last_long_past: usize,
    /// By key.
    holds: Vec<Option<Hold>>,
    pub(super) waits: Vec<Wait>,
    /// The steps that were found and are not counted yet. Later, those that are free and not placed.
    pending: Vec<Node>,
    /// The reads and what precedes them in the window, as pieces of chains.
    past: Vec<Range<u32>>,
    /// Pieces of the past, the last of the view first.
    placed: Vec<Range<u32>>,
}

impl<'a> Window<'a> {
    pub(super) fn new(timeline: &'a Timeline, graph: &'a Graph) -> Self {
        let mut successors = vec![0; (timeline.len() + SPARE) as usize];
        successors[timeline.len() as usize..].fill(1);

        Self {
            timeline,
            graph,
            reads: Vec::new(),
            range: 0..0,
            successors,
            has_all_counts: false,
            last_long_past: 0,
            holds: vec![None; timeline.initial_versions().len() + 1],
            waits: Vec::new(),
            pending: Vec::new(),
            past: Vec::new(),
            placed: Vec::new(),
        }
    }

    /// Whether the process with these reads has a view.
    pub(super) fn has_view(&mut self, reads: impl Iterator<Item = u32>) -> bool {
        self.reads.clear();
        self.reads.extend(reads);
        assert!(!self.reads.is_empty() && self.reads.is_sorted(), "a timeline extends program order");

        let timeline = self.timeline;
        let (mut start, mut earliest, mut end) = (self.reads[0], NONE, 0);
        for &read in &self.reads {
            let version = timeline.step(read).source;
            start = start.min(timeline.next_write(version));
            earliest = earliest.min(version);
            end = end.max(read + 1).max(if version < timeline.len() { version + 1 } else { 0 });
        }

        // A window with all sources is never tried twice, which is worth a few more steps.
        if earliest < start && start - earliest <= (end - start) / 4 {
            start = earliest;
        }

        loop {
            let is_ordered = self.reorder(start..end);
            self.reset(is_ordered);

            if is_ordered || start <= earliest {
                return is_ordered;
            }
            start = start.saturating_sub(end - start).max(earliest);
        }
    }

    /// The places of the placed steps, in the order of the view.
    pub(super) fn placed(&self) -> impl DoubleEndedIterator<Item = u32> {
        self.placed.iter().rev().cloned().flatten().map(|node| self.timeline.places[node as usize])
    }

    /// The window in the order of the view. What precedes no read comes last.
    pub(super) fn view(&self) -> Vec<u32> {
        let others = self.range.clone().zip(self.is_past()).filter(|&(_, is_past)| !is_past);
        self.placed().chain(others.map(|(place, _)| place)).collect()
    }

    /// For each step of the window, whether it is a read of the process or precedes one.
    pub(super) fn is_past(&self) -> Vec<bool> {
        let mut is_past = vec![false; self.range.len()];
        for node in self.past.iter().cloned().flatten() {
            is_past[(self.timeline.places[node as usize] - self.range.start) as usize] = true;
        }
        is_past
    }

    /// The predecessors of a step in the view, or [`NONE`].
    pub(super) fn predecessors(&self, place: u32, is_own: bool) -> [u32; 2] {
        let step = self.timeline.step(place);
        [step.previous, if self.graph.is_causal || is_own { step.cause } else { NONE }]
    }

    fn node(&self, place: u32) -> Node {
        Node(self.timeline.step(place).node)
    }

    /// The source of a read of the process, unless the graph has it already.
    fn own_cause(&self, read: u32) -> Option<Node> {
        let cause = self.timeline.step(read).cause;
        (!self.graph.is_causal && self.range.contains(&cause)).then(|| self.node(cause))
    }

    fn reorder(&mut self, range: Range<u32>) -> bool {
        self.range = range;
        self.waits.clear();
        self.past.clear();
        self.placed.clear();

        // Processes that live as long as the history mostly have all of it in their past, if one of them has.
        let most = self.timeline.len() as usize / 4 * 3;
        self.has_all_counts = self.range.len() > most && self.last_long_past > most;
        if self.has_all_counts {
            self.subtract_the_future();
        } else {
            self.count_successors();
        }
        if self.range.len() > most {
            self.last_long_past = total(&self.past);
        }

        (0..self.reads.len()).rev().all(|at| self.place_read(self.reads[at]))
            && total(&self.placed) == total(&self.past)
    }

    /// Prepares for the next window. If all steps were placed, the counters have gone back by themselves.
    fn reset(&mut self, is_ordered: bool) {
        if self.reads.len() > self.holds.len() {
            self.holds.fill(None);
        } else {
            self.reads.iter().for_each(|&read| self.holds[self.timeline.step(read).key as usize] = None);
        }

        if self.has_all_counts {
            self.successors[..self.timeline.len() as usize].fill(0);
            self.successors[self.timeline.len() as usize..].fill(1);
        } else if !is_ordered {
            for node in self.past.iter().cloned().flatten().map(Node) {
                self.successors[node.index()] = 0;
                self.successors[self.graph.links[node.index()].cause.index()] = 0;
            }
            self.successors[self.timeline.len() as usize..].fill(1);
        }
    }

    /// Does the same as [`count_successors`](Self::count_successors), starting from the counts of the whole
    /// graph. That is quicker if little comes after the reads. The counters of nodes before the window may
    /// end up greater, but those are never placed.
    fn subtract_the_future(&mut self) {
        let totals = self.graph.totals();
        self.successors.copy_from_slice(&totals.successors);
        for at in 0..self.reads.len() {
            for node in self.own_cause(self.reads[at]).into_iter().chain([self.node(self.reads[at])]) {
                self.successors[node.index()] += 1;
            }
        }

        // No key is held yet, so this places exactly the steps that precede no read.
        let range = self.range.clone();
        self.range.end = self.timeline.len();
        self.pending.extend(totals.sinks.iter().filter(|node| self.successors[node.index()] == 0));
        self.place_free_steps();
        self.placed.clear();
        self.range = range;

        for chain in &totals.chains {
            let nodes = chain.start as usize..chain.end as usize;
            let before =
                self.timeline.places[nodes.clone()].partition_point(|&place| place < self.range.start);
            let left = self.successors[nodes][before..].partition_point(|&successors| successors > 0);
            let first = chain.start + before as u32;
            self.past.push(first..first + left as u32);
        }
    }

    /// Finds the past of the reads, and counts the successors in it.
    fn count_successors(&mut self) {
        for at in (0..self.reads.len()).rev() {
            for node in self.own_cause(self.reads[at]).into_iter().chain([self.node(self.reads[at])]) {
                if count(&mut self.successors[node.index()]) {
                    self.pending.push(node);
                }
            }
            while let Some(node) = self.next_pending() {
                self.count_chain(node);
            }
        }
    }

    /// Adds a step to the past, and those before it in its chain that are new.
    #[inline]
    fn count_chain(&mut self, last: Node) {
        let (links, successors) = (&self.graph.links[..], &mut self.successors[..]);
        let (range, mut node) = (self.range.clone(), last);

        loop {
            let link = links[node.index()];
            if count(&mut successors[link.cause.index()]) {
                self.pending.push(link.cause);
            }
            if !range.contains(&link.previous) || !count(&mut successors[node.index() - 1]) {
                return self.past.push(node.0..last.0 + 1);
            }
            node = Node(node.0 - 1);
        }
    }

    /// Skips the causes that lie before the window.
    #[inline]
    fn next_pending(&mut self) -> Option<Node> {
        std::iter::from_fn(|| self.pending.pop())
            .find(|node| self.timeline.places[node.index()] >= self.range.start)
    }

    /// Places the next read of the process, if it is free and its key is not held for another version.
    fn place_read(&mut self, read: u32) -> bool {
        assert!(self.pending.is_empty(), "a read is placed only when nothing else can be");
        let (step, node) = (self.timeline.step(read), self.node(read));
        if self.successors[node.index()] > 1 {
            return false;
        }

        let hold =
            self.holds[step.key as usize].get_or_insert(Hold { read, version: step.source, last_wait: None });
        if hold.version != step.source {
            self.waits.push(Wait { place: read, held_by: hold.read, previous: None });
            return false;
        }

        // The read is freed last, and so placed first.
        for freed in self.own_cause(read).into_iter().chain([node]) {
            if release(&mut self.successors[freed.index()]) {
                self.pending.push(freed);
            }
        }
        self.place_free_steps();
        true
    }

    fn place_free_steps(&mut self) {
        while let Some(node) = self.next_pending() {
            if let Some((write, hold)) = self.place_chain(node) {
                self.meet_hold(write, hold);
            }
        }
    }

    /// Places a free step, and those before it in its chain that become free. It stops at a write whose key is held.
    #[inline]
    fn place_chain(&mut self, last: Node) -> Option<(Node, Hold)> {
        let (links, holds, successors) = (&self.graph.links[..], &self.holds[..], &mut self.successors[..]);
        let (range, mut node) = (self.range.clone(), last);

        loop {
            let link = links[node.index()];
            if let Some(hold) = holds[link.key as usize] {
                self.placed.push(node.0 + 1..last.0 + 1);
                return Some((node, hold));
            }

            if release(&mut successors[link.cause.index()]) {
                self.pending.push(link.cause);
            }
            if !range.contains(&link.previous) || !release(&mut successors[node.index() - 1]) {
                self.placed.push(node.0..last.0 + 1);
                return None;
            }
            node = Node(node.0 - 1);
        }
    }

    /// A free write ends the hold if it is the read's source. Otherwise it waits for that.
    fn meet_hold(&mut self, write: Node, hold: Hold) {
        let (place, key) =
            (self.timeline.places[write.index()], self.graph.links[write.index()].key as usize);

        if hold.version == place {
            self.holds[key] = None;
            let mut next = hold.last_wait;
            while let Some(wait) = next.map(|id| self.waits[id.0 as usize]) {
                self.pending.push(self.node(wait.place));
                next = wait.previous;
            }
            self.pending.push(write);
        } else {
            self.holds[key] = Some(Hold { last_wait: Some(WaitId(self.waits.len() as u32)), ..hold });
            self.waits.push(Wait { place, held_by: hold.read, previous: hold.last_wait });
        }
    }
}

fn total(pieces: &[Range<u32>]) -> usize {
    pieces.iter().map(Range::len).sum()
}

/// Counts a successor. Returns whether it is the first.
#[inline]
fn count(successors: &mut u32) -> bool {
    *successors += 1;
    *successors == 1
}

/// Notes that a successor is placed. Returns whether it was the last.
#[inline]
fn release(successors: &mut u32) -> bool {
    *successors -= 1;
    *successors == 0
}
