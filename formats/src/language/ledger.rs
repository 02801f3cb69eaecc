//! Accounts for the fields that a reader did not take. [`Ledger::left_over`] decides about each of them, in every format:
//!
//! | left over | outcome |
//! | --- | --- |
//! | the mapping ignores it, or it is a [remark](crate::names::is_remark) | nothing |
//! | it is [declared](Declaration), and its value cannot be interpreted | an error |
//! | a result that says only that the operation succeeded | nothing |
//! | any other result or error of a successful operation | an error; a warning if it can only be an identifier |
//! | a condition on an operation that changes state; levels that differ between transactions | an error |
//! | a no on an operation that changes state; an error beside a result; an expiry | the operation is suspect, which may explain a violation |
//! | anything else | its values are kept, and [`closing`] decides by all of them |
//!
//! Under [`strict`](ReadOptions::strict) the last two are errors. Each message ends with the entries of a mapping that settle it.

mod advice;
mod closing;
mod declaration;
mod errors;
mod failures;
mod fields;
mod followed_errors;
mod hidden;
mod refusals;
mod retries;
mod variety;
mod versions;

pub(crate) use advice::{Question, event_rules, question};
pub(crate) use declaration::{Declaration, OUTCOMES};
pub(crate) use errors::{ErrorReport, Stated, may_say_why};
pub(crate) use failures::Failure;
pub(crate) use fields::{OPTIONAL, Seen, is_blank_error, is_ignored, is_taken, may_matter, says_done};

use crate::assumption::{Assumption, Example};
use crate::error::{FormatError, shorten};
use crate::mapping::{TXN, Warning, see_inspect};
use crate::names::{Member, Verb, is_request_id};
use crate::recording::Source;
use crate::roles::Column;
use crate::words;
use advice::Suspicion;
use failures::Failures;
use fields::{Class, class, condition_in, is_expiry, is_identifier, no_in};
use rustc_hash::FxHashMap;
use std::mem::discriminant;
use tribunal_history::advice::Message;
use tribunal_history::history::{Datum, Function, HistoryBuilder, Micro, OpId, Outcome, Value};
use variety::Variety;

/// At most this many fields are named in one warning.
const SHOWN: usize = 8;

/// The values of at most this many fields are kept.
const KEPT: usize = 64;

/// The record that a field was left over in.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Site<'a> {
    pub(crate) op: OpId,
    /// Its function, as it was recorded.
    pub(crate) function: &'a str,
    pub(crate) line: u64,
    /// It is an invocation, so it has no result.
    pub(crate) is_call: bool,
    /// It says that its operation succeeded.
    pub(crate) succeeded: bool,
    /// It says when the effect of its operation ends.
    pub(crate) has_until: bool,
    /// It is an invocation or a whole operation, and has a value.
    pub(crate) has_value: bool,
    /// Its history is checked as it comes, so nothing may be kept for its end.
    pub(crate) is_followed: bool,
}

/// What is known about the fields of one name.
#[derive(Clone, Debug)]
struct Entry {
    column: Column,
    class: Class,
    declaration: Option<Declaration>,
    /// The name may get a meaning from the whole history.
    is_word: bool,
    /// It is a remark that may show retries.
    is_request_id: bool,
    /// On how many lines it was not used.
    lines: u64,
    /// Set if it may explain a violation.
    suspicion: Option<Suspicion>,
    /// The operations on which it is suspect.
    suspects: Vec<OpId>,
    /// The occurrence that its warning is about.
    example: Option<Example>,
    integers: Integers,
    /// In a followed history, this stands in for the column.
    variety: Variety,
    /// Its values have been looked at for [what they may hide](hidden).
    is_examined: bool,
}

/// Which integers a field has had. A 0 is a no only in a field that also has a 1, and no other integer.
#[derive(Clone, Copy, Default, Debug)]
struct Integers {
    has_zero: bool,
    has_one: bool,
    has_other: bool,
}

impl Entry {
    /// Its example is the first suspect occurrence, or else the first of all.
    fn wants_example(&self, is_suspect: bool) -> bool {
        self.example.is_none() || is_suspect && self.suspicion.is_none()
    }

