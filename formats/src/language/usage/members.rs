//! Infers what fields with other names are: fields that identify objects, and the yes or no of a response.

use super::Record;
use super::answers::yes_or_no;
use super::zeros::reads;
use crate::mapping::{Effect, Mapping, Meaning, Rule, Test};
use crate::names::{Member, Verb};
use crate::words::fields::{Word, word};
use rustc_hash::FxHashSet;
use std::collections::{BTreeMap, BTreeSet};
use tribunal_history::history::{Datum, Function};
use tribunal_history::spec::{Answer, answers};

/// Without a commit, `start_ts` is no timestamp of a transaction. Nor is a `clock` a vector clock unless it is an object, or
/// `"returned":true` an end.
pub(super) fn release_stamps(rows: &mut [Record]) {
    let has_commits = rows.iter().any(|row| row.get(Member::CommitTs).is_some());
    for field in rows.iter_mut().flat_map(|row| &mut row.fields).filter(|field| !field.is_placed) {
        let is_vector = matches!(field.value, Datum::Map(_));
        field.member.take_if(|member| {
            let is_no_time = matches!(field.value, Datum::Bool(_) | Datum::List(_) | Datum::Map(_))
                && *field.name != *member.name();
            *member == Member::StartTs && !has_commits
                || *member == Member::Clock && !is_vector
                || matches!(member, Member::Start | Member::End) && is_no_time
        });
    }
}

/// The standard fields that are known under other names.
pub(super) fn synonyms(rows: &[Record]) -> Mapping {
    let mut seen = FxHashSet::default();
    let mut names: Vec<(Member, &str)> = (rows.iter().flat_map(|row| &row.fields))
        .filter(|field| !field.is_placed)
        .filter_map(|field| Some((field.member?, &*field.name)))
        .filter(|&name| seen.insert(name))
        .collect();
    names.sort_by_key(|&(member, name)| (member, name != member.name()));

    // In a mapping, the time of a whole operation would be its instant.
    if rows.iter().all(|row| row.get(Member::Type).is_none() && row.get(Member::Event).is_none()) {
        names.retain(|name| name.0 != Member::Time);
    }

    let mut mapping = Mapping::default();
    let has_other = |of: Member| names.iter().any(|&(member, name)| member == of && name != of.name());
    for &(member, name) in names.iter().filter(|name| has_other(name.0)) {
        mapping.add_field(member.name(), name);
    }
    mapping
}

/// The names of the fields that have no meaning yet, and are no arguments of the user's data type.
pub(super) fn open_names<'r>(rows: &'r [Record], arguments: &[&str]) -> impl Iterator<Item = &'r str> {
    let names: FxHashSet<&str> =
        operations(rows).flat_map(Record::open_fields).map(|field| &*field.name).collect();
    BTreeSet::from_iter(names)
        .into_iter()
        .filter(|name| !arguments.contains(&&*super::functions::plain(name)))
}

/// The meanings of the fields that `known` leaves open. Those named in `arguments` are arguments of the user's data type.
pub(super) fn infer(
    rows: &[Record],
    known: &Mapping,
    arguments: &[&str],
    notes: &mut Vec<String>,
) -> Mapping {
    let mut mapping = Mapping::default();
    let mut objects = Vec::new();
    for name in open_names(rows, arguments) {
        match word(name) {
            Some(Word::Object) => objects.push(name),
            Some(Word::Done(yes)) => done(rows, name, yes, &mut mapping),
            Some(Word::Found) => found(rows, name, &mut mapping),
            Some(Word::Clock(..) | Word::Lasts) | None => {}
        }
    }

    let is_placed = |member| {
        rows.iter().flat_map(|row| &row.fields).any(|field| field.is_placed && field.member == Some(member))
    };
    if !objects.is_empty() && !is_placed(Member::Key) && !is_placed(Member::Lock) {
        tell_objects_apart(rows, &objects, known, &mut mapping, notes);
    }
    mapping
}

pub(super) fn operations(rows: &[Record]) -> impl Iterator<Item = &Record> + Clone {
    rows.iter().filter(|row| row.is_operation())
}

/// The value of the field with this original name.
fn value<'r>(row: &'r Record, name: &str) -> Option<&'r Datum> {
    row.fields.iter().find(|field| *field.name == *name).map(|field| &field.value)
}

fn is_write(row: &Record) -> bool {
    matches!(row.verb(), Some(Verb::Is(Function::Write | Function::Put)))
}

