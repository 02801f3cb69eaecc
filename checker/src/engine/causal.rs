//! Causal consistency, its two variants, and fifo.

pub(crate) mod arbitration;
pub(crate) mod levels;
pub(crate) mod linear_extension;
pub(crate) mod timeline;
pub(crate) mod trace;
pub(crate) mod vector_clocks;
pub(crate) mod views;
