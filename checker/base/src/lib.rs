//! Building blocks that the crates of tribunal share. They know nothing about histories.
//!
//! This crate is internal, and has no stable API of its own. Use `tribunal` or `tribunal-checker`, which re-export [`limits`].

pub mod bits;
pub mod csr;
pub mod fenwick;
pub mod files;
pub mod graph;
pub mod interner;
pub mod limits;
pub mod shell;
pub mod sort;
pub mod threads;
pub mod union_find;
