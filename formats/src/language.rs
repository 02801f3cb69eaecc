//! What recordings say, in whichever format they say it: one table of names, one rule for functions and the shapes of their values,
//! one for times, one for the order of events.

pub(crate) mod clock;
pub(crate) mod meaning;
pub(crate) mod names;
pub(crate) mod order;
pub(crate) mod stamps;
pub(crate) mod usage;
