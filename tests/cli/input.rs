//! How the program reads files.

mod bad_input;
mod coarse_clocks;
mod files;
mod folders;
mod mapping;
mod protocols;
mod signs;
mod text;
