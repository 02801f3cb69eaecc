//! Values that were inserted more than once: which insertion did a removal take?
//!
//! # Algorithm
//! Removals choose in the order of their returns, among the insertions of their value that were called by then and are not taken
//! yet. In a stack, a removal takes the insertion that was pushed last before its call. Otherwise it takes the one that returned
//! first.
//!
//! # Why it is correct
//! If a removal has no choice, there is no view, because more removals had returned by then than there were insertions to take.
//! The first choice takes nothing from later removals, because they could have had it as well. The choice is an assumption. A
//! view of it is a view of the recorded history. If it has no view, another choice may have one.
//!
//! # Complexity
//! O(n log n).

use super::super::timeline::{NONE, Timeline};
use super::super::values::Numbering;
use crate::engine::monitors::entries::{Container, Entry, conflict, thin_air};
use crate::engine::total_order::answer::Answer;
use crate::history::Value;
use crate::spec::SpecKind;
use rustc_hash::FxHashSet;
use std::cmp::Reverse;
use std::collections::BinaryHeap;
use tribunal_base::sort::Sort;

/// Pairs the removals of a container with its insertions.
///
/// # Errors
/// The violation that a pair shows: a value was taken twice, before it was inserted, or without any insertion.
pub(super) fn pair(
    kind: SpecKind,
    line: &Timeline,
    container: &mut Container,
    removes: &[(Value, u32)],
) -> Result<(), Answer> {
    let Container { values, entries, repeated, .. } = container;
    match Numbering::new(values.iter().copied().zip(0..).collect()) {
        Some(numbering) => pair_unique(line, &numbering, removes, entries)?,
        None => *repeated = pair_repeated(kind, line, values, removes, entries)?,
    }
    container.retain_happened(line);
    Ok(())
}

/// Pairs removals with insertions where each value was inserted once.
fn pair_unique(
    line: &Timeline,
    numbering: &Numbering,
    removes: &[(Value, u32)],
    entries: &mut [Entry],
) -> Result<(), Answer> {
    for &(value, remove) in removes {
        let entry = numbering.get(value);
        if entry == NONE {
            return Err(thin_air(line, remove));
        }
        let entry = &mut entries[entry as usize];
        if line.precedes(remove, entry.insert) || entry.remove != NONE {
            let all = removes.iter().filter(|other| other.0 == value).map(|other| other.1);
            let last = all.clone().max_by_key(|&item| line.ret[item as usize]).unwrap_or(remove);
            return Err(conflict(line, last, all.chain([entry.insert]).collect()));
        }
        entry.remove = remove;
    }
    Ok(())
}

/// Pairs removals with insertions, of which each entry has one. Returns the values that were inserted more than once.
///
/// # Errors
/// The violation that a value was removed more often than inserted.
fn pair_repeated(
    kind: SpecKind,
    line: &Timeline,
    values: &[Value],
    removes: &[(Value, u32)],
    entries: &mut [Entry],
) -> Result<FxHashSet<Value>, Answer> {
    let mut inserted: Vec<(Value, u32)> = values.iter().copied().zip(0..).collect();
    inserted.sort_by_rank();
    let mut removed: Vec<(Value, u32, u32)> =
        removes.iter().map(|&(value, item)| (value, line.ret[item as usize], item)).collect();
    removed.sort_by_rank();
    let again = inserted.windows(2).filter(|two| two[0].0 == two[1].0).map(|two| two[0].0);
    let repeated = again.collect();
    let mut inserted = inserted.as_slice();
    for removed in removed.chunk_by(|a, b| a.0 == b.0) {
        let value = removed[0].0;
        inserted = &inserted[inserted.partition_point(|insert| insert.0 < value)..];
        let same = &inserted[..inserted.partition_point(|insert| insert.0 == value)];
        if same.is_empty() {
            return Err(thin_air(line, removed[0].2));
        }
        let chosen = choose(kind, line, same, removed, entries).map_err(|late| {
            let last = removed[late].2;
            let inserts = same.iter().map(|insert| entries[insert.1 as usize].insert);
            let all = inserts.chain(removed.iter().map(|remove| remove.2)).collect();
            conflict(line, last, until_quiet(line, all, last))
        })?;
        for (entry, &(.., remove)) in chosen.into_iter().zip(removed) {
            entries[entry as usize].remove = remove;
        }
    }
    Ok(repeated)
}

/// The items called before `last` returns, or before one of these items returns, and so on.
fn until_quiet(line: &Timeline, mut items: Vec<u32>, last: u32) -> Vec<u32> {
    items.sort_by_rank();
    let mut end = line.ret[last as usize];
    items.retain(|&item| {
        let is_in = line.call[item as usize] < end;
        if is_in && !line.is_pending(item) {
            end = end.max(line.ret[item as usize]);
        }
        is_in
    });
    items
}

/// The entry that each removal takes. The error is the first removal that has no choice.
fn choose(
    kind: SpecKind,
    line: &Timeline,
    same: &[(Value, u32)],
    removed: &[(Value, u32, u32)],
    entries: &[Entry],
) -> Result<Vec<u32>, usize> {
    let insert = |entry: u32| entries[entry as usize].insert;
    let mut free = Free::new(kind);
    let mut called = same.iter().map(|insert| insert.1).peekable();
    let take = |(index, &(.., remove)): (usize, &(Value, u32, u32))| {
        while let Some(entry) = called.next_if(|&entry| !line.precedes(remove, insert(entry))) {
            free.add(entry, line.call[insert(entry) as usize], line.ret[insert(entry) as usize]);
        }
        let taken = free.take(line.call[remove as usize]);
        taken.filter(|&entry| !line.precedes(remove, insert(entry))).ok_or(index)
    };
    removed.iter().enumerate().map(take).collect()
}

/// Insertions of one value that no removal took yet.
enum Free {
    /// By their returns, the first one on top.
    First(BinaryHeap<Reverse<(u32, u32)>>),
    /// In the order of their calls.
    Last(Vec<(u32, u32)>),
}

impl Free {
    fn new(kind: SpecKind) -> Self {
        if kind == SpecKind::Stack { Self::Last(Vec::new()) } else { Self::First(BinaryHeap::new()) }
    }

    fn add(&mut self, entry: u32, call: u32, ret: u32) {
        match self {
            Self::First(heap) => heap.push(Reverse((ret, entry))),
            Self::Last(stack) => stack.push((call, entry)),
        }
    }

    /// The entry for a removal that was called at this moment.
    fn take(&mut self, call: u32) -> Option<u32> {
        match self {
            Self::First(heap) => heap.pop().map(|Reverse((_, entry))| entry),
            Self::Last(stack) => {
                let before = stack.iter().rposition(|&(pushed, _)| pushed < call).unwrap_or(0);
                (!stack.is_empty()).then(|| stack.remove(before).1)
            }
        }
    }
}
