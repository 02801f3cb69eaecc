//! Queues without order: each value is checked separately.
//!
//! # Problem
//! Insertions and removals of a bag, or of a queue that may deliver a value again. A removal may also report "empty". Pending
//! insertions may have happened or not. Is there a view, and which?
//!
//! # Algorithm
//! 1. For each value, each removal takes an insertion at its return: of the insertions already called, the one that returns
//!    first. In a queue that delivers again, only the first delivery takes it, and every delivery needs an insertion that was
//!    called before it returned.
//! 2. A value is *certainly inside* from its insertion's return to its removal's call. Each removal that found nothing gets the
//!    first cell (time between two events) in which no value is certainly inside: a *cut*.
//! 3. A value that is removed after a cut is also inserted after it. Otherwise an insertion happens when it is called, and a
//!    removal when both have been called.
//!
//! ```text
//! insert(a)     ├──────────────┤
//! remove(a)                        ├────┤
//! insert(b)  ├────┤
//! remove(b)           ├──────────┤
//! found nothing        ├───────┤           the cut: b is out, a is not in yet
//! ```
//!
//! # Why it is correct
//! **Soundness.** (1) Insertions of one value are interchangeable: if two are running, the one that returns first may go first.
//! So if a removal finds no insertion, no view has one for it. (2) If each value went in once, then in every view it is in the
//! bag whenever it is certainly inside.
//! **Completeness.** Nothing is certainly inside in a cut. So if a value's insertion has returned by then, its removal has been
//! called, and both happen before the cut. The other values come after it. Values do not constrain each other in any other way.
//!
//! If a value went in several times, it matters for the cuts which insertion a removal takes. If the result of a removal was lost,
//! it is [assumed](super::assumed) to have taken the value that had to leave first. In both cases a view that is found is valid. If
//! none is found, [`pairing`](super::pairing) tries other choices, and then a search must decide. Removals that happened without a
//! recorded result are paired in [`unrecorded`].
//!
//! # Complexity
//! O(n log n).

mod unrecorded;

use super::assumed::assume;
use super::containers::{deadlines, empty_cells};
use super::entries::{Container, Entry, conflict, thin_air};
use super::pairing::{Found, pair};
use super::timeline::{NONE, Timeline};
use crate::engine::total_order::answer::{Answer, Clue};
use crate::history::{Function, Value};
use crate::limits::{Meter, ask_for_answer};
use crate::sort;
use crate::spec::{Decoder, Object, SpecKind, object_of};
use rustc_hash::FxHashSet;
use std::cmp::Reverse;
use std::collections::BinaryHeap;
use tribunal_base::sort::Sort;

/// The operations on the values.
#[derive(Default)]
struct Deeds {
    /// Value, item, whether it inserts; by value, then in the order of calls.
    of_values: Vec<(Value, u32, bool)>,
    empty: Vec<u32>,
    acks: Vec<u32>,
    /// The removals that may have happened and whose value is unknown.
    lost: Vec<u32>,
    /// The removals that happened, and whose result was not recorded.
    unrecorded: Vec<u32>,
}

/// Decides a bag, or a queue that delivers at least once.
pub(super) fn decide(
    decoder: &mut Decoder<'_>,
    kind: SpecKind,
    line: &Timeline,
    meter: &Meter,
) -> Option<Answer> {
    let deeds = deeds(decoder, kind, line)?;
    let mut paired = || match ask_for_answer("pairing", || pair(decoder, kind, line, meter))? {
        Found::Order(view) => Some(Answer::Order(line.ops(&view))),
        Found::Stuck(item) => {
            let op = Some(line.op[item as usize]);
            Some(Answer::Conflict(Clue::Stuck { op, prefixes: Vec::new(), longest: Vec::new() }))
        }
        Found::Pairs(_) => None,
    };
    by_values(kind, line, deeds, meter).or_else(|| (kind == SpecKind::Bag).then(&mut paired)?)
}