    /// What a mapping should ignore. Reads may need other fields of an object of results.
    fn unused_paths(&self) -> Vec<String> {
        match &self.example {
            Some(Example { name, value: Datum::Map(fields), .. })
                if self.class == Class::Result && !fields.is_empty() =>
            {
                fields.iter().map(|(inner, _)| format!("{name}.{inner}")).collect()
            }
            _ => vec![self.column.name.to_string()],
        }
    }

    /// Whether only its name and its first values are known, and suggest a result or a refusal.
    fn may_hide(&self) -> bool {
        let may_refuse = self.suspicion().is_some_and(|suspicion| !suspicion.is_expiry);
        !self.is_examined && (may_refuse || self.class == Class::Result)
    }

    fn suspicion(&self) -> Option<&Suspicion> {
        let Integers { has_zero, has_one, has_other } = self.integers;
        self.suspicion.as_ref().filter(|_| !has_zero || has_one && !has_other)
    }
}

/// The fields of a history that were left over.
#[derive(Clone, Default, Debug)]
pub(crate) struct Ledger {
    entries: Vec<Entry>,
    by_name: FxHashMap<Box<str>, usize>,
    /// The entry after the last one that was asked for. Fields come in the same order on each line.
    next: usize,
    /// The isolation levels that transactions name: the first, and the first other one.
    levels: Vec<(Box<str>, Datum, u64)>,
    /// An operation without a result has null in the field for results.
    pub(crate) has_null_results: bool,
    /// Other operations have their results in that field, so its nulls are no surprise.
    pub(crate) has_results: bool,
    /// Its transactions were made of statements.
    pub(crate) has_statements: bool,
    /// What the reader has assumed so far.
    pub(crate) assumptions: Vec<Assumption>,
    failures: Failures,
    errors: Vec<(OpId, ErrorReport)>,
    pub(crate) followed_errors: followed_errors::FollowedErrors,
    /// The field that asks for less than linearizability, unless it has the standard name.
    pub(crate) lowered_by: Option<Box<str>>,
    /// What the first record calls its process.
    pub(crate) process_field: Option<Box<str>>,
    /// Its recorder may mean something else by a failure, or spell nothing as a value.
    pub(crate) may_misuse_words: bool,
    pub(crate) lacks_header: bool,
    pub(crate) has_standard_names: bool,
    /// Lines of writes have `"ok":true`, so that field is about success.
    pub(crate) writes_say_ok: bool,
    /// The records of reads had the field for results.
    pub(crate) has_moved_results: bool,
    /// How many reads of null the reader has made out of other operations.
    pub(crate) implied_nulls: usize,
    /// The versions that no header claims. Another field may be a condition on them.
    versions: Column,
    /// In a followed history: the name and the line of the first field with a new sort of value, since this was cleared.
    pub(crate) novelty: Option<(Box<str>, u64)>,
}

