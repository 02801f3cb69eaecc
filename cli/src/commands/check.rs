//! `tribunal check`: verdicts.

mod apart;
mod checkpoint;
mod given;
#[cfg(feature = "check")]
mod hosted;
mod judge;
mod judged;
mod pace;
mod procedures;
mod quota;
mod reports;
mod retry;
#[cfg(all(feature = "run", not(target_family = "wasm")))]
mod series;
#[cfg(feature = "check")]
mod shortlist;

use super::Failure;
use crate::args::{LimitArgs, OutputArgs, ReadArgs, UnknownArg, WarningArgs, model_parser};
use crate::batch::{Folders, Reading, Work, in_order};
use crate::console::{Console, Output, file};
use crate::inputs::Input;
use crate::job_warnings::{Denied, SharedFiles, undecided};
use crate::progress::Progress;
use crate::report::{Exit, Look, Piece, Problem, ReportFormat, Tally, Warning, WarningKind};
use crate::shard::{self, Closing, Shard};
use crate::{inputs, units, watchdog};
use checkpoint::{Checkpoint, Run};
use clap::Args;
pub(super) use judge::Judge;
use judged::Judged;
use pace::Pace;
use procedures::ProcedureArgs;
use quota::Quota;
use reports::Reports;
use retry::Waiting;
#[cfg(all(feature = "run", not(target_family = "wasm")))]
pub(super) use series::{Example, report_series, report_without_history};
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};
use std::sync::{Arc, PoisonError};
use std::time::Duration;
use tribunal_checker::history::units::Length;
use tribunal_checker::model::Model;
use tribunal_pipeline::{Bound, Detail, Pipeline, Question};

// The arguments of `check`.
#[derive(Args, Debug)]
pub(crate) struct CheckArgs {
    /// Files or folders of histories, or `-` for standard input
    #[arg(required = true, value_name = "HISTORY")]
    histories: Vec<PathBuf>,

    /// The models to check, separated by commas: sequential, causal, fifo, release, entry, client-centric, or any other that
    /// `tribunal models` lists
    #[arg(
        short, long = "model", value_name = "MODEL", value_delimiter = ',', default_value = "linearizable",
        value_parser = model_parser(), hide_possible_values = true
    )]
    models: Vec<Model>,

    #[command(flatten)]
    trial: TrialArgs,
}

// The arguments that `check` and `profile` share.
#[derive(Args, Default, Debug)]
pub(crate) struct TrialArgs {
    #[command(flatten)]
    given: given::Given,

    /// Whether an unknown verdict fails the run
    #[arg(long, value_name = "MEANING", default_value = "fail", hide_short_help = true)]
    unknown: UnknownArg,

    /// Exit with 4 if a history has fewer operations than this
    #[arg(long, value_name = "N", default_value_t = 0, hide_default_value = true, hide_short_help = true)]
    require_ops: usize,

    #[command(flatten)]
    warnings: WarningArgs,

    /// Exit with 1 above a bound on anomalies, such as read-your-writes=0, stale=1% or staleness-p99=50ms
    ///
    /// The kinds are stale, read-your-writes, monotonic-reads, monotonic-writes, writes-follow-reads and causal. Lengths of time
    /// bound staleness-p50, staleness-p99 and staleness-max. You can repeat this option.
    #[arg(long, value_name = "KIND=BOUND", value_delimiter = ',', hide_short_help = true)]
    at_most: Vec<Bound>,

    /// For eventual consistency, how long after the last write the replicas must agree. Give a number in the unit of the
    /// recorded times, or a duration such as 5s
    #[arg(
        long, value_name = "TIME", default_value = "0", hide_default_value = true, value_parser = units::settle, hide_short_help = true
    )]
    settle: Length,
    /// Check only part I of N of the histories; `merge` combines the results
    #[arg(long, value_name = "I/N", hide_short_help = true)]
    shard: Option<Shard>,

    #[command(flatten)]
    read: ReadArgs,

    #[command(flatten)]
    folders: inputs::FolderArgs,

    #[command(flatten)]
    limits: LimitArgs,

    /// The time limit for the whole run [default: none]
    #[arg(long, value_name = "TIME", value_parser = units::duration, help_heading = "Limits", hide_short_help = true)]
    total_timeout: Option<Duration>,

    /// Retry the checks that ran out of time or memory, up to N times [default: 1 with --total-timeout and no --timeout, else 0]
    #[arg(long, value_name = "N", help_heading = "Limits", hide_short_help = true)]
    retry_unknown: Option<u32>,

    /// Save progress in this file, so that the same command can resume
    #[arg(long, value_name = "FILE", help_heading = "Limits", hide_short_help = true)]
    checkpoint: Option<PathBuf>,

    /// How often the checkpoint is written
    #[arg(
        long, value_name = "TIME", value_parser = units::duration, default_value = "30s", requires = "checkpoint",
        help_heading = "Limits", hide_short_help = true
    )]
    every: Duration,

    #[command(flatten)]
    results: ResultArgs,

    #[command(flatten)]
    procedures: ProcedureArgs,

    /// Why the run that has just recorded the history is no pass.
    #[arg(skip)]
    run_problems: Vec<Problem>,

    /// This program has just recorded the history.
    #[arg(skip)]
    is_of_run: bool,

    /// A host has made the histories of one table.
    #[arg(skip)]
    are_one_file: bool,
}

