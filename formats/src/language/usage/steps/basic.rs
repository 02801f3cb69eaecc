//! The steps for a data type whose functions are those of [`Function`].

use super::super::{
    Op, Record, appends, calls, entries, errors, keys, pairs, responses, results, retries, start, swaps,
    workloads, zeros,
};
use super::Steps;
use crate::error::{Cause, ErrorKind, FormatError};
use crate::format::Format;
use crate::mapping::Hint;
use crate::names::{Member, Verb};
use crate::usage::inference::errors::infer_nested;
use crate::usage::inference::{answers, balances, flags, functions};
use crate::usage::sample;
use tribunal_history::history::{Function, MadeUpTimes};
use tribunal_history::spec::SpecKind;

impl Steps<'_> {
    pub(super) fn find_basic_calls(&mut self) -> Result<(), FormatError> {
        let source = self.source;
        self.infer_keys()?;
        let accounts = balances::accounts(&self.rows);
        if !accounts.is_empty() {
            self.infer(|rows| [balances::infer(rows, &accounts)]);
        }

        self.findings.installed = workloads::initial_rows(&mut self.rows);
        let initial_of_workload = workloads::settle(&mut self.rows);
        responses::without_starts(&mut self.rows, source.is_jepsen(), &mut self.findings.notes);
        let calls_before_log = self.add_missing_invocations()?;

        let ops = pairs(&self.rows);
        calls::complete(&mut self.rows, &ops, false);
        self.infer_functions(&ops)?;
        calls::complete(&mut self.rows, &ops, true);
        if self.spec.is_none() {
            self.infer(|rows| functions::may_be_of_map(rows, &ops));
        }
        if self.header.is_none() && !source.is_jepsen() {
            infer_nested(&mut self.rows, &ops, &mut self.meanings, source);
        }

        self.sampling.require(|| sample::fits_operations(&self.rows, &ops, self.meanings.infers()));
        self.settle_results(&ops)?;
        if !accounts.is_empty() {
            balances::confirm(&self.rows, &accounts, source.name)?;
        }

        let findings = &mut self.findings;
        if calls_before_log > 0 {
            findings.initial_of = start::held(
                &mut self.rows,
                &ops,
                calls_before_log,
                &mut findings.notes,
                &mut findings.advice,
            );
        }
        findings.initial_of.extend(initial_of_workload);
        Ok(())
    }

    /// Takes `[key value]` pairs apart, unless the mapping has decided about that.
    fn infer_keys(&mut self) -> Result<(), FormatError> {
        if self.mapping().keyed.is_some() || self.mapping().is_complete {
            return Ok(());
        }

        if let Some(keyed) = keys::infer(&self.rows, self.source)? {
            self.list([keyed]);
            for row in &mut self.rows {
                keys::split(row, self.source.name)?;
            }
        } else if self.source.is_jepsen() {
            self.list(keys::doubt(&self.rows));
        }
        Ok(())
    }

    /// Gives an invocation to each response that has none. Returns how many of these calls began before the log.
    fn add_missing_invocations(&mut self) -> Result<usize, FormatError> {
        let orphans = start::orphans(&self.rows);
        start::confirm(&self.rows, &orphans, self.source.name)?;
        if self.mapping().truncated.is_none() {
            self.list(start::assumption(&self.rows, &orphans));
        }

        let is_truncated = self.mapping().truncated == Some(true) && !orphans.is_empty();
        start::add_invocations(&mut self.rows, &orphans, is_truncated);
        if !orphans.is_empty() {
            self.findings.made_up_times = Some(MadeUpTimes::Invocations);
        }
        Ok(if is_truncated { orphans.len() } else { 0 })
    }

    fn infer_functions(&mut self, ops: &[Op]) -> Result<(), FormatError> {
        // Our `remove` takes an element. That of a map has only its key.
        let removes_key = |op: &Op| {
            let call = &self.rows[op.call];
            call.verb() == Some(Verb::Is(Function::Remove)) && call.some(Member::Value).is_none()
        };
        // A history with a header and only tribunal's names means exactly what these names say.
        let is_exact =
            self.header.is_some() && self.rows.iter().all(has_standard_name) && !ops.iter().any(removes_key);
        let inferred = functions::infer(&self.rows, ops, self.spec, self.meanings.infers() && !is_exact);
        if self.spec.is_none_or(|spec| spec == SpecKind::Set.name()) {
            self.infer(workloads::elements);
        }

        let standard_names = &inferred.taken.mapping.functions;
        for row in self.rows.iter().filter(|row| self.mapping().is_complete && !has_standard_name(row)) {
            if let Some((name, standard)) = row.function().and_then(|name| standard_names.get_key_value(name))
            {
                let expected = "a standard function, because the mapping has infer = false";
                return Err(FormatError::new(self.source.name, row.line, 0, &format!("`{name}`"), expected)
                    .kind(ErrorKind::Unexplained)
                    .hints([Hint::function(name, standard)])
                    .cause(Cause::Entry));
            }
        }
        self.meanings.assume(&mut self.rows, inferred);
        Ok(())
    }

    /// Finds out what the results mean, and gives them their standard form.
    pub(super) fn settle_results(&mut self, ops: &[Op]) -> Result<(), FormatError> {
        let source = self.source;
        if self.mapping().zeros.is_none() {
            self.meanings.infer(&mut self.rows, |rows, _| zeros::infer(rows, source.format, &self.initial));
        }
        if self.mapping().zeros == Some(true) {
            let holds_for_all = zeros::drop(&mut self.rows, ops);
            self.sampling.require(|| holds_for_all);
        }

        let omits_empty = source.format == Format::Porcupine;
        self.infer(|rows| appends::infer(rows, ops, omits_empty));
        appends::take_results(&mut self.rows, ops, omits_empty, &mut self.findings.notes);

        entries::for_plain_type(&mut self.rows, ops, source.name, &mut self.idle)?;
        self.infer_outcomes(ops);
        self.infer_results(ops)?;

        results::move_old_values(&mut self.rows, ops, &self.initial);
        if self.mapping().quoted_numbers == Some(true) {
            results::unquote(&mut self.rows);
        }
        self.list(swaps::of_found(&self.rows, ops, source)?);
        retries::note_arguments(&mut self.rows, None);
        results::settle(&mut self.rows, ops, self.spec, &mut self.findings.notes);
        Ok(())
    }

    /// Infers what statuses and errors say.
    fn infer_outcomes(&mut self, ops: &[Op]) {
        // In Jepsen's and Maelstrom's workloads of independent keys, `:fail` is all that counts.
        let trusts_failures = self.mapping().keyed == Some(true);
        self.infer(|rows| answers::of_unclear_statuses(rows, ops));
        self.infer(|rows| answers::of_refusing_words(rows, ops));
        self.infer(|rows| answers::of_outcomes(rows, ops, trusts_failures));
        self.infer_with(answers::of_refusing_errors);

        let unknown = errors::make_unknown(&mut self.rows, self.meanings.mapping());
        self.findings.notes.extend(errors::note_unknown(unknown));
        self.infer(|rows| swaps::beside_success(rows, ops));
    }

    /// Infers what the results and the flags of successful operations say.
    fn infer_results(&mut self, ops: &[Op]) -> Result<(), FormatError> {
        let source = self.source;
        let has_header = self.header.is_some();
        let Self { rows, meanings, initial, sampling, .. } = self;

        meanings.infer(rows, |rows, _| answers::of_nested_previous(rows, ops));
        meanings.infer(rows, |rows, _| answers::of_objects(rows, ops, has_header, initial));
        sampling.require(|| sample::fits_results(rows));
        meanings.try_infer(rows, |rows| answers::of_results(rows, ops, source, (has_header, initial)))?;
        if !has_header {
            meanings.infer(rows, |rows, _| flags::omitted(rows, ops));
            meanings.infer(rows, |rows, _| flags::contradicted(rows));
        }
        meanings.try_infer(rows, |rows| {
            answers::of_creates(rows, ops, source.name, initial.is_empty()).map(Some)
        })?;
        if meanings.infers() && !has_header {
            answers::refuse_batches(rows, ops, source.name)?;
        }

        // Jepsen's workloads of independent keys specify that a read returns what was written.
        let is_specified = meanings.mapping().keyed == Some(true) && source.is_jepsen();
        if meanings.mapping().quoted_numbers.is_none() && !is_specified {
            meanings.infer(rows, |rows, _| answers::quoted_numbers(rows, ops, has_header, initial));
        }
        Ok(())
    }
}

fn has_standard_name(row: &Record) -> bool {
    row.function().is_none_or(|name| Function::from_name(name).is_some())
}
