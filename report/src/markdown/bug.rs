//! The results of one history as a bug report of one screen: what is wrong, where it was recorded, the evidence, and how to
//! check it again.

use super::code::{block, folded, span, spans};
use crate::case::{Case, Lead, Status};
use crate::case_status::{CaseNote, CaseStatus, Stake};
use crate::finding::BugReport;
use crate::headline::JobFailure;
use crate::mark::{left_open, precedence};
use crate::notation::count;
use crate::repeat::RepeatCommand;
use crate::stored::below_headline;
use crate::warning::Warning;
use std::collections::BTreeMap;
use std::fmt::Write as _;
use tribunal_history::model::{Condition, Model, implied};
use tribunal_history::spec::SpecKind;

/// The [`urgency`] of a pass. A result that says nothing ranks behind it.
const PASS: u8 = 4;

/// 0 for what a reader needs to see first.
pub(super) fn urgency(case: &Case) -> u8 {
    match case.status {
        Status::Failed => 0,
        Status::Errored => 1,
        Status::Skipped if case.verdict == CaseStatus::Unknown => 2,
        Status::Skipped if case.verdict == CaseStatus::Known => 3,
        Status::Passed => PASS,
        Status::Skipped => 5,
        Status::Aside => 6,
    }
}

/// The results of one history. There is at least one.
pub(super) struct Results<'a>(pub(super) &'a [Case]);

