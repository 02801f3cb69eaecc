//! Puts the stages of the pipeline under the program's watchdog, its display of progress and its checkpoint.

use super::Judge;
use crate::batch::Position;
use crate::desk::Desk;
use crate::report::{Severity, Size};
use crate::watchdog::StopHandle;
use std::cell::RefCell;
use std::sync::Arc;
use std::time::Duration;
use tribunal_checker::engine::{CheckError, Judgement};
use tribunal_checker::history::History;
use tribunal_checker::limits::{Limits, Purpose, Stop};
use tribunal_checker::model::Model;
use tribunal_checker::verdict::Decision;
use tribunal_pipeline::{Guard, Supervisor, Task};

/// The work on one history.
pub(crate) struct Supervised<'a> {
    judge: &'a Judge,
    name: &'a str,
    /// Where a batch sees the work, so that it can go on without it.
    desk: Option<(&'a Desk, Size)>,
    /// Its position in a batch, if it can do without explanations.
    position: Option<Position>,
    /// The threads of a check, unless it runs in the pool of a batch.
    threads: Option<usize>,
    /// The hard models of a profile that wait, as progress shows them.
    open: RefCell<String>,
}

impl Judge {
    /// For a history that the calling thread checks.
    #[cfg(feature = "check")]
    pub(crate) fn supervisor<'a>(&'a self, name: &'a str, threads: Option<usize>) -> Supervised<'a> {
        Supervised { judge: self, name, desk: None, position: None, threads, open: RefCell::default() }
    }

    /// For a history of a batch.
    pub(crate) fn supervisor_at<'a>(
        &'a self,
        desk: &'a Desk,
        name: &'a str,
        history: &History,
        position: Position,
    ) -> Supervised<'a> {
        let desk = Some((desk, Size::of(history)));
        let position = if self.pipeline.can_skip_explanations(name, history) { Some(position) } else { None };
        Supervised { judge: self, name, desk, position, threads: None, open: RefCell::default() }
    }

    /// The limits of work that begins now, and the handle that ends it.
    pub(crate) fn limits(&self) -> (Limits, Arc<StopHandle>) {
        let handle = self.watchdog.stop_handle();
        (self.watchdog.limits(self.pace.time(), &handle), handle)
    }
}

impl Supervised<'_> {
    /// The batch can abandon the work as long as the handle is held.
    fn limits(&self) -> (Limits, Arc<StopHandle>) {
        let (limits, handle) = self.judge.limits();
        if let Some((desk, size)) = self.desk {
            desk.begin(size, &handle);
        }
        (Limits { threads: self.threads, ..limits }, handle)
    }
}

impl Supervisor for Supervised<'_> {
    fn begin(&self) -> (Limits, Guard) {
        let (limits, handle) = self.limits();
        (limits, Some(handle))
    }

    fn decide(&self, task: &Task<'_>) -> Result<Judgement, CheckError> {
        let Self { judge, name, .. } = self;
        let (limits, handle) = self.limits();
        #[cfg(test)]
        super::tests::hang(name);

        let meter = judge.watchdog.meter();
        let procedures = judge.procedures.begin(meter.is_shown());
        let open = self.open.borrow().clone();
        let _step =
            meter.step(format_args!("{}{open}: {name}", task.model), procedures.clone(), limits.timeout);

        let searches = judge.earlier.as_ref().and_then(|earlier| earlier.searches.of(name));
        let mut judgement = judge.procedures.during(procedures.as_ref(), || match &searches {
            Some(searches) if !task.purpose.is_brief => task.run(limits, Some(searches)),
            None if judge.shows_only_verdicts() => {
                Task { purpose: Purpose { wants_small_evidence: false, ..task.purpose }, ..*task }
                    .run(limits, None)
            }
            _ => task.run(limits, None),
        })?;

        // The engine sees only a flag, and the watchdog knows why it was raised.
        if let Decision::Unknown(unknown) = &mut judgement.verdict
            && let Some(stop) = handle.stopped().filter(|_| unknown.reason == Stop::Interrupted)
        {
            unknown.reason = stop;
        }
        #[cfg(test)]
        super::tests::false_violations::inject(name, task.history, &mut judgement);
        Ok(judgement)
    }

    fn decided(&self, judgement: &Judgement) {
        if let Some((desk, _)) = self.desk {
            desk.note(judgement);
        }
    }

    fn cause(&self, stop: Stop) -> Stop {
        if stop == Stop::Interrupted { self.judge.watchdog.over().unwrap_or(Stop::Memory) } else { stop }
    }

    fn leaving_open(&self, models: &[Model]) {
        let names = Vec::from_iter(models.iter().map(Model::to_string)).join(", ");
        self.open.replace(if names.is_empty() { names } else { format!(" (also open: {names})") });
    }

    fn only_names(&self, severity: Severity) -> bool {
        self.position.is_some_and(|position| self.judge.only_names(severity, position))
    }

    fn explaining(&self, timeout: Option<Duration>) -> Guard {
        Some(self.judge.watchdog.meter().step(format_args!("explaining {}", self.name), None, timeout)?)
    }
}
