//! The latest version of each session in the past of each read, for levels that respect sessions.
//!
//! Problem: which versions of a key came before a reader, but not before the version that it returned?
//!
//! Algorithm: go key by key, because the versions of one key stay in the caches. In each chain of transactions, only the latest
//! version before the reader matters, because the earlier ones come before it. The versions that a session saw earlier come
//! before the version that it read then. So it is enough to examine the versions between its two reads, and the source of the
//! first read:
//!
//! ```text
//! chain 1   x₁ ─────── x₂ ─────── x₃            the session read x before and behind x₁, and returned x₁;
//! session       r(x)=x₁ ───── r(x)=y₁           now x₂ is new to it: x₂ comes before y₁, and so does x₁
//! ```
//!
//! Complexity: O(reads · chains) at worst. A chain costs one comparison if the reader and the returned version have the same past
//! in it.

use super::Entry;
use crate::engine::attempt::Attempt;
use crate::engine::clocks::Clocks;
use crate::graph::Edge;
use crate::history::TransactionOutcome;
use crate::sources::NONE;
use tribunal_base::threads;

/// Buffers that are reused for each key.
struct Room {
    /// For each session the last of its transactions that read the key, and what that returned.
    last: Vec<(u32, u32)>,
    versions: Vec<Entry>,
    /// The range of the versions of each chain.
    chains: Vec<(u32, u32, u32)>,
}

/// The edges that `tell` makes from each read (its index among the reads, and its source) and a version in its past.
pub(in crate::engine) fn latest(
    attempt: &Attempt<'_>,
    clocks: &Clocks,
    tell: impl Fn(u32, u32, u32) -> Edge + Sync,
) -> Vec<Edge> {
    let history = attempt.scene.history;
    let room = || Room {
        last: vec![(NONE, NONE); history.sessions() as usize],
        versions: Vec::new(),
        chains: Vec::new(),
    };
    let keys = history.keys() as usize;
    threads::map_with(keys, room, |room, key| room.of_key(attempt, clocks, key as u32, &tell)).concat()
}

impl Room {
    fn of_key(
        &mut self,
        attempt: &Attempt<'_>,
        clocks: &Clocks,
        key: u32,
        tell: &impl Fn(u32, u32, u32) -> Edge,
    ) -> Vec<Edge> {
        let (history, sources) = (attempt.scene.history, attempt.scene.sources);
        let mut edges = Vec::new();
        let reads = sources.reads_of(key);
        if reads.is_empty() {
            return edges;
        }
        self.line_up(attempt, clocks, key);
        for at in reads.clone() {
            let read = sources.reads[at];
            if history.outcome(read.transaction) != TransactionOutcome::Committed {
                continue;
            }
            let source = attempt.source(read);
            let writer = sources.writer(source);
            let past =
                |transaction: u32| if transaction == NONE { &[][..] } else { clocks.before(transaction) };
            let last = &mut self.last[history.session(read.transaction) as usize];
            let (now, known, before) = (past(read.transaction), past(writer), past(last.0));
            let place = |past: &[u32], chain: u32| past.get(chain as usize).copied().unwrap_or(0);
            let mut came_behind = |entry: &Entry| {
                if entry.version != source && place(known, entry.chain) <= entry.at {
                    edges.push(tell(at as u32, source, entry.version));
                }
            };
            for &(chain, from, to) in &self.chains {
                let now = place(now, chain);
                if now <= place(known, chain) || now <= place(before, chain) {
                    continue;
                }
                let versions = &self.versions[from as usize..to as usize];
                let count = versions.partition_point(|entry| entry.at < now);
                if let Some(entry) = versions[..count].last().filter(|entry| entry.at >= place(before, chain))
                {
                    came_behind(entry);
                }
            }
            let returned = if last.1 == NONE { NONE } else { sources.writer(last.1) };
            if returned != NONE {
                let (chain, at) = clocks.place(returned);
                came_behind(&Entry { chain, at, version: last.1 });
            }
            *last = (read.transaction, source);
        }
        for at in reads {
            self.last[history.session(sources.reads[at].transaction) as usize] = (NONE, NONE);
        }
        edges
    }

    /// Puts the versions of a key in the order of their chains.
    fn line_up(&mut self, attempt: &Attempt<'_>, clocks: &Clocks, key: u32) {
        let sources = attempt.scene.sources;
        self.versions.clear();
        self.versions.extend(sources.versions_of(key).skip(1).filter_map(|version| {
            let (chain, at) = clocks.place(sources.writer(version));
            (chain != NONE).then_some(Entry { chain, at, version })
        }));
        self.versions.sort_unstable();
        self.chains.clear();
        let mut from = 0;
        for chain in self.versions.chunk_by(|one, other| one.chain == other.chain) {
            let to = from + chain.len() as u32;
            self.chains.push((chain[0].chain, from, to));
            from = to;
        }
    }
}
