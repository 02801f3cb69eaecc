//! `--checkpoint FILE`: what a run has checked, and what its long searches have learnt, so that one that was ended goes on from there.
//!
//! A history is found again by its name and its [fingerprint](History::fingerprint), so the order of the input and other inputs do not
//! matter. How much time and memory a run may spend is none of the options that count: to give more is what one goes on for. The
//! [form] of the file is always written whole, and takes the place of the old one then.

mod form;
mod searches;

pub(super) use searches::Searches;

use super::judged::{CertificateFile, Judged, Known};
use crate::cli::Failure;
use crate::cli::console::file;
use crate::cli::exit::Tally;
use crate::report::Piece;
use form::{Content, Header, Unfit};
use serde::{Deserialize, Serialize};
use std::collections::HashMap;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant};
use tribunal_checker::history::History;

/// What is kept of a history that was checked.
#[derive(Serialize, Deserialize, Debug)]
struct Line {
    history: String,
    fingerprint: String,
    tally: Tally,
    results: Vec<Piece>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    files: Vec<CertificateFile>,
}

/// What runs before this one have found out, and what this one does.
#[derive(Default, Debug)]
pub(super) struct Earlier {
    /// The lines of the file.
    lines: HashMap<Known, String>,
    pub(super) searches: Arc<Searches>,
}

impl Earlier {
    /// The results of a history, if it was checked; else its searches begin, or go on.
    pub(super) fn of(&self, known: &Known) -> Option<Judged> {
        let Some(line) = self.lines.get(known) else {
            self.searches.begin(known);
            return None;
        };
        let Line { tally, results, files, .. } = serde_json::from_str(line).ok()?;
        Some(Judged { results, files, tally, known: Some(known.clone()), open: None })
    }
}

/// The name of a history and its fingerprint.
pub(super) fn known(name: &str, history: &History) -> Known {
    (name.to_owned(), history.fingerprint())
}

/// The file, as it is being kept.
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
    /// When it was written last, and how long that took, with what the searches stood still for it.
    written: (Instant, Duration),
    /// When the searches were asked for what they know.
    asked: Option<Instant>,
}

/// Writing takes at most one in so many parts of the time.
const SHARE: u32 = 100;
/// How long a search is waited for; what it says later is written the next time.
const PATIENCE: Duration = Duration::from_secs(5);

impl Checkpoint {
    /// Opens a file, new or not; with what it tells, and a warning where that is not to be used.
    ///
    /// # Errors
    /// If it holds something else: that would be lost.
    pub(super) fn open(
        path: &Path,
        every: Duration,
        options: String,
    ) -> Result<(Self, Earlier, Option<String>), Failure> {
        let header = Header::new(options);
        let (Content { lines, searches }, warning) = match std::fs::read(path) {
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
        let names = lines.keys().cloned();
        let searches = Arc::new(Searches::new(searches, names));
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

    /// Takes in what was checked.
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
        // What has no form in JSON (a folder whose name is no text) is checked again.
        if let Ok(text) = serde_json::to_string(&line) {
            self.lines.push_str(&text);
            self.lines.push('\n');
            self.is_new = true;
        }
        (judged.results, judged.files) = (line.results, line.files);
    }

    /// Writes the file, if it is time to, and once more as soon as the searches have said what they know.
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
        // One that cannot be written now may be later: what `write` says at the end counts.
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

    /// What the file had of other histories by the names of these.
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
