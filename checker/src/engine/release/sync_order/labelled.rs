//! Whether a history is properly labelled by an order of its synchronisation operations.

use super::handovers;
use crate::engine::labelling::Labelling;
use crate::engine::reads_from::saturation::ancestors::Ancestors;
use crate::engine::scope::Scope;
use crate::history::OpId;
use crate::limits::{Meter, Stop};
use crate::model::Model;
use crate::problem::held_locks::HeldLocks;
use crate::problem::reads_from::{Kind, LockCalls, Moments, Registers, Step, Timeline};
use std::cell::OnceCell;

/// Whether a history is properly labelled by this order of its synchronisation operations. `None` if that depends on whether
/// some writes of unknown outcome happened.
///
/// # Errors
/// If there is no room.
pub(crate) fn labelled(
    scope: Scope<'_>,
    registers: &Registers,
    sync_order: &[OpId],
    meter: &Meter,
) -> Result<Option<Labelling>, Stop> {
    let likely = Moments::new(scope.history, registers).order();
    let order = registers.nodes_in_order(sync_order);
    let effective = LockCalls::new(scope.history, registers).effective(&order);
    let labelling =
        label(scope, registers, &handovers::timeline(scope, registers, &likely, &effective), meter)?;
    Ok(Some(labelling)
        .filter(|&labelling| labelling != Labelling::Proper || registers.sources.optional.is_empty()))
}

/// Whether the history is properly labelled: of any two operations on one key, one of them a write, one happens before the other.
/// The timeline extends happens-before. So it is enough to look back at the last write to the key, and for a write also at the
/// reads since then.
///
/// # Errors
/// The limit that was reached.
pub(super) fn label(
    scope: Scope<'_>,
    registers: &Registers,
    timeline: &Timeline,
    meter: &Meter,
) -> Result<Labelling, Stop> {
    let (history, held) = (scope.history, OnceCell::new());
    let is_under_one_lock = |a: OpId, b: OpId| {
        let guard = || history.guard_or_default(history.micro(a).key()?);
        let mut locks = held.get_or_init(|| HeldLocks::of(history)).between(a, b);
        history.process(a) == history.process(b)
            || locks.any(|lock| scope.model != Model::Entry || Some(lock) == guard())
    };

    let (mut ancestors, mut unpublished) = (Ancestors::new(timeline), None);
    // By key: the last write, if there is one, and the reads since then.
    let mut recent: Vec<Vec<u32>> = vec![Vec::new(); registers.keys];

    let is_access = |step: &Step| step.kind != Kind::Sync && !registers.is_optional(step.node);
    for (place, step) in (0..).zip(&timeline.steps).filter(|(_, step)| is_access(step)) {
        if ancestors.work > 1 << 14 {
            ancestors.work = 0;
            meter.check()?;
        }

        let recent = &mut recent[step.key as usize];
        let racing = match recent.first() {
            _ if step.kind.writes() => ancestors.first_outside(recent, place),
            Some(&write) if timeline.step(write).kind.writes() => {
                // Any of the recent operations will do, because the reads among them follow the write.
                let mut follows = false;
                ancestors.reset();
                ancestors.search(place, write, |_, earlier| {
                    follows |= earlier.key == step.key && is_access(earlier);
                    !follows
                });
                (!follows).then_some(write)
            }
            _ => None,
        };
        if let Some(racing) = racing {
            let (a, b) = (registers.op(timeline.step(racing).node), registers.op(step.node));
            if !is_under_one_lock(a, b) {
                return Ok(Labelling::Race(a.min(b), a.max(b)));
            }
            unpublished.get_or_insert(Labelling::Unpublished(a.min(b), a.max(b)));
        }

        if step.kind.writes() {
            recent.clear();
        }
        recent.push(place);
    }
    Ok(unpublished.unwrap_or(Labelling::Proper))
}
