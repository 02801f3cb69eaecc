//! Enums as serde writes them by default: an object whose only name is the variant.
//!
//! | recorded | becomes |
//! | --- | --- |
//! | the function `{"Put":{"key":"k","value":1}}` | the function `Put`, and these fields |
//! | `{"Put":["k",1]}` beside `{"Get":"k"}` | a key and a value |
//! | `{"Put":1}` | a value |
//! | the result `{"Ok":1}`, `{"Value":1}` or `{"GetOk":1}` | the result 1 |
//! | the result `{"Err":"Timeout"}` | an error |
//! | any other variant as the result | a status, which the ledger asks about |

use super::layouts::Layouts;
use super::zeros::reads;
use super::{Field, Record};
use crate::mapping::{Mapping, Test, is_below};
use crate::names::{Member, Verb};
use crate::words::{finds_nothing, is_done, is_error};
use std::collections::BTreeSet;
use tribunal_history::history::{Datum, Function};

type Fields = Vec<(Box<str>, Datum)>;

/// The name and the content of a variant.
pub(super) fn variant(value: &Datum) -> Option<(&str, &Datum)> {
    match value {
        Datum::Map(fields) if fields.len() == 1 => Some((&fields[0].0, &fields[0].1)),
        _ => None,
    }
}

/// Turns the variants among functions and results into plain fields, unless the mapping takes them apart itself.
pub(super) fn flatten(rows: &mut [Record], mapping: &Mapping, layouts: &mut Layouts) {
    let find = |row: &Record, member| {
        let is_one = |said: &Field| {
            variant(&said.value).is_some()
                && mapping.member_of(&said.name) == Some(member)
                && !is_explained(&said.name, member, mapping)
        };
        row.fields.iter().position(is_one)
    };
    let all = |member| {
        rows.iter().filter_map(move |row| Some((row, variant(&row.fields[find(row, member)?].value)?)))
    };

    if !rows.iter().any(|row| row.fields.iter().any(|said| matches!(said.value, Datum::Map(_)))) {
        return;
    }
    // Go has `{"Ok":true}` for a struct with a flag.
    let is_result =
        |(_, (name, content)): (_, (&str, &Datum))| name == "Ok" && !matches!(content, Datum::Bool(_));
    if all(Member::F).next().is_none() && !all(Member::Result).any(is_result) {
        return;
    }
    let Some(is_keyed) = tuples_have_keys(all(Member::F), mapping) else { return };

    for row in rows.iter_mut() {
        if let Some(at) = find(row, Member::F) {
            let fields = of_call(&row.fields[at], is_keyed);
            replace(row, at, fields, layouts);
        }
    }

    // A stored value may be an enum too.
    let stored = rows.iter().flat_map(|row| &row.fields).filter_map(|said| {
        variant(&said.value).filter(|_| mapping.member_of(&said.name) != Some(Member::Result))
    });
    let stored: BTreeSet<String> = stored.map(|(name, _)| name.into()).collect();
    let wraps = |row: &Record| {
        let found = find(row, Member::Result).and_then(|at| variant(&row.fields[at].value));
        reads(row) && found.is_some_and(|(name, _)| !is_error(name))
    };
    let reads_wrap = stored.is_empty() && rows.iter().any(wraps);

    for row in rows {
        let is_bare = |said: &Field| {
            said.member == Some(Member::Result)
                && matches!(said.value, Datum::Text(_))
                && !finds_nothing(&said.value)
        };
        if let Some(at) = row.fields.iter().position(is_bare).filter(|_| reads_wrap && reads(row)) {
            // Where reads wrap their values, a bare word is a variant without one.
            let word = row.fields[at].value.clone();
            replace(row, at, vec![("status".into(), word)], layouts);
        } else if let Some(at) = find(row, Member::Result) {
            let fields = of_result(&row.fields[at], &|name| stored.contains(name));
            replace(row, at, fields, layouts);
        }
    }
}

