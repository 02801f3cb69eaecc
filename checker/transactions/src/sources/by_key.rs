//! Versions, external reads and appended elements, sorted by key.
//!
//! There are two passes over the operations: one counts, and one puts everything in its place. The data of one key is then stored
//! together, in the order of the input, so later steps do not need the operations.

use super::faults::Suspect;
use super::{Deed, Did, NONE, Read, Version};
use crate::history::{Action, History, Op, TransactionOutcome};
use std::ops::Range;
use tribunal_base::csr::accumulate;

/// A flag in the value of a read: the list is not a prefix of the longest one.
const APART: u64 = 1 << 63;

/// The value that represents a list until its source is known.
fn of_list(op: Op, own: u32) -> u64 {
    History::prefix(op).map_or(APART, |length| length as u64 | u64::from(own) << 32)
}

impl Read {
    fn new(transaction: u32, at: u32, value: u64) -> Self {
        Self { transaction, at, source: value as u32, rest: (value >> 32) as u32 }
    }

    /// What a register returned, before its source is known.
    #[inline]
    pub(super) fn value(self) -> u64 {
        u64::from(self.source) | u64::from(self.rest) << 32
    }

    /// The length of a list that is a prefix of the longest one, before its source is known.
    pub(super) fn prefix(self) -> Option<usize> {
        (self.value() & APART == 0).then_some(self.source as usize)
    }

    /// How often its transaction had appended to the list before. Once the source is known, it is 0 for registers.
    pub(crate) fn own(self) -> u32 {
        self.rest
    }
}

/// An element that somebody appended.
#[derive(Clone, Copy, Default, Debug)]
pub(super) struct Appended {
    pub element: u64,
    pub version: u32,
    /// How many of the version's elements come before it.
    pub nth: u32,
}

/// Rows, each with its own length, stored in one column.
#[derive(Debug)]
pub(super) struct Rows<T> {
    pub items: Vec<T>,
    pub first: Vec<u32>,
}

impl<T: Copy> Rows<T> {
    /// `first[i + 1]` is the length of row `i`.
    fn new(mut first: Vec<u32>, blank: T) -> Self {
        accumulate(&mut first);
        Self { items: vec![blank; first[first.len() - 1] as usize], first }
    }

    #[inline]
    pub(super) fn range(&self, row: u32) -> Range<u32> {
        self.first[row as usize]..self.first[row as usize + 1]
    }

    #[inline]
    pub(super) fn of(&self, row: u32) -> &[T] {
        &self.items[self.first[row as usize] as usize..self.first[row as usize + 1] as usize]
    }
}

#[derive(Debug)]
pub(super) struct ByKey {
    /// The initial one first.
    pub versions: Rows<Version>,
    pub reads: Rows<Read>,
    pub elements: Rows<Appended>,
    pub is_list: Vec<bool>,
    /// So far filled in only for operations that write.
    pub by_op: Vec<Deed>,
    /// Reads of registers that returned a different value than their own transaction had written.
    pub suspects: Vec<Suspect>,
}

/// What a key's last writer has done to it so far.
#[derive(Clone, Copy)]
struct Own {
    transaction: u32,
    version: u32,
    appends: u32,
}

/// The part of that state that a reader needs.
#[derive(Clone, Copy)]
struct Left {
    transaction: u32,
    appends: u32,
    value: u64,
}

impl ByKey {
    /// Writes and reads are put in their places side by side.
    pub(super) fn new(history: &History) -> Self {
        let middle = history.len() as u32 / 2;
        let (counts, others) = tribunal_base::threads::join(
            || Counts::new(history, 0..middle),
            || Counts::new(history, middle..history.len() as u32),
        );
        let Counts { mut versions, reads, elements, is_list } = counts.with(&others);
        // Room for the initial versions.
        versions[1..].iter_mut().for_each(|count| *count += 1);
        let blank = Version { transaction: NONE, key: 0, value: 0 };
        let ((versions, elements, by_op), (reads, suspects)) = tribunal_base::threads::join(
            || written(history, Rows::new(versions, blank), Rows::new(elements, Appended::default())),
            || read(history, Rows::new(reads, Read::new(NONE, 0, 0))),
        );
        Self { versions, reads, elements, is_list, by_op, suspects }
    }

    /// The version of a key that a transaction installed, if it wrote the key.
    pub(super) fn version_by(&self, key: u32, transaction: u32) -> Option<u32> {
        let own = &self.versions.of(key)[1..];
        let place = own.binary_search_by_key(&transaction, |version| version.transaction).ok()?;
        Some(self.versions.first[key as usize] + 1 + place as u32)
    }
}

