//! Finds a total order in one pass. Most histories of real stores have one, and it satisfies every level at once.
//!
//! Problem: is there an order of the transactions in which each read returns the last version of its key? If each version's
//! successor is known (lists, and registers that are read before they are written), the answer is definite. Otherwise a good
//! guess often finds such an order.
//!
//! Algorithm: replay the history, and take the transactions in the order of their ends. A transaction waits if it reads a version
//! that is not installed yet, or would replace a version that still has reads. It is examined again when that event has happened.
//! A transaction also waits for those that ended before it began.
//!
//! ```text
//! T1 reads x = 2    T2 writes x = 2         T1 waits for T2's version, and takes place when it is there
//! ```
//!
//! Correctness: the order was replayed, so it is a witness. If all transactions wait, there is no result. Then other methods
//! decide, and find the evidence.
//!
//! The weaker levels only require that a version is installed before it is read ([`Rule::There`]).
//!
//! Complexity: O(n) steps, because each transaction waits for few events, plus sorting the starts.

use super::super::scene::Scene;
use crate::history::{History, TransactionOutcome};
use crate::level::{Isolation, Strength};
use crate::sources::{Did, NONE, Presence, Sources};
use tribunal_base::csr::Csr;
use tribunal_base::sort::Sort;

/// The pending events of a version.
#[derive(Clone, Copy)]
struct Version {
    /// The number of its reads that are still to come.
    unread: u32,
    /// The first transaction that waits for it, or for its reads.
    waiting: u32,
    /// The maximum number of times that a waiting transaction reads it itself.
    own: u32,
}

/// What a transaction waits for besides its session and real time.
#[derive(Clone, Copy)]
pub(super) enum Rule<'a> {
    /// Each read returns the last version.
    Last,
    /// Each read returns a version that is already installed, and these orders are respected.
    There(&'a [(u32, u32)]),
}

struct Replay<'a> {
    /// Whether each read returns the last version.
    last: bool,
    /// For each transaction others that it has to wait for.
    others: Option<Csr>,
    /// Under real time: the transactions with a known end, by end, without the prefix that has already run.
    ended: &'a [u32],
    history: &'a History,
    sources: &'a Sources,
    versions: Vec<Version>,
    /// The current version of each key.
    current: Vec<u32>,
    /// For each version, the version that must be installed before it, if that is known.
    previous: Vec<u32>,
    /// For each transaction: the previous one in its session, the first one that waits for it, and the next one that waits for
    /// the same event.
    before: Vec<u32>,
    waiting: Vec<u32>,
    behind: Vec<u32>,
    done: Vec<bool>,
    /// For each transaction, whether its turn has come.
    called: Vec<bool>,
    /// The transactions whose wait is over.
    ready: Vec<u32>,
    order: Vec<u32>,
}

/// An order of the transactions that follows the rule and extends the orders of the level's strength, or `None` if none was
/// found. The sources of all reads must be known.
pub(super) fn replay(scene: Scene<'_>, rule: Rule<'_>) -> Option<Vec<u32>> {
    let (history, sources) = (scene.history, scene.sources);
    let mut queue: Vec<u32> =
        history.transactions().filter(|&t| sources.presence[t as usize] == Presence::Yes).collect();
    // A transaction commits at its end. If the order of overwrites does not matter, any order will do.
    let any = matches!(rule, Rule::There(_)) && scene.level.isolation() == Isolation::ReadCommitted;
    if history.is_timed() && !any {
        let mut by_end: Vec<(i64, u32)> = queue.iter().map(|&t| (history.end(t), t)).collect();
        by_end.sort_by_rank();
        queue = by_end.into_iter().map(|(_, t)| t).collect();
    }
    let mut replay = Replay::new(scene, rule);
    let mut next = queue.iter();
    while replay.order.len() < queue.len() {
        let transaction = match replay.ready.pop() {
            Some(transaction) => transaction,
            None => *next.find(|&&transaction| !replay.called[transaction as usize])?,
        };
        replay.called[transaction as usize] = true;
        replay.take(transaction)?;
    }
    keeps_recorded(history, &replay.order).then_some(replay.order)
}

