//! The operations that a proof may use, and what the history says about them.

use crate::find::orders::{given, is_mismatch, taken};
use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet};
use tribunal_checker::certificate::Assumption;
use tribunal_checker::engine::{HoldEnd, Holds, VersionIndex};
use tribunal_checker::history::{Function, History, KeyId, LockId, OpId, Outcome, ProcessId, Value};
use tribunal_checker::model::Model;
use tribunal_checker::model::versions::{name_sources, order_writes};

/// The most operations of a scene.
const LARGEST: usize = 2_048;

/// The most sources of a read with a version that are told apart.
const MOST_TIMEOUTS: usize = 8;
/// The steps of one search. A step compares two operations, or visits a word of a matrix.
const STEPS: usize = 200_000_000;

/// Each operation of the scene adds this many steps to the budget, so that a small hopeless search ends soon.
const STEPS_EACH: usize = 200_000;

/// The place of an operation in a scene.
pub(super) type Node = usize;

/// An operation with the facts that the rules ask about.
pub(super) struct Member {
    pub(super) op: OpId,
    pub(super) process: ProcessId,
    pub(super) function: Function,
    pub(super) key: Option<KeyId>,
    pub(super) lock: Option<LockId>,
    pub(super) reads: Option<Value>,
    pub(super) writes: Option<Value>,
    pub(super) is_certain: bool,
    /// Its place in its process.
    pub(super) rank: usize,
}

pub(super) struct Scene<'a> {
    pub(super) history: &'a History,
    pub(super) model: Model,
    /// Ascending.
    pub(super) members: Vec<Member>,
    /// Each acquire with the release that ends its hold, if one does. Holds whose end is uncertain are left out.
    pub(super) holds: Vec<(Node, Option<Node>)>,
    locks: Holds,
    /// Versions order the writes of a key.
    pub(super) is_versioned: bool,
    /// The possible sources of each read. `None` is the initial value.
    candidates: BTreeMap<Node, Vec<Option<Node>>>,
    /// The writes to each key, ascending.
    writes: BTreeMap<Option<KeyId>, Vec<Node>>,
    steps_left: Cell<usize>,
}

impl<'a> Scene<'a> {
    /// The operations `about`, every write that they may have read, and the ends of their holds. `None` if those are too many.
    pub(super) fn around(history: &'a History, model: Model, about: &[OpId]) -> Option<Self> {
        let takes_part = |&op: &OpId| match history.function(op) {
            Function::Cas if is_mismatch(history, op) => {
                model == Model::Sequential && history.outcome(op) == Outcome::Ok
            }
            Function::Read | Function::Write | Function::Cas => {
                read_of(history, op).or(write_of(history, op)).is_some()
            }
            Function::Acquire | Function::Release | Function::Sync => {
                model.is_synchronised() && history.outcome(op) == Outcome::Ok && !history.was_refused(op)
            }
            _ => false,
        };
        let mut ops: BTreeSet<OpId> = about.iter().copied().filter(takes_part).take(LARGEST + 1).collect();

        // A cas that is only here as a source is treated as a plain write.
        let candidates = possible_sources(history, model, &ops)?;
        ops.extend(candidates.values().flatten().flatten());
        if ops.len() > LARGEST {
            return None;
        }

        let locks = if model.is_synchronised() { Holds::new(history, &|_| true) } else { Holds::default() };
        let with_end = |&acquire: &OpId| match locks.end(history, acquire) {
            HoldEnd::By(release) => Some((acquire, Some(release))),
            HoldEnd::Never => Some((acquire, None)),
            HoldEnd::Uncertain => None,
        };
        let acquires = ops.iter().filter(|&&op| history.function(op) == Function::Acquire);
        let holds: Vec<(OpId, Option<OpId>)> = acquires.filter_map(with_end).collect();
        ops.extend(holds.iter().filter_map(|hold| hold.1));

        let mut scene = Self {
            history,
            model,
            members: members(history, &ops),
            holds: Vec::new(),
            locks,
            is_versioned: order_writes(model) && name_sources(history, model),
            candidates: BTreeMap::new(),
            writes: BTreeMap::new(),
            steps_left: Cell::new(STEPS.min(STEPS_EACH * ops.len())),
        };
        for (node, member) in scene.members.iter().enumerate().filter(|(_, member)| member.writes.is_some()) {
            scene.writes.entry(member.key).or_default().push(node);
        }
        for (acquire, release) in holds {
            scene.holds.push((scene.node(acquire), release.map(|release| scene.node(release))));
        }
        for (read, sources) in candidates {
            let sources = sources.iter().map(|source| source.map(|write| scene.node(write))).collect();
            scene.candidates.insert(scene.node(read), sources);
        }
        Some(scene)
    }

