//! The order of the steps that give records their standard form.
//!
//! [`Steps::run`] is the table of contents. Each file below it has the steps of one stage.

mod basic;
mod fields;
mod given;
mod jepsen;
mod transactions;

use super::entries::{self, IdleEntry};
use super::inference::meanings::Meanings;
use super::interpretation::{Context, Findings, Interpretation};
use super::named::{self, Type};
use super::repeats::Repeats;
use super::sample::{Sample, Sampling};
use super::{Record, clients, declared, pairs, reshape, results, retries};
use crate::assumption::Assumption;
use crate::error::{ErrorKind, FormatError};
use crate::header::Header;
use crate::language::count;
use crate::mapping::{Mapping, REQUEST};
use crate::names::Member;
use crate::recording::Source;
use std::sync::Arc;
use tribunal_history::advice::{Message, Setting, say};
use tribunal_history::history::Datum;
use tribunal_history::spec::SpecKind;

/// The records of a history on their way to the standard form.
pub(super) struct Steps<'a> {
    source: &'a Source<'a>,
    header: Option<&'a Header>,
    /// The data type that the options or the header name.
    spec: Option<&'a str>,
    /// The values that keys begin with, and those that rules declare to be no words.
    initial: Vec<Datum>,

    rows: Vec<Record>,
    dropped: Vec<Record>,
    meanings: Meanings,
    findings: Findings,
    /// The user's entries that concern some records, and cannot act on them.
    idle: Vec<IdleEntry>,
    sampling: Sampling,
}

impl<'a> Steps<'a> {
    /// If there are `repeats`, the rows are their models.
    pub(super) fn new(rows: Vec<Record>, repeats: Arc<Repeats>, context: Context<'a>) -> Self {
        let Context { source, header, initial, .. } = context;
        let options = source.options;
        let is_exact = header.is_some_and(|header| header.is_of_run || header.is_typed);
        Self {
            source,
            header,
            spec: options.spec.as_deref().or_else(|| header?.spec.as_deref()),
            initial: [initial, &entries::words_that_are_values(&options.mapping)].concat(),
            rows,
            dropped: Vec::new(),
            meanings: Meanings::new(options, is_exact),
            findings: Findings::default(),
            idle: Vec::new(),
            sampling: Sampling::new(repeats),
        }
    }

    /// # Errors
    /// If something is unknown and could change a verdict.
    pub(super) fn run(&mut self) -> Result<(), FormatError> {
        let source = self.source;
        self.apply_given()?;

        let own_types = named::own_types(&self.rows, source.options, self.spec);
        let arguments =
            named::claim_members(&mut self.rows, &own_types).map_err(|error| self.in_file(error))?;
        let has_built_in_type = own_types.is_empty() && !source.options.takes_any_call();

        if !own_types.is_empty() || source.options.definition(self.spec).is_some() {
            named::reassign_odd_flags(&mut self.rows);
        }
        declared::enforce(&mut self.rows, source)?;
        self.infer_fields(&arguments);
        if has_built_in_type {
            self.make_up_clients();
        }
        self.convert_times()?;
        self.put_in_order();
        self.mark_failures();

        if has_built_in_type && self.make_transactions()? {
            self.refuse_retries_of_statements()?;
        } else {
            self.find_calls(&own_types)?;
            self.settle_outcomes()?;
            self.follow_jepsen();
            self.join_retries()?;
            self.confirm_clients();
        }
        self.refuse_idle_entries()
    }

    /// After all steps: how the repeats follow from the rows, if they do.
    pub(super) fn sample(&mut self) -> Option<Sample> {
        self.sampling.require(|| self.findings.kind.is_none() && !self.findings.has_statements);
        self.sampling.finish(&self.rows, self.meanings.mapping())
    }

    pub(super) fn finish(self) -> Interpretation {
        let Self { rows, dropped, meanings, findings, .. } = self;
        Interpretation { rows, dropped, meanings, findings }
    }

    /// The user's entries, and those that were inferred so far.
    fn mapping(&self) -> &Mapping {
        self.meanings.mapping()
    }

    /// Runs a step of inference, and applies what it assumes.
    fn infer<A: IntoIterator<Item = Assumption>>(&mut self, step: impl FnOnce(&[Record]) -> A) {
        self.meanings.infer(&mut self.rows, |rows, _| step(rows));
    }

