//! The library as its users call it, and the structure of the workspace.

#[cfg(target_os = "linux")]
mod action;
mod architecture;
#[cfg(feature = "formats")]
mod calls;
#[cfg(feature = "quorum")]
mod checks;
mod claims;
mod declarations;
#[cfg(all(feature = "proptest", feature = "shuttle"))]
mod driver;
#[cfg(feature = "cli")]
mod entrances;
mod face;
mod false_violations;
#[cfg(feature = "formats")]
mod files;
#[cfg(feature = "cli")]
mod footprints;
mod harness;
mod initial;
// Only the executable for musl has this module. Here its test runs against glibc.
#[cfg(all(target_arch = "x86_64", target_env = "gnu", unix))]
#[path = "../../src/memmove.rs"]
mod memmove;
#[cfg(feature = "formats")]
mod memory;
mod names;
#[cfg(feature = "cli")]
mod quorum;
#[cfg(feature = "formats")]
mod regressions;
mod report;
mod shrink;
mod simulation;
#[cfg(unix)]
mod tiers;
mod typed;
#[cfg(feature = "quorum")]
mod warnings;
#[cfg(feature = "formats")]
mod words;
