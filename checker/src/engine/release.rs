//! Release, entry and weak consistency.

pub(crate) mod lock_notes;
pub(crate) mod sync_order;
