//! Sends the kept lines of a history through the pipeline, as `check` does with a file, and again as they grow.
//!
//! Invocations without a response count as of unknown outcome. If the events so far are not linearizable, then no longer history is,
//! and bisection finds the first line that shows it. Other violations wait for the end unless the online checker has proved them,
//! because a later write may explain an earlier read. Most errors wait too, because later lines may show what a word means.

use super::bound::KEPT;
use super::claim::{Claim, Forewarned, allowance, is_read_alike, only_history};
use crate::commands::check::Judge;
use crate::report::{CheckResult, CheckStatus, Note, Size, VerdictKind, count};
use crate::watchdog::StopHandle;
use std::sync::Arc;
use std::time::{Duration, Instant};
use tribunal_checker::engine::{self, Options};
use tribunal_checker::history::{History, NEVER};
use tribunal_checker::limits::{Meter, Purpose, Stop};
use tribunal_checker::model::Model;
use tribunal_checker::verdict::Decision;
use tribunal_formats::{ErrorKind, FormatError, ReadOptions, Reread, Transcript};
use tribunal_pipeline::{HistoryReport, Supervisor, unreadable};

/// A check waits this long for the lines that are already on their way.
const GRACE: Duration = Duration::from_millis(40);

/// The note on a violation that was found before the end. Nobody knows whether the log of an earlier client follows.
pub(super) const AS_THEY_CAME: &str =
    "events were taken in the order in which they came: check orders whole histories by their times";

/// How the histories of a stream are read and checked.
#[derive(Clone, Copy)]
pub(super) struct Setting<'a> {
    pub(super) input: &'a str,
    pub(super) options: &'a ReadOptions,
    pub(super) judge: &'a Judge,
    pub(super) model: Model,
}

impl Setting<'_> {
    pub(super) fn read(&self, transcript: &Transcript, lines: usize) -> Reread {
        transcript.read(lines, self.input, self.options)
    }
}

/// The state of the check of one history.
pub(super) struct Kept<'a> {
    setting: Setting<'a>,
    name: String,
    /// The verdict of the online checker, until the next check.
    pub(super) claim: Option<Claim>,
    /// The result, if the lines turn out to be no events.
    pub(super) refusal: Option<FormatError>,
    /// The error of the last check, which later lines may settle.
    error: Option<CheckStatus>,
    is_error_told: bool,
    options: Options,
    handle: Arc<StopHandle>,
    meter: Meter,
    begin: Instant,
    /// The number of lines at the last check, and the earliest time for the next.
    checked: usize,
    next: Instant,
    /// The number of lines that have shown no violation, and what they held.
    fine: usize,
    size: Size,
}

impl<'a> Kept<'a> {
    /// For a history whose time has run since `begin`.
    pub(super) fn new(setting: Setting<'a>, name: String, begin: Instant) -> Self {
        let (mut limits, handle) = setting.judge.limits();
        limits.timeout = limits.timeout.map(|timeout| timeout.saturating_sub(begin.elapsed()));
        Self {
            setting,
            name,
            claim: None,
            refusal: None,
            error: None,
            is_error_told: false,
            meter: Meter::start(&limits),
            options: Options { spec: setting.judge.pipeline.reader.spec(), settle: 0, limits },
            handle,
            begin,
            checked: 0,
            next: Instant::now() + GRACE,
            fine: 0,
            size: Size::default(),
        }
    }

    pub(super) fn is_due(&self) -> bool {
        Instant::now() >= self.next
    }

    /// The reports of a complete history.
    pub(super) fn finish(&mut self, transcript: &Transcript) -> Vec<HistoryReport> {
        let read = self.setting.read(transcript, transcript.count());
        self.refused(&read).unwrap_or_else(|| {
            let known = self.known(transcript, &read);
            self.reports(transcript, &read, known.as_ref())
        })
    }

