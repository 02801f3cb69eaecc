//! Values that are `[key value]` pairs, as `jepsen.independent` writes them, and values that are the steps of a transaction.

use super::{Record, token};
use crate::assumption::{Assumption, AssumptionKind};
use crate::error::{ErrorKind, FormatError, shorten};
use crate::json::is_unusual_float;
use crate::keyed::{Evidence, evidence};
use crate::language::risk::Risk;
use crate::mapping::{Hint, Mapping};
use crate::meaning::{is_step, takes_steps};
use crate::names::{Member, Verb};
use crate::recording::Source;
use crate::scan::{Tape, flat};
use tribunal_history::advice::{Setting, say};
use tribunal_history::history::{Datum, Function, Outcome};

/// Whether a value is a list of micro-operations, as far as its first item shows.
fn is_steps(value: &Datum) -> bool {
    matches!(value, Datum::List(steps) if steps.first().is_some_and(is_one_step))
}

fn is_one_step(item: &Datum) -> bool {
    matches!(item, Datum::List(step)
        if matches!(&step[..], [Datum::Text(name), _] | [Datum::Text(name), _, _] if is_step(name)))
}

/// Whether the value of a record is the steps of a transaction, with a key beside them or without.
pub(super) fn has_steps(row: &Record) -> bool {
    let Some(value @ Datum::List(items)) = row.get(Member::Value) else { return false };
    let steps = match &items[..] {
        _ if is_steps(value) => items,
        [_, keyed @ Datum::List(steps)] if is_steps(keyed) => steps,
        _ => return false,
    };
    let has_key = row.some(Member::Key).is_some();
    row.verb().is_none_or(|verb| takes_steps(verb.function(), has_key, || steps.iter().all(is_one_step)))
}

/// Whether the values are pairs, if an invocation shows it; see [`evidence`]. Outside Jepsen's formats, only the invocation of a read
/// can, because it has no other argument.
///
/// # Errors
/// If some of Jepsen's invocations have a key, and the first that shows it has none.
pub(super) fn infer(rows: &[Record], source: &Source<'_>) -> Result<Option<Assumption>, FormatError> {
    let keyed = Assumption::new(AssumptionKind::Layout, Mapping { keyed: Some(true), ..Mapping::default() });
    let mut calls = rows.iter().filter(|row| row.event() == Some(None)).peekable();
    if !source.is_jepsen() {
        let reads = |row: &&Record| row.verb().is_some_and(|verb| verb.function().returns_value());
        return Ok(calls.find(reads).is_some_and(|row| shown(row) == Evidence::Keyed).then_some(keyed));
    }
    if calls.peek().is_none() {
        return Ok(None);
    }
    match calls.by_ref().map(shown).find(|&shown| shown != Evidence::Either) {
        Some(Evidence::Plain) => match calls.find(|row| shown(row) == Evidence::Keyed) {
            Some(row) => {
                let error = FormatError::new(
                    source.name,
                    row.line,
                    0,
                    "a value with a key",
                    "none, as in the calls before it",
                );
                Err(error.kind(ErrorKind::Content).help(Setting::keyed(false) + " takes pairs as values"))
            }
            None => Ok(None),
        },
        None => Ok(Some(keyed.noted("every value is a pair: read as [key value] of independent keys"))),
        Some(_) => Ok(Some(keyed)),
    }
}

/// The doubt about pairs in a history without invocations, which would show whether they have keys.
pub(super) fn doubt(rows: &[Record]) -> Option<Assumption> {
    let operations = || rows.iter().filter(|row| row.function().is_some());
    let line = operations().next()?.line;
    if operations().any(|row| row.event() == Some(None) || shown(row) == Evidence::Plain) {
        return None;
    }

    let hint = |case, keyed| Hint::new(case, Mapping { keyed: Some(keyed), ..Mapping::default() });
    let assumption =
        Assumption::about(AssumptionKind::Layout, "a pair", line, hint("it is one value", false));
    Some(assumption.or(hint("it is a key and its value", true), Risk::MayAccuse).by_default())
}

fn shown(row: &Record) -> Evidence {
    let is_named = row.get(Member::Key).or(row.get(Member::Lock)).is_some();
    let Some(value) = row
        .get(Member::Value)
        .filter(|value| !is_named && matches!(value, Datum::List(_)) && !is_steps(value))
    else {
        return Evidence::Plain;
    };
    let (text, mut tape) = (value.to_string(), Tape::default());
    let node = tape.next();
    let function = row.verb().map_or(Function::Write, Verb::shape);
    match flat(token(&text), &text, &mut tape) {
        Ok(()) => evidence(&tape, text.as_bytes(), function, Some(node)),
        Err(_) => Evidence::Plain,
    }
}

