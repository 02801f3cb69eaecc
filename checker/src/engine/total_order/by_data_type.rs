//! Linearizability in log-linear time, where no value is written twice; a container also takes some that are inserted
//! again.
//!
//! A search tries orders; a monitor knows what an order must look like. Each data type has one, in a file of its own,
//! which opens with why it is right. A monitor says nothing (`None`) where its premises do not hold: values that
//! repeat, results that were lost where they matter. The search decides then.
//! Containers make assumptions instead ([`assumed`]); where these fail, all that can matter is tried ([`pairing`]). What a
//! monitor says is final, and comes with a view or with the operations that conflict.
//!
//! Linearizable and strict are one problem here: they differ in the intervals of the operations only.

mod append_list;
mod assumed;
mod bag;
mod container;
mod counter;
mod identifiers;
mod locks;
mod mutex;
mod named;
mod pairing;
mod priority_queue;
mod queue;
mod register;
mod set;
mod stack;
mod sums;
mod timeline;
pub(super) mod touching;
mod values;

use crate::engine::total_order::answer::{Answer, Clue};
use crate::evidence::{ENUMERABLE, Refutation};
use crate::history::OpId;
use crate::limits::Meter;
use crate::model::Model;
use crate::problem::leases::is_given;
use crate::spec::{Decoder, SpecKind};
pub(crate) use register::{Clusters, accepts};
use rustc_hash::FxHashMap;
pub(crate) use timeline::{NONE, Timeline};

/// Decides a part that is one object; `None` = a search must. `after` has the operations that program order puts directly behind
/// others which they touch.
///
/// # Complexity
/// O(n log n) time, some dozens of bytes an operation.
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
        // Most registers whose values repeat show it at once.
        SpecKind::Register if register::repeats(history, &ops[..ops.len().min(32)]) => return None,
        _ => {}
    }
    let line = Timeline::new(history, model, ops)?;
    if kind.definition().is_some() {
        return named::decide(decoder, kind, &line, after, meter);
    }
    let after: FxHashMap<OpId, OpId> = match after.is_empty() {
        true => FxHashMap::default(),
        false => ops.iter().filter_map(|&op| Some((op, *after.get(&op)?))).collect(),
    };
    if after.is_empty() {
        return by(decoder, kind, &line, meter);
    }
    let view = match kind {
        // What a process holds is told by the order of its operations: without that, there is nothing to ask.
        SpecKind::Mutex | SpecKind::ReentrantMutex => ops.to_vec(),
        // Without the ties: what is violated then is violated.
        _ => match by(decoder, kind, &line, meter)? {
            Answer::Order(view) => view,
            violation => return Some(violation),
        },
    };
    joined(decoder, model, kind, ops, &after, &ranks(&view, &after), meter)
}

/// The places in a view of operations that come directly behind others.
fn ranks(view: &[OpId], after: &FxHashMap<OpId, OpId>) -> FxHashMap<OpId, u32> {
    view.iter().copied().zip(0..).filter(|(op, _)| after.contains_key(op)).collect()
}

/// Decides one object that also respects some pairs of operations, each named by the later one, in the order of these ranks, and the
/// other way round; `None` if that tells nothing.
fn joined(
    decoder: &mut Decoder<'_>,
    model: Model,
    kind: SpecKind,
    ops: &[OpId],
    after: &FxHashMap<OpId, OpId>,
    ranks: &FxHashMap<OpId, u32>,
    meter: &Meter,
) -> Option<Answer> {
    // A lock that is taken and given back at one instant hinders no other such pair.
    let history = decoder.history();
    let says_more = |&op: &OpId| history.returned(op).is_known() || history.was_refused(op);
    let any_order = kind == SpecKind::Mutex && !ops.iter().any(says_more);
    let decide = |decoder: &mut Decoder<'_>, ranks: &FxHashMap<OpId, u32>| {
        let line = Timeline::tied(decoder.history(), model, ops, after, ranks)?;
        // A view that respects more than was recorded is a view; that there is none says nothing then.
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
            sums::decide(decoder, line)
        }
        SpecKind::Counter => counter::decide(decoder, line, meter),
        SpecKind::Set => set::decide(decoder, line),
        SpecKind::Mutex | SpecKind::ReentrantMutex | SpecKind::Semaphore => {
            locks::decide(decoder, kind, line)
        }
        SpecKind::Bag | SpecKind::AtLeastOnce => {
            let leased = line.op.iter().any(|&op| is_given(decoder.history(), op));
            // What a delivery that lapsed gives back may mend any conflict: a search finds the evidence.
            bag::decide(decoder, kind, line).filter(|found| !leased || matches!(found, Answer::Order(_)))
        }
        SpecKind::Ids | SpecKind::GrowingIds => identifiers::decide(decoder, kind, line),
        SpecKind::Queue => queue::decide(decoder, line, meter),
        SpecKind::Stack => stack::decide(decoder, line, meter),
        SpecKind::AppendList => append_list::decide(decoder, line),
        SpecKind::PriorityQueue => priority_queue::decide(decoder, line, meter),
        _ => None,
    }
}

/// The violation that these items show, of which `last` returns last.
fn stuck(line: &Timeline, last: u32, conflict: &[u32]) -> Answer {
    Answer::Conflict(Clue::Conflicting {
        stuck: line.op[last as usize],
        conflict: line.ops(conflict),
        within: line.op.clone(),
    })
}

/// The core that items are which violate the model by themselves, and hold all that could mend it.
fn core(line: &Timeline, mut items: Vec<u32>) -> Refutation {
    let last =
        items.iter().copied().max_by_key(|&item| (line.ret[item as usize] != NONE, line.ret[item as usize]));
    items.sort_unstable();
    let mut operations = line.ops(&items);
    operations.sort_unstable();
    Refutation::Core {
        exhausted: operations.len() > ENUMERABLE,
        operations,
        pending: Vec::new(),
        stuck: last.map(|item| line.op[item as usize]),
        longest: Vec::new(),
    }
}

/// Bytes that a monitor takes for an operation, about.
pub(crate) const BYTES: usize = 64;

#[cfg(test)]
mod tests;
