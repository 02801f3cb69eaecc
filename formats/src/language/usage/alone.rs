//! Applies the user's mapping to a record that is read by itself.

use super::{Op, Record, apply, entries, errors, failures, keys, reshape, results, swaps};
use crate::error::{ErrorKind, FormatError, found};
use crate::recording::{Mode, Source};
use tribunal_history::spec::SpecKind;

/// The steps for one record.
#[derive(Clone, Copy)]
pub(crate) struct Alone<'a> {
    pub(crate) source: &'a Source<'a>,
    /// The data type that the options or the header name.
    pub(crate) spec: Option<&'a str>,
}

impl Alone<'_> {
    /// The standard form of a record, or of each item if it is a batch. `notes` gets what the user must know about that.
    ///
    /// # Errors
    /// If the record needs others to be understood, or values are to be pairs and its value is none.
    pub(crate) fn standardize(
        self,
        mut row: Record,
        notes: &mut Vec<String>,
    ) -> Result<Vec<Record>, FormatError> {
        let mapping = &self.source.options.mapping;
        let can_read_again = matches!(self.source.mode, Mode::First(_));
        if mapping.relates_records() || (mapping.needs_all_records() && !can_read_again) {
            let expected = "no each, txn, request, zeros or spec in a rule, because these need all records";
            return Err(self.refusal(&row, "a mapping that joins or splits records", expected));
        }

        self.apply_entries(&mut row)?;
        if row.is_left_out() {
            return Ok(vec![row]);
        }
        if reshape::instant(&mut row) {
            if !can_read_again {
                return Err(self.refusal(&row, "an operation with one time", "an invocation or a response"));
            }
            row.fate.get_or_insert_default().is_instant = true;
        }

        let mut rows = vec![row];
        reshape::batches(&mut rows, self.source.name, notes)?;
        rows.iter_mut().try_for_each(|row| self.settle(row))?;
        Ok(rows)
    }

    fn apply_entries(self, row: &mut Record) -> Result<(), FormatError> {
        let mapping = &self.source.options.mapping;
        let mut recorded = apply::Recorded::of(row, mapping);
        apply::names(row, mapping, &mut recorded);
        if entries::idle_paths(std::slice::from_ref(row), std::slice::from_ref(&recorded), mapping).is_some()
        {
            self.source.ask_for_all_records();
        }
        keys::split_for_rules(row, self.source, |row| apply::rules(row, mapping, recorded))?;
        results::endless(row);

        if let Some(part) = &self.source.options.part
            && !reshape::is_in_part(row, part.spec.as_deref())
        {
            row.fate.get_or_insert_default().is_of_other_part = true;
        }
        Ok(())
    }

    /// Gives the outcome and the result their standard form.
    fn settle(self, row: &mut Record) -> Result<(), FormatError> {
        let Self { source, spec } = self;
        let mapping = &source.options.mapping;
        let is_named = source.options.asked().is_some();

        failures::mark(row, source, false);
        errors::mark(row, source);
        // With inference, only the whole history shows whether an error says more.
        if mapping.is_complete && !is_named && errors::has_only_error(row, mapping) {
            errors::forget_outcome(row);
        }
        if entries::may_be_idle(row, source, spec)
            || swaps::is_doubtful(row)
            || errors::has_open_status(row, mapping)
        {
            source.ask_for_all_records();
        }

        let rows = std::slice::from_mut(row);
        if rows[0].event().is_none() && !is_named && !source.options.takes_any_call() {
            entries::for_plain_type(rows, &[Op { call: 0, answer: Some(0) }], source.name, &mut Vec::new())?;
        }
        results::outcomes(rows);
        if mapping.quoted_numbers == Some(true) {
            results::unquote(rows);
        }

        if is_named || spec == Some(SpecKind::Custom.name()) {
            return Ok(());
        }
        let is_standard =
            row.called.is_some() || row.verb().is_none_or(|verb| Some(verb.name()) == row.function());
        if results::settle_alone(row, spec) && (is_standard || !mapping.is_complete) {
            return Ok(());
        }
        Err(self.refusal(row, &found(row.text.as_bytes()), "a record that the mapping explains by itself"))
    }

    fn refusal(self, row: &Record, found: &str, expected: &'static str) -> FormatError {
        FormatError::new(self.source.name, row.line, 0, found, expected)
            .kind(ErrorKind::Content)
            .help("`tribunal check` takes it when the history is whole")
    }
}
