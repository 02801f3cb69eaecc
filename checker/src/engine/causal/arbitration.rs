//! causal-weak and causal-convergent where reads-from is known, at a cost that does not grow with the number of processes.
//!
//! The [arbiter](crate::engine::reads_from::saturation::arbiter) decides them. Its cost grows with the staleness of reads, so it gives up once it has cost as much
//! as [vector clocks](super::vector_clocks) would. The clocks also derive the cycle of a violation from the few operations that the
//! arbiter names.

use super::vector_clocks::{self, causal_cycle, reads_from};
use crate::engine::finding::Finding;
use crate::engine::reads_from::saturation::arbiter::{Arbiter, Conflict, Extent};
use crate::engine::reads_from::saturation::explain;
use crate::engine::scope::Scope;
use crate::evidence::Witness;
use crate::limits::{Charged, Meter, Stop};
use crate::model::Model;
use crate::problem::reads_from::{Moments, Parts, Registers, Runs, Timeline};

const METHOD: &str = "saturation";

/// Clocks with so few counters in all take less time than a timeline.
const FEW_COUNTERS: usize = if cfg!(test) { 4 } else { 1 << 12 };

/// Decides causal-weak if that is the scope's model, and otherwise causal-convergent.
///
/// # Errors
/// The limit that was reached.
pub(crate) fn decide(scope: Scope<'_>, registers: &Registers, meter: &Meter) -> Result<Finding, Stop> {
    let by_clocks = |registers: &Registers| match scope.model {
        Model::CausalWeak => vector_clocks::weak(registers, &mut Runs::new(registers), meter),
        _ => vector_clocks::convergent(registers, &mut Runs::new(registers), meter),
    };
    let counters = registers.len().saturating_mul(registers.chains.len());
    if counters <= FEW_COUNTERS {
        return by_clocks(registers);
    }

    let mut memory = Charged::new(meter);
    memory.now(registers.len() * Timeline::BYTES)?;
    let timeline = Timeline::causal(registers, &Moments::new(scope.history, registers).order());
    if !timeline.is_acyclic {
        return causal_cycle(registers, meter);
    }

    let conflict = match arbitrate(scope, registers, &timeline, &meter.with_work(2 * counters as u64)) {
        Ok(Ok(witness)) => return Ok(Finding::holds(witness, METHOD)),
        Ok(Err(conflict)) => conflict,
        Err(Stop::Budget) => return by_clocks(registers),
        Err(stop) => return Err(stop),
    };

    let path = |(from, to)| explain::path(registers, timeline.step(from).node, timeline.step(to).node);
    let nodes = registers.with_their_sources(conflict.into_iter().flat_map(path).collect());
    let finding = by_clocks(&Parts::new(registers, registers.sources.all()).take(&nodes))?;
    assert!(finding.evidence.is_err(), "the paths of a conflict are violated by themselves");
    Ok(finding)
}

fn arbitrate(
    scope: Scope<'_>,
    registers: &Registers,
    timeline: &Timeline,
    meter: &Meter,
) -> Result<Result<Witness, Conflict>, Stop> {
    let arbiter = Arbiter::new(timeline, meter)?;
    if scope.model == Model::CausalWeak {
        return Ok(arbiter.overwritten()?.map_or_else(|| Ok(Witness::ReadsFrom(reads_from(registers))), Err));
    }

    Ok(match arbiter.order(Extent::AllKeys, 1)? {
        Ok(_) if !scope.wants_witness() => Ok(Witness::Omitted),
        Ok(writes) => Ok(Witness::Arbitrated {
            reads_from: reads_from(registers),
            arbitration: timeline.ops(registers, &writes),
        }),
        // A single overwritten read is the easiest violation to follow.
        Err(mut conflicts) => Err(arbiter.overwritten()?.unwrap_or_else(|| conflicts.swap_remove(0))),
    })
}
