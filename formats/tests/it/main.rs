//! The readers and writers, from bytes to verdicts. `../redis.rs` stands alone because it counts the allocations of its process.

mod corpora;
mod figures;
mod logs;
mod mangled;
mod protocols;
mod research;
mod round_trip;
