//! `tribunal monitor`: checks a history while it is recorded.
//!
//! The online checker ([`trial`]) reads each line by itself, and `check` reads all lines together. So as long as the lines are kept, the
//! online checker only says when to look, and the result is the pipeline's ([`kept`]). It reports by itself only at a limit, or
//! beyond the [`bound`], where the two have read the first lines alike.

mod bound;
mod buffer;
mod claim;
mod kept;
mod lines;
mod seams;
mod tail;
mod trial;

use super::Failure;
use super::check::Judge;
use crate::args::{LimitArgs, OutputArgs, ReadArgs, UnknownArg, WarningArgs, model_parser};
use crate::console::{Console, Log, Output};
use crate::inputs;
use crate::progress::Progress;
use crate::report::{
    CheckResult, CheckStatus, Exit, Joiner, Look, Note, ProfileView, Renderer, ReportFormat, Tally,
    VerdictKind,
};
use crate::units;
use crate::watchdog::{self, Watchdog};
use bound::Bound;
use claim::Claim;
use clap::Args;
use kept::{Kept, Setting};
use lines::{Came, Lines};
use seams::Seams;
use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::{Duration, Instant};
use tail::Anew;
use trial::Trial;
use tribunal_checker::engine::Options;
use tribunal_checker::engine::stream::Online;
use tribunal_checker::history::OpId;
use tribunal_checker::limits::Stop;
use tribunal_checker::model::Model;
use tribunal_formats::{EventOrder, Followed, Follower, FormatError, Transcript};
use tribunal_pipeline::{HistoryReport, Pipeline, Question, conclusion, unreadable};

/// How often we look at signals and limits while we wait.
const TICK: Duration = Duration::from_millis(50);

/// After this much silence, early events stop waiting for the missing ones.
const PATIENCE: Duration = Duration::from_secs(1);

// The arguments of `monitor`.
#[derive(Args, Debug)]
pub(crate) struct MonitorArgs {
    /// A file with one invocation or response on each line [default: standard input]
    #[arg(value_name = "FILE")]
    file: Option<PathBuf>,

    /// The model to check
    #[arg(short, long, value_name = "MODEL", default_value = "linearizable", value_parser = model_parser(), hide_possible_values = true)]
    model: Model,

    /// Wait for more at the end of FILE, as tail -F does
    #[arg(short, long, requires = "file")]
    follow: bool,

    /// Promise that no value is written twice to a key, so that models without real time can report a violation at once
    #[arg(long)]
    unique_values: bool,

    /// Stop after this long without input, such as 10s
    #[arg(long, value_name = "TIME", value_parser = units::duration)]
    idle: Option<Duration>,

    /// Go on with the next history of the stream after a violation
    #[arg(long)]
    keep_going: bool,

    /// Whether an unknown verdict fails the run
    #[arg(long, value_name = "MEANING", default_value = "fail")]
    unknown: UnknownArg,

    /// Exit with 4 if a history has fewer operations than this
    #[arg(long, value_name = "N", default_value_t = 0, hide_default_value = true)]
    require_ops: usize,

    #[command(flatten)]
    warnings: WarningArgs,

    #[command(flatten)]
    read: ReadArgs,

    #[command(flatten)]
    limits: LimitArgs,

    /// The format of the results [default: human]
    ///
    /// With --output, the extension of that file chooses the default.
    #[arg(long, value_name = "FORM", help_heading = "Output")]
    format: Option<ReportFormat>,

    #[command(flatten)]
    output: OutputArgs,
}

