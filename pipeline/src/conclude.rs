//! The last stage: what the user requires of the results.
//!
//! Whatever makes a result fail without changing its verdict becomes a [`Problem`] of that result. The exit code is then computed
//! from the results alone, so no format can disagree with it, and `merge` finds it again in stored results.

use crate::conclusion;
use crate::pipeline::{Pipeline, Question, WarningPolicy};
use crate::report::HistoryReport;
use crate::times::is_figure;
use std::path::Path;
use tribunal_checker::advice::{Message, Phrase, Setting, say};
use tribunal_checker::history::History;
use tribunal_checker::model::Model;
use tribunal_explain::notation::grouped;
use tribunal_report::{
    CheckResult, CheckStatus, Note, Problem, ProblemKind, Record, Relevance, Tally, VerdictKind,
};
use tribunal_report::{VACUOUS, WarningKind, count};

/// A pass warns unless one in this many operations succeeded.
const SUCCESS_ONE_IN: usize = 10;

impl Pipeline {
    /// The report of one history with these results.
    pub fn conclude(&self, results: Vec<CheckResult>, history: Option<History>) -> HistoryReport {
        let recorded = history.as_ref().map(conclusion::read).unwrap_or_default();
        self.conclude_with(results, history, recorded)
    }

    /// Like `conclude`, for a caller that has read the [`conclusion`] of the history itself.
    pub fn conclude_with(
        &self,
        mut results: Vec<CheckResult>,
        history: Option<History>,
        recorded: Vec<Problem>,
    ) -> HistoryReport {
        results.iter_mut().for_each(|result| self.compare_with_rules(result, history.as_ref()));

        let models = match &self.question {
            Question::Models(_) => None,
            Question::Profile { required, .. } => {
                Some(required.iter().map(|&model| meant(model, history.as_ref()).to_string()).collect())
            }
        };
        let name = results.first().map_or("", |result| &result.history);
        let mut warnings = self.warnings.for_history(name, &self.rules);
        // The author of a figure sees which models it tests, so one of them is enough.
        if !warnings.denies
            && history.as_ref().is_some_and(is_figure)
            && results.iter().any(|result| result.standing.is_none() && result.is_telling())
        {
            warnings.allowed.push(WarningKind::Vacuous);
        }

        let requirements = Requirements {
            models,
            operations: self.require_ops,
            is_strict: self.reader.is_strict,
            is_one_of_many: if self.are_one_file { Some(true) } else { None },
            warnings,
        };
        let mut problems = self.problems_of_run(recorded, &mut results);
        problems.extend(self.problems_of_bounds(&results, history.as_ref()));

        let mut records: Vec<Record> = results.iter().map(Record::of).collect();
        let tally = requirements.apply(&mut records, problems);
        for (result, record) in results.iter_mut().zip(records) {
            result.notes = record.notes;
            result.hardly_tested = record.hardly_tested;
            result.allowed.clone_from(&requirements.warnings.allowed);
            result.problems = record.problems;
            result.is_optional = record.is_optional;
        }
        HistoryReport { history, results, tally }
    }

    /// The report of an input that gave no history.
    pub fn without_history(&self, name: &str, status: &CheckStatus) -> HistoryReport {
        self.conclude(self.unchecked(name, status), None)
    }

    /// People stop a long run by hand, and check what it has recorded. They can then allow its warning.
    fn problems_of_run(&self, recorded: Vec<Problem>, results: &mut [CheckResult]) -> Vec<Problem> {
        let mut problems = self.run_problems.clone();
        if self.needs_some_model && violates_all_main_models(results) {
            let message = "the store violates every main model that the run has tested";
            problems.push(Problem::new(ProblemKind::RunFailed, message));
        }

        for problem in recorded.into_iter().filter(|problem| !self.run_problems.contains(problem)) {
            if problem.kind == ProblemKind::RunIncomplete {
                let note = Note::IncompleteRun(problem.message.into());
                for result in
                    results.iter_mut().filter(|result| result.status.kind() != VerdictKind::Violated)
                {
                    if !result.notes.contains(&note) {
                        result.notes.push(note.clone());
                    }
                }
            } else {
                problems.push(problem);
            }
        }
        problems
    }

    fn problems_of_bounds(&self, results: &[CheckResult], history: Option<&History>) -> Vec<Problem> {
        // An error already says why nothing was measured.
        let Some(checked) = results.iter().find(|result| result.status.kind() != VerdictKind::Error) else {
            return Vec::new();
        };

        let anomalies = results.iter().find_map(|result| result.anomalies.as_deref());
        self.bounds_for(&checked.history)
            .iter()
            .filter_map(|bound| bound.problem(anomalies, history))
            .collect()
    }

