//! Standard fields that records lack, because they have them under unknown names. The values show which field is meant.

use super::{answers, candidates, functions};
use crate::assumption::{Assumption, AssumptionKind};
use crate::clock::Typed;
use crate::error::{Cause, ErrorKind, FormatError};
use crate::ledger;
use crate::mapping::{DURATION, Effect, Hint, Mapping, Place, Rule, TXN, Test};
use crate::names::{self, Member, Verb};
use crate::usage::field::Field;
use crate::usage::{Record, variants};
use crate::words::fields::{Word, word};
use crate::words::may_be_key;
use std::collections::{BTreeMap, BTreeSet};
use tribunal_history::history::{Datum, Function, Outcome};

/// Finds the function and the type of event, if no record has them: the only field whose values are such words.
pub(in crate::language::usage) fn infer(rows: &[Record]) -> Vec<Assumption> {
    let mut found = Vec::new();
    let lacks = |member| rows.iter().all(|row| row.get(member).is_none());
    let (lacks_function, lacks_type) = (lacks(Member::F), lacks(Member::Type));
    if !lacks_function && !lacks_type {
        return found;
    }

    // A field with many values is neither, and its set stops growing.
    let mut words: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
    for field in rows.iter().flat_map(Record::open_fields) {
        if let Datum::Text(word) = &field.value {
            let words = words.entry(&field.name).or_default();
            words.extend((words.len() < 64).then_some(&**word));
        }
    }
    let are_functions = |words: &BTreeSet<&str>| {
        2 * words.iter().filter(|word| functions::is_known(word)).count() > words.len()
    };
    let are_types = |words: &BTreeSet<&str>| {
        words.len() > 1
            && words.iter().any(|word| names::event_type(word) == Some(None))
            && words.iter().all(|word| names::event_type(word).is_some())
    };

    let mut place = |member: Member, what: &str, fits: &dyn Fn(&BTreeSet<&str>) -> bool| {
        let mut names = words.iter().filter(|(name, words)| !ledger::is_ignored(name) && fits(words));
        if let (Some((name, _)), None) = (names.next(), names.next()) {
            let mapping = Mapping { fields: vec![Place::new(member.name(), name)], ..Mapping::default() };
            let note = format!("{} was read as {what}, by its values", Datum::text(name));
            found.push(Assumption::new(AssumptionKind::FieldName, mapping).noted(note));
        }
    };
    if lacks_function {
        place(Member::F, "the function", &are_functions);
    }
    if lacks_type {
        place(Member::Type, "the type of event", &are_types);
    }
    found
}

/// Adds to the error about a record the entries for its unused fields that may be what it lacks. `later` are the records after it.
pub(crate) fn offer(mut error: FormatError, row: &Record, later: &[Record]) -> FormatError {
    if error.has_hints() {
        return error;
    }
    if let Some(hints) = meanings(row).filter(|_| error.is(Cause::UnknownFunction)) {
        return error.hints(hints);
    }

    let lacks = |member| row.get(member).is_none();
    let is_name = |value: &Datum| matches!(value, Datum::Int(_) | Datum::Text(_));
    let is_time = |value: &Datum| Typed::parse(value.to_string().trim_matches('"')).is_some();
    let is_outcome = |value: &Datum| matches!(value, Datum::Text(word) if names::outcome(word).is_some());
    let function = row.verb().map(Verb::function);
    let needs_value = function.is_some_and(|function| {
        !function.returns_value() && !function.is_sync() && function != Function::Inc
    }) && row.verb() != Some(Verb::Delete)
        && !matches!(row.event(), Some(Some(_)));

    let unused = || row.open_fields().filter(|field| !ledger::is_ignored(&field.name));
    let mut offers = Vec::new();
    let entry = |role: &str, field: &Field| {
        Hint::field(format!("{} is the {role}", Datum::text(&field.name)), role, &field.name)
    };
    let mut wanted = |role: &str, fits: &dyn Fn(&Datum) -> bool| {
        let fields = Vec::from_iter(unused().flat_map(candidates::with_inner));
        let fields = candidates::ranked(role, fields.iter().filter(|field| fits(&field.value)), row, later);
        offers.extend(fields.into_iter().map(|field| entry(role, field)));
    };

    // The errors of data types name the argument that is missing.
    let argument = if let Some(Cause::Lacks(name)) = error.advice.cause { Some(name) } else { None };
    let is_about_end = error.is(Cause::Lacks(Member::End.name()));
    let nested = unused().find_map(|field| nested_fields(field, row));
    match () {
        () if nested.is_some() => offers.extend(nested),
        () if crate::usage::zeros::reads(row)
            && row.some(Member::Value).is_some()
            && !lacks(Member::Result) =>
        {
            offers.extend(without_argument(row));
        }
        () if lacks(Member::F) => wanted("f", &|value| is_name(value) || variants::variant(value).is_some()),
        () if lacks(Member::Process) => {
            let groups = row
                .open_fields()
                .filter(|field| is_name(&field.value) && groups_operations(field, row, later));
            let groups = candidates::ranked("process", groups, row, later);
            offers.extend(groups.iter().map(|field| entry("process", field)));
            offers.extend(
                groups.iter().filter(|field| !ledger::is_ignored(&field.name)).map(|field| entry(TXN, field)),
            );
        }
        () if lacks(Member::Start) && !lacks(Member::End) => {
            let lasts =
                |field: &&Field| matches!(word(&field.name), Some(Word::Lasts)) && is_time(&field.value);
            match row.open_fields().find(lasts) {
                Some(duration) => offers.push(entry(DURATION, duration)),
                None => wanted("start", &is_time),
            }
        }
        () if !is_about_end && (argument.is_some() || lacks(Member::Value) && needs_value) => {
            // The value may hold all arguments of a call.
            let value = Some("value").filter(|_| lacks(Member::Value) && argument != Some("value"));
            argument.into_iter().chain(value).for_each(|role| wanted(role, &|_| true));
        }
        () if lacks(Member::End) && !lacks(Member::Start) => {
            wanted("end", &is_time);
            wanted("outcome", &is_outcome);
            offers.extend(end_named_as_result(row, later).map(|field| entry("end", field)));
        }
        () => {}
    }
    if is_about_end && let Some(end) = [row].into_iter().chain(later).find_map(|row| row.field(Member::End)) {
        let test = row.get(Member::End).cloned().map_or(Test::Present(false), Test::is);
        let rule = Rule { when: vec![((*end.name).into(), test)], then: answers::outcome(Outcome::Info) };
        offers.push(Hint::rule("such a call got no response", rule));
    }
    if matches!(function, Some(Function::Write | Function::Put)) && lacks(Member::Value) {
        let delete = |field: &Field| {
            let then = Effect { f: Some(Verb::Delete.name().into()), ..Effect::default() };
            let rule = Rule { when: vec![((*field.name).into(), Test::is(field.value.clone()))], then };
            Hint::rule("it deletes", rule)
        };
        offers.extend(
            unused().filter(|field| field.value == Datum::Bool(true)).take(candidates::MOST).map(delete),
        );
    }

    if offers.is_empty() {
        return error;
    }
    if error.kind == ErrorKind::Content {
        error.kind = ErrorKind::Unexplained;
    }
    error.hints(offers)
}

