//! A result without its evidence. Every output format reports this for a history and a model, whether it was found in this run or
//! read from the results of another.

pub use super::result::VerdictKind;
use super::{
    CaseStatus, CheckResult, CheckStatus, Machines, NOTHING, Note, Problem, ProblemKind, Reads, VACUOUS,
};
use super::{Warning, WarningKind};
use crate::relevance::{ProfileFeatures, Relevance};
use crate::stored;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use tribunal_base::limits::Stop;
use tribunal_explain::{Explanation, Justification, Labelling, Missing};
use tribunal_history::advice::{Message, MessageParts};
use tribunal_history::anomalies::Anomalies;
use tribunal_history::evidence::Staleness;
use tribunal_history::model::Model;
use tribunal_history::spec::SpecKind;
use tribunal_history::verdict::LeastBound;

/// The fields of a result object, in the order in which they are written. The certificate comes after them.
#[derive(Clone, PartialEq, Serialize, Deserialize, Debug)]
pub struct Record {
    /// `PATH` or `PATH#NAME`.
    pub history: String,
    pub model: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub spec: Option<String>,
    /// See [`CheckResult::type_name`]. Programs get the data type that a certificate is about.
    #[serde(skip)]
    pub(crate) type_name: Option<&'static str>,
    pub verdict: VerdictKind,
    /// What it means for the job: see [`add_answers`](crate::add_answers). That follows from the options of
    /// the job, so it is never read back.
    #[serde(skip_deserializing, skip_serializing_if = "Option::is_none")]
    pub(crate) answer: Option<String>,
    #[serde(skip_deserializing, skip_serializing_if = "Option::is_none")]
    pub(crate) exit_code: Option<u8>,
    pub operations: usize,
    pub(crate) processes: usize,
    pub(crate) keys: usize,
    /// The procedure that decided.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub method: Option<String>,
    pub(crate) elapsed_ms: f64,
    /// The version of this form.
    pub(crate) tribunal: u8,
    /// For a pass: the number of operations that succeeded, unless all did.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub succeeded: Option<usize>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reads: Option<Reads>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub anomalies: Option<Box<Anomalies>>,
    #[serde(default, skip_serializing_if = "Machines::is_one")]
    pub(crate) machines: Machines,
    /// For `unknown`: the limit that was reached. For `inapplicable`: what the history lacks.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
    /// In a profile: the model whose verdict settles this one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) because: Option<String>,
    /// In a profile: it holds, and no model that implies it does.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub strongest: bool,
    /// In a profile: it breaks, and no model that it implies does.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) weakest: bool,
    /// In a profile, unless an error or a limit came before its verdicts.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub relevance: Option<Relevance>,
    /// See [`CheckResult::is_optional`]. It follows from the options of a run, and is not stored.
    #[serde(skip)]
    pub is_optional: bool,
    /// For `eventual`: how long after the last write a read must start to be final.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) settle: Option<i64>,
    /// For `delta-atomic`: the bound in ticks, if that is not the number in the name of the model.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) bound: Option<u64>,
    /// The unit of all its times, if the recording states it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) ticks_per_second: Option<i64>,
    /// For a consistent `k-atomic`: the least k.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) k: Option<u32>,
    /// For a consistent `delta-atomic`: the least delta.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) delta: Option<u64>,
    /// The least delta as text for people, unless the times are integers of an unknown unit.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) delta_text: Option<String>,
    /// For `eventual` on sets: elements that were added but missing, at most [`MISSING`].
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) missing: Vec<Gap>,
    /// One sentence, without its full stop: what is violated, how far an unknown check came, why a consistent verdict proves
    /// nothing.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) summary: Option<String>,
    /// It is consistent, but no result could have been wrong.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub vacuous: bool,
    /// It is consistent, but no read tested the model, or few operations succeeded.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub hardly_tested: bool,
    /// In a profile: the guarantee holds alone, but is violated together with monotonic reads.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) violated_pair: bool,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) properly_labelled: Option<bool>,
    /// Two operations that conflict and are not ordered.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) race: Option<[u32; 2]>,
    /// These two as a sentence, if the history has locks.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) labelling_text: Option<String>,
    #[serde(default, skip_serializing_if = "Vec::is_empty", deserialize_with = "stored::notes")]
    pub notes: Vec<Note>,
    /// The notes that are warnings, with their names. A vacuous result that is required counts as one.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub warnings: Vec<Warning>,
    /// Why it is no pass, whatever the verdict.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub problems: Vec<Problem>,
    /// For a violation that the user expects: the reason.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub known: Option<String>,
    /// The verdict is unknown, and the user lets that pass for this history.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) tolerated: bool,
    /// Only reports for people have such a result, so it is never stored.
    #[serde(skip)]
    pub(crate) is_left_open: bool,
    /// See [`CheckResult::least_bound`]. Programs have it in the summary.
    #[serde(skip)]
    pub(crate) least_bound: Option<LeastBound>,
    /// See [`CheckResult::options`]. Only a shard stores them, once for all its results.
    #[serde(skip)]
    pub options: Option<Vec<String>>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) error: Option<Fault>,
    /// The cause and the remedies of its error, and of each note that offers a choice. Only JSON has them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) advice: Vec<MessageParts>,
    /// Why it passes, if that was asked.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) justification: Option<Justification>,
    /// The JSON object gets it from the result, with much else.
    #[serde(default, skip_serializing)]
    pub(crate) explanation: Option<Shown>,
}