/// Applies `keyed = true` and the `rules` to a record. They see its key, unless only they can say whether it needs one.
pub(super) fn split_for_rules(
    row: &mut Record,
    source: &Source<'_>,
    rules: impl FnOnce(&mut Record),
) -> Result<(), FormatError> {
    let is_keyed = source.options.keyed == Some(true);
    let is_split = is_keyed && row.function().is_some() && split(row, source.name).is_ok();
    rules(row);

    if is_keyed && !is_split && row.is_of_client() && !row.is_dropped() {
        split(row, source.name)
    } else {
        Ok(())
    }
}

/// Takes the key out of the value of a record.
///
/// # Errors
/// If the record needs a pair, and has none.
pub(super) fn split(row: &mut Record, file: &str) -> Result<(), FormatError> {
    if row.function().is_none() {
        return Ok(());
    }
    if let Some(key) = row.some(Member::Key).or(row.some(Member::Lock))
        && !matches!(row.get(Member::Value), Some(Datum::List(pair)) if pair.first() == Some(key))
    {
        let error = FormatError::new(
            file,
            row.line,
            0,
            "a key in a field of its own",
            "keys only in [key value] pairs",
        );
        let hint = Hint::ignore("it does not matter", row.field(Member::Key).map(|said| &*said.name));
        let help = say("leave out ") + Setting::keyed(true);
        return Err(error.kind(ErrorKind::Unexplained).help(help).hints([hint]));
    }
    let function = row.verb().map(Verb::function);
    let (key, value) = match row.get(Member::Value) {
        Some(Datum::List(items)) => match (&items[..], function) {
            // Adya's G2 names its pair of rows itself.
            ([_, Datum::List(ids)], Some(Function::Insert))
                if ids.len() == 2 && ids.contains(&Datum::Null) =>
            {
                return Ok(());
            }
            ([key, Datum::List(steps)], _) if function == Some(Function::Txn) || is_steps(&items[1]) => {
                let key = &as_recorded(key, row);
                let steps = steps.iter().map(|step| within(key, step)).collect();
                row.set(Member::Value, Datum::List(steps));
                return Ok(());
            }
            ([key, value], _) => (key.clone(), value.clone()),
            // The values of a cas, and the content of a set, may follow the key.
            ([key, _, _], Some(Function::Cas)) | ([key, _, _, ..], Some(Function::Read)) => {
                (key.clone(), Datum::List(items[1..].to_vec()))
            }
            _ => return without_pair(row, file),
        },
        _ => return without_pair(row, file),
    };
    row.set(Member::Key, as_recorded(&key, row));
    row.set(Member::Value, value);
    Ok(())
}

/// The key of a pair as a [name](crate::identifiers). Its record was made before anything showed that the value has a key.
fn as_recorded(key: &Datum, row: &Record) -> Datum {
    let &Datum::Float(float) = key else { return key.clone() };
    let pair = row.field(Member::Value).and_then(|field| row.text.get(field.at..)).unwrap_or_default();
    let mut words = pair.split(|c: char| !c.is_ascii_digit() && !"+-.eE".contains(c));
    match words.find(|word| word.contains(|c: char| c.is_ascii_digit())) {
        Some(text) if text.parse() == Ok(float) && is_unusual_float(text) => Datum::text(text),
        _ => key.clone(),
    }
}

/// A step whose key is made one of the outer key's.
fn within(outer: &Datum, step: &Datum) -> Datum {
    let mut step = step.clone();
    if let Datum::List(parts) = &mut step
        && let [Datum::Text(name), key, ..] = &mut parts[..]
        && !matches!(&**name, "rp" | "scan" | "index" | "count" | "cursor" | "fetch")
    {
        *key = Datum::List(vec![outer.clone(), key.clone()]);
    }
    step
}

/// A response may leave out everything except the result of a read.
fn without_pair(row: &Record, file: &str) -> Result<(), FormatError> {
    let reads = row.verb().is_some_and(|verb| verb.function().returns_value());
    let value = row.get(Member::Value);
    match row.event() {
        Some(Some(outcome)) if outcome != Outcome::Ok || !reads || value.is_none() => Ok(()),
        _ => {
            let found = value.map_or("no value".into(), |value| format!("`{}`", shorten(&value.to_string())));
            let error = FormatError::new(file, row.line, 0, &found, "a value that is [key value]");
            Err(error.kind(ErrorKind::Content).help(
                say("with ") + Setting::keyed(true) + ", or keys in other values, all values have a key",
            ))
        }
    }
}
