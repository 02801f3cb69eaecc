//! From the marks of all reads to a result of bounded size.

use super::accesses::Accesses;
use super::{Marks, Request};
use crate::history::{History, KeyId, MicroOp, OpId, ProcessId};
use crate::sort;
use std::cmp::Reverse;
use tribunal_base::sort::Sort;
use tribunal_history::anomalies::{Anomalies, AnomalyKind, Breakdown, ReadCounts, StalenessDistribution};

/// The most intervals of time, and the reads that each should have on average to give a rate.
const INTERVALS: usize = 60;
const READS_OF_AN_INTERVAL: usize = 10;

/// The most clients, and the most keys.
const WORST: usize = 12;

/// A distribution has a point after each of this many equal parts of the stale reads.
const POINTS: usize = 200;

/// Adds the requested kinds, all of which are marked.
pub(super) fn add(
    anomalies: &mut Anomalies,
    history: &History,
    accesses: &Accesses<'_>,
    marks: &Marks,
    request: Request<'_>,
) {
    let marked = Vec::from_iter(accesses.reads.iter().copied().filter(|&read| marks.has_any(read)));
    let reads_of = |kind| marked.iter().copied().filter(move |&read| marks.has(read, kind));

    // A list of events without times has an order, but no lengths.
    if has_clock(history) {
        let staleness = |read: u32| {
            let start = history.shown(history.start(accesses.op(read)));
            start.saturating_sub(history.shown(marks.missed_since[read as usize])).max(0)
        };
        let ticks = reads_of(AnomalyKind::Stale).map(staleness).collect();
        anomalies.staleness = distribution(history, ticks, request.is_detailed);
        anomalies.time_unit = history.ticks_per_second().map(|second| history.unit_name(second).into());
    }
    if request.is_detailed {
        anomalies.breakdown = breakdown(history, accesses, marks);
    }

    anomalies.lower_bounds = has_unordered_writers(history, accesses);
    if !request.is_brief {
        anomalies.early_reads = super::early_reads(accesses.history).len();
    }

    for &kind in request.kinds {
        let first = reads_of(kind).map(|read| accesses.op(read)).min_by_key(|&op| (history.start(op), op));
        anomalies.first.extend(first.map(|op| (kind, op.0)));
        anomalies.counts.insert(kind, reads_of(kind).count());
    }
}

/// Whether several processes write some key, although no write ends before another begins, and versions do not order them either.
fn has_unordered_writers(history: &History, accesses: &Accesses<'_>) -> bool {
    let Some(&last) = accesses.writes.last() else { return false };
    let mut writes = accesses.writes.iter().copied().map(OpId);
    if writes.clone().any(|write| precedes(history, write, OpId(last))) {
        return false;
    }

    let mut previous = vec![None; accesses.history.key_count()];
    writes.any(|write| {
        previous[accesses.key(write.0) as usize].replace(write).is_some_and(|other| {
            history.process(other) != history.process(write)
                && (history.version(other).is_none() || history.version(write).is_none())
        })
    })
}

fn precedes(history: &History, first: OpId, second: OpId) -> bool {
    history.end(first).saturating_add(history.clock_error()) < history.start(second)
}

fn has_clock(history: &History) -> bool {
    history.is_timed() && !history.counts_events()
}

fn distribution(history: &History, mut ticks: Vec<i64>, is_detailed: bool) -> Option<StalenessDistribution> {
    if ticks.is_empty() {
        return None;
    }
    ticks.sort_by_rank();

    let in_unit = |ticks: i64| ticks as f64 / history.ticks_per_unit() as f64;
    let quantile = |part: usize, whole: usize| {
        let rank = (part as u64 * ticks.len() as u64).div_ceil(whole as u64);
        ticks[(rank as usize).saturating_sub(1)]
    };

    let mut distribution = StalenessDistribution::default();
    [distribution.p50, distribution.p99, distribution.max] =
        [50, 99, 100].map(|part| in_unit(quantile(part, 100)));

    if is_detailed {
        let point = |most: i64| (in_unit(most), ticks.partition_point(|&other| other <= most));
        distribution.cdf = (0..=POINTS).map(|part| point(quantile(part, POINTS))).collect();
        distribution.cdf.dedup();
    }
    Some(distribution)
}

fn breakdown(history: &History, accesses: &Accesses<'_>, marks: &Marks) -> Breakdown {
    let is_timed = has_clock(history);
    let time = |op: OpId| if is_timed { history.shown(history.start(op)) } else { op.0.into() };
    let first = history.ops().map(time).min().unwrap_or(0);
    let length = history.ops().map(time).max().unwrap_or(0).abs_diff(first);
    let intervals = (accesses.reads.len() / READS_OF_AN_INTERVAL).clamp(1, INTERVALS);
    let interval = (length / intervals as u64).saturating_add(1);

    let mut over_time = vec![ReadCounts::default(); (length / interval) as usize + 1];
    let mut by_client = vec![ReadCounts::default(); history.process_count()];
    let mut by_key = vec![ReadCounts::default(); history.key_count()];
    for &read in &accesses.reads {
        let add = |counts: &mut ReadCounts| {
            counts.reads += 1;
            if marks.has_any(read) {
                counts.anomalous += 1;
                for (count, kind) in counts.kinds.iter_mut().zip(AnomalyKind::ALL) {
                    *count += usize::from(marks.has(read, kind));
                }
            }
        };

        let op = accesses.op(read);
        add(&mut over_time[(time(op).abs_diff(first) / interval) as usize]);
        add(&mut by_client[history.client(op).index()]);
        if let Some(key) = history.micros(op).next().and_then(MicroOp::key) {
            add(&mut by_key[key.index()]);
        }
    }

    Breakdown {
        over_time,
        interval: interval as f64 / if is_timed { history.ticks_per_unit() as f64 } else { 1.0 },
        is_timed,
        by_client: worst(&by_client, ProcessId),
        by_key: worst(&by_key, KeyId),
    }
}

fn worst<Id>(counts: &[ReadCounts], id: fn(u32) -> Id) -> Vec<(Id, ReadCounts)> {
    let readers = (0..counts.len() as u32).filter(|&at| counts[at as usize].reads > 0);
    let sorted = sort::sorted(readers, |at| Reverse(counts[at as usize].anomalous as u32));
    sorted.into_iter().take(WORST).map(|at| (id(at), counts[at as usize])).collect()
}
