//! Checks linearizability of registers from the history's columns alone, for callers that need no view.
//!
//! # Problem
//! As in [`super`], but for all keys at once. Most histories are consistent, and write small numbers, each once.
//!
//! # Algorithm
//! Each number has a place in a table. One pass gathers the zone of each written value there, with the recorded times and without
//! ranks. If no zones conflict, the answer is yes. All other cases are left to the full procedures, which also find the evidence.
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
//! O(n), and O(z log z) for z forward zones. Each thread gathers the zones of some of the places, and looks at all operations for it.

mod forward;

use super::super::timeline::NONE;
use crate::history::{Function, History, KeyId, NEVER, Outcome, Singles, Value};
use crate::limits::Meter;
use crate::sync;
use crate::sync::Team;
use forward::{Forward, Ordered};
use std::ops::Range;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

/// With this many operations, a thread's work takes longer than handing it over.
const MANY: usize = 1 << 16;

/// The zone of a value.
#[derive(Clone, Copy)]
struct Zone {
    /// [`NONE`]: nobody wrote or read it.
    key: u32,
    writes: u32,
    /// The call of the write.
    written: i64,
    /// The least return, and the greatest call.
    first: i64,
    last: i64,
}

impl Zone {
    /// Whether the value was written once, no read of it ended before the write, and no read that began after it found the
    /// initial value.
    fn is_right(&self, untouched: &[i64]) -> bool {
        self.writes == 1 && self.first >= self.written && self.first >= untouched[self.key as usize]
    }
}

const EMPTY: Zone = Zone { key: NONE, writes: 0, written: i64::MIN, first: NEVER, last: i64::MIN };

/// Places end here. Negative numbers and values that are not numbers map to this bound or above.
const NOWHERE: u64 = 1 << 62;

/// Why there is no answer.
enum Unsaid {
    /// Two keys have a number in common.
    Shared,
    Unusual,
}

/// True if a quick check shows that the history is linearizable as registers. False proves nothing.
pub(crate) fn accepts(history: &History, meter: &Meter) -> bool {
    let Some(ops) = history.singles() else { return false };
    let initial: Vec<Value> =
        (0..history.key_count()).map(|key| history.initial(KeyId::from_index(key))).collect();
    // The loop never ends early within a block, so many entries are compared at once.
    let reads_and_writes = |block: &[Function]| {
        block.iter().fold(true, |all, function| all & matches!(function, Function::Read | Function::Write))
    };
    if !ops.function.chunks(1 << 12).all(reads_and_writes) {
        return false;
    }
    let most = 2 * ops.len() as u64;
    let room = ops.len() * 2 * size_of::<Zone>();
    let has_room = meter.charge(room).and_then(|()| meter.check()).is_ok();
    meter.refund(room);
    // Where nothing happened there is nothing to accept.
    if !has_room || (0..ops.len()).all(|op| ops.outcome(op) == Outcome::Fail) {
        return false;
    }
    let blocks: Vec<&[Value]> = ops.value.chunks(MANY).collect();
    let widest = |block: &&[Value]| {
        block.iter().fold(0, |widest, value| value.as_small_int().map_or(0, i64::cast_unsigned).max(widest))
    };
    let widest = sync::map(&blocks, widest).into_iter().max().unwrap_or(0);
    let shared = vec![0; initial.len()];
    let judged =
        if widest < most { gather(&ops, &initial, &shared, widest + 1) } else { Err(Unsaid::Shared) };
    match judged {
        Ok(is_fine) => is_fine,
        Err(Unsaid::Unusual) => false,
        // Then each key has places of its own.
        Err(Unsaid::Shared) => {
            let mut from = vec![0_u64; initial.len()];
            for (&key, value) in ops.key.iter().zip(ops.value) {
                let own = value.as_small_int().map_or(0, |int| int.cast_unsigned().saturating_add(1));
                let width = &mut from[key as usize];
                *width = own.max(*width);
            }
            let mut all = 0_u64;
            for from in &mut from {
                let width = std::mem::replace(from, all);
                all = all.saturating_add(width);
            }
            all <= most && gather(&ops, &initial, &from, all).is_ok_and(|is_fine| is_fine)
        }
    }
}

/// Gathers the zones; the places of a key's numbers start at `from`. Returns whether each zone is valid by itself, and conflicts
/// neither with another zone of its key nor with the reads of the initial value.
fn gather(ops: &Singles<'_>, initial: &[Value], from: &[u64], places: u64) -> Result<bool, Unsaid> {
    let places = usize::try_from(places).map_err(|_| Unsaid::Unusual)?;
    let team = Team::new(ops.len() < MANY);
    let width = places.div_ceil(team.size());
    let (stretches, lists, parts) = (team.places(), team.places(), team.places());
    // A single list is already sorted.
    let ordered = if team.size() > 1 { &parts } else { &lists };
    // A phase does nothing once an earlier phase has found a reason to stop.
    let fits = AtomicBool::new(true);
    let go_on = || fits.load(Relaxed);
    let check = |fit: bool| fits.fetch_and(fit, Relaxed);
    team.run(&[
        &|member| {
            let first = places.min(member * width);
            let stretch = stretch(ops, initial, from, first..places.min(first + width));
            check(stretch.is_ok());
            _ = stretches[member].set(stretch);
        },
        &|member| {
            if let Some(Ok(stretch)) = stretches[member].get().filter(|_| go_on()) {
                let untouched = untouched(&stretches, initial.len());
                check(stretch.seen().all(|zone| zone.is_right(&untouched)));
                _ = lists[member].set(stretch.forward());
            }
        },
        &|member| {
            if go_on() && team.size() > 1 {
                _ = parts[member].set(forward::part(&lists, member));
            }
        },
        &|member| {
            if let Some(Ok(stretch)) = stretches[member].get().filter(|_| go_on()) {
                let forward = Ordered::new(ordered);
                check((member > 0 || forward.are_apart()) && stretch.is_apart_from(&forward, initial.len()));
            }
        },
    ]);
    for stretch in stretches {
        stretch.into_inner().unwrap_or(Err(Unsaid::Unusual))?;
    }
    Ok(go_on())
}

