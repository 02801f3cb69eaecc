//! The program as its callers see it: exit codes, streams, text.

mod action;
mod again;
#[path = "../released/archives.rs"]
mod archives;
mod certify;
mod ci;
mod config;
mod core_models;
mod corpus;
mod diagrams;
#[cfg(all(target_os = "linux", target_env = "gnu"))]
mod executable;
mod exits;
mod extremes;
#[path = "../quick/tests/fixtures.rs"]
mod fixtures;
mod forms;
mod generate;
mod headlines;
mod html;
mod input;
mod languages;
mod limits;
mod listings;
mod many_violations;
mod markdown;
mod monitor;
mod outputs;
mod own_types;
mod passes;
mod profile;
mod quorum;
mod readme;
mod recovery;
mod reports;
#[path = "../quick/tests/schema.rs"]
mod schema;
mod scripts;
mod sentences;
mod shards;
mod show;
mod shrink;
mod support;
mod systems;
mod versions;
mod wording;
