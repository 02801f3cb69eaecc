//! The output of etcd's robustness tests: a folder with `client-N/operations.json` and `client-N/watch.json`. Each file is a
//! sequence of JSON objects with Go's names, one per line or indented.
//!
//! All clients of a folder are one history with one clock. Members that are absent or null are zero. An operation with an `Error`
//! may have happened. One that is `Persisted` did happen, at `PersistedRevision` if that is not zero.
//!
//! `tribunal run` writes one file of such objects, with [its own lines and fields](crate::of_run) among them.
//!
//! Objects are read one by one. So memory is needed only for the history and for the longest object, a watch with all its events.

mod object;
mod picture;
mod request;

use crate::error::{ErrorKind, FormatError, found};
use crate::format::Format;
use crate::input::{Input, Position};
use crate::json::Token;
use crate::of_run;
use crate::recording::{Parsed, Sink, Source};
use object::Object;
use picture::Picture;
use request::Translator;
use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use tribunal_history::history::History;

/// How a file of `tribunal run` begins.
pub(crate) const HEADER: &[u8] = br#"{"tribunal":1,"spec":"versioned-store","run":"#;

/// Reads operations and watches from one input: they are one history.
///
/// # Errors
/// If the source fails. An invalid operation is an error of the recording.
pub(crate) fn read(input: &mut Input<'_>, source: &Source<'_>, sink: Sink<'_>) -> Result<(), FormatError> {
    let mut report = Report::new(true);
    let history = report.add(input, source.name).and_then(|()| report.finish(source.name));
    let _ = sink(source.recording("", history));
    Ok(())
}

/// Whether a folder is a report, that is, whether it has a file of a client.
#[must_use]
pub(crate) fn is_report(folder: &Path) -> bool {
    fs::read_dir(folder).is_ok_and(|entries| {
        let mut clients = entries.flatten().filter(|entry| number(&entry.path()).is_some());
        clients.any(|client| FILES.iter().any(|file| client.path().join(file).is_file()))
    })
}

/// Reads the folder that one of etcd's robustness tests left, as one history.
///
/// # Errors
/// If the folder or one of its files cannot be read. An invalid operation is an error of the recording.
pub(crate) fn read_folder(folder: &Path, sink: Sink<'_>) -> Result<(), FormatError> {
    let name = folder.to_string_lossy();
    let mut report = Report::new(false);
    let fault = |error: &io::Error| FormatError::io(&name, 0, error);
    for path in files(folder).map_err(|error| fault(&error))? {
        let file_name = path.to_string_lossy();
        report.translator.folder = path.parent().and_then(number).unwrap_or(0);
        let file = File::open(&path).map_err(|error| FormatError::io(&file_name, 0, &error))?;
        if let Err(error) = report.add(&mut Input::new(file, &file_name)?, &file_name) {
            let _ = sink(recording(&name, Err(error)));
            return Ok(());
        }
    }
    let _ = sink(recording(&name, report.finish(&name)));
    Ok(())
}

fn recording(name: &str, history: Result<History, FormatError>) -> Parsed {
    Parsed::new(name.into(), Format::EtcdReport, history)
}

/// The files of a client.
const FILES: [&str; 2] = ["operations.json", "watch.json"];

/// The number of `client-N`.
fn number(path: &Path) -> Option<i64> {
    path.file_name()?.to_str()?.strip_prefix("client-")?.parse().ok()
}

/// The files of a report, client by client.
fn files(folder: &Path) -> io::Result<Vec<PathBuf>> {
    let mut clients = Vec::new();
    for entry in fs::read_dir(folder)? {
        let path = entry?.path();
        if let Some(number) = number(&path) {
            clients.push((number, path));
        }
    }
    clients.sort_unstable();
    let all = clients.iter().flat_map(|(_, client)| FILES.iter().map(|file| client.join(file)));
    Ok(all.filter(|path| path.is_file()).collect())
}

/// A report that is being read.
struct Report {
    translator: Translator,
    picture: Picture,
    /// There is only one file, so a line number identifies an operation.
    lines: bool,
}

