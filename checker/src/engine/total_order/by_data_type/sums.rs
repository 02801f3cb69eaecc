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
//! Premise: all increments that happened answered. An increment of unknown outcome may fill a gap between two sums, and then a
//! search decides.
//!
//! # Complexity
//! O(n log n).

use super::stuck;
use super::timeline::{NONE, Timeline};
use crate::engine::total_order::answer::Answer;
use crate::spec::{Counter, CounterOp, CounterRet, Decoder, Object, RecordedSpec, object_of};

/// The sum that an operation saw, whether it is a read, and the item (in call order). The view is sorted by this.
type Seen = (i128, bool, u32);

/// Decides a counter whose increments answer; `None` if one does not answer, or subtracts.
pub(super) fn decide(decoder: &mut Decoder<'_>, line: &Timeline) -> Option<Answer> {
    let object = line.op.first().and_then(|&op| object_of(decoder.history(), Counter::KIND, op));
    let initial = Counter::of_object(decoder.history(), object.unwrap_or(Object::Whole)).ok()?.initial;
    let (mut seen, mut free): (Vec<Seen>, _) = (Vec::with_capacity(line.op.len()), Vec::new());
    let (mut amounts, mut doubtful) = (vec![0; line.op.len()], false);
    for (item, &op) in (0_u32..).zip(&line.op) {
        match Counter::decode(decoder, op).ok()? {
            (CounterOp::Inc(amount), Some(CounterRet::Value(sum))) if amount > 0 => {
                amounts[item as usize] = amount;
                seen.push((sum, false, item));
            }
            (CounterOp::Inc(amount), _) if amount > 0 && line.is_pending(item) => doubtful = true,
            (CounterOp::Inc(_), _) => return None,
            (CounterOp::Read, Some(CounterRet::Value(sum))) => seen.push((sum, true, item)),
            (CounterOp::Read, _) => free.push(item),
        }
    }
    seen.sort_unstable();
    let (mut sum, mut latest, mut last) = (initial, NONE, NONE);
    for &(left, reads, item) in &seen {
        if latest != NONE && latest > item && line.ret[item as usize] < line.call[latest as usize] {
            // It had ended when the other one began, but it saw more than the other one left, or the same.
            return Some(stuck(line, latest, &[item, latest]));
        }
        let expected = if reads { sum } else { sum + amounts[item as usize] };
        if left != expected {
            // An increment is missing between two sums, or two increments left the same sum.
            return match doubtful {
                true => None,
                false => Some(lacking(line, item, last)),
            };
        }
        (sum, last) = (left, item);
        latest = if latest == NONE { item } else { latest.max(item) };
    }
    let view = seen.into_iter().map(|(.., item)| item).collect();
    Some(Answer::Order(line.ops(&line.with_free(view, &free))))
}

/// The violation that no increment comes between two operations although one must. Any operation that began before the second one
/// returned could come there, so all of those must have answered.
fn lacking(line: &Timeline, item: u32, before: u32) -> Answer {
    let until = line.ret[item as usize];
    let early = (0..line.len()).filter(|&other| line.call[other as usize] < until);
    let last = early.max_by_key(|&other| line.ret[other as usize]).unwrap_or(item);
    let items: Vec<u32> = [before, item, last].into_iter().filter(|&item| item != NONE).collect();
    stuck(line, last, &items)
}