/// What a report needs of a violation whose history is no longer at hand.
#[derive(Clone, Default, PartialEq, Eq, Serialize, Deserialize, Debug)]
pub(crate) struct Shown {
    /// The line of the operation that does not fit.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) line: Option<u64>,
    /// The file of that line, in a joined history.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) file: Option<String>,
    /// The explanation as a terminal shows it.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub(crate) picture: String,
    /// For a cycle: what a bug report shows in place of the picture.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub(crate) cycle_text: String,
    /// How the history was recorded, if it says so.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) provenance: BTreeMap<String, String>,
    /// Only in a result that was read: all sentences, the first of which has the name of the anomaly.
    #[serde(default, skip_serializing)]
    pub(crate) text: String,
    /// Only in a fresh result: that name.
    #[serde(skip)]
    pub(crate) anomaly: Option<String>,
    /// The operations of the counterexample.
    #[serde(default, skip_serializing)]
    pub(crate) operations: Vec<u32>,
}

impl Shown {
    /// The part that needs no history.
    pub(crate) fn of(explanation: &Explanation) -> Self {
        let operations = explanation.operations.iter().map(|op| op.0).collect();
        Self { anomaly: explanation.anomaly.clone(), operations, ..Self::default() }
    }
}

/// This many missing elements are listed one by one.
const MISSING: usize = 100;

/// An element that was missing.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize, Debug)]
pub(crate) struct Gap {
    /// The operation that added it.
    operation: u32,
    /// The last read that lacks it.
    read: u32,
    /// For how long, in the history's clock.
    time: i64,
    /// Nobody saw it again.
    lost: bool,
}

/// Why there is no verdict.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize, Debug)]
pub(crate) struct Fault {
    pub(crate) message: Message,
    /// 1-based; `null` where the error has no line.
    pub(crate) line: Option<u64>,
    /// 1-based; `null` where the error has no column.
    pub(crate) column: Option<u64>,
}

impl Record {
    /// Its error, if it has one, after the line of that.
    pub fn error_with_line(&self) -> Option<String> {
        let Fault { message, line, .. } = self.error.as_ref()?;
        Some(line.map_or_else(|| message.to_string(), |line| format!("line {line}: {message}")))
    }

