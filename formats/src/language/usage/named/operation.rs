//! The fields of an operation, before it is known which call it is.

use super::super::errors::{has_only_error, has_result, lacks_answer};
use super::super::{Field, Op, Record};
use super::errors::{Status, blames_version};
use super::fields::{Role, Vocabulary};
use super::{Words, wrong_call};
use crate::error::FormatError;
use crate::ledger::is_blank_error;
use crate::mapping::{Mapping, Meaning};
use crate::names::Member;
use crate::usage::inference::answers::{is_error, yes_or_no};
use crate::usage::inference::functions::plain;
use crate::words::answers::{Tells, is_unexplained_status};
use rustc_hash::{FxHashMap, FxHashSet};
use tribunal_history::history::{Datum, Outcome};
use tribunal_history::spec::named::{Call, Definition, Returns};

#[derive(Debug)]
pub(super) struct Operation<'a> {
    /// The places of its records.
    pub(super) op: Op,
    pub(super) line: u64,
    /// Its function, in lower case and without separators.
    pub(super) word: &'a str,
    pub(super) key: Option<Datum>,
    pub(super) value: Option<Datum>,
    /// The fields that are arguments of some call of some type, or versions.
    pub(super) arguments: Vec<(&'static str, Datum)>,
    /// Such fields of a response that do not repeat those of its invocation.
    pub(super) response_fields: Vec<(&'static str, Datum)>,
    pub(super) has_until: bool,
    /// It is one record, so `value` may be its argument or its result.
    pub(super) is_one_line: bool,
    pub(super) outcome: Outcome,
    pub(super) result: Option<Datum>,
    /// Nobody stored its result, so that may be a word such as `nil`.
    pub(super) is_unwritten: bool,
    pub(super) ok: Option<bool>,
    /// What a rule says that its result is.
    pub(super) meaning: Option<Meaning>,
    /// What all results of its function show that they are, if its word names calls that differ in this.
    pub(super) returns: Option<Returns>,
    /// What a status or an error says.
    pub(super) tells: Option<Tells>,
    /// A status or an error says explicitly that a version did not fit.
    pub(super) blames_version: bool,
    /// It has a status or an error without a known meaning, which has made its outcome unknown.
    pub(super) is_unclear: bool,
    /// It has such a field beside a result or a stated success, so the field is left to the ledger.
    has_open_status: bool,
    /// The version that it found or made.
    pub(super) version: Option<Datum>,
    pub(super) reading: Option<Reading>,
}

/// The call that an operation is.
#[derive(Clone, Copy, Debug)]
pub(super) struct Reading {
    pub(super) call: &'static Call,
    /// All its recorded results are null, because the client's function returns nothing.
    pub(super) is_void: bool,
}

/// What the records of an operation have in their standard form.
pub(super) struct Standard {
    pub(super) argument: Datum,
    pub(super) outcome: Outcome,
    pub(super) result: Option<Datum>,
}

/// All operations of a history.
///
/// # Errors
/// If a response has another key than its invocation.
pub(super) fn collect<'a>(
    rows: &[Record],
    ops: &[Op],
    words: &'a Words,
    vocabulary: &mut Vocabulary,
    mapping: &Mapping,
) -> Result<Vec<Operation<'a>>, FormatError> {
    // A long history repeats a few functions and statuses.
    let mut spellings = FxHashMap::default();
    let mut statuses = FxHashMap::default();
    let mut all = Vec::with_capacity(ops.len());
    for &op in ops {
        let function = rows[op.call].function().unwrap_or_default();
        let word = spellings.entry(function).or_insert_with(|| words.get(&plain(function)));
        let mut operation = Operation::new(rows, op, word.map_or("", String::as_str))?;
        operation.take_arguments(rows, vocabulary);
        if let Some(response) = operation.response(rows) {
            let fields =
                response.fields.iter().filter(|field| is_status(field, vocabulary) && !is_silent(field));
            let known = fields.map(|field| {
                (field, *statuses.entry(&field.value).or_insert_with(|| Status::of(&field.value)))
            });
            operation.take_outcome(response, known, mapping);
        }
        all.push(operation);
    }

    let is_keyed = mapping.keyed.is_none() && has_pairs(&all);
    take_results_from_values(&mut all, rows, is_keyed);
    for operation in all.iter_mut().filter(|_| is_keyed) {
        operation.split_key(&vocabulary.types);
    }
    Ok(all)
}

