//! The history of a run: its clock, its file and its counts. Lines are written as operations complete, so memory does not grow.

use crate::json::{self, Fields};
use crate::{Error, Operation, Response, Secrets, Workload};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::io::{self, BufWriter, Write};
use std::time::Instant;

/// Errors are cut to this many characters.
const ERROR_LENGTH: usize = 240;

/// This many different errors are counted.
const ERRORS: usize = 200;

/// How the operations of a run ended.
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug)]
pub struct Counts {
    /// They completed.
    pub ok: u64,
    /// They had no effect.
    pub fail: u64,
    /// Their outcome is unknown.
    pub info: u64,
    /// They completed, and another operation was running at some moment of theirs.
    pub overlapping: u64,
}

impl Counts {
    /// The number of operations.
    #[must_use]
    pub fn total(&self) -> u64 {
        self.ok + self.fail + self.info
    }
}

/// An operation that has begun.
pub(crate) struct Invocation {
    pub(crate) operation: Operation,
    process: i64,
    start: i64,
    /// The number of invocations up to this one, if no other operation was running at its start.
    alone_since: Option<u64>,
}

pub(crate) struct History {
    file: BufWriter<Box<dyn Write + Send>>,
    /// It is written with the first line, so a run without operations writes nothing.
    header: String,
    secrets: Secrets,
    begin: Instant,
    last_time: i64,
    invocations: u64,
    /// The first error of the file. Nothing is written after it.
    pub(crate) write_error: Option<io::Error>,
    pub(crate) counts: Counts,
    /// The counts of each function.
    pub(crate) functions: BTreeMap<&'static str, Counts>,
    errors: BTreeMap<String, u64>,
}

impl History {
    /// Begins a history. Its header has the `settings` of the run.
    pub(crate) fn new(
        file: Box<dyn Write + Send>,
        workload: Workload,
        settings: &Value,
        secrets: Secrets,
    ) -> Self {
        let spec = workload.spec();
        let initial = match workload {
            Workload::Bank => format!(r#","initial":{}"#, json::opening_balances()),
            _ => String::new(),
        };

        Self {
            file: BufWriter::with_capacity(1 << 16, file),
            header: format!("{{\"tribunal\":1,\"spec\":\"{spec}\"{initial},\"run\":{settings}}}\n"),
            secrets,
            begin: Instant::now(),
            last_time: 0,
            invocations: 0,
            write_error: None,
            counts: Counts::default(),
            functions: BTreeMap::new(),
            errors: BTreeMap::new(),
        }
    }

    /// Nanoseconds since the beginning. No two calls return the same time.
    pub(crate) fn now(&mut self) -> i64 {
        let elapsed = i64::try_from(self.begin.elapsed().as_nanos()).unwrap_or(i64::MAX);
        self.last_time = elapsed.max(self.last_time + 1);
        self.last_time
    }

    /// Begins an operation, before its request is sent.
    pub(crate) fn invoke(&mut self, process: i64, operation: Operation) -> Invocation {
        let is_alone = self.invocations == self.counts.total();
        self.invocations += 1;
        Invocation {
            operation,
            process,
            start: self.now(),
            alone_since: is_alone.then_some(self.invocations),
        }
    }

    /// Ends an operation, after its response has come.
    pub(crate) fn complete(&mut self, invocation: &Invocation, result: &Result<Response, Error>) {
        let Invocation { operation, process, start, alone_since } = invocation;
        let end = self.now();
        if matches!(operation, Operation::OpenBank(_)) {
            // The header has the opening balances.
            self.invocations -= 1;
            return;
        }
        let overlaps = *alone_since != Some(self.invocations);

        for counts in [&mut self.counts, self.functions.entry(operation.function()).or_default()] {
            match result {
                Ok(_) => counts.ok += 1,
                Err(Error::Refused(_)) => counts.fail += 1,
                Err(_) => counts.info += 1,
            }
            counts.overlapping += u64::from(overlaps && result.is_ok());
        }

        let fields = Flat(json::recorded(operation, result.as_ref().ok()));
        let ending = match result {
            Ok(_) => format!(r#""end":{end}"#),
            Err(error) => {
                let reason = json!(self.count_error(error));
                match error {
                    Error::Refused(_) => format!(r#""end":{end},"outcome":"fail","reason":{reason}"#),
                    _ => format!(r#""outcome":"info","reason":{reason}"#),
                }
            }
        };
        self.write(format_args!(r#"{{"process":{process},{fields}"start":{start},{ending}}}"#));
    }

    /// Counts an error, and returns its text as it may be shown.
    pub(crate) fn count_error(&mut self, error: &Error) -> String {
        let text: String = self.secrets.hide(&error.to_string()).chars().take(ERROR_LENGTH).collect();
        if self.errors.len() < ERRORS || self.errors.contains_key(&text) {
            *self.errors.entry(text.clone()).or_default() += 1;
        }
        text
    }

    /// The errors with their numbers, the most frequent first.
    pub(crate) fn errors(&self) -> Vec<(String, u64)> {
        let mut errors: Vec<(String, u64)> = self.errors.clone().into_iter().collect();
        errors.sort_by_key(|error| std::cmp::Reverse(error.1));
        errors
    }

    /// Records a fault that lasted from `start` until now.
    pub(crate) fn fault(&mut self, text: &str, start: i64) {
        let until = self.now();
        self.write(format_args!(
            r#"{{"event":"annotation","time":{start},"until":{until},"text":{}}}"#,
            json!(text)
        ));
    }

    /// Records that the whole system is down.
    pub(crate) fn crash(&mut self) {
        let time = self.now();
        self.write(format_args!(r#"{{"event":"crash","time":{time}}}"#));
    }

    pub(crate) fn flush(&mut self) {
        if self.write_error.is_none() {
            self.write_error = self.file.flush().err();
        }
    }

    fn write(&mut self, line: std::fmt::Arguments<'_>) {
        if self.write_error.is_none() {
            self.write_error = writeln!(self.file, "{}{line}", std::mem::take(&mut self.header)).err();
        }
    }
}

/// Prints fields without their braces, each followed by a comma.
struct Flat(Fields);

impl std::fmt::Display for Flat {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.0.iter().try_for_each(|(name, value)| write!(f, r#""{name}":{value},"#))
    }
}
