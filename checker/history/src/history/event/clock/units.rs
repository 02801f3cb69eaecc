//! Units of time. A history counts in *ticks*, and every length that a user gives or sees is converted here.

use super::Clock;
use crate::history::{History, NEVER, OpId};
use std::time::Duration;
use tribunal_base::sort::Sort;

/// Nanoseconds in a second.
pub const SECOND: i64 = 1_000_000_000;

/// The units of recorded times, with their nanoseconds.
pub const UNITS: [(&str, i64); 4] = [("ns", 1), ("us", 1_000), ("ms", 1_000_000), ("s", SECOND)];

const DAY: i64 = 86_400 * SECOND;

/// If the median operation takes this many ticks, a tick is taken for a nanosecond. In microseconds it would take 10 ms.
const LONG_OPERATION: i64 = 10_000;

/// The number of operations that the median is taken of.
const SAMPLE: usize = 255;

/// The largest unit that is no longer than this many nanoseconds.
pub fn fitting(nanoseconds: i64) -> (&'static str, i64) {
    UNITS.into_iter().rfind(|unit| unit.1 <= nanoseconds).unwrap_or(UNITS[0])
}

/// The nanoseconds of a unit in which users give lengths of time. A bare number is scaled like seconds.
pub fn nanoseconds_in(name: &str) -> Option<i64> {
    match name {
        "" => Some(SECOND),
        "m" | "min" => Some(60 * SECOND),
        "h" => Some(3_600 * SECOND),
        _ => UNITS.into_iter().find(|&(known, _)| known == name).map(|(_, nanoseconds)| nanoseconds),
    }
}

/// The name of the unit that has this many nanoseconds.
pub fn name(unit: i64) -> &'static str {
    fitting(unit).0
}

/// The unit in which these numbers, counted from 1970, are the first and last time of a recording: within a month, from 2010 to 2050.
#[inline]
pub fn of_epoch(first: i64, last: i64) -> Option<i64> {
    let fits = |&unit: &i64| {
        let (first, last) = (first.saturating_mul(unit), last.saturating_mul(unit));
        (40 * 365 * DAY..80 * 365 * DAY).contains(&first) && last <= first + 31 * DAY
    };
    UNITS.into_iter().map(|unit| unit.1).find(fits)
}

/// The ticks in a second of a clock that showed this `time`. `unit` is the one that the recording states.
pub fn ticks_per_second(clock: Clock, unit: Option<i64>, time: i64) -> Option<i64> {
    let ticks_per_unit = match clock {
        Clock::Dates => return Some(SECOND),
        Clock::Fractions(ticks) => ticks,
        _ => 1,
    };

    // A name can be wrong: `start_epoch` may hold milliseconds.
    let unit = unit.filter(|&unit| (time / ticks_per_unit).checked_mul(unit).is_some())?;
    ticks_per_unit.checked_mul(SECOND / unit)
}

/// The clock and the unit of integer times with so many ticks in a second. `None` unless that is a power of ten.
pub fn of_ticks(ticks_per_second: i64) -> Option<(Clock, i64)> {
    if 10_i64.pow(ticks_per_second.checked_ilog10()?) != ticks_per_second {
        return None;
    }
    let unit = UNITS.into_iter().map(|unit| unit.1).find(|unit| SECOND / unit <= ticks_per_second)?;
    let ticks = ticks_per_second / (SECOND / unit);
    Some((if ticks == 1 { Clock::Integers } else { Clock::Fractions(ticks) }, unit))
}

/// A length of time as a user has given it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Length {
    /// In billionths of the unit in which the times are written.
    Written(i128),
    /// With a unit of its own.
    Duration(Duration),
    /// In the history's clock.
    Ticks(i64),
}

impl Default for Length {
    fn default() -> Self {
        Self::Ticks(0)
    }
}

impl Length {
    /// In the clock of a history. Rounding down changes no verdict, because all times are whole ticks.
    pub fn ticks(self, history: &History) -> i64 {
        let (billionths, ticks) = match self {
            Self::Ticks(ticks) => return ticks,
            Self::Written(billionths) if self.stays_ticks(history) => (billionths, 1),
            Self::Written(billionths) => (billionths, history.ticks_per_unit()),
            Self::Duration(duration) => {
                (duration.as_nanos().cast_signed(), history.likely_ticks_per_second().unwrap_or(SECOND))
            }
        };
        (billionths.saturating_mul(ticks.into()) / i128::from(SECOND)).try_into().unwrap_or(i64::MAX)
    }

