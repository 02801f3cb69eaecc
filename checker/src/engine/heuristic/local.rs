//! Local search: begin with a likely order, and move steps until nothing is wrong.
//!
//! # Algorithm
//! Each step has a position that agrees with its times and its process. The data type says what is wrong with the order
//! ([`Conflicts`]). It picks one conflict and proposes a move that may repair it. A step that moves pushes the other steps of its
//! process along. If the conflicts then weigh more, the move is undone, except with a small probability. A conflict that stays
//! gains weight, so the search leaves local minima. This is min-conflicts with constraint weighting.
//!
//! Mistakes in different places are repaired independently, while a search from left to right must avoid them all at once.
//!
//! # Complexity
//! O(n log n) to begin. A move costs the steps that it passes. [`Effort`] bounds the number of moves.

use super::steps::{Effort, Role, Step};
use crate::problem::{NONE, number};
use crate::sort;

/// Positions between two neighbouring times.
const GRAIN: i64 = 1 << 24;

/// The conflicts that a data type finds in an order.
pub(super) trait Conflicts {
    /// How many there are.
    fn count(&self) -> usize;
    fn bytes(&self) -> usize;
    /// Picks one, and proposes a move.
    fn propose(&mut self, layout: &mut Layout) -> Option<Move>;
    /// A step has moved. Returns the change in the total weight of the conflicts.
    fn moved(&mut self, layout: &mut Layout, step: u32) -> i64;
    /// The picked conflict gains weight, if it is still there.
    fn insist(&mut self);
    /// All conflicts lose some of the weight that they have gained.
    fn relax(&mut self);
}

/// The weight of a conflict at first.
pub(super) const WEIGHT: u32 = 3;

/// A change of the order.
pub(super) enum Move {
    /// The step happens between these two positions.
    Between(u32, i64, i64),
    /// The step goes anywhere between its neighbours in its process, which may make room for other moves.
    Wander(u32),
    /// The optional step does not happen.
    Drop(u32),
}

/// Where a step is, and where it may be.
#[derive(Clone, Copy)]
pub(super) struct Place {
    pub position: i64,
    pub happens: bool,
    pub is_optional: bool,
    earliest: i64,
    latest: i64,
    /// Its predecessor, one step whose predecessor it is, and the next step with the same predecessor.
    before: u32,
    behind: u32,
    beside: u32,
}

/// An order being built. Of two steps at one position, the one with the smaller number is first.
pub(super) struct Layout {
    pub places: Vec<Place>,
    pub work: u64,
    /// Seeded, so that results can be repeated.
    random: fastrand::Rng,
}

impl Layout {
    /// Puts the steps where they are due, as far as times and processes allow. `None` if these contradict each other.
    pub(super) fn new(steps: &[Step], seed: u64) -> Option<Self> {
        let times = sort::sorted(steps.iter().flat_map(|step| [step.start, step.due, step.end]), |time| time);
        // Equal times share a stretch of positions, because steps that touch may come in any order.
        let from = |time| GRAIN * i64::from(number(times.partition_point(|&other| other < time)));
        let until = |time| GRAIN * i64::from(number(times.partition_point(|&other| other <= time))) - 1;
        let mut places: Vec<Place> = Vec::with_capacity(steps.len());
        for (own, step) in (0..).zip(steps) {
            let is_optional = step.role == Role::Optional;
            let mut place = Place {
                position: from(step.due.max(step.start)) + GRAIN / 2,
                happens: !is_optional,
                is_optional,
                earliest: from(step.start),
                latest: until(step.end),
                before: step.after.unwrap_or(NONE),
                behind: NONE,
                beside: NONE,
            };
            if let Some(before) = places.get_mut(place.before as usize) {
                place.earliest = place.earliest.max(before.earliest + 1);
                place.position = place.position.max(before.position + GRAIN / 256);
                place.beside = std::mem::replace(&mut before.behind, own);
            }
            places.push(place);
        }
        for step in (0..steps.len()).rev() {
            let Place { position, latest, before, .. } = places[step];
            places[step].position = position.min(latest);
            if let Some(before) = places.get_mut(before as usize) {
                before.latest = before.latest.min(latest - 1);
            }
        }
        places.iter().all(|place| place.earliest <= place.latest).then_some(Self {
            places,
            work: 0,
            random: fastrand::Rng::with_seed(seed),
        })
    }

