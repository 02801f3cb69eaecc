//! One process's view where reads-from is known: causal (CM) and fifo, without cas.
//!
//! Problem: the view holds all writes and the process's reads. It must extend program order (fifo) or the causal order (causal),
//! and each read must return its source.
//!
//! Algorithm: the view is built backwards, with every write as late as possible. A step is *free* when all its successors are
//! placed. A placed read *holds* its key until its source is placed, and other writes to the key wait until then. Free steps are
//! placed at once. The next read of the process is placed only when nothing else can be.
//!
//! ```text
//! q   W(x)3 ── W(y)2
//! p   R(x)1 ── R(y)2 ── R(x)1     the last read holds x. R(y)2 frees W(x)3, which waits until W(x)1 is placed
//! ```
//!
//! Only a *window* of the timeline is reordered. It ends with the process's last read. It begins early enough that every source
//! before it is the last write to its key there. If the window fails, it is widened until it has all sources.
//!
//! Correct: a free write to a key that is not held can be moved to the end of any order of the remaining steps, and so can a free
//! source. The reads have only one order. So the construction fails only if there is no view.
//!
//! Complexity: linear in the window, which spans the life of the process and the staleness of its reads.

use crate::problem::reads_from::{NONE, Timeline};
use std::ops::Range;
use tribunal_base::threads;

/// What the views of all processes need of a step. Each of them passes over the steps, so this is as small as it can be.
#[derive(Clone, Copy)]
pub(super) struct Link {
    /// Their places, or [`NONE`].
    predecessors: [u32; 2],
    /// The key that it writes. Reads have a key that is never held.
    key: u32,
}

/// The links of a timeline, in the causal order or in program order.
pub(super) fn links(timeline: &Timeline, is_causal: bool) -> Vec<Link> {
    let no_key = timeline.initial_versions().len() as u32;

    threads::tabulate(timeline.steps.len(), |place| {
        let step = &timeline.steps[place];
        Link {
            predecessors: [step.previous, if is_causal { step.cause } else { NONE }],
            key: if step.kind.writes() { step.key } else { no_key },
        }
    })
}

/// The position of a step in its window. All steps outside share the one after the last, so that the loops need no branch for them.
#[derive(Clone, Copy)]
struct Offset(usize);

impl Offset {
    #[inline]
    fn of(place: u32, range: &Range<u32>) -> Self {
        Self(place.wrapping_sub(range.start).min(range.end - range.start) as usize)
    }
}

/// What is known about a step of the window.
#[derive(Clone, Copy, Default)]
pub(super) struct Slot {
    /// The number of its successors that are not placed. A read of the process counts one more until it is placed.
    successors: u32,
    /// The successor that was placed last.
    pub(super) freed_by: u32,
}

/// A step that became free while a read held its key.
#[derive(Clone, Copy)]
pub(super) struct Wait {
    pub(super) place: u32,
    pub(super) held_by: u32,
    /// The wait before it for the same read.
    previous: Option<WaitId>,
}

#[derive(Clone, Copy)]
struct WaitId(u32);

/// A read that is placed, and whose source is not.
#[derive(Clone, Copy)]
struct Hold {
    read: u32,
    version: u32,
    last_wait: Option<WaitId>,
}

/// Builds views, and reuses its memory from one to the next.
pub(super) struct Window<'a> {
    pub(super) timeline: &'a Timeline,
    links: &'a [Link],
    /// Whether the reads of other processes order the writes, too.
    pub(super) is_causal: bool,
    /// The places of the process's reads, ascending.
    pub(super) reads: Vec<u32>,
    pub(super) range: Range<u32>,
    slots: Vec<Slot>,
    /// By key.
    holds: Vec<Option<Hold>>,
    pub(super) waits: Vec<Wait>,
    /// The placed steps, the last of the view first. The free ones follow, and then room for all others and one more.
    queue: Vec<u32>,
    free: Range<usize>,
}

impl<'a> Window<'a> {
    pub(super) fn new(timeline: &'a Timeline, links: &'a [Link], is_causal: bool) -> Self {
        Self {
            timeline,
            links,
            is_causal,
            reads: Vec::new(),
            range: 0..0,
            slots: Vec::new(),
            holds: vec![None; timeline.initial_versions().len() + 1],
            waits: Vec::new(),
            queue: Vec::new(),
            free: 0..0,
        }
    }

    /// Whether the process with these reads has a view.
    pub(super) fn has_view(&mut self, reads: impl Iterator<Item = u32>) -> bool {
        self.reads.clear();
        self.reads.extend(reads);
        assert!(!self.reads.is_empty() && self.reads.is_sorted(), "a timeline extends program order");

        let timeline = self.timeline;
        let (mut start, mut earliest, mut end) = (self.reads[0], NONE, 0);
        for &read in &self.reads {
            let version = timeline.step(read).source;
            start = start.min(timeline.next_write(version));
            earliest = earliest.min(version);
            end = end.max(read + 1).max(if version < timeline.len() { version + 1 } else { 0 });
        }

        loop {
            let is_ordered = self.reorder(start..end);
            for &read in &self.reads {
                self.holds[timeline.step(read).key as usize] = None;
            }

            if is_ordered || start <= earliest {
                return is_ordered;
            }
            start = start.saturating_sub(end - start).max(earliest);
        }
    }

