//! The verdict on one test: that of the engine on its history, and its further requirements.

use super::args::TestArgs;
use crate::commands::check::Judge;
use crate::commands::run::conclusion;
use crate::report::{
    Carried, CheckResult, CheckStatus, Exit, Look, Mistake, NOTHING, Note, Piece, Problem, ProblemKind,
    ProfileView, Remark, Renderer, ReportFormat, Tally, VerdictKind,
};
use crate::watchdog::Watchdog;
use std::sync::Arc;
use std::time::Duration;
use tribunal_checker::certificate::Refutation;
use tribunal_checker::history::{History, OpId};
use tribunal_checker::isolation::{Anomaly, Isolation};
use tribunal_claims::{Claim, Reported};
use tribunal_explain::Overview;
use tribunal_maelstrom::{Requirement, RequirementStatus, Settings, Store, Summary, Workload};
use tribunal_pipeline::{Case, HistoryReport, Pipeline, Question, Supervisor, carried_by_default};

/// The default time limit of each model's check.
const CHECK_TIME: Duration = Duration::from_secs(60);

pub(super) struct TestResult<'a> {
    pub(super) settings: &'a Settings,
    pub(super) store: &'a Store,
    pub(super) summary: Summary,
    pub(super) requirements: Vec<Requirement>,
    /// One for each model, unless there is no history to check.
    pub(super) results: Vec<CheckResult>,
    history: Option<History>,
    pipeline: Pipeline,
}

impl<'a> TestResult<'a> {
    pub(super) fn of(
        args: &TestArgs,
        settings: &'a Settings,
        store: &'a Store,
        summary: Summary,
        watchdog: Arc<Watchdog>,
    ) -> Self {
        let mut verdict = Self {
            settings,
            store,
            requirements: summary.requirements(settings.workload, args.gates()),
            summary,
            results: Vec::new(),
            history: None,
            pipeline: Pipeline::new(Question::of_models(&args.models())),
        };

        if !verdict.summary.calls.is_empty() && !verdict.summary.is_history_torn {
            verdict.check(args, watchdog);
        }
        // The engine's explanation says more about the same loss or cycle.
        if verdict.has(VerdictKind::Violated) {
            verdict
                .requirements
                .retain(|requirement| !["no-element-lost", "no-write-cycle"].contains(&requirement.name));
        }
        verdict.pipeline.run_problems = verdict.problems();
        verdict.pipeline.warnings = args.warnings.policy();
        verdict
    }

    /// Checks the history as `check` would: from its file.
    fn check(&mut self, args: &TestArgs, watchdog: Arc<Watchdog>) {
        let timeout = args.limits.timeout.unwrap_or(CHECK_TIME);
        let renderers = vec![Self::renderer(ReportFormat::Json, Look::detect(false))];
        let judge = Judge::new(self.pipeline.clone(), Some(timeout), watchdog, renderers, None);

        let supervisor = judge.supervisor("history", Some(args.limits.threads()));
        let Some(report) = judge.pipeline.file(&self.store.history(), &supervisor).pop() else { return };
        self.history = report.history;

        for mut result in report.results {
            result.notes.retain_mut(adapt);
            result.notes.extend(self.difference(&result, &supervisor).map(Note::info));
            self.results.push(result);
        }
    }

    pub(super) fn has_history(&self) -> bool {
        !self.results.is_empty()
    }

    /// As for `run`: a violation stands however the test went, and a pass does not.
    pub(super) fn problems(&self) -> Vec<Problem> {
        let Summary { error, was_interrupted, .. } = &self.summary;
        let mut problems = Vec::from_iter(conclusion::ending(error.as_deref(), *was_interrupted));

        for requirement in self.requirements.iter().filter(|_| error.is_none()) {
            let kind = match requirement.status {
                RequirementStatus::Met => continue,
                RequirementStatus::Missed => ProblemKind::RunFailed,
                RequirementStatus::Unknown => ProblemKind::RunIncomplete,
            };
            problems.push(Problem::new(kind, format!("{}: {}", requirement.name, requirement.text)));
        }
        problems
    }

    fn report(&self) -> HistoryReport {
        if self.has_history() {
            return self.pipeline.conclude(self.results.clone(), self.history.clone());
        }
        let status =
            CheckStatus::Inapplicable { reason: NOTHING, message: "no whole history was recorded".into() };
        self.pipeline.without_history(&self.store.history().to_string_lossy(), &status)
    }

