//! The data types that a history may be of: the built-in ones, and those that the user has defined.

use super::super::{Op, Record, keys};
use super::{Words, fields, versions, wrong_call};
use crate::error::{Cause, FormatError};
use crate::format::ReadOptions;
use crate::names::{Member, Verb};
use crate::usage::inference::functions;
use rustc_hash::{FxHashMap, FxHashSet};
use std::fmt;
use tribunal_base::sort::Sort;
use tribunal_history::advice::{Setting, say};
use tribunal_history::history::Datum;
use tribunal_history::spec::SpecKind;
use tribunal_history::spec::named::{Call, Definition, Returns};

/// A data type whose calls are identified by name.
#[derive(Clone, Copy, Debug)]
pub(in crate::language::usage) struct Type<'a> {
    /// What a header calls it.
    pub(super) name: &'a str,
    pub(super) definition: &'static Definition,
}

impl Type<'_> {
    pub(super) fn built_in(kind: SpecKind) -> Option<Self> {
        Some(Self { name: kind.name(), definition: kind.definition()? })
    }

    /// What `--spec` calls it.
    pub(super) fn option(&self) -> &str {
        if self.definition.is_own { self.definition.description } else { self.name }
    }

    /// Whether its answers have versions. Such a type is chosen only if versions show it.
    pub(super) fn has_versions(&self) -> bool {
        self.definition.calls().any(|call| call.returns == Returns::Versioned)
    }

    /// Whether a history with these words may be of it.
    pub(super) fn knows(&self, words: &Words) -> bool {
        self.definition.shown_by.is_none_or(|some| some.iter().any(|word| words.contains(*word)))
            && self.has_all(words)
    }

    pub(super) fn has_all(&self, words: &Words) -> bool {
        words.iter().all(|word| !self.calls(word, words).is_empty())
    }

    /// Replaces the general aliases that it does not list, such as `fetch`, by the standard names that it does.
    pub(super) fn replace_aliases(&self, rows: &mut [Record], words: &Words) {
        let has = |name: &str| !self.calls(&functions::plain(name), words).is_empty();
        for row in rows {
            let standard = row.function().filter(|name| !has(name)).and_then(Verb::called).map(Verb::name);
            if let Some(standard) = standard.filter(|standard| has(standard)) {
                row.set(Member::F, Datum::text(standard));
            }
        }
    }

    /// The calls that a word may stand for. The call with exactly that name comes first.
    pub(super) fn calls(&self, word: &str, words: &Words) -> Vec<&'static Call> {
        let mut calls: Vec<_> = match self.definition.meant(word, &|other| words.contains(other)) {
            Some(name) => self.definition.call(name).into_iter().collect(),
            None => self.definition.calls().filter(|call| call.is_called(word)).collect(),
        };
        calls.sort_by_rank_of(|call| functions::plain(call.name) != word);
        calls
    }
}

impl fmt::Display for Type<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match SpecKind::named(self.name).filter(|_| !self.definition.is_own) {
            Some(kind) => f.write_str(&kind.with_article()),
            None => write!(f, "the type in {}", self.definition.description),
        }
    }
}

pub(super) fn words<'a>(calls: impl Iterator<Item = &'a Record>) -> Words {
    let spelled: FxHashSet<&str> = calls.map(|row| row.function().unwrap_or_default()).collect();
    spelled.into_iter().map(functions::plain).collect()
}

/// Whether the value of a record has the steps of a transaction, which may have any name.
pub(super) fn has_steps(row: &Record) -> bool {
    let is_step =
        |step: &Datum| matches!(step, Datum::List(parts) if matches!(&parts[..], [Datum::Text(_), _, _]));
    if row.function().is_some_and(functions::is_known) {
        return keys::has_steps(row) && row.some(Member::Key).is_none();
    }
    matches!(row.get(Member::Value), Some(Datum::List(steps)) if steps.iter().any(is_step))
}

/// The basic types have no place for the lengths that Redis' pushes return, or for Java's `replace(key, old, new)`.
pub(super) fn has_extended_result(rows: &[Record], op: Op) -> bool {
    let is = |name: &str| rows[op.call].function().is_some_and(|own| own.eq_ignore_ascii_case(name));
    match op.answer.and_then(|at| rows[at].get(Member::Result)) {
        Some(Datum::Int(_)) => is("lpush") || is("rpush"),
        Some(Datum::Bool(_)) => {
            is("replace") && matches!(rows[op.call].get(Member::Value), Some(Datum::List(_)))
        }
        _ => false,
    }
}

