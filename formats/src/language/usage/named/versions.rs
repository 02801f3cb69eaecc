//! Finds conditional writes, and which version a member is.
//!
//! On a read, `version` is the version that was there. On a write, people use it for the expected version or for the new one. The
//! reads decide which, because they show a value with the version that its write names, or with a later one.

use super::super::field::Name;
use super::super::{Field, Record};
use super::errors::{blames_version, error, error_blames_version, word};
use super::operation::Operation;
use super::wrong_call;
use crate::error::FormatError;
use crate::mapping::{Effect, Hint, Rule, Test};
use crate::names::Member;
use crate::usage::inference::answers::{is_error, yes_or_no};
use crate::words::answers::Tells;
use crate::words::versions::{EITHER, EXPECTED, TAGS, TOLD, is_expected_version, is_version, named};
use rustc_hash::{FxHashMap, FxHashSet};
use tribunal_history::history::{Datum, Outcome};
use tribunal_history::spec::SpecKind;

/// Whether a line has a version.
pub(super) fn occur(rows: &[Record]) -> bool {
    let said = rows
        .iter()
        .flat_map(|row| &row.fields)
        .filter(|said| matches!(said.member, None | Some(Member::Version)));
    said.map(|said| &*said.name).collect::<FxHashSet<_>>().into_iter().any(is_version)
}

/// Where records have two fields that could be the version, chooses the one whose values writes expect, or else the one that most
/// records have, or else the later one. The other is left over.
pub(super) fn choose_field(rows: &mut [Record]) {
    let mut is_either: FxHashMap<Name, bool> = FxHashMap::default();
    let mut counts: FxHashMap<Name, usize> = FxHashMap::default();
    let all = || rows.iter().flat_map(|row| &row.fields).filter(|said| said.value != Datum::Null);
    let mut is_condition: FxHashMap<&Name, bool> = FxHashMap::default();
    let conditions = all()
        .filter(|said| *is_condition.entry(&said.name).or_insert_with(|| is_expected_version(&said.name)));
    let expected: FxHashSet<&Datum> = conditions.map(|said| &said.value).collect();

    for said in all() {
        let is_one = || named(&said.name).is_some_and(|name| EITHER.contains(&name));
        if *is_either.entry(said.name.clone()).or_insert_with(is_one) {
            let weight =
                if said.is_placed { rows.len() } else { 1 + usize::from(expected.contains(&said.value)) };
            *counts.entry(said.name.clone()).or_default() += weight;
        }
    }

    for row in rows.iter_mut().filter(|_| counts.len() > 1) {
        let versions = row.fields.iter().enumerate().filter(|(_, said)| said.value != Datum::Null);
        let best = versions.filter_map(|(at, said)| Some((counts.get(&said.name)?, at))).max();
        for (at, said) in
            row.fields.iter_mut().enumerate().filter(|(_, said)| counts.contains_key(&said.name))
        {
            said.is_spare = best.is_some_and(|best| best.1 != at);
        }
    }
}

/// Whether a line names the version that it expects, or is refused for its version.
pub(super) fn are_conditions(rows: &[Record]) -> bool {
    let is_one = |said: &Field| {
        said.member.is_none() && named(&said.name).is_some_and(|name| EXPECTED.contains(&name))
    };
    rows.iter().flat_map(|row| &row.fields).any(|said| {
        is_one(said)
            || blames_version(&said.value)
            || is_error(&said.name) && error_blames_version(&said.value)
    })
}

fn find<'a>(members: &'a [(&str, Datum)], names: &[&str]) -> Option<&'a Datum> {
    members.iter().find(|(name, value)| names.contains(name) && *value != Datum::Null).map(|member| &member.1)
}

pub(super) fn reads(op: &Operation<'_>) -> bool {
    op.word == "read" || op.word.starts_with("get")
}

pub(super) fn is_refused(op: &Operation<'_>) -> bool {
    op.ok == Some(false)
        || op.result == Some(Datum::Bool(false))
        || op.tells.or(op.result.as_ref().and_then(word)) == Some(Tells::No)
}

