//! What the rotation or truncation of a followed file means for the result of its history.
//!
//! Lost lines may hold a violation, or the write that explains a read, or the invocation of a response. So
//! behind a gap there is no pass, no violation and no error. A violation that was proved before it stands.
//! A truncation without a known copy may be the start of a new run. But a copy can have any name and folder,
//! so a pass next to it is inconclusive.

use super::tail::Gap;
use crate::report::{CheckResult, CheckStatus, Note, ProblemKind, VerdictKind, WarningKind};
use tribunal_pipeline::{HistoryReport, Pipeline};

/// The reason of the unknown verdict.
const GAP: &str = "gap";

/// What has happened to the file since the last result.
#[derive(Default)]
pub(super) struct Seams {
    /// The line before the last change of files, and the number of changes.
    rotations: Option<(u64, usize)>,
    /// The first gap, in words.
    gap: Option<String>,
    /// A truncation at which the history begins or ends, in words. It may be a gap, or the start of a new
    /// run.
    cut: Option<String>,
}

impl Seams {
    pub(super) fn add_rotation(&mut self, line: u64) {
        self.rotations = Some((line, self.rotations.map_or(1, |(_, count)| count + 1)));
    }

    /// Returns a warning to show at once, for the first gap of a history.
    pub(super) fn add_gap(&mut self, gap: Gap, line: u64) -> Option<String> {
        if self.gap.is_some() {
            return None;
        }
        let what = match gap {
            Gap::Copied => {
                "may be missing, because the file was copied and truncated (rotate it by renaming)"
            }
            Gap::MissedFiles => {
                "may be missing, because not all rotated files were found (keep more of them)"
            }
            Gap::TornLine => "may be missing, because a rotated file ends within a line",
            Gap::Interleaved => {
                "may be out of order, because a rotated file and its successor were both written"
            }
        };
        self.gap = Some(format!("lines after line {line} {what}"));
        self.gap.clone()
    }

    /// For the history that a truncation ends.
    pub(super) fn end_at_cut(&mut self, line: u64) {
        self.cut = Some(format!("lines after line {line} may be missing, because the file was truncated"));
    }

    /// For the history that a truncation begins.
    pub(super) fn after_cut() -> Self {
        let cut =
            "earlier lines may be missing, because the file was truncated (begin each run with a header)";
        Self { cut: Some(cut.into()), ..Self::default() }
    }

    /// A header begins a history, which owes nothing to the lines before it.
    pub(super) fn add_header(&mut self) {
        self.cut = None;
    }

    /// Adds all this to the reports of a history.
    pub(super) fn qualify(self, reports: Vec<HistoryReport>, pipeline: &Pipeline) -> Vec<HistoryReport> {
        reports.into_iter().map(|report| self.qualify_report(report, pipeline)).collect()
    }

    fn qualify_report(&self, mut report: HistoryReport, pipeline: &Pipeline) -> HistoryReport {
        for result in &mut report.results {
            match (&self.gap, &self.cut) {
                (None, None) => {}
                (None, Some(cut)) if result.status.kind() == VerdictKind::Consistent => {
                    result.notes.push(Note::warn(WarningKind::UnusedInput, cut.clone()));
                }
                (Some(gap), _) | (None, Some(gap)) => withdraw_verdict(result, gap),
            }
            result.notes.extend(self.rotation_note());
        }
        if self.gap.is_none() && self.cut.is_none() {
            return report;
        }

        // The user's requirements apply to the new result. The pipeline finds an unexpected pass again.
        let mut problems = Vec::new();
        for result in &mut report.results {
            problems.append(&mut result.problems);
        }
        problems.retain(|problem| problem.kind != ProblemKind::UnexpectedPass);
        pipeline.conclude_with(report.results, report.history, problems)
    }

    fn rotation_note(&self) -> Option<Note> {
        let (line, count) = self.rotations?;
        let mut note = format!("behind line {line} the history went on in another file of that name");
        if count > 1 {
            note += &format!(", the last of {}", count + 1);
        }
        Some(Note::info(note))
    }
}

fn withdraw_verdict(result: &mut CheckResult, gap: &str) {
    let found = match &result.status {
        CheckStatus::Consistent(_) => "show no violation".to_owned(),
        CheckStatus::Violated(_) => "show a violation".to_owned(),
        CheckStatus::Error { message, line, .. } => format!("have an error in line {line}: {message}"),
        // Beside other histories, an empty one would not fail the job.
        CheckStatus::Inapplicable { .. } => "have nothing to check".to_owned(),
        CheckStatus::Unknown { .. } => {
            result.notes.push(Note::info(gap));
            return;
        }
    };

    let status =
        CheckStatus::Unknown { reason: GAP, progress: format!("{gap}; the lines that were read {found}") };
    let mut unknown = CheckResult::new(&result.history, result.model, result.spec, status);
    unknown.size = result.size;
    unknown.elapsed = result.elapsed;
    unknown.problems = std::mem::take(&mut result.problems);
    if result.status.kind() == VerdictKind::Violated {
        // They say where to look.
        unknown.notes = std::mem::take(&mut result.notes);
    }
    *result = unknown;
}
