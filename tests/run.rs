//! `tribunal run`, against adapters and real servers. A test whose server is not installed says so and passes.

#![cfg(unix)]

#[path = "run/adapters.rs"]
mod adapters;
#[path = "run/safety.rs"]
mod safety;
#[path = "run/servers.rs"]
mod servers;
#[path = "run/support.rs"]
mod support;
#[path = "run/systems.rs"]
mod systems;
