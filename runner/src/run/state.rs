//! What the clients of a run share: which operation each does next, and what follows from its result.

use super::convergence::Convergence;
use super::coverage::Coverage;
use super::drain::Drain;
use super::readiness::{Patience, Readiness};
use super::stalls::Stalls;
use super::warm_up::{Progress, WarmUp};
use super::{Settings, Stop, System};
use crate::history::{Caller, History, Invocation};
use crate::{Error, Generator, Key, Operation, Pause, Response, Session};
use std::collections::VecDeque;
use std::time::Instant;

pub(super) enum Phase {
    WarmUp(Box<WarmUp>),
    /// The warm-up has ended. The other clients are starting, and no operation is recorded.
    Gathering,
    Main,
    FinalReads,
    Done,
}

/// The place of one client. It passes from thread to thread.
pub(super) struct Slot {
    /// The number of the thread that has it, if any.
    pub(super) thread: Option<u64>,
    pub(super) deadline: Option<Instant>,
    pub(super) running: Option<Task>,
    /// The node of its last attempt to connect.
    pub(super) connects_to: usize,
    pub(super) readiness: Readiness,
    /// The final reads that no other client may do.
    final_reads: VecDeque<FinalRead>,
}

pub(super) struct Task {
    pub(super) invocation: Invocation,
    pub(super) pause: Option<Pause>,
    purpose: Purpose,
}

#[derive(Clone, Copy)]
enum Purpose {
    Probe,
    WarmUp,
    Main,
    FinalRead(FinalRead),
    Drain,
}

#[derive(Clone, Copy)]
struct FinalRead {
    key: Key,
    /// How often it has completed.
    times: u32,
    /// Where it must be read, if that matters.
    node: Option<usize>,
    /// The process whose stale read it repeats.
    process: Option<i64>,
}

pub(super) struct State {
    pub(super) phase: Phase,
    pub(super) history: History,
    pub(super) generator: Generator,
    pub(super) coverage: Coverage,
    pub(super) stalls: Stalls,
    pub(super) slots: Vec<Slot>,
    pub(super) threads_started: u64,
    pub(super) threads_alive: usize,
    /// Why the run cannot go on.
    pub(super) stop: Option<Stop>,
    /// The adapter is at fault, so a violation in the history need not be the store's.
    pub(super) is_tainted: bool,
    convergence: Option<Convergence>,
    /// It takes the place of the other final reads.
    drain: Option<Drain>,
    /// The final reads that any client may do.
    final_reads: VecDeque<FinalRead>,
    /// The key of the probes. A single bank has only its own, which cannot be read before it is opened.
    probe_key: Option<Key>,
    /// The nodes from this number on are replicas.
    primaries: usize,
    processes: i64,
}

impl State {
    pub(super) fn new(settings: &Settings, system: &System, history: History) -> Self {
        let mut generator = Generator::varied(settings.workload, settings.keys, settings.seed);
        generator = generator.for_clients(settings.clients);
        if settings.deletes {
            generator = generator.with_deletes();
        }
        if settings.has_many_banks {
            generator = generator.with_many_banks(settings.keys);
        }

        Self {
            phase: Phase::Gathering,
            history,
            probe_key: (!generator.has_one_bank()).then(|| generator.spare_key()),
            generator,
            coverage: Coverage::new(settings.clients, &system.names()),
            stalls: Stalls::default(),
            slots: Vec::new(),
            threads_started: 0,
            threads_alive: 0,
            stop: None,
            is_tainted: false,
            convergence: settings.settle.and_then(|_| Convergence::of(settings.workload)),
            drain: Drain::of(settings.workload),
            final_reads: VecDeque::new(),
            primaries: system.nodes.len().max(1),
            processes: 0,
        }
    }

    /// The node of a client, and its replica.
    pub(super) fn nodes_of(&self, client: usize) -> (usize, Option<usize>) {
        let replicas = self.coverage.nodes.len().saturating_sub(self.primaries);
        (client % self.primaries, client.checked_rem(replicas).map(|replica| self.primaries + replica))
    }

    pub(super) fn add_client(&mut self, patience: Patience) {
        let (primary, replica) = self.nodes_of(self.slots.len());
        let is_read_only = self.generator.final_read(Key(0), &Session::new(0)).is_read_only();
        // The first client is waited for before anything is written.
        let replica = replica.filter(|_| is_read_only && !self.slots.is_empty());

        self.slots.push(Slot {
            thread: None,
            deadline: None,
            running: None,
            connects_to: primary,
            readiness: Readiness::new([primary].into_iter().chain(replica).collect(), patience),
            final_reads: VecDeque::new(),
        });
    }

