//! From the findings of scenarios to the examples of a report, each with two files: its script and its history.

use super::verdicts::{self, Verdicts, is_violated};
use crate::commands::check::Example;
use crate::console::{Console, file};
use crate::report::{CheckResult, count, who};
use serde_json::{Value, json};
use std::cmp::Reverse;
use std::path::{Path, PathBuf};
use tribunal_checker::history::{History, OpId};
use tribunal_checker::isolation::Anomaly;
use tribunal_checker::model::Model;
use tribunal_explain::text::shell_word;
use tribunal_scenarios::{Finding, MAIN_SESSION};

/// What all examples of a run share.
pub(super) struct Examples<'a> {
    pub(super) verdicts: &'a Verdicts,
    /// The results of the whole run.
    pub(super) whole: &'a [CheckResult],
    /// The field `run` of the history's header.
    pub(super) run: &'a Value,
    /// The store, its version and its level.
    pub(super) store: &'a str,
    /// A new folder for the files.
    pub(super) folder: PathBuf,
    /// False for a script that only its expectations can check.
    pub(super) names_models: bool,
}

/// A finding with its history, and the models of the run that this violates.
struct Checked<'a> {
    finding: &'a Finding,
    history: History,
    models: Vec<Model>,
}

/// What is wrong in a finding.
struct Headline {
    /// A better name than the check has for it.
    anomaly: Option<&'static str>,
    sentence: String,
}

