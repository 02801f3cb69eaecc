//! Guesses the sources that versions leave open: a cas most likely replaced the version before its own.

use super::table::{Found, Question};
use crate::problem::reads_from::{INITIAL, NONE, Parts, UNKNOWN};
use crate::problem::versions;
use crate::sort;
use rustc_hash::FxHashMap;

/// Finds that the model holds if each open cas found the latest earlier version of its value, and each other open read the last
/// write of its value that was recorded before it.
///
/// # Errors
/// The limit that was reached.
pub(crate) fn holds(asked: Question<'_>) -> Found {
    let Question { table, scope, registers, .. } = asked;
    let version = |node: u32| versions::of_write(scope.history, registers.op(node));
    let place = |node: u32, by_version: bool| match node {
        INITIAL => (None, None),
        _ => (version(node).filter(|_| by_version), Some(registers.op(node))),
    };

    let mut sources = registers.sources.all().to_vec();
    let mut ranked: FxHashMap<(u32, bool), Vec<u32>> = FxHashMap::default();
    for &(read, class) in &registers.sources.open {
        let by_version = version(read).is_some();
        let writers = ranked.entry((class, by_version)).or_insert_with(|| {
            sort::sorted(registers.sources.class(class).iter().copied(), |writer| place(writer, by_version))
        });
        let earlier = writers.partition_point(|&writer| place(writer, by_version) < place(read, by_version));
        let source = writers[..earlier].last().or_else(|| writers.iter().find(|&&writer| writer != read));
        sources[read as usize] = *source.expect("an open read has several writers");
    }

    // An optional write has happened only if something that has happened reads it.
    let mut has_happened: Vec<bool> = registers.nodes().map(|node| !registers.is_optional(node)).collect();
    let mut readers: Vec<u32> = registers.nodes().filter(|&node| has_happened[node as usize]).collect();
    while let Some(read) = readers.pop() {
        let source = sources[read as usize];
        if source == NONE && registers.kind(read).reads() {
            return Ok(None);
        }
        if source < UNKNOWN && !std::mem::replace(&mut has_happened[source as usize], true) {
            readers.push(source);
        }
    }
    let nodes: Vec<u32> = registers.nodes().filter(|&node| has_happened[node as usize]).collect();
    let source = |node: u32| Some(sources[node as usize]).filter(|_| registers.kind(node).reads());
    let guessed = &Parts::new(registers, &sources).assuming(&nodes, source);
    Ok(Question { registers: guessed, ..asked }.saturate(table.rows)?.filter(|found| found.evidence.is_ok()))
}
