//! `tribunal completions`: scripts for shells.

use super::Failure;
use crate::console::Console;
use crate::report::Exit;
use clap::Args;
use clap_complete::Shell;
use std::io::Write;

// The arguments of `completions`.
#[derive(Args, Debug)]
pub(crate) struct CompletionsArgs {
    /// The shell
    shell: Shell,
}

/// Runs `completions`.
pub(super) fn run(
    args: &CompletionsArgs,
    mut command: clap::Command,
    console: &mut Console<'_>,
) -> Result<Exit, Failure> {
    let mut script = Vec::new();
    clap_complete::generate(args.shell, &mut command, "tribunal", &mut script);
    console.stdout.write_all(&script)?;
    console.stdout.flush()?;
    Ok(Exit::Good)
}