/// The algorithm of this module. `None` if the pairs that it assumes have no view.
fn by_values(kind: SpecKind, line: &Timeline, deeds: Deeds, meter: &Meter) -> Option<Answer> {
    let (mut entries, mut values, mut again) = (Vec::new(), Vec::new(), Vec::new());
    let mut repeats = false;
    for group in deeds.of_values.chunk_by(|a, b| a.0 == b.0) {
        repeats |= group.iter().filter(|deed| deed.2).count() > 1;
        let found = match kind {
            SpecKind::AtLeastOnce => delivered(line, group, &mut again),
            _ => taken(line, group),
        };
        match found {
            Ok(found) => {
                values.extend(found.iter().map(|_| group[0].0));
                entries.extend(found);
            }
            // A lost operation is not an insertion, so it cannot resolve this conflict.
            Err(removal) if !group.iter().any(|deed| deed.2) => return Some(thin_air(line, removal)),
            Err(removal) => {
                return Some(conflict(line, removal, group.iter().map(|deed| deed.1).collect()));
            }
        }
    }
    let Deeds { of_values, empty, lost, unrecorded, acks } = deeds;
    let mut bag =
        Container { kind, entries, values, repeated: FxHashSet::default(), empty, lost, unrecorded };
    if !bag.unrecorded.is_empty() {
        if kind != SpecKind::Bag {
            return None;
        }
        if let Err(violation) = unrecorded::pair(&mut bag, line, &of_values, meter)? {
            // Where values repeat, another choice of their pairs may have a view.
            return (!repeats).then_some(violation);
        }
    } else if !bag.lost.is_empty() && !bag.empty.is_empty() {
        let until = deadlines(&bag, line);
        match assume(&mut bag, line, &until) {
            Err(_) if repeats || kind == SpecKind::AtLeastOnce => return None,
            Err(violation) => return Some(violation),
            Ok(()) => {}
        }
    }
    let cells = match empty_cells(&bag, line) {
        Ok(cells) => cells,
        Err(_) if repeats || !bag.lost.is_empty() => return None,
        Err(violation) => return Some(violation),
    };
    Some(Answer::Order(line.ops(&view(&bag, line, &cells, &again, &acks))))
}

fn deeds(decoder: &Decoder<'_>, kind: SpecKind, line: &Timeline) -> Option<Deeds> {
    let history = decoder.history();
    let object = line.op.first().and_then(|&op| object_of(history, kind, op));
    if object.unwrap_or(Object::Whole).initial(history) != Value::NULL {
        return None;
    }
    let mut deeds = Deeds::default();
    for (item, &op) in (0_u32..).zip(&line.op) {
        match history.function(op) {
            Function::Enqueue => deeds.of_values.push((decoder.item(op).ok()?, item, true)),
            Function::Ack => {
                if decoder.argument(op).is_err() {
                    return None;
                }
                if !line.is_pending(item) {
                    deeds.acks.push(item);
                }
            }
            _ => match decoder.taken(op) {
                Some(Some(value)) => deeds.of_values.push((value, item, false)),
                Some(None) => deeds.empty.push(item),
                None if line.is_pending(item) => deeds.lost.push(item),
                None => deeds.unrecorded.push(item),
            },
        }
    }
    deeds.of_values.sort_by_rank();
    Some(deeds)
}

