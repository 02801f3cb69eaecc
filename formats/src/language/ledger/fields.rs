//! Which standard fields each function takes, and what the name of any other field suggests that it carries.

use crate::mapping::{TXN, last_part};
use crate::names::{self, Member, Verb};
use crate::words;
use tribunal_history::history::{Datum, Function, Outcome};

/// What a reader sees of a value without parsing it.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum Seen {
    Null,
    Bool,
    Int,
    List,
    /// A string, an object, or a number that is no integer.
    Other,
}

/// The standard fields that only some functions take.
pub(crate) const OPTIONAL: [Member; 11] = {
    use Member::{Fence, Index, Key, Lock, Mode, New, Old, Permits, Result, Time, Value};
    [Key, Value, Result, Old, New, Lock, Mode, Fence, Permits, Time, Index]
};

/// Whether the reading of a function uses a standard field with such a value. `event` is `None` for a whole operation, and otherwise
/// says whether the record is an invocation. `has` says which fields the record has.
#[inline]
pub(crate) fn is_taken(
    verb: Verb,
    event: Option<bool>,
    member: Member,
    seen: Seen,
    has: impl Fn(Member) -> bool,
) -> bool {
    let function = verb.function();
    match member {
        Member::Time | Member::Index => event.is_some(),
        Member::Result if event == Some(true) => false,
        // A spec gets one key and one argument.
        Member::Lock if function == Function::Call => seen == Seen::Null || !has(Member::Key),
        Member::Mode if function == Function::Call => seen == Seen::Null,
        _ if function == Function::Call => member.is_of_operation(),
        Member::Result => match function {
            Function::Txn => seen == Seen::List,
            Function::Inc | Function::Acquire => seen == Seen::Int,
            _ => function.returns_value() || function == Function::Echo,
        },
        // By itself, a null there may be the previous value.
        Member::Old => seen == Seen::Null && has(Member::New) || verb == Verb::Is(Function::Cas),
        Member::New => seen == Seen::Null || verb == Verb::Is(Function::Cas),
        Member::Fence => seen == Seen::Null || function == Function::Acquire && event != Some(true),
        Member::Permits => seen == Seen::Null || function.is_sync() && seen == Seen::Int,
        Member::Key | Member::Lock | Member::Mode => seen == Seen::Null || function != Function::Txn,
        Member::Value => seen == Seen::Null || verb != Verb::Delete || event.is_some(),
        _ => member.is_of_operation(),
    }
}

/// What the name of a field suggests that it carries.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Class {
    Ignored,
    /// What went wrong.
    Error,
    /// How the operation went, or what it returned.
    Result,
    /// Something that decides whether a write takes effect, or for how long.
    Condition,
    /// A version, which may be a condition or a result.
    Version,
    /// An isolation level.
    Level,
    /// What an increment adds.
    Amount,
    Other,
}

pub(super) fn class(name: &str) -> Class {
    let plain = names::plain(name);
    match (&*plain, Member::called(name)) {
        ("reason" | "cause", _) => Class::Ignored,
        _ if words::is_error(name) => Class::Error,
        _ if names::is_remark(name) => Class::Ignored,
        ("answer" | "reply" | "returned", _) | (_, Some(Member::Result | Member::Ok | Member::Outcome)) => {
            Class::Result
        }
        _ if is_condition(name) => Class::Condition,
        _ if words::is_version(name) => Class::Version,
        ("isolation" | "isolationlevel", _) | (_, Some(Member::Level)) => Class::Level,
        ("amount" | "by" | "delta" | "increment", _) => Class::Amount,
        _ => Class::Other,
    }
}

/// Whether a field of this name needs no meaning.
pub(crate) fn is_ignored(name: &str) -> bool {
    class(name) == Class::Ignored
}

/// Whether a number or a string in a field of this name may change a verdict.
pub(crate) fn may_matter(name: &str) -> bool {
    !matches!(class(name), Class::Ignored | Class::Other) || words::is_word(name) || name == TXN
}

fn is_condition(name: &str) -> bool {
    let name = last_part(name);
    name == "_rev"
        || words::is_expected_version(name)
        || ["nx", "xx", "ifnonematch", "ttl"].contains(&&*names::plain(name))
}

