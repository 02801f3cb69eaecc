//! Infers outcomes from statuses and errors.

use super::{Rules, may, outcome, responses, rule_for};
use crate::assumption::{Assumption, AssumptionKind};
use crate::language::quoted;
use crate::language::risk::Risk;
use crate::mapping::{Effect, Hint, Mapping, Meaning, Rule, Test};
use crate::names::{self, Member, Verb};
use crate::usage::errors::{error, has_only_error};
use crate::usage::zeros::{is_zero, reads};
use crate::usage::{Field, Op, Record};
use crate::words::answers::{Tells, error_tells, status, tells};
use crate::words::fields::{Word, word};
use std::collections::{BTreeMap, BTreeSet};
use tribunal_history::history::{Datum, Function, Outcome};
use tribunal_history::spec::Answer;

const HTTP: &str = "outcomes were read as HTTP status codes: 2xx is ok; 404 and 410 found nothing; 3xx, 408, 499 and 5xx are unknown; other 4xx were refused";

/// The responses whose HTTP statuses pass a test.
struct Responses<'r> {
    rows: Vec<&'r Record>,
    /// The status of the first.
    field: &'r Field,
}

impl<'r> Responses<'r> {
    fn with(rows: &'r [Record], ops: &'r [Op], passes: impl Fn(i64, Verb) -> bool) -> Option<Self> {
        let code = |row: &Record| match row.get(Member::Outcome)? {
            Datum::Int(code) => Some(*code),
            Datum::Text(code) => code.parse().ok(),
            _ => None,
        };
        let passing =
            responses(rows, ops).filter(|&(_, row, verb)| code(row).is_some_and(|code| passes(code, verb)));
        let rows: Vec<&Record> =
            passing.map(|(_, row, _)| row).filter(|row| row.outcome() == Some(Outcome::Ok)).collect();
        Some(Self { field: rows.first()?.field(Member::Outcome)?, rows })
    }

    fn hint(&self, case: &str, then: Effect) -> Hint {
        let statuses = self.rows.iter().filter_map(|row| row.get(Member::Outcome).cloned());
        Hint::rule(
            case,
            rule_for(self.rows.iter().copied(), &self.field.name, Test::OneOf(statuses.collect()), then),
        )
    }

    /// [`of_outcomes`] applies that meaning.
    fn assumption(&self, case: &str, then: Effect) -> Assumption {
        let subject = format!("the status {}", self.field.value);
        Assumption::about(AssumptionKind::Status, subject, self.rows[0].line, self.hint(case, then))
            .by_default()
    }
}

/// The other readings of HTTP statuses that servers use in several ways.
pub(in crate::language::usage) fn of_unclear_statuses(rows: &[Record], ops: &[Op]) -> Vec<Assumption> {
    let mut assumptions = Vec::new();

    // A redirect may lead to the result, or to the leader.
    if let Some(redirects) = Responses::with(rows, ops, |code, _| (300..400).contains(&code)) {
        let unknown = redirects.assumption("the outcome is unknown", outcome(Outcome::Info));
        let succeeded = redirects.hint("the call succeeded", outcome(Outcome::Ok));
        let failed = redirects.hint("it had no effect", outcome(Outcome::Fail));
        assumptions.push(unknown.or(succeeded, Risk::MayHide).or(failed, Risk::MayHide));
    }

    // Too many requests, or no right to ask: that may say nothing about the object.
    let is_unclear = |code, verb| {
        status(code) == Some(Tells::No) && !matches!(code, 409 | 412 | 423) && may(verb, Answer::Done)
    };
    if let Some(refusals) = Responses::with(rows, ops, is_unclear) {
        let no = refusals.assumption("the object says no", super::ok(false));
        assumptions
            .push(no.or(refusals.hint("the call was not tried", outcome(Outcome::Fail)), Risk::MayAccuse));
    }
    assumptions
}

/// The other reading of a word such as `busy` on a call that may be refused: the server did not try the call.
pub(in crate::language::usage) fn of_refusing_words(rows: &[Record], ops: &[Op]) -> Option<Assumption> {
    let conditional = responses(rows, ops).filter(|&(_, row, verb)| {
        may(verb, Answer::Done) && !row.is_decided && row.outcome() == Some(Outcome::Ok)
    });
    let refused = Vec::from_iter(conditional.filter_map(|(_, row, _)| Some((row, refusing_word(row)?))));
    let &(first, (_, word)) = refused.first()?;

    let hint = |case: &str, then: Effect| {
        let mut by_field: BTreeMap<&str, (Vec<&Record>, BTreeSet<Datum>)> = BTreeMap::new();
        for &(row, (name, word)) in &refused {
            let (rows, words) = by_field.entry(name).or_default();
            rows.push(row);
            words.insert(word.clone());
        }
        let rules = by_field
            .into_iter()
            .map(|(name, (rows, words))| rule_for(rows, name, Test::OneOf(words), then.clone()));
        Hint::new(case, Mapping::of_rules(rules))
    };
    let taken = hint("the object says no", Effect { ok: Some(false), ..outcome(Outcome::Ok) });
    let assumption = Assumption::about(AssumptionKind::Status, word.to_string(), first.line, taken);
    Some(assumption.or(hint("the call was not tried", outcome(Outcome::Fail)), Risk::Explains).by_default())
}