impl Results<'_> {
    /// The result that most needs attention.
    pub(super) fn worst(&self) -> &Case {
        let failing = Lead::failure(self.0);
        let worst = failing.map(|(case, _)| case).or_else(|| self.0.iter().min_by_key(|case| urgency(case)));
        worst.expect("a history has a result")
    }

    /// The warnings of all models, each once.
    pub(super) fn warnings(&self) -> Vec<&Warning> {
        let mut warnings = Vec::new();
        for warning in self.0.iter().flat_map(|case| &case.warnings) {
            if !warnings.contains(&warning) {
                warnings.push(warning);
            }
        }
        warnings
    }

    /// Whether its headline gives the exit code of the job.
    pub(super) fn answers_for(&self, failure: JobFailure) -> bool {
        Lead::among(self.0).map_or(failure.reason.is_none(), |(_, lead)| lead.headline.exit == failure.exit)
    }

    /// Which models hold, for a profile that fails nothing.
    fn gist(&self) -> Option<&str> {
        Lead::among(self.0)?.1.gist.as_deref()
    }

    /// Whether the title is the sentence of the first violation, which the report then need not repeat.
    fn opens_with_violation(&self) -> bool {
        self.gist().is_none() && self.worst().verdict == CaseStatus::Violated
    }

    /// The title, and below it the reason and the remedy.
    fn opening(&self, heading: &str, violation: Option<&Case>) -> Vec<String> {
        let worst = self.worst();
        let title = |answer: &str| format!("{heading} {}: {answer}\n", span(&worst.history));

        if let Some(gist) = self.gist() {
            return vec![title(gist)];
        }
        if let Some(violation) = violation
            && self.opens_with_violation()
        {
            return vec![format!("{heading} Violated: {}\n", headline(violation))];
        }

        let mut parts = vec![title(worst.answer())];
        if let Some((_, headline)) = Lead::failure(self.0) {
            parts.extend(reason(worst).map(|reason| block("text", &reason)));
            parts.extend(headline.remedy.iter().map(|remedy| format!("What to do: {remedy}.\n")));
        }
        parts
    }

    fn with_verdict(&self, verdict: &CaseStatus) -> Vec<&Case> {
        let mut cases: Vec<&Case> = self.0.iter().filter(|case| case.verdict == *verdict).collect();
        // In a profile the other verdicts follow from these.
        if cases.iter().any(|case| case.is_frontier) {
            cases.retain(|case| case.is_frontier);
        }
        cases
    }

    /// The models with a verdict. Of a profile, only the weakest that are violated or the strongest that hold.
    pub(super) fn models(&self, verdict: &CaseStatus) -> String {
        let cases = self.with_verdict(verdict);
        if cases.len() == self.0.len() && cases.len() >= Model::NAMED.len() {
            return "all".into();
        }
        spans(cases.iter().map(|case| &*case.model).filter(|model| !model.is_empty()))
    }

    /// The report, below a heading of this level. A profile has a table of `counts`.
    pub(super) fn report(&self, heading: &str, counts: Option<String>) -> String {
        let anomalies = self.anomalies();
        let mut parts = self.opening(heading, anomalies.first().copied());

        parts.push(self.facts());
        parts.extend(counts);
        let script = anomalies.first().and_then(|case| case.provenance.get(crate::script::LABEL));
        parts.extend(script.map(|script| block("sql", script)));

        if let [first, others @ ..] = &anomalies[..] {
            if !self.opens_with_violation() {
                parts.push(format!("Why {} does not hold: {}\n", span(&first.model), headline(first)));
            }
            parts.extend(evidence(first));
            parts.extend(further(others, heading));
        }
        parts.extend(self.remarks(&anomalies).map(|remarks| block("text", &remarks)));
        let command = RepeatCommand::check(&anomalies);
        parts.extend(
            command.map(|command| format!("{}\n\n{}", command.introduction, block("sh", &command.line))),
        );
        parts.join("\n")
    }

    /// A violation for each anomaly: that of the weakest model which it breaks.
    fn anomalies(&self) -> Vec<&Case> {
        let below = |case: &Case| {
            let model = Model::from_name(&case.model);
            model.map_or_else(Vec::new, |model| implied(model, |condition| condition == Condition::Always))
        };
        let mut violated: Vec<&Case> =
            self.0.iter().filter(|case| case.verdict == CaseStatus::Violated).collect();
        violated.sort_by_cached_key(|case| {
            let unasked = Model::from_name(&case.model).filter(|_| case.stake == Stake::Optional);
            (unasked.map(|model| precedence(model, case.is_frontier)), !case.is_frontier, below(case).len())
        });

        let mut shown: Vec<&Case> = Vec::new();
        for case in violated {
            // Without a name, nothing tells that it is more than a consequence of what is shown.
            let follows = |earlier: &Case| {
                let is_below =
                    Model::from_name(&earlier.model).is_some_and(|model| below(case).contains(&model));
                case.finding.anomaly.is_none() && (is_below || earlier.is_frontier && !case.is_frontier)
            };
            if !shown.iter().any(|earlier| is_same_anomaly(earlier, case) || follows(earlier)) {
                shown.push(case);
            }
        }
        shown
    }

    /// A list of where the history comes from, and of its verdicts.
    fn facts(&self) -> String {
        let recorded = self.0.iter().find(|case| !case.provenance.is_empty());
        let mut text = recorded.map_or_else(String::new, |case| origin(&case.provenance));

        let unit = if self.worst().spec() == Some(SpecKind::Protocol.name()) { "event" } else { "operation" };
        let size = self.worst().operations().filter(|&size| size > 0);
        let size = size.map_or_else(String::new, |size| format!(", {}", count(size, unit)));
        let _ = writeln!(text, "- History: {}{size}", span(&self.worst().history));

        let mut cases: Vec<&Case> = self.0.iter().filter(|case| case.status != Status::Aside).collect();
        cases.sort_by_key(|case| urgency(case));
        let mut listed = Vec::new();
        for verdict in cases.iter().map(|case| &case.verdict) {
            let models = if listed.contains(&verdict) { String::new() } else { self.models(verdict) };
            listed.push(verdict);
            if !models.is_empty() {
                let _ = writeln!(text, "- {}: {models}", self.label(verdict));
            }
        }
        text
    }

    fn label(&self, verdict: &CaseStatus) -> String {
        let is_profile = self.0.iter().any(|case| case.is_frontier && case.verdict == *verdict);
        match verdict {
            CaseStatus::Violated if is_profile => "Weakest models that are violated".into(),
            CaseStatus::Consistent if is_profile => "Strongest models that hold".into(),
            CaseStatus::Consistent => "Holds".into(),
            _ => {
                let letters = verdict.word().chars();
                letters.clone().take(1).flat_map(char::to_uppercase).chain(letters.skip(1)).collect()
            }
        }
    }

    /// The errors, the reasons for missing verdicts and the notes, each once.
    fn remarks(&self, anomalies: &[&Case]) -> Option<String> {
        let least = urgency(self.worst()).max(PASS);
        let is_profile = self.0.iter().any(|case| case.is_frontier);
        let mut remarks = Vec::from_iter(left_open(self.0.iter().filter_map(|case| case.open)));

        let failing = Lead::failure(self.0);
        let said = failing.and_then(|(case, _)| reason(case));

        // The notes of a violation count its anomalies, so those of a stronger model would contradict them.
        let is_shown = |case: &Case| {
            case.verdict != CaseStatus::Violated || anomalies.iter().any(|one| one.model == case.model)
        };
        for case in self.0.iter().filter(|case| urgency(case) <= least && is_shown(case)) {
            let reason = reason(case).filter(|reason| Some(reason) != said.as_ref());
            let has_bound = case.verdict == CaseStatus::Measured || case.is_frontier == is_profile;
            let bound = case.bound.as_ref().filter(|_| case.status == Status::Passed && has_bound);
            let bound = bound.map(|bound| format!("{}: {bound}", case.model));

            for remark in reason.into_iter().chain(bound).chain(case.notes.iter().map(CaseNote::to_string)) {
                if !remarks.contains(&remark) {
                    remarks.push(remark);
                }
            }
        }
        for remark in self.warnings().iter().map(|warning| format!("warning: {warning}")) {
            if !remarks.contains(&remark) {
                remarks.push(remark);
            }
        }
        (!remarks.is_empty()).then(|| remarks.join("\n"))
    }
}

