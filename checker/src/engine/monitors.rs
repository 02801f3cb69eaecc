//! Linearizability in log-linear time if no value is written twice. Containers also allow some values to be inserted again.
//!
//! A search tries orders, but a monitor knows what an order must look like. Each monitor has its own file, which
//! starts with the reason why it is correct. A monitor gives no answer (`None`) if its premises do not hold: values repeat, or
//! results that matter were lost. Then the search decides. Containers make assumptions instead ([`assumed`]). If these fail, all
//! choices that can matter are tried ([`pairing`]). A monitor's answer is final, and comes with a view or with the operations
//! that conflict.
//!
//! Linearizable and strict are one problem here: they differ in the intervals of the operations only.

mod append_list;
mod assumed;
mod bag;
mod containers;
mod counter;
mod entries;
mod identifiers;
mod locks;
mod mutex;
mod named;
mod pairing;
mod register;
mod set;
mod sightings;
mod sums;
mod timeline;
pub(super) mod touching;
mod values;

use crate::engine::total_order::answer::{Answer, Clue};
use crate::engine::total_order::part::keeps_order;
use crate::evidence::{ENUMERABLE, Refutation};
use crate::history::OpId;
use crate::limits::Meter;
use crate::model::Model;
use crate::problem::leases::is_given;
use crate::spec::{Decoder, SpecKind};
pub(crate) use register::{Clusters, SuspectKeys};
use rustc_hash::FxHashMap;
pub(crate) use timeline::{NONE, Timeline};
use tribunal_base::sort::Sort;

/// Decides a part that is one object; `None` means that a search must decide. `after` has the operations that program order puts
/// directly after others which they touch.
///
/// # Complexity
/// O(n log n) time, and a few dozen bytes per operation.
pub(crate) fn decide(
    decoder: &mut Decoder<'_>,
    model: Model,
    kind: SpecKind,
    ops: &[OpId],
    after: &FxHashMap<OpId, OpId>,
    meter: &Meter,
) -> Option<Answer> {
    let history = decoder.history();
    match kind {
        SpecKind::MultiRegister => return None,
        // If the values of a register repeat, the first operations usually show it.
        SpecKind::Register if register::repeats(history, &ops[..ops.len().min(32)]) => return None,
        _ => {}
    }
    let line = Timeline::new(history, model, ops)?;
    if kind.definition().is_some() {
        let found = match containers::decide(history, kind, &line, meter) {
            Some(Answer::Order(view)) if !after.is_empty() && !keeps_order(&view, after) => {
                touching::decide(decoder, model, kind, ops, after, meter)
            }
            found => found,
        };
        return found.or_else(|| named::decide(decoder, kind, &line, after, meter));
    }
    let after: FxHashMap<OpId, OpId> = match after.is_empty() {
        true => FxHashMap::default(),
        false => ops.iter().filter_map(|&op| Some((op, *after.get(&op)?))).collect(),
    };
    if after.is_empty() {
        return by(decoder, kind, &line, meter);
    }
    let view = match kind {
        // The order of a process's operations determines which locks it holds. Without that order there is nothing to check.
        SpecKind::Mutex | SpecKind::ReentrantMutex => ops.to_vec(),
        // Ignores the ties: a violation without them is also a violation with them.
        _ => match by(decoder, kind, &line, meter)? {
            Answer::Order(view) => view,
            violation => return Some(violation),
        },
    };
    joined(decoder, model, kind, ops, &after, &ranks(&view, &after), meter)
}

/// The positions in a view of the operations that come directly after others.
fn ranks(view: &[OpId], after: &FxHashMap<OpId, OpId>) -> FxHashMap<OpId, u32> {
    view.iter().copied().zip(0..).filter(|(op, _)| after.contains_key(op)).collect()
}

