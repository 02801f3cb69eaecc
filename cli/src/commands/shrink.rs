//! `tribunal shrink`: the smallest part of a history that still violates a model.

mod exports;

use super::check::Judge;
use super::{Failure, caught};
use crate::args::{LimitArgs, OutputArgs, ReadArgs, format_parser, model_parser};
use crate::console::ownership::Purpose;
use crate::console::{Console, Output, file};
use crate::inputs::{self, Input};
use crate::report::{CheckResult, CheckStatus, Exit, Explanation, Look, Tally, count, overruled, picture};
use crate::text::{clean, clean_lines};
use crate::watchdog::{self, Watchdog};
use clap::Args;
use exports::{Export, Exports};
use std::io::Write;
use std::ops::ControlFlow;
use std::path::PathBuf;
use std::sync::Arc;
use tribunal_checker::advice::Message;
use tribunal_checker::certificate::Refutation;
use tribunal_checker::engine::{Options, violates};
use tribunal_checker::history::{History, OpId};
use tribunal_checker::model::Model;
use tribunal_checker::shrink::Shrunk;
use tribunal_checker::spec::{SpecKind, infer};
use tribunal_formats::{Format, ReadOptions, Recording, WriteError, read_bytes, write};
use tribunal_pipeline::{Case, Detail, Pipeline, Question, Supervisor, Violation, clocked};
use tribunal_report::error_lines;

// The arguments of `shrink`.
#[derive(Args, Debug)]
pub(crate) struct ShrinkArgs {
    /// The history: a file, a folder, `-` for standard input; of several histories, each is shrunk
    #[arg(value_name = "HISTORY")]
    history: PathBuf,

    /// The model that it violates
    #[arg(
        short, long, value_name = "MODEL", default_value = "linearizable", value_parser = model_parser(), hide_possible_values = true
    )]
    model: Model,

    #[command(flatten)]
    read: ReadArgs,

    #[command(flatten)]
    folders: inputs::FolderArgs,

    #[command(flatten)]
    limits: LimitArgs,

    /// Format to write [default: hist where it can hold the result, else jsonl]
    ///
    /// With --output, the extension of that file chooses the default.
    #[arg(long, value_name = "FORMAT", help_heading = "Output", value_parser = format_parser(Format::can_write))]
    format: Option<Format>,

    /// Also export the first violation: `dot=FILE` for Graphviz, `svg=FILE` for its diagram, or `trace=FILE` for the whole
    /// history in Perfetto
    #[arg(long = "export", value_name = "WHAT=FILE", help_heading = "Output", value_parser = Export::parse)]
    exports: Vec<Export>,

    #[command(flatten)]
    output: OutputArgs,
}

