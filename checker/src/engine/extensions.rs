//! The entries to the checks of transactions, versions and protocols.

pub(crate) mod isolation;
pub(crate) mod protocols;
pub(crate) mod versioned;
