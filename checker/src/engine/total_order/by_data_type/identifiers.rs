//! Identifiers: unique, and growing if that is asked.
//!
//! # Problem
//! Each operation got an identifier. Is there a view in which none comes twice, or in which each is greater than those before?
//!
//! # Algorithm
//! Sort them. Two that are equal are a violation. If they must grow, their order is the view, and each is to happen at its call or
//! later, behind all smaller ones, and before its return.
//!
//! ```text
//! generate = 7   ├──┤
//! generate = 3          ├──┤        asked for when 7 was out already
//! ```
//!
//! # Why it is correct
//! Without an order, any that keeps to time is a view. With one, there is a single candidate: an operation's earliest moment is the latest call
//! of those up to it, and if that is behind its return, the operation of that call had to come after it.
//!
//! # Complexity
//! O(n log n).

use super::container::conflict;
use super::timeline::{NONE, Timeline};
use crate::engine::total_order::answer::Answer;
use crate::history::{Datum, Value};
use crate::sort;
use crate::spec::{Decoder, Object, SpecKind, object_of};

/// Decides identifiers; `None` where some were taken at first, or a result is missing of an operation that happened.
pub(super) fn decide(decoder: &mut Decoder<'_>, kind: SpecKind, line: &Timeline) -> Option<Answer> {
    let history = decoder.history();
    let object = line.op.first().and_then(|&op| object_of(history, kind, op));
    if object.unwrap_or(Object::Whole).initial(history) != Value::NULL {
        return None;
    }
    let mut given = Vec::with_capacity(line.op.len());
    for (item, &op) in (0_u32..).zip(&line.op) {
        match decoder.result(op) {
            Some(Value::NULL) => return None,
            Some(id) => given.push((id, item)),
            None if line.is_pending(item) => {}
            None => return None,
        }
    }
    given.sort_unstable();
    let twice = given.chunk_by(|a, b| a.0 == b.0).find(|same| same.len() > 1);
    if let Some(same) = twice {
        let items: Vec<u32> = same.iter().map(|&(_, item)| item).collect();
        let last = items.iter().copied().max_by_key(|&item| line.ret[item as usize])?;
        return Some(conflict(line, last, items));
    }
    if kind == SpecKind::Ids {
        sort::by_key(&mut given, |(_, item)| item);
        return Some(Answer::Order(given.into_iter().map(|(_, item)| line.op[item as usize]).collect()));
    }
    let items = ascending(decoder, given)?;
    let mut latest = NONE;
    for &item in &items {
        if latest == NONE || latest < item {
            latest = item;
        } else if line.ret[item as usize] < line.call[latest as usize] {
            // Of two, the greater one had been given out when the smaller one was asked for.
            return Some(conflict(line, latest, vec![item, latest]));
        }
    }
    Some(Answer::Order(line.ops(&items)))
}

/// The items in the order of their identifiers.
fn ascending(decoder: &Decoder<'_>, given: Vec<(Value, u32)>) -> Option<Vec<u32>> {
    let small: Option<Vec<(i64, u32)>> =
        given.iter().map(|&(id, item)| Some((id.as_small_int()?, item))).collect();
    if let Some(mut small) = small {
        small.sort_unstable();
        return Some(small.into_iter().map(|(_, item)| item).collect());
    }
    let values = decoder.history().values();
    let mut sorted: Vec<(Datum, u32)> =
        given.into_iter().filter_map(|(id, item)| Some((values.get(id)?, item))).collect();
    sorted.sort_unstable();
    Some(sorted.into_iter().map(|(_, item)| item).collect())
}
