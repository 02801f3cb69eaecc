//! The synchronisation operations: what each of them does for happens-before, the holds of locks, and which meet.

use crate::engine::scope::Scope;
use crate::history::Function;
use crate::problem::reads_from::{Chains, Kind, NONE, Registers, Role, role};
use rustc_hash::FxHashMap;
use tribunal_base::sort::Sort;

/// The synchronisation operations of a history whose chains are whole processes and that all happened.
pub(super) struct Syncs {
    /// Their nodes, ascending; a *rank* is a place in it.
    pub(super) nodes: Vec<u32>,
    /// By rank: what it does for happens-before.
    pub(super) roles: Vec<Option<Role>>,
    /// By rank: for an acquire, the node of the release that ends its hold. For a release, the node of the acquire whose hold it
    /// ends. [`NONE`] if there is none.
    partner: Vec<u32>,
    /// By rank: whether it acquires in shared mode.
    shared: Vec<bool>,
    /// By rank: the lock that it acquires, or [`NONE`].
    acquired: Vec<u32>,
    /// The operations that hand over, by the place where they do so.
    pub(super) gives: Lists,
    /// All acquires, and the exclusive ones, by lock.
    acquires: Lists,
    exclusive: Lists,
    /// An acquire by a process that holds the lock already: the first such pair.
    pub(super) again: Option<(u32, u32)>,
}

/// Nodes by a number and then by chain, ascending.
pub(super) struct Lists {
    nodes: Vec<u32>,
    /// (chain, start, end) in `nodes`.
    runs: Vec<(usize, usize, usize)>,
    /// The runs of each number.
    of: FxHashMap<u32, (usize, usize)>,
}

impl Lists {
    fn new(chains: &Chains, mut items: Vec<(u32, u32)>) -> Self {
        items.sort_by_rank();
        let mut lists =
            Self { nodes: Vec::with_capacity(items.len()), runs: Vec::new(), of: FxHashMap::default() };
        for (at, &(number, node)) in items.iter().enumerate() {
            let (chain, next) = (chains.of(node), lists.runs.len());
            let of = lists.of.entry(number).or_insert((next, next));
            match lists.runs.last_mut().filter(|run| of.1 > of.0 && run.0 == chain) {
                Some(run) => run.2 = at + 1,
                None => {
                    lists.runs.push((chain, at, at + 1));
                    of.1 = next + 1;
                }
            }
            lists.nodes.push(node);
        }
        lists
    }

    /// For each chain that has any, the nodes of a number.
    pub(super) fn of(&self, number: u32) -> impl Iterator<Item = (usize, &[u32])> {
        let (from, to) = self.of.get(&number).copied().unwrap_or_default();
        self.runs[from..to].iter().map(|&(chain, start, end)| (chain, &self.nodes[start..end]))
    }
}

/// The last of some ascending nodes below a bound.
pub(super) fn last_below(nodes: &[u32], bound: u32) -> Option<u32> {
    nodes.partition_point(|&node| node < bound).checked_sub(1).map(|at| nodes[at])
}

impl Syncs {
    pub(super) fn new(scope: Scope<'_>, registers: &Registers) -> Self {
        let nodes: Vec<u32> = registers.nodes().filter(|&node| registers.kind(node) == Kind::Sync).collect();
        let function = |node: u32| scope.history.function(registers.op(node));
        let roles: Vec<_> =
            nodes.iter().map(|&node| role(scope.model, function(node), registers.key(node))).collect();
        let shared: Vec<bool> = nodes
            .iter()
            .map(|&node| function(node) == Function::Acquire && scope.history.shared(registers.op(node)))
            .collect();
        let chains = &registers.chains;
        let (mut partner, mut acquired, mut again) = (vec![NONE; nodes.len()], vec![NONE; nodes.len()], None);
        let mut held: FxHashMap<(usize, u32), usize> = FxHashMap::default();
        let (mut acquires, mut exclusive) = (Vec::new(), Vec::new());
        for (rank, &node) in nodes.iter().enumerate() {
            let lock = registers.key(node);
            match function(node) {
                Function::Acquire => {
                    acquired[rank] = lock;
                    acquires.push((lock, node));
                    exclusive.extend((!shared[rank]).then_some((lock, node)));
                    if let Some(held) = held.insert((chains.of(node), lock), rank) {
                        again.get_or_insert((nodes[held], node));
                    }
                }
                Function::Release => {
                    if let Some(held) = held.remove(&(chains.of(node), lock)) {
                        partner[held] = node;
                        partner[rank] = nodes[held];
                    }
                }
                _ => {}
            }
        }
        let gives = (nodes.iter().zip(&roles))
            .filter_map(|(&node, role)| role.filter(|role| role.gives).map(|role| (role.place, node)))
            .collect();
        Self {
            roles,
            partner,
            shared,
            acquired,
            gives: Lists::new(chains, gives),
            acquires: Lists::new(chains, acquires),
            exclusive: Lists::new(chains, exclusive),
            again,
            nodes,
        }
    }

    /// The rank of a synchronisation operation.
    pub(super) fn rank(&self, node: u32) -> usize {
        self.nodes.partition_point(|&other| other < node)
    }

    /// The ranks of a chain.
    pub(super) fn ranks(&self, chains: &Chains, chain: usize) -> std::ops::Range<usize> {
        let range = chains.range(chain);
        self.rank(range.start)..self.rank(range.end)
    }

    /// The other end of the hold that this one begins or ends.
    pub(super) fn partner(&self, rank: usize) -> Option<u32> {
        Some(self.partner[rank]).filter(|&partner| partner != NONE)
    }

    /// The lock that it acquires, if it does.
    pub(super) fn holds(&self, rank: usize) -> Option<u32> {
        Some(self.acquired[rank]).filter(|&lock| lock != NONE)
    }

    pub(super) fn is_shared(&self, rank: usize) -> bool {
        self.shared[rank]
    }

    /// For each chain that has any, the acquires of a lock that exclude another process's acquire of this kind.
    pub(super) fn excluded(&self, lock: u32, shared: bool) -> impl Iterator<Item = (usize, &[u32])> {
        if shared { &self.exclusive } else { &self.acquires }.of(lock)
    }
}
