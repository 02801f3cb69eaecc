//! Conditional updates that have both a flag and a result, where one of them would be lost.

use super::inference::answers::{may, means, ok, responses, rule_for};
use super::inference::written::{arguments, written};
use super::results::found;
use super::{Op, Record};
use crate::assumption::{Assumption, AssumptionKind};
use crate::error::{ErrorKind, FormatError};
use crate::language::quoted;
use crate::language::risk::Risk;
use crate::mapping::{Hint, Meaning, Test};
use crate::names::{Member, Verb};
use crate::recording::Source;
use tribunal_history::history::{Datum, Function, Outcome};
use tribunal_history::spec::Answer;

const YES: &Datum = &Datum::Bool(true);
const NO: &Datum = &Datum::Bool(false);

/// The rule for `"ok":true,"result":false`, where the first is about the request.
pub(super) fn beside_success(rows: &[Record], ops: &[Op]) -> Option<Assumption> {
    let succeeded = responses(rows, ops)
        .filter(|&(_, row, verb)| may(verb, Answer::Done) && row.get(Member::Ok) == Some(YES))
        .map(|(_, row, _)| row)
        .filter(|row| row.meaning.is_none() && row.outcome() == Some(Outcome::Ok));
    let refused = succeeded.clone().filter(|row| row.get(Member::Result) == Some(NO));
    let first = refused.clone().next()?;

    // Otherwise it may be the default of that field, or the previous value.
    let is_flag = succeeded.clone().any(|row| row.get(Member::Result) == Some(YES))
        && written(rows, ops).iter().all(|value| !matches!(value, Datum::Bool(_)));
    let name = &first.field(Member::Result).filter(|_| is_flag)?.name;

    let mut rule = rule_for(refused.clone(), name, Test::is(NO.clone()), ok(false));
    rule.when.push((Member::Ok.name().into(), Test::is(YES.clone())));
    let ignored = rule_for(refused, name, Test::Present(true), means(Meaning::Ignored));
    let taken = Hint::rule("it says whether an update was done", rule);
    let assumption = Assumption::about(AssumptionKind::Flag, quoted(name), first.line, taken);
    Some(assumption.or(Hint::rule("it does not matter", ignored), Risk::MayAccuse))
}

/// Whether [`of_found`] has something to say about a whole operation.
pub(super) fn is_doubtful(row: &Record) -> bool {
    loses_its_flag(row, row)
}

/// Whether a cas becomes a read of the value that it reports, although that value does not explain its flag.
fn loses_its_flag(call: &Record, row: &Record) -> bool {
    let Some(found) = found(row, call.get(Member::Value)) else { return false };
    if call.verb().map(Verb::function) != Some(Function::Cas) || row.outcome() != Some(Outcome::Ok) {
        return false;
    }

    match (arguments(call), row.get(Member::Ok)) {
        ([None, _], _) => true,
        ([Some(expected), _], Some(Datum::Bool(false))) => *expected == found,
        ([Some(expected), new], Some(Datum::Bool(true))) => *expected != found && new != Some(&found),
        _ => false,
    }
}

/// The assumption that such a value counts, and not the flag.
///
/// # Errors
/// If a cas may have written, and nothing says what it expected.
pub(super) fn of_found(
    rows: &[Record],
    ops: &[Op],
    source: &Source<'_>,
) -> Result<Option<Assumption>, FormatError> {
    let doubtful = responses(rows, ops).filter(|(call, row, _)| loses_its_flag(call, row));
    let Some((call, first, _)) = doubtful.clone().next() else { return Ok(None) };
    let name = first.field(Member::Result).map_or(Member::Value.name(), |field| &field.name);
    let as_expected = Hint::field(format!("{} is that value", quoted(name)), Member::Old.name(), name);

    let mut incomplete = doubtful.clone().filter(|(call, ..)| arguments(call)[0].is_none());
    if let Some((call, ..)) = incomplete.find(|(_, row, _)| row.get(Member::Ok) != Some(NO)) {
        let error = FormatError::new(
            source.name,
            call.line,
            0,
            "a cas without a condition",
            "the value that it compares with",
        );
        return Err(error.kind(ErrorKind::Unexplained).hints([as_expected]));
    }

    let [previous, ignored] = [Meaning::Previous, Meaning::Ignored].map(|meaning| {
        rule_for(doubtful.clone().map(|(_, row, _)| row), name, Test::Present(true), means(meaning))
    });
    if source.options.mapping.rules.iter().any(|rule| rule.then.result == Some(Meaning::Previous)) {
        return Ok(None);
    }
    let other = match arguments(call) {
        [None, _] => Hint { case: "it is the expected value".into(), ..as_expected },
        _ => Hint::rule("only the flag counts", ignored),
    };

    let subject = format!("{} on a cas", quoted(name));
    let taken = Hint::rule("it is the previous value", previous);
    let assumption = Assumption::about(AssumptionKind::PreviousValue, subject, first.line, taken);
    Ok(Some(assumption.or(other.clone(), Risk::MayHide).or(other, Risk::Explains).by_default()))
}
