//! Dates and times of day, and what their text leaves open.

use super::{Typed, billionths};
use crate::mapping::DayOrder;
use jiff_core::civil::Date;

/// Nanoseconds in an hour, and in a day.
pub(crate) const HOUR: i64 = 3_600_000_000_000;
pub(crate) const DAY: i64 = 24 * HOUR;

/// What some times show about the way in which all times of their history are written.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Custom {
    /// Day and month can only be in this order.
    Order(DayOrder),
    /// They can be in either. In this one, all are in this month since the year 0, so the other would not reorder them.
    Month(DayOrder, u16),
    /// They have no date. There is a bit for each quarter of the day that has one of them.
    Quarters(u8),
}

impl Custom {
    /// What two sets of times show together. `None` if that may change the meaning of some.
    #[inline]
    pub(crate) fn and(self, other: Self) -> Option<Self> {
        match (self, other) {
            _ if self == other => Some(self),
            (Self::Order(order), Self::Month(assumed, _)) | (Self::Month(assumed, _), Self::Order(order)) => {
                (order == assumed).then_some(Self::Order(order))
            }
            (Self::Quarters(own), Self::Quarters(other)) => {
                // Midnight may lie in a gap, or between the last quarter and the first.
                let quarters = own | other;
                matches!(quarters >> quarters.trailing_zeros(), 0b11 | 0b111)
                    .then_some(Self::Quarters(quarters))
            }
            _ => None,
        }
    }
}

/// A time whose meaning depends on the others of its history: `12/01/2026 05:00`, or `05:00`.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Local {
    /// Nanoseconds since 1970, if nothing else is known. A time of day is on the first day.
    pub(crate) time: i64,
    pub(crate) custom: Custom,
    /// How many days later it is if day and month are swapped.
    swapped: i16,
}

impl Local {
    /// The time if day and month are in this order. `None` if they cannot be.
    pub(crate) fn in_order(self, order: DayOrder) -> Option<i64> {
        match self.custom {
            Custom::Order(own) | Custom::Month(own, _) if own == order => Some(self.time),
            Custom::Month(..) => Some(self.time + i64::from(self.swapped) * DAY),
            _ => None,
        }
    }
}

/// Like [`date`], for the form that programs write, in which each number has its fixed place.
#[inline]
pub(crate) fn rfc_3339(text: &[u8]) -> Option<i64> {
    let (head, rest) = text.split_first_chunk::<19>()?;
    matches!([4, 7, 10, 13, 16].map(|at| head[at]), [b'-', b'-', b'T' | b' ', b':', b':']).then_some(())?;
    let two = |at: usize| digits(&head[at..at + 2]);

    let (fraction, east) = match rest {
        [fraction @ .., b'Z'] => (fraction, 0),
        &[ref fraction @ .., sign @ (b'+' | b'-'), a, b, b':', c, d] => {
            let minutes = 60 * digits(&[a, b])? + digits(&[c, d])?;
            (fraction, if sign == b'-' { -minutes } else { minutes })
        }
        fraction => (fraction, 0),
    };
    let nanoseconds = match fraction {
        [] => 0,
        [b'.', part @ ..] if part.len() <= 9 => digits(part)? * 10_i64.pow(9 - part.len() as u32),
        _ => return None,
    };

    let year = digits(&head[..4]).filter(|year| (1970..2262).contains(year))?;
    let day = Date::new(year as i16, two(5)? as i8, two(8)? as i8).ok()?.to_unix_epoch_day().day();
    let (hours, minutes, seconds) = (two(11)?, two(14)?, two(17)?);
    (hours < 24 && minutes < 60 && seconds <= 60).then_some(())?;

    let seconds = ((i64::from(day) * 24 + hours) * 60 + minutes - east) * 60 + seconds;
    Some(seconds * 1_000_000_000 + nanoseconds)
}

/// The number that at most nine digits spell.
#[inline]
fn digits(text: &[u8]) -> Option<i64> {
    text.iter().try_fold(0, |sum, digit| digit.is_ascii_digit().then(|| 10 * sum + i64::from(digit - b'0')))
}

/// `2026-12-20T05:00:00.123Z`. A blank may replace the `T`, and a comma the point. The date, the seconds and the zone may be
/// missing. The default zone is UTC.
pub(super) fn date(text: &str) -> Option<Typed> {
    let (day, time) = match text.split_once(['T', 't', ' ']) {
        Some((day, time)) if day.contains(['-', '.', '/']) && !day.contains(':') => (Some(day), time),
        _ if text.contains(':') => (None, text),
        _ => return None,
    };
    let (time, half) = without_half(time.trim());
    let time = time_of_day(time, half)?;

    let Some(day) = day else {
        let quarter = time.rem_euclid(DAY) / (6 * HOUR);
        return Some(Typed::Local(Local { time, custom: Custom::Quarters(1 << quarter), swapped: 0 }));
    };
    on_day(day, time, if half.is_some() { DayOrder::MonthFirst } else { DayOrder::DayFirst })
}

