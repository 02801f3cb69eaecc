//! The engine of tribunal: a recorded [history](history::History) and a [model](model::Model) go in, a
//! [verdict](verdict::Decision) with evidence comes out. This crate knows nothing about files, terminals or formats.
//!
//! # The theory on one page
//! A consistency model says which *orders* must explain what was recorded: one view of all operations (linearizable), a view for each
//! process (fifo, causal), an order of the writes that all agree on (causal-convergent), or one that locks impose (release). A
//! history satisfies the model if such orders exist. They need not be the orders in which things really happened, because nobody
//! recorded those.
//!
//! The cost of a check depends on what is known about *reads-from*. If every value was written once, each read has an obvious
//! write, and most models ask only whether the forced orders form a cycle. The problem is NP-complete if values repeat, or if one
//! order of all operations must respect only the order of each process (Gibbons & Korach, "Testing shared memories", SIAM Journal
//! on Computing 1997). So there are three ways to an answer, and [`engine::check`] takes the cheapest that applies:
//!
//! 1. *monitors* decide linearizability in O(n log n), one algorithm for each data type;
//! 2. *saturation* derives forced orders until no new one follows: a cycle is a violation, and an order without a cycle is a
//!    witness;
//! 3. *search* tries the remaining choices, and remembers the states that it has visited.
//!
//! # A history's way
//! [`history::HistoryBuilder`] pairs calls with answers and refuses what is malformed. [`engine::check`] splits the history where the
//! model allows it, decides, and returns a [`certificate::Certificate`]: the orders themselves, or a few operations that no order
//! can explain. [`shrink::shrink`] reduces these operations as far as it can.
//!
//! # Why believe it
//! [`certificate::verify`] checks evidence, and [`naive`] enumerates each definition on tiny histories. Neither trusts the
//! engine, so each side can expose a bug in the other. If a limit prevents an answer, the result is
//! [`verdict::Decision::Unknown`], never a guess.
//!
//! This crate is internal. Only [`engine::check_calls`] and what it needs are stable, and the crate `tribunal` has the rest of the API.

pub mod anomalies;
pub mod certificate;
pub mod engine;
pub mod minimise;
mod problem;
pub mod shrink;
pub mod steps;
mod sync;
#[cfg(any(test, feature = "testing"))]
pub mod testing;

pub use tribunal_base::limits;
pub use tribunal_history::{advice, history, isolation, model, spec, verdict};
pub use tribunal_protocols as protocols;
pub use tribunal_verify::naive;

use tribunal_base::{bits, sort};
use tribunal_history::evidence;
