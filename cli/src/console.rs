//! The three standard streams, and files that replace one of them.

mod draft;
pub(crate) mod file;
mod output;
pub(crate) mod ownership;
mod stream;

pub(crate) use output::Output;
pub use stream::Terminal;
pub(crate) use stream::{Log, Stream};

use super::args::OutputArgs;
use super::heads::Heads;
use super::host::{Host, Stdin};
use super::inputs::{self, Input};
use super::progress::{Meter, Progress, Screen};
use super::signals;
use super::watchdog::Watchdog;
use crate::report::Exit;
use std::io::{self, Read};
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;
use tribunal_checker::advice::Message;

/// The streams of a run.
pub(crate) struct Console<'a> {
    /// Taken by the command that reads it.
    stdin: Option<Box<dyn Read + Send>>,
    heads: Heads,
    /// The program that embeds this one, if any.
    pub(crate) host: Option<Host>,
    pub(crate) meter: Arc<Meter>,
    /// The `[[history]]` entries of `tribunal.toml`, if the command takes them.
    pub(crate) rules: Vec<tribunal_pipeline::Rule>,
    pub(crate) stdout: Stream<'a>,
    pub(crate) stderr: Log<'a>,
    /// The flag that stops the work, once there is a watchdog. Until then a signal ends the process.
    stop_flag: Option<Arc<AtomicBool>>,
}

impl<'a> Console<'a> {
    pub(crate) fn new(
        host: Option<Host>,
        stdin: impl Read + Send + 'static,
        stdout: &'a mut dyn Terminal,
        stderr: &'a mut dyn Terminal,
    ) -> Self {
        let heads = Heads::default();
        Self {
            stdin: Some(Box::new(heads.record(stdin))),
            heads,
            host,
            meter: Arc::default(),
            rules: Vec::new(),
            stdout: Stream::new(stdout),
            stderr: Log::new(stderr),
            stop_flag: None,
        }
    }

    /// Standard input; empty the second time.
    pub(crate) fn take_stdin(&mut self) -> Box<dyn Read + Send> {
        self.stdin.take().unwrap_or_else(|| Box::new(io::empty()))
    }

    /// The input `-`, likewise.
    pub(crate) fn take_input(&mut self) -> Stdin {
        let histories = self.host.as_mut().map(Host::take_histories);
        let lines = self.host.as_ref().map(|host| Arc::clone(&host.lines)).unwrap_or_default();
        Stdin {
            histories: histories.unwrap_or_default(),
            bytes: self.take_stdin(),
            lines,
            meter: Arc::clone(&self.meter),
            #[cfg(feature = "check")]
            heads: self.heads.clone(),
        }
    }

    /// The text of a file, a pipe or `-`.
    #[cfg(feature = "check")]
    pub(crate) fn read_text(&mut self, path: &std::path::Path) -> Result<String, crate::Failure> {
        use std::io::Read;

        let mut bytes = Vec::new();
        let read = match path.as_os_str() == "-" {
            true => self.take_stdin().read_to_end(&mut bytes),
            false if path.is_file() => {
                std::fs::File::open(path).and_then(|mut file| file.read_to_end(&mut bytes))
            }
            false => {
                std::fs::File::open(path).and_then(|pipe| self.heads.record(pipe).read_to_end(&mut bytes))
            }
        };
        let text = read.and_then(|_| tribunal_formats::decode_text(&bytes));
        text.map_err(|error| crate::Failure::Usage(format!("cannot read {}: {error}", path.display())))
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
    pub(crate) fn watch_over(&mut self, memory: Option<u64>, patience: Duration) -> Arc<Watchdog> {
        let flag = self.host.as_ref().map_or_else(signals::stop_flag, |host| Arc::clone(&host.interrupt));
        self.stop_flag = Some(Arc::clone(&flag));

        let watchdog = Watchdog::start(memory, flag, patience);
        watchdog.meter.get_or_init(|| Arc::clone(&self.meter));
        watchdog
    }

    /// Whether a signal or the host has stopped the work.
    pub(crate) fn was_interrupted(&self) -> bool {
        self.stop_flag.as_ref().is_some_and(|flag| flag.load(Ordering::SeqCst))
    }

    /// Prints an error and returns its exit code.
    pub(crate) fn complain(&mut self, message: impl Into<Message>) -> Exit {
        self.stderr.error(message);
        Exit::BadInput
    }

    /// Prints a warning.
    pub(crate) fn warn(&mut self, message: &str) {
        self.stderr.warn(message);
    }

    /// Prints a line that is neither a result nor a problem.
    #[cfg(all(feature = "run", not(target_family = "wasm")))]
    pub(crate) fn tell(&mut self, message: &str) {
        self.stderr.print(&format!("{}\n", crate::text::clean_lines(message)));
    }
}
