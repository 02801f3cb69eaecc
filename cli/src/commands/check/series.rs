//! The reports of a run that has no single history: a series of small ones, such as scenarios, or none at all.

use super::reports::{self, Reports};
use super::{Judge, ResultArgs, TrialArgs};
use crate::Failure;
use crate::args::UnknownArg;
use crate::console::{Console, Output};
use crate::report::{Carried, CheckResult, Note, Renderer, ReportFormat, Totals};
use crate::watchdog;
use tribunal_checker::history::History;
use tribunal_checker::model::Model;
use tribunal_pipeline::{Case, HistoryReport, Pipeline, Question};

/// A history of a series that violates some models.
pub(crate) struct Example {
    pub(crate) name: String,
    pub(crate) history: History,
    pub(crate) models: Vec<Model>,
    pub(crate) notes: Vec<String>,
    /// What the run knows the anomaly to be, beyond what the history shows.
    pub(crate) anomaly: Option<&'static str>,
    /// The same for the sentence about it.
    pub(crate) summary: Option<String>,
    /// Why it does not fail the run.
    pub(crate) known: Option<String>,
}

/// Writes the report of the `whole` series, and then the examples. `any` is one of its histories.
pub(crate) fn report_series(
    whole: &HistoryReport,
    any: Option<&History>,
    examples: &[Example],
    args: TrialArgs,
    console: &mut Console<'_>,
) -> Result<(), Failure> {
    let TrialArgs { results, limits, unknown, .. } = args;
    let watchdog = console.watch_over(limits.memory, watchdog::LATE);
    let mut output = Output::open(&results.output, console)?;
    results.make_folder()?;

    let mut reports = Reports::new(&results, unknown, output.terminal, &console.stderr);
    let pipeline =
        Pipeline { detail: results.detail(reports.renderer.look), ..Pipeline::new(Question::of_models(&[])) };
    let judge = Judge::new(pipeline, limits.timeout, watchdog, reports.renderers(), results.certificates);

    let mut pieces = Vec::new();
    let mut shown = Totals::default();
    if !whole.results.is_empty() {
        // No single history belongs to these results. But a terminal draws a profile only if it has one.
        pieces = reports::for_each(&judge.renderers, |renderer| {
            let any = any.filter(|_| renderer.format == ReportFormat::Human);
            Renderer { walks: false, ..*renderer }.render(
                &whole.results,
                any,
                &whole.tally,
                &Default::default(),
                Carried::None,
            )
        });
        shown = Totals::of(whole.results.iter().map(CheckResult::verdict));
    }

    for Example { name, history, models, notes, anomaly, summary, known } in examples {
        let case = Case { name, history, notes: &[], supervisor: &judge.supervisor(name, None) };
        // The usual notes look for mistakes of a recorder, and count anomalies.
        let notes = Vec::from_iter(notes.iter().cloned().map(Note::info));
        let checked = models.iter().map(|&model| {
            let mut result = judge.pipeline.check(case, model);
            if let Some((explanation, anomaly)) = result.explanation.as_mut().zip(*anomaly) {
                explanation.anomaly = Some(anomaly.into());
                summary.iter().for_each(|summary| explanation.summary.clone_from(summary));
            }
            CheckResult { notes: notes.clone(), known: known.clone(), ..result }
        });
        let judged = judge.tell(checked.collect(), Some(history.clone()), None);

        judged.files.iter().try_for_each(super::judged::CertificateFile::write)?;
        shown.add(&judged.tally.totals);
        pieces.extend(judged.results);
    }

    let text = reports.add(pieces);
    let mut tally = whole.tally;
    tally.totals = shown;
    // For people, totals would count results, and look like a count of the series.
    reports.omits_totals = true;
    reports.finish(&tally, &mut |end| output.print(&format!("{text}{end}")))?;
    Ok(output.finish()?)
}

/// Writes a report for programs and to files. People have read the same on standard error.
pub(crate) fn report_without_history(
    report: &HistoryReport,
    results: &ResultArgs,
    console: &mut Console<'_>,
) -> Result<(), Failure> {
    let mut output = Output::open(&results.output, console)?;
    let mut reports = Reports::new(results, UnknownArg::Fail, output.terminal, &console.stderr);

    let pieces = reports::for_each(&reports.renderers(), |renderer| report.render(renderer, Carried::None));
    let text = reports.add(pieces);
    reports.finish(&report.tally, &mut |end| {
        if results.is_printed() { Ok(()) } else { output.print(&format!("{text}{end}")) }
    })?;
    Ok(output.finish()?)
}
