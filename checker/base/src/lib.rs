//! Building blocks that the crates of tribunal share. They know nothing about histories.
//!
//! This crate is internal, and has no stable API of its own. Use `tribunal` or `tribunal-checker`, which re-export [`limits`].

#[doc(hidden)]
pub mod bits;
#[doc(hidden)]
pub mod csr;
#[doc(hidden)]
pub mod fenwick;
#[doc(hidden)]
pub mod files;
#[doc(hidden)]
pub mod graph;
#[doc(hidden)]
pub mod interner;
pub mod limits;
#[doc(hidden)]
pub mod shell;
#[doc(hidden)]
pub mod sort;
#[doc(hidden)]
pub mod threads;
#[doc(hidden)]
pub mod union_find;

/// The last arm of a `match` that lists every variant of a `#[non_exhaustive]` enum from another of our crates.
///
/// The crates depend on each other's exact version, so no other variant exists. The compiler cannot know that. Mark the function
/// with `#[deny(clippy::wildcard_enum_match_arm)]`, and clippy reports a variant that is added later.
#[doc(hidden)]
#[track_caller]
pub fn unlisted_variant() -> ! {
    unreachable!("every variant has its own arm")
}
