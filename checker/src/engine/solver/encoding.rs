//! Each model as graphs, and as one rule for reads: no write that a read *sees* in one graph is *after* its source in another.
//!
//! | model | a read sees by | writes are ordered by |
//! | --- | --- | --- |
//! | sequential, cache | one view | the same |
//! | fifo, slow, processor, causal | its process's view | the same |
//! | causal-weak | the causal order | the same |
//! | causal-convergent | the causal order | an arbitration |
//! | session guarantees | the steps of the guarantees | an arbitration |
//! | weak, release, entry | happens-before | an arbitration |
//!
//! A graph is named by its first vertex. Node `n` is vertex `graph + n`.

use super::formula::Formula;
use super::lock_index::LockIndex;
use crate::engine::scope::Scope;
use crate::history::Function;
use crate::limits::{Meter, Stop};
use crate::model::{Guarantees, Model};
use crate::problem::reads_from::{INITIAL, Kind, NONE, Registers, synchronised_order};
use batsat::Lit;
use tribunal_base::csr::Csr;

/// Registers, a model, and what each read may have read from.
#[derive(Clone, Copy)]
pub(super) struct Problem<'a> {
    pub(super) scope: Scope<'a>,
    pub(super) registers: &'a Registers,
    /// The nodes in their likely order.
    pub(super) likely: &'a [u32],
    /// The possible sources of a node, the most likely first. `None` if it need not have any.
    pub(super) candidates: &'a dyn Fn(u32) -> Option<Vec<u32>>,
}

impl Problem<'_> {
    pub(super) fn has_process_views(&self) -> bool {
        matches!(self.scope.model, Model::Fifo | Model::Slow | Model::Processor | Model::Causal)
    }

    /// Whether a node may not have happened. A plain write can always come last in a view instead.
    pub(super) fn is_optional(&self, node: u32) -> bool {
        match self.registers.kind(node) {
            Kind::Sync => self.registers.is_unanswered(node),
            Kind::Write if self.has_process_views() && self.registers.write_rank(node).is_none() => false,
            _ => self.registers.is_optional(node),
        }
    }

    /// The chains that need views, in groups that can be solved one by one. Other models have one empty group.
    pub(super) fn independent_viewers(&self) -> Vec<Vec<usize>> {
        if !self.has_process_views() {
            return vec![Vec::new()];
        }

        let (registers, chains) = (self.registers, &self.registers.chains);
        let reads = |&chain: &usize| chains.range(chain).any(|node| registers.kind(node) == Kind::Read);
        let mut viewers: Vec<usize> = (0..chains.len()).filter(reads).collect();
        if viewers.is_empty() && (registers.cas > 0 || registers.versions.iter().any(Option::is_some)) {
            viewers.push(0);
        }

        let share_choices = registers.sources.optional.iter().any(|&node| self.is_optional(node));
        match self.scope.model {
            Model::Fifo | Model::Slow if !share_choices => {
                viewers.into_iter().map(|chain| vec![chain]).collect()
            }
            _ => vec![viewers],
        }
    }
}

/// One read under the rule. A cas has one in each view.
pub(super) struct Reading {
    pub(super) node: u32,
    /// Its vertex in the graph by which it sees.
    pub(super) vertex: u32,
    pub(super) sees: u32,
    pub(super) order: u32,
    /// Its candidates, each with the literal that chooses it.
    pub(super) sources: Vec<(u32, Lit)>,
}

pub(super) struct Encoding<'a> {
    pub(super) problem: Problem<'a>,
    pub(super) formula: Formula<'a>,
    /// The number of vertices of a graph.
    pub(super) size: u32,
    /// The chain of each view.
    pub(super) viewers: &'a [usize],
    /// By node: that it happened.
    pub(super) happened: Vec<Lit>,
    pub(super) readings: Vec<Reading>,
    /// Whether a read may see a later write of the same value. It can then take that one as its source, and learns nothing more.
    pub(super) is_by_value: bool,
    /// Pairs of graphs of which the second orders two writes to a key as the first does.
    pub(super) agreements: Vec<(u32, u32)>,
    /// By key.
    pub(super) writes: Csr,
    pub(super) locks: LockIndex<'a>,
}

