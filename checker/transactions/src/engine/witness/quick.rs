//! Finds an order without a graph, for the levels that depend only on sources.
//!
//! Problem: visibility puts many versions before others (see [`weak`](super::super::weak)). Nearly all of these orders already
//! hold if versions were installed in the order in which their transactions ran.
//!
//! Algorithm: take an order in which each version is installed before it is read. For each read, find the last version of the key
//! that its transaction saw. If that version comes after the returned one, it must move before it. Such contradictions are few.
//! The next order respects them, and this repeats until there are none. If there is no such order, or it takes too many rounds,
//! the whole graph decides and finds the evidence.
//!
//! ```text
//! order  … a … b … c …      T saw writes of x by a, b and c, and read b's: c must come before b
//! ```
//!
//! Correctness: if the last version seen does not come after the returned one, no version seen does.
//!
//! Complexity: O(n) per order, plus the cost of visibility: Σ reads · writes of their sources. For causality see [`causal`].

mod causal;

use super::super::scene::Scene;
use super::replay::{Rule, replay};
use crate::history::TransactionOutcome;
use crate::level::{Isolation, Strength};
use crate::sources::{Deed, NONE};
use causal::Causal;
use tribunal_base::csr::Csr;
use tribunal_base::sort::Sort;

/// The maximum number of orders that are tried.
const ROUNDS: usize = 8;

/// One transaction before another.
type Order = (u32, u32);

/// An order of the transactions, and what they wrote.
struct Quick<'a> {
    scene: Scene<'a>,
    order: Vec<u32>,
    /// The place of each transaction, from 1. Initial versions are at 0.
    place: Vec<u32>,
    /// For each transaction the keys that it wrote.
    written: &'a Csr,
}

/// The writes of a chain of transactions, in order. Every session goes through them.
struct Chain {
    /// The start of each transaction's writes, followed by the end of the last one's.
    first: Vec<u32>,
    /// Keys, each with the place of the transaction.
    written: Vec<(u32, u32)>,
}

/// An order of the transactions that shows that the level holds, if one is found quickly. The sources of all reads must be known.
pub(super) fn quick(scene: Scene<'_>) -> Option<Vec<u32>> {
    let isolation = scene.level.isolation();
    if isolation == Isolation::ReadCommitted {
        return replay(scene, Rule::There(&[]));
    }
    let causal = isolation == Isolation::TransactionalCausal;
    if causal && scene.level.strength() != Strength::Session {
        return None;
    }
    let written = written(scene);
    let mut known: Vec<Order> = Vec::new();
    // The pasts do not depend on the order.
    let mut pasts = None;
    for _ in 0..ROUNDS {
        let quick = Quick::new(scene, &written, &known)?;
        let found = if causal {
            pasts.get_or_insert_with(|| Causal::new(&quick)).wrong(&quick)
        } else {
            quick.atomic()
        }?;
        if found.is_empty() {
            return Some(quick.order);
        }
        known.extend(found);
    }
    None
}

/// For each transaction the keys that it wrote.
fn written(scene: Scene<'_>) -> Csr {
    let history = scene.history;
    let written = history.transactions().flat_map(|t| {
        let ops = history.ops(t).iter().zip(&scene.sources.by_op[history.range(t)]);
        ops.filter(|(op, did)| op.writes() && did.get().version != NONE).map(move |(op, _)| (t, op.key))
    });
    Csr::new(history.len(), written)
}

impl<'a> Quick<'a> {
    /// An order in which each version is installed before it is read, and that respects the known orders.
    fn new(scene: Scene<'a>, written: &'a Csr, known: &[Order]) -> Option<Self> {
        let order = replay(scene, Rule::There(known))?;
        let mut place = vec![0; scene.history.len()];
        for (at, &transaction) in (1..).zip(&order) {
            place[transaction as usize] = at;
        }
        Some(Self { scene, order, place, written })
    }