/// The value and the version that a read showed.
fn shown<'a>(op: &'a Operation<'_>) -> Option<(&'a Datum, &'a Datum)> {
    let value = op.result.as_ref().or(op.value.as_ref()).filter(|_| reads(op))?;
    match (find(&op.response_fields, EITHER).or(find(&op.arguments, EITHER)), value) {
        (Some(version), _) => Some((value, version)),
        (None, Datum::List(two)) if two.len() == 2 => Some((&two[0], &two[1])),
        _ => None,
    }
}

/// Takes apart an answer such as `{"value":"a","version":3,"err":"OK"}`.
fn unpack(op: &mut Operation<'_>) {
    let is_read = reads(op);
    let has_version = find(&op.arguments, EITHER).or(find(&op.response_fields, EITHER)).is_some();
    let is_known = |name: &str| {
        is_version(name) || is_error(name) || matches!(Member::called(name), Some(Member::Value | Member::Ok))
    };
    let is_reply = |told: &mut Datum| {
        !(is_read && has_version)
            && matches!(told, Datum::Map(members) if members.iter().all(|(name, _)| is_known(name)))
    };
    let told = if op.result.is_none() && is_read && op.is_one_line { &mut op.value } else { &mut op.result };
    let Some(Datum::Map(members)) = told.take_if(is_reply) else { return };
    for (name, value) in members {
        match (named(&name), Member::called(&name)) {
            (Some(name), _) => op.response_fields.push((name, value)),
            (_, Some(Member::Value)) => op.result = Some(value).filter(|_| is_read),
            (_, Some(_)) => op.ok = yes_or_no(&value),
            _ if value == Datum::Null || value == Datum::text("") => {}
            _ => op.tells = error(&value, None).or(Some(Tells::Lost)).filter(|&tells| tells != Tells::Done),
        }
    }
}

