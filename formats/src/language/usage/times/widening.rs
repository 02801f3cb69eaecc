//! Widens calls by the resolution of their times, so that one precedes another only if it certainly did.
//!
//! A call that starts at 7 ms and takes 0 ms may have ended at any time before 9 ms. A start and an end of
//! one resolution need no such step, because calls that touch are concurrent.
//!
//! Only the order of ends and starts matters. So an end moves to the last start that may have come before
//! it, and stays as it was written if there is none. It never passes the next start of its own client, who
//! has waited for it. For the same reason, it moves back to that start if rounding explains their overlap.
//!
//! # Complexity
//! O(n log n).

use tribunal_base::sort::{self, Sort};

/// In this many calls, round times are no accident.
const MANY: usize = 32;

/// The last digit that counts in a time, as a power of ten of the history's ticks.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) struct Resolution(u8);

impl Resolution {
    /// That of a unit whose times are written with this many decimal places.
    pub(super) fn of_unit(ticks: i64, decimals: usize) -> Self {
        Self((ticks.ilog10() as usize).saturating_sub(decimals) as u8)
    }

    /// The coarsest one up to this that can express a time.
    pub(super) fn fitting(mut self, time: i64) -> Self {
        while self.0 > 0 && time % self.ticks() != 0 {
            self.0 -= 1;
        }
        self
    }

    pub(super) fn ticks(self) -> i64 {
        10_i64.pow(self.0.into())
    }
}

/// How the end of a call was written.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Ending {
    /// Not at all. Its end equals its start.
    Unknown,
    Instant(Resolution),
    Duration(Resolution),
}

#[derive(Clone, Copy, Debug)]
pub(super) struct TimedCall {
    /// Its place in the input.
    pub(super) place: u32,
    pub(super) client: u32,
    pub(super) start: i64,
    pub(super) end: i64,
    pub(super) resolution: Resolution,
    pub(super) ending: Ending,
}

/// Widens calls, which come in the order of the input and leave in any. Returns the coarsest resolution of
/// those that have changed. With `may_overlap`, clients do not wait for their responses.
pub(super) fn widen(calls: &mut [TimedCall], may_overlap: bool) -> Option<i64> {
    let mut starts = sort::sorted(calls.iter().map(|call| call.start), |start| start);
    let shares_ticks = starts.windows(2).any(|pair| pair[0] == pair[1]);
    remove_padding(calls, shares_ticks);

    sort::by_key(calls, |call| call.client);
    let mut coarsest = align_clocks(calls);
    if coarsest.is_some() {
        starts = sort::sorted(calls.iter().map(|call| call.start), |start| start);
    }

    let timeline = StartTimes { starts, shares_ticks };
    for own in calls.chunk_by_mut(|a, b| a.client == b.client && !may_overlap) {
        coarsest = coarsest.max(widen_client(own, &timeline));
    }
    coarsest.map(Resolution::ticks)
}

/// Finds whole milliseconds and the like that were written in a finer unit, as data frames do.
fn remove_padding(calls: &mut [TimedCall], shares_ticks: bool) {
    let are_many = calls.len() >= MANY;
    let of_starts = common_unit(calls.iter().map(|call| call.start)).filter(|_| are_many && shares_ticks);

    let mut durations = calls.iter().filter_map(TimedCall::duration);
    let of_durations = common_unit(durations.clone()).filter(|_| are_many || durations.any(|took| took == 0));

    for call in calls {
        call.resolution = call.resolution.max(of_starts.unwrap_or_default());
        if let Ending::Duration(resolution) = &mut call.ending {
            *resolution = of_durations.unwrap_or_default().max(*resolution);
        }
    }
}

/// The largest unit of which all these times are multiples. `None` if they are all equal.
pub(super) fn common_unit(mut times: impl Iterator<Item = i64> + Clone) -> Option<Resolution> {
    let divides_all = |unit: &Resolution| times.clone().all(|time| time % unit.ticks() == 0);
    let unit = [9, 6, 3].map(Resolution).into_iter().find(divides_all)?;
    let first = times.next()?;
    times.any(|time| time != first).then_some(unit)
}

