//! Whether a history is properly labelled by an order of its synchronisation operations.

use crate::engine::labelling::Labelling;
use crate::engine::reads_from::saturation::happens_before::HappensBefore;
use crate::engine::scope::Scope;
use crate::history::OpId;
use crate::limits::{Meter, Stop};
use crate::problem::reads_from::{Kind, NONE, Registers};
use rustc_hash::FxHashMap;

/// Whether a history is properly labelled by this order of its synchronisation operations. `None` if operations of unknown
/// outcome make that hard to decide.
///
/// # Errors
/// If there is no room.
pub(crate) fn labelled(
    scope: Scope<'_>,
    registers: &Registers,
    sync_order: &[OpId],
    meter: &Meter,
) -> Result<Option<Labelling>, Stop> {
    if !registers.chains.whole() || !registers.sources.optional.is_empty() {
        return Ok(None);
    }
    let before = happens_before(scope, registers, sync_order, meter)?;
    let labelling = label(registers, &before);
    before.refund(meter);
    Ok(Some(labelling))
}

/// What happens before what by an order of the synchronisation operations.
///
/// # Errors
/// If there is no room.
pub(crate) fn happens_before(
    scope: Scope<'_>,
    registers: &Registers,
    sync_order: &[OpId],
    meter: &Meter,
) -> Result<HappensBefore, Stop> {
    let syncs = registers.nodes().filter(|&node| registers.kind(node) == Kind::Sync);
    let node_of: FxHashMap<OpId, u32> = syncs.map(|node| (registers.op(node), node)).collect();
    let syncs: Vec<u32> = sync_order.iter().filter_map(|op| node_of.get(op).copied()).collect();
    HappensBefore::new(scope, registers, &syncs, meter)
}

/// Whether the history is properly labelled: of any two operations on one key, one of them a write, one happens before the other.
/// The operations are visited in an order that extends happens-before. So it is enough to look back at each chain's last write to
/// the key, and for a write also at each chain's last read.
fn label(registers: &Registers, before: &HappensBefore) -> Labelling {
    let mut last: FxHashMap<u32, Vec<(usize, u32, u32)>> = FxHashMap::default();
    for &node in &before.order {
        let (home, clock) = (registers.chains.of(node), before.before(node));
        let (reads, writes) = (registers.kind(node).reads(), registers.kind(node).writes());
        let of_key = last.entry(registers.key(node)).or_default();
        let mut own = None;
        for (at, &(chain, read, write)) in of_key.iter().enumerate() {
            if chain == home {
                own = Some(at);
                continue;
            }
            let races = |other: u32| other != NONE && other >= clock[chain];
            if races(write) || writes && races(read) {
                let other = if races(write) { write } else { read };
                let (a, b) = (registers.op(other), registers.op(node));
                return Labelling::Race(a.min(b), a.max(b));
            }
        }
        let at = own.unwrap_or_else(|| {
            of_key.push((home, NONE, NONE));
            of_key.len() - 1
        });
        if reads {
            of_key[at].1 = node;
        }
        if writes {
            of_key[at].2 = node;
        }
    }
    Labelling::Proper
}
