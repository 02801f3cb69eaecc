//! Checks the history of each scenario as it comes, writes it to the run's file, and keeps one verdict for each model.
//!
//! Without required models it checks the strongest isolation levels that still hold, and all others only if one of these does not.

use crate::report::{CheckResult, CheckStatus, Explanation, NOTHING, ProfileStanding, Size};
use std::collections::BTreeSet;
use std::io::{BufWriter, Write};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};
use tribunal_checker::certificate::{Refutation, Witness};
use tribunal_checker::history::History;
use tribunal_checker::isolation::{Level, Strength, meant_by};
use tribunal_checker::limits::Limits;
use tribunal_checker::model::Model;
use tribunal_checker::spec::SpecKind;
use tribunal_formats::{Format, ReadOptions, read_bytes};
use tribunal_pipeline::substance::proves_nothing;
use tribunal_pipeline::{Case, Pipeline, Question};
use tribunal_report::{ProfileFeatures, Relevance};
use tribunal_scenarios::{Checker, Correct, History as Recorded, Precedence, Violation};

/// The field `run` of the histories after the first, which has all settings.
const BRIEF_RUN: &str = r#"{"workload":"scenarios","op_timeout":null}"#;

const SPEC: SpecKind = SpecKind::MultiRegister;

pub(super) struct Verdicts {
    /// No model is required, so all levels are tried.
    pub(super) is_profile: bool,
    pipeline: Pipeline,
    limits: Limits,
    state: Mutex<State>,
}

struct State {
    answers: Vec<(Model, CheckStatus)>,
    /// The models by which the next history is checked first.
    targets: Vec<Model>,
    file: BufWriter<Box<dyn Write + Send>>,
    /// The field `run` of the next history.
    run: String,
    /// The first history with an operation.
    first: Option<History>,
    /// The operations of all histories, and the most processes and keys of one.
    size: Size,
    elapsed: Duration,
    /// Some result could have been wrong.
    is_telling: bool,
}

/// How much a model matters in the profile of all scenarios, whose histories are transactions without locks.
fn relevance(model: Model) -> Relevance {
    ProfileFeatures::of(&[Model::STRICT_SERIALIZABLE], false).relevance(model)
}

impl Verdicts {
    pub(super) fn new(
        required: &[Model],
        timeout: Option<Duration>,
        file: Box<dyn Write + Send>,
        run: String,
    ) -> Self {
        let mut models: Vec<Model> = Vec::new();
        for model in required.iter().copied().chain(Model::levels().filter(|_| required.is_empty())) {
            models.extend((!models.contains(&model)).then_some(model));
        }

        let state = State {
            answers: models.iter().map(|&model| (model, CheckStatus::Consistent(Witness::Omitted))).collect(),
            targets: models,
            file: BufWriter::new(file),
            run,
            first: None,
            size: Size::default(),
            elapsed: Duration::ZERO,
            is_telling: false,
        };
        let limits = Limits { timeout, threads: Some(1), ..Limits::default() };
        Self {
            is_profile: required.is_empty(),
            pipeline: Pipeline::new(Question::of_models(required)),
            limits,
            state: Mutex::new(state),
        }
    }

    /// Writes the rest of the file.
    pub(super) fn flush(&self) -> Result<(), String> {
        self.state().file.flush().map_err(|error| unwritable(&error))
    }

    /// One of the histories.
    pub(super) fn any(&self) -> Option<History> {
        self.state().first.clone()
    }