    /// The note for a violation that rests on something that Maelstrom does not check. It says "stricter" only if all else is right.
    fn difference(&self, result: &CheckResult, supervisor: &dyn Supervisor) -> Option<String> {
        let CheckStatus::Violated(refutation) = &result.status else { return None };
        let (explanation, history) = result.explanation.as_ref().zip(self.history.as_ref())?;
        let anomaly =
            if let Refutation::Transactions(found) = refutation { Some(found.0.anomaly) } else { None };

        let unchecked = |operations: &[OpId]| {
            self.calls(operations).into_iter().find_map(|call| self.summary.calls[call].unchecked)
        };
        let holds = |history: &History| {
            let case = Case { name: "", history, notes: &[], supervisor };
            self.pipeline.decide(case, result.model).status.kind() == VerdictKind::Consistent
        };

        let (habit, is_rest_right) = match self.settings.workload {
            Workload::Broadcast | Workload::GSet if self.summary.lost.is_empty() => {
                ("only asks that the very last read has every element that was seen before", true)
            }
            Workload::Kafka if has_only_unwritten_reads(&explanation.claims) => {
                ("does not ask who sent a polled message", true)
            }
            Workload::TxnRwRegister if anomaly == Some(Anomaly::ThinAir) => {
                ("overlooks a read of a value that nobody wrote", holds(&history.clone().as_excerpt()))
            }
            Workload::TxnRwRegister
                if anomaly.is_some_and(|anomaly| anomaly.refutes() != Isolation::ReadCommitted) =>
            {
                (
                    "knows the order of two writes only if one transaction read the first and made the second",
                    false,
                )
            }
            workload if workload.has_transactions() => (unchecked(&explanation.guilty)?, false),
            _ => {
                let checked: Vec<OpId> = history.ops().filter(|&op| unchecked(&[op]).is_none()).collect();
                (unchecked(&explanation.operations)?, holds(&history.subset(&checked, &[])))
            }
        };

        let are_met =
            self.requirements.iter().all(|requirement| requirement.status != RequirementStatus::Missed);
        Some(match is_rest_right && are_met {
            true => format!("this check is stricter than Maelstrom, which {habit}"),
            false => format!("Maelstrom may not show this case, because it {habit}"),
        })
    }

    /// The places of the history's operations among the calls of the summary.
    pub(super) fn calls(&self, operations: &[OpId]) -> Vec<usize> {
        let Some(history) = &self.history else { return Vec::new() };
        operations.iter().filter_map(|&op| self.summary.call_at(history.start(op))).collect()
    }

    pub(super) fn renderer(format: ReportFormat, look: Look) -> Renderer {
        Renderer {
            format,
            look,
            unknown_passes: false,
            quiet: false,
            walks: false,
            profiles: ProfileView::Brief,
        }
    }

    /// The results for programs, with the problems of the test.
    pub(super) fn results(&self, renderer: &Renderer) -> Vec<Piece> {
        let report = self.report();
        report.render(renderer, carried_by_default(report.operations()))
    }

    /// The results of the models alone, for the text and the page. Those list all requirements themselves.
    pub(super) fn render(&self, renderer: Renderer) -> Vec<Piece> {
        if !self.has_history() {
            return Vec::new();
        }
        if let Some(history) = &self.history
            && renderer.shows_overview()
            && self.settings.workload == Workload::UniqueIds
        {
            // A lane with all ids so far, after each operation, would take minutes and say nothing.
            let shown = self.results.iter().find_map(|result| result.explanation.as_ref());
            let overview = Overview::around(history, shown.map_or(&[], |shown| &shown.operations));
            return renderer.render(
                &self.results,
                Some(history),
                &Tally::default(),
                &overview,
                Carried::None,
            );
        }
        let report = HistoryReport {
            history: self.history.clone(),
            results: self.results.clone(),
            tally: Tally::default(),
        };
        report.render(&renderer, Carried::None)
    }

    fn has(&self, kind: VerdictKind) -> bool {
        self.results.iter().any(|result| result.status.kind() == kind)
    }

    pub(super) fn exit(&self) -> Exit {
        self.report().tally.exit(false)
    }

    /// The verdict in a word.
    pub(super) fn word(&self) -> &'static str {
        match self.exit() {
            Exit::Good => "valid",
            Exit::Violated => "invalid",
            Exit::BadInput => "error",
            Exit::Unknown | Exit::Empty => "unknown",
        }
    }
}

/// Whether all anomalies of a log are records that nobody sent.
fn has_only_unwritten_reads(claims: &[Claim]) -> bool {
    let anomalies = claims.iter().filter_map(|claim| match claim {
        Claim::Reported(Reported::Log(breach)) => Some(&*breach.anomaly),
        _ => None,
    });
    anomalies.map(|anomaly| anomaly == "unwritten-read").reduce(|all, next| all && next) == Some(true)
}

/// Keeps a note of `check`, unless it is advice for those who record histories themselves, or the figures and requirements say the same.
fn adapt(note: &mut Note) -> bool {
    if let Note::Extent { more: Some(more), .. } = note {
        *more = "`tribunal check --all`";
    }
    !matches!(
        note,
        Note::NoOverlap
            | Note::Mistake(Mistake::OldData | Mistake::LeftOut | Mistake::Retry, _)
            | Note::Observed(Remark::Missing(_) | Remark::Unpolled(_))
    )
}

/// A requirement's standing in a word.
pub(super) fn status_word(status: RequirementStatus) -> &'static str {
    match status {
        RequirementStatus::Met => "met",
        RequirementStatus::Missed => "missed",
        RequirementStatus::Unknown => "unknown",
    }
}
