//! A result as a test case for CI systems.

use super::case_status::{CaseFact, CaseNote, CaseStatus, Stake};
use super::finding::{BugReport, cycle_text};
use super::headline::{Headline, lead};
use super::human;
use super::leading::{LeadingModels, is_counted};
use super::look::Look;
use super::mark::{Mark, OpenModel, incidental};
use super::record::{Record, Shown, VerdictKind};
use super::{CheckResult, Exit, Problem, ReportFormat, Tally, VACUOUS, Warning, WarningKind};
use crate::text::clean_lines;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use tribunal_history::history::History;
use tribunal_history::spec::SpecKind;

/// How text in files looks: no terminal, no colours.
pub(crate) const LOOK: Look = Look { color: false, unicode: true, width: 100 };

/// How a test case ended.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize, Debug)]
pub(crate) enum Status {
    Passed,
    /// A violation, a refuted certificate.
    Failed,
    /// No verdict.
    Errored,
    /// No verdict, and that is no failure.
    Skipped,
    /// The check does not apply.
    Aside,
}

/// A history and a model, as a test case.
#[derive(Clone, Serialize, Deserialize, Debug)]
pub struct Case {
    /// `PATH` or `PATH#NAME`.
    pub(crate) history: String,
    /// The model; empty where a certificate does not say it.
    pub(crate) model: String,
    pub(crate) status: Status,
    pub(crate) verdict: CaseStatus,
    /// One line: what is wrong. Empty if it passed.
    pub(crate) message: String,
    /// For a consistent k-atomic or delta-atomic: how stale reads are.
    pub(crate) bound: Option<String>,
    /// More lines, such as a picture; may be empty.
    pub(crate) details: String,
    pub(crate) notes: Vec<CaseNote>,
    /// The warnings that the user has not accepted.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) warnings: Vec<Warning>,
    /// The files of a joined history, and the one that the line is in.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) joined: Vec<String>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) file: Option<String>,
    /// Place in the file, 1-based.
    pub(crate) line: Option<u64>,
    pub(crate) column: Option<u64>,
    pub(crate) seconds: f64,
    pub(crate) facts: Vec<CaseFact>,
    /// In a profile: it is among the weakest models that are violated, or the strongest that hold.
    #[serde(default)]
    pub(crate) is_frontier: bool,
    #[serde(flatten)]
    pub(crate) stake: Stake,
    /// In a profile: it ran out of its budget. Such a result is never stored.
    #[serde(skip)]
    pub(crate) open: Option<OpenModel>,
    #[serde(default)]
    pub(crate) finding: BugReport,
    /// How the history was recorded, by label.
    #[serde(default)]
    pub(crate) provenance: BTreeMap<String, String>,
    /// The options of the command line that the verdict depends on, if they are known.
    #[serde(default)]
    pub(crate) options: Option<Vec<String>>,
    /// In Markdown and HTML, for the result that decides the exit code of its history.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) lead: Option<Box<Lead>>,
}

/// What a report on one history opens with.
#[derive(Clone, Serialize, Deserialize, Debug)]
pub(crate) struct Lead {
    pub(crate) headline: Headline,
    /// For a profile that fails nothing: which models hold.
    pub(crate) gist: Option<String>,
}

impl Lead {
    /// That of one history's cases. Certificates have none, nor have the checkpoints of earlier releases.
    pub(crate) fn among(cases: &[Case]) -> Option<(&Case, &Self)> {
        cases.iter().find_map(|case| Some((case, case.lead.as_deref()?)))
    }

    /// Its case and headline, if the exit code is not 0.
    pub(crate) fn failure(cases: &[Case]) -> Option<(&Case, &Headline)> {
        let (case, lead) = Self::among(cases)?;
        (lead.headline.exit != Exit::Good).then_some((case, &lead.headline))
    }
}

