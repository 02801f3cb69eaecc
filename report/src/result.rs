//! The result of one check as reports see it, and the totals of a run.

use crate::{Explanation, Note, Problem, Relevance, WarningKind};
use serde::{Deserialize, Serialize};
use std::time::Duration;
use tribunal_base::limits::Stop;
use tribunal_explain::{Justification, Labelling, Missing};
use tribunal_history::advice::{Audience, Message};
use tribunal_history::anomalies::Anomalies;
use tribunal_history::evidence::{Refutation, Staleness, Witness};
use tribunal_history::history::{Clock, History};
use tribunal_history::model::Model;
use tribunal_history::spec::SpecKind;
use tribunal_history::verdict::{LeastBound, Unknown};

/// The result for one history and one model.
#[derive(Clone, Debug)]
pub struct CheckResult {
    /// `PATH` or `PATH#NAME`.
    pub history: String,
    pub model: Model,
    /// Unknown where the history could not be read.
    pub spec: Option<SpecKind>,
    /// For typed calls: what people call their data type, if `spec` only stands in for it.
    pub type_name: Option<&'static str>,
    pub status: CheckStatus,
    pub size: Size,
    /// The number of operations that succeeded.
    pub succeeded: Option<usize>,
    pub reads: Option<Reads>,
    /// The reads that returned old values. One result of a profile has them for the whole history.
    pub anomalies: Option<Box<Anomalies>>,
    pub machines: Machines,
    /// The procedure that found the answer.
    pub method: Option<&'static str>,
    pub elapsed: Duration,
    /// The model holds only because there is nothing to check.
    pub vacuous: bool,
    /// The model holds, but no read tested it, or few operations succeeded.
    pub hardly_tested: bool,
    /// The guarantee holds alone, but is violated together with monotonic reads.
    pub violated_pair: bool,
    /// What a violation is about.
    pub explanation: Option<Explanation>,
    /// Why it passes, if that was asked.
    pub justification: Option<Justification>,
    /// Further violations, drawn as text.
    pub examples: Vec<String>,
    pub notes: Vec<Note>,
    /// The kinds of warnings that the user accepts for this history.
    pub allowed: Vec<WarningKind>,
    /// Why it is no pass, whatever the verdict.
    pub problems: Vec<Problem>,
    /// For a violation that the user expects: the reason.
    pub known: Option<String>,
    /// The verdict is unknown, and the user lets that pass for this history.
    pub tolerated: bool,
    /// The verdict is unknown only because nobody has required this model of a profile.
    pub is_left_open: bool,
    /// weak, release, entry: whether it is properly labelled.
    pub labelling: Option<Labelling>,
    /// k-atomic, delta-atomic: the least bound.
    pub staleness: Option<Staleness>,
    /// k-atomic, delta-atomic: what is known of that bound, if the verdict is unknown.
    pub least_bound: Option<LeastBound>,
    /// eventual, for sets: the elements that were missing for a while, or until the end.
    pub missing: Vec<Missing>,
    /// eventual: the settle time, in the history's clock.
    pub settle: i64,
    /// In a profile: the position of this model among the others.
    pub standing: Option<ProfileStanding>,
    /// It is part of a profile that does not require its model, so a violation fails nothing.
    pub is_optional: bool,
    /// How the times of the history were written.
    pub clock: Clock,
    /// The ticks of the history's clock in a second, if the recording states its unit.
    pub ticks_per_second: Option<i64>,
    /// delta-atomic: the bound in the history's clock, if that is not the number in the name of the model.
    pub bound: Option<u64>,
    /// The text of the input, if it can be read again.
    #[cfg(feature = "verdict")]
    pub lines: Option<std::sync::Arc<tribunal_formats::Lines>>,
    /// The options of the command line that the verdict depends on.
    pub options: Vec<String>,
    /// Whose terms its messages are in.
    pub audience: Audience,
}

impl CheckResult {
    /// The same result with its messages in the terms of this audience.
    #[must_use]
    pub fn addressed_to(&self, audience: Audience) -> Self {
        let mut result = self.clone();
        result.audience = audience;
        result.notes = self.notes.iter().map(|note| note.addressed_to(audience)).collect();
        result.problems = self.problems.iter().map(|problem| problem.addressed_to(audience)).collect();

        if let CheckStatus::Error { message, .. } | CheckStatus::Inapplicable { message, .. } =
            &mut result.status
        {
            *message = message.addressed_to(audience);
        }
        result
    }

    /// In a profile: how much its model matters.
    pub fn relevance(&self) -> Option<Relevance> {
        self.standing.map(|standing| standing.relevance)
    }

    /// The model as the engine has checked it.
    pub fn checked_model(&self) -> Model {
        self.bound.map_or(self.model, |ticks| Model::DeltaAtomic(Some(ticks)))
    }

    /// The verdict, and whether it is vacuous.
    pub fn verdict(&self) -> (VerdictKind, bool) {
        (self.status.kind(), self.vacuous)
    }

