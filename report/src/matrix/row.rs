//! What the matrix keeps of one history.

use crate::case::{Case, Status};
use crate::case_status::CaseStatus;
use crate::human::told;
use crate::leading::is_leading;
use crate::look::Role;
use crate::mark::{Mark, left_open};
use crate::note::Note;
use crate::rates::{lower_bounds, uncounted};
use crate::record::{Record, VerdictKind};
use serde::{Deserialize, Serialize};
use tribunal_history::anomalies::{Anomalies, Breakdown};

/// The verdicts and the counts of one history.
#[derive(Clone, Serialize, Deserialize, Debug)]
pub struct Row {
    pub(crate) history: String,
    /// `None` if it was not read.
    pub(super) operations: Option<usize>,
    pub(super) verdicts: Vec<ModelCell>,
    pub(crate) anomalies: Option<Anomalies>,
    /// Why it is no pass.
    pub(crate) problems: Vec<String>,
    /// What limits the meaning of its cells.
    pub(super) warnings: Vec<String>,
}

#[derive(Clone, Serialize, Deserialize, Debug)]
pub(super) struct ModelCell {
    pub(super) model: String,
    pub(super) mark: Mark,
    /// Its model gets a column in the tables for people.
    pub(super) leads: bool,
}

impl Row {
    /// The row for the results of one history. There is at least one.
    pub(crate) fn of(records: &[Record], unknown_passes: bool) -> Self {
        let is_read = |record: &&Record| {
            record.operations > 0 || !matches!(record.verdict, VerdictKind::Error | VerdictKind::Unknown)
        };
        let anomalies = anomalies(records);
        let cases = Vec::from_iter(records.iter().map(|record| Case::of(record, unknown_passes)));

        // Each problem gets a line of its own, so a case that fails only by problems needs none.
        let failing = cases.iter().zip(records).filter(|(case, _)| case.fails_run());
        let failures = failing.filter(|(case, _)| case.verdict != CaseStatus::NoPass).map(failure);
        let problems = records.iter().flat_map(|record| &record.problems);
        let problems = problems.map(|one| one.message.lines().next().unwrap_or_default().to_owned());

        // Nearly every profile has some vacuous verdict.
        let is_telling = records.iter().any(Record::is_telling);
        let skipped = cases.iter().zip(records).filter(|(case, _)| case.status == Status::Skipped);
        let excused = skipped.filter(|(case, _)| case.open.is_none());
        let excused = excused.filter(|(case, _)| case.verdict != CaseStatus::Vacuous || !is_telling);
        let open = left_open(cases.iter().filter_map(|case| case.open));
        let notes = records.iter().flat_map(|record| &record.notes).filter(|note| note.is_warning());
        let warnings = excused.map(failure).chain(open).chain(notes.map(Note::labelled));

        Self {
            history: records[0].history.clone(),
            operations: records.iter().find(is_read).map(|record| record.operations),
            verdicts: records.iter().map(ModelCell::of).collect(),
            problems: distinct(failures.chain(problems)),
            warnings: distinct(anomalies.iter().flat_map(gaps).chain(warnings)),
            anomalies,
        }
    }

    pub(super) fn mark(&self, model: &str) -> Mark {
        // Nobody knows which models apply to a history that was not read.
        let absent = if self.operations.is_none() { self.verdicts[0].mark } else { Mark::Inapplicable };
        self.verdicts.iter().find(|verdict| verdict.model == model).map_or(absent, |verdict| verdict.mark)
    }

    pub(crate) fn is_read(&self) -> bool {
        self.operations.is_some_and(|operations| operations > 0)
    }

    /// The problems, and then the warnings.
    pub(crate) fn remarks(&self) -> impl Iterator<Item = (&str, Role)> {
        let problems = self.problems.iter().map(|problem| (&**problem, Role::Bad));
        problems.chain(self.warnings.iter().map(|warning| (&**warning, Role::Doubt)))
    }

    /// What was not counted, and why.
    pub(crate) fn gaps(&self) -> Vec<String> {
        self.anomalies.as_ref().map(gaps).unwrap_or_default()
    }
}

impl ModelCell {
    fn of(record: &Record) -> Self {
        Self { model: record.model.clone(), mark: Mark::of(record), leads: is_leading(record) }
    }
}

/// The counts of all results. Each result of `check` has only the kinds of its model.
fn anomalies(records: &[Record]) -> Option<Anomalies> {
    let mut parts = records.iter().filter_map(|record| record.anomalies.as_deref());
    let mut all = parts.next()?.clone();
    all.breakdown = Breakdown::default();

    for part in parts {
        all.counts.extend(&part.counts);
        all.unmeasured.extend(part.unmeasured.clone());
        all.staleness = all.staleness.or_else(|| part.staleness.clone());
    }
    Some(all)
}

fn gaps(anomalies: &Anomalies) -> Vec<String> {
    if let Some(all) = uncounted(anomalies).filter(|_| anomalies.counted == 0) {
        return vec![all];
    }

    let reasons = distinct(anomalies.unmeasured.values().cloned());
    let unmeasured = reasons.iter().map(|reason| {
        let kinds = anomalies.unmeasured.iter().filter(|(_, other)| *other == reason);
        let kinds = Vec::from_iter(kinds.map(|(kind, _)| kind.name()));
        format!("{} not measured: {reason}", kinds.join(", "))
    });
    uncounted(anomalies).into_iter().chain(unmeasured).chain(lower_bounds(anomalies)).collect()
}

/// One line for a case. Models that lack a verdict for the same reason get the same line.
fn failure((case, record): (&Case, &Record)) -> String {
    match (&case.verdict, &record.reason, case.line) {
        (CaseStatus::Violated, ..) => format!("{} is violated: {}", case.model, case.message),
        (CaseStatus::Unknown, Some(reason), _) => format!("unknown: {}", told(reason)),
        (CaseStatus::Error, _, Some(line)) => format!("line {line}: {}", case.message),
        _ => case.message.clone(),
    }
}

fn distinct(texts: impl Iterator<Item = String>) -> Vec<String> {
    let mut kept: Vec<String> = Vec::new();
    for text in texts {
        if !kept.contains(&text) {
            kept.push(text);
        }
    }
    kept
}