    /// The least bound, for people: `k = 2`.
    pub(crate) fn bound(&self) -> Option<String> {
        let k = self.k.map(|k| format!("k = {k}"));
        let delta = self.delta_text.clone().or_else(|| Some(self.delta?.to_string()));
        k.or_else(|| delta.map(|delta| format!("delta = {delta}")))
    }

    /// Without operations there was nothing to check, although earlier versions, and streams that end at once, report consistent.
    pub fn without_pretence(mut self) -> Self {
        if self.verdict == VerdictKind::Consistent && self.operations == 0 {
            self.verdict = VerdictKind::Inapplicable;
            self.reason = Some(NOTHING.into());
            self.summary = Some("the history has no operations".into());
            self.vacuous = false;
        }
        self
    }

    /// Gives the notes and the error of a result that was read the kinds and remedies that are stored beside
    /// them.
    pub fn with_stored_kinds(mut self) -> Self {
        let mut kinds = self.warnings.iter().map(|warning| warning.name);
        for note in &mut self.notes {
            if let Note::Unused(text) = note {
                *note = Note::Warning(kinds.next().unwrap_or(WarningKind::Unnamed), std::mem::take(text));
            }
            if let Some(message) = stored::with_remedies(&note.message(), &self.advice) {
                *note = note.saying(message);
            }
        }

        if let Some(fault) = &mut self.error
            && let Some(message) = stored::with_remedies(&fault.message, &self.advice)
        {
            fault.message = message;
        }
        self
    }

    /// The parts of those messages whose remedies get lines of their own in a terminal.
    pub(crate) fn laid_out_messages(&self) -> Vec<MessageParts> {
        let of_notes = self.notes.iter().map(|note| note.message().parts()).filter(MessageParts::is_choice);
        let of_error = self.error.iter().map(|fault| fault.message.parts());
        of_notes.chain(of_error.filter(|parts| !parts.remedies.is_empty())).collect()
    }

    /// Derives `warnings` from the rest of the result.
    pub fn list_warnings(&mut self, allowed: &[WarningKind]) {
        self.warnings = self.notes.iter().filter_map(Note::warning).collect();

        let is_vacuous = self.vacuous || self.has_nothing_to_check();
        let is_listed = self.warnings.iter().any(|warning| warning.name == WarningKind::Vacuous);
        if is_vacuous && !self.is_optional && !is_listed {
            self.warnings
                .push(Warning::new(WarningKind::Vacuous, self.summary.as_deref().unwrap_or(VACUOUS)));
        }

        for warning in &mut self.warnings {
            warning.allowed = allowed.contains(&warning.name);
        }
    }

    /// The warnings that the user has not accepted.
    pub(crate) fn open_warnings(&self) -> impl Iterator<Item = &Warning> {
        self.warnings.iter().filter(|warning| !warning.allowed)
    }

    /// Whether it has a warning that nothing was tested, which the user has not accepted.
    pub(crate) fn lacks_test(&self) -> bool {
        self.verdict != VerdictKind::Violated
            && self.open_warnings().any(|warning| warning.name.is_lack_of_test())
    }

    /// In a profile: whether it is a violation that tells something about the store. Nearly every run
    /// violates `strict`.
    pub fn shows_that_run_could_fail(&self) -> bool {
        self.is_optional && self.verdict == VerdictKind::Violated && self.model != Model::Strict.name()
    }

    /// Whether it is vacuous, and the user has accepted that. An empty history never makes a job pass.
    pub(crate) fn is_accepted_as_vacuous(&self) -> bool {
        let is_accepted = |warning: &Warning| warning.name == WarningKind::Vacuous && warning.allowed;
        self.vacuous && self.warnings.iter().any(is_accepted)
    }

    /// Why it is no pass if it could not have been wrong.
    pub fn problem_if_vacuous(&self) -> Problem {
        let message = if self.has_nothing_to_check() {
            format!("{}: {}", CaseStatus::Empty, self.summary.as_deref().unwrap_or("no result was recorded"))
        } else {
            "no result could have been wrong".into()
        };
        Problem::new(ProblemKind::Vacuous, message)
    }

