//! Orders the writes of a timeline so that every read returns the last write to its key in its past.
//!
//! Problem: if a read of w has another write w' to its key in its past, w' must be arbitrated before w. Do these edges have a
//! cycle, together with the order of the timeline's graph?
//!
//! Algorithm: nearly all such edges agree with the timeline, and need not be known. An edge that points backwards needs a *stale*
//! read, which comes after the next write to its key. So we search the past of each stale read back to that write, on all threads.
//! Then the steps are placed in the order of the timeline, each after the unplaced steps that must precede it. A write that is
//! moved ahead of another write to its key needs a second search, back to that write.
//!
//! ```text
//! timeline   W(x)1   W(x)2   R(x)2 ── R(x)1     the last read is stale, and has W(x)2 in its past: W(x)2 is placed first
//! ```
//!
//! Correct: this is a topological sort by depth-first search. It omits edges from placed writes, which are already satisfied, and
//! edges from writes behind another write to the key, which follow by transitivity.
//!
//! Complexity: linear, plus the steps between each stale read and the write that it missed. Processes cost nothing.

use super::ancestors::Ancestors;
use crate::limits::{Meter, Stop};
use crate::problem::reads_from::{NONE, Timeline};
use crate::{sort, sync};
use std::ops::Range;

/// The versions that one thread takes at a time.
const BLOCK: u32 = 1 << 13;

/// `from` comes before the version `to`, because it is in the past of `seen_by`: a reader of `to`, or `to` itself. That is
/// [`NONE`] if their recorded versions order them.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Edge {
    pub(crate) from: u32,
    pub(crate) to: u32,
    pub(crate) seen_by: u32,
}

/// Pairs of places, each first one in the past of the second, that no arbitration allows together. A pair of one place names
/// a write whose version counts.
pub(crate) type Conflict = Vec<(u32, u32)>;

/// Which writes one arbitration orders.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Extent {
    AllKeys,
    EachKey,
}

pub(crate) struct Arbiter<'a> {
    timeline: &'a Timeline,
    /// The edges that point backwards, by their targets. Those to initial values come last.
    backward: Vec<Edge>,
    meter: &'a Meter,
}

impl<'a> Arbiter<'a> {
    /// Searches the pasts of the stale reads.
    ///
    /// # Errors
    /// The limit that was reached. Each visited step is a unit of work.
    pub(crate) fn new(timeline: &'a Timeline, meter: &'a Meter) -> Result<Self, Stop> {
        let end = timeline.initial_versions().end;
        let block = |ancestors: &mut Ancestors<'_>, number: usize| {
            let start = number as u32 * BLOCK;
            backward_edges(timeline, start..end.min(start + BLOCK), ancestors, meter)
        };

        let blocks = sync::try_map_with(end.div_ceil(BLOCK) as usize, || Ancestors::new(timeline), block)?;
        Ok(Self { timeline, backward: blocks.concat(), meter })
    }

    /// A read of a version that a write between the two has overwritten.
    ///
    /// # Errors
    /// The limit that was reached.
    pub(crate) fn overwritten(&self) -> Result<Option<Conflict>, Stop> {
        let mut ancestors = Ancestors::new(self.timeline);
        for &Edge { from, to, seen_by } in &self.backward {
            if to >= self.timeline.len() {
                return Ok(Some(vec![(from, seen_by)]));
            }
            if ancestors.precedes(to, from) {
                return Ok(Some(vec![(to, from), (from, seen_by)]));
            }
            self.meter.spend(std::mem::take(&mut ancestors.work))?;
        }
        Ok(None)
    }

    /// The places of the writes in the order of an arbitration, or up to `most` conflicts.
    ///
    /// # Errors
    /// The limit that was reached.
    pub(crate) fn order(&self, extent: Extent, most: usize) -> Result<Result<Vec<u32>, Vec<Conflict>>, Stop> {
        let timeline = self.timeline;
        let (mut backward, initial) =
            self.backward.split_at(self.backward.partition_point(|edge| edge.to < timeline.len()));
        let mut sorting = Sorting {
            timeline,
            extent,
            backward,
            states: vec![State::New; timeline.steps.len()],
            unplaced: timeline.initial_versions().map(|version| timeline.next_write(version)).collect(),
            path: Vec::new(),
            edges: Vec::new(),
            ancestors: Ancestors::new(timeline),
            writes: Vec::with_capacity(timeline.steps.len()),
            conflicts: initial.iter().map(|edge| vec![(edge.from, edge.seen_by)]).collect(),
        };

        for (goal, step) in (0..).zip(&timeline.steps) {
            let moved = backward.iter().take_while(|edge| edge.to == goal).count();
            backward = &backward[moved..];
            if sorting.states[goal as usize] == State::Placed {
                continue;
            }

            let is_early_cas = step.source < timeline.len() && step.source > goal && step.kind.writes();
            let is_early_version = timeline.older_versions(goal).iter().any(|&older| older > goal);
            if moved == 0 && !is_early_cas && !is_early_version {
                sorting.place(goal);
            } else if sorting.conflicts.len() < most {
                sorting.pull(goal, most, self.meter)?;
            }
        }
        Ok(if sorting.conflicts.is_empty() { Ok(sorting.writes) } else { Err(sorting.conflicts) })
    }
}

