//! Takes the place of `commands.rs` in the small build of `cargo verdict`, which has the command `check` alone.

mod check;

use super::Failure;
use super::console::Console;
use crate::report::Exit;
use clap::Subcommand;
use std::ffi::OsString;

/// The message for a user who asks for more.
pub(super) const LEFT_OUT: &str = "this small build has only the command `check`, without HTML reports; `cargo install --locked --path .` builds the whole program";

#[derive(Subcommand, Debug)]
pub(super) enum Command {
    /// Check histories against consistency models (the only command of this small build)
    Check(Box<check::CheckArgs>),
    #[command(external_subcommand)]
    Other(#[expect(dead_code, reason = "clap needs a place for the arguments")] Vec<OsString>),
}

/// Runs `check`, or says how to get the other commands.
pub(super) fn run(
    command: Command,
    _: fn() -> clap::Command,
    console: &mut Console<'_>,
) -> Result<Exit, Failure> {
    match command {
        Command::Check(args) => check::run(*args, console),
        Command::Other(_) => Err(Failure::Usage(LEFT_OUT.into())),
    }
}
