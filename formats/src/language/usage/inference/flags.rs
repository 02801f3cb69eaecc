//! Infers the fields that say yes or no: whether an update was done, and whether a read found something.

mod omitted;

pub(in crate::language::usage) use omitted::{contradicted, omitted};

use super::answers::{may, ok, old_values, rule_for, yes_or_no};
use super::functions::{likely_verb, plain};
use super::members::open_names;
use crate::assumption::{Assumption, AssumptionKind};
use crate::language::quoted;
use crate::language::risk::Risk;
use crate::mapping::{Effect, Hint, Mapping, Meaning, Rule, Test};
use crate::names::{Member, Verb};
use crate::usage::Record;
use crate::usage::zeros::{is_zero, reads, result};
use crate::words::fields::{Word, may_be_remark, word};
use crate::words::{finds_nothing, is_expected_version, is_of_removal};
use std::collections::{BTreeMap, BTreeSet};
use tribunal_history::history::{Datum, Function, Outcome};
use tribunal_history::spec::Answer;

/// The rules for an `ok` that is a word or a bit. They come first, because a rule for another field would replace such a flag.
pub(in crate::language::usage) fn in_words(rows: &[Record]) -> Assumption {
    let mut words: BTreeMap<(&str, bool), BTreeSet<&Datum>> = BTreeMap::new();
    for flag in rows.iter().filter_map(|row| row.field(Member::Ok)) {
        if let Some(yes) = yes_or_no(&flag.value).filter(|&yes| flag.value != Datum::Bool(yes)) {
            words.entry((&flag.name, yes)).or_default().insert(&flag.value);
        }
    }
    let rules = words.into_iter().map(|((name, yes), words)| {
        let test = Test::OneOf(words.into_iter().cloned().collect());
        Rule { when: vec![(name.into(), test)], then: ok(yes) }
    });
    Assumption::of_rules(AssumptionKind::ResultWord, rules)
}

/// The meanings of the open flags. Those named in `arguments` belong to the user's data type.
pub(in crate::language::usage) fn infer(rows: &[Record], arguments: &[&str]) -> Vec<Assumption> {
    let mut assumptions = Vec::new();
    let mut results = Mapping::default();
    for name in open_names(rows, arguments) {
        match word(name) {
            Some(Word::Done(done)) => {
                let flag = Flag { name, done };
                assumptions.extend(flag.beside_success(rows));
                assumptions.extend(flag.assumption(rows));
            }
            Some(Word::Found) => assumptions.push(found(rows, name, &mut results)),
            _ => {}
        }
    }
    assumptions.insert(0, Assumption::new(AssumptionKind::FieldName, results));
    assumptions
}

/// A field whose name suggests that it says whether an operation was done.
#[derive(Clone, Copy)]
struct Flag<'r> {
    name: &'r str,
    /// Its value if the operation was done.
    done: bool,
}