/// Which insertion each removal of a value takes. The error is a removal that finds none. Pending insertions that no removal
/// needs did not happen.
fn taken(line: &Timeline, group: &[(Value, u32, bool)]) -> Result<Vec<Entry>, u32> {
    let mut removals: Vec<u32> = group.iter().filter(|deed| !deed.2).map(|deed| deed.1).collect();
    sort::by_key(&mut removals, |removal| line.ret[removal as usize]);
    let mut inserts = group.iter().filter(|deed| deed.2).map(|deed| deed.1).peekable();
    let mut called: BinaryHeap<Reverse<(u32, u32)>> = BinaryHeap::new();
    let mut entries = Vec::with_capacity(group.len());
    for remove in removals {
        let until = line.ret[remove as usize];
        while let Some(insert) = inserts.next_if(|&insert| line.call[insert as usize] < until) {
            called.push(Reverse((line.ret[insert as usize], insert)));
        }
        let Reverse((_, insert)) = called.pop().ok_or(remove)?;
        entries.push(Entry::new(insert, remove));
    }
    let left = called.into_iter().map(|Reverse((_, insert))| insert).chain(inserts);
    entries.extend(left.filter(|&insert| !line.is_pending(insert)).map(|insert| Entry::new(insert, NONE)));
    Ok(entries)
}

/// Like `taken`, for a queue that may deliver a value again. Each repeated delivery goes to `again`, with the insertion before
/// it.
fn delivered(
    line: &Timeline,
    group: &[(Value, u32, bool)],
    again: &mut Vec<(u32, u32)>,
) -> Result<Vec<Entry>, u32> {
    let [inserts, deliveries] =
        [true, false].map(|inserts| group.iter().filter(move |deed| deed.2 == inserts).map(|deed| deed.1));
    let mut inserts = inserts;
    let mut deliveries = deliveries;
    // In the order of their calls.
    let (first, delivery) = (inserts.next(), deliveries.next());
    let early =
        |delivery: &u32| first.is_none_or(|first| line.ret[*delivery as usize] < line.call[first as usize]);
    if let Some(early) = delivery.into_iter().chain(deliveries.clone()).find(early) {
        return Err(early);
    }
    let Some(first) = first else { return Ok(Vec::new()) };
    again.extend(deliveries.map(|delivery| (first, delivery)));
    let stays = |&insert: &u32| !line.is_pending(insert);
    let remove = delivery.unwrap_or(NONE);
    let entry = Some(Entry::new(first, remove)).filter(|entry| entry.remove != NONE || stays(&first));
    // A value that is inserted again waits again, unless it was certainly taken after that: a view may not show it.
    let others = inserts.filter(stays).map(|insert| Entry::new(insert, NONE));
    Ok(entry.into_iter().chain(others).collect())
}

/// Places every operation at its moment. Within one moment insertions come first, then removals, then removals that found
/// nothing, then insertions that had to wait for those.
fn view(
    bag: &Container,
    line: &Timeline,
    cells: &[(u32, u32)],
    again: &[(u32, u32)],
    acks: &[u32],
) -> Vec<u32> {
    let mut moments = Vec::with_capacity(line.op.len());
    let mut inserted = vec![0; if again.is_empty() { 0 } else { line.op.len() }];
    for &Entry { insert, remove, .. } in &bag.entries {
        let call = line.call[insert as usize];
        let until = if remove == NONE { line.end } else { line.call[remove as usize].max(call) };
        let behind =
            cells.partition_point(|&(cell, _)| cell < until).checked_sub(1).map(|last| cells[last].0);
        let moment = match behind.filter(|&cut| cut >= call) {
            Some(cut) => (cut, 3, insert),
            None => (call, 0, insert),
        };
        moments.push(moment);
        if remove != NONE {
            moments.push((until, 1, remove));
        }
        if !again.is_empty() {
            inserted[insert as usize] = moment.0;
        }
    }
    let late = |&(insert, delivery): &(u32, u32)| {
        (line.call[delivery as usize].max(inserted[insert as usize]), 4, delivery)
    };
    moments.extend(again.iter().map(late));
    moments.extend(cells.iter().map(|&(cell, item)| (cell, 2, item)));
    moments.extend(acks.iter().map(|&ack| (line.call[ack as usize], 0, ack)));
    moments.sort_by_rank();
    moments.into_iter().map(|(.., item)| item).collect()
}