/// A time without its AM or PM, and the hour at which that half of the day begins.
fn without_half(time: &str) -> (&str, Option<i64>) {
    match time.split_at_checked(time.len().saturating_sub(2)) {
        Some((rest, half)) if half.eq_ignore_ascii_case("am") => (rest.trim(), Some(0)),
        Some((rest, half)) if half.eq_ignore_ascii_case("pm") => (rest.trim(), Some(12)),
        _ => (time, None),
    }
}

/// The nanoseconds since midnight in UTC.
fn time_of_day(time: &str, half: Option<i64>) -> Option<i64> {
    let (clock, zone) = time.split_at(time.find(['Z', 'z', 'U', 'G', '+', '-']).unwrap_or(time.len()));
    let (clock, fraction) = clock.trim().split_once(['.', ',']).unwrap_or((clock.trim(), ""));

    let mut numbers = clock.splitn(3, ':').map(|part| number(part, 2));
    let (hours, minutes) = (numbers.next()??, numbers.next()??);
    let hours = half.map_or(hours, |half| hours % 12 + half);
    let seconds = numbers.next().unwrap_or(Some(0))?;
    if hours > 23 || minutes > 59 || seconds > 60 || !fraction.bytes().all(|byte| byte.is_ascii_digit()) {
        return None;
    }

    let seconds = (hours * 60 + minutes - minutes_east(zone)?) * 60 + seconds;
    Some(seconds * 1_000_000_000 + i64::from(billionths(fraction)))
}

/// The offset of a zone. Go and Java print its name after the offset, which adds nothing.
fn minutes_east(zone: &str) -> Option<i64> {
    let (offset, name) = zone.split_once([' ', '[']).unwrap_or((zone, ""));
    if matches!(offset, "" | "Z" | "z" | "UTC" | "GMT") {
        return (name.is_empty() || name.ends_with(']')).then_some(0);
    }

    let (hours, minutes) = offset.strip_prefix(['+', '-'])?.split_at_checked(2)?;
    let minutes = if minutes.is_empty() { "00" } else { minutes.trim_start_matches(':') };
    let east = 60 * number(hours, 2)? + number(minutes, 2).filter(|_| minutes.len() == 2)?;
    Some(if offset.starts_with('-') { -east } else { east })
}

/// A time on `2026-12-20`, `20.12.2026`, `20/12/2026` or `12/20/2026`. `usual` is the order to assume where both are possible.
fn on_day(day: &str, time: i64, usual: DayOrder) -> Option<Typed> {
    let joint = day.chars().find(|c| matches!(c, '-' | '.' | '/'))?;
    let mut numbers = day.splitn(3, joint).map(|part| number(part, 4));
    let (first, second, third) = (numbers.next()??, numbers.next()??, numbers.next()??);
    if joint == '.' {
        return Some(Typed::Date(days(third, second, first)? * DAY + time));
    }
    if first > 31 {
        return Some(Typed::Date(days(first, second, third)? * DAY + time));
    }

    let in_month = |month: i64| Custom::Month(usual, (12 * third + month) as u16);
    let (day, other, custom) = match (days(third, second, first), days(third, first, second)) {
        (Some(day), None) => (day, day, Custom::Order(DayOrder::DayFirst)),
        (None, Some(day)) => (day, day, Custom::Order(DayOrder::MonthFirst)),
        (Some(day), Some(other)) if usual == DayOrder::DayFirst => (day, other, in_month(second)),
        (other, day) => (day?, other?, in_month(first)),
    };
    Some(Typed::Local(Local { time: day * DAY + time, custom, swapped: (other - day) as i16 }))
}

/// The days since 1970, as far as 64 bits of nanoseconds reach.
fn days(year: i64, month: i64, day: i64) -> Option<i64> {
    (1970..2262).contains(&year).then_some(())?;
    let date = Date::new(year as i16, month.try_into().ok()?, day.try_into().ok()?).ok()?;
    Some(date.to_unix_epoch_day().day().into())
}

/// The number in a text of at most that many digits.
fn number(text: &str, most: usize) -> Option<i64> {
    (1..=most).contains(&text.len()).then(|| digits(text.as_bytes()))?
}
