//! The API of every release of this crate. See `tests/released/api` in the main workspace.

#![allow(unused, deprecated, clippy::all, reason = "the uses are generated, and only compiled")]

include!("../../../tests/released/api/src/prelude.rs");

include!("releases/605c2d87.rs");
include!("releases/b1e34d2d.rs");
include!("releases/68887dfc.rs");
include!("releases/40b8b5e0.rs");
include!("releases/c46b4817.rs");
