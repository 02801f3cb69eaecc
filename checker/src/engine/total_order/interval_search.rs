//! The complete search for one order: depth first and breadth first in turns.
//!
//! A [`problem`](crate::problem) is a part as integers. A [`context`] holds what all searches need to know about it.
//! [`portfolio`] lets [`depth`] and [`breadth`] take turns, and [`replay`] turns the steps of either into a view. The
//! breadth-first search keeps the configurations of one moment in an [`antichain`]. [`postponing`], [`placement`],
//! [`lost_values`] and [`refinement`] describe the steps that it need not try.

mod antichain;
mod breadth;
pub(crate) mod config;
pub(crate) mod context;
mod depth;
mod in_flight;
mod level;
pub(crate) mod lost_values;
mod mask;
mod placement;
pub(crate) mod portfolio;
mod postponing;
mod recent;
mod refinement;
mod replay;
mod returning;
#[cfg(test)]
mod tests;
pub(crate) mod trail;
pub(crate) mod usage;
