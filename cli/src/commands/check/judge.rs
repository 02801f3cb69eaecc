//! Checks one history by every model that was asked for.

mod answers;
mod evidence;
mod extent;
mod profile;
mod remarks;
mod sources;

use super::Certificates;
use super::checkpoint::{self, Earlier};
use super::judged::{Judged, Known, Open, is_open};
use super::pace::Pace;
use super::procedures::ProcedureArgs;
#[cfg(feature = "check")]
pub(crate) use crate::substance::Substance;
#[cfg(feature = "check")]
pub(crate) use answers::message;
use answers::{error, fill, inapplicable, untold};
pub(super) use sources::Sources;

use crate::args::{ReadArgs, clocked};
use crate::batch::{Fault, ReadHistory};
use crate::caught;
use crate::desk::Desk;
use crate::exit::Tally;
use crate::report::{Answer, Carried, NOTHING, Outcome, Piece, Renderer, ReportFormat, Size, Totals};
use crate::shard::Shard;
use crate::substance;
use crate::watchdog::{StopHandle, Watchdog};
use std::sync::Arc;
use std::time::Instant;
use tribunal_checker::certificate::verify::{Verification, VerifyOptions, verify};
use tribunal_checker::certificate::{Certificate, Refutation, Witness};
use tribunal_checker::engine::{self, CheckError, Judgement, Options};
use tribunal_checker::history::History;
use tribunal_checker::limits::{Allowance, Limits, Stop};
use tribunal_checker::model::Model;
use tribunal_checker::naive::NaiveOptions;
use tribunal_checker::spec::SpecKind;
use tribunal_checker::verdict::Verdict;
use tribunal_explain::make::{Findings, overview as overview_of};
use tribunal_explain::make::{as_core, explain, settled, smallest};

/// The models that histories are checked against.
#[derive(Debug)]
pub(crate) enum Question {
    /// These models, one by one.
    Models(Vec<Model>),
    /// All models, of which the required ones must hold.
    #[cfg_attr(not(feature = "check"), expect(dead_code, reason = "only the command `profile` asks this"))]
    Profile {
        /// Named models and sets of guarantees.
        required: Vec<Model>,
        /// Whether the start of an operation may stand for its instant. If not, `strict` does not apply.
        has_instants: bool,
    },
}

impl Question {
    /// These models, each once.
    pub(crate) fn of_models(mut models: Vec<Model>) -> Self {
        let mut seen = Vec::new();
        models.retain(|&model| !seen.contains(&model) && (seen.push(model), true).1);
        Self::Models(models)
    }
}

/// How histories are checked.
pub(crate) struct Judge {
    pub(super) question: Question,
    pub(super) settle: i64,
    pub(crate) read: ReadArgs,
    /// The options that verdicts depend on, as they were typed.
    pub(super) options: Vec<String>,
    pub(super) pace: Pace,
    /// Whether a history that hits a limit is checked again at the end.
    pub(super) retries: bool,
    /// The results of an earlier run, or `None` without a checkpoint.
    pub(super) earlier: Option<Earlier>,
    pub(super) watchdog: Arc<Watchdog>,
    pub(super) renderer: Renderer,
    /// Those of the further reports.
    pub(super) further: Vec<Renderer>,
    /// An example of each anomaly and of each failing key is wanted.
    pub(super) shows_all: bool,
    pub(super) certificates: Option<Certificates>,
    pub(super) require_ops: usize,
    /// Only the histories of this part of the run.
    pub(super) shard: Option<Shard>,
    pub(super) procedures: ProcedureArgs,
    pub(super) sources: Sources,
}

/// A history that is being checked.
#[derive(Clone, Copy)]
pub(crate) struct Case<'a> {
    pub(crate) name: &'a str,
    pub(crate) history: &'a History,
    /// The notes of its reader.
    pub(crate) notes: &'a [String],
    pub(crate) desk: &'a Desk,
}

impl Judge {
    /// A checker by one model, for histories that the caller reads and counts.
    #[cfg(feature = "check")]
    pub(crate) fn of_one(
        model: Model,
        read: ReadArgs,
        timeout: Option<std::time::Duration>,
        watchdog: Arc<Watchdog>,
        renderer: Renderer,
    ) -> Self {
        Self {
            question: Question::Models(vec![model]),
            settle: 0,
            read,
            options: Vec::new(),
            pace: Pace::each(timeout),
            retries: false,
            earlier: None,
            watchdog,
            renderer,
            further: Vec::new(),
            shows_all: false,
            certificates: None,
            require_ops: 0,
            shard: None,
            procedures: ProcedureArgs::default(),
            sources: Sources::default(),
        }
    }

