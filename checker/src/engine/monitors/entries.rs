//! What queues, stacks and priority queues have in common: insertions, each taken by at most one removal.

use super::timeline::{NONE, Timeline};
use super::{core, stuck};
use crate::engine::total_order::answer::{Answer, Clue};
use crate::evidence::{ENUMERABLE, OneStep, Refutation};
use crate::history::{Function, Value};
use crate::spec::{Decoder, Object, SpecKind, object_of};
use rustc_hash::FxHashSet;
use tribunal_base::sort::Sort;

/// A value: its insertion and, if it came out, its removal. Both are items.
#[derive(Clone, Copy, Debug)]
pub(super) struct Entry {
    pub insert: u32,
    /// [`NONE`] if it stayed in.
    pub remove: u32,
}

/// The operations of a container. Pending insertions of values that did not come out are left out. They need not have happened,
/// and without them no other operation loses an order in which it fits. (A pending insertion whose value was inserted again may
/// lose its removal to the other insertion, and stay.)
#[derive(Clone, Debug)]
pub(super) struct Container {
    /// In the order of the insertions' calls.
    pub entries: Vec<Entry>,
    /// The value of each entry.
    pub values: Vec<Value>,
    /// The values that were inserted more than once. Their pairing is [`assumed`].
    pub repeated: FxHashSet<Value>,
    /// The removals that found nothing.
    pub empty: Vec<u32>,
    /// The removals that may have happened, and whose value is not known. It is [`assumed`](super::assumed).
    pub lost: Vec<u32>,
    /// The removals that happened, and whose result was not recorded.
    pub unrecorded: Vec<u32>,
}

/// The violation that a value came out that never went in.
pub(super) fn thin_air(line: &Timeline, remove: u32) -> Answer {
    let read = line.op[remove as usize];
    Answer::Conflict(Clue::Core(Refutation::OneStep { kind: OneStep::ThinAir, read, with: Vec::new() }))
}

impl Container {
    /// The insertions, and the removals of values, which are still to be paired.
    ///
    /// `None` where the container does not start empty, or operations do not fit.
    pub(super) fn new(
        decoder: &Decoder<'_>,
        kind: SpecKind,
        line: &Timeline,
    ) -> Option<(Self, Vec<(Value, u32)>)> {
        let history = decoder.history();
        let object = line.op.first().and_then(|&op| object_of(history, kind, op));
        if object.unwrap_or(Object::Whole).initial(history) != Value::NULL {
            return None;
        }
        let (mut inserts, mut removes) = (Vec::new(), Vec::new());
        let (mut empty, mut lost, mut unrecorded) = (Vec::new(), Vec::new(), Vec::new());
        for (item, &op) in (0_u32..).zip(&line.op) {
            match history.function(op) {
                Function::Enqueue | Function::Push | Function::Insert => {
                    inserts.push((decoder.item(op).ok()?, item));
                }
                Function::Dequeue | Function::Pop | Function::Poll => match decoder.taken(op) {
                    Some(Some(value)) => removes.push((value, item)),
                    Some(None) => empty.push(item),
                    None if line.is_pending(item) => lost.push(item),
                    None => unrecorded.push(item),
                },
                _ => return None,
            }
        }
        let entries = inserts.iter().map(|&(_, insert)| Entry { insert, remove: NONE }).collect();
        let values = inserts.iter().map(|&(value, _)| value).collect();
        Some((Self { entries, values, repeated: FxHashSet::default(), empty, lost, unrecorded }, removes))
    }

    /// Leaves out pending insertions of values that did not come out.
    pub(super) fn retain_happened(&mut self, line: &Timeline) {
        self.retain(|entry, _| entry.remove != NONE || !line.is_pending(entry.insert));
    }

    fn retain(&mut self, stays: impl Fn(&Entry, Value) -> bool) {
        let mut kept = 0;
        for place in 0..self.entries.len() {
            let (entry, value) = (self.entries[place], self.values[place]);
            if stays(&entry, value) {
                (self.entries[kept], self.values[kept]) = (entry, value);
                kept += 1;
            }
        }
        self.entries.truncate(kept);
        self.values.truncate(kept);
    }