impl<'a> Encoding<'a> {
    /// With `is_partial`, only those reads and writes happen that are assumed or needed as sources.
    ///
    /// # Errors
    /// The limit that was reached.
    pub(super) fn new(
        problem: Problem<'a>,
        viewers: &'a [usize],
        is_partial: bool,
        meter: &'a Meter,
    ) -> Result<Self, Stop> {
        let Problem { scope, registers, likely, .. } = problem;
        let model = if scope.model == Model::Session(Guarantees::ALL) {
            Model::CausalConvergent
        } else {
            scope.model
        };
        let locks = LockIndex::new(scope.history, registers);
        let (graphs, copies) = match model {
            _ if problem.has_process_views() => (viewers.len(), 1),
            _ if model.is_synchronised() => (3, 1 + usize::from(locks.has_lapses())),
            Model::CausalConvergent => (2, 1),
            Model::Session(_) => (2, 4),
            _ => (1, 1),
        };

        let mut formula = Formula::new(graphs, copies, likely, meter)?;
        let happened = |node: u32| {
            let is_sync = registers.kind(node) == Kind::Sync;
            if problem.is_optional(node) || is_partial && !is_sync {
                formula.choice(is_sync && locks.calls.of(node).function == Function::Release)
            } else {
                formula.truth
            }
        };
        let writes = likely.iter().filter(|&&node| registers.kind(node).writes());
        let mut encoding = Self {
            problem,
            happened: registers.nodes().map(happened).collect(),
            formula,
            size: (copies * registers.len()) as u32,
            viewers,
            readings: Vec::new(),
            is_by_value: !matches!(model, Model::Causal | Model::Session(_)),
            agreements: Vec::new(),
            locks,
            writes: Csr::new(registers.keys, writes.map(|&node| (registers.key(node), node))),
        };

        match model {
            Model::CausalWeak => encoding.causal_order(0),
            Model::CausalConvergent => encoding.causal_order(encoding.size),
            Model::Session(set) => encoding.guarantees(set),
            _ if model.is_synchronised() => encoding.synchronised(),
            _ => encoding.views(graphs),
        }?;

        let has_arbitration =
            model == Model::CausalConvergent || matches!(model, Model::Session(_)) || model.is_synchronised();
        let orders = if has_arbitration { 1..2 } else { 0..graphs as u32 };
        encoding.follow_versions(orders)?;
        Ok(encoding)
    }

    fn views(&mut self, count: usize) -> Result<(), Stop> {
        let Problem { scope, registers, likely, .. } = self.problem;
        let (is_causal, is_by_key) =
            (scope.model == Model::Causal, matches!(scope.model, Model::Cache | Model::Slow));
        let views: Vec<u32> = (0..count as u32).map(|view| view * self.size).collect();

        for (number, &view) in views.iter().enumerate() {
            let own =
                self.viewers.get(number).map_or(registers.nodes(), |&chain| registers.chains.range(chain));
            let is_member = |node: u32| registers.kind(node).writes() || own.contains(&node);
            let class = |node| {
                (is_causal || is_member(node)).then(|| if is_by_key { registers.key(node) } else { 0 })
            };
            self.order_totally(view, is_member);
            self.program_order(view, &registers.program_order_within(registers.keys, class))?;
        }

        for &node in likely {
            // Only causal has one source for all views, and only there does it order the other views.
            let common = if is_causal { self.choose_source(node)? } else { None };
            for &view in &views {
                let is_member = self.formula.is_total(view + node);
                let sources =
                    if is_member && !is_causal { self.choose_source(node)? } else { common.clone() };
                let Some(sources) = sources else { continue };

                self.sources_before(&sources, view, view + node);
                if is_member {
                    self.readings.push(Reading {
                        node,
                        vertex: view + node,
                        sees: view,
                        order: view,
                        sources,
                    });
                }
            }
        }

        if scope.model == Model::Processor {
            self.agreements = views.iter().skip(1).map(|&view| (0, view)).collect();
        }
        Ok(())
    }

