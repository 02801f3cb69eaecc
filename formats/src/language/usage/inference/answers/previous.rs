//! The rules for updates that return the value that they found. [`old_values`] decides which do.

use super::old_values::{self, Choice, Promise, Results, Returned, Stored};
use super::{Functions, Rules, as_recorded, means, ok, outcome, reply, responses};
use crate::assumption::{Assumption, AssumptionKind};
use crate::error::shorten;
use crate::language::quoted;
use crate::language::risk::Risk;
use crate::mapping::{Effect, Hint, Mapping, Meaning, Rule, Test};
use crate::names::{Member, Verb};
use crate::usage::{Field, Op, Record};
use crate::words::answers::{Tells, tells};
use std::collections::{BTreeMap, BTreeSet};
use tribunal_history::history::{Datum, Function, Outcome};

/// The successful operations of one recorded function that have a result.
pub(super) struct Update<'r> {
    pub(super) name: &'r str,
    /// The response of each, and the field with its result.
    replies: Vec<(&'r Record, &'r Field)>,
    results: Results<'r>,
    choice: Choice,
}

/// The updates of a history that may return old values.
pub(super) fn updates<'r>(by_name: &Responses<'r>, stored: &Stored<'_>) -> Vec<Update<'r>> {
    let is_beside_void = by_name.values().any(|responses| is_void_write(responses));
    let update =
        |(name, responses): (&&'r str, &Vec<_>)| Update::new(name, responses, is_beside_void, stored);
    by_name.iter().filter_map(update).collect()
}

/// The successful updates whose results have no meaning yet, by their recorded names.
pub(super) fn open_responses<'r>(rows: &'r [Record], ops: &'r [Op]) -> Responses<'r> {
    let mut by_name = Responses::new();
    for (call, row, verb) in responses(rows, ops).filter(|&(.., verb)| old_values::may_return(verb)) {
        if row.outcome() == Some(Outcome::Ok) && row.meaning.is_none_or(|meaning| meaning == Meaning::Value) {
            by_name.entry(call.recorded().unwrap_or_default()).or_default().push((call, row, verb));
        }
    }
    by_name
}

/// Whether the results of responses are in the field that otherwise repeats the argument.
fn are_in_value(responses: &[Response<'_>]) -> bool {
    responses.iter().all(|(_, row, _)| row.event().is_some() && row.get(Member::Result).is_none())
}

/// The assumption about updates that lack the old value, where none has a null: an empty cell or an omitted
/// field may say that nothing was there. `update` has the results of the others. `is_none` is what the mapping says about absent results.
pub(super) fn of_absent(
    name: &str,
    responses: &[Response<'_>],
    functions: &Functions<'_>,
    (update, is_none): (Option<&Update<'_>>, Option<bool>),
) -> Option<Assumption> {
    let member = if are_in_value(responses) { Member::Value } else { Member::Result };
    let &(_, first, verb) =
        responses.iter().find(|(_, row, _)| row.get(member).or(row.get(Member::Ok)).is_none())?;
    let returns_old_values = update.is_some_and(Update::returns_old_values);
    // A cas without a result counts as a match, which can also be a false violation.
    let risk = match verb {
        Verb::Is(Function::Cas) if returns_old_values => Risk::Both,
        Verb::Is(Function::Cas) if update?.choice.doubt.is_some() => Risk::MayAccuse,
        Verb::Is(Function::Write) if old_values::is_null_a_result(name, verb) => Risk::MayHide,
        _ if returns_old_values => Risk::MayHide,
        _ => return None,
    };
    if responses.iter().any(|(_, row, _)| row.get(member) == Some(&Datum::Null)) {
        return None;
    }

    let when = vec![
        (Member::F.name().into(), functions.only(&BTreeSet::from([name]))),
        (Member::Outcome.name().into(), Test::is(Datum::text(Outcome::Ok.name()))),
        (member.name().into(), Test::Present(false)),
        (Member::Ok.name().into(), Test::Present(false)),
    ];
    let rule = Rule { when, then: means(Meaning::None) };

    // A row of a data frame, which has no text, has no other way to say null.
    let is_null = returns_old_values && (first.text.is_empty() || is_none == Some(true));
    match is_none {
        Some(false) => None,
        _ if !is_null => {
            let subject = format!("`{}` without a result", shorten(name));
            let taken = Hint::new(
                "it was not recorded",
                Mapping { absent_is_none: Some(false), ..Mapping::default() },
            );
            let assumption = Assumption::about(AssumptionKind::PreviousValue, subject, first.line, taken);
            Some(assumption.or(Hint::rule("nothing was there", rule), risk).by_default())
        }
        _ => Some(Assumption::of_rules(AssumptionKind::PreviousValue, [rule])),
    }
}

type Responses<'r> = BTreeMap<&'r str, Vec<Response<'r>>>;

/// An invocation, its response and their function.
type Response<'r> = (&'r Record, &'r Record, Verb);

/// Whether these are writes that return null too often to have found nothing each time.
fn is_void_write(responses: &[Response<'_>]) -> bool {
    let returns_null = |&(_, row, verb): &Response<'_>| {
        matches!(verb, Verb::Is(Function::Write | Function::Put))
            && row.get(Member::Result) == Some(&Datum::Null)
    };
    responses.len() >= crate::usage::EXAMPLES && responses.iter().all(returns_null)
}

impl<'r> Update<'r> {
    fn new(
        name: &'r str,
        responses: &[Response<'r>],
        is_beside_void: bool,
        stored: &Stored<'_>,
    ) -> Option<Self> {
        let &(.., verb) = responses.first()?;
        let are_in_value = are_in_value(responses);

        // The response of a cas repeats a pair or leaves it out, which is no result. Beside results, null is one too.
        let has_results = responses.iter().any(|&(call, row, verb)| reply(call, row, verb).is_some());
        let is_result = |row: &Record| {
            verb != Verb::Is(Function::Cas) || has_results && row.get(Member::Value) == Some(&Datum::Null)
        };

        let mut replies = Vec::new();
        let mut all = Vec::new();
        for &(call, row, verb) in responses {
            let said = if are_in_value && is_result(row) {
                row.field(Member::Value)
            } else {
                reply(call, row, verb)
            };
            if let Some(said) = said {
                let is_echo = call.some(Member::Value) == Some(&said.value);
                all.push(Returned { value: &said.value, is_echo, weight: row.weight });
                replies.push((row, said));
            }
        }

        let is_named =
            old_values::is_their_field(&replies.first()?.1.name) && verb != Verb::Is(Function::Cas);
        let promise = if is_named { Promise::OldValue } else { Promise::of(name, verb) };
        let has_refusals =
            responses.iter().any(|(_, row, _)| row.get(Member::Ok) == Some(&Datum::Bool(false)));

        let results = Results { verb, promise, all, are_in_value, has_refusals, is_beside_void };
        Some(Self { name, replies, choice: results.choose(stored), results })
    }

    pub(super) fn returns_old_values(&self) -> bool {
        self.choice.are_old
    }

    /// Its first result, if its nulls are taken for old values and may be refusals too.
    pub(super) fn unclear_null(&self) -> Option<(&'r Record, &'r Field)> {
        if self.choice.are_old && self.results.may_be_refusals() { Some(self.replies[0]) } else { None }
    }

    /// Its rules, and their other readings.
    pub(super) fn assumptions(
        &self,
        functions: &Functions<'_>,
        stored: &Stored<'_>,
        has_header: bool,
    ) -> Vec<Assumption> {
        let selected = functions.only(&BTreeSet::from([self.name]));
        let (first, said) = self.replies[0];

        let mut assumptions = Vec::new();
        if self.choice.are_old {
            assumptions.push(self.rules(&selected, stored));
            if has_header {
                let words =
                    self.replies.iter().filter(|(row, said)| self.as_word(row, said, stored).is_some());
                assumptions.extend(as_recorded(words.copied()));
            } else {
                assumptions.extend(self.may_be_counts(&selected, stored));
            }
        }
        let choice =
            if has_header && self.has_standard_flags() { self.choice.trusted() } else { self.choice };
        assumptions.extend(self.results.doubt(choice, (self.name, &selected), &said.name, first.line));
        assumptions
    }

    /// Whether it is a `cas` that says yes or no, as the native format defines it.
    fn has_standard_flags(&self) -> bool {
        self.name == Function::Cas.name()
            && !self.choice.are_old
            && self.results.all.iter().all(|result| matches!(result.value, Datum::Bool(_)))
    }

    fn rules(&self, selected: &Test, stored: &Stored<'_>) -> Assumption {
        let mut rules = Rules::default();
        for &(row, said) in &self.replies {
            match self.as_word(row, said, stored) {
                // Another field contradicts it, so it is left over.
                Some(Effect { ok: Some(yes), .. }) if row.get(Member::Ok) == Some(&Datum::Bool(!yes)) => {}
                Some(then) => rules.add(row, said, Some(&said.value), then),
                None => rules.add(row, said, None, means(Meaning::Previous)),
            }
        }
        rules.finish_for(selected, AssumptionKind::PreviousValue)
    }

    /// What a result says that cannot be an old value, because nobody stored it.
    fn as_word(&self, row: &Record, said: &Field, stored: &Stored<'_>) -> Option<Effect> {
        if stored.contains(&said.value) || row.meaning == Some(Meaning::Value) {
            return None;
        }
        let is_unconditional = self.results.verb.function() != Function::Cas;
        match &said.value {
            // It may be the initial value.
            Datum::Bool(_) if self.results.promise == Promise::OldValue && is_unconditional => None,
            Datum::Bool(yes) => Some(ok(*yes)),
            Datum::Text(text) => tells(text).map(|told| match told {
                Tells::Lost => outcome(Outcome::Info),
                Tells::Done => ok(true),
                Tells::No => ok(false),
                Tells::Nothing => means(Meaning::None),
            }),
            _ => None,
        }
    }

    /// The other reading of numbers that are taken for previous values, although one was never written, or is
    /// the write's own. Revisions and sizes are often among the written values by chance.
    fn may_be_counts(&self, selected: &Test, stored: &Stored<'_>) -> Option<Assumption> {
        let is_write = matches!(self.results.verb, Verb::Is(Function::Write | Function::Put));
        if !is_write || self.results.promise == Promise::OldValue {
            return None;
        }

        let is_stray = |result: &Returned<'_>| {
            matches!(result.value, Datum::Int(_)) && (!stored.contains(result.value) || result.is_echo)
        };
        let (row, said) = self.replies[self.results.all.iter().position(is_stray)?];
        let hint = |case, meaning| {
            let when =
                vec![(Member::F.name().into(), selected.clone()), ((*said.name).into(), Test::Present(true))];
            Hint::rule(case, Rule { when, then: means(meaning) })
        };

        let subject = format!("{} on a write", quoted(&said.name));
        let taken = hint("it is the previous value", Meaning::Previous);
        let assumption = Assumption::about(AssumptionKind::PreviousValue, subject, row.line, taken);
        Some(assumption.or(hint("it does not matter", Meaning::Ignored), Risk::MayAccuse).by_default())
    }
}
