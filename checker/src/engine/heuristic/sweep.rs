//! Linearizability of a register whose values repeat. A long history is cut into stretches, and each gets a [`pass`] of its own.
//!
//! # Algorithm
//! The stretches overlap. At the edges of one, operations are *loose*: they may find any value, because what they read may lie
//! outside. A pass soon forgets how it began, so in the overlap two passes mostly make the same choices. Their orders are joined
//! at a *seam*: a place where both have placed the same operations, and hold the same value.
//!
//! ```text
//! stretch 1   ━━━━━━━━━━━━━━━━━━━━━━━━━┿──┄┄        ┄ loose
//! stretch 2                        ┄┄──┿━━━━━━━━━━━━━━━━━━━━━━━
//! ```
//!
//! The threads share the stretches. Their lengths are fixed, so the result does not depend on the threads. If a pass or a seam
//! fails, two stretches become one. If that happens too often, one pass goes over everything.
//!
//! # Correctness
//! Each order is legal from its first seam to its second, because no loose operation stands there and the values at the seams are
//! equal. At a seam, the earlier order has every operation that the later one has before it, so none is lost, and none comes twice.
//! An operation that precedes one before the seam begins earlier. So it is in the earlier order, and also before the seam.
//!
//! # Complexity
//! That of a pass. Beside the result, memory is needed only for the stretches in progress.

mod flight;
mod pass;

use crate::history::{History, OpId};
use crate::limits::Meter;
use crate::model::Model;
use crate::problem::{Problem, interval};
use crate::sort;
use crate::spec::Decoder;
use crate::sync;
use rustc_hash::FxHashMap;
use std::borrow::Cow;
use std::ops::Range;
use std::sync::atomic::{AtomicUsize, Ordering};

/// How a long history is cut.
#[derive(Clone, Copy)]
pub(crate) struct Stretches {
    /// The operations of a stretch without its overlaps.
    pub length: usize,
    /// A stretch has at least this many more on each side. The outer half of those at its beginning are loose.
    pub least_overlap: usize,
    /// The overlap for each operation that is in flight.
    pub overlap_each: usize,
}

/// At most this many stretches become one.
const JOINED: usize = 4;

/// The operations of one register.
pub(crate) struct Sweep<'a, E> {
    pub history: &'a History,
    pub model: Model,
    pub ops: &'a [OpId],
    /// The calls and returns of some of them.
    pub problem: &'a (dyn Fn(&[OpId]) -> Option<Problem> + Sync),
    /// It is asked about operations whose return a pass does not get past, and may take so many steps.
    pub refutes: &'a (dyn Fn(OpId, u64) -> Option<E> + Sync),
    /// The most configurations that a pass may keep.
    pub widest: usize,
    pub stretches: Stretches,
    pub meter: &'a Meter,
}