/// A condition in a field, at any depth: its path and its value.
pub(super) fn condition_in<'v>(name: &str, class: Class, value: &'v Datum) -> Option<(String, &'v Datum)> {
    if class == Class::Condition {
        // Redis and others say -1 for a key that never expires.
        let is_endless = is_expiry(name) && matches!(value, Datum::Int(..0));
        return (is_set(value) && !is_endless).then(|| (name.to_owned(), value));
    }
    // The parsers limit the depth of a value.
    let inner = |name: &str, value| {
        let class = if is_condition(name) { Class::Condition } else { Class::Other };
        condition_in(name, class, value)
    };
    let (path, condition) = match value {
        // What a store returns is no condition.
        _ if class == Class::Result => None,
        Datum::Map(fields) => fields.iter().find_map(|(name, value)| inner(name, value)),
        Datum::List(items) => items.iter().enumerate().find_map(|(at, item)| {
            matches!(item, Datum::Map(_) | Datum::List(_)).then(|| inner(&at.to_string(), item))?
        }),
        _ => None,
    }?;
    Some((format!("{name}.{path}"), condition))
}

/// Whether the path of a condition is that of a time to live.
pub(super) fn is_expiry(path: &str) -> bool {
    names::plain(last_part(path)) == "ttl"
}

/// The path and the value of a no in a field, at any depth. A 0 is one only by itself, and only the whole history can tell.
pub(super) fn no_in<'v>(name: &str, value: &'v Datum) -> Option<(String, &'v Datum)> {
    match value {
        // The parsers limit the depth of a value.
        Datum::Map(fields) => {
            let mut inner = fields.iter().filter(|field| field.1 != Datum::Int(0) && !is_condition(&field.0));
            let (path, no) = inner.find_map(|(name, value)| no_in(name, value))?;
            Some((format!("{name}.{path}"), no))
        }
        _ => words::is_no(value).then(|| (name.to_owned(), value)),
    }
}

/// False for what programs write where an option was not given.
fn is_set(value: &Datum) -> bool {
    match value {
        Datum::Null | Datum::Bool(false) | Datum::Int(0) => false,
        Datum::Text(text) => !text.is_empty(),
        _ => true,
    }
}

/// Whether a string is what programs and spreadsheets write where a field has no value.
pub(crate) fn is_placeholder(text: &str) -> bool {
    let word: String =
        text.chars().filter(|c| c.is_alphanumeric()).take(8).flat_map(char::to_lowercase).collect();
    matches!(&*word, "" | "nil" | "none" | "null" | "nan" | "na" | "noerror")
}

/// Whether a field for errors says that there was none.
pub(crate) fn is_blank_error(value: &Datum) -> bool {
    match value {
        Datum::Text(text) => is_placeholder(text) || words::is_done(text),
        Datum::List(items) => items.is_empty(),
        Datum::Map(fields) => fields.is_empty(),
        value => !is_set(value),
    }
}

/// Whether a result says no more than that the operation succeeded.
pub(crate) fn says_done(name: &str, value: &Datum) -> bool {
    match value {
        Datum::Null | Datum::Bool(true) => true,
        Datum::Int(200..=299) => Member::called(name) == Some(Member::Outcome),
        Datum::Text(text) => {
            text.is_empty() || words::is_done(text) || names::outcome(text) == Some(Outcome::Ok)
        }
        _ => false,
    }
}

/// Whether a result looks like an id, an offset or a count of rows, and not like a word or a code for a failure.
pub(super) fn is_identifier(name: &str, value: &Datum) -> bool {
    let is_status = matches!(Member::called(name), Some(Member::Outcome | Member::Ok));
    match value {
        Datum::Int(number) => *number > 0 && !is_status,
        Datum::Text(text) => {
            !is_status && !text.contains(' ') && text.bytes().any(|byte| byte.is_ascii_digit())
        }
        Datum::Bool(_) => false,
        Datum::List(items) => !items.contains(&Datum::Bool(false)),
        Datum::Map(fields) => {
            let fails = |(name, value): &(Box<str>, Datum)| match class(name) {
                Class::Error => !is_blank_error(value),
                Class::Result => !says_done(name, value) && !is_identifier(name, value),
                _ => *value == Datum::Bool(false) && words::is_word(name),
            };
            !fields.iter().any(fails)
        }
        _ => true,
    }
}
