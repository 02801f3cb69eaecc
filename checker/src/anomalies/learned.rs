//! Reads that miss a write of which their session has learned through other writes.
//!
//! # Algorithm
//! A read is a *suspect* if some newer write is in a layer of the [`Graph`] no later than that of the session's previous read. The
//! layers between the two are its *window*. Suspects with the same newer writes are one *target*. A sweep over a window labels the
//! writes with one word, and joins the labels along the edges. The word has a bit for each of 64 targets whose windows overlap. Where
//! it is cheaper, the word is the highest rank in one group, which answers all targets of that group. A source whose newer
//! writes are scattered over several ranges is one target with one bit, however many processes have read it.
//!
//! # Why it is correct
//! No edge leads to an earlier layer. So every path from a newer write to the previous read lies within the window.
//!
//! # Complexity
//! O(n log n + n min(g, t / 64)) for g groups, if at most t windows of targets overlap. That depends on how far reads lag, and not on
//! the number of sessions. No log-linear bound is known for all histories, because the counts can reveal a triangle in a graph.

use super::Marks;
use super::accesses::Accesses;
use super::graph::{Edges, Graph};
use super::ranking::Ranking;
use crate::limits::{Meter, Stop};
use crate::problem::reads_from::NONE;
use std::cell::OnceCell;
use std::ops::{BitOr, Range};
use tribunal_base::sort::Sort;
use tribunal_history::anomalies::AnomalyKind::{Causal, MonotonicReads, MonotonicWrites, WritesFollowReads};

/// The targets of one sweep.
const BITS: usize = u64::BITS as usize;

/// Windows up to this length count as equally long.
const SHORT: usize = 1 << 9;

/// What all sweeps for one ranking share.
pub(super) struct Learned<'a> {
    accesses: &'a Accesses<'a>,
    graph: &'a Graph,
    ranking: &'a Ranking,
    /// For each rank, the first layer with a write of that rank or a later one of its group.
    first_layers: Vec<u32>,
    /// Most histories have no suspects, and so need no nodes.
    nodes: OnceCell<Vec<Node>>,
}

impl<'a> Learned<'a> {
    pub(super) fn new(accesses: &'a Accesses<'a>, graph: &'a Graph, ranking: &'a Ranking) -> Self {
        let first_layers = ranking.suffix_minima(NONE, |write| graph.layers[write as usize]);
        Self { accesses, graph, ranking, first_layers, nodes: OnceCell::new() }
    }

    /// Marks the reads whose newer writes are one range of ranks.
    pub(super) fn mark(&self, marks: &mut Marks, meter: &Meter) -> Result<(), Stop> {
        let Self { accesses, graph, ranking, first_layers, .. } = self;
        let suspect = |&read: &u32| {
            let rank = ranking.first_newer(read)?;
            let is_suspect = first_layers[rank as usize] <= graph.layer_before(read)?;
            (is_suspect && !ranking.is_scattered(read)).then_some((rank, read))
        };
        let mut suspects = Vec::from_iter(accesses.reads.iter().filter_map(suspect));
        if suspects.is_empty() {
            return Ok(());
        }
        suspects.sort_by_rank();

        let mut targets = Vec::new();
        for suspects in suspects.chunk_by(|a, b| a.0 == b.0) {
            let rank = suspects[0].0;
            let last = suspects.iter().filter_map(|&(_, read)| graph.layer_before(read)).max().unwrap_or(0);
            let window = graph.order.range(first_layers[rank as usize]).start..graph.order.range(last).end;
            targets.push(Target { rank, group: ranking.group(rank), window, suspects });
        }

        let mut sweeper = self.sweeper(marks, meter);
        let mut rest = Vec::new();
        for group in targets.chunk_by(|a, b| a.group == b.group) {
            let length: u64 = group.iter().map(|target| target.window.len() as u64).sum();
            // The windows of a batch overlap only in part, so its sweep is about twice as long as one of them.
            if 2 * length / BITS as u64 > span(group).len() as u64 {
                sweeper.by_rank(group)?;
            } else {
                rest.extend_from_slice(group);
            }
        }
        sweeper.by_bits(&mut rest, ranking.group_count())
    }

