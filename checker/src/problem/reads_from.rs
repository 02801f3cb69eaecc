//! Orders over the operations of a register history: chains, reads-from, clocks, cycles.
//!
//! Everything here speaks of **nodes**: dense numbers of the operations that count, chain by chain in program order (see
//! [`Registers`]). An order that contains program order is a *vector*: for each chain, how many of its nodes are in.

mod chains;
mod clocks;
mod cycle;
mod draft;
mod lock_calls;
mod lock_needs;
mod lock_states;
mod moments;
mod part;
mod registers;
mod roles;
mod runs;
mod sources;
mod timeline;
mod walk;
mod write_order;

pub(crate) use chains::Chains;
pub(crate) use clocks::{Halt, Seen, sweep};
pub(crate) use cycle::{Hop, short_cycle, short_path};
pub(crate) use draft::Kind;
pub(crate) use lock_calls::{LockCall, LockCalls};
pub(crate) use lock_needs::LockNeeds;
pub(crate) use lock_states::LockStates;
pub(crate) use moments::Moments;
pub(crate) use part::Parts;
pub(crate) use registers::Registers;
pub(crate) use roles::{COMMON, Role, clocks_of_keys, role, synchronised_order};
pub(crate) use runs::Runs;
pub(crate) use sources::{INITIAL, NONE, ReadSources, Sources, UNKNOWN, sources_of_operations};
pub(crate) use timeline::{Step, Timeline};
pub(crate) use walk::{Stuck, walk};