/// An `ok` that is no yes or no is the result if it has that name, and otherwise the status if it is a known one.
/// Stored drafts have `ok = "result"` or `ok = "status"` wherever a rule made a flag of some values of that field.
pub(in crate::language::usage) fn reassign_odd_flags(rows: &mut [Record]) {
    for row in rows {
        let is_odd = |field: &Field| {
            field.member == Some(Member::Ok)
                && field.value != Datum::Null
                && yes_or_no(&field.value).is_none()
        };
        let Some(at) = row.fields.iter().position(is_odd) else { continue };
        let flag = &row.fields[at];
        let member = if Member::called(&flag.name) == Some(Member::Result) {
            Some(Member::Result)
        } else {
            (Status::of(&flag.value) != Status::Unexplained).then_some(Member::Outcome)
        };
        if member.is_some_and(|member| row.field(member).is_none()) {
            row.give_meaning(at, member);
        }
    }
}

fn is_status(field: &Field, vocabulary: &mut Vocabulary) -> bool {
    match field.member {
        None => is_error(&field.name) || vocabulary.role(field) == Some(Role::Code),
        member => member == Some(Member::Outcome),
    }
}

/// Whether a status says no more than that nothing went wrong.
fn is_silent(status: &Field) -> bool {
    match status.value {
        Datum::Bool(succeeded) if status.member == Some(Member::Outcome) => succeeded,
        _ => is_blank_error(&status.value),
    }
}

/// Whether a status without a known meaning makes the outcome unknown, by the guards of registers. A no beside it may be a default.
fn leaves_outcome_open(row: &Record, status: &Field, mapping: &Mapping) -> bool {
    let has_only_no = row.get(Member::Ok).and_then(yes_or_no) == Some(false) && !has_result(row);
    match status.member {
        Some(_) if !is_unexplained_status(&status.value) => false,
        None if is_error(&status.name) => has_only_no || has_only_error(row, mapping),
        _ => has_only_no || lacks_answer(row, mapping),
    }
}

fn is_pair_with_null(value: &Datum) -> bool {
    matches!(value, Datum::List(two) if matches!(two[..], [_, Datum::Null]))
}

/// Jepsen's independent keys: each value is `[key value]`, and an invocation without an argument shows it.
fn has_pairs(all: &[Operation<'_>]) -> bool {
    let values = || all.iter().filter_map(|op| op.value.as_ref()).filter(|value| **value != Datum::Null);
    all.iter().all(|op| !op.is_one_line && op.key.is_none())
        && values().all(|value| matches!(value, Datum::List(two) if two.len() == 2))
        && values().any(is_pair_with_null)
}

/// The `value` of a response is its result, unless all responses of its function repeat their arguments.
fn take_results_from_values(all: &mut [Operation<'_>], rows: &[Record], is_keyed: bool) {
    let returned = |op: &Operation<'_>| {
        op.response(rows).filter(|_| !op.is_one_line && op.outcome == Outcome::Ok)?.get(Member::Value)
    };
    let is_result = |op: &Operation<'_>, value: &Datum| {
        let is_empty = *value == Datum::Null || is_keyed && is_pair_with_null(value);
        is_empty || op.value.as_ref() != Some(value) || op.meaning == Some(Meaning::Previous)
    };
    let returning = all.iter().filter(|op| returned(op).is_some_and(|value| is_result(op, value)));
    let returning: FxHashSet<&str> = returning.map(|op| op.word).collect();
    for op in all.iter_mut().filter(|op| op.result.is_none() && returning.contains(op.word)) {
        op.result = returned(op).cloned();
    }
}