    /// The picture of a result that was read. A file may hold anything, so it is cleaned.
    pub(crate) fn picture(&self) -> Option<String> {
        let shown = self.explanation.as_ref().filter(|shown| !shown.picture.is_empty())?;
        Some(crate::text::clean_lines(&shown.picture).into_owned())
    }

    /// The name of its anomaly.
    pub(crate) fn anomaly(&self) -> Option<&str> {
        let (shown, summary) = self.explanation.as_ref().zip(self.summary.as_ref())?;
        shown.anomaly.as_deref().or_else(|| stored::anomaly(&shown.text, summary))
    }

    /// How much its model matters, if nobody requires it.
    pub(crate) fn relevance(&self) -> Relevance {
        self.relevance.unwrap_or_else(|| self.relevance_with(ProfileFeatures::default()))
    }

    fn relevance_with(&self, features: ProfileFeatures) -> Relevance {
        self.model.parse().map_or(Relevance::Minor, |model| features.relevance(model))
    }

    /// Completes a profile of an earlier release. It does not tell whether its history has locks, so it may.
    pub fn assume_relevance(profile: &mut [Self]) {
        let is_checked = profile.iter().any(|record| record.method.is_some());
        if !is_checked || profile.iter().any(|record| record.relevance.is_some()) {
            return;
        }

        let applicable = profile.iter().filter(|record| record.verdict != VerdictKind::Inapplicable);
        let applicable = Vec::from_iter(applicable.filter_map(|record| record.model.parse().ok()));
        let features = ProfileFeatures::of(&applicable, true);
        for record in profile {
            record.relevance = Some(record.relevance_with(features));
        }
    }

    /// Whether the history has no operations.
    pub fn has_nothing_to_check(&self) -> bool {
        self.reason.as_deref() == Some(NOTHING)
    }

    /// The limit that has left it without a verdict.
    pub(crate) fn limit(&self) -> Option<Stop> {
        stored::limit(self.reason.as_deref()?)
    }

    /// The verdict, and whether it is vacuous.
    pub fn verdict(&self) -> (VerdictKind, bool) {
        (self.verdict, self.vacuous)
    }

    /// Whether the check covered something that could have been wrong, even if it reached no verdict.
    pub fn is_telling(&self) -> bool {
        matches!(self.verdict, VerdictKind::Consistent | VerdictKind::Violated | VerdictKind::Unknown)
            && !self.vacuous
    }

    /// Whether a signal, or the caller of the library, has left it without a verdict.
    pub fn is_interrupted(&self) -> bool {
        self.verdict == VerdictKind::Unknown && self.limit() == Some(Stop::Interrupted)
    }

