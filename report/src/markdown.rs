//! Results as Markdown, for a bug tracker or the summary of a CI job.
//!
//! One history gets a [bug report](bug). Several get a table with a row each, and then the reports of those that did not pass.
//! Text of a history stands only in [`code`] spans and blocks.

mod bug;
mod code;

use super::case::{Case, KNOWN, Status};
use super::notation::count;
use bug::{Results, urgency};
use code::span;
use std::fmt::Write as _;

/// This many histories that did not pass get a report, and this many of all are listed. GitHub takes 1 MiB.
const SHOWN: usize = 20;
const LISTED: usize = 200;

/// The whole document. Cases of one history stand together.
pub(crate) fn document(cases: &[Case]) -> String {
    let mut histories: Vec<Results<'_>> =
        cases.chunk_by(|a, b| a.history == b.history).map(Results).collect();
    if let [only] = &histories[..] {
        return only.report("##");
    }

    histories.sort_by_key(|results| (results.worst().status == Status::Passed, urgency(results.worst())));
    let failing = histories.partition_point(|results| results.worst().status != Status::Passed);
    // A known violation passes, but has a report with its reason.
    let known = histories.iter().filter(|results| results.worst().verdict == KNOWN).count();
    let (passed, all) = (histories.len() - failing + known, count(histories.len(), "history"));
    let mut text = format!("## tribunal: {passed} of {all} passed\n\n");

    text.push_str("| history | verdict | models |\n| --- | --- | --- |\n");
    text.extend(histories.iter().take(LISTED).map(row));
    if histories.len() > LISTED {
        let _ = writeln!(text, "\n{} not listed.", count(histories.len() - LISTED, "further history"));
    }

    for results in histories[..failing].iter().take(SHOWN) {
        let _ = write!(text, "\n{}", results.report("###"));
    }
    if failing > SHOWN {
        let or_known = if known > 0 { ", or had a known violation" } else { "" };
        let _ = writeln!(text, "\n{} did not pass{or_known}.", count(failing - SHOWN, "further history"));
    }
    text
}

fn row(results: &Results<'_>) -> String {
    let worst = results.worst();
    let [history, models] =
        [span(&worst.history), results.models(&worst.verdict)].map(|cell| cell.replace('|', "\\|"));
    let stress = if worst.status == Status::Passed { "" } else { "**" };
    format!("| {history} | {stress}{}{stress} | {models} |\n", worst.verdict)
}