impl<'a> Operation<'a> {
    fn new(rows: &[Record], op: Op, word: &'a str) -> Result<Self, FormatError> {
        let call = &rows[op.call];
        let response = op.answer.map(|at| &rows[at]);
        let records = || [call].into_iter().chain(response);
        if let Some(response) = response
            && let (Some(called), Some(key)) = (call.some(Member::Key), response.some(Member::Key))
            && called != key
        {
            return Err(wrong_call(
                response.line,
                format!("the key {key}"),
                format!("the key of its call, {called}"),
            ));
        }

        let result = response.and_then(|row| row.get(Member::Result));
        Ok(Self {
            op,
            line: call.line,
            word,
            key: records().find_map(|row| row.some(Member::Key).or(row.some(Member::Lock))).cloned(),
            value: call.get(Member::Value).cloned(),
            arguments: Vec::new(),
            response_fields: Vec::new(),
            has_until: records().any(|row| row.some(Member::Until).is_some()),
            is_one_line: op.answer == Some(op.call),
            outcome: response.map_or(Outcome::Info, |row| row.event().flatten().unwrap_or(Outcome::Ok)),
            result: result.cloned(),
            is_unwritten: false,
            ok: response.and_then(|row| yes_or_no(row.get(Member::Ok)?)),
            meaning: response.and_then(|row| row.meaning),
            returns: None,
            tells: None,
            blames_version: result.is_some_and(blames_version),
            is_unclear: false,
            has_open_status: false,
            version: None,
            reading: None,
        })
    }

