//! Two questions that a container's history leaves open. Which value did a removal take, if its client crashed and the result was
//! lost? And which insertion did a removal take, if the value was inserted more than once?
//!
//! # Algorithm
//! An answer is assumed, and the monitor decides as if it were recorded. [`repeated`] says which insertion a removal takes. If
//! other operations show that a value must have left, and no removal is known to have taken it, a lost removal took it.
//! [`deadlines`] says by when it must have left. The value that must leave first is assumed to be taken by the lost removal that
//! was called first, and so on. The remaining lost removals did not happen.
//!
//! ```text
//! enqueue 1  ├──┤
//! enqueue 2       ├──┤
//! dequeue               ├─── …        its client crashed: what it took is lost
//! dequeue                 ├──┤ 2      2 was at the front, so 1 had left: the other one took it
//! ```
//!
//! If the assumption leads to a conflict, and the certain operations conflict by themselves, there is no view. Otherwise
//! [`pairing`](super::pairing) decides, unless there are too many clients, or a violated priority queue has unknown outcomes. Then other
//! assumptions are tried: [`repair`] pairs equal values differently, and a value that was in the way leaves earlier. After that,
//! a search must decide, starting with the values in conflict ([`Clue::Doubt`]). In a long stack with few repeated values, the other
//! assumptions come before the pairing.
//!
//! A removal that happened without a recorded result must take effect before it returns, even if no value is in the way. Nothing is
//! assumed about it: the certain operations conflict by themselves, or the pairing decides.
//!
//! # Why it is correct
//! A view of the assumption is a view of the recorded history. If no value repeats, the times by which values must leave hold in
//! every view. If a lost removal is called only after its value must have left, then more values left by then than removals were
//! called, so there is no view. (A removal that was called early can replace one that was called late.) A view is still a view
//! without all operations on some values, because the container then holds the same as before, without these values. So if the
//! whole history has a view, the certain operations have one.
//!
//! # Complexity
//! O(n log n), and the same again for each other assumption. There are so few of these that the time stays below a second.

mod repair;
mod repeated;

use super::containers::{deadlines, judge};
use super::entries::{Container, conflict};
use super::pairing::{self, Found};
use super::stuck;
use super::timeline::{NONE, Timeline};
use crate::engine::total_order::answer::{Answer, Clue};
use crate::history::{Function, History, OpId, Outcome, Value};
use crate::limits::{Meter, ask_for_answer};
use crate::spec::{Decoder, SpecKind};
use repair::Repaired;
use rustc_hash::{FxHashMap, FxHashSet};
use tribunal_base::sort::Sort;

/// This many operations are checked again with other assumptions, before a search takes over.
const AGAIN: u32 = 1 << 21;
/// The same limit if values repeat.
const AGAIN_IF_REPEATED: u32 = 1 << 19;
/// The search of a shorter stack is quick.
const LONG: u32 = 1_000;

/// Decides a queue, a stack or a priority queue. `None` means that a search must decide.
pub(super) fn decide(
    decoder: &mut Decoder<'_>,
    kind: SpecKind,
    line: &Timeline,
    meter: &Meter,
) -> Option<Answer> {
    let (mut container, removes) = Container::new(decoder, kind, line)?;
    if let Err(violation) = repeated::pair(kind, line, &mut container, &removes) {
        return Some(violation);
    }
    drop(removes);

    if kind == SpecKind::PriorityQueue {
        container.prioritize(decoder, line)?;
    }
    if container.is_certain() {
        return Some(judge(&container, line));
    }

    let mut certain = container.clone();
    certain.retain_certain(line);
    if !container.unrecorded.is_empty() {
        return match judge(&certain, line) {
            Answer::Order(_) => by_pairing(decoder, kind, line, meter),
            violation => Some(violation),
        };
    }

    let mut until = deadlines(&container, line);
    let assumed = match assume(&mut container, line, &until) {
        Err(violation) if container.repeated.is_empty() => return Some(violation),
        Err(violation) => violation,
        Ok(()) => judge(&container, line),
    };
    let mut conflict = match assumed {
        Answer::Conflict(clue) => clue.named(),
        view => return Some(view),
    };
    if let violation @ Answer::Conflict(_) = judge(&certain, line) {
        return Some(violation);
    }

    // In a long stack the search may take seconds. If few values repeat, another assumption is mostly right.
    let pairs_last =
        kind == SpecKind::Stack && line.len() > LONG && 4 * container.repeated.len() < certain.entries.len();
    if !pairs_last && let answer @ Some(_) = by_pairing(decoder, kind, line, meter) {
        return answer;
    }

    let mut repaired = Repaired::default();
    let again = if container.repeated.is_empty() { AGAIN } else { AGAIN_IF_REPEATED };
    // There are no more assumptions than pairs of a value and a moment by which it leaves.
    for _ in 0..(again / line.len()).min(line.len().saturating_mul(line.len()).saturating_mul(4)) {
        meter.spend(4 * line.op.len()).ok()?;

        // A priority queue has paired equal values itself.
        if kind != SpecKind::PriorityQueue && repaired.repair(&mut container, line, &conflict) {
            until = deadlines(&container, line);
        } else if !container.lost.is_empty()
            && let Some((place, earlier)) = blocking(&container, line, &conflict)
            && until[place] != earlier
        {
            until[place] = earlier;
        } else {
            break;
        }

        conflict = match assume(&mut container, line, &until).err().unwrap_or_else(|| judge(&container, line))
        {
            Answer::Conflict(clue) => clue.named(),
            view => return Some(view),
        };
    }

    if pairs_last && let answer @ Some(_) = by_pairing(decoder, kind, line, meter) {
        return answer;
    }
    Some(doubt(decoder.history(), line, &conflict))
}