impl Flag<'_> {
    fn assumption(self, rows: &[Record]) -> Option<Assumption> {
        // Of a transaction, it may be about any of its steps.
        let functions = self.functions(rows);
        if functions.as_ref().is_some_and(BTreeSet::is_empty)
            || rows.iter().any(crate::usage::keys::has_steps)
        {
            return None;
        }

        let mut mapping = Mapping::default();
        for is_done in [true, false] {
            let values = self.values(rows, is_done);
            if !values.is_empty() {
                let mut when =
                    Vec::from_iter(functions.clone().map(|functions| ("f".into(), Test::OneOf(functions))));
                when.push((self.name.into(), Test::OneOf(values)));
                mapping.rules.push(Rule { when, then: ok(is_done) });
            }
        }

        let counts = |row: &Record| {
            functions.as_ref().zip(row.get(Member::F)).is_none_or(|(all, own)| all.contains(own))
        };
        let is_refused = |row: &&Record| {
            self.says(row) == Some(false)
                && !reads(row)
                && row.outcome() == Some(Outcome::Ok)
                && counts(row)
                && row.some(Member::Ok).is_none()
        };
        let refused: Vec<&Record> = rows.iter().filter(is_refused).collect();
        let others = self.other_readings(rows, &refused);
        if others.is_empty() {
            return Some(Assumption::new(AssumptionKind::ResultWord, mapping));
        }

        let taken = Hint::new("it says whether an update was done", mapping);
        let note = format!("treated an update as refused where {} is {}", quoted(self.name), !self.done);
        let assumption =
            Assumption::about(AssumptionKind::Flag, quoted(self.name), refused[0].line, taken).noted(note);
        Some(others.into_iter().fold(assumption, |assumption, other| assumption.or(other, Risk::Both)))
    }

    /// For updates such as `"ok":true,"swapped":false`, whose request succeeded although the flag is false or omitted.
    fn beside_success(self, rows: &[Record]) -> Option<Assumption> {
        let is_sure = !may_be_remark(self.name);
        let setters: BTreeSet<_> =
            rows.iter().filter(|row| self.says(row) == Some(self.done)).map(Record::recorded).collect();
        let noes = self.values(rows, false);
        let is_omitted = noes.is_empty() && self.done;

        // On a function that never sets it, it is the zero of a field that all records have.
        let concerns = |row: &&Record| {
            let is_conditional = likely_verb(row).is_some_and(|verb| may(verb, Answer::Done));
            let is_own = setters.contains(&row.recorded()) && (is_sure || is_conditional)
                || setters.is_empty() && is_conditional;
            is_own && !reads(row) && !crate::usage::keys::has_steps(row)
        };
        let succeeded = rows.iter().filter(|row| row.get(Member::Ok) == Some(&Datum::Bool(true)));
        let refused = succeeded.filter(|row| {
            if is_omitted { row.named(self.name).is_none() } else { self.says(row) == Some(false) }
        });
        let refused: Vec<&Record> = refused.filter(concerns).collect();
        let success = refused.first()?.field(Member::Ok)?;

        let test = if is_omitted { Test::Present(false) } else { Test::OneOf(noes) };
        let mut rule =
            rule_for(refused.iter().copied(), &success.name, Test::is(Datum::Bool(true)), ok(false));
        rule.when.push((self.name.into(), test));
        if is_sure && !is_omitted && !setters.is_empty() {
            return Some(Assumption::of_rules(AssumptionKind::ResultWord, [rule]));
        }

        let kind = if is_omitted { AssumptionKind::OmittedFlag } else { AssumptionKind::Flag };
        let taken = Assumption::about(
            kind,
            quoted(self.name),
            refused[0].line,
            Hint::ignore("it does not matter", [self.name]),
        );
        Some(taken.or(Hint::rule("it says whether an update was done", rule), Risk::Both).by_default())
    }

    /// The functions on which it counts, if not on all.
    fn functions(self, rows: &[Record]) -> Option<BTreeSet<Datum>> {
        let of = |counts: &dyn Fn(&&Record) -> bool| {
            Some(rows.iter().filter(counts).filter_map(|row| row.get(Member::F).cloned()).collect())
        };

        // Beside the result of a read, a no is the zero of a field that all records have.
        if rows.iter().any(|row| reads(row) && result(row).is_some() && self.says(row) == Some(false)) {
            return of(&|row| row.verb().is_some_and(|verb| may(verb, Answer::Done)));
        }
        // A write that is "deleted" does not say by that whether it was done.
        if is_of_removal(self.name) && rows.iter().any(|row| is_write(row) && row.named(self.name).is_some())
        {
            return of(&|row| !is_write(row) && !reads(row) && row.named(self.name).is_some());
        }
        None
    }

    /// The readings in which it is a remark, as `created` is on an upsert.
    fn other_readings(self, rows: &[Record], refused: &[&Record]) -> Vec<Hint> {
        if refused.is_empty() || !may_be_remark(self.name) {
            return Vec::new();
        }
        let ignored = Hint::ignore("it does not matter", [self.name]);
        let unconditional: Vec<&Record> =
            refused.iter().copied().filter(|row| self.is_unexpected(row)).collect();
        if unconditional.len() == refused.len() {
            return vec![ignored];
        }

        let mut others = Vec::new();
        if !unconditional.is_empty() {
            let rule = rule_for(unconditional, self.name, Test::OneOf(self.values(rows, false)), ok(true));
            others.push(Hint::rule("it matters only with a condition", rule));
        }

        // A flag that is ever set by conditional updates alone is theirs.
        let is_stray = |says| rows.iter().any(|row| self.says(row) == Some(says) && self.is_unexpected(row));
        if is_stray(self.done) || is_stray(!self.done) && self.values(rows, self.done).is_empty() {
            others.push(ignored);
        }
        others
    }

    /// Whether neither the function of a record nor a condition in it calls for such a flag.
    fn is_unexpected(self, row: &Record) -> bool {
        let is_expected = match likely_verb(row) {
            None => true,
            Some(Verb::Delete) => is_of_removal(self.name),
            // A container may be full.
            Some(Verb::Is(Function::Enqueue | Function::Push)) => !self.done,
            Some(verb) => may(verb, Answer::Done),
        };
        let is_participle =
            || row.recorded().is_some_and(|function| plain(self.name).starts_with(&plain(function)));
        !is_expected && !is_participle() && !row.open_fields().any(|field| is_expected_version(&field.name))
    }

    /// Whether a record says that it was done.
    fn says(self, row: &Record) -> Option<bool> {
        Some(yes_or_no(row.named(self.name)?)? == self.done)
    }

    fn values(self, rows: &[Record], is_done: bool) -> BTreeSet<Datum> {
        rows.iter()
            .filter(|row| self.says(row) == Some(is_done))
            .filter_map(|row| row.named(self.name).cloned())
            .collect()
    }
}

