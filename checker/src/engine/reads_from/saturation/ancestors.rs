//! Searches the past of some steps of a timeline, back to a given place.

use crate::problem::reads_from::{Step, Timeline};

/// A search that does not visit a step twice until it is [reset](Self::reset).
pub(crate) struct Ancestors<'a> {
    timeline: &'a Timeline,
    /// By place: the round in which it was last visited.
    visited: Vec<u32>,
    round: u32,
    stack: Vec<u32>,
    /// How many steps have been visited.
    pub(crate) work: usize,
}

impl<'a> Ancestors<'a> {
    pub(crate) fn new(timeline: &'a Timeline) -> Self {
        Self { timeline, visited: vec![0; timeline.steps.len()], round: 1, stack: Vec::new(), work: 0 }
    }

    pub(crate) fn reset(&mut self) {
        self.round += 1;
    }

    /// Visits the steps before `start` whose places are at least `floor`. The search goes beyond a step if `visit` returns true.
    #[inline]
    pub(crate) fn search(&mut self, start: u32, floor: u32, mut visit: impl FnMut(u32, &Step) -> bool) {
        self.stack.push(start);
        while let Some(later) = self.stack.pop() {
            for place in self.timeline.step(later).predecessors() {
                if place < floor || self.visited[place as usize] == self.round {
                    continue;
                }

                self.visited[place as usize] = self.round;
                self.work += 1;
                if visit(place, self.timeline.step(place)) {
                    self.stack.push(place);
                }
            }
        }
    }

    /// The first of some ascending places that is not in the past of `later`.
    pub(crate) fn first_outside(&mut self, places: &[u32], later: u32) -> Option<u32> {
        let mut missing = places.len();
        self.reset();
        self.search(later, *places.first()?, |place, _| {
            missing -= usize::from(places.binary_search(&place).is_ok());
            missing > 0
        });
        places.iter().copied().find(|&place| self.visited[place as usize] != self.round)
    }

    /// Whether one step is in the past of another.
    pub(crate) fn precedes(&mut self, earlier: u32, later: u32) -> bool {
        self.first_outside(&[earlier], later).is_none()
    }
}
