//! Sequential, cache and processor consistency where sources are known and versions order the writes.
//!
//! # Algorithm
//! A view must have each write before its readers, and those before the next write to the key. With program order, that is a
//! linear number of edges, and the view exists if and only if they have no cycle.
//!
//! Where versions tie or are missing, the open orders are guessed from the order of the operations. If that has a cycle, the edges
//! that versions force are tried alone. If those have none, the question is passed on.
//!
//! # Complexity
//! Linear for each view.

use crate::engine::finding::{Finding, MOST_ENTRIES};
use crate::engine::reads_from::Row::{Guess, Known, Turns};
use crate::engine::reads_from::rows::{self, LARGE, REPEATED, WHOLE};
use crate::engine::reads_from::{self, Found, Question, Table};
use crate::engine::scope::Scope;
use crate::engine::solver;
use crate::evidence::{View, Witness};
use crate::history::{Function, History, KeyId, OpId, Outcome};
use crate::limits::{Meter, Stop};
use crate::model::Model;
use crate::problem::reads_from::{INITIAL, Kind, NONE, Registers, UNKNOWN};
use crate::sort;
use rustc_hash::FxHashMap;
use tribunal_base::graph::order_or_cycle;

#[rustfmt::skip]
pub(crate) const TABLE: Table = Table {
    rows: &[
        Known("version-graph",   &[],                decide),
        Guess("latest-version",  &[REPEATED],        rows::latest_version),
        Guess("known-reads",     &[LARGE, REPEATED], rows::known_reads),
        Turns("easier-history",  &[LARGE, WHOLE],    rows::easier),
    ],
    ..Table::SOLVER
};

/// Decides sequential consistency. A refused cas may have found any other write, so only the solver takes it.
///
/// # Errors
/// The limit that was reached.
pub(super) fn sequential(scope: Scope<'_>, meter: &Meter) -> Result<Finding, Stop> {
    let history = scope.history;
    let refusals: Vec<OpId> = history.ops().filter(|&op| history.effect(op).mismatched).collect();
    if !refusals.is_empty() {
        let rest = &history.clone().with_failed(&refusals);
        let finding = reads_from::find(&TABLE, Scope { history: rest, witness: false, ..scope }, meter)?;
        if finding.evidence.is_err() {
            return Ok(finding);
        }
        if history.len() > solver::MOST_NODES {
            return Err(Stop::Memory);
        }
    }

    let mut finding = reads_from::find(&TABLE, scope, meter)?;
    if let Ok(Witness::View(order)) = &mut finding.evidence {
        *order = with_blind_reads(history, order);
    }
    Ok(finding)
}

/// Puts each read whose result was not recorded just after its predecessor in program order.
fn with_blind_reads(history: &History, order: &[OpId]) -> Vec<OpId> {
    let is_blind = |op: OpId| {
        let effect = history.effect(op);
        history.function(op) == Function::Read && effect.certain && effect.found.is_none()
    };
    let mut after: FxHashMap<Option<OpId>, Vec<OpId>> = FxHashMap::default();
    let mut processes: Vec<_> =
        history.ops().filter(|&op| is_blind(op)).map(|op| history.process(op)).collect();
    processes.sort_unstable();
    processes.dedup();
    for process in processes {
        let mut previous = None;
        for &op in history.program_order(process) {
            if is_blind(op) {
                after.entry(previous).or_default().push(op);
            } else if history.outcome(op) == Outcome::Ok && !history.function(op).is_sync() {
                previous = Some(op);
            }
        }
    }

    let mut all = after.remove(&None).unwrap_or_default();
    for &op in order {
        all.push(op);
        all.extend(after.remove(&Some(op)).unwrap_or_default());
    }
    all
}

fn decide(Question { scope, registers, meter, .. }: Question<'_>) -> Found {
    let guessed = WriteOrder::guessed(registers);
    let mut views = Vec::new();
    let mut entries = 0;
    for viewer in viewers(scope.model, registers) {
        meter.spend(registers.len())?;
        let graph = Graph { registers, model: scope.model, viewer };
        match graph.order(&guessed) {
            Ok(order) if scope.wants_witness() && entries <= MOST_ENTRIES => {
                entries += if viewer.is_some() { order.len() } else { 0 };
                views.extend(graph.views(order));
            }
            Ok(_) => {}
            Err(_) => {
                let cycle = graph.order(&WriteOrder::forced(registers)).err();
                return Ok(cycle.map(|cycle| Finding::suspects(registers.ops(&graph.needed(&cycle)))));
            }
        }
    }

    Ok(Some(Finding::holds(match scope.model {
        _ if !scope.wants_witness() || entries > MOST_ENTRIES => Witness::Omitted,
        Model::Sequential => Witness::View(views.pop().map(|view| view.order).unwrap_or_default()),
        _ => Witness::Views(views),
    })))
}

/// The chains that need a view of their own, or `None` for one view of everything.
fn viewers(model: Model, registers: &Registers) -> Vec<Option<usize>> {
    if model != Model::Processor {
        return vec![None];
    }
    let chains = &registers.chains;
    let reads = |&chain: &usize| chains.range(chain).any(|node| registers.kind(node) == Kind::Read);
    let viewers: Vec<Option<usize>> = (0..chains.len()).filter(reads).map(Some).collect();
    // The writes need an order even if nobody reads.
    if viewers.is_empty() && chains.len() > 0 { vec![Some(0)] } else { viewers }
}

/// The writes of each key as a sequence of groups. Each write of a group is before each write of the next one.
struct WriteOrder {
    /// The group of each write, or [`NONE`].
    group: Vec<u32>,
    /// By group: the next one of its key, or [`NONE`].
    next: Vec<u32>,
    /// By key: its first group, or [`NONE`].
    first: Vec<u32>,
}

