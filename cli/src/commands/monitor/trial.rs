//! The online check of one history of a stream.

use super::MonitorArgs;
use crate::Failure;
use crate::commands::check::Judge;
use crate::report::{CheckResult, CheckStatus, Note, Size, VerdictKind};
use crate::watchdog::StopHandle;
use std::collections::VecDeque;
use std::sync::Arc;
use std::time::{Duration, Instant};
use tribunal_checker::certificate::{Refutation, Witness};
use tribunal_checker::engine::stream::{Online, OnlineError, StreamStatus, Unexplained, Violation};
use tribunal_checker::engine::{CheckError, Options};
use tribunal_checker::history::{History, HistoryBuilder, OpId};
use tribunal_checker::limits::Stop;
use tribunal_checker::model::Model;
use tribunal_pipeline::{Case, RecorderFacts, StreamCoverage, Unpaired, contradicted};

/// A history being checked.
pub(super) struct Trial {
    name: String,
    model: Model,
    online: Online,
    handle: Arc<StopHandle>,
    pub(super) begin: Instant,
    timeout: Option<Duration>,
    /// Events and their lines, in runs: (event, line) wherever the line does not grow by one with the event.
    lines: VecDeque<(u64, u64)>,
    events: u64,
    status: Option<Result<StreamStatus, OnlineError>>,
    /// The line at which an error was found.
    line: u64,
    /// Whether the warning about a possible violation was printed.
    told: bool,
    coverage: StreamCoverage,
    /// What the annotations have stated, except for those behind the first `reviewed` that the stream still
    /// has.
    facts: RecorderFacts,
    reviewed: usize,
}

impl Trial {
    /// Begins a history without events.
    pub(super) fn begin(judge: &Judge, args: &MonitorArgs, name: String) -> Result<Self, Failure> {
        let begin = Instant::now();
        let (limits, handle) = judge.limits();
        let options = Options { spec: judge.pipeline.reader.spec(), settle: 0, limits };
        let online = Online::new(args.model, &options).map_err(|error| Failure::Usage(error.to_string()))?;
        let online = if args.unique_values { online.with_unique_values() } else { online };
        let lines = VecDeque::new();
        Ok(Self {
            name,
            model: args.model,
            online,
            handle,
            begin,
            timeout: options.limits.timeout,
            lines,
            events: 0,
            status: None,
            line: 0,
            told: false,
            coverage: StreamCoverage::default(),
            facts: RecorderFacts::default(),
            reviewed: 0,
        })
    }

    /// A call or an answer was read from a line.
    pub(super) fn event(&mut self, stream: &mut HistoryBuilder, op: OpId, is_answer: bool, line: u64) {
        let regular = self.lines.back().is_some_and(|&(event, at)| at + (self.events - event) == line);
        if !regular {
            self.lines.push_back((self.events, line));
        }
        self.events += 1;
        self.line = line;
        if is_answer {
            self.coverage.response(stream, op, self.online.spec());
        } else {
            self.coverage.invocation(stream, op, self.model);
        }

        // The online checker may drop the annotations.
        self.facts.take_all(&stream.events()[self.reviewed..]);
        let said = if is_answer { self.online.answer(stream, op) } else { self.online.call(stream, op) };
        self.reviewed = stream.events().len();
        self.hear(said);
    }

    /// Whether the next event may make the online checker drop operations.
    pub(super) fn is_full(&self, stream: &HistoryBuilder) -> bool {
        stream.len() == self.online.capacity()
    }

    /// Adds what the pipeline would have added to a result, if it had the lines.
    pub(super) fn add_notes(&self, stream: &HistoryBuilder, result: &mut CheckResult) {
        let mut facts = self.facts.clone();
        facts.take_all(&stream.events()[self.reviewed..]);
        for warning in facts.warnings() {
            if !result.notes.contains(&warning) {
                result.notes.push(warning);
            }
        }

        if result.status.kind() == VerdictKind::Consistent {
            result.notes.extend(StreamCoverage::omissions(self.model));
        }
    }

    /// Uses a pause in the stream.
    pub(super) fn idle(&mut self, stream: &mut HistoryBuilder) {
        let said = self.online.idle(stream);
        self.hear(Ok(said));
    }

    /// Checks the events that wait for a batch.
    pub(super) fn catch_up(&mut self, stream: &mut HistoryBuilder) {
        let said = self.online.catch_up(stream);
        self.hear(Ok(said));
    }

    /// Nothing more will come.
    pub(super) fn finish(&mut self, stream: &mut HistoryBuilder) {
        if self.status.is_none() {
            self.status = Some(self.online.finish(stream));
        }
    }

    /// Describes the results that nothing explains so far, but only the first time that there are any.
    pub(super) fn new_doubt(&mut self) -> Option<String> {
        let doubt = self.online.doubt().filter(|_| !self.told)?;
        self.told = true;
        Some(format!(
            "{}: {} is violated by line {}, unless a value is written once more; the end decides, or --unique-values",
            self.name,
            self.model,
            self.line_of(doubt.event),
        ))
    }

    /// Whether there is a result.
    pub(super) fn is_decided(&self) -> bool {
        self.status.is_some()
    }

    /// Whether the time is up, or the watchdog has ended the work. Otherwise `check` may succeed where the online checker gave up.
    pub(super) fn is_stopped(&self) -> bool {
        self.handle.stopped().is_some() || self.timeout.is_some_and(|timeout| self.begin.elapsed() >= timeout)
    }

