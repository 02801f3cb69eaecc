//! **sequential**, for registers whose [versions](crate::versions) count: one view of everything that respects program order and
//! the versions.

use super::registers::{ByValue, World};
use super::view;
use crate::evidence::Witness;
use crate::limits::{Meter, Stop};

/// The view, if it exists.
pub(super) fn holds(world: &World<'_>, meter: &Meter) -> Result<Option<Witness>, Stop> {
    let respected = |a, b| world.program(a, b) || world.is_older(a, b);
    let order = view::first(&ByValue(world), &world.those(|_| true), &respected, meter)?;
    Ok(order.map(|order| Witness::View(world.ids(&order))))
}
