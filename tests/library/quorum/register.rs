//! A replicated register whose messages arrive in any order, or never. It shares no code with the quorum crate.
//!
//! An operation returns as soon as it has its quorum. A slow reply would only make it longer, which hides violations.

use rustc_hash::FxHashSet;
use std::collections::BTreeSet;
use tribunal_checker::history::{Function, History, HistoryBuilder, Micro, Operation, Value};

/// A bit for each replica.
pub(super) type Set = u32;

/// A counter, and the number of the write, which breaks ties. The initial counter is 0.
type Version = (u8, u8);

const MOST_OPERATIONS: usize = 8;

/// Where a write gets its version.
#[derive(Clone, Copy, Debug)]
pub(super) enum Versions {
    Clock,
    ReadQuorum,
    WriteQuorum,
}

/// The minimal quorums of `n` replicas.
#[derive(Debug)]
pub(super) struct Quorums {
    pub(super) n: usize,
    pub(super) reads: Vec<Set>,
    pub(super) writes: Vec<Set>,
}

impl Quorums {
    pub(super) fn new(n: usize, reads: impl Fn(Set) -> bool, writes: impl Fn(Set) -> bool) -> Self {
        let minimal = |is_quorum: &dyn Fn(Set) -> bool| {
            let needs_all = |&set: &Set| (0..n).all(|i| set & 1 << i == 0 || !is_quorum(set ^ 1 << i));
            (0..1 << n).filter(|&set| is_quorum(set)).filter(needs_all).collect()
        };
        Self { n, reads: minimal(&reads), writes: minimal(&writes) }
    }

    pub(super) fn has_write_quorum(&self, set: Set) -> bool {
        self.writes.iter().any(|quorum| quorum & !set == 0)
    }
}

#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Replica {
    version: Version,
    /// A bit for each operation whose query it has answered.
    answered: u8,
    /// A bit for each operation whose version is on its way here.
    inbox: u8,
}

#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
enum Phase {
    #[default]
    Waiting,
    Querying,
    Storing,
    Done,
}

#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub(super) struct Call {
    phase: Phase,
    version: Version,
    /// A bit for each operation that had returned when this one began.
    after: u8,
}

/// What the clients saw.
pub(super) type Calls = [Call; MOST_OPERATIONS];

#[derive(Clone, PartialEq, Eq, Hash)]
struct State {
    replicas: Vec<Replica>,
    calls: Calls,
}

impl State {
    fn replicas_where(&self, holds: impl Fn(&Replica) -> bool) -> Set {
        self.replicas.iter().rev().fold(0, |set, replica| set << 1 | Set::from(holds(replica)))
    }

    fn done(&self) -> u8 {
        self.calls.iter().rev().fold(0, |set, call| set << 1 | u8::from(call.phase == Phase::Done))
    }
}

#[derive(Clone, Copy)]
enum Step {
    Begin { op: usize },
    Query { op: usize, at: usize },
    Store { op: usize, at: usize },
}

#[derive(Debug)]
pub(super) struct Register<'a> {
    quorums: &'a Quorums,
    versions: Versions,
    write_back: bool,
    /// The client and the function of each operation.
    operations: Vec<(i64, Function)>,
}

impl<'a> Register<'a> {
    /// `program` has a word for each client, such as `W RR`.
    pub(super) fn new(quorums: &'a Quorums, versions: Versions, write_back: bool, program: &str) -> Self {
        let function = |letter| if letter == 'W' { Function::Write } else { Function::Read };
        let clients = (0..).zip(program.split(' '));
        let operations = clients.flat_map(|(client, word)| word.chars().map(move |c| (client, function(c))));

        Self { quorums, versions, write_back, operations: operations.collect() }
    }

    /// The results of all orders of messages. The replicas must be interchangeable.
    pub(super) fn all_runs(&self) -> BTreeSet<Calls> {
        let (mut open, mut seen, mut runs) = (vec![self.start()], FxHashSet::default(), BTreeSet::new());

        while let Some(state) = open.pop() {
            if self.has_ended(&state) {
                runs.insert(state.calls);
                continue;
            }

            for step in self.steps(&state) {
                let mut next = state.clone();
                self.take(&mut next, step);

                next.replicas.sort_unstable();
                if seen.insert(next.clone()) {
                    open.push(next);
                }
            }
        }
        runs
    }

    /// The result of one order. Some messages are very slow, since an even network rarely shows a violation.
    pub(super) fn random_run(&self, random: &mut fastrand::Rng) -> Calls {
        let slow = [(); MOST_OPERATIONS].map(|()| random.u32(..) | random.u32(..));
        let mut state = self.start();

        while !self.has_ended(&state) {
            let delay = |step: &Step| match *step {
                Step::Store { op, at } if slow[op] & 1 << at != 0 => random.u32(..10_000),
                _ => random.u32(..100),
            };
            let step = self.steps(&state).into_iter().min_by_key(delay).expect("no operation is stuck");
            self.take(&mut state, step);
        }
        state.calls
    }

