//! Checks linearizability of registers from the history's columns alone, for callers that need no view.
//!
//! # Problem
//! As in [`super`], but for all keys at once. Most histories are consistent, and write small numbers or long strings, each once.
//!
//! # Algorithm
//! Each number has a place in a table, and a long string counts as its number among the interned values.
//! One pass gathers the zone of each written value there, with the recorded times and without
//! ranks. If the zones of a key can [follow each other](order), that key is linearizable. The other keys are *suspects*. They are left to
//! the full procedures, which also find the evidence.
//!
//! ```text
//! W(7)  ├───┤            value   7: called ├, least return ┤ of all three, greatest call
//! R(7)     ├────┤                 │
//! R(7)        ├───┤      zone     └─┤▒├     backward: no forward zone may hold it
//! ```
//!
//! # Why it is correct
//! As in [`super`]. Intervals are closed: one operation precedes another iff it returns before the instant at which the other is
//! called. If operations of a process touch, program order adds constraints, so such histories are left to other procedures.
//!
//! # Complexity
//! O(n log n), and O(n) if the values are read soon after they are written. Each thread gathers the zones of some of the places. It
//! passes over the blocks of operations that have none of them.

mod order;

use super::super::timeline::NONE;
use crate::history::{Function, History, KeyId, NEVER, Outcome, Singles, Value};
use crate::limits::Meter;
use crate::sync::Team;
use order::{Periods, Sorted, Zone};
use std::hint::select_unpredictable;
use std::ops::Range;
use std::sync::OnceLock;

/// How the work is divided, in operations.
#[derive(Clone, Copy)]
struct Sizes {
    /// With this many, a thread's work takes longer than handing it over.
    many: usize,
    block: usize,
    /// The zones of a period are sorted within the nearest cache.
    period: usize,
}

const SIZES: Sizes = Sizes { many: 1 << 16, block: 1 << 10, period: 1 << 11 };

/// Places end here. Negative numbers and values that are not numbers map to this bound or above.
const NOWHERE: u64 = 1 << 62;

/// Why there is no answer.
#[derive(Clone, Copy)]
enum Unsaid {
    /// Two keys have a number in common, or the numbers need too many places.
    Shared,
    Unusual,
}

/// The keys that may not be linearizable, if the pass applies. They are found once for a history.
pub(crate) struct SuspectKeys(Option<Vec<KeyId>>);

impl SuspectKeys {
    /// The keys, ascending. All others are linearizable as registers.
    pub(crate) fn of(history: &History, meter: &Meter) -> Option<Vec<KeyId>> {
        history.singles()?;
        let room = history.len() * 2 * size_of::<Zone>();
        let has_room = meter.charge(room).and_then(|()| meter.check()).is_ok();
        meter.refund(room);
        if has_room { history.fact(|| Self(suspects(history, SIZES))).0.clone() } else { None }
    }

    /// The same, if some check has looked for them.
    pub(crate) fn known(history: &History) -> Option<Vec<KeyId>> {
        history.known_fact::<Self>()?.0.clone()
    }
}

fn suspects(history: &History, sizes: Sizes) -> Option<Vec<KeyId>> {
    let ops = history.singles()?;
    let initial: Vec<Value> =
        (0..history.key_count()).map(|key| history.initial(KeyId::from_index(key))).collect();
    // The loop never ends early within a block, so many entries are compared at once.
    let reads_and_writes = |block: &[Function]| {
        block.iter().fold(true, |all, function| all & matches!(function, Function::Read | Function::Write))
    };
    // Where nothing happened there is nothing to accept.
    if !ops.function.chunks(1 << 12).all(reads_and_writes)
        || (0..ops.len()).all(|op| ops.outcome(op) == Outcome::Fail)
    {
        return None;
    }
    let team = Team::new(ops.len() < sizes.many);
    let first_write = ops.function.iter().position(|&function| function == Function::Write);
    let are_interned = first_write.is_some_and(|op| ops.value[op].interned().is_some());
    let judged =
        |from: &[u64]| Table { ops: &ops, initial: &initial, from, are_interned, sizes }.judge(&team);
    let mut from = vec![0_u64; initial.len()];
    match judged(&from) {
        Ok(keys) => Some(keys),
        Err(Unsaid::Unusual) => None,
        // Then each key has places of its own.
        Err(Unsaid::Shared) => {
            for (&key, value) in ops.key.iter().zip(ops.value) {
                let own = number(*value, are_interned).map_or(0, |number| number.saturating_add(1));
                let width = &mut from[key as usize];
                *width = own.max(*width);
            }
            let mut all = 0_u64;
            for from in &mut from {
                let width = std::mem::replace(from, all);
                all = all.saturating_add(width);
            }
            if all <= 2 * ops.len() as u64 { judged(&from).ok() } else { None }
        }
    }
}

