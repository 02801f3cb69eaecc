//! How to break a system, and how to heal it.
//!
//! `schedule` decides which fault comes when, and `targets` carries it out.

mod command;
mod damage;
mod kind;
mod partition;
mod power;
mod relay;
mod schedule;
mod server;
mod targets;

pub use command::Commands;
pub use kind::Fault;
pub use relay::Relay;
pub(crate) use schedule::{Change, Injection, Schedule, Step};
pub(crate) use server::Ended;
pub use server::Server;
pub use targets::Targets;
