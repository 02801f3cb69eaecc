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

/// What is known about a step of the window.
#[derive(Clone, Copy)]
pub(super) struct Slot {
    /// The number of its successors that are not placed. A read of the process counts one more until it is placed.
    pub(super) successors: u32,
    /// The successor that was placed last.
    pub(super) freed_by: u32,
    /// The read that held its key when it became free.
    pub(super) held_by: u32,
    /// The next write that waits for the same key.
    next_waiting: u32,
}

/// A key of the view.
#[derive(Clone, Copy)]
pub(super) struct Hold {
    /// The read that holds it, and the version that it returned.
    pub(super) read: u32,
    pub(super) version: u32,
    first_waiting: u32,
}

const UNHELD: Hold = Hold { read: NONE, version: NONE, first_waiting: NONE };

/// Builds views, and reuses its memory from one to the next.
pub(super) struct Window<'a> {
    pub(super) timeline: &'a Timeline,
    /// Whether the reads of other processes order the writes, too.
    pub(super) is_causal: bool,
    /// The places of the process's reads, ascending.
    pub(super) reads: Vec<u32>,
    pub(super) range: Range<u32>,
    pub(super) slots: Vec<Slot>,
    pub(super) holds: Vec<Hold>,
    free: Vec<u32>,
    /// The placed steps, the last of the view first.
    pub(super) placed: Vec<u32>,
}

impl<'a> Window<'a> {
    pub(super) fn new(timeline: &'a Timeline, is_causal: bool) -> Self {
        Self {
            timeline,
            is_causal,
            reads: Vec::new(),
            range: 0..0,
            slots: Vec::new(),
            holds: vec![UNHELD; timeline.initial_versions().len()],
            free: Vec::new(),
            placed: Vec::new(),
        }
    }

    /// Whether the process with these reads has a view. There must be at least one.
    pub(super) fn has_view(&mut self, reads: impl Iterator<Item = u32>) -> bool {
        self.release_keys();
        self.reads.clear();
        self.reads.extend(reads);

        let timeline = self.timeline;
        let (mut start, mut earliest, mut end) = (self.reads[0], NONE, 0);
        for &read in &self.reads {
            let version = timeline.step(read).source;
            start = start.min(timeline.next_write(version));
            earliest = earliest.min(version);
            end = end.max(read + 1).max(if version < timeline.len() { version + 1 } else { 0 });
        }

        while !self.reorder(start..end) {
            if start <= earliest {
                return false;
            }
            start = start.saturating_sub(end - start).max(earliest);
            self.release_keys();
        }
        true
    }

    fn release_keys(&mut self) {
        for &read in &self.reads {
            self.holds[self.timeline.step(read).key as usize] = UNHELD;
        }
    }

    #[inline]
    fn slot(&mut self, place: u32) -> Option<&mut Slot> {
        self.slots.get_mut(place.wrapping_sub(self.range.start) as usize)
    }

    /// The predecessors of a step in the view, or [`NONE`].
    #[inline]
    pub(super) fn predecessors(&self, place: u32, is_own: bool) -> [u32; 2] {
        let step = self.timeline.step(place);
        [step.previous, if self.is_causal || is_own { step.cause } else { NONE }]
    }

    fn reorder(&mut self, range: Range<u32>) -> bool {
        self.range = range;
        self.count_successors();

        for at in (0..self.reads.len()).rev() {
            let read = self.reads[at];
            let step = self.timeline.step(read);
            let hold = &mut self.holds[step.key as usize];
            let slot = &mut self.slots[(read - self.range.start) as usize];
            if slot.successors > 1 {
                return false;
            }

            slot.successors = 0;
            if hold.read == NONE {
                *hold = Hold { read, version: step.source, first_waiting: NONE };
            } else if hold.version != step.source {
                slot.held_by = hold.read;
                return false;
            }

            self.place(read, true);
            self.place_free_steps();
        }
        self.placed.len() == self.range.len()
    }

    /// Counts the successors of the steps that precede a read of the process. The other steps are placed: they come last.
    fn count_successors(&mut self) {
        self.placed.clear();
        self.slots.clear();
        self.slots.resize(
            self.range.len(),
            Slot { successors: 0, freed_by: NONE, held_by: NONE, next_waiting: NONE },
        );

        for at in 0..self.reads.len() {
            let read = self.reads[at];
            self.count([read, if self.is_causal { NONE } else { self.timeline.step(read).cause }]);
        }

        for place in self.range.clone().rev() {
            if self.slots[(place - self.range.start) as usize].successors == 0 {
                self.placed.push(place);
            } else {
                self.count(self.predecessors(place, false));
            }
        }
    }

    #[inline]
    fn count(&mut self, places: [u32; 2]) {
        for place in places {
            if let Some(slot) = self.slot(place) {
                slot.successors += 1;
            }
        }
    }

    fn place_free_steps(&mut self) {
        while let Some(place) = self.free.pop() {
            let step = self.timeline.step(place);
            let hold = &mut self.holds[step.key as usize];

            if hold.version == place {
                let mut waiting = std::mem::replace(hold, UNHELD).first_waiting;
                while waiting != NONE {
                    self.free.push(waiting);
                    waiting = self.slots[(waiting - self.range.start) as usize].next_waiting;
                }
            } else if hold.read != NONE && step.kind.writes() {
                let slot = &mut self.slots[(place - self.range.start) as usize];
                slot.held_by = hold.read;
                slot.next_waiting = std::mem::replace(&mut hold.first_waiting, place);
                continue;
            }
            self.place(place, false);
        }
    }

    #[inline]
    fn place(&mut self, place: u32, is_own: bool) {
        self.placed.push(place);
        for predecessor in self.predecessors(place, is_own) {
            if let Some(slot) = self.slot(predecessor) {
                slot.successors -= 1;
                slot.freed_by = place;
                if slot.successors == 0 {
                    self.free.push(predecessor);
                }
            }
        }
    }
}