/// For each key the last call of a read that returned the initial value.
fn untouched(stretches: &[OnceLock<Result<Stretch, Unsaid>>], keys: usize) -> Vec<i64> {
    let mut untouched = vec![i64::MIN; keys];
    for stretch in stretches.iter().filter_map(|stretch| stretch.get()?.as_ref().ok()) {
        untouched.iter_mut().zip(&stretch.untouched).for_each(|(last, &own)| *last = own.max(*last));
    }
    untouched
}

/// The zones of the places that one thread looks at.
struct Stretch {
    zones: Vec<Zone>,
    /// For each key, the last call of a read that returned the initial value, if that value has its place here.
    untouched: Vec<i64>,
}

impl Stretch {
    /// The zones that may conflict with others. A write that was not read and may not have happened conflicts with none.
    fn seen(&self) -> impl Iterator<Item = &Zone> {
        self.zones.iter().filter(|zone| zone.key != NONE && zone.first != NEVER)
    }

    /// The forward zones, sorted.
    fn forward(&self) -> Vec<Forward> {
        // Unused capacity costs less than moving a vector that grows.
        let mut forward: Vec<Forward> = Vec::with_capacity(self.zones.len());
        let zones = self.seen().filter(|zone| zone.first < zone.last);
        forward.extend(zones.map(|zone| (zone.key, zone.first, zone.last)));
        forward.sort();
        forward
    }

    /// Whether no forward zone contains a backward zone of its key.
    fn is_apart_from(&self, forward: &Ordered<'_>, keys: usize) -> bool {
        // Consecutive lookups are mostly for neighbours.
        let mut near = vec![0; keys];
        self.seen().filter(|zone| zone.last <= zone.first).all(|zone| {
            let before = forward.before(zone.key, zone.last, &mut near[zone.key as usize]);
            before.is_none_or(|&(key, _, last)| key != zone.key || zone.first >= last)
        })
    }
}

/// Gathers the zones of some places. Values without a place are handled with the first stretch.
fn stretch(
    ops: &Singles<'_>,
    initial: &[Value],
    from: &[u64],
    places: Range<usize>,
) -> Result<Stretch, Unsaid> {
    let mut zones = vec![EMPTY; places.len()];
    let mut untouched = vec![i64::MIN; initial.len()];
    for (op, (&key, &value)) in ops.key.iter().zip(ops.value).enumerate() {
        let number = value.as_small_int().map_or(NOWHERE, i64::cast_unsigned);
        let place = from[key as usize].saturating_add(number);
        let at = place.wrapping_sub(places.start as u64);
        // Most operations belong to the places of other threads.
        if at >= zones.len() as u64 && (place < NOWHERE || places.start > 0) {
            continue;
        }
        let (writes, outcome) = (ops.function[op] == Function::Write, ops.outcome(op));
        if outcome == Outcome::Fail || !writes && (outcome == Outcome::Info || value == Value::ABSENT) {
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
        let (start, end) = (ops.start[op], ops.end(op));
        // Reads and writes alternate almost at random, so this code does not branch on the kind.
        let is_shared = (zone.key != NONE) & (zone.key != key);
        if is_shared | (writes & (zone.writes > 0)) {
            return Err(if is_shared { Unsaid::Shared } else { Unsaid::Unusual });
        }
        *zone = Zone {
            key,
            writes: zone.writes + u32::from(writes),
            written: if writes { start } else { zone.written },
            first: end.min(zone.first),
            last: start.max(zone.last),
        };
    }
    Ok(Stretch { zones, untouched })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::history::{HistoryBuilder, Micro, Operation};
    use crate::model::Model;
    use crate::naive::{NaiveOptions, judge};
    use crate::testing::cases;
    use proptest::prelude::*;
    use proptest::test_runner::{Config, TestRunner};
    use std::cell::Cell;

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
        let config = Config { failure_persistence: None, ..Config::with_cases(cases(2000)) };
        let run = TestRunner::new(config).run(&prop::collection::vec(draft, 1..7), |drafts| {
            let history = history(&drafts);
            let judged = judge(&history, Model::Linearizable, &NaiveOptions::default()).unwrap();
            prop_assert!(judged.is_consistent() || !yes(&history));
            consistent.set(consistent.get() + u32::from(judged.is_consistent()));
            accepted.set(accepted.get() + u32::from(yes(&history)));
            Ok(())
        });
        run.unwrap();
        // Touching operations and repeated values are left to other procedures.
        let (accepted, consistent) = (accepted.get(), consistent.get());
        assert!(accepted * 4 > consistent && consistent > accepted, "{accepted} of {consistent}");
    }

    fn yes(history: &History) -> bool {
        accepts(history, &Meter::unlimited())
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