    /// Its call, once [the calls are assigned](super::calls::assign).
    pub(super) fn call(&self) -> &'static Call {
        self.reading.expect("calls are assigned").call
    }

    pub(super) fn response<'r>(&self, rows: &'r [Record]) -> Option<&'r Record> {
        self.op.answer.map(|at| &rows[at])
    }

    /// The places of its one or two records.
    fn records(&self) -> impl Iterator<Item = usize> + use<> {
        [self.op.call].into_iter().chain(self.op.answer.filter(|_| !self.is_one_line))
    }

    fn take_arguments(&mut self, rows: &[Record], vocabulary: &mut Vocabulary) {
        for at in self.records() {
            for field in &rows[at].fields {
                let argument = match (vocabulary.role(field), &field.value) {
                    // HTTP's way to write only where the key is missing.
                    (Some(Role::Argument("ifnonematch")), Datum::Text(any)) if **any == *"*" => {
                        ("ifmatch", Datum::Int(0))
                    }
                    (Some(Role::Argument(name)), value) => (name, value.clone()),
                    (Some(Role::Key), key) if self.key.is_none() => {
                        self.key = Some(key.clone());
                        continue;
                    }
                    _ => continue,
                };
                if !self.arguments.contains(&argument) {
                    let own =
                        if at == self.op.call { &mut self.arguments } else { &mut self.response_fields };
                    // Most records have one such field, and memory is most of the cost of a long history.
                    own.reserve_exact(1);
                    own.push(argument);
                }
            }
        }
    }

    /// Takes what the statuses, errors and codes of its response say.
    fn take_outcome<'r>(
        &mut self,
        row: &Record,
        statuses: impl Iterator<Item = (&'r Field, Status)>,
        mapping: &Mapping,
    ) {
        // No error overrules the user's rule, or the standard word for an unknown outcome.
        let is_unknown =
            matches!(row.get(Member::Outcome), Some(Datum::Text(word)) if **word == *Outcome::Info.name());
        if row.is_decided || is_unknown || row.is_impossible() {
            match row.outcome() {
                Some(Outcome::Fail) => self.outcome = Outcome::Fail,
                _ => self.tells = Some(Tells::Lost),
            }
            return;
        }

        for (field, status) in statuses {
            let is_error = field.member.is_none() && is_error(&field.name);
            match status {
                Status::Tells(Tells::Done) => {}
                Status::Failed => self.outcome = Outcome::Fail,
                Status::WrongVersion => {
                    self.tells = Some(Tells::No);
                    self.blames_version = true;
                }
                Status::Tells(tells @ (Tells::No | Tells::Nothing)) => self.tells = Some(tells),
                // Beside a status, a timeout may be that of an earlier attempt.
                Status::Tells(Tells::Lost) if !is_error || row.some(Member::Outcome).is_none() => {
                    self.tells.get_or_insert(Tells::Lost);
                }
                _ if leaves_outcome_open(row, field, mapping) => self.is_unclear = true,
                _ => self.has_open_status = true,
            }
        }
        let is_success = self.outcome == Outcome::Ok && self.tells.is_none();
        self.is_unclear &= is_success;
        self.has_open_status &= is_success && !self.is_unclear;
        if self.is_unclear {
            self.tells = Some(Tells::Lost);
        }
    }

    fn split_key(&mut self, types: &[&Definition]) {
        let is_on_all = |call: &Call| call.is_on_all && call.is_called(self.word);
        let is_range = |two: &[Datum]| {
            two[1] != Datum::Null
                && types.iter().filter(|of| of.is_whole).flat_map(|of| of.calls()).any(is_on_all)
        };
        let pair = self.value.take_if(|value| matches!(value, Datum::List(two) if !is_range(two)));
        let Some(Datum::List(mut two)) = pair else { return };
        self.value = two.pop();
        self.key = two.pop();
        if let Some(Datum::List(two)) = &mut self.result
            && two.len() == 2
            && two.first() == self.key.as_ref()
        {
            self.result = two.pop();
        }
    }

    /// Replaces the fields that it has taken from its records by the standard ones.
    pub(super) fn write(
        &self,
        rows: &mut [Record],
        function: &str,
        standard: Standard,
        vocabulary: &mut Vocabulary,
    ) {
        use Member::{Key, Lock, Ok, Result, Value};

        let response = self.response(rows);
        let keeps_status = response.is_some_and(Record::is_impossible)
            || self.has_open_status && standard.outcome == Outcome::Ok;
        // As for registers, a no beside the value that a read has found is left over.
        let has_odd_no = self.ok == Some(false)
            && self.call().looks()
            && self.call().returns == Returns::Value
            && standard.result.as_ref().is_some_and(|result| *result != Datum::Null);

        for at in self.records() {
            let row = &mut rows[at];
            if has_odd_no {
                row.release(Ok);
            }
            if row.event() == Some(None) {
                [Result, Ok, Member::Outcome].into_iter().for_each(|member| row.release(member));
            }
            if at != self.op.call
                && row.function().is_some_and(|name| name != self.call().name && plain(name) != self.word)
            {
                row.release(Member::F);
            }
            if row.some(Key).is_some() && row.some(Lock).is_some() {
                row.release(Lock);
            }
            row.fields.retain(|field| match vocabulary.role(field) {
                Some(Role::Argument(_)) => false,
                Some(Role::Key) => self.key.as_ref() != Some(&field.value),
                _ if is_status(field, vocabulary) => keeps_status,
                _ => !matches!(field.member, Some(Key | Lock | Value | Result | Ok)),
            });
            row.fields.iter_mut().filter(|field| field.is_spare).for_each(|field| field.member = None);
            row.rename(function);
        }

        for (member, value) in [(Key, self.key.clone()), (Value, Some(standard.argument))] {
            if let Some(value) = value.filter(|value| *value != Datum::Null) {
                rows[self.op.call].set(member, value);
            }
        }
        let Some(response) = self.op.answer.map(|at| &mut rows[at]) else { return };
        if let Some(result) = standard.result {
            response.set(Result, result);
        }
        if !keeps_status && (standard.outcome != Outcome::Ok || !self.is_one_line) {
            response.set_outcome(standard.outcome.name());
        }
    }
}