    /// The reports of a history that goes on, if they need not wait for its end.
    pub(super) fn check(&mut self, transcript: &Transcript) -> Option<Vec<HistoryReport>> {
        if transcript.count() > self.checked {
            let begin = Instant::now();
            self.checked = transcript.count();
            if let Some(reports) = self.check_prefix(transcript) {
                return Some(reports);
            }
            // Reading gets as much time as checking, so the checks of a fast stream grow geometrically.
            self.next = Instant::now() + begin.elapsed().max(GRACE);
        }
        self.meter.check().err().map(|stop| self.stopped(stop))
    }

    /// The reports of a history that is cut short.
    pub(super) fn stopped(&self, stop: Stop) -> Vec<HistoryReport> {
        let stop = self.handle.stopped().filter(|_| stop == Stop::Interrupted).unwrap_or(stop);
        let progress = format!("no violation in the first {}", count(self.size.operations, "operation"));
        self.report_of(self.error.clone().unwrap_or(CheckStatus::Unknown { reason: stop.reason(), progress }))
    }

    /// Describes the error that waits for the end, but only the first time that there is one.
    pub(super) fn new_doubt(&mut self) -> Option<String> {
        let Some(CheckStatus::Error { message, line, .. }) = &self.error else { return None };
        let place = if *line > 0 { format!("{}:{line}", self.name) } else { self.name.clone() };
        let is_new = !std::mem::replace(&mut self.is_error_told, true);
        is_new.then(|| format!("{place}: an error, unless later lines settle it: {message}"))
    }

    fn check_prefix(&mut self, transcript: &Transcript) -> Option<Vec<HistoryReport>> {
        let read = self.setting.read(transcript, transcript.count());
        if let Some(reports) = self.refused(&read) {
            return Some(reports);
        }

        self.error = None;
        let is_proved_in_time = self.claim.is_some() && self.setting.model.needs_times();
        let known = self.known(transcript, &read);
        let is_proved = known.is_some() || is_proved_in_time;
        if !is_proved && format_error(&read).is_none() {
            match self.probe(&read, transcript.count()) {
                Ok(VerdictKind::Violated | VerdictKind::Error) => {}
                Ok(_) => return None,
                Err(stop) => return Some(self.stopped(stop)),
            }
        }

        let mut reports = self.reports(transcript, &read, known.as_ref());
        if let Some(error) = find(&mut reports, VerdictKind::Error) {
            self.error = Some(error.status.clone());
            if read.is_unfinished {
                return None;
            }

            let is_final = format_error(&read).is_some_and(is_malformed) || transcript.size() > KEPT;
            return is_final.then_some(reports);
        }

        let is_timed = reports.iter().flat_map(|report| &report.history).any(History::has_clock);
        let may_be_reordered = is_timed && self.setting.options.order.is_none();
        find(&mut reports, VerdictKind::Violated)?
            .notes
            .extend(may_be_reordered.then(|| Note::info(AS_THEY_CAME)));
        Some(reports)
    }

    fn refused(&self, read: &Reread) -> Option<Vec<HistoryReport>> {
        let refusal = self.refusal.as_ref().filter(|_| !read.has_events && format_error(read).is_none())?;

        // The reader of logs does not tell whether it met events.
        let history = only_history(read, &self.setting.judge.pipeline.reader);
        let is_log = history.is_some_and(|history| history.log().is_some() || history.stream().is_some());
        (!is_log).then(|| self.report_of(unreadable(refusal)))
    }

    /// The online checker's result and the number of its lines, if `check` reads these alike. `read` has all lines.
    fn known(&mut self, transcript: &Transcript, read: &Reread) -> Option<(CheckResult, usize)> {
        let Claim { result, lines, stream } = self.claim.take()?;
        let prefix = (lines < transcript.count()).then(|| self.setting.read(transcript, lines));
        let history = only_history(prefix.as_ref().unwrap_or(read), &self.setting.judge.pipeline.reader)?;
        is_read_alike(stream, &history).then_some((result, lines))
    }

