//! The least visible sets as a graph. Each node is a set of writes, and an edge says that one set is a part of another.

use super::Session;
use crate::certificate::verify::fault::{Fault, refuted};
use crate::certificate::verify::flow::{Flow, Mark};
use crate::certificate::verify::orders::processes;
use crate::history::{OpId, ProcessId};
use crate::model::Guarantees;

#[derive(Clone, Copy)]
enum Set {
    /// What a read sees.
    Seen(OpId),
    /// A write, and what is visible wherever it is.
    Carried(OpId),
    /// The union of those sets over the `ok` reads, or the `ok` writes, in a prefix of a process.
    Prefix,
}

#[derive(Default)]
struct Graph {
    sets: Vec<Set>,
    edges: Vec<(usize, usize)>,
    /// The prefixes of each process's reads with their sources, and those of its writes. A write becomes visible to others than its own
    /// readers only through one of them, or through an `info` cas, which hides it.
    lanes: Vec<Vec<Mark>>,
    /// The source of each read.
    limits: Vec<Mark>,
}

/// A read that must see a later write than its source. Refutes the witness if the graph has a cycle, or if a write comes too early in
/// the arbitration.
pub(in crate::certificate::verify) fn stale_read(
    session: &Session<'_>,
    arbitration: &[OpId],
) -> Result<Option<OpId>, Fault> {
    let history = session.case.history;

    // The node of a write is its place in the arbitration.
    let mut graph =
        Graph { sets: arbitration.iter().copied().map(Set::Carried).collect(), ..Graph::default() };
    processes(history).for_each(|process| graph.add_process(session, process));
    let Graph { sets, edges, lanes, limits } = graph;

    let time = |node: usize| match sets[node] {
        Set::Carried(write) if history.is_timed() => history.start(write),
        Set::Carried(_) => node as i64,
        Set::Seen(_) | Set::Prefix => i64::MIN,
    };
    let Some(flow) = Flow::new(sets.len(), &edges, &time) else {
        return refuted("what some operations must have seen has a cycle");
    };
    drop(edges);

    writes_follow_what_they_carry(session, &sets, &flow)?;
    let Some((_, limit)) = flow.exceeded(&lanes, &limits) else { return Ok(None) };
    let Set::Seen(read) = sets[limit.node] else { unreachable!("only reads have limits") };
    Ok(Some(read))
}

fn writes_follow_what_they_carry(session: &Session<'_>, sets: &[Set], flow: &Flow) -> Result<(), Fault> {
    let mut last_place = vec![0; sets.len()];

    for &node in &flow.order {
        if let Set::Carried(write) = sets[node] {
            if last_place[node] >= session.place(write) {
                return refuted(format!(
                    "the arbitration does not put {write} after all that its process had seen"
                ));
            }
            last_place[node] = session.place(write);
        }
        for &next in flow.successors(node) {
            last_place[next] = last_place[next].max(last_place[node]);
        }
    }
    Ok(())
}

impl Graph {
    fn add_process(&mut self, session: &Session<'_>, process: ProcessId) {
        let history = session.case.history;
        let node_of = |write: OpId| session.places[write.index()] as usize;
        let inherited =
            |lane: &[Mark], guarantee| lane.last().map(|last| last.node).filter(|_| session.asks(guarantee));
        let (mut reads, mut writes) = (Vec::new(), Vec::new());

        for &op in history.program_order(process) {
            // The write of an `info` cas follows its read, which is in no prefix.
            let mut own_read = None;

            if let Some(source) = session.sources.of(op) {
                let seen = self.add(Set::Seen(op));
                self.include(source.map(node_of), seen);
                self.include(inherited(&reads, Guarantees::MONOTONIC_READS), seen);
                self.include(inherited(&writes, Guarantees::READ_YOUR_WRITES), seen);

                let mark = Mark::of(history, op, seen, source.map_or(0, |write| session.place(write)));
                self.limits.push(mark);
                if session.certain(op) {
                    self.extend(&mut reads, mark);
                } else if session.asks(Guarantees::WRITES_FOLLOW_READS) {
                    own_read = Some(seen);
                }
            }

            if session.writes(op) {
                let carried = node_of(op);
                self.include(own_read, carried);
                self.include(inherited(&reads, Guarantees::WRITES_FOLLOW_READS), carried);
                self.include(inherited(&writes, Guarantees::MONOTONIC_WRITES), carried);

                if session.certain(op) {
                    self.extend(&mut writes, Mark::of(history, op, carried, session.place(op)));
                }
            }
        }
        self.lanes.extend([reads, writes]);
    }

    /// Adds the next prefix to a lane: the last one, and the set at this mark.
    fn extend(&mut self, lane: &mut Vec<Mark>, mark: Mark) {
        let node = self.add(Set::Prefix);
        self.include(lane.last().map(|last| last.node), node);
        self.include(Some(mark.node), node);
        lane.push(Mark { node, ..mark });
    }

    fn add(&mut self, set: Set) -> usize {
        self.sets.push(set);
        self.sets.len() - 1
    }

    fn include(&mut self, part: Option<usize>, whole: usize) {
        self.edges.extend(part.map(|part| (part, whole)));
    }
}
