//! Files of typed calls.

mod layout;
mod loss;
mod reader;

use super::SavedSpec;
use super::calls::Calls;
use super::context::Context;
use super::finding::Violation;
use super::line::{self, Answer, Json};
use crate::announce::warn;
pub(super) use layout::Layout;
use layout::{LaidOut, TYPED};
use loss::Loss;
use serde_json::Value;
use std::any::type_name;
use std::fmt::Write as _;
use std::fs::File;
use std::io::{self, Write};
use std::path::Path;
use thiserror::Error;
use tribunal_checker::engine::Call;
use tribunal_checker::history::Outcome;
use tribunal_report::{Warning, WarningKind};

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

/// The header of a file: the specification's type, the failure, and what the file does not keep.
pub(super) fn header(
    spec: &str,
    layout: Layout,
    failed: Option<Failed<'_>>,
    loss: Option<&Loss>,
    versions: bool,
    levels: bool,
) -> String {
    let mut text = format!("{{\"tribunal\":1,\"rust\":{}", Value::from(spec));
    if let Some(kind) = layout.spec() {
        _ = write!(text, ",\"spec\":\"{}\",\"{TYPED}\":true", kind.name());
    }
    if let Some((test, violation)) = failed {
        _ = write!(text, ",\"test\":{}", Value::from(test));
        text.extend(violation.map(|violation| format!(",\"violation\":{}", violation.json())));
    }
    if let Some(loss @ Loss::Changed { .. }) = loss {
        _ = write!(text, ",\"lossy\":{}", Value::from(loss.to_string()));
    }
    text.push_str(if versions { ",\"versions\":true" } else { "" });
    text + if levels { ",\"levels\":true}\n" } else { "}\n" }
}

pub(super) fn crash(time: i64, process: Option<&Value>) -> String {
    let process = process.map_or(String::new(), |process| format!(",\"process\":{process}"));
    format!("{{\"event\":\"crash\"{process},\"time\":{time}}}\n")
}

/// Calls without their types, ready to be written.
pub(super) struct Savable<'a> {
    /// The type of their spec.
    spec: &'a str,
    layout: Layout,
    /// Of the calls' values, if the layout needs them.
    ranks: Vec<Option<i64>>,
    calls: Vec<Call<&'a dyn Json, &'a dyn Json>>,
    pub(super) context: &'a Context,
    pub(super) loss: Option<Loss>,
}

impl<'a> Savable<'a> {
    pub(super) fn new<Op: Json, Ret: Json>(
        spec: &'a str,
        layout: Layout,
        typed: &'a [Call<Op, Ret>],
        context: &'a Context,
    ) -> Self {
        let mut calls = Vec::with_capacity(typed.len());
        for &Call { process, ref op, ref ret, outcome, start, end } in typed {
            let (op, ret) = (op as &dyn Json, ret.as_ref().map(|ret| ret as &dyn Json));
            calls.push(Call { process, op, ret, outcome, start, end });
        }
        let layout = layout.of_calls(&calls);
        Self { spec, layout, ranks: Vec::new(), calls, context, loss: None }
    }

    pub(super) fn write(&self, out: &mut dyn Write, failed: Option<Failed<'_>>) -> io::Result<()> {
        let Context { features, annotations, .. } = self.context;
        let has_events = !features.places.is_empty();
        let (versions, levels) = (has_events || !features.versions.is_empty(), !features.levels.is_empty());

        // A violation names its calls by their positions.
        let failed = failed.map(|(test, violation)| {
            (test, violation.filter(|_| features.places.iter().take(self.calls.len()).is_sorted()))
        });
        out.write_all(
            header(self.spec, self.layout, failed, self.loss.as_ref(), versions, levels).as_bytes(),
        )?;
        out.write_all(self.context.facts.lines().as_bytes())?;

        if has_events {
            self.write_events(out)?;
        } else {
            for annotation in annotations {
                writeln!(out, "{}", annotation.line())?;
            }
            for (time, process) in self.context.crashes() {
                out.write_all(crash(time, process.as_ref()).as_bytes())?;
            }
            for (index, call) in self.calls.iter().enumerate() {
                let process = self.context.process(call.process);
                let result = self.result(index);
                let answer = self.answer(index, result.as_ref());
                let text =
                    line::whole(&process, &self.operation(index), call.start, &answer, versions, levels);
                out.write_all(text.map_err(io::Error::other)?.as_bytes())?;
            }
        }
        out.flush()
    }

