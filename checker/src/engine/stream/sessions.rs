//! Causal consistency, fifo and the client-centric guarantees, event by event, in memory that depends on what may still
//! be read.
//!
//! # Problem
//! These models order operations by program order and reads-from, where each value is written once to a key. For every read there
//! is a least set of writes that it *sees* (for the causal models, its causal past). The set includes its source. The guarantees
//! and causal-convergent require one order of all writes. In this order, a write comes after the writes that it *comes with*, and
//! the source of a read is the last write to its key that the read sees. causal and fifo require such an order for each process
//! (`alone`). causal-weak only requires that no write that a read sees has itself seen the read's source.
//!
//! # Algorithm
//! Each process keeps the least set of writes that its next read will see. Each write keeps the set that its readers also see
//! (`rules`). Each set is paired with the set of writes that must come before one of its members. When a read of `w` sees another
//! write `v` to the key, `v` comes before `w`. So all predecessors of `v` are put before `w` and before all successors of `w`. If
//! `w` is itself before `v`, this event is the first that violates the model. A process's writes to one key are
//! ordered even if they do not come with each other (`own_writes`).
//!
//! ```text
//! P0  W(x)1
//! P1         R(x)1  W(x)2                  what reads 2 sees 1, too
//! P2                       R(x)2           reads 2 and sees 1: so 1 comes before 2
//! P2                              R(x)1    2 would have to come before 1: violated, by this event
//! ```
//!
//! A write is *old* for a process that sees a later write to the key, in that order. Reading it now would be a violation. Writes
//! that are old for all processes are dropped (`forget`). Only their values are remembered, and a read of one is a violation.
//!
//! A read of a value that no process has written yet waits, and its process with it. Where processes wait for each other's
//! writes the causal order has a cycle.
//!
//! # Correctness
//! The sets are the least ones that the definitions allow, and the orders are forced. Conversely, if the orders have no cycle,
//! any order of all writes that extends them satisfies the model. Orders are kept transitively closed, so dropping a write
//! removes no order between the writes that stay.
//!
//! What would a dropped write `d` have added if it had stayed? When a process sees it and reads another write `w` to its key, `d`
//! comes before `w`. If the process also sees a write `v` to the key that comes after `d`, this follows from `v` before `w`. So a
//! set is marked as *covered* if it holds such a `v` for every dropped write. Joining sets preserves that. The writes to drop are
//! chosen so that the sets of all processes are covered, and so are the sets of the writes that they make. A process that joins
//! later is covered once it has read from such a write. Before that, it may read something that can no longer be checked: a
//! dropped value or, if it has seen a dropped write, a write to that key that need not come after it. Then the checker reports
//! that it is lost, never that all is well. So the choice of what to drop does not affect correctness, only how much can be
//! checked. Processes are ignored if they crashed, or if they are silent while much has to be kept.
//!
//! # Complexity
//! For c writes that may still be read and v orders: O(v c²) bits. Most events touch O(v c) bits. An event that adds an order
//! between writes touches O(c²).

mod alone;
mod forget;
mod own_writes;
mod process_order;
mod reads;
mod rows;
mod rules;
mod state;
#[cfg(test)]
mod tests;

use crate::history::{Function, History, KeyId, OpId, Outcome, Value};
use crate::limits::{Meter, Stop};
use crate::model::Model;
use rules::Rules;
use rustc_hash::FxHashMap;
use state::{State, Written};
use std::collections::VecDeque;

/// The size of a waiting step, in bytes.
const WAITING: usize = 64;

/// The result of a step.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Step {
    Fine,
    Violated,
    /// No process has written the value yet.
    Waits,
    /// Checking the step needs data that was dropped.
    Lost,
}

/// A step of a process, reduced to what matters here.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Deed {
    /// It has read a value. The second field is the key's initial value.
    Read(Written, Value),
    /// It begins to write.
    Begin(Written, Value),
    /// Its write took effect.
    Commit,
    /// Its call has no outcome.
    Abandon,
}

/// The queue of a waiting process.
#[derive(Default, Debug)]
struct Line {
    /// Its steps since it began to wait. The first is the read that blocks it.
    deeds: VecDeque<Deed>,
    /// Its write in flight.
    flight: Option<Written>,
}

/// The checker of a stream; see the module.
#[derive(Debug)]
pub(super) struct Sessions {
    state: State,
    lines: Vec<Line>,
    /// For each value, the lines that wait until it is written.
    waiting: FxHashMap<Written, Vec<usize>>,
    /// For each value, the client whose write of it is itself waiting.
    queued: FxHashMap<Written, usize>,
    /// The number of waiting steps.
    many: usize,
    charged: usize,
    /// A call had no outcome: its client may come back under another name.
    crashed: bool,
    /// Drops writes as early as possible. For tests.
    pub(super) eager: bool,
}

impl Sessions {
    /// The checker for a model, if the model is supported.
    pub(super) fn new(model: Model) -> Option<Self> {
        let state = State::new(Rules::of(model)?);
        let (waiting, queued) = (FxHashMap::default(), FxHashMap::default());
        Some(Self {
            state,
            lines: Vec::new(),
            waiting,
            queued,
            many: 0,
            charged: 0,
            crashed: false,
            eager: false,
        })
    }

    /// How many operations wait for the write of a value.
    pub(super) fn waiting(&self) -> usize {
        let operations = |line: &Line| {
            line.deeds.iter().filter(|deed| matches!(deed, Deed::Read(..) | Deed::Begin(..))).count()
        };
        self.lines.iter().map(operations).sum()
    }

    /// Whether it is better to check the whole history again, while that is still possible. With an order for each process, a
    /// process that joins later never catches up.
    pub(super) fn prefers_a_check(&self) -> bool {
        self.crashed && self.state.rules.is_fifo()
    }

