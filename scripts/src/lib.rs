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
//! `step` gives the state after a call, or nothing where the call cannot have had this result. For a result that is not known
//! it gives every state that some result leads to. Whoever defines a type needs to know nothing of searches: each step is asked once, and remembered.
//!
//! A definition can do nothing but compute: it has no files, no clock and no chance, and a [bound](Script) on its work and memory.

mod about;
mod builtin;
mod data;
mod endless;
mod engine;
mod instance;
mod script;
mod unknown;

pub use about::About;
pub use builtin::source;
pub use script::{Script, ScriptError};