impl Case {
    /// The case of a record. An unknown verdict is an error, unless `unknown_passes`.
    pub(crate) fn of(record: &Record, unknown_passes: bool) -> Self {
        let mark = Mark::of(record);
        let is_aside = matches!(mark, Mark::Measured | Mark::Incidental);
        let (status, verdict) = ending(record, unknown_passes);

        let mut details = String::new();
        let mut finding = BugReport { anomaly: record.anomaly().map(Into::into), ..BugReport::default() };
        if let Some(shown) = &record.explanation
            && record.known.is_none()
            && !is_aside
        {
            details = record.picture().unwrap_or_default();
            finding.evidence = clean_lines(&shown.cycle_text).into_owned();
        }

        Self {
            history: record.history.clone(),
            model: record.model.clone(),
            status,
            verdict,
            message: if mark == Mark::Incidental { incidental().to_string() } else { message(record) },
            bound: record.bound(),
            joined: record.machines.joined.clone(),
            file: record.explanation.as_ref().and_then(|shown| shown.file.clone()),
            details,
            notes: record.notes.iter().map(CaseNote::of).collect(),
            warnings: record.open_warnings().cloned().collect(),
            line: record.error.as_ref().map_or_else(|| record.explanation.as_ref()?.line, |error| error.line),
            column: record.error.as_ref().and_then(|error| error.column),
            seconds: record.elapsed_ms.max(0.0) / 1e3,
            facts: facts(record),
            is_frontier: (record.weakest || record.strongest) && !is_aside,
            stake: stake(record),
            open: OpenModel::of(record),
            finding,
            provenance: record.explanation.iter().flat_map(|shown| shown.provenance.clone()).collect(),
            options: record.options.clone(),
            lead: None,
        }
        .with_problems(&record.problems)
    }

    /// Makes the cases of one history say what their headlines say. Programs get the verdicts instead.
    pub(crate) fn for_people(mut cases: Vec<Self>, records: &[Record], headlines: &[Headline]) -> Vec<Self> {
        if cases.is_empty() {
            return cases;
        }
        let first = lead(records, headlines);

        for (at, case) in cases.iter_mut().enumerate() {
            let record = &records[at];
            // A model that allows the reads which are counted against it must not be called the strongest.
            let counts = records.iter().filter_map(|record| record.anomalies.as_deref());
            case.is_frontier &=
                !(record.strongest && record.model.parse().is_ok_and(|model| is_counted(model, counts)));

            // Only the lead speaks for a profile in which nothing was tested.
            if at == first || case.stake != Stake::Optional {
                case.follow(&headlines[at], record);
            }
        }

        let is_profile = records.iter().any(|record| record.is_optional);
        let headline = headlines[first].clone();
        let gist = (is_profile && headline.exit == Exit::Good).then(|| LeadingModels::of(records).gist());
        cases[first].lead = Some(Box::new(Lead { headline, gist }));
        cases
    }

    fn follow(&mut self, headline: &Headline, record: &Record) {
        self.notes = human::open_notes(&record.notes, &record.problems).map(CaseNote::of).collect();
        self.warnings.retain(|warning| {
            warning.name == WarningKind::Vacuous || self.notes.contains(&CaseNote::Warning(warning.clone()))
        });

        let others = headline.reasons.iter().skip(usize::from(headline.overrules));
        self.notes.extend(others.map(|reason| CaseNote::Other(format!("also: {reason}"))));
        let Some((answer, reason)) = headline.answer().zip(headline.reason()) else { return };

        // A verdict that is no pass itself has a message, which must not be lost.
        if matches!(record.verdict, VerdictKind::Violated | VerdictKind::Unknown | VerdictKind::Error)
            && !record.is_optional
        {
            self.notes.push(CaseNote::Other(format!("{}: {}", record.model, message(record))));
        }
        self.warnings.retain(|warning| warning.name != WarningKind::Vacuous);
        self.verdict = answer;
        reason.clone_into(&mut self.message);
        self.line = None;
        self.column = None;
    }

    /// A case that is no result of a check.
    #[cfg(feature = "verdict")]
    pub(crate) fn new(
        history: &str,
        model: &str,
        status: Status,
        verdict: CaseStatus,
        message: &str,
    ) -> Self {
        Self {
            history: history.into(),
            model: model.into(),
            status,
            verdict,
            message: message.into(),
            bound: None,
            details: String::new(),
            notes: Vec::new(),
            warnings: Vec::new(),
            joined: Vec::new(),
            file: None,
            line: None,
            column: None,
            seconds: 0.0,
            facts: Vec::new(),
            is_frontier: false,
            stake: Stake::Required,
            open: None,
            finding: BugReport::default(),
            provenance: BTreeMap::new(),
            options: None,
            lead: None,
        }
    }

