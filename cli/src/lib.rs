//! The command line: [`run`] is the whole program.
//!
//! `commands/` has one file for each subcommand, and the modules beside it hold the shared code. Arguments come in as text, are
//! checked once, and are passed on as valid options. Results go to standard output (or `-o FILE`), everything else to standard
//! error.

mod args;
mod batch;
#[cfg_attr(not(feature = "check"), path = "commands/only_check.rs")]
mod commands;
mod config;
mod console;
mod data_type;
mod desk;
mod heads;
mod help;
mod host;
mod inputs;
mod job_warnings;
mod memory;
mod paths;
mod process;
mod progress;
mod shard;
mod signals;
mod units;
mod version;
mod watchdog;

#[cfg(feature = "check")]
pub use args::settings::Settings;
pub use console::Terminal;
pub use host::Host;
pub use process::{Allocator, main};
pub use version::set_commit;

use crate::report::{Color, color};
use clap::error::{ContextKind, ContextValue, ErrorKind as Misuse};
use clap::{CommandFactory, Parser};
use commands::Command;
use console::Console;
use report::Exit;
use std::ffi::OsString;
use std::io::{self, Read, Write};
use std::path::{Path, PathBuf};
use tribunal_explain::text;
use tribunal_pipeline::caught;
use tribunal_report as report;

/// Checks recorded histories for linearizability and other consistency models, and shows what is wrong.
#[derive(Parser, Debug)]
#[command(name = "tribunal", version = version::text(), after_help = help::EXAMPLES_AND_EXIT_CODES)]
struct Cli {
    /// Read options from this file [default: tribunal.toml in the working directory]
    #[arg(long = "config", value_name = "FILE", global = true, hide_short_help = true)]
    config_file: Option<PathBuf>,

    /// When to use colours
    #[arg(
        long,
        value_name = "WHEN",
        global = true,
        default_value = "auto",
        hide_default_value = true,
        hide_short_help = true
    )]
    color: Color,

    #[command(subcommand)]
    command: Command,
}

/// Why a command ended without a result of its own.
#[derive(Debug)]
enum Failure {
    /// The command line, or something that it names, is wrong.
    Usage(String),
    /// Output that could not be written.
    Io(io::Error),
}

impl From<io::Error> for Failure {
    fn from(error: io::Error) -> Self {
        Self::Io(error)
    }
}

/// Runs the program and returns the exit code. `args` starts with the program's name.
///
/// # Examples
/// ```
/// let (mut stdout, mut stderr) = (Vec::new(), Vec::new());
/// let history = br#"{"process":0,"f":"write","value":1,"start":1,"end":2}
/// {"process":1,"f":"read","value":0,"start":3,"end":4}"#;
/// let args = ["tribunal", "check", "--initial", "0", "-"];
/// let code = tribunal_cli::run(args, &history[..], &mut stdout, &mut stderr);
/// assert_eq!(code, 1);
/// assert!(String::from_utf8(stdout).unwrap().starts_with("-: linearizable: VIOLATED"));
/// ```
pub fn run<A: Into<OsString> + Clone>(
    args: impl IntoIterator<Item = A>,
    stdin: impl Read + Send + 'static,
    stdout: &mut dyn Terminal,
    stderr: &mut dyn Terminal,
) -> i32 {
    let mut console = Console::new(None, stdin, stdout, stderr);
    let args = args.into_iter().map(Into::into).collect();
    let result = config::with_config(args, Cli::command).and_then(|(args, rules)| {
        console.rules = rules;
        execute(help::parse(&args), &mut console)
    });
    conclude(result, &mut console)
}

