//! Sends each history of a batch through the pipeline, under the limits of the process, and renders its report.

mod evidence;
mod sources;
mod supervised;

pub(super) use sources::Sources;

use super::apart::Unwritten;
use super::checkpoint::{self, Earlier};
use super::judged::{Judged, Known, Open, is_open};
use super::pace::Pace;
use super::procedures::ProcedureArgs;
use super::quota::Quota;
#[cfg(feature = "check")]
use super::shortlist::Shortlist;
use super::{Certificates, reports};
use crate::batch::{Fault, Position, ReadHistory};
use crate::desk::Desk;
use crate::report::{
    Carried, CheckResult, CheckStatus, INTERRUPTED, Note, Piece, Problem, ProblemKind, Record, Renderer,
    ReportFormat, Severity, WarningKind,
};
use crate::shard::Shard;
use crate::watchdog::Watchdog;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;
use tribunal_checker::history::History;
use tribunal_pipeline::{
    Case, HistoryReport, Pipeline, Rule, caught, error, fill, unfinished, unreadable, unreported,
};

/// The pipeline, with what the program adds around it.
pub(crate) struct Judge {
    pub(crate) pipeline: Pipeline,
    pub(super) pace: Pace,
    /// Whether a history that hits a limit is checked again at the end.
    pub(super) retries: bool,
    /// The results of an earlier run, or `None` without a checkpoint.
    pub(super) earlier: Option<Earlier>,
    pub(super) watchdog: Arc<Watchdog>,
    /// That of the output, and then those of the further reports.
    pub(super) renderers: Vec<Renderer>,
    pub(super) certificates: Option<Certificates>,
    /// Only the histories of this part of the run.
    pub(super) shard: Option<Shard>,
    pub(super) procedures: ProcedureArgs,
    pub(super) sources: Sources,
    /// `None` unless several files are checked apart.
    pub(super) unwritten: Option<Unwritten>,
    /// Text for people explains only the first violated histories.
    pub(super) abridges: bool,
    /// `None` if something needs the explanations of all others, too.
    pub(super) quota: Option<Quota>,
    #[cfg(feature = "check")]
    pub(super) shortlist: Shortlist,
    /// For each rule of the pipeline: whether it has matched a history of any shard.
    pub(super) matched: Vec<AtomicBool>,
}

impl Judge {
    /// Each check may take `timeout`. The first renderer is that of the output.
    pub(crate) fn new(
        mut pipeline: Pipeline,
        timeout: Option<Duration>,
        watchdog: Arc<Watchdog>,
        renderers: Vec<Renderer>,
        certificates: Option<Certificates>,
    ) -> Self {
        pipeline.witnesses_up_to = evidence::witnesses_up_to(&renderers, certificates.as_ref());
        Self {
            matched: pipeline.rules.iter().map(|_| AtomicBool::new(false)).collect(),
            pipeline,
            pace: Pace::new(timeout, None),
            retries: false,
            earlier: None,
            watchdog,
            renderers,
            certificates,
            shard: None,
            procedures: ProcedureArgs::default(),
            sources: Sources::default(),
            unwritten: None,
            abridges: false,
            quota: None,
            #[cfg(feature = "check")]
            shortlist: Shortlist::default(),
        }
    }

    /// A report in the forms of all outputs.
    pub(crate) fn render(&self, report: &HistoryReport) -> Vec<Piece> {
        self.render_at(report, Position::LAST)
    }

    fn render_at(&self, report: &HistoryReport, position: Position) -> Vec<Piece> {
        #[cfg(test)]
        report.history.iter().for_each(|_| tests::trip(&report.results[0].history, "told"));
        reports::for_each(&self.renderers, |renderer| {
            #[cfg(feature = "check")]
            if let Some(pieces) = self.render_unlisted(report, renderer, position) {
                return pieces;
            }
            if self.abridges && renderer.format == ReportFormat::Human {
                self.render_abridged(report, renderer, position)
            } else {
                report.render(renderer, self.carried(report.operations()))
            }
        })
    }

    #[cfg(feature = "check")]
    fn render_unlisted(
        &self,
        report: &HistoryReport,
        renderer: &Renderer,
        position: Position,
    ) -> Option<Vec<Piece>> {
        if renderer.format != ReportFormat::Html {
            return None;
        }
        let is_unlisted = |priority| !self.shortlist.admits(priority, position);
        renderer.render_unlisted(&report.results, report.history.as_ref(), &report.tally, is_unlisted)
    }

    fn render_abridged(&self, report: &HistoryReport, renderer: &Renderer, position: Position) -> Vec<Piece> {
        let records = Record::all(&report.results, report.history.as_ref());
        let Some(severity) = Severity::of(&records) else { return report.render(renderer, Carried::None) };

        let explained = if self.only_names(severity, position) {
            None
        } else {
            Some(report.render(renderer, Carried::None))
        };
        let piece = renderer.abridgeable(severity, records, &report.tally, explained);
        if let Some(quota) = &self.quota {
            quota.add(severity, position);
        }
        vec![piece]
    }

    /// Whether a violated history is known to come too late for an explanation.
    fn only_names(&self, severity: Severity, position: Position) -> bool {
        self.quota.as_ref().is_some_and(|quota| quota.is_used_up(severity, position))
    }

    pub(super) fn unmatched_rules(&self) -> impl Iterator<Item = &Rule> {
        let rules = self.pipeline.rules.iter().zip(&self.matched);
        rules.filter(|(_, matched)| !matched.load(Ordering::Relaxed)).map(|(rule, _)| rule)
    }

