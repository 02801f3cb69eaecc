//! delta-atomic: how much earlier reads must start for the history to be linearizable.
//!
//! # Algorithm
//! If a key's clusters are known ([`Zones`]), the zone algebra of linearizability decides. Let `f` be the least return of a
//! cluster and `s` its greatest call, with the calls of reads moved by Δ. Two clusters are in conflict iff `f1 < s2` and `f2 <
//! s1`. This is equivalent to "two forward zones overlap, or one covers a backward zone". Moving reads makes `s` smaller, down to
//! the write's own call, and does not change `f`. So the existence of a conflict is monotone in Δ, and bisection over whole
//! numbers finds the least Δ exactly. No step of the bisection sorts again, because clusters stay in the order of `f`. A cluster
//! is in conflict with an earlier one iff the greatest `s` of the clusters with `f` below its own `s` is above its `f`.
//!
//! ```text
//! W(1)  ├──┤
//! W(2)        ├──┤
//! R(1)               ├──┤
//!                ◄───               to come before W(2) the read must start so much earlier: Δ
//! ```
//!
//! Other keys are bisected, too. Each step checks linearizability with moved reads. Moving reads further only removes order
//! constraints, so that is monotone as well. For each key we ask only whether the Δ that the other keys already need is enough.
//!
//! The witness is the view of linearizability at the least Δ.
//!
//! # Complexity
//! O(n log n), and O(c log c) for each of at most 64 bisection steps over c clusters. Other keys take at most 64 linearizability
//! checks.
//!
//! # Reference
//! Golab, Li, Shah: Analyzing Consistency Properties for Fun and Profit, PODC 2011.

use super::zones::Zones;
use super::{Found, Question, Stopped, least, takes_part};
use crate::engine::linearizable::{self, BUDGETS};
use crate::engine::total_order::Subject;
use crate::evidence::{Staleness, View, Witness};
use crate::history::{Function, History, OpId, Outcome};
use crate::limits::{Meter, Stop};
use crate::model::Model;
use crate::problem::parts::split;
use crate::sort;
use crate::spec::SpecKind;
use crate::sync;
use crate::verdict::{Decision, LeastBound};

/// Checks delta-atomic; `None` = any Δ is allowed.
pub(super) fn judge(question: Question<'_>, bound: Option<u64>) -> (Result<Found, Stopped>, &'static str) {
    let history = question.history;
    let parts = split(history, Model::DeltaAtomic(Some(0)), &|op| takes_part(history, op));
    let easy: Vec<Option<u64>> = sync::map_numbers(parts.len(), |part| {
        Zones::of(history, &parts, parts.get(part)).map(|zones| of_zones(history, &zones))
    });
    let hard: Vec<&[OpId]> =
        (0..parts.len()).filter(|&part| easy[part].is_none()).map(|part| parts.get(part)).collect();
    let method = match (hard.len(), parts.len()) {
        (0, _) => "zones",
        (hard, all) if hard < all => "zones and search",
        _ => "search",
    };
    let least = easy.iter().flatten().copied().max().unwrap_or(0);
    (whole(question, bound, least, &hard), method)
}

/// The answer, given what the easy parts need.
fn whole(question: Question<'_>, bound: Option<u64>, easy: u64, hard: &[&[OpId]]) -> Result<Found, Stopped> {
    let mut least = easy;
    if let Some(bound) = bound.filter(|&bound| least > bound) {
        return at(question, bound);
    }
    for &ops in hard {
        let part = question.history.subset(ops, &[]);
        let asked = Question { history: &part, ..question };
        let most = bound.unwrap_or_else(|| spread(&part)).max(least);
        match least::between(least, most, &mut |delta| holds(asked, delta)) {
            Ok(Some(found)) => least = found,
            Ok(None) => return at(question, bound.unwrap_or_else(|| spread(question.history))),
            Err((stop, (at_least, enough_for_part))) => {
                return Err(Stopped::knowing(LeastBound::Time { at_least, enough_for_part }, stop, ""));
            }
        }
    }
    at(question, least)
}

