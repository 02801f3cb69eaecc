//! How the program reads files.

mod coarse_clocks;
mod files;
mod process;
mod protocols;
mod text;