    /// Marks a tolerated unknown verdict, a known violation, or the absence of one.
    fn compare_with_rules(&self, result: &mut CheckResult, history: Option<&History>) {
        result.tolerated = result.status.kind() == VerdictKind::Unknown
            && self.rules_for(&result.history).any(|rule| rule.tolerates_unknown)
            && !Record::of(result).is_interrupted();

        let model = result.model;
        let rule = self
            .rules_for(&result.history)
            .find(|rule| rule.violates.iter().any(|&one| meant(one, history) == model));
        let Some(rule) = rule else { return };

        match result.status.kind() {
            VerdictKind::Violated => result.known = Some(rule.reason.clone()),
            VerdictKind::Consistent | VerdictKind::Inapplicable => {
                let message = format!(
                    "the known violation of {model} no longer occurs ({}); if it is fixed, remove it from the \
                     entry for \"{}\"",
                    rule.reason, rule.pattern
                );
                result.problems.push(Problem::new(ProblemKind::UnexpectedPass, message));
            }
            VerdictKind::Unknown | VerdictKind::Error => {}
        }
    }
}

/// Whether a profile has violated a model that it leads with, and none of those holds or may hold.
fn violates_all_main_models(results: &[CheckResult]) -> bool {
    let is_main = |result: &&CheckResult| result.relevance() == Some(Relevance::Main) && result.is_telling();
    let mut main = results.iter().filter(is_main).peekable();
    main.peek().is_some() && main.all(|result| result.status.kind() == VerdictKind::Violated)
}

/// The file of a history that is named `PATH#NAME`, and so may be one of many.
pub fn shared_file(history: &str) -> Option<&str> {
    let (file, _) = history.rsplit_once('#')?;
    Some(file).filter(|_| !Path::new(history).exists())
}

/// Some names stand for an isolation level where the history has transactions.
fn meant(model: Model, history: Option<&History>) -> Model {
    history.map_or(model, |history| crate::bounds::meant(model, history))
}

/// What the results of each history must meet, whether they are new or stored.
pub struct Requirements {
    /// For a profile: the names of the models that must hold. Otherwise all must.
    pub models: Option<Vec<String>>,
    /// The least number of operations.
    pub operations: usize,
    /// A history must have a result that could have been wrong, even if others do.
    pub is_strict: bool,
    /// Whether the file of the history has others. If that is not known, its name decides.
    pub is_one_of_many: Option<bool>,
    pub warnings: WarningPolicy,
}

impl Requirements {
    /// Adds what they miss to the results of one history, with some further `problems` of it, and returns their tally.
    pub fn apply(&self, records: &mut [Record], mut problems: Vec<Problem>) -> Tally {
        records.iter_mut().for_each(|record| record.is_optional = !self.requires(record));

        for record in records.iter_mut().filter(|record| self.models.is_some() && self.requires(record)) {
            if record.verdict == VerdictKind::Inapplicable && !record.has_nothing_to_check() {
                let reason = record.reason.as_deref().unwrap_or_default();
                let message = format!("{} is required, but does not apply: {reason}", record.model);
                add(record, &[Problem::new(ProblemKind::Inapplicable, message)]);
            }
        }

        problems.extend(self.too_few(records));
        problems.extend(self.vacuous(records));
        self.add_to_history(records, &problems);

        Self::warn_of_vacuous_profile(records);
        for record in &mut *records {
            self.warn_of_few_successes(record);
            record.list_warnings(&self.warnings.allowed);
        }
        let of_optional = self.deny_warnings(records);
        self.add_to_history(records, &of_optional);
        Tally::of(records, self.models.as_deref())
    }

    fn add_to_history(&self, records: &mut [Record], problems: &[Problem]) {
        if !problems.is_empty() {
            self.representatives(records).into_iter().for_each(|at| add(&mut records[at], problems));
        }
    }

    fn requires(&self, record: &Record) -> bool {
        self.models.as_ref().is_none_or(|models| models.contains(&record.model))
    }

    fn too_few(&self, records: &[Record]) -> Option<Problem> {
        // The size of a history that was not read is not known.
        let checked = records
            .iter()
            .find(|record| record.verdict == VerdictKind::Consistent || record.method.is_some())?;

        (checked.operations < self.operations).then(|| {
            let found = count(checked.operations, "operation");
            let message = say(format!("the history has {found}")) + self.minimum();
            Problem::new(ProblemKind::TooFewOperations, message)
        })
    }

    fn minimum(&self) -> Phrase {
        say(", and ") + Setting::REQUIRE_OPS + format!(" asks for {}", self.operations)
    }