/// The candidates among the user's types: the named type, or the types that have all functions of the history if no plain type
/// has them all.
pub(in crate::language::usage) fn own_types<'a>(
    rows: &[Record],
    options: &'a ReadOptions,
    spec: Option<&str>,
) -> Vec<Type<'a>> {
    let all = options.types.iter().map(|(name, definition)| Type { name, definition });
    if spec.is_some() || options.types.is_empty() {
        return all.filter(|own| Some(own.name) == spec).collect();
    }
    let words = words(rows.iter().filter(|row| is_call(row)));
    let is_plain = functions::have_a_type(&words, None);
    let fits = |own: &Type<'_>| !is_plain || own.has_versions() && versions::are_conditions(rows);
    all.filter(|own| !words.is_empty() && own.knows(&words) && fits(own)).collect()
}

/// The first call that the nearest type lacks. That type has more of the history's functions than it lacks, and one that no plain type has.
pub(in crate::language::usage) fn near(rows: &[Record], options: &ReadOptions) -> Option<FormatError> {
    let calls = || rows.iter().filter(|row| is_call(row));
    let words = words(calls());
    let own = options.types.iter().map(|(name, definition)| Type { name, definition });
    let has = |kind: &Type<'_>, word: &str| !kind.calls(word, &words).is_empty();
    let lacking = |kind: &Type<'_>| words.iter().filter(|word| !has(kind, word)).count();
    let kind = own
        .chain(SpecKind::NAMED.iter().filter_map(|&kind| Type::built_in(kind)))
        .filter(|kind| words.iter().any(|word| has(kind, word) && Verb::called(word).is_none()))
        .min_by_key(lacking)
        .filter(|kind| (1..words.len().div_ceil(2)).contains(&lacking(kind)))?;
    let row = calls().find(|row| !has(&kind, &functions::plain(row.function().unwrap_or_default())))?;
    let expected =
        format!("a function of {kind}, like most others here; see `tribunal specs {}`", kind.option());
    let error = wrong_call(row.line, format!("`{}`", row.function()?), expected);
    Some(error.help("leave these operations out").or(say("define a type: ") + Setting::SPEC_DRAFT))
}

/// Replaces an error about a function that no plain type has with the error of the nearest type.
pub(crate) fn nearer(error: FormatError, near: Option<&FormatError>) -> FormatError {
    match near.filter(|_| error.is(Cause::UnknownFunction)) {
        Some(near) => FormatError { file: error.file, ..near.clone() },
        None => error,
    }
}

fn is_call(row: &Record) -> bool {
    row.is_operation() && row.event().is_none_or(|answer| answer.is_none()) && row.is_of_client()
}

/// Reserves the fields that are arguments of these types, such as `id` or `account`, so that they mean nothing else. Returns
/// their names.
///
/// # Errors
/// If an argument has the name of a field that every history needs.
pub(in crate::language::usage) fn claim_members(
    rows: &mut [Record],
    own: &[Type<'_>],
) -> Result<Vec<&'static str>, FormatError> {
    const NEEDED: [Member; 13] = {
        use Member::{End, F, Index, Key, Ok, Outcome, Process, Result, Start, Time, Type, Until, Value};
        [Process, F, Key, Value, Start, End, Outcome, Ok, Type, Result, Time, Index, Until]
    };
    let mut names = Vec::new();
    for (kind, name) in
        own.iter().flat_map(|kind| fields::arguments(kind.definition).map(move |name| (kind, name)))
    {
        match Member::called(name) {
            Some(Member::Value) if name == Member::Value.name() => {}
            Some(member) if NEEDED.contains(&member) => {
                let expected = format!("another name, because that one means \"{}\"", member.name());
                return Err(wrong_call(0, format!("an argument \"{name}\" of {kind}"), expected));
            }
            _ => names.push(name),
        }
    }
    let mut claimed = FxHashMap::default();
    for row in rows.iter_mut().filter(|row| !names.is_empty() && row.is_operation()) {
        for field in row.fields.iter_mut().filter(|field| field.member.is_some() && !field.is_placed) {
            if *claimed
                .entry(field.name.clone())
                .or_insert_with(|| names.contains(&&*functions::plain(&field.name)))
            {
                field.member = None;
            }
        }
    }
    Ok(names)
}
