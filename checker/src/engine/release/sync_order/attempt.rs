//! What one order of the synchronisation operations means for the reads: a witness, or conflicts.

use super::{handovers, labelled};
use crate::engine::finding::Finding;
use crate::engine::reads_from::saturation::ancestors::Ancestors;
use crate::engine::reads_from::saturation::arbiter::{Arbiter, Conflict, Extent};
use crate::engine::reads_from::saturation::explain::reads_from;
use crate::engine::scope::Scope;
use crate::evidence::Witness;
use crate::limits::{Charged, Meter, Stop};
use crate::problem::reads_from::{LockCalls, Registers, Timeline};
use tribunal_base::threads;

/// The caller repairs all conflicts at once, up to this many.
const MOST: usize = 1 << 14;

/// The verdict if `syncs`, which follows the rules of locks, explains the reads. Otherwise the conflicts, as pairs of nodes of which one happens before the other.
///
/// # Errors
/// The limit that was reached.
pub(super) fn attempt(
    scope: Scope<'_>,
    calls: &LockCalls<'_>,
    likely: &[u32],
    syncs: &[u32],
    meter: &Meter,
) -> Result<Result<Finding, Vec<Conflict>>, Stop> {
    let registers = calls.registers;
    let mut memory = Charged::new(meter);
    memory.now(registers.len() * Timeline::BYTES)?;
    let timeline = &handovers::timeline(scope, registers, likely, &calls.effective(syncs));

    let arbitrate = || Arbiter::new(timeline, &meter.with_work(u64::MAX))?.order(Extent::EachKey, MOST);
    let (arbitrated, early) = threads::join_for(registers.len(), arbitrate, || early_reads(timeline, meter));
    let mut conflicts = early?;

    match arbitrated? {
        Ok(writes) if conflicts.is_empty() => {
            let witness = if scope.wants_witness() {
                witness(registers, timeline, syncs, &writes)
            } else {
                Witness::Omitted
            };
            let labelling =
                scope.evidence.then(|| labelled::label(scope, registers, timeline, meter)).transpose()?;
            return Ok(Ok(Finding { labelling, ..Finding::holds(witness) }));
        }
        Ok(_) => {}
        Err(more) => conflicts.extend(more),
    }

    // No other order of the locks changes a version.
    conflicts.iter_mut().for_each(|conflict| conflict.retain(|pair| pair.0 != pair.1));
    for pair in conflicts.iter_mut().flatten() {
        *pair = (timeline.step(pair.0).node, timeline.step(pair.1).node);
    }
    Ok(Err(conflicts))
}

/// The reads that happen before their sources.
fn early_reads(timeline: &Timeline, meter: &Meter) -> Result<Vec<Conflict>, Stop> {
    let mut ancestors = Ancestors::new(timeline);
    let mut conflicts = Vec::new();

    for write in (0..timeline.len()).filter(|&write| timeline.first_reader(write) < write) {
        meter.check()?;
        let mut early = None;
        ancestors.reset();
        ancestors.search(write, timeline.first_reader(write), |place, step| {
            early = early.or((step.source == write).then_some(place));
            early.is_none()
        });
        conflicts.extend(early.map(|read| vec![(read, write)]));
    }
    Ok(conflicts)
}

fn witness(registers: &Registers, timeline: &Timeline, syncs: &[u32], writes: &[u32]) -> Witness {
    let mut arbitration = vec![Vec::new(); registers.keys];
    for step in writes.iter().map(|&write| timeline.step(write)) {
        arbitration[step.key as usize].push(registers.op(step.node));
    }

    arbitration.retain(|writes| !writes.is_empty());
    Witness::Synchronised { sync_order: registers.ops(syncs), reads_from: reads_from(registers), arbitration }
}