    pub(super) fn nodes(&self) -> std::ops::Range<Node> {
        0..self.members.len()
    }

    pub(super) fn op(&self, node: Node) -> OpId {
        self.members[node].op
    }

    pub(super) fn node(&self, op: OpId) -> Node {
        self.members.partition_point(|member| member.op < op)
    }

    /// Nothing comes after an operation without an answer.
    pub(super) fn in_program_order(&self, a: Node, b: Node) -> bool {
        let (a, b) = (&self.members[a], &self.members[b]);
        a.process == b.process && a.rank < b.rank && a.is_certain
    }

    pub(super) fn in_real_time(&self, a: Node, b: Node) -> bool {
        let (history, first) = (self.history, &self.members[a]);
        let end = if self.model == Model::Strict { history.start(first.op) } else { history.end(first.op) };
        history.is_timed() && first.is_certain && end < history.start(self.op(b))
    }

    /// Whether the hold of an acquire cannot lapse before a later one.
    pub(super) fn lasts(&self, acquire: Node, later: Node) -> bool {
        self.locks.lasts(self.history, self.op(acquire), self.op(later))
    }

    /// Whether a synchronisation operation takes part in happens-before, if it is not after `later`.
    pub(super) fn is_effective(&self, call: Node, later: Node) -> bool {
        self.members[call].function != Function::Release
            || self.locks.publishes(self.history, self.op(call), self.op(later))
    }

    /// Whether the model puts an operation before a write to its key, because that has a greater version.
    pub(super) fn is_older(&self, first: Node, write: Node) -> bool {
        let [lower, greater] = [first, write].map(|node| self.history.version(self.op(node)));
        self.is_versioned && lower.is_some() && lower < greater
    }

    pub(super) fn share_key(&self, a: Node, b: Node) -> bool {
        self.members[a].key.is_some() && self.members[a].key == self.members[b].key
    }

    pub(super) fn spend(&self, steps: usize) {
        self.steps_left.set(self.steps_left.get().saturating_sub(steps));
    }

    pub(super) fn is_spent(&self) -> bool {
        self.steps_left.get() == 0
    }
}

/// The writes that each read among `ops` may have seen, after the initial value as `None`. A cas that mismatched saw any other value
/// than the one that it compared with. Returns `None` if a read has too many.
fn possible_sources(
    history: &History,
    model: Model,
    ops: &BTreeSet<OpId>,
) -> Option<BTreeMap<OpId, Vec<Option<OpId>>>> {
    let mut readers: BTreeMap<(KeyId, Value), Vec<OpId>> = BTreeMap::new();
    let mut mismatches: BTreeMap<KeyId, Vec<OpId>> = BTreeMap::new();
    let mut sources: BTreeMap<OpId, Vec<Option<OpId>>> = BTreeMap::new();
    let index = if name_sources(history, model) { Some(VersionIndex::new(history, model)) } else { None };
    for &op in ops {
        if let Some(named) = index.as_ref().and_then(|index| index.sources(op)) {
            // A proof that tried each of many timeouts would say nothing.
            sources.extend(Some((op, named)).filter(|(_, named)| (1..=MOST_TIMEOUTS).contains(&named.len())));
        } else if let Some(cell) = read_of(history, op) {
            readers.entry(cell).or_default().push(op);
        } else if is_mismatch(history, op) {
            mismatches.entry(history.micro(op).key()?).or_default().push(op);
        }
    }

    let keys: BTreeSet<KeyId> = ops.iter().filter_map(|&op| history.micro(op).key()).collect();
    let initial = keys.into_iter().map(|key| (None, (key, history.initial(key))));
    let written = history.ops().filter_map(|op| Some((Some(op), write_of(history, op)?)));

    for (source, (key, value)) in initial.chain(written) {
        let refused =
            mismatches.get(&key).into_iter().flatten().filter(|&&cas| history.micro(cas).value != value);
        for &read in readers
            .get(&(key, value))
            .into_iter()
            .flatten()
            .chain(refused)
            .filter(|&&read| Some(read) != source)
        {
            let own = sources.entry(read).or_default();
            own.push(source);
            if own.len() > LARGEST {
                return None;
            }
        }
    }
    Some(sources)
}

