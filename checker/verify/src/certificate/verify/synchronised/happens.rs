//! Happens-before from an order of the synchronisation operations, and the conditions across processes.
//!
//! **weak and entry.** Happens-before is one jump through the order. It goes from an operation to a later synchronisation
//! operation of its process (entry: a release of the key's guard), or stays at the operation if that is one itself. Then it goes
//! from the same or a later one in the order to an operation after it (entry: after an acquire of the guard). So a reaches b if
//! the first way out of a is not later in the order than the last way into b.
//!
//! **release.** Happens-before is a path in a graph. A release passes the past of its process to the lock, and an acquire inherits it.
//! An `info` release passes on what precedes it in program order, and nothing follows it in its process.

mod handovers;
mod jumps;

use super::Scene;
use crate::certificate::verify::fault::Fault;
use crate::history::OpId;
use crate::model::Model;

/// Checks conditions (1) to (3) for happens-before.
pub(super) fn check(scene: &Scene<'_>, order: &[OpId]) -> Result<(), Fault> {
    match scene.case.model {
        Model::Release => handovers::check(scene, order),
        _ => jumps::check(scene, order),
    }
}