    /// The external reads of a transaction, each as its key and its source.
    fn reads(&self, transaction: u32) -> impl DoubleEndedIterator<Item = (u32, u32)> + '_ {
        let (history, sources) = (self.scene.history, self.scene.sources);
        let did = sources.by_op[history.range(transaction)].iter().map(Deed::get);
        let ops = history.ops(transaction).iter().zip(did);
        ops.filter(|(op, did)| !op.writes() && did.version != NONE).map(|(op, did)| (op.key, did.writer))
    }

    /// The place of a writer.
    #[inline]
    fn place(&self, writer: u32) -> u32 {
        if writer == NONE { 0 } else { self.place[writer as usize] }
    }

    /// Compares the last version that a read saw with the returned one. Returns `None` if it would have to come before the
    /// initial version.
    #[inline]
    fn hold(&self, seen: u32, returned: u32, found: &mut Vec<Order>) -> Option<()> {
        if seen > self.place(returned) {
            if returned == NONE {
                return None;
            }
            found.push((self.order[seen as usize - 1], returned));
        }
        Some(())
    }

    /// Contradictions under monotonic atomic view and read atomic.
    fn atomic(&self) -> Option<Vec<Order>> {
        let mut found = self.together()?;
        let level = self.scene.level;
        if level.isolation() == Isolation::ReadAtomic && level.strength() != Strength::Free {
            found.extend(self.before()?);
        }
        Some(found)
    }

    /// A transaction that read from another one saw all its writes. Under monotonic atomic view, this holds from that read on.
    fn together(&self) -> Option<Vec<Order>> {
        let history = self.scene.history;
        let from_then_on = self.scene.level.isolation() == Isolation::MonotonicAtomicView;
        // For each key: its last reader, and the first place of a version that this reader got.
        let mut read = vec![(NONE, 0_u32); history.keys() as usize];
        let mut found = Vec::new();
        for transaction in
            history.transactions().filter(|&t| history.outcome(t) == TransactionOutcome::Committed)
        {
            let mark = |read: &mut [(u32, u32)], key: u32, writer: u32| {
                let (by, first) = &mut read[key as usize];
                let place = self.place(writer);
                *first = if *by == transaction { place.min(*first) } else { place };
                *by = transaction;
            };
            if !from_then_on {
                self.reads(transaction).for_each(|(key, writer)| mark(&mut read, key, writer));
            }
            for (key, writer) in self.reads(transaction).rev() {
                let seen = self.place(writer);
                let keys = if writer == NONE { &[][..] } else { self.written.of(writer) };
                for &written in keys {
                    let (by, first) = read[written as usize];
                    if by == transaction && first < seen {
                        let returned = if first == 0 { NONE } else { self.order[first as usize - 1] };
                        self.hold(seen, returned, &mut found)?;
                    }
                }
                if from_then_on {
                    mark(&mut read, key, writer);
                }
            }
        }
        Some(found)
    }

    /// Each transaction saw the earlier ones of its session. Under real time, it also saw those that ended before it began.
    fn before(&self) -> Option<Vec<Order>> {
        let history = self.scene.history;
        let mut found = Vec::new();
        let committed = |&t: &u32| history.outcome(t) == TransactionOutcome::Committed;
        let mut by_session: Vec<u32> = history.transactions().filter(committed).collect();
        by_session.sort_by_rank_of(|&t| history.session(t));
        // For each key: its last writer in the session, and that writer's place.
        let mut last = vec![(NONE, 0); history.keys() as usize];
        for transaction in by_session {
            let session = history.session(transaction);
            for (key, writer) in self.reads(transaction) {
                let (of, seen) = last[key as usize];
                if of == session {
                    self.hold(seen, writer, &mut found)?;
                }
            }
            for &key in self.written.of(transaction) {
                last[key as usize] = (session, self.place[transaction as usize]);
            }
        }
        if !self.scene.level.needs_times() || !history.is_timed() {
            return Some(found);
        }
        let mut by_start: Vec<(i64, u32)> =
            history.transactions().filter(committed).map(|t| (history.start(t), t)).collect();
        by_start.sort_by_rank();
        let mut ended = self.scene.ended.iter().peekable();
        let mut seen = vec![0; history.keys() as usize];
        for (start, transaction) in by_start {
            while let Some(&other) = ended.next_if(|&&other| history.end(other) < start) {
                for &key in self.written.of(other) {
                    seen[key as usize] = self.place[other as usize].max(seen[key as usize]);
                }
            }
            for (key, writer) in self.reads(transaction) {
                self.hold(seen[key as usize], writer, &mut found)?;
            }
        }
        Some(found)
    }

    fn chain(&self, transactions: &[u32]) -> Chain {
        let mut chain = Chain { first: vec![0], written: Vec::new() };
        for &transaction in transactions {
            let place = self.place(transaction);
            chain.written.extend(self.written.of(transaction).iter().map(|&key| (key, place)));
            chain.first.push(chain.written.len() as u32);
        }
        chain
    }
}
