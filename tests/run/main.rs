//! `tribunal run`, against adapters and real servers. A test that needs a program or waits for a clock is ignored, and
//! `tests/all` runs it.

#![cfg(unix)]

mod adapters;
mod broken;
mod commit;
mod conclusions;
mod decoys;
mod disks;
mod drivers;
mod feeds;
mod findings;
mod injected;
mod maelstrom;
mod partitions;
mod protocol;
mod s3;
mod safety;
mod scenarios;
#[path = "../quick/tests/schema.rs"]
mod schema;
mod scripts;
mod serial;
mod servers;
mod sql;
mod sql_text;
mod support;
mod systems;
mod urls;