impl<E: Send> Sweep<'_, E> {
    /// A legal order, or what `refutes` has found.
    pub(crate) fn run(&self) -> Option<Result<Vec<OpId>, E>> {
        let in_stretches =
            (self.ops.len() >= 2 * self.stretches.length).then(|| self.in_stretches().transpose());
        in_stretches.flatten().or_else(|| self.pass(self.ops, &|_| false))
    }

    fn pass(&self, ops: &[OpId], is_loose: &dyn Fn(OpId) -> bool) -> Option<Result<Vec<OpId>, E>> {
        let decoder = &mut Decoder::new(self.history);
        pass::pass(&(self.problem)(ops)?, decoder, (self.widest, self.meter), is_loose, self.refutes)
    }

    fn times(&self, op: OpId) -> (i64, Option<i64>) {
        interval(self.history, self.model, op)
    }

    /// The joined orders of two or more stretches; `None` if too many passes or seams fail.
    pub(super) fn in_stretches(&self) -> Result<Option<Vec<OpId>>, E> {
        let Stretches { length, least_overlap, overlap_each } = self.stretches;
        let mut ops = Cow::Borrowed(self.ops);
        let block = |number: usize| &ops[number * length..ops.len().min((number + 1) * length + 1)];
        let unsorted = |number| (!block(number).is_sorted_by_key(|&op| self.times(op).0)).then_some(());
        if sync::find_first(ops.len().div_ceil(length), unsorted).is_some() {
            sort::by_key(ops.to_mut(), |op| self.times(op).0);
        }
        let count = ops.len() / length;
        let border = |number: usize| (number as u64 * ops.len() as u64 / count as u64) as usize;
        // Where more operations are in flight, the longest ones pass more others.
        let (earlier, moment) = (&ops[..length], self.times(ops[length]).0);
        let flying = earlier.iter().filter(|&&op| self.times(op).1 >= Some(moment)).count();
        let overlap = (overlap_each * flying).clamp(least_overlap, length / 2);
        let stretch =
            |first: usize, last: usize| self.stretch(&ops, border(first)..border(last + 1), overlap);
        // Each with the number of its first stretch, and the places of its seam in the order before it and in its own.
        let mut joined: Vec<(Stretch, usize, (usize, usize))> = Vec::new();
        let mut ahead = Vec::new();
        for last in 0..count {
            if ahead.is_empty() {
                ahead = up_to_a_failure(last..count, |number| stretch(number, number));
                ahead.reverse();
            }
            let mut later = ahead.pop().unwrap_or(Ok(None))?;
            let mut first = last;
            loop {
                let seam = later.as_ref().and_then(|later| match joined.last() {
                    Some((earlier, _, (_, from))) => self.seam(earlier, later).filter(|seam| *from <= seam.0),
                    None => Some((0, 0)),
                });
                if let Some((later, seam)) = later.zip(seam) {
                    joined.push((later, first, seam));
                    break;
                }
                match joined.pop() {
                    Some((_, earlier, _)) if last - earlier < JOINED => first = earlier,
                    _ => return Ok(None),
                }
                later = stretch(first, last)?;
                if later.is_none() {
                    return Ok(None);
                }
            }
        }
        let mut order = Vec::with_capacity(ops.len());
        for (at, (stretch, _, (_, from))) in joined.iter().enumerate() {
            let until = joined.get(at + 1).map_or(stretch.order.len(), |(.., seam)| seam.0);
            order.extend(&stretch.order[*from..until]);
        }
        Ok(Some(order))
    }

    /// The order of the operations at these places, and of those that overlap with the neighbours. `ops` are sorted by start.
    fn stretch(&self, ops: &[OpId], own: Range<usize>, overlap: usize) -> Result<Option<Stretch>, E> {
        let start = |place: usize| ops.get(place).map(|&op| self.times(op).0);
        let places = own.start.saturating_sub(overlap)..ops.len().min(own.end + overlap);
        let (from, until) = (start(places.start + overlap / 2).filter(|_| own.start > 0), start(places.end));
        // An operation of unknown outcome may be needed long after its start, and need not happen where it
        // does not fit.
        let is_early = |op| Some(self.times(op).0) < from && self.times(op).1.is_some();
        let is_late = |op| self.times(op).1.zip(until).is_some_and(|(end, until)| end >= until);
        let order = self.pass(&ops[places], &|op| is_early(op) || is_late(op)).transpose()?;
        Ok(order.map(|order| {
            let first = order.iter().rposition(|&op| is_early(op)).map_or(0, |last| last + 1);
            let exact = first..order.iter().position(|&op| is_late(op)).unwrap_or(order.len());
            let last_shared = start(own.start + overlap);
            let shared =
                order.iter().copied().zip(0..).filter(|one| Some(self.times(one.0).0) <= last_shared);
            Stretch { shared: shared.collect(), order, exact }
        }))
    }

    /// The number of operations that each of two orders has before their seam.
    fn seam(&self, earlier: &Stretch, later: &Stretch) -> Option<(usize, usize)> {
        let is_certain = |op: &OpId| self.times(*op).1.is_some();
        let held = |order: &[OpId]| order.iter().rev().find_map(|&op| self.history.effect(op).left);
        let first = earlier.order.iter().position(|op| later.shared.contains_key(op))?;
        let last_own = earlier.order.iter().rposition(|op| is_certain(op) && !later.shared.contains_key(op));
        // The later order up to `next` has all that the earlier one has so far, and `more` other operations that must happen.
        let (mut next, mut more) = (0, 0);
        (first..earlier.exact.end).find_map(|at| {
            let op = &earlier.order[at];
            if let Some(&place) = later.shared.get(op) {
                more += later.order.iter().take(place + 1).skip(next).filter(|op| is_certain(op)).count();
                (next, more) = (next.max(place + 1), more - usize::from(is_certain(op)));
            }
            let is_seam = more == 0 && Some(at) >= last_own && next >= later.exact.start && {
                let value = held(&later.order[..next]);
                value.is_some() && value == held(&earlier.order[..=at])
            };
            is_seam.then_some((at + 1, next))
        })
    }
}

/// The results of some stretches, up to the first one that has no order. A failure is slow, and may end all the work.
fn up_to_a_failure<E: Send>(
    numbers: Range<usize>,
    stretch: impl Fn(usize) -> Result<Option<Stretch>, E> + Sync,
) -> Vec<Result<Option<Stretch>, E>> {
    let failed = AtomicUsize::new(numbers.len());
    let mut results = sync::map_numbers(numbers.len(), |at| {
        let result = if at < failed.load(Ordering::Relaxed) { stretch(numbers.start + at) } else { Ok(None) };
        if !matches!(result, Ok(Some(_))) {
            failed.fetch_min(at, Ordering::Relaxed);
        }
        result
    });
    results.truncate(failed.into_inner() + 1);
    results
}

/// The order of a stretch.
struct Stretch {
    order: Vec<OpId>,
    /// No loose operation stands at these places.
    exact: Range<usize>,
    /// The places of the operations that the stretch before it may have, too.
    shared: FxHashMap<OpId, usize>,
}
