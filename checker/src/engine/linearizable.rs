//! Linearizable and strict.

pub(crate) mod compiled;
pub(crate) mod factored;
pub(crate) mod in_doubt;
pub(crate) mod levels;
pub(crate) mod nearly;
pub(crate) mod premises;
pub(crate) mod question;
pub(crate) mod refutation;
pub(crate) mod rows;
pub(crate) mod shape;
pub(crate) mod strategy;
pub(crate) mod timed_chains;
pub(crate) mod turns;
pub(crate) mod windows;
