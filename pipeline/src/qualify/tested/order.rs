//! Looks for a read that must see an update of its object.
//!
//! Nearly always, real time or the reader's own process gives one. Otherwise the reader may have *learned* of the update, through
//! what it has read or through a lock. For that, each object gets a bit, and a sweep passes 64 bits along the edges of the order.

use super::Search;
use super::access::{Access, Object, Role};
use super::locks::Holds;
use super::obligations::Obligations;
use rustc_hash::FxHashMap;
use tribunal_base::csr::Csr;

use tribunal_checker::history::{History, KeyId, NEVER, OperationLevel, ProcessId, Value};
use tribunal_checker::model::clocks::HappenedBefore;
use tribunal_checker::model::{Guarantees, Model};

/// The elements of collections give at most this many pairs of an update and a read.
const MOST_PAIRS: usize = 1 << 21;

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Found {
    Tested,
    Untested,
    /// The budget did not suffice for all objects.
    UntestedSample,
}

pub(super) fn find(history: &History, search: &Search, clocks: Option<&HappenedBefore>) -> Found {
    let obligations = search.obligations;
    if !search.window.iter().any(|access| access.role.sees_update()) {
        return Found::Untested;
    }

    let order = Order::new(history, search);
    if order.has_direct_test() {
        Found::Tested
    } else if obligations.learns_by_reading() || obligations.model.is_synchronised() || clocks.is_some() {
        order.find_learned(clocks)
    } else {
        Found::Untested
    }
}

struct Order<'a> {
    history: &'a History,
    obligations: Obligations,
    /// How many accesses its sweeps may visit.
    visits: usize,
    /// Process by process, in program order.
    accesses: Vec<Access>,
    /// The objects in which some read has seen an update.
    objects: Vec<Object>,
    /// For each access, the position of its object among those.
    numbers: Vec<Option<usize>>,
}

/// An edge from an earlier access.
#[derive(Clone, Copy, Default)]
struct Edge {
    from: u32,
    /// It is reads-from or synchronisation. Otherwise it counts as program order.
    is_learned: bool,
}

/// The objects of which a process knows an update, after one of its accesses.
#[derive(Clone, Copy, Default)]
struct Past {
    written: u64,
    seen: u64,
    learned: u64,
    /// What another process learns from this access.
    passed_on: u64,
}

impl<'a> Order<'a> {
    fn new(history: &'a History, search: &Search) -> Self {
        let mut accesses = search.window.clone();
        if search.is_of_stream {
            accesses.sort_by_cached_key(|access| (access.process, access.start));
        } else {
            accesses.sort_by_cached_key(|access| (access.process, history.program_rank(access.op)));
        }

        let (mut objects, mut positions) = (Vec::new(), FxHashMap::default());
        for read in accesses.iter().filter(|access| access.role.sees_update()) {
            positions.entry(read.object).or_insert_with(|| {
                objects.push(read.object);
                objects.len() - 1
            });
        }

        let numbers = accesses.iter().map(|access| positions.get(&access.object).copied()).collect();
        Self {
            history,
            obligations: search.obligations,
            visits: search.effort.visits,
            accesses,
            objects,
            numbers,
        }
    }

    /// The accesses to the objects that matter, each with the number of its object.
    fn numbered(&self) -> impl Iterator<Item = (&Access, usize)> {
        self.accesses.iter().zip(&self.numbers).filter_map(|(access, &number)| Some((access, number?)))
    }

    /// Whether a read follows an update, or another read of one, in real time or in its own process.
    fn has_direct_test(&self) -> bool {
        let counts_reads = self.obligations.has(Guarantees::MONOTONIC_READS);
        let mut updated_by = vec![NEVER; self.objects.len()];
        let mut is_seen = vec![false; self.objects.len()];
        for (access, object) in self.numbered() {
            is_seen[object] |= access.role == Role::Read;
            if access.role == Role::Update
                || matches!(access.role, Role::Read | Role::Sighting) && counts_reads
            {
                let end = access.end.saturating_add(self.history.clock_error());
                updated_by[object] = updated_by[object].min(end);
            }
        }

        let mut last_writer: Vec<Option<ProcessId>> = vec![None; self.objects.len()];
        let mut last_reader = last_writer.clone();
        for (access, object) in self.numbered() {
            let process = Some(access.process);

            // The initial state after an update means that the read has seen a delete, but only in a store that stores something.
            let may_test = access.role.sees_update() || access.role == Role::InitialRead && is_seen[object];
            if may_test
                && let Some(own) = self.obligations.at(access.level)
                && (own.real_time && updated_by[object] < access.start
                    || own.has(Guarantees::READ_YOUR_WRITES) && last_writer[object] == process
                    || own.has(Guarantees::MONOTONIC_READS) && last_reader[object] == process)
            {
                return true;
            }

            match access.role {
                Role::Update => last_writer[object] = process,
                Role::Read | Role::Sighting => last_reader[object] = process,
                _ => {}
            }
        }
        false
    }

    fn find_learned(&self, clocks: Option<&HappenedBefore>) -> Found {
        let edges = self.edges(clocks);
        let order = after_predecessors(&edges);

        let needed = self.objects.len().div_ceil(u64::BITS as usize);
        let sweeps = needed.min(self.visits.div_ceil(self.accesses.len()));
        for sweep in 0..sweeps {
            // The objects of one sweep are spread over the whole window.
            let mut bits = vec![0; self.objects.len()];
            for (place, bit) in bits.iter_mut().skip(sweep).step_by(needed).enumerate() {
                *bit = 1 << place;
            }

            if self.sweep(&edges, &order, &bits) {
                return Found::Tested;
            }
        }
        if sweeps == needed { Found::Untested } else { Found::UntestedSample }
    }