    fn renderers(&self) -> impl Iterator<Item = &Renderer> {
        std::iter::once(&self.renderer).chain(&self.further)
    }

    /// Results in their output form.
    pub(crate) fn render(&self, outcomes: &[Outcome], history: Option<&History>) -> Vec<Piece> {
        #[cfg(test)]
        history.iter().for_each(|_| tests::trip(&outcomes[0].history, "told"));
        let overview = history.filter(|_| self.renderers().any(Renderer::shows_overview));
        let overview = overview.map(|history| overview_of(history, &findings(outcomes))).unwrap_or_default();
        let carried = self.carried(history.map_or(0, History::len));

        let mut pieces = self.renderer.render(outcomes, history, &overview, carried);
        for (report, renderer) in self.further.iter().enumerate() {
            let own = renderer.render(outcomes, history, &overview, carried);
            pieces.extend(own.into_iter().map(|piece| Piece::Further(report, Box::new(piece))));
        }
        pieces
    }

    /// Checks one history. Returns `None` if it belongs to another shard. An error affects only this history.
    pub(super) fn judge(&self, read: ReadHistory) -> Option<Judged> {
        self.judge_or_wait(read, self.retries)
    }

    /// Like `judge`, but a history that hits a limit may wait for a retry.
    pub(super) fn judge_or_wait(&self, read: ReadHistory, waits: bool) -> Option<Judged> {
        let ReadHistory { name, content, file, desk } = read;
        if self.shard.is_some_and(|shard| !shard.has(&name)) {
            return None;
        }
        let unread = |fault| (None, self.unread(&name, &fault, &desk));
        let mut known = None;
        if let (Some(earlier), Ok((history, _))) = (&self.earlier, &content) {
            let which = checkpoint::known(&name, history);
            if let Some(judged) = earlier.of(&which) {
                return Some(judged);
            }
            known = Some(which);
        }
        let mut said = Vec::new();
        let (history, outcomes): (Option<History>, Vec<Outcome>) = match content {
            Ok((history, notes)) => {
                let judged = caught(|| {
                    let history = self.read.adapt(history);
                    let case = Case { name: &name, history: &history, notes: &notes, desk: &desk };
                    let mut outcomes = self.outcomes(case);
                    self.sources.attach(&mut outcomes, &history, file.as_deref());
                    (Some(history), outcomes)
                });
                said = notes;
                judged.unwrap_or_else(|fault| unread(Fault::Panic(fault)))
            }
            Err(fault) => unread(fault),
        };
        if waits
            && outcomes.iter().any(is_open)
            // A file that was not read may hold several histories, and those of a shard are counted.
            && (history.is_some() || file.is_some() && self.shard.is_none())
            && self.watchdog.over().is_none()
        {
            let open = Open { name, history, notes: said, outcomes, file, known };
            return Some(Judged { open: Some(Box::new(open)), ..Judged::default() });
        }
        Some(self.tell(&outcomes, history.as_ref(), known))
    }

    /// The results of a history in their output form, and what they mean.
    pub(super) fn tell(
        &self,
        outcomes: &[Outcome],
        history: Option<&History>,
        known: Option<Known>,
    ) -> Judged {
        let mut tally = self.tally(outcomes, history);
        let told = caught(|| (self.render(outcomes, history), self.files(outcomes, history)));
        let (results, files) = told.unwrap_or_else(|fault| {
            let outcomes: Vec<Outcome> = outcomes.iter().map(|outcome| untold(outcome, &fault)).collect();
            tally.totals = Totals::of(outcomes.iter().map(Outcome::verdict));
            (self.render(&outcomes, None), Vec::new())
        });
        // A result that was reported in a hurry may have a larger core than usual.
        let is_final = tally.totals.unknown + tally.totals.errors == 0 && self.watchdog.over().is_none();
        Judged { results, files, tally, known: known.filter(|_| is_final), open: None }
    }

    /// The results of a history.
    pub(super) fn outcomes(&self, case: Case<'_>) -> Vec<Outcome> {
        #[cfg(test)]
        tests::trip(case.name, "judged");
        match &self.question {
            Question::Models(models) => {
                models.iter().map(|&model| self.check(case, model.on(case.history))).collect()
            }
            Question::Profile { required, has_instants } => self.profile(case, required, *has_instants),
        }
    }

