//! The parts of the polynomial procedures, which derive the orders that known sources force.

pub(crate) mod ancestors;
pub(crate) mod arbiter;
pub(crate) mod clauses;
pub(crate) mod explain;