/// Tries all pairs that can matter. `None` if that takes too much work.
fn by_pairing(decoder: &mut Decoder<'_>, kind: SpecKind, line: &Timeline, meter: &Meter) -> Option<Answer> {
    Some(match ask_for_answer("pairing", || pairing::pair(decoder, kind, line, meter))? {
        Found::Pairs(pairs) => judge(&paired(decoder, kind, line, &pairs)?, line),
        Found::Order(view) => Answer::Order(line.ops(&view)),
        Found::Stuck(last) => stuck(line, last, &[last]),
    })
}

/// A container with these insertions and their removals. The other insertions are not known to have been taken, and the
/// other removals without a recorded result found nothing.
pub(super) fn paired(
    decoder: &Decoder<'_>,
    kind: SpecKind,
    line: &Timeline,
    pairs: &[(u32, u32)],
) -> Option<Container> {
    debug_assert_ne!(kind, SpecKind::PriorityQueue, "its searches return the view itself");

    let (mut container, _) = Container::new(decoder, kind, line)?;
    let taken: FxHashMap<u32, u32> = pairs.iter().copied().collect();
    for entry in &mut container.entries {
        entry.remove = taken.get(&entry.insert).copied().unwrap_or(NONE);
    }
    container.retain_happened(line);

    let takers: FxHashSet<u32> = pairs.iter().map(|&(_, remove)| remove).collect();
    container.empty.extend(container.unrecorded.drain(..).filter(|remove| !takers.contains(remove)));
    container.empty.sort_by_rank();
    Some(container)
}

/// Of the values in conflict that are not known to have been taken, the one that was there first, and by when it is to
/// leave instead.
fn blocking(container: &Container, line: &Timeline, conflict: &[OpId]) -> Option<(usize, u32)> {
    let conflict: FxHashSet<OpId> = conflict.iter().copied().collect();
    let is_in = |item: u32| conflict.contains(&line.op[item as usize]);
    let last = (0..line.len()).filter(|&item| is_in(item) && !line.is_pending(item));
    let last = last.map(|item| line.ret[item as usize]).max()?;
    container.entries.iter().enumerate().filter(|(_, entry)| is_in(entry.insert)).find_map(
        |(place, entry)| match entry.remove {
            NONE => Some((place, last)),
            remove if line.is_pending(remove) => Some((place, line.call[remove as usize])),
            _ => None,
        },
    )
}

/// The operations that conflict if the assumption is true, with all operations on their values and all lost removals.
fn doubt(history: &History, line: &Timeline, conflict: &[OpId]) -> Answer {
    let removes =
        |op: OpId| matches!(history.function(op), Function::Dequeue | Function::Pop | Function::Poll);
    let is_lost = |op: OpId| history.outcome(op) == Outcome::Info && removes(op);
    let value = |op: OpId| history.micro(op).value;
    let about: FxHashSet<Value> = conflict.iter().filter(|&&op| !is_lost(op)).map(|&op| value(op)).collect();
    let belongs = |&op: &OpId| {
        is_lost(op) || conflict.contains(&op) || value(op) != Value::NULL && about.contains(&value(op))
    };
    Answer::Conflict(Clue::Doubt(line.op.iter().copied().filter(belongs).collect()))
}

/// Assumes which removal took which value, given by when each value must have left.
///
/// # Errors
/// The violation, if more values must have left than were taken.
pub(super) fn assume(container: &mut Container, line: &Timeline, until: &[u32]) -> Result<(), Answer> {
    if container.lost.is_empty() {
        return Ok(());
    }
    let mut leaving: Vec<(u32, usize)> = until.iter().copied().zip(0..).collect();
    leaving.retain(|&(until, _)| until != NONE);
    leaving.sort_by_rank();
    // Items are numbered in the order of their calls.
    let in_time = |&(&(until, _), &remove): &(&(u32, usize), &u32)| line.call[remove as usize] < until;
    let taken = leaving.iter().zip(&container.lost).take_while(in_time).count();
    if taken < leaving.len() {
        return Err(too_many(container, line, &leaving[..=taken]));
    }
    for entry in &mut container.entries {
        if entry.remove != NONE && line.is_pending(entry.remove) {
            entry.remove = NONE;
        }
    }
    for (&(_, place), &remove) in leaving.iter().zip(&container.lost) {
        container.entries[place].remove = remove;
    }
    Ok(())
}

/// The violation that these values must have left, each by the return of an operation, but too few removals can have taken them.
fn too_many(container: &Container, line: &Timeline, leaving: &[(u32, usize)]) -> Answer {
    let returns: FxHashSet<u32> = leaving.iter().map(|&(until, _)| until).collect();
    let shows = |item: u32| item != NONE && returns.contains(&line.ret[item as usize]);
    let witnesses = container.entries.iter().filter(|entry| shows(entry.remove));
    let inserted = leaving.iter().map(|&(_, place)| container.entries[place].insert);
    let empty = container.empty.iter().copied().filter(|&item| shows(item));
    let items = witnesses.flat_map(|entry| [entry.insert, entry.remove]).chain(inserted).chain(empty);
    let mut items: Vec<u32> = items.collect();
    let returning = items.iter().copied().filter(|&item| !line.is_pending(item));
    let last = returning.max_by_key(|&item| line.ret[item as usize]).unwrap_or(0);
    let lost = container.lost.iter().copied();
    items.extend(lost.take_while(|&remove| line.call[remove as usize] < line.ret[last as usize]));
    conflict(line, last, items)
}
