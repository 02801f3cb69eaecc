//! From the findings of scenarios to the examples of a report, each with two files: its script and its history.

use super::verdicts::{self, Verdicts, is_violated};
use crate::commands::check::Example;
use crate::console::{Console, file};
use crate::report::{Outcome, count, who};
use serde_json::{Value, json};
use std::path::{Path, PathBuf};
use tribunal_checker::history::History;
use tribunal_checker::model::Model;
use tribunal_explain::text::shell_word;
use tribunal_scenarios::Finding;

/// What all examples of a run share.
pub(super) struct Examples<'a> {
    pub(super) verdicts: &'a Verdicts,
    /// The results of the whole run.
    pub(super) whole: &'a [Outcome],
    /// The field `run` of the history's header.
    pub(super) run: &'a Value,
    /// The store, its version and its level.
    pub(super) store: &'a str,
    /// A new folder for the files.
    pub(super) folder: PathBuf,
}

impl Examples<'_> {
    /// The most frequent kinds come first. Of a profile, only those that violate one of its weakest violated levels.
    pub(super) fn of(&self, findings: &[Finding], console: &mut Console<'_>) -> Result<Vec<Example>, String> {
        let mut findings: Vec<&Finding> = findings.iter().collect();
        findings.sort_by_key(|finding| std::cmp::Reverse(finding.times));

        let mut examples: Vec<Example> = Vec::new();
        let mut scripts: Vec<&str> = Vec::new();
        for finding in findings {
            let history = verdicts::read(&finding.history.text(&self.run.to_string()))?;
            let wanted =
                self.whole.iter().filter(|outcome| outcome.standing.is_none_or(|standing| standing.weakest));
            let violated = |model: &Model| is_violated(&self.verdicts.answer(&history, *model));
            let models: Vec<Model> = wanted.map(|outcome| outcome.model).filter(violated).collect();

            let is_covered = |model: &Model| examples.iter().any(|example| example.models.contains(model));
            if models.iter().all(is_covered)
                && (self.verdicts.is_profile || scripts.contains(&&*finding.script))
            {
                continue;
            }
            scripts.push(&finding.script);
            let stem = self.folder.join((examples.len() + 1).to_string());
            examples.push(self.example(finding, &history, models, &stem, console)?);
        }
        Ok(examples)
    }

    fn example(
        &self,
        finding: &Finding,
        history: &History,
        models: Vec<Model>,
        stem: &Path,
        console: &mut Console<'_>,
    ) -> Result<Example, String> {
        let replays = failed_replays(finding.failed_replays, finding.replays);
        let names: Vec<String> = models.iter().map(ToString::to_string).collect();
        let headline = models.first().and_then(|&model| self.headline(history, model));
        let script = format!(
            "-- {}\n-- {}; {replays}\n-- model: {}\n{}",
            headline.as_ref().unwrap_or(&finding.anomaly),
            self.store,
            names.join(","),
            finding.script
        );

        let mut run = self.run.clone();
        run["script"] = json!(script);
        let text = finding.history.text(&run.to_string());
        let [script_path, history_path] = ["sql", "jsonl"].map(|extension| stem.with_extension(extension));
        let save = |path: &Path, text: &str| file::write(path, |out| out.write_all(text.as_bytes()));
        let saved = std::fs::create_dir_all(&self.folder)
            .and_then(|()| save(&script_path, &script))
            .and_then(|()| save(&history_path, &text));

        let mut notes = Vec::from_iter(finding.history.serial_check.map(|check| check.to_string()));
        if self.run.get("replay").is_none() {
            let forms = if finding.forms.is_empty() {
                String::new()
            } else {
                format!(", with the forms {}", finding.forms.join(", "))
            };
            notes.push(format!("{} shrank to this kind{forms}", count(finding.times as usize, "failure")));
        }
        match saved {
            Ok(()) => notes.push(format!(
                "to run the script again, add --replay {}",
                shell_word(&script_path.to_string_lossy())
            )),
            Err(error) => {
                console.warn(&format!("cannot save a script in {}: {error}", self.folder.display()));
            }
        }
        Ok(Example {
            name: history_path.display().to_string(),
            history: verdicts::read(&text)?,
            models,
            notes,
        })
    }

    /// The checked sentence of a violation, and which session each transaction in it belongs to.
    fn headline(&self, history: &History, model: Model) -> Option<String> {
        let explanation = self.verdicts.explanation(history, model)?;
        let numbered = explanation.names.iter().filter(|name| name.label.starts_with('T'));
        let mut sessions: Vec<String> =
            numbered.map(|name| format!("{} is {}", name.label, who(history, name.op))).collect();
        sessions.sort();
        let sessions =
            if sessions.is_empty() { String::new() } else { format!(" ({})", sessions.join(", ")) };
        Some(format!("{}{sessions}", explanation.headline()).replace(char::is_control, " "))
    }
}

/// `9 of 10 replays failed`.
pub(super) fn failed_replays(failed: u64, all: u64) -> String {
    format!("{failed} of {all} replay{} failed", if all == 1 { "" } else { "s" })
}
