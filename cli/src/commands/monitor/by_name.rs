//! A history whose calls go by name: its lines are kept, and checked again as they grow.
//!
//! Each check reads the lines so far as `check` reads a file, so both commands give the same verdict. Calls without an answer count as of
//! unknown outcome. If the lines so far are not linearizable, then no longer history is, and bisection finds the first line that shows
//! it. Other models, and operations with a weaker level, are checked at the end, because a later write may explain an earlier read.
//!
//! Memory: the history. Time: about four checks of the whole history where the stream does not pause, and the bisection.

use crate::commands::check::Judge;
use crate::report::{Answer, Note, Outcome, Size, count};
use crate::watchdog::StopHandle;
use std::sync::Arc;
use std::time::{Duration, Instant};
use tribunal_checker::engine::{self, Options};
use tribunal_checker::history::History;
use tribunal_checker::limits::{Meter, Stop};
use tribunal_checker::model::Model;
use tribunal_checker::verdict::Verdict;
use tribunal_formats::{Follower, Recording};
use tribunal_pipeline::{Case, unreadable};

/// The history is checked after each line, up to this many lines.
const SHORT: usize = 16;

/// Why the history may be checked now.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Moment {
    /// A line has come.
    Line,
    /// No line is waiting.
    Pause,
    /// Nothing more will come.
    End,
    /// A signal ends the program.
    Signal,
}

/// The state of the check of such a history.
pub(super) struct ByName {
    model: Model,
    options: Options,
    handle: Arc<StopHandle>,
    meter: Meter,
    begin: Instant,
    /// The number of lines that have shown no violation, and what they held.
    fine: usize,
    size: Size,
    /// When the last check ended, and how long it took.
    last: Option<(Instant, Duration)>,
}

/// What some lines show.
enum Shown {
    Nothing,
    /// A violation, or an error.
    Wrong,
    Stop(Stop),
}

impl ByName {
    pub(super) fn begin(judge: &Judge, model: Model) -> Self {
        let (limits, handle) = judge.limits();
        let options = Options { spec: judge.pipeline.reader.spec(), settle: 0, limits };
        let meter = Meter::start(&options.limits);
        Self {
            model,
            options,
            handle,
            meter,
            begin: Instant::now(),
            fine: 0,
            size: Size::default(),
            last: None,
        }
    }

    /// The result, with the history that shows it, if there is one by now.
    pub(super) fn check(
        &mut self,
        judge: &Judge,
        follower: &Follower<'_>,
        moment: Moment,
    ) -> Option<(Outcome, Option<History>)> {
        let mut lines = follower.kept()?;
        let is_due = match moment {
            Moment::Line => lines <= SHORT || lines - self.fine > self.fine / 2,
            Moment::Pause => self.last.is_none_or(|(ended, took)| ended.elapsed() > took),
            Moment::End => true,
            Moment::Signal => return Some((self.unknown(judge, follower, Stop::Interrupted), None)),
        };
        let (begin, mut shown) = (Instant::now(), Shown::Nothing);
        if is_due && lines > self.fine {
            shown = self.shows(judge, follower, lines);
            self.last = Some((Instant::now(), begin.elapsed()));
        }
        match shown {
            Shown::Stop(stop) => return Some((self.unknown(judge, follower, stop), None)),
            Shown::Nothing if moment != Moment::End => return None,
            Shown::Nothing => return Some(self.result(judge, follower.read_kept(lines).0)),
            Shown::Wrong => {}
        }
        while lines - self.fine > 1 {
            let middle = self.fine.midpoint(lines);
            match self.shows(judge, follower, middle) {
                Shown::Nothing => {}
                Shown::Wrong => lines = middle,
                Shown::Stop(_) => break,
            }
        }
        let (recording, line) = follower.read_kept(lines);
        let (mut outcome, history) = self.result(judge, recording);
        if matches!(outcome.answer, Answer::Violated(_)) {
            outcome.notes.push(Note::Info(format!("line {line} proves it")));
            let is_timed = history.as_ref().is_some_and(History::has_clock) && moment != Moment::End;
            outcome.notes.extend(is_timed.then(|| Note::Info("events that had not come yet may have earlier times: check orders whole histories by their times".into())));
        }
        Some((outcome, history))
    }

    /// Checks the first `lines` lines, and remembers if they show nothing.
    fn shows(&mut self, judge: &Judge, follower: &Follower<'_>, lines: usize) -> Shown {
        if let Err(stop) = self.meter.check() {
            return Shown::Stop(stop);
        }
        let Ok(history) = follower.read_kept(lines).0.history else { return Shown::Wrong };
        let history = judge.pipeline.reader.adapt(history);
        if self.model == Model::Linearizable && !history.has_levels() {
            self.options.limits.timeout = self.meter.left();
            match engine::answer(&history, self.model, &self.options).map(|checked| checked.verdict) {
                Ok(Verdict::Consistent(_)) => {}
                Ok(Verdict::Unknown(unknown)) => return Shown::Stop(unknown.reason),
                Ok(Verdict::Violated(_)) | Err(_) => return Shown::Wrong,
            }
            self.size = Size::of(&history);
        }
        self.fine = lines;
        Shown::Nothing
    }

    /// What `check` says of a recording.
    fn result(&self, judge: &Judge, recording: Recording) -> (Outcome, Option<History>) {
        let Recording { name, history, notes, .. } = recording;
        match history {
            Ok(history) => {
                let history = judge.pipeline.reader.adapt(history);
                let case = Case {
                    name: &name,
                    history: &history,
                    notes: &notes,
                    supervisor: &judge.supervisor(&name, None),
                };
                let outcome =
                    Outcome { elapsed: self.begin.elapsed(), ..judge.pipeline.check(case, self.model) };
                (outcome, Some(history))
            }
            Err(error) => {
                let answer = unreadable(&error);
                (Outcome::new(&name, self.model, judge.pipeline.reader.spec(), answer), None)
            }
        }
    }

    fn unknown(&self, judge: &Judge, follower: &Follower<'_>, stop: Stop) -> Outcome {
        let stop = self.handle.stopped().filter(|_| stop == Stop::Interrupted).unwrap_or(stop);
        let progress = format!("no violation in the first {}", count(self.size.operations, "operation"));
        let answer = Answer::Unknown { reason: stop.reason(), progress };
        let outcome = Outcome::new(&follower.name(), self.model, judge.pipeline.reader.spec(), answer);
        Outcome { size: self.size, elapsed: self.begin.elapsed(), ..outcome }
    }
}
