//! k-atomic: each read returns one of the last k writes. This module finds the least k.
//!
//! # Algorithm
//! Keys are independent, and the stalest one decides. If the clusters of a key are known, [`points`] bounds
//! its least k from both sides. The greatest lower bound of all keys is the first candidate. For a key whose
//! upper bound is above it, [`positions`] finds the least k. A key without clusters is searched ([`window`]),
//! and the candidate grows until there is a view. So a key gets more work only if it may need more than the
//! others.
//!
//! ```text
//! W(1)  ├──┤
//! W(2)        ├──┤
//! R(1)              ├──┤       the last value but one: k is 2
//! ```
//!
//! A cas must find the last value, so with a cas there may be no k at all. A register that remembers every value checks that
//! first.
//!
//! # Complexity
//! O(n log n) where the bounds meet, and polynomial where the clusters are known. Otherwise that of the
//! searches, for each candidate.

use super::zones::Zones;
use super::{Found, Question, Stopped, least, points, positions, takes_part, window};
use crate::evidence::{OneStep, Refutation, Staleness, View, Witness};
use crate::history::{Function, History, OpId};
use crate::limits::Stop;
use crate::model::Model;
use crate::problem::parts::{Parts, split};
use crate::sync;
use crate::verdict::LeastBound;
use std::num::NonZeroU32;

/// What is known of a part.
struct Part<'a> {
    ops: &'a [OpId],
    /// A lower bound of its least k.
    least: u32,
    /// An upper bound of its least k.
    most: u32,
    /// A view that achieves `most`, if there is one yet.
    view: Option<Vec<OpId>>,
    /// A read that shows `least`, its source left out.
    shown: Option<(OpId, Vec<OpId>)>,
    /// There may be no k at all.
    doubtful: bool,
    /// Its clusters are known.
    easy: bool,
}

/// Checks k-atomic; `None` = any k is allowed.
pub(super) fn judge(
    question: Question<'_>,
    bound: Option<NonZeroU32>,
) -> (Result<Found, Stopped>, &'static str) {
    let history = question.history;
    let parts = split(history, Model::Linearizable, &|op| takes_part(history, op));
    let known: Vec<Part<'_>> =
        sync::map_numbers(parts.len(), |part| look(question, bound, &parts, parts.get(part)));
    let least = known.iter().map(|part| part.least).max().unwrap_or(1);
    let searched = known.iter().filter(|part| part.view.is_none() || part.most > least).count();
    let method = match searched {
        0 => "zones",
        some if some < known.len() || known.iter().any(|part| part.easy) => "zones and search",
        _ => "search",
    };
    (whole(question, bound, &parts, known, least), method)
}

/// Bounds of a part's least k.
fn look<'a>(question: Question<'_>, bound: Option<NonZeroU32>, parts: &Parts, ops: &'a [OpId]) -> Part<'a> {
    let history = question.history;
    let writes = ops.iter().filter(|&&op| super::may_write(history, op)).count();
    let most = u32::try_from(writes).unwrap_or(u32::MAX - 1) + 1;
    let Some(zones) = Zones::of(history, parts, ops) else {
        let doubtful =
            ops.iter().any(|op| history.function(*op) == Function::Cas || parts.after.contains_key(op));
        return Part { ops, least: 1, most, view: None, shown: None, doubtful, easy: false };
    };
    let known = points::bounds(&zones.zones);
    let shown = bound.filter(|bound| bound.get() < known.least).and_then(|bound| {
        let between = points::between(&zones.zones, known.shown_by, bound.get() as usize);
        let writes = between.into_iter().map(|cluster| zones.clusters.clusters[cluster as usize].writer);
        let writes = writes.map(|item| zones.line.op[item as usize]).collect();
        Some((last_read(&zones, known.shown_by)?, writes))
    });
    let view = points::view(history, &zones, &known.points);
    let (least, most) = (known.least, known.most.max(known.least));
    Part { ops, least, most, view: Some(view), shown, doubtful: false, easy: true }
}

/// The read of a cluster that is called last.
fn last_read(zones: &Zones, place: usize) -> Option<OpId> {
    let item = zones.line.call.binary_search(&zones.zones[place].last_call).ok()?;
    Some(zones.line.op[item])
}