fn is_write(row: &Record) -> bool {
    matches!(row.verb(), Some(Verb::Is(Function::Write | Function::Put)))
}

/// Takes a field for the value that an operation found. As a yes or no, it says whether there was one.
fn found(rows: &[Record], name: &str, places: &mut Mapping) -> Assumption {
    let mut bits: BTreeMap<(&str, bool), Effect> = BTreeMap::new();
    let mut has_values = false;
    // Where writes have it too and only reads ever say yes, it is the zero of a field that all records have.
    let says = |row: &Record, there| row.named(name) == Some(&Datum::Bool(there));
    let is_of_reads = rows.iter().any(|row| is_write(row) && says(row, false))
        && rows.iter().all(|row| reads(row) || !says(row, true));
    let stores_flag = |row: &Record| is_write(row) && matches!(row.get(Member::Value), Some(Datum::Bool(_)));
    let has_old_flags = old_values::is_their_field(name) && rows.iter().any(stores_flag);

    for row in rows.iter().filter(|row| row.get(Member::Result).is_none()) {
        let flag = if has_old_flags { None } else { row.named(name) };
        let (Some(&Datum::Bool(there)), Some(function)) = (flag, row.function()) else {
            has_values |= row.named(name).is_some();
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
        places.add_field(Member::Result.name(), Member::Result.name());
        let results = rows.iter().filter_map(|row| row.field(Member::Result));
        let names: BTreeSet<&str> = results.map(|field| &*field.name).collect();
        names.into_iter().chain([name]).for_each(|name| places.add_field(Member::Result.name(), name));
    }
    let mut mapping = Mapping::default();
    for ((function, there), then) in bits {
        let when =
            vec![("f".into(), Test::is(Datum::text(function))), (name.into(), Test::is(Datum::Bool(there)))];
        mapping.rules.push(Rule { when, then });
    }

    // A read that has found nothing returns no value.
    let has_value =
        |row: &Record| row.some(Member::Value).is_some_and(|value| !is_zero(value) && !finds_nothing(value));
    let Some(first) = rows.iter().find(|row| reads(row) && says(row, false) && has_value(row)) else {
        return Assumption::new(AssumptionKind::ResultWord, mapping);
    };
    let taken = Hint::new("it says whether something was there", mapping);
    Assumption::about(AssumptionKind::Flag, quoted(name), first.line, taken)
        .or(Hint::ignore("it does not matter", [name]), Risk::Both)
        .noted(format!("read a result as null where {} is false", quoted(name)))
}