    /// The edges into each access.
    fn edges(&self, clocks: Option<&HappenedBefore>) -> Csr<Edge> {
        let mut edges = Vec::new();
        for (from, pair) in (0..).zip(self.accesses.windows(2)) {
            if pair[0].process == pair[1].process {
                edges.push((from + 1, Edge { from, is_learned: false }));
            }
        }

        if let Some(clocks) = clocks {
            let last_access = FxHashMap::from_iter(self.accesses.iter().map(|access| access.op).zip(0..));
            for (to, access) in (0..).zip(&self.accesses) {
                let sources = clocks.sources(access.op).iter().filter_map(|op| last_access.get(op));
                edges.extend(sources.map(|&from| (to, Edge { from, is_learned: false })));
            }
        }

        let mut learned = self.reads_from();
        if self.obligations.model.is_synchronised() {
            learned = Holds::of(self.history, &self.accesses).edges(self.obligations.model, &learned);
        }
        edges.extend(learned.into_iter().map(|(from, to)| (to, Edge { from, is_learned: true })));

        Csr::new(self.accesses.len(), edges.iter().copied())
    }

    /// Pairs of an update and a read that has seen it. Where several updates fit a result, the first stands for them.
    fn reads_from(&self) -> Vec<(u32, u32)> {
        let mut updates = FxHashMap::default();
        for (at, update) in (0..).zip(&self.accesses).filter(|(_, access)| access.role.is_update()) {
            for value in [update.value, Value::ABSENT] {
                updates.entry((update.object, value)).or_insert(at);
            }
        }

        let (mut pairs, mut elements) = (Vec::new(), Vec::new());
        for (at, read) in (0..).zip(&self.accesses).filter(|(_, access)| access.role.sees_update()) {
            if let Some(&update) = updates.get(&(read.object, read.value)) {
                pairs.push((update, at));
            } else if pairs.len() < MOST_PAIRS && self.history.values().elements(read.value, &mut elements) {
                let seen = elements.iter().filter_map(|&element| updates.get(&(read.object, element?)));
                pairs.extend(seen.map(|&update| (update, at)));
            }
        }
        pairs
    }

    /// Whether a read must see an update of one of the objects that have a bit.
    fn sweep(&self, edges: &Csr<Edge>, order: &[u32], bits: &[u64]) -> bool {
        let under = |guarantee, objects: u64| if self.obligations.has(guarantee) { objects } else { 0 };
        let guarded = self.guarded(bits);
        let mut pasts = vec![Past::default(); self.accesses.len()];

        for &at in order {
            let access = &self.accesses[at as usize];
            let bit = self.numbers[at as usize].map_or(0, |object| bits[object]);

            let (mut past, mut news) = (Past::default(), 0);
            for edge in edges.of(at) {
                let earlier = pasts[edge.from as usize];
                if edge.is_learned {
                    news |= earlier.passed_on;
                } else {
                    past.written |= earlier.written;
                    past.seen |= earlier.seen;
                    past.learned |= earlier.learned;
                }
            }

            // What a read learns from its own result does not bind that result.
            let due = under(Guarantees::READ_YOUR_WRITES, past.written)
                | under(Guarantees::MONOTONIC_READS, past.seen)
                | past.learned;
            if access.role.sees_update() && access.level <= OperationLevel::Sequential && due & bit != 0 {
                return true;
            }
            past.learned |= news;

            past.passed_on = match self.obligations.model {
                Model::Release => past.written | past.learned,
                Model::Entry => (past.written | past.learned) & guarded.get(&access.object.id).unwrap_or(&0),
                _ => {
                    under(Guarantees::MONOTONIC_WRITES, past.written)
                        | under(Guarantees::WRITES_FOLLOW_READS, past.seen | past.learned)
                }
            };
            match access.role {
                Role::Update => past.written |= bit,
                Role::Read | Role::Sighting => past.seen |= bit,
                _ => {}
            }
            pasts[at as usize] = past;
        }
        false
    }

    /// For entry consistency: the bits of the objects that each lock guards.
    fn guarded(&self, bits: &[u64]) -> FxHashMap<u32, u64> {
        let mut guarded = FxHashMap::default();
        if self.obligations.model == Model::Entry {
            for (object, bit) in self.objects.iter().zip(bits).filter(|(_, bit)| **bit != 0) {
                if let Some(lock) = self.history.guard_or_default(KeyId(object.id)) {
                    *guarded.entry(lock.0).or_default() |= bit;
                }
            }
        }
        guarded
    }
}

/// A topological order. Weak models allow cycles, of which it ignores one edge each.
fn after_predecessors(edges: &Csr<Edge>) -> Vec<u32> {
    let mut is_visited = vec![false; edges.rows()];
    let (mut order, mut path) = (Vec::with_capacity(edges.rows()), Vec::new());

    for root in 0..edges.rows() as u32 {
        if !std::mem::replace(&mut is_visited[root as usize], true) {
            path.push((root, edges.of(root).iter()));
        }

        while let Some((node, rest)) = path.last_mut() {
            if let Some(edge) = rest.find(|edge| !is_visited[edge.from as usize]) {
                is_visited[edge.from as usize] = true;
                path.push((edge.from, edges.of(edge.from).iter()));
            } else {
                order.push(*node);
                path.pop();
            }
        }
    }
    order
}
