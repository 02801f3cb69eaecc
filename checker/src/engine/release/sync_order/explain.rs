//! Finds the operations that show that no order of the synchronisation operations explains the reads.
//!
//! Every forced order was found in a round, from those of earlier rounds. We work backwards from the contradiction. The clocks of
//! a round are computed again from the edges before it. They show why each order in question holds, which raises questions about
//! edges of earlier rounds. The operations visited on the way are enough to derive the contradiction again, because rules never
//! need the absence of an operation.
//!
//! Complexity: the rounds once more, and for each order that is asked about a pass over the history.

use super::Saturation;
use super::arbitration::{Arbitration, Conflict};
use super::forced::{Edge, Forced, Reason};
use super::known::{Known, known};
use super::syncs::last_below;
use crate::limits::Stop;
use crate::model::Model;
use crate::problem::reads_from::{INITIAL, Kind, NONE, Registers, UNKNOWN, clocks_of_keys, short_path};
use rustc_hash::{FxHashMap, FxHashSet};
use std::collections::{BTreeMap, BTreeSet};
use tribunal_base::csr::Csr;
use tribunal_base::sort::Sort;

/// Why there is no order of the synchronisation operations.
pub(super) enum Contradiction {
    /// A process acquires a lock that it holds.
    Again((u32, u32)),
    /// Forced orders of synchronisation operations form a cycle.
    Order(Vec<u32>),
    /// What happens before for certain, by the edges before this round, contradicts what was read.
    Reads { conflict: Conflict, round: usize },
}

/// The nodes from which the contradiction follows.
///
/// # Errors
/// If a limit is reached.
pub(super) fn explain(
    case: &Saturation<'_>,
    contradiction: Contradiction,
    edges: &[Edge],
) -> Result<Vec<u32>, Stop> {
    let mut inquiry = Inquiry { case, edges, met: FxHashSet::default(), asked: BTreeMap::new() };
    let mut seen = FxHashSet::default();
    match contradiction {
        Contradiction::Again((first, second)) => inquiry.met.extend([first, second]),
        Contradiction::Order(cycle) => {
            for (at, &from) in cycle.iter().enumerate() {
                inquiry.meet(from);
                inquiry.ask(from, cycle[(at + 1) % cycle.len()], usize::MAX);
            }
        }
        Contradiction::Reads { conflict, round } => {
            if let Some(then) = Then::new(case, edges, round)? {
                inquiry.conflict(&then, &conflict);
            }
        }
    }
    while let Some((round, asked)) = inquiry.asked.pop_last() {
        case.meter.check()?;
        let new: Vec<usize> = asked.into_iter().filter(|&edge| seen.insert(edge)).collect();
        if let Some(then) = Then::new(case, edges, round)? {
            for edge in new {
                case.meter.check()?;
                inquiry.edge(&then, &edges[edge]);
            }
        }
    }
    let mut nodes: Vec<u32> = inquiry.met.into_iter().collect();
    nodes.sort_by_rank();
    Ok(nodes)
}

/// What was known in a round.
struct Then {
    round: usize,
    order: Forced,
    known: Known,
    /// The orders of writes that were forced, by their targets.
    before: Option<Csr>,
    /// The edges of earlier rounds, by their targets.
    into: FxHashMap<u32, Vec<usize>>,
}

impl Then {
    /// `None` in round 0, which needs no reasons.
    fn new(case: &Saturation<'_>, edges: &[Edge], round: usize) -> Result<Option<Self>, Stop> {
        let Saturation { scope, registers, readers, syncs, meter, .. } = *case;
        let earlier: Vec<Edge> = edges.iter().filter(|edge| edge.round < round).copied().collect();
        let Ok(order) = Forced::new(scope, registers, syncs, &earlier, meter)? else { return Ok(None) };
        let known = known(scope, registers, syncs, &order, meter)?;
        let arbitration = Arbitration::new(registers, readers, &known.before, meter)?;
        let before = arbitration.ok().map(|arbitration| Csr::incoming(registers.len(), &arbitration.edges));
        let mut into: FxHashMap<u32, Vec<usize>> = FxHashMap::default();
        for (at, edge) in edges.iter().enumerate().filter(|(_, edge)| edge.round < round) {
            into.entry(edge.to).or_default().push(at);
        }
        Ok(Some(Self { round, order, known, before, into }))
    }
}

