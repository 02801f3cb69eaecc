//! Certificates: the evidence that an engine returns with its verdict, and the verifier that checks it against the history.

pub mod verify;

pub use tribunal_history::evidence::*;
