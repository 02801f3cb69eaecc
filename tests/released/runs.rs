//! Repeats the runs of each release, and compares exit codes, verdicts and verifications. Wording may change.

use crate::{releases, tribunal};
use rayon::prelude::*;
use serde::Deserialize;
use serde_json::Value;
use std::fs;
use std::path::Path;

/// A line of `runs.jsonl`.
#[derive(Deserialize)]
struct Run {
    folder: String,
    arguments: Vec<String>,
    exit: i32,
    /// For each result, its verification if it has one, or else its verdict.
    found: Vec<String>,
    resumes: Option<Checkpoint>,
}

#[derive(Deserialize)]
struct Checkpoint {
    /// The times of its results. A run that does not resume takes other times.
    elapsed_ms: Vec<f64>,
}

impl Run {
    /// How today's run differs.
    fn differences(&self, release: &Path, corrected: &[&str]) -> Vec<String> {
        let ran = tribunal(&release.join(&self.folder), &self.arguments);
        let printed = String::from_utf8_lossy(&ran.stdout);
        let lines = printed.lines().filter_map(|line| serde_json::from_str::<Value>(line).ok());
        let results: Vec<Value> = lines.filter(|line| line.get("history").is_some()).collect();
        let errors = String::from_utf8_lossy(&ran.stderr);

        let mut differences = Vec::new();
        if results.len() != self.found.len() {
            differences.push(format!("{} results, not {}: {errors}", results.len(), self.found.len()));
        }

        // A wrong result may be corrected, and the verifier may learn to confirm more. Both change the exit code too.
        let mut is_better = false;
        for (result, before) in results.iter().zip(&self.found) {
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

        let times = results.iter().filter_map(|result| result["elapsed_ms"].as_f64());
        if self.resumes.as_ref().is_some_and(|saved| !times.eq(saved.elapsed_ms.iter().copied())) {
            differences.push(format!("it did not resume: {errors}"));
        }
        differences
    }
}

/// The histories on which a release is known to be wrong.
fn corrected(release: &Path) -> Vec<&'static str> {
    let rows = include_str!("corrected.txt").lines().filter_map(|line| line.split_once(' '));
    rows.filter(|(name, _)| release.ends_with(name)).filter_map(|(_, rest)| rest.split(' ').next()).collect()
}

fn copy(from: &Path, to: &Path) {
    fs::create_dir_all(to).unwrap();
    for entry in fs::read_dir(from).unwrap().map(Result::unwrap) {
        let target = to.join(entry.file_name());
        if entry.path().is_dir() {
            copy(&entry.path(), &target);
        } else {
            fs::copy(entry.path(), target).unwrap();
        }
    }
}

#[test]
fn stored_files_mean_what_they_meant() {
    let mut report = String::new();
    for release in releases() {
        // A run rewrites its checkpoint.
        let scratch = tempfile::tempdir().unwrap();
        copy(&release, scratch.path());

        let text = fs::read_to_string(release.join("runs.jsonl")).unwrap();
        let runs: Vec<Run> = text.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
        assert!(runs.len() > 30, "{} has its runs", release.display());

        let corrected = corrected(&release);
        let found: Vec<_> = runs.par_iter().map(|run| run.differences(scratch.path(), &corrected)).collect();
        for (run, differences) in runs.iter().zip(found).filter(|(_, differences)| !differences.is_empty()) {
            let command = format!("{}: tribunal {}", release.display(), run.arguments.join(" "));
            report += &format!("{command}\n    {}\n", differences.join("\n    "));
        }
    }
    assert!(
        report.is_empty(),
        "{report}\nIf the release was wrong, say why in tests/released/corrected.txt."
    );
}
