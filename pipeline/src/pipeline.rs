//! The settings of the pipeline, and a history on its way through it.

mod policy;

pub use policy::WarningPolicy;

use crate::at_most::Bound;
use crate::read::Reader;
use crate::supervisor::Supervisor;
use std::fmt;
use std::sync::Arc;
use tribunal_checker::advice::Notice;
use tribunal_checker::history::History;
use tribunal_checker::history::units::Length;
use tribunal_checker::model::{Model, implied};
use tribunal_explain::make::JUSTIFIED;
use tribunal_report::{Look, Problem, WarningKind};

/// How histories are checked.
#[derive(Clone, Debug)]
pub struct Pipeline {
    pub question: Question,
    pub reader: Reader,
    /// For `eventual`: how long after the last write a read is final.
    pub settle: Length,
    pub detail: Detail,
    /// Violations are reported without the verifier. Only the user may ask for that.
    pub trusts_engine: bool,
    /// A pass says why it is one.
    pub explains_passes: bool,
    pub counts_anomalies: bool,
    /// Registers only stand in for another data type, so nothing is measured about their reads.
    pub are_registers_encoded: bool,
    /// In a profile, a model that nobody requires gets a budget of steps, and may stay open.
    pub bounds_profiles: bool,
    /// A violated history may be only the beginning of a stream, whose rates would mislead.
    pub ends_at_violation: bool,
    /// A pass keeps its witness if the history has at most this many operations.
    pub witnesses_up_to: Option<usize>,
    pub require_ops: usize,
    pub at_most: Vec<Bound>,
    pub warnings: WarningPolicy,
    pub rules: Vec<Rule>,
    /// Why the run that has just recorded the histories is no pass.
    pub run_problems: Vec<Problem>,
    /// A profile fails if none of its main models holds.
    pub needs_some_model: bool,
    /// The histories count as those of one file, whatever their names are.
    pub are_one_file: bool,
    /// The options that verdicts depend on, as they were typed. A bug report repeats them.
    pub typed_options: Vec<String>,
}

impl Pipeline {
    /// The program's defaults.
    pub fn new(question: Question) -> Self {
        Self {
            question,
            reader: Reader::default(),
            settle: Length::Ticks(0),
            detail: Detail::FirstViolation,
            trusts_engine: false,
            explains_passes: false,
            counts_anomalies: true,
            are_registers_encoded: false,
            bounds_profiles: false,
            ends_at_violation: false,
            witnesses_up_to: None,
            require_ops: 0,
            at_most: Vec::new(),
            warnings: WarningPolicy::default(),
            rules: Vec::new(),
            run_problems: Vec::new(),
            needs_some_model: false,
            are_one_file: false,
            typed_options: Vec::new(),
        }
    }

    /// The models that a history of this name gets a result for.
    pub fn models(&self, name: &str) -> Vec<Model> {
        match &self.question {
            Question::Models(models) => {
                let own = self.rules_for(name).map(|rule| &rule.models).find(|models| !models.is_empty());
                let known =
                    self.rules_for(name).filter(|rule| rule.adds_violated).flat_map(|rule| &rule.violates);
                distinct(own.unwrap_or(models).iter().chain(known))
            }
            Question::Profile { required, .. } => distinct(Model::NAMED.iter().chain(required)),
        }
    }

    /// Whether the verdict of a model counts for the exit code of a history with this name.
    pub(crate) fn asks_for(&self, name: &str, model: Model) -> bool {
        match &self.question {
            Question::Models(_) => self.models(name).contains(&model),
            Question::Profile { required, .. } => required.contains(&model),
        }
    }

    /// The bounds for a history of this name. For each measurement, the first rule that bounds it counts, or else the options do.
    pub(crate) fn bounds_for(&self, name: &str) -> Vec<&Bound> {
        let mut bounds = Vec::new();
        for own in self.rules_for(name).map(|rule| &rule.at_most).chain([&self.at_most]) {
            let new =
                Vec::from_iter(own.iter().filter(|bound| !bound.is_replaced_by(bounds.iter().copied())));
            bounds.extend(new);
        }
        bounds
    }

    pub(crate) fn rules_for(&self, name: &str) -> impl Iterator<Item = &Rule> {
        self.rules.iter().filter(move |rule| (rule.matches)(name))
    }

    pub(crate) fn wants_evidence(&self, history: &History) -> bool {
        Some(history.len()) <= self.witnesses_up_to || self.justifies() && history.len() <= JUSTIFIED
    }

    /// Whether passes are explained. A profile has too many for that.
    pub(crate) fn justifies(&self) -> bool {
        self.explains_passes && matches!(self.question, Question::Models(_))
    }
}

/// The models that histories are checked against.
#[derive(Clone, Debug)]
pub enum Question {
    /// These models, one by one.
    Models(Vec<Model>),
    /// All models, of which the required ones must hold.
    Profile {
        /// Named models and sets of guarantees.
        required: Vec<Model>,
        /// Whether the start of an operation may stand for its instant. If not, `strict` does not apply.
        has_instants: bool,
    },
}

impl Question {
    /// These models, each once.
    pub fn of_models(models: &[Model]) -> Self {
        Self::Models(distinct(models))
    }
}

fn distinct<'a>(models: impl IntoIterator<Item = &'a Model>) -> Vec<Model> {
    let mut distinct = Vec::new();
    for model in models {
        if !distinct.contains(model) {
            distinct.push(*model);
        }
    }
    distinct
}

/// How much is explained.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Detail {
    Verdicts,
    FirstViolation,
    /// An example of each anomaly and of each failing key, drawn in this look.
    AllViolations(Look),
}

/// What the user says about the histories with certain names.
#[derive(Clone)]
pub struct Rule {
    /// The pattern of the names, for messages.
    pub pattern: String,
    pub matches: Arc<dyn Fn(&str) -> bool + Send + Sync>,
    /// The models to check in place of the usual ones, unless there are none.
    pub models: Vec<Model>,
    /// The models that are known to be violated.
    pub violates: Vec<Model>,
    /// Those are checked even if nothing else asks for them.
    pub adds_violated: bool,
    pub reason: String,
    pub at_most: Vec<Bound>,
    /// An unknown verdict is no failure.
    pub tolerates_unknown: bool,
    pub denies_warnings: Option<bool>,
    pub allowed: Vec<WarningKind>,
}

impl Rule {
    /// Whether a history that it misses is checked for less, where the others are checked by these models.
    pub fn adds_requirement(&self, usual: &[Model]) -> bool {
        let is_covered = |model| usual.iter().any(|&stronger| implied(stronger, |_| false).contains(model));
        !self.models.iter().all(is_covered) || !self.at_most.is_empty() || self.denies_warnings == Some(true)
    }
}

impl fmt::Debug for Rule {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Rule").field("pattern", &self.pattern).finish_non_exhaustive()
    }
}

/// A history that is being checked.
#[derive(Clone, Copy)]
pub struct Case<'a> {
    pub name: &'a str,
    /// It has been [adapted](Reader::adapt).
    pub history: &'a History,
    /// The notes of its parser.
    pub notes: &'a [Notice],
    pub supervisor: &'a dyn Supervisor,
}
