//! The program as its callers see it: exit codes, streams, text.

#[path = "cli/again.rs"]
mod again;
#[path = "cli/input/bad_input.rs"]
mod bad_input;
#[path = "cli/certify.rs"]
mod certify;
#[path = "cli/ci.rs"]
mod ci;
#[path = "cli/input/coarse_clocks.rs"]
mod coarse_clocks;
#[path = "cli/config.rs"]
mod config;
#[path = "cli/diagrams.rs"]
mod diagrams;
#[path = "cli/exits.rs"]
mod exits;
#[path = "cli/input/files.rs"]
mod files;
#[path = "cli/input/folders.rs"]
mod folders;
#[path = "cli/forms.rs"]
mod forms;
#[path = "cli/generate.rs"]
mod generate;
#[path = "cli/limits.rs"]
mod limits;
#[path = "cli/listings.rs"]
mod listings;
#[path = "cli/input/mapping.rs"]
mod mapping;
#[path = "cli/monitor.rs"]
mod monitor;
#[path = "cli/outputs.rs"]
mod outputs;
#[path = "cli/own_types.rs"]
mod own_types;
#[path = "cli/profile.rs"]
mod profile;
#[path = "cli/input/protocols.rs"]
mod protocols;
#[path = "cli/recovery.rs"]
mod recovery;
#[path = "cli/reports.rs"]
mod reports;
#[path = "cli/scripts.rs"]
mod scripts;
#[path = "cli/shards.rs"]
mod shards;
#[path = "cli/show.rs"]
mod show;
#[path = "cli/shrink.rs"]
mod shrink;
#[path = "cli/input/signs.rs"]
mod signs;
#[path = "cli/support.rs"]
mod support;
#[path = "cli/input/text.rs"]
mod text;
#[path = "cli/versions.rs"]
mod versions;
#[path = "cli/wording.rs"]
mod wording;
