//! Reads a file of calls. Only [`Typed`] is compiled for each spec.

use super::{Layout, SavedError};
use crate::harness::context::{Annotation, Context, Detail, Names};
use crate::harness::{Saved, line};
use serde_json::{Map, Value};
use std::collections::HashMap;
use std::fs::File;
use std::io::{BufRead, BufReader};
use std::path::Path;
use tribunal_base::sort::Sort;
use tribunal_checker::engine::{Call, CallCrash};
use tribunal_checker::history::{OperationLevel, Outcome};

/// The number of the first process that has a name. Those of a recorder count from 0.
const NAMED: u64 = 1 << 62;

type Line = Map<String, Value>;

/// The calls that were read so far. Parsing returns the form in which the value would be written.
pub(super) trait Typed {
    fn invoke(&mut self, process: u64, op: Value, start: i64) -> serde_json::Result<Value>;
    fn set_result(&mut self, call: usize, ret: Value) -> serde_json::Result<Value>;
    fn end(&mut self, call: usize, outcome: Outcome, end: i64);
}

impl<Op: Saved, Ret: Saved> Typed for Vec<Call<Op, Ret>> {
    fn invoke(&mut self, process: u64, op: Value, start: i64) -> serde_json::Result<Value> {
        let op: Op = serde_json::from_value(op)?;
        let written = serde_json::to_value(&op);
        self.push(Call { process, op, ret: None, outcome: Outcome::Info, start, end: start });
        written
    }

    fn set_result(&mut self, call: usize, ret: Value) -> serde_json::Result<Value> {
        serde_json::to_value(&*self[call].ret.insert(serde_json::from_value(ret)?))
    }

    fn end(&mut self, call: usize, outcome: Outcome, end: i64) {
        (self[call].outcome, self[call].end) = (outcome, end);
    }
}

/// Like [`read`], for the file at a path.
pub(super) fn open(
    path: &Path,
    spec: &str,
    layout: Layout,
    calls: &mut dyn Typed,
) -> Result<Context, SavedError> {
    let name = path.display().to_string();
    let file = File::open(path).map_err(|error| SavedError::Io { path: name.clone(), error })?;
    read(&mut BufReader::new(file), &name, spec, layout, calls)
}

/// Adds the calls of a file in its order. The context is for the same calls once they are sorted by their starts.
pub(super) fn read(
    input: &mut dyn BufRead,
    path: &str,
    spec: &str,
    layout: Layout,
    calls: &mut dyn Typed,
) -> Result<Context, SavedError> {
    let failed = |error| SavedError::Io { path: path.into(), error };
    let mut reader = Reader { spec, layout_of_spec: layout, ..Reader::default() };

    let (mut text, mut number) = (Vec::new(), 0);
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
            Ok(line) => reader.take(line, calls),
            // A truncated line of a whole call is an error, because other calls may have seen its effects.
            Err(error) if !complete && error.is_eof() && !reader.whole => {
                reader.context.warnings.push(format!(
                    "{path}:{number}: the last line is torn (its writer was cut off); set aside"
                ));
                Ok(())
            }
            Err(error) => Err(format!("no JSON object: {error}")),
        };
        what.map_err(|what| SavedError::Line { path: path.into(), line: number, what })?;
    }
    Ok(reader.finish())
}

#[derive(Default)]
struct Reader<'a> {
    spec: &'a str,
    /// The layout that the spec writes, and the one that this file has.
    layout_of_spec: Layout,
    layout: Layout,
    context: Context,
    names: Names,
    details: Vec<Detail>,
    /// The time and the number of each call's start and end, the same for each crash, and the time of each such event.
    stamps: Vec<[(i64, usize); 2]>,
    crash_stamps: Vec<[(i64, usize); 2]>,
    times: Vec<i64>,
    /// The header declares versions.
    versions: bool,
    /// The header declares that the member `level` is the requested consistency level.
    levels: bool,
    /// The call that a process has in flight, and its operation.
    open: HashMap<u64, (usize, Value)>,
    /// The lines are whole calls, not calls and answers.
    whole: bool,
}

