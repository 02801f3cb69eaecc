//! The first line of a report for people: the answer, one reason, and what to do.
//!
//! A headline takes its exit code from the [`Tally`] that also ends the program, so the two cannot disagree.
//! The terminal, Markdown and HTML all open with the [`lead`] of a history, and say no more of its reason.

use crate::case_status::CaseStatus;
use crate::look::Role;
use crate::notation::count;
use crate::{CheckResult, Exit, ProblemKind, Record, Tally, Totals};
use serde::{Deserialize, Serialize};
use tribunal_base::limits::Stop;
use tribunal_history::model::{Guarantees, Model};

/// The name of the result that has the denied warnings of a whole job. No report counts it as a history.
pub const JOB: &str = "(job)";

/// What a result means for the exit code.
#[derive(Clone, Serialize, Deserialize, Debug)]
pub(crate) struct Headline {
    /// The exit code, if its history had no other result that fails.
    pub(crate) exit: Exit,
    /// The verdict alone would give another exit code, so the [`answer`](Self::answer) takes its place.
    pub(crate) overrules: bool,
    /// What counts against it beside its verdict, with the gravest first. If it overrules, there is one.
    pub(crate) reasons: Vec<String>,
    /// What to do, unless the reason or a note says that.
    pub(crate) remedy: Option<String>,
}

impl Headline {
    /// A headline for each result of a history. The `tally` of the history may know of more than they show.
    pub(crate) fn all(records: &[Record], tally: &Tally, unknown_passes: bool) -> Vec<Self> {
        let required = records.iter().filter(|record| !record.is_optional);
        let required = Vec::from_iter(required.map(|record| record.model.clone()));
        let is_telling = tally.any_operation || Tally::of(records, Some(&required)).any_operation;
        let has_untested = records.iter().any(|record| !record.is_optional && record.lacks_test());

        let headline = |record: &Record| {
            let mut own = Tally::of(std::slice::from_ref(record), Some(&required));
            // A model that was tested does not answer for one that was not.
            own.any_operation = is_telling || has_untested && !record.lacks_test() && !record.is_optional;
            Self::of(record, own.exit(unknown_passes), own.exit_of_verdicts(unknown_passes))
        };
        records.iter().map(headline).collect()
    }

    fn of(record: &Record, exit: Exit, exit_of_verdict: Exit) -> Self {
        let mut problems = Vec::from_iter(&record.problems);
        problems.sort_by_key(|problem| Exit::of(problem.kind));
        let mut reasons = Vec::from_iter(problems.iter().map(|problem| problem.message.clone()));

        let overrules = exit != exit_of_verdict;
        let remedy = match problems.first() {
            _ if !overrules => remedy_of_limit(record).filter(|_| exit == Exit::Unknown),
            Some(problem) => remedy_of_problem(problem.kind, record),
            None => {
                reasons.push(record.problem_if_vacuous().message);
                remedy_of_problem(ProblemKind::Vacuous, record)
            }
        };
        Self { exit, overrules, reasons, remedy: remedy.map(str::to_owned) }
    }

    /// Whether it fails because its model is violated.
    pub(crate) fn is_violation(&self) -> bool {
        self.exit == Exit::Violated && !self.overrules
    }

    /// The answer, where it overrules the verdict.
    pub(crate) fn answer(&self) -> Option<CaseStatus> {
        self.overrules.then(|| failure(self.exit, false))
    }

    /// Why it overrules the verdict. Further lines quote the evidence.
    pub(crate) fn reason(&self) -> Option<&str> {
        self.reasons.first().filter(|_| self.overrules).map(String::as_str)
    }
}

/// Gives each result of a history the answer and the exit code that the bindings report.
pub fn add_answers(records: &mut [Record], tally: &Tally, unknown_passes: bool) {
    let headlines = Headline::all(records, tally, unknown_passes);
    for (record, headline) in records.iter_mut().zip(headlines) {
        record.exit_code = Some(headline.exit as u8);
        record.answer = Some(match headline.exit {
            Exit::Good if record.open_warnings().next().is_some() => "warning".into(),
            Exit::Good => "pass".into(),
            exit => failure(exit, headline.is_violation()).to_string(),
        });
    }
}

/// `inconclusive: REASON` or the like, if the verdict of a history's only result is not its answer.
pub fn overruled(result: &CheckResult) -> Option<String> {
    let headline = Headline::all(&[Record::of(result)], &Tally::default(), false).pop()?;
    let reasons = headline.reasons.iter().filter_map(|reason| reason.lines().next());
    Some(format!("{}: {}", headline.answer()?.in_terminal(), Vec::from_iter(reasons).join("; ")))
}

/// The answer of a whole job that does not pass.
#[derive(Clone, Copy, Debug)]
pub(crate) struct JobFailure {
    pub(crate) exit: Exit,
    /// A model that must hold is violated.
    is_violated: bool,
    /// Unless the verdicts give it.
    pub(crate) reason: Option<&'static str>,
}

impl JobFailure {
    pub(crate) fn of(tally: &Tally, unknown_passes: bool) -> Option<Self> {
        let exit = tally.exit(unknown_passes);
        if exit == Exit::Good {
            return None;
        }
        Some(Self { exit, is_violated: tally.fails, reason: tally.reason(unknown_passes) })
    }

