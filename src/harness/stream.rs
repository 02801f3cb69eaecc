//! Writing calls to a file as they are made.
//!
//! Each event is one line, and each line is one write that the kernel appends. So lines of different threads never mix. Their
//! order is a possible order of the events, because a call's line is written before the request leaves, and its answer's line
//! after the answer has come. A killed process loses nothing that was written. A call that was not written yet had done nothing,
//! and an answer that was not written yet had not been passed on.

use super::calls::Calls;
use super::chunk::Answered;
use super::context::Annotation;
use super::saved::Layout;
use super::{SavedSpec, line, saved};
use serde_json::Value;
use std::fs::{File, OpenOptions};
use std::io::{self, Write};
use std::path::Path;
use std::sync::OnceLock;
use tribunal_checker::spec::SequentialSpec;

/// Where events go besides memory. `text` is a buffer of the client's own.
pub(super) trait Sink<S: SequentialSpec>: Send + Sync {
    fn invoked(&self, who: &Value, text: &mut Vec<u8>, op: &S::Op, time: i64);

    fn answered(&self, who: &Value, text: &mut Vec<u8>, op: &S::Op, answer: &Answered<S>);

    fn annotated(&self, annotation: &Annotation);

    fn crashed(&self, time: i64, who: Option<&Value>);

    /// A warning if what it has received does not give these calls back.
    fn difference(&self, calls: &Calls<S>) -> Option<String>;
}

/// A file that is appended to.
pub(super) struct FileSink {
    file: File,
    name: String,
    layout: Layout,
    failure: OnceLock<String>,
}

impl FileSink {
    pub(super) fn create(path: &Path, spec: &str, layout: Layout) -> io::Result<Self> {
        let layout = layout.without_ranks();
        // In append mode each write goes to the current end of the file. An existing file would grow, so it is emptied first.
        File::create(path)?;
        let file = OpenOptions::new().append(true).open(path)?;
        let sink = Self { file, name: path.display().to_string(), layout, failure: OnceLock::new() };
        // The first version may come with any answer, and the header has been written by then.
        (&sink.file).write_all(saved::header(spec, layout, None, None, true, true).as_bytes())?;
        Ok(sink)
    }

    fn write(&self, written: Result<&[u8], String>) {
        // A failed write may leave half a line, and later lines would then be misread.
        if self.failure.get().is_some() {
            return;
        }
        let result = written.and_then(|text| (&self.file).write_all(text).map_err(|error| error.to_string()));
        if let Err(error) = result {
            let text = format!("{} ends before the history does: {error}", self.name);
            _ = self.failure.set(text);
        }
    }
}

impl<S: SavedSpec> Sink<S> for FileSink {
    fn invoked(&self, who: &Value, text: &mut Vec<u8>, op: &S::Op, time: i64) {
        let done = line::invoked(text, who, &self.layout.operation(op, None), time);
        self.write(done.map(|()| text.as_slice()));
    }

    fn answered(&self, who: &Value, text: &mut Vec<u8>, op: &S::Op, answer: &Answered<S>) {
        let &Answered { outcome, ref ret, end, version, level } = answer;
        let op = &self.layout.operation(op, None);
        let ret = ret.as_ref().map(|ret| self.layout.result(ret, None));
        let ret = ret.as_ref().map(|ret| ret as &dyn line::Json);
        let done =
            line::answered(text, who, op, &line::Answer { outcome, ret, end: end.time, version, level });
        self.write(done.map(|()| text.as_slice()));
    }

    fn annotated(&self, annotation: &Annotation) {
        self.write(Ok((annotation.line() + "\n").as_bytes()));
    }

    fn crashed(&self, time: i64, who: Option<&Value>) {
        self.write(Ok(saved::crash(time, who).as_bytes()));
    }

    fn difference(&self, calls: &Calls<S>) -> Option<String> {
        if let Some(failure) = self.failure.get() {
            return Some(failure.clone());
        }

        let difference = match calls.loss() {
            Some(loss) => loss.to_string(),
            None if calls.context.features.clock.is_empty() => return None,
            None => "its times run ahead of the clock, unlike those that `Calls::save` writes".into(),
        };
        Some(format!("a replay of {} may differ, because {difference}", self.name))
    }
}