impl Ledger {
    /// Decides about a field that the reader did not take. `value` is asked for only if the name does not decide.
    ///
    /// # Errors
    /// If the field could change a verdict, or if the options are strict.
    pub(crate) fn left_over(
        &mut self,
        source: &Source<'_>,
        builder: &HistoryBuilder,
        record: Site<'_>,
        name: &str,
        value: &dyn Fn() -> Datum,
    ) -> Result<(), FormatError> {
        let at = self.entry(source, name);
        let Entry { class, declaration, is_word, .. } = self.entries[at];
        let Site { op, line, function, succeeded, .. } = record;
        if class == Class::Ignored || class == Class::Error && !succeeded {
            if self.entries[at].is_request_id && !record.is_followed && changes_state(builder, op) {
                self.entries[at].column.push(op, value());
            }

            // A read or a delete may fail because nothing was there, which is a result.
            let is_read = builder.outcome(op) == Outcome::Fail
                && (builder.function(op).returns_value() || Verb::called(function) == Some(Verb::Delete));
            let may_be_key = is_word
                && class == Class::Ignored
                && builder.find_key(Value::NULL).is_some()
                && words::may_be_key(name);
            if may_be_key || class == Class::Error && is_read && words::finds_nothing(&value()) {
                source.ask_for_all_records();
            }
            return Ok(());
        }

        // A null says nothing new, unless it may be the result that a read lacks.
        let lacks_result = || succeeded && builder.function(op).returns_value() && !has_result(builder, op);
        let value = value();
        // The fields of statements were checked before they became lists, and only an event has a position.
        let declaration = declaration.filter(|own| !self.has_statements && own.member != Member::Index);
        if let Some(error) = declaration.and_then(|own| own.refusal(name, &value, succeeded)) {
            return Err(error.at(source.name, line));
        }
        if record.is_followed
            && self.entries[at].variety.insert(builder.function(op), &value)
            && (value != Datum::Null || lacks_result())
            && !source.options.mapping.tests(name)
        {
            self.novelty.get_or_insert_with(|| (name.into(), line));
        }

        let changes = changes_state(builder, op);
        let writes = matches!(builder.function(op), Function::Write | Function::Put);
        let is_version = matches!(class, Class::Version | Class::Condition) && words::is_version(name);
        let is_of_statement = name == TXN && builder.function(op) != Function::Txn;
        let may_be_type = matches!(&value, Datum::Text(word) if matches!(word.len(), 4 | 6) && ["invoke", "call"].iter().any(|call| word.eq_ignore_ascii_case(call)));
        if is_word
            || is_of_statement
            || may_be_type
            || class == Class::Result && value != Datum::Null
            || is_version && writes
        {
            source.ask_for_all_records();
        }
        self.has_null_results |= class == Class::Result && value == Datum::Null && succeeded;
        let ask =
            |path: &str, value: &Datum, about| Err(question(source.name, line, function, path, value, about));

        let is_known = (changes || class != Class::Other) && has_result(builder, op);
        let may_refuse = changes && !is_known && matches!(class, Class::Result | Class::Other);
        let no = may_refuse.then(|| no_in(name, &value)).flatten();
        let mut says_no = no.is_some();
        match class {
            Class::Error if is_blank_error(&value) || is_refused(builder, op) => return Ok(()),
            // Clients list the errors of attempts that they repeated.
            Class::Error if matches!(value, Datum::List(_)) => {
                // Jepsen's :ok is final, unless a read has nothing but the errors to show.
                if !source.is_jepsen() || !is_known && !changes {
                    source.ask_for_all_records();
                }
                says_no = false;
            }
            Class::Error if is_known => {
                source.ask_for_all_records();
                says_no = true;
            }
            Class::Error => return ask(name, &value, Question::Error),
            Class::Result if !succeeded && (!record.is_call || value == Datum::Null) => return Ok(()),
            // To a delete, yes says that there was a value.
            Class::Result if Verb::called(function) == Some(Verb::Delete) && value == Datum::Bool(true) => {}
            Class::Result if says_done(name, &value) => return Ok(()),
            Class::Result
                if succeeded
                    && (!is_known && !is_identifier(name, &value) || name == Member::Outcome.name()) =>
            {
                return ask(name, &value, Question::Result);
            }
            Class::Result if succeeded && is_second_result(builder, op, name, &value) => {
                return ask(name, &value, Question::Result);
            }
            Class::Result => {
                says_no |= Member::called(name) == Some(Member::Outcome)
                    || may_refuse && matches!(value, Datum::List(_));
            }
            Class::Level if builder.function(op) == Function::Txn => self.level(name, &value, line),
            Class::Amount if is_amount(builder, op, &value) => return ask(name, &value, Question::Amount),
            _ => {}
        }

        let mut suspicion = (says_no && succeeded).then_some(Question::Result);
        let may_apply = changes && builder.outcome(op) != Outcome::Fail;
        match may_apply.then(|| condition_in(name, class, &value)).flatten() {
            // To leave an expiry out asks more of the system, so a pass holds.
            Some((path, _)) if is_expiry(&path) => {
                suspicion = (!record.has_until).then_some(Question::Expiry);
            }
            Some((path, condition)) => return ask(&path, condition, Question::Condition),
            // The rules list the values of a field that mean something else than success.
            None if source.options.mapping.tests(name) && is_success(&value, suspicion.is_some()) => {
                return Ok(());
            }
            None => {}
        }
        if source.options.is_strict {
            return ask(
                name,
                &value,
                suspicion.filter(|_| value != Datum::Int(0)).unwrap_or(Question::Unused),
            );
        }

        let entry = &mut self.entries[at];
        entry.lines += 1;
        match value {
            Datum::Int(0) if may_refuse => entry.integers.has_zero = true,
            Datum::Int(1) if may_refuse => entry.integers.has_one = true,
            Datum::Int(_) if may_refuse => entry.integers.has_other = true,
            _ => {}
        }
        if entry.wants_example(suspicion.is_some()) {
            entry.example = Some(Example { op, name: name.into(), value: value.clone() });
        }
        if let Some(about) = suspicion {
            let (path, value) = no.as_ref().map_or((name, &value), |(path, no)| (path, no));
            entry.suspicion.get_or_insert_with(|| Suspicion::new(function, name, (path, value), about));
            if !record.is_followed {
                entry.suspects.push(op);
            }
        }

        if at < KEPT && !record.is_followed {
            let column = &mut entry.column;
            let is_new = |names: &[Box<str>]| names.iter().all(|known| **known != *function);
            let is_write = || match (builder.function(op), Verb::called(function)) {
                (Function::Call, verb) => matches!(verb, Some(Verb::Is(Function::Write | Function::Put))),
                (_, verb) => verb != Some(Verb::Delete),
            };
            if returns_value(builder, op) && is_new(&column.reads) {
                column.reads.push(function.into());
            } else if (writes || builder.function(op) == Function::Call && changes)
                && is_new(&column.writes)
                && is_write()
            {
                column.writes.push(function.into());
            }
            if changes && is_new(&column.updates) && !self.has_statements {
                column.updates.push(function.into());
            }
            if writes && builder.micro(op, 0).value == Value::NULL && is_new(&column.deletes) {
                column.deletes.push(function.into());
            }
            column.is_beside_value |= record.has_value;
            column.is_beside_success |= succeeded;
            column.is_beside_open_insert |= succeeded && builder.outcome(op) == Outcome::Info;
            column.push(op, value);
        }
        Ok(())
    }

