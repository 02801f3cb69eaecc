//! Long deques and queues whose values differ.
//!
//! # Problem
//! The order of two pushes that overlap shows only when their values come out. A search over states keeps both orders until then, so it
//! is exponential in the length of the queue.
//!
//! # Algorithm
//! A [sweep](super::sweep) finds an order in which only the sizes are sure to be right ([`fifo`] guesses the rest).
//! A replay finds where a call shows a value `v` while
//! another value `u` is nearer to that end. Each such place gives a clause: `u` and `v` went in the other way round, or `u` was
//! out by then, or not in yet. Parts that the times forbid are dropped. If one part is left, it must hold. Otherwise one part
//! becomes a wish (a soft constraint), with a weight that grows while the clause stays false (Morris' breakout method). A few
//! operations are [shifted](shift) to satisfy each new wish. If that fails, the operations around it are swept again.
//! What pops of unknown outcome took is [guessed](lost) beforehand.
//!
//! # Why it is correct
//! Sizes and clauses hold in every legal order. So no legal order exists if a clause is empty, or if a sweep of all operations
//! gets stuck. An order is accepted only after a replay from the start. The procedure is not complete: it ends
//! when it makes no progress.
//!
//! # Complexity
//! A round is linear at worst; it [replays](replay) only what has changed. There are at most [`ROUNDS`] of them.

mod fifo;
mod lost;
mod moves;
mod replay;
mod shift;

use super::call::Calls;
use super::sweep::{MUST, Sweep, Swept, World};
use super::{NONE, Timeline};
use crate::limits::Meter;
use crate::spec::{Named, SequentialSpec, SpecKind};
use lost::{Exits, Guess};
use moves::Moves;
use replay::Stretches;
use rustc_hash::{FxBuildHasher, FxHashSet};
use std::hash::BuildHasher;
use std::ops::Range;

/// The least length of a stretch that is [replayed](replay).
pub(super) const STRETCH: usize = 128;
const ROUNDS: usize = 2_000;
/// The most guesses of what the pops of unknown outcome took.
const GUESSES: usize = 32;
/// This many rounds may pass without a drop in the number of false clauses.
const PATIENCE: usize = 100;
/// Configurations for each operation. They are cheap here.
const EFFORT: u64 = 4_000;
/// This many operations on both sides of a false clause are swept with it, and more as its weight grows.
const MARGIN: usize = 4;

/// Pairs of operations. At least one pair must come in the given order.
struct Clause {
    pairs: Vec<(u32, u32)>,
    /// The pair that is the current wish, and its weight.
    wished: usize,
    weight: u32,
    /// The call that shows a value, and the others that the clause is about.
    about: [u32; 4],
}

struct Repair<'a> {
    all: &'a Moves,
    sweep: Sweep<'a>,
    order: Vec<u32>,
    /// The place of each operation in the order.
    place: Vec<usize>,
    /// The state before each place, and after the last.
    states: Vec<(i32, i32)>,
    clauses: Vec<Clause>,
    known: FxHashSet<Vec<(u32, u32)>>,
    /// The calls that clear, each with the latest return up to it.
    clears: Vec<(u32, u32)>,
    stretches: Stretches,
    least_stretch: usize,
}

pub(super) fn decide(
    kind: SpecKind,
    spec: &Named,
    calls: &Calls<'_>,
    sweep: Sweep<'_>,
    least_stretch: usize,
) -> Swept {
    let Sweep { line, meter, mut wishes, .. } = sweep;
    let (count, ret) = (line.op.len(), &line.ret);
    let is_lost = |item: u32| ret[item as usize] == NONE;
    let Some(all) = Moves::new(kind, spec, calls.iter(spec), line) else { return Swept::Open };
    let is_impossible =
        |pair: &&(u32, u32)| pair.0 == pair.1 || line.ret[pair.1 as usize] < line.call[pair.0 as usize];
    if let Some(&(first, then)) = all
        .orders
        .iter()
        .filter(is_impossible)
        .min_by_key(|pair| line.ret[pair.0 as usize].max(line.ret[pair.1 as usize]))
    {
        // If a call sees a value after it was taken, that call is the wrong one of the two.
        return Swept::Stuck(if all.moves[first as usize].shows { first } else { then }, vec![first, then]);
    }
    if !all.is_exact {
        return Swept::Open;
    }
    // A push or a requeue of unknown outcome has happened when its value is seen.
    let mut line = line.clone();
    for &(first, then) in all.orders.iter().filter(|pair| is_lost(pair.0)) {
        let first = first as usize;
        line.ret[first] = line.ret[first].min(line.ret[then as usize]);
    }
    wishes.iter_mut().for_each(|wishes| wishes.retain(|wish| !is_lost(wish.0)));
    wishes.resize(count, Vec::new());

    let fits_definition = |order: &[u32]| {
        let step = |state, &item: &u32| {
            let (call, mut after) = (calls.decode(spec, item as usize)?, None);
            spec.run(&state, &call.op, call.result.as_ref(), &mut |_, state| after = Some(state));
            after
        };
        order.iter().try_fold(spec.initial(), step).is_some()
    };
    let swept = match line.ret.contains(&NONE) {
        true => by_guesses(&all, &line, &wishes, least_stretch, meter),
        false => by_repair(&all, &line, wishes, least_stretch, meter),
    };
    let Swept::Order(order) = swept else { return swept };

    // The moves say all that the definition says, unless an outcome is unknown. They are much faster to replay.
    let fits_moves = !ret.contains(&NONE) && all.allow(&order, kind);
    debug_assert!(!fits_moves || fits_definition(&order));
    if fits_moves || fits_definition(&order) { Swept::Order(order) } else { Swept::Open }
}