/// Runs `shrink`. The findings go to standard error, and the part itself goes to the output.
pub(super) fn run(args: &ShrinkArgs, console: &mut Console<'_>) -> Result<Exit, Failure> {
    let own = std::slice::from_ref(&args.history);
    inputs::spare_below(own, args.folders, &args.output)?;
    for export in &args.exports {
        inputs::spare_below(
            own,
            args.folders,
            &OutputArgs { output: Some(export.path().to_owned()), beside: None },
        )?;
        file::check_report(export.path())?;
    }
    let stdin = console.take_input();
    let watchdog = console.watch_over(args.limits.memory, watchdog::SOON);
    let progress = console.progress_below(own, args.folders, &args.output);
    let lines = if args.history.is_file() {
        Arc::new(tribunal_formats::Lines::of_file(args.history.clone()))
    } else {
        Arc::clone(&stdin.lines)
    };
    let mut output = Output::open_for(Purpose::History, &args.output, console)?;
    let look = Look::detect(console.stderr.is_terminal());
    // The explanation is about the shrunk part, so it comes later.
    let pipeline = Pipeline {
        reader: args.read.reader(),
        detail: Detail::Verdicts,
        counts_anomalies: false,
        ..Pipeline::new(Question::of_models(&[args.model]))
    };
    let mut session = Session {
        args,
        judge: &Judge::new(pipeline, args.limits.timeout, Arc::clone(&watchdog), Vec::new(), None),
        lines,
        watchdog,
        look,
        tally: Tally::default(),
        remarks: String::new(),
        exports: Exports::new(&args.exports),
        has_written: false,
    };
    let mut failed = None;
    let options = args.read.reader().options().threads(args.limits.threads());
    let read: Vec<Input> = inputs::expand(own, args.folders.with(&args.read), &args.output).collect();
    let watchdog = Arc::clone(&session.watchdog);
    let (folders, unread) =
        inputs::read_within(&read, stdin, &options, (&watchdog, args.limits.timeout), &mut |recording| {
            let told = match recording {
                Ok(recording) => session.part(recording, &mut output),
                Err(error) => {
                    session.error(error.placed_message());
                    Ok(())
                }
            };
            match told {
                Ok(()) => ControlFlow::Continue(()),
                Err(error) => {
                    failed = Some(error);
                    ControlFlow::Break(())
                }
            }
        });
    drop(progress);
    failed.map_or(Ok(()), Err)?;
    for (name, stop) in unread {
        session.tally.totals.unknown += 1;
        session.say(&name, &format!("{}: UNKNOWN: {stop}; it was not read to its end", args.model));
    }
    let Session { tally, remarks, exports, has_written, .. } = session;

    // An error or a limit must not leave an empty file in place of the old one.
    if has_written || tally.totals.errors + tally.totals.unknown == 0 {
        output.finish()?;
    }

    console.stderr.print(&remarks);
    for remark in folders.iter().chain(&exports.warning()) {
        console.warn(remark);
    }
    Ok(tally.exit(false))
}

/// One run.
struct Session<'a> {
    args: &'a ShrinkArgs,
    judge: &'a Judge,
    watchdog: Arc<Watchdog>,
    lines: Arc<tribunal_formats::Lines>,
    look: Look,
    tally: Tally,
    /// What goes to standard error.
    remarks: String,
    exports: Exports<'a>,
    /// Whether the output has a part.
    has_written: bool,
}