    /// Notes a failure that has several meanings. A followed history keeps no operation.
    pub(crate) fn failure(&mut self, failure: Failure, op: Option<OpId>) {
        self.failures.add(failure, op);
    }

    /// Notes what went wrong with an operation. A followed history keeps nothing.
    pub(crate) fn error(&mut self, report: ErrorReport, op: Option<OpId>) {
        self.errors.extend(op.map(|op| (op, report)));
    }

    /// Keeps the version of an operation, which the check does not use.
    pub(crate) fn unclaimed_version(&mut self, op: OpId, version: Datum) {
        self.versions.cells.push((op, version));
    }

    /// Decides about a field of records that are no operations, such as a header.
    pub(crate) fn column(&mut self, source: &Source<'_>, name: &str, rows: u64) -> Result<(), FormatError> {
        let at = self.entry(source, name);
        match self.entries[at].class {
            Class::Ignored => {}
            _ if source.options.is_strict => return Err(advice::unused_column(source.name, name)),
            _ => self.entries[at].lines = rows,
        }
        Ok(())
    }

    fn entry(&mut self, source: &Source<'_>, name: &str) -> usize {
        let expected = self.entries.get(self.next).filter(|entry| *entry.column.name == *name);
        if let Some(at) = expected.map(|_| self.next).or_else(|| self.by_name.get(name).copied()) {
            self.next = if at + 1 == self.entries.len() { 0 } else { at + 1 };
            return at;
        }

        let declaration = Declaration::of(name, &source.options.mapping);
        let class = match declaration.map(|declaration| declaration.member) {
            _ if source.options.mapping.ignores(name) => Class::Ignored,
            Some(member @ (Member::Ok | Member::Result | Member::Level)) => class(member.name()),
            _ => class(name),
        };
        let is_word = words::is_word(name)
            || name == words::FINAL
            || Member::called(name) == Some(Member::Value)
                && name != Member::Value.name()
                && class != Class::Ignored
            || words::may_be_key(name) && !source.options.mapping.ignores(name)
            || source.infers_early() && matches!(Member::called(name), Some(Member::Start | Member::End));
        self.by_name.insert(name.into(), self.entries.len());
        self.entries.push(Entry {
            column: Column::new(name),
            class,
            declaration,
            is_word,
            is_request_id: is_request_id(name) && !source.options.mapping.ignores(name),
            lines: 0,
            suspicion: None,
            suspects: Vec::new(),
            example: None,
            integers: Integers::default(),
            variety: Variety::default(),
            is_examined: false,
        });
        self.entries.len() - 1
    }