    /// What a history means for the exit code.
    fn tally(&self, outcomes: &[Outcome], history: Option<&History>) -> Tally {
        let operations = history.map_or(0, History::len);
        let totals = Totals::of(outcomes.iter().map(crate::report::Outcome::verdict));
        let required = match &self.question {
            Question::Models(_) => None,
            Question::Profile { required, .. } => Some(required),
        };
        let any = |all: bool, wanted: fn(&Outcome) -> bool| {
            let counts = |model: &Model| {
                all || required.is_none_or(|required| {
                    required.iter().any(|&one| history.map_or(one, |of| one.on(of)) == *model)
                })
            };
            outcomes.iter().any(|outcome| counts(&outcome.model) && wanted(outcome))
        };
        let unfit = |outcome: &Outcome| matches!(outcome.answer, Answer::Inapplicable { reason, .. } if reason != NOTHING);
        Tally {
            totals,
            fails: any(false, |outcome| matches!(outcome.answer, Answer::Violated(_))),
            unfit: any(false, unfit),
            any_operation: any(required.is_some_and(Vec::is_empty), Outcome::is_telling),
            too_few: history.is_some() && operations < self.require_ops,
            elsewhere: false,
        }
    }

    /// The models that have a result.
    fn models(&self) -> Vec<Model> {
        match &self.question {
            Question::Models(models) => models.clone(),
            Question::Profile { required, .. } => {
                let others = required.iter().filter(|model| !Model::NAMED.contains(model));
                Model::NAMED.iter().chain(others).copied().collect()
            }
        }
    }

    /// The options of the engine, and the handle that ends what it does.
    pub(crate) fn options(&self) -> (Options, Arc<StopHandle>) {
        let handle = self.watchdog.stop_handle();
        let limits = self.watchdog.limits(self.pace.time(), &handle);
        (Options { spec: self.read.spec(), settle: self.settle, limits }, handle)
    }

    /// The options for checking a history. Without the handle, the run cannot abandon this check.
    fn begin(&self, case: Case<'_>) -> (Options, Arc<StopHandle>) {
        let (options, handle) = self.options();
        case.desk.begin(Size::of(case.history), &handle);
        (options, handle)
    }

    /// The engine's result for one model.
    fn judged(&self, case: Case<'_>, model: Model) -> Result<Judgement, CheckError> {
        let (options, handle) = self.begin(case);
        #[cfg(test)]
        tests::hang(case.name);
        let history = clocked(case.history, model, self.settle);
        let judged = || match self.earlier.as_ref().and_then(|earlier| earlier.searches.of(case.name)) {
            Some(searches) => engine::resume(&history, model, &options, &searches),
            None if self.wants_evidence(&history) => engine::check(&history, model, &options),
            None => engine::answer(&history, model, &options),
        };
        let meter = self.watchdog.meter();
        let procedures = self.procedures.begin(meter.is_shown());
        let _step =
            meter.step(format_args!("{model}: {}", case.name), procedures.clone(), options.limits.timeout);
        let mut judgement = self.procedures.during(procedures.as_ref(), judged)?;
        if let Verdict::Unknown(unknown) = &mut judgement.verdict
            && let Some(stop) = handle.stopped().filter(|_| unknown.reason == Stop::Interrupted)
        {
            unknown.reason = stop;
        }
        case.desk.note(&judgement);
        Ok(judgement)
    }

    /// The result of one history and one model, with what it is about.
    pub(crate) fn check(&self, case: Case<'_>, model: Model) -> Outcome {
        let begin = Instant::now();
        let counted = Allowance::new(i64::MAX);
        let result = caught(|| counted.during(|| self.judged(case, model)));
        let mut outcome = Outcome { elapsed: begin.elapsed(), ..self.outcome(case, model) };
        match result {
            Ok(Ok(mut judgement)) => {
                let none = Verdict::Consistent(Witness::Omitted);
                let verdict = std::mem::replace(&mut judgement.verdict, none);
                fill(&mut outcome, &judgement, verdict);
            }
            Ok(Err(error)) => outcome.answer = inapplicable(&error),
            Err(fault) => outcome.answer = error(fault),
        }
        substance::without_pretence(&mut outcome, case.history);
        if let Err(question) = self.confirm(&mut outcome, case) {
            outcome.answer = question;
        }
        self.minimise(&mut outcome, case, i64::MAX - counted.left());
        if let Err(fault) = caught(|| self.survey(&mut outcome, case)) {
            note_fault(&mut outcome, &fault);
        }
        remarks::add(std::slice::from_mut(&mut outcome), case.history);
        outcome
    }

