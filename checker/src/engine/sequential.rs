//! Sequential consistency.

pub(crate) mod registers;
pub(crate) mod schedule;
