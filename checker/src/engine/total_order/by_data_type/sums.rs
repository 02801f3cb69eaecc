//! Counters whose increments answer with the sum.
//!
//! # Problem
//! Increments by positive amounts that tell what they left, and reads. Is there a view, and which?
//!
//! # Algorithm
//! The sum only grows, so what each operation saw is its place: sort by that, an increment before the reads of its sum. Each increment
//! must leave what the one before it left, and its amount more. Each operation happens at its call or behind those before it,
//! and that must be before its return.
//!
//! ```text
//! inc = 7    ├──┤
//! inc = 5           ├──┤        called when the sum was 7 already
//! ```
//!
//! # Why it is correct
//! In a view sums ascend, so there is no other order but among reads of one sum, which change nothing. The earliest moment of an
//! operation in that order is the latest call of those up to it.
//!
//! Premise: all increments that happened answered. One of unknown outcome may stand where a step is wanting: a search tells.
//!
//! # Complexity
//! O(n log n).

use super::stuck;
use super::timeline::{NONE, Timeline};
use crate::engine::total_order::answer::Answer;
use crate::spec::{Counter, CounterOp, CounterRet, Decoder, Object, RecordedSpec, object_of};

/// What an operation saw, whether it read, its call and itself: the order of the view.
type Seen = (i128, bool, u32);

/// Decides a counter whose increments answer; `None` where one does not, or takes something away.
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
            // It was over when the other one began, and yet it saw more, or as much as that left.
            return Some(stuck(line, latest, &[item, latest]));
        }
        let expected = if reads { sum } else { sum + amounts[item as usize] };
        if left != expected {
            // Something is wanting between two sums, or two increments left the same.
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

/// That nothing comes between two operations although something must. Whatever began before the second one had returned could, so all
/// of that must have answered.
fn lacking(line: &Timeline, item: u32, before: u32) -> Answer {
    let until = line.ret[item as usize];
    let early = (0..line.len()).filter(|&other| line.call[other as usize] < until);
    let last = early.max_by_key(|&other| line.ret[other as usize]).unwrap_or(item);
    let items: Vec<u32> = [before, item, last].into_iter().filter(|&item| item != NONE).collect();
    stuck(line, last, &items)
}