/// Runs `monitor`.
pub(super) fn run(args: &MonitorArgs, console: &mut Console<'_>) -> Result<Exit, Failure> {
    if args.read.reader().options().order == Some(EventOrder::Time) {
        let what = "events are checked as they come, not in the order of their time: for that, run check --order time";
        return Err(Failure::Usage(what.into()));
    }
    let reader = args.read.reader();
    if let Some(name) =
        reader.clock_error.map(|_| "--clock-error").or(reader.options().entry_for_whole_history())
    {
        return Err(Failure::Usage(format!("`{name}` needs the whole history: run check")));
    }
    // Report a model that cannot check streams before anything is read.
    Online::new(args.model, &Options::default()).map_err(|error| Failure::Usage(error.to_string()))?;
    inputs::spare(args.file.as_slice(), &args.output)?;
    let name = args.file.as_ref().filter(|file| file.as_os_str() != "-").map(|file| file.to_string_lossy());
    let lines = match &name {
        None => Lines::of_stream(console.take_stdin()),
        Some(_) => Lines::of_file(args.file.as_deref().unwrap_or("-".as_ref()), args.follow),
    }
    .map_err(Failure::Usage)?;
    let watchdog = console.watch_over(args.limits.memory, watchdog::SOON);
    let progress = console.progress(&[], &args.output);
    let mut output = Output::open(&args.output, console)?;
    let look = Look::detect(output.terminal);
    let unknown_passes = args.unknown == UnknownArg::Warn;
    let format = args.output.report_format(args.format);
    let renderer =
        Renderer { format, look, unknown_passes, quiet: false, walks: false, profiles: ProfileView::Brief };
    let pipeline = Pipeline {
        reader: args.read.reader(),
        ends_at_violation: true,
        warnings: args.warnings.policy(),
        require_ops: args.require_ops,
        rules: std::mem::take(&mut console.rules),
        ..Pipeline::new(Question::of_models(&[args.model]))
    };
    let judge = Judge::new(pipeline, args.limits.timeout, Arc::clone(&watchdog), vec![renderer], None);
    let options = args.read.reader().options();
    let name = name.unwrap_or("-".into());
    let setting = Setting { input: &name, options: &options, judge: &judge, model: args.model };
    let scratch = AtomicBool::new(false);
    let mut monitor = Monitor {
        setting,
        scratch: &scratch,
        is_complete: !args.follow && args.file.as_ref().is_some_and(|file| file.is_file()),
        seams: Seams::default(),
        stderr: console.stderr.clone(),
        args,
        watchdog: &watchdog,
        joiner: Joiner::new(renderer),
        tally: Tally::default(),
        progress,
        output: &mut output,
        follower: follower(setting, &scratch),
        trial: None,
        kept: None,
        bound: Bound::default(),
        passing: false,
    };
    monitor.follow(&lines)?;
    let Monitor { mut tally, progress, mut joiner, .. } = monitor;
    tally.interrupted |= watchdog.interrupted();
    joiner.add_job_warnings(&console.stderr.warnings());
    output.print(&joiner.conclude(&tally))?;
    output.finish()?;
    drop(progress);
    let is_printed = args.output.prints(format);
    Ok(tally.conclude(unknown_passes, is_printed, &mut |warning| console.warn(warning)))
}

fn follower<'a>(setting: Setting<'a>, scratch: &'a AtomicBool) -> Follower<'a> {
    let initial = setting.judge.pipeline.reader.initial.clone();
    Follower::new(setting.input, setting.options, initial).in_order().transcribing(scratch)
}

/// A stream being followed.
struct Monitor<'a, 'o> {
    setting: Setting<'a>,
    scratch: &'a AtomicBool,
    /// The input is a file whose lines are all there.
    is_complete: bool,
    args: &'a MonitorArgs,
    watchdog: &'a Arc<Watchdog>,
    joiner: Joiner,
    tally: Tally,
    progress: Progress,
    output: &'a mut Output<'o>,
    stderr: Log<'o>,
    follower: Follower<'a>,
    seams: Seams,
    /// The online check of the current history, from its first event on.
    trial: Option<Trial>,
    /// The check of its kept lines, which replaces the online check.
    kept: Option<Kept<'a>>,
    bound: Bound,
    /// The result of the history has been reported.
    passing: bool,
}

