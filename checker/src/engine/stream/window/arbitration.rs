//! An arbitration that stays close to the timeline.
//!
//! Any arbitration would make a cut sound. But later reads agree with it only if it orders the writes that nothing has ordered yet
//! as they probably happened, which the witness of a check need not do.

use super::part::Part;
use crate::engine::client_centric::{monotonic, session};
use crate::engine::reads_from::saturation::arbiter::{Arbiter, Extent};
use crate::limits::{Meter, Stop};
use crate::model::{Guarantees, Model};
use tribunal_base::csr::Csr;
use tribunal_base::graph::least_toposort;

/// The places of the writes of a part that holds, in the order of an arbitration. `None` if only a search would find one.
pub(super) fn arbitration(part: &Part, meter: &Meter) -> Result<Option<Vec<u32>>, Stop> {
    let (registers, timeline) = (&part.registers, part.timeline());
    let set = if let Model::Session(set) = part.model { set } else { Guarantees::ALL };
    let mut chains = 0..registers.chains.len();

    if session::is_linear(set) {
        let mut build = session::Build::new(registers, set);
        return Ok(chains.all(|chain| build.chain(chain).is_ok()).then(|| sorted_writes(part, &build.edges)));
    }

    // An arbitration for all four guarantees is also one for each subset.
    if timeline.is_acyclic
        && let Ok(writes) = Arbiter::new(timeline, meter)?.order(Extent::AllKeys, 1)?
    {
        return Ok(Some(writes));
    }

    if !set.contains(Guarantees::MONOTONIC_READS) {
        return Ok(None);
    }
    let mut orders = monotonic::Orders::new(registers, set);
    Ok(chains.all(|chain| orders.add_reads(chain).is_ok()).then(|| sorted_writes(part, &orders.edges)))
}

/// The places of the writes, each as early as the edges and the timeline allow. Vertices beyond the nodes are auxiliary.
fn sorted_writes(part: &Part, edges: &[(u32, u32)]) -> Vec<u32> {
    let timeline = part.timeline();
    let vertices = edges.iter().map(|&(from, to)| from.max(to) + 1).fold(timeline.len(), u32::max);

    // Auxiliary vertices get the least ranks, so that they delay nothing.
    let auxiliary = vertices - timeline.len();
    let rank = |vertex: u32| match timeline.places.get(vertex as usize) {
        Some(place) => auxiliary + place,
        None => vertex - timeline.len(),
    };

    let graph = Csr::new(vertices as usize, edges.iter().map(|&(from, to)| (rank(from), rank(to))));
    let order = least_toposort(&graph);
    assert_eq!(order.len(), graph.rows(), "the forced order of a part that holds has no cycle");

    let places = order.into_iter().filter_map(|rank| rank.checked_sub(auxiliary));
    places.filter(|&place| timeline.step(place).kind.writes()).collect()
}
