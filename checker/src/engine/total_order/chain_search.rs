//! Sequential: one view that respects program order. Not local, and NP-complete even with known reads-from.
//!
//! [`problem`] cuts the history into components that share no object. [`order`] derives orders that every view must respect (and
//! often a contradiction among them). [`search`] looks for a view over frontiers, which have one index per process.

mod frontier;
pub(crate) mod order;
pub(crate) mod problem;
pub(crate) mod search;
mod values;

use super::answer::{Answer, DeadEnd};
use super::part::Part;
use super::saving::Saving;
use super::saving::traced::Traced;
use crate::engine::work::{FRONTIER_STEP, PROCESS_STEP};
use crate::history::Outcome;
use crate::limits::Meter;
use crate::problem::transitions::actions;
use crate::spec::{Machine, SpecError, object_of};
use problem::Component;
use rustc_hash::FxHashSet;

/// A choice looks at each process and each operation of unknown outcome. The memo keeps a word for each of these, and for each object.
pub(crate) fn steps_per_choice(part: &Part<'_>) -> u64 {
    let Part { history, kind, ops, .. } = *part;
    let objects: FxHashSet<_> = ops.iter().map(|&op| object_of(history, kind, op)).collect();
    let unknown = ops.iter().filter(|&&op| history.outcome(op) == Outcome::Info).count();
    (part.processes_in(PROCESS_STEP) + (objects.len() + unknown) as u64 / FRONTIER_STEP).max(1)
}

/// Looks for a view of a component within a number of choices.
///
/// # Errors
/// If the history does not fit the data type.
pub(crate) fn interleave(part: &Part<'_>, budget: u64) -> Result<Answer<DeadEnd>, SpecError> {
    let Part { history, kind, ops, meter, .. } = *part;
    let mut actions = actions(kind);
    let component = Component::new(history, kind, ops, &mut *actions)?;
    let search = || {
        let Some(order) = order::saturate(&component, meter)? else {
            return Ok(Answer::Conflict(DeadEnd { op: None, longest: Vec::new() }));
        };
        let (by_object, observers) = (actions.by_object(), actions.observers());
        let Some(searches) = meter.saved() else {
            let machines = actions.machines(meter)?;
            let machines: Vec<&dyn Machine> = machines.iter().map(|machine| &**machine).collect();
            return search::search(
                &component,
                by_object,
                observers,
                &machines,
                &order,
                meter,
                (budget, None),
            );
        };
        let tables = &Meter::unlimited();
        let machines = actions.machines(tables)?;
        let traced = |(object, machine)| {
            let of_object = by_object.iter().zip(observers).filter(|(action, _)| action.0 == object);
            let observes: Vec<bool> = of_object.map(|(_, observes)| *observes).collect();
            Traced::new(machine, &observes, tables)
        };
        let machines: Vec<Traced<'_>> = (0_u32..).zip(machines).map(traced).collect();
        let name = || part.name("sequential", &[budget.cast_signed()]);
        let saving = Saving::new(meter, tables, searches, &machines, (&name, part.history.len()), part.pace);
        let machines: Vec<&dyn Machine> = machines.iter().map(Traced::machine).collect();
        let budget = (budget, Some(&saving));
        search::search(&component, by_object, observers, &machines, &order, tables, budget)
    };
    Ok(search().unwrap_or_else(Answer::not_begun))
}
