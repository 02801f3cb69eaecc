//! An entry of the user's mapping acts on the records that it concerns, or is refused.
//!
//! One mapping serves many files, so an entry that concerns no record is no fault. A previous value that
//! cannot be checked is an error. Any other [`IdleEntry`] is a warning, and an error under strict options.

use super::apply::{Recorded, inside};
use super::inference::answers::{is_error, may};
use super::{Op, Record, spelled_number};
use crate::error::{Cause, ErrorKind, FormatError, shorten};
use crate::ledger::says_done;
use crate::mapping::{Mapping, Meaning, Test, Warning};
use crate::names::{Member, Verb};
use crate::recording::Source;
use tribunal_history::history::{Datum, Function, Outcome};
use tribunal_history::spec::Answer;

/// An entry that cannot act.
pub(super) struct IdleEntry {
    pub(super) entry: String,
    /// What it was meant for.
    pub(super) target: String,
    pub(super) line: u64,
}

impl IdleEntry {
    /// The meaning that a rule has given to the result of this record.
    pub(super) fn of_result(row: &Record) -> Self {
        let entry = format!("result = \"{}\"", row.meaning.map_or("", Meaning::name));
        Self { entry, target: format!("`{}`", shorten(row.recorded().unwrap_or_default())), line: row.line }
    }

    pub(super) fn error(&self, file: &str) -> FormatError {
        let error =
            FormatError::new(file, self.line, 0, "", format!("an entry that applies to {}", self.target));
        FormatError { found: format!("{} in the mapping", self.entry), ..error }
            .kind(ErrorKind::Unexplained)
            .help("remove it, or limit it to other records")
            .cause(Cause::Entry)
    }

    pub(super) fn refuse(&self, source: &Source<'_>) -> Result<Warning, FormatError> {
        if source.options.is_strict {
            return Err(self.error(source.name));
        }
        Ok(Warning::new(format!("{} in the mapping does not apply to {}", self.entry, self.target)))
    }
}

/// Whether only the steps for all records can apply or refuse what the mapping says about this one.
pub(super) fn may_be_idle(row: &Record, source: &Source<'_>, spec: Option<&str>) -> bool {
    let is_plain = source.options.definition(spec).is_none() && !source.options.takes_any_call();
    let mapping = &source.options.mapping;
    let has_meaning = match row.meaning {
        None => false,
        Some(Meaning::Value | Meaning::Ignored) => !is_plain && row.verb().is_none(),
        Some(_) => {
            !row.verb().is_some_and(|verb| may(verb, Answer::Value) || is_plain && tells_previous(verb))
        }
    };
    has_meaning || mapping.expects_version == Some(true) || !is_plain && mapping.quoted_numbers.is_some()
}

/// Whether the standard steps check what a function has found.
fn tells_previous(verb: Verb) -> bool {
    verb.function().returns_value() || may(verb, Answer::Before) || may(verb, Answer::Found)
}

/// Applies the meanings of results that the standard steps have no place for.
///
/// # Errors
/// If a result is said to be the previous value, and its function has none.
pub(super) fn for_plain_type(
    rows: &mut [Record],
    ops: &[Op],
    file: &str,
    idle: &mut Vec<IdleEntry>,
) -> Result<(), FormatError> {
    let mut first_idle = None;
    let mut has_acted = false;

    for op in ops {
        let Some(at) = op.answer.filter(|&at| has_found(&rows[at])) else { continue };
        let Some(verb) = rows[op.call].verb() else { continue };
        let argument = rows[op.call].some(Member::Value).cloned();
        let row = &mut rows[at];

        let is_none = row.meaning == Some(Meaning::None);
        match verb {
            _ if tells_previous(verb) => has_acted |= is_none,
            Verb::Is(Function::Contains | Function::Remove) if is_none => {
                row.set(Member::Ok, Datum::Bool(false));
                has_acted = true;
            }
            _ if is_none => _ = first_idle.get_or_insert_with(|| IdleEntry::of_result(row)),
            Verb::FetchAdd => {}
            Verb::Is(Function::Inc) | Verb::Decrement => {
                let member = if at == op.call || row.get(Member::Result).is_some() {
                    Member::Result
                } else {
                    Member::Value
                };
                let Some(previous) = row.get(member) else { continue };
                let sum = sum_after(previous, argument.as_ref(), verb == Verb::Decrement);
                let sum = sum.ok_or_else(|| IdleEntry::of_result(row).error(file))?;
                row.leave_out(member);
                row.set(Member::Result, sum);
            }
            _ if is_data(row.get(Member::Result)) => return Err(IdleEntry::of_result(row).error(file)),
            _ => {}
        }
    }
    idle.extend(first_idle.filter(|_| !has_acted));
    Ok(())
}