/// Visits the operations of all transactions that did not abort, each with its transaction and position. A value that a counter
/// returned does not come from a single transaction.
#[inline]
fn each(history: &History, transactions: Range<u32>, mut take: impl FnMut(u32, usize, Op)) {
    for transaction in transactions.filter(|&t| history.outcome(t) != TransactionOutcome::Aborted) {
        for at in history.range(transaction) {
            let op = history.all_ops()[at];
            if !history.is_counter(op.key) {
                take(transaction, at, op);
            }
        }
    }
}

fn written(
    history: &History,
    mut versions: Rows<Version>,
    mut elements: Rows<Appended>,
) -> (Rows<Version>, Rows<Appended>, Vec<Deed>) {
    let nothing = Did { version: NONE, writer: NONE };
    let by_op: Vec<Deed> = history.all_ops().iter().map(|_| Deed::new(nothing)).collect();
    let mut next = versions.first.clone();
    for key in 0..history.keys() {
        let place = &mut next[key as usize];
        versions.items[*place as usize] = Version { transaction: NONE, key, value: history.initial(key) };
        *place += 1;
    }
    let mut element = elements.first.clone();
    let mut own = vec![Own { transaction: NONE, version: 0, appends: 0 }; history.keys() as usize];
    each(history, history.transactions(), |transaction, at, op| {
        if !op.writes() {
            return;
        }
        let key = op.key as usize;
        let own = &mut own[key];
        if own.transaction != transaction {
            *own = Own { transaction, version: next[key], appends: 0 };
            by_op[at].set(Did { version: own.version, writer: transaction });
            next[key] += 1;
        }
        versions.items[own.version as usize] = Version { transaction, key: op.key, value: op.value };
        if op.action == Action::Append {
            elements.items[element[key] as usize] =
                Appended { element: op.value, version: own.version, nth: own.appends };
            element[key] += 1;
            own.appends += 1;
        }
    });
    (versions, elements, by_op)
}

fn read(history: &History, mut reads: Rows<Read>) -> (Rows<Read>, Vec<Suspect>) {
    let mut next = reads.first.clone();
    let mut suspects = Vec::new();
    let mut left = vec![Left { transaction: NONE, appends: 0, value: 0 }; history.keys() as usize];
    each(history, history.transactions(), |transaction, at, op| {
        let key = op.key as usize;
        let left = &mut left[key];
        let mine = left.transaction == transaction;
        if op.writes() {
            *left = Left { transaction, appends: if mine { left.appends + 1 } else { 1 }, value: op.value };
            return;
        }
        if history.outcome(transaction) != TransactionOutcome::Committed {
            return;
        }
        let value = match op.action {
            Action::ReadList => of_list(op, if mine { left.appends } else { 0 }),
            _ if !mine => op.value,
            _ => {
                if left.value != op.value {
                    suspects.push(Suspect { reader: transaction, at: at as u32 });
                }
                return;
            }
        };
        reads.items[next[key] as usize] = Read::new(transaction, at as u32, value);
        next[key] += 1;
    });
    (reads, suspects)
}

/// For each key, at the index after its own: the number of versions, reads and elements. Also whether it is a list.
struct Counts {
    versions: Vec<u32>,
    reads: Vec<u32>,
    elements: Vec<u32>,
    is_list: Vec<bool>,
}

impl Counts {
    fn new(history: &History, transactions: Range<u32>) -> Self {
        let keys = history.keys() as usize;
        let (mut versions, mut reads) = (vec![0; keys + 1], vec![0; keys + 1]);
        let (mut elements, mut is_list) = (vec![0; keys + 1], vec![false; keys]);
        let mut last = vec![NONE; keys];
        each(history, transactions, |transaction, _, op| {
            // Reads and writes alternate almost at random, so this code does not branch on that.
            let (key, writes) = (op.key as usize, op.writes());
            let (lists, appends) = (op.action == Action::ReadList, op.action == Action::Append);
            let committed = history.outcome(transaction) == TransactionOutcome::Committed;
            let first = last[key] != transaction;
            last[key] = if writes { transaction } else { last[key] };
            versions[key + 1] += u32::from(writes & first);
            reads[key + 1] += u32::from(!writes & (first | lists) & committed);
            elements[key + 1] += u32::from(appends);
            is_list[key] |= lists | appends;
        });
        Self { versions, reads, elements, is_list }
    }

    /// Combines these counts with those of other transactions.
    fn with(mut self, other: &Self) -> Self {
        let add =
            |own: &mut [u32], other: &[u32]| own.iter_mut().zip(other).for_each(|(own, other)| *own += other);
        add(&mut self.versions, &other.versions);
        add(&mut self.reads, &other.reads);
        add(&mut self.elements, &other.elements);
        self.is_list.iter_mut().zip(&other.is_list).for_each(|(own, other)| *own |= other);
        self
    }
}
