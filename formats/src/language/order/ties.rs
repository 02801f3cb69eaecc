//! Operations of one client that have the same times. Their lines order them, which is a guess if its other
//! lines are out of order.

use super::LINES;
use crate::assumption::{Assumption, AssumptionKind, Method};
use crate::language::risk::Risk;
use crate::mapping::Hint;
use tribunal_base::sort::Sort;
use tribunal_history::advice::Setting;
use tribunal_history::history::{History, OpId, ProcessId, Value};

/// The assumption that such lines are in order. The other reading has each tie the other way round, or
/// unordered.
///
/// # Complexity
/// O(n) if the lines of each client are in order; else O(n log n).
pub(crate) fn assumption<T: Ord>(history: &History, times: impl Fn(OpId) -> T) -> Option<Assumption> {
    let mut ties = Vec::new();
    for process in (0..history.process_count()).map(ProcessId::from_index) {
        ties.extend(open_ties(history, history.program_order(process), &times));
    }
    let line = ties.iter().map(|tie| history.line(tie[0])).min()?;

    let taken =
        Hint::option("operations at the same time are in the order of their lines", Setting::order("time"));
    let other = Hint::option("they are not", "sort the lines of each client");
    let assumption = Assumption::about(AssumptionKind::Order, LINES, line, taken);
    if history.is_timed() {
        return Some(assumption.or_by(Method::Reversed(ties), other, Risk::Both));
    }

    // Timestamps are often coarse, and then some of many ties may be right and some wrong.
    let mut later = Vec::from_iter(ties.iter().flat_map(|tie| &tie[1..]).copied());
    later.sort_by_rank();
    let assumption = assumption.or_by(Method::Reversed(ties), other.clone(), Risk::MayHide);
    Some(assumption.or_by(Method::Detached(later), other, Risk::MayAccuse))
}

/// The ties among the operations of one client that its lines do not settle.
fn open_ties<T: Ord>(history: &History, ops: &[OpId], times: &impl Fn(OpId) -> T) -> Vec<Vec<OpId>> {
    let is_tie = |a: &OpId, b: &OpId| times(*a) == times(*b);
    let is_listed = history.is_timed() && ops.is_sorted();
    if is_listed || !ops.windows(2).any(|two| is_tie(&two[0], &two[1])) {
        return Vec::new();
    }

    // The lines at which the time steps back. Between two of them, one recorder has probably written the
    // lines as they came.
    let mut by_line = ops.to_vec();
    by_line.sort_by_rank_of(|&op| history.line(op));
    let seams = by_line.windows(2).filter(|two| times(two[0]) > times(two[1]));
    let seams = Vec::from_iter(seams.map(|two| history.line(two[1])));
    let is_newest_first = !seams.is_empty() && by_line.windows(2).all(|two| times(two[0]) >= times(two[1]));
    let is_shuffled = seams.len() > 1 && 4 * seams.len() >= ops.len();

    let run = |op: OpId| seams.partition_point(|&seam| seam <= history.line(op));
    let is_open = |tie: &&[OpId]| {
        let lines = [tie[0], tie[tie.len() - 1]].map(|op| history.line(op));
        if is_newest_first {
            // One step back may also be the seam between two logs.
            lines[0] < lines[1] || lines[0] > lines[1] && seams.len() == 1
        } else {
            is_shuffled && lines[0] != lines[1] || tie.iter().any(|&op| run(op) != run(tie[0]))
        }
    };
    let ties = ops.chunk_by(is_tie).filter(is_open);
    ties.filter(|tie| !is_one_call(history, tie)).map(<[OpId]>::to_vec).collect()
}

/// Whether these are the halves of a call that waits, which have only one order.
fn is_one_call(history: &History, tie: &[OpId]) -> bool {
    let name = |&op: &OpId| history.call_values(op).map(|[name, ..]| name);
    tie.iter().map(name).eq(["arrive", "leave"].map(Value::short_text))
}
