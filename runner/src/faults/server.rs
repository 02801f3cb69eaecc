//! A server that the run starts, kills, pauses and ends.

use crate::process::{Paused, Process, shell};
use crate::{Environment, Secrets, locked};
use std::collections::VecDeque;
use std::io::{self, BufRead, BufReader, PipeReader, Read};
use std::process::Stdio;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

/// How long a server may take to shut down.
const SHUTDOWN: Duration = Duration::from_secs(3);

/// A server that ends this soon after a restart is started again, because the killed one may still have held a lock.
const RESTART: Duration = Duration::from_secs(1);

/// How often that is tried.
const ATTEMPTS: u32 = 5;

/// The number of lines of output that are kept for messages.
const TAIL: usize = 8;

/// Why a server is not running.
pub(crate) enum Ended {
    /// It has ended with an error or by a signal.
    Crashed(String),
    Other(String),
}

impl From<String> for Ended {
    fn from(message: String) -> Self {
        Self::Other(message)
    }
}

/// A command that runs a server in the foreground. Dropping it ends the server.
#[derive(Debug)]
pub struct Server {
    command: String,
    name: String,
    environment: Environment,
    /// What its output must not show: a server may repeat an option that it refuses.
    secrets: Secrets,
    process: Option<Process>,
    pause: Option<Paused>,
    started: Instant,
    attempts_left: u32,
    output: Arc<Mutex<VecDeque<String>>>,
}

impl Server {
    /// A server that has not been started. Messages use its `name`, because the command may hold a password.
    #[must_use]
    pub fn new(command: String, name: String, environment: Environment, secrets: Secrets) -> Self {
        Self {
            command,
            name,
            environment,
            secrets,
            process: None,
            pause: None,
            started: Instant::now(),
            attempts_left: 0,
            output: Arc::default(),
        }
    }

    pub(super) fn kill(&mut self) {
        self.process = None;
        self.pause = None;
        self.attempts_left = ATTEMPTS;
    }

    pub(super) fn pause(&mut self) {
        // Replacing a pause would end it.
        if self.pause.is_none() {
            self.pause = self.process.as_ref().and_then(Process::pause);
        }
    }

    /// Starts the server, or lets it continue.
    pub(super) fn heal(&mut self) -> Result<(), String> {
        self.pause = None;
        if self.process.is_none() {
            self.start().map_err(|error| format!("cannot start {}: {error}", self.name))?;
        }
        Ok(())
    }

    /// Fails if the server has ended by itself.
    pub(super) fn watch(&mut self) -> Result<(), Ended> {
        let Some(status) = self.process.as_mut().and_then(|process| process.wait(Duration::ZERO)) else {
            return Ok(());
        };

        // This also lets the last lines of output arrive.
        std::thread::sleep(Duration::from_millis(100));
        if self.attempts_left > 0 && self.started.elapsed() < RESTART {
            self.attempts_left -= 1;
            self.process = None;
            return Ok(self.heal()?);
        }

        let advice = if status.success() { "; it must stay in the foreground" } else { "" };
        let output = locked(&self.output);
        let output: String = output.iter().map(|line| format!("\n  {}", self.secrets.screen(line))).collect();
        let message = format!("{} ended by itself ({status}){advice}{output}", self.name);
        Err(if status.success() { Ended::Other(message) } else { Ended::Crashed(message) })
    }

    fn start(&mut self) -> io::Result<()> {
        let (reader, writer) = io::pipe()?;
        let mut command = shell(&self.command, &self.environment);
        command.stdin(Stdio::null()).stdout(writer.try_clone()?).stderr(writer);

        let output = Arc::clone(&self.output);
        std::thread::Builder::new().spawn(move || keep_tail(reader, &output))?;
        self.process = Some(Process::start(&mut command)?);
        self.started = Instant::now();
        Ok(())
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        self.pause = None;
        self.process.iter_mut().for_each(|process| process.terminate(SHUTDOWN));
    }
}

fn keep_tail(reader: PipeReader, tail: &Mutex<VecDeque<String>>) {
    let mut reader = BufReader::new(reader);
    let mut line = Vec::new();

    while reader.by_ref().take(4096).read_until(b'\n', &mut line).is_ok_and(|length| length > 0) {
        let mut tail = locked(tail);
        if tail.len() == TAIL {
            tail.pop_front();
        }
        tail.push_back(String::from_utf8_lossy(&line).trim_end().to_owned());
        line.clear();
    }
}
