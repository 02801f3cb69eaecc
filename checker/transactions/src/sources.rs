//! Which version each read returned.
//!
//! Versions and external reads are sorted by key, so that the writer of a value is looked up in a table that fits the
//! processor's caches. A key's first version is the initial one. What is wrong with one read by itself becomes a
//! [`Fault`]. O(n), and O(length) for the longest list of each key.

mod by_key;
mod faults;
mod lists;
mod registers;
mod table;

pub(crate) use faults::Fault;

use crate::history::{History, HistoryError, TransactionOutcome};
use by_key::ByKey;
use faults::Suspect;
use rustc_hash::{FxHashMap, FxHashSet};
use std::ops::Range;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use tribunal_base::threads;

/// No transaction, no version.
pub(crate) const NONE: u32 = u32::MAX;

/// A flag in a read's source: several versions are possible, see [`Sources::open`].
pub(crate) const OPEN: u32 = 1 << 31;

/// The number of operations of neighbouring keys that are processed together.
const TOGETHER: u32 = 1 << 17;

/// The final state that a transaction gave a key.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Version {
    /// [`NONE`]: the initial version.
    pub transaction: u32,
    pub key: u32,
    /// The last value written or appended.
    pub value: u64,
}

/// An external read of a transaction that committed. A read of a list after own appends is one: it shows the version before them.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Read {
    pub transaction: u32,
    /// Its place among all operations.
    pub at: u32,
    /// A version, or [`OPEN`] and a place in [`Sources::open`].
    pub source: u32,
    /// The rest of what was read. Once the source is known, see [`Read::own`].
    rest: u32,
}

/// The version that an operation touched. Set for an external read, and for a transaction's first write of a key.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Did {
    /// The version that was read, as in [`Read::source`], or written. [`NONE`] for other operations.
    pub version: u32,
    /// The writer of that version. [`NONE`] for initial versions, and if several writers are possible.
    pub writer: u32,
}

/// A [`Did`] that threads can fill in. Each thread handles the operations of its own keys.
#[derive(Debug)]
pub(crate) struct Deed(AtomicU64);

impl Deed {
    fn new(did: Did) -> Self {
        let deed = Self(AtomicU64::new(0));
        deed.set(did);
        deed
    }

    #[inline]
    fn set(&self, did: Did) {
        self.0.store(u64::from(did.version) | u64::from(did.writer) << 32, Ordering::Relaxed);
    }

    #[inline]
    pub(crate) fn get(&self) -> Did {
        let word = self.0.load(Ordering::Relaxed);
        Did { version: word as u32, writer: (word >> 32) as u32 }
    }
}

/// Whether a transaction committed.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Presence {
    No,
    Yes,
    /// Its outcome is unknown, and it may or may not be the source of a read.
    Open,
}

#[derive(Debug)]
pub(crate) struct Sources {
    /// The versions of key `x` are `versions[first_version[x]..first_version[x + 1]]`, the initial one first.
    pub versions: Vec<Version>,
    pub first_version: Vec<u32>,
    pub reads: Vec<Read>,
    pub first_read: Vec<u32>,
    /// What each operation did.
    pub by_op: Vec<Deed>,
    /// For each version of a list the next one, as far as somebody read it.
    pub next: Vec<u32>,
    /// Whether a key is a list: versions that nobody read come after the others.
    pub is_list: Vec<bool>,
    /// For each version the place that the store gave it.
    pub recorded: FxHashMap<u32, u32>,
    /// For each open read the versions that it may have returned; reads of the same value share them.
    pub open: Vec<Arc<[u32]>>,
    pub presence: Vec<Presence>,
    /// The faults of single reads. Those that refute weaker levels come first.
    pub faults: Vec<Fault>,
}

/// The results for a group of neighbouring keys.
#[derive(Default)]
struct Part {
    /// The range of their reads among all reads.
    reads: Range<usize>,
    /// The first of their versions, and for each version of a list the next one.
    first: u32,
    next: Vec<u32>,
    open: Vec<Arc<[u32]>>,
    /// Transactions of unknown outcome that somebody read from.
    committed: Vec<u32>,
    suspects: Vec<Suspect>,
}

impl Sources {
    /// # Errors
    /// If two transactions append the same element to a list.
    pub(crate) fn of(history: &History) -> Result<Self, HistoryError> {
        let mut by_key = ByKey::new(history);
        let has_lists = by_key.is_list.contains(&true);
        let mut reads = std::mem::take(&mut by_key.reads.items);
        let mut parts: Vec<_> = together(&by_key, &mut reads).into_iter().map(|part| (part, None)).collect();
        threads::each(&mut parts, |_, ((keys, reads), resolved)| {
            *resolved = Some(resolve(history, &by_key, keys.clone(), reads, has_lists));
        });
        let parts =
            parts.into_iter().filter_map(|(_, resolved)| resolved).collect::<Result<Vec<Part>, _>>()?;
        let presence = history.transactions().map(|t| match history.outcome(t) {
            TransactionOutcome::Committed => Presence::Yes,
            TransactionOutcome::Aborted | TransactionOutcome::Unknown => Presence::No,
        });
        let mut suspects = std::mem::take(&mut by_key.suspects);
        let mut sources = Self {
            reads,
            first_read: by_key.reads.first,
            by_op: by_key.by_op,
            next: Vec::with_capacity(if has_lists { by_key.versions.items.len() } else { 0 }),
            versions: by_key.versions.items,
            first_version: by_key.versions.first,
            is_list: by_key.is_list,
            recorded: FxHashMap::default(),
            open: Vec::new(),
            presence: presence.collect(),
            faults: Vec::new(),
        };
        for mut part in parts {
            // Open reads are numbered part by part.
            let open = sources.open.len() as u32;
            if open > 0 && !part.open.is_empty() {
                let reads = &mut sources.reads[part.reads.clone()];
                let is_open = |read: &&mut Read| read.source != NONE && read.source & OPEN != 0;
                for read in reads.iter_mut().filter(is_open) {
                    read.source += open;
                    sources.by_op[read.at as usize].set(Did { version: read.source, writer: NONE });
                }
            }
            sources.next.append(&mut part.next);
            sources.open.append(&mut part.open);
            suspects.append(&mut part.suspects);
            for transaction in part.committed {
                sources.presence[transaction as usize] = Presence::Yes;
            }
        }
        sources.leave_out();
        for (key, order) in history.recorded() {
            let versions = order.iter().filter_map(|&transaction| sources.version_by(*key, transaction));
            let places: Vec<(u32, u32)> = versions.zip(0..).collect();
            sources.recorded.extend(places);
        }
        let mut seen = FxHashSet::default();
        for candidates in sources.open.iter().filter(|candidates| seen.insert(candidates.as_ptr())) {
            for &version in &**candidates {
                let transaction = sources.versions[version as usize].transaction;
                if transaction != NONE && sources.presence[transaction as usize] == Presence::No {
                    sources.presence[transaction as usize] = Presence::Open;
                }
            }
        }
        sources.faults = faults::explain(history, suspects);
        Ok(sources)
    }