// How results are shown, and where.
#[derive(Args, Clone, Default, Debug)]
pub(crate) struct ResultArgs {
    /// The format of the results [default: human]
    ///
    /// With --output, the extension of that file chooses the default.
    #[arg(long, value_name = "FORM", help_heading = "Output")]
    format: Option<ReportFormat>,

    /// Also write a report: .html, .md, .csv, .xml (JUnit), .json, .jsonl or .txt
    ///
    /// The extension chooses the format. You can repeat this option.
    #[arg(long, value_name = "FILE", value_parser = reports::parse, help_heading = "Output")]
    report: Vec<(PathBuf, ReportFormat)>,

    /// Explain every violated history, with an example of each anomaly or failing key, and show every model
    /// of a profile
    #[arg(long, help_heading = "Output")]
    all: bool,

    /// Leave out consistent histories
    ///
    /// Passes that may have tested nothing are still shown. This affects only the human format. Of several
    /// profiles it shows only the matrix.
    #[arg(short, long, help_heading = "Output")]
    pub(super) quiet: bool,

    /// Show why a short history passes, or each step up to a violation
    #[arg(long, help_heading = "Output")]
    pub(super) explain: bool,

    /// Give only verdicts: do not verify a violation, or search for a small counterexample
    #[arg(long, overrides_with_all = ["explain", "all"], help_heading = "Output", hide_short_help = true)]
    no_explain: bool,

    /// Where to put certificates: `none`, `inline` in JSON results, or a folder. By default they are inline for histories of up
    /// to 1,000 operations, and for violations whose certificate is small
    #[arg(long, value_name = "WHERE", help_heading = "Output", hide_short_help = true)]
    certificates: Option<Certificates>,

    #[command(flatten)]
    output: OutputArgs,
}

impl ResultArgs {
    fn format(&self) -> ReportFormat {
        self.output.report_format(self.format)
    }

    fn detail(&self, look: Look) -> Detail {
        match (self.no_explain, self.all) {
            (true, _) => Detail::Verdicts,
            (false, true) => Detail::AllViolations(look),
            (false, false) => Detail::FirstViolation,
        }
    }

    /// Whether text for people explains only the first violated histories.
    fn abridges(&self) -> bool {
        !self.all && !self.explain && !self.no_explain
    }

    /// Whether the results go to standard output, as text for people.
    pub(super) fn is_printed(&self) -> bool {
        self.output.prints(self.format())
    }

    /// The folder for certificates, if they go to one.
    pub(super) fn certificate_folder(&self) -> Option<&Path> {
        if let Some(Certificates::Folder(folder)) = &self.certificates { Some(folder) } else { None }
    }

    fn make_folder(&self) -> Result<(), Failure> {
        let Some(folder) = self.certificate_folder() else { return Ok(()) };
        std::fs::create_dir_all(folder)
            .map_err(|error| Failure::Usage(format!("cannot make {}: {error}", folder.display())))
    }
}

#[cfg(all(feature = "run", not(target_family = "wasm")))]
impl ResultArgs {
    /// The files that the results go to.
    pub(super) fn files(&self) -> impl Iterator<Item = &Path> {
        self.output.output.iter().chain(self.report.iter().map(|report| &report.0)).map(PathBuf::as_path)
    }
}

#[cfg(all(feature = "run", not(target_family = "wasm")))]
impl TrialArgs {
    /// The arguments for a history that this program has just recorded. It needs no options for reading.
    pub(super) fn of_recorded(
        unknown: UnknownArg,
        require_ops: usize,
        warnings: WarningArgs,
        limits: LimitArgs,
        results: ResultArgs,
        run_problems: Vec<Problem>,
    ) -> Self {
        Self {
            unknown,
            require_ops,
            warnings,
            limits,
            results,
            run_problems,
            is_of_run: true,
            ..Self::default()
        }
    }
}