/// Decides one object and also respects some pairs of operations, each named by its later operation. Tries the pairs in the order
/// of these ranks, and in reverse. Returns `None` if that gives no answer.
fn joined(
    decoder: &mut Decoder<'_>,
    model: Model,
    kind: SpecKind,
    ops: &[OpId],
    after: &FxHashMap<OpId, OpId>,
    ranks: &FxHashMap<OpId, u32>,
    meter: &Meter,
) -> Option<Answer> {
    // A lock that is acquired and released at one instant does not block another such pair.
    let history = decoder.history();
    let says_more = |&op: &OpId| history.returned(op).is_known() || history.was_refused(op);
    let any_order = kind == SpecKind::Mutex && !ops.iter().any(says_more);
    let decide = |decoder: &mut Decoder<'_>, ranks: &FxHashMap<OpId, u32>| {
        let line = Timeline::tied(decoder.history(), model, ops, after, ranks)?;
        // A view that respects more constraints than were recorded is valid. If there is no such view, that proves nothing.
        let is_right =
            |found: &Answer| line.exact || any_order && !line.late || matches!(found, Answer::Order(_));
        by(decoder, kind, &line, meter).filter(is_right)
    };
    decide(decoder, ranks)
        .or_else(|| decide(decoder, &ranks.iter().map(|(&op, &rank)| (op, u32::MAX - rank)).collect()))
}

/// The procedure of a data type.
fn by(decoder: &mut Decoder<'_>, kind: SpecKind, line: &Timeline, meter: &Meter) -> Option<Answer> {
    match kind {
        SpecKind::Register => register::decide(decoder, line),
        SpecKind::Counter if line.op.iter().any(|&op| decoder.history().returned(op).is_known()) => {
            sums::decide(decoder, line, meter)
        }
        // Where no increment has completed, none lacks its answer.
        SpecKind::Counter => {
            counter::decide(decoder, line, meter).or_else(|| sums::decide(decoder, line, meter))
        }
        SpecKind::Set => set::decide(decoder, line),
        SpecKind::Mutex | SpecKind::ReentrantMutex | SpecKind::Semaphore => {
            locks::decide(decoder, kind, line)
        }
        SpecKind::Bag | SpecKind::AtLeastOnce => {
            let leased = line.op.iter().any(|&op| is_given(decoder.history(), op));
            // The value that an expired delivery gives back may resolve any conflict, so a search finds the evidence.
            bag::decide(decoder, kind, line, meter)
                .filter(|found| !leased || matches!(found, Answer::Order(_)))
        }
        SpecKind::Ids | SpecKind::GrowingIds => identifiers::decide(decoder, kind, line),
        SpecKind::Queue | SpecKind::Stack | SpecKind::PriorityQueue => {
            assumed::decide(decoder, kind, line, meter)
        }
        SpecKind::AppendList => append_list::decide(decoder, line),
        SpecKind::Deque | SpecKind::OrderedSet => containers::decide(decoder.history(), kind, line, meter),
        _ => None,
    }
}

/// The violation that these items show. `last` is the item that returns last.
fn stuck(line: &Timeline, last: u32, conflict: &[u32]) -> Answer {
    Answer::Conflict(Clue::Conflicting {
        stuck: line.op[last as usize],
        conflict: line.ops(conflict),
        within: line.op.clone(),
    })
}

/// Builds a core from items that violate the model by themselves and include every item that could resolve the violation.
fn core(line: &Timeline, mut items: Vec<u32>) -> Refutation {
    let last =
        items.iter().copied().max_by_key(|&item| (line.ret[item as usize] != NONE, line.ret[item as usize]));
    items.sort_by_rank();
    let mut operations = line.ops(&items);
    operations.sort_by_rank();
    Refutation::Core {
        exhausted: operations.len() > ENUMERABLE,
        operations,
        pending: Vec::new(),
        stuck: last.map(|item| line.op[item as usize]),
        longest: Vec::new(),
    }
}

/// The approximate number of bytes that a monitor uses per operation.
pub(crate) const BYTES: usize = 64;

#[cfg(test)]
mod tests;
