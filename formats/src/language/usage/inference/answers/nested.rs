//! Finds the previous value inside the result of an update, as in `{"prev_kv":{"key":"a","value":2}}`.

use super::{may, means, reply, responses, rule_for};
use crate::assumption::{Assumption, AssumptionKind};
use crate::language::quoted;
use crate::language::risk::Risk;
use crate::mapping::{Effect, Hint, Mapping, Meaning, Test};
use crate::names::Member;
use crate::names::units::words;
use crate::usage::apply::inside;
use crate::usage::inference::written::written;
use crate::usage::{Op, Record};
use crate::words::fields::{Word, word};
use tribunal_history::history::Datum;
use tribunal_history::spec::Answer;

pub(in crate::language::usage) fn of_nested_previous(rows: &[Record], ops: &[Op]) -> Option<Assumption> {
    let updates = responses(rows, ops).filter(|&(.., verb)| may(verb, Answer::Before));
    let results = updates.filter_map(|(call, row, verb)| Some((call, row, reply(call, row, verb)?)));
    let objects = results.filter(|(.., result)| matches!(result.value, Datum::Map(_)));
    let (_, first, field) = objects.clone().next()?;

    // The name alone is not enough: some update must have found what another one wrote.
    let written = written(rows, ops);
    let (member, path) = objects.clone().find_map(|(call, _, result)| {
        let (member, path) = previous_in(&result.value).filter(|_| !written.contains(&result.value))?;
        let found = inside(&result.value, Some(&path))?;
        (written.contains(found) && call.get(Member::Value) != Some(found)).then_some((member, path))
    })?;

    let rule = |path: &str, test, then| {
        rule_for(objects.clone().map(|(_, row, _)| row), &format!("{}.{path}", &*field.name), test, then)
    };
    let take = |path: &str| Effect { take: Some(path.into()), ..means(Meaning::Previous) };
    let rules =
        [rule(&path, Test::Present(true), take(&path)), rule(member, Test::is(Datum::Null), take(member))];

    // A store may return it only to the calls that ask for it.
    let subject = format!("a null in {}", quoted(member));
    let taken = Hint::new("nothing was there before", Mapping::of_rules(rules));
    let assumption = Assumption::about(AssumptionKind::PreviousValue, subject, first.line, taken);
    if !objects.clone().any(|(.., result)| inside(&result.value, Some(member)) == Some(&Datum::Null)) {
        return Some(assumption);
    }
    let unrecorded = rule(member, Test::is(Datum::Null), means(Meaning::Ignored));
    Some(assumption.or(Hint::rule("the previous value was not recorded", unrecorded), Risk::MayAccuse))
}

/// The member of a result whose name suggests the previous state, and the path of the value in it.
fn previous_in(result: &Datum) -> Option<(&str, String)> {
    let Datum::Map(members) = result else { return None };
    let is_previous =
        |name: &str| word(name) == Some(Word::Found) || Member::called(name) == Some(Member::Old);

    members.iter().find_map(|(name, content)| match content {
        Datum::Map(inner) if words(name).first().is_some_and(|first| is_previous(first)) => {
            let (value, _) = inner.iter().find(|(name, _)| Member::called(name) == Some(Member::Value))?;
            Some((&**name, format!("{name}.{value}")))
        }
        Datum::Int(_) | Datum::Text(_) if is_previous(name) => Some((&**name, name.to_string())),
        _ => None,
    })
}