/// Where certificates go.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(crate) enum Certificates {
    None,
    Inline,
    Folder(PathBuf),
}

impl From<&str> for Certificates {
    fn from(text: &str) -> Self {
        match text {
            "none" => Self::None,
            "inline" => Self::Inline,
            folder => Self::Folder(folder.into()),
        }
    }
}

/// Runs `check`.
pub(super) fn run(args: CheckArgs, console: &mut Console<'_>) -> Result<Exit, Failure> {
    try_all(&args.histories, Question::of_models(&args.models), args.trial, console)
}

/// Checks histories and reports the results.
pub(super) fn try_all(
    histories: &[PathBuf],
    question: Question,
    mut args: TrialArgs,
    console: &mut Console<'_>,
) -> Result<Exit, Failure> {
    inputs::check(histories)?;
    inputs::spare_below(histories, args.folders, &args.results.output)?;
    for (path, _) in &args.results.report {
        inputs::spare_below(
            histories,
            args.folders,
            &OutputArgs { output: Some(path.clone()), beside: None },
        )?;
        file::check_report(path)?;
    }
    args.results.output.beside.clone_from(&args.checkpoint);
    args.results.make_folder()?;
    if args.folders.join
        && let Some(Input::Joined(joined)) =
            inputs::expand(histories, args.folders, &args.results.output).next()
    {
        joined.extend_rules(&mut console.rules);
    }
    let pace = Pace::new(args.limits.timeout, args.total_timeout);
    let rounds = args
        .retry_unknown
        .unwrap_or_else(|| u32::from(args.total_timeout.is_some() && args.limits.timeout.is_none()));
    let watchdog = console.watch_over(args.limits.memory, watchdog::LATE);
    pace.end().into_iter().for_each(|end| watchdog.end_at(end));
    let stdin = console.take_input();
    let progress = console.progress_below(histories, args.folders, &args.results.output);
    let sources = judge::Sources::new(&stdin.lines, histories);
    let mut output = Output::open(&args.results.output, console)?;
    let reader = args.read.reader();
    let threads = args.limits.threads();
    let folders = Folders::default();
    let reading = Reading {
        histories: histories.to_vec().into(),
        listing: args.folders.with(&args.read),
        output: args.results.output.clone(),
        folders: Arc::clone(&folders),
        stdin,
        options: reader.options().threads(threads),
        threads,
        timeout: args.limits.timeout,
        watchdog: Arc::clone(&watchdog),
    };
    let unknown_passes = args.unknown == UnknownArg::Warn;
    let is_printed = args.results.is_printed();
    let reports = Reports::new(&args.results, args.unknown, output.terminal, &console.stderr);
    let (renderer, renderers) = (reports.renderer, reports.renderers());
    let required = match &question {
        Question::Models(_) => None,
        Question::Profile { required, .. } => Some(required.iter().map(Model::to_string).collect()),
    };
    let (mut checkpoint, mut earlier, mut refused) = (None, None, None);
    if let Some(path) = &args.checkpoint {
        let run = Run { question: &question, args: &args, renderers: &renderers, rules: &console.rules };
        let (opened, found, warning) = Checkpoint::open(path, &run)?;
        (checkpoint, earlier, refused) = (Some(opened), Some(found), warning);
    }
    let has_time_limit = args.limits.timeout.is_some() || args.total_timeout.is_some();
    let is_for_people = renderers.iter().all(|renderer| renderer.format.is_for_people())
        && args.results.certificate_folder().is_none();
    // A checkpoint keeps every explanation, because the run that resumes it may have other inputs.
    let is_only_text = renderers.iter().all(|renderer| renderer.format == ReportFormat::Human)
        && args.results.certificate_folder().is_none()
        && checkpoint.is_none();
    let abridges = args.results.abridges();
    let pipeline = Pipeline {
        reader,
        settle: args.settle,
        detail: args.results.detail(renderer.look),
        trusts_engine: args.results.no_explain,
        explains_passes: renderer.walks,
        bounds_profiles: is_for_people && !has_time_limit && rounds == 0,
        require_ops: args.require_ops,
        at_most: args.at_most,
        warnings: args.warnings.policy(),
        rules: std::mem::take(&mut console.rules),
        run_problems: args.run_problems,
        needs_some_model: args.is_of_run,
        are_one_file: args.are_one_file,
        typed_options: args.given.0,
        ..Pipeline::new(question)
    };
    let judge = Arc::new(Judge {
        pace,
        retries: rounds > 0,
        earlier,
        shard: args.shard,
        procedures: args.procedures,
        unwritten: (histories.len() > 1 || histories.iter().any(|path| path.is_dir())).then(Default::default),
        sources,
        abridges,
        quota: if abridges && is_only_text { Some(Quota::default()) } else { None },
        ..Judge::new(pipeline, args.limits.timeout, watchdog, renderers, args.results.certificates)
    });
    let worker = Arc::clone(&judge);
    let work: Work<Option<Judged>> = Arc::new(move |read| {
        let judged = worker.judge(read);
        worker.watchdog.meter().history_done();
        judged
    });
    let closing = args.shard.map(|shard| Closing {
        shard: shard.to_string(),
        results: 0,
        histories: 0,
        positions: Vec::new(),
        unknown: args.unknown,
        require_ops: args.require_ops,
        required,
        asked: Some(shard::asked(&judge.pipeline)),
        options: Some(judge.pipeline.typed_options.clone()),
        deny_warnings: judge.pipeline.warnings.denies,
        warnings: Vec::new(),
        tribunal: 1,
    });
    let mut report = Report {
        reports,
        tally: Tally::default(),
        files: SharedFiles::default(),
        progress,
        closing,
        histories: 0,
        waiting: Waiting::default(),
        checkpoint,
    };
    let mut warnings = Vec::new();
    let mut unnamed = Vec::from_iter(refused);
    let written = report.write(reading, &work, &mut output).and_then(|()| {
        report.judge_again(&judge, rounds, threads, &mut output)?;
        report.tally.interrupted |= judge.watchdog.interrupted();
        warnings = job_warnings(&judge, &folders, &mut unnamed);
        // A shard has only some histories of a file, so `merge` decides.
        if report.closing.is_none() {
            warnings.extend(report.files.warnings(&report.tally));
        }
        for warning in &mut warnings {
            warning.allowed = judge.pipeline.warnings.allowed.contains(&warning.name);
        }
        unnamed.extend(report.checkpoint.as_ref().and_then(Checkpoint::remark));
        if report.tally.fails
            && let Some(unwritten) = &judge.unwritten
        {
            let inputs = inputs::expand(histories, args.folders, &args.results.output);
            let timer = inputs::Timer::start(&judge.watchdog, args.limits.timeout);
            unnamed.extend(unwritten.advice(
                inputs,
                &judge.pipeline.reader.options().threads(threads),
                &timer,
            ));
        }
        report.reports.add_job_warnings(&undecided(&warnings, &judge.pipeline.warnings));
        report.reports.add_job_warnings(&unnamed);
        report.finish(&warnings, &judge.pipeline, &mut output)
    });
    match written {
        Ok(()) => {}
        Err(error) if error.kind() == ErrorKind::BrokenPipe => {
            report.tally.interrupted = true;
            report.checkpoint.as_mut().map_or(Ok(()), Checkpoint::write)?;
            return Ok(report.tally.exit(false));
        }
        Err(error) => return Err(error.into()),
    }
    let Report { tally, progress, .. } = report;
    output.finish()?;
    drop(progress);
    warnings.iter().for_each(|warning| console.warn(&warning.to_string()));
    unnamed.iter().for_each(|warning| console.warn(warning));
    Ok(tally.conclude(unknown_passes, is_printed, &mut |warning| console.warn(warning)))
}

