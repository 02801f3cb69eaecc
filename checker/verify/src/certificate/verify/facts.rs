//! Facts that all checks look up: the orders that a recording shows, the effect of its operations on registers, and the orders
//! and sources that a certificate gives.

pub(super) mod causal;
pub(super) mod clocks;
pub(super) mod flow;
pub(super) mod orders;
pub(super) mod reads_from;
pub(super) mod registers;
pub(super) mod replay;