impl<'a> Replay<'a> {
    fn new(scene: Scene<'a>, rule: Rule<'_>) -> Self {
        let (history, sources) = (scene.history, scene.sources);
        let mut versions = Vec::new();
        let others = match rule {
            Rule::Last => {
                versions = vec![Version { unread: 0, waiting: NONE, own: 0 }; sources.versions.len()];
                for read in &sources.reads {
                    versions[read.source as usize].unread += 1;
                }
                None
            }
            Rule::There([]) => None,
            Rule::There(orders) => Some(Csr::new(history.len(), orders.iter().map(|&(from, to)| (to, from)))),
        };
        let mut before = vec![NONE; history.len()];
        let mut last = vec![NONE; history.sessions() as usize];
        let ordered = scene.level.strength() != Strength::Free;
        for transaction in history.transactions().filter(|_| ordered) {
            let last = &mut last[history.session(transaction) as usize];
            before[transaction as usize] = *last;
            if history.outcome(transaction) == TransactionOutcome::Committed {
                *last = transaction;
            }
        }
        Self {
            last: matches!(rule, Rule::Last),
            others,
            ended: if scene.level.strength() == Strength::RealTime { scene.ended } else { &[] },
            history,
            sources,
            versions,
            current: sources.first_version[..sources.first_version.len() - 1].to_vec(),
            previous: previous(history, sources),
            before,
            waiting: vec![NONE; history.len()],
            behind: vec![NONE; history.len()],
            done: vec![false; history.len()],
            called: vec![false; history.len()],
            ready: Vec::new(),
            order: Vec::with_capacity(history.len()),
        }
    }

    /// Runs a transaction, or makes it wait. Returns `None` if it can never run.
    fn take(&mut self, transaction: u32) -> Option<()> {
        let own = self.before[transaction as usize];
        let others = self.others.as_ref().map_or(&[][..], |others| others.of(transaction));
        let mut before = others.iter().copied().chain((own != NONE).then_some(own));
        let before = before.find(|&before| !self.done[before as usize]);
        if let Some(before) = before.or_else(|| self.ended_before(transaction)) {
            self.wait_for(transaction, before);
            return Some(());
        }
        let range = self.history.range(transaction);
        if self.last {
            if !self.reads_last(transaction, range.clone())? {
                return Some(());
            }
            for at in range {
                self.pass(at);
            }
        } else if let Some(before) = self.missing(transaction, range) {
            self.wait_for(transaction, before);
            return Some(());
        }
        self.done[transaction as usize] = true;
        self.order.push(transaction);
        let waiting = std::mem::replace(&mut self.waiting[transaction as usize], NONE);
        self.wake(waiting);
        Some(())
    }

    /// A transaction that ended before this one began, and has not run yet.
    fn ended_before(&mut self, transaction: u32) -> Option<u32> {
        while self.ended.first().is_some_and(|&first| self.done[first as usize]) {
            self.ended = &self.ended[1..];
        }
        let &first = self.ended.first()?;
        (self.history.end(first) < self.history.start(transaction)).then_some(first)
    }

    /// A transaction that must run before one of this transaction's operations, and has not run yet.
    fn missing(&self, transaction: u32, range: std::ops::Range<usize>) -> Option<u32> {
        if !self.previous.is_empty() {
            return range.clone().find_map(|at| self.missing_at(at));
        }
        // Writes wait for no transaction, because they install their own version.
        let is_missing =
            |&writer: &u32| writer != NONE && writer != transaction && !self.done[writer as usize];
        self.sources.by_op[range].iter().map(|did| did.get().writer).find(is_missing)
    }

    /// Like `missing`, for one operation.
    #[inline]
    fn missing_at(&self, at: usize) -> Option<u32> {
        let Did { version, writer } = self.sources.by_op[at].get();
        let writer = match self.history.all_ops()[at].writes() {
            true => match self.previous.get(version as usize) {
                Some(&previous) if previous != NONE => self.sources.writer(previous),
                _ => NONE,
            },
            false => writer,
        };
        (writer != NONE && !self.done[writer as usize]).then_some(writer)
    }

    /// Whether all reads of a transaction return the last versions, and it replaces no version that others still have to read. If
    /// not, it waits. Returns `None` if it would wait forever.
    fn reads_last(&mut self, transaction: u32, range: std::ops::Range<usize>) -> Option<bool> {
        // All reads come first, because a read after an own append returns the version that the append replaces.
        for at in range.clone() {
            let (op, version) = (self.history.all_ops()[at], self.sources.by_op[at].get().version);
            if version == NONE || op.writes() {
                continue;
            }
            if version == self.current[op.key as usize] {
                self.versions[version as usize].unread -= 1;
            } else if self.is_there(version) {
                // It has been replaced.
                return None;
            } else {
                self.put_back(range.start..at);
                self.wait_at(transaction, version, 0);
                return Some(false);
            }
        }

        for at in range.clone() {
            let (op, version) = (self.history.all_ops()[at], self.sources.by_op[at].get().version);
            if version == NONE || !op.writes() {
                continue;
            }
            let current = self.current[op.key as usize];
            let previous = self.previous.get(version as usize).copied().unwrap_or(NONE);
            let (missing, own) = if previous != NONE && !self.is_there(previous) {
                (previous, 0)
            } else if self.versions[current as usize].unread > 0 {
                (current, self.own_reads(range.clone(), current))
            } else {
                continue;
            };
            self.put_back(range);
            self.wait_at(transaction, missing, own);
            return Some(false);
        }
        Some(true)
    }