    /// Whether the check covered something that could have been wrong, even if it reached no verdict.
    pub fn is_telling(&self) -> bool {
        match &self.status {
            CheckStatus::Consistent(_) => !self.vacuous,
            CheckStatus::Violated(_) | CheckStatus::Unknown { .. } => true,
            CheckStatus::Inapplicable { .. } | CheckStatus::Error { .. } => false,
        }
    }

    /// The reads that the verdict rests on, if there is one.
    pub fn checked_reads(&self) -> Option<Reads> {
        self.reads.filter(|_| matches!(self.status.kind(), VerdictKind::Consistent | VerdictKind::Violated))
    }

    /// A result with a status and no other facts about the history.
    pub fn new(history: &str, model: Model, spec: Option<SpecKind>, status: CheckStatus) -> Self {
        Self {
            history: history.to_owned(),
            model,
            spec,
            type_name: None,
            status,
            size: Size::default(),
            succeeded: None,
            reads: None,
            anomalies: None,
            machines: Machines::default(),
            method: None,
            elapsed: Duration::ZERO,
            vacuous: false,
            hardly_tested: false,
            violated_pair: false,
            explanation: None,
            justification: None,
            examples: Vec::new(),
            notes: Vec::new(),
            allowed: Vec::new(),
            problems: Vec::new(),
            known: None,
            tolerated: false,
            is_left_open: false,
            labelling: None,
            staleness: None,
            least_bound: None,
            missing: Vec::new(),
            settle: 0,
            standing: None,
            is_optional: false,
            clock: Clock::Integers,
            ticks_per_second: None,
            bound: None,
            #[cfg(feature = "verdict")]
            lines: None,
            options: Vec::new(),
            audience: Audience::Program,
        }
    }
}

/// The size of a history.
#[derive(Clone, Copy, Default, Debug)]
pub struct Size {
    pub operations: usize,
    pub processes: usize,
    pub keys: usize,
}

impl Size {
    /// The size of a history.
    pub fn of(history: &History) -> Self {
        Self { operations: history.len(), processes: history.process_count(), keys: history.key_count() }
    }
}

/// The reads of a history, and the other results that depend on the state.
#[derive(Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, Debug)]
#[non_exhaustive]
pub struct Reads {
    /// Those that succeeded, and whose result is known.
    pub checked: usize,
    /// All of them.
    pub total: usize,
}

/// How the recordings of several machines were read. `certify` reads them in the same way.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize, Debug)]
#[serde(default)]
pub struct Machines {
    /// The files that are one history.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub joined: Vec<String>,
    /// In the history's clock.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub clock_error: Option<i64>,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub overlap: bool,
}

impl Machines {
    pub fn of(history: &History) -> Self {
        Self {
            joined: history.files().map(|files| files.names().to_vec()).unwrap_or_default(),
            clock_error: Some(history.clock_error()).filter(|&error| error > 0),
            overlap: history.allows_overlap(),
        }
    }

    pub(crate) fn is_one(&self) -> bool {
        *self == Self::default()
    }
}

/// The verdict, or why there is none.
#[derive(Clone, Debug)]
pub enum CheckStatus {
    Consistent(Witness),
    Violated(Refutation),
    Unknown {
        /// The limit that was reached.
        reason: &'static str,
        /// How far the check got.
        progress: String,
    },
    /// The model does not apply: in a profile.
    Inapplicable {
        /// What is missing, in a word or two.
        reason: &'static str,
        message: Message,
    },
    Error {
        message: Message,
        /// 1-based; 0 where it concerns the whole input.
        line: u64,
        /// 1-based; 0 where it concerns the whole line.
        column: u64,
    },
}

impl From<Unknown> for CheckStatus {
    fn from(Unknown { reason, progress }: Unknown) -> Self {
        Self::Unknown { reason: reason.reason(), progress }
    }
}

impl CheckStatus {
    /// Whether it replaces a violation that the verifier has refuted.
    pub fn is_bug(&self) -> bool {
        matches!(self, Self::Unknown { reason, .. } if *reason == Stop::Bug.reason())
    }

    /// The `verdict` of a result object.
    pub fn kind(&self) -> VerdictKind {
        match self {
            Self::Consistent(_) => VerdictKind::Consistent,
            Self::Violated(_) => VerdictKind::Violated,
            Self::Unknown { .. } => VerdictKind::Unknown,
            Self::Inapplicable { .. } => VerdictKind::Inapplicable,
            Self::Error { .. } => VerdictKind::Error,
        }
    }
}

/// The reason given when a model does not apply because the history has no operations.
pub const NOTHING: &str = "nothing to judge";

/// The text for a verdict that is consistent but proves nothing.
pub const VACUOUS: &str = "consistent, but no result could have been wrong";

