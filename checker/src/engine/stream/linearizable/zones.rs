//! Linearizability of a register of reads and writes, event by event, while no two writes that may still be read have
//! written one value.
//!
//! # Problem
//! The same as for [`frontier`](super::frontier), but for registers whose reads identify their write, with any number of clients.
//!
//! # Algorithm
//! A *cluster* is a write and its reads that have returned. Let `f` be the time of the first return in it, and `s` the time of
//! the last call. Cluster `a` must come before `b` if `f(a) < s(b)`. A register's history is linearizable iff every read returns
//! after its write was called, and no two clusters must each come before the other (Gibbons and Korach, *Testing shared
//! memories*, 1997). On a stream, the first return sets `f` once, and `s` grows with the reads. A write that has not returned,
//! and whose value no read has returned, has no `f` and constrains no other cluster.
//!
//! ```text
//! W(1)  ├───f                      f(1) < s(2): 1 comes before 2
//! W(2)         s──f                f(2) < s(1): 2 comes before 1, so there is no order
//! R(1)                   s────┤
//! ```
//!
//! Let `m` be the call of the earliest read in flight, or now if there is none. Every read that has yet to return was called at
//! `m` or later. A cluster `b` with `f(b) < m` is *settled*: its `f` is below the `s` of every cluster that is read from now on.
//! So a cluster `a` with `f(a) < s(b)` for another, settled `b` can no longer be read: it is *dead*. A dead and settled cluster
//! adds nothing to the settled clusters with the two greatest `s`, so it is forgotten. A read of a value without a live cluster
//! is a violation: no such write was called, or it is dead.
//!
//! # Correctness
//! Let `v` be dead and settled. Its `s` no longer grows. A cluster without an `f` will get one later than `s(v)`, so it need not
//! come before `v`. A cluster with `f < s(v)` is dead because of `v`, and stays dead because of one of the two greatest, whose
//! `s` is at least that of `v`. Any other cluster comes after `v`, and nothing more follows. So forgetting `v` changes no later
//! answer. The value of a dead cluster may be written again. From then on, a read of it reads from the new write.
//!
//! # Complexity
//! O(c) per event and O(c) memory for c kept clusters. These are the clusters of the calls in flight, and of the writes of
//! unknown outcome that no read has returned. While a read is in flight, they include all clusters with a first return since its
//! call, because it may return any of them.

use crate::engine::stream::status::{Step, Token};
use crate::history::Value;
use rustc_hash::FxHashMap;
use std::collections::VecDeque;

/// No return yet.
const OPEN: i64 = i64::MAX;

/// A write and its reads.
#[derive(Clone, Copy, Debug)]
pub(super) struct Cluster {
    id: u64,
    pub(super) value: Value,
    /// When the write was called.
    pub(super) call: i64,
    /// When the write returned.
    pub(super) ret: Option<i64>,
    /// The write's token, while it is in flight or of unknown outcome.
    pub(super) token: Option<Token>,
    /// The first return.
    pub(super) first: i64,
    /// The last call, and when it returned.
    pub(super) last: i64,
    pub(super) last_ret: i64,
}

/// The result of handling a call.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Taken {
    Fine,
    /// The value may already be read from another write. Zones cannot check this.
    Again,
}

/// The clusters of one register; see the module.
#[derive(Debug)]
pub(super) struct Zones {
    /// Which cluster a value is read from.
    of: FxHashMap<Value, u64>,
    /// Clusters without a return, by id.
    open: FxHashMap<u64, Cluster>,
    /// Clusters with a return that are not settled, by first return.
    recent: VecDeque<Cluster>,
    /// Settled clusters that are live, or are among the two with the greatest last call.
    settled: Vec<Cluster>,
    /// The write of a call.
    writes: FxHashMap<Token, u64>,
    /// The reads in flight, by call.
    reads: VecDeque<(i64, Option<Token>)>,
    next: u64,
}

impl Zones {
    /// A register to which nothing has happened.
    pub(super) fn new(initial: Value) -> Self {
        let cluster = Cluster {
            id: 0,
            value: initial,
            call: -1,
            ret: Some(-1),
            token: None,
            first: -1,
            last: -1,
            last_ret: -1,
        };
        Self {
            of: FxHashMap::from_iter([(initial, 0)]),
            open: FxHashMap::default(),
            recent: VecDeque::new(),
            settled: vec![cluster],
            writes: FxHashMap::default(),
            reads: VecDeque::new(),
            next: 1,
        }
    }

    /// A write is called.
    pub(super) fn write(&mut self, token: Token, value: Value, now: i64) -> Taken {
        if let Some(&id) = self.of.get(&value)
            && !self.is_dead(id)
        {
            return Taken::Again;
        }
        let id = self.next;
        self.next += 1;
        self.of.insert(value, id);
        self.writes.insert(token, id);
        let cluster = Cluster {
            id,
            value,
            call: now,
            ret: None,
            token: Some(token),
            first: OPEN,
            last: now,
            last_ret: OPEN,
        };
        self.open.insert(id, cluster);
        Taken::Fine
    }

    /// A read is called.
    pub(super) fn read(&mut self, token: Token, now: i64) {
        self.reads.push_back((now, Some(token)));
    }

    /// A write returns.
    pub(super) fn written(&mut self, token: Token, now: i64) -> Step {
        let Some(id) = self.writes.remove(&token) else { return Step::Fine };
        if let Some(cluster) = self.find(id) {
            cluster.ret = Some(now);
            cluster.token = None;
        }
        self.returned(id, None, now)
    }

