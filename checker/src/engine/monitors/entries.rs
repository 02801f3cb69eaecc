//! What queues, stacks and priority queues have in common: insertions, each taken by at most one removal.

use super::timeline::{NONE, Timeline};
use super::{core, stuck};
use crate::engine::total_order::answer::{Answer, Clue};
use crate::evidence::{ENUMERABLE, OneStep, Refutation};
use crate::history::{Function, Value};
use crate::spec::{Decoder, Object, PriorityQueue, PriorityQueueOp, RecordedSpec, SpecKind, object_of};
use rustc_hash::FxHashSet;
use tribunal_base::sort::Sort;

/// A value: its insertion and, if it came out, its removal. Both are items.
#[derive(Clone, Copy, Debug)]
pub(super) struct Entry {
    pub insert: u32,
    /// [`NONE`] if it stayed in.
    pub remove: u32,
    /// In a priority queue, the number of different values that are greater. Otherwise 0.
    pub priority: u32,
}

impl Entry {
    pub(super) fn new(insert: u32, remove: u32) -> Self {
        Self { insert, remove, priority: 0 }
    }
}

/// The operations of a container. Pending insertions of values that did not come out are left out. They need not have happened,
/// and without them no other operation loses an order in which it fits. (A pending insertion whose value was inserted again may
/// lose its removal to the other insertion, and stay.)
#[derive(Clone, Debug)]
pub(super) struct Container {
    pub kind: SpecKind,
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
        let entries = inserts.iter().map(|&(_, insert)| Entry::new(insert, NONE)).collect();
        let values = inserts.iter().map(|&(value, _)| value).collect();
        Some((
            Self { kind, entries, values, repeated: FxHashSet::default(), empty, lost, unrecorded },
            removes,
        ))
    }

    /// Sets the priorities of a priority queue. `None` if two different values are equal in the order.
    pub(super) fn prioritize(&mut self, decoder: &mut Decoder<'_>, line: &Timeline) -> Option<()> {
        let ints: Option<Vec<(i64, u32)>> =
            self.values.iter().zip(0..).map(|(value, entry)| Some((value.as_small_int()?, entry))).collect();
        if let Some(mut ints) = ints {
            ints.sort_by_rank();
            self.set_priorities(&ints);
            return Some(());
        }

        let mut sorted = Vec::with_capacity(self.entries.len());
        for (entry, of) in (0_u32..).zip(&self.entries) {
            match PriorityQueue::decode(decoder, line.op[of.insert as usize]).ok()? {
                (PriorityQueueOp::Insert(value), _) => sorted.push((value, entry)),
                (PriorityQueueOp::Poll, _) => return None,
            }
        }
        sorted.sort_unstable_by(|a, b| a.0.cmp(&b.0));
        self.set_priorities(&sorted);

        sorted
            .is_sorted_by(|a, b| a.0 < b.0 || self.values[a.1 as usize] == self.values[b.1 as usize])
            .then_some(())
    }

    /// Takes the entries with their values, in ascending order.
    fn set_priorities<T: Ord>(&mut self, ascending: &[(T, u32)]) {
        for (priority, equal) in (0..).zip(ascending.chunk_by(|a, b| a.0 == b.0).rev()) {
            for &(_, entry) in equal {
                self.entries[entry as usize].priority = priority;
            }
        }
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
        let Entry { insert, remove, .. } = self.entries[entry];
        let until = if remove == NONE { line.end } else { line.call[remove as usize] };
        (line.ret[insert as usize], until)
    }

    /// All operations on these entries.
    pub(super) fn items(&self, entries: impl IntoIterator<Item = u32>) -> Vec<u32> {
        let entries = entries.into_iter().map(|entry| self.entries[entry as usize]);
        entries.flat_map(|entry| [entry.insert, entry.remove]).filter(|&item| item != NONE).collect()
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