fn members(history: &History, ops: &BTreeSet<OpId>) -> Vec<Member> {
    let processes: BTreeSet<ProcessId> = ops.iter().map(|&op| history.process(op)).collect();
    let ranked = processes.iter().flat_map(|&process| history.program_order(process).iter().enumerate());
    let ranks: BTreeMap<OpId, usize> =
        ranked.filter(|(_, op)| ops.contains(op)).map(|(rank, &op)| (op, rank)).collect();

    let member = |(op, rank): (OpId, usize)| Member {
        op,
        process: history.process(op),
        function: history.function(op),
        key: history.micro(op).key(),
        lock: history.micro(op).lock(),
        reads: read_of(history, op).map(|cell| cell.1),
        writes: write_of(history, op).map(|cell| cell.1),
        is_certain: history.outcome(op) == Outcome::Ok,
        rank,
    };
    ranks.into_iter().map(member).collect()
}

/// What an operation read, if it happened.
fn read_of(history: &History, op: OpId) -> Option<(KeyId, Value)> {
    let is_open_cas = history.function(op) == Function::Cas && history.outcome(op) == Outcome::Info;
    taken(history, op).next().filter(|_| is_open_cas || history.outcome(op) == Outcome::Ok)
}

/// What an operation wrote, if it happened.
fn write_of(history: &History, op: OpId) -> Option<(KeyId, Value)> {
    given(history, op).next().filter(|_| history.outcome(op) != Outcome::Fail)
}

/// What is known about reads in one case.
pub(super) struct Sources {
    /// The source of each read that happened, where it is known.
    pub(super) of: BTreeMap<Node, Option<Node>>,
    /// For each node: it was answered, or something that happened read from it.
    happened: Vec<bool>,
}

impl Sources {
    pub(super) fn new(scene: &Scene<'_>, given: &[Assumption]) -> Self {
        // The verifier takes the source of a mismatch only as an assumption.
        let unique = scene
            .candidates
            .iter()
            .filter(|&(&read, candidates)| candidates.len() == 1 && scene.members[read].reads.is_some());
        let mut of: BTreeMap<Node, Option<Node>> = unique.map(|(&read, only)| (read, only[0])).collect();
        for assumption in given {
            if let Assumption::Source { read, write } = *assumption {
                of.insert(scene.node(read), write.map(|write| scene.node(write)));
            }
        }

        let mut happened: Vec<bool> = scene.members.iter().map(|member| member.is_certain).collect();
        let mut readers: Vec<Node> = of.keys().copied().filter(|&read| happened[read]).collect();
        while let Some(read) = readers.pop() {
            if let Some(&Some(source)) = of.get(&read)
                && !happened[source]
            {
                happened[source] = true;
                readers.push(source);
            }
        }

        of.retain(|&read, _| happened[read]);
        Self { of, happened }
    }

    /// The writes that happened.
    pub(super) fn writes(&self, scene: &Scene<'_>) -> impl Iterator<Item = Node> {
        scene.nodes().filter(|&node| scene.members[node].writes.is_some() && self.happened[node])
    }

    /// The other writes to the key of a node that happened.
    pub(super) fn writes_beside(&self, scene: &Scene<'_>, node: Node) -> impl Iterator<Item = Node> {
        let writes = scene.writes.get(&scene.members[node].key).map_or(&[][..], Vec::as_slice);
        writes.iter().copied().filter(move |&write| write != node && self.happened[write])
    }

    /// The possible sources of each read whose source is still open.
    pub(super) fn questions(&self, scene: &Scene<'_>) -> impl Iterator<Item = Vec<Assumption>> {
        let is_open = |read: Node| {
            let differs_by_view =
                scene.members[read].writes.is_some() && matches!(scene.model, Model::Fifo | Model::Slow);
            self.happened[read] && !self.of.contains_key(&read) && !differs_by_view
        };

        let open = scene.candidates.iter().filter(move |&(&read, _)| is_open(read));
        open.map(|(&read, candidates)| {
            let source = |write: &Option<Node>| Assumption::Source {
                read: scene.op(read),
                write: write.map(|write| scene.op(write)),
            };
            candidates.iter().map(source).collect()
        })
    }
}
