//! Orders that cannot all hold, and which of them to turn (reverse).
//!
//! Problem: some operations must be ordered (synchronisation operations, or the writes to each key). Trying one order yields
//! conflicts. Each conflict is a *clause*: a set of pairs of which at least one must be turned. Which turns satisfy all clauses?
//!
//! Algorithm: take the shortest clauses first, and satisfy each by the cheapest turn that no other clause has ruled out. A turn
//! costs twice as much the next time if it did not help, or if clauses ask to undo it. Clauses are never forgotten, so the search
//! does not go in circles. (This is the idea of lazy satisfiability modulo theories, with a greedy solver, because recorded
//! histories nearly give the right order.)
//!
//! Correct: a clause is a fact, and the caller checks any order that satisfies all clauses. Not complete.
//!
//! Complexity: O(c log c) for c literals and each attempt.

use crate::limits::{Meter, Stop};

use rustc_hash::{FxHashMap, FxHashSet};
use tribunal_base::graph::order_or_cycles;
use tribunal_base::sort::Sort;

/// The first comes before the second.
pub(crate) type Pair = (u32, u32);

/// How often turns are chosen anew where clauses seem to contradict one another.
const ATTEMPTS: usize = 40;

/// The maximum number of times that failures double the cost of a turn.
const DEAREST: u32 = 40;

/// A pair of a clause.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(crate) struct Literal {
    /// What it costs to turn it, at least 1: how far it is from what is likely.
    pub(crate) cost: i64,
    /// The order that is in conflict with the others.
    pub(crate) holds: Pair,
    /// The order that is wished for instead.
    pub(crate) instead: Pair,
}

/// Clauses, and the turns that are wished for.
#[derive(Default)]
pub(crate) struct Clauses {
    all: Vec<Vec<Literal>>,
    known: FxHashSet<Vec<Pair>>,
    failures: FxHashMap<Pair, u32>,
    wishes: FxHashSet<Pair>,
}

impl Clauses {
    /// Returns orders to wish for, ascending. They satisfy the clauses as far as possible, and form no cycle with the forced
    /// edges. These edges are over vertices, and the first vertices stand for `nodes`, ascending. `literal` gives the literal
    /// that opposes a wish.
    ///
    /// # Errors
    /// If a limit is reached.
    pub(crate) fn settle(
        &mut self,
        vertices: usize,
        forced: &[Pair],
        nodes: &[u32],
        literal: impl Fn(Pair) -> Literal,
        meter: &Meter,
    ) -> Result<Vec<Pair>, Stop> {
        #[expect(clippy::cast_possible_truncation, reason = "nodes are numbered with 32 bits")]
        let vertex = |node: u32| nodes.partition_point(|&other| other < node) as u32;
        let mut attempt = 0;
        self.solve(meter)?;
        loop {
            meter.check()?;
            let mut wishes: Vec<_> = self.wishes.iter().copied().collect();
            wishes.sort_by_rank();
            let mut edges = forced.to_vec();
            edges.extend(wishes.iter().map(|&(from, to)| (vertex(from), vertex(to))));
            let Err(cycles) = order_or_cycles(vertices, &edges, usize::MAX) else { return Ok(wishes) };
            attempt += 1;
            let mut given_up = false;
            for cycle in cycles {
                let node = |at: usize| nodes.get(cycle[at % cycle.len()] as usize).copied();
                let steps = (0..cycle.len()).filter_map(|at| node(at).zip(node(at + 1)));
                let wished: Vec<Pair> = steps.filter(|step| self.wishes.contains(step)).collect();
                if attempt < ATTEMPTS {
                    self.add(wished.iter().map(|&wish| literal(wish)).collect());
                } else if let Some(wish) = wished.first() {
                    given_up |= self.wishes.remove(wish);
                }
            }
            if attempt < ATTEMPTS {
                self.solve(meter)?;
            } else if !given_up {
                // The forced edges have a cycle by themselves.
                return Ok(Vec::new());
            }
        }
    }

