//! An arbitration that stays close to the timeline.
//!
//! Any arbitration would make a cut sound. But later reads agree with it only if it orders the writes that nothing has ordered yet
//! as they probably happened, which the witness of a check need not do.

use super::part::Part;
use crate::engine::client_centric::monotonic::Orders;
use crate::engine::client_centric::session;
use crate::engine::reads_from::saturation::arbiter::{Arbiter, Extent};
use crate::limits::{Meter, Stop};
use crate::model::{Guarantees, Model};
use crate::problem::reads_from::{INITIAL, Registers};
use rustc_hash::FxHashMap;
use tribunal_base::csr::Csr;
use tribunal_base::graph::least_toposort;

/// Whether the batch engine may need its solver for a model, which is too slow for a window. That is so for read-your-writes and
/// writes-follow-reads without monotonic-reads.
pub(super) fn needs_solver(model: Model) -> bool {
    matches!(model, Model::Session(set) if !session::is_linear(set) && !set.contains(Guarantees::MONOTONIC_READS))
}

/// The places of the writes in the order of an arbitration, if there is one.
pub(super) fn arbitration(part: &Part, meter: &Meter) -> Result<Option<Vec<u32>>, Stop> {
    let (registers, timeline) = (&part.registers, part.timeline());
    let set = if let Model::Session(set) = part.model { set } else { Guarantees::ALL };
    let mut chains = 0..registers.chains.len();

    if session::is_linear(set) {
        let mut build = session::Build::new(registers, set);
        let is_legal = chains.all(|chain| build.chain(chain).is_ok());
        return Ok(sorted_writes(part, &build.edges).filter(|_| is_legal));
    }

    // An arbitration for all four guarantees is also one for each subset.
    if timeline.is_acyclic
        && let Ok(writes) = Arbiter::new(timeline, meter)?.order(Extent::AllKeys, 1)?
    {
        return Ok(Some(writes));
    }

    let mut orders = Orders::new(registers, set);
    let mut reached = vec![usize::MAX; orders.visibility.rows()];
    for chain in chains {
        meter.check()?;
        let is_legal = if set.contains(Guarantees::MONOTONIC_READS) {
            orders.add_reads(chain).is_ok()
        } else {
            add_reads_after_writes(&mut orders, registers, chain, &mut reached)
        };
        if !is_legal {
            return Ok(None);
        }
    }
    Ok(sorted_writes(part, &orders.edges))
}

/// Like [`Orders::add_reads`], where a read sees the earlier writes of its process and all that those follow. What its source follows
/// is before the source anyway. Returns false if a read of the initial value sees a write.
fn add_reads_after_writes(
    orders: &mut Orders<'_>,
    registers: &Registers,
    chain: usize,
    reached: &mut [usize],
) -> bool {
    // By key: visible writes that follow all other visible ones, and the sources of the reads since the last write.
    let mut newest: FxHashMap<u32, Vec<u32>> = FxHashMap::default();
    let mut sources: FxHashMap<u32, Vec<u32>> = FxHashMap::default();

    for node in registers.chains.range(chain) {
        let (key, source) = (registers.key(node), registers.source(node));
        if registers.kind(node).writes() {
            newest.extend(sources.drain());

            let mut stack = vec![node];
            while let Some(vertex) = stack.pop() {
                if std::mem::replace(&mut reached[vertex as usize], chain) != chain {
                    stack.extend_from_slice(orders.visibility.of(vertex));
                    if registers.nodes().contains(&vertex) {
                        newest.entry(registers.key(vertex)).or_default().push(vertex);
                    }
                }
            }
        } else if let Some(rivals) = newest.get(&key) {
            if source == INITIAL {
                return false;
            }
            orders
                .edges
                .extend(rivals.iter().filter(|&&rival| rival != source).map(|&rival| (rival, source)));
            sources.entry(key).or_default().push(source);
        }
    }
    true
}

/// The places of the writes, each as early as the edges and the timeline allow, unless the edges have a cycle. Vertices beyond the
/// nodes are auxiliary.
fn sorted_writes(part: &Part, edges: &[(u32, u32)]) -> Option<Vec<u32>> {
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
    if order.len() < graph.rows() {
        return None;
    }

    let places = order.into_iter().filter_map(|rank| rank.checked_sub(auxiliary));
    Some(places.filter(|&place| timeline.step(place).kind.writes()).collect())
}