/// The warnings about the folders of a job, once all their histories are checked. What cannot hide a
/// violation is added to the `remarks`.
fn job_warnings(judge: &Judge, folders: &Folders, remarks: &mut Vec<String>) -> Vec<Warning> {
    let folders = folders.lock().unwrap_or_else(PoisonError::into_inner);
    let skipped = folders.iter().flat_map(|folder| folder.skipped_histories());
    let mut warnings = Vec::from_iter(skipped.map(|remark| Warning::new(WarningKind::SkippedFiles, remark)));

    // Whoever names single files does not expect every entry to apply.
    if folders.is_empty() || judge.watchdog.interrupted() {
        return warnings;
    }
    let (Question::Models(usual) | Question::Profile { required: usual, .. }) = &judge.pipeline.question;
    for rule in judge.unmatched_rules() {
        let message =
            format!("the [[history]] entry {:?} matches no history, so it had no effect", rule.pattern);
        if rule.adds_requirement(usual) {
            warnings.push(Warning::new(WarningKind::UnmatchedEntry, message));
        } else {
            remarks.push(message);
        }
    }
    warnings
}

/// The report, as it is being written.
struct Report {
    reports: Reports,
    tally: Tally,
    files: SharedFiles,
    progress: Progress,
    /// For a shard: the closing object that is written at the end.
    closing: Option<Closing>,
    /// The number of histories in the input so far.
    histories: usize,
    /// The histories that will be checked again.
    waiting: Waiting,
    checkpoint: Option<Checkpoint>,
}

