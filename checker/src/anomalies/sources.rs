//! The write that each read returned, as far as values and versions name it. It is found once for a history.

use crate::history::{History, KeyId, OpId, Value};
use crate::model::{Model, versions};
use crate::problem::reads_from::{ReadSources, UNKNOWN};
use crate::problem::versions::VersionIndex;
use rustc_hash::FxHashMap;
use tribunal_base::threads;

/// Finds the sources ahead of time.
pub fn prepare(history: &History) {
    ReadSources::of(history);
}

/// The successful reads and cas calls of registers, except those whose only source began before they ended. Ascending.
pub fn unexplained_reads(history: &History) -> Vec<OpId> {
    let sources = ReadSources::of(history);
    threads::filter_map(history.len(), |at| {
        let (read, source) = (OpId::from_index(at), sources.0[at]);
        let is_explained = source < UNKNOWN && history.start(OpId(source)) <= history.end(read);
        Some(read)
            .filter(|_| !is_explained && history.effect(read).certain && history.effect(read).found.is_some())
    })
}

/// The reads of registers that ended before every write that they can have seen began, by more than the clock error. Ascending.
pub fn early_reads(history: &History) -> Vec<OpId> {
    let cell = |read: OpId| Some((history.micro(read).key()?, history.effect(read).found?));
    let sources = ReadSources::of(history);
    let reads = unexplained_reads(history);

    // Only the reads with several sources need more than that.
    let has_several = |read: OpId| sources.0[read.index()] == UNKNOWN;
    let repeated = reads.iter().copied().filter(|&read| has_several(read)).filter_map(cell);
    let first_writes = first_writes(history, repeated);
    let needs_index = !first_writes.is_empty() && versions::name_sources(history, Model::Causal);
    let index = if needs_index { Some(VersionIndex::new(history, Model::Causal)) } else { None };

    let earliest = |read: OpId| {
        if !has_several(read) {
            return Some(sources.0[read.index()])
                .filter(|&source| source < UNKNOWN)
                .map(|source| history.start(OpId(source)));
        }
        match index.as_ref().and_then(|index| index.earliest_source(read)) {
            Some(write) => Some(history.start(write?)),
            None => first_writes[&cell(read).filter(|&(key, value)| value != history.initial(key))?],
        }
    };
    let is_early = |read: OpId| {
        earliest(read).is_some_and(|start| history.end(read).saturating_add(history.clock_error()) < start)
    };
    threads::filter(&reads, is_early)
}

/// When the first write of each of these values began.
fn first_writes(
    history: &History,
    cells: impl Iterator<Item = (KeyId, Value)>,
) -> FxHashMap<(KeyId, Value), Option<i64>> {
    let mut starts: FxHashMap<_, Option<i64>> = cells.map(|cell| (cell, None)).collect();
    for op in history.ops_on_keys(starts.keys().map(|cell| cell.0)) {
        let written = history.effect(op).left.and_then(|value| Some((history.micro(op).key()?, value)));
        if let Some(first) = written.and_then(|cell| starts.get_mut(&cell)) {
            *first = Some(first.map_or(history.start(op), |first| first.min(history.start(op))));
        }
    }
    starts
}