    /// Notes the level that a transaction names, whether the reader took it or not.
    #[cold]
    pub(crate) fn level(&mut self, name: &str, value: &Datum, line: u64) {
        if self.levels.len() < 2
            && !is_blank_error(value)
            && self.levels.iter().all(|level| level.1 != *value)
        {
            self.levels.push((name.into(), value.clone(), line));
        }
    }

    /// Adds the entries of a later part of the history, which begins after that many lines and operations.
    pub(crate) fn absorb(&mut self, source: &Source<'_>, other: Self, lines: u64, operations: usize) {
        self.versions.absorb(other.versions, OpId::from_index(operations).0);
        self.failures.absorb(other.failures, operations);
        let moved = |op: OpId| OpId::from_index(operations + op.index());
        self.errors.extend(other.errors.into_iter().map(|(op, report)| (moved(op), report)));
        self.lowered_by = self.lowered_by.take().or(other.lowered_by);
        self.process_field = self.process_field.take().or(other.process_field);
        self.has_moved_results |= other.has_moved_results;
        for entry in other.entries {
            let at = self.entry(source, &entry.column.name);
            let own = &mut self.entries[at];
            own.column.absorb(entry.column, OpId::from_index(operations).0);
            own.lines += entry.lines;
            own.suspects.extend(entry.suspects.into_iter().map(moved));
            if own.wants_example(entry.suspicion.is_some()) {
                own.example = entry.example.map(|example| Example { op: moved(example.op), ..example });
            }
            own.suspicion = own.suspicion.take().or(entry.suspicion);
            own.integers.has_zero |= entry.integers.has_zero;
            own.integers.has_one |= entry.integers.has_one;
            own.integers.has_other |= entry.integers.has_other;
        }
        self.has_null_results |= other.has_null_results;
        self.has_results |= other.has_results;
        other.levels.iter().for_each(|(name, value, line)| self.level(name, value, line + lines));
    }

    /// Makes sure that the transactions do not ask for different isolation levels, which no model could honour.
    pub(crate) fn close(&self, source: &Source<'_>, has_header: bool) -> Result<(), FormatError> {
        if self.has_odd_nulls(has_header) {
            source.ask_for_all_records();
        }
        let is_left = |name: &str| self.by_name.get(name).is_some_and(|&at| self.entries[at].lines > 0);
        match &self.levels[..] {
            [_, (name, value, line)] if is_left(name) => {
                Err(question(source.name, *line, "txn", name, value, Question::Levels))
            }
            _ => Ok(()),
        }
    }

    /// Whether a null in the field for results may say that an update was refused.
    pub(crate) fn has_odd_nulls(&self, has_header: bool) -> bool {
        self.has_null_results && !self.has_results && !self.has_moved_results && !has_header
    }

    /// The name of an unused field to which the whole history may give a meaning.
    pub(crate) fn open_field(&self) -> Option<&str> {
        let is_open = |entry: &&Entry| {
            entry.class == Class::Result || entry.is_word || *entry.column.name == *Member::Value.name()
        };
        self.entries.iter().filter(|entry| entry.lines > 0).find(is_open).map(|entry| &*entry.column.name)
    }

    /// The name of a field that may explain a violation.
    pub(crate) fn suspect_field(&self) -> Option<&str> {
        let suspect = self.entries.iter().find(|entry| entry.suspicion().is_some());
        suspect.map(|entry| &*entry.column.name).or(self.failures.field())
    }

    /// The values so far of each unused field with such a name.
    pub(crate) fn cells(&self, is_wanted: fn(&str) -> bool) -> impl Iterator<Item = &[(OpId, Datum)]> {
        let columns = self.entries.iter().map(|entry| &entry.column);
        columns.filter(move |column| is_wanted(&column.name)).map(|column| &column.cells[..])
    }

    /// The warnings and remarks about all fields that were left over, whatever their values.
    pub(crate) fn warnings(&self) -> Vec<Warning> {
        let left = || self.entries.iter().filter(|entry| entry.lines > 0);
        let of_suspicion = |entry: &Entry| {
            let warning = &entry.suspicion()?.warning;
            Some(if entry.may_hide() { warning.clone() } else { warning.as_remark() })
        };
        let (doubtful, harmless): (Vec<&Entry>, Vec<&Entry>) = left().partition(|entry| entry.may_hide());
        let mut warnings =
            Vec::from_iter(doubtful.iter().chain(&harmless).copied().filter_map(of_suspicion).take(SHOWN));

        warnings.extend(not_used(doubtful));
        warnings.extend(not_used(harmless).as_ref().map(Warning::as_remark));
        warnings
    }
}

