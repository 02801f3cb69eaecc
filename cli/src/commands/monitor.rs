//! `tribunal monitor`: checks a history while it is recorded.

mod by_name;
mod lines;
mod tail;
mod trial;

use super::Failure;
use super::check::Judge;
use crate::args::{LimitArgs, OutputArgs, ReadArgs, UnknownArg, model_parser};
use crate::console::{Console, Output, Terminal};
use crate::inputs;
use crate::progress::Progress;
use crate::report::{Answer, Exit, Joiner, Look, Note, Outcome, Renderer, ReportFormat, Role, Tally};
use crate::units;
use crate::watchdog::{self, Watchdog};
use by_name::{ByName, Moment};
use clap::Args;
use lines::{Came, Lines};
use std::path::PathBuf;
use std::sync::Arc;
use std::time::{Duration, Instant};
use tail::Anew;
use trial::Trial;
use tribunal_checker::engine::Options;
use tribunal_checker::engine::online::Online;
use tribunal_checker::history::{History, OpId};
use tribunal_checker::model::Model;
use tribunal_formats::{EventOrder, Followed, Follower, FormatError, ReadOptions};
use tribunal_pipeline::{Pipeline, Question, unreadable};

/// How often we look at signals and limits while we wait.
const TICK: Duration = Duration::from_millis(50);

/// After this much silence, early events stop waiting for the missing ones.
const PATIENCE: Duration = Duration::from_secs(1);

// The arguments of `monitor`.
#[derive(Args, Debug)]
pub(crate) struct MonitorArgs {
    /// Events, one a line: `{"type":"invoke","process":0,"f":"write","value":1}`, later its `ok`, `fail` or `info` [default:
    /// standard input]
    #[arg(value_name = "FILE")]
    file: Option<PathBuf>,

    /// The model to check
    #[arg(short, long, value_name = "MODEL", default_value = "linearizable", value_parser = model_parser(), hide_possible_values = true)]
    model: Model,

    /// Wait for more at the end of FILE, as tail -F does
    #[arg(short, long, requires = "file")]
    follow: bool,

    /// Each value is written once to a key: then the models that go by program order report a violation at once, not at
    /// the end
    #[arg(long)]
    unique_values: bool,

    /// End when nothing has come for so long, such as 10s
    #[arg(long, value_name = "TIME", value_parser = units::duration)]
    idle: Option<Duration>,

    /// Go on with the next history of the stream after a violation
    #[arg(long)]
    keep_going: bool,

    /// What an unknown verdict means for the exit code: 3, or a warning
    #[arg(long, value_name = "MEANING", default_value = "fail")]
    unknown: UnknownArg,

    /// Exit with 4 if a history has fewer operations than this
    #[arg(long, value_name = "N", default_value_t = 0, hide_default_value = true)]
    require_ops: usize,

    #[command(flatten)]
    read: ReadArgs,

    #[command(flatten)]
    limits: LimitArgs,

    /// Form of the results
    #[arg(long, value_name = "FORM", default_value = "human", help_heading = "Output")]
    format: ReportFormat,

    #[command(flatten)]
    output: OutputArgs,
}