    /// The same for the reads whose newer writes are scattered. It also finds their anomalies of monotonic-reads.
    pub(super) fn mark_scattered(&self, marks: &mut Marks, meter: &Meter) -> Result<(), Stop> {
        let Self { graph, ranking, first_layers, .. } = self;
        let targets = ranking.scattered.iter().filter_map(|scattered| {
            let first = scattered.newer.iter().map(|range| first_layers[range.start as usize]).min()?;
            let is_suspect = |&read: &u32| graph.layer_before(read) >= Some(first);
            let suspects = Vec::from_iter(scattered.reads.iter().copied().filter(is_suspect));

            let last = suspects.iter().filter_map(|&read| graph.layer_before(read)).max()?;
            let window = graph.order.range(first).start..graph.order.range(last).end;
            Some(ScatteredTarget { newer: &scattered.newer, window, suspects })
        });

        let mut targets = Vec::from_iter(targets);
        if targets.is_empty() {
            return Ok(());
        }
        targets.sort_by_rank_of(|target| batch_order(&target.window));

        let mut sweeper = self.sweeper(marks, meter);
        let mut rest = &targets[..];
        while !rest.is_empty() {
            let (length, window) = next_batch(rest.iter().map(|target| &target.window));
            sweeper.by_ranges(&rest[..length], &window)?;
            rest = &rest[length..];
        }
        Ok(())
    }

    fn sweeper<'s>(&'s self, marks: &'s mut Marks, meter: &'s Meter) -> Sweeper<'s> {
        let nodes = self.nodes.get_or_init(|| nodes(self.accesses, self.graph, self.ranking));
        Sweeper { graph: self.graph, nodes, labels: Vec::new(), marks, meter }
    }
}

/// The suspects for which the writes in some disjoint ranges of ranks are newer.
struct ScatteredTarget<'a> {
    newer: &'a [Range<u32>],
    window: Range<usize>,
    suspects: Vec<u32>,
}

/// The suspects for which the writes from one rank on are newer.
#[derive(Clone)]
struct Target<'a> {
    rank: u32,
    group: usize,
    /// Positions in the order of the graph.
    window: Range<usize>,
    /// Each with that rank.
    suspects: &'a [(u32, u32)],
}

/// The least window that contains those of the targets.
fn span(targets: &[Target<'_>]) -> Range<usize> {
    let windows = targets.iter().map(|target| target.window.clone());
    windows.reduce(|a, b| a.start.min(b.start)..a.end.max(b.end)).unwrap_or_default()
}

/// Windows are sorted by their length first, because one long window in each batch would make all sweeps long.
fn batch_order(window: &Range<usize>) -> (u8, u32) {
    (window.len().max(SHORT).ilog2() as u8 / 2, window.start as u32)
}

/// How many of the first windows share a sweep, because they leave no gap, and the window of that sweep.
fn next_batch<'a>(mut windows: impl Iterator<Item = &'a Range<usize>>) -> (usize, Range<usize>) {
    let (mut length, mut span) = (1, windows.next().cloned().unwrap_or_default());
    while let Some(window) = windows.next().filter(|window| length < BITS && span.contains(&window.start)) {
        span.end = span.end.max(window.end);
        length += 1;
    }
    (length, span)
}

/// An access at its position in the order of the graph.
struct Node {
    /// As positions.
    edges: Edges,
    is_write: bool,
    /// Both [`NONE`] unless it is a write with a rank.
    rank: u32,
    group: u32,
}

fn nodes(accesses: &Accesses<'_>, graph: &Graph, ranking: &Ranking) -> Vec<Node> {
    let position = |access: u32| graph.positions.get(access as usize).copied().unwrap_or(NONE);
    let node = |&access: &u32| {
        let Edges { read, write } = graph.edges[access as usize];
        let is_write = accesses.is_write(access);
        let rank = ranking.rank(access).filter(|_| is_write);
        Node {
            edges: Edges { read: position(read), write: position(write) },
            is_write,
            rank: rank.unwrap_or(NONE),
            group: rank.map_or(NONE, |rank| ranking.group(rank) as u32),
        }
    };
    graph.order.items().iter().map(node).collect()
}

/// The joined labels of four sets of writes. A read has the sets of all writes that its session has read so far.
#[derive(Clone, Copy, Default)]
struct Labels {
    /// The write itself.
    own: u64,
    /// What its session had written before it.
    written: u64,
    /// What its session had read before it.
    seen: u64,
    /// Its causal past, with itself.
    past: u64,
}

struct Sweeper<'a> {
    graph: &'a Graph,
    nodes: &'a [Node],
    /// For each position of the current window.
    labels: Vec<Labels>,
    marks: &'a mut Marks,
    meter: &'a Meter,
}