/// Whether the mapping looks into a field, or compares it with an object.
fn is_explained(name: &str, member: Member, mapping: &Mapping) -> bool {
    let is_inside = |path: &str| [name, member.name()].iter().any(|name| is_below(path, name));
    let is_object = |value: &Datum| matches!(value, Datum::Map(_));

    mapping.all_paths().any(is_inside)
        || mapping.rules.iter().any(|rule| {
            let compares = |(path, test): &(Box<str>, Test)| {
                **path == *name && matches!(test, Test::OneOf(values) if values.iter().any(is_object))
            };
            member == Member::Result && rule.then.take.is_some()
                || rule.then.fields.iter().flat_map(|place| &place.paths).any(|path| is_inside(path))
                || rule.when.iter().any(compares)
        })
}

/// Whether the first item of a variant without names is a key. `None` if the reads do not show what their items are, and the
/// mapping does not say whether values are pairs.
fn tuples_have_keys<'r>(
    calls: impl Iterator<Item = (&'r Record, (&'r str, &'r Datum))>,
    mapping: &Mapping,
) -> Option<bool> {
    let (mut writes_pairs, mut reads_have_items, mut reads_have_results) = (false, false, false);
    for (row, (name, content)) in calls {
        let function =
            Verb::called(mapping.functions.get(name).map_or(name, |meant| meant)).map(Verb::function);
        match (function, content) {
            (_, Datum::Map(_) | Datum::Null) => {}
            (Some(Function::Write | Function::Put | Function::Insert), Datum::List(_)) => writes_pairs = true,
            (Some(function), Datum::List(_)) if function.returns_value() => {
                return mapping.keyed.map(|_| false);
            }
            (None, Datum::Text(_) | Datum::Int(_)) => reads_have_items = true,
            (Some(function), _) if function.returns_value() => {
                reads_have_items = true;
                reads_have_results |=
                    row.fields.iter().any(|said| mapping.member_of(&said.name) == Some(Member::Result));
            }
            _ => {}
        }
    }
    Some(reads_have_items && (writes_pairs || reads_have_results))
}

fn of_call(said: &Field, is_keyed: bool) -> Fields {
    let Some((name, content)) = variant(&said.value) else { return Vec::new() };
    let field = |member: Member, value: &Datum| (member.name().into(), value.clone());

    let mut fields = vec![((*said.name).into(), Datum::text(name))];
    match content {
        Datum::Map(named) => fields.extend_from_slice(named),
        Datum::List(items) if is_keyed && items.len() > 1 => {
            let value = if items.len() == 2 { items[1].clone() } else { Datum::List(items[1..].into()) };
            fields.extend([field(Member::Key, &items[0]), field(Member::Value, &value)]);
        }
        item => fields.push(field(if is_keyed { Member::Key } else { Member::Value }, item)),
    }
    fields
}

fn of_result(said: &Field, is_stored: &dyn Fn(&str) -> bool) -> Fields {
    let (mut fields, mut result) = (Fields::new(), &said.value);
    while let Some((name, content)) = variant(result).filter(|variant| !is_stored(variant.0)) {
        if is_error(name) {
            let error = variant(content).map_or_else(|| content.clone(), |error| Datum::text(error.0));
            return vec![("error".into(), if error == Datum::Null { Datum::text(name) } else { error })];
        }

        result = content;
        let is_success = is_done(name)
            || Member::called(name) == Some(Member::Value)
            || Verb::called(name.trim_end_matches("Ok")).is_some();
        if !is_success {
            fields.push(("status".into(), Datum::text(name)));
            break;
        }
    }
    fields.push(((*said.name).into(), result.clone()));
    fields
}

/// Puts fields in the place of one. Those that the record has already keep their meaning.
fn replace(row: &mut Record, at: usize, fields: Fields, layouts: &mut Layouts) {
    let place = row.fields.remove(at).at;
    let names = row.fields.iter().map(|said| &*said.name).chain(fields.iter().map(|field| &*field.0));
    let mut all = layouts.members(names);

    let own = row.fields.drain(..).map(|said| (said.value, said.at));
    for (said, value) in all.iter_mut().zip(own.chain(fields.into_iter().map(|field| (field.1, place)))) {
        (said.value, said.at) = value;
    }
    row.fields = all;
}