/// The history with reads moved by `delta`.
fn moved(question: Question<'_>, delta: u64) -> Subject<'_> {
    let Question { history, meter, .. } = question;
    Subject { history, kind: SpecKind::Register, model: Model::DeltaAtomic(Some(delta)), meter }
}

fn verdict(question: Question<'_>, delta: u64) -> Decision {
    let meter = &Meter::start(&question.left()).for_purpose(question.meter.purpose());
    let subject = Subject { meter, ..moved(question, delta) };
    linearizable::decide(subject, &BUDGETS).expect("every operation has been decoded").0
}

/// Whether the history is linearizable with reads moved by `delta`.
fn holds(question: Question<'_>, delta: u64) -> Result<bool, Stop> {
    question.meter.check()?;
    if let Some(violated) = linearizable::violates(moved(question, delta), &BUDGETS).0 {
        return Ok(!violated);
    }
    match verdict(question, delta) {
        Decision::Consistent(_) => Ok(true),
        Decision::Violated(_) => Ok(false),
        Decision::Unknown(unknown) => Err(unknown.reason),
    }
}

/// The result of the linearizability check with reads moved by `delta`.
fn at(question: Question<'_>, delta: u64) -> Result<Found, Stopped> {
    let bound = Staleness::Time(delta);
    match verdict(question, delta) {
        Decision::Consistent(Witness::View(order)) => {
            let views = vec![View { process: None, key: None, order }];
            Ok(Ok((Witness::Stale { views, bound }, bound)))
        }
        Decision::Consistent(Witness::Views(views)) => Ok(Ok((Witness::Stale { views, bound }, bound))),
        Decision::Consistent(other) => unreachable!("no view: {other:?}"),
        Decision::Violated(refutation) => Ok(Err(refutation)),
        Decision::Unknown(unknown) => Err(Stopped { unknown, least_bound: None }),
    }
}

/// A time that moves every read before every end.
fn spread(history: &History) -> u64 {
    let ok = || history.ops().filter(|&op| history.outcome(op) == Outcome::Ok && takes_part(history, op));
    let reads = ok().filter(|&op| history.function(op) == Function::Read);
    let latest = reads.map(|op| history.start(op)).max();
    let first = ok().map(|op| history.end(op)).min();
    match (latest, first) {
        (Some(latest), Some(first)) if latest > first => latest.abs_diff(first).max(1),
        _ => 1,
    }
}

/// A cluster in the history's time.
#[derive(Clone, Copy)]
struct Times {
    /// The write's call; [`i64::MIN`] for the initial value.
    call: i64,
    /// The least return; [`i64::MIN`] for the initial value.
    first_return: i64,
    /// The greatest call of a read; [`i64::MIN`] if it is not read.
    last_read: i64,
}

impl Times {
    /// The greatest call, with reads moved.
    fn last_call(&self, delta: u64) -> i64 {
        self.call.max(self.last_read.saturating_sub_unsigned(delta))
    }
}

/// The least Δ for one key.
fn of_zones(history: &History, zones: &Zones) -> u64 {
    let mut all = times(history, zones);
    sort::by_key(&mut all, |times| times.first_return);
    let first = all.iter().map(|times| times.first_return).find(|&end| end > i64::MIN).unwrap_or(i64::MAX);
    // A Δ that makes every zone but the initial one backward, and ends the initial one before any other begins.
    let most = |times: &Times| {
        let end = if times.first_return == i64::MIN { first } else { times.first_return };
        if times.last_read > end { times.last_read.abs_diff(end) } else { 0 }
    };
    let most = all.iter().map(most).max().unwrap_or(0);
    let mut scratch = Vec::with_capacity(all.len() + 1);
    let found = least::between(0, most, &mut |delta| Ok(fit(&all, delta, &mut scratch)));
    found.ok().flatten().unwrap_or(most)
}

fn times(history: &History, zones: &Zones) -> Vec<Times> {
    let nothing = Times { call: i64::MIN, first_return: i64::MAX, last_read: i64::MIN };
    let mut all = vec![nothing; zones.clusters.clusters.len()];
    all[0].first_return = i64::MIN;
    let mut happened = vec![false; all.len()];
    for zone in &zones.zones {
        happened[zone.cluster as usize] = true;
    }
    for item in 0..zones.line.len() {
        let (cluster, op) = (zones.cluster_of(item), zones.line.op[item as usize]);
        let Some(times) = all.get_mut(cluster as usize) else { continue };
        times.first_return = times.first_return.min(history.end(op));
        if zones.is_write(history, item) {
            times.call = history.start(op);
        } else {
            times.last_read = times.last_read.max(history.start(op));
        }
    }
    all.into_iter().zip(happened).filter(|(_, happened)| *happened).map(|(times, _)| times).collect()
}

/// Whether no two clusters, in the order of their least returns, are in conflict. `greatest` is scratch.
fn fit(all: &[Times], delta: u64, greatest: &mut Vec<i64>) -> bool {
    greatest.clear();
    greatest.push(i64::MIN);
    for (place, times) in all.iter().enumerate() {
        let last = times.last_call(delta);
        let below = match last > times.first_return {
            true => place,
            false => all[..place].partition_point(|other| other.first_return < last),
        };
        if greatest[below] > times.first_return {
            return false;
        }
        greatest.push(greatest[place].max(last));
    }
    true
}
