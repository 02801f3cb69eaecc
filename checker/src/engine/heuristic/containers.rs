//! The conflicts of queues, stacks and priority queues, for the [local search](super::local).
//!
//! Each insertion is paired with a removal of its value, or with none. The two make a *stay*. A removal that found nothing is a stay without
//! length. An order is legal if each value goes in before it comes out, nothing is found empty during a stay, and no two stays are in
//! conflict: in a queue one lies inside the other, in a stack they overlap and neither lies inside the other, and in a priority queue the
//! one of the smaller value ends during the other.
//!
//! So when a step passes its neighbour, only the conflict of their two stays can change. Where values repeat, or a removal lost its result,
//! there is one more move: two stays exchange their removals.

use super::local::{Conflicts, Layout, Move, WEIGHT};
use super::steps::Effort;
use crate::problem::{NONE, number};
use crate::sort;
use rustc_hash::FxHashMap;
use std::collections::{BTreeMap, VecDeque};

/// What a step does to its container.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Transfer {
    Put(u32),
    Take(u32),
    /// A removal whose result is not known.
    TakeAny,
    FindEmpty,
}

/// Which value a removal takes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Takes {
    Oldest,
    Newest,
    /// The one with the greatest number.
    Greatest,
}

impl Transfer {
    /// The value of a stay that begins with this step. The value of a stay without length is less than all others.
    pub(super) fn value(self) -> Option<u32> {
        if let Self::Put(value) = self { Some(value) } else { None }
    }
}

/// See the module. A stay has the number of its first step.
pub(super) struct Containers<'a> {
    /// The container of each step, and what it does there.
    does: &'a [(u32, Transfer)],
    takes: Takes,
    /// For each step its stay, and for each stay its removal.
    stay: Vec<u32>,
    take: Vec<u32>,
    /// The steps that happen, by container and then by position, and the index of each.
    line: Vec<u32>,
    at: Vec<u32>,
    /// Pairs of stays in conflict, and the index of each pair.
    wrong: Vec<(u32, u32)>,
    wrong_at: FxHashMap<(u32, u32), usize>,
    gained: FxHashMap<(u32, u32), u32>,
    picked: (u32, u32),
}

impl<'a> Containers<'a> {
    /// Containers that begin empty. `None` if more is taken than was put in, or if the first order is too far from a legal one.
    pub(super) fn new(
        does: &'a [(u32, Transfer)],
        takes: Takes,
        layout: &mut Layout,
        effort: &mut Effort<'_>,
    ) -> Option<Self> {
        let mut line = sort::sorted(0..number(does.len()), |step| layout.places[step as usize].position);
        sort::by_key(&mut line, |step| does[step as usize].0);
        let mut this = Self {
            does,
            takes,
            stay: (0..number(does.len())).collect(),
            take: vec![NONE; does.len()],
            line: Vec::new(),
            at: vec![NONE; does.len()],
            wrong: Vec::new(),
            wrong_at: FxHashMap::default(),
            gained: FxHashMap::default(),
            picked: (NONE, NONE),
        };
        for steps in line.chunk_by(|&a, &b| does[a as usize].0 == does[b as usize].0) {
            this.pair(steps, layout)?;
        }
        line.retain(|&step| layout.places[step as usize].happens);
        (0..).zip(&line).for_each(|(at, &step)| this.at[step as usize] = at);
        this.line = line;
        for at in 0..this.line.len() {
            let step = this.line[at];
            if this.stay[step as usize] == step {
                this.review_within(layout, step, this.span(step));
                effort.work += std::mem::take(&mut layout.work) / 16;
                effort.go_on(usize::MAX, this.bytes()).filter(|()| this.wrong.len() < 64 * does.len())?;
            }
        }
        Some(this)
    }

