//! Why the content that was read from an append-list does not fit.
//!
//! The simple reasons, if the whole content was never replaced: the read lacks an appended element; it has an element that nobody
//! appended; it has two elements in the wrong order; it does not extend what another read had seen.

use super::object::{Object, happened};
use tribunal_checker::history::{Datum, Function, OpId};
use tribunal_claims::Because;

/// Why a read of a string or a list does not fit.
pub(super) fn reason(ops: &Object<'_>) -> Option<Because> {
    let (history, read) = (ops.history, ops.stuck);
    if ops.with(Function::Put).next().is_some() || !matches!(ops.initial(), Some(Datum::Null)) {
        return None;
    }
    let content = history.values().get(ops.value(read))?;
    let datum = |op: OpId| history.values().get(ops.value(op));
    let has = |op: OpId| datum(op).is_some_and(|piece| holds(&content, &piece));
    if let Some(&missing) = ops.certain(Function::Append).iter().find(|&&op| !has(op)) {
        return Some(Because::Lacks { append: missing });
    }
    if let Datum::List(items) = &content {
        let appends = ops.possible(Function::Append);
        let of = |item: &Datum| {
            appends.iter().copied().filter(|&op| datum(op).as_ref() == Some(item)).collect::<Vec<_>>()
        };
        let sources: Vec<Vec<OpId>> = items.iter().map(of).collect();
        if let Some(at) = sources.iter().position(Vec::is_empty) {
            let later = ops.with(Function::Append).filter(|&op| datum(op).as_ref() == Some(&items[at]));
            return Some(Because::NotAppended { element: items[at].clone(), later: later.collect() });
        }
        let single = |i: usize| sources[i].first().copied().filter(|_| sources[i].len() == 1);
        for (i, j) in (0..items.len()).flat_map(|i| (i + 1..items.len()).map(move |j| (i, j))) {
            if let (Some(first), Some(second)) = (single(i), single(j))
                && first != second
                && ops.before(second, first)
            {
                return Some(Because::Swapped { first, second });
            }
        }
    }
    let apart = |&op: &OpId| {
        happened(history, op)
            && datum(op).is_some_and(|other| !goes_on(&content, &other) && !goes_on(&other, &content))
    };
    if let Some(other) = ops.with(Function::Read).find(apart) {
        return Some(Because::Diverges { other });
    }

    let is_longer = |&op: &OpId| {
        datum(op).is_some_and(|other| {
            matches!(other, Datum::List(_) | Datum::Text(_)) && !goes_on(&content, &other)
        })
    };
    ops.certain(Function::Read).into_iter().rfind(is_longer).map(|other| Because::Shrank { other })
}

/// Whether content may hold what was appended.
fn holds(content: &Datum, piece: &Datum) -> bool {
    match (content, piece) {
        (Datum::List(items), piece) => items.contains(piece),
        (Datum::Text(content), Datum::Text(piece)) => content.contains(&**piece),
        (Datum::Null, Datum::Text(piece)) => piece.is_empty(),
        (Datum::Null, _) => false,
        // The content is not of this type, so nothing is concluded.
        _ => true,
    }
}

/// Whether content begins with what was there earlier.
fn goes_on(content: &Datum, earlier: &Datum) -> bool {
    match (content, earlier) {
        (_, Datum::Null) => true,
        (Datum::List(items), Datum::List(earlier)) => items.starts_with(earlier),
        (Datum::Text(content), Datum::Text(earlier)) => content.starts_with(&**earlier),
        (Datum::Null, Datum::Text(earlier)) => earlier.is_empty(),
        (Datum::Null, Datum::List(earlier)) => earlier.is_empty(),
        (Datum::Null, _) => false,
        // The two are not of one type, so nothing is concluded.
        _ => true,
    }
}
