//! Finds short cycles in a cyclic graph.

use crate::graph::{Edge, Graph, Marks};
use tribunal_base::graph::Components;
use tribunal_base::sort::Sort;

/// The maximum number of cycles of one component at a time.
const ENOUGH: usize = 64;

/// Finds short cycles, at least one for each component with several nodes. If possible, each cycle is closed by an edge of the
/// least `class`.
pub(super) fn short(graph: &Graph, marks: &mut Marks, class: impl Fn(Edge) -> u8) -> Vec<Vec<Edge>> {
    let Components { of: component, count } = graph.components();
    let mut closing: Vec<(u32, u8, Edge)> = Vec::new();
    for node in 0..graph.len() as u32 {
        let of = component[node as usize];
        for edge in graph.from(node).filter(|edge| of != 0 && component[edge.to as usize] == of) {
            closing.push((of, class(edge), edge));
        }
    }
    closing.sort_by_rank_of(|&(of, class, _)| u64::from(of) << u8::BITS | u64::from(class));
    let mut cycles: Vec<Vec<Edge>> = Vec::new();
    let mut found = vec![0; count as usize + 1];
    let most = marks.work + 16 * graph.len() as u64 + 4096;
    for (of, _, edge) in closing {
        let found = &mut found[of as usize];
        if *found >= ENOUGH
            || *found > 0 && marks.work > most
            || cycles.last().is_some_and(|c| c.contains(&edge))
        {
            continue;
        }
        let inside = |other: Edge| component[other.to as usize] == of;
        if let Some(mut cycle) = graph.way(edge.to, edge.from, marks, inside) {
            cycle.push(edge);
            cycles.push(cycle);
            *found += 1;
        }
    }
    cycles
}

/// The maximum number of cycles at a time, when there may be one at every place.
pub(super) const MANY: usize = 4096;

/// Finds cycles in which only one edge goes backwards in `place`, an order that most edges respect. Each search stays between the
/// ends of that edge, so that many cycles can be found in one large component.
pub(super) fn near(graph: &Graph, place: &[u32], marks: &mut Marks) -> Vec<Vec<Edge>> {
    let mut cycles = Vec::new();
    let most = marks.work + 8 * graph.len() as u64 + 4096;
    for node in 0..graph.len() as u32 {
        let last = place[node as usize];
        for edge in graph.from(node).filter(|edge| place[edge.to as usize] < last) {
            let between = |other: Edge| {
                let to = place[other.to as usize];
                to <= last && place[other.from as usize] < to
            };
            if let Some(mut cycle) = graph.way(edge.to, node, marks, between) {
                cycle.push(edge);
                cycles.push(cycle);
            }
            if cycles.len() >= MANY || marks.work > most && !cycles.is_empty() {
                return cycles;
            }
        }
    }
    cycles
}
