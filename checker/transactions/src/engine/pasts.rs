//! The versions that enter a session's past between two of its reads of a key.
//!
//! Problem: which versions came before a reader that returned another version? There may be as many as there are transactions.
//! But the versions of a key that a session saw earlier come before the version that it read then. And in each chain of
//! transactions, only the last version adds information. So each version is examined once per session. Sessions are processed in
//! parallel.
//!
//! Complexity: O(n · sessions).

pub(super) mod latest;
pub(super) mod sweep;

use super::accesses::Accesses;
use super::attempt::Attempt;
use super::clocks::Clocks;
use crate::graph::Edge;
use crate::history::TransactionOutcome;
use crate::sources::NONE;
use tribunal_base::threads;

/// A version in a session's past: the chain of its transaction, and the place in that chain.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Entry {
    chain: u32,
    at: u32,
    version: u32,
}

/// For each key the versions since the session last read it, the last one of each chain.
struct Fresh {
    of: Vec<Vec<Entry>>,
    touched: Vec<u32>,
}

impl Fresh {
    #[inline]
    fn add(&mut self, key: u32, entry: Entry) {
        let of = &mut self.of[key as usize];
        match of.last_mut() {
            Some(last) if last.chain == entry.chain => *last = entry,
            None => {
                self.touched.push(key);
                of.push(entry);
            }
            Some(_) => of.push(entry),
        }
    }

    fn clear(&mut self) {
        for key in self.touched.drain(..) {
            self.of[key as usize].clear();
        }
    }
}

/// The edges that `tell` makes from pairs of a read (its index among the reads, and its source) and a version of its key. The
/// version comes before the reader, and is not known to come before the source.
pub(super) fn behind(
    attempt: &Attempt<'_>,
    accesses: &Accesses,
    clocks: &Clocks,
    tell: impl Fn(u32, u32, u32) -> Option<Edge> + Sync,
) -> Vec<Edge> {
    let keys = attempt.scene.history.keys() as usize;
    let fresh = || Fresh { of: vec![Vec::new(); keys], touched: Vec::new() };
    let sessions = attempt.scene.history.sessions() as usize;
    let edges = threads::map_with(sessions, fresh, |fresh, session| {
        let edges = of_session(attempt, accesses, clocks, session as u32, fresh, &tell);
        fresh.clear();
        edges
    });
    edges.concat()
}

fn of_session(
    attempt: &Attempt<'_>,
    accesses: &Accesses,
    clocks: &Clocks,
    session: u32,
    fresh: &mut Fresh,
    tell: &impl Fn(u32, u32, u32) -> Option<Edge>,
) -> Vec<Edge> {
    let (history, sources) = (attempt.scene.history, attempt.scene.sources);
    let mut edges = Vec::new();
    let mut seen = vec![0; clocks.width()];
    for &transaction in clocks.of(session) {
        if history.outcome(transaction) != TransactionOutcome::Committed {
            continue;
        }
        for (chain, (&now, seen)) in (0..).zip(clocks.before(transaction).iter().zip(&mut seen)) {
            for at in *seen..now {
                for &version in accesses.writes.of(clocks.of(chain)[at as usize]) {
                    fresh.add(sources.versions[version as usize].key, Entry { chain, at, version });
                }
            }
            *seen = now.max(*seen);
        }
        let reads = accesses.reads.of(transaction);
        for &read in reads {
            let source = attempt.source(sources.reads[read as usize]);
            let writer = sources.writer(source);
            let known = if writer == NONE { &[][..] } else { clocks.before(writer) };
            for entry in &fresh.of[sources.versions[source as usize].key as usize] {
                let before = known.get(entry.chain as usize).is_some_and(|&count| count > entry.at);
                if entry.version != source && !before {
                    edges.extend(tell(read, source, entry.version));
                }
            }
        }
        // Later reads must not return older versions than these reads did.
        for &read in reads {
            let source = attempt.source(sources.reads[read as usize]);
            let key = sources.versions[source as usize].key;
            fresh.of[key as usize].clear();
            let writer = sources.writer(source);
            if writer != NONE {
                let (chain, at) = clocks.place(writer);
                fresh.add(key, Entry { chain, at, version: source });
            }
        }
    }
    edges
}