/// Looks for an order in which some pops of unknown outcome took guessed values, and the other calls without a return did not happen.
fn by_guesses(
    all: &Moves,
    line: &Timeline,
    wishes: &[Vec<(u32, u32)>],
    least_stretch: usize,
    meter: &Meter,
) -> Swept {
    let mut exits = Exits::new(all, line);
    for _ in 0..GUESSES {
        let guesses = exits.guesses(all, line);
        let (mut assumed, mut completed) = (all.clone(), line.clone());
        for &Guess { pop, value, deadline } in &guesses {
            assumed.assume(pop, value);
            completed.ret[pop as usize] = deadline;
        }
        assumed.order_before_assumed();

        match by_repair(&assumed, &completed, wishes.to_vec(), least_stretch, meter) {
            Swept::Stuck(stuck, conflict) if exits.revise(all, line, &guesses, stuck, &conflict) => {}
            Swept::Stuck(..) => break,
            swept => return swept,
        }
    }
    Swept::Open
}

/// Orders the calls that have a return.
fn by_repair(
    all: &Moves,
    line: &Timeline,
    wishes: Vec<Vec<(u32, u32)>>,
    least_stretch: usize,
    meter: &Meter,
) -> Swept {
    let mut sweep = Sweep::new(line, meter, wishes);
    for &(first, then) in
        all.orders.iter().filter(|pair| line.ret[pair.0 as usize] > line.call[pair.1 as usize])
    {
        sweep.wishes[then as usize].push((first, MUST));
    }

    let (order, mut latest): (Vec<u32>, _) =
        ((0..line.len()).filter(|&item| !line.is_pending(item)).collect(), 0);
    let clears = order.iter().filter(|&&item| all.moves[item as usize].clears).map(|&item| {
        latest = latest.max(line.ret[item as usize]);
        (item, latest)
    });
    let (clears, place) = (clears.collect(), vec![0; line.op.len()]);
    let mut repair = Repair {
        states: vec![(all.initial as i32, 0); order.len() + 1],
        all,
        sweep,
        order,
        place,
        clauses: Vec::new(),
        known: FxHashSet::default(),
        clears,
        stretches: Stretches::default(),
        least_stretch,
    };

    repair.run().err().unwrap_or(Swept::Order(repair.order))
}