impl WriteOrder {
    /// What the versions say.
    fn forced(registers: &Registers) -> Self {
        let by_key = registers.by_version();
        let is_tie = |&a: &u32, &b: &u32| {
            (registers.key(a), registers.write_rank(a)) == (registers.key(b), registers.write_rank(b))
        };
        Self::of_groups(registers, by_key.items().chunk_by(is_tie))
    }

    /// A total order that extends it. A write without a version comes before the first one that was recorded after it.
    fn guessed(registers: &Registers) -> Self {
        let by_key = registers.by_version();
        let is_unversioned =
            |&node: &u32| registers.kind(node).writes() && registers.write_rank(node).is_none();
        let place = |node: u32| (registers.key(node), registers.op(node));
        let mut others = sort::sorted(registers.nodes().filter(is_unversioned), place).into_iter().peekable();

        let mut writes = Vec::with_capacity(by_key.items().len() + others.len());
        for &write in by_key.items() {
            writes.extend(std::iter::from_fn(|| others.next_if(|&other| place(other) < place(write))));
            writes.push(write);
        }
        writes.extend(others);
        Self::of_groups(registers, writes.chunks(1))
    }

    fn of_groups<'a>(registers: &Registers, groups: impl Iterator<Item = &'a [u32]>) -> Self {
        let mut order =
            Self { group: vec![NONE; registers.len()], next: Vec::new(), first: vec![NONE; registers.keys] };
        for (number, writes) in (0..).zip(groups) {
            let first = &mut order.first[registers.key(writes[0]) as usize];
            match order.next.last_mut() {
                Some(next) if *first != NONE => *next = number,
                _ => *first = number,
            }
            order.next.push(NONE);
            writes.iter().for_each(|&write| order.group[write as usize] = number);
        }
        order
    }
}

/// The orders of one view. After the nodes, each group has a vertex that comes just before its writes.
struct Graph<'a> {
    registers: &'a Registers,
    model: Model,
    viewer: Option<usize>,
}

impl Graph<'_> {
    fn has(&self, node: u32) -> bool {
        let registers = self.registers;
        registers.kind(node).writes()
            || self.viewer.is_none_or(|chain| registers.chains.range(chain).contains(&node))
    }

    /// The nodes of the view in a legal order, or a cycle.
    fn order(&self, writes: &WriteOrder) -> Result<Vec<u32>, Vec<u32>> {
        let registers = self.registers;
        let len = registers.len() as u32;
        let class = |node: u32| Some(if self.model == Model::Cache { registers.key(node) } else { 0 });
        let previous = registers
            .program_order_within(registers.keys.max(1), |node| class(node).filter(|_| self.has(node)));

        let mut edges = Vec::with_capacity(3 * registers.len());
        for node in registers.nodes().filter(|&node| self.has(node)) {
            let mut edge = |from: u32, to: u32| edges.push((from, to));
            if previous[node as usize] != NONE {
                edge(previous[node as usize], node);
            }
            let own = writes.group[node as usize];
            if own != NONE {
                edge(len + own, node);
            }

            let source = registers.source(node);
            let after_source = match source {
                INITIAL => writes.first[registers.key(node) as usize],
                NONE | UNKNOWN => NONE,
                _ => {
                    edge(source, node);
                    writes.next.get(writes.group[source as usize] as usize).copied().unwrap_or(NONE)
                }
            };
            // A cas may itself be the write that follows its source.
            let after_own = writes.next.get(own as usize).copied().unwrap_or(NONE);
            for group in [after_own, after_source].into_iter().filter(|&group| group != NONE && group != own)
            {
                edge(node, len + group);
            }
        }

        let is_node = |vertex: &u32| *vertex < len && self.has(*vertex);
        match order_or_cycle(registers.len() + writes.next.len(), &edges) {
            Ok(order) => Ok(order.into_iter().filter(is_node).collect()),
            Err(cycle) => Err(cycle.into_iter().filter(is_node).collect()),
        }
    }

    fn views(&self, mut order: Vec<u32>) -> Vec<View> {
        let registers = self.registers;
        let process = self.viewer.map(|chain| registers.chains.process(chain));
        if self.model != Model::Cache {
            return vec![View { process, key: None, order: registers.ops(&order) }];
        }
        sort::by_key(&mut order, |node| registers.key(node));
        let keys = order.chunk_by(|&a, &b| registers.key(a) == registers.key(b));
        keys.map(|nodes| View {
            process,
            key: Some(KeyId(registers.key(nodes[0]))),
            order: registers.ops(nodes),
        })
        .collect()
    }

    /// The nodes that a cycle needs. It may pass through a long stretch of one process, or of the writes to one key.
    fn needed(&self, cycle: &[u32]) -> Vec<u32> {
        let registers = self.registers;
        let mut nodes: Vec<u32> = Vec::new();
        for (&node, &after) in cycle.iter().zip(cycle.iter().cycle().skip(1)) {
            // The step from the last node that stays must be of the same kind as the next one.
            let is_passed = |holds: &dyn Fn(u32, u32) -> bool| {
                nodes.last().is_some_and(|&before| holds(before, node)) && holds(node, after)
            };
            if !is_passed(&|a, b| registers.chains.ordered(a, b))
                && !is_passed(&|a, b| registers.is_older(a, b))
            {
                nodes.push(node);
            }
        }
        let sources = |node: u32| [node, registers.source(node)].into_iter().filter(|&node| node < UNKNOWN);
        nodes.into_iter().flat_map(sources).collect()
    }
}