    /// Makes the first stays of one container. Optional steps happen only where they are part of one.
    fn pair(&mut self, steps: &[u32], layout: &mut Layout) -> Option<()> {
        // For each value the insertions and the removals without a partner, and the optional insertions.
        let mut values: BTreeMap<u32, [VecDeque<u32>; 3]> = BTreeMap::new();
        let (mut pairs, mut lost, mut left) = (Vec::new(), Vec::new(), Vec::new());
        for &step in steps {
            let (value, side) = match self.does[step as usize].1 {
                Transfer::Put(value) => (value, 2 * usize::from(layout.places[step as usize].is_optional)),
                Transfer::Take(value) => (value, 1),
                other => {
                    self.take[step as usize] = step;
                    lost.extend((other == Transfer::TakeAny).then_some(step));
                    continue;
                }
            };
            let sides = values.entry(value).or_default();
            sides[side].push_back(step);
            if !sides[0].is_empty() && !sides[1].is_empty() {
                let put =
                    if self.takes == Takes::Newest { sides[0].pop_back() } else { sides[0].pop_front() };
                pairs.extend(put.zip(sides[1].pop_front()));
            }
        }
        for [puts, takes, mut optional] in values.into_values() {
            left.extend(puts);
            for take in takes {
                pairs.push((optional.pop_front()?, take));
            }
        }
        sort::by_key(&mut left, |step| layout.places[step as usize].position);
        for (put, take) in pairs.into_iter().chain(left.into_iter().zip(lost)) {
            (self.take[put as usize], self.stay[take as usize]) = (take, put);
            layout.places[put as usize].happens = true;
            layout.places[take as usize].happens = true;
        }
        Some(())
    }

    /// Where in the line a stay begins and ends. A stay without a removal ends at [`NONE`], after everything.
    fn span(&self, stay: u32) -> (u32, u32) {
        (self.at[stay as usize], self.at.get(self.take[stay as usize] as usize).copied().unwrap_or(NONE))
    }

    fn is_wrong(&self, a: u32, b: u32) -> bool {
        let (first, second) = (self.span(a).min(self.span(b)), self.span(a).max(self.span(b)));
        if a == b {
            first.1 < first.0
        } else if self.takes == Takes::Newest && second.0 != second.1 {
            second.0 < first.1 && first.1 < second.1
        } else if self.takes == Takes::Greatest {
            self.ends_during_a_greater_one(a, b)
        } else {
            second.1 < first.1
        }
    }

    // Inlined, it makes the search of stacks slower.
    #[inline(never)]
    fn ends_during_a_greater_one(&self, a: u32, b: u32) -> bool {
        let value = |stay: u32| self.does[stay as usize].1.value();
        let (less, greater) = if value(a) < value(b) { (a, b) } else { (b, a) };
        let (end, during) = (self.span(less).1, self.span(greater));
        value(a) != value(b) && during.0 < end && end < during.1
    }

    /// Updates the conflict of two stays. Returns the weight that this adds.
    fn review(&mut self, a: u32, b: u32) -> i64 {
        let pair = (a.min(b), a.max(b));
        let sign = match (self.is_wrong(a, b), self.wrong_at.get(&pair).copied()) {
            (true, None) => {
                self.wrong_at.insert(pair, self.wrong.len());
                self.wrong.push(pair);
                1
            }
            (false, Some(gap)) => {
                self.wrong_at.remove(&pair);
                self.wrong.swap_remove(gap);
                self.wrong_at.extend(self.wrong.get(gap).map(|&last| (last, gap)));
                -1
            }
            _ => return 0,
        };
        sign * i64::from(WEIGHT + self.gained.get(&pair).unwrap_or(&0))
    }

    /// Updates the conflicts of a stay with all stays that have a step between two indices of the line.
    fn review_within(&mut self, layout: &mut Layout, stay: u32, (a, b): (u32, u32)) -> i64 {
        let (mut added, mut at) = (0, a.min(b) as usize);
        // Stays without a removal all end at the same place, so one that joins or leaves them meets them all.
        while a.max(b) == NONE && self.neighbour(stay, at.wrapping_sub(1)).is_some() {
            at -= 1;
        }
        while let Some(other) = self.neighbour(stay, at).filter(|_| at <= a.max(b) as usize) {
            layout.work += 1;
            added += self.review(stay, self.stay[other as usize]);
            at += 1;
        }
        added
    }

    /// The step at an index of the line, if it is of the same container as another.
    fn neighbour(&self, of: u32, at: usize) -> Option<u32> {
        self.line.get(at).copied().filter(|&other| self.does[other as usize].0 == self.does[of as usize].0)
    }

    /// Whether a stay may end with the removal of another one.
    fn may_end_like(&self, stay: u32, other: u32) -> bool {
        match (self.does[stay as usize].1, self.does.get(self.take[other as usize] as usize)) {
            (Transfer::Put(value), Some(&(_, Transfer::Take(taken)))) => value == taken,
            (does, _) => matches!(does, Transfer::Put(_)),
        }
    }