impl Repair<'_> {
    fn run(&mut self) -> Result<(), Swept> {
        let (whole, initial) = (0..self.order.len(), (self.all.initial as i32, 0));
        self.sweep.hints = fifo::hints(self.all, self.sweep.line, &self.order);
        let dived = self.sweep.dive(self.all, initial, &self.order);
        self.sweep.hints.clear();
        match dived {
            Ok(order) => self.adopt(whole.clone(), &order),
            Err(_) => self.reorder(whole.clone())?,
        }
        let (mut fewest, mut since) = (usize::MAX, 0);
        for round in 0..ROUNDS {
            self.replay();
            let broken = self.wish()?;
            if broken.is_empty() {
                return Ok(());
            }
            let windows = self.shift_all(&broken);
            let size = broken.len() + windows.iter().map(Range::len).sum::<usize>();
            if size < fewest {
                (fewest, since) = (size, round);
            } else if round - since > PATIENCE.min(self.order.len()) {
                break;
            }
            for window in windows {
                let after = self.states[window.end];
                if self.reorder(window.clone()).is_err() || self.states[window.end] != after {
                    self.reorder(whole.clone())?;
                    break;
                }
            }
        }
        Err(Swept::Open)
    }

    /// Sweeps the operations at these places again.
    fn reorder(&mut self, places: Range<usize>) -> Result<(), Swept> {
        match self.sweep.run(self.all, self.states[places.start], &self.order[places.clone()], EFFORT) {
            Swept::Order(order) => self.adopt(places, &order),
            other => return Err(other),
        }
        Ok(())
    }

    fn adopt(&mut self, places: Range<usize>, order: &[u32]) {
        self.order[places.clone()].copy_from_slice(order);
        self.stretches.touch(&places);
        for (place, &item) in places.zip(order) {
            self.place[item as usize] = place;
            self.all.step(&{ self.states[place] }, item, &mut |after| self.states[place + 1] = after);
        }
    }

    /// Turns the clauses into wishes. Returns the broken wishes, each with its margin.
    fn wish(&mut self) -> Result<Vec<(u32, u32, usize)>, Swept> {
        let (wishes, place) = (&mut self.sweep.wishes, &self.place);
        let holds = |&(first, then): &(u32, u32)| place[first as usize] < place[then as usize];
        let mut broken = Vec::new();
        for Clause { pairs, wished, weight, about } in &mut self.clauses {
            if let Some(&(first, then)) = pairs.get(*wished).filter(|_| *weight > 0) {
                if holds(&(first, then)) {
                    continue;
                }
                let own = &mut wishes[then as usize];
                own.swap_remove(
                    own.iter().position(|wish| *wish == (first, *weight)).expect("it was wished for"),
                );
            }
            pairs.retain(|&(first, then)| !wishes[first as usize].contains(&(then, MUST)));
            if pairs.is_empty() {
                return Err(Swept::Stuck(
                    about[0],
                    about.iter().copied().filter(|&item| item != NONE).collect(),
                ));
            }
            let margin = MARGIN + (*weight as usize).min(10 * MARGIN);
            // Without noise, conflicting clauses would take turns for ever.
            let noise = FxBuildHasher.hash_one((*weight, *about, *weight)) as usize >> 8 & 0xffff;
            *wished =
                pairs.iter().position(holds).unwrap_or(if *weight == 0 { 0 } else { noise % pairs.len() });
            *weight = if pairs.len() == 1 { MUST } else { *weight + 1 + (noise >> 14) as u32 };
            let (first, then) = pairs[*wished];
            wishes[then as usize].push((first, *weight));
            if !holds(&(first, then)) {
                // A wish that must hold gets more room, because everything is swept again if it does not fit.
                let margin = if *weight == MUST { margin + 3 * MARGIN } else { margin };
                broken.push((first, then, margin));
            }
        }
        Ok(broken)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::monitors::tests::ends::{BOTH_ENDS, run};
    use crate::engine::monitors::tests::random::Random;
    use crate::history::History;
    use crate::model::Model;
    use crate::spec::{RecordedSpec, object_of};
    use tribunal_tiers::cases;

    /// Whether a deque is linearizable; `None` if that stays open.
    fn holds(history: &History, least_stretch: usize) -> Option<bool> {
        let kind = SpecKind::Deque;
        let ops: Vec<_> = history.ops().collect();
        let line = Timeline::new(history, Model::Linearizable, &ops).unwrap();
        let spec = Named::of_kind(kind, history, object_of(history, kind, ops[0]).unwrap()).unwrap();
        let meter = Meter::unlimited();

        let sweep = Sweep::new(&line, &meter, Vec::new());
        match decide(kind, &spec, &Calls::new(history, &line), sweep, least_stretch) {
            Swept::Order(_) => Some(true),
            Swept::Stuck(..) => Some(false),
            Swept::Open => None,
        }
    }

    #[test]
    fn short_stretches_give_the_verdict_of_whole_replays() {
        let mut verdicts = FxHashSet::default();
        for seed in 0..cases::<u64>(60, 600) {
            let history = run(BOTH_ENDS, [60, 3, 4 * (seed % 2), 10 * (seed % 3)], &mut Random::new(seed));
            let verdict = holds(&history, STRETCH);

            assert_eq!(holds(&history, 2), verdict, "seed {seed}");
            verdicts.extend(verdict);
        }
        assert_eq!(verdicts.len(), 2);
    }
}
