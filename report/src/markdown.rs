//! Results as Markdown, for a bug tracker or the summary of a CI job.
//!
//! One history gets a [bug report](bug). Several get a table with a row each, which for profiles is the [`matrix`], and then the
//! reports of those that did not pass, and the [`warnings`] that no report shows. Text of a history stands
//! only in [`code`] spans and blocks.

mod bug;
mod code;
mod matrix;
mod warnings;

use super::case::{Case, Status};
use super::case_status::CaseStatus;
use super::headline::{JOB, JobFailure};
use super::matrix::Matrix;
use super::notation::count;
use bug::{Results, urgency};
use code::span;
use std::collections::BTreeSet;
use std::fmt::Write as _;

/// This many histories that did not pass get a report, and this many of all are listed.
const SHOWN: usize = 20;
const LISTED: usize = 200;

/// GitHub drops the summary of a step that has more bytes.
const SUMMARY: usize = 1 << 20;

/// The bytes of the table, the reports and the warnings. They leave room for the lines between them.
const TABLE: usize = SUMMARY / 4;
const REPORTS: usize = SUMMARY / 2;
const WARNINGS: usize = SUMMARY / 16;

/// The whole document. Cases of one history stand together.
pub(crate) fn document(
    cases: &[Case],
    profiles: &Matrix,
    failure: Option<JobFailure>,
    job_warnings: &[String],
) -> String {
    let mut histories: Vec<Results<'_>> =
        cases.chunk_by(|a, b| a.history == b.history).map(Results).collect();
    // A job may fail for a reason that its only history does not show, such as a late interruption.
    if let [only] = &histories[..]
        && failure.is_none_or(|failure| only.answers_for(failure))
        && let Some(report) = fitting([only.report("##", matrix::counts(profiles))], REPORTS).pop()
    {
        return report + &warnings::section(job_warnings, &[], WARNINGS);
    }

    let conclusion = failure.and_then(JobFailure::conclusion).map(|text| format!("**{text}.**\n\n"));
    let heading = |title: &str| {
        let conclusion = conclusion.as_deref().unwrap_or_default();
        format!("## tribunal: {}\n\n{conclusion}", JobFailure::title(failure, title))
    };

    let all = histories.iter().filter(|results| results.worst().history != JOB).count();
    if profiles.compares() {
        let (table, listed) = matrix::comparison(&profiles.at_most(LISTED), all);
        let warnings = warnings::section(job_warnings, histories.get(listed..).unwrap_or_default(), WARNINGS);
        histories.retain(|results| results.0.iter().any(Case::fails_run));
        return format!("{}{table}{warnings}{}", heading(&profiles.title()), reports(&histories, "").0);
    }

    histories.sort_by_key(|results| (results.worst().status == Status::Passed, urgency(results.worst())));
    let failing = histories.partition_point(|results| results.worst().status != Status::Passed);
    // A known violation passes, but has a report with its reason.
    let known = histories.iter().filter(|results| results.worst().verdict == CaseStatus::Known).count();
    let passed = histories.len() - failing + known;
    let mut text = heading(&format!("{passed} of {} passed", count(all, "history")));

    text.push_str("| history | verdict | models |\n| --- | --- | --- |\n");
    let rows = fitting(histories.iter().take(LISTED).map(row), TABLE);
    text.push_str(&rows.concat());
    if histories.len() > rows.len() {
        let _ = writeln!(text, "\n{} not listed.", count(histories.len() - rows.len(), "further history"));
    }

    let or_known = if known > 0 { ", or had a known violation" } else { "" };
    let (reports, reported) = reports(&histories[..failing], or_known);
    text + &warnings::section(job_warnings, &histories[reported..], WARNINGS) + &reports
}

/// The reports of the histories that did not pass, and the number that fit.
fn reports(failing: &[Results<'_>], or_known: &str) -> (String, usize) {
    let reports = fitting(failing.iter().take(SHOWN).map(|results| results.report("###", None)), REPORTS);
    let mut text = String::new();

    text.extend(reports.iter().map(|report| format!("\n{report}")));
    if failing.len() > reports.len() {
        let further = count(failing.len() - reports.len(), "further history");
        let _ = writeln!(text, "\n{further} did not pass{or_known}.");
    }
    (text, reports.len())
}

/// What may be appended to the summary of a step that holds `used` bytes: the document, or else its heading.
pub fn within_summary(document: &str, used: u64) -> String {
    let heading = document.lines().next().unwrap_or_default();
    let forms =
        [format!("{document}\n"), format!("{heading}\n\nThe summary has no room for this report.\n\n")];
    forms.into_iter().find(|text| used + text.len() as u64 <= SUMMARY as u64).unwrap_or_default()
}

/// The first parts, as long as they have at most so many bytes together.
pub(crate) fn fitting(parts: impl IntoIterator<Item = String>, bytes: usize) -> Vec<String> {
    let mut used = 0;
    let fits = |part: &String| {
        used += part.len();
        used <= bytes
    };
    parts.into_iter().take_while(fits).collect()
}

fn row(results: &Results<'_>) -> String {
    let worst = results.worst();
    let [history, models] =
        [span(&worst.history), results.models(&worst.verdict)].map(|cell| cell.replace('|', "\\|"));
    let stress = if worst.status == Status::Passed { "" } else { "**" };

    let names =
        BTreeSet::from_iter(results.0.iter().flat_map(|case| &case.warnings).map(|warning| warning.name));
    let warnings: String = names.iter().map(|name| format!(", warning `{name}`")).collect();
    format!("| {history} | {stress}{}{stress}{warnings} | {models} |\n", worst.verdict)
}
