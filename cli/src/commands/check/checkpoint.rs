//! `--checkpoint FILE`: saves the results of a run and the state of its long searches, so that a stopped run can continue.
//!
//! A history is identified by its name and its [fingerprint](History::fingerprint), so the order of the input and other inputs do
//! not matter. The limits of time and memory may change between runs, because a user often continues in order to give more. The
//! [form] of the file is always written whole, and then replaces the old file.

mod form;
mod identity;
mod legacy;
mod searches;

pub(super) use searches::Searches;

use super::TrialArgs;
use super::judged::{CertificateFile, Judged, Known};
use crate::Failure;
use crate::console::file;
use crate::report::{Piece, Renderer, Tally};
use form::{Content, Header, Unfit};
use identity::Identity;
use serde::{Deserialize, Serialize};
use std::collections::HashMap;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant};
use tribunal_checker::advice::Notice;
use tribunal_checker::history::History;
use tribunal_pipeline::{Question, Rule, conclusion};

/// All the options of a run.
pub(super) struct Run<'a> {
    pub(super) question: &'a Question,
    pub(super) args: &'a TrialArgs,
    /// That of the output, and then those of further reports.
    pub(super) renderers: &'a [Renderer],
    pub(super) rules: &'a [Rule],
}

/// The saved results of a history that was checked.
#[derive(Serialize, Deserialize, Debug)]
struct Line {
    history: String,
    fingerprint: String,
    tally: Tally,
    results: Vec<Piece>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    files: Vec<CertificateFile>,
}

/// The results of earlier runs, and the searches of this run.
#[derive(Default, Debug)]
pub(super) struct Earlier {
    /// The lines of the file.
    lines: HashMap<Known, String>,
    pub(super) searches: Arc<Searches>,
}

impl Earlier {
    /// Returns the results of a history if it was checked. Otherwise its searches begin or continue.
    pub(super) fn of(&self, known: &Known) -> Option<Judged> {
        let Some(line) = self.lines.get(known) else {
            self.searches.begin(known);
            return None;
        };
        let Line { history: name, tally, results, files, .. } = serde_json::from_str(line).ok()?;
        Some(Judged { name, results, files, tally, known: Some(known.clone()), open: None })
    }
}

/// The name of a history and its fingerprint. The lines that can only change the exit code count too.
pub(super) fn known(name: &str, history: &History, notes: &[Notice]) -> Known {
    let expected = tribunal_formats::notation::expectations(history);
    let mut lines = conclusion::lines(&conclusion::read(history));
    lines.extend(expected.iter().map(|one| format!("{} {}\n", one.model, one.holds)));
    lines.extend(notes.iter().map(ToString::to_string));

    let beside = if lines.is_empty() { 0 } else { crate::shard::spread(&lines) };
    (name.to_owned(), history.fingerprint() ^ u128::from(beside))
}

/// The checkpoint file while a run updates it.
#[derive(Debug)]
pub(super) struct Checkpoint {
    path: PathBuf,
    header: Header,
    every: Duration,
    /// A line for each history that is checked.
    lines: String,
    searches: Arc<Searches>,
    /// Some line is not in the file yet.
    is_new: bool,
    /// When it was written last, and how long that took, including the pause of the searches.
    written: (Instant, Duration),
    /// When the searches were asked for their state.
    asked: Option<Instant>,
}

/// Writing takes at most 1/`SHARE` of the time.
const SHARE: u32 = 100;
/// How long to wait for a search's state. A state that comes later is written the next time.
const PATIENCE: Duration = Duration::from_secs(5);

impl Checkpoint {
    /// Opens a new or existing file. Returns its content too, and a warning if some of it cannot be used.
    ///
    /// # Errors
    /// If the file is not a checkpoint, because its content would be lost.
    pub(super) fn open(path: &Path, run: &Run<'_>) -> Result<(Self, Earlier, Option<String>), Failure> {
        let identity = Identity::of(run);
        Self::with_header(path, run.args.every, Header::new(legacy::options(run, &identity), identity))
    }