    /// The case that stands for a whole run, whose exit code no other case explains.
    #[cfg(feature = "verdict")]
    pub(crate) fn of_run(reason: &str) -> Self {
        Self::new("tribunal", "all histories", Status::Errored, CaseStatus::NoPass, reason)
    }

    /// The case that stands for a run with nothing to check, such as an empty shard.
    #[cfg(feature = "verdict")]
    pub(crate) fn of_no_history() -> Self {
        Self::new("tribunal", "all histories", Status::Aside, CaseStatus::Empty, "no history was checked")
    }

    /// Its verdict in a headline, which must not suggest a failure where there is none.
    pub(crate) fn answer(&self) -> &str {
        let is_tolerated = self.status == Status::Skipped && self.verdict == CaseStatus::Unknown;
        if is_tolerated { "unknown (tolerated)" } else { self.verdict.word() }
    }

    pub(crate) fn operations(&self) -> Option<usize> {
        self.facts.iter().find_map(|fact| match fact {
            CaseFact::Operations(number) => Some(*number),
            _ => None,
        })
    }

    /// The name of its data type.
    pub(crate) fn spec(&self) -> Option<&str> {
        self.facts.iter().find_map(|fact| match fact {
            CaseFact::Spec(name) => Some(name.as_str()),
            _ => None,
        })
    }

    pub(crate) fn fails(&self) -> bool {
        matches!(self.status, Status::Failed | Status::Errored)
    }

    /// Whether it makes the exit code other than 0.
    pub(crate) fn fails_run(&self) -> bool {
        self.status == Status::Errored || self.status == Status::Failed && self.stake != Stake::Optional
    }

    fn with_problems(mut self, problems: &[Problem]) -> Self {
        let Some(exit) = problems.iter().map(|problem| Exit::of(problem.kind)).min() else { return self };
        let message = Vec::from_iter(problems.iter().map(|problem| &*problem.message)).join("; ");

        if self.fails() {
            self.notes.push(CaseNote::NoPass(message));
            return self;
        }
        let status = if exit == Exit::Violated { Status::Failed } else { Status::Errored };
        Self { status, verdict: CaseStatus::NoPass, message, ..self }
    }

    /// The case of a result of this run: with the picture, and the line to look at.
    pub(crate) fn of_outcome(
        result: &CheckResult,
        history: Option<&History>,
        format: ReportFormat,
        unknown_passes: bool,
    ) -> Self {
        let record = Record { explanation: shown(result, history), ..Record::of(result) };
        // Only a bug report shows the finding.
        let explained = history.zip(result.explanation.as_ref()).filter(|_| format == ReportFormat::Markdown);
        let finding = explained.map(|(history, told)| BugReport::of(history, told, &result.examples, &LOOK));
        Self {
            finding: finding.unwrap_or_default(),
            provenance: history.map(provenance).unwrap_or_default(),
            ..Self::of(&record, unknown_passes)
        }
    }
}

/// How a result ends as a test, if it has no problem.
fn ending(record: &Record, unknown_passes: bool) -> (Status, CaseStatus) {
    match Mark::of(record) {
        Mark::ViolatedPair if record.vacuous => (Status::Skipped, CaseStatus::Vacuous),
        Mark::Holds | Mark::HardlyTested | Mark::ViolatedPair => (Status::Passed, CaseStatus::Consistent),
        Mark::Measured => (Status::Passed, CaseStatus::Measured),
        Mark::Vacuous => (Status::Skipped, CaseStatus::Vacuous),
        Mark::Violated if record.known.is_some() => (Status::Skipped, CaseStatus::Known),
        Mark::Violated => (Status::Failed, CaseStatus::Violated),
        Mark::Incidental => (Status::Aside, CaseStatus::Incidental),
        Mark::Unknown => {
            let exit = Tally::of(std::slice::from_ref(record), None).exit_of_verdicts(unknown_passes);
            (if exit == Exit::Good { Status::Skipped } else { Status::Errored }, CaseStatus::Unknown)
        }
        Mark::Inapplicable if record.has_nothing_to_check() => (Status::Skipped, CaseStatus::Empty),
        Mark::Inapplicable => (Status::Aside, CaseStatus::Inapplicable),
        Mark::Error => (Status::Errored, CaseStatus::Error),
    }
}