    fn warn_of_few_successes(&self, record: &mut Record) {
        let Some(succeeded) = record.succeeded.filter(|_| !record.vacuous) else { return };
        let minimum = if succeeded.saturating_mul(SUCCESS_ONE_IN) < record.operations {
            Phrase::default()
        } else if succeeded < self.operations && self.operations <= record.operations {
            self.minimum()
        } else {
            return;
        };

        let few =
            format!("only {} of {} succeeded", grouped(succeeded), count(record.operations, "operation"));
        let warning = Note::warn(WarningKind::FewSuccesses, Message::new(say(few) + minimum));
        record.hardly_tested = true;

        let is_stored = record.notes.contains(&warning);
        if (record.strongest || !record.is_optional) && !is_stored {
            record.notes.push(warning);
        }
    }

    /// Nearly every profile has some vacuous verdict, so only all of them together count.
    fn warn_of_vacuous_profile(records: &mut [Record]) {
        let is_idle = |record: &Record| {
            record.is_optional && !record.is_telling() && record.verdict != VerdictKind::Error
        };
        let is_listed = |record: &Record| {
            record.notes.iter().any(|note| note.warning_kind() == Some(WarningKind::Vacuous))
        };
        if records.iter().all(is_idle) && !records.iter().any(is_listed) {
            let checked = records.iter().position(|record| record.vacuous).unwrap_or(0);
            let warning = Note::warn(WarningKind::Vacuous, VACUOUS);
            records.iter_mut().skip(checked).take(1).for_each(|record| record.notes.push(warning.clone()));
        }
    }

    /// Fails the required results whose warnings are not accepted. Returns the problems that the others
    /// cause for their history.
    fn deny_warnings(&self, records: &mut [Record]) -> Vec<Problem> {
        let has_required = records.iter().any(|record| !record.is_optional);
        let mut problems = records.iter().flat_map(|record| &record.problems);
        let is_refused_as_vacuous = problems.any(|problem| problem.kind == ProblemKind::Vacuous);
        let has_found_violation = records.iter().any(Record::shows_that_run_could_fail);
        let is_one_of_many =
            |record: &Record| self.is_one_of_many.unwrap_or_else(|| shared_file(&record.history).is_some());

        let mut of_history = Vec::new();
        for record in records.iter_mut().filter(|record| record.verdict != VerdictKind::Error) {
            let has_violated_pair =
                record.problems.iter().any(|problem| problem.kind == ProblemKind::ViolatedPair);
            let problem = |kind: WarningKind| {
                let problem = self.warnings.problem(kind)?;
                match kind {
                    _ if self.warnings.denies => Some(problem),
                    // The job does not rest on that model.
                    _ if record.is_optional && has_required => None,
                    _ if record.is_optional && kind.is_lack_of_test() && has_found_violation => None,
                    _ if kind.is_lack_of_test() && has_violated_pair => None,
                    // The tally of its file decides.
                    _ if kind.is_lack_of_test() && is_one_of_many(record) => None,
                    WarningKind::Vacuous if is_refused_as_vacuous => None,
                    WarningKind::Vacuous => Some(record.problem_if_vacuous()),
                    _ => Some(problem),
                }
            };
            let denied = Vec::from_iter(record.warnings.iter().filter_map(|warning| problem(warning.name)));

            if record.is_optional {
                of_history.extend(denied);
            } else if record.verdict != VerdictKind::Violated || record.known.is_some() {
                add(record, &denied);
            }
        }
        of_history
    }

    fn vacuous(&self, records: &[Record]) -> Option<Problem> {
        let counts = |record: &&Record| !record.is_optional || self.models.as_deref() == Some(&[]);
        let is_vacuous = !records.iter().filter(counts).any(Record::is_telling)
            && records.iter().all(|record| record.verdict != VerdictKind::Error);
        if !self.is_strict || !is_vacuous {
            return None;
        }
        let message = Setting::STRICT + " refuses a history in which no result could have been wrong";
        Some(Problem::new(ProblemKind::Vacuous, message))
    }

    /// The places of the results that stand for a whole history: the required ones, or else the best of a profile.
    fn representatives(&self, records: &[Record]) -> Vec<usize> {
        let required = Vec::from_iter((0..records.len()).filter(|&at| self.requires(&records[at])));
        if !required.is_empty() {
            return required;
        }
        let best = (0..records.len())
            .min_by_key(|&at| (!records[at].strongest, records[at].verdict == VerdictKind::Violated));
        Vec::from_iter(best)
    }
}

fn add(record: &mut Record, problems: &[Problem]) {
    for problem in problems {
        if !record.problems.contains(problem) {
            record.problems.push(problem.clone());
        }
    }
}
