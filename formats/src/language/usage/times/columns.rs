//! The times of records, column by column.

use super::Unclear;
use crate::clock::Typed;
use crate::error::shorten;
use crate::mapping::Mapping;
use crate::names::Member;
use crate::names::units::time_unit;
use crate::usage::Record;
use crate::usage::field::{Field, Name};
use std::fmt;
use tribunal_history::history::{Datum, Outcome, units};

/// The numbers, or else the dates, that records have under one name.
pub(super) struct Column {
    pub(super) name: Name,
    /// `None` for a duration.
    pub(super) member: Option<Member>,
    /// Each time with the place of its record; at least one.
    pub(super) cells: Vec<(usize, Typed)>,
    /// The nanoseconds in its unit, once that is known.
    pub(super) unit: Option<i64>,
    /// The [decimal places](decimals) of its first time.
    pub(super) decimals: usize,
}

/// The columns of instants, and those of durations, which are taken out of their records. What is no time is left to the reader.
pub(super) fn of(rows: &mut [Record], mapping: &Mapping) -> Result<(Vec<Column>, Vec<Column>), Unclear> {
    let durations: Vec<&str> = mapping.durations().collect();
    let is_duration =
        |said: &Field| said.is_placed && said.member.is_none() && durations.contains(&&*said.name);
    let mut columns = Vec::new();

    for (at, row) in rows.iter_mut().enumerate() {
        // Beside a whole operation, a `time` is a remark.
        let is_whole = row.get(Member::F).is_some() && row.get(Member::Type).is_none();
        let [start, end] =
            [Member::Start, Member::End].map(|member| row.field(member).map(|said| &said.name));
        let has_interval = start != end;

        if let Some(said) = row.fields.iter().find(|said| is_duration(said) && is_garbled(&said.value))
            && row.outcome() == Some(Outcome::Ok)
        {
            let found = format!("`{}` as a duration", shorten(&said.value.to_string()));
            return Err(Unclear {
                row: at,
                found,
                expected: "a plain number such as 1250.5",
                readings: Vec::new(),
            });
        }

        row.fields.retain(|said| {
            match said.member {
                Some(Member::Start | Member::End) if is_whole => add(&mut columns, at, said, &row.text),
                Some(Member::Time) if !is_whole => add(&mut columns, at, said, &row.text),
                Some(Member::Until) => add(&mut columns, at, said, &row.text),
                None if has_interval && is_duration(said) => {
                    add(&mut columns, at, said, &row.text);
                    return false;
                }
                _ => {}
            }
            true
        });
    }

    columns.sort_by_key(|column| column.member);
    Ok(columns.into_iter().partition(|column| column.member.is_some()))
}

/// Whether a value is meant as a time, and is none. Without a digit, it only says that the time is missing.
fn is_garbled(value: &Datum) -> bool {
    matches!(value, Datum::Text(text) if text.contains(char::is_numeric) && Typed::parse(text).is_none())
}

/// Whether a number is what recorders write among times since 1970 for a call that never ended.
pub(super) fn is_placeholder(time: i64) -> bool {
    matches!(time, -1 | 0 | i64::MAX)
}

/// The decimal places with which a time is printed in the text of its record, including zeros.
pub(super) fn decimals(field: &Field, record: &str) -> usize {
    let fraction = match &field.value {
        Datum::Text(text) => {
            // A date may have points before its time of day.
            let clock = text.split_once(':').map_or(&**text, |(_, rest)| rest);
            clock.trim_start_matches(|c: char| c.is_ascii_digit() || c == ':')
        }
        Datum::Float(_) => {
            let number = record.get(field.at..).unwrap_or_default();
            number.trim_start_matches(|c: char| c.is_ascii_digit() || c == '"' || c == ' ')
        }
        _ => return 0,
    };
    let digits = fraction.strip_prefix(['.', ',']).unwrap_or_default();
    let rest = digits.trim_start_matches(|c: char| c.is_ascii_digit());

    // A single zero is how many programs print a whole number, and any other digit shows in the value.
    Some(digits.len() - rest.len()).filter(|&count| count > 1 && !rest.starts_with(['e', 'E'])).unwrap_or(0)
}

fn add(columns: &mut Vec<Column>, row: usize, said: &Field, text: &str) {
    let Some(typed) = Typed::of(&said.value) else { return };
    let is_own = |column: &&mut Column| {
        column.member == said.member && column.name == said.name && column.is_number() == typed.is_number()
    };

    match columns.iter_mut().find(is_own) {
        Some(column) => column.cells.push((row, typed)),
        None => columns.push(Column {
            name: said.name.clone(),
            member: said.member,
            cells: vec![(row, typed)],
            unit: (!typed.is_number()).then_some(1),
            decimals: decimals(said, text),
        }),
    }
}

impl Column {
    pub(super) fn is_number(&self) -> bool {
        self.cells[0].1.is_number()
    }

    pub(super) fn has_fractions(&self) -> bool {
        self.cells.iter().any(|cell| matches!(cell.1, Typed::Fraction(..)))
    }

    /// Whether its recorder prints decimal places, even if all are zero.
    pub(super) fn has_decimals(&self) -> bool {
        self.has_fractions() || self.decimals > 0
    }

    /// Whether neither its name nor its values say anything about its unit.
    pub(super) fn is_bare(&self) -> bool {
        self.unit.is_none() && self.epoch_unit().is_none() && !self.has_fractions()
    }

    /// Its numbers without their fractions.
    pub(super) fn wholes(&self) -> impl Iterator<Item = i64> {
        self.cells.iter().map(|cell| cell.1.rank().0)
    }

    pub(super) fn greatest(&self) -> i64 {
        self.wholes().filter(|&time| time != i64::MAX).max().unwrap_or(0)
    }

    /// The unit in its name, unless its values are too large for that, as milliseconds in `start_epoch` are.
    pub(super) fn named_unit(&self) -> Option<i64> {
        time_unit(&self.name).filter(|&unit| self.cells[0].1.scaled(unit).is_some())
    }

    /// The unit in which it counts from 1970, if it looks like that.
    pub(super) fn epoch_unit(&self) -> Option<i64> {
        units::of_epoch(self.wholes().filter(|&time| !is_placeholder(time)).min()?, self.greatest())
    }
}

impl fmt::Display for Column {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        Datum::text(&shorten(&self.name)).fmt(f)
    }
}