    /// Only separate lines keep the order of events with equal times.
    fn write_events(&self, out: &mut dyn Write) -> io::Result<()> {
        let places = self.context.features.places.as_flattened();
        let crashes = self.context.crashes();
        let mut annotations = self.context.annotations.iter().peekable();
        let mut text = Vec::new();

        for event in tribunal_base::sort::sorted(0..places.len(), |event| places[event]) {
            let (index, time) = (event / 2, self.context.features.clock[places[event]]);
            while let Some(annotation) = annotations.next_if(|annotation| annotation.start <= time) {
                writeln!(out, "{}", annotation.line())?;
            }

            let Some(call) = self.calls.get(index) else {
                if event % 2 == 0 {
                    out.write_all(crash(time, crashes[index - self.calls.len()].1.as_ref()).as_bytes())?;
                }
                continue;
            };

            let process = self.context.process(call.process);
            let op = self.operation(index);
            let written = if event % 2 == 0 {
                line::invoked(&mut text, &process, &op, time)
            } else {
                let result = self.result(index);
                let answer = Answer { end: time, ..self.answer(index, result.as_ref()) };
                line::answered(&mut text, &process, &op, &answer)
            };
            written.map_err(io::Error::other)?;
            out.write_all(&text)?;
        }
        annotations.try_for_each(|annotation| writeln!(out, "{}", annotation.line()))
    }

    fn operation(&self, call: usize) -> LaidOut<'a> {
        self.layout.operation(self.calls[call].op, self.rank(call))
    }

    fn result(&self, call: usize) -> Option<LaidOut<'a>> {
        Some(self.layout.result(self.calls[call].ret?, self.rank(call)))
    }

    fn rank(&self, call: usize) -> Option<i64> {
        self.ranks.get(call).copied().flatten()
    }

    fn answer<'r>(&self, call: usize, result: Option<&'r LaidOut<'_>>) -> Answer<'r> {
        let Call { outcome, start, end, .. } = self.calls[call];
        // A check ignores the end of a call that failed, but a file must not have it before the start.
        let end = if outcome == Outcome::Fail { end.max(start) } else { end };
        let ret = result.map(|result| result as &dyn Json);
        Answer { outcome, ret, end, version: self.context.version(call), level: self.context.level(call) }
    }
}

impl<S: SavedSpec> Calls<S> {
    /// Writes the history as JSON Lines. If a value does not read back equal, as with `serde(skip)` or nested options, the file
    /// says so, and [`open`](Self::open) gives a [warning](Self::warnings). If serde cannot read it back at
    /// all, a warning goes to standard error. Keys and values must own their data, so use `String` for
    /// `&str`.
    ///
    /// For a built-in spec, `tribunal check` gives the file the verdict of the calls. It refuses those of
    /// `BoundedQueue`, `Channel`, `Semaphore` and `RwLock`, which it has no data type for.
    ///
    /// # Errors
    /// If the file cannot be written, or an operation or a result has no form in JSON.
    #[track_caller]
    pub fn save(&self, path: impl AsRef<Path>) -> io::Result<()> {
        let path = path.as_ref();
        let calls = self.compared();
        calls.write(&mut io::BufWriter::new(File::create(path)?), None)?;

        if let Some(loss @ Loss::Unreadable(_)) = calls.loss {
            warn(&Warning::new(WarningKind::UnusedInput, format!("{} is saved, but {loss}", path.display())));
        }
        Ok(())
    }

    /// Writes the history as JSON Lines, as [`save`](Self::save) does: to standard output, say, for `tribunal check -`.
    ///
    /// # Errors
    /// If it cannot be written, or an operation or a result has no form in JSON.
    pub fn write_to(&self, out: &mut impl Write) -> io::Result<()> {
        self.compared().write(out, None)
    }

    /// The calls, with what their file will not keep.
    pub(super) fn compared(&self) -> Savable<'_> {
        Savable { loss: self.loss(), ..self.savable() }
    }

    fn savable(&self) -> Savable<'_> {
        let calls = Vec::from_iter(self.calls.iter().map(|call| (&call.op, call.ret.as_ref())));
        let layout = Layout::new(S::built_in_type());
        Savable {
            ranks: S::ranks(&calls),
            ..Savable::new(type_name::<S>(), layout, &self.calls, &self.context)
        }
    }

    /// Converts the calls to a history of a built-in type, for register models and for other formats. Its operations must be
    /// lines of the native format, as those of [`Registers`](crate::spec::Registers) are. For any other spec, the report of
    /// [`Check::calls`](crate::Check::calls) has the history.
    ///
    /// # Errors
    /// If a line is not in the native format, or the history is malformed.
    #[cfg(feature = "formats")]
    pub fn history(&self) -> Result<crate::History, tribunal_formats::FormatError> {
        use tribunal_formats::{Format, FormatError, ReadOptions, read_bytes};
        let mut bytes = Vec::new();
        self.savable().write(&mut bytes, None).map_err(|error| FormatError::io("calls", 0, &error))?;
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
        let mut calls = Vec::new();
        let context =
            reader::open(path.as_ref(), type_name::<S>(), Layout::new(S::built_in_type()), &mut calls)?;
        Ok(Self::sorted(calls, context))
    }
}

#[cfg(test)]
mod tests;