    /// Checks one history. Returns `None` if it belongs to another shard. An error affects only this history.
    pub(super) fn judge(&self, read: ReadHistory) -> Option<Judged> {
        self.judge_or_wait(read, self.retries)
    }

    /// Like `judge`, but a history that hits a limit may wait for a retry.
    pub(super) fn judge_or_wait(&self, read: ReadHistory, waits: bool) -> Option<Judged> {
        let ReadHistory { name, content, file, desk, position } = read;
        for (rule, matched) in self.pipeline.rules.iter().zip(&self.matched) {
            matched.fetch_or((rule.matches)(&name), Ordering::Relaxed);
        }

        if self.shard.is_some_and(|shard| !shard.has(&name)) {
            return None;
        }
        let unread = |fault| (None, self.unread(&name, &fault, &desk));
        let mut known = None;
        if let (Some(earlier), Ok((history, notes))) = (&self.earlier, &content) {
            let which = checkpoint::known(&name, history, notes);
            let saved = earlier.of(&which);
            #[cfg(feature = "check")]
            let saved = saved.filter(|saved| self.shortlist.accepts_saved(&saved.results, position));
            if let Some(saved) = saved {
                return Some(saved);
            }
            known = Some(which);
        }
        let mut said = Vec::new();
        let (history, results): (Option<History>, Vec<CheckResult>) = match content {
            Ok((history, notes)) => {
                let judged = caught(|| {
                    #[cfg(test)]
                    tests::trip(&name, "judged");
                    let history = self.pipeline.reader.adapt(history);
                    let supervisor = &self.supervisor_at(&desk, &name, &history, position);
                    let mut results = self.pipeline.results(Case {
                        name: &name,
                        history: &history,
                        notes: &notes,
                        supervisor,
                    });
                    self.sources.attach(&mut results, &history, file.as_deref());
                    if let Some((unwritten, file)) = self.unwritten.as_ref().zip(file.as_deref()) {
                        unwritten.add(position, file, &history, &results);
                    }
                    (Some(history), results)
                });
                said = notes;
                judged.unwrap_or_else(|fault| unread(Fault::Panic(fault)))
            }
            Err(fault) => unread(fault),
        };
        if waits
            && results.iter().any(is_open)
            // A file that was not read may hold several histories, and those of a shard are counted.
            && (history.is_some() || file.is_some() && self.shard.is_none())
            && self.watchdog.over().is_none()
        {
            let open = Open { name, history, notes: said, results, file, known };
            return Some(Judged { open: Some(Box::new(open)), ..Judged::default() });
        }
        Some(self.tell_at(position, results, history, known))
    }

    /// The results of a history in their output form, and what they mean.
    pub(super) fn tell(
        &self,
        results: Vec<CheckResult>,
        history: Option<History>,
        known: Option<Known>,
    ) -> Judged {
        self.tell_at(Position::LAST, results, history, known)
    }

    fn tell_at(
        &self,
        position: Position,
        mut checked: Vec<CheckResult>,
        history: Option<History>,
        known: Option<Known>,
    ) -> Judged {
        // A signal also cuts short what follows a verdict: the check of other readings, or a retry. `merge` must see that too.
        if self.watchdog.interrupted() && !checked.iter().any(|result| Record::of(result).is_interrupted()) {
            let problem = Problem::new(ProblemKind::RunIncomplete, INTERRUPTED);
            checked.iter_mut().for_each(|result| result.problems.push(problem.clone()));
        }

        let report = self.pipeline.conclude(checked, history);
        let mut tally = report.tally;

        let told = caught(|| {
            let files = self.files(&report.results, report.history.as_ref());
            (self.render_at(&report, position), files)
        });
        let (results, files) = told.unwrap_or_else(|fault| {
            let errors = report.results.iter().map(|result| unreported(result, &fault)).collect();
            let errors = self.pipeline.conclude(errors, None);
            tally.totals = errors.tally.totals;
            (self.render(&errors), Vec::new())
        });

        // With other limits, a bound may be measured after all.
        let mut problems = report.results.iter().flat_map(|result| &result.problems);
        let is_measured = problems.all(|problem| problem.kind != ProblemKind::Unmeasured);
        // A result that was reported in a hurry may have a larger core than usual.
        let is_final =
            is_measured && tally.totals.unknown + tally.totals.errors == 0 && self.watchdog.over().is_none();
        let name = report.results.first().map(|result| result.history.clone()).unwrap_or_default();
        Judged { name, results, files, tally, known: known.filter(|_| is_final), open: None }
    }

    /// The results of a history that could not be read or fully checked. They include the answers known by then.
    pub(super) fn unread(&self, name: &str, fault: &Fault, desk: &Desk) -> Vec<CheckResult> {
        let status = match fault {
            Fault::Error(error) => unreadable(error),
            Fault::Panic(fault) => error(fault.clone()),
            Fault::Stopped(stop) => unfinished(*stop),
            Fault::LeftBehind(stop) => CheckStatus::Unknown {
                reason: stop.reason(),
                progress: "the check did not end there, and was left behind".into(),
            },
        };

        let judgements = desk.judgements();
        let mut results = self.pipeline.unchecked(name, &status);
        for result in &mut results {
            result.size = desk.size();
            if let Some(known) = judgements.iter().find(|judgement| judgement.model == result.model) {
                fill(result, known.clone());
            }
            if let CheckStatus::Consistent(_) = result.status {
                let message = "the check ended before it had found out what this pass has tested";
                result.notes.push(Note::warn(WarningKind::Untested, message));
            }
            if let (CheckStatus::Violated(_), Fault::LeftBehind(stop)) = (&result.status, fault) {
                result.notes.push(Note::cut_short(*stop));
            }
        }
        results
    }
}

#[cfg(test)]
mod tests;
