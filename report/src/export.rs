//! Violations and histories for other tools: graphs for Graphviz, traces for Perfetto.

mod dot;
mod trace;

pub use dot::dot;
pub use trace::trace;