    fn with_header(
        path: &Path,
        every: Duration,
        header: Header,
    ) -> Result<(Self, Earlier, Option<String>), Failure> {
        let (Content { lines, searches, is_of_other_release }, mut warning) = match std::fs::read(path) {
            Err(error) if error.kind() == ErrorKind::NotFound => (Content::default(), None),
            Err(error) => return Err(Failure::Usage(format!("cannot read {}: {error}", path.display()))),
            Ok(bytes) if bytes.is_empty() => (Content::default(), None),
            Ok(bytes) => match form::read(&bytes, &header) {
                Ok(content) => (content, None),
                Err(Unfit::Other) => {
                    let what = "is no checkpoint, and would be replaced by one: name another file";
                    return Err(Failure::Usage(format!("{} {what}", path.display())));
                }
                Err(Unfit::Refused(why)) => {
                    let warning = format!("{} {why}: everything was checked again", path.display());
                    (Content::default(), Some(warning))
                }
            },
        };
        let searches = Arc::new(if is_of_other_release {
            let again = "is of another release: its searches resume, and its verdicts were checked again";
            warning = Some(format!("{} {again}", path.display()));
            Searches::of_other_release(searches)
        } else {
            Searches::new(searches, lines.keys().cloned())
        });
        let checkpoint = Self {
            path: path.to_owned(),
            header,
            every,
            lines: String::new(),
            searches: Arc::clone(&searches),
            is_new: true,
            written: (Instant::now(), Duration::ZERO),
            asked: None,
        };
        Ok((checkpoint, Earlier { lines, searches }, warning))
    }

    /// Adds a checked history.
    pub(super) fn add(&mut self, judged: &mut Judged) {
        let Some((history, fingerprint)) = judged.known.take() else { return };
        self.searches.end(&history);
        let line = Line {
            history,
            fingerprint: format!("{fingerprint:032x}"),
            tally: judged.tally,
            results: std::mem::take(&mut judged.results),
            files: std::mem::take(&mut judged.files),
        };
        // Results that have no JSON form (a folder whose name is not text) are checked again.
        if let Ok(text) = serde_json::to_string(&line) {
            self.lines.push_str(&text);
            self.lines.push('\n');
            self.is_new = true;
        }
        (judged.results, judged.files) = (line.results, line.files);
    }

    /// Writes the file when it is due, and once more as soon as the searches have reported their state.
    pub(super) fn tick(&mut self) {
        let (written, took) = self.written;
        match self.asked {
            None if written.elapsed() < self.every.max(took * SHARE) => return,
            None => {
                self.searches.ask();
                self.asked = Some(Instant::now());
            }
            Some(asked) if self.searches.is_waiting() && asked.elapsed() < PATIENCE => return,
            Some(_) => self.asked = None,
        }
        // A write that fails now may succeed later. Only the result of the last `write` counts.
        if self.write().is_err() {
            self.written.0 = Instant::now();
        }
    }

    /// Writes the file.
    ///
    /// # Errors
    /// If it cannot be written.
    pub(super) fn write(&mut self) -> std::io::Result<()> {
        if !self.is_new && !self.searches.is_new() {
            return Ok(());
        }
        let begin = Instant::now();
        let states = self.searches.states();
        file::write_safely(&self.path, |out| form::write(out, &self.header, &self.lines, &states))?;
        self.written = (Instant::now(), begin.elapsed() + self.searches.took());
        self.is_new = false;
        Ok(())
    }

    /// A remark if the file had different histories with the same names.
    pub(super) fn remark(&self) -> Option<String> {
        let strangers = self.searches.strangers();
        let (first, others) = strangers.split_first()?;
        let more = if others.is_empty() { String::new() } else { format!(" and {} more", others.len()) };
        Some(format!(
            "{} is of another history by the name of {first}{more}: checked again",
            self.path.display()
        ))
    }
}

#[cfg(test)]
mod tests;
