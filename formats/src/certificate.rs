//! Certificates as JSON objects.
//!
//! Operations appear as their ids. Processes and keys have the names that the history's own file gives them. Reading only checks
//! the shape of a certificate. The verifier decides whether it is valid evidence.

mod error;
mod read;
mod transactions;

pub use error::CertificateError;
pub use read::read;
pub use tribunal_history::evidence::json::{write_refutation, write_witness};

#[cfg(test)]
mod tests;
