//! Lengths of time with their unit.
//!
//! If a recording does not state its unit, reports keep the recorded numbers, or say which unit they assume.

use tribunal_checker::history::units::{self, SECOND};
use tribunal_checker::history::{Clock, Function, History, MadeUpTimes};

/// Measures the time between instants of one history.
#[derive(Clone, Copy, Debug)]
pub struct Ruler<'a> {
    history: &'a History,
    /// The ticks in a second, unless nothing suggests a unit.
    pub ticks_per_second: Option<i64>,
}

impl<'a> Ruler<'a> {
    /// The ruler of every axis in a report. It assumes a unit only if the lengths of leases are told in it.
    pub fn of_diagram(history: &'a History) -> Self {
        if history.has(Function::Acquire)
            && history
                .ops()
                .any(|op| history.function(op) == Function::Acquire && history.until(op).is_some())
        {
            return Self::of(history);
        }
        Self { history, ticks_per_second: history.ticks_per_second() }
    }

    /// A ruler that assumes the likely unit. Its [`origin`](Self::origin) says so.
    pub fn of(history: &'a History) -> Self {
        Self { history, ticks_per_second: history.likely_ticks_per_second() }
    }

    /// The unit that recorded numbers are taken to have, if the history does not state it.
    fn assumed_unit(self) -> Option<&'static str> {
        self.unit().filter(|_| self.history.ticks_per_second().is_none())
    }

    /// The unit of the recorded numbers.
    fn unit(self) -> Option<&'static str> {
        let second = self.ticks_per_second.filter(|_| self.history.clock() != Clock::Dates)?;
        Some(self.history.unit_name(second))
    }

    /// A length of time: `6.71 ms`, or `20 ticks`.
    pub fn length(self, ticks: i64) -> String {
        let Some(second) = self.ticks_per_second else {
            return super::count(usize::try_from(ticks).unwrap_or(0), "tick");
        };

        let length =
            i64::try_from(i128::from(ticks) * i128::from(SECOND) / i128::from(second)).unwrap_or(i64::MAX);
        let (name, size) = units::fitting(length.max(SECOND / second));
        let decimals = 2_usize.saturating_sub((length / size).max(1).ilog10() as usize);
        let number = format!("{:.decimals$}", length as f64 / size as f64);
        let number = if decimals > 0 { number.trim_end_matches('0').trim_end_matches('.') } else { &number };
        format!("{number} {name}")
    }

    /// The time from one instant to a later one.
    pub fn between(self, from: i64, to: i64) -> String {
        self.length(self.history.shown(to).saturating_sub(self.history.shown(from)).max(0))
    }

    /// The label of the instant from which an axis counts. It is the recorded time, so that it can be found in the log.
    pub fn origin(self, instant: i64) -> String {
        let time = self.history.time(instant);
        match (self.assumed_unit(), self.unit()) {
            (Some(unit), _) => format!("{time} (assumed to be {unit})"),
            (None, Some(unit)) => format!("{time} {unit}"),
            (None, None) => time,
        }
    }

    /// The label of a later instant on that axis.
    pub fn offset(self, origin: i64, instant: i64) -> String {
        // Where the events are ordered by their lines, a later one may have an earlier time.
        if self.history.shown(instant) < self.history.shown(origin) {
            return self.offset(instant, origin).replacen('+', "-", 1);
        }
        match self.unit() {
            Some(_) => format!("+{}", self.between(origin, instant)),
            None => self.history.time_after(origin, instant),
        }
    }

    /// What the axis counts: `time`, `event` or `column`.
    pub fn name(self) -> &'static str {
        match self.history.made_up_times() {
            _ if self.history.clock() == Clock::Columns => "column",
            Some(MadeUpTimes::Positions) => "event",
            _ => "time",
        }
    }

    /// How the times on an axis with that name differ from the recorded ones.
    pub fn changes(self) -> Vec<String> {
        let history = self.history;
        let made_up = history.made_up_times().and_then(|times| match times {
            MadeUpTimes::Positions => None,
            MadeUpTimes::Invocations => Some("a call without a recorded invocation has a made-up start"),
            MadeUpTimes::StepsBack => Some("times that step back within a process are moved forward"),
            MadeUpTimes::Doubled => Some("times are doubled, and starts are one later"),
        });

        let mut changes = Vec::from_iter(made_up.map(String::from));
        if let Some(ticks) = history.widened_by() {
            changes.push(format!(
                "calls are widened, because their times are exact only to {}",
                self.length(ticks)
            ));
        }
        if history.is_widened() {
            changes
                .push(format!("ends are later by the clock error of {}", self.length(history.clock_error())));
        }
        changes
    }

    /// All of that, for a diagram whose axis has no name.
    pub fn caption(self) -> Option<String> {
        let mut parts = self.changes();
        if self.name() != "time" {
            parts.insert(0, format!("the numbers count {}s, and are no times", self.name()));
        }
        if parts.is_empty() || !self.history.is_timed() { None } else { Some(parts.join("; ")) }
    }
}