impl Session<'_> {
    fn error(&mut self, message: impl Into<Message>) {
        self.tally.totals.errors += 1;
        self.say("error", &error_lines(&message.into()));
    }

    fn say(&mut self, name: &str, message: &str) {
        self.remarks.push_str(&format!("{}: {}\n", clean(name), clean_lines(message)));
    }

    /// Shrinks one history. An error affects only this history.
    fn part(&mut self, recording: Recording, output: &mut Output<'_>) -> Result<(), Failure> {
        let name = recording.name.clone();
        caught(|| self.recording(recording, output)).unwrap_or_else(|fault| {
            self.error(format!("{name}: {fault}"));
            Ok(())
        })
    }

    /// Checks a history, and shrinks it if it is violated.
    fn recording(&mut self, recording: Recording, output: &mut Output<'_>) -> Result<(), Failure> {
        let Recording { name, history, notes, .. } = recording;
        let pipeline = &self.judge.pipeline;
        let history = match history {
            Ok(history) => pipeline.reader.adapt(history),
            Err(error) => {
                self.error(error.placed_message());
                return Ok(());
            }
        };

        let supervisor = &self.judge.supervisor(&name, Some(self.args.limits.threads()));
        let results = pipeline.results(Case { name: &name, history: &history, notes: &notes, supervisor });
        let report = pipeline.conclude(results, Some(history.clone()));
        let result = &report.results[0];
        if let CheckStatus::Violated(Refutation::Promise { .. }) = result.status {
            self.error(format!(
                "{name}: a violated invariant is not shrunk; `tribunal check` shows the few events that break it"
            ));
            return Ok(());
        }
        self.tally.add(&report.tally);
        self.describe(result);

        let history = tribunal_pipeline::as_checked(&history, result.spec);
        let history = clocked(&history, result.checked_model(), result.settle);
        match result.status {
            CheckStatus::Violated(_) => self.shrink(&history, result, supervisor, output),
            CheckStatus::Consistent(_) | CheckStatus::Inapplicable { .. } => {
                Ok(self.exports.write(&history, None, &name)?)
            }
            CheckStatus::Unknown { .. } | CheckStatus::Error { .. } => Ok(()),
        }
    }

    /// Says all about a result but its violation.
    fn describe(&mut self, result: &CheckResult) {
        let CheckResult { history: name, model, .. } = result;
        let overruled = overruled(result);
        if let Some(status) = &overruled {
            self.say(name, &format!("{model}: {status}"));
        }

        match &result.status {
            CheckStatus::Violated(_) => {}
            CheckStatus::Consistent(_) | CheckStatus::Inapplicable { .. } if overruled.is_some() => {}
            CheckStatus::Consistent(_) => {
                self.say(name, &format!("{model}: consistent: there is nothing to shrink"));
            }
            CheckStatus::Inapplicable { message, .. } => {
                self.say(name, &format!("{model}: {message}: there is nothing to shrink"));
            }
            CheckStatus::Unknown { reason, progress } => {
                self.say(name, &format!("{model}: UNKNOWN: {reason}; {progress}"));
            }
            CheckStatus::Error { message, line: 0, .. } => {
                self.say("error", &format!("{name}: {}", error_lines(message)));
            }
            CheckStatus::Error { message, line, .. } => {
                self.say("error", &format!("{name}:{line}: {}", error_lines(message)));
            }
        }

        for problem in result.problems.iter().filter(|_| overruled.is_none()) {
            self.say(name, &format!("also: {}", problem.message));
        }
        for warning in result.notes.iter().filter(|note| note.is_warning()) {
            self.say(name, &warning.labelled());
        }
    }

    /// Shrinks a violation in the time that its verdict has left.
    fn shrink(
        &mut self,
        history: &History,
        result: &CheckResult,
        supervisor: &dyn Supervisor,
        output: &mut Output<'_>,
    ) -> Result<(), Failure> {
        let (CheckStatus::Violated(refutation), Some(spec)) = (&result.status, result.spec) else {
            return Ok(());
        };
        let (name, model, settle) = (&result.history, result.checked_model(), result.settle);

        let (mut limits, _guard) = supervisor.begin();
        limits.timeout = limits.timeout.map(|timeout| timeout.saturating_sub(result.elapsed));
        let watchdog = Arc::clone(&self.watchdog);
        let _step = watchdog.meter().step(format_args!("shrinking {name}"), None, limits.timeout);

        let (explanation, shrunk) = Violation { history, model, spec, settle, refutation }.shrink(&limits);

        self.tell(name, history, &shrunk, explanation)?;
        if history.is_picture() {
            return Ok(());
        }
        watchdog.meter().aside(|| self.print(name, history, spec, &shrunk, output))
    }

    /// What was found, for people.
    fn tell(
        &mut self,
        name: &str,
        history: &History,
        shrunk: &Shrunk,
        mut explanation: Explanation,
    ) -> Result<(), Failure> {
        let mut message = self.found(history, shrunk);
        if history.is_picture() {
            message.push_str("; no part is written, because it would have other offsets or revisions");
        } else if tribunal_checker::isolation::has_counts(history) {
            message.push_str("; all writes stay, because a count may depend on any of them");
        } else if !shrunk.minimal {
            message.push_str("; a limit was reached, so there may be a smaller part");
        }
        if (1..shrunk.operations.len()).contains(&explanation.operations.len()) {
            message
                .push_str(&format!("; the diagram has {}", count(explanation.operations.len(), "operation")));
        }
        self.say(name, &message);
        explanation.ids = self.lines.ids(history, &explanation.operations);
        self.remarks.push_str(&picture(history, &explanation, &self.look));
        Ok(self.exports.write(history, Some(&explanation), name)?)
    }

    /// `linearizable: VIOLATED: 3 of 600 operations show it`.
    fn found(&self, history: &History, shrunk: &Shrunk) -> String {
        let (some, all) = (shrunk.operations.len(), count(history.len(), "operation"));
        let shows = if some == 1 { "shows" } else { "show" };
        format!("{}: VIOLATED: {some} of {all} {shows} it", self.args.model)
    }

    /// Writes the part.
    fn print(
        &mut self,
        name: &str,
        history: &History,
        spec: SpecKind,
        shrunk: &Shrunk,
        output: &mut Output<'_>,
    ) -> Result<(), Failure> {
        let part = shrunk.history.clone().narrowed();
        // The part alone may not show the data type that the whole history showed.
        let part = if infer(&part) == Ok(spec) { part } else { part.with_spec(spec.name()) };
        // The default is the notation already. It has comments, and does not fail where the notation would.
        let named = self.args.output.named_history_format().filter(|&format| format != Format::Notation);
        let bytes = match self.args.format.or(named) {
            Some(Format::Native) => rendered(&part, Format::Native).map(|text| numbered(&text, shrunk)),
            Some(format) => rendered(&part, format),
            None => match self.notation(&part, spec) {
                Some(text) => Ok(self.commented(name, history, shrunk, &text)),
                None => rendered(&part, Format::Native).map(|text| numbered(&text, shrunk)),
            },
        };
        self.has_written |= bytes.is_ok();
        match bytes {
            Ok(bytes) => Ok(output.write_all(&bytes)?),
            Err(error) => {
                self.error(format!("{name}: {error}"));
                Ok(())
            }
        }
    }

    /// The part in textbook notation, if the notation can hold it. It must still be violated when it is read back.
    fn notation(&self, part: &History, spec: SpecKind) -> Option<Vec<u8>> {
        // The columns of a figure are not the times that a clock error is about.
        let bytes = rendered(part, Format::Notation).ok().filter(|_| part.clock_error() == 0)?;
        let mut options = ReadOptions::new();
        options.format = Some(Format::Notation);
        let mut back = read_bytes(&bytes, "-", &options).ok()?;
        let back = back.pop()?.history.ok()?;
        let violated = violates(&back, self.args.model, spec, &Options::default()) == Some(true);
        (violated && infer(&back) == Ok(spec)).then_some(bytes)
    }

    /// With comments that say where it comes from, and the verdict that is expected.
    fn commented(&self, name: &str, history: &History, shrunk: &Shrunk, text: &[u8]) -> Vec<u8> {
        let mut out = format!("# {}: {}\n", clean(name), clean(&self.found(history, shrunk))).into_bytes();
        let ids: Vec<String> = shrunk.operations.iter().take(IDS).map(|op: &OpId| op.to_string()).collect();
        let more = if shrunk.operations.len() > IDS { ", …" } else { "" };
        out.extend(format!("# operations {}{more} of it\n", ids.join(", ")).bytes());
        out.extend(format!("expect: {} no\n", self.args.model).bytes());
        out.extend(text);
        out
    }
}

/// The lines of a part, each operation with the id that it has in the whole.
fn numbered(text: &[u8], shrunk: &Shrunk) -> Vec<u8> {
    let written = tribunal_formats::native_order(&shrunk.history);
    let mut ids = written.iter().filter_map(|op| shrunk.operations.get(op.index()));
    let mut out = Vec::with_capacity(text.len() + 16 * shrunk.operations.len());
    for line in text.split_inclusive(|&byte| byte == b'\n') {
        match line.strip_prefix(b"{\"process\":").and_then(|rest| Some((rest, ids.next()?))) {
            Some((rest, id)) => {
                out.extend(format!("{{\"id\":{id},\"process\":").bytes());
                out.extend(rest);
            }
            None => out.extend(line),
        }
    }
    out
}

/// How many ids a comment lists.
const IDS: usize = 24;

fn rendered(history: &History, format: Format) -> Result<Vec<u8>, WriteError> {
    let mut bytes = Vec::new();
    write(history, format, &mut bytes)?;
    Ok(bytes)
}