    /// A read returns a value, which may be unrecorded.
    pub(super) fn saw(&mut self, token: Token, value: Value, now: i64) -> Step {
        let Some(call) = self.land(token) else { return Step::Fine };
        let step = if value.is_known() {
            match self.of.get(&value) {
                Some(&id) if !self.is_dead(id) => self.returned(id, Some(call), now),
                _ => Step::Violated,
            }
        } else {
            Step::Fine
        };
        self.settle(now);
        step
    }

    /// A call took no effect.
    pub(super) fn fail(&mut self, token: Token, now: i64) -> Step {
        let Some(id) = self.writes.remove(&token) else {
            self.land(token);
            self.settle(now);
            return Step::Fine;
        };
        // A write can have had no effect only if no read has returned its value.
        let Some(cluster) = self.open.remove(&id) else { return Step::Violated };
        self.of.remove(&cluster.value);
        Step::Fine
    }

    /// The outcome of a call will never be known.
    pub(super) fn info(&mut self, token: Token, now: i64) {
        if self.writes.remove(&token).is_none() {
            self.land(token);
            self.settle(now);
        }
    }

    /// All clusters that are kept.
    pub(super) fn clusters(&self) -> impl Iterator<Item = &Cluster> {
        self.settled.iter().chain(&self.recent).chain(self.open.values())
    }

    /// The reads in flight: when they were called, and their tokens.
    pub(super) fn reads(&self) -> impl Iterator<Item = (i64, Token)> {
        self.reads.iter().filter_map(|&(call, token)| Some((call, token?)))
    }

    /// Whether a write is in flight.
    pub(super) fn is_in_flight(&self, token: Token) -> bool {
        self.writes.contains_key(&token)
    }

    /// The writes in flight.
    pub(super) fn writes_in_flight(&self) -> impl Iterator<Item = Token> {
        self.writes.keys().copied()
    }

    /// About how many bytes are held.
    pub(super) fn bytes(&self) -> usize {
        let clusters = self.open.capacity() + self.recent.capacity() + self.settled.capacity();
        clusters * size_of::<Cluster>()
            + (self.of.capacity() + self.writes.capacity() + self.reads.capacity()) * 24
    }

    /// Removes a read from those in flight, and returns when it was called.
    fn land(&mut self, token: Token) -> Option<i64> {
        // Mostly near the front.
        let read = self.reads.iter_mut().find(|read| read.1 == Some(token))?;
        read.1 = None;
        let call = read.0;
        while self.reads.front().is_some_and(|read| read.1.is_none()) {
            self.reads.pop_front();
        }
        Some(call)
    }

    /// A return in a cluster: of its write, or of a read with this call.
    fn returned(&mut self, id: u64, call: Option<i64>, now: i64) -> Step {
        if let Some(mut cluster) = self.open.remove(&id) {
            cluster.first = now;
            self.recent.push_back(cluster);
        }
        let Some(cluster) = self.find(id) else { return Step::Fine };
        if let Some(call) = call.filter(|&call| call > cluster.last) {
            cluster.last = call;
            cluster.last_ret = now;
        }
        let (first, last) = (cluster.first, cluster.last);
        let conflict = |other: &Cluster| other.id != id && first < other.last && other.first < last;
        let violated = self.settled.iter().chain(&self.recent).any(conflict);
        self.settle(now);
        if violated { Step::Violated } else { Step::Fine }
    }

    fn find(&mut self, id: u64) -> Option<&mut Cluster> {
        if let Some(cluster) = self.open.get_mut(&id) {
            return Some(cluster);
        }
        self.settled.iter_mut().chain(self.recent.iter_mut().rev()).find(|cluster| cluster.id == id)
    }

    /// The settled clusters with the greatest last calls.
    fn greatest(&self) -> [Option<(i64, u64)>; 2] {
        let mut best = [None; 2];
        for cluster in &self.settled {
            let own = Some((cluster.last, cluster.id));
            if own > best[0] {
                best = [own, best[0]];
            } else if own > best[1] {
                best[1] = own;
            }
        }
        best
    }

    /// Whether a settled cluster makes this one dead.
    pub(super) fn kills(&self, cluster: &Cluster) -> bool {
        dead(cluster, self.greatest())
    }

    fn is_dead(&self, id: u64) -> bool {
        let with_return = self.settled.iter().chain(self.recent.iter().rev());
        !self.open.contains_key(&id)
            && with_return
                .into_iter()
                .find(|cluster| cluster.id == id)
                .is_none_or(|cluster| self.kills(cluster))
    }

    /// Moves clusters to the settled ones, and forgets the clusters that no longer matter.
    fn settle(&mut self, now: i64) {
        let earliest = self.reads.front().map_or(now + 1, |read| read.0);
        let old = self.recent.iter().take_while(|cluster| cluster.first < earliest).count();
        self.settled.extend(self.recent.drain(..old));
        let best = self.greatest();
        let of = &mut self.of;
        self.settled.retain(|cluster| {
            let named = best.iter().flatten().any(|best| best.1 == cluster.id);
            let kept = named || !dead(cluster, best);
            if !kept && of.get(&cluster.value) == Some(&cluster.id) {
                of.remove(&cluster.value);
            }
            kept
        });
    }
}

/// Whether a cluster can no longer be read, given the settled ones with the greatest last calls.
fn dead(cluster: &Cluster, best: [Option<(i64, u64)>; 2]) -> bool {
    let other = best.into_iter().flatten().find(|best| best.1 != cluster.id);
    other.is_some_and(|(last, _)| cluster.first < last)
}
