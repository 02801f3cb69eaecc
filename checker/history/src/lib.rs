//! What tribunal talks about: histories, data types, consistency models and evidence. Nothing here decides a verdict, so the
//! engine, the verifier and the file formats can all depend on it.
//!
//! This crate is internal, and has no stable API of its own. Use `tribunal`.
#![expect(missing_docs, reason = "the crate is internal")]

pub mod advice;
pub mod anomalies;
pub mod evidence;
pub mod history;
pub mod isolation;
mod kept;
pub mod model;
pub mod remark;
mod settings;
pub mod spec;
#[cfg(any(test, feature = "testing"))]
pub mod testing;
pub mod verdict;

use tribunal_base::{bits, limits, sort, threads};