/// Takes a field for the yes or no of operations. Of a transaction, it may be about any of its steps.
fn done(rows: &[Record], name: &str, yes: bool, mapping: &mut Mapping) {
    if rows.iter().any(super::keys::has_steps) {
        return;
    }
    let values: BTreeSet<&Datum> = rows.iter().filter_map(|row| value(row, name)).collect();
    // Beside the result of a read, a no is the zero of a field that all records have. It then counts only where a function has a yes or no.
    let is_beside_result = |row: &Record| {
        row.verb().is_some_and(|verb| verb.function().returns_value())
            && row.some(Member::Result).or(row.some(Member::Value)).is_some()
            && value(row, name).and_then(yes_or_no) == Some(!yes)
    };
    let has_answer =
        |row: &&Record| row.verb().is_some_and(|verb| answers(verb.function()).contains(&Answer::Done));
    let functions = rows.iter().any(is_beside_result).then(|| {
        let functions = rows.iter().filter(has_answer).filter_map(|row| row.get(Member::F).cloned());
        functions.collect::<BTreeSet<Datum>>()
    });
    // A write that is "deleted" does not say by that whether it was done.
    let functions = functions.or_else(|| {
        (crate::words::is_of_removal(name)
            && rows.iter().any(|row| is_write(row) && value(row, name).is_some()))
        .then(|| {
            let others = rows.iter().filter(|row| !is_write(row) && value(row, name).is_some());
            others.filter(|row| !reads(row)).filter_map(|row| row.get(Member::F).cloned()).collect()
        })
    });
    if functions.as_ref().is_some_and(BTreeSet::is_empty) {
        return;
    }

    for ok in [true, false] {
        let meant = values.iter().filter(|value| yes_or_no(value) == Some(ok == yes));
        let meant: BTreeSet<Datum> = meant.map(|&value| value.clone()).collect();
        if !meant.is_empty() {
            let then = Effect { ok: Some(ok), ..Effect::default() };
            let mut when =
                Vec::from_iter(functions.clone().map(|functions| ("f".into(), Test::OneOf(functions))));
            when.push((name.into(), Test::OneOf(meant)));
            mapping.rules.push(Rule { when, then });
        }
    }
}

/// Takes a field for the value that an operation found. As a yes or no, it says whether there was one.
fn found(rows: &[Record], name: &str, mapping: &mut Mapping) {
    let mut bits: BTreeMap<(&str, bool), Effect> = BTreeMap::new();
    let mut has_values = false;
    // Where writes have it too and only reads ever say yes, it is the zero of a field that all records have.
    let says = |row: &Record, there| value(row, name) == Some(&Datum::Bool(there));
    let is_of_reads = rows.iter().any(|row| is_write(row) && says(row, false))
        && rows.iter().all(|row| reads(row) || !says(row, true));
    for row in rows.iter().filter(|row| row.get(Member::Result).is_none()) {
        let (Some(&Datum::Bool(there)), Some(function)) = (value(row, name), row.function()) else {
            has_values |= value(row, name).is_some();
            continue;
        };
        let effect = match Verb::called(function) {
            Some(Verb::Delete) if is_of_reads => continue,
            Some(Verb::Delete | Verb::Is(Function::Remove | Function::Contains)) => {
                Effect { ok: Some(there), ..Effect::default() }
            }
            Some(verb) if !verb.function().returns_value() => continue,
            _ => Effect {
                result: Some(if there { Meaning::Value } else { Meaning::None }),
                ..Effect::default()
            },
        };
        bits.insert((function, there), effect);
    }

    if has_values && bits.is_empty() {
        // A field that is known to hold results keeps its place.
        mapping.add_field(Member::Result.name(), Member::Result.name());
        let results = rows.iter().filter_map(|row| row.field(Member::Result));
        let names: BTreeSet<&str> = results.map(|field| &*field.name).collect();
        names.into_iter().chain([name]).for_each(|name| mapping.add_field(Member::Result.name(), name));
    }
    for ((function, there), then) in bits {
        let when =
            vec![("f".into(), Test::is(Datum::text(function))), (name.into(), Test::is(Datum::Bool(there)))];
        mapping.rules.push(Rule { when, then });
    }
}

/// Makes the fields that identify an object a part of its key.
fn tell_objects_apart(
    rows: &[Record],
    names: &[&str],
    known: &Mapping,
    mapping: &mut Mapping,
    notes: &mut Vec<String>,
) {
    let varies = |name: &&str| {
        let mut functions: BTreeMap<Option<&Datum>, BTreeSet<Option<&str>>> = BTreeMap::new();
        for row in operations(rows) {
            functions.entry(value(row, name)).or_default().insert(row.function());
        }
        // A member that depends on the function identifies functions, not objects.
        functions.len() > 1 && functions.values().any(|functions| functions.len() > 1)
    };
    let names: Vec<&str> = names.iter().copied().filter(varies).collect();
    if names.is_empty() {
        return;
    }

    for member in [Member::Lock, Member::Key] {
        let is_there = rows.iter().any(|row| row.get(member).is_some());
        let mut own: Vec<&str> = known.paths(member).iter().map(|path| &**path).collect();
        own.extend((is_there && own.is_empty()).then(|| member.name()));
        if is_there || member == Member::Key {
            names.iter().chain(&own).for_each(|name| mapping.add_field(member.name(), name));
        }
    }
    let names: Vec<String> = names.iter().map(|name| format!("\"{name}\"")).collect();
    notes.push(format!("{} tells objects apart", names.join(" with ")));
}

/// Clocks may start anywhere. Java's `nanoTime` may be negative. Returns whether the times were moved.
pub(super) fn from_zero(rows: &mut [Record], notes: &mut Vec<String>) -> bool {
    const TIMES: [Member; 3] = [Member::Start, Member::End, Member::Time];
    let times = rows.iter().flat_map(|row| TIMES.iter().filter_map(|&member| row.get(member)));
    let least = times.filter_map(|time| if let Datum::Int(time) = time { Some(*time) } else { None }).min();
    let Some(least) = least.filter(|&least| least < 0) else { return false };
    for row in rows {
        for member in TIMES {
            if let Some(&Datum::Int(time)) = row.get(member) {
                row.set(member, Datum::Int(time.saturating_sub(least)));
            }
        }
    }
    notes.push(format!("times count from {least}, the earliest"));
    true
}

/// Whether a name that is not a member's name suggests a time or a duration.
pub(super) fn is_time(name: &str) -> bool {
    matches!(word(name), Some(Word::Clock(..) | Word::Lasts))
}
