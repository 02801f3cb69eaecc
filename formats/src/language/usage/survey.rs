//! How the fields, functions and records of a history were understood, for people who want to see it.

mod census;
mod errors;
mod shapes;

pub(super) use census::Census;

use super::interpretation::ReadAlone;
use super::zeros::reads;
use super::{Interpretation, Record, keys};
use crate::assumption::AssumptionKind;
use crate::error::FormatError;
use crate::ledger;
use crate::mapping::{Mapping, TXN, is_within, last_part};
use crate::names::{Member, Verb};
use crate::recording::Source;
use crate::survey::{Found, Status, Term};
use crate::words::is_error;
use std::collections::{BTreeMap, BTreeSet};
use tribunal_history::history::{Datum, Function, Outcome};
use tribunal_history::spec::SpecKind;

/// What the function of one record has become.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Called<'r> {
    Unknown,
    Dropped,
    Standard(&'r str),
}

/// What has become of the records of a census. `error` is the one at which the steps have stopped.
pub(super) fn found(
    census: &Census,
    done: &Interpretation,
    source: &Source<'_>,
    error: Option<&FormatError>,
    read: ReadAlone<'_>,
) -> Found {
    let fields = fields(census, done);
    let shapes = shapes::of(census, &fields, done, error, read);
    let errors = errors::unexplained(census, &fields, done);

    // A field that is inside another follows it.
    let mut order = Vec::from_iter(0..fields.len());
    order.sort_by_cached_key(|&at| census.lineage(at));
    let fields = order.into_iter().map(|at| fields[at].clone()).collect();
    Found {
        mapping: mapping(done, source),
        fields,
        functions: functions(done),
        shapes,
        missing: missing(done),
        errors,
    }
}

/// The mapping that gives the same history without inference.
fn mapping(done: &Interpretation, source: &Source<'_>) -> Mapping {
    let given = source.options.mapping.clone();
    let mut mapping = Mapping { is_complete: true, ..done.meanings.mapping().clone() };

    // Written down, a guess would count as the user's word, and could convict a correct run.
    let mut assumptions = done.meanings.assumptions().iter();
    if assumptions
        .any(|assumption| assumption.kind == AssumptionKind::Version && !assumption.others.is_empty())
    {
        mapping = Mapping {
            spec: given.spec,
            expects_version: given.expects_version,
            is_complete: given.is_complete,
            ..mapping
        };
    }

    // Beside keys, `put` may also overwrite. A later run must be free to infer that.
    let has_keys = done.rows.iter().any(|row| row.get(Member::Key).is_some());
    if has_keys && mapping.functions.iter().any(|(name, to)| **to == *"enqueue" && Verb::overwrites(name)) {
        mapping = Mapping { functions: given.functions, is_complete: given.is_complete, ..mapping };
    }

    // A script is no part of a mapping, and the types of parts are in its rules.
    let is_built_in = |spec: &String| spec != SpecKind::Custom.name() && source.options.part.is_none();
    mapping.spec = mapping.spec.or_else(|| source.options.spec.clone().filter(is_built_in));
    mapping
}

