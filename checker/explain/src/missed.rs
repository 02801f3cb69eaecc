//! Which read a cycle is blamed on. If the others are right, that one is wrong.

use crate::explanation::in_time;
use crate::subject::SHOWN;
use tribunal_checker::certificate::rules::{FROM_READ, OVERWRITTEN, READS_INITIAL, READS_OLDER};
use tribunal_checker::certificate::{Edge, Why};
use tribunal_checker::history::{History, OpId, Outcome};
use tribunal_claims::{At, Dependency, Evidence};

/// A write that a read should have seen.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Missed {
    pub(crate) read: OpId,
    pub(crate) write: OpId,
}

impl Missed {
    /// The read from which an order is derived, and the write that it did not return.
    pub(crate) fn of(edge: &Edge) -> Option<Self> {
        let (read, write) = match &edge.why {
            Why::Derived { rule: OVERWRITTEN, because } => (*because.last()?, edge.from),
            Why::Derived { rule: FROM_READ | READS_INITIAL | READS_OLDER, .. } => (edge.from, edge.to),
            _ => return None,
        };
        Some(Self { read, write })
    }
}

/// The operations that edges name, in the order of the diagram.
pub(crate) fn named<'a>(history: &History, edges: impl IntoIterator<Item = &'a Edge>) -> Vec<OpId> {
    let mut named: Vec<OpId> = edges.into_iter().flat_map(Edge::named).collect();
    named.sort_unstable();
    named.dedup();

    // Without times, the layout of a diagram takes cubic time. So many operations are not drawn anyway.
    if history.is_timed() || named.len() <= 4 * SHOWN { in_time(history, &named) } else { named }
}

/// The position of the edge to blame, and its read. `named` are the operations of the cycle and its lemmas.
pub(crate) fn blamed(edges: &[Edge], named: &[OpId]) -> Option<(usize, OpId)> {
    let place = |op: OpId| named.iter().position(|&other| other == op);

    // Of several reads, people expect the one that goes against the clock, and then the last one.
    let reads = edges.iter().enumerate().filter_map(|(at, edge)| Some((at, Missed::of(edge)?.read)));
    let missing = reads.max_by_key(|&(at, read)| (place(edges[at].from) > place(edges[at].to), place(read)));

    let early = edges.iter().enumerate().filter(|(_, edge)| edge.why == Why::ReadsFrom);
    missing.or_else(|| early.map(|(at, edge)| (at, edge.to)).min_by_key(|&(_, read)| place(read)))
}

/// The step of a transaction to blame: the last read that missed a write, or else the last one that the evidence rests on.
pub(crate) fn blamed_step(history: &History, evidence: &Evidence) -> Option<At> {
    let place = |at: At| (history.start(at.operation), at);

    match evidence {
        Evidence::Read { read, .. } => Some(read.at()),
        Evidence::Count { count, .. } => Some(*count),
        Evidence::Cycle(_) | Evidence::Cases { .. } => {
            let cited = evidence.cycles().into_iter().flatten().filter_map(|edge| match edge.why {
                Dependency::Rw { read, .. } => Some((2, read.at())),
                Dependency::Wr { read, .. } => Some((1, read.at())),
                Dependency::Ww { later, .. } => Some((0, later.at())),
                Dependency::Session | Dependency::RealTime => None,
            });
            cited.max_by_key(|&(rank, at)| (rank, place(at))).map(|cited| cited.1)
        }
        Evidence::Search(named) => {
            let committed = named.iter().filter(|&&op| history.outcome(op) == Outcome::Ok);
            let steps = committed.flat_map(|&op| At::each(history, op));
            steps.max_by_key(|&(at, step)| (step.function.returns_value(), place(at))).map(|step| step.0)
        }
    }
}