/// The number of checked histories, and of each kind of answer. There is one answer for each history and model.
#[derive(Clone, Copy, Default, Serialize, Deserialize, Debug)]
pub struct Totals {
    pub histories: usize,
    pub consistent: usize,
    /// Consistent, but no result could have been wrong.
    pub(crate) vacuous: usize,
    pub violated: usize,
    /// Violated as the user expects. These do not count as violated.
    #[serde(default)]
    pub(crate) known: usize,
    pub unknown: usize,
    pub(crate) inapplicable: usize,
    pub errors: usize,
    /// Consistent, but with a problem whose exit code is 4.
    #[serde(default)]
    pub(crate) inconclusive: usize,
    /// Consistent, but with a graver problem.
    #[serde(default)]
    pub(crate) failed: usize,
}

impl Totals {
    /// The answers for one history, and whether they are vacuous.
    pub fn of(answers: impl IntoIterator<Item = (VerdictKind, bool)>) -> Self {
        let mut totals = Self { histories: 1, ..Self::default() };
        for (kind, vacuous) in answers {
            match kind {
                VerdictKind::Consistent if vacuous => totals.vacuous += 1,
                VerdictKind::Consistent => totals.consistent += 1,
                VerdictKind::Violated => totals.violated += 1,
                VerdictKind::Unknown => totals.unknown += 1,
                VerdictKind::Inapplicable => totals.inapplicable += 1,
                VerdictKind::Error => totals.errors += 1,
            }
        }
        totals
    }

    /// Adds the counts of `other`.
    pub fn add(&mut self, other: &Self) {
        self.histories += other.histories;
        self.consistent += other.consistent;
        self.vacuous += other.vacuous;
        self.violated += other.violated;
        self.known += other.known;
        self.unknown += other.unknown;
        self.inapplicable += other.inapplicable;
        self.errors += other.errors;
        self.inconclusive += other.inconclusive;
        self.failed += other.failed;
    }
}

/// An output format of results.
#[cfg_attr(feature = "verdict", derive(clap::ValueEnum))]
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ReportFormat {
    /// For people: verdicts, and a diagram of each violation
    Human,
    /// One JSON array
    Json,
    /// One JSON object on each line
    Jsonl,
    /// JUnit XML, for CI systems
    Junit,
    /// Annotations of GitHub workflows
    Github,
    /// Markdown, for a bug tracker or a job summary
    Markdown,
    /// A row for each history, with its verdicts and counts of anomalies
    Csv,
    /// One self-contained page
    #[cfg(feature = "check")]
    Html,
    /// For programs that have this one inside, and show results themselves: see `report/whole.rs`
    #[cfg_attr(feature = "verdict", value(hide = true))]
    Whole,
}

impl ReportFormat {
    /// Whether people read it, and no program depends on its content.
    pub fn is_for_people(self) -> bool {
        match self {
            Self::Human | Self::Markdown => true,
            #[cfg(feature = "check")]
            Self::Html => true,
            Self::Json | Self::Jsonl | Self::Junit | Self::Github | Self::Csv | Self::Whole => false,
        }
    }

    /// The format that a file's extension names.
    pub fn of_path(path: &std::path::Path) -> Option<Self> {
        Some(match path.extension()?.to_str()?.to_ascii_lowercase().as_str() {
            "txt" => Self::Human,
            "json" => Self::Json,
            "jsonl" => Self::Jsonl,
            "xml" => Self::Junit,
            "md" => Self::Markdown,
            "csv" => Self::Csv,
            #[cfg(feature = "check")]
            "html" => Self::Html,
            _ => return None,
        })
    }
}

/// The `verdict` of a result.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize, Debug)]
#[serde(rename_all = "lowercase")]
pub enum VerdictKind {
    Consistent,
    Violated,
    Unknown,
    /// The model does not apply: results of profiles have it.
    Inapplicable,
    Error,
}

impl VerdictKind {
    /// The verdict of several histories is the first of these that one of them has.
    pub const BY_GRAVITY: [Self; 5] =
        [Self::Violated, Self::Error, Self::Unknown, Self::Consistent, Self::Inapplicable];

    /// How much the verdict matters to a reader.
    pub fn gravity(self) -> usize {
        Self::BY_GRAVITY.iter().rev().take_while(|&&kind| kind != self).count()
    }

    /// The word for people.
    pub fn word(self) -> &'static str {
        match self {
            Self::Consistent => "consistent",
            Self::Violated => "violated",
            Self::Unknown => "unknown",
            Self::Inapplicable => "inapplicable",
            Self::Error => "error",
        }
    }
}

/// Where a model stands among the others.
#[derive(Clone, Copy, Default, Debug)]
pub struct ProfileStanding {
    /// The model from whose verdict this verdict follows.
    pub because: Option<Model>,
    /// It holds, and no other one that holds implies it.
    pub strongest: bool,
    /// It breaks, and implies no other one that breaks.
    pub weakest: bool,
    /// How much it matters.
    pub relevance: Relevance,
    /// The evidence is for this model itself.
    pub evident: bool,
}