    pub(crate) fn answer(self) -> CaseStatus {
        failure(self.exit, self.is_violated)
    }

    /// `Exit code 4: the run tested too little`.
    pub(crate) fn conclusion(self) -> Option<String> {
        self.reason.map(|reason| format!("Exit code {}: {reason}", self.exit as u8))
    }

    /// The title of a report on several histories, which opens with the answer.
    pub(crate) fn title(failure: Option<Self>, title: &str) -> String {
        failure.map_or_else(|| title.to_owned(), |failure| format!("{} ({title})", failure.answer()))
    }
}

impl Totals {
    /// The number of verdicts of each kind that occurs, with its word.
    pub(crate) fn kinds(&self) -> Vec<(usize, &'static str, Role)> {
        // Without `..`, so that a new kind cannot be left out.
        let Self {
            histories: _,
            consistent,
            vacuous,
            violated,
            known,
            unknown,
            inapplicable,
            errors,
            inconclusive,
            failed,
        } = *self;
        let mut kinds = vec![
            (consistent, "consistent", Role::Good),
            (vacuous, "vacuous", Role::Doubt),
            (inconclusive, "inconclusive", Role::Doubt),
            (violated, "violated", Role::Bad),
            (failed, "failed", Role::Bad),
            (known, "violated as expected", Role::Doubt),
            (unknown, "unknown", Role::Doubt),
            (inapplicable, "inapplicable", Role::Faint),
            (errors, "in error", Role::Bad),
        ];
        kinds.retain(|kind| kind.0 > 0);
        kinds
    }

    pub(crate) fn verdicts(&self) -> usize {
        self.kinds().iter().map(|kind| kind.0).sum()
    }

    /// What the kinds add up to: `12 histories`, or `12 histories, 24 verdicts`.
    pub(crate) fn subject(&self) -> String {
        let histories = count(self.histories, "history");
        match self.verdicts() {
            verdicts if verdicts == self.histories => histories,
            verdicts => format!("{histories}, {}", count(verdicts, "verdict")),
        }
    }
}

/// The answer for an exit code other than 0.
pub(crate) fn failure(exit: Exit, is_violated: bool) -> CaseStatus {
    match exit {
        Exit::Violated if is_violated => CaseStatus::Violated,
        Exit::Violated => CaseStatus::Failed,
        Exit::BadInput => CaseStatus::Error,
        Exit::Unknown => CaseStatus::Unknown,
        Exit::Empty | Exit::Good => CaseStatus::Inconclusive,
    }
}

/// The places of a history's results, with the one that decides the exit code first.
pub(crate) fn order(records: &[Record], headlines: &[Headline]) -> Vec<usize> {
    let rank = |&at: &usize| {
        let record = &records[at];
        let exit = headlines[at].exit;
        let is_violation = headlines[at].is_violation();
        let is_idle = record.problems.is_empty() && (record.is_optional || !record.is_telling());
        (exit == Exit::Good, exit, !is_violation, is_idle, record.is_optional)
    };

    let mut places = Vec::from_iter(0..records.len());
    places.sort_by_key(rank);
    places
}

/// The place of the result that decides the exit code. There must be a result.
pub(crate) fn lead(records: &[Record], headlines: &[Headline]) -> usize {
    order(records, headlines)[0]
}

// The library shows these too, so they name no option of the program.
fn remedy_of_problem(kind: ProblemKind, record: &Record) -> Option<&'static str> {
    match kind {
        ProblemKind::Vacuous if is_vacuous_by_model(record) => None,
        ProblemKind::Vacuous => Some("record updates, and reads that the model obliges to see them"),
        ProblemKind::TooFewOperations => Some("record a longer run"),
        ProblemKind::Inapplicable => Some("record what the model needs, or require another model"),
        ProblemKind::UnmetExpectation => Some("correct the `expect:` line or the history"),
        ProblemKind::RunIncomplete => Some("start it again, and let it reach its end"),
        ProblemKind::UnexpectedPass
        | ProblemKind::RunFailed
        | ProblemKind::RunError
        | ProblemKind::RunInconclusive
        | ProblemKind::ViolatedPair
        | ProblemKind::AboveBound
        | ProblemKind::Unmeasured
        | ProblemKind::DeniedWarning => None,
    }
}

/// Whether a vacuous result has reads, but its model cannot object to any: monotonic-writes without its pair,
/// or entry without guards. Recording more would not help, and the first note of the result says what does.
fn is_vacuous_by_model(record: &Record) -> bool {
    let has_reads = record.reads.is_some_and(|reads| reads.checked > 0);
    let needs_more =
        matches!(record.model.parse(), Ok(Model::Entry | Model::Session(Guarantees::MONOTONIC_WRITES)));
    record.vacuous && has_reads && needs_more
}

fn remedy_of_limit(record: &Record) -> Option<&'static str> {
    match record.limit()? {
        Stop::Timeout => Some("raise the time limit, or check a shorter history"),
        Stop::Memory => Some("raise the memory limit, or check a shorter history"),
        _ => None,
    }
}