    /// The causal order is graph 0. It also orders the writes, unless there is an arbitration.
    fn causal_order(&mut self, order: u32) -> Result<(), Stop> {
        let Problem { registers, likely, .. } = self.problem;
        let previous = registers.program_order_within(1, |_| Some(0));
        self.program_order(0, &previous)?;
        if order != 0 {
            self.order_totally(order, |node| registers.kind(node).writes());
            self.program_order(order, &previous)?;
        }

        for &node in likely {
            let Some(sources) = self.choose_source(node)? else { continue };
            self.sources_before(&sources, 0, node);
            if order != 0 {
                self.sources_before(&sources, order, order + node);
            }
            self.readings.push(Reading { node, vertex: node, sees: 0, order, sources });
        }
        Ok(())
    }

    /// Each node has four vertices: its write, its read, all writes of its process so far, and all reads so far. Each guarantee
    /// links one of the last two to one of the first two. The arbitration extends the same graph, and the order of a process's
    /// writes to each key.
    fn guarantees(&mut self, set: Guarantees) -> Result<(), Stop> {
        let Problem { registers, likely, .. } = self.problem;
        let order = self.size;
        let vertices =
            |graph: u32, node: u32| [0, 1, 2, 3].map(|copy| graph + copy * registers.len() as u32 + node);
        self.order_totally(order, |node| registers.kind(node).writes());
        self.program_order(order, &registers.replaced_writes())?;

        for (&node, graph) in likely.iter().flat_map(|node| [(node, 0), (node, order)]) {
            let [write, read, writes, reads] = vertices(graph, node);
            let (kind, happened) = (registers.kind(node), self.happened[node as usize]);
            let mut edge = |is_required: bool, condition: Option<Lit>, from: u32, to: u32| {
                if is_required {
                    self.formula.edge_if(condition.unwrap_or(self.formula.truth), from, to);
                }
            };

            if registers.previous(node) != NONE {
                let [.., earlier_writes, earlier_reads] = vertices(graph, registers.previous(node));
                edge(true, None, earlier_writes, writes);
                edge(true, None, earlier_reads, reads);
                edge(set.contains(Guarantees::MONOTONIC_READS), None, earlier_reads, read);
                edge(set.contains(Guarantees::READ_YOUR_WRITES), None, earlier_writes, read);
                edge(set.contains(Guarantees::MONOTONIC_WRITES), None, earlier_writes, write);
            }
            edge(kind.reads(), Some(happened), read, reads);
            edge(set.contains(Guarantees::WRITES_FOLLOW_READS), None, reads, write);
            edge(kind.writes(), Some(happened), write, writes);
            self.formula.account(8)?;
        }

        for &node in likely {
            let Some(sources) = self.choose_source(node)? else { continue };
            let [_, vertex, ..] = vertices(0, node);
            self.sources_before(&sources, 0, vertex);
            self.sources_before(&sources, order, order + vertex);
            if registers.kind(node).writes() {
                self.sources_before(&sources, order, order + node);
            }
            self.readings.push(Reading { node, vertex, sees: 0, order, sources });
        }
        Ok(())
    }