/// Only one kind of value has numbers, so that no two values share one.
#[inline]
fn number(value: Value, are_interned: bool) -> Option<u64> {
    if are_interned {
        value.interned().map(|row| row as u64)
    } else {
        value.as_small_int().map(i64::cast_unsigned)
    }
}

/// Operations whose values have places. Those of a key's numbers start at `from`.
struct Table<'a> {
    ops: &'a Singles<'a>,
    initial: &'a [Value],
    from: &'a [u64],
    are_interned: bool,
    sizes: Sizes,
}

/// What one member finds in one phase.
type Found<T> = OnceLock<Result<T, Unsaid>>;

/// What all members found, or the first reason to stop.
fn of_all<T>(found: &[Found<T>]) -> Result<Vec<&T>, Unsaid> {
    found.iter().map(|own| own.get().ok_or(Unsaid::Unusual)?.as_ref().map_err(|&why| why)).collect()
}

/// The zones of the places that one thread looks at.
struct Stretch {
    zones: Sorted,
    /// For each key, the last call of a read that returned the initial value, if that value has its place here. [`NEVER`] if
    /// a zone is not valid.
    untouched: Vec<i64>,
}

impl Table<'_> {
    /// The keys with a zone that is not valid by itself, or that conflicts with another zone or with the reads of the initial value.
    fn judge(&self, team: &Team) -> Result<Vec<KeyId>, Unsaid> {
        let periods = Periods::new(self.ops.start, self.sizes.period);
        let (blocks, stretches, runs) = (team.places(), team.places(), team.places());
        let reach = |member| {
            let own = team.share(member, self.ops.len().div_ceil(self.sizes.block));
            Ok(own.map(|block| self.reach(block)).collect::<Vec<_>>())
        };
        let stretch = |member: usize| {
            let blocks: Vec<&Vec<Range<u64>>> = of_all(&blocks)?;
            let blocks = || blocks.iter().copied().flatten();
            let places = blocks().map(|reach| reach.end).max().unwrap_or(0);
            if places > 2 * self.ops.len() as u64 {
                return Err(Unsaid::Shared);
            }
            let own = team.share(member, places as usize);
            // Values without a place belong to the first stretch.
            let is_near = |reach: &Range<u64>| {
                member == 0 && reach.start == 0
                    || reach.start < own.end as u64 && (own.start as u64) < reach.end
            };
            let near = blocks().enumerate().filter(|(_, reach)| is_near(reach));
            self.stretch(near.flat_map(|(block, _)| self.block(block)), (own.clone(), member == 0), &periods)
        };
        let run = |member| {
            let zones: Vec<&Sorted> =
                of_all(&stretches)?.into_iter().map(|own: &Stretch| &own.zones).collect();
            Ok(order::run(&zones, team.share(member, periods.len()), self.initial.len()))
        };
        team.run(&[
            &|member| _ = blocks[member].set(reach(member)),
            &|member| _ = stretches[member].set(stretch(member)),
            &|member| _ = runs[member].set(run(member)),
        ]);
        let (stretches, runs) = (of_all(&stretches)?, of_all(&runs)?);
        let follows = |key: usize| {
            let untouched = stretches.iter().map(|own| own.untouched[key]).max().unwrap_or(i64::MIN);
            untouched != NEVER
                && runs.iter().try_fold(untouched, |latest, run| run[key].after(latest)).is_some()
        };
        Ok((0..self.initial.len()).filter(|&key| !follows(key)).map(KeyId::from_index).collect())
    }

    fn block(&self, block: usize) -> Range<usize> {
        block * self.sizes.block..self.ops.len().min((block + 1) * self.sizes.block)
    }

    /// [`NOWHERE`] or more if the operation's value has none.
    #[inline]
    fn place(&self, op: usize) -> u64 {
        let number = number(self.ops.value[op], self.are_interned).unwrap_or(NOWHERE);
        self.from[self.ops.key[op] as usize].saturating_add(number)
    }

    /// The places of a block lie in this range. It starts at 0 if a value has no place.
    fn reach(&self, block: usize) -> Range<u64> {
        let (least, end) = self.block(block).fold((u64::MAX, 0), |(least, end), op| {
            let place = self.place(op);
            if place < NOWHERE { (place.min(least), end.max(place + 1)) } else { (0, end) }
        });
        least..end
    }

    /// Gathers the zones of some places from these operations. The first stretch also has the values without a place.
    fn stretch(
        &self,
        near: impl Iterator<Item = usize>,
        (places, is_first): (Range<usize>, bool),
        periods: &Periods,
    ) -> Result<Stretch, Unsaid> {
        let Self { ops, initial, .. } = *self;
        let mut zones = vec![Zone { key: NONE, tag: NONE, first: NEVER, last: i64::MIN }; places.len()];
        let mut untouched = vec![i64::MIN; initial.len()];
        for op in near {
            let (key, value, place) = (ops.key[op], ops.value[op], self.place(op));
            let at = place.wrapping_sub(places.start as u64);
            if at >= zones.len() as u64 && (place < NOWHERE || !is_first) {
                continue;
            }
            // Reads and writes alternate almost at random, so this code does not branch on the kind.
            let (writes, outcome) = (ops.function[op] == Function::Write, ops.outcome(op));
            if (outcome != Outcome::Ok || value == Value::ABSENT) && (outcome == Outcome::Fail || !writes) {
                continue;
            }
            if value == initial[key as usize] {
                if writes {
                    return Err(Unsaid::Unusual);
                }
                let last = &mut untouched[key as usize];
                *last = ops.start[op].max(*last);
                continue;
            }
            let Some(zone) = zones.get_mut(at as usize) else { return Err(Unsaid::Unusual) };
            let is_shared = (zone.key != NONE) & (zone.key != key);
            let write = select_unpredictable(writes, op as u32, NONE);
            if is_shared | (write.max(zone.tag) != NONE) {
                return Err(if is_shared { Unsaid::Shared } else { Unsaid::Unusual });
            }
            let (first, last) = (ops.end(op).min(zone.first), ops.start[op].max(zone.last));
            *zone = Zone { key, tag: write.min(zone.tag), first, last };
        }
        // A value that occurs must have been written, and no read of it may end before that.
        let zones = periods.sort(zones, |zone| {
            if zone.key != NONE && (zone.tag == NONE || zone.first < ops.start[zone.tag as usize]) {
                untouched[zone.key as usize] = NEVER;
            }
        });
        Ok(Stretch { zones, untouched })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::history::{HistoryBuilder, Micro, Operation};
    use crate::model::Model;
    use crate::naive::{NaiveOptions, judge};
    use proptest::prelude::*;
    use proptest::test_runner::{Config, TestRunner};
    use std::cell::Cell;
    use tribunal_tiers::cases;

    /// Process, key, value (odd: written), the instants before and within it, and its outcome.
    type Draft = (i64, i64, i64, i64, i64, u8);

    fn history(drafts: &[Draft]) -> History {
        let (mut builder, mut free) = (HistoryBuilder::new(), [0; 3]);
        builder.set_spec("register");
        for (&(process, key, value, before, within, outcome), number) in drafts.iter().zip(1..) {
            let start = free[process as usize] + before;
            let end = start + within;
            free[process as usize] = end;
            let (function, value) = match value {
                // Mostly a value that no other operation writes.
                1..=9 if value % 2 == 1 => (Function::Write, builder.int(if value < 9 { number } else { 2 })),
                0 => (Function::Read, Value::NULL),
                _ => (Function::Read, builder.int(value / 2)),
            };
            // Long strings are interned, and their numbers meet those of the other key.
            let value = match value.as_small_int().filter(|_| key == 1 && drafts.len().is_multiple_of(2)) {
                Some(number) => builder.text(&format!("a long string {number}")),
                None => value,
            };
            let (by, key) = (builder.process_int(process), builder.int(key));
            let micros = [Micro::new(function, builder.key(key), value)];
            let outcome = [Outcome::Ok, Outcome::Fail, Outcome::Info][usize::from(outcome.saturating_sub(7))];
            let times = Operation {
                start: Some(start),
                end: Some(end),
                outcome,
                ..Operation::new(by, function, &micros)
            };
            builder.push(&times).unwrap();
        }
        builder.finish().unwrap()
    }

    #[test]
    fn what_is_accepted_is_linearizable() {
        let (accepted, consistent) = (Cell::new(0), Cell::new(0));
        let draft = (0..3_i64, 0..2_i64, 0..10_i64, 0..4_i64, 0..7_i64, 0..10_u8);
        let config = Config { failure_persistence: None, ..Config::with_cases(cases(400, 2000)) };
        let threads = rayon::ThreadPoolBuilder::new().num_threads(3).build().unwrap();
        let one = rayon::ThreadPoolBuilder::new().num_threads(1).build().unwrap();
        let run = TestRunner::new(config).run(&prop::collection::vec(draft, 1..7), |drafts| {
            let history = history(&drafts);
            let judged = judge(&history, Model::Linearizable, &NaiveOptions::default()).unwrap();
            prop_assert!(judged.is_consistent() || !yes(&history));
            let found = one.install(|| in_small_pieces(&history));
            prop_assert_eq!(&threads.install(|| in_small_pieces(&history)), &found);
            for (keys, key) in found
                .iter()
                .flat_map(|keys| (0..history.key_count()).map(move |key| (keys, KeyId::from_index(key))))
            {
                let alone = history.subset(&history.ops_on_keys([key]), &[]);
                let judged = judge(&alone, Model::Linearizable, &NaiveOptions::default()).unwrap();
                prop_assert_eq!(judged.is_consistent(), !keys.contains(&key));
            }
            consistent.set(consistent.get() + u32::from(judged.is_consistent()));
            accepted.set(accepted.get() + u32::from(yes(&history)));
            Ok(())
        });
        run.unwrap();
        // Touching operations and repeated values are left to other procedures.
        let (accepted, consistent) = (accepted.get(), consistent.get());
        assert!(accepted * 4 > consistent && consistent > accepted, "{accepted} of {consistent}");
    }

    /// Divides even a short history among threads, blocks and periods.
    fn in_small_pieces(history: &History) -> Option<Vec<KeyId>> {
        suspects(history, Sizes { many: 4, block: 2, period: 2 })
    }

    fn yes(history: &History) -> bool {
        in_small_pieces(history).is_some_and(|keys| keys.is_empty())
    }

    #[test]
    fn zones_of_one_key_are_apart() {
        // Written, read: both zones are forward.
        let apart = [(0, 0, 1, 1, 1, 0), (0, 0, 2, 1, 1, 0), (0, 0, 1, 1, 1, 0), (0, 0, 6, 1, 1, 0)];
        assert!(yes(&history(&apart)));
        let stale = [(0, 0, 1, 1, 1, 0), (0, 0, 1, 1, 1, 0), (0, 0, 2, 1, 1, 0)];
        assert!(!yes(&history(&stale)));
        // A write to another key does not make the read stale.
        let other = [(0, 0, 1, 1, 1, 0), (0, 1, 1, 1, 1, 0), (0, 0, 2, 1, 1, 0)];
        assert!(yes(&history(&other)));
    }
}