    /// One of these must be turned. False if there is none.
    pub(crate) fn add(&mut self, mut clause: Vec<Literal>) -> bool {
        clause.sort_unstable();
        clause.dedup();
        if !self.known.insert(clause.iter().map(|literal| literal.holds).collect()) {
            // This clause should already have been satisfied, but was not.
            for literal in &clause {
                for pair in [literal.holds, literal.instead] {
                    if self.wishes.contains(&pair) {
                        *self.failures.entry(pair).or_default() += 1;
                    }
                }
            }
            return !clause.is_empty();
        }
        let any = !clause.is_empty();
        self.all.push(clause);
        any
    }

    /// The same clauses with renumbered nodes.
    pub(crate) fn renamed(self, name: impl Fn(u32) -> u32) -> Self {
        let pair = |(a, b): Pair| (name(a), name(b));
        let literal =
            |Literal { cost, holds, instead }| Literal { cost, holds: pair(holds), instead: pair(instead) };
        let mut renamed = Self::default();
        for clause in self.all {
            renamed.add(clause.into_iter().map(literal).collect());
        }
        renamed.failures = self.failures.into_iter().map(|(failed, times)| (pair(failed), times)).collect();
        renamed
    }

    /// Adds what `others` has learnt.
    pub(crate) fn extend(&mut self, others: Self) {
        for clause in others.all {
            self.add(clause);
        }
        self.failures.extend(others.failures);
    }

    /// Chooses turns that satisfy the clauses, as far as possible.
    fn solve(&mut self, meter: &Meter) -> Result<(), Stop> {
        self.all.sort_unstable_by(|a, b| (a.len(), a).cmp(&(b.len(), b)));
        let literals = self.all.iter().map(Vec::len).sum();

        for _ in 0..ATTEMPTS {
            meter.spend(literals)?;
            self.wishes.clear();
            let mut satisfied = true;
            for clause in &self.all {
                if clause.iter().any(|literal| self.wishes.contains(&literal.instead)) {
                    continue;
                }
                let cost = |literal: &&Literal| {
                    let failures = self.failures.get(&literal.instead).copied().unwrap_or(0);
                    (literal.cost.saturating_mul(1 << failures.min(DEAREST)), literal.holds)
                };
                let free = clause.iter().filter(|literal| !self.wishes.contains(&literal.holds));
                if let Some(turned) = free.min_by_key(cost) {
                    self.wishes.insert(turned.instead);
                } else {
                    satisfied = false;
                    for literal in clause {
                        *self.failures.entry(literal.holds).or_default() += 1;
                    }
                }
            }
            if satisfied {
                break;
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn literal(cost: i64, (a, b): Pair) -> Literal {
        Literal { cost, holds: (a, b), instead: (b, a) }
    }

    #[test]
    fn the_cheapest_turn_that_is_free() {
        let mut clauses = Clauses::default();
        assert!(clauses.add(vec![literal(5, (1, 2)), literal(3, (3, 4))]));
        let nodes = [1, 2, 3, 4];
        let settle = |clauses: &mut Clauses, forced: &[Pair]| {
            clauses.settle(4, forced, &nodes, |wish| literal(1, wish), &Meter::unlimited()).unwrap()
        };
        assert_eq!(settle(&mut clauses, &[]), [(4, 3)]);
        assert!(clauses.add(vec![literal(1, (4, 3))]));
        assert_eq!(settle(&mut clauses, &[]), [(2, 1), (3, 4)]);
        // 1 is forced before 2, so not all clauses can be satisfied; no wish may stand against what is forced.
        let wishes = settle(&mut clauses, &[(0, 1)]);
        assert!(wishes.contains(&(3, 4)) && !wishes.contains(&(2, 1)), "{wishes:?}");
        assert!(!clauses.add(Vec::new()));
    }
}