    fn hear(&mut self, said: Result<StreamStatus, OnlineError>) {
        if !matches!(said, Ok(StreamStatus::Fine)) {
            self.status = Some(said);
        }
    }

    /// The result of a history that was ended by a signal.
    pub(super) fn interrupted(self, stream: &mut HistoryBuilder) -> CheckResult {
        self.unknown(stream, Stop::Interrupted)
    }

    /// The result, without evidence.
    pub(super) fn result(&self, stream: &mut HistoryBuilder) -> CheckResult {
        match self.status.as_ref().unwrap_or(&Ok(StreamStatus::Fine)) {
            Ok(StreamStatus::Fine) => {
                let mut result = self.undecided(stream);
                result.notes.extend(Unpaired::of(self.model).map(|unpaired| Note::info(unpaired.advice())));
                self.coverage.qualify(&mut result, stream);
                result
            }
            &Ok(StreamStatus::Unknown(stop)) => {
                let stop = self.handle.stopped().filter(|_| stop == Stop::Interrupted).unwrap_or(stop);
                self.unknown(stream, stop)
            }
            Ok(StreamStatus::Violated(violation)) => self.violated(stream, violation),
            Err(error) => {
                let message = match error {
                    OnlineError::Check(CheckError::Spec(error)) if error.line() == self.line => {
                        error.message()
                    }
                    _ => error.to_string().into(),
                };
                let status = CheckStatus::Error { message, line: self.line, column: 0 };
                CheckResult { status, ..self.undecided(stream) }
            }
        }
    }

    fn violated(&self, stream: &HistoryBuilder, violation: &Violation) -> CheckResult {
        let none = CheckStatus::Violated(Refutation::Core {
            operations: Vec::new(),
            pending: Vec::new(),
            stuck: None,
            longest: Vec::new(),
            exhausted: true,
        });
        let mut result = CheckResult { status: none, ..self.undecided(stream) };
        result.notes.push(Note::info(format!("line {} proves it", self.line_of(violation.event))));
        result
    }

    /// Adds the evidence to a violation whose operations are still stored, and returns their history. The
    /// violation becomes `unknown` if their check contradicts it.
    pub(super) fn add_evidence(&self, judge: &Judge, result: &mut CheckResult) -> Option<History> {
        let Some(Ok(StreamStatus::Violated(Violation { prefix: Some(history), .. }))) = &self.status else {
            return None;
        };
        let (name, supervisor) = (&self.name, &judge.supervisor(&self.name, None));
        let mut checked = judge.pipeline.check(Case { name, history, notes: &[], supervisor }, self.model);
        match checked.status.kind() {
            VerdictKind::Violated => checked.notes.append(&mut result.notes),
            VerdictKind::Consistent => {
                let bug = contradicted("`check` finds its operations consistent");
                checked = CheckResult { status: bug.into(), notes: Vec::new(), ..result.clone() };
            }
            _ if checked.status.is_bug() => {}
            // A limit: the violation stands, without evidence.
            _ => return None,
        }

        *result = CheckResult {
            size: result.size,
            reads: result.reads,
            elapsed: result.elapsed,
            method: result.method,
            ..checked
        };
        Some(History::clone(history))
    }

    fn unknown(&self, stream: &mut HistoryBuilder, stop: Stop) -> CheckResult {
        let operations = self.online.operations(stream);
        let mut progress = match (self.online.doubt(), self.online.unexplained()) {
            (Some(doubt), _) => format!(
                "violated by line {}, unless a value that was written once more in {operations} operations explains it",
                self.line_of(doubt.event)
            ),
            (None, Some(Unexplained { function, event }))
                if matches!(stop, Stop::Forgotten | Stop::Memory) =>
            {
                let why = match stop {
                    Stop::Forgotten => "without operations that are no longer kept",
                    _ => "within the limit",
                };
                let line = self.line_of(event);
                format!(
                    "the {} on line {line} could not be explained {why}; run check on the whole file",
                    function.name()
                )
            }
            _ => match self.online.first_unchecked() {
                None => format!("no violation in {operations} operations"),
                Some(event) => {
                    format!("no violation before line {}, of {operations} operations", self.line_of(event))
                }
            },
        };
        match self.online.waiting(stream) {
            0 => {}
            1 => progress.push_str(", and 1 waits for the write of a value that was read"),
            many => progress.push_str(&format!(", and {many} wait for the write of a value that was read")),
        }
        CheckResult {
            status: CheckStatus::Unknown { reason: stop.reason(), progress },
            ..self.undecided(stream)
        }
    }

    /// A result without an answer.
    fn undecided(&self, stream: &HistoryBuilder) -> CheckResult {
        let status = CheckStatus::Consistent(Witness::Omitted);
        CheckResult {
            size: Size {
                operations: usize::try_from(self.online.operations(stream)).unwrap_or(usize::MAX),
                processes: stream.process_count(),
                keys: stream.key_count(),
            },
            reads: Some(self.coverage.reads),
            method: Some(self.online.method()),
            elapsed: self.begin.elapsed(),
            ..CheckResult::new(&self.name, self.model, self.online.spec(), status)
        }
    }

    fn line_of(&self, event: u64) -> u64 {
        let run = self.lines.partition_point(|&(first, _)| first <= event);
        run.checked_sub(1).map_or(0, |run| self.lines[run].1 + (event - self.lines[run].0))
    }
}
