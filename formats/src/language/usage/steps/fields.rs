//! The steps for any data type: which field is what, who the clients are, and when each record happened.

use super::super::{calls, clients, errors, failures, order, pairs, results, times, vectors, zeros};
use super::Steps;
use crate::error::FormatError;
use crate::format::Format;
use crate::names::Member;
use crate::usage::inference::{answers, flags, members, values};
use crate::usage::sample;

impl Steps<'_> {
    /// `arguments` are the names of fields that a data type of the user's has claimed.
    pub(super) fn infer_fields(&mut self, arguments: &[&str]) {
        vectors::name_entries(&mut self.rows, &mut self.findings.warnings);
        members::release_stamps(&mut self.rows);

        // A survey shows the names that a first reading takes by itself.
        self.list([members::synonyms(&self.rows, self.mapping())]);
        let infers = self.meanings.infers();
        if infers || self.source.infers_early() {
            let instants = times::fields::instants(&self.rows, self.mapping(), arguments, infers);
            self.meanings.assume(&mut self.rows, instants);
        }

        let is_joined = self.source.options.is_joined;
        self.infer_with(|rows, known| times::fields::durations(rows, known, arguments, is_joined));
        self.infer_with(|rows, known| members::key_parts(rows, known, arguments));
        self.infer(|rows| [flags::in_words(rows)]);
        self.infer(|rows| flags::infer(rows, arguments));
        self.infer(|rows| [answers::of_blocking_pops(rows)]);
        if arguments.is_empty() {
            self.infer(values::remark_as_key);
        }

        for row in &mut self.rows {
            results::endless(row);
        }
    }

    /// Gives each operation a process of its own, if nothing names the clients. Porcupine has another convention for that.
    pub(super) fn make_up_clients(&mut self) {
        let is_mapped =
            self.source.options.mapping.places().any(|place| place.member == Some(Member::Process));
        if !is_mapped && self.source.format != Format::Porcupine {
            self.findings.lacks_clients = clients::make_up(&mut self.rows);
            self.sampling.require(|| !self.findings.lacks_clients);
        }
    }

    pub(super) fn convert_times(&mut self) -> Result<(), FormatError> {
        let records = self.sampling.records(&mut self.rows);
        self.findings.converted =
            times::convert(records, &mut self.meanings, self.source.name, &mut self.findings.notes)?;
        Ok(())
    }

    /// Gives each record a client, and puts the records in order.
    pub(super) fn put_in_order(&mut self) {
        if self.source.format == Format::Porcupine {
            clients::of_operations(&mut self.rows, &mut self.findings.notes);
        }
        if self.source.is_jepsen() {
            clients::of_events(&mut self.rows);
            order::forget_missing_times(&mut self.rows);
        }
        let is_shifted = members::from_zero(&mut self.rows, &mut self.findings.notes);

        let arranged = order::arrange(&mut self.rows, self.source.options, self.header);
        self.sampling.require(|| !is_shifted && arranged.by.is_none() && arranged.assumption.is_none());
        self.findings.sorted_by = arranged.by;
        self.findings.advice.extend(arranged.note);
        self.findings.warnings.extend(arranged.warning);
        self.list(arranged.assumption);
    }

    /// Notes how each record says that it went wrong, before later steps replace these words.
    pub(super) fn mark_failures(&mut self) {
        let ops = pairs(&self.rows);
        let has_zeros = self.mapping().zeros;
        if has_zeros == Some(true) {
            zeros::drop_from_responses(&mut self.rows, &ops);
        }
        calls::share_functions(&mut self.rows, &ops);

        let writes_say_ok = has_zeros.is_none() && failures::writes_say_ok(&self.rows);
        for row in &mut self.rows {
            failures::mark(row, self.source, writes_say_ok);
            errors::mark(row, self.source);
        }
        self.sampling.require(|| sample::fits_type(&self.rows, &ops, self.spec));
    }
}