/// If the history has conditional writes, gives each operation its `expected` member and its version, and returns the type.
/// `is_sure` means that the history is of such a type whatever its versions say.
///
/// # Errors
/// If nothing shows what the version of a write means.
pub(super) fn settle(
    all: &mut [Operation<'_>],
    is_sure: bool,
    has_header: bool,
    expects_version: &mut Option<bool>,
    notes: &mut Vec<String>,
) -> Result<Option<SpecKind>, FormatError> {
    let used = |all: &[Operation<'_>]| -> FxHashSet<&str> {
        all.iter()
            .flat_map(|op| op.arguments.iter().chain(&op.response_fields))
            .map(|member| member.0)
            .collect()
    };
    if !is_sure && !used(all).into_iter().any(is_version) {
        return Ok(None);
    }
    all.iter_mut().for_each(unpack);
    let (used, writes) = (used(all), || all.iter().filter(|op| !reads(op)));
    let has = |names: &[&str]| names.iter().any(|name| used.contains(name));
    let is_explicit = has(EXPECTED)
        || writes().any(|op| (is_sure || op.word != "cas") && find(&op.arguments, &["expected"]).is_some());
    let compares_values = |op: &Operation<'_>| {
        op.word == "cas" && (op.value.is_none() || matches!(op.value, Some(Datum::List(_))))
    };
    if !is_sure && !is_explicit && writes().any(compares_values) {
        return Ok(None);
    }
    // No version is called "ok".
    let is_status = |op: &Operation<'_>| find(&op.arguments, EXPECTED).and_then(word) == Some(Tells::Done);
    if !is_sure && writes().any(is_status) {
        return Ok(None);
    }
    let [same, next, other] = compare(all, if is_explicit { EXPECTED } else { EITHER });
    let mut is_expected = *expects_version == Some(true);
    let is_open = !is_explicit && expects_version.is_none();
    if let Some(first) = writes().find(|op| is_open && find(&op.arguments, EITHER).is_some()) {
        let is_blamed = writes().any(|op| op.blames_version);
        let is_wanted = is_sure
            || is_blamed
            || writes().any(|op| is_refused(op) && find(&op.arguments, EITHER).is_some());
        let names_both = has(TOLD)
            || writes().any(|op| {
                find(&op.arguments, EITHER).is_some() && find(&op.response_fields, EITHER).is_some()
            });
        let starts_at_zero = writes().any(|op| find(&op.arguments, EITHER) == Some(&Datum::Int(0)));
        is_expected = match is_wanted {
            // ZooKeeper's call always names the expected one.
            true if first.word == "setdata" => true,
            true => {
                names_both
                    || !first.is_one_line
                    || next.max(other) > same
                    || same == 0 && (starts_at_zero || repeats_a_read(all))
            }
            // Files that tribunal wrote have a header, and keep their meaning.
            false if has_header => false,
            false => {
                // A store that fails to count still starts at 0, and says that the key is missing before that.
                let misses_key = all.iter().any(|op| reads(op) && op.tells == Some(Tells::Nothing));
                let is_counted = next > 0 || same == 0 && (other > 0 || misses_key);
                names_both
                    || next > same
                    || starts_at_zero && is_counted
                    || has(&["resourceversion", "rev", "etag"])
                        && !(same > 0 && is_constant(all))
                        && replaces_a_read(all)
            }
        };
        if is_expected {
            notes.push("the version of a write was read as the one that it expected".into());
        } else if is_blamed || is_sure && same == 0 {
            let found = format!("{} with an expected or a new version", first.word);
            return Err(wrong_call(
                first.line,
                found,
                "a name that tells which: \"expected_version\" or \"new_version\"",
            ));
        }
        *expects_version = Some(is_expected).filter(|&is_expected| is_expected || is_sure);
    }
    if !is_sure && !is_explicit && !is_expected {
        return Ok(None);
    }
    no_word_is_a_tag(all)?;
    let is_text = |(name, value): &(&str, Datum)| {
        matches!(value, Datum::Text(text) if text.parse::<i64>().is_err()) && is_version(name)
    };
    // One jump is more likely a fault than a way to count.
    let is_tagged = used.iter().any(|name| TAGS.iter().any(|tag| name.contains(tag)))
        || all.iter().any(|op| op.arguments.iter().chain(&op.response_fields).any(is_text))
        || other > if next == 0 { 1 } else { 2 * next + 2 };
    for op in all {
        let expects = is_expected && !reads(op) && op.word != "create";
        for (name, value) in std::mem::take(&mut op.arguments) {
            let is_either = EITHER.contains(&name);
            match name {
                // memcached and Couchbase call the tag that a read finds by the name of the condition.
                "cas" if reads(op) && !matches!(value, Datum::Null | Datum::Int(0)) => {
                    op.version = Some(value);
                }
                _ if is_either && value == Datum::Null || EXPECTED.contains(&name) && reads(op) => {}
                _ if EXPECTED.contains(&name) || is_either && expects => {
                    op.arguments.push(("expected", value));
                }
                _ if is_either || TOLD.contains(&name) => op.version = Some(value),
                _ => op.arguments.push((name, value)),
            }
        }
        if let Some(at) = op.response_fields.iter().position(|(name, _)| *name == "cas") {
            op.version = Some(op.response_fields.remove(at).1);
        }
        let told = find(&op.response_fields, TOLD).or(find(&op.response_fields, EITHER)).cloned();
        op.version = told.or(op.version.take()).filter(|version| *version != Datum::Null);
        op.response_fields.retain(|(name, _)| !TOLD.contains(name) && !EITHER.contains(name));
    }
    Ok(Some(if is_tagged { SpecKind::TaggedRegister } else { SpecKind::VersionedRegister }))
}