    /// Whether it is an integer that, in the recorded unit, is longer than the recording. Releases took it as ticks, and no bound
    /// that somebody has written that way may come to pass everything.
    pub fn stays_ticks(self, history: &History) -> bool {
        let (Self::Written(billionths @ 1..), ticks @ 2..) = (self, history.ticks_per_unit()) else {
            return false;
        };
        let (whole, fraction) = (billionths / i128::from(SECOND), billionths % i128::from(SECOND));
        fraction == 0 && whole.saturating_mul(ticks.into()) > history.length().into()
    }

    /// Whether converting it needs a unit that the history does not state.
    pub fn assumes_unit(self, history: &History) -> bool {
        matches!(self, Self::Duration(_)) && history.ticks_per_second().is_none()
    }
}

#[doc(hidden)]
impl History {
    /// Says how its times were written.
    #[must_use]
    pub fn written_as(mut self, clock: Clock) -> Self {
        self.run.written = clock;
        self
    }

    /// The ticks in the unit in which its times are written.
    pub fn ticks_per_unit(&self) -> i64 {
        if let Clock::Fractions(ticks) = self.clock() { ticks } else { 1 }
    }

    /// The ticks in a second, if the recording states its unit.
    pub fn ticks_per_second(&self) -> Option<i64> {
        if self.counts_events() {
            return None;
        }
        if self.is_of_run() {
            return Some(SECOND);
        }
        ticks_per_second(self.clock(), self.time_unit(), self.recorded_times().next().unwrap_or(0))
    }

    /// The same, or else what the times look like. Whoever uses this says what was assumed.
    pub fn likely_ticks_per_second(&self) -> Option<i64> {
        self.ticks_per_second().or_else(|| match self.clock() {
            Clock::Fractions(_) => Some(SECOND),
            _ if !self.is_timed() => None,
            _ => match (self.epoch_unit(), self.has_long_operations()) {
                // Microseconds since 1970 look just like the nanoseconds of a machine that has been up for weeks.
                (Some(..=1_000) | None, false) => None,
                (Some(unit), _) => Some(SECOND / unit),
                (None, true) => Some(SECOND),
            },
        })
    }

    /// The unit in which its times count from 1970 and span at most a day, if there is one.
    pub fn epoch_unit(&self) -> Option<i64> {
        let first = self.recorded_times().next()?;
        of_epoch(first, first).filter(|&unit| self.length() <= DAY / unit)
    }

    /// The units above a nanosecond in which whole times may be: that of their epoch, or else each in which
    /// they span at most a day.
    pub fn longer_units(&self) -> impl Iterator<Item = i64> {
        let (epoch, length, is_whole) = (self.epoch_unit(), self.length(), self.ticks_per_unit() == 1);
        let fits = move |&unit: &i64| is_whole && epoch.map_or(length <= DAY / unit, |epoch| epoch == unit);
        UNITS[1..].iter().map(|unit| unit.1).filter(fits)
    }

    /// The name of the unit in which its times are written, if a second has this many ticks.
    pub fn unit_name(&self, ticks_per_second: i64) -> &'static str {
        name(self.ticks_per_unit().saturating_mul(SECOND) / ticks_per_second)
    }

    /// An exact length of time, with its unit if that is known. Without the blank, options take it.
    pub fn duration(&self, ticks: i64) -> String {
        self.clock().duration_at(self.ticks_per_second(), ticks)
    }

    /// The ticks from its first recorded time to its last.
    pub fn length(&self) -> i64 {
        self.recorded_times().max().unwrap_or(0).saturating_sub(self.recorded_times().min().unwrap_or(0))
    }

    /// What the clock showed at each start and each end.
    pub fn recorded_times(&self) -> impl Iterator<Item = i64> {
        let timed = self.ops().take_while(|_| self.is_timed());
        let instants =
            timed.flat_map(|op| [self.start(op), self.end(op)]).filter(|&instant| instant != NEVER);
        let of_events =
            self.protocol().into_iter().flat_map(|log| log.ids().filter_map(|event| log.time(event)));
        instants.map(|instant| self.shown(instant)).chain(of_events.map(|interval| interval.0))
    }

    /// Whether its operations take so many ticks that these may be nanoseconds.
    pub fn has_long_operations(&self) -> bool {
        let sample = (0..self.len()).step_by(self.len() / SAMPLE + 1).map(OpId::from_index);
        let ended = sample.filter(|&op| self.end(op) != NEVER && self.lease_of(op).is_none());
        let mut lengths: Vec<i64> =
            ended.map(|op| self.shown(self.end(op)).saturating_sub(self.shown(self.start(op)))).collect();
        lengths.sort_by_rank();
        lengths.get(lengths.len() / 2).is_some_and(|&median| median >= LONG_OPERATION)
    }
}
