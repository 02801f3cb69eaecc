//! The order of whole operations that have one timestamp, or an index, and no interval.
//!
//! These order the operations of each client. They give no real time, because nobody knows how long an
//! operation took.

use crate::clock::{Typed, Unit, factor};
use crate::names::units::time_unit;
use rustc_hash::{FxHashMap, FxHashSet};
use std::hash::Hash;
use tribunal_base::sort::Sort;
use tribunal_history::history::orders::{Disagreement, Index, Orders};
use tribunal_history::history::{Clock, Datum, EventOrder as By, units};

/// What an operation says about its place.
pub(crate) struct Stamp<'r> {
    pub(crate) client: Option<&'r Datum>,
    pub(crate) time: Option<Typed>,
    pub(crate) index: Option<i64>,
    /// Its key and its value.
    pub(crate) data: Option<(Option<&'r Datum>, &'r Datum)>,
}

/// The field that has the times.
pub(crate) struct TimeField<'r> {
    pub(crate) name: &'r str,
    /// Another field may have the rest of the time, as `date` beside `time`.
    pub(crate) has_rival: bool,
}

/// The stamps of all operations, in the order of their lines.
pub(crate) struct Stamps<'r> {
    stamps: Vec<Stamp<'r>>,
    /// The positions of each client's operations.
    clients: Vec<Vec<usize>>,
    /// Empty without times. An operation that lacks one has that of its client's previous operation.
    ticks: Vec<i64>,
    /// Empty unless each has an index, and no client has one twice.
    indices: Vec<i64>,
}

impl<'r> Stamps<'r> {
    pub(crate) fn new(mut stamps: Vec<Stamp<'r>>) -> Self {
        let mut by_client: FxHashMap<_, Vec<usize>> = FxHashMap::default();
        for (at, stamp) in stamps.iter().enumerate() {
            by_client.entry(stamp.client).or_default().push(at);
        }
        let clients = Vec::from_iter(by_client.into_values());

        forget_placeholders(&mut stamps);
        let mut seen = FxHashSet::default();
        let indices =
            stamps.iter().map(|stamp| stamp.index.filter(|&index| seen.insert((stamp.client, index))));
        let indices = indices.collect::<Option<_>>().unwrap_or_default();
        Self { ticks: ticks(&stamps, &clients), indices, stamps, clients }
    }

    /// What the stamps say about the order.
    pub(crate) fn orders(&self, field: Option<&TimeField<'_>>) -> Orders {
        let index = self.index();
        let times = match field {
            _ if self.ticks.is_empty() => None,
            Some(field) if index != Index::Independent => Some(self.disagreement(field)),
            _ => Some(Disagreement::default()),
        };
        Orders { is_joined: false, index, times }
    }

    /// The positions in another order. `None` if that changes nothing for any client.
    pub(crate) fn sorted(&self, by: By) -> Option<Vec<usize>> {
        let keys = match by {
            By::Time if self.index() != Index::Independent => &self.ticks,
            By::Time | By::Index => &self.indices,
            _ => return None,
        };
        if keys.is_empty() || self.steps(keys).all(|step| step >= 0) {
            return None;
        }

        let mut order = Vec::from_iter(0..keys.len());
        if self.steps(keys).all(|step| step <= 0) {
            // The newest comes first, also among equal times.
            order.reverse();
        }
        order.sort_by_rank_of(|&at| keys[at]);
        Some(order)
    }

    fn index(&self) -> Index {
        if self.indices.is_empty() {
            return Index::Absent;
        }
        if self.steps(&self.indices).all(|step| step > 0) {
            return Index::CountsLines;
        }

        let is_confirmed = |own: &Vec<usize>| {
            let mut own = own.clone();
            own.sort_by_rank_of(|&at| self.indices[at]);
            own.is_sorted_by_key(|&at| self.ticks[at])
        };
        if !self.ticks.is_empty() && self.clients.iter().all(is_confirmed) {
            Index::Independent
        } else {
            Index::Unconfirmed
        }
    }

    fn disagreement(&self, field: &TimeField<'_>) -> Disagreement {
        let lateness = self.clients.iter().map(|own| self.lateness(own)).fold(0, i64::max);
        if lateness == 0 {
            return Disagreement::default();
        }
        let Some(clock) = (if self.are_versions() { None } else { self.clock() }) else {
            // Such a step back proves nothing.
            return Disagreement { step: lateness, adds_order: true, ..Disagreement::default() };
        };

        let first = self.ticks.iter().copied().min().unwrap_or_default();
        let last = self.ticks.iter().copied().max().unwrap_or_default();
        let is_complete = self.stamps.iter().all(|stamp| stamp.time.is_some());
        let is_since_1970 = units::of_epoch(first, last).is_some();
        let tolerance = if is_complete && (is_since_1970 || self.looks_like_instants(field)) {
            By::tolerated_between([first, last], clock, time_unit(field.name))
        } else {
            i64::MAX
        };
        Disagreement { step: lateness, lateness, tolerance, ..Disagreement::default() }
    }