/// The field that only its name has made the result, such as `response`, if it is never before the start.
fn end_named_as_result<'r>(row: &'r Record, later: &[Record]) -> Option<&'r Field> {
    let field = row.field(Member::Result).filter(|field| !field.is_placed && field.value != Datum::Null)?;
    let mut rows = [row].into_iter().chain(later).filter(|row| row.some(Member::Result).is_some());
    let are_ends = rows.all(|row| {
        let [start, end] = [Member::Start, Member::Result].map(|member| row.get(member).and_then(Typed::of));
        end.is_some_and(|end| start.map(Typed::rank) <= Some(end.rank()))
    });
    if are_ends { Some(field) } else { None }
}

/// The entry for a read that has both a value and a result, if the first is only its argument.
fn without_argument(row: &Record) -> Option<Hint> {
    let argument = row.field(Member::Value)?;
    let result = row.field(Member::Result)?;
    let (Datum::Map(_), Datum::Map(members)) = (&argument.value, &result.value) else { return None };
    let (inner, _) = members.iter().find(|(name, _)| Member::called(name) == Some(Member::Value))?;

    let mut mapping = Mapping::default();
    mapping.add_field(Member::Value.name(), &format!("{}.{inner}", &*argument.name));
    mapping.add_field(Member::Result.name(), &format!("{}.{inner}", &*result.name));
    Some(Hint::new("the values are inside these objects", mapping))
}

/// The entries for a function that no data type has: by a part of its name, or else as a write or a read.
fn meanings(row: &Record) -> Option<Vec<Hint>> {
    let name = match row.get(Member::F)? {
        Datum::Text(name) if !functions::is_known(name) => name.to_string(),
        Datum::Int(code) => code.to_string(),
        // The items of a variant have no names.
        Datum::Map(_) => {
            let hint = |case, keyed| Hint::new(case, Mapping { keyed: Some(keyed), ..Mapping::default() });
            return Some(vec![
                hint("its items are a key and a value", true),
                hint("they are one value", false),
            ]);
        }
        _ => return None,
    };

    let by_part = name.split(['-', '_', ' ', '.']).find_map(Verb::called);
    let meant = by_part.map_or(vec![Function::Write.name(), Function::Read.name()], |verb| vec![verb.name()]);
    Some(meant.into_iter().map(|meant| Hint::function(&name, meant)).collect())
}

/// The entry for an object whose members have the names of standard fields that the record lacks, the value among them.
fn nested_fields(field: &Field, row: &Record) -> Option<Hint> {
    let Datum::Map(members) = &field.value else { return None };
    let paths: BTreeMap<&str, String> = members
        .iter()
        .filter_map(|(name, _)| {
            let member = Member::called(name).or(may_be_key(name).then_some(Member::Key))?;
            row.get(member).is_none().then(|| (member.name(), format!("{}.{name}", &*field.name)))
        })
        .collect();

    let mut mapping = Mapping::default();
    for (role, path) in &paths {
        mapping.add_field(role, path);
    }
    let case = format!("{} holds the arguments", Datum::text(&field.name));
    paths.contains_key(Member::Value.name()).then(|| Hint::new(case, mapping))
}

/// Whether some operations with different values share a value of this field. One that is new in each record, or that follows from
/// the value, would leave no order within a process that could be violated.
fn groups_operations(field: &Field, row: &Record, later: &[Record]) -> bool {
    let mut first = BTreeMap::new();
    let is_call = |row: &&Record| !matches!(row.event(), Some(Some(_)));
    let mut calls = [row].into_iter().chain(later).filter(is_call);

    !later.iter().any(|row| is_call(&row))
        || calls.any(|row| {
            let value = row.some(Member::Value).or(row.some(Member::Result));
            let earlier = row.named(&field.name).and_then(|group| first.insert(group, value));
            earlier.is_some_and(|earlier| earlier != value || value.is_none())
        })
}