impl Examples<'_> {
    /// One example for each likely cause. Its other findings are saved too, and get a note each.
    pub(super) fn of(&self, findings: &[Finding], console: &mut Console<'_>) -> Result<Vec<Example>, String> {
        let groups = self.by_cause(findings)?;
        let mut files = groups.len();

        let mut examples = Vec::new();
        for (group, number) in groups.iter().zip(1..) {
            let mut example = self.example(&group[0], number, console)?;
            for other in &group[1..] {
                files += 1;
                let saved = self.example(other, files, console)?;
                let anomaly = saved.anomaly.unwrap_or(&other.finding.anomaly);
                example.notes.push(format!("likewise {files}.sql: {anomaly}{}", ingredients(other.finding)));
            }
            examples.push(example);
        }
        Ok(examples)
    }

    /// Each group begins with its smallest reliable script, and known bugs come last. A profile has only one finding for each of its
    /// weakest violated levels.
    fn by_cause<'f>(&self, findings: &'f [Finding]) -> Result<Vec<Vec<Checked<'f>>>, String> {
        let mut findings: Vec<&Finding> = findings.iter().collect();
        findings.sort_by_key(|finding| {
            let is_unreliable = finding.failed_replays < finding.replays.max(1);
            (finding.known.is_some(), is_unreliable, finding.script.lines().count(), Reverse(finding.times))
        });

        let mut groups: Vec<Vec<Checked<'_>>> = Vec::new();
        for finding in findings {
            let history = verdicts::read(&finding.history.text(&self.run.to_string()))?;
            let wanted =
                self.whole.iter().filter(|result| result.standing.is_none_or(|standing| standing.weakest));
            let violated = |model: &Model| is_violated(&self.verdicts.answer(&history, *model));
            let models: Vec<Model> = wanted.map(|result| result.model).filter(violated).collect();

            let is_covered =
                models.iter().all(|model| groups.iter().any(|group| group[0].models.contains(model)));
            let is_repeated = groups.iter().flatten().any(|other| other.finding.script == finding.script);
            if is_covered && (self.verdicts.is_profile || is_repeated) {
                continue;
            }

            let is_alike = |first: &Finding| {
                first.known.is_some() == finding.known.is_some() && first.cause.explains(&finding.cause)
            };
            let checked = Checked { finding, history, models };
            match groups.iter_mut().find(|group| is_covered && is_alike(group[0].finding)) {
                Some(group) => group.push(checked),
                None => groups.push(vec![checked]),
            }
        }
        Ok(groups)
    }

    /// Saves the files of a finding under this number.
    fn example(
        &self,
        checked: &Checked<'_>,
        number: usize,
        console: &mut Console<'_>,
    ) -> Result<Example, String> {
        let Checked { finding, models, .. } = checked;
        let headline = self.headline(checked);
        let replays = failed_replays(finding.failed_replays, finding.replays);
        let names: Vec<String> = models.iter().map(ToString::to_string).collect();
        let model =
            if self.names_models { format!("-- model: {}\n", names.join(",")) } else { String::new() };
        let script = format!(
            "-- {}\n-- {}; {replays}\n{model}{}",
            headline.as_ref().map_or(&finding.anomaly, |headline| &headline.sentence),
            self.store,
            finding.script
        );

        let mut run = self.run.clone();
        run["script"] = json!(script);
        let text = finding.history.text(&run.to_string());
        let [script_path, history_path] =
            ["sql", "jsonl"].map(|extension| self.folder.join(format!("{number}.{extension}")));
        let save = |path: &Path, text: &str| file::write(path, |out| out.write_all(text.as_bytes()));
        let saved = std::fs::create_dir_all(&self.folder)
            .and_then(|()| save(&script_path, &script))
            .and_then(|()| save(&history_path, &text));

        let mut notes = Vec::from_iter(finding.history.serial_check.map(|check| check.to_string()));
        if finding.failed_replays == 0 {
            notes.push("these results were seen on a table that earlier scenarios had used, and no replay on a new one has confirmed them".into());
        } else if self.run.get("replay").is_none() {
            notes.push(format!(
                "{} shrank to this kind{}",
                count(finding.times as usize, "failure"),
                ingredients(finding)
            ));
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
            models: models.clone(),
            notes,
            anomaly: headline.and_then(|headline| headline.anomaly),
            summary: finding.cause.breakdown().and(finding.history.impossible.clone()),
            known: excuse(finding),
        })
    }

    /// The checked sentence of a violation, and which session each transaction in it belongs to.
    fn headline(&self, Checked { finding, history, models }: &Checked<'_>) -> Option<Headline> {
        if let Some(breakdown) = finding.cause.breakdown() {
            return Some(Headline {
                anomaly: Some(breakdown),
                sentence: finding.history.impossible.clone()?,
            });
        }

        // The main session reads when all transactions have ended. What it misses has not merely been late.
        let mut explanation = self.verdicts.explanation(history, *models.first()?)?;
        let is_final = |&op: &OpId| who(history, op) == MAIN_SESSION && op.index() + 1 == history.len();
        let is_lost = explanation.anomaly.as_deref() == Some(Anomaly::StaleRead.name())
            && explanation.guilty.iter().any(is_final);
        let anomaly = is_lost.then_some("lost commit");
        explanation.anomaly = anomaly.map(Into::into).or(explanation.anomaly);

        let numbered = explanation.names.iter().filter(|name| name.label.starts_with('T'));
        let mut sessions: Vec<String> =
            numbered.map(|name| format!("{} is {}", name.label, who(history, name.op))).collect();
        sessions.sort();
        let sessions =
            if sessions.is_empty() { String::new() } else { format!(" ({})", sessions.join(", ")) };
        Some(Headline {
            anomaly,
            sentence: format!("{}{sessions}", explanation.headline()).replace(char::is_control, " "),
        })
    }
}

/// Why a finding does not fail the run.
pub(super) fn excuse(finding: &Finding) -> Option<String> {
    finding.known.as_ref().map(|script| format!("it is of the same kind as {script}"))
}

/// `, with delete, update`.
fn ingredients(finding: &Finding) -> String {
    let names = finding.cause.ingredients();
    if names.is_empty() { String::new() } else { format!(", with {}", names.join(", ")) }
}

/// `9 of 10 replays failed`.
pub(super) fn failed_replays(failed: u64, all: u64) -> String {
    format!("{failed} of {all} replay{} failed", if all == 1 { "" } else { "s" })
}
