//! A client that is another program: one request a line on its standard input, one reply a line on its standard output.
//!
//! A reply is matched to its request by order alone. So after a timeout or a line that is no reply, the process is replaced, and a
//! reply without a request ends the run: earlier replies may have been matched to the wrong requests.

use crate::process::Process;
use crate::{Client, Error, Node, Operation, Response, json};
use serde_json::Value;
use std::ffi::OsString;
use std::io::{BufRead, BufReader, Read, Write};
use std::process::{ChildStdin, ChildStdout, Command, Stdio};
use std::sync::mpsc::{Receiver, RecvTimeoutError, SyncSender, sync_channel};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, Weak};
use std::time::Duration;

/// How long a program may take to start.
const START_TIME: Duration = Duration::from_secs(5);

/// How long a program may take to end after its input has.
const END_TIME: Duration = Duration::from_millis(500);

/// Longer lines are no replies.
const LINE_LIMIT: u64 = 1 << 20;

/// A program that is started once for each connection.
#[derive(Debug)]
pub struct Adapter {
    program: OsString,
    arguments: Vec<OsString>,
    prefix: String,
    timeout: Duration,
    /// `None` once the run has ended.
    processes: Mutex<Option<Vec<Weak<Mutex<Process>>>>>,
}

impl Adapter {
    /// An adapter whose keys begin with `prefix`, and that is killed if a reply takes longer than `timeout`.
    #[must_use]
    pub fn new(program: OsString, arguments: Vec<OsString>, prefix: String, timeout: Duration) -> Self {
        Self { program, arguments, prefix, timeout, processes: Mutex::new(Some(Vec::new())) }
    }
}

fn locked<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

impl Node for Adapter {
    fn name(&self) -> String {
        // The arguments may hold a password.
        format!("the adapter `{}`", self.program.display())
    }

    fn connect(&self) -> Result<Box<dyn Client>, Error> {
        let mut processes = locked(&self.processes);
        let processes = processes.as_mut().ok_or_else(|| Error::unknown("the run has ended"))?;

        let mut command = Command::new(&self.program);
        command.args(&self.arguments).stdin(Stdio::piped()).stdout(Stdio::piped());
        let mut process = Process::start(&mut command).map_err(|error| Error::Fatal(error.to_string()))?;
        let input = process.child().stdin.take();
        let output =
            process.child().stdout.take().ok_or_else(|| Error::unknown("the adapter has no output"))?;

        let (sender, lines) = sync_channel(1);
        std::thread::Builder::new().spawn(move || forward_lines(output, &sender)).map_err(Error::unknown)?;

        let process = Arc::new(Mutex::new(process));
        processes.retain(|process| process.strong_count() > 0);
        processes.push(Arc::downgrade(&process));
        Ok(Box::new(Connection {
            process,
            input,
            lines,
            prefix: self.prefix.clone(),
            timeout: self.timeout,
            last: None,
            last_reply: String::new(),
        }))
    }

    fn start_time(&self) -> Duration {
        START_TIME
    }

    fn close(&self) {
        let processes = locked(&self.processes).take().unwrap_or_default();
        processes.iter().filter_map(Weak::upgrade).for_each(|process| locked(&process).kill());
    }
}

fn forward_lines(output: ChildStdout, lines: &SyncSender<String>) {
    let mut output = BufReader::new(output);
    loop {
        let mut line = Vec::new();
        if !output.by_ref().take(LINE_LIMIT).read_until(b'\n', &mut line).is_ok_and(|length| length > 0) {
            return;
        }

        let line = String::from_utf8_lossy(&line);
        let line = line.trim_start_matches('\u{feff}').trim();
        if !line.is_empty() && lines.send(line.to_owned()).is_err() {
            return;
        }
    }
}

struct Connection {
    process: Arc<Mutex<Process>>,
    input: Option<ChildStdin>,
    lines: Receiver<String>,
    prefix: String,
    timeout: Duration,
    /// The request before this one.
    last: Option<Value>,
    last_reply: String,
}

impl Client for Connection {
    fn invoke(&mut self, operation: &Operation) -> Result<Response, Error> {
        let request = Value::from(json::request(operation, &self.prefix));
        let timeout = if self.last.is_none() { self.timeout + START_TIME } else { self.timeout };
        self.expect_silence()?;
        self.last = Some(request.clone());

        // If the adapter has ended, its output says so.
        if let Some(input) = &mut self.input {
            _ = input.write_all(format!("{request}\n").as_bytes());
        }
        let line = match self.lines.recv_timeout(timeout) {
            Ok(line) => line,
            Err(RecvTimeoutError::Timeout) => return Err(Error::unknown("timed out")),
            Err(RecvTimeoutError::Disconnected) => return Err(self.ended()),
        };

        let is_repeat = line == self.last_reply;
        self.last_reply.clone_from(&line);

        json::reply(operation, &line).unwrap_or_else(|expected| {
            // A second reply to the last request can arrive after this one was sent.
            let hint =
                if is_repeat { "; it repeats the last reply: print one line for each request" } else { "" };
            let message = format!(
                "the adapter answered a {} with `{}`; expected {expected}{hint}",
                operation.function(),
                beginning(&line)
            );
            Err(misbehaviour(&line, message))
        })
    }
}

impl Connection {
    fn expect_silence(&mut self) -> Result<(), Error> {
        let Ok(line) = self.lines.try_recv() else { return Ok(()) };

        let after = self
            .last
            .as_ref()
            .map_or("before the first request".into(), |last| format!("after its reply to {last}"));
        let message = format!(
            "the adapter printed `{}` {after}; print one line for each request, and logs to standard error",
            beginning(&line)
        );
        Err(misbehaviour(&line, message))
    }

    fn ended(&self) -> Error {
        match locked(&self.process).wait(END_TIME) {
            Some(status) => Error::Unknown(format!("the adapter ended without a reply ({status})")),
            None => Error::unknown("the adapter closed its output"),
        }
    }
}

impl Drop for Connection {
    fn drop(&mut self) {
        self.input = None;
        locked(&self.process).wait(END_TIME);
    }
}

/// A stray line leaves one outcome unknown. A wrong reply is a bug that a restart would not fix.
fn misbehaviour(line: &str, message: String) -> Error {
    let is_reply = serde_json::from_str::<Value>(line)
        .is_ok_and(|line| ["ok", "fail", "info"].iter().any(|&outcome| line["outcome"] == outcome));
    if is_reply { Error::Fatal(message) } else { Error::Unknown(message) }
}

fn beginning(line: &str) -> String {
    line.chars().take(100).collect()
}
