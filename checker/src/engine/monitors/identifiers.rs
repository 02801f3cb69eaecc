//! Identifiers: unique, and growing if that is required.
//!
//! # Problem
//! Each operation got an identifier. Is there a view in which none comes twice, or in which each is greater than those before?
//!
//! # Algorithm
//! Sort them. Two equal identifiers are a violation. If they must grow, their order is the view. Each operation must then happen
//! at its call or later, after all smaller ones, and before its return.
//!
//! ```text
//! generate = 7   ├──┤
//! generate = 3          ├──┤        asked for when 7 was out already
//! ```
//!
//! # Why it is correct
//! If identifiers need not grow, any order that respects real time is a view. If they must grow, there is a single candidate. An
//! operation's earliest moment is the latest call of the operations up to it. If that is after its return, the operation of that
//! call had to come after it.
//!
//! # Complexity
//! O(n log n).

use super::entries::conflict;
use super::timeline::{NONE, Timeline};
use crate::engine::total_order::answer::Answer;
use crate::history::{Datum, Value};
use crate::sort;
use crate::spec::{Decoder, Object, SpecKind, object_of};
use tribunal_base::sort::Sort;

/// Decides identifiers; `None` if some are taken in the initial state, or an operation that happened has no result.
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
    given.sort_by_rank();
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
            // The greater of the two had already been given out when the smaller one was requested.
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
        small.sort_by_rank();
        return Some(small.into_iter().map(|(_, item)| item).collect());
    }
    let values = decoder.history().values();
    let mut sorted: Vec<(Datum, u32)> =
        given.into_iter().filter_map(|(id, item)| Some((values.get(id)?, item))).collect();
    sorted.sort_unstable();
    Some(sorted.into_iter().map(|(_, item)| item).collect())
}
