//! Infers which fields are standard ones under other names, and which identify objects.

use crate::assumption::{Assumption, AssumptionKind};
use crate::language::quoted;
use crate::language::risk::Risk;
use crate::usage::Record;
use crate::usage::errors::has_result;
use crate::usage::zeros::reads;

use crate::mapping::{Hint, Mapping};
use crate::names::Member;
use crate::words::fields::{Word, may_be_remark, word};
use rustc_hash::FxHashSet;
use std::collections::{BTreeMap, BTreeSet};
use tribunal_history::history::Datum;

/// Without a commit, `start_ts` is no timestamp of a transaction. Nor is a `clock` a vector clock unless it is an object, or
/// `"returned":true` an end.
pub(in crate::language::usage) fn release_stamps(rows: &mut [Record]) {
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
pub(in crate::language::usage) fn synonyms(rows: &[Record], known: &Mapping) -> Assumption {
    let mut seen = FxHashSet::default();
    let mut names: Vec<(Member, &str)> = (rows.iter().flat_map(|row| &row.fields))
        .filter(|field| !field.is_placed)
        // A flag that a rule has made keeps the name of its field, whose other values may mean something else.
        .filter(|field| field.recorded.is_none() || Member::called(&field.name) == field.member)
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
        known.paths(member).iter().for_each(|path| mapping.add_field(member.name(), path));
        mapping.add_field(member.name(), name);
    }
    Assumption::new(AssumptionKind::FieldName, mapping)
}

/// The names of the fields that have no meaning yet, and are no arguments of the user's data type.
pub(in crate::language::usage) fn open_names<'r>(
    rows: &'r [Record],
    arguments: &[&str],
) -> impl Iterator<Item = &'r str> {
    let names: FxHashSet<&str> =
        operations(rows).flat_map(Record::open_fields).map(|field| &*field.name).collect();
    BTreeSet::from_iter(names)
        .into_iter()
        .filter(|name| !arguments.contains(&&*super::functions::plain(name)))
}

pub(in crate::language::usage) fn operations(rows: &[Record]) -> impl Iterator<Item = &Record> + Clone {
    rows.iter().filter(|row| row.is_operation())
}

/// Makes the fields that identify an object a part of its key. Those named in `arguments` belong to the user's data type.
pub(in crate::language::usage) fn key_parts(
    rows: &[Record],
    known: &Mapping,
    arguments: &[&str],
) -> Option<Assumption> {
    let names = open_names(rows, arguments).filter(|name| word(name) == Some(Word::Object));
    let names: Vec<&str> = names.filter(|name| tells_objects_apart(rows, name)).collect();
    let mut placed = rows.iter().flat_map(|row| &row.fields).filter(|field| field.is_placed);
    if names.is_empty() || placed.any(|field| matches!(field.member, Some(Member::Key | Member::Lock))) {
        return None;
    }

    let mut mapping = Mapping::default();
    for member in [Member::Lock, Member::Key] {
        let is_there = rows.iter().any(|row| row.get(member).is_some());
        let mut own: Vec<&str> = known.paths(member).iter().map(|path| &**path).collect();
        own.extend((is_there && own.is_empty()).then(|| member.name()));
        if is_there || member == Member::Key {
            names.iter().chain(&own).for_each(|name| mapping.add_field(member.name(), name));
        }
    }

    let subject = Vec::from_iter(names.iter().map(|name| quoted(name))).join(" with ");
    let line = rows.iter().find(|row| row.named(names[0]).is_some())?.line;
    let mut assumption = Assumption::about(
        AssumptionKind::KeyPart,
        &subject,
        line,
        Hint::new("it is part of the key", mapping),
    );
    for name in names {
        let ignored = Hint::ignore("it does not matter", [name]);
        if may_be_remark(name) {
            assumption = assumption.or(ignored, Risk::Both);
        } else if has_object_without_updates(rows, name) {
            // A label of the function keeps all reads apart from all updates.
            let risk = if is_shared(rows, name) { Risk::Explains } else { Risk::MayAccuse };
            assumption = assumption.or(ignored, risk);
        }
    }
    Some(assumption.noted(format!("treated {subject} as part of the key")))
}

/// Whether reads find something under a value of this field that no update has.
fn has_object_without_updates(rows: &[Record], name: &str) -> bool {
    let updated: BTreeSet<_> =
        operations(rows).filter(|row| !reads(row)).map(|row| row.named(name)).collect();
    operations(rows).any(|row| reads(row) && has_result(row) && !updated.contains(&row.named(name)))
}

/// Whether some read has a value of this field that an update has too.
fn is_shared(rows: &[Record], name: &str) -> bool {
    let (read, updated): (Vec<_>, Vec<_>) = operations(rows).partition(|row| reads(row));
    let updated = BTreeSet::from_iter(updated.into_iter().map(|row| row.named(name)));
    read.into_iter().any(|row| updated.contains(&row.named(name)))
}

fn tells_objects_apart(rows: &[Record], name: &str) -> bool {
    let mut functions: BTreeMap<Option<&Datum>, BTreeSet<Option<&str>>> = BTreeMap::new();
    for row in operations(rows) {
        functions.entry(row.named(name)).or_default().insert(row.function());
    }

    // A field that depends on the function identifies functions, not objects.
    functions.len() > 1 && functions.values().any(|functions| functions.len() > 1)
}

/// Clocks may start anywhere. Java's `nanoTime` may be negative. Returns whether the times were moved.
pub(in crate::language::usage) fn from_zero(rows: &mut [Record], notes: &mut Vec<String>) -> bool {
    const TIMES: [Member; 4] = [Member::Start, Member::End, Member::Time, Member::Until];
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
pub(in crate::language::usage) fn is_time(name: &str) -> bool {
    matches!(word(name), Some(Word::Clock(..) | Word::Lasts))
}
