//! The meaning of recordings in any format: one rule for functions and the shapes of their values, one rule for times, and one
//! for the order of events.

pub(crate) mod absent;
pub(crate) mod clock;
pub(crate) mod hints;
pub(crate) mod keyed;
pub(crate) mod ledger;
pub(crate) mod meaning;
pub(crate) mod order;
pub(crate) mod roles;
pub(crate) mod stamps;
pub(crate) mod usage;
pub(crate) mod words;