    /// Whether the insertion and the removal of every value are known.
    pub(super) fn is_certain(&self) -> bool {
        self.lost.is_empty() && self.unrecorded.is_empty() && self.repeated.is_empty()
    }

    /// Leaves out the values about which something is assumed.
    pub(super) fn retain_certain(&mut self, line: &Timeline) {
        let nothing_lost = self.lost.is_empty() && self.unrecorded.is_empty();
        let repeated = std::mem::take(&mut self.repeated);
        self.retain(|entry, value| {
            let is_taken = entry.remove != NONE && !line.is_pending(entry.remove);
            (nothing_lost || is_taken) && !repeated.contains(&value)
        });
    }

    /// The cells in which the value is certainly inside: after its insertion's return, before its removal's call. Cell `i` is the
    /// time between the events of rank `i` and `i + 1`.
    #[inline]
    pub(super) fn inside(&self, entry: usize, line: &Timeline) -> (u32, u32) {
        let Entry { insert, remove } = self.entries[entry];
        let until = if remove == NONE { line.end } else { line.call[remove as usize] };
        (line.ret[insert as usize], until)
    }

    /// For each removal that found nothing, the first cell in which nothing is certainly inside, ascending. The error is a
    /// removal without such a cell.
    pub(super) fn empty_cells(&self, line: &Timeline) -> Result<Vec<(u32, u32)>, u32> {
        if self.empty.is_empty() {
            return Ok(Vec::new());
        }
        let mut inside = vec![0_i32; line.end as usize + 2];
        for entry in 0..self.entries.len() {
            let (begin, end) = self.inside(entry, line);
            if begin < end {
                inside[begin as usize] += 1;
                inside[end as usize] -= 1;
            }
        }
        for cell in 1..inside.len() {
            inside[cell] += inside[cell - 1];
        }
        let mut next = vec![NONE; inside.len() + 1];
        for cell in (0..inside.len()).rev() {
            next[cell] = if inside[cell] == 0 { cell as u32 } else { next[cell + 1] };
        }
        let cell = |&item: &u32| {
            let cell = next[line.call[item as usize] as usize];
            if cell < line.ret[item as usize] { Ok((cell, item)) } else { Err(item) }
        };
        let mut cells = self.empty.iter().map(cell).collect::<Result<Vec<_>, u32>>()?;
        cells.sort_by_rank();
        Ok(cells)
    }

    /// All operations on these entries.
    pub(super) fn items(&self, entries: impl IntoIterator<Item = u32>) -> Vec<u32> {
        let entries = entries.into_iter().map(|entry| self.entries[entry as usize]);
        entries.flat_map(|entry| [entry.insert, entry.remove]).filter(|&item| item != NONE).collect()
    }

    /// The violation that `item` found something missing (or took less than it could), although one of `among` was inside in each
    /// cell from `from` to its return. `own` is its value's entry, if it took one.
    pub(super) fn covered(
        &self,
        line: &Timeline,
        item: u32,
        own: Option<u32>,
        from: u32,
        among: &[u32],
    ) -> Answer {
        let mut items = if own.is_some() { self.items(own) } else { vec![item] };
        let mut cell = from;
        while cell < line.ret[item as usize] && items.len() <= ENUMERABLE {
            let reaching = among.iter().filter_map(|&entry| {
                let (begin, end) = self.inside(entry as usize, line);
                (begin <= cell && cell < end).then_some((end, entry))
            });
            let Some((end, entry)) = reaching.max() else { break };
            items.extend(self.items([entry]));
            cell = end;
        }
        conflict(line, item, items)
    }
}

/// The violation that these items show: all operations on their values, so that nothing that was left out could repair it.
pub(super) fn conflict(line: &Timeline, last: u32, items: Vec<u32>) -> Answer {
    if items.len() <= ENUMERABLE {
        Answer::Conflict(Clue::Core(core(line, items)))
    } else {
        stuck(line, last, &items)
    }
}
