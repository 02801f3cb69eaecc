//! Retries histories whose check hit a limit. They run one by one after all others are done, with the remaining time and memory.
//! The hardest come last.

use super::Report;
use super::judge::Judge;
use super::judged::{Judged, Open, is_open};
use crate::batch::{self, Fault, Position, ReadHistory, read_again};
use crate::console::Output;
use crate::desk::Desk;
use crate::inputs::Timer;
use crate::report::CheckResult;
use rayon::ThreadPool;
use std::io;
use std::ops::ControlFlow;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};
use std::sync::Arc;
use std::sync::mpsc::{RecvTimeoutError, channel};
use std::time::Duration;
use tribunal_base::sort::Sort;
use tribunal_checker::history::History;
use tribunal_checker::limits::Stop;
use tribunal_pipeline::Case;

/// The total number of operations that waiting histories may keep in memory. The other histories are read again from their files.
const HELD: usize = 1 << 19;

/// How often the checkpoint is updated during a retry.
const TICK: Duration = Duration::from_millis(20);

impl Open {
    /// An estimate of the difficulty: the larger, the harder. Unread histories come first, because they may be easy.
    fn size(&self) -> usize {
        self.results.iter().map(|result| result.size.operations).max().unwrap_or(0)
    }
}

/// The histories that wait for their second chance.
#[derive(Default)]
pub(super) struct Waiting {
    /// Each with its place in the run.
    open: Vec<(usize, Box<Open>)>,
    /// Operations that they hold.
    held: usize,
}

impl Waiting {
    pub(super) fn push(&mut self, position: usize, mut open: Box<Open>) {
        let operations = open.history.as_ref().map_or(0, History::len);
        if self.held + operations > HELD && open.file.is_some() {
            open.history = None;
        } else {
            self.held += operations;
        }
        self.open.push((position, open));
    }
}

impl Report {
    /// Retries the waiting histories for the given number of rounds, and reports the results.
    pub(super) fn judge_again(
        &mut self,
        judge: &Arc<Judge>,
        rounds: u32,
        threads: usize,
        output: &mut Output<'_>,
    ) -> io::Result<()> {
        let mut open = std::mem::take(&mut self.waiting).open;
        if open.is_empty() {
            return Ok(());
        }
        let mut pool = batch::threads(threads)?;
        for round in 1..=rounds {
            open.sort_by_rank_of(|(position, open)| (open.size(), *position));
            let mut waiting = u32::try_from(open.len()).unwrap_or(u32::MAX);
            for (position, open) in std::mem::take(&mut open) {
                if judge.watchdog.over().is_some() {
                    let Open { results, history, known, .. } = *open;
                    self.print(vec![(position, judge.tell(results, history, known))], output)?;
                    continue;
                }
                judge.pace.judge_again(round, waiting);
                waiting -= 1;
                let (is_last, desk, own) = (round == rounds, Arc::<Desk>::default(), Arc::clone(judge));
                let (name, known) = (open.name.clone(), open.results.clone());
                let at_work = Arc::clone(&desk);
                let judged =
                    self.meanwhile(judge, &desk, &pool, move || own.judge_again(*open, is_last, &at_work));
                let judged = match judged {
                    Ok(judged) => judged,
                    Err(stop) => {
                        pool = batch::threads(threads)?;
                        let mut results = judge.unread(&name, &Fault::LeftBehind(stop), &desk);
                        // Earlier answers are kept.
                        for known in known.into_iter().filter(|result| !is_open(result)) {
                            let same = results.iter_mut().find(|result| result.model == known.model);
                            same.into_iter().for_each(|result| *result = known.clone());
                        }
                        vec![judge.tell(results, None, None)]
                    }
                };
                let (again, done): (Vec<Judged>, Vec<Judged>) =
                    judged.into_iter().partition(|judged| judged.open.is_some());
                self.print(done.into_iter().map(|judged| (position, judged)).collect(), output)?;
                self.waiting
                    .open
                    .extend(again.into_iter().filter_map(|judged| Some((position, judged.open?))));
            }
            open = std::mem::take(&mut self.waiting).open;
        }
        Ok(())
    }

    /// Runs the work on the pool while this thread waits and saves its progress.
    ///
    /// # Errors
    /// The limit, if the work has exceeded it by so much that it is abandoned.
    fn meanwhile<T: Send + 'static>(
        &mut self,
        judge: &Judge,
        desk: &Desk,
        pool: &ThreadPool,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> Result<T, Stop> {
        let (sender, receiver) = channel();
        // If the work was abandoned, nobody receives its result.
        pool.spawn(move || _ = sender.send(catch_unwind(AssertUnwindSafe(work))));
        loop {
            match receiver.recv_timeout(TICK) {
                Ok(done) => return Ok(done.unwrap_or_else(|panic| resume_unwind(panic))),
                Err(RecvTimeoutError::Disconnected) => unreachable!("what was done was sent"),
                Err(RecvTimeoutError::Timeout) => self.idle(),
            }
            if let Some(stop) = judge.watchdog.overdue().or_else(|| desk.overdue()) {
                return Err(stop);
            }
        }
    }
}

impl Judge {
    /// Checks a history again against the models without an answer. If it has to be read again, checks it against all models.
    fn judge_again(&self, open: Open, is_last: bool, desk: &Arc<Desk>) -> Vec<Judged> {
        let Open { name, history, notes, results, file, known } = open;
        let mut judged = Vec::new();
        let Some(history) = history else {
            let Some(file) = file else { return vec![self.tell(results, None, None)] };
            let whole = file.as_os_str() == name.as_str();
            let timer = Timer::start(&self.watchdog, self.pace.time());
            desk.read(&timer);
            let _ = read_again(
                &file,
                &self.pipeline.reader.options(),
                (&timer, self.watchdog.meter()),
                &mut |read: ReadHistory| {
                    if whole || read.name == name {
                        let read = ReadHistory { desk: Arc::clone(desk), ..read };
                        judged.extend(self.judge_or_wait(read, !is_last));
                    }
                    ControlFlow::Continue(())
                },
            );
            if judged.is_empty() {
                // It is gone.
                judged.push(self.tell(results, None, None));
            }
            return judged;
        };
        let supervisor = &self.supervisor_at(desk, &name, &history, Position::LAST);
        let case = Case { name: &name, history: &history, notes: &notes, supervisor };
        let mut results = self.answered(case, results);
        self.sources.attach(&mut results, &history, file.as_deref());
        if !is_last && results.iter().any(is_open) {
            let open = Open { name, history: Some(history), notes, results, file, known };
            return vec![Judged { open: Some(Box::new(open)), ..Judged::default() }];
        }
        vec![self.tell(results, Some(history), known)]
    }

    /// The results of a history, checked again by the models whose answers are open; a profile is made anew.
    fn answered(&self, case: Case<'_>, before: Vec<CheckResult>) -> Vec<CheckResult> {
        let (open, decided): (Vec<CheckResult>, Vec<CheckResult>) = before.into_iter().partition(is_open);
        let mut results = self.pipeline.results_after(case, &decided);

        // The time of a result is all that was spent on it.
        for result in &mut results {
            let attempt = open.iter().find(|attempt| attempt.model == result.model);
            result.elapsed += attempt.map_or(Duration::ZERO, |attempt| attempt.elapsed);
        }
        results
    }
}