    /// What `check` says of all lines, and which of them proves a violation.
    fn reports(
        &mut self,
        transcript: &Transcript,
        read: &Reread,
        known: Option<&(CheckResult, usize)>,
    ) -> Vec<HistoryReport> {
        let intact = self.violated_before_damage(transcript, read, known.map(|known| &known.0));
        let (read, count) =
            intact.as_ref().map_or((read, transcript.count()), |(read, count)| (read, *count));

        let mut reports = match known {
            Some((known, lines)) => self.confirm(transcript, read, known, *lines),
            None => self.through_pipeline(read, &self.setting.judge.supervisor(&self.name, None)),
        };

        let suspect = reports.iter().find_map(last_refuted_line);
        if let Some(violated) = find(&mut reports, VerdictKind::Violated).filter(|_| known.is_none()) {
            let line = self.bisect(transcript, read, count, suspect);
            violated.notes.extend(line.map(|line| Note::info(format!("line {line} proves it"))));
        }
        for result in reports.iter_mut().flat_map(|report| &mut report.results) {
            result.elapsed = self.begin.elapsed();
        }
        reports
    }

    /// The lines before a malformed one and their number, if they prove a violation. The monitor stops there, so its result must
    /// not depend on how soon the malformed line came.
    fn violated_before_damage(
        &mut self,
        transcript: &Transcript,
        read: &Reread,
        known: Option<&CheckResult>,
    ) -> Option<(Reread, usize)> {
        let damaged = format_error(read).filter(|error| is_malformed(error))?.line;
        let count = (0..transcript.count()).find(|count| transcript.line_number(count + 1) == damaged)?;
        let intact = self.setting.read(transcript, count);

        let verdict = known.map_or_else(|| self.probe(&intact, count), |known| Ok(known.status.kind()));
        (verdict == Ok(VerdictKind::Violated)).then_some((intact, count))
    }

    /// The reports where the verdict on the first `lines` lines is `known`.
    fn confirm(
        &self,
        transcript: &Transcript,
        read: &Reread,
        known: &CheckResult,
        lines: usize,
    ) -> Vec<HistoryReport> {
        let supervisor = &self.setting.judge.supervisor(&self.name, None);
        let mut reports = self.through_pipeline(read, &Forewarned { supervisor, known });

        // The lines behind a violation can make the search hard.
        if at_limit(&mut reports).is_some() {
            reports = self.through_pipeline(&self.setting.read(transcript, lines), supervisor);
        }
        // At a limit the violation stands, without evidence.
        if let Some(unknown) = at_limit(&mut reports) {
            let notes = [&unknown.notes[..], &known.notes].concat();
            return vec![
                self.setting.judge.pipeline.conclude(vec![CheckResult { notes, ..known.clone() }], None),
            ];
        }

        if let Some(result) = find(&mut reports, known.status.kind()) {
            result.method = known.method;
            // The pipeline has found the warnings itself.
            result.notes.extend(known.notes.iter().filter(|note| !note.is_warning()).cloned());
        }
        reports
    }

    fn through_pipeline(&self, read: &Reread, supervisor: &dyn Supervisor) -> Vec<HistoryReport> {
        let pipeline = &self.setting.judge.pipeline;
        match &read.recordings {
            Ok(all) => {
                all.iter().map(|one| pipeline.recording(one.clone(), &read.lines, supervisor)).collect()
            }
            Err(error) => self.report_of(unreadable(error)),
        }
    }

    /// The number of the first line with which the violated history in `read`, of `count` lines, is violated.
    /// Each step reads the lines again, so the search begins at a `suspect` line, and moves away from that in
    /// growing steps.
    fn bisect(
        &mut self,
        transcript: &Transcript,
        read: &Reread,
        count: usize,
        suspect: Option<u64>,
    ) -> Option<u64> {
        self.monotone(read)?;

        let (mut fine, mut violated) = (self.fine, count);
        let lines_after = |line| transcript.line_number(count).saturating_sub(line) as usize;
        let guess = suspect.map(|line| count.saturating_sub(lines_after(line)));

        while violated > fine + 1 {
            let middle = next_probe(fine, violated, guess);
            match self.probe(&self.setting.read(transcript, middle), middle) {
                Ok(VerdictKind::Violated) => violated = middle,
                Ok(VerdictKind::Unknown) | Err(_) => break,
                Ok(_) => fine = middle,
            }
        }
        Some(transcript.line_number(violated))
    }