    /// The next operation of a client, if the phase has one. Its process gets a name with its first recorded operation.
    pub(super) fn next(&mut self, client: usize, session: &mut Option<Session>) -> Option<Task> {
        if let Some(node) = self.slots[client].readiness.next() {
            return Some(self.probe(client, node));
        }
        let final_read = match self.phase {
            Phase::Gathering | Phase::Done => return None,
            Phase::FinalReads if self.drain.is_some() => return self.next_of_drain(client, session),
            Phase::FinalReads => {
                Some(self.slots[client].final_reads.pop_front().or_else(|| self.final_reads.pop_front())?)
            }
            Phase::WarmUp(_) | Phase::Main => None,
        };

        let (primary, replica) = self.nodes_of(client);
        let session = session.get_or_insert_with(|| Session::new(self.new_process()));
        let mut caller = Caller { client, process: session.process(), node: primary };

        let (operation, purpose) = match (final_read, &mut self.phase) {
            (Some(read), _) => {
                caller.node = read.node.unwrap_or(primary);
                caller.process = read.process.unwrap_or(caller.process);
                (self.generator.final_read(read.key, session), Purpose::FinalRead(read))
            }
            (None, Phase::WarmUp(warm_up)) => (warm_up.next(&mut self.generator, session), Purpose::WarmUp),
            (None, _) => {
                let operation = self.generator.next(session);
                caller.node = replica.filter(|_| operation.is_read_only()).unwrap_or(primary);
                (operation, Purpose::Main)
            }
        };

        self.drain.iter_mut().for_each(|drain| drain.invoke(&operation));
        let mut task = Task { invocation: self.history.invoke(caller, operation), pause: None, purpose };
        if matches!(purpose, Purpose::Main) {
            task.pause = self.generator.pause();
            self.coverage.invoke(&task.invocation);
        }
        Some(task)
    }

    fn next_of_drain(&mut self, client: usize, session: &mut Option<Session>) -> Option<Task> {
        let drain = self.drain.as_mut()?;
        let operation = drain.next(client, &mut self.generator)?;
        session.take_if(|session| !drain.admits(session.process()));

        let process = session.get_or_insert_with(|| Session::new(self.new_process())).process();
        let caller = Caller { client, process, node: self.nodes_of(client).0 };
        Some(Task {
            invocation: self.history.invoke(caller, operation),
            pause: None,
            purpose: Purpose::Drain,
        })
    }

    fn new_process(&mut self) -> i64 {
        self.processes += 1;
        self.processes - 1
    }

    fn probe(&mut self, client: usize, node: usize) -> Task {
        let caller = Caller { client, process: client as i64, node };
        let bank = self.generator.first_key();
        let operation = match self.probe_key {
            None if matches!(self.phase, Phase::WarmUp(_)) => Operation::OpenBank(bank),
            key => self.generator.final_read(key.unwrap_or(bank), &Session::new(caller.process)),
        };
        Task { invocation: Invocation::unrecorded(caller, operation), pause: None, purpose: Purpose::Probe }
    }

    pub(super) fn complete(&mut self, task: &Task, result: &Result<Response, Error>) {
        let Task { invocation, purpose, .. } = task;
        if matches!(purpose, Purpose::Probe) {
            return self.complete_probe(invocation, result);
        }

        let reinterpreted = self.reinterpret(task, result).map(Err);
        let result = reinterpreted.as_ref().unwrap_or(result);
        let end = self.history.complete(invocation, result);
        self.convergence.iter_mut().for_each(|convergence| convergence.observe(invocation, result, end));
        self.drain.iter_mut().for_each(|drain| drain.complete(invocation, result));

        match (*purpose, result) {
            (Purpose::Main, _) => {
                self.coverage.complete(invocation, result, end);
                self.stalls.complete(&invocation.operation, result, end);
            }
            (Purpose::FinalRead(read), _) => self.complete_final_read(read, invocation.caller.client, result),
            _ => {}
        }
        if let Err(error) = result
            && !error.may_pass()
        {
            return self.end_with(error);
        }

        if let Phase::WarmUp(warm_up) = &mut self.phase {
            match warm_up.observe(&invocation.operation, result, &mut self.generator) {
                Progress::Running => {}
                Progress::Passed => self.phase = Phase::Gathering,
                Progress::Failed(message) => self.end_with(&Error::Fatal(message)),
                Progress::Wrong(message) => self.end_with(&Error::OutOfStep(message)),
            }
        }
    }

    /// What missing data means where it was found.
    fn reinterpret(&self, task: &Task, result: &Result<Response, Error>) -> Option<Error> {
        let Err(Error::Missing(message)) = result else { return None };
        Some(match &self.phase {
            // It may be catching up from nothing.
            _ if task.invocation.caller.node >= self.primaries => Error::Unknown(message.clone()),
            Phase::WarmUp(warm_up) if warm_up.compares() => {
                Error::Fatal(format!("{message} for one client alone, so the adapter is probably wrong"))
            }
            _ => Error::Impossible(message.clone()),
        })
    }