    /// The placed steps, the last of the view first.
    pub(super) fn placed(&self) -> &[u32] {
        &self.queue[..self.free.start]
    }

    pub(super) fn slot(&self, place: u32) -> Slot {
        self.slots[Offset::of(place, &self.range).0]
    }

    /// The predecessors of a step in the view, or [`NONE`].
    pub(super) fn predecessors(&self, place: u32, is_own: bool) -> [u32; 2] {
        let step = self.timeline.step(place);
        if is_own { [step.previous, step.cause] } else { self.links[place as usize].predecessors }
    }

    fn reorder(&mut self, range: Range<u32>) -> bool {
        self.queue.resize(self.queue.len().max(range.len() + 1), NONE);
        self.range = range;
        self.waits.clear();
        self.count_successors();

        for at in (0..self.reads.len()).rev() {
            if !self.place_read(self.reads[at]) {
                return false;
            }
            while let Some((write, hold)) = self.place_until_held() {
                self.meet_hold(write, hold);
            }
        }
        self.free.start == self.range.len()
    }

    /// Counts the successors of the steps that precede a read of the process. The other steps are placed: they come last.
    fn count_successors(&mut self) {
        let range = &self.range.clone();
        self.slots.clear();
        self.slots.resize(range.len() + 1, Slot::default());
        let (slots, queue) = (&mut self.slots[..], &mut self.queue[..]);

        // The steps outside never become free.
        slots[range.len()].successors = 1;
        for &read in &self.reads {
            slots[Offset::of(read, range).0].successors += 1;
            slots[Offset::of(self.timeline.step(read).cause, range).0].successors +=
                u32::from(!self.is_causal);
        }

        let mut placed = 0;
        for (place, link) in range.clone().zip(&self.links[range.start as usize..range.end as usize]).rev() {
            if slots[Offset::of(place, range).0].successors == 0 {
                queue[placed] = place;
                placed += 1;
                continue;
            }
            for predecessor in link.predecessors {
                slots[Offset::of(predecessor, range).0].successors += 1;
            }
        }
        self.free = placed..placed;
    }

    /// Places the next read of the process, if it is free and its key is not held for another version.
    fn place_read(&mut self, read: u32) -> bool {
        assert!(self.free.is_empty(), "a read is placed only when nothing else can be");
        if self.slot(read).successors > 1 {
            return false;
        }

        let step = self.timeline.step(read);
        let hold =
            self.holds[step.key as usize].get_or_insert(Hold { read, version: step.source, last_wait: None });
        if hold.version != step.source {
            self.waits.push(Wait { place: read, held_by: hold.read, previous: None });
            return false;
        }

        self.set_free(read);
        if !self.is_causal {
            self.free.end =
                release(step.cause, read, &self.range, &mut self.slots, &mut self.queue, self.free.end);
        }
        true
    }

    /// Places free steps. It stops before a write whose key is held.
    fn place_until_held(&mut self) -> Option<(u32, Hold)> {
        let (range, mut free) = (&self.range.clone(), self.free.clone());
        let (slots, queue, holds) = (&mut self.slots[..], &mut self.queue[..], &self.holds[..]);

        while !free.is_empty() {
            let place = queue[free.start];
            let link = self.links[place as usize];
            if let Some(hold) = holds[link.key as usize] {
                self.free = free;
                return Some((place, hold));
            }

            free.start += 1;
            for predecessor in link.predecessors {
                free.end = release(predecessor, place, range, slots, queue, free.end);
            }
        }

        self.free = free;
        None
    }

    /// The first free step ends the hold if it is the read's source. Otherwise it waits for that.
    fn meet_hold(&mut self, write: u32, hold: Hold) {
        let key = self.links[write as usize].key as usize;

        if hold.version == write {
            self.holds[key] = None;
            let mut next = hold.last_wait;
            while let Some(wait) = next.map(|id| self.waits[id.0 as usize]) {
                self.set_free(wait.place);
                next = wait.previous;
            }
        } else {
            self.holds[key] = Some(Hold { last_wait: Some(WaitId(self.waits.len() as u32)), ..hold });
            self.waits.push(Wait { place: write, held_by: hold.read, previous: hold.last_wait });
            self.free.end -= 1;
            self.queue.swap(self.free.start, self.free.end);
        }
    }

    fn set_free(&mut self, place: u32) {
        self.queue[self.free.end] = place;
        self.free.end += 1;
    }
}

/// Notes that a successor of a step is placed, and returns the new end of the queue. Whether the step becomes free cannot be
/// predicted, so it is written there in any case.
#[inline]
fn release(
    place: u32,
    successor: u32,
    range: &Range<u32>,
    slots: &mut [Slot],
    queue: &mut [u32],
    end: usize,
) -> usize {
    let slot = &mut slots[Offset::of(place, range).0];
    slot.successors -= 1;
    slot.freed_by = successor;

    queue[end] = place;
    end + usize::from(slot.successors == 0)
}
