//! Files of typed calls.

use super::calls::{Annotation, Calls, Versioned};
use super::finding::Violation;
use super::{SavedSpec, line};
use crate::checker::history::OperationLevel;
use crate::{Call, CallCrash, Outcome};
use serde_json::{Map, Value};
use std::collections::HashMap;
use std::fmt::Write as _;
use std::fs::File;
use std::io::{self, BufRead, BufReader, Write};
use std::path::Path;
use thiserror::Error;
use tribunal_base::sort::Sort;

/// Why a file of calls cannot be read.
#[derive(Debug, Error)]
#[non_exhaustive]
pub enum SavedError {
    /// An error of the operating system.
    #[error("{path}: {error}")]
    Io {
        /// The file.
        path: String,
        /// What the system said.
        error: io::Error,
    },
    /// A line does not belong to a history of this specification.
    #[error("{path}:{line}: {what}")]
    Line {
        /// The file.
        path: String,
        /// The 1-based line.
        line: u64,
        /// What is wrong.
        what: String,
    },
}

/// The test that failed, and the violation that it found.
type Failed<'a> = (&'a str, Option<&'a Violation>);

/// The header of a file: the specification's type, and the failure.
pub(super) fn header(spec: &str, failed: Option<Failed<'_>>, versions: bool, levels: bool) -> String {
    let mut text = format!("{{\"tribunal\":1,\"rust\":{}", Value::from(spec));
    if let Some((test, violation)) = failed {
        _ = write!(text, ",\"test\":{}", Value::from(test));
        text.extend(violation.map(|violation| format!(",\"violation\":{}", violation.json())));
    }
    text.push_str(if versions { ",\"versions\":true" } else { "" });
    text + if levels { ",\"levels\":true}\n" } else { "}\n" }
}

pub(super) fn annotation(annotation: &Annotation) -> String {
    let Annotation { text, start, end } = annotation;
    let until = end.map_or(String::new(), |end| format!(",\"until\":{end}"));
    format!("{{\"event\":\"annotation\",\"text\":{},\"time\":{start}{until}}}\n", Value::from(text.as_str()))
}

pub(super) fn crash(crash: CallCrash) -> String {
    let process = crash.process.map_or(String::new(), |process| format!(",\"process\":{process}"));
    format!("{{\"event\":\"crash\"{process},\"time\":{}}}\n", crash.time)
}

impl<S: SavedSpec> Calls<S> {
    /// Writes the history as JSON Lines.
    ///
    /// # Errors
    /// If the file cannot be written, or an operation or a result has no form in JSON.
    pub fn save(&self, path: impl AsRef<Path>) -> io::Result<()> {
        self.write(&mut io::BufWriter::new(File::create(path)?), None)
    }

    /// Writes the history as JSON Lines, as [`save`](Self::save) does: to standard output, say, for `tribunal check -`.
    ///
    /// # Errors
    /// If it cannot be written, or an operation or a result has no form in JSON.
    pub fn write_to(&self, out: &mut impl Write) -> io::Result<()> {
        self.write(out, None)
    }

    pub(super) fn write(&self, out: &mut dyn Write, failed: Option<Failed<'_>>) -> io::Result<()> {
        let (versions, levels) = (!self.versions.is_empty(), !self.levels.is_empty());
        out.write_all(header(std::any::type_name::<S>(), failed, versions, levels).as_bytes())?;
        for remark in &self.annotations {
            out.write_all(annotation(remark).as_bytes())?;
        }
        for &crashed in &self.crashes {
            out.write_all(crash(crashed).as_bytes())?;
        }
        for (index, call) in self.calls.iter().enumerate() {
            let text = line::whole::<S>(call, self.version(index), versions, self.level(index), levels);
            let text = text.map_err(io::Error::other)?;
            out.write_all(text.as_bytes())?;
        }
        out.flush()
    }