impl Reader<'_> {
    fn take(&mut self, mut line: Line, calls: &mut dyn Typed) -> Result<(), String> {
        self.layout.restore(&mut line);
        if text(&line, "type") == Some("invoke") {
            let process = self.process(&line)?;
            let call = self.invoke(&line, time(&line, "time")?, calls)?;
            return match self.open.insert(process, call) {
                Some(_) => Err(format!("process {} has an operation in flight already", line["process"])),
                None => Ok(()),
            };
        }
        if !line.contains_key("type") && !line.contains_key("f") {
            return self.beside(&line);
        }

        let level = text(&line, "level").and_then(OperationLevel::from_name).filter(|_| self.levels);
        if level.is_some() {
            line.remove("level");
        }

        let ((call, op), outcome, end) = if let Some(kind) = text(&line, "type") {
            let outcome =
                outcome(kind).ok_or("\"type\" is none of \"invoke\", \"ok\", \"fail\", \"info\"")?;
            let process = self.process(&line)?;
            let open = self
                .open
                .remove(&process)
                .ok_or_else(|| format!("process {} has no operation in flight", line["process"]))?;
            (open, outcome, time(&line, "time")?)
        } else {
            self.whole = true;
            let outcome = text(&line, "outcome").map_or(Some(Outcome::Ok), outcome);
            let outcome = outcome.ok_or("\"outcome\" is none of \"ok\", \"fail\", \"info\"")?;
            let start = time(&line, "start")?;
            let end =
                if outcome == Outcome::Ok || line.contains_key("end") { time(&line, "end")? } else { start };
            (self.invoke(&line, start, calls)?, outcome, end)
        };

        if outcome == Outcome::Ok {
            let mut parse = |ret| {
                calls.set_result(call, ret).map_err(|error| format!("no result of {}: {error}", self.spec))
            };
            if self.layout.has_whole_results() {
                parse(line::whole_result(&line, &op))?;
            } else {
                line::ret(&line, &op, self.versions, &mut parse)?;
            }
        }
        if outcome != Outcome::Info {
            self.stamps[call][1] = self.stamp(end);
        }
        calls.end(call, outcome, end);
        self.details[call].1 = line::version(&line).filter(|_| self.versions);
        self.details[call].2 = level.unwrap_or_default();
        Ok(())
    }

    /// Returns the index of the call, and its operation.
    fn invoke(&mut self, line: &Line, start: i64, calls: &mut dyn Typed) -> Result<(usize, Value), String> {
        let process = self.process(line)?;
        let op = calls.invoke(process, line::op(line), start);
        let op =
            op.or_else(|error| calls.invoke(process, line::op_with_nulls(line), start).map_err(|_| error));
        let op = op.map_err(|error| format!("no operation of {}: {error}", self.spec))?;

        let stamp = self.stamp(start);
        self.stamps.push([stamp; 2]);
        self.details.push((start, None, OperationLevel::default()));
        Ok((self.details.len() - 1, op))
    }

    fn stamp(&mut self, time: i64) -> (i64, usize) {
        self.times.push(time);
        (time, self.times.len())
    }

    /// Takes a line that is no call.
    fn beside(&mut self, line: &Line) -> Result<(), String> {
        match text(line, "event") {
            Some("annotation") if self.context.facts.take(&Value::Object(line.clone()).to_string()) => {}
            Some("annotation") => self.context.annotations.push(Annotation {
                text: text(line, "text").unwrap_or_default().into(),
                start: time(line, "time").unwrap_or(0),
                end: time(line, "until").ok(),
            }),
            Some("crash") => {
                let process = self.process(line).ok();
                // Without a time, no model can use it.
                if let Ok(time) = time(line, "time") {
                    self.context.features.crashes.push(CallCrash { time, process });
                    let stamp = self.stamp(time);
                    self.crash_stamps.push([stamp; 2]);
                }
            }
            None if !line.contains_key("tribunal") => {
                return Err("neither an operation (\"f\"), nor a header, nor an event".into());
            }
            _ => {
                self.layout = self.layout_of_spec.of_file(line);
                self.versions |= line.get("versions") == Some(&Value::Bool(true));
                self.levels |= line.get("levels") == Some(&Value::Bool(true));

                let warning = |loss| format!("these are not the calls that were recorded, because {loss}");
                self.context.warnings.extend(text(line, "lossy").map(warning));
            }
        }
        Ok(())
    }

    fn process(&mut self, line: &Line) -> Result<u64, String> {
        match line.get("process") {
            Some(Value::String(name)) => Ok(self.names.number(name.clone(), &|count| NAMED + count)),
            other => other
                .and_then(Value::as_u64)
                .ok_or_else(|| "\"process\" is no number from 0 on, and no name".into()),
        }
    }

    fn finish(self) -> Context {
        let Self { mut context, names, details, stamps, crash_stamps, times, whole, .. } = self;
        context.set_details(details);
        context.features.names = names.by_number();
        context.features.crashes.sort_by_rank_of(|crash| crash.time);

        // In a file of events, the lines order those with equal times.
        if !whole && times.is_sorted() && times.windows(2).any(|pair| pair[0] == pair[1]) {
            context.set_places(&[stamps, crash_stamps].concat());
        }
        context
    }
}

fn outcome(name: &str) -> Option<Outcome> {
    [Outcome::Ok, Outcome::Fail, Outcome::Info].into_iter().find(|outcome| outcome.name() == name)
}

/// A member that is no string counts as the empty one.
fn text<'a>(line: &'a Line, name: &str) -> Option<&'a str> {
    line.get(name).map(|value| value.as_str().unwrap_or_default())
}

fn time(line: &Line, name: &str) -> Result<i64, String> {
    line.get(name).and_then(Value::as_i64).ok_or_else(|| format!("\"{name}\" is no time, an integer"))
}