/// The name of the field in which a response has a word for a refusal, and that word.
fn refusing_word(row: &Record) -> Option<(&str, &Datum)> {
    let fields = [row.field(Member::Outcome), error(row), row.field(Member::Result)];
    fields.into_iter().flatten().find_map(|field| match error_tells(&field.value)? {
        (word, Tells::No) => Some((&*field.name, word)),
        _ => None,
    })
}

/// The rules for statuses and errors. With `trusts_failures`, a read that failed stays failed whatever its error says.
pub(in crate::language::usage) fn of_outcomes(
    rows: &[Record],
    ops: &[Op],
    trusts_failures: bool,
) -> Vec<Assumption> {
    let mut rules = Rules::default();
    let (mut has_codes, mut lost) = (false, 0);
    for (_, row, verb) in responses(rows, ops).filter(|(_, row, _)| row.outcome() != Some(Outcome::Info)) {
        let (failed, reads) = (row.outcome() == Some(Outcome::Fail), may(verb, Answer::Value));
        let removes = matches!(verb, Verb::Delete | Verb::Is(Function::Remove));
        let effect = |told: Tells, is_status: bool| match told {
            Tells::Nothing if (reads || removes) && failed && trusts_failures => None,
            Tells::Nothing if reads => Some(Effect { result: Some(Meaning::None), ..outcome(Outcome::Ok) }),
            Tells::Nothing if removes => Some(Effect { ok: Some(false), ..outcome(Outcome::Ok) }),
            Tells::No if may(verb, Answer::Done) => {
                let result = row.get(Member::Result).map(|_| Meaning::Ignored);
                Some(Effect { ok: Some(false), result, ..outcome(Outcome::Ok) })
            }
            _ if failed => is_status.then(|| outcome(Outcome::Fail)),
            // A transaction that is reported as a conflict may have committed.
            Tells::No | Tells::Nothing => {
                (is_status && verb.function() != Function::Txn).then(|| outcome(Outcome::Fail))
            }
            Tells::Lost => Some(outcome(Outcome::Info)),
            Tells::Done => is_status.then(|| outcome(Outcome::Ok)),
        };

        if let Some((field, told)) =
            row.field(Member::Outcome).and_then(|field| Some((field, coded(&field.value)?)))
        {
            has_codes |= matches!(field.value, Datum::Int(_));
            effect(told, true).into_iter().for_each(|then| rules.add(row, field, Some(&field.value), then));
            if told != Tells::Done {
                continue;
            }
        }

        let Some(field) = error(row) else { continue };
        let has_value = row.some(Member::Value).is_some_and(|value| !(reads && is_zero(value)));
        let is_declared = row.get(Member::Type).or(row.get(Member::Outcome)).is_some();
        let is_open = failed || !has_value || !reads && !is_declared;
        let told = error_tells(&field.value).filter(|_| is_open);
        if let Some((word, then)) = told.and_then(|(word, told)| Some((word, effect(told, false)?))) {
            lost += row.weight * u64::from(then == outcome(Outcome::Info));
            rules.add(row, field, Some(word), then);
        }
    }

    let mut assumptions = vec![match has_codes {
        true => rules.finish(AssumptionKind::Status).noted(HTTP),
        false => rules.finish(AssumptionKind::ResultWord),
    }];
    if lost > 0 {
        let operations = if lost == 1 { "operation has" } else { "operations have" };
        let note = format!("{lost} {operations} an error in the place of a result: it is not known");
        assumptions.push(Assumption::of_rules(AssumptionKind::ResultWord, []).noted(note));
    }
    assumptions
}

/// The rule for errors of updates that are just a word for a refusal, such as `denied`.
pub(in crate::language::usage) fn of_refusing_errors(rows: &[Record], known: &Mapping) -> Option<Assumption> {
    let errors =
        rows.iter().filter(|row| has_only_error(row, known)).filter_map(|row| Some((row, error(row)?)));
    let refused = Vec::from_iter(errors.filter(|(row, error)| {
        let Datum::Text(text) = &error.value else { return false };
        let is_update = !reads(row) && row.verb().is_some_and(|verb| verb.function() != Function::Txn);
        is_update && (tells(text) == Some(Tells::No) || word(text) == Some(Word::Done(false)))
    }));
    let &(first, field) = refused.first()?;

    let words = Test::OneOf(refused.iter().map(|(_, error)| error.value.clone()).collect());
    let failed = rule_for(refused.iter().map(|(row, _)| *row), &field.name, words, outcome(Outcome::Fail));
    let unknown = Rule { then: outcome(Outcome::Info), ..failed.clone() };
    let taken = Hint::rule("it had no effect", failed);
    let assumption = Assumption::about(AssumptionKind::ErrorWord, quoted(&field.name), first.line, taken);
    Some(assumption.or(Hint::rule("the outcome is unknown", unknown), Risk::MayAccuse))
}

/// What a status says that is not the name of an outcome.
pub(in crate::language::usage) fn coded(value: &Datum) -> Option<Tells> {
    match value {
        Datum::Int(code) => status(*code),
        Datum::Text(text) if names::outcome(text).is_none() => {
            text.parse().ok().and_then(status).or_else(|| tells(text))
        }
        _ => None,
    }
}
