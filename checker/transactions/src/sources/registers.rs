//! Finds the writer of the value that a register returned.

use super::by_key::ByKey;
use super::faults::Suspect;
use super::table::Table;
use super::{NONE, OPEN, Part, Read};
use crate::history::{History, TransactionOutcome};
use rustc_hash::FxHashMap;
use std::sync::Arc;
use tribunal_base::sort::Sort;

/// Gives the reads of a key their sources.
pub(super) fn resolve(
    history: &History,
    by_key: &ByKey,
    (key, reads): (u32, &mut [Read]),
    table: &mut Table,
    part: &mut Part,
) {
    if reads.is_empty() {
        return;
    }
    let (versions, start) = (by_key.versions.of(key), by_key.versions.first[key as usize]);
    table.clear(versions.len());
    // Versions with the value of an earlier one, by value.
    let mut repeated: Vec<(u64, u32)> = Vec::new();
    for (version, &super::Version { value, .. }) in (0..).zip(versions) {
        if table.insert(value, version, |other| versions[other as usize].value).is_some() {
            repeated.push((value, version));
        }
    }
    repeated.sort_by_rank();
    // Reads of the same value have the same candidates.
    let mut known: FxHashMap<u64, Arc<[u32]>> = FxHashMap::default();
    for read in reads {
        let value = read.value();
        let by_other = |&version: &u32| versions[version as usize].transaction != read.transaction;
        let first = table.find(value, |other| versions[other as usize].value);
        let others = if repeated.is_empty() {
            &[][..]
        } else {
            let from = repeated.partition_point(|&(other, _)| other < value);
            let until = repeated.partition_point(|&(other, _)| other <= value);
            &repeated[from..until]
        };
        let source = if others.is_empty() {
            first.filter(by_other).map(|version| start + version)
        } else {
            let all = || first.into_iter().chain(others.iter().map(|&(_, version)| version));
            let number = |version: u32| start + version;
            let candidates = match versions.binary_search_by_key(&read.transaction, |of| of.transaction) {
                // A transaction does not read from itself.
                Ok(own) if versions[own].value == value => all().filter(by_other).map(number).collect(),
                _ => Arc::clone(known.entry(value).or_insert_with(|| all().map(number).collect())),
            };
            match candidates[..] {
                [] => None,
                [only] => Some(only),
                _ => {
                    part.open.push(candidates);
                    Some(OPEN | (part.open.len() as u32 - 1))
                }
            }
        };
        (read.source, read.rest) = (source.unwrap_or(NONE), 0);
        let Some(source) = source else {
            part.suspects.push(Suspect { reader: read.transaction, at: read.at });
            continue;
        };
        if source & OPEN == 0 {
            let writer = versions[(source - start) as usize].transaction;
            if writer != NONE && history.outcome(writer) == TransactionOutcome::Unknown {
                part.committed.push(writer);
            }
        }
    }
}