impl Host {
    /// Runs the program as [`run`](run) does and returns the exit code. `args` starts with the program's name.
    ///
    /// # Examples
    /// ```
    /// use tribunal_cli::Host;
    /// use tribunal_formats::{ReadOptions, read_bytes};
    ///
    /// let line = br#"{"process":0,"f":"read","value":7,"start":1,"end":2}"#;
    /// let histories = read_bytes(line, "mine", &ReadOptions::new())?;
    /// let (mut stdout, mut stderr) = (Vec::new(), Vec::new());
    /// let code = Host { histories, ..Host::default() }.run(["tribunal", "check", "-"], &[][..], &mut stdout, &mut stderr);
    /// assert_eq!(code, 1);
    /// assert!(String::from_utf8(stdout).unwrap().starts_with("mine: linearizable: VIOLATED"));
    /// # Ok::<(), tribunal_formats::FormatError>(())
    /// ```
    pub fn run<A: Into<OsString> + Clone>(
        self,
        args: impl IntoIterator<Item = A>,
        stdin: impl Read + Send + 'static,
        stdout: &mut dyn Terminal,
        stderr: &mut dyn Terminal,
    ) -> i32 {
        let mut console = Console::new(Some(self), stdin, stdout, stderr);
        let args = Vec::from_iter(args.into_iter().map(Into::into));
        let result = execute(help::parse(&args), &mut console);
        conclude(result, &mut console)
    }
}

/// Does what the command line says.
fn execute(cli: Result<Cli, clap::Error>, console: &mut Console<'_>) -> Result<Exit, Failure> {
    match cli {
        Ok(cli) => {
            color(cli.color);
            caught(|| commands::run(cli.command, Cli::command, console))
                .unwrap_or_else(|fault| Err(Failure::Usage(fault)))
        }
        Err(error) => usage(&error, console),
    }
}

/// Prints the error of a command that ended without a result, if any. Returns the exit code.
fn conclude(result: Result<Exit, Failure>, console: &mut Console<'_>) -> i32 {
    let exit = match result {
        // The signal may have cut any step short, or the program that wrote the input.
        Ok(Exit::Good) if console.was_interrupted() => {
            console.warn(report::INTERRUPTED);
            Exit::Unknown
        }
        Ok(exit) => exit,
        Err(Failure::Io(error)) => console.complain(error.to_string()),
        Err(Failure::Usage(message)) => console.complain(&message),
    };
    exit as i32
}

/// Help and version on standard output, anything else on standard error.
fn usage(error: &clap::Error, console: &mut Console<'_>) -> Result<Exit, Failure> {
    if let Some(advice) = advice(error) {
        return Err(Failure::Usage(advice));
    }

    let rendered = |is_terminal: bool| match is_terminal && report::colors_wanted() {
        true => error.render().ansi().to_string(),
        false => error.render().to_string(),
    };
    if error.use_stderr() {
        console.stderr.print(&rendered(console.stderr.is_terminal()));
        return Ok(Exit::BadInput);
    }

    console.stdout.write_all(rendered(console.stdout.is_terminal()).as_bytes())?;
    console.stdout.flush()?;
    Ok(Exit::Good)
}

/// The error for a URL that is not parsed. Only its scheme is known to be no password.
fn misplaced_url(word: &str) -> Option<String> {
    let (before, _) = word.split_once("://")?;
    let scheme = before.rsplit(|c: char| !c.is_ascii_alphanumeric()).next()?;
    Some(format!("`{scheme}://...` is in a place that takes no URL; write tribunal run URL [OPTIONS]"))
}

/// Suggests what to write instead, if the mistake shows what the user meant.
fn advice(error: &clap::Error) -> Option<String> {
    let word = |kind| match error.get(kind) {
        Some(ContextValue::String(word)) => Some(word.as_str()),
        _ => None,
    };

    let typed = [ContextKind::InvalidSubcommand, ContextKind::InvalidArg, ContextKind::InvalidValue];
    if let Some(advice) = typed.into_iter().find_map(|kind| misplaced_url(word(kind)?)) {
        return Some(advice);
    }

    match error.kind() {
        // A user who names only a file wants to check it.
        Misuse::InvalidSubcommand => {
            let word = word(ContextKind::InvalidSubcommand)?;
            let is_input = word == "-" || Path::new(word).exists();
            is_input.then(|| format!("`{word}` is no command; to check it: tribunal check {word}"))
        }
        #[cfg(not(feature = "check"))]
        Misuse::InvalidValue if word(ContextKind::InvalidValue) == Some("html") => {
            Some(commands::LEFT_OUT.into())
        }
        Misuse::UnknownArgument => {
            let form = word(ContextKind::InvalidArg)?.strip_prefix("--")?;
            let is_form = ["json", "jsonl", "junit", "github", "html", "csv"].contains(&form);
            is_form.then(|| format!("`--{form}` is no option; write --format {form}"))
        }
        _ => None,
    }
}