/// A string that a write returns is its new tag. But a word that is seen nowhere as a tag is more likely a status.
fn no_word_is_a_tag(all: &[Operation<'_>]) -> Result<(), FormatError> {
    let named =
        all.iter().flat_map(|op| op.arguments.iter().chain(&op.response_fields)).map(|member| &member.1);
    let tags: FxHashSet<&Datum> = all.iter().filter_map(|op| Some(shown(op)?.1)).chain(named).collect();
    let is_status = |result: &&Datum| {
        let is_word = matches!(result, Datum::Text(text) if text.len() > 3 && text.bytes().all(|byte| !byte.is_ascii_digit()) && !text.bytes().all(|byte| byte.is_ascii_hexdigit()));
        is_word && word(result).is_none() && !tags.contains(result)
    };
    let status = all
        .iter()
        .filter(|op| !reads(op))
        .find_map(|op| Some((op, op.result.as_ref().filter(|_| op.result != op.key).filter(is_status)?)));
    status.map_or(Ok(()), |(op, result)| {
        let hint = |case, ok| {
            let when = vec![(Member::Result.name().into(), Test::is(result.clone()))];
            Hint::rule(case, Rule { when, then: Effect { ok: Some(ok), ..Effect::default() } })
        };
        let error = wrong_call(
            op.line,
            format!("{} with the result {result}", op.word),
            "a tag that some read shows",
        );
        Err(error.hints([hint("it means done", true), hint("refused", false)]))
    })
}

/// Whether every operation has the same version, as if the field were about something else.
fn is_constant(all: &[Operation<'_>]) -> bool {
    let mut versions = all.iter().map(|op| find(&op.arguments, EITHER).or(find(&op.response_fields, EITHER)));
    versions.next().is_some_and(|first| versions.all(|version| version == first))
}

/// Whether a write that was done names a version that a read showed.
fn repeats_a_read(all: &[Operation<'_>]) -> bool {
    let read: FxHashSet<_> = all.iter().filter_map(|op| Some((&op.key, shown(op)?.1))).collect();
    let mut done = all.iter().filter(|op| !reads(op) && op.outcome == Outcome::Ok && !is_refused(op));
    done.any(|op| find(&op.arguments, EITHER).is_some_and(|version| read.contains(&(&op.key, version))))
}

/// Whether a write that was done names a version that a read showed with another value.
fn replaces_a_read(all: &[Operation<'_>]) -> bool {
    let read: FxHashMap<_, _> = all
        .iter()
        .rev()
        .filter_map(|op| shown(op).map(|(value, version)| ((&op.key, version), value)))
        .collect();
    let mut done = all.iter().filter(|op| !reads(op) && op.outcome == Outcome::Ok && !is_refused(op));
    done.any(|op| {
        let old = find(&op.arguments, EITHER).and_then(|version| read.get(&(&op.key, version)));
        old.is_some_and(|&old| Some(old) != op.value.as_ref())
    })
}

/// How many reads show a value with the version that a write of it names, with the next one, and not with the one that is named.
fn compare(all: &[Operation<'_>], names: &[&str]) -> [usize; 3] {
    let done = all.iter().filter(|op| !reads(op) && op.outcome != Outcome::Fail && !is_refused(op));
    let written: FxHashSet<_> = done
        .filter_map(|op| Some((&op.key, op.value.as_ref()?, find(&op.arguments, names)?.clone())))
        .collect();
    let values: FxHashSet<_> = written.iter().map(|write| (write.0, write.1)).collect();
    let read: FxHashSet<_> = all.iter().filter_map(|op| Some((&op.key, shown(op)?))).collect();
    let mut counts = [0; 3];
    for (key, (value, version)) in read.into_iter().filter(|(key, (value, _))| values.contains(&(key, value)))
    {
        let is_same = written.contains(&(key, value, version.clone()));
        let is_next = matches!(version, Datum::Int(number) if written.contains(&(key, value, Datum::Int(number.wrapping_sub(1)))));
        counts.iter_mut().zip([is_same, is_next, !is_same]).for_each(|(count, is)| *count += usize::from(is));
    }
    counts
}