fn functions(done: &Interpretation) -> Vec<Term> {
    let mut found: BTreeMap<String, (usize, Term, BTreeSet<Called<'_>>)> = BTreeMap::new();
    for row in done.rows.iter().chain(&done.dropped).filter(|row| !matches!(row.event(), Some(Some(_)))) {
        let Some(name) = row.called.as_ref().or(row.get(Member::F)) else { continue };
        let (name, place) = (row.recorded().map_or_else(|| name.to_string(), str::to_owned), found.len());
        let (_, term, meanings) = found.entry(name).or_insert_with_key(|name| {
            (place, Term::new(name, row.line, row.text.trim().into()), BTreeSet::new())
        });

        term.records += row.weight;
        meanings.insert(match row.function() {
            _ if row.is_dropped() => Called::Dropped,
            _ if keys::has_steps(row) => Called::Standard(Function::Txn.name()),
            Some(name) if done.meanings.mapping().spec.is_some() || Verb::called(name).is_some() => {
                Called::Standard(name)
            }
            _ => Called::Unknown,
        });
    }

    let mut found = Vec::from_iter(found.into_values());
    found.sort_by_key(|&(place, ..)| place);
    found.into_iter().map(|(_, term, meanings)| function(term, &Vec::from_iter(meanings))).collect()
}

fn function(term: Term, meanings: &[Called<'_>]) -> Term {
    let status = match *meanings {
        [Called::Unknown] => Status::Unexplained,
        [Called::Standard(name)] => Status::Standard(name.into()),
        _ => Status::Other,
    };
    let words = meanings.iter().map(|meaning| match *meaning {
        Called::Unknown => "NOT KNOWN",
        Called::Dropped => "dropped",
        Called::Standard(name) => name,
    });
    Term { meaning: Vec::from_iter(words).join(" or "), status, ..term }
}

/// The fields in the order of the census.
fn fields(census: &Census, done: &Interpretation) -> Vec<Term> {
    let mapping = done.meanings.mapping();
    let [left, in_dropped] = [&done.rows, &done.dropped].map(|rows| census.left_over(rows));
    let names: BTreeMap<&str, Member> =
        done.rows.iter().flat_map(|row| &row.fields).fold(BTreeMap::new(), |mut names, field| {
            names.extend(field.member.map(|member| (&*field.name, member)));
            names
        });
    let guesses =
        done.meanings.assumptions().iter().filter(|guess| guess.note.is_some() || !guess.others.is_empty());
    let guessed =
        Vec::from_iter(guesses.flat_map(|guess| &guess.taken.mapping.fields).flat_map(|place| &place.paths));

    let mut terms: Vec<Term> = Vec::new();
    for (at, path) in census.paths.iter().enumerate() {
        let name = &*path.term.name;
        let places = mapping.places().filter(|place| place.paths.iter().any(|path| **path == *name));
        let mut roles: BTreeSet<&str> = places.map(|place| &*place.role).collect();
        if roles.is_empty() && !mapping.ignores(name) {
            let is_standard = !left.contains(&at)
                && !path.has_fields()
                && (Member::from_name(name).is_some() || name == TXN);
            roles.extend(names.get(name).map(|member| member.name()).or(is_standard.then_some(name)));
        }

        let mut roles = Vec::from_iter(roles);
        let is_ignored =
            mapping.ignore.iter().any(|ignored| is_within(name, ignored)) || ledger::is_ignored(name);
        let (status, meaning) = match path.parent.map(|parent| &terms[parent]) {
            _ if mapping.tests(name) && !matches!(name, "f" | "outcome") => {
                roles.push("see the rules");
                (Status::Other, roles.join(", "))
            }
            _ if roles == ["error"] => (Status::Error, "error".into()),
            _ if roles.len() == 1 => (Status::Standard(roles[0].into()), roles[0].into()),
            _ if !roles.is_empty() => (Status::Other, roles.join(", ")),
            _ if is_ignored => (Status::Ignored, "ignored".into()),
            _ if is_error(last_part(name)) => (Status::Error, "error".into()),
            Some(parent) if matches!(parent.status, Status::Ignored | Status::Error) => {
                (parent.status.clone(), parent.meaning.clone())
            }
            _ if path.has_fields() => (Status::Other, "see its fields".into()),
            _ if left.contains(&at) => (Status::Unexplained, "NOT USED".into()),
            _ if in_dropped.contains(&at) => (Status::Other, "in dropped records".into()),
            Some(parent) => (Status::Other, format!("part of {}", parent.name)),
            None => (Status::Other, "read by the data type".into()),
        };

        let words = if path.has_only_words() { path.term.words.clone() } else { Vec::new() };
        terms.push(Term {
            meaning,
            status,
            words,
            is_assumed: guessed.iter().any(|path| ***path == *name),
            ..path.term.clone()
        });
    }
    terms
}

/// The standard fields that no record has, of those that would need them.
fn missing(done: &Interpretation) -> Vec<Member> {
    use Member::{End, F, Key, Lock, New, Old, Process, Result, Start, Type, Value};
    let lack = |concerns: &dyn Fn(&Record) -> bool, members: &[Member]| {
        let mut rows = done.rows.iter().filter(|row| concerns(row)).peekable();
        rows.peek().is_some() && rows.all(|row| members.iter().all(|&member| row.get(member).is_none()))
    };
    let is_unknown =
        |row: &Record| done.findings.kind.is_none() && row.verb().is_none() && row.get(Type).is_none();
    let is_cas =
        |row: &Record| row.recorded().and_then(Verb::called).or(row.verb()) == Some(Verb::Is(Function::Cas));
    let stores = |row: &Record| {
        row.verb().is_some_and(|verb| verb != Verb::Delete && !verb.function().is_sync() && !reads(row))
    };
    let is_pair = |row: &Record| matches!(row.get(Value), Some(Datum::List(_)));

    let answers = [
        (Process, done.findings.lacks_clients || lack(&|_| true, &[Process])),
        (F, lack(&|_| true, &[F])),
        (Key, lack(&|row| !keys::has_steps(row), &[Key, Lock])),
        (Value, lack(&|row| stores(row) || is_unknown(row), &[Value, New])),
        (Result, lack(&|row| reads(row) || is_unknown(row), &[Value, Result])),
        (
            Old,
            lack(
                &|row| is_cas(row) && !reads(row) && !is_pair(row) && !matches!(row.event(), Some(Some(_))),
                &[Old],
            ),
        ),
        (New, lack(&|row| is_cas(row) && !reads(row), &[Value, New])),
        (
            Member::Ok,
            lack(
                &|row| is_cas(row) && row.event().is_none() && row.outcome() == Some(Outcome::Ok),
                &[Member::Ok],
            ),
        ),
        (Start, lack(&|_| true, &[Start, Type])),
        (End, lack(&|_| true, &[End, Type])),
    ];
    answers.into_iter().filter_map(|(member, is_missing)| is_missing.then_some(member)).collect()
}
