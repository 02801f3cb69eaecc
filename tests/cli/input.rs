//! How the program reads files.

mod coarse_clocks;
mod encodings;
mod files;
#[cfg(unix)]
mod pipes;
mod process;
mod protocols;
mod text;
