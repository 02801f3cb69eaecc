//! Writing calls to a file as they are made.
//!
//! Each event is one line, and each line is one write that the kernel appends. So lines of different threads never mix. Their
//! order is a possible order of the events, because a call's line is written before the request leaves, and its answer's line
//! after the answer has come. A killed process loses nothing that was written. A call that was not written yet had done nothing,
//! and an answer that was not written yet had not been passed on.

use super::calls::Annotation;
use super::chunk::Answered;
use super::{SavedSpec, line, saved};
use crate::{CallCrash, SequentialSpec};
use std::fs::{File, OpenOptions};
use std::io::{self, Write};
use std::path::Path;
use std::sync::OnceLock;

/// Where events go besides memory. `text` is a buffer of the client's own.
pub(super) trait Sink<S: SequentialSpec>: Send + Sync {
    fn invoked(&self, text: &mut Vec<u8>, process: u64, op: &S::Op, time: i64);

    fn answered(&self, text: &mut Vec<u8>, process: u64, op: &S::Op, answer: &Answered<S>);

    fn annotated(&self, annotation: &Annotation);

    fn crashed(&self, crash: CallCrash);

    /// The first failure, as a warning.
    fn failure(&self) -> Option<String>;
}

/// A file that is appended to.
pub(super) struct FileSink {
    file: File,
    name: String,
    failure: OnceLock<String>,
}

impl FileSink {
    pub(super) fn create(path: &Path, spec: &str) -> io::Result<Self> {
        // In append mode each write goes to the current end of the file. An existing file would grow, so it is emptied first.
        File::create(path)?;
        let file = OpenOptions::new().append(true).open(path)?;
        let sink = Self { file, name: path.display().to_string(), failure: OnceLock::new() };
        // The first version may come with any answer, and the header has been written by then.
        (&sink.file).write_all(saved::header(spec, None, true, true).as_bytes())?;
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
    fn invoked(&self, text: &mut Vec<u8>, process: u64, op: &S::Op, time: i64) {
        let done = line::invoked::<S>(text, process, op, time);
        self.write(done.map(|()| text.as_slice()));
    }

    fn answered(&self, text: &mut Vec<u8>, process: u64, op: &S::Op, answer: &Answered<S>) {
        let done = line::answered::<S>(text, process, op, answer);
        self.write(done.map(|()| text.as_slice()));
    }

    fn annotated(&self, annotation: &Annotation) {
        self.write(Ok(saved::annotation(annotation).as_bytes()));
    }

    fn crashed(&self, crash: CallCrash) {
        self.write(Ok(saved::crash(crash).as_bytes()));
    }

    fn failure(&self) -> Option<String> {
        self.failure.get().cloned()
    }
}