/// Runs `monitor`.
pub(super) fn run(args: &MonitorArgs, console: &mut Console<'_>) -> Result<Exit, Failure> {
    if args.read.reader().options().order == Some(EventOrder::Time) {
        let what = "events are checked as they come, not in the order of their time: for that, run check --order time";
        return Err(Failure::Usage(what.into()));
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
    let mut output = Output::open(&args.output, &mut *console.stdout)?;
    let look = Look::detect(output.terminal);
    let unknown_passes = args.unknown == UnknownArg::Warn;
    let renderer = Renderer { format: args.format, look, unknown_passes, quiet: false, walks: false };
    let pipeline = Pipeline {
        reader: args.read.reader(),
        require_ops: args.require_ops,
        rules: std::mem::take(&mut console.rules),
        ..Pipeline::new(Question::of_models(&[args.model]))
    };
    let judge = Judge::new(pipeline, args.limits.timeout, Arc::clone(&watchdog), vec![renderer], None);
    let options = args.read.reader().options();
    let name = name.unwrap_or("-".into());
    let mut monitor = Monitor {
        name: &name,
        options: &options,
        notes: Vec::new(),
        stderr: &mut *console.stderr,
        args,
        judge: &judge,
        watchdog: &watchdog,
        joiner: Joiner::new(renderer),
        tally: Tally::default(),
        progress,
        output: &mut output,
        follower: Follower::new(&name, &options, args.read.reader().initial).in_order().keeping(),
        trial: None,
        by_name: None,
        passing: false,
    };
    monitor.follow(&lines)?;
    let Monitor { tally, progress, mut joiner, .. } = monitor;
    output.print(&joiner.conclude(&tally))?;
    output.finish()?;
    drop(progress);
    Ok(tally.conclude(unknown_passes, &mut |warning| console.warn(warning)))
}

/// A stream being followed.
struct Monitor<'a, 'o> {
    name: &'a str,
    options: &'a ReadOptions,
    args: &'a MonitorArgs,
    judge: &'a Judge,
    watchdog: &'a Arc<Watchdog>,
    joiner: Joiner,
    tally: Tally,
    progress: Progress,
    output: &'a mut Output<'o>,
    stderr: &'a mut dyn Terminal,
    follower: Follower<'a>,
    /// Notes for the next result.
    notes: Vec<String>,
    /// The check of the current history. `None` before its first line and after its result is reported.
    trial: Option<Trial>,
    /// The check of the current history, if its calls go by name.
    by_name: Option<ByName>,
    /// The result of the history has been reported.
    passing: bool,
}

impl Monitor<'_, '_> {
    /// Follows to the end of the stream, or to the first violation.
    fn follow(&mut self, lines: &Lines) -> Result<(), Failure> {
        let mut last = Instant::now();
        loop {
            let came = lines.wait(TICK);
            match &came {
                Came::Lines(bytes, whole) => {
                    last = Instant::now();
                    for line in lines::split(bytes) {
                        if !self.line(line, *whole)? {
                            return Ok(());
                        }
                    }
                    if !lines.has_more() && !self.idle()? {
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
                    self.tell_error(Answer::Error {
                        message: why.clone(),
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

            if self.args.idle.is_some_and(|idle| last.elapsed() >= idle) {
                self.end()?;
                return Ok(());
            }
        }
    }

    /// Takes in a line. Returns false to stop.
    fn line(&mut self, line: &[u8], whole: bool) -> Result<bool, Failure> {
        let read =
            if self.passing { self.follower.pass(line, whole) } else { self.follower.line(line, whole) };
        Ok(self.hear(read)? && self.hear_held(false)?)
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
        match read {
            Err(error) => {
                self.tell_fault(&error)?;
                Ok(true)
            }
            Ok(Followed::Nothing) => self.check_kept(Moment::Line),
            Ok(Followed::History) => {
                let goes_on = self.conclude()?;
                (self.trial, self.passing) = (None, false);
                if let Err(error) = self.follower.begin() {
                    self.tell_fault(&error)?;
                }
                Ok(goes_on)
            }
            Ok(Followed::Call(op)) => self.event(op, false),
            Ok(Followed::Answer(op)) => self.event(op, true),
        }
    }

    fn event(&mut self, op: OpId, is_answer: bool) -> Result<bool, Failure> {
        if self.passing {
            return Ok(true);
        }
        if self.trial.is_none() {
            self.trial = Some(Trial::begin(self.judge, self.args, self.follower.name())?);
        }
        let Some(trial) = &mut self.trial else { return Ok(true) };
        let line = self.follower.line_number();
        trial.event(self.follower.stream(), op, is_answer, line);
        self.tell_if_decided()
    }

    /// Uses a pause in the stream. Returns false to stop.
    fn idle(&mut self) -> Result<bool, Failure> {
        if self.watchdog.interrupted() {
            if !self.check_kept(Moment::Signal)? {
                return Ok(false);
            }
            let trial = self.trial.take();
            let name = self.follower.name();
            let trial = match trial {
                Some(trial) => trial,
                None if self.passing => return Ok(false),
                None => Trial::begin(self.judge, self.args, name)?,
            };
            let outcome = trial.interrupted(self.follower.stream());
            self.tell(&outcome, None)?;
            return Ok(false);
        }
        if let Some(trial) = &mut self.trial {
            trial.idle(self.follower.stream());
        }
        Ok(self.check_kept(Moment::Pause)? && self.tell_if_decided()?)
    }

    /// Starts again at the beginning, because the file has new content. Returns false to stop.
    fn begin_anew(&mut self, what: Anew) -> Result<bool, Failure> {
        if what == Anew::Replaced {
            // Nothing is lost: the log goes on.
            let line = self.follower.line_number();
            self.notes.push(format!("behind line {line} the history went on in another file of that name"));
            return Ok(true);
        }
        // Lines may be missing, so what the file held before is a history of its own.
        let what = "was cut and written anew";
        self.warn(&format!("{} {what}: reading it from its new beginning", self.name));
        self.notes.push(format!("behind line {} the file {what}", self.follower.line_number()));
        let goes_on = self.hear_held(true)? && self.conclude()?;
        self.follower =
            Follower::new(self.name, self.options, self.args.read.reader().initial).in_order().keeping();
        (self.trial, self.passing) = (None, false);
        self.notes = vec![format!("the file {what}: this is what it held from then on")];
        Ok(goes_on)
    }

    /// Warns at once about a violation that only the end of the stream can prove.
    fn tell_doubt(&mut self) {
        if let Some(doubt) = self.trial.as_mut().and_then(Trial::new_doubt) {
            self.warn(&doubt);
        }
    }

    fn warn(&mut self, text: &str) {
        let warning = Look::detect(self.stderr.is_terminal()).paint(Role::Doubt, "warning");
        // If standard error fails too, there is no way to report it.
        let _ = self.progress.aside(|| writeln!(self.stderr, "{warning}: {text}"));
    }

    /// Reports a result that is known before the end. Returns false to stop.
    fn tell_if_decided(&mut self) -> Result<bool, Failure> {
        let Some(trial) = self.trial.take_if(|trial| trial.is_decided()) else { return Ok(true) };
        let mut notes = std::mem::take(&mut self.notes);
        notes.extend(self.follower.notes());
        let (mut outcome, mut history) = trial.result(self.judge, self.follower.stream(), notes);
        if let Some(error) = self.follower.disorder().filter(|_| outcome.is_telling()) {
            outcome = trial::refused(outcome, &error);
            history = None;
        } else if matches!(outcome.answer, Answer::Violated(_)) && self.follower.is_timed() {
            // Nobody knows whether the log of an earlier client follows.
            outcome.notes.push(Note::Info("events were taken in the order in which they came: check orders whole histories by their times".into()));
        }
        let violated = matches!(outcome.answer, Answer::Violated(_));
        self.tell(&outcome, history.as_deref())?;
        Ok(!violated || self.args.keep_going)
    }

    /// Ends a complete history. Returns false to stop.
    fn conclude(&mut self) -> Result<bool, Failure> {
        let Some(trial) = &mut self.trial else { return self.check_kept(Moment::End) };
        trial.finish(self.follower.stream());
        self.tell_if_decided()
    }

    /// Checks a history whose calls go by name, if a check is due. Returns false to stop.
    fn check_kept(&mut self, moment: Moment) -> Result<bool, Failure> {
        if self.passing || self.follower.kept().is_none() {
            return Ok(true);
        }
        let kept = self.by_name.get_or_insert_with(|| ByName::begin(self.judge, self.args.model));
        let Some((mut outcome, history)) = kept.check(self.judge, &self.follower, moment) else {
            return Ok(true);
        };
        outcome
            .notes
            .extend(self.notes.drain(..).chain(self.follower.notes()).map(|note| Note::of_text(&note)));
        self.tell(&outcome, history.as_ref())?;
        Ok(!matches!(outcome.answer, Answer::Violated(_)) || self.args.keep_going)
    }

    /// The stream has ended.
    fn end(&mut self) -> Result<(), Failure> {
        if !self.hear_held(true)? {
            return Ok(());
        }
        if self.trial.is_none() && !self.passing && self.follower.kept().is_none() {
            self.trial = Some(Trial::begin(self.judge, self.args, self.follower.name())?);
        }
        self.conclude().map(drop)
    }

    fn tell_fault(&mut self, error: &FormatError) -> Result<(), Failure> {
        self.tell_error(unreadable(error))
    }

    fn tell_error(&mut self, answer: Answer) -> Result<(), Failure> {
        let name = self.follower.name();
        let outcome = Outcome::new(&name, self.args.model, self.judge.pipeline.reader.spec(), answer);
        self.trial = None;
        self.tell(&outcome, None)
    }

    /// Prints a result at once.
    fn tell(&mut self, outcome: &Outcome, history: Option<&History>) -> Result<(), Failure> {
        (self.passing, self.by_name) = (true, None);
        let report = self.judge.pipeline.conclude(vec![outcome.clone()], history.cloned());
        self.tally.add(&report.tally);
        let pieces = self.judge.render(&report);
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
