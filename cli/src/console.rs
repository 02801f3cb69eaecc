//! The three standard streams, and files that replace one of them.

pub(crate) mod file;
pub(crate) mod ownership;

use super::Failure;
use super::args::OutputArgs;
use super::host::{Host, Stdin};
use super::inputs::{self, Input};
use super::progress::{Meter, Progress, Screen};
use super::watchdog::Watchdog;
use crate::report::{Exit, Look, Role};
use crate::text::clean_lines;
use file::NewFile;
use ownership::Purpose;
use std::io::{self, BufWriter, IsTerminal, Read, Stderr, Stdout, Write};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

/// An output stream that knows whether a person looks at it.
pub trait Terminal: Write {
    /// True if it is a terminal.
    fn is_terminal(&self) -> bool {
        false
    }
}

impl Terminal for Stdout {
    fn is_terminal(&self) -> bool {
        IsTerminal::is_terminal(self)
    }
}

impl Terminal for Stderr {
    fn is_terminal(&self) -> bool {
        IsTerminal::is_terminal(self)
    }
}

impl Terminal for Vec<u8> {}

/// The streams of a run.
pub(crate) struct Console<'a> {
    /// Taken by the command that reads it.
    pub(crate) stdin: Option<Box<dyn Read + Send>>,
    /// The program that embeds this one, if any.
    pub(crate) host: Option<Host>,
    pub(crate) meter: Arc<Meter>,
    /// The `[[history]]` entries of `tribunal.toml`, if the command takes them.
    pub(crate) rules: Vec<tribunal_pipeline::Rule>,
    pub(crate) stdout: &'a mut dyn Terminal,
    pub(crate) stderr: &'a mut dyn Terminal,
}

impl Console<'_> {
    /// Standard input; empty the second time.
    pub(crate) fn take_stdin(&mut self) -> Box<dyn Read + Send> {
        self.stdin.take().unwrap_or_else(|| Box::new(io::empty()))
    }

    /// The input `-`, likewise.
    pub(crate) fn take_input(&mut self) -> Stdin {
        let histories = self.host.as_mut().map(|host| std::mem::take(&mut host.histories));
        let lines = self.host.as_ref().map(|host| Arc::clone(&host.lines)).unwrap_or_default();
        Stdin {
            histories: histories.unwrap_or_default(),
            bytes: self.take_stdin(),
            lines,
            meter: Arc::clone(&self.meter),
        }
    }

    /// Shows how far the work on these inputs is, if somebody watches.
    #[cfg(feature = "check")]
    pub(crate) fn progress(&self, paths: &[PathBuf], output: &OutputArgs) -> Progress {
        self.progress_below(paths, inputs::FolderArgs::default(), output)
    }

    /// Like `progress`, for a command that may read subfolders.
    pub(crate) fn progress_below(
        &self,
        paths: &[PathBuf],
        folders: inputs::FolderArgs,
        output: &OutputArgs,
    ) -> Progress {
        let host = self.host.as_ref().and_then(|host| host.progress.clone()).map(Screen::Host);
        let screen = host.or_else(|| self.stderr.is_terminal().then_some(Screen::Terminal));
        let (paths, output) = (paths.to_vec(), output.clone());
        let lengths = move || {
            let inputs =
                inputs::expand(&paths, folders, &output).filter(|input| !matches!(input, Input::End(_)));
            inputs.map(|input| input.length()).collect()
        };
        Progress::new(&self.meter, screen, Box::new(lengths))
    }

    /// Shows the steps of work that is not about histories, if somebody watches.
    #[cfg(feature = "check")]
    pub(crate) fn progress_of_steps(&self, output: &OutputArgs) -> Progress {
        self.meter.show_only_steps();
        self.progress(&[], output)
    }

    /// Starts the watchdog of a run. A host stops the work by its flag, otherwise signals stop it. Results that are not reported
    /// within `patience` after the stop are given up.
    pub(crate) fn watch_over(&self, memory: Option<u64>, patience: Duration) -> Arc<Watchdog> {
        let watchdog = match &self.host {
            Some(host) => Watchdog::start_under(memory, Arc::clone(&host.interrupt), patience),
            None => Watchdog::start(memory, patience),
        };
        watchdog.meter.get_or_init(|| Arc::clone(&self.meter));
        watchdog
    }

    /// Prints an error and returns its exit code.
    pub(crate) fn complain(&mut self, message: &str) -> Exit {
        self.say("error", Role::Bad, message);
        Exit::BadInput
    }

    /// Prints a warning.
    pub(crate) fn warn(&mut self, message: &str) {
        self.say("warning", Role::Doubt, message);
    }

    /// Prints a line that is neither a result nor a problem.
    #[cfg(all(feature = "run", not(target_family = "wasm")))]
    pub(crate) fn tell(&mut self, message: &str) {
        let _ = writeln!(self.stderr, "{}", clean_lines(message));
    }

    fn say(&mut self, what: &str, role: Role, message: &str) {
        let look = Look::detect(self.stderr.is_terminal());
        // If standard error fails too, there is no way to report it.
        let _ = writeln!(self.stderr, "{}: {}", look.paint(role, what), clean_lines(message));
    }
}

