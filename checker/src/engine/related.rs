//! The models that are related to the six of the core.

pub(crate) mod buffered;
pub(crate) mod cache;
pub(crate) mod convergence;
pub(crate) mod eventual;
pub(crate) mod processor;
pub(crate) mod slow;
pub(crate) mod staleness;
pub(crate) mod write_orders;
