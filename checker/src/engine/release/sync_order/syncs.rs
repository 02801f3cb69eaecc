//! The synchronisation operations: what each of them does for happens-before, the holds of locks, and which meet.

use crate::engine::scope::Scope;
use crate::history::Function;
use crate::problem::reads_from::{Chains, LockCalls, NONE, Role, role};
use crate::spec::lock_rules::{LockMode, LockReply};
use rustc_hash::FxHashMap;
use tribunal_base::sort::Sort;

/// The synchronisation operations of a history whose chains are whole processes. Unless the calls are [plain](LockCalls::is_plain),
/// this is only what they probably do.
pub(super) struct Syncs<'a> {
    pub(super) calls: &'a LockCalls<'a>,
    /// Their nodes, ascending; a *rank* is a place in it.
    pub(super) nodes: &'a [u32],
    /// By rank: what it does for happens-before.
    pub(super) roles: Vec<Option<Role>>,
    /// By rank: for an acquire, the node of the release that ends its hold. For a release, the node of the acquire whose hold it
    /// ends. [`NONE`] if there is none.
    partner: Vec<u32>,
    /// By rank: the lock that it holds until its partner, or for ever. Otherwise [`NONE`].
    acquired: Vec<u32>,
    /// The operations that hand over, by the place where they do so.
    pub(super) gives: Lists,
    /// By lock: the granted acquires, those whose holds do not end early, and the exclusive ones of those.
    grants: Lists,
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

impl<'a> Syncs<'a> {
    pub(super) fn new(scope: Scope<'_>, calls: &'a LockCalls<'a>) -> Self {
        let (nodes, chains) = (&calls.nodes[..], &calls.registers.chains);
        let pairs = Pairs::new(calls);
        let role_of = |(&node, &is_silent): (&u32, &bool)| {
            let call = calls.of(node);
            role(scope.model, call.function, call.lock).filter(|_| !is_silent)
        };
        let roles: Vec<_> = nodes.iter().zip(&pairs.is_silent).map(role_of).collect();

        let gives = (nodes.iter().zip(&roles))
            .filter_map(|(&node, role)| role.filter(|role| role.gives).map(|role| (role.place, node)))
            .collect();
        let grants =
            nodes.iter().filter(|&&node| calls.of(node).is_grant()).map(|&node| (calls.of(node).lock, node));
        let acquires: Vec<_> =
            grants.clone().filter(|&(_, node)| pairs.acquired[calls.rank(node)] != NONE).collect();
        let exclusive = acquires
            .iter()
            .copied()
            .filter(|&(_, node)| calls.of(node).mode == LockMode::Exclusive)
            .collect();
        Self {
            calls,
            nodes,
            roles,
            gives: Lists::new(chains, gives),
            grants: Lists::new(chains, if calls.is_plain { Vec::new() } else { grants.collect() }),
            exclusive: Lists::new(chains, exclusive),
            acquires: Lists::new(chains, acquires),
            partner: pairs.partner,
            acquired: pairs.acquired,
            again: pairs.again,
        }
    }

    /// For each chain that has any, the acquires that take over what was released to a lock.
    pub(super) fn takes(&self, lock: u32) -> impl Iterator<Item = (usize, &[u32])> {
        if self.calls.is_plain { &self.acquires } else { &self.grants }.of(lock)
    }

    /// The rank of a synchronisation operation, or of the next one after another node.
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
        self.calls.of(self.nodes[rank]).mode == LockMode::Shared
    }

    /// For each chain that has any, the acquires of a lock that exclude another process's acquire of this kind.
    pub(super) fn excluded(&self, lock: u32, shared: bool) -> impl Iterator<Item = (usize, &[u32])> {
        if shared { &self.exclusive } else { &self.acquires }.of(lock)
    }
}

/// Each acquire with the next release of its process. The fields are those of [`Syncs`].
struct Pairs {
    partner: Vec<u32>,
    acquired: Vec<u32>,
    again: Option<(u32, u32)>,
    /// By rank: it need not take part in happens-before.
    is_silent: Vec<bool>,
}

impl Pairs {
    fn new(calls: &LockCalls<'_>) -> Self {
        let count = calls.nodes.len();
        let mut pairs = Self {
            partner: vec![NONE; count],
            acquired: vec![NONE; count],
            again: None,
            is_silent: vec![false; count],
        };
        // By user: its open hold, its last hold, and whether one of its releases has timed out.
        let mut users: Vec<(Option<u32>, Option<u32>, bool)> = vec![(None, None, false); calls.users];

        for (rank, &node) in calls.nodes.iter().enumerate() {
            let call = calls.of(node);
            let (open, last, has_timeout) = &mut users[call.user as usize];
            if call.is_grant() {
                let is_firm = !*has_timeout && calls.lapse(node).is_none();
                pairs.acquired[rank] = if is_firm { call.lock } else { NONE };
                if let Some(held) = open.filter(|&held| pairs.acquired[calls.rank(held)] != NONE) {
                    pairs.again.get_or_insert((held, node));
                }
                (*open, *last) = (Some(node), Some(node));
            } else if call.function == Function::Release {
                *has_timeout |= call.reply == LockReply::Unknown;
                let start = calls.history.start(calls.registers.op(node));
                let is_late = last
                    .and_then(|last| calls.lapse(last))
                    .is_some_and(|from| from <= start || !calls.history.is_timed());
                pairs.is_silent[rank] = call.reply == LockReply::Refused || is_late;

                if !pairs.is_silent[rank]
                    && let Some(held) = open.take()
                {
                    (pairs.partner[calls.rank(held)], pairs.partner[rank]) = (node, held);
                    pairs.acquired[calls.rank(held)] = call.lock;
                }
            } else {
                pairs.is_silent[rank] = call.function == Function::Acquire;
            }
        }
        pairs
    }
}
