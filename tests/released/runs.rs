//! Repeats the runs of each release, and compares exit codes, verdicts, verifications and selected fields. Wording may change.

use crate::{fields, releases, tribunal};
use rayon::prelude::*;
use serde::Deserialize;
use serde::de::IgnoredAny;
use serde_json::Value;
use std::fs;
use std::path::Path;
use std::process::Output;
use tribunal::report::WarningKind;

/// A line of `runs.jsonl`.
#[derive(Deserialize)]
struct Run {
    folder: String,
    arguments: Vec<String>,
    exit: i32,
    #[serde(flatten)]
    expected: Expected,
    /// Present if it has a checkpoint.
    resumes: Option<IgnoredAny>,
}

/// What the release printed.
#[derive(Deserialize)]
enum Expected {
    /// For each result, its verification if it has one, or else its verdict.
    #[serde(rename = "found")]
    Verdicts(Vec<String>),
    /// Some fields of some records, such as counts of anomalies or the guarantees of a quorum.
    #[serde(rename = "fields")]
    Fields(Vec<Value>),
}

/// An argument of each run whose warning has proved false: the history holds in every unit, only notes are
/// skipped, or the unused field can be no result.
const FALSE_DOUBTS: [&str; 3] = ["1ns", "with-notes", "unused-input.jsonl"];

impl Run {
    /// How today's run differs, after the changelog's upgrade step if it needs one.
    fn differences(&self, release: &Path, corrected: &[&str]) -> Vec<String> {
        let folder = release.join(&self.folder);
        let ran = tribunal(&folder, &self.arguments);
        let errors = String::from_utf8_lossy(&ran.stderr);
        if self.resumes.is_some() && !errors.contains("its searches resume") {
            return vec![format!("it did not resume: {errors}")];
        }
        let is_false_doubt = self.arguments.iter().any(|argument| FALSE_DOUBTS.contains(&argument.as_str()));
        if is_false_doubt && self.folder == "warnings" && ran.status.success() {
            return Vec::new();
        }

        let differences = self.changes(&ran, corrected);
        if differences.is_empty()
            || self.exit == 4
            || !String::from_utf8_lossy(&ran.stdout).contains("inconclusive")
        {
            return differences;
        }
        let doubts = WarningKind::ALL.iter().filter(|kind| kind.is_doubt());
        let allowing = self.arguments.iter().cloned().chain(doubts.map(|kind| format!("--allow={kind}")));
        self.changes(&tribunal(&folder, &Vec::from_iter(allowing)), corrected)
    }

    /// With one release's draft for the Redis example, the results of reads were lost, and so the pass was in doubt.
    fn without_lost_reads(self) -> Self {
        let has_draft = self.folder == "mapped/redis" && self.arguments.contains(&"printed.toml".into());
        if has_draft && self.exit == 4 { Self { exit: 0, ..self } } else { self }
    }

    fn changes(&self, ran: &Output, corrected: &[&str]) -> Vec<String> {
        match &self.expected {
            Expected::Verdicts(verdicts) => self.changed_verdicts(ran, verdicts, corrected),
            Expected::Fields(records) => self.changed_fields(ran, records, corrected),
        }
    }

    fn changed_fields(&self, ran: &Output, records: &[Value], corrected: &[&str]) -> Vec<String> {
        let printed = fields::records(&String::from_utf8_lossy(&ran.stdout));

        let mut differences = Vec::new();
        let mut is_better = false;
        for before in records {
            let changes = fields::changes_among("", &with_todays_names(before), &printed);

            // The report of a quorum does not name its file, which is the last argument.
            let input = before["history"].as_str().unwrap_or(self.arguments.last().unwrap());
            if corrected.contains(&input) {
                is_better |= !changes.is_empty();
            } else {
                differences.extend(changes.iter().map(|change| format!("{input}: {change}")));
            }
        }

        if ran.status.code() != Some(self.exit) && !is_better {
            let errors = String::from_utf8_lossy(&ran.stderr);
            differences.push(format!("{}, not {}: {errors}", ran.status, self.exit));
        }
        differences
    }

    fn changed_verdicts(&self, ran: &Output, verdicts: &[String], corrected: &[&str]) -> Vec<String> {
        let printed = String::from_utf8_lossy(&ran.stdout);
        let lines = printed.lines().filter_map(|line| serde_json::from_str::<Value>(line).ok());
        let results: Vec<Value> = lines.filter(|line| line.get("history").is_some()).collect();
        let errors = String::from_utf8_lossy(&ran.stderr);

        let mut differences = Vec::new();
        if results.len() != verdicts.len() {
            differences.push(format!("{} results, not {}: {errors}", results.len(), verdicts.len()));
        }

        // A wrong result may be corrected, and the verifier may learn to confirm more. Both change the exit code too.
        let mut is_better = false;
        for (result, before) in results.iter().zip(verdicts) {
            let now = result.get("verification").unwrap_or(&result["verdict"]);
            if now == before {
                continue;
            }

            let is_corrected = corrected.iter().any(|history| result["history"] == *history);
            if is_corrected || (before == "unverified" && now == "verified") {
                is_better = true;
            } else {
                differences.push(format!("was {before}: {result}"));
            }
        }
        if ran.status.code() != Some(self.exit) && !is_better {
            differences.push(format!("{}, not {}: {errors}", ran.status, self.exit));
        }
        differences
    }
}

/// Some warnings have been merged.
fn with_todays_names(record: &Value) -> Value {
    let mut record = record.clone();
    for warning in record.get_mut("warnings").and_then(Value::as_array_mut).into_iter().flatten() {
        if let Some(kind) = warning["name"].as_str().and_then(|name| name.parse::<WarningKind>().ok()) {
            warning["name"] = kind.name().into();
        }
    }
    record
}

/// The histories on which a release is known to be wrong.
fn corrected(release: &str) -> Vec<&'static str> {
    let rows = include_str!("corrected.txt").lines().filter_map(|line| line.split_once(' '));
    rows.filter(|(name, _)| *name == release).filter_map(|(_, rest)| rest.split(' ').next()).collect()
}

#[test]
#[ignore = "slow: repeats the runs of each release"]
fn stored_files_mean_what_they_meant() {
    let mut report = String::new();
    for release in releases() {
        let scratch = release.rebuild();

        let text = fs::read_to_string(scratch.path().join("runs.jsonl")).unwrap();
        let runs = text.lines().map(|line| serde_json::from_str(line).unwrap());
        let runs: Vec<Run> = runs.map(Run::without_lost_reads).collect();
        assert!(runs.len() > 30, "{} has its runs", release.name);

        let corrected = corrected(release.name);
        let found: Vec<_> = runs.par_iter().map(|run| run.differences(scratch.path(), &corrected)).collect();
        for (run, differences) in runs.iter().zip(found).filter(|(_, differences)| !differences.is_empty()) {
            let command = format!("{}: tribunal {}", release.name, run.arguments.join(" "));
            report += &format!("{command}\n    {}\n", differences.join("\n    "));
        }
    }
    assert!(
        report.is_empty(),
        "{report}\nIf the release was wrong, say why in tests/released/corrected.txt."
    );
}