    /// The result of each model for all histories together. `unchecked` more had no history.
    pub(super) fn results(&self, name: &str, unchecked: u64) -> Vec<CheckResult> {
        let state = self.state();
        let models = |wanted: fn(&CheckStatus) -> bool| -> Vec<Model> {
            state.answers.iter().filter(|(_, status)| wanted(status)).map(|(model, _)| *model).collect()
        };
        let strongest = extremes(&models(holds), implies);
        let weakest = extremes(&models(is_violated), |one, other| implies(other, one));

        let result = |(index, (model, status)): (usize, &(Model, CheckStatus))| {
            let status = match status {
                _ if state.first.is_none() => CheckStatus::Inapplicable {
                    reason: NOTHING,
                    message: "no transaction had a result".into(),
                },
                CheckStatus::Consistent(_) if unchecked > 0 => CheckStatus::Unknown {
                    reason: "unclear results",
                    progress: format!(
                        "in {unchecked} scenarios it is not known which rows a statement changed"
                    ),
                },
                status => status.clone(),
            };
            let strongest = strongest.contains(model) && holds(&status) && state.is_telling;
            let standing = ProfileStanding {
                because: None,
                strongest,
                weakest: weakest.contains(model),
                relevance: relevance(*model),
                evident: false,
            };
            CheckResult {
                size: state.size,
                elapsed: if index == 0 || !self.is_profile { state.elapsed } else { Duration::ZERO },
                vacuous: holds(&status) && !state.is_telling,
                standing: self.is_profile.then_some(standing),
                ..CheckResult::new(name, *model, Some(SPEC), status)
            }
        };
        state.answers.iter().enumerate().map(result).collect()
    }

    /// The bare answer for one history. We wrote it, so it has no other reading, and only all together must prove something.
    pub(super) fn answer(&self, history: &History, model: Model) -> CheckStatus {
        let result = self.pipeline.decide_or(self.case(history), level(history, model), &|error| {
            CheckStatus::Inapplicable { reason: error.reason(), message: error.to_string().into() }
        });
        result.status
    }

    pub(super) fn explanation(&self, history: &History, model: Model) -> Option<Explanation> {
        self.pipeline.check(self.case(history), level(history, model)).explanation
    }

    fn case<'a>(&'a self, history: &'a History) -> Case<'a> {
        Case { name: "scenario", history, notes: &[], supervisor: &self.limits }
    }

    fn answers(&self, history: &History, models: &[Model]) -> Vec<(Model, CheckStatus)> {
        models.iter().map(|&model| (model, self.answer(history, model))).collect()
    }

