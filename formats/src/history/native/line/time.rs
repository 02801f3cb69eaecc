//! The times of operations and events, in one unit.

use super::super::row::{Field, Row};
use super::Draft;
use crate::clock::{Timed, Typed, Unit, is_never};
use crate::error::{ErrorKind, FormatError};
use crate::json::Token;
use crate::mapping::Mapping;
use crate::names::units::time_unit;
use crate::usage::{Record, convert_alone, has_coarse_ends, has_distant_ends, has_several_units};
use tribunal_history::history::History;

impl Draft<'_> {
    /// When an operation started and ended, as far as that was recorded.
    #[inline]
    pub(super) fn interval(&mut self, row: &Row<'_>) -> Result<(Option<i64>, Option<i64>), FormatError> {
        let start = self.time(row, Field::Start)?;
        let unit = self.unit;
        let end = self.time(row, Field::End)?;
        if unit == self.unit {
            return Ok((start, end));
        }
        // The end was the first time with a fraction.
        let by = unit.factor(self.unit).unwrap_or(1);
        match start.map(|start| start.checked_mul(by)) {
            Some(None) => Err(Self::out_of_range(row, Field::Start)),
            start => Ok((start.flatten(), end)),
        }
    }

    /// The time of a member, if it is there.
    #[inline]
    pub(super) fn time(&mut self, row: &Row<'_>, field: Field) -> Result<Option<i64>, FormatError> {
        match row.get(field) {
            Token::Absent => Ok(None),
            Token::Int(time) if self.unit == Unit::Written && (0..i64::MAX).contains(&time) => Ok(Some(time)),
            token => self.typed(row, field, token),
        }
    }

    /// A time that is in the unit of the history, and changes nothing about that.
    #[inline(always)]
    pub(in crate::history::native) fn usual_time(&self, token: Token<'_>) -> Option<i64> {
        match token {
            Token::Int(time) if self.unit == Unit::Written => (0..i64::MAX).contains(&time).then_some(time),
            _ => self.usual_typed(token),
        }
    }

    fn usual_typed(&self, token: Token<'_>) -> Option<i64> {
        let mut unit = self.unit;
        match unit.take(typed(token)?)? {
            Timed::At(time) if unit == self.unit => Some(time),
            _ => None,
        }
    }

    /// A time that is not an integer, or the first time of a history.
    #[cold]
    fn typed(&mut self, row: &Row<'_>, field: Field, token: Token<'_>) -> Result<Option<i64>, FormatError> {
        if token == Token::Null {
            return Ok(None);
        }
        match typed(token).and_then(|typed| self.unit.take(typed)) {
            Some(Timed::At(time)) => Ok(Some(time)),
            Some(Timed::Rescaled { time, by }) if self.builder.scale_times(by) => Ok(Some(time)),
            None if matches!(typed(token), Some(Typed::Local(_))) => {
                let error = row.wrong(field, "a time whose day follows from the earlier ones");
                Err(error
                    .kind(ErrorKind::Unexplained)
                    .help("set `dates` or `midnight` in the `units` of a mapping"))
            }
            None if field == Field::End && token.datum().is_ok_and(|end| is_never(&end)) => Ok(None),
            _ => Err(Self::out_of_range(row, field)),
        }
    }

    #[cold]
    fn out_of_range(row: &Row<'_>, field: Field) -> FormatError {
        let expected =
            "a time: an integer from 0 to 2^63 - 2, seconds with a fraction, or 2026-01-31T12:00:00.5Z";
        row.wrong(field, expected).help("every time of a history in one unit, from one clock")
    }

    /// Whether its records have a start and a duration in units that the mapping states.
    pub(in crate::history::native) fn converts_times(&self) -> bool {
        self.interval_units.is_some()
    }

    /// Gives a record that is read by itself the end that follows from its duration.
    ///
    /// # Errors
    /// If that needs all records. The error ends the first reading, and the second replaces it.
    pub(super) fn convert_times(&mut self, record: &mut Record) -> Result<(), FormatError> {
        let Some(units) = self.interval_units else { return Ok(()) };
        self.converted = convert_alone(record, &self.source.options.mapping, units, &mut self.resolutions);
        if self.converted.is_some() {
            return Ok(());
        }

        self.source.ask_for_all_records();
        let error =
            FormatError::new(self.source.name, record.line, 0, "other times", "a start and a duration");
        Err(error.kind(ErrorKind::Unexplained))
    }

    /// Whether the times of a history may differ in unit or resolution, which only whole columns can show.
    pub(super) fn may_mix_units(&self, history: &History, mapping: &Mapping) -> bool {
        let may_name_units = self.has_own_names || !mapping.fields.is_empty();
        has_several_units(history.recorded_times())
            || may_name_units && has_distant_ends(history)
            || self.header.is_none() && self.converted.is_none() && has_coarse_ends(history)
    }

    /// The unit of its times, as far as the mapping or the names of the fields say.
    pub(super) fn stated_unit(&self, mapping: &Mapping) -> Option<i64> {
        if let Some(converted) = self.converted {
            return converted.unit;
        }

        let mut names = mapping.paths(Field::Start).iter().chain(mapping.paths(Field::Time));
        mapping.units.start.or_else(|| names.find_map(|name| time_unit(name))).or(self.time_unit)
    }

    /// Converts the times of a piece and of this history to the same unit. Returns false if that is impossible.
    pub(super) fn same_unit(&mut self, piece: &mut Self) -> bool {
        if self.time_unit != piece.time_unit && !self.builder.is_empty() && !piece.builder.is_empty() {
            self.source.ask_for_all_records();
        }
        self.time_unit = self.time_unit.or(piece.time_unit);
        self.converted = self.converted.or(piece.converted);
        self.resolutions.absorb(piece.resolutions);

        if self.unit == piece.unit {
            return true;
        }
        if let Some(by) = piece.unit.factor(self.unit) {
            return piece.builder.scale_times(by);
        }
        let Some(by) = self.unit.factor(piece.unit) else { return false };
        let scaled = self.builder.scale_times(by);
        if scaled {
            self.unit = piece.unit;
        }
        scaled
    }
}

/// The time that a value spells.
#[inline]
pub(in crate::history::native) fn typed(token: Token<'_>) -> Option<Typed> {
    match token {
        Token::Int(time) => Some(Typed::Whole(time)),
        Token::Text(text) | Token::Raw(text) => Typed::parse(text),
        _ => None,
    }
}