    /// The transaction waits for a version, or for its reads except for its `own`.
    fn wait_at(&mut self, transaction: u32, version: u32, own: u32) {
        self.call(self.sources.writer(version));
        let version = &mut self.versions[version as usize];
        version.own = version.own.max(own);
        self.behind[transaction as usize] = std::mem::replace(&mut version.waiting, transaction);
    }

    /// Applies an operation of a transaction that runs.
    fn pass(&mut self, at: usize) {
        let version = self.sources.by_op[at].get().version;
        if version == NONE {
            return;
        }
        let op = self.history.all_ops()[at];
        if op.writes() {
            self.current[op.key as usize] = version;
        }
        let Version { unread, waiting, own } = self.versions[version as usize];
        if waiting != NONE && (op.writes() || unread <= own) {
            (self.versions[version as usize].waiting, self.versions[version as usize].own) = (NONE, 0);
            self.wake(waiting);
        }
    }

    /// The versions that some operations read.
    fn read_by(&self, ops: std::ops::Range<usize>) -> impl Iterator<Item = u32> + use<'a> {
        let (history, sources) = (self.history, self.sources);
        let read = move |&at: &usize| !history.all_ops()[at].writes();
        ops.filter(read).map(|at| sources.by_op[at].get().version).filter(|&version| version != NONE)
    }

    fn own_reads(&self, ops: std::ops::Range<usize>, version: u32) -> u32 {
        self.read_by(ops).filter(|&read| read == version).count() as u32
    }

    /// Marks the reads of these operations as not done yet.
    fn put_back(&mut self, ops: std::ops::Range<usize>) {
        for version in self.read_by(ops) {
            self.versions[version as usize].unread += 1;
        }
    }

    /// A transaction with an unknown end runs when another one needs it.
    fn call(&mut self, transaction: u32) {
        if transaction != NONE
            && self.history.outcome(transaction) == TransactionOutcome::Unknown
            && !std::mem::replace(&mut self.called[transaction as usize], true)
        {
            self.ready.push(transaction);
        }
    }

    /// The transaction waits for another one.
    fn wait_for(&mut self, transaction: u32, other: u32) {
        self.call(other);
        self.behind[transaction as usize] = std::mem::replace(&mut self.waiting[other as usize], transaction);
    }

    fn wake(&mut self, mut transaction: u32) {
        while transaction != NONE {
            self.ready.push(transaction);
            transaction = self.behind[transaction as usize];
        }
    }

    /// Whether a version has been installed, even if it is replaced by now.
    fn is_there(&self, version: u32) -> bool {
        let writer = self.sources.writer(version);
        writer == NONE || self.done[writer as usize]
    }
}

/// Whether an order agrees with the orders of versions that the store recorded.
pub(in super::super) fn keeps_recorded(history: &History, order: &[u32]) -> bool {
    if history.recorded().is_empty() {
        return true;
    }
    let mut place = vec![NONE; history.len()];
    for (at, &transaction) in (0..).zip(order) {
        place[transaction as usize] = at;
    }
    let places = |order: &[u32]| order.iter().map(|&t| place[t as usize]).collect::<Vec<_>>();
    let kept = |order: &[u32]| places(order).into_iter().filter(|&place| place != NONE).is_sorted();
    history.recorded().iter().all(|(_, order)| kept(order))
}

/// For each version, the version that must be installed before it. Lists keep the order in which they were read, and unread
/// appends follow the last element read. Orders that the store recorded count, too. Empty if there are no such orders.
fn previous(history: &History, sources: &Sources) -> Vec<u32> {
    if sources.next.is_empty() && history.recorded().is_empty() {
        return Vec::new();
    }
    let mut previous = vec![NONE; sources.versions.len()];
    for key in (0..history.keys()).filter(|&key| sources.is_list[key as usize]) {
        let range = sources.versions_of(key);
        let mut last = range.start;
        while sources.next[last as usize] != NONE {
            previous[sources.next[last as usize] as usize] = last;
            last = sources.next[last as usize];
        }
        for version in range.skip(1) {
            let previous = &mut previous[version as usize];
            if *previous == NONE {
                *previous = last;
            }
        }
    }
    for (key, order) in history.recorded() {
        let present = order.iter().filter(|&&t| sources.presence[t as usize] == Presence::Yes);
        let mut last = NONE;
        for version in present.filter_map(|&t| sources.version_by(*key, t)) {
            let previous = &mut previous[version as usize];
            if *previous == NONE {
                *previous = last;
            }
            last = version;
        }
    }
    previous
}