/// Whether a rule says what a successful operation has found.
pub(super) fn has_found(row: &Record) -> bool {
    matches!(row.meaning, Some(Meaning::Previous | Meaning::None)) && row.outcome() == Some(Outcome::Ok)
}

/// Whether a result says more than that its call succeeded.
pub(super) fn is_data(result: Option<&Datum>) -> bool {
    result.is_some_and(|result| !says_done(Member::Result.name(), result))
}

/// What an increment or a decrement has made of the previous value. `None` unless these are integers.
pub(super) fn sum_after(previous: &Datum, amount: Option<&Datum>, is_decrement: bool) -> Option<Datum> {
    let previous = integer(previous, 0)?;
    let amount = integer(amount.unwrap_or(&Datum::Null), 1)?;
    if is_decrement { previous.checked_sub(amount) } else { previous.checked_add(amount) }.map(Datum::Int)
}

fn integer(value: &Datum, of_null: i64) -> Option<i64> {
    match spelled_number(value).as_ref().unwrap_or(value) {
        Datum::Null => Some(of_null),
        Datum::Int(int) => Some(*int),
        _ => None,
    }
}

/// The results that rules list as values, so that inference takes them neither for words such as `nil` nor
/// apart.
pub(super) fn words_that_are_values(given: &Mapping) -> Vec<Datum> {
    let rules = given.rules.iter().filter(|rule| rule.then.result == Some(Meaning::Value));
    let mut words = Vec::new();
    for (path, test) in rules.flat_map(|rule| &rule.when) {
        if let (Some(Member::Value | Member::Result), Test::OneOf(values)) = (given.member_of(path), test) {
            let is_word =
                |value: &&Datum| crate::words::finds_nothing(value) || matches!(value, Datum::Map(_));
            words.extend(values.iter().filter(is_word).cloned());
        }
    }
    words
}

/// The paths of `take` that none of the results of their rule has.
pub(super) fn idle_paths(rows: &[Record], recorded: &[Recorded<'_>], given: &Mapping) -> Option<IdleEntry> {
    // A later path may lead into what an earlier one has found.
    let (rule, path) = given.rules.iter().find_map(|rule| Some((rule, rule.then.take.as_deref()?)))?;
    let mut first = None;

    for (row, recorded) in rows.iter().zip(recorded).filter(|(row, _)| row.outcome() == Some(Outcome::Ok)) {
        let Some(result) = super::zeros::result(row).filter(|_| recorded.matches(row, rule, given)) else {
            continue;
        };
        inside(result, Some(path)).is_none().then_some(())?;
        if matches!(result, Datum::Map(fields) if fields.iter().any(holds_data)) {
            first.get_or_insert(row.line);
        }
    }

    let entry = format!("take = {}", Datum::text(path));
    let line = first.filter(|_| rule.then.fields.is_empty())?;
    Some(IdleEntry { entry, target: "results without that field".into(), line })
}

fn holds_data((name, value): &(Box<str>, Datum)) -> bool {
    !matches!(value, Datum::Null | Datum::Bool(_)) && !is_error(name)
}

/// The entries that the data type has no use for. `kind` is its name, if its calls are identified by name.
pub(super) fn idle_settings(rows: &[Record], source: &Source<'_>, kind: Option<&str>) -> Option<IdleEntry> {
    let given = &source.options.mapping;
    let is_opaque = source.options.takes_any_call();

    let entry = if is_opaque && given.zeros == Some(true) {
        "zeros = true"
    } else if is_opaque && given.quoted_numbers == Some(true) {
        "quoted_numbers = true"
    } else if is_opaque && rows.iter().any(|row| row.meaning == Some(Meaning::Previous)) {
        "result = \"previous\""
    } else if given.expects_version == Some(true)
        && kind.is_none()
        && rows.iter().any(|row| row.some(Member::Version).is_some() && !super::zeros::reads(row))
    {
        "write_version = \"expected\""
    } else {
        return None;
    };
    Some(IdleEntry { entry: entry.into(), target: "this data type".into(), line: 0 })
}
