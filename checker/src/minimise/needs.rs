//! Which operations need which others. A part that holds everything its operations need may stand for the whole history.
//!
//! This is a graph of operations and auxiliary nodes. "All writes of this value that start no later than my end" would take an
//! edge to each such write. Instead, the members of such a *cell* form a chain, sorted by start. Each node of the chain needs one
//! member and the previous node, and the demand is one edge into the chain. So the size of the graph is linear in the history.

use super::part::{Case, Part};
use crate::history::{KeyId, LockId, OpId, Value};
use crate::problem::holds::needs::List;
use crate::sort;
use rustc_hash::FxHashMap;
use tribunal_base::csr::Csr;
use tribunal_base::graph::reachable;
use tribunal_base::sort::Sort;

/// A set of operations that others need together.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub(crate) enum Cell {
    /// The operations that write, insert or remove a value.
    Value(KeyId, Value),
    /// A [block](super::blocks) of a container's operations on a value.
    Block(u32),
    /// The operations that change a key.
    Key(KeyId),
    /// The operations that may change a cell of a user-defined type.
    Footprint(KeyId, u32),
    /// The operations that put a text into a string.
    Text(KeyId),
    /// The operations that change a lock.
    Lock(LockId),
    /// Calls on a lock, under a model of synchronisation.
    Calls(List),
}

/// The graph under construction.
pub(crate) struct Draft<'a> {
    pub(crate) case: Case<'a>,
    pub(crate) part: &'a Part,
    cells: FxHashMap<Cell, Vec<(i64, u32)>>,
    demands: Vec<Demand>,
    edges: Vec<(u32, u32)>,
}

/// What a node needs of a cell.
struct Demand {
    node: u32,
    cell: Cell,
    /// It needs all members that start no later than this.
    bound: i64,
    /// It needs the first member in any case.
    one: bool,
}

/// The graph.
pub(crate) struct Needs<'a> {
    ops: &'a [OpId],
    forward: Csr,
    backward: Csr,
}

impl<'a> Draft<'a> {
    /// A graph without edges.
    pub(crate) fn new(case: Case<'a>, part: &'a Part) -> Self {
        Self { case, part, cells: FxHashMap::default(), demands: Vec::new(), edges: Vec::new() }
    }

    /// The operations with their nodes.
    pub(crate) fn nodes(&self) -> impl Iterator<Item = (u32, OpId)> + use<'a> {
        (0..).zip(self.part.ops.iter().copied())
    }

    /// The node of an operation, if it is in the part.
    pub(crate) fn node(&self, op: OpId) -> Option<u32> {
        u32::try_from(self.part.ops.binary_search(&op).ok()?).ok()
    }

    /// Whether an operation took effect, and its result counts.
    pub(crate) fn is_certain(&self, op: OpId) -> bool {
        self.part.is_certain(self.case.history, op)
    }

    /// An operation needs another one.
    pub(crate) fn needs(&mut self, node: u32, other: u32) {
        self.edges.push((node, other));
    }

    /// An operation is a member of a cell.
    pub(crate) fn member(&mut self, node: u32, cell: Cell) {
        let start = self.case.history.start(self.part.ops[node as usize]);
        self.member_at(node, cell, start);
    }

    /// Like `member`, for a cell whose bounds are places instead of times.
    pub(crate) fn member_at(&mut self, node: u32, cell: Cell, place: i64) {
        self.cells.entry(cell).or_default().push((place, node));
    }

    /// An operation needs all members of a cell that start no later than `bound`.
    pub(crate) fn demand(&mut self, node: u32, cell: Cell, bound: i64) {
        self.demands.push(Demand { node, cell, bound, one: false });
    }

    /// Like `demand`. If no member starts that early, the operation needs the first member.
    pub(crate) fn demand_one(&mut self, node: u32, cell: Cell, bound: i64) {
        self.demands.push(Demand { node, cell, bound, one: true });
    }

    /// The graph.
    pub(crate) fn finish(self) -> Needs<'a> {
        let Self { part, mut cells, demands, mut edges, .. } = self;
        let mut nodes = part.ops.len() as u32;
        let mut first: FxHashMap<Cell, u32> = FxHashMap::default();
        let mut sorted: Vec<(&Cell, &mut Vec<(i64, u32)>)> = cells.iter_mut().collect();
        sort::by(&mut sorted, |a, b| a.1[0].cmp(&b.1[0]));
        for (cell, members) in sorted {
            members.sort_by_rank();
            first.insert(*cell, nodes);
            for (i, &(_, member)) in members.iter().enumerate() {
                edges.push((nodes, member));
                if i > 0 {
                    edges.push((nodes, nodes - 1));
                }
                nodes += 1;
            }
        }
        for Demand { node, cell, bound, one } in demands {
            let Some(members) = cells.get(&cell) else { continue };
            let early = members.partition_point(|&(start, _)| start <= bound);
            let many = early.max(usize::from(one));
            if many > 0 {
                edges.push((node, first[&cell] + many as u32 - 1));
            }
        }
        let forward = Csr::outgoing(nodes as usize, &edges);
        let backward = Csr::incoming(nodes as usize, &edges);
        Needs { ops: &part.ops, forward, backward }
    }
}

impl Needs<'_> {
    /// The least set that holds the seeds and all that they need.
    ///
    /// # Complexity
    /// Linear in what is reached.
    pub(crate) fn closure(&self, seeds: &[OpId]) -> Vec<OpId> {
        let reached = reachable(&self.forward, self.places(seeds));
        self.those(|place| reached[place])
    }

    /// The operations that remain after removing `gone` and all operations that need them.
    pub(crate) fn without(&self, gone: &[OpId]) -> Vec<OpId> {
        let reached = reachable(&self.backward, self.places(gone));
        self.those(|place| !reached[place])
    }

    fn places(&self, ops: &[OpId]) -> Vec<u32> {
        ops.iter().filter_map(|op| self.ops.binary_search(op).ok()).map(|place| place as u32).collect()
    }

    fn those(&self, wanted: impl Fn(usize) -> bool) -> Vec<OpId> {
        (0..self.ops.len()).filter(|&place| wanted(place)).map(|place| self.ops[place]).collect()
    }
}
