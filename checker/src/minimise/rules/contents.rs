//! What reads of strings and lists need.
//!
//! # Why leaving out the rest is sound
//! A read needs each `append` whose value its result contains, and each `put` whose content its result begins with.
//! Take a legal sequence of the whole history. A read there returns the content of the last `put` before it (or the initial
//! content), followed by the values of all `append`s since. All of these are needed, so they are kept. Without the other
//! operations, that `put` is still the last before the read, and the same `append`s follow it. So the read returns the same
//! result. Appends and puts are legal everywhere, and reads change nothing. An operation is not needed if it starts after the
//! read is over in every sequence. But if nothing else writes a value, the first such operation is kept, because "nothing wrote
//! it" would be false.
//!
//! # Complexity
//! Linear in the contents that are read, if they are lists. A string does not show where its pieces end, so each piece is
//! searched for in each string that was read. If there are too many for that, every change that starts in time is needed.

use crate::history::{Datum, Function, KeyId};
use crate::minimise::needs::{Cell, Draft};
use rustc_hash::FxHashMap;

/// The maximum number of pairs to examine, each of a string that was read and a change.
const PAIRS: usize = 100_000;

/// Changes of strings.
#[derive(Default)]
struct Strings {
    reads: usize,
    /// Node, start, whether it replaces the content, text.
    changes: Vec<(u32, i64, bool, Box<str>)>,
}

/// The needs of strings and lists.
pub(crate) fn needs(draft: &mut Draft<'_>) {
    let history = draft.case.history;
    let value = |datum: &Datum| history.values().find(datum);
    let mut strings: FxHashMap<KeyId, Strings> = FxHashMap::default();
    for (node, op) in draft.nodes() {
        let micro = history.micro(op);
        let (Some(key), Some(datum)) = (micro.key(), history.values().get(micro.value)) else { continue };
        let puts = history.function(op) == Function::Put;
        match (history.function(op), datum) {
            (Function::Read, Datum::Text(_)) => strings.entry(key).or_default().reads += 1,
            (Function::Read, _) => {}
            (_, Datum::Text(text)) => {
                let change = (node, history.start(op), puts, text);
                strings.entry(key).or_default().changes.push(change);
                draft.member(node, Cell::Text(key));
                // It may be an element of a list, too.
                draft.member(node, Cell::Value(key, micro.value));
            }
            (Function::Put, Datum::List(items)) if !items.is_empty() => {
                match items.first().and_then(value) {
                    Some(first) => draft.member(node, Cell::Value(key, first)),
                    // No operation returned or wrote its first element alone. The lists that were read are searched.
                    None => draft.member(node, Cell::Key(key)),
                }
            }
            (Function::Put, _) => draft.member(node, Cell::Key(key)),
            _ => draft.member(node, Cell::Value(key, micro.value)),
        }
    }
    for (node, op) in draft.nodes() {
        let micro = history.micro(op);
        let reads = history.function(op) == Function::Read && draft.is_certain(op);
        let (Some(key), Some(datum), true) = (micro.key(), history.values().get(micro.value), reads) else {
            continue;
        };
        let bound = draft.case.deadline(op);
        draft.demand(node, Cell::Key(key), bound);
        match &datum {
            Datum::List(items) => {
                for item in items.iter().filter_map(value) {
                    draft.demand_one(node, Cell::Value(key, item), bound);
                }
            }
            Datum::Text(text) => {
                let Some(strings) = strings.get(&key) else { continue };
                if strings.reads.saturating_mul(strings.changes.len()) > PAIRS {
                    draft.demand(node, Cell::Text(key), bound);
                } else {
                    found_in(draft, node, bound, text, strings);
                }
            }
            _ => {}
        }
    }
}

/// A read needs the changes that it may have seen.
fn found_in(draft: &mut Draft<'_>, node: u32, bound: i64, text: &str, strings: &Strings) {
    let seen = |&&(_, _, puts, ref piece): &&(u32, i64, bool, Box<str>)| match puts {
        true => text.starts_with(&**piece),
        false => text.contains(&**piece),
    };
    let mut late: FxHashMap<&str, (i64, u32)> = FxHashMap::default();
    for (change, start, _, piece) in strings.changes.iter().filter(seen) {
        if *start <= bound {
            draft.needs(node, *change);
        } else {
            let first = late.entry(piece).or_insert((*start, *change));
            *first = (*first).min((*start, *change));
        }
    }
    for (piece, (_, change)) in late {
        let in_time = |other: &(u32, i64, bool, Box<str>)| other.1 <= bound && *other.3 == *piece;
        if !strings.changes.iter().any(in_time) {
            draft.needs(node, change);
        }
    }
}
