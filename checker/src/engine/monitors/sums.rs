//! Counters whose increments answer with the sum.
//!
//! # Problem
//! Reads, and increments by positive amounts that return the new sum. Is there a view, and which?
//!
//! # Algorithm
//! The sum only grows, so the sum that an operation saw gives its place. Sort by that sum, with an increment before the reads of
//! its sum. Each increment must return the previous sum plus its amount. Each operation happens at its call or after the
//! operations before it, and that moment must be before its return.
//!
//! ```text
//! inc = 7    ├──┤
//! inc = 5           ├──┤        called when the sum was 7 already
//! ```
//!
//! # Why it is correct
//! In a view sums ascend, so the order is unique except among reads of one sum, which change nothing. The earliest moment of an
//! operation in that order is the latest call of the operations up to it.
//!
//! Only increments of unknown outcome can fill the [`gaps`] between two sums. One fits there if it was called before every later
//! operation returned.
//!
//! Premise: all increments that completed answered.
//!
//! # Complexity
//! O(n log n), and that of the gaps.

mod gaps;

use super::stuck;
use super::timeline::{NONE, Timeline};
use crate::engine::total_order::answer::Answer;
use crate::limits::Meter;
use crate::spec::{Counter, CounterOp, CounterRet, Decoder, Object, RecordedSpec, object_of};
use gaps::Gap;
use tribunal_base::sort::Sort;

/// The sum that an operation saw, whether it is a read, and the item (in call order). The view is sorted by this.
type Seen = (i128, bool, u32);

/// Decides a counter whose increments answer; `None` if one does not answer, or subtracts.
pub(super) fn decide(decoder: &mut Decoder<'_>, line: &Timeline, meter: &Meter) -> Option<Answer> {
    let object = line.op.first().and_then(|&op| object_of(decoder.history(), Counter::KIND, op));
    let initial = Counter::of_object(decoder.history(), object.unwrap_or(Object::Whole)).ok()?.initial;
    let (mut seen, mut free): (Vec<Seen>, _) = (Vec::with_capacity(line.op.len()), Vec::new());
    let (mut amounts, mut doubtful) = (vec![0; line.op.len()], Vec::new());
    for (item, &op) in (0_u32..).zip(&line.op) {
        match Counter::decode(decoder, op).ok()? {
            (CounterOp::Inc(amount), Some(CounterRet::Value(sum))) if amount > 0 => {
                amounts[item as usize] = amount;
                seen.push((sum, false, item));
            }
            (CounterOp::Inc(amount), _) if amount > 0 && line.is_pending(item) => {
                amounts[item as usize] = amount;
                doubtful.push(item);
            }
            (CounterOp::Inc(_), _) => return None,
            (CounterOp::Read, Some(CounterRet::Value(sum))) => seen.push((sum, true, item)),
            (CounterOp::Read, _) => free.push(item),
        }
    }
    seen.sort_unstable();
    let (mut sum, mut latest, mut last) = (initial, NONE, NONE);
    let mut missing = Vec::new();
    for (place, &(left, reads, item)) in seen.iter().enumerate() {
        if latest != NONE && latest > item && line.ret[item as usize] < line.call[latest as usize] {
            // It had ended when the other one began, but it saw more than the other one left, or the same.
            return Some(stuck(line, latest, &[item, latest]));
        }
        let expected = if reads { sum } else { sum + amounts[item as usize] };
        // Two increments left the same sum, or an increment is missing between two sums.
        if left < expected || left > expected && doubtful.is_empty() {
            return Some(lacking(line, item, last));
        }
        if left > expected {
            missing.push((place, left - expected));
        }
        (sum, last) = (left, item);
        latest = if latest == NONE { item } else { latest.max(item) };
    }
    let known: Vec<u32> = seen.into_iter().map(|(.., item)| item).collect();
    let Some(&(last_gap, _)) = missing.last() else {
        return Some(Answer::Order(line.ops(&line.with_free(known, &free))));
    };

    let amounts: Vec<i128> = doubtful.iter().map(|&item| amounts[item as usize]).collect();
    let Some(mut fillers) = gaps::fill(&gaps_of(line, &known, &missing, &doubtful), &amounts, meter).ok()?
    else {
        let after_gaps = missing.iter().map(|&(place, _)| known[place]);
        let item = after_gaps.max_by_key(|&item| line.ret[item as usize]).unwrap_or(known[last_gap]);
        return Some(lacking(line, item, NONE));
    };
    fillers.sort_by_rank();

    let mut fillers = fillers.into_iter().peekable();
    let mut view = Vec::with_capacity(line.op.len());
    for (place, item) in known.into_iter().enumerate() {
        while let Some((_, filler)) = fillers.next_if(|&(gap, _)| missing[gap].0 == place) {
            view.push(doubtful[filler]);
        }
        view.push(item);
    }
    Some(Answer::Order(line.ops(&line.with_free(view, &free))))
}

/// The gaps that have these places among the `known` items, and these sizes.
fn gaps_of(line: &Timeline, known: &[u32], missing: &[(usize, i128)], doubtful: &[u32]) -> Vec<Gap> {
    let mut deadlines: Vec<u32> = known.iter().map(|&item| line.ret[item as usize]).collect();
    for place in (1..deadlines.len()).rev() {
        deadlines[place - 1] = deadlines[place - 1].min(deadlines[place]);
    }

    let early = |place: usize| doubtful.partition_point(|&item| line.call[item as usize] < deadlines[place]);
    missing.iter().map(|&(place, size)| Gap { size, early: early(place) }).collect()
}

/// The violation that no increment comes between two operations although one must. Any operation that began before the second one
/// returned could come there, so all of those must have answered, if they ever do.
fn lacking(line: &Timeline, item: u32, before: u32) -> Answer {
    let until = line.ret[item as usize];
    let early = (0..line.len()).filter(|&other| line.call[other as usize] < until && !line.is_pending(other));
    let last = early.max_by_key(|&other| line.ret[other as usize]).unwrap_or(item);
    let items: Vec<u32> = [before, item, last].into_iter().filter(|&item| item != NONE).collect();
    stuck(line, last, &items)
}
