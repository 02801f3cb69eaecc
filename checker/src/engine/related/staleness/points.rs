//! k-atomicity as points in time, where the clusters of a key are known.
//!
//! # Problem
//! Let `f` be the least return of a cluster and `s` its greatest call. A view gives every write a point between its call and `f`.
//! Conversely, every such choice of points gives a view: each read stands at its call, or right after its write if that has the
//! later point. That respects time, because neither point is later than the read's end. So a history is k-atomic iff points can
//! be chosen such that at most k − 1 other writes have theirs between each write's point and its `s`.
//!
//! ```text
//! W(1)  ├──┤ f
//! W(2)          ├──┤
//! W(3)                ├──┤
//! R(1)                      s ├──┤      two writes are between f and s for certain: k is at least 3
//! ```
//!
//! # Algorithm
//! *At least*: a write called after `f1` whose own `f` is before `s1` is certainly in between. *At most*: try
//! some ways to choose points, and count. One way is the order of the lower ends of zones, where a zone
//! inside another zone is put right after it if it may wait that long. This is the view of linearizability,
//! if there is one. Mostly the two numbers meet. If not, [`positions`](super::positions) decides between
//! them.
//!
//! # Complexity
//! O(c log c) for c clusters.

use super::zones::{Zone, Zones};
use crate::engine::monitors::NONE;
use crate::history::{History, OpId};
use crate::sort;
use tribunal_base::fenwick::PrefixCounts;
use tribunal_base::sort::Sort;

/// What is known of the least k of a key.
pub(super) struct Known {
    /// A lower bound.
    pub least: u32,
    /// The place of a cluster among the zones that shows it.
    pub shown_by: usize,
    /// An upper bound.
    pub most: u32,
    /// Points that achieve the upper bound.
    pub points: Vec<u64>,
}

/// Bounds of the least k.
pub(super) fn bounds(zones: &[Zone]) -> Known {
    let (least, shown_by) = at_least(zones);
    let early = |zone: &Zone| 2 * u64::from(zone.call);
    let late = |zone: &Zone| 2 * u64::from(zone.first_return);
    let lower_end = |zone: &Zone| early_end(zone);
    let ways: [&dyn Fn() -> Vec<u64>; 4] = [
        &|| waiting(zones),
        &|| zones.iter().map(late).collect(),
        &|| zones.iter().map(lower_end).collect(),
        &|| zones.iter().map(early).collect(),
    ];
    let mut known = Known { least, shown_by, most: u32::MAX, points: Vec::new() };
    for way in ways {
        let points = way();
        let most = behind(zones, &points);
        if most < known.most {
            (known.most, known.points) = (most, points);
        }
        if known.most <= least {
            break;
        }
    }
    known
}

/// The lower end of a zone, as a point.
fn early_end(zone: &Zone) -> u64 {
    2 * u64::from(zone.first_return.min(zone.last_call))
}

/// A bound from writes that are certainly in between: their clusters begin after a cluster's first return and have returned
/// before its last call. Also returns the place of a cluster that shows the bound.
fn at_least(zones: &[Zone]) -> (u32, usize) {
    let mut by_call = sort::sorted(0..zones.len() as u32, |zone| zones[zone as usize].call);
    let mut returns: Vec<u32> = zones.iter().map(|zone| zone.first_return).collect();
    returns.sort_by_rank();
    let asked = (0..zones.len() as u32)
        .filter(|&zone| zones[zone as usize].first_return < zones[zone as usize].last_call);
    let asked = sort::sorted(asked, |zone| std::cmp::Reverse(zones[zone as usize].first_return));
    let mut tree = PrefixCounts::new(returns.len());
    let mut found = (1, 0);
    for place in asked {
        let zone = &zones[place as usize];
        while let Some(&last) = by_call.last().filter(|&&last| zones[last as usize].call > zone.first_return)
        {
            by_call.pop();
            tree.add(returns.partition_point(|&other| other < zones[last as usize].first_return), 1);
        }
        let between = tree.before(returns.partition_point(|&other| other < zone.last_call)) as u32;
        if between + 1 > found.0 {
            found = (between + 1, place as usize);
        }
    }
    found
}

/// Up to `wanted` writes that certainly come after a cluster's write and before its last call.
pub(super) fn between(zones: &[Zone], place: usize, wanted: usize) -> Vec<u32> {
    let of = &zones[place];
    let is_between = |zone: &&Zone| {
        zone.call > of.first_return && zone.first_return < of.last_call && zone.cluster != of.cluster
    };
    zones.iter().filter(is_between).take(wanted).map(|zone| zone.cluster).collect()
}

