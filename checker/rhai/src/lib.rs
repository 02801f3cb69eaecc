//! Data types that the user of a history defines, in a few lines of [Rhai](https://rhai.rs).
//!
//! ```text
//! fn initial() { [] }                        // a queue of two places
//!
//! fn step(state, f, value, result) {
//!     if f == "enqueue" {
//!         if result == (state.len() < 2) {
//!             if result == true { state.push(value); }
//!             state
//!         }
//!     } else if state.is_empty() {
//!         if result == () { state }
//!     } else if result == state[0] {
//!         state.remove(0);
//!         state
//!     }
//! }
//! ```
//!
//! `step` returns the state after a call, or nothing if the call cannot have had this result. For an unknown result it returns
//! every state that some result leads to. The author of a type needs to know nothing about searches: each step is computed once,
//! and cached.
//!
//! A definition can only compute. It has no files, no clock and no randomness, and its work and memory are [limited](Script).

mod about;
mod builtin;
mod data;
mod endless;
mod engine;
mod footprint;
mod instance;
mod probes;
mod script;
mod tokens;
mod unknown;

pub use about::About;
pub use builtin::source;
pub use script::{Script, ScriptError};
