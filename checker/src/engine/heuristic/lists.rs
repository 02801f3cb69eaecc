//! Lists that only grow. The longest read of a list shows all that it ever held, so its state is its length.

use super::beam::{Fit, World};
use super::containers::Transfer;
use super::steps::{Role, Step};
use crate::problem::number;
use crate::sort;
use rustc_hash::FxHashMap;
use std::cmp::Reverse;
use std::collections::BinaryHeap;

/// An index after all elements that were read.
const UNREAD: usize = usize::MAX;

/// For each list and element, its indices in the longest read.
type Indices = FxHashMap<(u32, u32), Vec<usize>>;

/// What a step does to its list. Elements are numbers.
#[derive(Clone, Copy)]
pub(super) enum ListStep {
    Append(u32),
    /// It finds this many elements.
    Read(usize),
    /// A read whose result is not known.
    Nothing,
}

/// Lists that begin empty, and what each step does to which of them.
#[derive(Default)]
pub(super) struct Lists {
    pub does: Vec<(u32, ListStep)>,
    /// For each list its longest read, and for each length how many reads found it.
    pub longest: Vec<Vec<u32>>,
    pub reads: Vec<Vec<u64>>,
    /// Whether there are two reads of a list of which neither begins with the other.
    pub is_forked: bool,
    /// Whether the local search gets them, as [queues](Self::queues). Otherwise the beam search gets them.
    pub as_queues: bool,
}

impl Lists {
    /// `false` shows that no legal order respects the predecessors: the appends cannot share out the elements that were read. O(n log n).
    pub(super) fn has_places(&self, steps: &[Step]) -> bool {
        let mut indices: Indices = FxHashMap::default();
        for (list, longest) in (0..).zip(&self.longest) {
            longest
                .iter()
                .enumerate()
                .for_each(|(at, &element)| indices.entry((list, element)).or_default().push(at));
        }
        let Some(places) = self.places(steps, &indices) else { return false };
        let mut appends: FxHashMap<(u32, u32), Vec<(usize, usize)>> = FxHashMap::default();
        for (&(list, does), place) in self.does.iter().zip(places) {
            if let ListStep::Append(element) = does {
                appends.entry((list, element)).or_default().push(place);
            }
        }
        indices
            .iter()
            .all(|(element, indices)| appends.get(element).is_some_and(|appends| share_out(indices, appends)))
    }

    /// For each append the least and the greatest index that it can get, by what its process reads and appends before and after it. `None` if a
    /// process contradicts itself.
    fn places(&self, steps: &[Step], indices: &Indices) -> Option<Vec<(usize, usize)>> {
        let of = |list: u32, element: u32| indices.get(&(list, element)).map_or(&[][..], Vec::as_slice);
        // For each step the first one of its process, and for each process and list a bound of the length.
        let (mut process, mut bounds) = (Vec::<usize>::new(), FxHashMap::default());
        let mut places = vec![(0, UNREAD); steps.len()];
        for (own, (step, &(list, does))) in steps.iter().zip(&self.does).enumerate() {
            process.push(step.after.map_or(own, |before| process[before as usize]));
            let least = bounds.entry((process[own], list)).or_insert(0);
            let (before, behind) = match does {
                ListStep::Read(length) => (length >= *least).then_some((length, length))?,
                ListStep::Append(element) => {
                    let indices = of(list, element);
                    let at = indices.get(indices.partition_point(|&at| at < *least)).map_or(UNREAD, |&at| at);
                    (at, at.saturating_add(1))
                }
                ListStep::Nothing => (*least, *least),
            };
            places[own].0 = before;
            if step.role != Role::Optional {
                *least = behind;
            }
        }
        bounds.clear();
        for (own, &(list, does)) in
            self.does.iter().enumerate().rev().filter(|&(own, _)| steps[own].role != Role::Optional)
        {
            let most = bounds.entry((process[own], list)).or_insert(UNREAD);
            match does {
                ListStep::Read(length) => *most = length,
                ListStep::Append(element) if *most != UNREAD => {
                    let indices = of(list, element);
                    *most = *indices[..indices.partition_point(|&at| at < *most)].last()?;
                }
                _ => {}
            }
            places[own].1 = *most;
        }
        Some(places)
    }