/// The k that these points achieve.
fn behind(zones: &[Zone], points: &[u64]) -> u32 {
    let order = sort::sorted(0..zones.len() as u32, |zone| points[zone as usize]);
    let sorted: Vec<u64> = order.iter().map(|&zone| points[zone as usize]).collect();
    let behind = |(at, &zone): (usize, &u32)| {
        let last = 2 * u64::from(zones[zone as usize].last_call);
        sorted.partition_point(|&point| point < last).saturating_sub(at + 1) as u32 + 1
    };
    order.iter().enumerate().map(behind).max().unwrap_or(1)
}

/// Points at the lower ends. A point that would lie inside a forward zone waits until right after it, if it may. Otherwise it
/// goes where there are fewer forward zones.
fn waiting(zones: &[Zone]) -> Vec<u64> {
    let mut forward: Vec<(u32, u32)> = zones
        .iter()
        .filter(|zone| zone.first_return < zone.last_call)
        .map(|zone| (zone.first_return, zone.last_call))
        .collect();
    forward.sort_by_rank();
    let mut ends: Vec<u32> = forward.iter().map(|zone| zone.1).collect();
    ends.sort_by_rank();
    // How many forward zones have a point inside.
    let depth = |point: u32| {
        forward.partition_point(|zone| zone.0 < point) - ends.partition_point(|&end| end < point)
    };
    // The union of forward zones: disjoint stretches, ascending.
    let mut covered: Vec<(u32, u32)> = Vec::new();
    for &(begin, end) in &forward {
        match covered.last_mut().filter(|last| begin < last.1) {
            Some(last) => last.1 = last.1.max(end),
            None => covered.push((begin, end)),
        }
    }
    let place = |zone: &Zone| {
        if zone.first_return < zone.last_call {
            return 2 * u64::from(zone.first_return);
        }
        let (begin, end) = (zone.last_call, zone.first_return);
        let stretch = covered[..covered.partition_point(|stretch| stretch.0 < begin)].last();
        match stretch.filter(|stretch| begin < stretch.1) {
            None => 2 * u64::from(begin),
            Some(stretch) if stretch.1 < end => 2 * u64::from(stretch.1) + 1,
            Some(_) if end != NONE && depth(end) < depth(begin) => 2 * u64::from(end),
            Some(_) => 2 * u64::from(begin),
        }
    };
    zones.iter().map(place).collect()
}

/// The view that points make.
pub(super) fn view(history: &History, zones: &Zones, points: &[u64]) -> Vec<OpId> {
    let order = sort::sorted(0..zones.zones.len() as u32, |zone| points[zone as usize]);
    view_of_points(history, zones, &order, points)
}

/// The view in which the writes have this order, and each is as late as it can be.
pub(super) fn view_of_order(history: &History, zones: &Zones, order: &[u32]) -> Vec<OpId> {
    let mut points = vec![0; order.len()];
    let mut latest = NONE;
    for &zone in order.iter().rev() {
        latest = latest.min(zones.zones[zone as usize].first_return);
        points[zone as usize] = 2 * u64::from(latest);
    }
    view_of_points(history, zones, order, &points)
}

/// `order` has the zones by their points.
fn view_of_points(history: &History, zones: &Zones, order: &[u32], points: &[u64]) -> Vec<OpId> {
    // For each cluster its point, and its place among those with the same one.
    let mut of_cluster = vec![(0, 0); zones.clusters.clusters.len()];
    for (place, &zone) in (1_u64..).zip(order) {
        of_cluster[zones.zones[zone as usize].cluster as usize] = (points[zone as usize], place);
    }
    let mut keyed = Vec::with_capacity(zones.line.op.len());
    for item in 0..zones.line.len() {
        let op = zones.line.op[item as usize];
        let at = 2 * u64::from(zones.line.call[item as usize]);
        let cluster = zones.cluster_of(item);
        if zones.is_write(history, item) {
            if cluster != NONE {
                let (point, place) = of_cluster[cluster as usize];
                keyed.push(((point, place, 0), op));
            }
            continue;
        }
        // Right after its write, or at its call.
        let (point, place) = if cluster == NONE { (0, 0) } else { of_cluster[cluster as usize] };
        keyed.push((if point >= at { (point, place, at) } else { (at, 0, at) }, op));
    }
    keyed.sort_by_rank();
    keyed.into_iter().map(|(_, op)| op).collect()
}
