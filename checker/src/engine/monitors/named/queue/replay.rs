//! Replays the order with its values, and finds the clauses that it breaks.
//!
//! The order is cut into stretches. A stretch is replayed again only if it has changed, or if it begins with other values than
//! before. Otherwise its clauses are known already.

use super::{Clause, NONE, Repair};
use std::collections::VecDeque;
use std::ops::Range;

/// What the last replay met.
#[derive(Default)]
pub(super) struct Stretches {
    /// The length of each. It grows with the queue, so that the copies of the queue take linear memory.
    length: usize,
    /// The values at the start of each stretch, and whether the stretch has changed.
    all: Vec<(Vec<u32>, bool)>,
}

impl Stretches {
    /// Notes that the order has changed at these places.
    pub(super) fn touch(&mut self, places: &Range<usize>) {
        if !self.all.is_empty() {
            let touched = places.start / self.length..places.end.div_ceil(self.length);
            self.all[touched].iter_mut().for_each(|stretch| stretch.1 = true);
        }
    }
}

impl Repair<'_> {
    /// Adds a clause for each value that is not where a call shows it. Stops at a clause that the times leave empty.
    pub(super) fn replay(&mut self) {
        let mut stretches = std::mem::take(&mut self.stretches);
        // A clear has effects on values that are no longer in the queue, so nothing is skipped then.
        if stretches.all.is_empty() || !self.clears.is_empty() {
            let longest = self.states.iter().map(|state| state.0.unsigned_abs() as usize).max().unwrap_or(0);
            stretches.length =
                self.least_stretch.max(if self.clears.is_empty() { longest / 8 } else { self.order.len() });
            stretches.all = vec![(Vec::new(), true); self.order.len().div_ceil(stretches.length)];
        }
        let mut held: VecDeque<u32> = (0..self.all.initial).collect();
        let mut cleared_by = vec![NONE; if self.clears.is_empty() { 0 } else { self.all.put_by.len() }];
        let mut is_held = true;
        for (from, (start, is_changed)) in (0..).step_by(stretches.length).zip(&mut stretches.all) {
            let begins_anew = is_held && held.make_contiguous() != start;
            is_held = begins_anew || std::mem::take(is_changed);
            if begins_anew {
                held.make_contiguous().clone_into(start);
                *is_changed = false;
            } else if is_held {
                held.clear();
                held.extend(start.iter());
            }
            let places = from..self.order.len().min(from + stretches.length);
            if is_held && self.replay_stretch(places, &mut held, &mut cleared_by).is_none() {
                return;
            }
        }
        self.stretches = stretches;
    }

    /// `None` if it has met an empty clause.
    fn replay_stretch(
        &mut self,
        places: Range<usize>,
        held: &mut VecDeque<u32>,
        cleared_by: &mut [u32],
    ) -> Option<()> {
        let (mut passed, mut found) = (Vec::new(), Vec::new());
        for &item in &self.order[places] {
            let of = &self.all.moves[item as usize];
            match of.puts {
                NONE if of.clears => held.drain(..).for_each(|value| cleared_by[value as usize] = item),
                NONE => {}
                value if of.at_back => held.push_back(value),
                value => held.push_front(value),
            }
            let from_end = |len: usize| (0..len).map(move |at| if of.at_back { len - 1 - at } else { at });
            let mut ahead = from_end(held.len()).map(|at| held[at]);
            passed.clear();
            for &value in self.all.values(of).iter().filter(|_| of.shows) {
                if let Some(&clear) = cleared_by.get(value as usize).filter(|&&clear| clear != NONE) {
                    let put = self.all.put_by[value as usize];
                    found.push(self.clause(vec![(clear, put), (item, clear)], [item, put, clear, NONE]));
                } else {
                    let at = passed.iter().position(|&other| other == value);
                    match at {
                        Some(at) => _ = passed.remove(at),
                        None => passed.extend(ahead.by_ref().take_while(|&other| other != value)),
                    }
                    let others = &passed[..at.unwrap_or(passed.len())];
                    found.extend(others.iter().map(|&other| self.in_the_way(item, value, other)));
                }
                if found.is_empty() {
                    continue;
                }
                for clause in found.drain(..).filter(|clause| self.known.insert(clause.pairs.clone())) {
                    let is_empty = clause.pairs.is_empty();
                    self.clauses.push(clause);
                    (!is_empty).then_some(())?;
                }
            }
            for value in self.all.values(of).iter().filter(|_| of.takes) {
                if let Some(at) = from_end(held.len()).find(|&at| held[at] == *value) {
                    held.remove(at);
                }
            }
        }
        Some(())
    }

    /// The clause that `other` is not nearer to the end than `value` when a call shows that.
    fn in_the_way(&self, item: u32, value: u32, other: u32) -> Clause {
        let (line, at_back) =
            (self.sweep.line, |item: u32| self.all.moves.get(item as usize).map(|of| of.at_back));
        let (own, put, taken) = (
            self.all.put_by[value as usize],
            self.all.put_by[other as usize],
            self.all.taken_by[other as usize],
        );
        let mut pairs = vec![(taken, item), (item, put)];
        if at_back(own) == at_back(put) {
            pairs.insert(0, if at_back(own) == at_back(item) { (put, own) } else { (own, put) });
        }
        let since = line.call.get(put as usize).copied().unwrap_or(0);
        let clears = &self.clears[self.clears.partition_point(|clear| clear.1 < since)..];
        for &(clear, _) in
            clears.iter().take_while(|clear| line.call[clear.0 as usize] < line.ret[item as usize])
        {
            pairs.push(if self.place[clear as usize] > self.place[item as usize] {
                (clear, item)
            } else {
                (put, clear)
            });
        }
        self.clause(pairs, [item, own, put, taken])
    }

    fn clause(&self, mut pairs: Vec<(u32, u32)>, about: [u32; 4]) -> Clause {
        let line = self.sweep.line;
        pairs.retain(|&(a, b)| {
            a != b
                && [a, b].iter().all(|&item| item != NONE && line.ret[item as usize] != NONE)
                && line.call[a as usize] < line.ret[b as usize]
        });
        Clause { pairs, wished: 0, weight: 0, about }
    }
}
