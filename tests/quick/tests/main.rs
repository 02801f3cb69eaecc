//! The tests of `cargo quick`. They run in process, from bytes to the report, with every command but `run`, `maelstrom` and `quorum`.
//!
//! A test that needs a real process, `--memory`, a snapshot or a spec in Rhai belongs in `tests/cli`.

mod first_reports;
mod fixtures;
mod litmus;
mod long_streams;
mod oracle;
mod passes;
mod pipeline;
mod reader;
mod schema;
mod sessions;
mod support;
mod unknown_writes;