    /// Converts the calls to a history of a built-in type, for register models and for other formats. Its operations must be
    /// lines of the native format, as those of [`Registers`](crate::spec::Registers) are.
    ///
    /// # Errors
    /// If a line is not in the native format, or the history is malformed.
    #[cfg(feature = "formats")]
    pub fn history(&self) -> Result<crate::History, crate::formats::FormatError> {
        use crate::formats::{Format, FormatError, ReadOptions, read_bytes};
        let mut bytes = Vec::new();
        self.write(&mut bytes, None).map_err(|error| FormatError::io("calls", 0, &error))?;
        let options = ReadOptions::new().format(Format::Native);
        let mut found = read_bytes(&bytes, "calls", &options)?;
        found.swap_remove(0).history
    }

    /// Reads a history that [`save`](Self::save), a [streaming](crate::Recorder::streaming) recorder or another program wrote. If
    /// the last line is truncated because its writer was killed, it is ignored with a [warning](Self::warnings). Calls without an
    /// answer are of unknown outcome.
    ///
    /// # Errors
    /// If the file cannot be read, or another line is malformed.
    pub fn open(path: impl AsRef<Path>) -> Result<Self, SavedError> {
        let path = path.as_ref().display().to_string();
        let failed = |error| SavedError::Io { path: path.clone(), error };
        let mut input = BufReader::new(File::open(&path).map_err(failed)?);
        let mut reader = Reader::<S> {
            calls: Vec::new(),
            annotations: Vec::new(),
            crashes: Vec::new(),
            open: HashMap::new(),
            whole: false,
            versions: false,
            levels: None,
        };

        let (mut text, mut number, mut warnings) = (Vec::new(), 0, Vec::new());
        loop {
            text.clear();
            if input.read_until(b'\n', &mut text).map_err(failed)? == 0 {
                break;
            }
            number += 1;
            let complete = text.last() == Some(&b'\n');
            if text.trim_ascii().is_empty() {
                continue;
            }
            let what = match serde_json::from_slice(&text) {
                Ok(line) => reader.take(&line),
                // A truncated line of a whole call is an error, because other calls may have seen its effects.
                Err(error) if !complete && error.is_eof() && !reader.whole => {
                    warnings.push(format!(
                        "{path}:{number}: the last line is torn (its writer was cut off); set aside"
                    ));
                    Ok(())
                }
                Err(error) => Err(format!("no JSON object: {error}")),
            };
            what.map_err(|what| SavedError::Line { path: path.clone(), line: number, what })?;
        }
        let levels = reader.levels.unwrap_or_default();
        let mut order: Vec<usize> = (0..reader.calls.len()).collect();
        order.sort_by_rank_of(|&call| reader.calls[call].0.start);
        let levels = order.iter().map(|call| levels.get(call).copied().unwrap_or_default()).collect();
        let mut calls = Self::versioned(reader.calls).with_levels(levels);
        calls.annotations = reader.annotations;
        let mut calls = calls.with_crashes(reader.crashes);
        calls.warnings = warnings;
        Ok(calls)
    }
}

struct Reader<S: SavedSpec> {
    calls: Vec<Versioned<S>>,
    annotations: Vec<Annotation>,
    crashes: Vec<CallCrash>,
    /// The header declares versions.
    versions: bool,
    /// The levels of the calls so far, if the header declares that the member `level` is the requested consistency level.
    levels: Option<HashMap<usize, OperationLevel>>,
    /// The call that a process has in flight.
    open: HashMap<u64, usize>,
    /// The lines are whole calls, not calls and answers.
    whole: bool,
}

impl<S: SavedSpec> Reader<S> {
    fn take(&mut self, line: &Map<String, Value>) -> Result<(), String> {
        let level = line.get("level").and_then(Value::as_str).and_then(OperationLevel::from_name);
        let is_call = line.get("type").and_then(Value::as_str) == Some("invoke");
        if let (Some(level), false, Some(_)) = (level, is_call, &self.levels) {
            let mut line = line.clone();
            line.remove("level");
            let process = line.get("process").and_then(Value::as_u64);
            let open = process.and_then(|process| self.open.get(&process)).copied();
            let call = open.filter(|_| line.contains_key("type")).unwrap_or(self.calls.len());
            self.taken(&line)?;
            self.levels.get_or_insert_default().insert(call, level);
            return Ok(());
        }
        self.taken(line)
    }

