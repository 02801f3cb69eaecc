//! The client-centric guarantees.

pub(crate) mod logs;
pub(crate) mod monotonic;
pub(crate) mod session;