impl Report {
    fn new(lines: bool) -> Self {
        Self { translator: Translator::default(), picture: Picture::default(), lines }
    }

    /// Reads all objects of a file.
    fn add(&mut self, input: &mut Input<'_>, file: &str) -> Result<(), FormatError> {
        while let Some(length) = next(input, file)? {
            let line = input.place().line;
            let bytes = &input.bytes()[..length];
            let object: Object<'_> = serde_json::from_slice(bytes).map_err(|error| {
                // Lines and columns of the error count from the object's beginning.
                let line = line + error.line().saturating_sub(1) as u64;
                let why = error.to_string();
                let why = why.split(" at line ").next().unwrap_or_default();
                FormatError::new(
                    file,
                    line,
                    error.column() as u64,
                    &found(bytes),
                    "an operation or a watch of etcd's tests",
                )
                .kind(ErrorKind::Content)
                .help(why)
            })?;
            if (object.tribunal.is_some() || object.event.is_some()) && self.add_line_of_run(bytes) {
                input.consume(length);
                continue;
            }

            let shown = if self.lines { line } else { 0 };
            self.translator.add(&object, &mut self.picture, shown).map_err(|why| {
                FormatError::new(file, line, 0, &found(bytes), why).kind(ErrorKind::Content)
            })?;
            input.consume(length);
        }
        Ok(())
    }

    /// Adds the header of a run, or one of its faults. Returns whether the object is one.
    fn add_line_of_run(&mut self, bytes: &[u8]) -> bool {
        let line = std::str::from_utf8(bytes).ok().and_then(|text| Token::Raw(text).datum().ok());
        let Some(line) = line else { return false };

        match of_run::field(&line, "run").filter(|_| bytes.starts_with(HEADER)) {
            Some(run) => self.picture.builder.set_run(run.clone()),
            None => return of_run::event(&line, &mut self.picture.builder),
        }
        true
    }

    fn finish(self, file: &str) -> Result<History, FormatError> {
        let picture =
            self.picture.finish().map_err(|error| FormatError::history(file, error.line(), error))?;
        Ok(picture.with_store(Arc::new(self.translator.finish())))
    }
}

/// Skips blanks and reads until the next object is complete. Returns its length.
fn next(input: &mut Input<'_>, file: &str) -> Result<Option<usize>, FormatError> {
    loop {
        let blank = input.bytes().iter().take_while(|byte| byte.is_ascii_whitespace()).count();
        input.consume(blank);
        if !input.bytes().is_empty() {
            break;
        }
        if !input.more()? {
            return Ok(None);
        }
    }
    let error = |input: &Input<'_>, at: usize, expected: &str| {
        let Position { line, column } = input.locate(at);
        FormatError::new(file, line, column, &found(&input.bytes()[at..]), expected)
    };
    if input.bytes()[0] != b'{' {
        return Err(error(input, 0, "an object: {\"ClientId\": 1, \"Input\": …}"));
    }
    let (mut at, mut depth, mut quoted) = (0, 0_usize, false);
    loop {
        let bytes = input.bytes();
        while at < bytes.len() {
            if quoted {
                match memchr::memchr2(b'"', b'\\', &bytes[at..]) {
                    Some(to) if bytes[at + to] == b'"' => {
                        quoted = false;
                        at += to + 1;
                    }
                    // The byte after a backslash may not have been read yet.
                    Some(to) if at + to + 1 < bytes.len() => at += to + 2,
                    Some(to) => {
                        at += to;
                        break;
                    }
                    None => at = bytes.len(),
                }
                continue;
            }
            match bytes[at] {
                b'"' => quoted = true,
                b'{' | b'[' => depth += 1,
                b'}' | b']' => {
                    depth -= 1;
                    if depth == 0 {
                        return Ok(Some(at + 1));
                    }
                }
                _ => {}
            }
            at += 1;
        }
        if !input.more()? {
            return Err(error(input, 0, "an object that ends; was the recording cut off?"));
        }
    }
}

#[cfg(test)]
mod tests;
