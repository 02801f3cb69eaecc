//! Clauses about the order of the writes, learnt from slices of a long history.
//!
//! Problem: each order that is tried costs a pass over the whole history, and a repair takes many tries, because one conflict
//! hides the next. But those two conflicts are close together.
//!
//! Algorithm: operations that are close together in the input form a history of their own, without reads from writes elsewhere.
//! Each such slice is repaired by itself. The repair of the whole history then starts with what the slices have taught.
//!
//! Correct: orders that are impossible for some operations are impossible for all.
//!
//! Complexity: that of one repair for each slice.

use super::mend;
use crate::engine::reads_from::saturation::clauses::Clauses;
use crate::engine::scope::Scope;
use crate::limits::{Meter, Stop};
use crate::problem::reads_from::{NONE, Parts, Registers, UNKNOWN};
use crate::sync;

/// How a history is cut.
#[derive(Clone, Copy)]
pub(super) struct Slice {
    /// The number of operations in a slice.
    pub(super) length: usize,
    /// The number of extra operations that are included before and after a slice.
    pub(super) margin: usize,
}

/// The clauses learnt from slices. There are none if the history is hardly longer than a slice.
///
/// # Errors
/// If a limit is reached.
pub(super) fn clauses(
    scope: Scope<'_>,
    registers: &Registers,
    moments: &[i64],
    slice: Slice,
    meter: &Meter,
) -> Result<Clauses, Stop> {
    let mut all = Clauses::default();
    let (length, Slice { length: slice, margin }) = (scope.history.len(), slice);
    if length < 2 * slice {
        return Ok(all);
    }
    // By operation: its node, and the operation that it reads from.
    let (mut node_of, mut source_of) = (vec![NONE; length], vec![NONE; length]);
    for node in registers.nodes() {
        let (op, source) = (registers.op(node).index(), registers.source(node));
        node_of[op] = node;
        source_of[op] = if source < UNKNOWN { registers.op(source).0 } else { NONE };
    }
    let starts: Vec<usize> = (0..length).step_by(slice).collect();
    let learnt = sync::try_map_with(
        starts.len(),
        || Parts::new(registers, registers.sources.all()),
        |parts, index| {
            let start = starts[index];
            let near = start.saturating_sub(margin)..start + slice + margin;
            let keep = |op: usize| {
                let source = source_of[op];
                node_of[op] != NONE
                    && near.contains(&op)
                    && (source == NONE || near.contains(&(source as usize)))
            };
            let nodes = (near.start..near.end.min(length)).filter(|&op| keep(op)).map(|op| node_of[op]);
            let nodes = crate::sort::sorted(nodes, |node| node);
            let part = parts.take(&nodes);
            let moments: Vec<i64> = nodes.iter().map(|&node| moments[node as usize]).collect();
            let mut clauses = Clauses::default();
            if part.chains.whole() {
                mend(Scope { evidence: false, ..scope }, &part, &moments, &mut clauses, meter)?;
            }
            Ok(clauses.renamed(|node| nodes[node as usize]))
        },
    )?;
    for clauses in learnt {
        all.extend(clauses);
    }
    Ok(all)
}

#[cfg(test)]
mod tests {
    use super::super::literal;
    use super::*;
    use crate::model::Model;
    use crate::problem::reads_from::Moments;
    use crate::testing::Draft;

    /// In each slice x's 1 seems to be older than its 2, but cannot be: R saw it after a write that Q made after 2.
    #[test]
    fn each_slice_teaches_what_it_shows() {
        let mut draft = Draft::default();
        for keys in [["x", "y"], ["z", "u"]] {
            for step in ["P W(0)1", "P R(0)1", "Q W(0)2", "Q W(1)1", "R R(1)1", "R R(0)1"] {
                let step =
                    step.replace("(0)", &format!("({})", keys[0])).replace("(1)", &format!("({})", keys[1]));
                let (process, step) = step.split_once(' ').unwrap();
                draft.step(process, step);
            }
        }
        let history = draft.builder.finish().unwrap();
        let (scope, meter) = (Scope::new(&history, Model::Processor), Meter::unlimited());
        let registers = scope.registers(&meter).unwrap();
        let nodes: Vec<u32> = registers.nodes().collect();
        let moments: Vec<i64> = Moments::new(scope.history, &registers).as_slice().to_vec();
        let wishes = |length| {
            let slice = Slice { length, margin: 0 };
            let mut learnt = clauses(scope, &registers, &moments, slice, &meter).unwrap();
            let wishes = learnt
                .settle(nodes.len(), &[], &nodes, |wish| literal(&moments, &moments, wish), &meter)
                .unwrap();
            wishes.into_iter().map(|(a, b)| (registers.op(a).0, registers.op(b).0)).collect::<Vec<_>>()
        };
        assert_eq!(wishes(6), [(2, 0), (8, 6)]);
        assert_eq!(wishes(7), [], "one slice is the whole history");
    }
}
