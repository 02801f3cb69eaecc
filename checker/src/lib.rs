//! The engine of tribunal: a recorded [history](history::History) and a [model](model::Model) go in, a
//! [verdict](verdict::Verdict) with evidence comes out. No file, no terminal and no format is known here.
//!
//! # The theory on one page
//! A consistency model says which *orders* must explain what was recorded: one view of all operations (linearizable), a view for each
//! process (fifo, causal), an order of the writes that all agree on (causal-convergent), or one that locks impose (release). A
//! history satisfies the model if such orders exist. They need not be the ones in which things really happened; nobody recorded
//! those.
//!
//! How hard it is to tell depends on what is known of *reads-from*. Where every value was written once, who wrote what a read returned
//! is plain, and most models ask only whether forced orders ever close a circle. Where values repeat, or one order of everything must
//! respect no more than the order of each process, the problem is NP-complete (Gibbons & Korach, "Testing shared memories", SIAM Journal on Computing
//! 1997). So there are three ways to an answer, and [`engine::check`] takes the cheapest that applies:
//!
//! 1. *monitors* decide linearizability in O(n log n), one algorithm for each data type;
//! 2. *saturation* derives forced orders until nothing is new: a circle is a violation, an order without one a witness;
//! 3. *search* tries what is left open, and remembers where it was.
//!
//! # A history's way
//! [`history::HistoryBuilder`] pairs calls with answers and refuses what is malformed. [`engine::check`] splits the history where the
//! model allows it, decides, and gives a [`certificate::Certificate`]: the orders themselves, or a few operations that no order can
//! explain. [`shrink::shrink`] makes these as few as it can.
//!
//! # Why believe it
//! [`certificate::verify`] checks evidence, and [`naive`] enumerates each definition on tiny histories. Neither imports the
//! engine, so each can convict the other. An answer that a limit prevented is [`verdict::Verdict::Unknown`], never a guess.
//!
//! Whether the sizes of read and write quorums keep replicas consistent is judged by a crate of its own, `tribunal-quorum`;
//! with the feature `quorum` it is found here, too, as `quorum`.

mod bits;
pub mod certificate;
pub mod engine;
mod evidence;
pub mod history;
pub mod isolation;
mod kept;
pub mod limits;
pub mod minimise;
pub mod model;
pub mod naive;
mod problem;
pub mod shrink;
mod sort;
pub mod spec;
pub mod steps;
mod sync;
#[cfg(any(test, feature = "testing"))]
pub mod testing;
pub mod verdict;

pub use tribunal_protocols as protocols;
#[cfg(feature = "quorum")]
pub use tribunal_quorum as quorum;