    /// How many writes are kept.
    #[cfg(test)]
    pub(super) fn kept(&self) -> usize {
        self.state.writes.len() - self.state.free_writes.len()
    }

    /// Handles a call or an answer.
    ///
    /// # Errors
    /// The limit that was reached.
    pub(super) fn event(
        &mut self,
        history: &History,
        op: OpId,
        is_answer: bool,
        meter: &Meter,
    ) -> Result<Step, Stop> {
        let client = history.process(op).index();
        if client >= self.lines.len() {
            self.lines.resize_with(client + 1, Line::default);
        }
        let (function, outcome) = (history.function(op), history.outcome(op));
        if !matches!(function, Function::Read | Function::Write) {
            // A cas is more than a read followed by a write.
            return Ok(if function == Function::Cas { Step::Lost } else { Step::Fine });
        }
        let micro = history.micro(op);
        let Some(key) = micro.key() else { return Ok(Step::Fine) };
        let (written, initial) = ((key.0, micro.value), history.initial(KeyId(key.0)));
        let deed = match (function, is_answer, outcome) {
            (Function::Write, false, _) => {
                self.lines[client].flight = Some(written);
                Deed::Begin(written, initial)
            }
            (_, false, _) => return Ok(Step::Fine),
            (_, _, Outcome::Info) => {
                self.crashed = true;
                Deed::Abandon
            }
            (Function::Write, _, Outcome::Ok) if self.lines[client].flight != Some(written) => {
                return Ok(Step::Lost);
            }
            (Function::Write, _, Outcome::Ok) => Deed::Commit,
            (Function::Write, _, Outcome::Fail) => return Ok(self.fail(client)),
            (_, _, Outcome::Ok) if micro.value.is_known() => Deed::Read(written, initial),
            _ => return Ok(Step::Fine),
        };
        self.take(client, deed, meter)
    }

    /// A write took no effect.
    fn fail(&mut self, client: usize) -> Step {
        let line = &mut self.lines[client];
        if line.deeds.is_empty() {
            return self.state.fail(client);
        }
        // Waiting steps do not count yet.
        if let Some(Deed::Begin(written, _)) = line.deeds.pop_back() {
            self.many -= 1;
            self.queued.remove(&written);
        }
        Step::Fine
    }

    fn take(&mut self, client: usize, deed: Deed, meter: &Meter) -> Result<Step, Stop> {
        if !self.lines[client].deeds.is_empty() {
            return self.queue(client, deed, meter);
        }
        let mut step = self.act(client, deed, meter)?;
        if step == Step::Waits {
            return self.queue(client, deed, meter);
        }
        // The processes that waited for the value continue, and their writes wake others.
        let mut ready = self.woken(deed);
        while let (Step::Fine, Some(client)) = (step, ready.pop()) {
            while let Some(&deed) = self.lines[client].deeds.front() {
                step = self.act(client, deed, meter)?;
                if step != Step::Fine {
                    break;
                }
                self.lines[client].deeds.pop_front();
                self.many -= 1;
                meter.refund(WAITING);
                if let Deed::Begin(written, _) = deed {
                    self.queued.remove(&written);
                }
                ready.extend(self.woken(deed));
            }
            if let (Step::Waits, Some(&Deed::Read(written, _))) = (step, self.lines[client].deeds.front()) {
                self.waiting.entry(written).or_default().push(client);
                step = self.circle(client);
            }
        }
        Ok(step)
    }

    fn woken(&mut self, deed: Deed) -> Vec<usize> {
        match deed {
            Deed::Begin(written, _) if !self.waiting.is_empty() => {
                self.waiting.remove(&written).unwrap_or_default()
            }
            _ => Vec::new(),
        }
    }

    fn act(&mut self, client: usize, deed: Deed, meter: &Meter) -> Result<Step, Stop> {
        if self.eager {
            self.state.let_go();
        }
        self.state.make_room(meter, &mut self.charged)?;
        match deed {
            Deed::Read(written, initial) => return Ok(self.state.read(client, written, initial)),
            Deed::Begin(written, initial) => return Ok(self.state.begin(client, written, initial)),
            Deed::Commit => self.state.commit(client),
            Deed::Abandon => self.state.abandon(client),
        }
        Ok(Step::Fine)
    }

    /// Queues a step of a waiting process.
    fn queue(&mut self, client: usize, deed: Deed, meter: &Meter) -> Result<Step, Stop> {
        meter.charge(WAITING)?;
        self.many += 1;
        let line = &mut self.lines[client];
        line.deeds.push_back(deed);
        match deed {
            Deed::Read(written, _) if line.deeds.len() == 1 => {
                self.waiting.entry(written).or_default().push(client);
                Ok(self.circle(client))
            }
            Deed::Begin(written, _) => {
                self.queued.insert(written, client);
                let readers = self.waiting.get(&written).cloned().unwrap_or_default();
                let steps = readers.into_iter().map(|reader| self.circle(reader));
                Ok(steps.into_iter().find(|&step| step != Step::Fine).unwrap_or(Step::Fine))
            }
            _ => Ok(Step::Fine),
        }
    }

    /// Whether a process waits for a write that in turn waits for this process.
    fn circle(&self, client: usize) -> Step {
        let mut at = client;
        for _ in 0..self.lines.len() {
            let Some(Deed::Read(written, _)) = self.lines[at].deeds.front() else { return Step::Fine };
            match self.queued.get(written) {
                Some(&next) if next == client => {
                    let forced = self.state.rules.writes_follow_reads();
                    return if forced { Step::Violated } else { Step::Lost };
                }
                Some(&next) => at = next,
                None => return Step::Fine,
            }
        }
        Step::Fine
    }
}