    /// A history with the same results, and the same order in real time.
    pub(super) fn history(&self, calls: &Calls) -> History {
        let mut builder = HistoryBuilder::new();
        let key = builder.key_text("x");
        let start = |call: &Call| 2 * i64::from(call.after.count_ones());

        for (op, (&(client, function), call)) in self.operations.iter().zip(calls).enumerate() {
            let later = calls.iter().filter(|other| other.after & 1 << op != 0);
            let end = later.map(start).min().unwrap_or(2 * MOST_OPERATIONS as i64) - 1;

            let (counter, write) = call.version;
            let value = if counter == 0 { Value::NULL } else { builder.int(i64::from(write) + 1) };
            let micros = [Micro::new(function, key, value)];
            let operation = Operation::new(builder.process_int(client), function, &micros);
            builder.push(&Operation { start: Some(start(call)), end: Some(end), ..operation }).unwrap();
        }
        builder.finish().unwrap()
    }

    fn start(&self) -> State {
        State { replicas: vec![Replica::default(); self.quorums.n], calls: Calls::default() }
    }

    fn has_ended(&self, state: &State) -> bool {
        state.done().count_ones() as usize == self.operations.len()
    }

    /// The quorums that an operation may query.
    fn queried(&self, op: usize) -> &[Set] {
        match (self.operations[op].1, self.versions) {
            (Function::Write, Versions::WriteQuorum) => &self.quorums.writes,
            _ => &self.quorums.reads,
        }
    }

    fn steps(&self, state: &State) -> Vec<Step> {
        let mut steps = Vec::new();

        for (op, &(client, _)) in self.operations.iter().enumerate() {
            match state.calls[op].phase {
                Phase::Waiting => {
                    let is_first = op == 0 || self.operations[op - 1].0 != client;
                    if is_first || state.calls[op - 1].phase == Phase::Done {
                        steps.push(Step::Begin { op });
                    }
                }
                Phase::Querying => {
                    let answered = state.replicas_where(|replica| replica.answered & 1 << op != 0);
                    let possible = self.queried(op).iter().filter(|&quorum| answered & !quorum == 0);
                    let useful = possible.fold(0, |all, quorum| all | quorum) & !answered;

                    let replicas = (0..self.quorums.n).filter(|at| useful & 1 << at != 0);
                    steps.extend(replicas.map(|at| Step::Query { op, at }));
                }
                Phase::Storing | Phase::Done => {
                    let replicas = (0..self.quorums.n).filter(|&at| state.replicas[at].inbox & 1 << op != 0);
                    steps.extend(replicas.map(|at| Step::Store { op, at }));
                }
            }
        }
        steps
    }

    fn take(&self, state: &mut State, step: Step) {
        match step {
            Step::Begin { op } => {
                state.calls[op] = Call { phase: Phase::Querying, version: (0, 0), after: state.done() };

                if let (Function::Write, Versions::Clock) = (self.operations[op].1, self.versions) {
                    state.calls[op].version = state.calls.iter().map(|call| call.version).max().unwrap();
                    self.end_query(state, op);
                }
            }
            Step::Query { op, at } => {
                state.calls[op].version = state.calls[op].version.max(state.replicas[at].version);
                state.replicas[at].answered |= 1 << op;

                if self.queried(op).contains(&state.replicas_where(|replica| replica.answered & 1 << op != 0))
                {
                    self.end_query(state, op);
                }
            }
            Step::Store { op, at } => {
                state.replicas[at].version = state.replicas[at].version.max(state.calls[op].version);
                state.replicas[at].inbox &= !(1 << op);

                if self.quorums.has_write_quorum(state.replicas_where(|replica| replica.inbox & 1 << op == 0))
                {
                    state.calls[op].phase = Phase::Done;
                }
                drop_idle_messages(state);
            }
        }
    }

    fn end_query(&self, state: &mut State, op: usize) {
        let is_write = self.operations[op].1 == Function::Write;
        let stores = is_write || self.write_back;

        let call = &mut state.calls[op];
        call.phase = if stores { Phase::Storing } else { Phase::Done };
        if is_write {
            call.version = (call.version.0 + 1, op as u8);
        }

        for replica in &mut state.replicas {
            replica.answered &= !(1 << op);
            replica.inbox |= u8::from(stores) << op;
        }
    }
}

/// A message that changes no replica, and that nobody waits for, would only multiply the states.
fn drop_idle_messages(state: &mut State) {
    for (op, call) in state.calls.iter().enumerate().filter(|(_, call)| call.phase == Phase::Done) {
        for replica in state.replicas.iter_mut().filter(|replica| replica.version >= call.version) {
            replica.inbox &= !(1 << op);
        }
    }
}
