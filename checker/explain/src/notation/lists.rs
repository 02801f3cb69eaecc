//! Long lists, shortened around the elements that matter: `[..,5846,5883,..]`.

use super::{LONGEST, embed, found};
use tribunal_checker::history::{Datum, Function, History, MicroOp, OpId};

/// At most this many places of one list are shown, each with the element before it.
const PLACES: usize = 3;

/// What a step returned or wrote. A long list shows where it departs from the other reads among the `shown` operations, and
/// else the elements that these appended.
pub(crate) fn telling(history: &History, shown: &[OpId], step: MicroOp, longest: usize) -> String {
    let Some(Datum::List(items)) = history.values().get(step.value) else {
        return super::value(history, step.value, longest);
    };
    if step.function != Function::Read || history.values().plain(step.value).len() <= longest {
        return super::value(history, step.value, longest);
    }

    let others = || shown.iter().flat_map(|&op| history.micros(op)).filter(|other| other.key() == step.key());
    let mut places: Vec<usize> = others().filter_map(|other| fork(&items, &list(history, other)?)).collect();
    if places.is_empty() {
        let appends = others().filter(|other| other.function == Function::Append);
        let appended: Vec<Datum> = appends.filter_map(|append| history.values().get(append.value)).collect();
        places.extend((0..items.len()).filter(|&at| appended.contains(&items[at])));
        // The end shows what is missing.
        places.extend(items.len().checked_sub(1));
    }
    places.sort_unstable();
    places.dedup();
    places.truncate(PLACES);
    around(&items, &places)
}

/// How one read departs from another of the same list: `has 4 where T1 has 3`.
pub(crate) fn departure(
    history: &History,
    read: MicroOp,
    other: MicroOp,
    other_name: &str,
) -> Option<String> {
    let (own, theirs) = (list(history, read)?, list(history, other)?);
    let at = fork(&own, &theirs)?;
    Some(format!("has {} where {other_name} has {}", element(&own[at]), element(&theirs[at])))
}

/// Like [`telling`], with `nothing` for null.
pub(crate) fn telling_or_nothing(history: &History, shown: &[OpId], step: MicroOp) -> String {
    if list(history, step).is_some() {
        telling(history, shown, step, LONGEST)
    } else {
        found(history, step.value)
    }
}

fn list(history: &History, read: MicroOp) -> Option<Vec<Datum>> {
    match history.values().get(read.value)? {
        Datum::List(items) if read.function == Function::Read => Some(items),
        _ => None,
    }
}

/// The first place at which two lists have different elements.
fn fork(one: &[Datum], other: &[Datum]) -> Option<usize> {
    one.iter().zip(other).position(|(a, b)| a != b)
}

fn element(item: &Datum) -> String {
    embed(&item.to_string(), LONGEST)
}

fn around(items: &[Datum], places: &[usize]) -> String {
    let is_shown = |at: usize| places.contains(&at) || places.contains(&(at + 1));
    let mut parts: Vec<String> = Vec::new();
    for (at, item) in items.iter().enumerate() {
        if is_shown(at) {
            parts.push(element(item));
        } else if at == 0 || is_shown(at - 1) {
            parts.push("..".into());
        }
    }
    format!("[{}]", parts.join(","))
}
