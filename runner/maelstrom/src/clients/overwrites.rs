//! Cycles of writes among transactions on registers, as Maelstrom finds them.
//!
//! Maelstrom assumes that a transaction which reads a key and then writes it overwrites what it has read. A cycle of such steps is G0.
//! From `read-committed` on the engine finds it as a cycle of reads, but its `read-uncommitted` draws no conclusion from a read.

use std::collections::{BTreeMap, HashMap, HashSet};
use tribunal_base::graph;
use tribunal_runner::{Key, Response, Step};

#[derive(Default)]
pub(super) struct Overwrites {
    /// The transaction whose last write to a key was this value.
    writers: HashMap<(Key, i64), usize>,
    /// For each transaction: the versions that it read before it wrote their keys.
    replaced: BTreeMap<usize, Vec<(Key, i64)>>,
}

impl Overwrites {
    pub(super) fn commit(&mut self, call: usize, steps: &[Step], results: &[Response]) {
        let last_writes: HashMap<Key, i64> =
            steps.iter().filter_map(|step| Some((step.key(), step.written()?))).collect();
        self.writers.extend(last_writes.iter().map(|(&key, &value)| ((key, value), call)));

        let mut touched = HashSet::new();
        for (step, result) in steps.iter().zip(results) {
            if touched.insert(step.key())
                && last_writes.contains_key(&step.key())
                && let Response::Value(Some(value)) = result
            {
                self.replaced.entry(call).or_default().push((step.key(), *value));
            }
        }
    }

    /// Transactions that each overwrote the next, and the last one the first; empty if there are none.
    pub(super) fn cycle(&self) -> Vec<usize> {
        let mut edges = Vec::new();
        for (&call, versions) in &self.replaced {
            let writers = versions.iter().filter_map(|version| self.writers.get(version));
            edges.extend(
                writers.filter(|&&writer| writer != call).map(|&writer| (writer as u32, call as u32)),
            );
        }

        let calls = edges.iter().map(|&(writer, call)| writer.max(call) as usize + 1).max().unwrap_or(0);
        let cycle = graph::first_cycle_backwards(calls, &edges);
        cycle.into_iter().map(|call| call as usize).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Each transaction writes 1 to a key, and replaces the 1 of another.
    fn cycle(transactions: &[(u32, u32)], reads_first: bool) -> Vec<usize> {
        let mut overwrites = Overwrites::default();
        for (call, &(own, other)) in transactions.iter().enumerate() {
            let mut steps =
                [Step::Write(Key(own), 1), Step::Read(Key(other)), Step::Write(Key(other), 2 + call as i64)];
            let mut results = [Response::Done, Response::Value(Some(1)), Response::Done];
            if !reads_first {
                steps.swap(1, 2);
                results.swap(1, 2);
            }
            overwrites.commit(call, &steps, &results);
        }
        overwrites.cycle()
    }

    #[test]
    fn only_reads_before_writes_form_a_cycle() {
        assert_eq!(cycle(&[(0, 1), (1, 2), (2, 3), (3, 1)], true), [1, 2, 3]);
        assert_eq!(cycle(&[(0, 1), (1, 2), (2, 3), (3, 1)], false), [0; 0]);
        assert_eq!(cycle(&[(0, 2), (1, 2), (2, 3), (3, 9)], true), [0; 0]);
    }
}
