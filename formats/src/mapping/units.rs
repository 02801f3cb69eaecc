//! The entry `units` of a mapping: how the times of a history are written.

use super::{DURATION, Mapping, Place};
use crate::names::Member;
use crate::names::units::time_unit;

/// The clock of a history, as far as it is known. A unit is given by its nanoseconds.
#[derive(Clone, Copy, Default, PartialEq, Eq, Debug)]
pub(crate) struct Units {
    /// Also the unit of the times of events.
    pub(crate) start: Option<i64>,
    pub(crate) end: Option<i64>,
    pub(crate) duration: Option<i64>,
    pub(crate) dates: Option<DayOrder>,
    /// Times of day pass midnight.
    pub(crate) midnight: Option<bool>,
}

/// What `12/01/2026` begins with.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum DayOrder {
    DayFirst,
    MonthFirst,
}

impl DayOrder {
    pub(crate) const ALL: [Self; 2] = [Self::DayFirst, Self::MonthFirst];

    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::DayFirst => "day-first",
            Self::MonthFirst => "month-first",
        }
    }
}

impl Units {
    /// These, with what they leave open from the others.
    pub(crate) fn or(self, other: Self) -> Self {
        Self {
            start: self.start.or(other.start),
            end: self.end.or(other.end),
            duration: self.duration.or(other.duration),
            dates: self.dates.or(other.dates),
            midnight: self.midnight.or(other.midnight),
        }
    }
}

impl Mapping {
    /// The fields that say how long an operation took.
    pub(crate) fn durations(&self) -> impl Iterator<Item = &str> {
        self.paths_where(|place| *place.role == *DURATION)
    }

    /// Whether times cannot be compared as they stand, so that their whole columns are needed.
    pub(crate) fn converts_times(&self) -> bool {
        use Member::{End, Start, Time, Until};

        let instants = || self.paths_where(|place| matches!(place.member, Some(Start | End | Time | Until)));
        let first = instants().next().and_then(time_unit);
        // The other one is then found by its name, which may show another unit or none.
        let places_one_end = self.paths(Start).is_empty() != self.paths(End).is_empty();

        self.durations().next().is_some()
            || places_one_end && first.is_some()
            || instants().any(|path| time_unit(path) != first)
            || self.units.end.is_some()
            || self.units.dates.is_some()
            || self.units.midnight.is_some()
    }

    /// The units of the start and of the duration, if it leaves nothing about them to the values. A start without one must be a date.
    pub(crate) fn units_of_interval(&self) -> Option<(Option<i64>, i64)> {
        let Units { start, end: None, duration, dates: None, midnight: None } = self.units else {
            return None;
        };
        let durations: Vec<&str> = self.durations().collect();
        let (starts @ ([] | [_]), [length]) = (self.paths(Member::Start), &durations[..]) else {
            return None;
        };

        Some((start.or_else(|| time_unit(starts.first()?)), duration.or_else(|| time_unit(length))?))
    }

    fn paths_where(&self, is_wanted: fn(&&Place) -> bool) -> impl Iterator<Item = &str> {
        let places = self.fields.iter().chain(self.rules.iter().flat_map(|rule| &rule.then.fields));
        places.filter(is_wanted).flat_map(|place| &place.paths).map(|path| &**path)
    }
}