    /// The precedences of all models that a history would newly violate, given its answers for the targets.
    fn violated_precedences(
        &self,
        history: &History,
        answers: &[(Model, CheckStatus)],
    ) -> BTreeSet<Precedence> {
        let has_more = self.is_profile && !answers.iter().all(|(_, status)| holds(status));
        let others = if has_more { self.state().open() } else { Vec::new() };
        let others = self.answers(history, &others);

        let violated = answers.iter().chain(&others).filter(|(_, status)| is_violated(status));
        violated.map(|(model, _)| precedence(history, *model)).collect()
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Checker for Verdicts {
    fn check(
        &self,
        number: u64,
        recorded: &mut Recorded,
        correct: Correct<'_>,
    ) -> Result<Vec<Violation>, String> {
        if recorded.is_empty() {
            return Ok(Vec::new());
        }
        let begin = Instant::now();
        let mut history = read(&recorded.text(BRIEF_RUN))?;
        let targets = self.state().targets.clone();
        let mut answers = self.answers(&history, &targets);
        let elapsed = begin.elapsed();

        // The strictest precedence comes first, because its order would satisfy all models.
        let precedences = self.violated_precedences(&history, &answers);
        if precedences.into_iter().any(|precedence| correct(recorded, precedence)) {
            history = read(&recorded.text(BRIEF_RUN))?;
            answers = self.answers(&history, &targets);
        }

        let mut state = self.state();
        let is_news = state.first.is_none() || !answers.iter().all(|(_, answer)| holds(answer));
        state.record(number, recorded, &history, elapsed)?;
        if self.is_profile && is_news {
            answers = self.answers(&history, &state.open());
        }

        let violations = state.take(answers, self.is_profile)?;
        if self.is_profile && is_news {
            state.targets = extremes(&state.open(), implies);
        }
        Ok(violations)
    }

    fn anomaly(&self, recorded: &Recorded, model: &str) -> Option<(String, Precedence)> {
        let history = read(&recorded.text(BRIEF_RUN)).ok()?;
        let model = Model::from_name(model)?;
        Some((anomaly(&self.answer(&history, model))?, precedence(&history, model)))
    }
}

impl State {
    fn record(
        &mut self,
        number: u64,
        recorded: &Recorded,
        history: &History,
        elapsed: Duration,
    ) -> Result<(), String> {
        let size = Size::of(history);
        self.size.operations += size.operations;
        self.size.processes = self.size.processes.max(size.processes);
        self.size.keys = self.size.keys.max(size.keys);
        self.elapsed += elapsed;
        self.is_telling = self.is_telling || !proves_nothing(history, Some(SPEC), Model::Linearizable);
        self.first.get_or_insert_with(|| history.clone());

        let run = std::mem::replace(&mut self.run, BRIEF_RUN.into());
        write!(self.file, "{{\"history\":\"{number}\"}}\n{}", recorded.text(&run))
            .map_err(|error| unwritable(&error))
    }

    /// The models that apply, and that no history has violated.
    fn open(&self) -> Vec<Model> {
        let is_open =
            |status: &CheckStatus| matches!(status, CheckStatus::Consistent(_) | CheckStatus::Unknown { .. });
        self.answers.iter().filter(|(_, status)| is_open(status)).map(|(model, _)| *model).collect()
    }

    /// Takes the answers of one history, and returns the weakest models that it violates.
    fn take(
        &mut self,
        answers: Vec<(Model, CheckStatus)>,
        is_profile: bool,
    ) -> Result<Vec<Violation>, String> {
        let violated: Vec<Model> =
            answers.iter().filter(|(_, status)| is_violated(status)).map(|(model, _)| *model).collect();
        let weakest = extremes(&violated, |one, other| implies(other, one));

        let mut violations = Vec::new();
        for (model, status) in answers.into_iter().filter(|(_, status)| !holds(status)) {
            match &status {
                CheckStatus::Error { message, .. } => return Err(message.to_string()),
                CheckStatus::Inapplicable { message, .. } if !is_profile => {
                    return Err(format!("{model} does not apply to scenarios: {message}"));
                }
                _ => {}
            }

            let Some((_, known)) = self.answers.iter_mut().find(|known| known.0 == model) else { continue };
            let is_first = !is_violated(known);
            let anomaly = anomaly(&status).filter(|_| weakest.contains(&model));
            violations.extend(anomaly.map(|anomaly| Violation {
                model: model.to_string(),
                anomaly,
                is_first,
            }));
            if is_first {
                *known = status;
            }
        }
        Ok(violations)
    }
}

/// The history in a text of the scenarios' own.
pub(super) fn read(text: &str) -> Result<History, String> {
    let options = ReadOptions::new().format(Format::Native).threads(1);
    let recording = read_bytes(text.as_bytes(), "scenario", &options).map(|mut all| all.pop());
    let history = recording.and_then(|recording| recording.map(|recording| recording.history).transpose());

    let fault = |what: &dyn std::fmt::Display| {
        format!("a fault in tribunal itself, please report it: {what}\n{text}")
    };
    history.map_err(|error| fault(&error))?.ok_or_else(|| fault(&"no history"))
}

fn level(history: &History, model: Model) -> Model {
    meant_by(history, model).map_or(model.on(history), Model::Isolation)
}

/// A serial order that keeps this satisfies the model.
fn precedence(history: &History, model: Model) -> Precedence {
    match meant_by(history, model).map(Level::strength) {
        Some(Strength::Free) => Precedence::Free,
        Some(Strength::Session) => Precedence::Session,
        _ => Precedence::RealTime,
    }
}

fn holds(status: &CheckStatus) -> bool {
    matches!(status, CheckStatus::Consistent(_))
}

pub(super) fn is_violated(status: &CheckStatus) -> bool {
    matches!(status, CheckStatus::Violated(_))
}

fn anomaly(status: &CheckStatus) -> Option<String> {
    match status {
        CheckStatus::Violated(Refutation::Transactions(refuted)) => Some(refuted.0.anomaly.name().into()),
        CheckStatus::Violated(_) => Some("violation".into()),
        _ => None,
    }
}

fn implies(stronger: Model, weaker: Model) -> bool {
    matches!((stronger, weaker), (Model::Isolation(stronger), Model::Isolation(weaker)) if stronger.implies(weaker))
}

/// The models that no other of them hides.
fn extremes(models: &[Model], hides: fn(Model, Model) -> bool) -> Vec<Model> {
    let is_hidden = |model: Model| models.iter().any(|&other| other != model && hides(other, model));
    models.iter().copied().filter(|&model| !is_hidden(model)).collect()
}

fn unwritable(error: &std::io::Error) -> String {
    format!("cannot write the history: {error}")
}
