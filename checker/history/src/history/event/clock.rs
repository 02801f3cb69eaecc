//! Times as people wrote them. A history counts in integers, and keeps the original notation for reports.

pub mod units;

use crate::history::{History, NEVER};
use jiff_core::civil::UnixEpochDay;
use units::SECOND;

/// How the times of a history were written.
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug)]
pub enum Clock {
    /// As integers.
    #[default]
    Integers,
    /// With a fraction: one written unit is this many of the history's units.
    Fractions(i64),
    /// As dates; the history counts nanoseconds since 1970.
    Dates,
    /// Not at all: an operation's time is its column in a figure.
    Columns,
}

impl Clock {
    /// Whether times are shown as the integers that the history has.
    #[must_use]
    pub fn is_integers(self) -> bool {
        matches!(self, Self::Integers | Self::Columns)
    }

    /// A length of time for people: `27.174 ms` if the times were dates, else in the unit in which they were written.
    #[must_use]
    pub fn duration(self, length: i64) -> String {
        self.duration_at((self == Self::Dates).then_some(SECOND), length)
    }

    /// The same, with a unit if the number of ticks in a second is known.
    #[must_use]
    pub fn duration_at(self, ticks_per_second: Option<i64>, length: i64) -> String {
        let Some(second) = ticks_per_second else { return self.text(length) };

        // A unit that is shorter than a tick would pretend a precision.
        let nanoseconds = i128::from(length.max(1)) * i128::from(SECOND) / i128::from(second);
        let (name, unit) = units::fitting(nanoseconds.try_into().unwrap_or(i64::MAX));
        format!("{} {name}", fraction(length, (second / (SECOND / unit)).max(1)))
    }

    fn text(self, time: i64) -> String {
        match self {
            Self::Integers | Self::Columns => time.to_string(),
            Self::Fractions(unit) => fraction(time, unit),
            Self::Dates => {
                let (days, moment) = (time.div_euclid(86_400 * SECOND), time.rem_euclid(86_400 * SECOND));
                let date =
                    UnixEpochDay::new(days as i32).expect("64 bits of nanoseconds span 585 years").to_date();
                let (year, month, day) = (date.year(), date.month(), date.day());
                let (minutes, seconds) = (moment / (60 * SECOND), moment % (60 * SECOND));
                let (hours, minutes) = (minutes / 60, minutes % 60);
                // Logs write milliseconds, microseconds or nanoseconds, and people search for that text.
                let mut seconds = fraction(seconds, SECOND);
                let digits = seconds.split_once('.').map_or(0, |(_, digits)| digits.len());
                seconds += &"0".repeat(digits.next_multiple_of(3) - digits);
                let zero = if seconds.find('.').unwrap_or(seconds.len()) < 2 { "0" } else { "" };
                format!("{year:04}-{month:02}-{day:02} {hours:02}:{minutes:02}:{zero}{seconds}")
            }
        }
    }

    fn gap(self, gap: i64) -> String {
        match self {
            Self::Integers | Self::Columns => format!("+{gap}"),
            Self::Fractions(unit) => format!("+{}", fraction(gap, unit)),
            Self::Dates => format!("+{} s", fraction(gap, SECOND)),
        }
    }
}

/// Formats a number of units, without trailing zeros.
fn fraction(time: i64, unit: i64) -> String {
    let digits = unit.ilog10() as usize;
    let text = format!("{}.{:0digits$}", time / unit, time % unit);
    text.trim_end_matches('0').trim_end_matches('.').to_owned()
}

#[doc(hidden)]
impl History {
    /// How its times were written.
    #[must_use]
    pub fn clock(&self) -> Clock {
        self.run.written
    }

    /// An instant as it was written. If instants are positions in a list of events that has a clock, this is the clock's reading.
    ///
    /// # Examples
    /// ```
    /// use tribunal_checker::history::{Clock, HistoryBuilder};
    ///
    /// let mut builder = HistoryBuilder::new();
    /// builder.set_clock(Clock::Dates);
    /// let history = builder.finish()?;
    /// assert_eq!(history.time(1_797_742_800_100_000_000), "2026-12-20 05:00:00.100");
    /// assert_eq!(history.time_after(1_797_742_800_100_000_000, 1_797_742_801_000_000_000), "+0.9 s");
    /// # Ok::<(), tribunal_checker::history::HistoryError>(())
    /// ```
    #[must_use]
    pub fn time(&self, instant: i64) -> String {
        if instant == NEVER { "never".into() } else { self.run.written.text(self.shown(instant)) }
    }

    /// How much later `instant` is than `base`, in the times that [`time`](Self::time) shows.
    #[must_use]
    pub fn time_after(&self, base: i64, instant: i64) -> String {
        self.run.written.gap(self.shown(instant).saturating_sub(self.shown(base)).max(0))
    }

    /// What the clock showed at an instant. That is the instant itself, unless instants are places in a list of events.
    #[must_use]
    pub fn shown(&self, instant: i64) -> i64 {
        let place = usize::try_from(instant).ok();
        place.and_then(|place| self.run.clock.as_ref()?.get(place)).copied().unwrap_or(instant)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn times_are_what_was_written() {
        let second = |days: i64| Clock::Dates.text(days * 86_400 * SECOND + 1);
        assert_eq!(second(0), "1970-01-01 00:00:00.000000001");
        assert_eq!(second(11_016), "2000-02-29 00:00:00.000000001");
        assert_eq!(Clock::Dates.text(59 * SECOND), "1970-01-01 00:00:59");
        assert_eq!(Clock::Fractions(SECOND).text(1_766_206_800_123_000_000), "1766206800.123");
        assert_eq!(Clock::Fractions(1_000).gap(20), "+0.02");
        assert_eq!(Clock::Integers.gap(20), "+20");
    }
}