/// The warning that lists those of these fields that are not suspect.
fn not_used(mut entries: Vec<&Entry>) -> Option<Warning> {
    entries.retain(|entry| entry.suspicion().is_none());
    let shown = &entries[..entries.len().min(SHOWN)];
    if shown.is_empty() {
        return None;
    }

    let counted = |entry: &&Entry| {
        let plural = if entry.lines == 1 { "" } else { "s" };
        format!("\"{}\" (on {} line{plural})", shorten(&entry.column.name), entry.lines)
    };
    let names: Vec<String> = shown.iter().map(counted).collect();
    let more = entries.len() - shown.len();
    let more = if more > 0 { format!(" and {more} more") } else { String::new() };
    let mut paths = Vec::from_iter(shown.iter().flat_map(|entry| entry.unused_paths()));
    paths.dedup();

    let hint = advice::ignoring(paths.iter().map(String::as_str));
    let text = Message::new(format!("the check does not use {}{more}", names.join(", ")));
    Some(Warning::new(text.with([see_inspect()])).offering([hint]))
}

/// Whether an operation may change its object.
fn changes_state(builder: &HistoryBuilder, op: OpId) -> bool {
    match builder.function(op) {
        Function::Read | Function::Contains | Function::Keys | Function::Echo => false,
        Function::Txn => builder.micros(op).any(|micro| micro.function != Function::Read),
        Function::Call => !builder.is_shared(op),
        _ => true,
    }
}

/// Whether an operation has answered no. A call by name is also stored with a no if it only reads.
fn is_refused(builder: &HistoryBuilder, op: OpId) -> bool {
    builder.answer(op) == Some(false) && (builder.function(op) != Function::Call || !builder.is_shared(op))
}

/// Whether the result of an operation is a value of the store, and no flag.
fn returns_value(builder: &HistoryBuilder, op: OpId) -> bool {
    let is_value = |step: Micro| ![Value::ABSENT, Value::TRUE, Value::FALSE].contains(&step.value);
    let function = builder.function(op);
    function.returns_value() || function == Function::Call && builder.micros(op).last().is_some_and(is_value)
}

/// Whether the history has what an operation returned, so that no other field is needed to tell how it went.
fn has_result(builder: &HistoryBuilder, op: OpId) -> bool {
    let function = builder.function(op);
    let last = builder.micros(op).last().map(|micro| micro.value);
    builder.answer(op).is_some_and(|yes| !yes || function != Function::Call)
        || builder.returned(op).is_known()
        || function.returns_value() && last.is_some_and(Value::is_known)
        // A call by name that returns nothing else is stored with a yes.
        || function == Function::Call && last.is_some_and(|result| result.is_known() && result != Value::TRUE)
}

/// Whether a field could be the result of a read just as well as the one that was taken, and differs from it.
fn is_second_result(builder: &HistoryBuilder, op: OpId, name: &str, value: &Datum) -> bool {
    let is_rival = |taken: Datum| discriminant(&taken) == discriminant(value) && taken != *value;

    Member::called(name) == Some(Member::Result)
        && builder.function(op).returns_value()
        && !is_success(value, false)
        && builder.values().get(builder.micro(op, 0).value).is_some_and(is_rival)
}

/// Whether a value is how a status, a flag or an error code says success.
fn is_success(value: &Datum, is_suspect: bool) -> bool {
    match value {
        Datum::Int(0 | 200..=299) => true,
        Datum::Bool(_) => !is_suspect,
        value => is_blank_error(value),
    }
}

/// Whether a number could be what an increment adds, in place of the 1 that it adds by default.
fn is_amount(builder: &HistoryBuilder, op: OpId, value: &Datum) -> bool {
    builder.function(op) == Function::Inc
        && matches!(builder.micro(op, 0).value.as_small_int(), Some(-1 | 1))
        && matches!(value, Datum::Int(amount) if amount.unsigned_abs() != 1)
}
