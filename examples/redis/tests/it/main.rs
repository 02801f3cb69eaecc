//! Tests against a real Redis.

mod kill;
mod log;