/// The answer from what is known of the parts.
fn whole(
    question: Question<'_>,
    bound: Option<NonZeroU32>,
    parts: &Parts,
    mut known: Vec<Part<'_>>,
    least: u32,
) -> Result<Found, Stopped> {
    if let Some(bound) = bound.filter(|bound| bound.get() < least) {
        let shown =
            known.iter_mut().filter(|part| part.least > bound.get()).find_map(|part| part.shown.take());
        let (read, with) = shown.expect("a part that needs more shows it");
        return Ok(Err(Refutation::OneStep { kind: OneStep::Outdated, read, with }));
    }
    let mut k = least;
    for part in &mut known {
        if part.view.is_some() && part.most <= k {
            continue;
        }
        match settle(question, bound, parts, part, k)? {
            Ok((view, found)) => {
                part.view = Some(view);
                k = k.max(found);
            }
            Err(refutation) => return Ok(Err(refutation)),
        }
    }
    let views = known.into_iter().map(|part| part.view.unwrap_or_default()).collect();
    let bound = Staleness::Versions(k);
    Ok(Ok((Witness::Stale { views: by_key(question.history, views), bound }, bound)))
}

/// A view of a part with the least k that is no less than `k`.
fn settle(
    question: Question<'_>,
    bound: Option<NonZeroU32>,
    parts: &Parts,
    part: &mut Part<'_>,
    least: u32,
) -> Result<Result<(Vec<OpId>, u32), Refutation>, Stopped> {
    let Question { history, meter, evidence, .. } = question;
    if part.doubtful {
        let any = window::decide(history, parts, part.ops, None, evidence, meter);
        if let Err(refutation) = any.map_err(|why| stopped(why, least, None))? {
            return Ok(Err(refutation));
        }
    }
    let mut k = least;
    if part.easy
        && let Some(zones) = Zones::of(history, parts, part.ops)
    {
        let found = by_positions(question, &zones, part, least);
        k = found.map_err(|(stop, k, most)| stopped((stop, String::new()), k, Some(most)))?;
        // Only the search finds the operations that refute a bound.
        k = bound.map_or(k, |bound| k.min(bound.get()));
        if k < part.most && !evidence {
            return Ok(Err(Refutation::core(part.ops.to_vec(), true)));
        }
    }
    loop {
        if k >= part.most
            && let Some(view) = part.view.take()
        {
            return Ok(Ok((view, part.most)));
        }
        let last = bound.is_some_and(|bound| bound.get() <= k);
        let found = window::decide(history, parts, part.ops, Some(k), evidence && last, meter);
        let most = part.view.as_ref().map(|_| part.most);
        match found.map_err(|why| stopped(why, k, most))? {
            Ok(view) => return Ok(Ok((view, k))),
            Err(refutation) if last => return Ok(Err(refutation)),
            Err(_) => k += 1,
        }
    }
}

/// A search has reached a limit, while k was known to lie in this range.
fn stopped((stop, search): (Stop, String), at_least: u32, at_most: Option<u32>) -> Stopped {
    Stopped::knowing(LeastBound::Versions { at_least, at_most }, stop, &search)
}

/// Finds the least k of a part with known clusters that is at least `lowest`, and gives the part its view.
///
/// # Errors
/// The limit, and the bounds of k that were known by then.
fn by_positions(
    question: Question<'_>,
    zones: &Zones,
    part: &mut Part<'_>,
    lowest: u32,
) -> Result<u32, (Stop, u32, u32)> {
    let most = part.most;
    let mut best = None;
    let mut holds = |k: u64| {
        let k = k as u32;
        let order =
            if k < most { positions::order(&zones.zones, k, question.meter)? } else { return Ok(true) };
        let is_enough = order.is_some();
        best = order.map(|order| (k, order)).or(best.take());
        Ok(is_enough)
    };
    least::between(lowest.into(), most.into(), &mut holds)
        .map_err(|(stop, (low, high))| (stop, low as u32, high.map_or(most, |high| high as u32)))?;

    if let Some((k, order)) = best {
        part.view = Some(points::view_of_order(question.history, zones, &order));
        part.most = k;
    }
    Ok(part.most)
}

/// Each part's view, with its key if it has only one.
fn by_key(history: &History, views: Vec<Vec<OpId>>) -> Vec<View> {
    let key = |op: OpId| history.micro(op).key();
    let view = |order: Vec<OpId>| {
        let first = order.first().and_then(|&op| key(op));
        let key = first.filter(|_| order.iter().all(|&op| key(op) == first));
        View { process: None, key, order }
    };
    views.into_iter().map(view).collect()
}