/// Where results go.
pub(crate) struct Output<'a> {
    writer: BufWriter<Sink<'a>>,
    /// A person looks at it.
    pub(crate) terminal: bool,
}

enum Sink<'a> {
    Stream(&'a mut dyn Terminal),
    /// With its name, for errors.
    File(NewFile, PathBuf),
}

impl<'a> Output<'a> {
    /// Standard output, or the file that the options name, which [`finish`](Self::finish) puts in its place.
    pub(crate) fn open(args: &OutputArgs, stdout: &'a mut dyn Terminal) -> Result<Self, Failure> {
        Self::open_for(Purpose::Report, args, stdout)
    }

    /// Like [`open`](Self::open), for an output that need not be a report.
    pub(crate) fn open_for(
        purpose: Purpose,
        args: &OutputArgs,
        stdout: &'a mut dyn Terminal,
    ) -> Result<Self, Failure> {
        let (sink, terminal) = match args.output.as_deref().filter(|path| !is_stdout(path)) {
            None => {
                let terminal = stdout.is_terminal();
                (Sink::Stream(stdout), terminal)
            }
            Some(path) => {
                let file = NewFile::create(path, purpose);
                let file =
                    file.map_err(|error| Failure::Usage(file::unwritable(path, &error).to_string()))?;
                (Sink::File(file, path.to_owned()), false)
            }
        };
        Ok(Self { writer: BufWriter::new(sink), terminal })
    }

    /// Writes text through to the sink.
    pub(crate) fn print(&mut self, text: &str) -> io::Result<()> {
        self.writer.write_all(text.as_bytes())?;
        self.writer.flush()
    }

    /// Moves the file into place now, so that users who follow it see the output so far.
    pub(crate) fn publish(&mut self) -> io::Result<()> {
        self.writer.flush()?;
        match self.writer.get_mut() {
            Sink::Stream(_) => Ok(()),
            Sink::File(file, path) => file.put_in_place().map_err(|error| file::unwritable(path, &error)),
        }
    }

    /// Ends the output and moves the file into place. Without this call the old file stays.
    pub(crate) fn finish(mut self) -> io::Result<()> {
        self.publish()
    }
}

/// Whether a path means standard output.
fn is_stdout(path: &Path) -> bool {
    ["-", "/dev/stdout", "/dev/fd/1", "/proc/self/fd/1"].iter().any(|name| path == Path::new(name))
}

impl Write for Sink<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        match self {
            Self::Stream(stream) => stream.write(bytes),
            Self::File(file, _) => file.write(bytes),
        }
    }

    fn flush(&mut self) -> io::Result<()> {
        match self {
            Self::Stream(stream) => stream.flush(),
            Self::File(file, _) => file.flush(),
        }
    }
}

impl Write for Output<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.writer.write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.writer.flush()
    }
}