    /// A pseudo-random number below a bound, or 0.
    fn draw(&mut self, bound: i64) -> i64 {
        self.random.i64(0..bound.max(1))
    }

    /// A pseudo-random index below a bound.
    pub(super) fn below(&mut self, bound: usize) -> usize {
        self.draw(number(bound).into()).unsigned_abs() as usize
    }

    /// Whether a move that adds this much weight is kept. Each unit halves its chance.
    pub(super) fn accepts(&mut self, weight: i64) -> bool {
        weight <= 0 || weight <= i64::from(self.draw(i64::MAX).leading_zeros() - 1)
    }

    /// Moves steps until there is no conflict, and returns the steps that happen, in order.
    pub(super) fn search(
        mut self,
        conflicts: &mut dyn Conflicts,
        effort: &mut Effort<'_>,
    ) -> Option<Vec<u32>> {
        let (mut changes, mut moves, period) = (Vec::new(), 0_u64, 64 * self.places.len() as u64);
        while conflicts.count() > 0 {
            if moves.is_multiple_of(64) {
                effort.work += std::mem::take(&mut self.work) + 64 * 8;
                effort.go_on(conflicts.count(), conflicts.bytes() + size_of_val(&*self.places))?;
            }
            moves += 1;
            if let Some(proposed) = conflicts.propose(&mut self) {
                changes.clear();
                self.plan(&proposed, &mut changes);
                let weight = self.exchange(&mut changes, conflicts);
                if !self.accepts(weight) {
                    self.exchange(&mut changes, conflicts);
                }
            }
            if moves.is_multiple_of(8) {
                conflicts.insist();
            }
            if moves.is_multiple_of(period) {
                conflicts.relax();
            }
        }
        let happening = (0..number(self.places.len())).filter(|&step| self.places[step as usize].happens);
        Some(sort::sorted(happening, |step| self.places[step as usize].position))
    }

    /// Lists the steps that a move changes, with their new positions and whether they happen.
    fn plan(&mut self, proposed: &Move, changes: &mut Vec<(u32, i64, bool)>) {
        let (Move::Between(step, ..) | Move::Wander(step) | Move::Drop(step)) = *proposed;
        let place = self.places[step as usize];
        let position = |step: u32| self.places.get(step as usize).map(|place| place.position);
        let (left, right) = match *proposed {
            Move::Between(_, left, right) => (left, right),
            Move::Wander(_) => {
                (position(place.before).unwrap_or(-1), position(place.behind).unwrap_or(i64::MAX))
            }
            Move::Drop(_) => return changes.push((step, place.position, false)),
        };
        let (from, until) = (place.earliest.max(left + 1), place.latest.min(right - 1));
        if from > until {
            return;
        }
        // The step moves only a little further than it must.
        let near = place.position.clamp(from, until);
        let (from, until) = (from.max(near - 64 * GRAIN), until.min(near + 64 * GRAIN));
        changes.push((step, from + self.draw(until - from + 1), true));
        let (by, mut done) = (if changes[0].1 > place.position { 1 } else { -1 }, 0);
        while let Some(&(step, position, _)) = changes.get(done) {
            let Place { before, behind, .. } = self.places[step as usize];
            let mut next = if by > 0 { behind } else { before };
            while let Some(&other) = self.places.get(next as usize) {
                if (other.position - position) * by <= 0 {
                    let pushed = position + by * (1 + self.draw(4 * GRAIN));
                    changes.push((next, pushed.clamp(other.earliest, other.latest), other.happens));
                }
                next = if by > 0 { other.beside } else { NONE };
            }
            done += 1;
        }
    }

    /// Applies the changes, and replaces them by the changes that undo them. Returns the weight that they add.
    fn exchange(&mut self, changes: &mut [(u32, i64, bool)], conflicts: &mut dyn Conflicts) -> i64 {
        // The furthest goes first, so that the steps of a process do not pass each other.
        changes.reverse();
        let make = |(step, position, happens): &mut (u32, i64, bool)| {
            let place = &mut self.places[*step as usize];
            std::mem::swap(&mut place.position, position);
            std::mem::swap(&mut place.happens, happens);
            conflicts.moved(self, *step)
        };
        changes.iter_mut().map(make).sum()
    }
}
