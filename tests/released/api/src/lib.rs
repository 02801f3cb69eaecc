//! The Rust API of every release, as a program that uses all of it. If this crate does not compile, a user's does not.
//!
//! `tests/released/add COMMIT` writes a file in `releases/`, with the uses that no other file has, and the features in the manifest.
//! Nothing here runs.

#![cfg(test)]
#![allow(unused, deprecated, clippy::all, reason = "the uses are generated, and only compiled")]

include!("prelude.rs");

/// Rustdoc does not describe the forms of a macro.
fn macros(calls: fn() -> tribunal::Calls<tribunal::spec::Registers<String, u32>>) -> [tribunal::Passed; 4] {
    use tribunal::spec::Registers;
    use tribunal::{Model, Trial, assert_consistent};

    [
        assert_consistent!(calls(), Registers::new(), Model::Linearizable),
        assert_consistent!(calls(), Registers::new(), Model::Linearizable,),
        assert_consistent!(calls(), Registers::new(), Model::Linearizable, Trial::new()),
        assert_consistent!(calls(), Registers::new(), Model::Linearizable, Trial::new(),),
    ]
}

include!("releases/605c2d87.rs");
include!("releases/bc20dca1.rs");
include!("releases/3a1aac3f.rs");
include!("releases/ade89551.rs");
include!("releases/b1e34d2d.rs");
include!("releases/68887dfc.rs");
include!("releases/40b8b5e0.rs");
include!("releases/7ec78ab1.rs");
include!("releases/c46b4817.rs");
