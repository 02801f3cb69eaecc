//! causal-weak and causal-convergent where reads-from is known, at a cost that does not grow with the number of processes.
//!
//! The [arbiter](crate::engine::reads_from::saturation::arbiter) decides them. Its cost grows with the staleness of reads, so it gives up once it has cost as much
//! as [vector clocks](super::vector_clocks) would. The clocks also derive the cycle of a violation from the few operations that the
//! arbiter names.

use super::vector_clocks::{self, causal_cycle};
use crate::engine::finding::Finding;
use crate::engine::reads_from::saturation::arbiter::{Arbiter, Conflict, Extent};
use crate::engine::reads_from::saturation::explain::{self, reads_from};
use crate::engine::reads_from::{Found, Question};
use crate::evidence::Witness;
use crate::limits::{Charged, Meter, Stop};
use crate::model::Model;
use crate::problem::reads_from::{Moments, Parts, Timeline};

enum Arbitration {
    Exists(Witness),
    Conflict(Conflict),
}

/// Decides causal-weak if that is the model, and otherwise causal-convergent.
pub(crate) fn decide(asked: Question<'_>) -> Found {
    let Question { table, scope, registers, meter } = asked;
    let mut memory = Charged::new(meter);
    memory.now(registers.len() * Timeline::BYTES)?;

    let timeline = Timeline::causal(registers, &Moments::new(scope.history, registers).order());
    if !timeline.is_acyclic {
        return causal_cycle(registers, meter).map(Some);
    }

    let work = table.budgets.work_per_counter * vector_clocks::counters(registers) as u64;
    let conflict = match arbitrate(asked, &timeline, &meter.with_work(work)) {
        Ok(Arbitration::Exists(witness)) => return Ok(Some(Finding::holds(witness))),
        Ok(Arbitration::Conflict(conflict)) => conflict,
        Err(Stop::Budget) => return Ok(None),
        Err(stop) => return Err(stop),
    };

    let path = |(from, to)| {
        let [from, to] = [from, to].map(|place| timeline.step(place).node);
        if from == to { vec![from] } else { explain::path(registers, from, to) }
    };
    let nodes = registers.with_their_sources(conflict.into_iter().flat_map(path).collect());
    let part = Parts::new(registers, registers.sources.all()).take(&nodes);

    let found = vector_clocks::decide(Question { registers: &part, ..asked })?;
    // A part may leave ties open that the whole had to order.
    if !registers.versions.is_empty() {
        return Ok(found.filter(|found| found.evidence.is_err()));
    }
    assert!(
        found.as_ref().is_some_and(|found| found.evidence.is_err()),
        "the paths of a conflict are violated by themselves"
    );
    Ok(found)
}

fn arbitrate(asked: Question<'_>, timeline: &Timeline, meter: &Meter) -> Result<Arbitration, Stop> {
    let Question { scope, registers, .. } = asked;
    let arbiter = Arbiter::new(timeline, meter)?;

    if scope.model == Model::CausalWeak {
        return Ok(match arbiter.overwritten()? {
            Some(conflict) => Arbitration::Conflict(conflict),
            None => Arbitration::Exists(Witness::ReadsFrom(reads_from(registers))),
        });
    }

    Ok(match arbiter.order(Extent::AllKeys, 1)? {
        Ok(_) if !scope.wants_witness() => Arbitration::Exists(Witness::Omitted),
        Ok(writes) => Arbitration::Exists(Witness::Arbitrated {
            reads_from: reads_from(registers),
            arbitration: timeline.ops(registers, &writes),
        }),
        // A single overwritten read is the easiest violation to follow.
        Err(mut conflicts) => {
            Arbitration::Conflict(arbiter.overwritten()?.unwrap_or_else(|| conflicts.swap_remove(0)))
        }
    })
}