    /// The most by which one of a client's operations is older than an earlier one.
    fn lateness(&self, own: &[usize]) -> i64 {
        let mut latest = i64::MIN;
        let mut lateness = 0;
        for &at in own {
            latest = latest.max(self.ticks[at]);
            lateness = latest.saturating_sub(self.ticks[at]).max(lateness);
        }
        lateness
    }

    /// How the times are written. `None` if they cannot be compared as they stand, as times of day around
    /// midnight.
    fn clock(&self) -> Option<Clock> {
        let mut times = self.stamps.iter().filter_map(|stamp| stamp.time);
        if times.clone().all(|time| matches!(time, Typed::Whole(_))) {
            return Some(Clock::Integers);
        }

        let mut unit = Unit::default();
        times.try_for_each(|time| unit.take(time).map(drop))?;
        Some(unit.clock())
    }

    /// Whether each value has one timestamp, which its reads repeat. A stale read then steps back, and
    /// sorting would hide it.
    fn are_versions(&self) -> bool {
        let mut of_value = FxHashMap::default();
        let mut is_repeated = false;
        for (stamp, &time) in self.stamps.iter().zip(&self.ticks) {
            match stamp.data.and_then(|data| of_value.insert(data, time)) {
                Some(other) if other != time => return false,
                Some(_) => is_repeated = true,
                None => {}
            }
        }
        is_repeated
    }

    /// A `time` may also be a duration. That goes up and down, while logs that were put together step back
    /// only at their seams.
    fn looks_like_instants(&self, field: &TimeField<'_>) -> bool {
        let steps = self.steps(&self.ticks).count();
        let descents = self.steps(&self.ticks).filter(|&step| step < 0).count();
        let has_seams = descents <= self.clients.len().max(steps / 4);
        let is_newest_first = self.steps(&self.ticks).all(|step| step <= 0);

        let name = field.name.to_lowercase();
        let is_stamp = name.contains("stamp") || name.starts_with("ts");
        let has_dates = self.stamps.iter().any(|stamp| stamp.time.is_some_and(|time| !time.is_number()));
        !field.has_rival && (is_stamp || has_dates || has_seams || is_newest_first)
    }

    /// The differences between the neighbouring operations of each client.
    fn steps(&self, keys: &[i64]) -> impl Iterator<Item = i64> {
        let neighbours = self.clients.iter().flat_map(|own| own.windows(2));
        neighbours.map(|two| keys[two[1]].saturating_sub(keys[two[0]]))
    }
}

/// Among times since 1970, recorders write 0 or -1 where they have none.
fn forget_placeholders(stamps: &mut [Stamp<'_>]) {
    let mut times = stamps.iter().filter_map(|stamp| Some(stamp.time?.rank().0)).filter(|&time| time > 0);
    if times.all(|time| units::of_epoch(time, time).is_some()) {
        for stamp in stamps {
            stamp.time.take_if(|time| matches!(time, Typed::Whole(-1 | 0)));
        }
    }
}

fn ticks(stamps: &[Stamp<'_>], clients: &[Vec<usize>]) -> Vec<i64> {
    let times = || stamps.iter().filter_map(|stamp| stamp.time);
    let Some(greatest) = times().map(|time| time.rank().0).max() else { return Vec::new() };
    let has_fractions = times().any(|time| matches!(time, Typed::Fraction(..)));
    let unit = if has_fractions { factor(greatest) } else { 1 };
    let of = |at: usize| stamps[at].time?.scaled(unit);

    let mut ticks = vec![0; stamps.len()];
    for own in clients {
        let mut previous = own.iter().find_map(|&at| of(at)).unwrap_or(greatest);
        for &at in own {
            previous = of(at).unwrap_or(previous);
            ticks[at] = previous;
        }
    }
    ticks
}

/// Whether some client's timestamps or indices step back. Only then do their [`Stamps`] need a look.
pub(crate) fn steps_back<C: Hash + Eq>(stamps: impl Iterator<Item = (C, Typed)>) -> bool {
    let mut last = FxHashMap::default();
    stamps.into_iter().any(|(client, time)| last.insert(client, time.rank()) > Some(time.rank()))
}
