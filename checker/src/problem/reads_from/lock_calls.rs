//! The synchronisation operations of [`Registers`], with all that the rules of locks ask about them.

use super::{Kind, NONE, Registers};
use crate::history::{Function, History, NEVER};
use crate::spec::lock_rules::{LockMode, LockReply};

/// An acquire, a release or a sync.
#[derive(Clone, Copy, Debug)]
pub(crate) struct LockCall {
    pub(crate) function: Function,
    pub(crate) reply: LockReply,
    pub(crate) mode: LockMode,
    /// A release that does not directly follow a granted acquire. It synchronises also without a hold.
    pub(crate) is_unpaired: bool,
    pub(crate) lock: u32,
    /// The same number for all calls of one process on one lock.
    pub(crate) user: u32,
}

impl LockCall {
    /// Whether it is an acquire that certainly began a hold.
    pub(crate) fn is_grant(self) -> bool {
        self.function == Function::Acquire && self.reply.is_success()
    }

    /// Whether it is an acquire that may have begun a hold.
    pub(crate) fn may_hold(self) -> bool {
        self.function == Function::Acquire && self.reply != LockReply::Refused
    }
}

pub(crate) struct LockCalls<'a> {
    pub(crate) history: &'a History,
    pub(crate) registers: &'a Registers,
    /// Their nodes, ascending. A *rank* is a place in it.
    pub(crate) nodes: Vec<u32>,
    /// By node. Other nodes have [`NONE`].
    ranks: Vec<u32>,
    /// By rank.
    calls: Vec<LockCall>,
    pub(crate) users: usize,
    /// Whether some call is refused, has a fence, or begins a hold that may lapse.
    pub(crate) has_features: bool,
    /// Whether all calls certainly happened, and the rules ask of them only that holds exclude each other.
    pub(crate) is_plain: bool,
}

/// What a process has last done to a lock.
#[derive(Clone, Copy)]
struct LastUse {
    chain: usize,
    user: u32,
    awaits_release: bool,
}

impl<'a> LockCalls<'a> {
    /// # Complexity
    /// Linear in the nodes and the locks.
    pub(crate) fn new(history: &'a History, registers: &'a Registers) -> Self {
        let nodes: Vec<u32> = registers.nodes().filter(|&node| registers.kind(node) == Kind::Sync).collect();
        let mut calls = Self {
            history,
            registers,
            ranks: vec![NONE; if nodes.is_empty() { 0 } else { registers.len() }],
            calls: Vec::with_capacity(nodes.len()),
            nodes: Vec::new(),
            users: 0,
            has_features: false,
            is_plain: true,
        };

        let mut last_uses =
            vec![LastUse { chain: usize::MAX, user: NONE, awaits_release: false }; history.lock_count()];
        for &node in &nodes {
            calls.push(node, &mut last_uses[registers.key(node) as usize]);
        }
        Self { nodes, is_plain: calls.is_plain && !calls.has_features, ..calls }
    }

    fn push(&mut self, node: u32, last: &mut LastUse) {
        let (history, op, chain) = (self.history, self.registers.op(node), self.registers.chains.of(node));
        if last.chain != chain {
            *last = LastUse { chain, user: self.users as u32, awaits_release: false };
            self.users += 1;
        }

        let function = history.function(op);
        let call = LockCall {
            function,
            reply: if function == Function::Sync { LockReply::Returned } else { LockReply::of(history, op) },
            mode: LockMode::new(history.shared(op)),
            is_unpaired: function == Function::Release && !last.awaits_release,
            lock: self.registers.key(node),
            user: last.user,
        };
        if call.is_grant() || function == Function::Release {
            last.awaits_release = call.is_grant();
        }

        self.ranks[node as usize] = self.calls.len() as u32;
        self.calls.push(call);
        self.has_features |=
            call.reply == LockReply::Refused || self.fence(node).is_some() || self.lapse(node).is_some();
        self.is_plain &= call.reply.is_success();
    }

    #[inline]
    pub(crate) fn rank(&self, node: u32) -> usize {
        self.ranks[node as usize] as usize
    }

    #[inline]
    pub(crate) fn of(&self, node: u32) -> LockCall {
        self.calls[self.rank(node)]
    }

    /// The fence that a granted acquire returned.
    pub(crate) fn fence(&self, node: u32) -> Option<i64> {
        if self.of(node).is_grant() {
            self.history.returned(self.registers.op(node)).as_small_int()
        } else {
            None
        }
    }

    /// The time from which the hold of an acquire may end by itself.
    pub(crate) fn lapse(&self, node: u32) -> Option<i64> {
        self.registers.holds.lapse(self.registers.op(node))
    }

    /// The last instant at which a call can take effect. That is [`NEVER`] without times.
    pub(crate) fn deadline(&self, node: u32) -> i64 {
        let op = self.registers.op(node);
        if self.history.is_timed() {
            self.history.latest(op).unwrap_or_else(|| self.history.end(op))
        } else {
            NEVER
        }
    }
}
