//! The steps that make transactions of rows of statements.

use super::super::statements::{self, Transactions};
use super::super::{Op, Record, calls, keys, pairs, results};
use super::Steps;
use crate::assumption::{Assumption, AssumptionKind};
use crate::error::{Cause, ErrorKind, FormatError};
use crate::mapping::{Mapping, TXN};
use crate::names::{self, Verb};
use crate::usage::inference::functions;
use tribunal_history::advice::Remedy;
use tribunal_history::history::Function;

impl Steps<'_> {
    /// Returns whether the records are transactions now, and need no further steps.
    pub(super) fn make_transactions(&mut self) -> Result<bool, FormatError> {
        let Some(transactions) = self.find_transactions() else { return Ok(false) };
        let mut ops = pairs(&self.rows);
        ops.retain(|op| statements::marker_of(&self.rows[op.call]).is_none());

        let functions = self.functions_of_statements(&ops);
        if !ops.iter().all(|op| is_step(&self.rows[op.call], &functions)) {
            self.share_outcomes(&transactions, &ops)?;
            return Ok(false);
        }

        self.meanings.assume(&mut self.rows, Assumption::new(AssumptionKind::FunctionName, functions));
        calls::complete(&mut self.rows, &ops, true);
        self.settle_results(&ops)?;
        results::outcomes(&mut self.rows);

        self.findings.notes.push(transactions.note(&self.rows));
        self.findings.made_up_times = statements::merge(&transactions, &mut self.rows, self.source.name)?;
        self.findings.has_statements = true;
        Ok(true)
    }

    /// `None` if neither markers nor ids group the records.
    fn find_transactions(&mut self) -> Option<Transactions> {
        self.infer(|rows| [statements::markers(rows)]);
        let has_ids = self.rows.iter().any(|row| statements::id(row).is_some());
        if !(has_ids || self.has_markers()) || self.rows.iter().any(keys::has_steps) {
            return None;
        }
        if !has_ids {
            self.infer(|rows| statements::id_field(rows, &pairs(rows)));
        }

        let transactions = Transactions::of(&self.rows, &pairs(&self.rows));
        if !transactions.are_telling() {
            statements::forget_ids(&mut self.rows);
            return None;
        }
        Some(transactions)
    }

    fn has_markers(&self) -> bool {
        self.rows.iter().any(|row| statements::marker_of(row).is_some())
    }

    /// The standard names of their functions. In a transaction, an insert writes like any other statement.
    fn functions_of_statements(&self, ops: &[Op]) -> Mapping {
        let mut mapping = functions::infer(&self.rows, ops, self.spec, self.meanings.infers()).taken.mapping;
        for standard in
            mapping.functions.values_mut().filter(|standard| ***standard == *Verb::PutIfAbsent.name())
        {
            *standard = Function::Write.name().into();
        }
        mapping
    }

    /// Gives operations that cannot be steps the outcome of their transaction.
    fn share_outcomes(&mut self, transactions: &Transactions, ops: &[Op]) -> Result<(), FormatError> {
        let has_markers = self.has_markers();
        let mut calls = ops.iter().map(|op| &self.rows[op.call]);
        match calls.find(|call| !call.function().is_some_and(functions::is_known)) {
            Some(unknown) if has_markers => Err(unknown_statement(unknown, self.source.name)),
            None if has_markers || self.mapping().has_role(TXN) => {
                let note =
                    "each operation has the outcome of its transaction; their atomicity is not checked";
                self.findings.notes.push(note.into());
                transactions.share_outcomes(&mut self.rows, self.source.name)
            }
            _ => Ok(()),
        }
    }
}

fn is_step(row: &Record, mapping: &Mapping) -> bool {
    let name = row.function().map(|name| mapping.functions.get(name).map_or(name, |standard| standard));
    name.and_then(Verb::called).and_then(statements::step_name).is_some()
}

fn unknown_statement(row: &Record, file: &str) -> FormatError {
    let name = row.function().unwrap_or_default();
    let (expected, mut remedies) = names::unknown_function(name);
    remedies.push(Remedy::new("the statements around a transaction are begin, commit and abort"));
    FormatError::new(file, row.line, 0, &format!("`{name}`"), expected)
        .kind(ErrorKind::Unexplained)
        .remedied(remedies)
        .cause(Cause::UnknownFunction)
}
