//! The final or partial results of a history.

use crate::console::file;
use crate::report::{CheckResult, CheckStatus, Piece, Tally};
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
    pub(super) name: String,
    /// Results in their output form.
    pub(super) results: Vec<Piece>,
    pub(super) files: Vec<CertificateFile>,
    pub(super) tally: Tally,
    /// The identity of the history, if every question is answered and the run has a checkpoint.
    pub(super) known: Option<Known>,
    /// Set if the check hit a limit and will be retried. There are no results yet.
    pub(super) open: Option<Box<Open>>,
}

/// A history whose check hit a limit.
pub(super) struct Open {
    pub(super) name: String,
    pub(super) history: Option<History>,
    pub(super) notes: Vec<Notice>,
    /// Its results so far.
    pub(super) results: Vec<CheckResult>,
    /// Its file, if that can be read again.
    pub(super) file: Option<PathBuf>,
    /// For a checkpoint.
    pub(super) known: Option<Known>,
}

/// Whether a limit of time or memory left a question open.
pub(super) fn is_open(result: &CheckResult) -> bool {
    let limits = [Stop::Timeout.reason(), Stop::Memory.reason()];
    matches!(&result.status, CheckStatus::Unknown { reason, .. } if limits.contains(reason))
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