impl Sweeper<'_> {
    /// Answers the targets of one group.
    fn by_rank(&mut self, targets: &[Target<'_>]) -> Result<(), Stop> {
        let (window, group) = (span(targets), targets[0].group as u32);
        let label = |node: &Node| if node.group == group { u64::from(node.rank) + 1 } else { 0 };
        self.sweep(&window, label, u64::max)?;

        for target in targets {
            self.answer(target, window.start, |label| label > u64::from(target.rank));
        }
        Ok(())
    }

    /// Answers any targets, in batches.
    fn by_bits(&mut self, mut targets: &mut [Target<'_>], groups: usize) -> Result<(), Stop> {
        targets.sort_by_rank_of(|target| batch_order(&target.window));

        // The bits of each group's targets in the batch, and their ranks.
        let (mut bits, mut ranks) = (vec![0_u64; groups], [0; BITS]);
        while !targets.is_empty() {
            let (length, window) = next_batch(targets.iter().map(|target| &target.window));
            let (batch, rest) = targets.split_at_mut(length);
            targets = rest;

            batch.sort_by_rank_of(|target| target.rank);
            for (bit, target) in batch.iter().enumerate() {
                bits[target.group] |= 1 << bit;
                ranks[bit] = target.rank;
            }

            let label = |node: &Node| match bits.get(node.group as usize) {
                None | Some(0) => 0,
                Some(bits) => {
                    let older = ranks[..batch.len()].partition_point(|&rank| rank <= node.rank);
                    bits & !u64::MAX.checked_shl(older as u32).unwrap_or(0)
                }
            };
            self.sweep(&window, label, u64::bitor)?;

            for (bit, target) in batch.iter().enumerate() {
                self.answer(target, window.start, |label| label & 1 << bit != 0);
                bits[target.group] = 0;
            }
        }
        Ok(())
    }

    /// Answers one batch of scattered targets.
    fn by_ranges(&mut self, batch: &[ScatteredTarget<'_>], window: &Range<usize>) -> Result<(), Stop> {
        // A target's bit flips at both ends of each of its ranges.
        let mut flips = Vec::new();
        for (bit, target) in (0_u32..).zip(batch) {
            flips.extend(target.newer.iter().flat_map(|range| [(range.start, bit), (range.end, bit)]));
        }
        flips.sort_by_rank();

        let mut bits_after = vec![0_u64];
        for (done, &(_, bit)) in flips.iter().enumerate() {
            bits_after.push(bits_after[done] ^ (1 << bit));
        }
        let label = |node: &Node| bits_after[flips.partition_point(|&(rank, _)| rank <= node.rank)];
        self.sweep(window, label, u64::bitor)?;

        for (bit, target) in batch.iter().enumerate() {
            for &read in &target.suspects {
                self.answer_read(read, window.start, |label| label & 1 << bit != 0);
            }
        }
        Ok(())
    }

    /// Computes the labels of a window.
    fn sweep(
        &mut self,
        window: &Range<usize>,
        label: impl Fn(&Node) -> u64,
        join: impl Fn(u64, u64) -> u64,
    ) -> Result<(), Stop> {
        self.meter.spend(window.len())?;
        let Self { graph, nodes, labels, .. } = self;
        labels.clear();
        labels.resize(window.len(), Labels::default());

        let pass = |labels: &mut [Labels], positions: Range<usize>| {
            for position in positions {
                let node = &nodes[position];
                let of = |other: u32| labels.get((other as usize).wrapping_sub(window.start)).copied();
                let (read, write) =
                    (of(node.edges.read).unwrap_or_default(), of(node.edges.write).unwrap_or_default());

                let past = join(read.past, write.past);
                labels[position - window.start] = if node.is_write {
                    let own = label(node);
                    Labels {
                        own,
                        written: join(write.written, write.own),
                        seen: read.own,
                        past: join(past, own),
                    }
                } else {
                    Labels {
                        own: join(read.own, write.own),
                        written: join(read.written, write.written),
                        seen: join(read.seen, write.seen),
                        past,
                    }
                };
            }
        };

        let mut done = window.start;
        let cycles = &graph.cycles[graph.cycles.partition_point(|cycle| cycle.start < window.start)..];
        for cycle in cycles.iter().take_while(|cycle| cycle.start < window.end) {
            // A source may come after its read here. A session guarantee follows at most two such edges, each in one more pass.
            for positions in [done..cycle.end, cycle.clone(), cycle.clone()] {
                pass(labels, positions);
            }
            done = cycle.end;

            let members = &mut labels[cycle.start - window.start..cycle.end - window.start];
            let past = members.iter().map(|member| member.past).fold(0, &join);
            members.iter_mut().for_each(|member| member.past = past);
        }
        pass(labels, done..window.end);
        Ok(())
    }

    /// Marks the suspects of a target, after a sweep from `start`.
    fn answer(&mut self, target: &Target<'_>, start: usize, has_newer: impl Fn(u64) -> bool) {
        for &(_, read) in target.suspects {
            self.answer_read(read, start, &has_newer);
        }
    }

    fn answer_read(&mut self, read: u32, start: usize, has_newer: impl Fn(u64) -> bool) {
        let previous = self.graph.edges[read as usize].read;
        let learned = self.labels[self.graph.positions[previous as usize] as usize - start];

        self.marks.set_if(read, MonotonicReads, has_newer(learned.own));
        self.marks.set_if(read, MonotonicWrites, has_newer(learned.written));
        self.marks.set_if(read, WritesFollowReads, has_newer(learned.seen));
        self.marks.set_if(read, Causal, has_newer(learned.past));
    }
}