    /// Forgets the reads that have no source.
    fn leave_out(&mut self) {
        if self.reads.iter().all(|read| read.source != NONE) {
            return;
        }
        let mut kept = 0;
        for key in 1..self.first_read.len() {
            let old = std::mem::replace(&mut self.first_read[key - 1], kept);
            let range = old as usize..self.first_read[key] as usize;
            kept += self.reads[range].iter().filter(|read| read.source != NONE).count() as u32;
        }
        let last = self.first_read.len() - 1;
        self.first_read[last] = kept;
        self.reads.retain(|read| read.source != NONE);
    }

    /// The versions of a key.
    #[inline]
    pub(crate) fn versions_of(&self, key: u32) -> std::ops::Range<u32> {
        self.first_version[key as usize]..self.first_version[key as usize + 1]
    }

    /// The reads of a key.
    #[inline]
    pub(crate) fn reads_of(&self, key: u32) -> std::ops::Range<usize> {
        self.first_read[key as usize] as usize..self.first_read[key as usize + 1] as usize
    }

    /// Whether the store itself put one version of a key before another one.
    pub(crate) fn recorded(&self, earlier: u32, later: u32) -> bool {
        let place = |version| self.recorded.get(&version);
        place(earlier).is_some_and(|earlier| place(later).is_some_and(|later| earlier < later))
    }

    /// The transaction that installed a version; [`NONE`] for initial ones.
    #[inline]
    pub(crate) fn writer(&self, version: u32) -> u32 {
        self.versions[version as usize].transaction
    }

    /// The version of a key that a transaction installed, if it wrote the key.
    pub(crate) fn version_by(&self, key: u32, transaction: u32) -> Option<u32> {
        let range = self.versions_of(key);
        let own = &self.versions[range.start as usize + 1..range.end as usize];
        let place = own.binary_search_by_key(&transaction, |version| version.transaction).ok()?;
        Some(range.start + 1 + place as u32)
    }
}

/// Groups neighbouring keys with their reads, so that all parts have about the same number of versions and reads.
fn together<'a>(by_key: &ByKey, mut reads: &'a mut [Read]) -> Vec<(Range<u32>, &'a mut [Read])> {
    let mut parts = Vec::new();
    let (mut first, mut size, mut own) = (0, 0, 0);
    let keys = by_key.is_list.len() as u32;
    for key in 0..keys {
        own += by_key.reads.range(key).len();
        size += by_key.versions.range(key).len() as u32 + by_key.reads.range(key).len() as u32;
        if size >= TOGETHER || key + 1 == keys {
            let (these, others) = reads.split_at_mut(own);
            parts.push((first..key + 1, these));
            (first, size, own, reads) = (key + 1, 0, 0, others);
        }
    }
    parts
}

/// Finds the sources of the reads of neighbouring keys; those that have none get [`NONE`].
fn resolve(
    history: &History,
    by_key: &ByKey,
    keys: Range<u32>,
    reads: &mut [Read],
    has_lists: bool,
) -> Result<Part, HistoryError> {
    let versions = by_key.versions.first[keys.start as usize]..by_key.versions.first[keys.end as usize];
    let first = by_key.reads.first[keys.start as usize] as usize;
    let mut part = Part {
        reads: first..first + reads.len(),
        first: versions.start,
        next: if has_lists { vec![NONE; versions.len()] } else { Vec::new() },
        ..Part::default()
    };
    let (mut table, mut scratch) = (table::Table::default(), lists::Scratch::default());
    for key in keys {
        let range = by_key.reads.range(key);
        let reads = &mut reads[range.start as usize - first..range.end as usize - first];
        if by_key.is_list[key as usize] {
            lists::resolve(history, by_key, (key, reads), (&mut table, &mut scratch), &mut part)?;
        } else {
            registers::resolve(history, by_key, (key, reads), &mut table, &mut part);
        }
        for read in reads.iter().filter(|read| read.source != NONE) {
            let is_open = read.source & OPEN != 0;
            let writer = if is_open { NONE } else { by_key.versions.items[read.source as usize].transaction };
            by_key.by_op[read.at as usize].set(Did { version: read.source, writer });
        }
    }
    Ok(part)
}
