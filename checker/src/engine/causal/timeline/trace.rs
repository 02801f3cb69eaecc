//! Finds the operations that show that a process has no view.
//!
//! When the [construction](super::window) is stuck, each remaining step waits for a successor, or for the source of the read that
//! holds its key. These waits lead to a cycle, or to an initial value. A wait for a source is justified because the step precedes
//! the holding read: the successors that freed the step lead to that read or to an earlier one.

use super::window::Window;
use crate::engine::reads_from::saturation::explain;
use crate::problem::reads_from::{NONE, Registers};
use rustc_hash::{FxHashMap, FxHashSet};

/// The nodes from which it follows that the window's process has no view, each read with its source. They show the first of its
/// reads that goes wrong, although views are built from the last.
pub(super) fn trace(registers: &Registers, window: &mut Window<'_>) -> Vec<u32> {
    let nodes = of_deadlock(registers, window);
    let reads = window.reads.clone();
    let places = nodes.iter().map(|&node| window.timeline.places[node as usize]);
    let last =
        places.filter_map(|place| reads.binary_search(&place).ok()).max().expect("some read has no place");

    // Mostly there is only one.
    if last == 0 || window.has_view(reads[..last].iter().copied()) {
        return nodes;
    }

    let up_to = |end: u32| reads.iter().copied().take_while(move |&read| read <= end);
    let first = reads[..last].partition_point(|&read| window.has_view(up_to(read)));
    let has_view = window.has_view(up_to(reads[first]));
    assert!(!has_view, "further reads only add to what a view must explain");
    of_deadlock(registers, window)
}

fn of_deadlock(registers: &Registers, window: &Window<'_>) -> Vec<u32> {
    let holders = window.waits.iter().map(|wait| (wait.place, wait.held_by)).collect();
    let mut trace = Trace { registers, window, holders, nodes: Vec::new(), held: Vec::new() };
    trace.follow(&trace.deadlock());

    let freed_by = trace.successors(window.placed().rev());
    let mut justified = FxHashSet::default();
    while let Some(place) = trace.held.pop() {
        if !justified.insert(place) {
            continue;
        }

        trace.meet(trace.holders[&place]);
        if !trace.is_own(place) {
            let next = |&later: &u32| {
                (!trace.is_own(later)).then(|| trace.source_or(later, freed_by[trace.index(later)]))
            };
            let path: Vec<u32> = std::iter::once(place)
                .chain(std::iter::successors(Some(freed_by[trace.index(place)]), next))
                .collect();
            trace.follow(&path);
        }
    }
    registers.with_their_sources(trace.nodes)
}

struct Trace<'a> {
    registers: &'a Registers,
    window: &'a Window<'a>,
    /// For each step that had to wait, the read that held its key.
    holders: FxHashMap<u32, u32>,
    nodes: Vec<u32>,
    /// Steps whose wait for a source must still be justified.
    held: Vec<u32>,
}

impl Trace<'_> {
    fn index(&self, place: u32) -> usize {
        (place - self.window.range.start) as usize
    }

    fn is_own(&self, place: u32) -> bool {
        self.window.reads.binary_search(&place).is_ok()
    }

    fn meet(&mut self, place: u32) {
        self.nodes.push(self.window.timeline.step(place).node);
    }

    /// The version for which a step had to wait, or else `successor`.
    fn source_or(&self, place: u32, successor: u32) -> u32 {
        self.holders.get(&place).map_or(successor, |&read| self.window.timeline.step(read).source)
    }

    /// For each step of the window, the last of these steps that it directly precedes.
    fn successors(&self, among: impl Iterator<Item = u32>) -> Vec<u32> {
        let mut successors = vec![NONE; self.window.range.len()];
        for place in among {
            for predecessor in self.window.predecessors(place, self.is_own(place)) {
                if self.window.range.contains(&predecessor) {
                    successors[self.index(predecessor)] = place;
                }
            }
        }
        successors
    }

    /// Steps of which each waits for the next. The last is the first again, or an initial value.
    fn deadlock(&self) -> Vec<u32> {
        let window = self.window;
        let mut is_left = window.is_past();
        for place in window.placed() {
            is_left[self.index(place)] = false;
        }

        let mut left = window.range.clone().filter(|&place| is_left[self.index(place)]);
        let successors = self.successors(left.clone());
        let mut place = left.next_back().expect("the construction is stuck");

        let mut path = Vec::new();
        while window.range.contains(&place) && std::mem::take(&mut is_left[self.index(place)]) {
            path.push(place);
            place = self.source_or(place, successors[self.index(place)]);
        }

        let start = path.iter().position(|&earlier| earlier == place).unwrap_or(path.len() - 1);
        path.push(place);
        path.split_off(start)
    }

    /// Adds the operations that a path depends on.
    fn follow(&mut self, path: &[u32]) {
        let timeline = self.window.timeline;
        let is_edge = |&from: &u32, &to: &u32| {
            to < timeline.len() && self.window.predecessors(to, self.is_own(to)).contains(&from)
        };
        let runs: Vec<&[u32]> = path.chunk_by(is_edge).collect();

        for (at, run) in runs.iter().enumerate().filter(|(_, run)| run[0] < timeline.len()) {
            let (first, last) = (run[0], run[run.len() - 1]);
            self.meet(first);
            self.meet(last);
            self.held.extend((at + 1 < runs.len()).then_some(last));

            if !self.window.graph.is_causal {
                let reads = run.windows(2).filter(|pair| timeline.step(pair[1]).previous != pair[0]);
                reads.for_each(|pair| self.meet(pair[1]));
            } else if first != last {
                self.nodes.extend(explain::path(
                    self.registers,
                    timeline.step(first).node,
                    timeline.step(last).node,
                ));
            }
        }
    }
}