    /// Finds the smallest part that shows a violation, in the time that is left, and says what it is about. The verdict took so many
    /// `looks` of an [`Allowance`].
    fn minimise(&self, outcome: &mut Outcome, case: Case<'_>, looks: i64) {
        let (Answer::Violated(refutation), Some(spec)) = (&outcome.answer, outcome.spec) else { return };
        let (Options { limits, .. }, _handle) = self.begin(case);
        let history = case.history;
        let timeout = limits.timeout.map(|timeout| timeout.saturating_sub(outcome.elapsed));
        let limits = Limits { timeout, ..limits };
        let _step = self.watchdog.meter().step(format_args!("explaining {}", case.name), None, timeout);
        let told = caught(|| {
            let history = settled(clocked(history, outcome.model, self.settle), outcome.model);
            let smallest = allowance_to_explain(refutation, looks)
                .during(|| smallest(&history, outcome.model, spec, refutation, self.settle, &limits));
            let explanation = explain(&history, outcome.model, spec, refutation, &smallest);
            // Where the engine found no small core, the part may be one. To verify a larger part would take a search.
            let exhausted = matches!(refutation, Refutation::Core { exhausted: true, .. });
            let part = smallest
                .part
                .filter(|part| exhausted && part.operations.len() <= NaiveOptions::default().operations);
            (explanation, part.map(|part| as_core(&part)))
        });
        let (explanation, core) = match told {
            Ok(told) => told,
            Err(fault) => return note_fault(outcome, &fault),
        };
        outcome.explanation = Some(explanation);
        if let Some(core) = core.map(Certificate::Refutation)
            && self.proves(case, outcome.model, spec, &core)
            && let Certificate::Refutation(core) = core
        {
            outcome.answer = Answer::Violated(core);
        }
    }

    /// Whether certificates go anywhere.
    fn wants_evidence(&self, history: &History) -> bool {
        let inline = self.renderers().any(|renderer| renderer.format != ReportFormat::Human)
            && self.carried(history.len()) == Carried::All;
        inline || matches!(self.certificates, Some(Certificates::Folder(_)))
    }

    /// A verdict, without a long witness that was not asked for.
    fn kept(&self, verdict: &Verdict, history: &History) -> Verdict {
        match verdict {
            Verdict::Consistent(_) if !self.wants_evidence(history) => Verdict::Consistent(Witness::Omitted),
            verdict => verdict.clone(),
        }
    }

    /// Whether evidence that was converted from another model is valid for this model.
    fn proves(&self, case: Case<'_>, model: Model, spec: SpecKind, certificate: &Certificate) -> bool {
        let (Options { limits, .. }, _handle) = self.begin(case);
        let options = VerifyOptions { settle: self.settle, limits };
        verify(&clocked(case.history, model, self.settle), model, spec, certificate, &options)
            == Ok(Verification::Verified)
    }

    /// A result without an answer.
    fn outcome(&self, case: Case<'_>, model: Model) -> Outcome {
        let answer = Answer::Unknown { reason: Stop::Interrupted.reason(), progress: String::new() };
        Outcome {
            size: Size::of(case.history),
            clock: case.history.clock(),
            notes: case.notes.to_vec(),
            settle: self.settle,
            options: self.options.clone(),
            ..Outcome::new(case.name, model, self.read.spec(), answer)
        }
    }
}

/// A fault beside a verdict must not lose it. But a test must see the fault, and a false claim is one.
fn note_fault(outcome: &mut Outcome, fault: &str) {
    if tribunal_explain::self_check::is_enabled() {
        *outcome = untold(outcome, fault);
    }
}

/// What the search for a smaller counterexample may take: half as much as the verdict, and enough for any ordinary history.
fn allowance_to_explain(refutation: &Refutation, looks: i64) -> Allowance {
    const ORDINARY: i64 = 1 << 20;
    // Other refutations are small already. Their reports need the same check once more.
    let is_searched = matches!(refutation, Refutation::Core { .. });
    Allowance::new(if is_searched { ORDINARY.max(looks / 2) } else { i64::MAX })
}

#[cfg(test)]
mod tests;

/// What the overview of a history needs to know about its results.
fn findings(outcomes: &[Outcome]) -> Findings<'_> {
    let is_violated = |outcome: &Outcome| matches!(outcome.answer, Answer::Violated(_));
    let is_decided =
        |outcome: &Outcome| is_violated(outcome) || matches!(outcome.answer, Answer::Consistent(_));

    Findings {
        spec: outcomes.iter().find_map(|outcome| outcome.spec),
        explanations: outcomes.iter().filter_map(|outcome| outcome.explanation.as_ref()).collect(),
        is_violated: outcomes.iter().any(is_violated),
        is_decided_in_time: outcomes
            .iter()
            .any(|outcome| outcome.model.is_in_real_time() && is_decided(outcome)),
    }
}