    /// Restates the problem with queues. An append enqueues its element, and a read enqueues a mark for the length that it found.
    /// Extra steps at the end of time dequeue all that was read, in its order. An optional append always happens, after all reads
    /// if necessary.
    pub(super) fn queues(&self, steps: &[Step]) -> (Vec<Step>, Vec<(u32, Transfer)>) {
        let mark = |length: usize| u32::MAX - number(length);
        let certain = |step: &Step| Step { role: Role::Changes, ..*step };
        let mut steps: Vec<Step> = steps.iter().map(certain).collect();
        let put = |&(list, does): &(u32, ListStep)| match does {
            ListStep::Append(element) => (list, Transfer::Put(element)),
            ListStep::Read(length) => (list, Transfer::Put(mark(length))),
            ListStep::Nothing => (u32::MAX, Transfer::FindEmpty),
        };
        let mut does: Vec<_> = self.does.iter().map(put).collect();
        for (list, (longest, reads)) in (0..).zip(self.longest.iter().zip(&self.reads)) {
            for (length, &reads) in reads.iter().enumerate() {
                let values = (0..reads).map(|_| mark(length)).chain(longest.get(length).copied());
                does.extend(values.map(|value| (list, Transfer::Take(value))));
            }
        }
        let times = (steps.len()..does.len()).map(|step| i64::MAX - (does.len() - step) as i64);
        steps.extend(times.map(|time| Step::new(Role::Changes, None, time, time)));
        (steps, does)
    }
}

/// Whether each index can get an append of its own, and each append that must be read gets an index. The earliest deadline goes first.
fn share_out(indices: &[usize], appends: &[(usize, usize)]) -> bool {
    let mut appends = sort::sorted(appends.iter().copied(), |place| place.0).into_iter().peekable();
    let mut deadlines = BinaryHeap::new();
    let is_served = |&index: &usize| {
        deadlines.extend(
            std::iter::from_fn(|| appends.next_if(|place| place.0 <= index)).map(|place| Reverse(place.1)),
        );
        deadlines.pop().is_some_and(|deadline| deadline.0 >= index)
    };
    indices.iter().all(is_served) && deadlines.iter().all(|deadline| deadline.0 == UNREAD)
}

/// A state has two words for each list: its length, and how many reads have found this length.
impl World for Lists {
    fn initial(&self) -> Vec<u64> {
        vec![0; 2 * self.longest.len()]
    }

    fn action(&self, step: u32) -> u64 {
        step.into()
    }

    fn fit(&self, step: u32, state: &[u64]) -> Fit {
        let (list, does) = (self.does[step as usize].0 as usize, self.does[step as usize].1);
        let length = state[2 * list] as usize;
        let fits = match does {
            // A length never comes back, so all its reads must be done.
            ListStep::Append(element) => {
                self.reads[list].get(length).is_none_or(|&reads| reads == state[2 * list + 1])
                    && self.longest[list].get(length).is_none_or(|&next| next == element)
            }
            ListStep::Read(found) => found == length && !self.is_forked,
            ListStep::Nothing => true,
        };
        if fits { Fit::Yes } else { Fit::No }
    }

    fn apply(&self, step: u32, state: &mut Vec<u64>) -> bool {
        let (fits, at) = (self.fit(step, state) == Fit::Yes, 2 * self.does[step as usize].0 as usize);
        match self.does[step as usize].1 {
            ListStep::Append(_) => (state[at], state[at + 1]) = (state[at] + 1, 0),
            ListStep::Read(_) => state[at + 1] += 1,
            ListStep::Nothing => {}
        }
        fits
    }
}