impl<'a> Monitor<'a, '_> {
    /// Follows to the end of the stream, or to the first violation.
    fn follow(&mut self, lines: &Lines) -> Result<(), Failure> {
        let mut last = Instant::now();
        loop {
            let came = lines.wait(TICK);
            match &came {
                Came::Lines(bytes, whole) => {
                    last = Instant::now();
                    if !self.lines(bytes, *whole)? {
                        return Ok(());
                    }
                    let goes_on = if lines.has_more() { self.check_kept_if_due()? } else { self.idle()? };
                    if !goes_on {
                        return Ok(());
                    }
                }
                Came::Nothing => {
                    let goes_on = last.elapsed() < PATIENCE || self.hear_held(true)?;
                    if !goes_on || !self.idle()? {
                        return Ok(());
                    }
                    self.tell_doubt();
                }
                Came::Anew(what) => {
                    last = Instant::now();
                    if !self.begin_anew(*what)? {
                        return Ok(());
                    }
                }
                Came::Failed(why) => {
                    if !self.catch_up()? || !self.check_kept()? {
                        return Ok(());
                    }
                    self.tell_error(&CheckStatus::Error {
                        message: why.into(),
                        line: self.follower.line_number(),
                        column: 0,
                    })?;
                    return Ok(());
                }
                Came::End => {
                    self.end()?;
                    return Ok(());
                }
            }

            // A stream may never end, and nobody reads its results any more.
            if self.output.is_closed() && !self.is_complete {
                self.tally.interrupted = true;
                return Ok(());
            }
            if self.args.idle.is_some_and(|idle| last.elapsed() >= idle) {
                self.end()?;
                return Ok(());
            }
        }
    }

    /// Takes in some lines. Returns false to stop.
    fn lines(&mut self, mut bytes: &[u8], whole: bool) -> Result<bool, Failure> {
        while !bytes.is_empty() {
            let (length, read) = self.read_line(bytes, whole);
            if !self.line(read)? {
                return Ok(false);
            }
            bytes = bytes.get(length..).unwrap_or_default();
        }
        Ok(true)
    }

    /// Reads the line at the start of `bytes`. Also returns its length with a line feed.
    fn read_line(&mut self, bytes: &[u8], whole: bool) -> (usize, Result<Followed, FormatError>) {
        if let Some((length, followed)) = self.follower.plain_line(bytes) {
            return (length, Ok(followed));
        }

        let line = lines::split(bytes).next().unwrap_or_default();
        let read =
            if self.passing { self.follower.pass(line, whole) } else { self.follower.line(line, whole) };
        (line.len() + 1, read)
    }

    /// Acts on a line. Returns false to stop.
    fn line(&mut self, read: Result<Followed, FormatError>) -> Result<bool, Failure> {
        let goes_on = self.hear(read)? && self.hear_held(false)?;
        if !goes_on || !self.has_reached_bound() {
            return Ok(goes_on);
        }

        let goes_on = self.catch_up()?;
        self.review_lines();
        Ok(goes_on)
    }

    fn has_reached_bound(&self) -> bool {
        let is_long = self.follower.transcript().is_some_and(|lines| lines.size() > self.bound.size());
        is_long && !self.passing && self.kept.is_none()
    }

    /// Finds a violation that the events so far have proved, before the lines or the online check are given up. Returns false to stop.
    fn catch_up(&mut self) -> Result<bool, Failure> {
        if let Some(trial) = &mut self.trial {
            trial.catch_up(self.follower.stream());
        }
        self.tell_if_decided()
    }

    /// Decides what becomes of lines that have reached their bound.
    fn review_lines(&mut self) {
        let Some(transcript) = self.follower.transcript().filter(|_| self.has_reached_bound()) else {
            return;
        };

        let read = self.setting.read(transcript, transcript.count());
        if !self.bound.review(&mut self.follower, &read, &self.setting.judge.pipeline.reader, self.args.model)
        {
            self.go_by_lines();
        }
    }

    /// Ends the online check of this history. Only its kept lines count from now on.
    fn go_by_lines(&mut self) -> &mut Kept<'a> {
        self.follower.skim();
        self.kept.get_or_insert_with(|| {
            let begin = self.trial.take().map_or_else(Instant::now, |trial| trial.begin);
            Kept::new(self.setting, self.follower.name(), begin)
        })
    }

    /// Whether the history has no result yet, and all its lines are kept.
    fn has_lines(&self) -> bool {
        !self.passing && self.follower.transcript().is_some()
    }

    /// Takes in the held-back lines whose turn has come, or all of them. Returns false to stop.
    fn hear_held(&mut self, all: bool) -> Result<bool, Failure> {
        while let Some(read) = self.follower.due(all, self.passing) {
            if !self.hear(read)? {
                return Ok(false);
            }
        }
        Ok(true)
    }

    fn hear(&mut self, read: Result<Followed, FormatError>) -> Result<bool, Failure> {
        if read.is_err() && self.trial.is_some() {
            let goes_on = self.catch_up()?;
            if self.passing {
                return Ok(goes_on);
            }
            // The line of the error is not among those that were checked.
            if let Some(claim) = self.kept.as_mut().and_then(|kept| kept.claim.as_mut()) {
                claim.lines -= 1;
            }
        }

        match read {
            // An error before the first line is about the options.
            Err(error) if self.has_lines() && self.follower.line_number() > 0 => {
                let is_foreign = self.kept.is_none() && self.trial.is_none() && kept::is_malformed(&error);
                let may_be_no_event = is_foreign || self.follower.met_operation();
                let kept = self.go_by_lines();
                if may_be_no_event {
                    kept.refusal.get_or_insert(error);
                }
                Ok(true)
            }
            Err(error) => {
                self.tell_fault(&error)?;
                Ok(true)
            }
            Ok(Followed::Nothing) => {
                // The follower does not skim here, so that it still refuses whole operations.
                if self.has_lines() && self.kept.is_none() && self.follower.needs_all_lines() {
                    self.kept = Some(Kept::new(self.setting, self.follower.name(), Instant::now()));
                }
                Ok(true)
            }
            Ok(Followed::History) => {
                let is_blank = self.follower.transcript().is_some_and(Transcript::is_blank);
                let goes_on = is_blank || self.conclude()?;
                self.seams.add_header();
                self.reset();
                if let Err(error) = self.follower.begin() {
                    self.tell_fault(&error)?;
                }
                Ok(goes_on)
            }
            Ok(Followed::Call(op)) => self.event(op, false),
            Ok(Followed::Answer(op)) => self.event(op, true),
        }
    }

    /// Prepares for the next history.
    fn reset(&mut self) {
        (self.trial, self.kept, self.passing) = (None, None, false);
        self.bound = Bound::default();
    }

    fn event(&mut self, op: OpId, is_answer: bool) -> Result<bool, Failure> {
        if self.passing {
            return Ok(true);
        }
        if self.trial.is_none() {
            self.trial = Some(Trial::begin(self.setting.judge, self.args, self.follower.name())?);
        }
        let Some(trial) = &mut self.trial else { return Ok(true) };

        // A violation that waits for the end may be older than all operations that are left then.
        if !is_answer && trial.is_full(self.follower.stream()) && !self.args.model.needs_times() {
            self.follower.review_results();
        }

        let line = self.follower.line_number();
        trial.event(self.follower.stream(), op, is_answer, line);
        if trial.is_decided() { self.tell_if_decided() } else { Ok(true) }
    }

    /// Uses a pause in the stream. Returns false to stop.
    fn idle(&mut self) -> Result<bool, Failure> {
        if self.watchdog.interrupted() {
            self.interrupt()?;
            return Ok(false);
        }
        if let Some(trial) = &mut self.trial {
            trial.idle(self.follower.stream());
        }
        Ok(self.tell_if_decided()? && self.check_kept_if_due()?)
    }

    /// Reports what is known when a signal ends the program.
    fn interrupt(&mut self) -> Result<(), Failure> {
        if self.kept.as_ref().is_some_and(|kept| kept.claim.is_some()) {
            self.check_kept()?;
        }
        if self.passing {
            return Ok(());
        }
        if let Some(kept) = &self.kept {
            return self.tell(kept.stopped(Stop::Interrupted)).map(drop);
        }

        let judge = self.setting.judge;
        let trial = match self.trial.take() {
            Some(trial) => trial,
            None => Trial::begin(judge, self.args, self.follower.name())?,
        };
        let result = trial.interrupted(self.follower.stream());
        self.tell(vec![judge.pipeline.conclude(vec![result], None)]).map(drop)
    }

    /// Acts on a rotation or a truncation of the file. Returns false to stop.
    fn begin_anew(&mut self, what: Anew) -> Result<bool, Failure> {
        // What the lines before a gap prove must be reported before the gap counts.
        if what != Anew::Replaced && (!self.catch_up()? || !self.check_kept()?) {
            return Ok(false);
        }

        let line = self.follower.line_number();
        match what {
            Anew::Replaced => self.seams.add_rotation(line),
            Anew::Gap(gap) => {
                if let Some(warning) = self.seams.add_gap(gap, line) {
                    self.warn(&format!("{}: {warning}", self.setting.input));
                }
            }
            Anew::Cut => return self.begin_new_run(),
        }
        Ok(true)
    }

    /// Ends the history, and begins another with what the file holds now. Returns false to stop.
    fn begin_new_run(&mut self) -> Result<bool, Failure> {
        let input = self.setting.input;
        self.warn(&format!("{input} was cut and written anew: reading it from its new beginning"));
        self.seams.end_at_cut(self.follower.line_number());
        // Even a history without operations gets a result, because all of them may be lost.
        let goes_on = self.hear_held(true)? && self.conclude()?;
        self.follower = follower(self.setting, self.scratch);
        self.reset();
        self.seams = Seams::after_cut();
        Ok(goes_on)
    }

    /// Warns at once about a violation or an error that only the end of the stream can prove.
    fn tell_doubt(&mut self) {
        let of_trial = self.trial.as_mut().and_then(Trial::new_doubt);
        if let Some(doubt) = of_trial.or_else(|| self.kept.as_mut()?.new_doubt()) {
            self.warn(&doubt);
        }
    }

    fn warn(&mut self, text: &str) {
        self.progress.aside(|| self.stderr.warn(text));
    }

    /// Acts on the result of the online check, if it has one. Returns false to stop.
    fn tell_if_decided(&mut self) -> Result<bool, Failure> {
        let Some(trial) = self.trial.as_ref().filter(|trial| trial.is_decided()) else { return Ok(true) };
        let result = trial.result(self.follower.stream());

        match (self.follower.transcript().map(Transcript::count), result.status.kind()) {
            (None, _) => return self.tell_online(result),
            (_, VerdictKind::Unknown) if trial.is_stopped() => return self.tell_online(result),
            (_, VerdictKind::Unknown | VerdictKind::Error) => _ = self.go_by_lines(),
            (Some(lines), _) => {
                let stream = self.follower.stream().clone();
                self.go_by_lines().claim = Some(Claim { result, lines, stream });
            }
        }
        Ok(true)
    }

    /// Reports a result that the pipeline cannot find again. Returns false to stop.
    fn tell_online(&mut self, mut result: CheckResult) -> Result<bool, Failure> {
        let judge = self.setting.judge;
        let disorder = self.follower.disorder().filter(|_| result.is_telling());
        let mut objection = disorder
            .map(|error| unreadable(&error))
            .or_else(|| self.bound.objection(&mut self.follower, &result));

        match bound::absent_results(&self.follower, &result, &judge.pipeline.reader) {
            Ok(warning) => result.notes.extend(warning),
            Err(status) => objection = objection.or(Some(status)),
        }

        let mut history = None;
        if let Some(status) = objection {
            result =
                CheckResult { status, vacuous: false, hardly_tested: false, notes: Vec::new(), ..result };
        } else if result.status.kind() == VerdictKind::Violated {
            history = self.trial.as_ref().and_then(|trial| trial.add_evidence(judge, &mut result));
            result.notes.extend(self.follower.is_timed().then(|| Note::info(kept::AS_THEY_CAME)));
        } else if result.status.kind() == VerdictKind::Error {
            self.tell_doubt();
        }
        if let Some(trial) = &self.trial {
            trial.add_notes(self.follower.stream(), &mut result);
        }
        result.notes.extend(self.follower.notes().iter().map(Note::from));

        let recorded = self.follower.stream().lend(conclusion::read);
        self.tell(vec![judge.pipeline.conclude_with(vec![result], history, recorded)])
    }

    /// Ends a complete history. Returns false to stop.
    fn conclude(&mut self) -> Result<bool, Failure> {
        if let Some(trial) = &mut self.trial {
            trial.finish(self.follower.stream());
        }
        let goes_on = self.tell_if_decided()?;
        if !self.has_lines() {
            return Ok(goes_on);
        }

        self.go_by_lines();
        let reports =
            self.kept.as_mut().zip(self.follower.transcript()).map(|(kept, lines)| kept.finish(lines));
        self.tell(reports.unwrap_or_default())
    }

    /// Checks the kept lines, unless it is better to wait for more. Returns false to stop.
    fn check_kept_if_due(&mut self) -> Result<bool, Failure> {
        // The result of a short file must not depend on how fast it is read.
        let may_end_soon =
            self.is_complete && self.follower.transcript().is_some_and(|lines| lines.size() <= bound::KEPT);
        if may_end_soon || !self.kept.as_ref().is_some_and(Kept::is_due) {
            return Ok(true);
        }
        self.check_kept()
    }

    /// Checks the kept lines of a history that goes on. Returns false to stop.
    fn check_kept(&mut self) -> Result<bool, Failure> {
        let reports =
            self.kept.as_mut().zip(self.follower.transcript()).and_then(|(kept, lines)| kept.check(lines));
        reports.map_or(Ok(true), |reports| self.tell(reports))
    }

    /// The stream has ended.
    fn end(&mut self) -> Result<(), Failure> {
        if self.hear_held(true)? {
            self.conclude()?;
        }
        Ok(())
    }

    fn tell_fault(&mut self, error: &FormatError) -> Result<(), Failure> {
        self.tell_error(&unreadable(error))
    }

    fn tell_error(&mut self, status: &CheckStatus) -> Result<(), Failure> {
        // The lines that could not be read may explain a violation, but it must not go unmentioned.
        self.tell_doubt();

        let report = self.setting.judge.pipeline.without_history(&self.follower.name(), status);
        self.tell(vec![report]).map(drop)
    }

    /// Ends the current history with these reports. Returns false to stop.
    fn tell(&mut self, reports: Vec<HistoryReport>) -> Result<bool, Failure> {
        (self.trial, self.kept, self.passing) = (None, None, true);
        self.follower.skim();

        let mut reports = std::mem::take(&mut self.seams).qualify(reports, &self.setting.judge.pipeline);
        reports.iter().try_for_each(|report| self.print(report))?;

        // A known violation does not fail the job, so to stop there would pass the histories behind it unchecked.
        let fails =
            kept::find(&mut reports, VerdictKind::Violated).is_some_and(|result| result.known.is_none());
        Ok(!fails || self.args.keep_going)
    }

    /// Prints a report at once.
    fn print(&mut self, report: &HistoryReport) -> Result<(), Failure> {
        self.tally.add(&report.tally);
        let pieces = self.setting.judge.render(report);
        let text: String = pieces.into_iter().map(|piece| self.joiner.piece(piece)).collect();
        self.progress.aside(|| self.output.print(&text))?;
        // A user who follows the file sees the result now, not at the end of the stream.
        if !text.is_empty() {
            self.output.publish()?;
        }
        self.progress.history_done();
        Ok(())
    }
}
