//! One process of an adapter: its lines in both directions, and its end.

use super::{Line, Mode, Settings};
use crate::json::Fields;
use crate::process::{Paused, Process, is_crash};
use crate::{Environment, Error, locked};
use serde_json::Value;
use std::collections::BTreeMap;
use std::io::{BufRead, BufReader, Read, Write};
use std::process::{ChildStdin, ChildStdout, Command, ExitStatus, Stdio};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{Sender, channel};
use std::sync::{Arc, Mutex, OnceLock};
use std::thread::Builder;
use std::time::Duration;

/// How long a program may take to end after its input has.
pub(super) const END_TIME: Duration = Duration::from_millis(500);

/// The longest line, beside its values.
const LINE_LIMIT: u64 = 1 << 20;

/// No reply has more values than this.
const VALUES: u64 = 512;

/// Dropping it kills the process.
#[derive(Debug)]
pub(super) struct Program {
    process: Mutex<Process>,
    input: Mutex<Option<Input>>,
    deaths: Arc<Deaths>,
    /// Its end has been counted, or was the runner's doing.
    is_accounted_for: AtomicBool,
    was_killed: AtomicBool,
}

#[derive(Debug)]
enum Input {
    Direct(ChildStdin),
    /// Through a thread, where the pipe can be full and would block a client beyond its timeout.
    Queued(Sender<String>),
}

/// How often the processes of an adapter have crashed, by their exit status.
#[derive(Default, Debug)]
pub(super) struct Deaths {
    counts: Mutex<BTreeMap<String, u64>>,
    /// The first crash that left a request without its reply.
    pub(super) during_request: OnceLock<ExitStatus>,
}

impl Deaths {
    pub(super) fn warnings(&self, name: &str) -> Vec<String> {
        let warning = |(status, &times): (&String, &u64)| {
            let times = if times == 1 { "once".into() } else { format!("{times} times") };
            format!(
                "{name} crashed {times} ({status}); if the store runs inside it, that may be a bug of the store"
            )
        };
        locked(&self.counts).iter().map(warning).collect()
    }
}

impl Program {
    /// Starts a process. `receive` gets its lines until it returns false, and is dropped at their end.
    pub(super) fn start(
        settings: &Settings,
        deaths: &Arc<Deaths>,
        client: Option<usize>,
        receive: impl FnMut(Line) -> bool + Send + 'static,
    ) -> Result<Arc<Self>, Error> {
        let mut command = Command::new(&settings.program);
        command.args(&settings.arguments).stdin(Stdio::piped()).stdout(Stdio::piped());
        Environment { client, ..settings.environment.clone() }.apply(&mut command);

        let mut process = Process::start(&mut command).map_err(|error| Error::Fatal(error.to_string()))?;
        let pipes = process.child().stdin.take().zip(process.child().stdout.take());
        let (mut input, output) = pipes.ok_or_else(|| Error::unknown("the adapter has no pipes"))?;

        let limit = LINE_LIMIT + VALUES * settings.codec.size.unwrap_or(0) as u64;
        Builder::new().spawn(move || forward_lines(output, limit, receive)).map_err(Error::unknown)?;

        let input = if settings.mode == Mode::Client && settings.codec.size.is_none() {
            Input::Direct(input)
        } else {
            let (sender, lines) = channel::<String>();
            let write = move || lines.iter().try_for_each(|line| input.write_all(line.as_bytes()));
            Builder::new().spawn(write).map_err(Error::unknown)?;
            Input::Queued(sender)
        };

        Ok(Arc::new(Self {
            process: Mutex::new(process),
            input: Mutex::new(Some(input)),
            deaths: Arc::clone(deaths),
            is_accounted_for: AtomicBool::new(false),
            was_killed: AtomicBool::new(false),
        }))
    }

    /// Sends a request. If the process has ended, its output says so.
    pub(super) fn send(&self, request: Fields) {
        let line = format!("{}\n", Value::from(request));
        match &mut *locked(&self.input) {
            Some(Input::Direct(input)) => _ = input.write_all(line.as_bytes()),
            Some(Input::Queued(sender)) => _ = sender.send(line),
            None => {}
        }
    }

    /// The error of a request after the output has ended.
    pub(super) fn silence(&self) -> Error {
        let Some(status) = self.wait(END_TIME) else {
            return Error::unknown("the adapter closed its output");
        };
        if is_crash(status) && !self.was_killed.load(Ordering::Relaxed) {
            _ = self.deaths.during_request.set(status);
        }
        Error::Unknown(format!("the adapter ended without a reply ({status})"))
    }

    /// Closes its input, and kills it unless it ends in time.
    pub(super) fn end(&self, limit: Duration) {
        *locked(&self.input) = None;
        self.wait(limit);
        self.kill();
    }

    pub(super) fn kill(&self) {
        self.was_killed.fetch_or(self.wait(Duration::ZERO).is_none(), Ordering::Relaxed);
        self.is_accounted_for.store(true, Ordering::Relaxed);
        locked(&self.process).kill();
    }

    pub(super) fn pause(&self) -> Option<Paused> {
        locked(&self.process).pause()
    }

    fn wait(&self, limit: Duration) -> Option<ExitStatus> {
        let status = locked(&self.process).wait(limit)?;
        if !self.is_accounted_for.swap(true, Ordering::Relaxed) && is_crash(status) {
            *locked(&self.deaths.counts).entry(status.to_string()).or_default() += 1;
        }
        Some(status)
    }
}

/// A line beyond the limit is the last one.
fn forward_lines(output: ChildStdout, limit: u64, mut receive: impl FnMut(Line) -> bool) {
    let mut output = BufReader::new(output);
    let mut bytes = Vec::new();

    while output.by_ref().take(limit).read_until(b'\n', &mut bytes).is_ok_and(|length| length > 0) {
        let text = String::from_utf8_lossy(&bytes);
        let text = text.trim_start_matches('\u{feff}').trim();
        let line = || Line { text: text.to_owned(), fields: serde_json::from_str(text).ok() };
        if !text.is_empty() && !receive(line()) || bytes.len() as u64 == limit {
            return;
        }
        bytes.clear();
    }
}