    /// What a result says.
    pub fn of(result: &CheckResult) -> Self {
        let error = match &result.status {
            CheckStatus::Error { message, line, column } => Some(Fault {
                message: message.clone(),
                line: Some(*line).filter(|&line| line > 0),
                column: Some(*column).filter(|&column| column > 0),
            }),
            _ => None,
        };
        let standing = result.standing.unwrap_or_default();
        let mut record = Self {
            history: result.history.clone(),
            model: result.model.to_string(),
            spec: result.spec.map(SpecKind::name).map(str::to_owned),
            type_name: result.type_name,
            verdict: result.status.kind(),
            answer: None,
            exit_code: None,
            operations: result.size.operations,
            processes: result.size.processes,
            keys: result.size.keys,
            method: result.method.map(str::to_owned),
            elapsed_ms: (result.elapsed.as_secs_f64() * 1e6).round() / 1e3,
            tribunal: 1,
            succeeded: result.succeeded.filter(|&succeeded| {
                result.status.kind() == VerdictKind::Consistent && succeeded < result.size.operations
            }),
            reads: result.checked_reads(),
            anomalies: result.anomalies.clone(),
            machines: result.machines.clone(),
            reason: match &result.status {
                CheckStatus::Unknown { reason, .. } | CheckStatus::Inapplicable { reason, .. } => {
                    Some((*reason).to_owned())
                }
                _ => None,
            },
            because: standing.because.map(|model| model.to_string()),
            strongest: standing.strongest,
            weakest: standing.weakest,
            relevance: result.relevance(),
            is_optional: result.is_optional,
            settle: Some(result.settle).filter(|&settle| settle != 0 && result.model == Model::Eventual),
            bound: result.bound,
            ticks_per_second: result.ticks_per_second,
            k: match result.staleness {
                Some(Staleness::Versions(k)) => Some(k),
                _ => None,
            },
            delta: match result.staleness {
                Some(Staleness::Time(delta)) => Some(delta),
                _ => None,
            },
            delta_text: match result.staleness {
                Some(Staleness::Time(delta))
                    if !result.clock.is_integers() || result.ticks_per_second.is_some() =>
                {
                    i64::try_from(delta)
                        .ok()
                        .map(|delta| result.clock.duration_at(result.ticks_per_second, delta))
                }
                _ => None,
            },
            missing: result.missing.iter().take(MISSING).map(gap).collect(),
            summary: summary(result),
            vacuous: result.vacuous,
            hardly_tested: result.hardly_tested,
            violated_pair: result.violated_pair,
            properly_labelled: result.labelling.map(|labelling| labelling == Labelling::Proper),
            race: match result.labelling {
                Some(Labelling::Race(a, b) | Labelling::Unpublished(a, b)) => Some([a.0, b.0]),
                _ => None,
            },
            labelling_text: None,
            notes: result.notes.clone(),
            warnings: Vec::new(),
            problems: result.problems.clone(),
            known: result.known.clone(),
            tolerated: result.tolerated,
            is_left_open: result.is_left_open,
            least_bound: result.least_bound,
            options: Some(result.options.clone()),
            justification: result.justification.clone(),
            error,
            advice: Vec::new(),
            explanation: result.explanation.as_ref().map(Shown::of),
        }
        .without_pretence();

        record.list_warnings(&result.allowed);
        record
    }
}

fn gap(missing: &Missing) -> Gap {
    let Missing { change, read, time, lost, .. } = *missing;
    Gap { operation: change.0, read: read.0, time, lost }
}

fn summary(result: &CheckResult) -> Option<String> {
    match &result.status {
        CheckStatus::Violated(_) => Some(match &result.explanation {
            Some(explanation) => explanation.summary.clone(),
            None => format!("{} is violated", result.model),
        }),
        CheckStatus::Unknown { progress, .. } if !progress.is_empty() => Some(progress.clone()),
        CheckStatus::Inapplicable { message, .. } => Some(message.to_string()),
        CheckStatus::Consistent(_) if result.vacuous => Some(VACUOUS.to_owned()),
        _ => None,
    }
}

/// Which certificates results carry.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Carried {
    None,
    /// The certificates of violations, if they are short.
    Small,
    All,
}

/// The histories that the last line names.
#[derive(Default, Debug)]
pub(crate) struct Named {
    /// The worst kind of verdict so far.
    pub(crate) kind: Option<VerdictKind>,
    pub(crate) names: Vec<String>,
    /// How many more there are.
    pub(crate) more: usize,
}

/// How many the last line names.
const NAMED: usize = 5;

impl Named {
    pub(crate) fn add(&mut self, kind: VerdictKind, name: String) {
        let gravity = self.kind.map_or(0, VerdictKind::gravity);
        if kind.gravity() > gravity {
            *self = Self { kind: Some(kind), names: vec![name], more: 0 };
        } else if kind.gravity() == gravity && self.names.len() < NAMED {
            self.names.push(name);
        } else if kind.gravity() == gravity {
            self.more += 1;
        }
    }
}
