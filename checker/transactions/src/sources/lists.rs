//! Which version of a list was read.
//!
//! The longest list that was read of a key is the history of that key. Each transaction's appends are adjacent in it. Each read
//! is a prefix that ends with the last append of a transaction, or with the reader's own appends if it made any. Then
//! the elements before the reader's own are the version that it read.
//!
//! ```text
//! longest   [ 1  2 | 5 | 3  4 ]
//! versions  0     2   3     5      lengths at which an external read may end
//! ```

use super::by_key::ByKey;
use super::faults::Suspect;
use super::table::Table;
use super::{NONE, Part, Read};
use crate::history::{History, HistoryError, TransactionOutcome};

/// Buffers that are reused for each key.
#[derive(Default)]
pub(super) struct Scratch {
    /// For each length of the longest list the version that ends there.
    ends: Vec<u32>,
    /// For each version where it begins.
    begins: Vec<usize>,
}

pub(super) fn resolve(
    history: &History,
    by_key: &ByKey,
    (key, reads): (u32, &mut [Read]),
    (table, scratch): (&mut Table, &mut Scratch),
    part: &mut Part,
) -> Result<(), HistoryError> {
    let range = by_key.versions.range(key);
    let elements = by_key.elements.of(key);
    let writer = |version: u32| by_key.versions.items[version as usize].transaction;
    table.clear(elements.len());
    for (at, appended) in (0..).zip(elements) {
        if let Some(other) = table.insert(appended.element, at, |other| elements[other as usize].element) {
            let transactions = [writer(elements[other as usize].version), writer(appended.version)];
            return Err(HistoryError::Repeated { key, element: appended.element, transactions });
        }
    }
    let find = |table: &Table, element: u64| table.find(element, |other| elements[other as usize].element);
    let longest = history.longest(key);
    let Scratch { ends, begins } = scratch;
    ends.clear();
    ends.resize(longest.len() + 1, NONE);
    begins.clear();
    begins.resize(range.len(), usize::MAX);
    ends[0] = range.start;
    let mut last = range.start;
    let mut at = 0;
    // The length of the correct prefix of the list.
    let mut sound = longest.len();
    'versions: while at < longest.len() {
        let begin = at;
        let first = match find(table, longest[at]) {
            // A repeated element does not belong to its transaction.
            Some(first)
                if elements[first as usize].nth == 0
                    && begins[(elements[first as usize].version - range.start) as usize] == usize::MAX =>
            {
                first as usize
            }
            _ => {
                sound = begin;
                break;
            }
        };
        let version = elements[first].version;
        begins[(version - range.start) as usize] = begin;
        part.next[(last - part.first) as usize] = version;
        last = version;
        if history.outcome(writer(version)) == TransactionOutcome::Unknown {
            part.committed.push(writer(version));
        }
        for appended in elements[first..].iter().take_while(|appended| appended.version == version) {
            match longest.get(at) {
                Some(&found) if found == appended.element => at += 1,
                Some(_) => {
                    sound = at;
                    break 'versions;
                }
                // Its own transaction read the list before it had appended the rest.
                None => break 'versions,
            }
        }
        ends[at] = version;
    }
    for read in reads {
        let source = read.prefix().filter(|&length| length <= sound).and_then(|length| {
            if read.own() > 0 {
                let own = elements[find(table, longest[length.checked_sub(1)?])? as usize];
                let is_own = writer(own.version) == read.transaction && own.nth + 1 == read.own();
                return is_own.then(|| ends[length - read.own() as usize]);
            }
            // Its own elements may be in it although it appended them later.
            let future = || {
                let own = by_key.version_by(key, read.transaction);
                own.is_some_and(|own| begins[(own - range.start) as usize] < length)
            };
            (ends[length] != NONE && !future()).then_some(ends[length])
        });
        if source.is_none() {
            part.suspects.push(Suspect { reader: read.transaction, at: read.at });
        }
        read.source = source.unwrap_or(NONE);
    }
    Ok(())
}