/// Why a result has no verdict, or why its verdict is no pass.
fn reason(case: &Case) -> Option<String> {
    let place = case.line.map_or_else(String::new, |line| format!("line {line}: "));
    let has_reason = case.verdict != CaseStatus::Violated && case.open.is_none() && !case.message.is_empty();
    has_reason.then(|| format!("{place}{}", case.message))
}

fn is_same_anomaly(one: &Case, other: &Case) -> bool {
    one.message == other.message
        || one.line.is_some() && one.line == other.line
        || one.finding.anomaly.is_some() && one.finding.anomaly == other.finding.anomaly
}

/// The name of the anomaly and its sentence.
fn headline(case: &Case) -> String {
    // A name that `merge` has read from a file may be anything.
    let is_ours = |name: &str| name.chars().all(|c| c.is_ascii_alphanumeric() || " -(),".contains(c));
    match &case.finding.anomaly {
        Some(name) if is_ours(name) => format!("{name}: {}", span(&case.message)),
        Some(name) => span(&format!("{name}: {}", case.message)),
        None => span(&case.message),
    }
}

/// List items about the store and the run that recorded a history.
fn origin(provenance: &BTreeMap<String, String>) -> String {
    let fact = |label: &str| provenance.get(label).filter(|value| !value.is_empty()).map(|value| span(value));
    let labelled = |label: &'static str| Some(format!("{label} {}", fact(label)?));

    let store = [fact("store"), labelled("version")];
    let settings = ["isolation level", "workload", "faults", "seed"].map(labelled);
    let items = [("Store", &store[..]), ("Settings", &settings), ("Recorded with", &[fact("command")])];

    let mut text = String::new();
    for (label, parts) in items {
        let parts: Vec<&str> = parts.iter().flatten().map(String::as_str).collect();
        if !parts.is_empty() {
            let _ = writeln!(text, "- {label}: {}", parts.join(", "));
        }
    }
    text
}

/// The cycle or the diagram with the operations, and further examples.
fn evidence(case: &Case) -> impl Iterator<Item = String> {
    let BugReport { evidence, examples, .. } = &case.finding;
    // Unless they have a cycle, the results of another run have only the text for terminals.
    let evidence = if evidence.is_empty() { below_headline(&case.details) } else { evidence };

    let evidence = (!evidence.trim().is_empty()).then(|| block("text", evidence));
    let examples = (!examples.is_empty()).then(|| folded("Further examples", &block("text", examples)));
    evidence.into_iter().chain(examples)
}

/// The anomalies after the first. They are folded, so that the report keeps to one screen.
fn further(anomalies: &[&Case], heading: &str) -> Option<String> {
    let title = match anomalies.len() {
        0 => return None,
        1 => "1 further anomaly".into(),
        number => format!("{number} further anomalies"),
    };

    let mut parts = Vec::new();
    for case in anomalies {
        parts.push(format!("{heading}# {}\n\nThis violates {}.\n", headline(case), span(&case.model)));
        parts.extend(evidence(case));
    }
    Some(folded(&title, &parts.join("\n")))
}
