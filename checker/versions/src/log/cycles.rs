//! Cycles of transactions. Each one polled a record that the previous one sent, or began after the previous one ended.
//!
//! Kafka hides the records of a transaction from consumers until it commits, so a transaction that polled them comes after it.
//! The records of two transactions may be in any order: writes are not isolated, so their order proves nothing.
//!
//! ```text
//! T1  send x 1   poll y: 2        T1 polled what T2 sent, and T2 what T1 sent: neither can have been committed first
//! T2  send y 2   poll x: 1
//! ```
//! Real time is modelled as a chain of the end times, so n transactions have O(n) edges. The algorithm finds the strongly
//! connected components, then a shortest cycle in one of them. O(n + e).

use super::placed::Placed;
use super::{LogOutcome, Record};
use tribunal_base::csr::Csr;
use tribunal_base::graph::{scc, shortest_path};
use tribunal_base::sort::Sort;

/// A cycle. It has operations, each ordered after the previous one, and a record that the first polled from the last.
pub(super) struct Cycle {
    pub(super) operations: Vec<usize>,
    pub(super) record: Record,
    /// Whether some operations follow the previous one only because they began later.
    pub(super) times: bool,
}

/// Finds a cycle, and prefers one without real-time edges.
pub(super) fn find(placed: &Placed<'_>) -> Option<Cycle> {
    let log = placed.log;
    let polled = |op: usize| placed.records.polled(log.polls(op)).iter().copied();
    let number = |op: usize| u32::try_from(op).expect("a log has fewer than 2^31 operations");
    let took_part = |op: &usize| log.operation(*op).outcome != LogOutcome::Fail;
    let mut polls = Vec::new();
    for op in (0..log.len()).filter(took_part) {
        // Polling one's own record is a separate anomaly.
        let senders = polled(op).filter_map(|entry| placed.sender(entry)).filter(|&sender| sender != op);
        polls.extend(senders.map(|sender| (number(sender), number(op))));
    }
    let mut ends: Vec<(i64, usize)> = (0..log.len())
        .map(|op| (log.operation(op), op))
        .filter(|(operation, _)| operation.outcome == LogOutcome::Ok && operation.end > operation.start)
        .map(|(operation, op)| (operation.end, op))
        .collect();
    ends.sort_by_rank();
    // One node for each end time. It has edges to the next such node, and to the operations that began between the two.
    let moment = |place: usize| number(log.len() + place);
    let mut order: Vec<(u32, u32)> =
        (1..ends.len()).map(|place| (moment(place - 1), moment(place))).collect();
    order.extend(ends.iter().enumerate().map(|(place, &(_, op))| (number(op), moment(place))));
    for op in (0..log.len()).filter(took_part) {
        let start = log.operation(op).start;
        let before = ends.partition_point(|&(end, _)| end < start);
        order.extend(before.checked_sub(1).map(|last| (moment(last), number(op))));
    }
    let cycle = |times: bool| {
        let edges = polls.iter().chain(if times { &order[..] } else { &[] });
        let mut graph = Csr::new(log.len() + ends.len(), edges.copied());
        // Of several shortest cycles, take the one through the earliest operations.
        (0..number(graph.rows())).for_each(|node| graph.of_mut(node).sort_by_rank());

        // Real-time edges alone form no cycle, so every cycle has a polled record.
        let components = scc(&graph);
        let &(last, first) = polls.iter().find(|&&(from, to)| components.joins(from, to))?;
        let path = shortest_path(&graph, first, last, graph.rows(), &|node| components.joins(node, first))?;

        let nodes = [first].into_iter().chain(path).map(|node| node as usize);
        let operations: Vec<usize> = nodes.filter(|&node| node < log.len()).collect();
        let entry = polled(first as usize).find(|&entry| placed.sender(entry) == Some(last as usize))?;
        Some(Cycle { operations, record: placed.record(entry), times })
    };
    let with_times = cycle(true)?;
    cycle(false).or(Some(with_times))
}