fn backward_edges(
    timeline: &Timeline,
    versions: Range<u32>,
    ancestors: &mut Ancestors<'_>,
    meter: &Meter,
) -> Result<Vec<Edge>, Stop> {
    let is_stale = |&version: &u32| timeline.readers(version).any(|read| read > timeline.next_write(version));
    let versions = sort::sorted(versions.filter(is_stale), |version| timeline.key(version));

    // A past without later writes to a key need not be searched again for its next version.
    let mut searched = None;
    let mut edges = Vec::new();
    for version in versions {
        let (key, known) = (timeline.key(version), edges.len());
        if searched != Some(key) || version >= timeline.len() {
            ancestors.reset();
        }

        let floor = timeline.next_write(version);
        edges_to(version, timeline.readers(version), (key, floor), ancestors, &mut edges);
        searched = (edges.len() == known).then_some(key);
        if ancestors.work > BLOCK as usize {
            meter.spend(std::mem::take(&mut ancestors.work))?;
        }
    }

    meter.spend(std::mem::take(&mut ancestors.work))?;
    sort::by_key(&mut edges, |edge| edge.to);
    Ok(edges)
}

/// Adds an edge from each write to the key that is in the past of an observer, back to `floor`.
fn edges_to(
    to: u32,
    observers: impl Iterator<Item = u32>,
    (key, floor): (u32, u32),
    ancestors: &mut Ancestors<'_>,
    edges: &mut Vec<Edge>,
) {
    for seen_by in observers.filter(|&observer| observer > floor) {
        ancestors.search(seen_by, floor, |from, step| {
            let is_write = step.key == key && step.kind.writes();
            if is_write && from != to {
                edges.push(Edge { from, to, seen_by });
            }
            !is_write
        });
    }
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum State {
    New,
    Waiting,
    /// Waiting, and part of a conflict that was reported.
    Reported,
    Placed,
}

/// A step that waits for others.
struct Waiting {
    place: u32,
    /// Where its edges begin.
    first: usize,
    /// The edge that it follows now. It goes down to `first`.
    current: usize,
}

struct Sorting<'a> {
    timeline: &'a Timeline,
    extent: Extent,
    backward: &'a [Edge],
    states: Vec<State>,
    /// By key: a write before which all are placed.
    unplaced: Vec<u32>,
    /// Each waits for the next.
    path: Vec<Waiting>,
    edges: Vec<Edge>,
    ancestors: Ancestors<'a>,
    writes: Vec<u32>,
    conflicts: Vec<Conflict>,
}

impl Sorting<'_> {
    #[inline]
    fn place(&mut self, place: u32) {
        self.states[place as usize] = State::Placed;
        if self.timeline.step(place).kind.writes() {
            self.writes.push(place);
        }
    }

    /// Places a step after all that must precede it. An edge that closes a cycle is reported and skipped.
    fn pull(&mut self, goal: u32, most: usize, meter: &Meter) -> Result<(), Stop> {
        self.wait(goal);
        while let Some(waiting) = self.path.last_mut().filter(|_| self.conflicts.len() < most) {
            if waiting.current == waiting.first {
                let place = waiting.place;
                self.edges.truncate(waiting.first);
                self.path.pop();
                self.place(place);
                continue;
            }

            waiting.current -= 1;
            let from = self.edges[waiting.current].from;
            match self.states[from as usize] {
                State::New => self.wait(from),
                State::Waiting => self.report_cycle(from),
                State::Reported | State::Placed => {}
            }
            if self.ancestors.work > BLOCK as usize {
                meter.spend(std::mem::take(&mut self.ancestors.work))?;
            }
        }
        Ok(())
    }

    /// Puts a step on the path, with its incoming edges.
    fn wait(&mut self, to: u32) {
        let (timeline, first) = (self.timeline, self.edges.len());
        let step = timeline.step(to);

        if step.kind.writes() {
            let floor = &mut self.unplaced[step.key as usize];
            while self.states[*floor as usize] == State::Placed {
                *floor = timeline.next_write(*floor);
            }

            if *floor == to {
                let known = &self.backward[self.backward.partition_point(|edge| edge.to < to)..];
                self.edges.extend(known.iter().take_while(|edge| edge.to == to));
            } else {
                let observers =
                    (self.extent == Extent::EachKey).then_some(to).into_iter().chain(timeline.readers(to));
                self.ancestors.reset();
                edges_to(to, observers, (step.key, *floor), &mut self.ancestors, &mut self.edges);
            }
        }

        let previous = if self.extent == Extent::AllKeys { step.previous } else { NONE };
        let direct = [previous, step.source].into_iter().filter(|&from| from < timeline.len());
        self.edges.extend(direct.map(|from| Edge { from, to, seen_by: to }));
        self.edges.extend(timeline.older_versions(to).iter().map(|&from| Edge { from, to, seen_by: NONE }));

        self.states[to as usize] = State::Waiting;
        self.path.push(Waiting { place: to, first, current: self.edges.len() });
    }

    /// Reports the cycle from the end of the path back to `start`.
    fn report_cycle(&mut self, start: u32) {
        let mut conflict = Conflict::new();
        let (mut may_extend, mut is_after_version) = (false, false);
        for waiting in self.path.iter().rev() {
            let Edge { from, to, seen_by } = self.edges[waiting.current];
            // That a cas follows its source does not put the source into its past.
            let is_past =
                seen_by == to && (self.extent == Extent::AllKeys || self.timeline.step(to).source != from);
            match conflict.last_mut() {
                // Only the ends of a stretch of versions matter.
                Some(last) if seen_by == NONE && is_after_version => *last = (to, to),
                _ if seen_by == NONE => conflict.extend([(from, from), (to, to)]),
                Some(last) if may_extend && is_past => last.1 = to,
                _ => conflict.push((from, seen_by)),
            }
            (may_extend, is_after_version) = (is_past, seen_by == NONE);

            self.states[to as usize] = State::Reported;
            if to == start {
                break;
            }
        }
        self.conflicts.push(conflict);
    }
}
