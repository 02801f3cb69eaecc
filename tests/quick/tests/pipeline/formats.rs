//! A report fails exactly if the exit code is not 0, and then says why.

use crate::support::{CONSISTENT, NO_TIME, UNTIMED, VIOLATED, csv_rows, folder, run_in, slow};
use serde_json::Value;
use std::path::Path;

pub(super) const ONLY_WRITES: &str = "{\"process\":0,\"f\":\"write\",\"value\":1,\"start\":0,\"end\":9}\n";

/// Runs a command in each format. All must end with `code`, look like it to their readers, and contain `reason`.
#[track_caller]
pub(super) fn assert_formats_agree(folder: &Path, arguments: &[&str], code: i32, reason: &str) {
    for format in ["json", "junit", "github", "markdown", "html", "csv"] {
        let ran = run_in(folder, &[arguments, &["--format", format]].concat());
        let report = ran.out.split("<main").last().unwrap().split("</main>").next().unwrap();

        let context = format!("{arguments:?} as {format}:\n{report}{}", ran.err);
        assert_eq!((ran.code, looks_failed(format, report)), (code, code != 0), "{context}");
        assert!(report.contains(reason), "no `{reason}` in {context}");
    }
}

fn looks_failed(format: &str, report: &str) -> bool {
    let marks: &[&str] = match format {
        "junit" => &["<failure ", "<error "],
        "github" => &["::error "],
        "markdown" => return headline_fails(report.lines().next().unwrap()),
        "html" => {
            return headline_fails(report.split("</h1>").next().unwrap().rsplit("<h1>").next().unwrap());
        }
        "csv" => return rows_fail(report),
        _ => return results_fail(&serde_json::from_str(report).unwrap()),
    };
    marks.iter().any(|mark| report.contains(mark))
}

fn headline_fails(headline: &str) -> bool {
    let headline = headline.to_lowercase();
    let words = ["violated", "failed", "error", "unknown", "inconclusive"];
    let opens =
        |word: &&str| ["## ", ": ", "\">"].iter().any(|before| headline.contains(&format!("{before}{word}")));
    words.iter().any(|word| headline.starts_with(word) || opens(word)) && !headline.contains("(tolerated)")
}

fn rows_fail(report: &str) -> bool {
    let rows = csv_rows(report);
    let is_tested = rows.iter().flatten().any(|(_, cell)| cell == "consistent" || cell == "violated");
    !is_tested || rows.iter().any(|row| !row["problems"].is_empty())
}

/// What a program would conclude that knows only the manual.
fn results_fail(results: &Value) -> bool {
    crate::schema::valid(results);

    let mut is_tested = false;
    for result in results.as_array().unwrap() {
        let is_good = result["verdict"] == "consistent" || result["known"].is_string();
        if !is_good && result["verdict"] != "inapplicable" || result["problems"].is_array() {
            return true;
        }
        is_tested |= is_good && result["vacuous"] != true;
    }
    !is_tested
}

#[test]
#[cfg_attr(debug_assertions, ignore = "slow: writes every format")]
fn each_cause_of_an_exit_code_is_in_each_format() {
    let folder = folder(&[
        ("good", CONSISTENT),
        ("stale", VIOLATED),
        ("untimed", UNTIMED),
        ("writes", ONLY_WRITES),
        ("slow", &slow()),
        ("expecting", "expect: fifo no\nP1: W(x)1\nP2:        R(x)1\n"),
    ]);
    run_in(folder.path(), &["check", "good", "--shard", "1/2", "-o", "half.jsonl"]);
    run_in(folder.path(), &["check", "good", "--require-ops", "9", "-o", "few.jsonl"]);

    for (command, code, reason) in [
        ("check good writes", 4, "no result could have been wrong"),
        ("check good writes --allow vacuous", 0, ""),
        ("check good stale", 1, "replaced"),
        ("check -m fifo good stale --at-most stale=0", 1, "stale=0 is exceeded"),
        ("profile stale --at-most stale=0", 1, "stale=0 is exceeded"),
        ("profile good stale --at-most staleness-max=3", 1, "staleness-max=3 is exceeded"),
        ("check stale --at-most stale=0", 1, "stale=0 is exceeded"),
        ("check -m fifo stale --at-most stale=1 --allow untested", 0, ""),
        ("check -m fifo untimed --at-most stale=1", 2, "stale=1 cannot be measured"),
        ("check good untimed", 2, "times"),
        ("check --strict expecting", 2, "fifo no"),
        ("profile --require linearizable untimed", 2, "linearizable is required"),
        ("merge half.jsonl", 2, "missing: shard 2/2"),
        (&format!("check slow --timeout {NO_TIME}"), 3, "unknown"),
        ("check writes", 4, "no result could have been wrong"),
        ("check --strict good writes", 4, "--strict refuses"),
        ("check good --require-ops 4", 4, "asks for 4"),
        ("profile good --require-ops 4", 4, "asks for 4"),
        ("merge few.jsonl", 4, "asks for 9"),
        ("merge few.jsonl --require-ops 5", 4, "asks for 5"),
        ("merge few.jsonl --require-ops 3", 0, ""),
    ] {
        assert_formats_agree(folder.path(), &Vec::from_iter(command.split(' ')), code, reason);
    }
}