    /// The graphs are happens-before, the arbitration, and the order of the synchronisation operations.
    fn synchronised(&mut self) -> Result<(), Stop> {
        let Problem { scope, registers, likely, .. } = self.problem;
        let order = self.size;

        self.program_order(0, &synchronised_order(scope.history, scope.model, registers))?;
        self.order_totally(order, |node| registers.kind(node).writes());
        self.program_order(order, &registers.replaced_writes())?;
        self.order_synchronisation()?;
        self.agreements = vec![(0, order)];

        for &node in likely {
            let Some(sources) = self.choose_source(node)? else { continue };
            for &(source, chosen) in sources.iter().filter(|source| source.0 != INITIAL) {
                let is_future = self.formula.before(node, source);
                self.formula.add(&[!chosen, !is_future]);
            }
            if registers.kind(node).writes() {
                self.sources_before(&sources, order, order + node);
            }
            self.readings.push(Reading { node, vertex: node, sees: 0, order, sources });
        }
        Ok(())
    }

    /// In each of these graphs, the writes that happened are in the order of their versions.
    fn follow_versions(&mut self, graphs: std::ops::Range<u32>) -> Result<(), Stop> {
        let pairs = self.problem.registers.version_order();
        for graph in graphs.map(|number| number * self.size) {
            for &(first, second) in &pairs {
                let happened = [first, second].map(|node| self.happened[node as usize]);
                if happened == [self.formula.truth; 2] {
                    self.formula.edge(graph + first, graph + second);
                } else {
                    let is_before = self.formula.before(graph + first, graph + second);
                    self.formula.add(&[!happened[0], !happened[1], is_before]);
                }
            }
            self.formula.account(pairs.len())?;
        }
        Ok(())
    }

    pub(super) fn order_totally(&mut self, graph: u32, is_member: impl Fn(u32) -> bool) {
        for node in self.problem.registers.nodes().filter(|&node| is_member(node)) {
            self.formula.order_totally(graph + node);
        }
    }

    /// Adds an edge to each node from its predecessor.
    pub(super) fn program_order(&mut self, graph: u32, previous: &[u32]) -> Result<(), Stop> {
        for (node, &previous) in (0..).zip(previous).filter(|&(_, &previous)| previous != NONE) {
            self.formula.edge(graph + previous, graph + node);
        }
        self.formula.account(previous.len())
    }

    /// The candidates of a node, of which one is chosen if the node happened.
    fn choose_source(&mut self, node: u32) -> Result<Option<Vec<(u32, Lit)>>, Stop> {
        let Some(candidates) = (self.problem.candidates)(node) else { return Ok(None) };
        let (formula, happened) = (&mut self.formula, self.happened[node as usize]);
        formula.account(candidates.len())?;

        let mut sources = Vec::with_capacity(candidates.len());
        for &source in &candidates {
            let chosen = if candidates.len() == 1 { happened } else { formula.choice(sources.is_empty()) };
            formula.add(&[!chosen, happened]);
            if source != INITIAL {
                formula.add(&[!chosen, self.happened[source as usize]]);
            }
            sources.push((source, chosen));
        }

        formula.add(&sources.iter().map(|source| source.1).chain([!happened]).collect::<Vec<Lit>>());
        Ok(Some(sources))
    }

    /// The chosen source is before a vertex.
    fn sources_before(&mut self, sources: &[(u32, Lit)], graph: u32, vertex: u32) {
        for &(source, chosen) in sources.iter().filter(|source| source.0 != INITIAL) {
            self.formula.edge_if(chosen, graph + source, vertex);
        }
    }

    pub(super) fn has_happened(&self, node: u32) -> bool {
        self.formula.holds(self.happened[node as usize])
    }

    /// Whether the last refutation needed a node to have happened.
    pub(super) fn is_in_core(&self, node: u32) -> bool {
        self.formula.is_in_core(self.happened[node as usize])
    }

    /// The totally ordered nodes of a graph that happened, in the order of the assignment.
    pub(super) fn order_of(&self, graph: u32) -> Vec<u32> {
        let is_member = |&node: &u32| self.formula.is_total(graph + node) && self.has_happened(node);
        crate::sort::sorted(self.problem.registers.nodes().filter(is_member), |node| {
            self.formula.position(graph + node)
        })
    }
}