    fn taken(&mut self, line: &Map<String, Value>) -> Result<(), String> {
        if let Some(kind) = line.get("type") {
            return self.event(line, kind.as_str().unwrap_or_default());
        }
        if line.contains_key("f") {
            return self.whole(line);
        }
        if line.get("event").and_then(Value::as_str) == Some("annotation") {
            let text = line.get("text").and_then(Value::as_str).unwrap_or_default();
            let start = line.get("time").and_then(Value::as_i64).unwrap_or(0);
            let end = line.get("until").and_then(Value::as_i64);
            self.annotations.push(Annotation { text: text.into(), start, end });
            return Ok(());
        }
        if line.get("event").and_then(Value::as_str) == Some("crash") {
            // Without a time, no model can use it.
            let process = line.get("process").and_then(Value::as_u64);
            let time = line.get("time").and_then(Value::as_i64);
            self.crashes.extend(time.map(|time| CallCrash { time, process }));
            return Ok(());
        }
        if line.contains_key("tribunal") || line.contains_key("event") {
            self.versions |= line.get("versions") == Some(&Value::Bool(true));
            if line.get("levels") == Some(&Value::Bool(true)) {
                self.levels.get_or_insert_default();
            }
            return Ok(());
        }
        Err("neither an operation (\"f\"), nor a header, nor an event".into())
    }

    fn whole(&mut self, line: &Map<String, Value>) -> Result<(), String> {
        self.whole = true;
        let op = line::op::<S>(line)?;
        let outcome = match line.get("outcome").map(|outcome| outcome.as_str().unwrap_or_default()) {
            None | Some("ok") => Outcome::Ok,
            Some("fail") => Outcome::Fail,
            Some("info") => Outcome::Info,
            Some(_) => return Err("\"outcome\" is none of \"ok\", \"fail\", \"info\"".into()),
        };
        let ret = if outcome == Outcome::Ok { Some(line::ret::<S>(line, &op, self.versions)?) } else { None };
        let start = time(line, "start")?;
        let end = if outcome == Outcome::Ok || line.contains_key("end") { time(line, "end")? } else { start };
        let version = line::version(line).filter(|_| self.versions);
        self.calls.push((Call { process: process(line)?, op, ret, outcome, start, end }, version));
        Ok(())
    }

    fn event(&mut self, line: &Map<String, Value>, kind: &str) -> Result<(), String> {
        let (process, time) = (process(line)?, time(line, "time")?);
        let outcome = match kind {
            "invoke" => {
                let op = line::op::<S>(line)?;
                if self.open.insert(process, self.calls.len()).is_some() {
                    return Err(format!("process {process} has an operation in flight already"));
                }
                let call = Call { process, op, ret: None, outcome: Outcome::Info, start: time, end: time };
                self.calls.push((call, None));
                return Ok(());
            }
            "ok" => Outcome::Ok,
            "fail" => Outcome::Fail,
            "info" => Outcome::Info,
            _ => return Err("\"type\" is none of \"invoke\", \"ok\", \"fail\", \"info\"".into()),
        };
        let Some((call, version)) = self.open.remove(&process).and_then(|call| self.calls.get_mut(call))
        else {
            return Err(format!("process {process} has no operation in flight"));
        };
        if outcome == Outcome::Ok {
            call.ret = Some(line::ret::<S>(line, &call.op, self.versions)?);
            *version = line::version(line).filter(|_| self.versions);
        }
        (call.outcome, call.end) = (outcome, time);
        Ok(())
    }
}

fn process(line: &Map<String, Value>) -> Result<u64, String> {
    line.get("process").and_then(Value::as_u64).ok_or_else(|| "\"process\" is no number from 0 on".into())
}

fn time(line: &Map<String, Value>, name: &str) -> Result<i64, String> {
    line.get(name).and_then(Value::as_i64).ok_or_else(|| format!("\"{name}\" is no time, an integer"))
}

#[cfg(test)]
mod tests;
