//! Finds which removal took which insertion, where values repeat or results were lost. It tries every choice that can matter.
//!
//! The [assumed](super::assumed) pairing is right for most histories, and there is no quicker way. If it has a conflict, these
//! searches decide. They are complete, and for a given number of clients their time is linear in the length of the history. They
//! return only a pairing, and the procedure for values that occur once builds the view. The searches for priority queues and bags
//! return the view itself. One of them, [`counts`], is incomplete. Before all of them, [`surplus`] looks for violations that need no
//! search.

mod counts;
mod priority_queue;
mod queue;
mod slots;
mod stack;
mod surplus;

use super::timeline::Timeline;
use crate::history::{Function, Value};
use crate::limits::Meter;
use crate::sort;
use crate::spec::{Decoder, PriorityQueue, PriorityQueueOp, RecordedSpec, SpecKind};
use tribunal_base::interner::Interner;

/// The most values that are tried for each removal without a recorded result.
const SPARE_VALUES: usize = 256;

/// The sizes of a beam search.
#[derive(Clone, Copy)]
struct Widths {
    /// The least and the greatest number of states that it keeps.
    narrow: usize,
    widest: usize,
    /// How many steps it goes back after its first dead end.
    stride: usize,
}

/// The sizes of all beam searches.
struct Beams {
    /// A step is a dequeue.
    queue: Widths,
    /// A step is a return.
    stack: Widths,
    /// For each unit of a stack's width, this many lost pops may clear the way of one removal.
    cleared: usize,
    /// A step is a call or a return.
    counts: Widths,
}

const BEAMS: Beams = Beams {
    queue: Widths { narrow: 2, widest: 1 << 16, stride: 32 },
    stack: Widths { narrow: 1, widest: 64, stride: 32 },
    cleared: 6,
    counts: Widths { narrow: 2, widest: 1 << 12, stride: 64 },
};

/// What an item does; values by number.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Does {
    Insert(u32),
    Remove(u32),
    /// It found nothing.
    FindNothing,
    /// It may have taken anything, or not have happened.
    Lost,
    /// It has returned, and took any value or found nothing.
    Unrecorded,
}

impl Does {
    /// The value that is known to go in or to come out.
    fn value(self) -> Option<u32> {
        match self {
            Self::Insert(value) | Self::Remove(value) => Some(value),
            Self::FindNothing | Self::Lost | Self::Unrecorded => None,
        }
    }
}

/// The result of a search.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) enum Found {
    /// There is a view in which these items are pairs: an insertion, and the removal that took its value.
    Pairs(Vec<(u32, u32)>),
    /// These items are a view.
    Order(Vec<u32>),
    /// There is no view. Holds a completed operation that cannot be served.
    Stuck(u32),
}

/// Pairs the items of a container that starts empty. `None` if that takes too much work.
pub(super) fn pair(
    decoder: &mut Decoder<'_>,
    kind: SpecKind,
    line: &Timeline,
    meter: &Meter,
) -> Option<Found> {
    pair_with(decoder, kind, line, &BEAMS, meter)
}

fn pair_with(
    decoder: &mut Decoder<'_>,
    kind: SpecKind,
    line: &Timeline,
    beams: &Beams,
    meter: &Meter,
) -> Option<Found> {
    let has_priorities = kind == SpecKind::PriorityQueue;
    let does = &if has_priorities { ascending(decoder, line)? } else { merge_unseen(does(decoder, line)?) };
    let guess = || counts::order(line, does, has_priorities, beams.counts, meter).map(Found::Order);
    surplus::blocked(line, does, has_priorities).map(Found::Stuck).or_else(|| match kind {
        SpecKind::Queue => queue::pair(line, does, beams.queue, meter),
        SpecKind::Stack => stack::pair(line, does, beams, meter),
        _ if does.contains(&Does::Unrecorded) => None,
        SpecKind::PriorityQueue => priority_queue::pair(line, does, meter).or_else(guess),
        _ => guess(),
    })
}

fn does(decoder: &Decoder<'_>, line: &Timeline) -> Option<Vec<Does>> {
    let mut numbers = Interner::default();
    let mut number = |value: Value| numbers.intern(value);
    let of = |(item, &op): (u32, _)| {
        Some(match decoder.history().function(op) {
            Function::Enqueue | Function::Push | Function::Insert => {
                Does::Insert(number(decoder.item(op).ok()?))
            }
            Function::Ack => return None,
            _ => match decoder.taken(op) {
                Some(Some(value)) => Does::Remove(number(value)),
                Some(None) => Does::FindNothing,
                None if line.is_pending(item) => Does::Lost,
                None => Does::Unrecorded,
            },
        })
    };
    (0..).zip(&line.op).map(of).collect()
}

/// Gives one number to all values that no removal returns, if results are missing. Nothing tells such values apart, so a removal
/// without a result need not choose among them.
fn merge_unseen(mut does: Vec<Does>) -> Vec<Does> {
    if !does.contains(&Does::Unrecorded) {
        return does;
    }

    let mut is_seen = vec![false; does.len()];
    for &does in &does {
        if let Does::Remove(value) = does {
            is_seen[value as usize] = true;
        }
    }

    let mut unseen = None;
    for does in &mut does {
        if let Does::Insert(value) = does
            && !is_seen[*value as usize]
        {
            *value = *unseen.get_or_insert(*value);
        }
    }
    does
}

/// The values that a removal without a recorded result can have taken: those that go in more often than they are seen to come
/// out. `None` if there are too many to try each.
fn spare_values(does: &[Does]) -> Option<Vec<u32>> {
    if !does.contains(&Does::Unrecorded) {
        return Some(Vec::new());
    }

    let mut surplus = vec![0_i32; does.len()];
    for &does in does {
        match does {
            Does::Insert(value) => surplus[value as usize] += 1,
            Does::Remove(value) => surplus[value as usize] -= 1,
            _ => {}
        }
    }

    let spare: Vec<u32> =
        (0..).zip(surplus).filter_map(|(value, count)| (count > 0).then_some(value)).collect();
    (spare.len() <= SPARE_VALUES).then_some(spare)
}

/// What the items of a priority queue do, with the values numbered in ascending order. `None` if a value comes out that never goes in, or if
/// two different values are equal in the order.
fn ascending(decoder: &mut Decoder<'_>, line: &Timeline) -> Option<Vec<Does>> {
    let mut does = does(decoder, line)?;
    let (mut values, mut ranks) = (Vec::new(), vec![None; does.len()]);
    for (&does, &op) in does.iter().zip(&line.op) {
        if let Does::Insert(number) = does
            && ranks[number as usize].replace(0).is_none()
        {
            let (PriorityQueueOp::Insert(value), _) = PriorityQueue::decode(decoder, op).ok()? else {
                return None;
            };
            values.push((value, number));
        }
    }
    sort::by(&mut values, |a, b| a.0.cmp(&b.0));
    values.is_sorted_by(|a, b| a.0 < b.0).then_some(())?;
    (0..).zip(values).for_each(|(rank, (_, number))| ranks[number as usize] = Some(rank));
    for does in &mut does {
        if let Does::Insert(number) | Does::Remove(number) = does {
            *number = ranks[*number as usize]?;
        }
    }
    Some(does)
}

#[cfg(test)]
mod tests;
