//! Several files that are one history.
//!
//! What the words of a history mean depends on all its records: one client may only put, and another only take. So the files are not
//! read one by one. Their [`records`] become one text of JSON Lines, and the usual reader takes that. Only one file is open at a time.

mod records;

use super::inspect::inspect;
use super::read_all;
use crate::error::{ErrorKind, FormatError};
use crate::format::{Format, ReadOptions};
use crate::input::Input;
use crate::inspection::Inspection;
use crate::notes::Notes;
use crate::recording::Recording;
use records::Records;
use std::collections::BTreeSet;
use std::io::{self, Read};
use std::ops::ControlFlow;
use std::path::Path;
use std::sync::Arc;
use tribunal_history::history::{Datum, Files, History};

/// Returns an error once the reading must stop.
type GoOn<'a> = &'a dyn Fn() -> io::Result<()>;

/// Opens the file at this place among all.
type Open<'a, 'r> = &'a mut dyn FnMut(usize) -> io::Result<Box<dyn Read + 'r>>;

/// The records of several files.
#[derive(Debug)]
pub struct Join {
    text: String,
    files: Arc<Files>,
    /// The format of the first file.
    format: Option<Format>,
    options: ReadOptions,
    notes: Notes,
}

impl Join {
    /// What results call the history of these files or folders.
    #[must_use]
    pub fn name(paths: &[String]) -> String {
        match paths {
            [first, _, _, _, ..] => format!("{first} + {} more", paths.len() - 1),
            _ => paths.join(" + "),
        }
    }

    /// Collects the records of the files with these names.
    ///
    /// # Errors
    /// If one of them cannot be read, or does not go with the others. The error has its name.
    pub fn of(
        names: &[String],
        open: Open<'_, '_>,
        options: &ReadOptions,
        go_on: GoOn<'_>,
    ) -> Result<Self, FormatError> {
        let mut records = Records::new(options);
        let mut seen = BTreeSet::new();

        for (at, (name, process)) in names.iter().zip(processes(names)).enumerate() {
            if !seen.insert(Path::new(name).canonicalize().unwrap_or_else(|_| name.into())) {
                return Err(FormatError::new(name, 0, 0, "this file twice", "each file once")
                    .kind(ErrorKind::DuplicateName));
            }

            let file = open(at).map_err(|error| FormatError::io(name, 0, &error))?;
            records.add(&mut Input::new(Watched(file, go_on), name)?, name, process)?;
        }

        let Records { mut text, header, files, format, notes, is_jepsen, .. } = records;
        let format_of_text = (is_jepsen && header.is_empty()).then_some(Format::JepsenJson);
        if !header.is_empty() {
            text.insert_str(0, &Datum::map(header.into_iter().collect()).to_string());
        }

        let options = ReadOptions {
            format: format_of_text,
            is_joined: names.len() > 1,
            is_converted: true,
            ..options.clone()
        };
        Ok(Self { text, files: Arc::new(files), format, options, notes })
    }

    /// What stands for the history if one of its files cannot be read. It has the name of that file.
    #[must_use]
    pub fn failed(error: FormatError) -> Recording {
        Recording {
            name: error.file.to_string(),
            format: Format::Native,
            history: Err(error),
            notes: Vec::new(),
        }
    }

    /// Reads the history. A mapping may split it by data type.
    ///
    /// # Errors
    /// If `go_on` stops the reading.
    pub fn read(
        &self,
        name: &str,
        go_on: GoOn<'_>,
        sink: &mut dyn FnMut(Recording) -> ControlFlow<()>,
    ) -> Result<(), FormatError> {
        let input = || Input::new(Watched(self.text.as_bytes(), go_on), "");
        read_all(&input, "", &self.options, &mut |parsed| sink(self.located(parsed.into(), name)))
            .map_err(|error| self.located_error(error, name))
    }

    /// Like [`inspect`](crate::inspect).
    ///
    /// # Errors
    /// If the records are no history.
    pub fn inspect(&self, name: &str) -> Result<Vec<Inspection>, FormatError> {
        let mut found = inspect(self.text.as_bytes(), "", &self.options)
            .map_err(|error| self.located_error(error, name))?;
        for inspection in &mut found {
            inspection.recording = self.located(inspection.recording.clone(), name);
            let terms =
                inspection.fields.iter_mut().chain(&mut inspection.functions).map(|term| &mut term.line);
            for line in terms.chain(inspection.shapes.iter_mut().map(|shape| &mut shape.line)) {
                *line = self.files.locate(*line).map_or(0, |place| place.1);
            }
        }
        Ok(found)
    }

    /// The recording with the names and lines of its files.
    fn located(&self, recording: Recording, name: &str) -> Recording {
        let Recording { name: part, format, history, mut notes } = recording;
        let history = history.map(|history| history.with_files(Arc::clone(&self.files)));
        let history = history.map_err(|error| self.located_error(error, name));

        notes.extend_from_slice(&self.notes);
        notes.extend(history.as_ref().ok().and_then(shared_process).map(Into::into));
        let name = history.as_ref().map_or_else(|error| error.file.to_string(), |_| format!("{name}{part}"));
        Recording { name, format: self.format.unwrap_or(format), history, notes }
    }

    fn located_error(&self, error: FormatError, name: &str) -> FormatError {
        let (file, line) = self.files.locate(error.line).unwrap_or((name, 0));
        let message = error.message().in_files(&self.files);
        let error = match &error.kind {
            // Its message has more lines in it, which its released kind cannot name by their files.
            ErrorKind::History(_) => {
                let invalid = io::Error::new(io::ErrorKind::InvalidData, message.parts().cause);
                FormatError::io(file, line, &invalid)
            }
            _ => FormatError { expected: error.expected.in_files(&self.files), ..error.without_advice() },
        };
        let error = error.remedied(message.into_remedies());
        FormatError { file: file.into(), line, column: 0, ..error }
    }
}

/// The process of each file that names none: its name without folder and extension, if that tells them apart.
fn processes(names: &[String]) -> Vec<&str> {
    let stems =
        names.iter().map(|name| Path::new(name).file_stem().and_then(|stem| stem.to_str()).unwrap_or(name));
    let are_distinct = stems.clone().collect::<BTreeSet<_>>().len() == names.len();
    if are_distinct { stems.collect() } else { names.iter().map(String::as_str).collect() }
}

/// A note about the first process that is in two files, because each machine may number its own threads.
fn shared_process(history: &History) -> Option<String> {
    let mut homes = vec![None; history.process_count()];
    history.ops().find_map(|op| {
        let (process, file) = (history.process(op), history.origin(op).0?);
        let home = *homes[process.index()].get_or_insert(file);
        (home != file).then(|| {
            let process = history.values().display(history.process_name(process));
            format!("process {process} is in {home} and in {file}, and counts as one client")
        })
    })
}

/// A stream that ends when the reading must stop.
pub(super) struct Watched<'a, R>(pub(super) R, pub(super) GoOn<'a>);

impl<R: Read> Read for Watched<'_, R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        self.1()?;
        self.0.read(buffer)
    }
}
