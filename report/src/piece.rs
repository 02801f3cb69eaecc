//! How results are written, and a rendered part of them.

use super::case::Case;
#[cfg(feature = "check")]
use super::html::{PagePriority, Section};
use super::matrix::Row;
use super::profile::ProfileView;
use super::record::VerdictKind;
use super::severity::Severity;
use super::{Look, ReportFormat};
use serde::{Deserialize, Serialize};

/// How results are written.
#[derive(Clone, Copy, Debug)]
pub struct Renderer {
    pub format: ReportFormat,
    /// For the human format.
    pub look: Look,
    /// An unknown verdict is no failure.
    pub unknown_passes: bool,
    /// For the human format: consistent results are not reported.
    pub quiet: bool,
    /// For the human format: violations are shown step by step.
    pub walks: bool,
    /// For the human format.
    pub profiles: ProfileView,
}

impl Renderer {
    /// Whether the format shows an [`Overview`](tribunal_explain::Overview), which takes time to make.
    pub fn shows_overview(&self) -> bool {
        #[cfg(feature = "check")]
        return self.format == ReportFormat::Html;
        #[cfg(not(feature = "check"))]
        false
    }
}

/// A rendered part of the output.
#[derive(Serialize, Deserialize, Debug)]
pub enum Piece {
    /// Text as it stands.
    Text(String),
    /// For people: the report of a history, and its entry for the last line.
    Told(String, Option<(VerdictKind, String)>),
    /// For people: the pieces of a violated history, which a long report may only name.
    Abridgeable(Abridgeable),
    /// For test reports.
    Case(Box<Case>),
    /// For the matrix. It comes before the other pieces of its history.
    Row(Box<Row>),
    /// A piece of the further report with this number.
    Further(usize, Box<Piece>),
    /// For the page.
    #[cfg(feature = "check")]
    Section(Box<Section>),
    /// For the page: a history that it only counts, because it lists enough others.
    #[cfg(feature = "check")]
    Unlisted(PagePriority),
}

/// The text on a violated history in both forms. Only the order of the whole job decides between them.
#[derive(Serialize, Deserialize, Debug)]
pub struct Abridgeable {
    pub(crate) severity: Severity,
    pub(crate) named: Vec<Piece>,
    /// `None` if the history is known to come too late for that.
    pub(crate) explained: Option<Vec<Piece>>,
}