    /// The bare verdict on the first `lines` lines, if it says something about longer histories.
    fn probe(&mut self, read: &Reread, lines: usize) -> Result<VerdictKind, Stop> {
        self.meter.check()?;
        let Some(history) = self.monotone(read) else { return Ok(VerdictKind::Inapplicable) };

        self.options.limits.timeout = self.meter.left();
        let model = self.setting.model.on(&history);

        // A prefix can be far harder than the whole history.
        let allowance = allowance(&history);
        let judgement = allowance
            .during(|| engine::check(&history, model, engine::Request::new(&self.options, Purpose::VERDICT)));
        match judgement.map(|judgement| judgement.verdict) {
            Ok(Decision::Consistent(_)) => {
                (self.fine, self.size) = (lines, Size::of(&history));
                Ok(VerdictKind::Consistent)
            }
            Ok(Decision::Violated(_)) => Ok(VerdictKind::Violated),
            Ok(Decision::Unknown(_)) if allowance.is_exceeded() => Ok(VerdictKind::Unknown),
            Ok(Decision::Unknown(unknown)) => Err(unknown.reason),
            Err(_) => Ok(VerdictKind::Error),
        }
    }

    /// The history, if no later event can undo a violation of it.
    fn monotone(&self, read: &Reread) -> Option<History> {
        let history = only_history(read, &self.setting.judge.pipeline.reader)?;
        (self.setting.model == Model::Linearizable && read.has_events && !history.has_levels())
            .then_some(history)
    }

    fn report_of(&self, status: CheckStatus) -> Vec<HistoryReport> {
        let pipeline = &self.setting.judge.pipeline;
        let result = CheckResult::new(&self.name, self.setting.model, pipeline.reader.spec(), status);
        vec![
            pipeline.conclude(
                vec![CheckResult { size: self.size, elapsed: self.begin.elapsed(), ..result }],
                None,
            ),
        ]
    }
}

/// A number of lines between two bounds. Its distance from the guess is about twice that of the nearer bound.
fn next_probe(fine: usize, violated: usize, guess: Option<usize>) -> usize {
    let middle = fine.midpoint(violated);
    match guess {
        Some(guess) if guess >= violated => violated.saturating_sub(guess - violated + 1).max(middle),
        Some(guess) if guess <= fine => (fine + (fine - guess + 1)).min(middle),
        Some(guess) => guess,
        None => middle,
    }
}

/// About the line of the last response that the refutation of a report needs. Its instants are the places of
/// events.
fn last_refuted_line(report: &HistoryReport) -> Option<u64> {
    let history = report.history.as_ref().filter(|history| history.is_timed())?;
    let CheckStatus::Violated(refutation) = &report.results.first()?.status else { return None };

    let named =
        refutation.named().into_iter().filter(|&op| op.index() < history.len() && history.end(op) != NEVER);
    named.map(|op| history.line(op).saturating_add(history.end(op).abs_diff(history.start(op)))).max()
}

/// The first result of a kind.
pub(super) fn find(reports: &mut [HistoryReport], kind: VerdictKind) -> Option<&mut CheckResult> {
    reports.iter_mut().flat_map(|report| &mut report.results).find(|result| result.status.kind() == kind)
}

/// The first result that a limit has left unknown.
fn at_limit(reports: &mut [HistoryReport]) -> Option<&mut CheckResult> {
    find(reports, VerdictKind::Unknown).filter(|result| !result.status.is_bug())
}

/// Whether an error is in the text itself, whatever its words mean.
pub(super) fn is_malformed(error: &FormatError) -> bool {
    matches!(error.kind, ErrorKind::Syntax | ErrorKind::Encoding | ErrorKind::Limit)
}

fn format_error(read: &Reread) -> Option<&FormatError> {
    match &read.recordings {
        Ok(recordings) => recordings.iter().find_map(|recording| recording.history.as_ref().err()),
        Err(error) => Some(error),
    }
}
