//! Results as Markdown, for a bug tracker or the summary of a CI job.
//!
//! Text of a history stands only in code spans and code blocks, so it cannot become a link, a mention or HTML.

use super::case::{Case, Status};
use super::notation::count;
use crate::text::{clean, clean_lines};
use std::fmt::Write as _;

/// This many results that did not pass are shown in full, and this many of all are listed. GitHub takes 1 MiB.
const SHOWN: usize = 20;
const LISTED: usize = 200;

pub(crate) fn document(cases: &[Case]) -> String {
    let (mut failed, passed): (Vec<&Case>, Vec<&Case>) = cases
        .iter()
        .filter(|case| case.status != Status::Aside)
        .partition(|case| case.status != Status::Passed);
    failed.sort_by_key(|case| case.status != Status::Failed);

    let all = failed.len() + passed.len();
    let mut text = format!("## tribunal: {} of {} passed\n\n", passed.len(), count(all, "check"));
    text.push_str("| history | model | verdict |\n| --- | --- | --- |\n");
    for case in failed.iter().chain(&passed).take(LISTED) {
        let [history, model] = [&case.history, &case.model].map(|text| span(text).replace('|', "\\|"));
        let stress = if case.status == Status::Passed { "" } else { "**" };
        let _ = writeln!(text, "| {history} | {model} | {stress}{}{stress} |", case.verdict);
    }
    if all > LISTED {
        let _ = writeln!(text, "\n{} not listed.", count(all - LISTED, "further check"));
    }

    for case in failed.iter().take(SHOWN) {
        let body = if case.details.is_empty() { &case.message } else { case.details.trim_matches('\n') };
        let notes: String = case.notes.iter().map(|note| format!("\n  {note}")).collect();
        let _ = write!(
            text,
            "\n### {} {}: {}\n\n{}",
            span(&case.history),
            span(&case.model),
            case.verdict,
            block(&format!("{body}\n{notes}"))
        );
    }
    text
}

/// More backticks than any run of them in the text.
fn fence(text: &str, least: usize) -> String {
    let longest = text.split(|c| c != '`').map(str::len).max().unwrap_or(0);
    "`".repeat(least.max(longest + 1))
}

fn span(text: &str) -> String {
    let fence = fence(text, 1);
    let space = if fence.len() > 1 || text.is_empty() { " " } else { "" };
    format!("{fence}{space}{}{space}{fence}", clean(text))
}

fn block(text: &str) -> String {
    let fence = fence(text, 3);
    format!("{fence}text\n{}\n{fence}\n", clean_lines(text.trim_end()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_cannot_leave_its_code() {
        assert_eq!(span("a`b\n<i>"), "`` a`b\\n<i> ``");
        assert_eq!(block("```\n# x"), "````text\n```\n# x\n````\n");
    }
}