    /// The same for a step that needs the mapping so far.
    fn infer_with<A: IntoIterator<Item = Assumption>>(
        &mut self,
        step: impl FnOnce(&[Record], &Mapping) -> A,
    ) {
        self.meanings.infer(&mut self.rows, step);
    }

    /// Lists the assumptions of a step that has applied them itself.
    fn list(&mut self, assumptions: impl IntoIterator<Item = Assumption>) {
        for assumption in assumptions {
            self.meanings.list(assumption);
        }
    }

    fn in_file(&self, error: FormatError) -> FormatError {
        FormatError { file: self.source.name.into(), ..error }
    }

    /// Finds the data type, and gives the functions and their results its words.
    fn find_calls(&mut self, own_types: &[Type<'_>]) -> Result<(), FormatError> {
        let options = self.source.options;
        if options.takes_any_call() {
            return Ok(());
        }

        // Only a map checks what deletes found, and strict options let no result go unchecked.
        let ops = pairs(&self.rows);
        if options.is_strict && own_types.is_empty() && named::deletes_have_results(&self.rows, &ops) {
            self.spec.get_or_insert(SpecKind::Map.name());
        }

        if self.spec.is_some() || !self.mapping().is_complete {
            let translation = named::Translation {
                rows: &mut self.rows,
                ops,
                source: self.source,
                header: self.header,
                spec: self.spec,
                own: own_types,
                initial: &self.initial,
                meanings: &mut self.meanings,
                notes: &mut self.findings.notes,
                idle: &mut self.idle,
            };
            self.findings.kind = translation.run().map_err(|error| self.in_file(error))?;
        }
        if self.findings.kind.is_some() {
            return Ok(());
        }

        if self.spec.is_none() {
            self.findings.near = named::near(&self.rows, options);
        }
        self.find_basic_calls()
    }

    /// Leaves the outcome of each record in one field.
    fn settle_outcomes(&mut self) -> Result<(), FormatError> {
        if let Some(row) = self.rows.iter().find(|row| results::has_two_outcomes(row)) {
            return Err(FormatError::new(self.source.name, row.line, 0, "two outcomes that differ", "one")
                .kind(ErrorKind::Content)
                .help("leave the wrong one out, or ignore it in the mapping"));
        }
        results::outcomes(&mut self.rows);
        Ok(())
    }

    fn refuse_retries_of_statements(&self) -> Result<(), FormatError> {
        if !self.source.options.joins_retries() {
            return Ok(());
        }
        Err(reshape::misfit(self.source.name, 0, "statements", REQUEST, "each transaction on one record"))
    }

    /// Joins the attempts of each request, if the mapping names their id.
    fn join_retries(&mut self) -> Result<(), FormatError> {
        let options = self.source.options;
        if !options.joins_retries() {
            return Ok(());
        }
        retries::note_arguments(&mut self.rows, options.definition(self.findings.kind.as_deref()));
        let retries = retries::join(&mut self.rows, self.source)?;

        // If attempts overlap other calls, any event may need another lane.
        self.sampling.require(|| !retries.overlap || self.rows.iter().all(|row| row.event().is_none()));
        self.sampling.follow(&mut self.rows);

        if retries.count > 0 {
            self.findings
                .notes
                .push(format!("joined the attempts of {}", count(retries.count, "retried request")));
        }
        self.findings.warnings.extend(retries.warnings());
        self.findings.retries = retries;
        Ok(())
    }

    /// Takes made-up processes back if the data type has turned out to need the real ones. The reader then asks for them.
    fn confirm_clients(&mut self) {
        if !self.findings.lacks_clients {
            return;
        }

        let definition = self.source.options.definition(self.findings.kind.as_deref());
        let needs_clients = definition.is_some_and(|definition| definition.asks_process);
        if needs_clients || self.rows.iter().any(clients::is_on_lock) {
            for row in &mut self.rows {
                row.leave_out(Member::Process);
            }
        } else {
            let note = Message::new("no field names the client, so each operation has a process of its own");
            self.findings.advice.push(note.help(say("if each file is one client, pass ") + Setting::JOIN));
        }
    }

    fn refuse_idle_entries(&mut self) -> Result<(), FormatError> {
        self.idle.extend(entries::idle_settings(&self.rows, self.source, self.findings.kind.as_deref()));
        for entry in &self.idle {
            self.findings.warnings.push(entry.refuse(self.source)?);
        }
        Ok(())
    }
}
