//! Infers the mapping that the user did not write.
//!
//! A step that runs through [`meanings`] only looks at the records. It returns assumptions, each with its entries and their alternatives,
//! and those entries are applied as the user's are. Each part of the mapping is applied before the next is inferred, in the order in
//! which a whole mapping is applied. So the inferred mapping, read back, gives the same records. The word lists are frozen.
//!
//! | question | files |
//! | --- | --- |
//! | Which fields are the standard ones? | [`members`], [`flags`], [`missing`], [`values`] |
//! | What do functions, statuses and results mean? | [`functions`], [`answers`], [`errors`], [`balances`] |
//! | What should an error say about the layout of the whole file? | [`two_lines`], [`restart`] |

pub(super) mod answers;
pub(super) mod balances;
pub(super) mod candidates;
pub(super) mod errors;
pub(super) mod flags;
pub(super) mod functions;
pub(super) mod meanings;
pub(super) mod members;
pub(super) mod missing;
pub(super) mod restart;
pub(super) mod two_lines;
pub(super) mod values;
pub(super) mod written;
