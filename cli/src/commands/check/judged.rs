//! The final or partial results of a history.

use crate::console::file;
use crate::report::{Answer, Kind, Outcome, Piece, Tally};
use serde::{Deserialize, Serialize};
use std::io;
use std::path::PathBuf;
use tribunal_checker::advice::Notice;
use tribunal_checker::history::History;
use tribunal_checker::limits::Stop;

/// Identifies a history: its name and its fingerprint.
pub(super) type Known = (String, u128);

/// The results of one history.
#[derive(Default)]
pub(super) struct Judged {
    /// Results in their output form.
    pub(super) results: Vec<Piece>,
    pub(super) files: Vec<CertificateFile>,
    pub(super) tally: Tally,
    /// The identity of the history, if every question is answered and the run has a checkpoint.
    pub(super) known: Option<Known>,
    /// Set if the check hit a limit and will be retried. There are no results yet.
    pub(super) open: Option<Box<Open>>,
    /// It comes from the checkpoint of a release that reported violations on the engine's word.
    pub(super) has_unverified_violation: bool,
}

impl Judged {
    /// The saved results, unless a new check of their history lacks one of their violations. As for any
    /// violation, a limit refutes nothing.
    pub(super) fn unless_contradicted_by(self, outcomes: &[Outcome]) -> Option<Self> {
        let count = |kind: Kind| outcomes.iter().filter(|outcome| outcome.answer.kind() == kind).count();
        let (saved, found) = (self.tally.totals.violations(), count(Kind::Violated));

        let has_bug = outcomes.iter().any(|outcome| outcome.answer.is_bug());
        if has_bug || found + count(Kind::Unknown) < saved {
            return None;
        }
        Some(Self { has_unverified_violation: found < saved, ..self })
    }
}

/// A history whose check hit a limit.
pub(super) struct Open {
    pub(super) name: String,
    pub(super) history: Option<History>,
    pub(super) notes: Vec<Notice>,
    /// Its results so far.
    pub(super) outcomes: Vec<Outcome>,
    /// Its file, if that can be read again.
    pub(super) file: Option<PathBuf>,
    /// For a checkpoint.
    pub(super) known: Option<Known>,
}

/// Whether a limit of time or memory left a question open.
pub(super) fn is_open(outcome: &Outcome) -> bool {
    let limits = [Stop::Timeout.reason(), Stop::Memory.reason()];
    matches!(&outcome.answer, Answer::Unknown { reason, .. } if limits.contains(reason))
}

/// A certificate to be written to a file of its own.
#[derive(Serialize, Deserialize, Debug)]
pub(super) struct CertificateFile {
    pub(super) path: PathBuf,
    pub(super) content: String,
}

impl CertificateFile {
    /// Writes it.
    pub(super) fn write(&self) -> io::Result<()> {
        file::write(&self.path, |out| out.write_all(self.content.as_bytes()))
    }
}
