//! `tribunal man`: pages for `man`.

use super::Failure;
use crate::console::{Console, file};
use crate::report::Exit;
use clap::{Args, Command};
use clap_mangen::Man;
use std::io::Write;
use std::path::PathBuf;

// The arguments of `man`.
#[derive(Args, Debug)]
pub(crate) struct ManArgs {
    /// The command whose page to print [default: the program's]
    #[arg(value_name = "COMMAND")]
    command: Option<String>,

    /// Write all pages to this folder: tribunal.1, tribunal-check.1, …
    #[arg(long, value_name = "FOLDER", conflicts_with = "command")]
    folder: Option<PathBuf>,
}

/// Runs `man`.
pub(super) fn run(args: &ManArgs, program: Command, console: &mut Console<'_>) -> Result<Exit, Failure> {
    // Each page lists the options that all commands share.
    let mut program = program;
    program.build();
    if let Some(folder) = &args.folder {
        std::fs::create_dir_all(folder)?;
        let write = |command: &Command, name: &str| {
            let page = page(command, name)?;
            file::write(&folder.join(format!("{name}.1")), |out| out.write_all(&page))
        };
        write(&program, "tribunal")?;
        for command in program.get_subcommands().filter(|command| !command.is_hide_set()) {
            write(command, &format!("tribunal-{}", command.get_name()))?;
        }
        return Ok(Exit::Good);
    }
    let text = match &args.command {
        None => page(&program, "tribunal")?,
        Some(name) => {
            let command = program.find_subcommand(name).ok_or_else(|| {
                Failure::Usage(format!("there is no command `{name}`; tribunal --help lists them"))
            })?;
            page(command, &format!("tribunal-{name}"))?
        }
    };
    console.stdout.write_all(&text)?;
    console.stdout.flush()?;
    Ok(Exit::Good)
}

fn page(command: &Command, name: &str) -> std::io::Result<Vec<u8>> {
    // clap_mangen would drop the descriptions of the options that `-h` leaves out.
    let command = command.clone().mut_args(|option| option.hide_short_help(false));

    let mut text = Vec::new();
    // An empty date would be left out, and the next field would take its place.
    let page = Man::new(command)
        .title(name.to_uppercase())
        .date(" ")
        .source(concat!("tribunal ", env!("CARGO_PKG_VERSION")));
    page.render(&mut text)?;
    Ok(text)
}