fn stake(record: &Record) -> Stake {
    if !record.is_optional {
        Stake::Required
    } else if record.problems.is_empty() {
        Stake::Optional
    } else {
        Stake::Representative
    }
}

fn facts(record: &Record) -> Vec<CaseFact> {
    let mut facts = vec![CaseFact::Operations(record.operations), CaseFact::Processes(record.processes)];
    if record.spec.as_deref() != Some(SpecKind::Protocol.name()) {
        facts.push(CaseFact::Keys(record.keys));
    }
    if let Some(reads) = record.reads {
        facts.push(CaseFact::Other("reads checked".into(), format!("{} of {}", reads.checked, reads.total)));
    }
    facts.extend(record.spec.clone().map(CaseFact::Spec));
    facts
}

/// The picture of a violation, and the line to look at.
pub(crate) fn shown(result: &CheckResult, history: Option<&History>) -> Option<Shown> {
    let (explanation, history) = result.explanation.as_ref().zip(history)?;
    let place = explanation.guilty.first().or_else(|| explanation.operations.last());
    let (file, line) = place.map_or((None, 0), |&op| history.origin(op));
    let (file, line) = (file.map(Into::into), Some(line).filter(|&line| line > 0));
    let picture = human::violation(result, history, &LOOK);
    let cycle_text = cycle_text(history, explanation, &LOOK).unwrap_or_default();
    Some(Shown { line, file, picture, cycle_text, provenance: provenance(history), ..Shown::of(explanation) })
}

fn provenance(history: &History) -> BTreeMap<String, String> {
    let script = super::script::of(history).map(|script| (super::script::LABEL.to_owned(), script));
    history.provenance().iter().cloned().chain(script).collect()
}

/// What is wrong, in one line.
fn message(record: &Record) -> String {
    let summary = record.summary.as_deref().unwrap_or_default();
    if let Some(reason) = &record.known {
        return format!("known violation ({reason}): {summary}");
    }
    match (record.verdict, &record.error) {
        (VerdictKind::Consistent, _) if record.vacuous => VACUOUS.to_owned(),
        (VerdictKind::Consistent, _) => String::new(),
        (_, Some(error)) => error.message.to_string(),
        (VerdictKind::Inapplicable, _) if !summary.is_empty() => summary.to_owned(),
        (VerdictKind::Unknown | VerdictKind::Inapplicable, _) => {
            let reason = human::told(record.reason.as_deref().unwrap_or("no reason was given"));
            if summary.is_empty() { reason.to_owned() } else { format!("{reason}; {summary}") }
        }
        _ if summary.is_empty() => format!("the history is not {}", record.model),
        _ => summary.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{Value, json};

    fn stored_case(verdict: &str, is_optional: bool, is_required: bool) -> Value {
        json!({
            "history": "a", "model": "causal", "status": "Failed", "verdict": verdict, "message": "",
            "details": "", "seconds": 0.5, "is_optional": is_optional, "is_required": is_required,
            "notes": ["warning: [untested] a [b] c", "no pass: d", "warning: [novel] e", "warning: f"],
            "facts": [["operations", "3"], ["reads checked", "1 of 2"], ["spec", "queue"]],
        })
    }

    #[test]
    fn the_words_of_a_checkpoint_become_values() {
        let case: Case = serde_json::from_value(stored_case("known violation", true, false)).unwrap();
        let warning = Warning::new(WarningKind::Untested, "a [b] c");

        assert_eq!((&case.verdict, case.stake), (&CaseStatus::Known, Stake::Optional));
        assert_eq!(case.notes[..2], [CaseNote::Warning(warning), CaseNote::NoPass("d".into())]);
        assert_eq!((case.operations(), case.spec()), (Some(3), Some("queue")));
    }

    #[test]
    fn a_case_is_stored_as_other_releases_read_it() {
        let forms = [("violated", false, true), ("no pass", false, false), ("a later word", true, false)];
        for (verdict, is_optional, is_required) in forms {
            let stored = stored_case(verdict, is_optional, is_required);
            let again = json!(serde_json::from_value::<Case>(stored.clone()).unwrap());

            for (name, value) in stored.as_object().unwrap() {
                assert_eq!(&again[name], value, "{name}");
            }
        }
    }
}