struct Inquiry<'a> {
    case: &'a Saturation<'a>,
    edges: &'a [Edge],
    met: FxHashSet<u32>,
    /// Edges that still need an explanation, by round.
    asked: BTreeMap<usize, BTreeSet<usize>>,
}

impl Inquiry<'_> {
    /// Adds a node, and the other end of its hold.
    fn meet(&mut self, node: u32) {
        let Saturation { registers, syncs, .. } = *self.case;
        if self.met.insert(node)
            && registers.kind(node) == Kind::Sync
            && let Some(partner) = syncs.partner(syncs.rank(node))
        {
            self.met.insert(partner);
        }
    }

    /// Asks about the edge between two synchronisation operations, if it is from an earlier round.
    fn ask(&mut self, from: u32, to: u32, before: usize) {
        let is = |edge: &Edge| edge.from == from && edge.to == to && edge.round < before;
        if let Some(at) = self.edges.iter().position(is) {
            self.asked.entry(self.edges[at].round).or_default().insert(at);
        }
    }

    fn conflict(&mut self, then: &Then, conflict: &Conflict) {
        match *conflict {
            Conflict::Future { read } => {
                self.happens(then, read, self.case.registers.source(read));
            }
            Conflict::Initial { read, write } => self.happens(then, write, read),
            Conflict::Cycle(ref writes) => {
                for (at, &from) in writes.iter().enumerate() {
                    self.arbitrated(then, from, writes[(at + 1) % writes.len()]);
                }
            }
        }
    }

    fn edge(&mut self, then: &Then, edge: &Edge) {
        self.meet(edge.from);
        self.meet(edge.to);
        match edge.reason {
            Reason::Unreleased => {}
            Reason::Exclusion { acquire, before } => {
                self.meet(acquire);
                self.ordered(then, acquire, before);
            }
            Reason::Limit { take, give } => {
                self.meet(take);
                self.meet(give);
                self.limit(then, take, give);
            }
        }
    }

    /// Why one synchronisation operation comes before another.
    fn ordered(&mut self, then: &Then, from: u32, to: u32) {
        let Saturation { scope, registers, syncs, .. } = *self.case;
        self.meet(from);
        self.meet(to);
        let timed = scope.history.is_timed();
        let path = short_path(&registers.chains, from, to, |node, sources| {
            if registers.kind(node) != Kind::Sync {
                return;
            }
            sources.extend(then.into.get(&node).into_iter().flatten().map(|&edge| self.edges[edge].from));
            if timed {
                let start = scope.history.start(registers.op(node));
                sources.extend((0..registers.chains.len()).filter_map(|chain| {
                    let nodes = &syncs.nodes[syncs.ranks(&registers.chains, chain)];
                    let over = |&other: &u32| scope.history.end(registers.op(other)) < start;
                    nodes.partition_point(over).checked_sub(1).map(|last| nodes[last])
                }));
            }
        });
        for pair in path.unwrap_or_default().windows(2) {
            self.meet(pair[0]);
            self.meet(pair[1]);
            self.ask(pair[0], pair[1], then.round);
        }
    }

    /// Why one operation on a key happens before another, or is before it in its process.
    fn happens(&mut self, then: &Then, a: u32, b: u32) {
        let Saturation { scope, registers, syncs, .. } = *self.case;
        let chains = &registers.chains;
        self.met.extend([a, b]);
        if chains.ordered(a, b) {
            return;
        }
        let goal = chains.of(a);
        let through = clocks_of_keys(scope.history, scope.model)[registers.key(b) as usize];
        let mut chain = chains.of(b);
        loop {
            let hears = |&rank: &usize| {
                let row = then.known.row_of_rank[rank] as usize * then.known.before.width;
                syncs.roles[rank].is_some_and(|role| role.takes && role.through == through)
                    && then.known.before.rows[row + goal] > a
            };
            let Some(rank) = syncs.ranks(chains, chain).find(hears) else { return };
            let (take, bounds) = (syncs.nodes[rank], then.order.before(rank));
            let place = syncs.roles[rank].map_or(NONE, |role| role.place);
            if scope.model == Model::Weak {
                let giver = syncs.gives.of(place).find(|gives| gives.0 == goal);
                let give = giver.and_then(|(_, gives)| gives.iter().find(|&&give| give > a));
                give.into_iter().for_each(|&give| self.ordered(then, give, take));
                return;
            }
            let told = |&(from, give): &(usize, u32)| {
                let row = then.known.row_of_rank[syncs.rank(give)] as usize * then.known.before.width;
                from == goal && give > a || then.known.before.rows[row + goal] > a
            };
            let gives = syncs.gives.of(place).filter(|gives| gives.0 != chain);
            let last = gives.filter_map(|(from, gives)| Some((from, last_below(gives, bounds[from])?)));
            let Some((from, give)) = last.into_iter().find(told) else { return };
            self.ordered(then, give, take);
            if from == goal && give > a {
                return;
            }
            chain = from;
        }
    }

    /// Why the order of writes has this one before that one.
    fn arbitrated(&mut self, then: &Then, from: u32, to: u32) {
        let Saturation { registers, readers, .. } = *self.case;
        let (before, chains) = (&then.known.before, &registers.chains);
        self.met.extend([from, to]);
        if before.holds(chains, from, to) {
            self.happens(then, from, to);
        } else if registers.source(to) != from && !registers.is_older(from, to) {
            let read = readers.of(to).iter().find(|&&read| read != from && before.holds(chains, from, read));
            read.into_iter().for_each(|&read| self.happens(then, from, read));
        }
    }

    /// Why the operations before `give` in its process must not be before the operations after `take`.
    fn limit(&mut self, then: &Then, take: u32, give: u32) {
        let Saturation { scope, registers, readers, syncs, .. } = *self.case;
        let chains = &registers.chains;
        let given = chains.range(chains.of(give)).start..give;
        let (clocks, role) = (clocks_of_keys(scope.history, scope.model), syncs.roles[syncs.rank(take)]);
        let hears = |node: &u32| {
            registers.kind(*node) != Kind::Sync
                && role.is_some_and(|role| clocks[registers.key(*node) as usize] == role.through)
        };
        let Some(before) = &then.before else { return };
        let next = towards(registers, before, given.clone());
        let mut best: Option<Vec<u32>> = None;
        for node in (take..chains.range(chains.of(take)).end).filter(hears) {
            let source = registers.source(node);
            let mut writes = given.clone().filter(|&write| {
                registers.kind(write).writes() && registers.key(write) == registers.key(node)
            });
            let simple = match source {
                INITIAL => writes.next(),
                _ => readers.of(node).iter().copied().find(|read| given.contains(read)),
            };
            if let Some(other) = simple {
                self.met.extend([node, other]);
                return;
            }
            for start in [source, node] {
                if start >= UNKNOWN || !next.contains_key(&start) {
                    continue;
                }
                let mut way = vec![node, start];
                if given.contains(&start) {
                    let Some(later) = writes.find(|&write| write > start) else { continue };
                    way.push(later);
                } else {
                    let mut at = start;
                    while next[&at] != at {
                        at = next[&at];
                        way.push(at);
                    }
                }
                if best.as_ref().is_none_or(|best| way.len() < best.len()) {
                    best = Some(way);
                }
            }
        }
        if let Some(way) = best {
            self.met.insert(way[0]);
            for pair in way[1..].windows(2) {
                self.arbitrated(then, pair[0], pair[1]);
            }
        }
    }
}

/// For each write that must come before one of these nodes, the next write on a shortest path there. These nodes map to
/// themselves.
fn towards(registers: &Registers, before: &Csr, nodes: std::ops::Range<u32>) -> FxHashMap<u32, u32> {
    let mut layer: Vec<u32> = nodes.filter(|&node| registers.kind(node).writes()).collect();
    let mut next: FxHashMap<u32, u32> = layer.iter().map(|&write| (write, write)).collect();
    let mut at = 0;
    while let Some(&write) = layer.get(at) {
        at += 1;
        for &earlier in before.of(write) {
            next.entry(earlier).or_insert_with(|| {
                layer.push(earlier);
                write
            });
        }
    }
    next
}
