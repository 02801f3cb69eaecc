//! The first step: the user's mapping, with the inference that its rules need in order to find their records.

use super::super::apply::{self, Recorded};
use super::super::{
    Op, Record, calls, clients, entries, frames, keys, overlap, pairs, reshape, responses, retries,
};
use super::Steps;
use crate::error::FormatError;
use crate::mapping::{Mapping, REQUEST, TXN};
use crate::names::Member;
use crate::usage::inference::{missing, values};
use tribunal_history::history::{Datum, Function};

impl Steps<'_> {
    pub(super) fn apply_given(&mut self) -> Result<(), FormatError> {
        let source = self.source;
        self.confirm_ids()?;
        let found = self.rows.iter().map(|row| apply::found_places(row, &source.options.mapping));
        if let Some(found) = found.reduce(|one, other| one | other) {
            self.findings.notes.extend(apply::unmatched(found, &source.options.mapping));
        }

        // The id of a request is no field of its operation.
        let mut given = source.options.mapping.clone();
        let request = given
            .fields
            .extract_if(.., |place| *place.role == *REQUEST && source.options.joins_retries())
            .next();
        let given = &given;

        let mut recorded = Vec::from_iter(self.rows.iter().map(|row| Recorded::of(row, given)));
        for (row, recorded) in self.rows.iter_mut().zip(&mut recorded) {
            if let Some(place) = &request {
                retries::take_id(row, place, given);
            }
            apply::names(row, given, recorded);
            if row.get(Member::F).is_none() && keys::has_steps(row) {
                row.rename(Function::Txn.name());
            }
        }
        self.infer_layout();

        let ops = self.operations(given, &recorded)?;
        if !given.rules.is_empty() {
            calls::share_functions(&mut self.rows, &ops);
        }
        self.idle.extend(entries::idle_paths(&self.rows, &recorded, given));
        for (row, recorded) in self.rows.iter_mut().zip(recorded) {
            keys::split_for_rules(row, source, |row| apply::rules(row, given, recorded))?;
            retries::note_client(row);
        }
        if given.overlap {
            overlap::assign_lanes(&mut self.rows, &ops, given.abandoned);
        }
        let has_only_responses = responses::with_starts(&mut self.rows, source.is_jepsen());
        self.sampling.require(|| !has_only_responses);

        self.reshape()?;
        self.sampling.follow(&mut self.rows);
        Ok(())
    }

    /// A misspelt id would leave the records apart in silence.
    fn confirm_ids(&self) -> Result<(), FormatError> {
        let source = self.source;
        for place in &source.options.mapping.fields {
            let expected = match &*place.role {
                TXN => "the id of a transaction",
                REQUEST if source.options.joins_retries() => "the id of a request",
                _ => continue,
            };

            let is_found = self.rows.iter().any(|row| place.paths.iter().any(|path| apply::has(row, path)));
            if !is_found && !self.rows.is_empty() {
                let entry = format!("{} = {}", place.role, Datum::text(&place.paths[0]));
                return Err(reshape::misfit(source.name, 0, "no record with that field", &entry, expected));
            }
        }
        Ok(())
    }

    /// Finds the standard fields that only their values show.
    fn infer_layout(&mut self) {
        let options = self.source.options;
        if self.meanings.infers() {
            let has_labels = values::release_labels(&mut self.rows, &options.mapping);
            self.sampling.require(|| !has_labels);
            self.infer(missing::infer);
            for row in &mut self.rows {
                apply::function(row, &options.mapping);
            }
        }
        if options.types.is_empty() {
            self.infer_with(values::arguments_in_value);
            self.infer_with(values::rest_of_result);
            self.meanings
                .infer(&mut self.rows, |rows, known| values::status_in_result(rows, known, &self.initial));
        }

        let floats = frames::restore(&mut self.rows, self.source, self.header, &self.initial);
        self.list(floats);
        self.findings.warnings.extend(clients::set_aside(&mut self.rows));
    }

    /// Pairs the events. A rule for a response may test the function of its invocation, and yet only rules may say what a response is.
    /// So copies of the records get the rules first.
    fn operations<'m>(
        &mut self,
        given: &'m Mapping,
        recorded: &[Recorded<'m>],
    ) -> Result<Vec<Op>, FormatError> {
        let source = self.source;
        // Only rules and lanes need the pairs.
        if given.rules.is_empty() && !given.overlap {
            return Ok(Vec::new());
        }

        let pair =
            |rows: &[Record]| if given.overlap { overlap::pairs(rows, source.name) } else { Ok(pairs(rows)) };
        let gives_types = given.rules.iter().any(|rule| rule.then.event.is_some());
        if !gives_types && self.rows.iter().all(|row| row.get(Member::Type).is_none()) {
            return Ok(Vec::new());
        }
        let gives_functions = given.rules.iter().any(|rule| rule.then.f.is_some());
        if !gives_types && !gives_functions && !given.overlap
            || given.rules.is_empty() && source.options.keyed != Some(true)
        {
            return pair(&self.rows);
        }

        let mut copies = self.rows.clone();
        for (copy, recorded) in copies.iter_mut().zip(recorded) {
            keys::split_for_rules(copy, source, |copy| apply::rules(copy, given, recorded.clone()))?;
        }

        let ops = pair(&copies)?;
        for &Op { call, answer } in &ops {
            if let (Some(answer), Some(function)) = (answer, copies[call].function())
                && self.rows[call].get(Member::F).or(copies[answer].get(Member::F)).is_none()
            {
                self.rows[answer].inherit(function);
            }
        }
        Ok(ops)
    }

    fn reshape(&mut self) -> Result<(), FormatError> {
        let source = self.source;
        self.dropped = reshape::dropped(&mut self.rows);
        self.findings.notes.extend(reshape::note_on_dropped(self.dropped.iter().map(|row| row.weight).sum()));
        if let Some(part) = &source.options.part {
            reshape::keep_part(&mut self.rows, part.spec.as_deref());
        }
        if self.rows.iter_mut().map(reshape::instant).filter(|&is_one| is_one).count() > 0 {
            self.findings.notes.push(reshape::INSTANTS.into());
        }
        reshape::batches(&mut self.rows, source.name, &mut self.findings.notes)
    }
}