impl Report {
    fn write(
        &mut self,
        reading: Reading,
        work: &Work<Option<Judged>>,
        output: &mut Output<'_>,
    ) -> io::Result<()> {
        let report = std::cell::RefCell::new(self);
        in_order(reading, work, &mut |judged| report.borrow_mut().take(judged, output), &mut || {
            report.borrow_mut().idle();
        })
    }

    /// Called while the run waits for results.
    fn idle(&mut self) {
        self.checkpoint.iter_mut().for_each(Checkpoint::tick);
    }

    /// Takes the checked histories, in the order of the input.
    fn take(&mut self, judged: Vec<Option<Judged>>, output: &mut Output<'_>) -> io::Result<()> {
        let (first, mut done) = (self.histories, Vec::new());
        for (position, judged) in (first..).zip(judged) {
            self.histories += 1;
            match judged {
                Some(Judged { open: Some(open), .. }) => self.waiting.push(position, open),
                judged => done.extend(judged.map(|judged| (position, judged))),
            }
        }
        self.print(done, output)
    }

    /// Prints the results of histories, each with its place in the run.
    fn print(&mut self, judged: Vec<(usize, Judged)>, output: &mut Output<'_>) -> io::Result<()> {
        let (mut texts, mut files) = (String::new(), Vec::new());
        for (position, mut judged) in judged {
            if let Some(closing) = &mut self.closing {
                closing.place(
                    position,
                    judged.results.iter().filter(|piece| !matches!(piece, Piece::Further(..))).count(),
                );
            }
            if let Some(checkpoint) = &mut self.checkpoint {
                checkpoint.add(&mut judged);
            }
            if let Some(closing) = self.closing.as_ref().filter(|_| self.is_json()) {
                judged.results.iter_mut().for_each(|piece| closing.mark(piece));
            }
            self.tally.add(&judged.tally);
            self.files.add(&judged.name, &judged.tally);
            texts += &self.reports.add(judged.results);
            files.extend(judged.files);
        }
        self.progress.aside(|| output.print(&texts))?;
        self.go_on(output)?;
        files.iter().try_for_each(judged::CertificateFile::write)?;
        self.checkpoint.iter_mut().for_each(Checkpoint::tick);
        Ok(())
    }

    fn is_json(&self) -> bool {
        matches!(self.reports.renderer.format, ReportFormat::Json | ReportFormat::Jsonl)
    }

    /// Writes the text that follows all results. The `warnings` are those of the whole job.
    fn finish(
        &mut self,
        warnings: &[Warning],
        pipeline: &Pipeline,
        output: &mut Output<'_>,
    ) -> io::Result<()> {
        let model = pipeline.models("").first().copied().unwrap_or(Model::Linearizable);
        let mut pieces = match Denied::of(warnings, &pipeline.warnings, model, &mut self.tally) {
            Some(denied) => reports::for_each(&self.reports.renderers(), |renderer| denied.render(renderer)),
            None => Vec::new(),
        };

        if let Some(closing) = self.closing.take() {
            let closing = Closing { histories: self.histories, warnings: warnings.to_vec(), ..closing };
            self.tally.elsewhere = closing.positions.is_empty() && closing.histories > 0;
            if self.is_json() {
                // Every shard has the same warnings, so `merge` makes their result.
                pieces.retain(|piece| matches!(piece, Piece::Further(..)));
                pieces.push(Piece::Text(closing.to_json()));
            }
        }

        output.print(&self.reports.add(pieces))?;
        self.reports.finish(&self.tally, &mut |end| self.progress.aside(|| output.print(end)))?;
        self.go_on(output)?;
        self.checkpoint.as_mut().map_or(Ok(()), Checkpoint::write)
    }

    /// Ends the work if the reader of the output has left, and no other report needs the results.
    fn go_on(&self, output: &Output<'_>) -> io::Result<()> {
        if output.is_closed() && !self.reports.has_further() {
            return Err(ErrorKind::BrokenPipe.into());
        }
        Ok(())
    }
}