/// Where a call of a coarse clock may end in the tick in which its client goes on, it cannot be widened. So
/// the calls of finer clocks start with that tick instead. Returns its resolution if any has moved.
fn align_clocks(calls: &mut [TimedCall]) -> Option<Resolution> {
    let coarsest = calls.iter().map(|call| call.resolution).max()?;
    calls.iter().find(|call| call.resolution < coarsest)?;

    let mut coarse = Vec::from_iter(calls.iter().filter(|call| call.resolution == coarsest));
    coarse.sort_by_rank_of(|call| (call.client, call.start));
    let touching = coarse
        .windows(2)
        .filter(|pair| pair[0].client == pair[1].client && pair[0].latest_end(true) >= pair[1].start);
    let ticks = sort::sorted(touching.map(|pair| pair[1].start), |start| start);

    let mut has_moved = false;
    for call in calls {
        let tick = call.start.saturating_sub(call.start.rem_euclid(coarsest.ticks()));
        if call.resolution < coarsest && ticks.binary_search(&tick).is_ok() {
            if let Ending::Duration(resolution) = call.ending {
                call.end = call.end.saturating_add(resolution.min(call.resolution).ticks());
                call.ending = Ending::Instant(resolution.max(call.resolution));
            }
            call.start = tick;
            call.resolution = coarsest;
            has_moved = true;
        }
    }
    has_moved.then_some(coarsest)
}

/// The starts of all calls, in ascending order.
struct StartTimes {
    starts: Vec<i64>,
    shares_ticks: bool,
}

impl StartTimes {
    /// The end of a call whose client starts again at `next`.
    fn end_of(&self, call: &TimedCall, next: Option<i64>) -> i64 {
        let latest = call.latest_end(self.shares_ticks).min(next.unwrap_or(i64::MAX));
        let written = call.end.max(call.start);
        if latest <= written {
            return latest;
        }

        // Calls of one client that touch are harder to check, so its own start is no reason to move.
        let reached = self.starts.partition_point(|&start| start <= latest);
        let last = self.starts[..reached].iter().nth_back(usize::from(next == Some(latest)));
        last.map_or(written, |&start| start.max(written))
    }
}

fn widen_client(calls: &mut [TimedCall], timeline: &StartTimes) -> Option<Resolution> {
    // Only then do the lines show the order of the calls within one tick.
    let is_in_order = calls.is_sorted_by_key(|call| call.start);
    if !is_in_order {
        calls.sort_by_rank_of(|call| (call.start, call.end));
    }

    let mut coarsest = None;
    let mut busy_until = i64::MIN;
    for at in 0..calls.len() {
        let call = calls[at];
        let later = &calls[at + 1..];
        let (Ending::Instant(resolution) | Ending::Duration(resolution)) = call.ending else { continue };

        busy_until = call.earliest_end(busy_until);
        let successor = later.first().filter(|next| {
            busy_until < next.start.saturating_add(next.resolution.ticks())
                && (is_in_order || call.start < next.start)
        });
        if successor.is_none() {
            // An overlap that rounding cannot explain stays, and is reported as any other.
            busy_until = i64::MIN;
        }
        let next = successor.or_else(|| later.get(later.partition_point(|next| next.start < call.end)));

        calls[at].end = timeline.end_of(&call, next.map(|next| next.start));
        if calls[at].end != call.end {
            coarsest = coarsest.max(Some(resolution.max(call.resolution)));
        }
    }
    coarsest
}

impl TimedCall {
    fn duration(&self) -> Option<i64> {
        matches!(self.ending, Ending::Duration(_)).then(|| self.end.saturating_sub(self.start))
    }

    /// If its client was busy until then. A duration may have been rounded up.
    fn earliest_end(&self, busy_until: i64) -> i64 {
        let Ending::Duration(resolution) = self.ending else { return self.end };
        let shortest = self.end.saturating_sub(self.start).saturating_sub(resolution.ticks());
        busy_until.max(self.start).saturating_add(shortest.max(0))
    }

    fn latest_end(&self, shares_ticks: bool) -> i64 {
        let tick = self.resolution.ticks();
        let slack = match self.ending {
            Ending::Unknown => 1,
            Ending::Instant(resolution) => resolution.ticks(),
            // Short calls with a tick each were paced by the clock, as in a test with one step a second.
            // Widening would make each concurrent with the next, and hide every stale read.
            Ending::Duration(own)
                if !shares_ticks && own < self.resolution && self.duration() <= Some(tick / 2) =>
            {
                own.ticks()
            }
            Ending::Duration(own) => tick + own.ticks(),
        };
        self.end.saturating_add(slack - 1)
    }
}