    fn complete_probe(&mut self, probe: &Invocation, result: &Result<Response, Error>) {
        let Invocation { operation, caller, .. } = probe;
        let is_opening = matches!(operation, Operation::OpenBank(_));
        let error = match result {
            Ok(_) => return self.slots[caller.client].readiness.succeed(),
            Err(error) => error,
        };

        if matches!(error, Error::Impossible(_)) {
            let caller = Caller { process: self.new_process(), ..*caller };
            let invocation = self.history.invoke(caller, operation.clone());
            self.history.complete(&invocation, result);
        }
        if !error.may_pass() {
            return self.end_with(error);
        }

        let readiness = &mut self.slots[caller.client].readiness;
        let is_waited_for = readiness.fail();
        if is_waited_for {
            // The attempt may still take effect, so the next one gets a bank of its own.
            is_opening.then(|| self.generator.move_bank());
        } else if is_opening {
            self.end_with(&Error::Fatal(format!("a client that runs alone cannot open the bank: {error}")));
        } else if readiness.is_overdue() && matches!(self.phase, Phase::WarmUp(_)) {
            let name = &self.coverage.nodes[caller.node].0;
            self.end_with(&Error::Fatal(format!("{name} was not ready within --start-timeout: {error}")));
        } else {
            self.history.count_error(error);
        }
    }

    pub(super) fn connection_failed(&mut self, client: usize, node: usize, error: &Error) {
        let message = format!("cannot connect to {}: {error}", self.coverage.nodes[node].0);
        let readiness = &mut self.slots[client].readiness;
        if error.may_pass() && readiness.next().is_some() && readiness.fail() {
            return;
        }

        if !error.may_pass() || matches!(self.phase, Phase::WarmUp(_)) {
            self.end_with(&Error::Fatal(message));
        } else {
            self.history.count_error(&Error::Unknown(message));
        }
    }

    /// Takes a client from its thread. What it was doing has an unknown outcome.
    pub(super) fn abandon(&mut self, client: usize, reason: &str) {
        let slot = &mut self.slots[client];
        slot.thread = None;
        match (slot.running.take(), slot.deadline.take()) {
            (Some(task), _) => self.complete(&task, &Err(Error::unknown(reason))),
            (None, Some(_)) => {
                let node = slot.connects_to;
                self.connection_failed(client, node, &Error::unknown(reason));
            }
            (None, None) => {}
        }
    }

    pub(super) fn end_with(&mut self, error: &Error) {
        self.is_tainted |= matches!(error, Error::OutOfStep(_));
        self.phase = Phase::Done;
        self.stop.get_or_insert_with(|| match error {
            Error::Impossible(_) => Stop::Impossible,
            _ => Stop::Error(error.to_string()),
        });
    }

    /// Every key is read once. If the nodes must converge, it is read on each of them.
    pub(super) fn begin_final_reads(&mut self) {
        let keys = match self.probe_key {
            Some(probed) => (0..self.generator.keys()).map(Key).filter(|&key| key != probed).collect(),
            None => vec![self.generator.first_key()],
        };
        let read = |node, key| FinalRead { key, times: 0, node, process: None };

        let nodes = self.coverage.nodes.len();
        if let Some(drain) = &mut self.drain {
            drain.begin(self.processes);
        } else if self.convergence.is_none() || nodes == 1 {
            self.final_reads = keys.iter().map(|&key| read(None, key)).collect();
        } else {
            for node in 0..nodes {
                let reaches = |&client: &usize| {
                    let (primary, replica) = self.nodes_of(client);
                    primary == node || replica == Some(node)
                };
                let clients: Vec<usize> = (0..self.slots.len()).filter(reaches).collect();
                for (&key, &client) in keys.iter().zip(clients.iter().cycle()) {
                    self.slots[client].final_reads.push_back(read(Some(node), key));
                }
            }
        }

        if !matches!(self.phase, Phase::Done) {
            self.phase = Phase::FinalReads;
        }
    }

    /// Records a loss that only the final polls as a whole show.
    pub(super) fn record_vanished(&mut self) {
        let Some((poll, node, error)) = self.drain.as_mut().and_then(Drain::take_vanished) else { return };
        let caller = Caller { client: 0, process: self.new_process(), node };

        let invocation = self.history.invoke(caller, poll);
        self.end_with(&error);
        self.history.complete(&invocation, &Err(error));
    }

    /// The last reads that do not agree yet, with their keys.
    pub(super) fn stale_reads(&self) -> Vec<(Key, Caller)> {
        self.convergence.as_ref().map(Convergence::stale_reads).unwrap_or_default()
    }

    pub(super) fn repeat(&mut self, reads: &[(Key, Caller)]) {
        for &(key, Caller { client, process, node }) in reads {
            let read = FinalRead { key, times: 0, node: Some(node), process: Some(process) };
            self.slots[client].final_reads.push_back(read);
        }
    }

    /// The operations that must still complete before the final state is known. One of the main phase may change it.
    pub(super) fn outstanding(&self) -> usize {
        let of_slot = |slot: &Slot| slot.final_reads.len() + usize::from(slot.running.is_some());
        self.final_reads.len()
            + self.drain.as_ref().map_or(0, Drain::outstanding)
            + self.slots.iter().map(of_slot).sum::<usize>()
    }

    fn complete_final_read(&mut self, read: FinalRead, client: usize, result: &Result<Response, Error>) {
        let times = read.times + u32::from(result.is_ok());
        if result.as_ref().map_or(true, |response| self.generator.reads_again(response, times)) {
            let queue =
                if read.node.is_some() { &mut self.slots[client].final_reads } else { &mut self.final_reads };
            queue.push_back(FinalRead { times, ..read });
        }
    }
}
