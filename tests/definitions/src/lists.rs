//! Eventual consistency of lists.

use crate::record::{History, Op};
use serde_json::Value;

/// Whether no read is ahead of the appends, and the final reads have all certain ones and agree. `None` for strings and `put`.
pub(crate) fn converge(history: &History) -> Option<bool> {
    let is_plain =
        |op: &Op| op.f == "append" || op.f == "read" && !op.value.as_ref().is_some_and(Value::is_string);
    if !history.ops.iter().all(is_plain) || history.initial.is_string() {
        return None;
    }

    let mut reads = Vec::from_iter(history.ops.iter().filter(|op| op.f == "read" && op.is_answered()));
    reads.sort_by_key(|op| (op.start, op.end));
    let mut finals: Vec<(&str, &[Value])> = Vec::new();

    for (at, read) in reads.iter().enumerate() {
        let Some(list) = &read.value else { continue };
        let Some(found) = elements(list).strip_prefix(elements(&history.initial(&read.key))) else {
            return Some(false);
        };
        let appends = history.ops.iter().filter(|op| op.f == "append" && op.key == read.key);
        if !is_within(
            found,
            &values(appends.clone().filter(|op| op.start <= history.machines.latest(read.end))),
        ) {
            return Some(false);
        }

        let certain = appends.filter(|op| op.is_answered());
        let repeats = |op: &&Op| {
            (&op.process, &op.replica, &op.key) == (&read.process, &read.replica, &read.key)
                && history.machines.has_waited(read.end, op.start)
        };
        if reads[at + 1..].iter().any(repeats)
            || certain.clone().any(|op| read.start <= history.machines.latest(op.end))
        {
            continue;
        }
        if !is_within(&values(certain), found)
            || finals.iter().any(|&(key, other)| key == read.key && !agree(found, other))
        {
            return Some(false);
        }
        finals.push((&read.key, found));
    }
    Some(true)
}

fn elements(list: &Value) -> &[Value] {
    list.as_array().map_or(&[], Vec::as_slice)
}

fn values<'a>(appends: impl Iterator<Item = &'a Op>) -> Vec<Value> {
    appends.filter_map(|op| op.value.clone()).collect()
}

fn copies(list: &[Value], element: &Value) -> usize {
    list.iter().filter(|&other| other == element).count()
}

fn is_within(part: &[Value], whole: &[Value]) -> bool {
    part.iter().all(|element| copies(part, element) <= copies(whole, element))
}

/// An append of unknown outcome may have reached only one of two readers.
fn agree(one: &[Value], other: &[Value]) -> bool {
    let is_common = |element: &&Value| copies(one, element) == copies(other, element);
    one.iter().filter(is_common).eq(other.iter().filter(is_common))
}