    fn exchange_removals(&mut self, layout: &mut Layout, a: u32, b: u32) -> i64 {
        self.take.swap(a as usize, b as usize);
        for stay in [a, b] {
            if let Some(of_take) = self.stay.get_mut(self.take[stay as usize] as usize) {
                *of_take = stay;
            }
        }
        let ends = (self.span(a).1, self.span(b).1);
        self.review_within(layout, a, ends) + self.review_within(layout, b, ends)
    }

    /// Tries to exchange the removal of a step's stay with that of a stay nearby.
    fn try_another_pairing(&mut self, layout: &mut Layout, step: u32) -> Option<()> {
        let (own, by) = (self.stay[step as usize], [-1, 1][layout.below(2)]);
        let is_open =
            self.does.get(self.take[own as usize] as usize).is_none_or(|does| does.1 == Transfer::TakeAny);
        for far in 1..if is_open { 1 << 10 } else { 1 << 6 } {
            layout.work += 1;
            let other =
                self.neighbour(step, (self.at[step as usize] as usize).wrapping_add_signed(by * far))?;
            let other = self.stay[other as usize];
            let differ = self.take[own as usize] != self.take[other as usize];
            if differ
                && self.may_end_like(own, other)
                && self.may_end_like(other, own)
                && layout.below(2) == 0
            {
                let added = self.exchange_removals(layout, own, other);
                if !layout.accepts(added) {
                    self.exchange_removals(layout, own, other);
                }
                break;
            }
        }
        Some(())
    }
}

impl Conflicts for Containers<'_> {
    fn count(&self) -> usize {
        self.wrong.len()
    }

    fn bytes(&self) -> usize {
        16 * self.does.len() + 32 * self.wrong_at.capacity() + 16 * self.gained.capacity()
    }

    fn propose(&mut self, layout: &mut Layout) -> Option<Move> {
        self.picked = self.wrong[layout.below(self.wrong.len())];
        let (a, b) = if layout.below(2) == 0 { self.picked } else { (self.picked.1, self.picked.0) };
        let end = |stay: u32, side: usize| {
            Some([stay, self.take[stay as usize]][side]).filter(|&step| step != NONE)
        };
        let side = layout.below(2);
        let step = end(a, side)?;
        match layout.below(4) {
            0 => self.try_another_pairing(layout, step).and(None),
            1 | 2 => {
                let is_across = a == b || self.takes != Takes::Oldest && layout.below(3) == 0;
                let target = self.at[end(b, side ^ usize::from(is_across))? as usize] as usize;
                let own = self.at[step as usize] as usize;
                // A long distance is mostly covered in several moves.
                let far = own.abs_diff(target).min(8 << (1 + layout.below(255)).trailing_zeros());
                let left = if target > own { own + far } else { (own - far).wrapping_sub(1) };
                let position =
                    |at| self.neighbour(step, at).map(|other| layout.places[other as usize].position);
                Some(Move::Between(
                    step,
                    position(left).unwrap_or(-1),
                    position(left.wrapping_add(1)).unwrap_or(i64::MAX),
                ))
            }
            _ => self
                .neighbour(step, (self.at[step as usize] as usize + layout.below(17)).wrapping_sub(8))
                .map(Move::Wander),
        }
    }

    fn moved(&mut self, layout: &mut Layout, step: u32) -> i64 {
        if self.at[step as usize] == NONE {
            return 0;
        }
        let (key, mut added) = (|step: u32| (layout.places[step as usize].position, step), 0);
        for by in [-1, 1] {
            while let Some(other) =
                self.neighbour(step, (self.at[step as usize] as usize).wrapping_add_signed(by))
                && (key(other) < key(step)) == (by > 0)
            {
                layout.work += 2;
                let (a, b) = (self.stay[step as usize], self.stay[other as usize]);
                let was_wrong = self.is_wrong(a, b);
                self.line.swap(self.at[step as usize] as usize, self.at[other as usize] as usize);
                self.at.swap(step as usize, other as usize);
                if self.is_wrong(a, b) != was_wrong {
                    added += self.review(a, b);
                }
            }
        }
        added
    }

    fn insist(&mut self) {
        if self.wrong_at.contains_key(&self.picked) {
            *self.gained.entry(self.picked).or_default() += 1;
        }
    }

    fn relax(&mut self) {
        self.gained.retain(|_, gained| {
            *gained -= gained.div_ceil(WEIGHT + 1);
            *gained > 0
        });
    }
}
